//! Fits a curve of latency against concurrency at fixed lengths, which needs no simulation.
//!
//! With n clients the latency is A + B √n + h n, where h is the prefill time of one call. A free h extrapolates badly, so
//! it comes from the time to first token. If that misses the curve, B n replaces B √n.

use ceiling_numbers::nonnegative_pairs;

use super::{Fit, Growth, seems_cached};
use crate::config::{FleetConfig, Timing};

/// The time to first token shows the prefill cost if it is at least this long, and at least `STEP_COUNT_MIN` decode steps.
const FIRST_TOKEN_S_MIN: f64 = 0.1;
const STEP_COUNT_MIN: f64 = 6.0;

/// A linear step is chosen if a square root misses the curve by more than this fraction, and by this multiple of its error.
const ROOT_ERROR_RATIO_MAX: f64 = 0.04;
const ERROR_FACTOR_MIN: f64 = 2.0;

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
    let [root, linear] = [Growth::Root, Growth::Linear].map(|growth| Curve::fit(points, prefill_s, growth));
    let is_linear =
        root.error_ratio(points) > ROOT_ERROR_RATIO_MAX.max(ERROR_FACTOR_MIN * linear.error_ratio(points));
    let curve = if is_linear { linear } else { root };
    let Curve { fixed_s, growing_s, .. } = curve;
    let delay_s = (first_token_s - prefill_s - 2.0 * token_s).clamp(0.0, fixed_s);
    let timing = Timing {
        step_s: (fixed_s - delay_s) / (output_tokens + 1.0),
        batch_s: if is_linear { 0.0 } else { growing_s / (output_tokens + 1.0) },
        call_s: if is_linear { growing_s / (output_tokens + 1.0) } else { 0.0 },
        context_s: 0.0,
        prefill_s: prefill_s / input_tokens.max(1.0),
        delay_s,
    };
    Fit {
        config: FleetConfig::unlimited(timing),
        error_ratio: curve.error_ratio(points),
        determines_prefill: prefill_s >= own_s / 2.0
            && first_token_s >= FIRST_TOKEN_S_MIN.max(STEP_COUNT_MIN * token_s)
            && !seems_cached(timing),
        determines_context: false,
    }
}

/// The A, B and h of a curve.
#[derive(Clone, Copy)]
struct Curve {
    fixed_s: f64,
    growing_s: f64,
    prefill_s: f64,
    growth: Growth,
}

impl Curve {
    /// Chooses the A and B that minimize the relative errors, and are not negative.
    fn fit(points: &[CurvePoint], prefill_s: f64, growth: Growth) -> Curve {
        let columns = |point: &CurvePoint| {
            [1.0, growth.at(point.concurrency), point.latency_s - prefill_s * point.concurrency]
                .map(|value| value / point.latency_s)
        };
        let curve = |[fixed_s, growing_s]: [f64; 2]| Curve { fixed_s, growing_s, prefill_s, growth };
        let allowed = nonnegative_pairs(&points.iter().map(columns).collect::<Vec<_>>()).map(curve);
        let best = allowed.min_by(|one, other| one.error_ratio(points).total_cmp(&other.error_ratio(points)));
        best.unwrap_or(curve([0.0; 2]))
    }

    fn error_ratio(&self, points: &[CurvePoint]) -> f64 {
        let error = |point: &CurvePoint| {
            let growing_s = self.growing_s * self.growth.at(point.concurrency);
            (self.fixed_s + growing_s + self.prefill_s * point.concurrency) / point.latency_s - 1.0
        };
        (points.iter().map(|point| error(point) * error(point)).sum::<f64>() / points.len() as f64).sqrt()
    }
}

impl Growth {
    fn at(self, call_count: f64) -> f64 {
        match self {
            Growth::Root => call_count.sqrt(),
            Growth::Linear => call_count,
        }
    }
}
