//! Scenario: what is to be simulated, valid by construction.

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

/// A question that can be simulated: a value of this type has passed every check.
#[derive(Clone, Debug)]
pub struct Scenario {
    /// What its results are called.
    pub name: String,
    /// The question that it answers, in one line.
    pub question: String,
    /// From which every random number follows.
    pub seed: u64,
    /// Independent runs of each cell.
    pub replicate_count: u32,
    /// Sizes of the swarm, ascending.
    pub agent_counts: Vec<u32>,
    /// How long a run is.
    pub horizon: Horizon,
    /// When a run is given up.
    pub budget: Budget,
    /// What messages and steps cost.
    pub costs: Costs,
    /// CPU of the cluster per second of a mind: 0 for a hosted model, 1 for a local one.
    pub mind_cpu_ratio: f64,
    /// Classes of agents; none means that all are alike.
    pub classes: Vec<AgentClass>,
    /// What agents do; one or more.
    pub roles: Vec<Role>,
    /// The work.
    pub workload: WorkloadPlan,
    /// How agents deal with outcomes; `None` where tasks have no problems.
    pub knowledge: Option<KnowledgeLaw>,
    /// The model service that all minds call, if its limits matter.
    pub provider: Option<ProviderLaw>,
    /// What fails, and when.
    pub faults: Vec<FaultLaw>,
    /// Whether it is the [steady load](Scenario::as_searched) of one with faults. Then single outages, too, take from the
    /// capacity of resources, and no run is repeated without faults for its availability.
    pub is_steady_load: bool,
    /// What the largest swarm is held to.
    pub ceiling: CeilingQuestion,
    /// What is compared.
    pub topologies: Vec<Topology>,
}

/// One coordination plane, one learning plane, one transport, with a name.
#[derive(Clone, Debug)]
pub struct Topology {
    /// What it is called.
    pub name: String,
    /// Who coordinates.
    pub coordination: CoordinationPlane,
    /// Which agent of its role a step is given to.
    pub assignment: Assignment,
    /// How a step comes to know of those before it; `None`: it does, at no cost.
    pub context_flow: Option<ContextFlow>,
    /// How agents learn from each other.
    pub learning: LearningPlane,
    /// What a message costs on the wire.
    pub transport: Transport,
}

/// How long a run is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Horizon {
    /// From the start to the end of the measuring; `None`: as long as the trace.
    pub duration: Option<SimDuration>,
    /// What is cut at the beginning; `None`: found by MSER-5.
    pub warm_up: Option<SimDuration>,
    /// How long the workflows of the window are followed behind it; `None`: as long as the window.
    pub drain: Option<SimDuration>,
}

/// Up to when a run may go on that lasts until all is done: a hundred years.
const LONGEST: SimDuration = SimDuration::from_ns(100 * 365 * 86_400 * 1_000_000_000);

impl Scenario {
    /// Whether a run lasts until all is done that waited at its beginning. How long that takes, it shows itself.
    pub fn lasts_until_done(&self) -> bool {
        self.horizon.duration.is_none() && !matches!(self.workload.arrivals, ArrivalPlan::Trace(_))
    }

    /// When the measuring ends, in a swarm of `agent_count`.
    pub fn closes_at(&self, agent_count: u32) -> SimTime {
        let duration = self.horizon.duration.unwrap_or_else(|| match &self.workload.arrivals {
            ArrivalPlan::Trace(trace) => trace.period.scaled(1.0 / trace.speedup(agent_count)),
            _ => LONGEST,
        });
        SimTime::ZERO + duration
    }

    /// Whether the load is even and all work is done once, as the closed forms of queueing theory assume.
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

    /// Whether a run can hold a swarm of `agent_count`, its clients too, and its trace, which a larger swarm may
    /// replay faster, outlasts the warm-up.
    pub fn can_hold(&self, agent_count: u32) -> bool {
        let client_count = self.workload.arrivals.client_count(agent_count).max(agent_count.into());
        let length = self.closes_at(agent_count) - SimTime::ZERO;
        client_count <= u64::from(AGENT_COUNT_MAX)
            && Role::are_filled(&self.roles, agent_count)
            && self.horizon.warm_up.is_none_or(|warm_up| warm_up < length)
    }

    /// The smallest swarm in which every role has an agent.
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

    /// Whether more agents bring more work: clients do, and a rate for each agent; a rate of the whole does not.
    pub fn grows_with_agents(&self) -> bool {
        match &self.workload.arrivals {
            ArrivalPlan::Closed { .. } => true,
            ArrivalPlan::Open { rate, .. } => rate.hz(2) > rate.hz(1),
            ArrivalPlan::Bursts { .. } => false,
            ArrivalPlan::Trace(trace) => trace.speedup(2) > trace.speedup(1),
        }
    }

    /// What is measured in a swarm of `agent_count` after a warm-up until `opens_at`, and until when
    /// its workflows are followed.
    pub fn window(&self, agent_count: u32, opens_at: SimTime) -> (Window, SimTime) {
        let closes_at = self.closes_at(agent_count);
        let window = Window::new(opens_at, closes_at);
        (window, closes_at + self.horizon.drain.unwrap_or(window.length()))
    }
}
