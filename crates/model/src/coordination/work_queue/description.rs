//! What `work_queue` states about itself.

use ceiling_core::kernel::SimDuration;

use super::{Fetch, WorkQueueParameters};
use crate::coordination::HubParameters;
use crate::coordination::description::{
    CoordinationDescription, CoordinationEffects, CoordinationMemory, DescribedCoordination, DuplicateJobs,
};
use crate::feedback::{LoopKind, StrategyLoop};
use crate::key_roles::KeyRoles;

impl DescribedCoordination for WorkQueueParameters {
    const DESCRIPTION: CoordinationDescription = CoordinationDescription {
        is_baseline: false,
        assigns_single_tasks: false,
        has_agent_queues: false,
        has_shards: false,
        replaces_coordinators: false,
        can_pile_up_messages: false,
        poll_kinds: &["empty"],
        reports_fetches: true,
        duplicate_jobs: DuplicateJobs::ReportedIfAny,
        own_cores: &[],
        keys: KeyRoles {
            capacities: &["cores", "interval"],
            demands: &[],
            other_durations: &[
                "claim_gap",
                "every",
                "lease",
                "max_delay",
                "oldest",
                "start",
                "stop_after",
                "wait",
            ],
        },
        // Each idle agent has a pending request for work.
        memory: CoordinationMemory {
            agent_bytes: 240.0,
            idle_agent_bytes: 0.0,
            task_bytes: 110.0,
            spare_slot_bytes: 200.0,
        },
    };

    fn effects(&self) -> CoordinationEffects {
        let shares_jobs = self.lease.is_some() || !self.claim_gap.is_zero();
        CoordinationEffects {
            is_instant: false,
            shared_job_remedy: shares_jobs.then_some("remove `lease` and `claim_gap` from the queue"),
            routes_by_index: false,
            unlimited_poll_interval: None,
            has_consumer_groups: false,
            ignores_priority: false,
            has_messages: true,
            scaling: self.scaling.clone(),
            chooses_at_random: false,
            feedback: match self.lease {
                Some(time) => Some(StrategyLoop { kind: LoopKind::Leases, key: "lease", time }),
                None => shares_jobs.then_some(StrategyLoop {
                    kind: LoopKind::Claims,
                    key: "claim_gap",
                    time: self.claim_gap,
                }),
            },
        }
    }

    fn adjust_defaults(&mut self, is_default: &dyn Fn(&str) -> bool) {
        let Fetch::Poll(poll) = &mut self.fetch else { return };
        if is_default("fetch.poll.max_delay") {
            poll.max_delay = poll.max_delay.max(poll.interval);
        } else if is_default("fetch.poll.interval") && !poll.max_delay.is_zero() {
            poll.interval = poll.interval.min(poll.max_delay);
        }
    }

    fn hub(&mut self) -> Option<(&'static str, &mut HubParameters)> {
        None
    }

    fn is_asked_by_idle_agents(plane: &Self::Plane) -> bool {
        plane.parameters.fetch != Fetch::Notified
    }

    fn lease_behind_duplicates(plane: &Self::Plane) -> Option<SimDuration> {
        plane.parameters.lease.filter(|_| plane.parameters.claim_gap.is_zero())
    }

    fn can_bind_to_partitions(_plane: &Self::Plane) -> bool {
        false
    }
}
