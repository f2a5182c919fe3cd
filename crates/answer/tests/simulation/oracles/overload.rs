//! Checks that overloaded runs are reported as having no steady state, and that stable runs with long queues are not.

use ceiling_core::metrics::RunStatus;
use ceiling_experiment::analysis::{is_overloaded, known_loads};
use ceiling_experiment::run::Execution;

use crate::sweep::{PLAINLY, Sweep, load};

/// A hub with a mean demand of 1 s per task. Tests override the arrival rate.
const HUB: &str = r#"
question = "Is an overloaded hub distinguished from a busy one?"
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

/// A hub with two-step workflows, whose load has no closed form. Its demand is 0.5 s for the submit and 0.25 s for each
/// of the two results.
const STEPS: &str = r#"
question = "Is overload detected without a closed form?"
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

/// Returns the number of runs without a steady state.
fn unsteady_count(text: &str, overrides: &[&str]) -> usize {
    let sweep = Sweep::of_text(text, overrides);
    sweep.summaries().filter(|summary| summary.status == RunStatus::NoSteadyState).count()
}

#[test]
fn no_run_of_an_overloaded_hub_has_a_steady_state() {
    for rate in ["1.1 /s", "1.02 /s"] {
        let rate = format!("workload.arrivals.poisson.rate={rate}");
        assert_eq!(unsteady_count(HUB, &[&rate]), 20, "{rate}");
        assert_eq!(unsteady_count(HUB, &[&rate, "replicates=1"]), 1, "{rate}");
    }
}

/// With a coefficient of variation of 4, queues grow for long periods but drain again.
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
fn overload_is_detected_without_a_closed_form() {
    let scenario = load(STEPS, &[]).unwrap_or_else(|report| panic!("{report}")).scenario;
    assert_eq!(known_loads(&scenario, &scenario.topologies[0], 2000), []);
    assert_eq!(unsteady_count(STEPS, &["workload.arrivals.poisson.rate=1.1 /s"]), 20);
    for replicates in ["replicates=1", "replicates=3", "replicates=20"] {
        let found = unsteady_count(STEPS, &["workload.arrivals.poisson.rate=0.9 /s", replicates]);
        assert_eq!(found, 0, "{replicates}");
    }
}

#[test]
fn the_initial_ramp_up_is_not_reported_as_overload() {
    // Steps are long relative to the run, so the number of tasks in progress keeps growing although none of them
    // queues.
    for solve in ["workload.task.solve=100 s", "workload.task.solve=1000 s"] {
        let long = [solve, "warm_up=0 s", "workload.arrivals.poisson.rate=0.4 /s"];
        assert_eq!(unsteady_count(STEPS, &long), 0, "{solve}");
    }
}

#[test]
fn the_overload_status_does_not_depend_on_threads_or_cell_order() {
    let rate = "workload.arrivals.poisson.rate=1.1 /s";
    let loaded = || load(STEPS, &[rate]).unwrap_or_else(|report| panic!("{report}"));
    let statuses = |execution: &Execution<'_>| -> Vec<RunStatus> {
        Sweep::of(loaded(), execution).summaries().map(|summary| summary.status).collect()
    };
    let baseline = statuses(&PLAINLY);
    assert_eq!(baseline, statuses(&Execution { job_count: 3, is_reversed: true, ..PLAINLY }));
    // Applying the overload test to runs that already have a status gives the same result.
    let sweep = Sweep::of(loaded(), &PLAINLY);
    assert!(is_overloaded(&sweep.scenario, &sweep.scenario.topologies[0], 2000, sweep.summaries()));
}
