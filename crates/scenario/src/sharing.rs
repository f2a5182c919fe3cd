//! How the agents of one topology remember and reuse outcomes.

use ceiling_core::kernel::SimDuration;
use ceiling_model::swarm::{Emission, Facts, KnowledgeConfig};

use crate::{Scenario, Topology};

impl Scenario {
    /// The scenario's knowledge, with the memory of `topology`, and without the settings that it has no use for.
    pub fn knowledge_of(&self, topology: &Topology) -> Option<KnowledgeConfig> {
        let mut knowledge = self.knowledge.clone()?;
        knowledge.policy.capacity = self.memory_of(topology);
        knowledge.coalesces = knowledge.coalesces.filter(|_| shares(topology));
        // A single step has no context of its own, so its `changes` are those of the facts.
        let graph = &self.workload.graph;
        if graph.steps.len() == 1 && knowledge.emission != Emission::Always && !knowledge.facts.has_changes()
        {
            knowledge.facts = Facts::new(graph.changes_hz, None);
        }
        if !self.reuses(topology) {
            knowledge.embedding_time = SimDuration::ZERO;
            knowledge.embedding_cost = 0.0;
        }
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
}

fn shares(topology: &Topology) -> bool {
    !topology.learning.description().is_baseline
}
