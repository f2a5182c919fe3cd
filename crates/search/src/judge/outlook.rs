//! What the ledger of one load says beyond its verdict: the rate, the next limits, the needs and the causes of the CPU time.
//!
//! The [curve](DemandCurve) of each resource gives the throughput at which it reaches its requirement, without a further run.

use ceiling_core::metrics::{MetricKey, Payer, ResourceId, ResourceKind, ResourceLoad, StatedLoad};
use ceiling_experiment::analysis::DemandCurve;
use ceiling_experiment::analysis::utilization::{CONGESTED_RATIO, SATURATED_RATIO};
use ceiling_experiment::run::{QueueLoad, RunResult, covers};
use ceiling_model::swarm::Headcount;
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::Scenario;

use super::bottleneck::is_held;
use super::measured::Measured;
use super::{Plateau, Sample, Trend, Usage};

/// A projection gives no agent count beyond this multiple of the simulated one.
const AGENTS_FACTOR_MAX: f64 = 10.0;

/// The bottleneck is no *next* limit if it reaches its requirement within this multiple of the throughput.
const REACHED_FACTOR_MAX: f64 = 1.05;

/// Runs have come close to a limit that they project within this factor of their own throughput.
const NEAR_FACTOR: f64 = 1.12;

/// If a full server adds more than this fraction to a call, calls take over a tenth longer there than at 80 % utilization.
const SLOWDOWN_RATIO_MAX: f64 = 0.5;

/// The projections from the runs at one load.
#[derive(Clone, Debug, Default)]
pub struct Outlook {
    /// The completed tasks per second at the load that the answer is about.
    pub throughput_hz: f64,
    /// The keys that cause the CPU time of the bottleneck, each with its fraction, the largest first.
    pub cpu_fractions: Vec<(String, f64)>,
    /// Set if more agents complete hardly more work, although no resource is saturated.
    pub plateau: Option<Plateau>,
    /// The next limits, if runs without the bottleneck have looked for them.
    pub simulated_limits: Option<Vec<NextLimit>>,
    /// Whether the bottleneck is a limit on the calls at once, and each further call slows the others down markedly.
    pub(crate) has_slowing_calls: bool,
    /// Set while no lighter load has shown how posts to all agents raise the work for a task. That work is then taken to be
    /// proportional to the agents, which gives limits with these grounds.
    without_trend: Option<Grounds>,
    /// The rate that the file states for each task that the runs complete, if phases multiply a fixed rate. The runs go through
    /// all phases, or stay at the peak.
    stated_ratio: Option<f64>,
    /// The utilizations at the simulated throughput.
    usage: Usage,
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
    /// How its limit is known.
    grounds: Grounds,
    /// Its utilization over the throughput.
    curve: DemandCurve,
}

/// A resource that the load will bring to its requirement.
#[derive(Clone, Debug)]
pub struct NextLimit {
    /// The resource, with its simulated utilization.
    pub resource: ResourceLoad,
    /// The projected tasks per second at which it gets there.
    pub throughput_hz: f64,
    /// Whether that is the rate of the file, which its phases multiply.
    pub is_before_phases: bool,
    /// The projected number of agents, if the runs can tell.
    pub agent_count: Option<f64>,
    /// How these numbers are known.
    pub grounds: Grounds,
}

/// How the load at a next limit is known.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Grounds {
    /// Runs without the bottleneck came close to it.
    Simulated,
    /// The runs of the answer itself came close to it, but with the bottleneck.
    Approached,
    /// It follows from the demand per task at a lighter load.
    Projected,
    /// That demand may fall, so the limit may come later.
    LowerBound,
}

impl Grounds {
    /// The name in JSON.
    pub fn name(self) -> &'static str {
        match self {
            Grounds::Simulated | Grounds::Approached => "simulated",
            Grounds::Projected => "projected",
            Grounds::LowerBound => "lower_bound",
        }
    }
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
        let mut outlook = Outlook::with_bottleneck(sample, queues)?;
        let bottleneck = QueueLoad::fullest(queues).map(|queue| &queue.resource);
        if let Some(reached) = bottleneck
            .filter(|one| one.utilization * REACHED_FACTOR_MAX >= allowed_utilization(sample.scenario, one))
        {
            outlook.set_reached(reached);
        }
        Some(outlook)
    }

    /// Like `of`, but the bottleneck is among the next limits even if it has reached its requirement.
    pub fn with_bottleneck(sample: Sample<'_>, queues: &[QueueLoad]) -> Option<Outlook> {
        let simulated_hz = mean(sample.runs, |run| run.judged().figures.value(MetricKey::Throughput))
            .filter(|hz| *hz > 0.0)?;
        let bottleneck = QueueLoad::fullest(queues).map(|queue| &queue.resource);
        let is_congested = bottleneck.is_some_and(|resource| resource.utilization >= CONGESTED_RATIO);
        let usage = Usage::beyond_bottleneck(simulated_hz, sample, queues);
        // With reuse, an agent gets faster as the swarm grows.
        let is_proportional =
            has_rate_of_agents(sample.scenario) && sample.scenario.knowledge.is_none() && !is_congested;
        Some(Outlook {
            throughput_hz: simulated_hz,
            cpu_fractions: bottleneck.map_or_else(Vec::new, |resource| cpu_fractions(sample, resource)),
            plateau: None,
            simulated_limits: None,
            has_slowing_calls: has_strong_slowdown(sample.scenario)
                && bottleneck.is_some_and(|one| one.kind == ResourceKind::ProviderCalls),
            without_trend: grounds_without_trend(sample),
            stated_ratio: stated_ratio(sample, simulated_hz),
            agent_count: is_proportional.then_some(sample.agent_count.into()),
            resources: usage
                .resources
                .iter()
                .map(|resource| Projected::of(sample, &usage, resource))
                .collect(),
            usage,
            unlimited: unlimited(sample),
        })
    }

    /// The completed tasks per second in the runs behind the projections.
    pub fn simulated_hz(&self) -> f64 {
        self.usage.load
    }

    /// Takes the needs from the runs at the load that the answer is about, which complete `throughput_hz` there.
    pub fn take_needs(&mut self, measured: &Outlook, throughput_hz: f64) {
        let factor = throughput_hz / self.throughput_hz;
        self.unlimited = measured.unlimited.iter().map(|(one, cpu_s)| (*one, factor * cpu_s)).collect();
    }

    /// Removes `resource` from the next limits, because the answer names it as the bottleneck.
    pub fn set_reached(&mut self, resource: &ResourceLoad) {
        self.exclude(|one| one.id == resource.id);
    }

    /// Removes the agents from the next limits, if the question is how many a fixed load needs. A role with a fixed count stays.
    pub(crate) fn exclude_needed_agents(&mut self, scenario: &Scenario) {
        let is_fixed = |index: usize| matches!(scenario.roles[index].headcount, Headcount::Fixed(_));
        if !scenario.grows_with_agents() {
            self.exclude(|one| one.is_of_agents() && !scenario.role_index(&one.id).is_some_and(is_fixed));
        }
    }

    /// Removes the selected resources from the next limits.
    pub fn exclude(&mut self, is_excluded: impl Fn(&ResourceLoad) -> bool) {
        self.resources.retain(|one| !is_excluded(&one.resource));
    }

    /// Takes the curves of the limits that the runs of an `other` load have approached.
    pub(crate) fn adopt_approached(&mut self, other: &Outlook) {
        for one in self.resources.iter_mut().filter(|one| one.grounds == Grounds::Projected) {
            let same = other.resources.iter().find(|same| same.resource.id == one.resource.id);
            if let Some(same) = same.filter(|same| same.grounds == Grounds::Approached) {
                one.curve = same.curve;
                one.grounds = same.grounds;
            }
        }
    }

    /// Lets each demand per task follow its `trend` since the runs of a `lighter` load.
    pub fn follow_trend(&mut self, lighter: &Outlook, trend: Trend) {
        self.without_trend.take_if(|_| self.usage.shows_trend_since(&lighter.usage));
        for one in &mut self.resources {
            one.grows_with_agents &= self.usage.is_spread(&one.resource, &lighter.usage) != Some(false);
            one.curve = self.usage.curve(&one.resource, &lighter.usage, trend);
        }
    }

    /// A lower bound must also hold if the demand per task stops falling, so it takes that demand as it was last measured.
    pub fn without_falling_bounds(&self) -> Outlook {
        let mut outlook = self.clone();
        for one in outlook.resources.iter_mut().filter(|one| one.grounds == Grounds::LowerBound) {
            let constant = self.usage.proportional(&one.resource);
            if constant.reaches(one.level) < one.curve.reaches(one.level) {
                one.curve = constant;
            }
        }
        outlook
    }

    /// The limits other than the one that is reached, the nearest first. A plateau leaves them without a basis.
    pub fn next_limits(&self) -> Vec<NextLimit> {
        if let Some(simulated) = self.simulated_limits.as_ref().filter(|_| self.plateau.is_none()) {
            return simulated.clone();
        }
        let limiting = self.resources.iter().filter(|one| !one.grows_with_agents && self.plateau.is_none());
        let mut all: Vec<NextLimit> = limiting.filter_map(|one| self.limit_of(one)).collect();
        all.sort_by(|one, other| one.throughput_hz.total_cmp(&other.throughput_hz));
        all
    }

    /// One of those in the unit of the verdict: with a fixed rate and phases, that is the rate of the file.
    pub(super) fn stated(&self, next: NextLimit) -> NextLimit {
        let throughput_hz = self.stated_hz(next.throughput_hz);
        NextLimit { throughput_hz, is_before_phases: self.stated_ratio.is_some(), ..next }
    }

    /// A throughput of the runs in that unit.
    pub fn stated_hz(&self, throughput_hz: f64) -> f64 {
        self.stated_ratio.unwrap_or(1.0) * throughput_hz
    }

    fn limit_of(&self, projected: &Projected) -> Option<NextLimit> {
        let throughput_hz = projected.curve.reaches(projected.level).filter(|hz| *hz > 0.0)?;
        let factor = throughput_hz / self.usage.load;
        let without_trend = self.without_trend.filter(|_| factor > 1.0);
        let factor = if without_trend.is_some() { factor.sqrt() } else { factor };
        Some(NextLimit {
            resource: projected.resource.clone(),
            throughput_hz: without_trend.map_or(throughput_hz, |_| factor * self.usage.load),
            is_before_phases: false,
            agent_count: self.agent_count.filter(|_| factor <= AGENTS_FACTOR_MAX).map(|count| factor * count),
            grounds: without_trend.unwrap_or(projected.grounds),
        })
    }

    /// The cores that each resource without a limit keeps busy.
    pub fn needs(&self) -> impl Iterator<Item = (Unlimited, f64)> {
        self.unlimited.iter().map(|(resource, cpu_s)| (*resource, cpu_s * self.throughput_hz))
    }
}

impl Projected {
    fn of(sample: Sample<'_>, usage: &Usage, resource: &ResourceLoad) -> Projected {
        let has_bottleneck = usage.resources.iter().any(|other| other.utilization > resource.utilization);
        let level = allowed_utilization(sample.scenario, resource);
        let grounds = match () {
            () if may_fall(sample.scenario, resource, has_bottleneck)
                || has_constant_part(sample, resource)
                || waits_for_lock(usage, resource) =>
            {
                Grounds::LowerBound
            }
            () if is_near(resource, level / resource.utilization) && !is_measured(sample, resource) => {
                Grounds::Approached
            }
            () => Grounds::Projected,
        };
        Projected {
            // Equal databases differ only by chance.
            resource: match resource.is_database() {
                true => ResourceLoad { instance: None, ..resource.clone() },
                false => resource.clone(),
            },
            level,
            grows_with_agents: grows_with_agents(sample, resource),
            grounds,
            curve: usage.proportional(resource),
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

/// Whether more agents send more requests. Posts to all agents add work even at a fixed rate.
pub fn has_rate_of_agents(scenario: &Scenario) -> bool {
    let arrivals = &scenario.workload.arrivals;
    let is_closed = matches!(arrivals, ArrivalPlan::Closed { .. });
    scenario.grows_with_agents() && (is_closed || arrivals.rate_hz(1) < arrivals.rate_hz(2))
}

/// Overloaded runs complete less than arrives, so their ratio comes from the mean load of the phases.
fn stated_ratio(sample: Sample<'_>, simulated_hz: f64) -> Option<f64> {
    let scenario = sample.scenario;
    let runs = Measured(sample.runs);
    let peak_load = scenario.peak_load().filter(|_| !has_rate_of_agents(scenario))?;
    let StatedLoad::Rate { peak_hz } = runs.load()? else { return None };
    if runs.is_healthy() {
        return Some(peak_hz / peak_load / simulated_hz);
    }
    let has_phases =
        runs.figures(None).flat_map(|run| &run.queues().periods).any(|(period, _)| period.phase.is_some());
    Some(scenario.workload.phases.peak_ratio().filter(|_| has_phases).unwrap_or(1.0) / peak_load)
}

/// The lowest requirement on the utilization of `resource`, or else its saturation.
pub fn allowed_utilization(scenario: &Scenario, resource: &ResourceLoad) -> f64 {
    let upper =
        scenario.ceiling.limits.iter().filter(|limit| limit.is_of_utilization() && limit.relation.is_upper());
    let own = upper.filter(|limit| limit.figure().is_some_and(|metric| covers(metric, resource)));
    own.map(|limit| limit.level).fold(1.0, f64::min)
}

/// Whether runs show the limit of `resource`, which they project at `factor` times their throughput.
pub fn is_near(resource: &ResourceLoad, factor: f64) -> bool {
    resource.utilization < SATURATED_RATIO && factor.max(1.0 / factor) <= NEAR_FACTOR
}

/// Whether the runs extrapolate a CPU time of `resource` that was measured by load.
pub fn is_measured(sample: Sample<'_>, resource: &ResourceLoad) -> bool {
    !sample.scenario.measured().curves_at(&sample.scenario.topologies[sample.topology], resource).is_empty()
}

fn has_strong_slowdown(scenario: &Scenario) -> bool {
    scenario.models.servers.iter().any(|server| {
        server
            .concurrency
            .is_some_and(|count| server.slowdown * (f64::from(count) - 1.0) > SLOWDOWN_RATIO_MAX)
    })
}

/// Posts to all agents at most square the load on a resource, unless their turns post again.
fn grounds_without_trend(Sample { scenario, agent_count, .. }: Sample<'_>) -> Option<Grounds> {
    let has_cascades = scenario.cascades().branching_factor(agent_count) > Some(0.0);
    (scenario.cascades().has_growing_posts() && has_rate_of_agents(scenario)).then_some(if has_cascades {
        Grounds::Projected
    } else {
        Grounds::LowerBound
    })
}

/// Work holds agents and units also while it waits for a fuller resource. Reuse spares more model calls as the load grows.
fn may_fall(scenario: &Scenario, resource: &ResourceLoad, has_bottleneck: bool) -> bool {
    is_held(resource) && has_bottleneck
        || scenario.knowledge.is_some() && resource.kind >= ResourceKind::ProviderCalls
}

/// A fixed number of agents polls as often at any load.
fn has_constant_part(sample: Sample<'_>, resource: &ResourceLoad) -> bool {
    resource.kind == ResourceKind::Coordinator
        && !sample.scenario.grows_with_agents()
        && sample.scenario.topologies[sample.topology].coordination.is_asked_by_idle_agents()
}

/// A core of a coordinator also counts as busy while it waits for the serial part.
fn waits_for_lock(usage: &Usage, resource: &ResourceLoad) -> bool {
    resource.kind == ResourceKind::Coordinator
        && usage
            .resources
            .iter()
            .any(|one| one.id == ResourceId::SerialPart && one.utilization > resource.utilization)
}

/// Whether more agents bring more of `resource` along with their load.
pub fn grows_with_agents(sample: Sample<'_>, resource: &ResourceLoad) -> bool {
    let (scenario, topology) = (sample.scenario, &sample.scenario.topologies[sample.topology]);
    let hosts_grow = scenario.hosts.is_some_and(|hosts| hosts.agents_each.is_some());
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
                    && topology.database().is_some_and(|one| one.count.is_none())
            }
        }
}

fn unlimited(sample: Sample<'_>) -> Vec<(Unlimited, f64)> {
    let scenario = sample.scenario;
    let models = scenario.called_models();
    let has_call_limit =
        models.is_some_and(|models| models.servers.iter().any(|server| server.concurrency.is_some()));
    let all: [(Unlimited, &[Payer], bool); 3] = [
        (Unlimited::Database, &[Payer::Database], scenario.topologies[sample.topology].database().is_some()),
        (Unlimited::Agents, &Payer::OF_AGENTS, scenario.hosts.is_some()),
        (Unlimited::LocalModel, &[Payer::LocalModel], has_call_limit),
    ];
    let demand = |(resource, payers, is_limited): (Unlimited, &[Payer], bool)| {
        let cpu_s = mean(sample.runs, |run| Some(run.judged().figures.cpu().cpu_s(payers)))?;
        (!is_limited && cpu_s > 0.0).then_some((resource, cpu_s))
    };
    all.into_iter().filter_map(demand).collect()
}

/// The keys that cause the CPU time of `bottleneck`, with their fractions. It is empty if that is no CPU.
pub fn cpu_fractions(sample: Sample<'_>, bottleneck: &ResourceLoad) -> Vec<(String, f64)> {
    let scenario = sample.scenario;
    let runs_servers = scenario.hosts.is_some_and(|hosts| hosts.runs_servers);
    let database = scenario.topologies[sample.topology].database();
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
        sample.runs.iter().flat_map(|run| &run.judged().figures.cpu().demands).filter(|one| pays(one.payer))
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
