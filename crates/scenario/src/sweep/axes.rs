//! The validated axes of a sweep. Combinations are computed on demand from their index.

use ceiling_core::quantities::Kind;

use super::filter::Filter;
use super::keys::SweptKeys;
use super::value::SweptValue;
use crate::document::{Setting, SettingValue};
use crate::file::sweep::Combine;

/// The maximum number of combinations. More would take days to validate.
pub(crate) const COMBINATIONS_MAX: usize = 10_000_000;

/// One dimension of a sweep.
#[derive(Clone, Debug, PartialEq)]
pub struct Axis {
    /// The keys that the axis sets.
    pub keys: SweptKeys,
    /// The values, as listed or as generated from a range. There are at least two, unless the command line overrides
    /// them.
    pub values: Vec<SweptValue>,
    label: Option<String>,
    /// The path of the axis in the scenario.
    path: String,
    is_range: bool,
}

/// The axes of a sweep in file order, and the rules that combine and filter them.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Axes {
    pub(crate) list: Vec<Axis>,
    pub(crate) combine: Combine,
    pub(crate) skip: Vec<Filter>,
    pub(crate) only: Vec<Filter>,
}

impl Axis {
    pub(crate) fn new(
        path: String,
        keys: SweptKeys,
        label: Option<String>,
        is_range: bool,
        values: Vec<SweptValue>,
    ) -> Self {
        Axis { keys, values, label, path, is_range }
    }

    /// Returns the keys joined by ` = `, so that `= value` can follow.
    pub fn name(&self) -> String {
        self.keys.to_string()
    }

    /// Returns the name in sentences: the label, if the axis has one and its keys are too long to read.
    pub fn short_name(&self) -> String {
        Some(self.name()).filter(|name| name.len() <= 30).unwrap_or_else(|| self.label())
    }

    /// Returns the label for charts.
    pub fn label(&self) -> String {
        self.label.clone().unwrap_or_else(|| self.name())
    }

    /// Returns the values as numbers in base units (seconds, bytes, 1/s, bytes/s or fractions), with their kind of
    /// quantity. Returns `None` unless all are of one kind.
    pub fn numbers(&self) -> Option<(Vec<f64>, Kind)> {
        SweptValue::numbers(&self.values)
    }

    /// Returns `true` if `name` is one of the axis's keys, or its label.
    pub(super) fn is_called(&self, name: &str) -> bool {
        self.keys.all().iter().any(|key| key == name) || self.label() == name
    }

    /// Returns the path of the axis's `values` or `range`.
    pub(crate) fn values_path(&self) -> String {
        format!("{}.{}", self.path, if self.is_range { "range" } else { "values" })
    }

    fn setting(&self, index: usize) -> Setting {
        let value = if self.is_range {
            SettingValue::Made { from: self.values_path(), value: self.values[index].written().clone() }
        } else {
            SettingValue::Written(format!("{}[{index}]", self.values_path()))
        };
        Setting { keys: self.keys.paths(&self.path), value }
    }
}

impl Axes {
    /// Returns the number of combinations before `skip` and `only` are applied.
    pub(crate) fn raw_count(&self) -> usize {
        let lengths = self.list.iter().map(|axis| axis.values.len());
        match self.combine {
            Combine::Cartesian => lengths.fold(1, usize::saturating_mul),
            Combine::Zipped => lengths.min().unwrap_or(0),
        }
    }

    /// Returns the index of each axis's value in a combination.
    pub(super) fn indices(&self, combination: usize) -> Vec<usize> {
        let mut rest = combination;
        let index = |axis: &Axis| match self.combine {
            Combine::Cartesian => {
                let index = rest % axis.values.len();
                rest /= axis.values.len();
                index
            }
            Combine::Zipped => combination,
        };
        let mut indices: Vec<usize> = self.list.iter().rev().map(index).collect();
        indices.reverse();
        indices
    }

    /// Returns `true` if a cell runs: it matches no `skip` condition, and `only` is empty or has a condition that it
    /// matches.
    pub(crate) fn keeps(&self, indices: &[usize], agent_count: u32) -> bool {
        let holds = |filter: &Filter| filter.holds(indices, agent_count);
        (self.only.is_empty() || self.only.iter().any(holds)) && !self.skip.iter().any(holds)
    }

    /// Returns the overrides that a combination applies.
    pub(super) fn settings(&self, indices: &[usize]) -> Vec<Setting> {
        self.list.iter().zip(indices).map(|(axis, index)| axis.setting(*index)).collect()
    }
}
