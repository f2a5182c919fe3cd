//! What a built-in learning strategy states about itself, so that no other module has to single it out.
//!
//! Nothing here has a default. A new strategy does not compile until it has answered every question, and a new question
//! does not compile until every strategy has answered it.

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::ResourceKind;

use super::{LearningChoice, LearningParameters};
use crate::key_roles::KeyRoles;

/// Implemented by the parameters of each registered strategy.
pub(super) trait DescribedLearning: LearningParameters {
    /// What holds for any parameters.
    const DESCRIPTION: LearningDescription;

    /// What follows from these parameters.
    fn effects(&self) -> LearningEffects;

    /// Sets the defaults that depend on other values. `is_default` takes a path within the strategy's table, and
    /// `has_queries` says whether the scenario has `[workload.queries]`.
    fn adjust_defaults(&mut self, is_default: &dyn Fn(&str) -> bool, has_queries: bool);

    /// What occupies memory in a run with `agent_count` agents and `task_count` tasks in progress.
    fn memory(agent_count: f64, task_count: f64) -> LearningMemory;
}

/// The properties of a learning strategy that do not depend on its parameters.
#[derive(Clone, Copy, Debug)]
pub struct LearningDescription {
    /// Whether the strategy does nothing at all, so that a run may skip it, and it can be the reference for others.
    pub is_baseline: bool,
    /// Whether an agent finds outcomes only in its local memory.
    pub uses_only_local_memory: bool,
    /// The kind of station that spends the CPU times in the strategy's table.
    pub cpu_spent_at: ResourceKind,
    /// The message kinds that always contain an outcome.
    pub outcome_kinds: &'static [&'static str],
    /// The strategy's own stations: the name of each, and its label in a sentence.
    pub station_labels: &'static [(&'static str, &'static str)],
    /// What the strategy's keys mean.
    pub keys: KeyRoles,
}

impl LearningDescription {
    /// The description of the registered strategy with this name.
    pub fn named(name: &str) -> Option<&'static LearningDescription> {
        let index = LearningChoice::PLANES.iter().position(|plane| plane.name == name)?;
        Some(&LearningDescription::ALL[index])
    }
}

/// The properties of a learning strategy that depend on its parameters.
#[derive(Clone, Copy, Debug)]
pub struct LearningEffects {
    /// Whether an exact search scans the strategy's memory.
    pub has_scans: bool,
    /// If a lookup cannot return several outcomes: the message and the help of the error about a quorum above 1.
    pub quorum_error: Option<(&'static str, &'static str)>,
    /// An unset key of a CPU time, with its default, if that depends on other keys and so is not in the resolved file.
    pub implied_time: Option<(&'static str, SimDuration)>,
    /// How outcomes reach the agents, as a sentence, if a setting chooses one of several ways.
    pub delivery: Option<&'static str>,
}

/// The counts that determine the memory of a learning strategy, fitted to the peak memory of release builds.
#[derive(Clone, Copy, Debug)]
pub struct LearningMemory {
    /// The agents that store each new outcome.
    pub holder_count: f64,
    /// The copies of it in large memories, which share those that they store at about the same time.
    pub shared_copy_count: f64,
    /// The messages in flight.
    pub message_count: f64,
}
