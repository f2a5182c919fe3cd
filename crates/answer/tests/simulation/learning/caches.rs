//! Checks stored answers, changing facts and coalescing against closed forms.

use ceiling_core::metrics::MetricKey::{
    self, CacheHits, Cost, Reuse, Solves, StaleAnswers, TaskLatencyMean, WrongByReuse,
};
use ceiling_core::metrics::RunSummary;

use super::{assert_close, metric_value, run_of};

/// One request a second for the same problem, whose outcome lives for 20 s.
const ONE_FACT: &str = r#"
    agents = [4]
    replicates = 1
    duration = "40000 s"
    warm_up = "100 s"
    workload = { task.solve = "1 ms", arrivals.poisson.rate = "1 /s", problems.count = 1 }
    knowledge = { hit = "return", error_rate = 0, time_to_live = "20 s" }
    topology = [{ name = "only", coordination.independent = {}, learning.shared_store = {} }]
"#;

/// Twelve identical requests meet a cold cache.
const BURST: &str = r#"
    agents = [12]
    replicates = 1
    workload = { backlog.jobs = 12, task.solve = "6 s", problems.count = 1 }
    knowledge = { hit = "return", error_rate = 0 }
    topology = [{ name = "only", assignment = "any_idle", coordination.independent = {}, learning.shared_store = {} }]
"#;

const ROUTING: &str = "topology.learning={ outcome_routing = { route = 'topic', mode = 'pull' } }";

#[track_caller]
fn assert_near(summary: &RunSummary, metric: MetricKey, expected: f64, tolerance: f64) {
    let value = metric_value(summary, metric);
    assert!((value - expected).abs() <= tolerance, "{metric:?} is {value}, not {expected}");
}

#[test]
fn a_cache_with_a_lifetime_misses_once_in_each_cycle() {
    for lifetime_s in [1.0, 4.0, 20.0] {
        let summary = run_of(ONE_FACT, &[&format!("knowledge.time_to_live='{lifetime_s} s'")]);
        assert_near(&summary, Reuse, lifetime_s / (1.0 + lifetime_s), 0.01);
    }
}

#[test]
fn the_stale_fraction_of_the_hits_follows_from_the_changes_in_a_lifetime() {
    for x in [0.5, 2.0, 8.0_f64] {
        let summary = run_of(ONE_FACT, &[&format!("knowledge.changes='{} /s'", x / 20.0)]);
        let expected = (1.0 - (1.0 - libm::exp(-x)) / x) * metric_value(&summary, Reuse);
        assert_near(&summary, StaleAnswers, expected, 0.02);
        assert_close(&summary, WrongByReuse, metric_value(&summary, StaleAnswers));
    }
}

#[test]
fn an_invalidation_leaves_stale_answers_only_during_its_delay() {
    let run = |delay: &str, more: &[&str]| {
        let delay = format!("knowledge.invalidate_after='{delay}'");
        run_of(
            ONE_FACT,
            &[&["knowledge.changes='0.05 /s'", "knowledge.time_to_live='9 h'", &delay], more].concat(),
        )
    };
    let messages = |summary: &RunSummary| {
        summary
            .traffic
            .iter()
            .find(|one| one.kind == "invalidate")
            .and_then(|one| one.messages_per_task)
            .unwrap_or(0.0)
    };
    // A cycle has a miss after 1 s, a change after 20 s more, and then the delay.
    let (store, copies) = (run("4 s", &[]), run("4 s", &["topology.memory=9"]));
    assert_near(&store, StaleAnswers, 4.0 / 25.0, 0.01);
    assert!((25.0 * messages(&store) - 1.0).abs() < 0.06, "{}", messages(&store));
    // The store and its four agents each have a copy.
    assert!((25.0 * messages(&copies) - 5.0).abs() < 0.3, "{}", messages(&copies));
    assert_close(&run("0 s", &[ROUTING]), StaleAnswers, 0.0);
}

#[test]
fn a_coalesced_burst_needs_one_solve() {
    assert_close(&run_of(BURST, &[]), Solves, 1.0);
    let gossip = "topology.learning={ gossip = {} }";
    for more in [&[][..], &[ROUTING], &[gossip], &["provider.concurrency=64"]] {
        let summary = run_of(BURST, &[&["knowledge.coalesce='identical'"], more].concat());
        assert_close(&summary, Solves, 1.0 / 12.0);
        assert_near(&summary, TaskLatencyMean, 6.0, 0.1);
    }
}

#[test]
fn a_burst_needs_one_solve_with_few_agents_or_behind_a_pool() {
    let pool = ["resource=[{ name = 'pool', units = 3 }]", "workload.task.holds=['pool']"];
    for more in [&["agents=[2]"][..], &pool] {
        assert_close(
            &run_of(BURST, &[&["knowledge.coalesce='identical'"], more].concat()),
            Solves,
            1.0 / 12.0,
        );
    }
}

#[test]
fn followers_do_not_wait_for_a_crashed_agent() {
    let crash = "fault=[{ of = 'agent 0', at = '3 s', duration = '100 s' }]";
    assert_near(&run_of(BURST, &["knowledge.coalesce='identical'", crash]), TaskLatencyMean, 9.0, 0.1);
}

#[test]
fn similar_problems_coalesce_only_on_request() {
    let similar = "workload.problems={ count = 1, families = 1, similar = 1, spread = '1 %' }";
    assert_close(&run_of(BURST, &[similar, "knowledge.coalesce='identical'"]), Solves, 1.0);
    assert_close(&run_of(BURST, &[similar, "knowledge.coalesce='matching'"]), Solves, 1.0 / 12.0);
}

#[test]
fn a_task_looks_up_its_problem_after_its_lock() {
    let lock = ["resource=[{ name = 'key' }]", "workload.task.holds=['key']"];
    for more in [&[][..], &[ROUTING, "topology.memory=0"], &["provider.concurrency=64"]] {
        assert_close(&run_of(BURST, &[&lock, more].concat()), Solves, 1.0 / 12.0);
    }
}

#[test]
fn a_hit_pays_only_for_its_embedding() {
    let settings = [
        "knowledge.coalesce='identical'",
        "knowledge.embedding.price_per_million=100",
        "workload.tokens={ input = 3000, output = 300 }",
        "workload.prices={ input_per_million = 3, output_per_million = 15 }",
    ];
    assert_close(&run_of(BURST, &settings), Cost, 0.0135 / 12.0 + 1e-4);
    let without = [&settings[..], &["topology.learning={ none = {} }"]].concat();
    assert_close(&run_of(BURST, &without), Cost, 0.0135);
}

#[test]
fn a_queued_call_reads_the_prompt_that_an_earlier_one_has_cached() {
    let text = r#"
        agents = [4]
        replicates = 1
        workload.backlog.jobs = 4
        model = [{ name = "llm", concurrency = 1, cache.read_price_factor = 0.1, prices_per_million = { input = 3, output = 15 } }]
        body = [{ name = "bot", shared_prompt = 5000, do = [{ call = "llm", output = 10 }] }]
        topology = [{ name = "only", assignment = "any_idle", coordination.independent = {} }]
    "#;
    assert_close(&run_of(text, &[]), CacheHits, 0.75);
}
