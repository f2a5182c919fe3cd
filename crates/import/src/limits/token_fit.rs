//! Fits the duration of calls to their tokens, by least squares without negative coefficients.

use ceiling_numbers::{dot, nonnegative_least_squares};

use crate::requests::Node;

/// No prediction is below this fraction of the mean duration.
const PREDICTION_RATIO_MIN: f64 = 0.05;

/// The mean duration of a call as a linear function of its new input and its output tokens.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) struct TokenFit {
    /// The seconds per call, per input token and per output token.
    pub(crate) coefficients: [f64; 3],
    /// No prediction is below this.
    least_s: f64,
}

/// The values that the coefficients of a [`TokenFit`] apply to.
pub(crate) type Terms = [f64; 3];

/// The fewest calls to which the effect of tokens is fitted.
const CALL_COUNT_MIN: usize = 10;

pub(crate) fn terms(call: &Node) -> Terms {
    [1.0, call.new_tokens(), call.tokens.output.into()]
}

impl TokenFit {
    /// Fits the coefficients to calls with their durations in seconds.
    pub(crate) fn fit(calls: impl Iterator<Item = (Terms, f64)> + Clone) -> TokenFit {
        let mut count = 0;
        let mut total_s = 0.0;
        for (_, seconds) in calls.clone() {
            count += 1;
            total_s += seconds;
        }
        let mean_s = total_s / count.max(1) as f64;
        let coefficients =
            if count < CALL_COUNT_MIN { [mean_s, 0.0, 0.0] } else { nonnegative_least_squares(calls) };
        TokenFit { coefficients, least_s: (PREDICTION_RATIO_MIN * mean_s).max(1e-9) }
    }

    /// Fits the coefficients to the durations of `calls` without waits.
    pub(crate) fn of_calls<'n>(calls: impl Iterator<Item = &'n Node> + Clone) -> TokenFit {
        TokenFit::fit(calls.map(|call| (terms(call), call.own_s())))
    }

    #[inline]
    pub(crate) fn seconds(&self, terms: Terms) -> f64 {
        dot(self.coefficients, terms).max(self.least_s)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn exact_coefficients_are_recovered_and_a_constant_term_gets_none() {
        let calls = (0..20).map(|index| ([1.0, 500.0, f64::from(index)], 0.4 + 0.02 * f64::from(index)));
        let [base, per_input, per_output] = TokenFit::fit(calls).coefficients;
        assert!((base - 0.4).abs() < 1e-9 && per_input == 0.0 && (per_output - 0.02).abs() < 1e-9);
    }

    #[test]
    fn tokens_never_shorten_a_call() {
        let calls = (0..20).map(|index| ([1.0, f64::from(index), 0.0], 3.0 - 0.1 * f64::from(index)));
        let [base, per_input, _] = TokenFit::fit(calls).coefficients;
        assert!((base - 2.05).abs() < 1e-9 && per_input == 0.0);
    }
}
