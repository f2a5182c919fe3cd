//! How the agents of one topology remember and reuse outcomes.

use ceiling_core::kernel::SimDuration;
use ceiling_model::swarm::{Emission, Facts, KnowledgeConfig};

use crate::{Scenario, Topology};

impl Scenario {
    /// The scenario's knowledge, with the memory of `topology`, and without the settings that it has no use for.
    pub fn knowledge_of(&self, topology: &Topology) -> Option<KnowledgeConfig> {
        let mut knowledge = self.knowledge.clone()?;
        knowledge.policy.capacity = topology.memory;
        knowledge.coalesces = knowledge.coalesces.filter(|_| topology.shares_outcomes());
        // A single step has no context of its own, so its `changes` are those of the facts.
        let graph = &self.workload.graph;
        if graph.steps.len() == 1 && knowledge.emission != Emission::Always && !knowledge.facts.has_changes()
        {
            knowledge.facts = Facts::new(graph.changes_hz, None);
        }
        if !topology.reuses() {
            knowledge.embedding_time = SimDuration::ZERO;
            knowledge.embedding_cost = 0.0;
        }
        Some(knowledge)
    }
}
