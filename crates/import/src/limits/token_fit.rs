//! Fits the duration of calls to their tokens, by least squares without negative coefficients.

use crate::requests::Node;

/// The mean duration of a call as a linear function of its new input and its output tokens.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) struct Law {
    /// The seconds per call, per input token and per output token.
    pub(crate) coefficients: [f64; 3],
    /// No prediction is below this.
    least_s: f64,
}

/// The values that the coefficients of a [`Law`] apply to.
pub(crate) type Terms = [f64; 3];

/// The fewest calls to which the effect of tokens is fitted.
const CALL_COUNT_MIN: usize = 10;

pub(crate) fn terms(call: &Node) -> Terms {
    [1.0, call.new_tokens(), call.tokens.output.into()]
}

impl Law {
    /// Fits the law to calls with their durations in seconds.
    pub(crate) fn of(calls: impl Iterator<Item = (Terms, f64)> + Clone) -> Law {
        let (count, total_s) =
            calls.clone().fold((0, 0.0), |(count, total_s), call| (count + 1, total_s + call.1));
        let mean_s = total_s / count.max(1) as f64;
        let coefficients = if count < CALL_COUNT_MIN { [mean_s, 0.0, 0.0] } else { least_squares(calls) };
        Law { coefficients, least_s: (0.05 * mean_s).max(1e-9) }
    }

    pub(crate) fn seconds(&self, terms: Terms) -> f64 {
        dot(self.coefficients, terms).max(self.least_s)
    }
}

pub(crate) fn dot<const N: usize>(one: [f64; N], other: [f64; N]) -> f64 {
    one.iter().zip(other).map(|(one, other)| one * other).sum()
}

/// The coefficients of at least zero that best explain each value by its terms.
pub(crate) fn least_squares<const N: usize>(points: impl Iterator<Item = ([f64; N], f64)>) -> [f64; N] {
    let (mut products, mut sums) = ([[0.0; N]; N], [0.0; N]);
    for (terms, value) in points {
        for row in 0..N {
            sums[row] += terms[row] * value;
            (0..N).for_each(|column| products[row][column] += terms[row] * terms[column]);
        }
    }
    let mut is_used = [true; N];
    loop {
        let solution = solved(products, sums, is_used);
        match solution.iter().rposition(|coefficient| *coefficient < 0.0) {
            Some(negative) => is_used[negative] = false,
            None => return solution,
        }
    }
}

/// Solves the normal equations by Gauss-Jordan elimination. A term that is unused, or that follows from earlier ones,
/// gets the coefficient zero.
fn solved<const N: usize>(
    mut products: [[f64; N]; N],
    mut sums: [f64; N],
    mut is_used: [bool; N],
) -> [f64; N] {
    let scales: [f64; N] = std::array::from_fn(|term| products[term][term]);
    for pivot in 0..N {
        is_used[pivot] &= products[pivot][pivot] > 1e-9 * scales[pivot];
        let pivot_row = products[pivot];
        for row in (0..N).filter(|row| *row != pivot && is_used[pivot]) {
            let factor = products[row][pivot] / pivot_row[pivot];
            (0..N).for_each(|column| products[row][column] -= factor * pivot_row[column]);
            sums[row] -= factor * sums[pivot];
        }
    }
    std::array::from_fn(|term| if is_used[term] { sums[term] / products[term][term] } else { 0.0 })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_exact_law_is_recovered_and_a_constant_term_gets_no_coefficient() {
        let calls = (0..20).map(|index| ([1.0, 500.0, f64::from(index)], 0.4 + 0.02 * f64::from(index)));
        let [base, per_input, per_output] = Law::of(calls).coefficients;
        assert!((base - 0.4).abs() < 1e-9 && per_input == 0.0 && (per_output - 0.02).abs() < 1e-9);
    }

    #[test]
    fn tokens_never_shorten_a_call() {
        let calls = (0..20).map(|index| ([1.0, f64::from(index), 0.0], 3.0 - 0.1 * f64::from(index)));
        let [base, per_input, _] = Law::of(calls).coefficients;
        assert!((base - 2.05).abs() < 1e-9 && per_input == 0.0);
    }
}
