//! What `shared_store` states about itself.

use ceiling_core::metrics::ResourceKind;

use super::SharedStoreParameters;
use crate::key_roles::KeyRoles;
use crate::learning::description::{DescribedLearning, LearningDescription, LearningEffects, LearningMemory};

impl DescribedLearning for SharedStoreParameters {
    const DESCRIPTION: LearningDescription = LearningDescription {
        is_baseline: false,
        uses_only_local_memory: false,
        cpu_spent_at: ResourceKind::Store,
        outcome_kinds: &["insert"],
        station_labels: &[("shared_store", "shared store")],
        keys: KeyRoles { capacities: &["cores"], demands: &[], other_durations: &[] },
    };

    fn effects(&self) -> LearningEffects {
        let message = "a cache stores one outcome per problem, so a quorum above 1 can never be reached";
        let help = "set `kind = \"vector_index\"`, or use `profile = \"pgvector\"` instead of `redis`";
        LearningEffects {
            delivery: None,
            implied_time: (self.query.is_none() && self.profile.is_none())
                .then(|| ("query", self.default_query())),
            has_scans: !self.is_cache(),
            quorum_error: self.is_cache().then_some((message, help)),
        }
    }

    fn adjust_defaults(&mut self, _is_default: &dyn Fn(&str) -> bool, _has_queries: bool) {}

    fn memory(_agent_count: f64, task_count: f64) -> LearningMemory {
        LearningMemory { holder_count: 3.0, shared_copy_count: 3.0, message_count: task_count }
    }
}
