//! How wrong outcomes spread, and how quorums, feedback and reputation limit them.

use ceiling_core::metrics::Manner::{Reused, Solved};
use ceiling_core::metrics::MetricKey::{
    ErrorLifeMean, ErrorReachMax, ErrorReachMean, FailedReuse, ProblemsMastered, WrongAnswers, WrongOfOthers,
    WrongSpread,
};
use ceiling_testing::{sized, two_forms};

use super::{FREE_HUB, REUSE, S, Tiny, assert_close, assert_ns, manners, metric_value, run_of};

/// All agents publish wrong outcomes, and reusing a wrong outcome appears to work.
const MISLED: [&str; 2] =
    ["knowledge.works_wrong=100 %", "knowledge.misleading={ share = '100 %', confidence = 1, agree = true }"];

/// Each learning strategy that shares outcomes, with a compatible coordination strategy.
const PLANES: [&str; 5] = [
    "coordination.hub = {}\nlearning.hub_memory = {}",
    "coordination.independent = {}\nlearning.shared_store = {}",
    "coordination.independent = {}\nlearning.broadcast = {}",
    "coordination.independent = {}\nlearning.gossip = {}",
    "coordination.independent = {}\nlearning.outcome_routing = {}",
];

#[test]
fn the_reach_and_lifetime_of_a_wrong_outcome_are_measured() {
    let planes = format!("{FREE_HUB}\nlearning.broadcast = {{}}");
    let rows = "0,5,7\n100,5,7\n200,5,7\n300,5,8";
    let summary = Tiny { agent_count: 4, rows, planes: &planes, settings: &MISLED }.run();
    assert_eq!(manners(&summary), [Solved, Reused, Reused, Solved]);
    assert_close(&summary, WrongAnswers, 1.0);
    assert_close(&summary, WrongSpread, 0.5);
    assert_close(&summary, ErrorReachMean, 1.0);
    assert_close(&summary, ErrorReachMax, 2.0);
    // The outcome is published at 5 s and last reused at 200 s.
    assert_ns(&summary, ErrorLifeMean, (195 * S + REUSE) as f64);
}

/// Two agents take turns, and one of them is always wrong. The other is wrong exactly when it reuses that agent's
/// outcome.
#[test]
fn wrong_answers_of_reliable_agents_are_counted_separately() {
    let settings = [MISLED[0], "knowledge.misleading={ share = '50 %', confidence = 1 }"];
    let planes = format!("{FREE_HUB}\nlearning.broadcast = {{}}");
    // Each agent solves one problem, and then gets the problem that the other solved.
    let rows = "0,5,7\n20,5,8\n40,5,8\n60,5,7";
    let summary = Tiny { agent_count: 2, rows, planes: &planes, settings: &settings }.run();
    assert_eq!(manners(&summary), [Solved, Solved, Reused, Reused]);
    assert_close(&summary, WrongAnswers, 0.5);
    assert_close(&summary, WrongOfOthers, 0.5);
}

#[test]
fn a_deliberately_misleading_agent_answers_its_own_tasks_correctly() {
    let settings = [MISLED[0], "knowledge.misleading={ share = '100 %', on_purpose = true, confidence = 1 }"];
    let planes = format!("{FREE_HUB}\nlearning.broadcast = {{}}");
    let run = |agent_count| {
        Tiny { agent_count, rows: "0,5,7\n100,5,7", planes: &planes, settings: &settings }.run()
    };
    assert_close(&run(1), WrongAnswers, 0.0);
    let two = run(2);
    assert_eq!(manners(&two), [Solved, Reused]);
    assert_close(&two, WrongAnswers, 0.5);
}

#[test]
fn agents_solve_from_scratch_until_they_have_a_quorum_of_reports() {
    let rows = "0,5,7\n100,5,7\n200,5,7\n300,5,7";
    for aggregate in ["confidence", "majority", "median"] {
        let aggregate = format!("knowledge.aggregate={aggregate}");
        let settings = ["knowledge.quorum=3", aggregate.as_str()];
        for planes in PLANES {
            let summary = Tiny { agent_count: 2, rows, planes, settings: &settings }.run();
            assert_eq!(manners(&summary), [Solved, Solved, Solved, Reused], "{planes}");
        }
    }
}

/// A third of the agents publish outcomes that never work.
#[test]
fn feedback_reduces_failed_reuses_under_every_strategy() {
    two_forms!();
    let duration_s = sized(700, 3_000);
    for planes in PLANES {
        let text = format!(
            r#"
            agents = [24]
            replicates = 1
            duration = "{duration_s} s"
            warm_up = "0 s"
            workload.arrivals.closed.think = "1 s"
            workload.problems = {{ count = 200, families = 200 }}
            knowledge.works_wrong = 0
            knowledge.misleading = {{ share = "33 %", on_purpose = true, confidence = 1 }}
            [[topology]]
            name = "misled"
            {planes}
            "#
        );
        let failures = |settings: &[&str]| metric_value(&run_of(&text, settings), FailedReuse);
        let baseline = failures(&[]);
        let with_feedback = failures(&["knowledge.feedback=true"]);
        let by_reputation = failures(&["knowledge.feedback=true", "knowledge.aggregate=reputation"]);
        assert!(
            with_feedback < 0.7 * baseline,
            "{planes}: {with_feedback} with feedback, {baseline} without"
        );
        assert!(by_reputation < baseline, "{planes}: {by_reputation} with reputation, {baseline} without");
    }
}

#[test]
fn a_problem_is_mastered_after_enough_reuses() {
    let rows = "0,5,7\n100,5,7\n200,5,7\n300,5,8";
    let settings = ["knowledge.mastery=2"];
    let planes = format!("{FREE_HUB}\nlearning.broadcast = {{}}");
    let summary = Tiny { agent_count: 3, rows, planes: &planes, settings: &settings }.run();
    assert_close(&summary, ProblemsMastered, 1.0);
    let summary = Tiny { agent_count: 3, rows, planes: FREE_HUB, settings: &settings }.run();
    assert_close(&summary, ProblemsMastered, 0.0);
}
