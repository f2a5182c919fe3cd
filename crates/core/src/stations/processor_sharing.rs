//! A processor-sharing station: `cores` servers are divided equally among all jobs present.
//!
//! This models an event loop that interleaves its work: each of n jobs is served at the rate min(1, cores ÷ n).

use super::integrals::Integrals;
use super::{JobId, Pace, StationAccount, StationError, Together, VisitTable, Window};
use crate::kernel::{SimDuration, SimTime};

/// A station whose cores are shared equally.
#[derive(Clone, Debug)]
pub struct ProcessorSharing {
    integrals: Integrals,
    present: Together,
    cores: u32,
    /// Whether service is suspended.
    is_paused: bool,
}

impl ProcessorSharing {
    /// An idle station with `cores` servers.
    ///
    /// # Panics
    /// With zero cores.
    pub fn new(cores: u32) -> Self {
        assert!(cores > 0, "a station needs at least one core");
        ProcessorSharing {
            integrals: Integrals::default(),
            present: Together::default(),
            cores,
            is_paused: false,
        }
    }

    /// The number of jobs present.
    pub fn level(&self) -> u32 {
        self.present.len()
    }

    /// The number of busy cores: one per job up to `cores`, or zero while paused.
    pub fn busy_cores(&self) -> u32 {
        if self.is_paused { 0 } else { self.level().min(self.cores) }
    }

    /// The busy core time within the window up to `now`.
    pub fn busy_ns(&self, now: SimTime, window: Window) -> u64 {
        let (added_ns, added_until) = self.integrals.busy_ns();
        added_ns + window.overlap_ns(added_until.min(now), now) * u64::from(self.busy_cores())
    }

    /// Pauses or resumes service. Jobs retain the service that they have received.
    pub fn set_paused(&mut self, now: SimTime, is_paused: bool, window: Window) {
        self.advance(now, window);
        self.is_paused = is_paused;
    }

    /// The number of jobs in excess of the busy cores.
    pub fn waiting_count(&self) -> u32 {
        self.level() - self.busy_cores()
    }

    /// Adds a job, whose service begins at once.
    pub fn begin(
        &mut self,
        now: SimTime,
        job: JobId,
        demand: SimDuration,
        jobs: &mut impl VisitTable,
        window: Window,
    ) {
        self.advance(now, window);
        self.present.begin(job, demand);
        jobs.visit_mut(job).begin(now, demand);
    }

    /// The time of the next departure if nothing changes first, and the incarnation (state version) to pass to
    /// [`ProcessorSharing::depart`].
    pub fn next_departure(&self) -> Option<(SimTime, u32)> {
        self.present.next_end(self.pace()?)
    }

    /// The service rate of each job, or `None` if the station is idle or paused.
    fn pace(&self) -> Option<Pace> {
        let busy_cores = self.busy_cores();
        (busy_cores > 0).then(|| Pace { served: busy_cores.into(), per: self.level().into() })
    }

    /// Removes and returns the job that departs now, or returns `None` if `incarnation` is stale. The job's visit
    /// records its demand as service time that ends now, and the rest of its sojourn time as waiting time.
    pub fn depart(
        &mut self,
        now: SimTime,
        incarnation: u32,
        jobs: &mut impl VisitTable,
        window: Window,
    ) -> Option<JobId> {
        if !self.present.is_present(incarnation) {
            return None;
        }
        self.advance(now, window);
        let job = self.present.end_next()?;
        let visit = jobs.visit_mut(job);
        let stay = now - visit.arrived_at;
        visit.began_at = visit.arrived_at + stay.saturating_sub(visit.demand);
        visit.end();
        self.integrals.add_stay(visit.arrived_at, now, window);
        Some(job)
    }

    /// Accounts for a job that is still present at the end of the run. Call this once for each such job, then call
    /// [`ProcessorSharing::close`].
    pub fn cut_off(&mut self, now: SimTime, job: JobId, jobs: &impl VisitTable, window: Window) {
        self.integrals.add_stay(jobs.visit(job).arrived_at, now, window);
    }

    /// Returns the totals for the window.
    ///
    /// # Errors
    /// If a conservation check fails.
    pub fn close(&mut self, now: SimTime, window: Window) -> Result<StationAccount, StationError> {
        self.advance(now, window);
        self.integrals.close(self.cores, window)
    }

    /// Advances the service of all jobs to `now`. Call this before the service rate changes.
    fn advance(&mut self, now: SimTime, window: Window) {
        self.present.advance(now, self.pace());
        let measured_ns = self.integrals.add_level(now, self.level(), window);
        self.integrals.add_busy(measured_ns * u64::from(self.busy_cores()));
    }
}

#[cfg(test)]
mod tests {
    use super::super::visit::tests::Jobs;
    use super::*;

    #[test]
    fn two_jobs_on_one_core_take_twice_as_long() {
        let window = Window::new(SimTime::ZERO, SimTime::from_ns(1_000));
        let mut jobs = Jobs::default();
        let mut station = ProcessorSharing::new(1);
        for _ in 0..2 {
            let job = jobs.arriving(0);
            station.begin(SimTime::ZERO, job, SimDuration::from_ns(100), &mut jobs, window);
        }
        for _ in 0..2 {
            let (at, incarnation) = station.next_departure().expect("a job is present");
            assert_eq!(at, SimTime::from_ns(200));
            assert!(station.depart(at, incarnation, &mut jobs, window).is_some());
        }
        let account = station.close(SimTime::from_ns(300), window).expect("the conservation checks pass");
        assert_eq!((account.busy_ns, account.level_area_ns), (200, 400));
    }

    #[test]
    fn a_paused_job_retains_its_progress() {
        let window = Window::new(SimTime::ZERO, SimTime::from_ns(1_000));
        let mut jobs = Jobs::default();
        let mut station = ProcessorSharing::new(1);
        let job = jobs.arriving(0);
        station.begin(SimTime::ZERO, job, SimDuration::from_ns(100), &mut jobs, window);
        station.set_paused(SimTime::from_ns(40), true, window);
        assert_eq!(station.next_departure(), None);
        station.set_paused(SimTime::from_ns(90), false, window);
        let (at, incarnation) = station.next_departure().expect("the job has resumed");
        assert_eq!(at, SimTime::from_ns(150));
        assert_eq!(station.depart(at, incarnation, &mut jobs, window), Some(job));
        assert_eq!(station.close(at, window).map(|account| account.busy_ns), Ok(100));
    }

    #[test]
    fn a_scheduled_departure_is_stale_after_an_arrival() {
        let window = Window::new(SimTime::ZERO, SimTime::from_ns(1_000));
        let mut jobs = Jobs::default();
        let mut station = ProcessorSharing::new(1);
        let first = jobs.arriving(0);
        station.begin(SimTime::ZERO, first, SimDuration::from_ns(100), &mut jobs, window);
        let (at, incarnation) = station.next_departure().expect("a job is present");
        let second = jobs.arriving(50);
        station.begin(SimTime::from_ns(50), second, SimDuration::from_ns(10), &mut jobs, window);
        assert_eq!(station.depart(at, incarnation, &mut jobs, window), None);
        let (at, _) = station.next_departure().expect("two jobs are present");
        assert_eq!(at, SimTime::from_ns(70), "the short job has half a core");
    }
}
