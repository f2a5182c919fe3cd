//! The `[sweep.map]` table and its validation.

use ceiling_core::metrics::MetricKey;
use ceiling_core::quantities::QuantityError;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::threshold::{LevelFile, unknown_metric};
use crate::document::Mistake;
use crate::sweep::axes::Axis;

/// The minimum number of axis values for a heat map.
const VALUES_MIN: usize = 3;

/// A heat map of a metric by agent count and sweep value. It is drawn if the scenario has at least two agent counts.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "SweepMap")]
pub struct SweepMapFile {
    /// The metric that colors the cells, as a label (`mean coordination latency`) or a column name
    /// (`coordination_latency_s_mean`).
    pub metric: String,
    /// The metric values at which contour lines are drawn, such as `["200 ms", "2 s"]`. Default: no contours.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub contours: Vec<LevelFile>,
}

/// The validated settings of a heat map.
#[derive(Clone, Debug, PartialEq)]
pub struct SweepMap {
    /// The metric that colors the cells.
    pub metric: MetricKey,
    /// The values at which contour lines are drawn, in the unit of the metric. Each is above zero.
    pub levels: Vec<f64>,
}

impl SweepMapFile {
    /// Resolves the metric and the contours. Returns `None` if one of them cannot be parsed.
    pub fn resolve(&self) -> Option<SweepMap> {
        let metric = MetricKey::from_words(&self.metric)?;
        let levels: Result<Vec<f64>, QuantityError> =
            self.contours.iter().map(|level| level.value_for(metric)).collect();
        Some(SweepMap { metric, levels: levels.ok()? })
    }

    /// Checks the map against the sweep's only axis.
    pub(crate) fn errors(&self, axis: &Axis) -> Vec<Mistake> {
        let mut errors = Vec::new();
        if (2..VALUES_MIN).contains(&axis.values.len()) {
            let error = Mistake::new(format!("[sweep.map] needs an axis with at least {VALUES_MIN} values"))
                .at("sweep.map");
            let error = error.also(axis.values_path(), format!("only {}", axis.values.len()));
            errors.push(error.help("add a value, or remove [sweep.map]"));
        }
        if !self.contours.is_empty() && axis.numbers().is_none() {
            let error =
                Mistake::new("contours need an axis whose values are numbers with the same type of unit");
            let error = error
                .at("sweep.map.contours")
                .also(axis.values_path(), "these values are not comparable numbers");
            errors.push(error.help("remove `contours`; the cells are still colored"));
        }
        match MetricKey::from_words(&self.metric) {
            Some(metric) => errors.extend(self.contour_errors(metric)),
            None => errors.push(unknown_metric(&self.metric).at("sweep.map.metric")),
        }
        errors
    }

    fn contour_errors(&self, metric: MetricKey) -> Vec<Mistake> {
        let levels: Vec<_> = self.contours.iter().map(|level| level.value_for(metric)).collect();
        let path_of = |index: usize| format!("sweep.map.contours[{index}]");
        let error = |(index, level): (usize, &Result<f64, QuantityError>)| {
            let first = levels[..index].iter().position(|earlier| level.is_ok() && earlier == level);
            let error = match (level, first) {
                (Err(cause), _) => Mistake::new(cause.message()).help(cause.help()),
                (Ok(level), _) if *level <= 0.0 => Mistake::new("a contour must be above zero")
                    .help("use a positive value, because the map compares values by their ratios"),
                (Ok(_), Some(first)) => Mistake::new("this contour is listed twice")
                    .also(path_of(first), "first listed here")
                    .help("remove the duplicate"),
                (Ok(_), None) => return None,
            };
            Some(error.at(path_of(index)))
        };
        levels.iter().enumerate().filter_map(error).collect()
    }
}
