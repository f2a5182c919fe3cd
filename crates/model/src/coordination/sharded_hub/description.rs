//! What `sharded_hub` states about itself.

use ceiling_core::kernel::SimDuration;

use super::ShardedHubParameters;
use crate::coordination::HubParameters;
use crate::coordination::description::{
    CoordinationDescription, CoordinationEffects, CoordinationMemory, DescribedCoordination, DuplicateJobs,
};
use crate::key_roles::KeyRoles;

impl DescribedCoordination for ShardedHubParameters {
    const DESCRIPTION: CoordinationDescription = CoordinationDescription {
        is_baseline: false,
        assigns_single_tasks: false,
        has_agent_queues: false,
        has_shards: true,
        replaces_coordinators: true,
        can_pile_up_messages: false,
        poll_kinds: &[],
        reports_fetches: false,
        duplicate_jobs: DuplicateJobs::Impossible,
        own_cores: &[],
        keys: KeyRoles {
            capacities: &["cores", "shards"],
            demands: &["result", "base"],
            other_durations: &["base", "per_input", "per_output"],
        },
        memory: CoordinationMemory {
            agent_bytes: 0.0,
            idle_agent_bytes: 140.0,
            task_bytes: 0.0,
            spare_slot_bytes: 100.0,
        },
    };

    fn effects(&self) -> CoordinationEffects {
        CoordinationEffects {
            is_instant: false,
            shared_job_remedy: None,
            routes_by_index: false,
            unlimited_poll_interval: None,
            has_consumer_groups: false,
            ignores_priority: false,
            has_messages: true,
            scaling: None,
            chooses_at_random: false,
            feedback: None,
        }
    }

    fn adjust_defaults(&mut self, _is_default: &dyn Fn(&str) -> bool) {}

    fn hub(&mut self) -> Option<(&'static str, &mut HubParameters)> {
        Some(("sharded_hub.hub", &mut self.hub))
    }

    fn is_asked_by_idle_agents(_plane: &Self::Plane) -> bool {
        false
    }

    fn lease_behind_duplicates(_plane: &Self::Plane) -> Option<SimDuration> {
        None
    }

    fn can_bind_to_partitions(_plane: &Self::Plane) -> bool {
        false
    }
}
