//! No sharing: each agent keeps its outcomes in local memory. There are no messages and no costs.

use ceiling_core::metrics::ResourceKind;
use ceiling_core::random::Samplers;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::description::{DescribedLearning, LearningDescription, LearningEffects, LearningMemory};
use super::registry::{LearningChoice, LearningParameters};
use crate::key_roles::KeyRoles;
use crate::swarm::duties::LearningDuties;
use crate::swarm::{AgentId, Fabric, Learning, Ports};

/// Disables the sharing of outcomes. It has no keys.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct NoneParameters {}

/// The learning plane that shares nothing.
#[derive(Clone, Debug)]
pub struct None;

impl LearningParameters for NoneParameters {
    type Plane = None;
    const SUMMARY: &'static str = "agents do not share their outcomes";
    const EXAMPLE: &'static str = "[topology.learning.none]\n";

    const NEEDS_PROBLEMS: bool = false;

    fn prepare(&self, _samplers: &mut Samplers<'_>) -> None {
        None
    }
}

impl DescribedLearning for NoneParameters {
    const DESCRIPTION: LearningDescription = LearningDescription {
        is_baseline: true,
        uses_only_local_memory: true,
        cpu_spent_at: ResourceKind::Inbox,
        outcome_kinds: &[],
        station_labels: &[],
        keys: KeyRoles { capacities: &[], demands: &[], other_durations: &[] },
    };

    fn effects(&self) -> LearningEffects {
        LearningEffects {
            delivery: Option::None,
            implied_time: Option::None,
            has_scans: false,
            quorum_error: Option::None,
        }
    }

    fn adjust_defaults(&mut self, _is_default: &dyn Fn(&str) -> bool, _has_queries: bool) {}

    fn memory(_agent_count: f64, _task_count: f64) -> LearningMemory {
        LearningMemory { holder_count: 1.0, shared_copy_count: 1.0, message_count: 0.0 }
    }
}

impl Default for LearningChoice {
    fn default() -> Self {
        LearningChoice::None(NoneParameters::default())
    }
}

impl Learning for None {
    const KINDS: &'static [&'static str] = &[];

    #[inline]
    fn duties(&self) -> &Self {
        self
    }

    #[inline]
    fn duties_mut(&mut self) -> &mut Self {
        self
    }
}

impl LearningDuties for None {
    fn on_presence_changed<P: Ports>(&mut self, _agent: AgentId, _is_gone: bool, _fabric: &mut Fabric<P>) {}

    fn asks_agents(&self) -> bool {
        false
    }

    fn reads_signatures(&self) -> bool {
        false
    }
}
