//! What `point_to_point` states about itself.

use ceiling_core::kernel::SimDuration;

use super::{PointToPointParameters, Watch};
use crate::coordination::HubParameters;
use crate::coordination::description::{
    CoordinationDescription, CoordinationEffects, CoordinationMemory, DescribedCoordination, DuplicateJobs,
};
use crate::feedback::{LoopKind, StrategyLoop};
use crate::key_roles::KeyRoles;

impl DescribedCoordination for PointToPointParameters {
    const DESCRIPTION: CoordinationDescription = CoordinationDescription {
        is_baseline: false,
        assigns_single_tasks: false,
        has_agent_queues: true,
        has_shards: false,
        replaces_coordinators: false,
        can_pile_up_messages: true,
        poll_kinds: &["poll"],
        reports_fetches: false,
        duplicate_jobs: DuplicateJobs::Impossible,
        own_cores: &[],
        keys: KeyRoles { capacities: &[], demands: &[], other_durations: &[] },
        memory: CoordinationMemory {
            agent_bytes: 0.0,
            idle_agent_bytes: 0.0,
            task_bytes: 160.0,
            spare_slot_bytes: 50.0,
        },
    };

    fn effects(&self) -> CoordinationEffects {
        let is_unlimited = self.watch == Watch::RoleStanding && self.max_outstanding.is_none();
        CoordinationEffects {
            is_instant: false,
            shared_job_remedy: None,
            routes_by_index: false,
            unlimited_poll_interval: is_unlimited.then_some(self.poll_interval),
            has_consumer_groups: false,
            ignores_priority: false,
            has_messages: true,
            scaling: None,
            chooses_at_random: false,
            feedback: (self.watch != Watch::RoleStanding).then_some(StrategyLoop {
                kind: LoopKind::Polling,
                key: "poll_interval",
                time: self.poll_interval,
            }),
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

    fn can_bind_to_partitions(_plane: &Self::Plane) -> bool {
        false
    }
}
