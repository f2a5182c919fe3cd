//! Capacities: the load that `ceiling find --over` allows where what is full is no station with cores.

use super::answers::{Answer, answer, assert_is_full};

fn carried(keys: &str) -> Answer {
    let hub = r#"
        agents = [400]
        duration = "3000 s"
        warm_up = "500 s"
        topology = [{ name = "hub", coordination.hub = { result = "1 ms" } }]
        workload.arrivals.poisson.rate = "0.5 /s"
    "#;
    answer(&format!("{hub}{keys}"), &["--over", "workload.arrivals.rate"])
}

/// A batch of c calls of 2 s brings c ÷ (2 s × (1 + slowdown × (c − 1))).
#[test]
fn a_model_server_is_as_busy_as_its_throughput_says() {
    let answer = carried("workload.task.solve = '2 s'\nprovider = { slowdown = 0.1, concurrency = 64 }");
    assert_is_full(&answer, "provider (calls)", 0.8 * 64.0 / 2.0 / 7.3);
}

/// Each of two records takes one update of a second at a time.
#[test]
fn records_that_notice_conflicts_can_be_full() {
    let record = "record = [{ name = 'seat', count = 2, on_conflict = 'retry' }]";
    let answer = carried(&format!("workload.task = {{ solve = '1 s', updates = 'seat' }}\n{record}"));
    assert_is_full(&answer, "record (seat)", 1.6);
}
