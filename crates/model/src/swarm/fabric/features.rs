//! Features: which optional parts of the model a run uses.
//!
//! In a plain run ([`Ports::IS_PLAIN`]) the answers are known when the loop is compiled, so it does not ask.

use super::Fabric;
use crate::swarm::Ports;

impl<P: Ports> Fabric<P> {
    #[inline(always)]
    pub(super) fn has_faults(&self) -> bool {
        !P::IS_PLAIN && self.faults.is_some()
    }

    #[inline(always)]
    pub(super) fn is_traced(&self) -> bool {
        !P::IS_PLAIN && self.trace.is_some()
    }

    #[inline(always)]
    pub(super) fn has_changes(&self) -> bool {
        !P::IS_PLAIN && self.changes.is_some()
    }

    #[inline(always)]
    pub(super) fn has_urgency(&self) -> bool {
        !P::IS_PLAIN && self.urgency.is_some()
    }

    #[inline(always)]
    pub(super) fn has_holdings(&self) -> bool {
        !P::IS_PLAIN && self.holdings.is_some()
    }

    #[inline(always)]
    pub(super) fn has_records(&self) -> bool {
        !P::IS_PLAIN && self.records.is_some()
    }

    #[inline(always)]
    pub(super) fn has_knowledge(&self) -> bool {
        !P::IS_PLAIN && self.knowledge.is_some()
    }

    /// Whether it was built without any optional part.
    pub(crate) fn is_plain(&self) -> bool {
        let has_parts = self.faults.is_some()
            || self.changes.is_some()
            || self.urgency.is_some()
            || self.holdings.is_some()
            || self.records.is_some()
            || self.knowledge.is_some()
            || self.provider.is_some();
        !has_parts && self.blueprint().is_a_task_alone() && self.member_count() == self.agent_count
    }
}
