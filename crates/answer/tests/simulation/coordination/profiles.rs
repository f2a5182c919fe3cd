//! Event spines whose costs come from the measured profile of a real server.

use ceiling_core::metrics::MetricKey;
use ceiling_model::swarm::ServiceProfile;

use crate::sweep::Sweep;

/// Returns the service time and the replication delay per task, in seconds. The scenario has no other CPU costs and no
/// queueing.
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
fn a_task_costs_two_publishes_and_two_deliveries() {
    for (name, profile) in ["redis", "postgres", "pgvector", "kafka"].iter().zip(ServiceProfile::ALL) {
        let expected = 2.0 * (profile.publish() + profile.deliver()).as_s();
        assert_service(&format!("profile = \"{name}\""), expected);
    }
}

#[test]
fn an_explicit_cost_overrides_the_profile() {
    let delivery = ServiceProfile::Redis.deliver().as_s();
    assert_service("profile = \"redis\", append = \"3 ms\"", 2.0 * (0.003 + delivery));
}

#[test]
fn a_single_server_profile_has_no_replication_delay() {
    assert_eq!(costs("profile = \"postgres\"")[1], 0.0);
    assert!((costs("profile = \"postgres\", replication = \"2 ms\"")[1] - 0.004).abs() < 1e-9);
    // Kafka uses the default replication delay. The draws are the same, but the number of tasks differs slightly.
    let [kafka, default] = ["profile = \"kafka\"", ""].map(|spine| costs(spine)[1]);
    assert!((kafka / default - 1.0).abs() < 0.01, "{kafka} s with Kafka, {default} s by default");
}
