//! Together: jobs that are served at the same time and at the same pace.
//!
//! A *virtual time* says how much service a job has had that is present throughout; a job ends when it has reached the
//! value at its beginning plus its demand. It is kept in units of 2⁻³² ns and rounded down, so an end is at most one
//! nanosecond late per change of the pace and never early. (Textbook: Kleinrock, Queueing Systems II, section 4.4.)

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use super::JobId;
use crate::kernel::{SimDuration, SimTime};

/// Fractional bits of the virtual time.
const FRACTION_BITS: u32 = 32;

/// Service ÷ time of each job, as a fraction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Pace {
    /// Service that each job has …
    pub served: u64,
    /// … in so much time.
    pub per: u64,
}

/// Jobs that are served together.
#[derive(Clone, Debug, Default)]
pub struct Together {
    /// (virtual time of its end, order of beginning, the job), the next one on top.
    present: BinaryHeap<Reverse<(u128, u64, JobId)>>,
    virtual_time: u128,
    changed_at: SimTime,
    begun_count: u64,
    /// Every change begins another incarnation: ends that were announced before are void.
    incarnation: u32,
}

impl Together {
    /// Jobs present.
    pub fn len(&self) -> u32 {
        self.present.len() as u32
    }

    /// Whether there are none.
    pub fn is_empty(&self) -> bool {
        self.present.is_empty()
    }

    /// Serves all present jobs up to `now`, when their number or pace changes; without a pace they have rested.
    pub fn advance(&mut self, now: SimTime, pace: Option<Pace>) {
        if let Some(pace) = pace {
            let elapsed_ns = u128::from((now - self.changed_at).as_ns());
            self.virtual_time +=
                (elapsed_ns << FRACTION_BITS) * u128::from(pace.served) / u128::from(pace.per);
        }
        self.changed_at = now;
        self.incarnation = self.incarnation.wrapping_add(1);
    }

    /// Adds a job at the instant up to which all others were served.
    pub fn begin(&mut self, job: JobId, demand: SimDuration) {
        let ends_at = self.virtual_time + (u128::from(demand.as_ns()) << FRACTION_BITS);
        self.present.push(Reverse((ends_at, self.begun_count, job)));
        self.begun_count += 1;
    }

    /// When the next job ends at this pace if nothing changes before, and the incarnation for which that holds.
    pub fn next_end(&self, pace: Pace) -> Option<(SimTime, u32)> {
        let Reverse((ends_at, _, _)) = self.present.peek()?;
        let remaining = ends_at.saturating_sub(self.virtual_time);
        let served = u128::from(pace.served) << FRACTION_BITS;
        let wait_ns = remaining.saturating_mul(u128::from(pace.per)).div_ceil(served);
        let wait_ns = u64::try_from(wait_ns).unwrap_or(u64::MAX);
        Some((self.changed_at + SimDuration::from_ns(wait_ns), self.incarnation))
    }

    /// Whether what was announced for an incarnation still holds.
    pub fn is_present(&self, incarnation: u32) -> bool {
        incarnation == self.incarnation
    }

    /// Removes the job that ends now.
    ///
    /// # Panics
    /// If it has not had its service.
    pub fn end_next(&mut self) -> Option<JobId> {
        let Reverse((ends_at, _, job)) = self.present.pop()?;
        assert!(ends_at <= self.virtual_time, "a job departs once it has had its service");
        Some(job)
    }

    /// Removes a job that has not ended.
    pub fn remove(&mut self, job: JobId) {
        self.present.retain(|Reverse((_, _, present))| *present != job);
    }
}
