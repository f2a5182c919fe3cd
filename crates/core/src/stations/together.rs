//! A set of jobs that are served concurrently at the same rate.
//!
//! *Virtual time* is the service that a job would have received if it had been present from the start. A job ends when
//! virtual time reaches its value at the job's start plus the job's demand. Virtual time is stored in units of 2⁻³² ns
//! and rounded down, so a job never ends early, and at most one nanosecond late per rate change (Kleinrock, Queueing
//! Systems II, section 4.4).

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use super::JobId;
use crate::kernel::{SimDuration, SimTime};

/// Fractional bits of the virtual time.
const FRACTION_BITS: u32 = 32;

/// The service rate of each job, as the fraction `served / per`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Pace {
    /// The numerator: the service that each job receives in `per` units of time.
    pub served: u64,
    /// The denominator: the time in which each job receives `served` units of service.
    pub per: u64,
}

/// A set of jobs that are served concurrently at the same rate.
#[derive(Clone, Debug, Default)]
pub struct Together {
    /// A min-heap of (virtual finish time, start order, job).
    present: BinaryHeap<Reverse<(u128, u64, JobId)>>,
    virtual_time: u128,
    changed_at: SimTime,
    begun_count: u64,
    /// A version number that increases with every change, which invalidates previously scheduled ends.
    incarnation: u32,
}

impl Together {
    /// The number of jobs present.
    pub fn len(&self) -> u32 {
        self.present.len() as u32
    }

    /// Whether no job is present.
    pub fn is_empty(&self) -> bool {
        self.present.is_empty()
    }

    /// Advances the service of all jobs to `now` at the rate `pace`; `None` means no service. Call this before the set
    /// of jobs or the rate changes.
    pub fn advance(&mut self, now: SimTime, pace: Option<Pace>) {
        if let Some(pace) = pace {
            let elapsed_ns = u128::from((now - self.changed_at).as_ns());
            self.virtual_time +=
                (elapsed_ns << FRACTION_BITS) * u128::from(pace.served) / u128::from(pace.per);
        }
        self.changed_at = now;
        self.incarnation = self.incarnation.wrapping_add(1);
    }

    /// Adds a job that starts at the time of the last [`Together::advance`].
    pub fn begin(&mut self, job: JobId, demand: SimDuration) {
        let ends_at = self.virtual_time + (u128::from(demand.as_ns()) << FRACTION_BITS);
        self.present.push(Reverse((ends_at, self.begun_count, job)));
        self.begun_count += 1;
    }

    /// The time at which the next job ends at the rate `pace` if nothing changes first, and the current incarnation
    /// (state version).
    pub fn next_end(&self, pace: Pace) -> Option<(SimTime, u32)> {
        let Reverse((ends_at, _, _)) = self.present.peek()?;
        let remaining = ends_at.saturating_sub(self.virtual_time);
        let served = u128::from(pace.served) << FRACTION_BITS;
        let wait_ns = remaining.saturating_mul(u128::from(pace.per)).div_ceil(served);
        let wait_ns = u64::try_from(wait_ns).unwrap_or(u64::MAX);
        Some((self.changed_at + SimDuration::from_ns(wait_ns), self.incarnation))
    }

    /// Whether `incarnation` is the current one, so that the end time returned with it is still valid.
    pub fn is_present(&self, incarnation: u32) -> bool {
        incarnation == self.incarnation
    }

    /// Removes and returns the job that ends now.
    ///
    /// # Panics
    /// If that job has not received its full demand.
    pub fn end_next(&mut self) -> Option<JobId> {
        let Reverse((ends_at, _, job)) = self.present.pop()?;
        assert!(ends_at <= self.virtual_time, "a job must not end before its demand is served");
        Some(job)
    }

    /// Removes a job that has not ended.
    pub fn remove(&mut self, job: JobId) {
        self.present.retain(|Reverse((_, _, present))| *present != job);
    }
}
