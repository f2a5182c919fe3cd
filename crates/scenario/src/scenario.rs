//! The validated scenario, its topologies, and the timing of its runs.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::stations::Window;
use ceiling_model::coordination::CoordinationPlane;
use ceiling_model::internal::{Configuration, Feature, Features};
use ceiling_model::learning::LearningPlane;
use ceiling_model::swarm::{
    AgentClass, Assignment, Budget, ContextFlow, Costs, FaultLaw, KnowledgeLaw, ProviderLaw, Role, Transport,
};
use ceiling_model::workload::{ArrivalPlan, WorkloadPlan};

use super::file::ceiling::AGENT_COUNT_MAX;
use super::released::CeilingQuestion;

/// A validated scenario, ready to simulate.
#[derive(Clone, Debug)]
pub struct Scenario {
    /// The name of the scenario and of its results.
    pub name: String,
    /// A one-line description of the question that the scenario answers.
    pub question: String,
    /// The seed for all random draws.
    pub seed: u64,
    /// The number of independent runs of each cell.
    pub replicate_count: u32,
    /// The agent counts to simulate, in ascending order.
    pub agent_counts: Vec<u32>,
    /// The duration, warm-up and drain time of a run.
    pub horizon: Horizon,
    /// The limits at which a run is stopped as unstable.
    pub budget: Budget,
    /// The CPU costs of messages and steps.
    pub costs: Costs,
    /// The CPU seconds that the cluster spends per second of a model call: 0 for a hosted model, 1 for a local one.
    pub mind_cpu_ratio: f64,
    /// The classes of agents. If empty, all agents have the same speed.
    pub classes: Vec<AgentClass>,
    /// The roles. There is at least one.
    pub roles: Vec<Role>,
    /// The workload.
    pub workload: WorkloadPlan,
    /// How agents store and reuse outcomes. `None` if tasks have no problems.
    pub knowledge: Option<KnowledgeLaw>,
    /// The model provider. `None` if every call is served immediately.
    pub provider: Option<ProviderLaw>,
    /// The faults to inject.
    pub faults: Vec<FaultLaw>,
    /// Whether this is the [steady-load version](Scenario::as_searched) of a scenario with faults. If so, one-time
    /// outages also reduce the capacity of resources, and runs are not repeated without faults to measure availability.
    pub is_steady_load: bool,
    /// The limits that define the ceiling, and the settings of the search.
    pub ceiling: CeilingQuestion,
    /// The topologies to compare.
    pub topologies: Vec<Topology>,
}

/// A named combination of a coordination strategy, a learning strategy and a network.
#[derive(Clone, Debug)]
pub struct Topology {
    /// The name shown in tables and charts.
    pub name: String,
    /// The coordination strategy.
    pub coordination: CoordinationPlane,
    /// How a step is assigned to one of the agents in its role.
    pub assignment: Assignment,
    /// How a step gets the context of earlier steps. `None` means that it gets the context at no cost.
    pub context_flow: Option<ContextFlow>,
    /// The learning strategy.
    pub learning: LearningPlane,
    /// The network's latency, bandwidth, message loss and retries.
    pub transport: Transport,
}

/// The duration, warm-up and drain time of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Horizon {
    /// The time from the start to the end of measurement. `None` means the length of the trace, or until the backlog is
    /// done.
    pub duration: Option<SimDuration>,
    /// The initial time that is excluded from measurement. `None` means that MSER-5 detects it.
    pub warm_up: Option<SimDuration>,
    /// How long the run continues after the window so that its workflows can finish. `None` means the length of the
    /// window.
    pub drain: Option<SimDuration>,
}

/// The time limit of a run that lasts until its backlog is done: 100 years.
const DURATION_MAX: SimDuration = SimDuration::from_ns(100 * 365 * 86_400 * 1_000_000_000);

impl Scenario {
    /// Returns `true` if a run has no fixed length and lasts until its backlog is done.
    pub fn lasts_until_done(&self) -> bool {
        self.horizon.duration.is_none() && !matches!(self.workload.arrivals, ArrivalPlan::Trace(_))
    }

    /// Returns the end of the measurement window for `agent_count` agents.
    pub fn closes_at(&self, agent_count: u32) -> SimTime {
        let duration = self.horizon.duration.unwrap_or_else(|| match &self.workload.arrivals {
            ArrivalPlan::Trace(trace) => trace.period.scaled(1.0 / trace.speedup(agent_count)),
            _ => DURATION_MAX,
        });
        SimTime::ZERO + duration
    }

    /// Returns `true` if the load is constant and all work runs exactly once, as closed-form queueing results assume.
    pub fn is_undisturbed(&self) -> bool {
        self.features().are_undisturbed()
    }

    /// The optional parts of the model that the scenario uses.
    #[doc(hidden)]
    pub fn features(&self) -> Features {
        let workload = &self.workload;
        Features::of(Configuration {
            blueprint: &workload.blueprint,
            gates: &workload.gates,
            kind_count: workload.kinds.0.len(),
            held: &workload.held,
            records: &workload.records,
            knowledge: self.knowledge.as_ref(),
            provider: self.provider.as_ref(),
            faults: &self.faults,
        })
        .with(Feature::Backlog, workload.backlog.is_some())
        .with(Feature::Phases, !workload.phases.is_empty())
        .with(Feature::History, workload.history.is_some())
    }

    /// Returns `true` if the scenario can run with `agent_count` agents: the agents and clients are within the maximum,
    /// every role has an agent, and the run outlasts the warm-up. More agents can replay a trace faster and so shorten
    /// the run.
    pub fn can_hold(&self, agent_count: u32) -> bool {
        let client_count = self.workload.arrivals.client_count(agent_count).max(agent_count.into());
        let length = self.closes_at(agent_count) - SimTime::ZERO;
        client_count <= u64::from(AGENT_COUNT_MAX)
            && Role::are_filled(&self.roles, agent_count)
            && self.horizon.warm_up.is_none_or(|warm_up| warm_up < length)
    }

    /// Returns the smallest agent count at which every role has an agent.
    pub fn agent_count_min(&self) -> u32 {
        let mut above = 1;
        while !Role::are_filled(&self.roles, above) && above < AGENT_COUNT_MAX {
            above = above.saturating_mul(2).min(AGENT_COUNT_MAX);
        }
        let mut below = above / 2;
        while above - below > 1 {
            let middle = below.midpoint(above);
            *(if Role::are_filled(&self.roles, middle) { &mut above } else { &mut below }) = middle;
        }
        above
    }

    /// Returns `true` if the load grows with the agent count, as it does with closed-loop clients or a rate per agent.
    pub fn grows_with_agents(&self) -> bool {
        match &self.workload.arrivals {
            ArrivalPlan::Closed { .. } => true,
            ArrivalPlan::Open { rate, .. } => rate.hz(2) > rate.hz(1),
            ArrivalPlan::Bursts { .. } => false,
            ArrivalPlan::Trace(trace) => trace.speedup(2) > trace.speedup(1),
        }
    }

    /// Returns the measurement window for `agent_count` agents, which opens at `opens_at`, and the time at which the
    /// drain ends.
    pub fn window(&self, agent_count: u32, opens_at: SimTime) -> (Window, SimTime) {
        let closes_at = self.closes_at(agent_count);
        let window = Window::new(opens_at, closes_at);
        (window, closes_at + self.horizon.drain.unwrap_or(window.length()))
    }
}
