//! What `shared_list` states about itself.

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::Distribution;

use super::SharedListParameters;
use crate::coordination::HubParameters;
use crate::coordination::description::{
    CoordinationDescription, CoordinationEffects, CoordinationMemory, DescribedCoordination, DuplicateJobs,
};
use crate::feedback::{LoopKind, StrategyLoop};
use crate::key_roles::KeyRoles;

impl DescribedCoordination for SharedListParameters {
    const DESCRIPTION: CoordinationDescription = CoordinationDescription {
        is_baseline: false,
        assigns_single_tasks: false,
        has_agent_queues: false,
        has_shards: false,
        replaces_coordinators: false,
        can_pile_up_messages: false,
        poll_kinds: &[],
        reports_fetches: false,
        duplicate_jobs: DuplicateJobs::AlwaysReported,
        own_cores: &[],
        // `claim_delay` and `pause` are no CPU times, but version 0.3.0 accepts them in `[[measured]]`.
        keys: KeyRoles { capacities: &[], demands: &[], other_durations: &[] },
        memory: CoordinationMemory {
            agent_bytes: 0.0,
            idle_agent_bytes: 140.0,
            task_bytes: 0.0,
            spare_slot_bytes: 100.0,
        },
    };

    fn effects(&self) -> CoordinationEffects {
        let shares_jobs = !self.claim_delay.is_zero();
        CoordinationEffects {
            is_instant: self.pause == Distribution::Constant(SimDuration::ZERO),
            shared_job_remedy: shares_jobs.then_some("remove `claim_delay` from the list"),
            routes_by_index: false,
            unlimited_poll_interval: None,
            has_consumer_groups: false,
            ignores_priority: false,
            has_messages: false,
            scaling: None,
            chooses_at_random: false,
            feedback: shares_jobs.then_some(StrategyLoop {
                kind: LoopKind::Claims,
                key: "claim_delay",
                time: self.claim_delay,
            }),
        }
    }

    fn adjust_defaults(&mut self, _is_default: &dyn Fn(&str) -> bool) {}

    fn hub(&mut self) -> Option<(&'static str, &mut HubParameters)> {
        None
    }

    fn is_asked_by_idle_agents(plane: &Self::Plane) -> bool {
        !plane.pause.is_zero()
    }

    fn lease_behind_duplicates(_plane: &Self::Plane) -> Option<SimDuration> {
        None
    }

    fn can_bind_to_partitions(_plane: &Self::Plane) -> bool {
        false
    }
}
