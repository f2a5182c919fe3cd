//! Checks the arrival rate that `ceiling find --over` reports if the bottleneck is a model server or a shared record.

use super::bottlenecks::{Answer, answer, assert_bottleneck};

fn max_arrival_rate(keys: &str) -> Answer {
    let hub = r#"
        agents = [400]
        duration = "3000 s"
        warm_up = "500 s"
        topology = [{ name = "hub", coordination.hub = { result = "1 ms" } }]
        workload.arrivals.poisson.rate = "0.5 /s"
    "#;
    answer(&format!("{hub}{keys}"), &["--over", "workload.arrivals.rate"])
}

/// With c concurrent calls of 2 s each, the throughput is c ÷ (2 s × (1 + slowdown × (c − 1))).
#[test]
fn the_utilization_of_a_model_server_is_relative_to_its_peak_throughput() {
    let answer =
        max_arrival_rate("workload.task.solve = '2 s'\nprovider = { slowdown = 0.1, concurrency = 64 }");
    assert_bottleneck(&answer, "provider (calls)", 0.8 * 64.0 / 2.0 / 7.3);
}

/// Each of the two records admits one update at a time, and an update takes 1 s.
#[test]
fn a_record_that_retries_conflicts_can_be_the_bottleneck() {
    let record = "record = [{ name = 'seat', count = 2, on_conflict = 'retry' }]";
    let answer =
        max_arrival_rate(&format!("workload.task = {{ solve = '1 s', updates = 'seat' }}\n{record}"));
    assert_bottleneck(&answer, "record (seat)", 1.6);
}
