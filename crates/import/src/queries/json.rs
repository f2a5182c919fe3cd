//! The report of a fit for programs.

use ceiling_numbers::rounded;
use ceiling_queries::{Estimate, Evidence, FORECAST_FACTOR, ThresholdFit};
use serde_json::{Map, Value, json};

use super::{FORMAT, FittedQueries};

/// The significant digits of a fraction.
const DIGITS: usize = 4;

impl FittedQueries {
    /// The results as JSON. An unknown value is `null`.
    pub fn json(&self) -> Value {
        let sample = &self.source.sample;
        let fit = &self.fit;
        let left_out = self.source.left_out().into_iter().map(|one| (one.key.to_owned(), one.count.into()));
        let parameters = self.parameters().into_iter().map(|one| (one.key.to_owned(), one.value.into()));
        json!({
            "format": FORMAT,
            "rows": self.source.rows.row_count,
            "left_out": left_out.collect::<Map<String, Value>>(),
            "sample": sample.query_count(),
            "forecast_queries": FORECAST_FACTOR * sample.query_count(),
            "labeled": sample.labeled_count(),
            "dimension": sample.dimension(),
            "mean_cosine": rounded(sample.mean_cosine(), DIGITS),
            "identical_ratio": rounded(fit.identical_ratio, DIGITS),
            "evidence": match fit.evidence {
                Evidence::None => None,
                Evidence::Labels => Some("labels"),
                Evidence::Pairs => Some("pairs"),
            },
            "parameters": parameters.collect::<Map<String, Value>>(),
            "thresholds": fit.thresholds.iter().map(threshold).collect::<Vec<Value>>(),
            "warnings": self.warnings(),
            "assumed": self.assumptions(),
        })
    }
}

fn threshold(row: &ThresholdFit) -> Value {
    json!({
        "threshold": row.threshold,
        "hit_ratio": rounded(row.hit_ratio, DIGITS),
        "wrong_ratio": row.wrong.map(|wrong| estimate(wrong.sample)),
        "judged": row.judged_count,
        "fitted_hit_ratio": rounded(row.fitted_hit_ratio, DIGITS),
        "fitted_wrong_ratio": row.fitted_wrong_ratio.map(|ratio| rounded(ratio, DIGITS)),
        "forecast_hit_ratio": estimate(row.forecast_hits),
        "fitted_forecast_hit_ratio": rounded(row.fitted_forecast_ratio, DIGITS),
        "forecast_wrong_ratio": row.wrong.map(|wrong| estimate(wrong.forecast)),
    })
}

fn estimate(Estimate { ratio, low, high }: Estimate) -> Value {
    json!({ "estimate": rounded(ratio, DIGITS), "low": rounded(low, DIGITS), "high": rounded(high, DIGITS) })
}
