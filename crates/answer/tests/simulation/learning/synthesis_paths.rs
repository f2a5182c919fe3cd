//! Synthesis paths: the pairs of agents that can reuse each other's outcomes, and the pairs that did.

use ceiling_core::metrics::MetricKey::{Coverage, PathsPotential, PathsRealised, Reuse};
use ceiling_core::metrics::{PathCount, RunSummary};

use super::{FREE_HUB, Tiny, assert_close};

/// Gives the same problem to ten agents, one after another.
fn ten_in_turn(learning: &str, settings: &[&str]) -> RunSummary {
    let rows: Vec<String> = (0..10).map(|agent| format!("{},5,7", 50 * agent)).collect();
    let planes = format!("{FREE_HUB}\n{learning}");
    Tiny { agent_count: 10, rows: &rows.join("\n"), planes: &planes, settings }.run()
}

/// The source article counts "10 agents: 45 peer synthesis paths". A hub with memory provides the same 45 paths.
#[test]
fn sharing_outcomes_gives_every_pair_of_agents_a_potential_path() {
    for (learning, potential) in
        [("", 0.0), ("learning.hub_memory = {}", 45.0), ("learning.outcome_routing = {}", 45.0)]
    {
        assert_close(&ten_in_turn(learning, &[]), PathsPotential, potential);
    }
}

#[test]
fn each_successful_reuse_by_another_agent_realizes_a_path() {
    for learning in ["learning.hub_memory = {}", "learning.outcome_routing = { mode = \"pull\" }"] {
        let summary = ten_in_turn(learning, &[]);
        assert_close(&summary, Reuse, 0.9);
        assert_close(&summary, PathsRealised, 9.0);
        let spread = summary.spread.as_ref().expect("tasks have problems");
        assert_eq!(spread.paths, [PathCount { tasks_per_agent: 1, realised: 9 }]);
    }
    // A failed reuse does not count as a path.
    assert_close(
        &ten_in_turn("learning.hub_memory = {}", &["knowledge.works_right=0 %"]),
        PathsRealised,
        0.0,
    );
}

/// The first of three agents solves problem 7 in 1 s. Another agent receives the outcome when it gets the same problem
/// at 30 s, after the 20 s window but within the 15 s drain. Meanwhile, the second agent may run an unrelated task of
/// varying length.
#[test]
fn the_measured_spread_of_outcomes_does_not_depend_on_the_slowest_task() {
    let planes = format!("{FREE_HUB}\nlearning.hub_memory = {{}}");
    for slow in ["", "5,16,9\n", "5,29,9\n", "5,500,9\n"] {
        let rows = format!("0,1,7\n{slow}30,1,7");
        let spread = |settings: &[&str]| {
            let summary = Tiny { agent_count: 3, rows: &rows, planes: &planes, settings }.run();
            [Coverage, PathsRealised].map(|metric| summary.figures.value(metric))
        };
        // Only the first agent publishes within the window.
        let with_drain = spread(&["duration=20 s", "drain=15 s"]);
        assert_eq!(with_drain, [Some(0.5), Some(1.0)], "{slow:?}");
        assert_eq!(spread(&["duration=20 s"]), [Some(0.0), Some(0.0)], "{slow:?}");
    }
}
