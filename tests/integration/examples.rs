//! Checks the expectations of the scenarios whose results are not committed. The quick form runs the start of each topology.

use ceiling_experiment::run::execution;
use ceiling_search::search::what_if::{Effort, Variant};
use ceiling_testing::{public_data, record, sized, two_forms};

use crate::shipped::{judged, open, path};
use crate::starts::record_starts;

macro_rules! examples {
    ($($name:ident)*) => {
        $(
            #[test]
            fn $name() {
                two_forms!();
                assert_meets_expectations(stringify!($name));
            }
        )*
    };
}

examples! {
    agent_churn
    article_hub
    desk
    election_of_networks
    election_of_outcomes
    election_of_similarity
    every_topology
    framework_hub
    hot_bucket
    how_much_repetition
    hub_against_outcome_routing
    hybrid
    kv_collapse_joins
    loops_under_a_quota
    network_partition
    one_job
    poisoned_outcomes
    polling_rate
    provider_limit
    rate_limit
    real_queries
    retry_storm
    routing_at_scale
    sequencer_failover
    shards_and_locks
    shards_and_trees
    shared_lock
    shared_store_is_a_hub
    smarter_with_size
    when_routing_wins
    where_they_cross
    workflows_across_hubs
}

fn assert_meets_expectations(name: &str) {
    let study = open(name);
    let statements = &study.base().checks;
    if sized(true, false) {
        record(study.base().as_toml());
        return record_starts(study.base().scenario.clone());
    }
    // Speed-ups and searches need further runs.
    if study.base().scenario.is_one_job()
        || statements.iter().any(|statement| statement.measure.is_searched())
    {
        return assert_runs(name, &[]);
    }
    for combination in 0..study.loaded.combination_count() {
        let loaded = study.loaded.combination(combination);
        let variant = Variant::new(&study, &loaded, 0, &execution());
        for statement in statements.iter().filter(|one| study.loaded.is_at(combination, &one.at)) {
            let judgement =
                judged(statement, &variant, &Effort::of_count(loaded.scenario.replicate_count)).unwrap();
            assert!(!judgement.verdict.fails(), "{}: {judgement:?}", statement.says);
        }
    }
}

fn assert_runs(name: &str, options: &[&str]) {
    let out = format!("{}/{name}", env!("CARGO_TARGET_TMPDIR"));
    let output = crate::program()
        .arg("run")
        .arg(path(name))
        .args(["--fresh", "--out", &out])
        .args(options)
        .output()
        .unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
}

#[test]
#[ignore = "needs public data in CEILING_DATA"]
fn mooncake_replay_with_public_data() {
    assert_runs("mooncake_replay", &["--trace", &public_data("traces/mooncake_conversation_trace.jsonl.gz")]);
}
