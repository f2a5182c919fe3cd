//! The probability that two similar problems share a bucket under locality-sensitive hashing.

use ceiling_core::metrics::MetricKey::Reuse;
use ceiling_testing::two_forms;

use super::{assert_agrees, assert_disagrees};
use crate::sweep::Sweep;

/// Each banding as its name, its number of bands and its bits per band.
const BANDINGS: [(&str, i32, i32); 3] = [("4x16", 4, 16), ("8x8", 8, 8), ("16x4", 16, 4)];

/// The probability of a shared bucket with b bands of r bits: 1 − (1 − (1 − q)^r)^b. Two signatures differ in a bit
/// with probability q = 2p(1 − p), where p is `flip_ratio`.
fn recall(flip_ratio: f64, band_count: i32, bits: i32) -> f64 {
    let differs = 2.0 * flip_ratio * (1.0 - flip_ratio);
    1.0 - libm::pow(1.0 - libm::pow(1.0 - differs, bits.into()), band_count.into())
}

/// Runs one banding at one spread.
fn runs_of(banding: &str, spread_pct: u32, duration_s: u32) -> Sweep {
    let (spread, duration) =
        (format!("workload.problems.spread={spread_pct} %"), format!("duration={duration_s} s"));
    Sweep::of_topology("oracles/band_recall.toml", banding, &[&spread, &duration])
}

/// A low recall needs a longer run to reach the same relative precision.
fn duration_s(recall: f64) -> u32 {
    if recall < 0.3 { 25_000 } else { 4_000 }
}

#[test]
fn a_similar_problem_is_found_if_it_shares_a_bucket() {
    two_forms!(64);
    for spread_pct in [2, 5, 10] {
        for (banding, band_count, bits) in BANDINGS {
            let theory = recall(f64::from(spread_pct) / 100.0, band_count, bits);
            let sweep = runs_of(banding, spread_pct, duration_s(theory));
            print!("spread {spread_pct} %, ");
            if theory < 0.999 {
                assert_agrees(&sweep, banding, 4, &[(Reuse, theory)]);
            } else {
                assert_misses_are_rare(&sweep, banding, theory);
            }
        }
    }
}

/// Checks the number of misses where recall is close to 1. That number is Poisson distributed, and exceeds four times
/// its mean plus five with a probability below 0.1 %.
fn assert_misses_are_rare(sweep: &Sweep, banding: &str, theory: f64) {
    let summaries = sweep.summaries().map(|summary| {
        let completed = summary.counts.completed as f64;
        (completed, completed * (1.0 - summary.figures.value(Reuse).expect("tasks completed")))
    });
    let (completed, missed) = summaries.fold((0.0, 0.0), |sum, next| (sum.0 + next.0, sum.1 + next.1));
    let expected = completed * (1.0 - theory);
    println!("{banding}: theory {expected:.2} misses of {completed}, found {missed:.0}");
    assert!(missed <= 4.0 * expected + 5.0, "{banding}: {missed} misses, but theory predicts {expected}");
    assert!(missed >= expected / 4.0 - 3.0, "{banding}: {missed} misses, but theory predicts {expected}");
}

#[test]
fn the_comparison_detects_a_different_spread() {
    two_forms!(4);
    let sweep = runs_of("4x16", 6, 4_000);
    assert_disagrees(&sweep, "4x16", 4, &[(Reuse, recall(0.05, 4, 16))]);
}
