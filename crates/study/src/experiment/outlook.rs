//! What the ledger of one load says beyond its verdict: the rate, the next limits, the needs and the causes of the CPU time.
//!
//! By the utilization law, a resource's utilization is its demand per task times the throughput. So each resource reaches
//! its requirement at a throughput that needs no further run.

use ceiling_core::internal::Payer;
use ceiling_core::metrics::{MetricKey, ResourceKind, ResourceLoad};
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::Model;

use super::RunResult;
use super::judgement::Sample;
use super::plateau::Plateau;
use super::queues::{QueueLoad, covers};

/// A projection gives no agent count beyond this multiple of the simulated one.
const AGENTS_FACTOR_MAX: f64 = 10.0;

/// The bottleneck is no *next* limit if it reaches its requirement within this multiple of the throughput.
const REACHED_FACTOR_MAX: f64 = 1.05;

/// Two runs show a trend if their throughputs differ by at least this factor.
const TREND_FACTOR_MIN: f64 = 1.5;

/// The demand per task grows with the load if it rises by more than this factor between two runs.
const GROWTH_FACTOR_MIN: f64 = 1.15;

/// The demand on a store is logarithmic if a doubling of the throughput adds at most this fraction.
const INDEX_RISE_MAX: f64 = 0.15;

/// A resource whose number grows with the agents is a limit if its utilization grows at least with this power of the throughput.
const GROWTH_EXPONENT_MIN: f64 = 0.75;

/// The projections from the runs at one load.
#[derive(Clone, Debug, Default)]
pub struct Outlook {
    /// The completed tasks per second at the load that the answer is about.
    pub throughput_hz: f64,
    /// The keys that cause the CPU time of the bottleneck, each with its fraction, the largest first.
    pub cpu_fractions: Vec<(String, f64)>,
    /// Set if more agents complete hardly more work, although no resource is saturated.
    pub plateau: Option<Plateau>,
    simulated_hz: f64,
    /// The simulated agents, if the throughput is proportional to their number.
    agent_count: Option<f64>,
    resources: Vec<Projected>,
    /// The core-seconds per task of each resource without a limit.
    unlimited: Vec<(Unlimited, f64)>,
}

/// A limited resource at the simulated load.
#[derive(Clone, Debug)]
struct Projected {
    resource: ResourceLoad,
    /// The utilization that the requirements allow.
    level: f64,
    /// Whether its capacity grows with the agents, as that of their inboxes does.
    grows_with_agents: bool,
    trend: Trend,
}

/// How the demand per task rises with the throughput. Each number is its relative rise when the throughput doubles.
#[derive(Clone, Copy, Debug)]
enum Trend {
    Constant,
    /// As the search of an index does with the outcomes that it holds.
    Logarithmic(f64),
    Linear(f64),
}

/// A resource that the load will bring to its requirement.
#[derive(Clone, Debug)]
pub struct NextLimit {
    /// The resource, with its simulated utilization.
    pub resource: ResourceLoad,
    /// The projected tasks per second at which it gets there.
    pub throughput_hz: f64,
    /// The projected number of agents, if the runs can tell.
    pub agent_count: Option<f64>,
}

/// A resource whose cores the scenario does not limit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unlimited {
    /// A database without `[topology.database]`.
    Database,
    /// The CPU of the agents without `[hosts]`.
    Agents,
    /// A local model without a `concurrency`.
    LocalModel,
}

impl Outlook {
    /// Returns `None` if no work completes.
    pub(crate) fn of(sample: Sample<'_>, queues: &[QueueLoad]) -> Option<Outlook> {
        let simulated_hz = mean(sample.runs, |run| run.summary.figures.value(MetricKey::Throughput))
            .filter(|hz| *hz > 0.0)?;
        let bottleneck = QueueLoad::fullest(queues).map(|queue| &queue.resource);
        let is_saturated =
            bottleneck.is_some_and(|resource| resource.busy_ratio >= ResourceLoad::SATURATION_MIN);
        let is_at_provider = bottleneck.is_some_and(|resource| resource.kind >= ResourceKind::ProviderCalls);
        // Work holds agents and pools while it waits for a saturated resource, so only their own demand can be projected.
        // That of agents excludes only the waits for a provider.
        let demand = |queue: &QueueLoad| {
            let resource = queue.resource.clone();
            if !is_saturated || !matches!(resource.kind, ResourceKind::Agents | ResourceKind::Held) {
                return Some(resource);
            }
            let fraction = queue.own_fraction.filter(|_| is_at_provider || resource.is_admission())?;
            Some(ResourceLoad { busy_ratio: fraction * resource.busy_ratio.min(1.0), ..resource })
        };
        // The replicas of a self-hosted model slow down as they fill, so their load is not proportional.
        // Neither is the load in the worst period of a fault, which the mean throughput does not reflect, nor
        // one with a CPU time that was measured by load.
        let is_projected = |resource: &ResourceLoad| {
            sample.scenario.faults.is_empty()
                && resource.is_limit()
                && resource.busy_ratio > 0.0
                && resource.hosting_server().is_none()
                && sample
                    .scenario
                    .curves_at(&sample.scenario.topologies[sample.topology], resource)
                    .is_empty()
        };
        let project = |resource: ResourceLoad| Projected {
            // Equal databases differ only by chance.
            resource: match resource.is_database() {
                true => ResourceLoad { instance: None, ..resource.clone() },
                false => resource.clone(),
            },
            level: allowed_utilization(sample.scenario, &resource),
            grows_with_agents: grows_with_agents(sample, &resource),
            trend: Trend::Constant,
        };
        // With reuse, an agent gets faster as the swarm grows.
        let is_proportional =
            sample.scenario.grows_with_agents() && sample.scenario.knowledge.is_none() && !is_saturated;
        let mut outlook = Outlook {
            throughput_hz: simulated_hz,
            cpu_fractions: bottleneck.map_or_else(Vec::new, |resource| cpu_fractions(sample, resource)),
            plateau: None,
            simulated_hz,
            agent_count: is_proportional.then_some(sample.agent_count.into()),
            resources: queues.iter().filter_map(demand).filter(is_projected).map(project).collect(),
            unlimited: unlimited(sample),
        };
        if let Some(reached) = bottleneck
            .filter(|one| one.busy_ratio * REACHED_FACTOR_MAX >= allowed_utilization(sample.scenario, one))
        {
            outlook.set_reached(reached);
        }
        Some(outlook)
    }

    /// The outlook of a caller that has projected the `limits` itself, at `throughput_hz`.
    #[must_use]
    pub fn with_limits(
        self,
        throughput_hz: f64,
        limits: impl Iterator<Item = (ResourceLoad, f64)>,
    ) -> Outlook {
        let project = |(resource, limit_hz): (ResourceLoad, f64)| Projected {
            level: resource.busy_ratio * limit_hz / self.simulated_hz,
            resource,
            grows_with_agents: false,
            trend: Trend::Constant,
        };
        Outlook { throughput_hz, resources: limits.map(project).collect(), ..self }
    }

    /// Removes `resource` from the next limits, because the answer names it as the bottleneck.
    pub(crate) fn set_reached(&mut self, resource: &ResourceLoad) {
        self.resources.retain(|one| one.resource.id != resource.id);
    }

    /// Lets each demand per task follow its trend since the runs of a `lighter` load, if it rises.
    pub(crate) fn follow_trend(&mut self, lighter: &Outlook) {
        let factor = self.simulated_hz / lighter.simulated_hz;
        if factor < TREND_FACTOR_MIN {
            return;
        }
        for one in &mut self.resources {
            let earlier = lighter.resources.iter().find(|other| other.resource.id == one.resource.id);
            let Some(earlier) = earlier else { continue };
            let utilization_factor = one.resource.busy_ratio / earlier.resource.busy_ratio;
            one.grows_with_agents &= utilization_factor < libm::pow(factor, GROWTH_EXPONENT_MIN);
            let rise_ratio = 1.0 - factor / utilization_factor;
            let is_index = one.resource.kind == ResourceKind::Store && !one.resource.is_database();
            let per_doubling_ratio = rise_ratio / libm::log2(factor);
            if is_index && (0.0..=INDEX_RISE_MAX).contains(&per_doubling_ratio) {
                one.trend = Trend::Logarithmic(per_doubling_ratio);
            } else if utilization_factor > GROWTH_FACTOR_MIN * factor {
                one.trend = Trend::Linear(rise_ratio / (1.0 - 1.0 / factor));
            }
        }
    }

    /// The limits other than the one that is reached, the nearest first. A plateau leaves them without a basis.
    pub fn next_limits(&self) -> Vec<NextLimit> {
        let limit = |one: &Projected| {
            let factor = one.factor();
            NextLimit {
                resource: one.resource.clone(),
                throughput_hz: factor * self.simulated_hz,
                agent_count: self
                    .agent_count
                    .filter(|_| factor <= AGENTS_FACTOR_MAX)
                    .map(|count| factor * count),
            }
        };
        let mut all: Vec<NextLimit> = self
            .resources
            .iter()
            .filter(|one| !one.grows_with_agents && self.plateau.is_none())
            .map(limit)
            .collect();
        all.sort_by(|one, other| one.throughput_hz.total_cmp(&other.throughput_hz));
        all
    }

    /// The cores that each resource without a limit keeps busy.
    pub fn needs(&self) -> impl Iterator<Item = (Unlimited, f64)> {
        self.unlimited.iter().map(|(resource, cpu_s)| (*resource, cpu_s * self.throughput_hz))
    }
}

impl Projected {
    /// The multiple `f` of the throughput at which the utilization reaches its level.
    fn factor(&self) -> f64 {
        let proportional = self.level / self.resource.busy_ratio;
        match self.trend {
            Trend::Constant => proportional,
            // Iterates f × (1 + rise × log₂ f) = proportional, which converges quickly.
            Trend::Logarithmic(rise) => (0..8)
                .fold(proportional, |factor, _| proportional / (1.0 + rise * libm::log2(factor.max(1.0)))),
            // Solves f × (1 + rise × (f − 1)) = proportional.
            Trend::Linear(rise) => {
                2.0 * proportional
                    / (1.0 - rise + ((1.0 - rise) * (1.0 - rise) + 4.0 * rise * proportional).sqrt())
            }
        }
    }
}

impl Unlimited {
    /// The name in JSON.
    pub fn name(self) -> &'static str {
        match self {
            Unlimited::Database => "database",
            Unlimited::Agents => "agents",
            Unlimited::LocalModel => "local model",
        }
    }

    /// The key that limits it.
    pub fn key(self) -> &'static str {
        match self {
            Unlimited::Database => "topology.database.cores",
            Unlimited::Agents => "hosts.cores",
            Unlimited::LocalModel => "provider.concurrency",
        }
    }
}

fn mean(runs: &[RunResult], value: impl Fn(&RunResult) -> Option<f64>) -> Option<f64> {
    Some(runs.iter().map(value).sum::<Option<f64>>()? / runs.len() as f64)
}

/// The lowest requirement on the utilization of `resource`, or else its saturation.
pub fn allowed_utilization(scenario: &Model, resource: &ResourceLoad) -> f64 {
    let upper = scenario
        .ceiling
        .limits
        .iter()
        .filter(|limit| limit.limited.is_busy_share() && limit.relation.is_upper());
    let own = upper.filter(|limit| limit.figure().is_some_and(|metric| covers(metric, resource)));
    own.map(|limit| limit.level).fold(1.0, f64::min)
}

/// Whether more agents bring more of `resource` along with their load.
fn grows_with_agents(sample: Sample<'_>, resource: &ResourceLoad) -> bool {
    let (scenario, topology) = (sample.scenario, &sample.scenario.topologies[sample.topology]);
    let hosts_grow = scenario.behavior.hosts.is_some_and(|hosts| hosts.agents_each.is_some());
    let coordinator_count =
        |factor: u32| topology.coordination.coordinator_count(sample.agent_count.saturating_mul(factor));
    scenario.grows_with_agents()
        && match resource.kind {
            ResourceKind::Inbox => hosts_grow || !resource.is_host(),
            ResourceKind::Agents => {
                resource.is_of_agents() && !matches!(scenario.workload.arrivals, ArrivalPlan::Closed { .. })
            }
            ResourceKind::Coordinator => coordinator_count(AGENTS_FACTOR_MAX as u32) > coordinator_count(1),
            _ => {
                resource.is_database()
                    && hosts_grow
                    && scenario.database_of(topology).is_some_and(|one| one.count.is_none())
            }
        }
}

fn unlimited(sample: Sample<'_>) -> Vec<(Unlimited, f64)> {
    let scenario = sample.scenario;
    let models = scenario.behavior.models.as_ref().or(scenario.step_model.as_ref());
    let has_call_limit =
        models.is_some_and(|models| models.servers.iter().any(|server| server.concurrency.is_some()));
    let all: [(Unlimited, &[Payer], bool); 3] = [
        (
            Unlimited::Database,
            &[Payer::Database],
            scenario.database_of(&scenario.topologies[sample.topology]).is_some(),
        ),
        (Unlimited::Agents, &Payer::OF_AGENTS, scenario.behavior.hosts.is_some()),
        (Unlimited::LocalModel, &[Payer::LocalModel], has_call_limit),
    ];
    let demand = |(resource, payers, is_limited): (Unlimited, &[Payer], bool)| {
        let cpu_s = mean(sample.runs, |run| Some(run.summary.figures.cpu().cpu_s(payers)))?;
        (!is_limited && cpu_s > 0.0).then_some((resource, cpu_s))
    };
    all.into_iter().filter_map(demand).collect()
}

/// The keys that cause the CPU time of `bottleneck`, with their fractions. It is empty if that is no CPU.
pub(crate) fn cpu_fractions(sample: Sample<'_>, bottleneck: &ResourceLoad) -> Vec<(String, f64)> {
    let scenario = sample.scenario;
    let runs_servers = scenario.behavior.hosts.is_some_and(|hosts| hosts.runs_servers);
    let database = scenario.database_of(&scenario.topologies[sample.topology]);
    let is_on_hosts = |payer| match payer {
        Payer::Inboxes | Payer::Bodies => true,
        Payer::Coordinators | Payer::Stores => runs_servers,
        Payer::Database => database.is_some_and(|database| runs_servers || database.count.is_none()),
        Payer::LocalModel => false,
    };
    let pays =
        |payer| if bottleneck.is_host() { is_on_hosts(payer) } else { Payer::of(bottleneck) == Some(payer) };
    let mut cpu_fractions: Vec<(String, f64)> = Vec::new();
    for demand in
        sample.runs.iter().flat_map(|run| &run.summary.figures.cpu().demands).filter(|one| pays(one.payer))
    {
        match cpu_fractions.iter_mut().find(|(key, _)| *key == demand.key) {
            Some((_, cpu_s)) => *cpu_s += demand.cpu_s,
            None => cpu_fractions.push((demand.key.clone(), demand.cpu_s)),
        }
    }
    let total_s: f64 = cpu_fractions.iter().map(|(_, cpu_s)| cpu_s).sum();
    cpu_fractions.iter_mut().for_each(|(_, cpu_s)| *cpu_s /= total_s);
    cpu_fractions.sort_by(|one, other| other.1.total_cmp(&one.1));
    cpu_fractions
}
