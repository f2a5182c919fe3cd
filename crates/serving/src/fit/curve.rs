//! Fits a curve of latency against concurrency at fixed lengths, which needs no simulation.
//!
//! With n clients the latency is A + B √n + h n, where h is the prefill time of one call. A free h extrapolates badly, so
//! it comes from the time to first token.

use ceiling_numbers::nonnegative_pairs;

use super::{Fit, seems_cached};
use crate::config::{FleetConfig, Timing};

/// The time to first token shows the prefill cost if it is at least this long, and at least `STEP_COUNT_MIN` decode steps.
const FIRST_TOKEN_S_MIN: f64 = 0.1;
const STEP_COUNT_MIN: f64 = 6.0;

/// The means at one concurrency.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct CurvePoint {
    /// The calls in progress at one replica.
    pub concurrency: f64,
    /// The time to first token.
    pub first_token_s: f64,
    /// The time to the last token.
    pub latency_s: f64,
}

/// Fits one replica to uncached calls with these lengths. The `points` are in ascending order of concurrency, and none has
/// calls that wait for a slot or for memory.
///
/// # Panics
/// With fewer than two points.
pub fn fit_curve(points: &[CurvePoint], input_tokens: f64, output_tokens: f64) -> Fit {
    let [lowest, .., highest] = points else { panic!("a curve has two points") };
    let first_token_s = points.iter().map(|point| point.first_token_s).fold(f64::MAX, f64::min);
    let token_s = (lowest.latency_s - lowest.first_token_s) / (output_tokens - 1.0).max(1.0);
    // The clients start together, so with several a call waits for about one other prefill.
    let own_s = if lowest.concurrency < 2.0 { first_token_s - 2.0 * token_s } else { first_token_s / 2.0 };
    let slope_s = (highest.latency_s - lowest.latency_s) / (highest.concurrency - lowest.concurrency);
    let prefill_s = own_s.min(slope_s).max(0.0);
    let [fixed_s, batch_s] = coefficients(points, prefill_s);
    let delay_s = (first_token_s - prefill_s - 2.0 * token_s).clamp(0.0, fixed_s);
    let timing = Timing {
        step_s: (fixed_s - delay_s) / (output_tokens + 1.0),
        batch_s: batch_s / (output_tokens + 1.0),
        context_s: 0.0,
        prefill_s: prefill_s / input_tokens.max(1.0),
        delay_s,
    };
    Fit {
        config: FleetConfig::unlimited(timing),
        error_ratio: (squared_error(points, prefill_s, [fixed_s, batch_s]) / points.len() as f64).sqrt(),
        determines_prefill: prefill_s >= own_s / 2.0
            && first_token_s >= FIRST_TOKEN_S_MIN.max(STEP_COUNT_MIN * token_s)
            && !seems_cached(timing),
        determines_context: false,
    }
}

/// The A and B that minimize the relative errors, and are not negative.
fn coefficients(points: &[CurvePoint], prefill_s: f64) -> [f64; 2] {
    let columns = |point: &CurvePoint| {
        [1.0, point.concurrency.sqrt(), point.latency_s - prefill_s * point.concurrency]
            .map(|value| value / point.latency_s)
    };
    let allowed = nonnegative_pairs(&points.iter().map(columns).collect::<Vec<_>>());
    let error = |solution: &[f64; 2]| squared_error(points, prefill_s, *solution);
    allowed.min_by(|one, other| error(one).total_cmp(&error(other))).unwrap_or_default()
}

fn squared_error(points: &[CurvePoint], prefill_s: f64, [fixed_s, batch_s]: [f64; 2]) -> f64 {
    let error = |point: &CurvePoint| {
        (fixed_s + batch_s * point.concurrency.sqrt() + prefill_s * point.concurrency) / point.latency_s - 1.0
    };
    points.iter().map(|point| error(point) * error(point)).sum()
}
