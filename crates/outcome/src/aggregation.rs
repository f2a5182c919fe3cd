//! Aggregation: which of several reports about a problem is believed.

/// Which of several reports about a problem is believed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Aggregation {
    /// That of the outcome that ranks first, by the confidence that its author stated.
    #[default]
    Confidence,
    /// What most of them say.
    Majority,
    /// The one in the middle, where all are numbers; else what most of them say.
    Median,
    /// That of the author with the best record, by what became of its outcomes. Who is not known yet is worth what its
    /// outcome is.
    Reputation,
}

impl Aggregation {
    /// The place of the report that is believed, given what they say from the best one on, and what their authors'
    /// records make each of them worth. Of several that say the same, or that win by the same number, it is the best.
    /// `None` if there are none.
    pub fn elect<V: PartialOrd>(self, said: &[V], worth: impl Fn(usize) -> f64) -> Option<usize> {
        match self {
            Aggregation::Confidence => (!said.is_empty()).then_some(0),
            // The last of equal maxima is taken, and the best is to win.
            Aggregation::Reputation => {
                (0..said.len()).rev().max_by(|one, other| worth(*one).total_cmp(&worth(*other)))
            }
            Aggregation::Majority => most_common(said),
            Aggregation::Median => median(said).or_else(|| most_common(said)),
        }
    }
}

fn most_common<V: PartialEq>(said: &[V]) -> Option<usize> {
    let votes = |place: usize| said.iter().filter(|other| **other == said[place]).count();
    // The last of equal maxima is taken, and the best is to win.
    (0..said.len()).rev().max_by_key(|place| votes(*place))
}

/// The best that is in the middle of all: of an even number, one of both sides of it. `None` if they have no order.
fn median<V: PartialOrd>(said: &[V]) -> Option<usize> {
    let middle = [said.len().saturating_sub(1) / 2, said.len() / 2];
    let is_in_the_middle = |value: &V| {
        let below = said.iter().filter(|other| *other < value).count();
        let above = said.iter().filter(|other| *other > value).count();
        middle.iter().any(|place| (below..said.len() - above).contains(place))
    };
    let have_order = said.iter().all(|value| value.partial_cmp(&said[0]).is_some());
    if have_order { said.iter().position(is_in_the_middle) } else { None }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The place that is elected where nobody is known.
    fn elected<V: PartialOrd>(aggregation: Aggregation, said: &[V]) -> Option<usize> {
        aggregation.elect(said, |_| 0.5)
    }

    #[test]
    fn the_best_one_decides_by_confidence_and_the_best_author_by_reputation() {
        for aggregation in [Aggregation::Confidence, Aggregation::Reputation] {
            assert_eq!(elected(aggregation, &[5, 7, 7, 7]), Some(0));
            assert_eq!(elected::<u8>(aggregation, &[]), None);
        }
        let worth = |place: usize| [0.2, 0.8, 0.9, 0.9][place];
        assert_eq!(Aggregation::Reputation.elect(&[5, 7, 7, 7], worth), Some(2));
        assert_eq!(Aggregation::Confidence.elect(&[5, 7, 7, 7], worth), Some(0));
    }

    #[test]
    fn a_majority_outvotes_the_best_and_a_tie_goes_to_the_better() {
        assert_eq!(elected(Aggregation::Majority, &["x", "y", "y"]), Some(1));
        assert_eq!(elected(Aggregation::Majority, &["x", "y", "y", "x"]), Some(0));
        assert_eq!(elected(Aggregation::Majority, &["x", "y", "z"]), Some(0));
        assert_eq!(elected::<u8>(Aggregation::Majority, &[]), None);
    }

    #[test]
    fn the_median_is_in_the_middle_and_a_few_extremes_move_it_little() {
        assert_eq!(elected(Aggregation::Median, &[900.0, 10.0, 11.0, 12.0, 800.0]), Some(3));
        // Of the two in the middle, the better one.
        assert_eq!(elected(Aggregation::Median, &[12.0, 900.0, 11.0, 10.0]), Some(0));
        assert_eq!(elected(Aggregation::Median, &[1.0]), Some(0));
        assert_eq!(elected::<f64>(Aggregation::Median, &[]), None);
    }

    #[test]
    fn what_has_no_order_is_voted_on() {
        assert_eq!(elected(Aggregation::Median, &[f64::NAN, 3.0, 3.0]), Some(1));
    }
}
