//! Profiles: a log that costs what a real server was measured to cost.

use ceiling_core::metrics::MetricKey;
use ceiling_model::swarm::ServiceProfile;

use crate::sweep::Sweep;

/// What stations and replicas take of one task, in seconds: nothing else costs anything, and nobody waits.
fn costs(spine: &str) -> [f64; 2] {
    let text = format!(
        r#"
        agents = [1]
        replicates = 1
        duration = "1000 s"
        warm_up = "0 s"
        agent = {{ send = "0 s", handle = "0 s" }}
        workload.task.solve = "1 s"
        [[topology]]
        name = "log"
        coordination.event_spine = {{ {spine} }}
        "#
    );
    let sweep = Sweep::of_text(&text, &[]);
    [MetricKey::StationServiceMean, MetricKey::ReplicationMean].map(|metric| sweep.mean("log", 1, metric))
}

#[track_caller]
fn assert_service(spine: &str, expected_s: f64) {
    let [service, _] = costs(spine);
    assert!((service - expected_s).abs() < 1e-9, "{spine}: {service} s, not {expected_s} s");
}

#[test]
fn a_task_takes_two_publishes_and_two_deliveries_of_the_server() {
    for (name, profile) in ["redis", "postgres", "pgvector", "kafka"].iter().zip(ServiceProfile::ALL) {
        let expected = 2.0 * (profile.publish() + profile.deliver()).as_s();
        assert_service(&format!("profile = \"{name}\""), expected);
    }
}

#[test]
fn what_a_scenario_writes_itself_stands() {
    let delivery = ServiceProfile::Redis.deliver().as_s();
    assert_service("profile = \"redis\", append = \"3 ms\"", 2.0 * (0.003 + delivery));
}

#[test]
fn one_server_waits_for_no_replica() {
    assert_eq!(costs("profile = \"postgres\"")[1], 0.0);
    assert!((costs("profile = \"postgres\", replication = \"2 ms\"")[1] - 0.004).abs() < 1e-9);
    // Replicas take as long as by default: the same draws, for another number of tasks.
    let [kafka, default] = ["profile = \"kafka\"", ""].map(|spine| costs(spine)[1]);
    assert!((kafka / default - 1.0).abs() < 0.01, "{kafka} s, and {default} s by default");
}
