//! When workflows keep arriving after the window, and that the results do not depend on it otherwise.

use ceiling_core::metrics::MetricKey::{
    self, CoordinationLatencyMean, Coverage, PathsInWindow, Reuse, TaskLatencyMean, TaskLatencyP99,
    Throughput,
};
use ceiling_core::metrics::{RunStatus, RunSummary};

use crate::sweep::{Sweep, loaded};

/// The hub is 25 % utilized.
const SWARM: &str = r#"
agents = [1000]
replicates = 1
duration = "120 s"
warm_up = "40 s"
drain = "600 s"
workload.arrivals.closed.think = "0 s"
workload.task.solve = { lognormal = { mean = "9.75 s", cv = 1.25 } }
topology = [{ name = "only", coordination.hub = { cores = 8, result = "20 ms" } }]
"#;

/// A fault keeps the load, and this one starts after the run.
const WITH_LOAD: &str = "fault=[{ of = 'coordinator', at = '719 s', duration = '1 s' }]";

const OPEN: &str = "workload.arrivals={ poisson = { rate = '70/s' } }";

const SHARING: [&str; 3] = [
    "workload.queries.preset=support_desk",
    "knowledge.time_to_live=20 s",
    "topology.learning={ shared_store = {} }",
];

fn run(settings: &[&str]) -> RunSummary {
    Sweep::unreduced(loaded(SWARM, settings)).cell("only", 1_000).runs[0].summary.clone()
}

/// Whether more workflows arrived than in the same run without a drain.
fn has_load(settings: &[&str]) -> bool {
    run(settings).counts.released > run(&[settings, &["drain=0 s"]].concat()).counts.released
}

/// The relative change of each metric if the drain has no load.
fn changes<const COUNT: usize>(settings: &[&str], metrics: [MetricKey; COUNT]) -> [f64; COUNT] {
    let [without, with] = [run(settings), run(&[settings, &[WITH_LOAD]].concat())];
    assert_eq!([without.status, with.status], [RunStatus::Complete; 2]);
    assert!(
        without.counts.released * 3 < with.counts.released * 2,
        "{:?}, {:?}",
        without.counts,
        with.counts
    );
    let value = |run: &RunSummary, metric| run.figures.value(metric).expect("the metric has a value");
    metrics.map(|metric| (value(&without, metric) / value(&with, metric) - 1.0).abs())
}

#[test]
fn a_drain_without_load_leaves_the_latencies_of_an_unsaturated_swarm() {
    for settings in [&[][..], &[OPEN]] {
        assert!(!has_load(settings), "{settings:?}");
        let [throughput, mean, tail, coordination] =
            changes(settings, [Throughput, TaskLatencyMean, TaskLatencyP99, CoordinationLatencyMean]);
        assert!(throughput == 0.0 && mean.max(tail) < 0.001 && coordination < 0.005, "{settings:?}");
    }
}

#[test]
fn short_lived_outcomes_spread_as_far_in_the_window_as_with_a_drain() {
    let [reuse, paths, coverage] = changes(&SHARING, [Reuse, PathsInWindow, Coverage]);
    assert!(reuse == 0.0 && paths == 0.0 && coverage < 0.1, "{reuse}, {paths}, {coverage}");
}

#[test]
fn the_drain_keeps_its_load_if_the_work_in_progress_needs_it() {
    let all: [(&str, &[&str]); 8] = [
        ("several steps", &["workload.workflow.step=[{ name = 'a' }, { name = 'b', after = ['a'] }]"]),
        ("a saturated hub", &["topology.coordination.hub.cores=1"]),
        ("a hub with a queue", &["topology.coordination.hub={ cores = 1, result = '8 ms' }"]),
        ("a saturated host", &["hosts={ count = 1, cores = 2, runs = 'everything' }"]),
        ("a batching server", &["provider={ concurrency = 5000, slowdown = 0.0001 }"]),
        ("a race", &["record=[{ name = 'flight', count = 1000 }]", "workload.task.updates=flight"]),
        ("outcomes that outlive the window", &[SHARING[0], SHARING[2]]),
        ("few workflows in progress", &["workload.arrivals.closed.think=30 s"]),
    ];
    for (cause, settings) in all {
        assert!(has_load(&[settings, &["drain=20 s"]].concat()), "{cause}");
    }
}
