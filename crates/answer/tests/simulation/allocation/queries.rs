//! Checks the allocations of runs with generated queries.

use ceiling_testing::{first_or_all, two_forms};

use super::{LEARNING, SMALL_BUCKETS, late_allocations, loaded};

#[test]
fn queries_rarely_allocate_after_warm_up() {
    two_forms!();
    let text = LEARNING.replace(
        "workload.problems = { count = 100, families = 20, spread = \"2 %\" }",
        "workload.queries.preset = 'search_log'",
    );
    let topic = format!("outcome_routing = {{ route = 'topic', {SMALL_BUCKETS} }}");
    for learning in first_or_all(["shared_store = { capacity = 200 }", &topic]) {
        let overrides = [&format!("topology.learning={{ {learning} }}")[..], "agents=[100]"];
        let (late_count, event_count) = late_allocations(loaded(&text, &overrides), &overrides);
        // A store of queries allocates when one of its lists grows.
        assert!(late_count * 100 < event_count, "{learning}: {late_count} in {event_count}");
    }
}
