//! Debate steps, which run on several agents for several rounds, and the tokens that each agent reads from the others.

use ceiling_core::metrics::MetricKey::{InputTokens, Messages, TaskLatencyMean};

use super::assert_close;
use crate::sweep::Sweep;

/// Runs a debate of six agents and three rounds, with prompts of 500 tokens and answers of 300.
fn simulate(meets: &str, settings: &[&str]) -> Sweep {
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

/// In the second round, each agent reads one answer from every agent that it meets. In the third round, it reads two
/// from each.
#[test]
fn prompts_include_the_earlier_answers_of_the_agents_met() {
    for (meets, heard) in [("\"all\"", 6.0), ("\"ring\"", 3.0), ("{ islands = 3 }", 2.0)] {
        let sweep = simulate(meets, &[]);
        let own = 6.0 * 3.0 * 500.0;
        assert_close(sweep.mean("debate", 12, InputTokens), own + 6.0 * 300.0 * (heard + 2.0 * heard));
        assert_close(sweep.mean("debate", 12, TaskLatencyMean), 3.0);
    }
}

#[test]
fn cached_tokens_are_not_counted_as_input() {
    let cached = simulate("\"all\"", &["workload.workflow.step.argue.cached=50 %"]);
    assert_close(cached.mean("debate", 12, InputTokens), 9000.0 + 0.5 * 6.0 * 300.0 * 18.0);
}

/// Each of the 18 turns needs an instruction and a result. The client sends one message and receives one.
#[test]
fn each_turn_of_a_debate_is_a_separate_step() {
    let messages =
        simulate("\"all\"", &["workload.arrivals.poisson.rate=0.02 /s"]).mean("debate", 12, Messages);
    assert!((messages - 38.0).abs() < 1.0, "{messages}");
}
