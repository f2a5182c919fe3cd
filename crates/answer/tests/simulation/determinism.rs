//! Checks that the same inputs give the same results, regardless of the number of threads and the order of the runs.

use ceiling_core::metrics::{MetricKey, RunSummary};
use ceiling_experiment::run::Execution;
use ceiling_testing::{sized, two_forms};

use crate::sweep::{PLAINLY, Sweep, loaded};

/// A scenario with many sources of randomness. It has four topologies.
const GRID: &str = r#"
    replicates = 2
    duration = "40 s"
    warm_up = "10 s"
    agents = [1]
    agent.step_cpu = "2 ms"
    agent_class = [{ share = 1, speed = 1 }, { share = 3, speed = 0.5 }]
    workload.arrivals.closed.think = { exponential = { mean = "500 ms" } }
    workload.task.solve = { lognormal = { mean = "1 s", cv = 1.25 } }
    workload.correlation = { round = 0.4, epoch = { length = "7 s", cv = 0.3 } }

    [[topology]]
    name = "alone"
    coordination.independent = {}

    [[topology]]
    name = "hub"
    coordination.hub = { cores = 2, result = { gamma = { mean = "40 ms", cv = 2 } } }

    [[topology]]
    name = "lossy"
    transport = { loss = 0.1, jitter = { exponential = { mean = "5 ms" } }, retry.timeout = "50 ms" }
    coordination.hub = { cores = 1, dispatch = "separate", heartbeat_interval = "5 s" }

    [[topology]]
    name = "shared"
    coordination.hub = { cores = 1, discipline = "processor_sharing", queue_capacity = 20 }
"#;

const OPEN: &str = "workload.arrivals={ gamma = { rate_per_agent = '0.4 /s', cv = 2 } }";

/// The agent counts are those from 1 to 50, or a sample of them.
fn sizes() -> Vec<u32> {
    sized(vec![1, 2, 7, 31, 35], (1..=50).collect())
}

fn simulate(text: &str, overrides: &[&str], execution: &Execution<'_>) -> Sweep {
    let sizes = format!("agents={:?}", sizes());
    Sweep::of(loaded(text, &[&[sizes.as_str()], overrides].concat()), execution)
}

/// Returns the event digest and the bit pattern of every metric value.
fn bits(summary: &RunSummary) -> Vec<u64> {
    let values = MetricKey::ALL.iter().map(|metric| summary.figures.value(*metric).map_or(1, f64::to_bits));
    std::iter::once(summary.digest).chain(values).collect()
}

fn assert_same<'a>(
    these: impl IntoIterator<Item = &'a RunSummary>,
    those: impl IntoIterator<Item = &'a RunSummary>,
) {
    let (these, those): (Vec<_>, Vec<_>) = (these.into_iter().collect(), those.into_iter().collect());
    assert_eq!(these.len(), those.len());
    for (one, other) in these.into_iter().zip(those) {
        assert_eq!(bits(one), bits(other));
        assert_eq!(one, other);
    }
}

/// Checks that all cells give the same results on one and on two threads, in forward and in reverse order.
fn assert_reproducible(overrides: &[&str]) {
    let baseline = simulate(GRID, overrides, &PLAINLY);
    assert_eq!(baseline.cells.len(), 4 * sizes().len());
    for (job_count, is_reversed) in [(1, false), (2, false), (1, true), (2, true)] {
        let again = simulate(GRID, overrides, &Execution { job_count, is_reversed, ..PLAINLY });
        assert_same(baseline.summaries(), again.summaries());
    }
}

#[test]
fn closed_loop_results_do_not_depend_on_threads_or_cell_order() {
    two_forms!();
    assert_reproducible(&[]);
}

#[test]
fn open_loop_results_do_not_depend_on_threads_or_cell_order() {
    two_forms!();
    assert_reproducible(&[OPEN]);
}

/// The automatic warm-up pools the pilot runs of all replicates, so it could depend on their order.
#[test]
fn the_automatic_warm_up_does_not_depend_on_threads_or_cell_order() {
    two_forms!();
    assert_reproducible(&[OPEN, "warm_up=auto"]);
}

/// A scenario with learning, where the order of events determines which outcomes an agent receives and by which route.
const LEARNING: &str = r#"
    replicates = 2
    duration = "40 s"
    warm_up = "10 s"
    agents = [1, 2, 3, 5, 8, 13, 21, 34, 55]
    workload.arrivals.closed.think = { exponential = { mean = "500 ms" } }
    workload.task.solve = { lognormal = { mean = "1 s", cv = 1.25 } }
    knowledge = { memory = 20, reuse = { exponential = { mean = "200 ms" } }, emit = "always", error_rate = "20 %" }

    [workload.problems]
    count = 200
    families = 40
    turnover = "2 %"
    new = "10 %"
    similar = "20 %"
    specialisation = "50 %"

    [[topology]]
    name = "hub that remembers"
    coordination.hub = { cores = 2 }
    learning.hub_memory = { look_up = { exponential = { mean = "2 ms" } } }

    [[topology]]
    name = "ring"
    transport = { loss = 0.1, jitter = { exponential = { mean = "5 ms" } }, retry.timeout = "50 ms" }
    coordination.independent = {}
    learning.outcome_routing = { route = "dht", churn = "0.02 /s" }

    [[topology]]
    name = "index"
    coordination.hub = { dispatch = "separate" }
    learning.outcome_routing = { route = "index", holders = 2, split = true, split_above = 30, index_interval = "5 s" }
"#;

#[test]
fn learning_results_do_not_depend_on_threads_or_cell_order() {
    two_forms!();
    let overrides = sized(&["agents=[1, 3, 13]"][..], &[]);
    let learning = |execution: &Execution<'_>| Sweep::of(loaded(LEARNING, overrides), execution);
    let baseline = learning(&Execution { logs_decisions: true, ..PLAINLY });
    assert_eq!(baseline.cells.len(), sized(9, 27));
    assert!(baseline.summaries().any(|summary| summary.figures.value(MetricKey::Reuse) > Some(0.2)));
    for (job_count, is_reversed) in [(1, false), (2, false), (1, true), (2, true)] {
        let again = learning(&Execution { job_count, is_reversed, logs_decisions: true, ..PLAINLY });
        assert_same(baseline.summaries(), again.summaries());
    }
    // Logging the decisions does not change the run.
    let digests = |sweep: &Sweep| sweep.summaries().map(|summary| summary.digest).collect::<Vec<_>>();
    assert_eq!(digests(&baseline), digests(&learning(&PLAINLY)));
}

#[test]
fn adding_a_topology_does_not_change_the_results_of_the_others() {
    two_forms!();
    let at = GRID.find("[[topology]]").expect("the grid has topologies");
    let first = "[[topology]]\nname = \"first\"\ncoordination.hub = { cores = 8, result = \"1 ms\" }\n";
    let five = simulate(&format!("{}{first}{}", &GRID[..at], &GRID[at..]), &[], &PLAINLY);
    let others = five.cells.iter().filter(|cell| cell.cell.topology > 0).flat_map(|cell| &cell.runs);
    assert_same(simulate(GRID, &[], &PLAINLY).summaries(), others.map(|run| &run.summary));
}

#[test]
fn adding_replicates_and_agent_counts_does_not_change_existing_runs() {
    two_forms!();
    let baseline = simulate(GRID, &[], &PLAINLY);
    let more = Sweep::of_text(GRID, &["agents=[7, 31, 60]", "replicates=4"]);
    for (topology, size) in [("alone", 7), ("hub", 31), ("lossy", 7), ("shared", 31)] {
        let runs = baseline.cell(topology, size).runs.iter().map(|run| &run.summary);
        let same = more.cell(topology, size).runs.iter().take(2).map(|run| &run.summary);
        assert_same(runs, same);
    }
}

#[test]
fn a_different_seed_changes_every_run() {
    two_forms!();
    let [baseline, other] = ["seed=1", "seed=2"].map(|seed| simulate(GRID, &[seed], &PLAINLY));
    let pairs = baseline.summaries().zip(other.summaries());
    assert!(pairs.into_iter().all(|(one, other)| one.digest != other.digest));
}
