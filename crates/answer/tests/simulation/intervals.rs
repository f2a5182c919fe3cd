//! Checks that the 95 % interval of a ceiling holds its exact value, with and without sharing.

use ceiling_experiment::run::{Execution, execution};
use ceiling_scenario::document::Sources;
use ceiling_scenario::{Loaded, NoFiles, Scenario};
use ceiling_search::search::find_ceiling;
use ceiling_testing::{record, sized, two_forms};

/// A task takes 6 s from scratch, and 80 ms at the hub in any case.
const SCENARIO: &str = r#"
agents = [20]
duration = "15 min"
warm_up = "2 min"
ceiling.requirements = ["hub CPU <= 80 %"]
agent = { send = "0 s", handle = "0 s" }
workload.arrivals.closed.think.exponential.mean = "4 s"
workload.task.solve.exponential.mean = "6 s"

[[topology]]
name = "hub"
transport.latency = "0 s"
coordination.hub = { cores = 1, handle = "0 s", send = "0 s", result.exponential.mean = "80 ms" }
"#;

/// If a reused answer takes as long as a new one, sharing changes the runs but not the ceiling.
const SHARING: [&str; 3] = [
    "workload.queries.preset=support_desk",
    "knowledge={ time_to_live = '1 min', memory = 0, reuse = { exponential = { mean = '6 s' } } }",
    "topology.hub.learning.hub_memory={ look_up = '0 s' }",
];

/// The count at which the server of M/M/1//N is 80 % utilized, by the Erlang B recursion.
fn exact_ceiling() -> f64 {
    let load = (4.0 + 6.0) / 0.08;
    let mut idle = 1.0;
    for count in 1.. {
        let next = load * idle / (f64::from(count) + load * idle);
        if next <= 0.2 {
            return f64::from(count - 1) + (idle - 0.2) / (idle - next);
        }
        idle = next;
    }
    unreachable!("the server saturates")
}

fn assert_covers(overrides: &[&str]) {
    let sources = Sources::from_text("in a test", SCENARIO).with_overrides(overrides.iter().copied());
    let scenario =
        Loaded::from_sources(sources, "a test", &mut NoFiles).unwrap_or_else(|all| panic!("{all}")).scenario;
    let execution = Execution { job_count: 1, ..execution() };
    let exact = exact_ceiling();
    let mut event_count = 0;
    let mut holds = |seed: &u64| {
        let seeded = Scenario { seed: *seed, ..scenario.clone() };
        let found = find_ceiling(&seeded, 0, &seeded.ceiling, &execution).expect("it runs");
        let estimate = found.estimate.expect("the hub is the bottleneck");
        event_count += found.event_count;
        record(estimate.mean);
        (estimate.mean - exact).abs() <= estimate.half_width.expect("it has replicates")
    };
    let seed_count = sized(3, 300);
    let held_count = (1..=seed_count).filter(&mut holds).count() as u64;
    println!("{held_count} of {seed_count} intervals hold {exact:.1}, after {event_count} events");
    assert!(held_count >= sized(2, 279), "{held_count} of {seed_count} intervals hold {exact}");
}

#[test]
fn intervals_hold_the_exact_ceiling_without_sharing() {
    two_forms!();
    assert_covers(&[]);
}

#[test]
fn intervals_hold_the_exact_ceiling_with_sharing() {
    two_forms!();
    assert_covers(&SHARING);
}
