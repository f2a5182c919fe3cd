//! Debates: steps of several agents and several rounds, and what each reads of the others.

use ceiling_core::metrics::MetricKey::{InputTokens, Messages, TaskLatencyMean};

use super::assert_close;
use crate::sweep::Sweep;

/// Prompts of 500 tokens, answers of 300.
fn swept(meets: &str, settings: &[&str]) -> Sweep {
    let text = format!(
        r#"
        agents = [12]
        replicates = 1
        duration = "1000 s"
        warm_up = "0 s"
        agent = {{ send = "0 s", handle = "0 s" }}
        [workload]
        arrivals.poisson.rate = "0.01 /s"
        tokens = {{ input = 500, output = 300 }}
        task.solve = "1 s"
        [[workload.workflow.step]]
        name = "argue"
        count = 6
        rounds = 3
        meets = {meets}
        reads = "all"
        [[topology]]
        name = "debate"
        transport.latency = "0 s"
        coordination.hub = {{ result = "0 s" }}
        "#
    );
    Sweep::of_text(&text, settings)
}

/// In the second round each reads those it meets, in the third what these have written twice.
#[test]
fn prompts_hold_what_is_heard_of_others() {
    for (meets, heard) in [("\"all\"", 6.0), ("\"ring\"", 3.0), ("{ islands = 3 }", 2.0)] {
        let sweep = swept(meets, &[]);
        let own = 6.0 * 3.0 * 500.0;
        assert_close(sweep.mean("debate", 12, InputTokens), own + 6.0 * 300.0 * (heard + 2.0 * heard));
        assert_close(sweep.mean("debate", 12, TaskLatencyMean), 3.0);
    }
}

#[test]
fn what_a_cache_holds_is_not_read() {
    let cached = swept("\"all\"", &["workload.workflow.step.argue.cached=50 %"]);
    assert_close(cached.mean("debate", 12, InputTokens), 9000.0 + 0.5 * 6.0 * 300.0 * 18.0);
}

/// Each part is a message from the hub and one to it; the client sends one and gets one.
#[test]
fn every_part_is_a_step_of_its_own() {
    let messages = swept("\"all\"", &["workload.arrivals.poisson.rate=0.02 /s"]).mean("debate", 12, Messages);
    assert!((messages - 38.0).abs() < 1.0, "{messages}");
}
