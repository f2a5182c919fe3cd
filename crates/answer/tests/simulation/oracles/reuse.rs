//! How often a reuse succeeds, and how far errors spread through reuse.

use ceiling_core::metrics::MetricKey::{DecideMean, FailedReuse, Reuse, Solves, WrongAnswers, WrongSpread};
use ceiling_testing::two_forms;

use super::{assert_agrees, assert_disagrees};
use crate::sweep::Sweep;

const REUSE_S: f64 = 0.1;
const SOLVE_S: f64 = 1.0;
const WORKS_RIGHT: f64 = 0.7;
const WORKS_WRONG: f64 = 0.5;
const IS_WRONG: f64 = 0.2;

/// Returns the fraction of wrong answers if reusing a wrong outcome appears to work with probability `works_wrong`.
fn wrong_ratio(works_wrong: f64) -> f64 {
    let from_right = (1.0 - WORKS_RIGHT) * IS_WRONG;
    from_right / (1.0 - works_wrong - (1.0 - works_wrong) * IS_WRONG + from_right)
}

#[test]
fn errors_spread_through_a_chain_of_reuses() {
    two_forms!(36);
    let wrong = wrong_ratio(WORKS_WRONG);
    let reused = (1.0 - wrong) * WORKS_RIGHT + wrong * WORKS_WRONG;
    let claims = [
        (WrongAnswers, wrong),
        (WrongSpread, wrong * WORKS_WRONG),
        (Reuse, reused),
        (FailedReuse, 1.0 - reused),
        (Solves, 1.0 - reused),
        (DecideMean, REUSE_S + (1.0 - reused) * SOLVE_S),
    ];
    assert_agrees(&Sweep::of_file("oracles/reuse.toml", &["duration=4000 s"]), "alone", 20, &claims);
}

#[test]
fn verification_reduces_errors_and_adds_time() {
    two_forms!(64);
    let (caught, verify_s) = (0.6, 0.2);
    let wrong = wrong_ratio(WORKS_WRONG * (1.0 - caught));
    let appears_to_work = (1.0 - wrong) * WORKS_RIGHT + wrong * WORKS_WRONG;
    let reused = appears_to_work - wrong * WORKS_WRONG * caught;
    let claims = [
        (WrongAnswers, wrong),
        (WrongSpread, wrong * WORKS_WRONG * (1.0 - caught)),
        (Reuse, reused),
        (DecideMean, REUSE_S + appears_to_work * verify_s + (1.0 - reused) * SOLVE_S),
    ];
    let verify = "knowledge.verify={ catches = '60 %', time = '200 ms' }";
    let sweep = Sweep::of_file("oracles/reuse.toml", &[verify, "duration=10000 s"]);
    assert_agrees(&sweep, "alone", 20, &claims);
}

/// A reuse succeeds with probability a × max(0, 1 − κ (1 − similarity)), where a is `works_right` and κ is
/// `similarity_weight`. With spread p, two problems of a family have a mean similarity of 1 − 2p(1 − p).
#[test]
fn reuse_succeeds_less_often_for_less_similar_problems() {
    two_forms!(64);
    for (spread, weight) in [(0.02, 2.0), (0.05, 2.0), (0.05, 4.0), (0.1, 1.0)] {
        let spread_text = format!("workload.problems.spread={} %", 100.0 * spread);
        let weight_text = format!("knowledge.similarity_weight={weight}");
        let settings = ["knowledge.error_rate=0 %", "knowledge.threshold=0 %", &spread_text, &weight_text];
        let sweep = Sweep::of_file("oracles/reuse.toml", &settings);
        let theory = WORKS_RIGHT * (1.0 - weight * 2.0 * spread * (1.0 - spread));
        print!("spread {spread}, weight {weight}: ");
        assert_agrees(&sweep, "alone", 20, &[(Reuse, theory)]);
    }
}

#[test]
fn the_comparison_detects_a_change_in_each_probability() {
    two_forms!(9);
    let changes = [
        "knowledge.works_right=75 %",
        "knowledge.works_wrong=60 %",
        "knowledge.error_rate=25 %",
        "knowledge.verify={ catches = '30 %', time = '0 s' }",
    ];
    for change in changes {
        let sweep = Sweep::of_file("oracles/reuse.toml", &["replicates=5", change]);
        assert_disagrees(&sweep, "alone", 20, &[(WrongAnswers, wrong_ratio(WORKS_WRONG))]);
    }
}
