//! The table of a plan's limits: each resource with its size, its utilizations and its saturation.

use std::collections::BTreeMap;

use ceiling_core::metrics::{ResourceKind, ResourceLoad};
use ceiling_core::quantities::Number;
use ceiling_scenario::Scenario;
use serde::Serialize;

use super::loads::Loads;
use super::observations::Observations;
use crate::answer::Interval;

/// One limited resource.
#[derive(Clone, Debug)]
pub struct LimitRow {
    /// The resource.
    pub resource: ResourceLoad,
    /// Its size, if a key sets that.
    pub size: Option<Size>,
    /// How that size is known.
    pub source: Source,
    /// The utilization today. Beyond the capacity, it is what the load would need.
    pub utilization_today: f64,
    /// The utilization at the target, or what that would need.
    pub utilization_at_target: f64,
    /// The load at which the resource saturates, if it can be projected.
    pub saturation: Option<Interval>,
}

/// The key that sets the size of a resource, with its value.
#[derive(Clone, Debug, PartialEq)]
pub struct Size {
    /// The key, in the form that `--set` accepts.
    pub key: String,
    /// The value.
    pub value: f64,
}

/// How the size of a resource is known.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Source {
    /// Work was seen to wait for it, or to be rejected by it.
    Measured,
    /// The scenario or the command line sets it.
    Given,
    /// It is a default, or a lower bound for which no work was seen to wait.
    Assumed,
}

/// A row for each resource, in the order of their saturation.
pub(super) fn rows(seen: &Observations<'_>, has_estimates: bool) -> Vec<LimitRow> {
    let loads = &seen.loads;
    let defaults = seen.study.loaded.defaults(seen.study.base(), seen.topology());
    let origin = &loads.scenario.origin.written;
    // Earlier imports name their measurements only in their report.
    let report = seen.request.report.as_ref().filter(|_| origin.reached.is_none());
    let source_of = |size: &Size| {
        if size.is_in(&origin.measured) || report.is_some_and(|one| one.has_measured(&size.key, size.value)) {
            return Source::Measured;
        }
        let is_default = defaults.iter().any(|input| input.path == size.key || input.key == size.key);
        if is_default || size.is_in(&origin.assumed) { Source::Assumed } else { Source::Given }
    };
    let rows = seen.headroom.demands.iter().map(|demand| {
        let size = Size::of(loads, &demand.resource);
        let without_key =
            if demand.resource.kind == ResourceKind::Inbox { Source::Assumed } else { Source::Given };
        LimitRow {
            resource: demand.resource.clone(),
            source: size.as_ref().map_or(without_key, source_of),
            size,
            utilization_today: seen.utilization(demand, loads.axis.today),
            utilization_at_target: seen.utilization(demand, seen.target),
            saturation: demand.saturation.filter(|_| has_estimates),
        }
    });
    rows.collect()
}

impl Size {
    pub(super) fn of(loads: &Loads<'_>, resource: &ResourceLoad) -> Option<Size> {
        let loaded = loads.original.original();
        let Some(parameter) = loaded.file.keys().size_of(loads.original.cell().topology, &resource.id) else {
            let is_free = resource.is_of_agents() && loads.axis.is_rate();
            return is_free.then(|| Size { key: "agents".to_owned(), value: loads.axis.agent_count.into() });
        };
        let value = parameter.text.parse::<f64>().ok()?;
        let key = match (parameter.path.starts_with("topology"), &loaded.scenario.topologies[..]) {
            _ if !is_addressable(&parameter.label) => parameter.path,
            (false, _) => parameter.label,
            (true, [_]) => format!("topology.{}", parameter.label),
            (true, _) => parameter.path,
        };
        Some(Size { key, value })
    }

    /// The relative error that an import states for this size.
    pub(super) fn error_ratio(&self, scenario: &Scenario) -> Option<f64> {
        let mut errors = scenario.origin.written.uncertainty.iter();
        errors.find(|(key, _)| self.has_key(key)).map(|(_, ratio)| ratio.get())
    }

    fn is_in(&self, values: &BTreeMap<String, Number>) -> bool {
        values.iter().any(|(key, value)| self.has_key(key) && value.get() == self.value)
    }

    fn has_key(&self, key: &str) -> bool {
        key.replace('"', "") == self.key.replace('"', "")
    }
}

/// Whether an override can use this path of names. It reads a number as an index, and knows no escapes.
fn is_addressable(label: &str) -> bool {
    !label.contains('\\') && label.split('.').all(|segment| segment.parse::<usize>().is_err())
}
