//! Overload: whether a cell has a steady state is known from its load, and not from how long its queues were.

use ceiling_core::metrics::RunStatus;
use ceiling_study::analysis::{is_overloaded, known_loads};
use ceiling_study::experiment::Execution;

use crate::sweep::{PLAINLY, Sweep, load};

/// A hub that takes a second for each task, and the rate to be set.
const HUB: &str = r#"
question = "Is an overloaded hub told from a busy one?"
agents = [5000]
replicates = 20
duration = "1100 s"
warm_up = "100 s"
agent = { send = "0 s", handle = "0 s" }
workload.arrivals.poisson.rate = "1 /s"
workload.task.solve = "0 s"
[[topology]]
name = "hub"
coordination.hub = { cores = 1, submit = { exponential = { mean = "1 s" } }, result = "0 s" }
transport.latency = "0 s"
"#;

/// The same hub, asked by workflows of two steps, of which theory knows no load: half a second for what is submitted, and
/// as much for both results.
const STEPS: &str = r#"
question = "Is overload seen where it is not known?"
agents = [2000]
replicates = 20
duration = "1100 s"
warm_up = "100 s"
agent = { send = "0 s", handle = "0 s" }
workload.arrivals.poisson.rate = "1 /s"
workload.task.solve = "1 s"
[[workload.workflow.step]]
name = "first"
[[workload.workflow.step]]
name = "second"
after = ["first"]
[[topology]]
name = "hub"
coordination.hub = { cores = 1, submit = { exponential = { mean = "500 ms" } }, result = { exponential = { mean = "250 ms" } } }
transport.latency = "0 s"
"#;

/// How many runs have no steady state.
fn unsteady_count(text: &str, overrides: &[&str]) -> usize {
    let sweep = Sweep::of_text(text, overrides);
    sweep.summaries().filter(|summary| summary.status == RunStatus::NoSteadyState).count()
}

#[test]
fn every_run_of_an_overloaded_hub_is_without_a_steady_state() {
    for rate in ["1.1 /s", "1.02 /s"] {
        let rate = format!("workload.arrivals.poisson.rate={rate}");
        assert_eq!(unsteady_count(HUB, &[&rate]), 20, "{rate}");
        assert_eq!(unsteady_count(HUB, &[&rate, "replicates=1"]), 1, "{rate}");
    }
}

/// Demands of a coefficient of variation of 4 make queues that grow for a long time, and go away again.
#[test]
fn a_stable_hub_may_have_long_queues() {
    let uneven = "topology.hub.coordination.hub.submit={ hyperexponential = { mean = '1 s', cv = 4 } }";
    for rate in ["0.9 /s", "0.95 /s"] {
        let rate = format!("workload.arrivals.poisson.rate={rate}");
        assert_eq!(unsteady_count(HUB, &[&rate]), 0, "{rate}");
        assert_eq!(unsteady_count(HUB, &[&rate, uneven]), 0, "{rate}, {uneven}");
    }
}

#[test]
fn overload_is_seen_where_it_is_not_known() {
    let scenario = load(STEPS, &[]).unwrap_or_else(|report| panic!("{report}")).scenario;
    assert_eq!(known_loads(&scenario, &scenario.topologies[0], 2000), []);
    assert_eq!(unsteady_count(STEPS, &["workload.arrivals.poisson.rate=1.1 /s"]), 20);
    for replicates in ["replicates=1", "replicates=3", "replicates=20"] {
        let found = unsteady_count(STEPS, &["workload.arrivals.poisson.rate=0.9 /s", replicates]);
        assert_eq!(found, 0, "{replicates}");
    }
}

#[test]
fn a_beginning_is_no_overload() {
    // Decisions are long against the run, or as long: what was released is on its way, and nobody waits.
    for solve in ["workload.task.solve=100 s", "workload.task.solve=1000 s"] {
        let long = [solve, "warm_up=0 s", "workload.arrivals.poisson.rate=0.4 /s"];
        assert_eq!(unsteady_count(STEPS, &long), 0, "{solve}");
    }
}

#[test]
fn the_verdict_is_the_cells_whoever_asks() {
    let rate = "workload.arrivals.poisson.rate=1.1 /s";
    let loaded = || load(STEPS, &[rate]).unwrap_or_else(|report| panic!("{report}"));
    let statuses = |execution: &Execution<'_>| -> Vec<RunStatus> {
        Sweep::of(loaded(), execution).summaries().map(|summary| summary.status).collect()
    };
    let plainly = statuses(&PLAINLY);
    assert_eq!(plainly, statuses(&Execution { job_count: 3, is_reversed: true, ..PLAINLY }));
    // Runs that have been judged are judged alike once more.
    let sweep = Sweep::of(loaded(), &PLAINLY);
    assert!(is_overloaded(&sweep.scenario, &sweep.scenario.topologies[0], 2000, sweep.summaries()));
}
