//! What `hierarchy` states about itself.

use std::num::NonZeroU32;

use ceiling_core::kernel::SimDuration;

use super::HierarchyParameters;
use crate::coordination::HubParameters;
use crate::coordination::description::{
    CoordinationDescription, CoordinationEffects, CoordinationMemory, DescribedCoordination, DuplicateJobs,
};
use crate::key_roles::KeyRoles;

impl DescribedCoordination for HierarchyParameters {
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
        own_cores: &[("root", "root_cores")],
        keys: KeyRoles {
            capacities: &["cores", "fan_out", "levels", "quota"],
            demands: &["result", "request", "base"],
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
            routes_by_index: true,
            unlimited_poll_interval: None,
            has_consumer_groups: false,
            ignores_priority: false,
            has_messages: true,
            scaling: None,
            chooses_at_random: false,
            feedback: None,
        }
    }

    fn adjust_defaults(&mut self, is_default: &dyn Fn(&str) -> bool) {
        if is_default("low_water") {
            self.low_water = self.low_water.min(self.quota.get() - 1);
        } else if is_default("quota") {
            self.quota = self.quota.max(NonZeroU32::MIN.saturating_add(self.low_water));
        }
    }

    fn hub(&mut self) -> Option<(&'static str, &mut HubParameters)> {
        Some(("hierarchy.hub", &mut self.hub))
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
