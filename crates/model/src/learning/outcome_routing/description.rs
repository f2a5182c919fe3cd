//! What `outcome_routing` states about itself.

use ceiling_core::metrics::ResourceKind;
use ceiling_core::quantities::Share;
use ceiling_core::random::Distribution;

use super::{Mode, OutcomeRoutingParameters, Route};
use crate::key_roles::KeyRoles;
use crate::learning::description::{DescribedLearning, LearningDescription, LearningEffects, LearningMemory};
use crate::learning::search_cost::{VECTOR_GROWTH_RATIO, VECTOR_QUERY};

impl DescribedLearning for OutcomeRoutingParameters {
    const DESCRIPTION: LearningDescription = LearningDescription {
        is_baseline: false,
        uses_only_local_memory: false,
        cpu_spent_at: ResourceKind::Inbox,
        outcome_kinds: &["publish", "push"],
        station_labels: &[],
        keys: KeyRoles { capacities: &[], demands: &["look_up"], other_durations: &["lease"] },
    };

    fn effects(&self) -> LearningEffects {
        LearningEffects {
            implied_time: None,
            delivery: match self.mode {
                Mode::Pull => Some("Agents pull outcomes."),
                Mode::Push => Some("Outcomes are pushed."),
                Mode::Both => Some("Outcomes are pushed and pulled."),
            },
            has_scans: true,
            quorum_error: None,
        }
    }

    fn adjust_defaults(&mut self, is_default: &dyn Fn(&str) -> bool, has_queries: bool) {
        if self.route == Route::Topic && is_default("bucket_packets") {
            self.bucket_packets = Self::TOPIC_PACKETS;
        }
        // A search among queries has a measured cost.
        if has_queries && is_default("look_up") {
            self.look_up = Distribution::Constant(VECTOR_QUERY);
            self.growth.get_or_insert(Share::new(VECTOR_GROWTH_RATIO).expect("the default is valid"));
        }
    }

    fn memory(_agent_count: f64, task_count: f64) -> LearningMemory {
        LearningMemory { holder_count: 32.0, shared_copy_count: 1.0, message_count: 12.0 * task_count }
    }
}
