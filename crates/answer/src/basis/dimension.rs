//! The keys that size the resources, each with the demand that runs have shown.

use ceiling_core::metrics::{ResourceId, ResourceLoad};
use ceiling_experiment::analysis::round_up;
use ceiling_experiment::analysis::utilization::CONGESTED_RATIO;
use ceiling_experiment::run::Cell;
use ceiling_scenario::{Loaded, Scenario};
use ceiling_search::judge::{Outlook, Unlimited, allowed_utilization};
use ceiling_search::search::what_if::{JudgedRuns, Size, Variant};

/// The key of the agent count.
pub const AGENTS: &str = "agents";

/// An ample size has this multiple of the demand, and a few units more, because a small pool queues at any utilization.
const AMPLE_FACTOR: f64 = 2.5;
const AMPLE_UNIT_COUNT: f64 = 3.0;

/// A size is ample up to this fraction of the utilization that is allowed.
const AMPLE_RATIO_MAX: f64 = 0.75;

/// Bursts can need far more than their mean demand. So an ample size grows by this factor, up to this often, while that helps.
pub(super) const WIDENING_FACTOR: f64 = 4.0;
pub(super) const WIDENING_COUNT_MAX: usize = 3;

/// Larger sizes help if they reduce the excess over a requirement by this much.
pub(super) const HELP_MIN: f64 = 0.002;

/// Without a requirement on utilization, the first guess has this one.
pub(super) const GUESSED_UTILIZATION_MAX: f64 = 0.9;

/// A quota that is too low gets at least this multiple of its need.
const QUOTA_FACTOR: f64 = 1.02;

/// A unit of a quota counts as this many cores, so that none is raised to save a core.
const QUOTA_PRICE: f64 = 1e9;

/// What the search for a design may do with a size.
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
    /// The dimensions of a design in the runs, with the values of `loaded` as the written ones. Several may have one key.
    pub(super) fn of_design(loaded: &Loaded, done: &JudgedRuns) -> Vec<Dimension> {
        let limits = done.limits();
        let limited = limits.iter().filter_map(|resource| {
            let dimension = Dimension::of(loaded, done.cell, resource)?;
            // More units would make a lock useless.
            let is_lock = matches!(resource.id, ResourceId::Pool { .. }) && dimension.written == Some(1.0);
            (!is_lock).then_some(dimension)
        });
        let needs = done.judgement.outlook.iter().flat_map(Outlook::needs);
        let unlimited = needs.filter_map(|(resource, demand)| {
            let key = match resource {
                Unlimited::Database => format!("topology[{}].database.cores", done.cell.topology),
                Unlimited::Agents => resource.key().to_owned(),
                Unlimited::LocalModel => return None,
            };
            Some(Dimension { key, kind: Kind::Cores, written: None, demand, level: 1.0 })
        });
        limited.chain(unlimited).collect()
    }

    /// Returns `None` if no key sizes the resource.
    pub(super) fn of(loaded: &Loaded, cell: Cell, resource: &ResourceLoad) -> Option<Dimension> {
        let size_of = |id: &ResourceId| loaded.file.keys().size_of(cell.topology, id);
        // Each partition of a log has one core.
        let is_coordinator = matches!(resource.id, ResourceId::Coordinator(_));
        let partitions = || size_of(&ResourceId::Consumers(None)).filter(|_| is_coordinator);
        let (key, value) = match size_of(&resource.id).or_else(partitions) {
            Some(parameter) => (parameter.path, parameter.text.parse().ok()?),
            None if are_agents_free(&loaded.scenario) && resource.is_of_agents() => {
                (AGENTS.to_owned(), cell.agent_count.into())
            }
            None => return None,
        };
        let kind = match resource.id {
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

    /// The `scaling.least` of a resource that has an autoscaler, with its most machines. It has no demand.
    pub(super) fn least_of(
        loaded: &Loaded,
        done: &JudgedRuns,
        resource: &ResourceLoad,
    ) -> Option<(Dimension, f64)> {
        let (scenario, cell, keys) = (&done.scenario, done.cell, loaded.file.keys());
        let pools = scenario.pools().followed(&scenario.topologies[cell.topology], cell.agent_count);
        let pool =
            pools.iter().find(|pool| pool.provides(&resource.id) && pool.config.scaling().is_some())?;
        let key = keys.least_of(cell.topology, pool.of, &Dimension::of(loaded, cell, resource)?.key)?;
        let written = Some(keys.count(&key).map_or(0.0, f64::from));
        Some((
            Dimension { key, kind: Kind::Quota, written, demand: 0.0, level: 1.0 },
            pool.machine_count?.into(),
        ))
    }

    /// The utilization with the written size, if there is one.
    fn utilization(&self) -> Option<f64> {
        self.written.map(|size| self.demand / size)
    }

    /// Whether a larger size may show another demand. A resource without a limit has no size yet.
    pub(super) fn is_tight(&self) -> bool {
        self.utilization().is_none_or(|ratio| ratio / self.level > AMPLE_RATIO_MAX)
    }

    /// The size that the utilization law asks for.
    pub(super) fn needed(&self) -> f64 {
        (self.demand / if self.level < 1.0 { self.level } else { GUESSED_UTILIZATION_MAX }).ceil().max(1.0)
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

    /// The values to try for a quota, which is never lowered. The written one is the least, unless it is clearly too low.
    pub(super) fn quota_size(&self) -> Size {
        let written = self.written.filter(|written| QUOTA_FACTOR * written >= self.demand / self.level);
        let raised = Dimension { demand: QUOTA_FACTOR * self.demand, ..self.clone() }.needed();
        let least = written.unwrap_or_else(|| round_up(raised, true));
        Size { least, guess: least, ample: self.ample().max(least), price: QUOTA_PRICE }
    }
}

/// `variant` with one more size.
pub(super) fn with_size<'a>(variant: &Variant<'a>, key: &str, value: f64) -> Variant<'a> {
    let (keys, topology) = (variant.original().file.keys(), variant.cell().topology);
    let sized = variant.with([keys.sized(topology, key, value)]);
    let step = keys.size_step(topology, key);
    if key == AGENTS { sized.with_agents(((value / step).ceil() * step) as u32) } else { sized }
}

/// Those of the dimensions `seen` in the runs that need a larger size to show all demands.
pub(super) fn tight<'d>(seen: &'d [Dimension], done: &JudgedRuns) -> Vec<&'d Dimension> {
    let congested_count = done.limits().iter().filter(|one| one.utilization >= CONGESTED_RATIO).count();
    let sized = seen.iter().filter_map(Dimension::utilization);
    // Work holds agents and pools while it waits for a resource that no key sizes, so these would seem too small at any size.
    let ignores_pools = congested_count > sized.filter(|ratio| *ratio >= CONGESTED_RATIO).count();
    seen.iter().filter(|one| one.is_tight() && !(ignores_pools && one.kind == Kind::Pool)).collect()
}

/// Whether the agents serve the load, instead of being it, and have a count.
pub(super) fn are_agents_free(scenario: &Scenario) -> bool {
    !scenario.grows_with_agents() && !scenario.agents.are_as_needed()
}

/// Whether fewer agents lower the demands, because an idle one polls, sends heartbeats or gets shared outcomes.
pub(super) fn has_idle_traffic(scenario: &Scenario, topology: usize) -> bool {
    let topology = &scenario.topologies[topology];
    are_agents_free(scenario)
        && (topology.coordination.is_asked_by_idle_agents()
            || topology.failover.has_heartbeats
            || !topology.learning.description().is_baseline)
}
