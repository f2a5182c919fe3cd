//! Forecasts the hits and the wrong hits of a larger number of queries, with 95 % intervals.
//!
//! The calculations use the stabilized scale. "Fitted queries" in `docs/validation.md` has the measured coverage.

use crate::answers::Judged;
use crate::rate::{Estimate, Z_95, from_stabilized, stabilized};
use crate::replay::{Curve, HALF, WHOLE};

/// The forecast is for this multiple of the sample.
pub const FORECAST_FACTOR: usize = 10;

/// The standard error of a forecast that the randomness of the sample causes, in those of the sample's own rate. It is
/// largest for rare hits, whose rate grows in proportion to the number of queries.
const LEVERAGE: (f64, f64) = (1.0, 3.1);
/// The standard error of the growth, as a fraction of it. Other distributions fit a sample as well.
const GROWTH_ERROR_RATIO: f64 = 0.18;
/// How far the wrong fraction of the hits may move with the number of queries.
const WRONG_DRIFT: f64 = 0.04;
/// The weight of the generator's wrong hits in a forecast, as a number of judged hits.
const GENERATED_WEIGHT: f64 = 10.0;

/// Forecasts the hit rate from the `measured` curve of `count` queries. `generated` has the generator's rates for as
/// many queries, and for the forecast.
///
/// The growth is the mean of two estimates: the generator's, and that of the sample's last doubling, continued as a
/// straight line. The generator alone is far too high if a few texts repeat and all others are unrelated.
pub(crate) fn hits(measured: &Curve, generated: [f64; 2], count: usize) -> Estimate {
    let ([now, later], half, measured) = (generated.map(stabilized), measured[HALF], measured[WHOLE]);
    let continued = (stabilized(measured) - stabilized(half)) * libm::log2(FORECAST_FACTOR as f64);
    let [one, other] = [later - now, continued].map(|growth| growth.max(0.0));
    let (growth, misfit) = (one.midpoint(other), stabilized(measured) - now);
    let center = stabilized(measured) + growth;
    let own_error = 0.5 / (count as f64).sqrt();
    let leverage = LEVERAGE.1 + (LEVERAGE.0 - LEVERAGE.1) * from_stabilized(center).sqrt();
    let errors = [leverage * own_error, GROWTH_ERROR_RATIO * growth, (one - other) / 2.0, misfit];
    let margin = Z_95 * errors.iter().map(|error| error * error).sum::<f64>().sqrt();
    // More queries of the same population never have a lower hit rate.
    let low = (center - margin).max(stabilized(measured) - 2.0 * Z_95 * own_error);
    let [ratio, low, high] = [center, low, center + margin].map(from_stabilized);
    Estimate { ratio, low, high }
}

/// The wrong fraction of the hits. It follows the judged hits, and the `generated` fraction where those are few.
pub(crate) fn wrong_hits(judged: &Judged, generated: Option<f64>) -> Estimate {
    let Judged { wrong, count } = *judged;
    let weight = GENERATED_WEIGHT / (GENERATED_WEIGHT + count);
    let ratio = wrong.ratio + weight * (generated.unwrap_or(wrong.ratio) - wrong.ratio);
    let low = from_stabilized(stabilized(wrong.low) - WRONG_DRIFT).min(ratio);
    Estimate { ratio, low, high: from_stabilized(stabilized(wrong.high) + WRONG_DRIFT).max(ratio) }
}

/// Corrects a forecast of the `wrong` hits for a mixture of queries, whose additional hits are of another kind than the
/// first. `added` are the hits that the second half of the sample has more than the first.
pub(crate) fn with_added_hits(
    wrong: Estimate,
    added: &Judged,
    hit_ratio: f64,
    forecast: Estimate,
) -> Estimate {
    let mixed = |known: f64, of_added: f64, later: f64| {
        let kept = (hit_ratio / later.max(f64::MIN_POSITIVE)).min(1.0);
        kept * known + (1.0 - kept) * of_added
    };
    let weight = added.count / (added.count + GENERATED_WEIGHT);
    let of_added = wrong.ratio + weight * (added.wrong.ratio - wrong.ratio);
    Estimate {
        ratio: mixed(wrong.ratio, of_added, forecast.ratio),
        low: wrong.low.min(mixed(wrong.ratio, added.wrong.low, forecast.high)),
        high: wrong.high.max(mixed(wrong.ratio, added.wrong.high, forecast.high)),
    }
}
