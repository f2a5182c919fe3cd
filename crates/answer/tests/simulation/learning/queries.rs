//! Checks generated queries against an independent implementation of the generator, which was compared with real queries.
//!
//! The expected values are percentages.

use ceiling_core::metrics::MetricKey::{
    self, AvoidableWork, PathsInWindow, RedundantSolves, Reuse, WrongByReuse,
};
use ceiling_testing::{first_or_all, sized, two_forms};

use crate::sweep::{Sweep, loaded};

const PRESETS: [&str; 4] = ["support_desk", "assistant", "factual_questions", "search_log"];
const STORE: &str = "topology.learning={ shared_store = {} }";

/// One agent answers 5,000 queries, one after the other.
const REPLAY: &str = r#"
    agents = [1]
    replicates = 8
    workload = { backlog.jobs = 5000, task.solve = "10 s", queries.preset = "support_desk" }
    knowledge.memory = 0
    topology = [{ name = "only", coordination.independent = {} }]
"#;

fn replay(preset: usize, settings: &[&str]) -> Sweep {
    let preset = format!("workload.queries.preset={}", PRESETS[preset]);
    Sweep::unreduced(loaded(REPLAY, &[&[preset.as_str()], settings].concat()))
}

fn percent(sweep: &Sweep, agent_count: u32, metric: MetricKey) -> f64 {
    100.0 * sweep.mean("only", agent_count, metric)
}

#[track_caller]
fn assert_within(found: f64, expected: f64, tolerance: f64) {
    assert!((found - expected).abs() <= tolerance, "expected {expected} ± {tolerance}, found {found}");
}

fn routing(packet_count: u32) -> String {
    format!(
        "topology.learning={{ outcome_routing = {{ route = 'index', mode = 'pull', \
         bucket_packets = {packet_count} }} }}"
    )
}

#[test]
fn a_store_has_the_hits_and_the_wrong_hits_of_the_reference() {
    two_forms!();
    let hits = [[70.2, 45.8, 10.9], [40.1, 21.3, 4.8], [9.4, 4.6, 1.2], [93.3, 87.0, 69.3]];
    let wrong = [Some((4.8, 1.0)), Some((1.4, 1.0)), Some((48.0, 6.0)), None];
    for preset in first_or_all(0..4) {
        for (cosine, expected) in [0.75, 0.85, 0.95].into_iter().zip(hits[preset]) {
            let sweep = replay(preset, &[STORE, &format!("knowledge.threshold={cosine}")]);
            let hit = percent(&sweep, 1, Reuse);
            assert_within(hit, expected, 1.0);
            match wrong[preset] {
                None => assert!(sweep.cell("only", 1).estimate_of(WrongByReuse).is_none()),
                Some((expected, tolerance)) if cosine == 0.85 => {
                    assert_within(100.0 * percent(&sweep, 1, WrongByReuse) / hit, expected, tolerance);
                }
                Some(_) => (),
            }
        }
    }
}

#[test]
fn without_reuse_identical_queries_are_redundant_and_known_answers_are_avoidable() {
    let all = [(0.1, Some(96.5)), (0.0, Some(91.9)), (0.0, Some(26.2)), (50.5, None)];
    for (preset, (identical, known)) in all.into_iter().enumerate() {
        let sweep = replay(preset, &[]);
        assert_within(percent(&sweep, 1, RedundantSolves), identical, 1.0);
        match known {
            Some(known) => assert_within(percent(&sweep, 1, AvoidableWork), known, 1.0),
            None => assert!(sweep.cell("only", 1).estimate_of(AvoidableWork).is_none()),
        }
    }
}

#[test]
fn eight_bands_find_the_part_of_a_full_search_that_the_reference_finds() {
    two_forms!();
    for (preset, expected) in first_or_all([96.0, 95.0, 94.0, 99.0]).enumerate() {
        let [full, found] =
            [STORE, &routing(5_000)].map(|learning| percent(&replay(preset, &[learning]), 1, Reuse));
        assert_within(100.0 * found / full, expected, 2.0);
    }
}

const SWARM: &str = r#"
    agents = [10]
    duration = "30 min"
    warm_up = "20 min"
    workload.arrivals.closed.think = "0 s"
    workload.task.solve = { lognormal = { mean = "9.75 s", cv = 1.25 } }
    workload.queries.preset = "support_desk"
    knowledge.time_to_live = "10 min"
    topology = [{ name = "only", coordination.independent = {} }]
"#;

/// Runs a swarm with enough replicates for the tolerances.
fn swarm(agent_count: u32, settings: &[&str]) -> Sweep {
    let size = [format!("agents=[{agent_count}]"), format!("replicates={}", (200 / agent_count).max(1))];
    Sweep::unreduced(loaded(SWARM, &[&[size[0].as_str(), size[1].as_str()], settings].concat()))
}

#[test]
fn a_swarm_has_the_reuse_of_the_reference() {
    two_forms!();
    let (large, small) = (routing(100_000), routing(64));
    let all: [(&[&str], [[f64; 3]; 3]); 4] = [
        (&[], [[4.0, 0.2, 91.0], [4.0, 0.2, 95.0], [4.0, 0.2, 96.0]]),
        (&[STORE], [[24.0, 1.2, 71.0], [62.0, 2.9, 38.0], [86.0, 3.9, 14.0]]),
        (&[&large], [[23.0, 1.1, 72.0], [60.0, 2.8, 40.0], [85.0, 3.8, 15.0]]),
        (&[&small], [[23.0, 1.1, 72.0], [58.0, 2.8, 42.0], [75.0, 3.2, 25.0]]),
    ];
    for (index, agent_count) in sized(&[10][..], &[10, 100, 1_000]).iter().copied().enumerate() {
        for (settings, expected) in all {
            let (sweep, [reuse, wrong, avoidable]) = (swarm(agent_count, settings), expected[index]);
            assert_within(percent(&sweep, agent_count, Reuse), reuse, 2.0);
            assert_within(percent(&sweep, agent_count, WrongByReuse), wrong, 0.4);
            assert_within(percent(&sweep, agent_count, AvoidableWork), avoidable, 2.0);
            if settings == [STORE] {
                let expected = [43.0, 3_500.0, 101_000.0][index];
                assert_within(sweep.mean("only", agent_count, PathsInWindow), expected, 0.05 * expected);
            }
        }
    }
}

#[test]
fn a_swarm_has_the_reuse_of_the_reference_on_a_search_log() {
    two_forms!();
    let (bands, preset) = (routing(100_000), "workload.queries.preset=search_log");
    let all: [(&[&str], [f64; 2]); 3] =
        [(&[preset], [30.0, 30.0]), (&[preset, STORE], [75.5, 93.9]), (&[preset, &bands], [74.3, 93.4])];
    for (index, agent_count) in first_or_all([10, 100]).enumerate() {
        for (settings, expected) in all {
            assert_within(percent(&swarm(agent_count, settings), agent_count, Reuse), expected[index], 2.0);
        }
    }
}

#[test]
fn every_learning_strategy_shares_the_outcomes_of_queries() {
    let reuse = |learning: &str| {
        let planes =
            [format!("topology.learning={{ {learning} }}"), "topology.coordination={ hub = {} }".to_owned()];
        let settings = ["replicates=2", planes[0].as_str(), planes[1].as_str()];
        percent(&Sweep::unreduced(loaded(SWARM, &settings)), 10, Reuse)
    };
    let alone = reuse("none = {}");
    for learning in ["hub_memory", "shared_store", "broadcast", "gossip", "outcome_routing"] {
        assert!(reuse(&format!("{learning} = {{}}")) > 2.0 * alone, "{learning}");
    }
}
