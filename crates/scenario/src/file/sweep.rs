//! The `[sweep]` table and its validation.

use ceiling_core::metrics::MetricKey;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::axis::{AxisFile, repeated};
use super::sweep_map::SweepMapFile;
use super::threshold::unknown_metric;
use crate::document::{Findings, Mistake};
use crate::sweep::axes::{Axes, Axis, COMBINATIONS_MAX};
use crate::sweep::filter::Filter;

/// A parameter sweep: its axes, and the cells to run.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Sweep")]
pub struct SweepFile {
    /// How the values of several axes are combined. Default: `cartesian`.
    #[serde(default, skip_serializing_if = "Combine::is_default")]
    pub combine: Combine,
    /// Skip each cell that matches any of these conditions, such as `"topology.coordination.hub.cores > 8 and agents <
    /// 100"`. Conditions use `<`, `<=`, `=`, `!=`, `>=`, `>` and `and`. Default: skip none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub skip: Vec<String>,
    /// Run only the cells that match any of these conditions. Default: run all.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub only: Vec<String>,
    /// The axes. Each sweeps one or more keys over a list of values.
    pub axis: Vec<AxisFile>,
    /// A heat map of a metric by agent count and sweep value. Requires a single axis. Default: no map.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub map: Option<SweepMapFile>,
    /// A metric, such as `mean task latency`, by which a map shows the best topology at each agent count and sweep
    /// value. Topologies within 2 % or within the noise count as equal. Default: no such map.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub best: Option<String>,
}

/// How the values of several axes are combined.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Combine {
    /// Run every combination. The last axis varies fastest.
    #[default]
    Cartesian,
    /// Run the first values of all axes together, then the second values, and so on.
    Zipped,
}

impl Combine {
    fn is_default(&self) -> bool {
        *self == Combine::default()
    }
}

/// The reason why topologies cannot be ranked by the metric with this `name`, if there is one.
fn ranking_error(name: &str) -> Option<Mistake> {
    let Some(metric) = MetricKey::from_words(name) else { return Some(unknown_metric(name)) };
    let error = Mistake::new(format!("neither more nor less `{name}` is better"));
    metric.better().is_none().then(|| error.help("use a metric such as `mean task latency` or `throughput`"))
}

impl SweepFile {
    /// Returns the axes if the scenario has a sweep without errors.
    pub(crate) fn valid_axes(sweep: Option<&SweepFile>, findings: &Findings) -> Option<Axes> {
        let sweep = sweep.filter(|_| !findings.is_doubtful("sweep"))?;
        if sweep.errors(findings).is_empty() { sweep.axes() } else { None }
    }

    /// Resolves the axes. Returns `None` if the values of an axis are missing or invalid.
    fn axes(&self) -> Option<Axes> {
        let axis = |(index, axis): (usize, &AxisFile)| axis.axis(&path_of(index)).ok();
        let list: Option<Vec<Axis>> = self.axis.iter().enumerate().map(axis).collect();
        let list = list?;
        let (skip, _) = filters("skip", &self.skip, &list);
        let (only, _) = filters("only", &self.only, &list);
        Some(Axes { list, combine: self.combine, skip, only })
    }

    /// Checks the rules between the fields of the sweep.
    pub(crate) fn errors(&self, findings: &Findings) -> Vec<Mistake> {
        let axis_errors = self.axis.iter().enumerate();
        let axis_errors = axis_errors.flat_map(|(index, axis)| axis.errors(&path_of(index), findings));
        let mut errors: Vec<Mistake> = axis_errors.collect();
        errors.extend(self.repeated_keys());
        if self.axis.is_empty() {
            let help = "add a `[[sweep.axis]]` table with `key` and `values`";
            errors.push(Mistake::new("the sweep has no axis").at("sweep.axis").help(help));
        }
        errors.extend(self.best.as_deref().and_then(ranking_error).map(|error| error.at("sweep.best")));
        if let Some(axes) = self.axes().filter(|_| errors.is_empty()) {
            errors.extend(self.cross_axis_errors(&axes));
        }
        errors
    }

    /// Checks the rules between axes that are each valid.
    fn cross_axis_errors(&self, axes: &Axes) -> Vec<Mistake> {
        let mut errors = Vec::new();
        errors.extend(self.length_errors(axes));
        if self.combine == Combine::Cartesian && axes.raw_count() > COMBINATIONS_MAX {
            let lengths: Vec<String> = axes.list.iter().map(|axis| axis.values.len().to_string()).collect();
            let error = Mistake::new(format!("{} combinations are too many", lengths.join(" × ")));
            errors.push(
                error
                    .at("sweep.axis")
                    .help(format!("a sweep can have at most {COMBINATIONS_MAX} combinations")),
            );
        }
        errors.extend(filters("skip", &self.skip, &axes.list).1);
        errors.extend(filters("only", &self.only, &axes.list).1);
        if let Some(map) = &self.map {
            match axes.list.as_slice() {
                [axis] => errors.extend(map.errors(axis)),
                _ => {
                    let error = Mistake::new("[sweep.map] requires exactly one axis").at("sweep.map");
                    errors.push(error.help("remove [sweep.map], or all axes but one"));
                }
            }
        }
        errors
    }

    /// Reports each zipped axis whose length differs from that of the first.
    fn length_errors(&self, axes: &Axes) -> Vec<Mistake> {
        let lengths: Vec<usize> = axes.list.iter().map(|axis| axis.values.len()).collect();
        let is_uneven = |index: &usize| self.combine == Combine::Zipped && lengths[*index] != lengths[0];
        let error = |index: usize| {
            let message = format!(
                "zipped axes differ in length: this one has {} values, but the first has {}",
                lengths[index], lengths[0]
            );
            let error = Mistake::new(message).at(axes.list[index].values_path());
            let error = error.also(axes.list[0].values_path(), format!("{} values", lengths[0]));
            error.help(
                "give all axes the same number of values, or set `combine = \"cartesian\"` to run every \
                 combination",
            )
        };
        (1..lengths.len()).filter(is_uneven).map(error).collect()
    }

    /// Reports keys that two axes sweep. Duplicates within one axis are reported by that axis.
    fn repeated_keys(&self) -> Vec<Mistake> {
        let keys_of_axis = |(index, axis): (usize, &AxisFile)| {
            let mut keys: Vec<(String, String)> =
                axis.key.standard().into_iter().zip(axis.key.paths(&path_of(index))).collect();
            keys.dedup_by(|one, other| one.0 == other.0);
            keys
        };
        let keys: Vec<(String, String)> = self.axis.iter().enumerate().flat_map(keys_of_axis).collect();
        let (keys, paths): (Vec<String>, Vec<String>) = keys.into_iter().unzip();
        let errors =
            repeated(&keys, |index| paths[index].clone(), |key| format!("two axes sweep the key `{key}`"));
        let is_in_one_axis = self.axis.len() < 2;
        if is_in_one_axis { Vec::new() } else { errors }
    }

    /// Returns the error for `skip` and `only` conditions that exclude every cell.
    pub(crate) fn no_cells_error(&self) -> Mistake {
        let key = if self.skip.is_empty() { "sweep.only" } else { "sweep.skip" };
        let error = Mistake::new("the conditions exclude every cell of the sweep").at(key);
        error.help("change the conditions so that at least one cell runs; use `=` to match a single value")
    }
}

fn path_of(index: usize) -> String {
    format!("sweep.axis[{index}]")
}

/// Parses the conditions in `skip` or `only`. Returns the valid filters, and the errors of the others.
fn filters(key: &str, texts: &[String], axes: &[Axis]) -> (Vec<Filter>, Vec<Mistake>) {
    let mut filters = Vec::new();
    let mut errors = Vec::new();
    for (index, text) in texts.iter().enumerate() {
        match Filter::read(text, axes) {
            Ok(filter) => filters.push(filter),
            Err(error) => errors.push(error.at(format!("sweep.{key}[{index}]"))),
        }
    }
    (filters, errors)
}
