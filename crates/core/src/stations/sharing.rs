//! Processor sharing: `cores` servers that divide themselves equally among all jobs present.
//!
//! The discipline of an event loop that interleaves its work: each of n jobs is served at the rate min(1, cores ÷ n).

use super::integrals::Integrals;
use super::{JobId, Pace, StationAccount, StationError, Together, VisitTable, Window};
use crate::kernel::{SimDuration, SimTime};

/// A station whose cores are shared equally.
#[derive(Clone, Debug)]
pub struct ProcessorSharing {
    integrals: Integrals,
    present: Together,
    cores: u32,
    /// Whether nothing is served for the time being.
    is_paused: bool,
}

impl ProcessorSharing {
    /// An idle station with `cores` servers.
    ///
    /// # Panics
    /// With zero cores.
    pub fn new(cores: u32) -> Self {
        assert!(cores > 0, "a station without a server would hold its jobs for ever");
        ProcessorSharing {
            integrals: Integrals::default(),
            present: Together::default(),
            cores,
            is_paused: false,
        }
    }

    /// Jobs present.
    pub fn level(&self) -> u32 {
        self.present.len()
    }

    /// Busy cores: one for each job, as long as there are enough.
    pub fn busy_cores(&self) -> u32 {
        if self.is_paused { 0 } else { self.level().min(self.cores) }
    }

    /// Stops serving, or goes on with it. All jobs keep what service they have had.
    pub fn set_paused(&mut self, now: SimTime, is_paused: bool, window: Window) {
        self.advance(now, window);
        self.is_paused = is_paused;
    }

    /// Jobs beyond one per core.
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

    /// When the next job departs if nothing changes before, and the incarnation for which that holds.
    pub fn next_departure(&self) -> Option<(SimTime, u32)> {
        self.present.next_end(self.pace()?)
    }

    /// How fast each job is served; `None` while nothing is.
    fn pace(&self) -> Option<Pace> {
        let busy_cores = self.busy_cores();
        (busy_cores > 0).then(|| Pace { served: busy_cores.into(), per: self.level().into() })
    }

    /// The job that departs now, if `incarnation` is the present one. Its visit then shows its demand as service, which
    /// ends now, and the rest of its stay as wait.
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

    /// Adds the stay of a job that is still here at the end of the run. Call it once for every such
    /// job, then [`ProcessorSharing::close`].
    pub fn cut_off(&mut self, now: SimTime, job: JobId, jobs: &impl VisitTable, window: Window) {
        self.integrals.add_stay(jobs.visit(job).arrived_at, now, window);
    }

    /// The account of the window, checked.
    ///
    /// # Errors
    /// If the integrals contradict each other.
    pub fn close(&mut self, now: SimTime, window: Window) -> Result<StationAccount, StationError> {
        self.advance(now, window);
        self.integrals.close(self.cores, window)
    }

    /// Serves all present jobs up to `now`, when their number changes.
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
        let account = station.close(SimTime::from_ns(300), window).expect("the books close");
        assert_eq!((account.busy_ns, account.level_area_ns), (200, 400));
    }

    #[test]
    fn a_pause_takes_nothing_from_a_job() {
        let window = Window::new(SimTime::ZERO, SimTime::from_ns(1_000));
        let mut jobs = Jobs::default();
        let mut station = ProcessorSharing::new(1);
        let job = jobs.arriving(0);
        station.begin(SimTime::ZERO, job, SimDuration::from_ns(100), &mut jobs, window);
        station.set_paused(SimTime::from_ns(40), true, window);
        assert_eq!(station.next_departure(), None);
        station.set_paused(SimTime::from_ns(90), false, window);
        let (at, incarnation) = station.next_departure().expect("the job goes on");
        assert_eq!(at, SimTime::from_ns(150));
        assert_eq!(station.depart(at, incarnation, &mut jobs, window), Some(job));
        assert_eq!(station.close(at, window).map(|account| account.busy_ns), Ok(100));
    }

    #[test]
    fn an_announcement_is_void_once_the_level_has_changed() {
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
