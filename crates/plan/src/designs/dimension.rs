//! The keys that size a design, each with the demand that runs have shown.

use ceiling_core::metrics::{ResourceId, ResourceLoad};
use ceiling_experiment::analysis::round_up;
use ceiling_scenario::Loaded;
use ceiling_search::judge::{Outlook, Unlimited, allowed_utilization};
use ceiling_search::search::what_if::Size;

use crate::point::Point;

/// The key of the agent count.
pub(super) const AGENTS: &str = "agents";

/// An ample size has this multiple of the demand, and a few units more, because a small pool queues at any utilization.
const AMPLE_FACTOR: f64 = 2.5;
const AMPLE_UNIT_COUNT: f64 = 3.0;

/// Without a requirement on utilization, the first guess has this one.
const GUESSED_UTILIZATION_MAX: f64 = 0.9;

/// A quota that is too low gets the first of these multiples of its need that suffices.
const QUOTA_FACTORS: [f64; 6] = [1.02, 1.1, 1.4, 2.0, 4.0, 10.0];

/// What the search may do with a size.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    /// It makes the cost, and is lowered first.
    Cores,
    /// It is lowered afterward.
    Pool,
    /// It follows from its demand, and is never lowered: a limit of a model, of admission, or the staff of a gate.
    Quota,
}

/// A key that sizes a resource.
#[derive(Clone, Debug)]
pub(super) struct Dimension {
    /// The key, in the form that `--set` accepts.
    pub(super) key: String,
    pub(super) kind: Kind,
    /// The value in the scenario, unless the resource has no limit there.
    pub(super) written: Option<f64>,
    /// The size that the load would just saturate.
    pub(super) demand: f64,
    /// The utilization that the requirements allow.
    pub(super) level: f64,
}

impl Dimension {
    /// The dimensions in the runs of `point`, with the values of `loaded` as the written ones. Several may have one key.
    pub(super) fn all(loaded: &Loaded, point: &Point, are_agents_free: bool) -> Vec<Dimension> {
        let resources = point.queues.iter().map(|queue| &queue.resource).filter(|one| one.is_limit());
        let limited = resources.filter_map(|one| Dimension::of(loaded, point, one, are_agents_free));
        let needs = point.judgement.outlook.iter().flat_map(Outlook::needs);
        let unlimited = needs.filter_map(|(resource, demand)| {
            let key = match resource {
                Unlimited::Database => format!("topology[{}].database.cores", point.cell.topology),
                Unlimited::Agents => resource.key().to_owned(),
                Unlimited::LocalModel => return None,
            };
            Some(Dimension { key, kind: Kind::Cores, written: None, demand, level: 1.0 })
        });
        limited.chain(unlimited).collect()
    }

    fn of(
        loaded: &Loaded,
        point: &Point,
        resource: &ResourceLoad,
        are_agents_free: bool,
    ) -> Option<Dimension> {
        let size_of = |id: &ResourceId| loaded.file.keys().size_of(point.cell.topology, id);
        // Each partition of a log has one core.
        let is_coordinator = matches!(resource.id, ResourceId::Coordinator(_));
        let partitions = || size_of(&ResourceId::Consumers(None)).filter(|_| is_coordinator);
        let (key, value) = match size_of(&resource.id).or_else(partitions) {
            Some(parameter) => (parameter.path, parameter.text.parse().ok()?),
            None if are_agents_free && resource.is_of_agents() => {
                (AGENTS.to_owned(), point.cell.agent_count.into())
            }
            None => return None,
        };
        let kind = match resource.id {
            // More units would make a lock useless.
            ResourceId::Pool { .. } if value == 1.0 => return None,
            ResourceId::Pool { .. } | ResourceId::Agents(_) | ResourceId::Workers => Kind::Pool,
            ResourceId::Coordinator(_)
            | ResourceId::Consumers(_)
            | ResourceId::Store(_)
            | ResourceId::Database
            | ResourceId::Host => Kind::Cores,
            _ => Kind::Quota,
        };
        let level = allowed_utilization(&loaded.scenario, resource);
        Some(Dimension { key, kind, written: Some(value), demand: value * resource.utilization, level })
    }

    /// The utilization with the written size, if there is one.
    pub(super) fn utilization(&self) -> Option<f64> {
        self.written.map(|size| self.demand / size)
    }

    /// The size that the utilization law asks for.
    pub(super) fn needed(&self) -> f64 {
        (self.demand / if self.level < 1.0 { self.level } else { GUESSED_UTILIZATION_MAX }).ceil().max(1.0)
    }

    /// The values that a quota may get, in ascending order. The written one is the first, unless it is clearly too low.
    pub(super) fn quotas(&self) -> Vec<f64> {
        let written = self.written.filter(|written| QUOTA_FACTORS[0] * written >= self.demand / self.level);
        let raised = QUOTA_FACTORS.map(|factor| {
            round_up(Dimension { demand: factor * self.demand, ..self.clone() }.needed(), true)
        });
        written.into_iter().chain(raised.into_iter().filter(|value| Some(*value) > written)).collect()
    }

    /// A size at which hardly any work waits.
    pub(super) fn ample(&self) -> f64 {
        let ample = (AMPLE_FACTOR * self.demand / self.level + AMPLE_UNIT_COUNT).ceil();
        if self.kind == Kind::Cores { ample } else { ample.max(self.written.unwrap_or(0.0)) }
    }

    /// The values to try. `least_ratio` is the fraction of the measured demand that is certain.
    pub(super) fn size(&self, price: f64, least_ratio: f64) -> Size {
        let least = (least_ratio * self.demand / self.level).ceil().clamp(1.0, self.needed());
        Size { least, guess: self.needed(), ample: self.ample(), price }
    }

    /// The values to try for a quota, which is never lowered.
    pub(super) fn quota_size(&self) -> Size {
        let least = self.quotas()[0];
        Size { least, guess: least, ample: self.ample().max(least), price: 0.0 }
    }
}

/// The overrides that set `values`.
pub(super) fn settings<'d>(values: impl Iterator<Item = (&'d Dimension, f64)>) -> Vec<String> {
    let changed = values.filter(|(dimension, value)| dimension.written != Some(*value));
    changed.map(|(dimension, value)| format!("{}={value}", dimension.key)).collect()
}
