//! Rules for choosing among conflicting reports about a problem.

/// The rule for choosing among conflicting reports about a problem.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Aggregation {
    /// Chooses the value of the top-ranked outcome. The ranking starts from the confidence that each author stated.
    #[default]
    Confidence,
    /// Chooses the most common value.
    Majority,
    /// Chooses the median if all values are numbers, and otherwise the most common value.
    Median,
    /// Chooses the value whose author has the best track record of reuses. An author without a track record is rated by
    /// the score of its outcome.
    Reputation,
}

impl Aggregation {
    /// Returns the index of the winning report, or `None` if there are no reports.
    ///
    /// `values` lists the reported values in rank order, best first. `weight` gives the reputation of the author at
    /// each index, and is used only by [`Aggregation::Reputation`]. Ties go to the best-ranked report.
    pub fn elect<V: PartialOrd>(self, values: &[V], weight: impl Fn(usize) -> f64) -> Option<usize> {
        match self {
            Aggregation::Confidence => (!values.is_empty()).then_some(0),
            // `max_by` returns the last maximum, so iterate in reverse to break ties by rank.
            Aggregation::Reputation => {
                (0..values.len()).rev().max_by(|one, other| weight(*one).total_cmp(&weight(*other)))
            }
            Aggregation::Majority => most_common(values),
            Aggregation::Median => median(values).or_else(|| most_common(values)),
        }
    }
}

fn most_common<V: PartialEq>(values: &[V]) -> Option<usize> {
    let votes = |index: usize| values.iter().filter(|other| **other == values[index]).count();
    // `max_by_key` returns the last maximum, so iterate in reverse to break ties by rank.
    (0..values.len()).rev().max_by_key(|index| votes(*index))
}

/// The index of the best-ranked median value. For an even count, both middle values qualify. Returns `None` if the
/// values are not comparable.
fn median<V: PartialOrd>(values: &[V]) -> Option<usize> {
    let middle = [values.len().saturating_sub(1) / 2, values.len() / 2];
    let is_in_the_middle = |value: &V| {
        let below = values.iter().filter(|other| *other < value).count();
        let above = values.iter().filter(|other| *other > value).count();
        middle.iter().any(|index| (below..values.len() - above).contains(index))
    };
    let have_order = values.iter().all(|value| value.partial_cmp(&values[0]).is_some());
    if have_order { values.iter().position(is_in_the_middle) } else { None }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The winning index when all authors have the same reputation.
    fn elected<V: PartialOrd>(aggregation: Aggregation, values: &[V]) -> Option<usize> {
        aggregation.elect(values, |_| 0.5)
    }

    #[test]
    fn confidence_picks_the_top_rank_and_reputation_the_best_author() {
        for aggregation in [Aggregation::Confidence, Aggregation::Reputation] {
            assert_eq!(elected(aggregation, &[5, 7, 7, 7]), Some(0));
            assert_eq!(elected::<u8>(aggregation, &[]), None);
        }
        let weight = |index: usize| [0.2, 0.8, 0.9, 0.9][index];
        assert_eq!(Aggregation::Reputation.elect(&[5, 7, 7, 7], weight), Some(2));
        assert_eq!(Aggregation::Confidence.elect(&[5, 7, 7, 7], weight), Some(0));
    }

    #[test]
    fn majority_picks_the_most_common_value_and_breaks_ties_by_rank() {
        assert_eq!(elected(Aggregation::Majority, &["x", "y", "y"]), Some(1));
        assert_eq!(elected(Aggregation::Majority, &["x", "y", "y", "x"]), Some(0));
        assert_eq!(elected(Aggregation::Majority, &["x", "y", "z"]), Some(0));
        assert_eq!(elected::<u8>(Aggregation::Majority, &[]), None);
    }

    #[test]
    fn median_is_robust_to_outliers() {
        assert_eq!(elected(Aggregation::Median, &[900.0, 10.0, 11.0, 12.0, 800.0]), Some(3));
        // The better-ranked of the two middle values wins.
        assert_eq!(elected(Aggregation::Median, &[12.0, 900.0, 11.0, 10.0]), Some(0));
        assert_eq!(elected(Aggregation::Median, &[1.0]), Some(0));
        assert_eq!(elected::<f64>(Aggregation::Median, &[]), None);
    }

    #[test]
    fn median_falls_back_to_majority_for_incomparable_values() {
        assert_eq!(elected(Aggregation::Median, &[f64::NAN, 3.0, 3.0]), Some(1));
    }
}
