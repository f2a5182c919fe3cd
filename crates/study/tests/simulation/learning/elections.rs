//! Elections: wrong outcomes and whom they reach, what becomes of reuses, and how it is told.

use ceiling_core::metrics::Manner::{Reused, Solved};
use ceiling_core::metrics::MetricKey::{
    ErrorLifeMean, ErrorReachMax, ErrorReachMean, FailedReuse, ProblemsMastered, WrongAnswers, WrongOfOthers,
    WrongSpread,
};

use super::{FREE_HUB, REUSE, S, Tiny, assert_close, assert_ns, figure, manners, run_of};

/// All agents mislead each other, and what is wrong seems to work.
const MISLED: [&str; 2] =
    ["knowledge.works_wrong=100 %", "knowledge.misleading={ share = '100 %', confidence = 1, agree = true }"];

/// Every plane by which agents learn from each other, with a coordination plane that it goes with.
const PLANES: [&str; 5] = [
    "coordination.hub = {}\nlearning.hub_memory = {}",
    "coordination.independent = {}\nlearning.shared_store = {}",
    "coordination.independent = {}\nlearning.broadcast = {}",
    "coordination.independent = {}\nlearning.gossip = {}",
    "coordination.independent = {}\nlearning.outcome_routing = {}",
];

#[test]
fn an_error_is_followed_to_whom_it_reaches() {
    let planes = format!("{FREE_HUB}\nlearning.broadcast = {{}}");
    let rows = "0,5,7\n100,5,7\n200,5,7\n300,5,8";
    let summary = Tiny { agent_count: 4, rows, planes: &planes, settings: &MISLED }.run();
    assert_eq!(manners(&summary), [Solved, Reused, Reused, Solved]);
    assert_close(&summary, WrongAnswers, 1.0);
    assert_close(&summary, WrongSpread, 0.5);
    assert_close(&summary, ErrorReachMean, 1.0);
    assert_close(&summary, ErrorReachMax, 2.0);
    // Told at 5 s, and reused for the last time at 200 s.
    assert_ns(&summary, ErrorLifeMean, (195 * S + REUSE) as f64);
}

/// Two agents that decide in turn, of which one is always wrong: the other has as many wrong answers as it reuses of it.
#[test]
fn the_wrong_answers_of_others_are_told_apart() {
    let settings = [MISLED[0], "knowledge.misleading={ share = '50 %', confidence = 1 }"];
    let planes = format!("{FREE_HUB}\nlearning.broadcast = {{}}");
    // Each of the two solves one problem, and then has that of the other.
    let rows = "0,5,7\n20,5,8\n40,5,8\n60,5,7";
    let summary = Tiny { agent_count: 2, rows, planes: &planes, settings: &settings }.run();
    assert_eq!(manners(&summary), [Solved, Solved, Reused, Reused]);
    assert_close(&summary, WrongAnswers, 0.5);
    assert_close(&summary, WrongOfOthers, 0.5);
}

#[test]
fn who_deceives_others_decides_rightly() {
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
fn who_needs_several_reports_solves_until_they_are_there() {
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

/// A third of the agents tell what never works.
#[test]
fn under_every_plane_feedback_makes_what_does_not_work_fade() {
    for planes in PLANES {
        let text = format!(
            r#"
            agents = [24]
            replicates = 1
            duration = "3000 s"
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
        let failures = |settings: &[&str]| figure(&run_of(&text, settings), FailedReuse);
        let alone = failures(&[]);
        let told = failures(&["knowledge.feedback=true"]);
        let by_reputation = failures(&["knowledge.feedback=true", "knowledge.aggregate=reputation"]);
        assert!(told < 0.7 * alone, "{planes}: {told} instead of {alone}");
        assert!(by_reputation < alone, "{planes}: {by_reputation} instead of {alone}");
    }
}

#[test]
fn a_problem_is_mastered_when_it_is_reused_often_enough() {
    let rows = "0,5,7\n100,5,7\n200,5,7\n300,5,8";
    let settings = ["knowledge.mastery=2"];
    let planes = format!("{FREE_HUB}\nlearning.broadcast = {{}}");
    let summary = Tiny { agent_count: 3, rows, planes: &planes, settings: &settings }.run();
    assert_close(&summary, ProblemsMastered, 1.0);
    let summary = Tiny { agent_count: 3, rows, planes: FREE_HUB, settings: &settings }.run();
    assert_close(&summary, ProblemsMastered, 0.0);
}
