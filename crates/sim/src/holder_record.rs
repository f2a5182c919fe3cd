//! Sums the time that setbacks cost the actions of a body while they hold a unit of a resource.

use ceiling_core::kernel::SimDuration;
use ceiling_model::swarm::{Setback, TaskId};

/// The setbacks of the holders of the first 64 resources.
#[derive(Default)]
pub(super) struct HolderRecord {
    /// By task slot: one bit for each resource that it holds.
    held: Vec<u64>,
    /// The index of a resource, a setback of its holders, and the nanoseconds that it has cost them.
    sums: Vec<(usize, Setback, u128)>,
}

impl HolderRecord {
    pub(super) fn note_holding(&mut self, account: TaskId, resource: usize, is_held: bool) {
        let Some(bit) = 1_u64.checked_shl(resource as u32) else { return };
        if self.held.len() <= account.index() {
            self.held.resize(account.index() + 1, 0);
        }
        let bits = &mut self.held[account.index()];
        *bits = if is_held { *bits | bit } else { *bits & !bit };
    }

    #[inline]
    pub(super) fn note_delay(&mut self, account: TaskId, cause: Setback, delay: SimDuration) {
        let mut bits = self.held.get(account.index()).copied().unwrap_or(0);
        while bits != 0 {
            let resource = bits.trailing_zeros() as usize;
            bits &= bits - 1;
            match self.sums.iter_mut().find(|(own, known, _)| (*own, *known) == (resource, cause)) {
                Some((.., time_ns)) => *time_ns += u128::from(delay.as_ns()),
                None => self.sums.push((resource, cause, delay.as_ns().into())),
            }
        }
    }

    /// Each setback with the index of the resource that was held, and its nanoseconds.
    pub(super) fn all(&self) -> impl Iterator<Item = (usize, Setback, f64)> {
        self.sums.iter().map(|(resource, cause, time_ns)| (*resource, *cause, *time_ns as f64))
    }
}
