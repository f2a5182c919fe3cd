//! Fits the duration of a call as a linear function of its input and output tokens.

use super::steps::NamedSample;

/// The minimum fraction of the variance (R²) that the fit must explain.
const EXPLAINED_MIN: f64 = 0.9;

/// Duration = `base_s` + `per_input_s` × input tokens + `per_output_s` × output tokens.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct TokenModel {
    pub(super) base_s: f64,
    pub(super) per_input_s: f64,
    pub(super) per_output_s: f64,
    /// The half-widths of the 95 % intervals of `base_s`, `per_output_s` and, if it was fitted, `per_input_s`.
    pub(super) half_widths_s: [Option<f64>; 3],
    /// The fraction of the variance that the fit explains (R²).
    pub(super) explained_ratio: f64,
    pub(super) count: usize,
}

impl TokenModel {
    /// Returns the least-squares fit, if it explains enough of the variance and has no negative coefficient.
    pub(super) fn of(samples: &[NamedSample]) -> Option<TokenModel> {
        let rows: Vec<[f64; 3]> = samples
            .iter()
            .flat_map(|sample| sample.seconds.values().iter().zip(&sample.tokens))
            .filter(|(_, tokens)| tokens.is_reported())
            .map(|(seconds, tokens)| [f64::from(tokens.input), f64::from(tokens.output), *seconds])
            .collect();
        let call_count: usize = samples.iter().map(|sample| sample.tokens.len()).sum();
        if rows.len() < 30 || rows.len() * 10 < call_count * 9 {
            return None;
        }
        let fit = Self::fitted(&rows, true).filter(|fit| fit.per_input_s >= 0.0);
        let fit = fit.or_else(|| Self::fitted(&rows, false))?;
        (fit.explained_ratio >= EXPLAINED_MIN && fit.base_s >= 0.0 && fit.per_output_s >= 0.0).then_some(fit)
    }

    fn fitted(rows: &[[f64; 3]], counts_input: bool) -> Option<TokenModel> {
        let count = rows.len() as f64;
        let mean = |column: usize| rows.iter().map(|row| row[column]).sum::<f64>() / count;
        let means = [mean(0), mean(1), mean(2)];
        let product = |one: usize, other: usize| {
            rows.iter().map(|row| (row[one] - means[one]) * (row[other] - means[other])).sum::<f64>()
        };
        let (inputs, outputs, both) = (product(0, 0), product(1, 1), product(0, 1));
        let (of_input, of_output, total) = (product(0, 2), product(1, 2), product(2, 2));
        let determinant = inputs * outputs - both * both;
        let has_input = counts_input && determinant > 1e-9 * inputs * outputs;
        let (per_input_s, per_output_s) = match has_input {
            true => (
                (of_input * outputs - of_output * both) / determinant,
                (of_output * inputs - of_input * both) / determinant,
            ),
            false if outputs > 0.0 => (0.0, of_output / outputs),
            false => return None,
        };
        let explained_ratio = (per_input_s * of_input + per_output_s * of_output) / total;
        let base_s = means[2] - per_input_s * means[0] - per_output_s * means[1];
        let is_finite = explained_ratio.is_finite() && base_s.is_finite();
        // Round a slightly negative intercept up to zero.
        let base_s = if base_s > -0.01 * means[2] { base_s.max(0.0) } else { base_s };
        // The variance of input × per_input + output × per_output, as a multiple of the residual variance.
        let variance = |input: f64, output: f64| match has_input {
            true => {
                (input * input * outputs - 2.0 * input * output * both + output * output * inputs)
                    / determinant
            }
            false => output * output / outputs,
        };
        let residual = (total * (1.0 - explained_ratio) / (count - 3.0)).max(0.0);
        let variances = [
            Some(1.0 / count + variance(means[0], means[1])),
            Some(variance(0.0, 1.0)),
            has_input.then(|| variance(1.0, 0.0)),
        ];
        is_finite.then_some(TokenModel {
            half_widths_s: variances.map(|variance| Some(1.96 * (variance? * residual).sqrt())),
            base_s,
            per_input_s,
            per_output_s,
            explained_ratio,
            count: rows.len(),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tokens::Tokens;

    #[test]
    fn an_exact_linear_relation_is_recovered() {
        let tokens: Vec<Tokens> = (0..60)
            .map(|index| Tokens { input: 100 + index * 37 % 50, output: 20 + index * 17 % 41 })
            .collect();
        let seconds = tokens
            .iter()
            .map(|tokens| 0.5 + 0.001 * f64::from(tokens.input) + 0.01 * f64::from(tokens.output));
        let sample = NamedSample { name: String::new(), seconds: seconds.collect(), tokens };
        let fit = TokenModel::of(&[sample]).expect("the fit is exact");
        assert!((fit.base_s - 0.5).abs() < 1e-9 && (fit.per_input_s - 0.001).abs() < 1e-9, "{fit:?}");
        assert!((fit.per_output_s - 0.01).abs() < 1e-9 && fit.explained_ratio > 0.999_999, "{fit:?}");
    }
}
