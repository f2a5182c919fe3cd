//! Level: a value of a metric as it is written, in the metric's unit: `"30 s"`, `"80 %"`, `120`.

use std::borrow::Cow;

use ceiling_core::internal::proportion;
use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::MetricKey;
use ceiling_core::quantities::{Bytes, Number, Quantity, QuantityError, Rate, Share};
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Serialize};

use crate::document::{Mistake, suggest};

/// A level of a metric: a quantity in its unit.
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
    /// A level within a longer text: a bare number, or a quantity with its unit.
    pub fn from_text(text: &str) -> LevelFile {
        LevelFile(match text.parse() {
            Ok(number) => toml::Value::Float(number),
            Err(_) => toml::Value::String(text.to_owned()),
        })
    }

    /// As it is written, a text without its quotes.
    pub fn text(&self) -> String {
        match &self.0 {
            toml::Value::String(text) => text.clone(),
            other => other.to_string(),
        }
    }

    /// The level in the unit of the metric.
    ///
    /// # Errors
    /// If it is no quantity of that unit.
    #[doc(hidden)]
    pub fn value_for(&self, metric: MetricKey) -> Result<f64, QuantityError> {
        match (metric.unit(), &self.0) {
            ("s", _) => self.read(SimDuration::as_s),
            ("B", _) => self.read(|bytes: Bytes| bytes.get() as f64),
            ("1/s", _) => self.read(Rate::as_hz),
            ("1", _) if metric.name().contains("ratio") => self.ratio(bare_max(metric)),
            _ => self.read(Number::get),
        }
    }

    /// A share, or a proportion that can be above one. `80` for `80 %` would always hold, or never: a bare number above
    /// `bare_max` is refused.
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

    /// The level in the unit of the metric, or a bare number or percent where there is none. Unlike a level of a
    /// metric it may be negative: what it limits is a slope or a difference.
    pub(crate) fn signed(&self, unit: Option<MetricKey>) -> Result<f64, QuantityError> {
        let (sign, size) = self.sign_and_size();
        let size = match (unit, &size.0) {
            (Some(metric), _) => size.value_for(metric)?,
            (None, toml::Value::String(text)) => proportion(text).or_else(|_| size.read(Number::get))?,
            (None, _) => size.read(Number::get)?,
        };
        Ok(sign * size)
    }

    /// What is left when a minus is taken away, and −1 for the minus.
    fn sign_and_size(&self) -> (f64, LevelFile) {
        let size = match &self.0 {
            toml::Value::String(text) => {
                text.trim_start().strip_prefix('-').map(|rest| toml::Value::String(rest.to_owned()))
            }
            toml::Value::Integer(number) if *number < 0 => number.checked_neg().map(toml::Value::Integer),
            toml::Value::Float(number) if *number < 0.0 => Some(toml::Value::Float(-number)),
            _ => None,
        };
        match size {
            Some(size) => (-1.0, LevelFile(size)),
            None => (1.0, self.clone()),
        }
    }

    fn read<Q: Quantity>(&self, number: impl Fn(Q) -> f64) -> Result<f64, QuantityError> {
        let quantity = match &self.0 {
            toml::Value::String(text) => Q::from_text(text),
            toml::Value::Integer(number) => Q::from_bare(*number as f64),
            toml::Value::Float(number) => Q::from_bare(*number),
            other => Err(QuantityError::WrongType { found: found(other), kind: Q::KIND }),
        };
        quantity.map(number)
    }
}

/// The largest level of a ratio that nobody can have meant as percent.
fn bare_max(metric: MetricKey) -> f64 {
    match metric {
        MetricKey::LoadImbalance => f64::INFINITY,
        // More may be asked of them than there is, though never ten times as much for long.
        MetricKey::BusiestResource
        | MetricKey::ProviderTokens
        | MetricKey::ProviderRequests
        | MetricKey::OfferedLoad => 10.0,
        _ => 1.0,
    }
}

fn found(value: &toml::Value) -> &'static str {
    match value {
        toml::Value::Boolean(_) => "true or false",
        toml::Value::Array(_) => "a list",
        toml::Value::Table(_) => "a table",
        _ => "a date",
    }
}

/// What to say of a metric that there is not.
pub(crate) fn unknown_metric(text: &str) -> Mistake {
    let words = MetricKey::ALL.iter().flat_map(|metric| {
        let (words, qualifier) = metric.words();
        let whole = qualifier.map(|qualifier| format!("{qualifier} {words}"));
        std::iter::once(words).chain(whole)
    });
    // Spaces count as underscores where names are compared.
    let words: Vec<String> = words.map(|words| words.replace(' ', "_")).collect();
    let named = suggest::nearest(text, MetricKey::ALL.iter().map(|metric| metric.name())).map(str::to_owned);
    let spelled =
        || suggest::nearest(text, words.iter().map(String::as_str)).map(|words| words.replace('_', " "));
    let help = match named.or_else(spelled) {
        Some(name) => format!("did you mean `{name}`?"),
        None => "`ceiling list metrics` tells all of them".to_owned(),
    };
    Mistake::new(format!("unknown metric `{text}`")).help(help)
}
