//! Checks that the results in `results/` are those of the current program.
//!
//! The full form of each test is `ceiling reproduce --check` for one directory. The quick form runs the start of each
//! topology of its scenario, so a change to these runs needs the full form again.

use std::collections::BTreeSet;
use std::fs;
use std::process::Command;

use ceiling_testing::{in_repository, public_data, record, sized, two_forms};
use serde_json::Value;

use crate::starts::record_starts;
use crate::sweep::load_file;

/// The directory whose scenario replays a public trace.
const REPLAY: &str = "mooncake_replay";

macro_rules! directories {
    ($($name:ident $(= $scenario:literal)?)*) => {
        const DIRECTORIES: &[&str] = &[$(stringify!($name)),*];
        $(
            #[test]
            fn $name() {
                two_forms!();
                assert_is_current(stringify!($name), [$($scenario,)? stringify!($name)][0]);
            }
        )*
    };
}

// Each directory, and its scenario if that has another name.
directories! {
    address_changes_mid_stream
    agent_churn
    article_hub
    ceiling_controls
    ceiling_coverage = "oracles/ceiling"
    ceiling_recovery_ceilings = "ceiling_recovery"
    coordination_ceiling
    dead_holder
    desk
    election_of_networks
    election_of_outcomes
    election_of_similarity
    event_spine_pipeline
    event_spine_pipeline_llm
    every_topology
    exact_or_similar
    fan_out_and_join
    framework_hub
    hot_bucket
    how_much_repetition
    hub_against_outcome_routing
    hub_ceiling
    hub_ceiling_ceilings = "hub_ceiling"
    hub_cpu
    hub_crash
    human_gate
    hybrid
    identical_problem
    kinds_of_queries
    kv_collapse
    kv_collapse_joins
    llm_supervisor
    loops_under_a_quota
    network_partition
    new_output_form
    one_job
    outcome_packet
    poisoned_outcomes
    polling_rate
    polling_storm
    provider_limit
    provider_stall = "templates/provider_stall"
    race_on_a_booking
    rate_limit
    retry_storm
    real_queries
    routing_at_scale
    sequencer_failover
    shards_and_locks
    shards_and_trees
    shards_and_trees_ceilings = "shards_and_trees"
    shared_lock
    shared_store_is_a_hub
    smarter_with_size
    stale_and_stampede
    store_against_routing
    swarm_without_hub
    when_routing_wins
    where_they_cross
    workflows_across_hubs
}

fn assert_is_current(directory: &str, scenario: &str) {
    if sized(false, true) {
        return assert_reproduces(directory, &[]);
    }
    let name = scenario.rsplit('/').next().unwrap_or(scenario);
    let loaded = load_file(&format!("{scenario}.toml"), &[&format!("name={name}")]);
    let path = in_repository("results").join(directory);
    // A directory of `coverage` has one result in each subdirectory.
    let entries = fs::read_dir(&path).expect("the directory exists").flatten().map(|entry| entry.path());
    let manifests: BTreeSet<Vec<u8>> =
        entries.chain([path]).filter_map(|path| fs::read(path.join("manifest.json")).ok()).collect();
    assert!(!manifests.is_empty(), "results/{directory} has no manifest");
    for manifest in manifests {
        let manifest: Value = serde_json::from_slice(&manifest).expect("a manifest is JSON");
        let help = format!("the scenario has changed: run `ceiling reproduce results/{directory}`");
        assert!(manifest["resolved_scenario"] == loaded.as_toml(), "{help}");
        record(manifest["files_blake3"].to_string());
    }
    record_starts(loaded.scenario);
}

fn assert_reproduces(directory: &str, options: &[&str]) {
    let mut command = crate::program();
    command.args(["reproduce", "--check", &format!("results/{directory}")]).args(options);
    let output = command.current_dir(in_repository("")).output().expect("the program starts");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
}

#[test]
#[ignore = "needs public data in CEILING_DATA"]
fn the_replay_of_a_trace_is_current_with_public_data() {
    assert_reproduces(REPLAY, &["--trace", &public_data("traces/mooncake_conversation_trace.jsonl.gz")]);
}

#[test]
#[ignore = "needs git"]
fn every_committed_directory_has_a_test_with_tools() {
    let mut git = Command::new("git");
    let output = git.args(["ls-files", "*/manifest.json"]).current_dir(in_repository("results")).output();
    let listed = String::from_utf8(output.expect("git starts").stdout).expect("the names are UTF-8");
    let committed: BTreeSet<&str> = listed.lines().filter_map(|path| path.split('/').next()).collect();
    assert_eq!(committed, DIRECTORIES.iter().copied().chain([REPLAY]).collect());
}
