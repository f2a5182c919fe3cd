//! Fault law: what fails, how, and when.

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::Sampler;

/// A fault as a scenario sets it up.
#[derive(Clone, Debug)]
pub struct FaultLaw {
    /// What it hits.
    pub target: FaultTarget,
    /// What it does.
    pub effect: FaultEffect,
    /// When it begins and ends.
    pub schedule: FaultSchedule,
}

/// What a fault hits.
#[derive(Clone, Debug, PartialEq)]
pub enum FaultTarget {
    /// A coordinator, by its name in tables (`hub`, `shard 2`), or the first of a name, or of all.
    Coordinator(Option<String>),
    /// The first store of the learning plane.
    Store,
    /// The provider of the model.
    Provider,
    /// The people at a gate, by its place.
    Gate(u32),
    /// One agent, by its number.
    Agent(u32),
    /// A share of the agents, spread evenly over their numbers.
    Agents(f64),
    /// Every message on its way.
    Wire,
}

/// What a fault does as long as it lasts.
#[derive(Clone, Debug)]
pub enum FaultEffect {
    /// Nothing is served.
    Crash {
        /// Whether all jobs wait and go on behind it, with nothing lost.
        keeps_work: bool,
    },
    /// Everything takes 1 ÷ this as long.
    Slow(f64),
    /// A share of the provider's calls fails.
    FailingCalls(f64),
    /// A share of the provider's calls is never answered.
    HangingCalls(f64),
    /// A share of the messages is lost.
    Loss(f64),
    /// The agents that are hit, and all others, cannot reach each other.
    Cut,
    /// What the agent sends has another form from now on: whoever gets it has to be changed first, which takes so long.
    NewForm(Sampler),
}

impl FaultEffect {
    /// Whether what it hits does no work for others at all.
    pub fn is_outage(&self) -> bool {
        matches!(self, FaultEffect::Crash { .. } | FaultEffect::Cut)
    }
}

/// When a fault begins and ends.
#[derive(Clone, Debug)]
pub enum FaultSchedule {
    /// Once, at an instant; `None` lasts to the end of the run.
    Once {
        /// From the start of the run.
        at: SimDuration,
        /// How long it lasts.
        lasts: Option<Sampler>,
    },
    /// Again and again; each agent for itself.
    Repeated {
        /// From the end of one to the beginning of the next.
        between: Sampler,
        /// How long each lasts.
        lasts: Sampler,
    },
}
