//! The picked threshold meets its target, and a small sample gives none.

use ceiling_outcome::{ThresholdError, pick_threshold};

use crate::Draws;

/// Pairs with uniform cosines from 0 to 1, which are wrong with the probability `wrong_ratio(cosine)`.
fn pairs(count: usize, wrong_ratio: impl Fn(f64) -> f64, draws: &mut Draws) -> Vec<(f64, bool)> {
    let pair = |_| {
        let cosine = draws.uniform();
        (cosine, draws.uniform() >= wrong_ratio(cosine))
    };
    (0..count).map(pair).collect()
}

/// The limits are those of the binomial distribution: 0.95^59 and P(at most 1 of 93) are just below 5 %.
#[test]
fn a_small_sample_gives_no_threshold() {
    let too_few = ThresholdError::TooFewPairs { pair_count: 58, needed_count: 59 };
    assert_eq!(pick_threshold(&[(0.9, true); 58], 0.05), Err(too_few));
    assert_eq!(pick_threshold(&[(0.9, true); 59], 0.05).unwrap().cosine, 0.9);
    let one_wrong_of = |count: usize| Vec::from_iter((0..count).map(|index| (0.9, index > 0)));
    assert!(matches!(pick_threshold(&one_wrong_of(92), 0.05), Err(ThresholdError::Unreachable(_))));
    assert_eq!(pick_threshold(&one_wrong_of(93), 0.05).unwrap().wrong_count, 1);
}

/// Every threshold has 1.5 times the target, so each pick is an error.
#[test]
fn a_target_that_no_threshold_meets_is_rarely_claimed() {
    let mut draws = Draws(4);
    for count in [100, 2_000] {
        let picks = (0..1_000).filter(|_| pick_threshold(&pairs(count, |_| 0.075, &mut draws), 0.05).is_ok());
        assert!(picks.count() <= 30);
    }
}

/// Above the threshold t, the fraction 0.1 (1 − t) is wrong, which is 5 % at 0.5.
#[test]
fn the_threshold_approaches_the_best_one_from_above() {
    let mut draws = Draws(5);
    let mut pick =
        |count| pick_threshold(&pairs(count, |cosine| 0.2 * (1.0 - cosine), &mut draws), 0.05).unwrap();
    let (small, large) = (pick(2_000).cosine, pick(200_000).cosine);
    assert!(0.5 < large && large < 0.54 && large < small, "{small} and {large}");
}

#[test]
fn invalid_arguments_are_rejected() {
    for ratio in [0.0, 1.0, 5.0, f64::NAN] {
        assert!(matches!(pick_threshold(&[], ratio), Err(ThresholdError::RatioOutOfRange(_))));
    }
    for cosine in [85.0, f64::NAN] {
        assert_eq!(pick_threshold(&[(0.9, true), (cosine, true)], 0.05), Err(ThresholdError::NotACosine(1)));
    }
    assert!(matches!(pick_threshold(&[], 1e-300), Err(ThresholdError::TooFewPairs { .. })));
}
