//! How the agents of one topology remember and reuse outcomes.

use ceiling_core::kernel::SimDuration;
use ceiling_model::swarm::{Emission, Facts, KnowledgeConfig, ReuseConfig};

use crate::{Scenario, Topology};

impl Scenario {
    /// The scenario's knowledge, with the memory of `topology`.
    pub fn knowledge_of(&self, topology: &Topology) -> Option<KnowledgeConfig> {
        let mut knowledge = self.knowledge.clone()?;
        knowledge.policy.capacity = self.memory_of(topology);
        Some(knowledge)
    }

    /// The number of outcomes that each agent of `topology` remembers.
    pub fn memory_of(&self, topology: &Topology) -> usize {
        let own = self.memories.iter().find(|(name, _)| *name == topology.name).map(|(_, count)| *count);
        self.knowledge.as_ref().map_or(0, |knowledge| own.unwrap_or(knowledge.policy.capacity))
    }

    /// Whether the agents of `topology` can reuse any outcome.
    pub fn reuses(&self, topology: &Topology) -> bool {
        shares(topology) || self.memory_of(topology) > 0
    }

    /// The scenario's settings of reuse, without those that `topology` has no use for.
    pub fn reuse_of(&self, topology: &Topology) -> ReuseConfig {
        let mut reuse = self.behavior.reuse;
        reuse.coalesces = reuse.coalesces.filter(|_| shares(topology));
        // A single step has no context of its own, so its `changes` are those of the facts.
        let graph = &self.workload.graph;
        let publishes_once = self.knowledge.as_ref().is_some_and(|one| one.emission != Emission::Always);
        if graph.steps.len() == 1 && publishes_once && !reuse.facts.has_changes() {
            reuse.facts = Facts::new(graph.changes_hz, None);
        }
        if !self.reuses(topology) {
            (reuse.embedding_time, reuse.embedding_cost) = (SimDuration::ZERO, 0.0);
        }
        reuse
    }
}

fn shares(topology: &Topology) -> bool {
    !topology.learning.description().is_baseline
}
