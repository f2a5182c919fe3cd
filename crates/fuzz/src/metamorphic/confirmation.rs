//! A sequential probability ratio test, which distinguishes a systematic difference from chance.
//!
//! If independent experiments show the difference with a probability of at most `chance`, the likelihood ratio is a
//! supermartingale. By Ville's inequality it then reaches [`RATIO_CONFIRMED`] with a probability of at most its
//! reciprocal, whatever the distribution of the results.

/// The assumed probability that an experiment detects a real difference.
const REAL: f64 = 0.9;

/// The likelihood ratio that confirms a difference. With a `chance` of 0.5, this takes 40 detections in a row.
const RATIO_CONFIRMED: f64 = 1e10;

/// The likelihood ratio that dismisses a difference. A miss in the first experiment is enough, so false alarms are
/// cheap.
const RATIO_DISMISSED: f64 = 0.5;

/// The test ends undecided after this many experiments.
const EXPERIMENT_COUNT_MAX: u32 = 200;

/// Repeats an experiment, numbered from 1, and returns whether it shows a difference more often than `chance` explains.
pub(super) fn is_confirmed(
    chance: f64,
    mut shows_difference: impl FnMut(u32) -> Result<bool, String>,
) -> Result<bool, String> {
    let mut ratio = 1.0;
    for number in 1..=EXPERIMENT_COUNT_MAX {
        ratio *= if shows_difference(number)? { REAL / chance } else { (1.0 - REAL) / (1.0 - chance) };
        if !(RATIO_DISMISSED..RATIO_CONFIRMED).contains(&ratio) {
            break;
        }
    }
    Ok(ratio >= RATIO_CONFIRMED)
}
