//! Picks a cosine threshold from labeled pairs, with a margin for the size of the sample.
//!
//! A threshold passes if an exact binomial test rejects that its wrong hits exceed the target. The level is that of a
//! single test: with a correction for trying every threshold, 2,500 real pairs often give no threshold at all.

/// The significance level of the test of one threshold.
const ERROR_RATIO: f64 = 0.05;

/// A threshold, and the labeled pairs that support it.
#[derive(Clone, Copy, Debug, PartialEq)]
#[non_exhaustive]
pub struct Threshold {
    /// The value for [`VectorPolicy::cosine_min`](super::VectorPolicy::cosine_min).
    pub cosine: f64,
    /// The number of all pairs.
    pub pair_count: usize,
    /// The pairs at or above the threshold.
    pub hit_count: usize,
    /// The pairs at or above the threshold that have different answers.
    pub wrong_count: usize,
}

/// The reason why [`pick_threshold`] found no threshold.
#[derive(Clone, Debug, PartialEq, thiserror::Error)]
#[non_exhaustive]
pub enum ThresholdError {
    /// The target is not between 0 and 1.
    #[error("the fraction of wrong hits must be above 0 and below 1, but is {0}")]
    RatioOutOfRange(f64),
    /// The similarity of the pair at this index is not a cosine.
    #[error("the similarity of the pair at index {0} is not from -1 to 1")]
    NotACosine(usize),
    /// The sample could not show the target even if every pair was right.
    #[error(
        "too few pairs: this fraction of wrong hits needs at least {needed_count}, but there are {pair_count}"
    )]
    TooFewPairs {
        /// The number of pairs.
        pair_count: usize,
        /// The number of pairs that suffices if all are right.
        needed_count: usize,
    },
    /// No threshold is shown to meet the target. This one comes closest.
    #[error(
        "the pairs show no threshold to meet this fraction of wrong hits; the best is {:.3}, where {} of {} hits are \
         wrong. Label more pairs, allow more wrong hits, or verify each match",
        .0.cosine, .0.wrong_count, .0.hit_count
    )]
    Unreachable(Threshold),
}

/// Picks the lowest threshold at which the pairs show that at most the fraction `wrong_ratio` of the hits is wrong, by a
/// one-sided binomial test at the 5 % level.
///
/// Each pair is a cosine, and whether the two problems have the same answer. Use a random sample of real queries, each
/// with its nearest outcome in a running router, which stores only its misses. The test gives a margin, not a guarantee: a threshold that misses the target narrowly
/// can pass by chance. Watch [`Statistics::wrong_ratio`](super::Statistics::wrong_ratio) afterward.
///
/// A smaller sample gives a higher threshold. A target of 5 % needs at least 59 pairs, and one of 1 % at least 299.
///
/// ```
/// use ceiling_outcome::pick_threshold;
///
/// let pairs: Vec<(f64, bool)> = (700..1000).map(|index| (f64::from(index) / 1000.0, index >= 850)).collect();
/// let threshold = pick_threshold(&pairs, 0.05)?;
/// assert_eq!((threshold.cosine, threshold.hit_count, threshold.wrong_count), (0.847, 153, 3));
/// assert!(pick_threshold(&pairs[250..], 0.05).is_err(), "50 right pairs do not show 5 %");
/// # Ok::<(), ceiling_outcome::ThresholdError>(())
/// ```
///
/// # Errors
///
/// Returns an error if an argument is out of range, there are too few pairs, or no threshold meets the target.
pub fn pick_threshold(pairs: &[(f64, bool)], wrong_ratio: f64) -> Result<Threshold, ThresholdError> {
    if !(wrong_ratio > 0.0 && wrong_ratio < 1.0) {
        return Err(ThresholdError::RatioOutOfRange(wrong_ratio));
    }
    // A cosine that was computed in `f32` can be slightly out of range.
    if let Some(index) = pairs.iter().position(|(cosine, _)| !(0.0..1.001).contains(&cosine.abs())) {
        return Err(ThresholdError::NotACosine(index));
    }
    let needed_count = needed_count(wrong_ratio);
    if pairs.len() < needed_count {
        return Err(ThresholdError::TooFewPairs { pair_count: pairs.len(), needed_count });
    }
    let thresholds = thresholds(pairs);
    thresholds.iter().rfind(|threshold| is_shown(threshold, wrong_ratio)).copied().ok_or_else(|| {
        let best = thresholds.iter().min_by(|one, other| wrong_bound(one).total_cmp(&wrong_bound(other)));
        ThresholdError::Unreachable(*best.expect("there is at least one pair"))
    })
}

/// The number of hits that passes a test if none is wrong.
fn needed_count(wrong_ratio: f64) -> usize {
    (libm::log(ERROR_RATIO) / libm::log1p(-wrong_ratio)).ceil() as usize
}

/// One threshold for each distinct cosine, the highest first. A router's threshold is from 0 to 1, so a negative cosine
/// counts as 0.
fn thresholds(pairs: &[(f64, bool)]) -> Vec<Threshold> {
    let mut sorted: Vec<_> =
        pairs.iter().map(|(cosine, is_right)| (cosine.clamp(0.0, 1.0), *is_right)).collect();
    sorted.sort_by(|one, other| other.0.total_cmp(&one.0));
    let (mut hit_count, mut wrong_count) = (0, 0);
    let threshold = |equal: &[(f64, bool)]| {
        hit_count += equal.len();
        wrong_count += equal.iter().filter(|(_, is_right)| !is_right).count();
        Threshold { cosine: equal[0].0, pair_count: pairs.len(), hit_count, wrong_count }
    };
    sorted.chunk_by(|one, other| one.0 == other.0).map(threshold).collect()
}

/// Returns `true` if so few wrong hits have a probability of at most `ERROR_RATIO` at the rate `wrong_ratio`.
fn is_shown(threshold: &Threshold, wrong_ratio: f64) -> bool {
    let (hits, wrong) = (threshold.hit_count as f64, threshold.wrong_count as f64);
    if wrong >= hits * wrong_ratio {
        return false;
    }
    let ways = libm::lgamma(hits + 1.0) - libm::lgamma(wrong + 1.0) - libm::lgamma(hits - wrong + 1.0);
    let mut term =
        libm::exp(ways + wrong * libm::log(wrong_ratio) + (hits - wrong) * libm::log1p(-wrong_ratio));
    let mut sum = term;
    for count in (1..=threshold.wrong_count).rev().map(|count| count as f64) {
        // Below the mean the terms shrink, so the remaining ones sum to at most `count` times the last.
        if sum > ERROR_RATIO || sum + count * term <= ERROR_RATIO {
            break;
        }
        term *= count / (hits - count + 1.0) * (1.0 - wrong_ratio) / wrong_ratio;
        sum += term;
    }
    sum <= ERROR_RATIO
}

/// Wilson's upper bound on the fraction of wrong hits, at two standard deviations.
fn wrong_bound(threshold: &Threshold) -> f64 {
    let (hits, wrong) = (threshold.hit_count as f64, threshold.wrong_count as f64);
    (wrong + 2.0 + 2.0 * (wrong * (hits - wrong) / hits + 1.0).sqrt()) / (hits + 4.0)
}
