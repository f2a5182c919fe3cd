//! Token law: the time of a call as a base and a time for each token read and written, where that tells nearly all.

use super::steps::NamedSample;

/// The share of the variance that the law has to explain.
const EXPLAINED_MIN: f64 = 0.9;

/// seconds = base + per_input × tokens read + per_output × tokens written.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct TokenLaw {
    pub(super) base_s: f64,
    pub(super) per_input_s: f64,
    pub(super) per_output_s: f64,
    /// Half of the 95 % intervals of the base, the time per output and, if it was fitted, that per input.
    pub(super) half_widths_s: [Option<f64>; 3],
    /// Share of the variance that it explains.
    pub(super) explained_ratio: f64,
    pub(super) count: usize,
}

impl TokenLaw {
    /// The least-squares fit, if it explains enough and no token takes less than no time.
    pub(super) fn of(samples: &[NamedSample]) -> Option<TokenLaw> {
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
        let law = Self::fitted(&rows, true).filter(|law| law.per_input_s >= 0.0);
        let law = law.or_else(|| Self::fitted(&rows, false))?;
        (law.explained_ratio >= EXPLAINED_MIN && law.base_s >= 0.0 && law.per_output_s >= 0.0).then_some(law)
    }

    fn fitted(rows: &[[f64; 3]], counts_input: bool) -> Option<TokenLaw> {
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
        // A base of less than nothing by a hair is none.
        let base_s = if base_s > -0.01 * means[2] { base_s.max(0.0) } else { base_s };
        // The variance of input × per_input + output × per_output, in units of that of the residuals.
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
        is_finite.then_some(TokenLaw {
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
    fn a_law_that_holds_is_found() {
        let tokens: Vec<Tokens> = (0..60)
            .map(|place| Tokens { input: 100 + place * 37 % 50, output: 20 + place * 17 % 41 })
            .collect();
        let seconds = tokens
            .iter()
            .map(|tokens| 0.5 + 0.001 * f64::from(tokens.input) + 0.01 * f64::from(tokens.output));
        let sample = NamedSample { name: String::new(), seconds: seconds.collect(), tokens };
        let law = TokenLaw::of(&[sample]).expect("it explains all");
        assert!((law.base_s - 0.5).abs() < 1e-9 && (law.per_input_s - 0.001).abs() < 1e-9, "{law:?}");
        assert!((law.per_output_s - 0.01).abs() < 1e-9 && law.explained_ratio > 0.999_999, "{law:?}");
    }
}
