//! What `event_spine` states about itself.

use ceiling_core::kernel::SimDuration;

use super::EventSpineParameters;
use crate::coordination::HubParameters;
use crate::coordination::description::{
    CoordinationDescription, CoordinationEffects, CoordinationMemory, DescribedCoordination, DuplicateJobs,
};
use crate::key_roles::KeyRoles;

impl DescribedCoordination for EventSpineParameters {
    const DESCRIPTION: CoordinationDescription = CoordinationDescription {
        is_baseline: false,
        assigns_single_tasks: false,
        has_agent_queues: false,
        has_shards: false,
        replaces_coordinators: false,
        can_pile_up_messages: false,
        poll_kinds: &[],
        reports_fetches: false,
        duplicate_jobs: DuplicateJobs::Impossible,
        own_cores: &[],
        keys: KeyRoles { capacities: &["partitions"], demands: &[], other_durations: &["replication"] },
        memory: CoordinationMemory {
            agent_bytes: 0.0,
            idle_agent_bytes: 140.0,
            task_bytes: 100.0,
            spare_slot_bytes: 100.0,
        },
    };

    fn effects(&self) -> CoordinationEffects {
        CoordinationEffects {
            is_instant: false,
            shared_job_remedy: None,
            routes_by_index: self.partitions.get() > 1,
            unlimited_poll_interval: None,
            has_consumer_groups: self.is_kafka(),
            ignores_priority: true,
            has_messages: true,
            scaling: None,
            chooses_at_random: false,
            feedback: None,
        }
    }

    fn adjust_defaults(&mut self, _is_default: &dyn Fn(&str) -> bool) {}

    fn hub(&mut self) -> Option<(&'static str, &mut HubParameters)> {
        None
    }

    fn is_asked_by_idle_agents(_plane: &Self::Plane) -> bool {
        false
    }

    fn lease_behind_duplicates(_plane: &Self::Plane) -> Option<SimDuration> {
        None
    }

    fn can_bind_to_partitions(plane: &Self::Plane) -> bool {
        plane.parameters.is_kafka()
    }
}
