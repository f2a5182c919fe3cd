//! Parses a threshold for a metric in that metric's unit, such as `"30 s"`, `"80 %"` or `120`.

use std::borrow::Cow;

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::MetricKey;
use ceiling_core::quantities::{Bytes, Number, Quantity, QuantityError, Rate, Share, proportion};
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Serialize};

use crate::document::{Mistake, suggest};

/// A threshold for a metric, in the unit of that metric.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct LevelFile(toml::Value);

impl JsonSchema for LevelFile {
    fn inline_schema() -> bool {
        true
    }

    fn schema_name() -> Cow<'static, str> {
        "Level".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({ "description": "A quantity in the unit of the metric.", "type": ["string", "number"] })
    }
}

impl LevelFile {
    /// Creates a threshold from a bare number, or from a quantity with a unit.
    pub fn from_text(text: &str) -> LevelFile {
        LevelFile(match text.parse() {
            Ok(number) => toml::Value::Float(number),
            Err(_) => toml::Value::String(text.to_owned()),
        })
    }

    /// Returns the threshold as written, without quotes.
    pub fn text(&self) -> String {
        match &self.0 {
            toml::Value::String(text) => text.clone(),
            other => other.to_string(),
        }
    }

    /// Returns the threshold as a number in the unit of `metric`.
    ///
    /// # Errors
    /// Fails if the threshold is not a quantity with that unit.
    pub fn value_for(&self, metric: MetricKey) -> Result<f64, QuantityError> {
        match (metric.unit(), &self.0) {
            ("s", _) => self.read(SimDuration::as_s),
            ("B", _) => self.read(|bytes: Bytes| bytes.get() as f64),
            ("1/s", _) => self.read(Rate::as_hz),
            ("1", _) if metric.name().contains("ratio") => self.ratio(bare_max(metric)),
            _ => self.read(Number::get),
        }
    }

    /// Parses a ratio, which may exceed 1. A bare number above `bare_max` is rejected: `80` written for `80 %` would
    /// make a limit always or never hold.
    fn ratio(&self, bare_max: f64) -> Result<f64, QuantityError> {
        if bare_max == 1.0 {
            return self.read(Share::get);
        }
        let ratio = match &self.0 {
            toml::Value::String(text) => proportion(text)?,
            _ => self.read(Number::get)?,
        };
        let is_bare = self.text().parse::<f64>().is_ok();
        if is_bare && ratio > bare_max {
            Err(QuantityError::AboveOne { text: ratio.to_string() })
        } else {
            Ok(ratio)
        }
    }

    /// Parses a threshold that may be negative, as for a slope or a difference. Without a metric in `unit`, the
    /// threshold is a bare number or a percentage.
    pub(crate) fn signed(&self, unit: Option<MetricKey>) -> Result<f64, QuantityError> {
        let (sign, magnitude) = self.sign_and_magnitude();
        let magnitude = match (unit, &magnitude.0) {
            (Some(metric), _) => magnitude.value_for(metric)?,
            (None, toml::Value::String(text)) => proportion(text).or_else(|_| magnitude.read(Number::get))?,
            (None, _) => magnitude.read(Number::get)?,
        };
        Ok(sign * magnitude)
    }

    /// Splits the threshold into its sign (1 or −1) and its magnitude.
    fn sign_and_magnitude(&self) -> (f64, LevelFile) {
        let magnitude = match &self.0 {
            toml::Value::String(text) => {
                text.trim_start().strip_prefix('-').map(|rest| toml::Value::String(rest.to_owned()))
            }
            toml::Value::Integer(number) if *number < 0 => number.checked_neg().map(toml::Value::Integer),
            toml::Value::Float(number) if *number < 0.0 => Some(toml::Value::Float(-number)),
            _ => None,
        };
        match magnitude {
            Some(magnitude) => (-1.0, LevelFile(magnitude)),
            None => (1.0, self.clone()),
        }
    }

    fn read<Q: Quantity>(&self, number: impl Fn(Q) -> f64) -> Result<f64, QuantityError> {
        let quantity = match &self.0 {
            toml::Value::String(text) => Q::from_text(text),
            toml::Value::Integer(number) => Q::from_bare(*number as f64),
            toml::Value::Float(number) => Q::from_bare(*number),
            other => Err(QuantityError::WrongType { found: type_name(other), kind: Q::KIND }),
        };
        quantity.map(number)
    }
}

/// Returns the largest bare number that is accepted for a ratio. A larger one was probably meant as a percentage.
fn bare_max(metric: MetricKey) -> f64 {
    match metric {
        MetricKey::LoadImbalance => f64::INFINITY,
        // Demand can exceed capacity, but a sustained tenfold overload is implausible.
        MetricKey::BusiestResource
        | MetricKey::ProviderTokens
        | MetricKey::ProviderRequests
        | MetricKey::OfferedLoad => 10.0,
        _ => 1.0,
    }
}

fn type_name(value: &toml::Value) -> &'static str {
    match value {
        toml::Value::Boolean(_) => "true or false",
        toml::Value::Array(_) => "a list",
        toml::Value::Table(_) => "a table",
        _ => "a date",
    }
}

/// The metrics that a common word stands for. Its closest name would be an unrelated metric.
fn meant_metrics(text: &str) -> Option<&'static str> {
    match text.to_lowercase().replace(['_', '-'], " ").as_str() {
        "cost" | "costs" | "price" | "spend" | "budget" => Some("`cost per request` or `cost per day`"),
        "error rate" | "error ratio" | "errors" | "failure rate" | "failure ratio" | "failures" => {
            Some("`abandoned`")
        }
        _ => None,
    }
}

/// Whether the text is like `p95 wait` or `queue_time_p99`.
fn is_percentile_of_wait(text: &str) -> bool {
    let text = text.to_lowercase();
    let words: Vec<&str> = text.split([' ', '_', '-']).collect();
    let is_percentile = |word: &&str| word.strip_prefix('p').is_some_and(|rank| rank.parse::<f64>().is_ok());
    let is_wait = |word: &&str| ["wait", "queu", "pickup"].iter().any(|start| word.starts_with(start));
    words.iter().any(is_percentile) && words.iter().any(is_wait) && !words.contains(&"hub")
}

/// Returns the error for an unknown metric, with a suggestion if a name is close.
pub(crate) fn unknown_metric(text: &str) -> Mistake {
    let words = MetricKey::ALL.iter().flat_map(|metric| {
        let (words, qualifier) = metric.words();
        let qualified = qualifier.map(|qualifier| format!("{qualifier} {words}"));
        std::iter::once(words).chain(qualified)
    });
    // `suggest::nearest` treats spaces in its input as underscores.
    let words: Vec<String> = words.map(|words| words.replace(' ', "_")).collect();
    let nearest_column =
        suggest::nearest(text, MetricKey::ALL.iter().map(|metric| metric.name())).map(str::to_owned);
    let nearest_label =
        || suggest::nearest(text, words.iter().map(String::as_str)).map(|words| words.replace('_', " "));
    let nearest = || nearest_column.or_else(nearest_label).map(|name| format!("`{name}`"));
    let help = match meant_metrics(text).map(str::to_owned).or_else(nearest) {
        _ if is_percentile_of_wait(text) => {
            "to limit the wait for an agent, set `workload.start_within = \"30 s\"`, and require `late starts <= 5 %` for its p95; \
             a wait at a gate or a resource has no percentiles, so limit its mean, or the `p95 latency`"
                .to_owned()
        }
        Some(names) => format!("did you mean {names}?"),
        None => "run `ceiling list metrics` to see all metrics".to_owned(),
    };
    Mistake::new(format!("unknown metric `{text}`")).help(help)
}
