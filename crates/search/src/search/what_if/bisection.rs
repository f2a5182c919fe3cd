//! Finds the value that just passes a test: the smallest sufficient size, or the largest load.

/// Two values between which the result of a test changes. Either may be the larger.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Bracket {
    /// The nearest value that passes, or that is assumed to.
    pub passes: f64,
    /// The nearest value that fails, or that is assumed to.
    pub fails: f64,
}

/// How a bracket is divided.
#[derive(Clone, Copy, Debug)]
pub enum Scale {
    /// At the arithmetic mean of its part from this value upward.
    LinearFrom(f64),
    /// At the geometric mean, until its ends are within this factor. A bracket that starts at zero is halved.
    RatioUpTo(f64),
}

/// The values that a search tries.
#[derive(Clone, Copy)]
pub struct Bisection<'a> {
    /// How a bracket is divided.
    pub scale: Scale,
    /// The allowed value that stands for a computed one, if there is one.
    pub allowed: &'a dyn Fn(f64) -> Option<f64>,
    /// A value to try first, because it is likely to end the search.
    pub first: Option<f64>,
    /// The most tests.
    pub test_count_max: usize,
}

impl Bisection<'_> {
    /// Tries whole numbers, until the ends are neighbors.
    pub const WHOLE_NUMBERS: Bisection<'static> = Bisection {
        scale: Scale::LinearFrom(f64::NEG_INFINITY),
        allowed: &|value| Some(value.ceil()),
        first: None,
        test_count_max: usize::MAX,
    };

    /// Narrows `bracket` until no allowed value lies within it, or `passes` returns `None` because it cannot tell.
    ///
    /// An end moves only to a value that was tested. So even if the test is not monotonic, the result has passed it.
    ///
    /// # Errors
    /// Fails if a test fails to run.
    pub fn narrow<E>(
        mut self,
        mut bracket: Bracket,
        mut passes: impl FnMut(f64) -> Result<Option<bool>, E>,
    ) -> Result<Bracket, E> {
        for _ in 0..self.test_count_max {
            let low = bracket.passes.min(bracket.fails);
            let high = bracket.passes.max(bracket.fails);
            let next = self.first.take().or_else(|| (self.allowed)(self.scale.between(low, high)?));
            let Some(value) = next.filter(|value| low < *value && *value < high) else { break };
            match passes(value)? {
                Some(true) => bracket.passes = value,
                Some(false) => bracket.fails = value,
                None => break,
            }
        }
        Ok(bracket)
    }
}

impl Scale {
    fn between(self, low: f64, high: f64) -> Option<f64> {
        match self {
            Scale::LinearFrom(min) => Some(low.max(min).midpoint(high)),
            Scale::RatioUpTo(_) if low == 0.0 => Some(high / 2.0),
            Scale::RatioUpTo(factor) => (high > factor * low).then(|| (low * high).sqrt()),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::convert::Infallible;

    use super::*;

    /// The result, and the values that were tested.
    fn narrowed(
        bisection: Bisection<'_>,
        bracket: Bracket,
        passes: impl Fn(f64) -> Option<bool>,
    ) -> (Bracket, Vec<f64>) {
        let mut tested = Vec::new();
        let Ok(found) = bisection.narrow(bracket, |value| {
            tested.push(value);
            Ok::<_, Infallible>(passes(value))
        });
        (found, tested)
    }

    #[test]
    fn the_smallest_passing_whole_number_takes_a_logarithmic_number_of_tests() {
        for enough in (1..=64).map(f64::from) {
            let all = Bracket { passes: 64.0, fails: 0.0 };
            let (found, tested) = narrowed(Bisection::WHOLE_NUMBERS, all, |value| Some(value >= enough));
            assert_eq!(found, Bracket { passes: enough, fails: enough - 1.0 });
            assert_eq!(tested.len(), 6, "{tested:?}");
        }
    }

    #[test]
    fn a_first_value_that_passes_ends_the_search() {
        let bisection = Bisection { first: Some(8.0), ..Bisection::WHOLE_NUMBERS };
        let (found, tested) = narrowed(bisection, Bracket { passes: 64.0, fails: 7.0 }, |_| Some(true));
        assert_eq!((found.passes, tested), (8.0, vec![8.0]));
    }

    #[test]
    fn the_largest_passing_load_is_found_within_a_factor() {
        let bisection =
            Bisection { scale: Scale::RatioUpTo(1.05), allowed: &Some, first: None, test_count_max: 20 };
        let (found, tested) =
            narrowed(bisection, Bracket { passes: 0.0, fails: 800.0 }, |load| Some(load <= 130.0));
        assert_eq!(tested[..3], [400.0, 200.0, 100.0]);
        assert!(
            found.passes <= 130.0 && 130.0 < found.fails && found.fails <= 1.05 * found.passes,
            "{found:?}"
        );
    }

    #[test]
    fn a_test_that_cannot_tell_moves_no_end() {
        let all = Bracket { passes: 64.0, fails: 0.0 };
        let (found, tested) =
            narrowed(Bisection::WHOLE_NUMBERS, all, |value| (value >= 32.0).then_some(true));
        assert_eq!((found, tested), (Bracket { passes: 32.0, fails: 0.0 }, vec![32.0, 16.0]));
    }
}
