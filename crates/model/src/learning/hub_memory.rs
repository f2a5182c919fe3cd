//! Hub memory: the hub stores the outcomes in results, and attaches relevant ones to its instructions.
//!
//! ```text
//! agent ──result + packet──▶ hub     stored while the result is handled
//! agent ◀─instruct + packets─ hub    the best matches for the task
//! ```
//!
//! This plane sends no messages of its own. Packets increase the size of results and instructions, and storing and
//! looking them up extends the hub's existing jobs. An instruction contains the outcomes that the hub had when it was
//! sent. A client's first instruction exists from the start of the run, and contains none.
//!
//! *Modeled costs*: the hub's CPU time for one lookup per instruction and for storing each packet; the size of packets
//! on the network and at the agents.
//! *Not modeled*: the hub's `cpu_per_kib` for attached packets, and storage (its memory is counted).

use std::num::NonZeroU32;

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::ResourceKind;
use ceiling_core::random::{Distribution, Samplers};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::description::{DescribedLearning, LearningDescription, LearningEffects, LearningMemory};
use super::registry::LearningParameters;
use crate::key_roles::KeyRoles;
use crate::swarm::duties::LearningDuties;
use crate::swarm::{AgentId, ArchiveShape, Fabric, Learning, Ports};

/// Configuration of the hub's memory of outcomes.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct HubMemoryParameters {
    /// CPU time for the hub to look up relevant outcomes for each instruction. Default: 0.8 ms, a vector index query
    /// (pgvector HNSW, 250,000 to 1 million vectors). An exact-match cache takes about 10 µs.
    pub look_up: Distribution<SimDuration>,
    /// CPU time for the hub to store the packet in a result. Default: 0 s (assumed to be included in `result`).
    pub filing: Distribution<SimDuration>,
    /// Maximum number of outcomes stored. The oldest is evicted first. Default: 100,000 (assumed).
    pub capacity: NonZeroU32,
}

impl Default for HubMemoryParameters {
    fn default() -> Self {
        HubMemoryParameters {
            look_up: Distribution::Constant(SimDuration::from_us(800)),
            filing: Distribution::Constant(SimDuration::ZERO),
            capacity: NonZeroU32::MIN.saturating_add(99_999),
        }
    }
}

/// The runtime state of the hub's memory.
#[derive(Clone, Debug)]
pub struct HubMemory {
    shape: ArchiveShape,
}

impl LearningParameters for HubMemoryParameters {
    type Plane = HubMemory;
    const SUMMARY: &'static str =
        "the hub stores the outcomes in results, and attaches relevant ones to its instructions";
    const EXAMPLE: &'static str = r#"[topology.learning.hub_memory]
look_up = "0.8 ms"
"#;
    const SITS_IN_COORDINATOR: bool = true;

    fn prepare(&self, samplers: &mut Samplers<'_>) -> HubMemory {
        let filing = samplers.make("filing", &self.filing);
        let look_up = samplers.make("look_up", &self.look_up);
        HubMemory { shape: ArchiveShape { filing, look_up, capacity: self.capacity.get() as usize } }
    }
}

impl DescribedLearning for HubMemoryParameters {
    const DESCRIPTION: LearningDescription = LearningDescription {
        is_baseline: false,
        uses_only_local_memory: false,
        cpu_spent_at: ResourceKind::Coordinator,
        outcome_kinds: &[],
        station_labels: &[],
        keys: KeyRoles { capacities: &[], demands: &["look_up"], other_durations: &[] },
    };

    fn effects(&self) -> LearningEffects {
        LearningEffects { delivery: None, implied_time: None, has_scans: true, quorum_error: None }
    }

    fn adjust_defaults(&mut self, _is_default: &dyn Fn(&str) -> bool, _has_queries: bool) {}

    fn memory(_agent_count: f64, task_count: f64) -> LearningMemory {
        LearningMemory { holder_count: 3.0, shared_copy_count: 3.0, message_count: task_count }
    }
}

impl Learning for HubMemory {
    const KINDS: &'static [&'static str] = &[];

    #[inline]
    fn duties(&self) -> &Self {
        self
    }

    #[inline]
    fn duties_mut(&mut self) -> &mut Self {
        self
    }

    fn start<P: Ports>(&mut self, fabric: &mut Fabric<P>) {
        fabric.keep_archive(self.shape.clone());
    }

    /// Every agent can receive the outcomes of every other agent through the hub.
    fn synthesis_paths(&self, agent_count: u32) -> u64 {
        super::pairs(agent_count)
    }
}

impl LearningDuties for HubMemory {
    /// The hub holds the outcomes, and no agent does.
    fn on_presence_changed<P: Ports>(&mut self, _agent: AgentId, _is_gone: bool, _fabric: &mut Fabric<P>) {}

    fn asks_agents(&self) -> bool {
        false
    }

    fn reads_signatures(&self) -> bool {
        false
    }
}
