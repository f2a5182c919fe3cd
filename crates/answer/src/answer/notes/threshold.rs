//! Finds a similarity threshold at which the model of reuse is wrong or unchecked.

use std::ops::RangeInclusive;

use ceiling_scenario::Scenario;

use crate::answer::Gap;

const SIGNATURE_BIT_COUNT: u32 = 64;
/// The numbers of stored outcomes for which chance matches are computed.
const OUTCOME_COUNTS: [u32; 4] = [1_000, 10_000, 100_000, 1_000_000];
/// A chance match matters from this probability upward.
const CHANCE_RATIO_MIN: f64 = 0.01;
/// The cosines at which the generator was compared with real queries.
const CHECKED_COSINES: RangeInclusive<f64> = 0.75..=0.95;

/// The gap of the threshold of a scenario, if it has one.
pub fn gap_of_threshold(scenario: &Scenario) -> Option<Gap> {
    chance_matches(scenario).or_else(|| unchecked_threshold(scenario))
}

/// Warns if the random signatures of unrelated problems can match.
fn chance_matches(scenario: &Scenario) -> Option<Gap> {
    let policy = scenario.knowledge.as_ref().filter(|_| scenario.workload.queries.is_none())?.policy;
    let of_pair = chance_within(policy.distance_max()?);
    let among = |count: u32| (count, 1.0 - libm::pow(1.0 - of_pair, count.into()));
    let (count, ratio) =
        OUTCOME_COUNTS.map(among).into_iter().find(|(_, ratio)| *ratio >= CHANCE_RATIO_MIN)?;
    Some(Gap::ChanceMatches { threshold: policy.similarity_min, outcome_count: count, ratio })
}

/// The probability that two random signatures differ in at most `distance` bits.
fn chance_within(distance: u32) -> f64 {
    let ways = (0..=distance).scan(1.0, |ways: &mut f64, bits| {
        Some(std::mem::replace(ways, *ways * f64::from(SIGNATURE_BIT_COUNT - bits) / f64::from(bits + 1)))
    });
    ways.sum::<f64>() / libm::exp2(SIGNATURE_BIT_COUNT.into())
}

/// Warns if generated queries are matched at a cosine that no fit has seen.
fn unchecked_threshold(scenario: &Scenario) -> Option<Gap> {
    let cosine = scenario.knowledge.as_ref()?.policy.similarity_min;
    (scenario.workload.queries.is_some() && !CHECKED_COSINES.contains(&cosine))
        .then_some(Gap::UncheckedThreshold { cosine, checked: CHECKED_COSINES.into_inner().into() })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn chance_matches_follow_the_binomial_distribution() {
        assert_eq!(chance_within(0), libm::exp2(-64.0));
        assert!((chance_within(64) - 1.0).abs() < 1e-12);
        // A threshold of 0.7 allows 19 bits.
        assert!((1.0 - libm::pow(1.0 - chance_within(19), 1e3) - 0.54).abs() < 0.005);
    }
}
