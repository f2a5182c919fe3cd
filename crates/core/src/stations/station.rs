//! A first-come, first-served station: `cores` servers with one queue.
//!
//! The departure of one job starts the next, so the start of service needs no event of its own, and a job's demand may
//! depend on the station's state at that moment. For another order, the caller holds the waiting jobs, which are *unlisted*.

use super::integrals::Integrals;
use super::{JobId, StationAccount, StationError, VisitTable, Window};
use crate::kernel::{SimDuration, SimTime};

/// What happens to a job that arrives at a station.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Admission {
    /// A core is free. Call [`Station::begin`] with the job now.
    Begins,
    /// The job is queued. A later call of [`Station::take_turn`] returns it.
    Waits,
}

/// A first-come, first-served queueing station. Each agent has two, and each takes one cache line.
#[derive(Clone, Debug)]
#[repr(align(64))]
pub struct Station {
    integrals: Integrals,
    head: JobId,
    tail: JobId,
    level: u32,
    waiting_count: u32,
    busy_cores: u32,
    cores: u32,
}

const _: () = assert!(size_of::<Station>() == 64, "a station fills one cache line");

impl Station {
    /// An idle station with `cores` servers.
    ///
    /// # Panics
    /// With zero cores.
    pub fn new(cores: u32) -> Self {
        assert!(cores > 0, "a station needs at least one core");
        Station {
            integrals: Integrals::default(),
            head: JobId::NONE,
            tail: JobId::NONE,
            level: 0,
            waiting_count: 0,
            busy_cores: 0,
            cores,
        }
    }

    /// The number of servers.
    pub fn cores(&self) -> u32 {
        self.cores
    }

    /// Changes the number of servers, which may be zero. While more are busy, call [`Station::unblock`] instead of
    /// [`Station::take_turn`]. Returns how many new ones it has blocked for waiting jobs: call `take_turn` once for each.
    pub fn set_cores(&mut self, cores: u32) -> u32 {
        let added_count = cores.saturating_sub(self.cores.max(self.busy_cores)).min(self.waiting_count);
        self.cores = cores;
        self.busy_cores += added_count;
        added_count
    }

    /// The number of jobs present, waiting or in service.
    #[inline]
    pub fn level(&self) -> u32 {
        self.level
    }

    /// The number of jobs that wait for a core.
    #[inline]
    pub fn waiting_count(&self) -> u32 {
        self.waiting_count
    }

    /// The number of busy cores, including those between [`Station::depart`] and [`Station::take_turn`].
    #[inline]
    pub fn busy_cores(&self) -> u32 {
        self.busy_cores
    }

    /// The busy core time within the window so far, without that of the jobs in service.
    pub fn ended_busy_ns(&self) -> u64 {
        self.integrals.busy_ns().0
    }

    /// Adds a job. Its visit's arrival time must be `now`.
    #[inline(always)]
    pub fn arrive(
        &mut self,
        now: SimTime,
        job: JobId,
        jobs: &mut impl VisitTable,
        window: Window,
    ) -> Admission {
        debug_assert!(jobs.visit(job).arrived_at == now, "the visit's arrival time must be now");
        self.change_level(now, self.level + 1, window);
        if self.busy_cores < self.cores {
            return Admission::Begins;
        }
        if self.tail == JobId::NONE {
            self.head = job;
        } else {
            jobs.visit_mut(self.tail).next = job;
        }
        self.tail = job;
        self.waiting_count += 1;
        Admission::Waits
    }

    /// Adds a job like [`Station::arrive`], but queues it at the front.
    pub fn arrive_first(&mut self, now: SimTime, job: JobId, jobs: &mut impl VisitTable, window: Window) {
        assert!(self.arrive_unlisted(now, window) == Admission::Waits, "only a busy station has a queue");
        jobs.visit_mut(job).next = std::mem::replace(&mut self.head, job);
        if self.tail == JobId::NONE {
            self.tail = job;
        }
    }

    /// Adds a job like [`Station::arrive`], but only counts it if it waits. The caller keeps the order of such jobs.
    #[inline]
    pub fn arrive_unlisted(&mut self, now: SimTime, window: Window) -> Admission {
        self.change_level(now, self.level + 1, window);
        if self.busy_cores < self.cores {
            return Admission::Begins;
        }
        self.begin_unlisted_wait();
        Admission::Waits
    }

    /// Counts a job that is already at the station as waiting.
    pub fn begin_unlisted_wait(&mut self) {
        self.waiting_count += 1;
    }

    /// Ends the wait of an unlisted job that gets the core which [`Station::take_turn`] has freed.
    pub fn end_unlisted_wait(&mut self) {
        self.waiting_count -= 1;
    }

    /// Begins the service of an admitted job on a free core. Returns when it departs.
    ///
    /// # Panics
    /// If every core is busy.
    #[inline(always)]
    pub fn begin(
        &mut self,
        now: SimTime,
        job: JobId,
        demand: SimDuration,
        jobs: &mut impl VisitTable,
    ) -> SimTime {
        assert!(self.busy_cores < self.cores, "service needs a free core");
        self.busy_cores += 1;
        jobs.visit_mut(job).begin(now, demand);
        now + demand
    }

    /// Removes a job whose service has ended. Its core stays taken until [`Station::take_turn`], so that jobs which the
    /// departure causes cannot overtake waiting ones.
    ///
    /// # Panics
    /// If the job was not in service.
    #[inline(always)]
    pub fn depart(&mut self, now: SimTime, job: JobId, jobs: &mut impl VisitTable, window: Window) {
        let visit = jobs.visit_mut(job);
        assert!(visit.is_in_service(), "only a job in service can depart");
        self.integrals.add_busy(window.overlap_ns(visit.began_at, now));
        self.integrals.add_stay(visit.arrived_at, now, window);
        visit.end();
        self.change_level(now, self.level - 1, window);
    }

    /// Frees the core of a job that has departed. Returns the next listed job: call [`Station::begin`] with it now.
    #[inline(always)]
    pub fn take_turn(&mut self, jobs: &mut impl VisitTable) -> Option<JobId> {
        self.busy_cores -= 1;
        let turn = self.unlink_first(jobs)?;
        self.waiting_count -= 1;
        Some(turn)
    }

    /// Removes a waiting job from the station. Its list node stays in the queue until [`Station::unlink_left`] reaches
    /// it.
    ///
    /// # Panics
    /// If the job is in service.
    #[inline]
    pub fn leave(&mut self, now: SimTime, job: JobId, jobs: &mut impl VisitTable, window: Window) {
        let visit = jobs.visit_mut(job);
        assert!(!visit.is_in_service(), "only a job that waits can leave the queue");
        visit.has_left = true;
        self.integrals.add_stay(visit.arrived_at, now, window);
        self.waiting_count -= 1;
        self.change_level(now, self.level - 1, window);
    }

    /// Unlinks and returns the job at the head of the queue, if that job has left the station.
    #[inline]
    pub fn unlink_left(&mut self, jobs: &mut impl VisitTable) -> Option<JobId> {
        let has_left = self.head != JobId::NONE && jobs.visit(self.head).has_left;
        if has_left { self.unlink_first(jobs) } else { None }
    }

    /// The first job that waits.
    #[inline]
    pub fn first_waiting(&self) -> Option<JobId> {
        (self.head != JobId::NONE).then_some(self.head)
    }

    /// Blocks all free cores, so that arriving jobs wait. Returns their number; call [`Station::take_turn`] once to
    /// unblock each.
    #[inline]
    pub fn block(&mut self) -> u32 {
        let blocked_count = self.cores.saturating_sub(self.busy_cores);
        self.busy_cores += blocked_count;
        blocked_count
    }

    /// Unblocks `count` cores for which no job waits.
    pub fn unblock(&mut self, count: u32) {
        self.busy_cores -= count;
    }

    /// Interrupts a job in service, which keeps its core. Returns its remaining demand.
    #[inline]
    pub fn interrupt(
        &mut self,
        now: SimTime,
        job: JobId,
        jobs: &mut impl VisitTable,
        window: Window,
    ) -> SimDuration {
        let visit = jobs.visit_mut(job);
        assert!(visit.is_in_service(), "only a job in service can be interrupted");
        self.integrals.add_busy(window.overlap_ns(visit.began_at, now));
        visit.end();
        visit.demand.saturating_sub(now - visit.began_at)
    }

    /// Resumes an interrupted job. Returns its departure time.
    #[inline]
    pub fn go_on(
        &mut self,
        now: SimTime,
        job: JobId,
        demand: SimDuration,
        jobs: &mut impl VisitTable,
    ) -> SimTime {
        jobs.visit_mut(job).begin(now, demand);
        now + demand
    }

    #[inline]
    fn unlink_first(&mut self, jobs: &mut impl VisitTable) -> Option<JobId> {
        let first = self.head;
        if first == JobId::NONE {
            return None;
        }
        self.head = std::mem::replace(&mut jobs.visit_mut(first).next, JobId::NONE);
        if self.head == JobId::NONE {
            self.tail = JobId::NONE;
        }
        Some(first)
    }

    /// Accounts for a job that is still present at the end of the run. Call this once for each such job, then call
    /// [`Station::close`].
    #[inline]
    pub fn cut_off(&mut self, now: SimTime, job: JobId, jobs: &impl VisitTable, window: Window) {
        let visit = jobs.visit(job);
        self.integrals.add_stay(visit.arrived_at, now, window);
        if visit.is_in_service() {
            self.integrals.add_busy(window.overlap_ns(visit.began_at, now));
        }
    }

    /// Returns the totals for the window.
    ///
    /// # Errors
    /// If a conservation check fails.
    #[inline]
    pub fn close(&mut self, now: SimTime, window: Window) -> Result<StationAccount, StationError> {
        self.change_level(now, self.level, window);
        self.integrals.close(self.cores, window)
    }

    #[inline(always)]
    fn change_level(&mut self, now: SimTime, level: u32, window: Window) {
        self.integrals.add_level(now, self.level, window);
        self.level = level;
    }
}

#[cfg(test)]
mod tests {
    use super::super::visit::tests::Jobs;
    use super::*;

    const WINDOW_NS: u64 = 1_000;

    fn window() -> Window {
        Window::new(SimTime::ZERO, SimTime::from_ns(WINDOW_NS))
    }

    #[test]
    fn jobs_are_served_in_the_order_of_their_arrival() {
        let mut jobs = Jobs::default();
        let mut station = Station::new(1);
        let first = jobs.arriving(0);
        assert_eq!(station.arrive(SimTime::ZERO, first, &mut jobs, window()), Admission::Begins);
        let ends_at = station.begin(SimTime::ZERO, first, SimDuration::from_ns(10), &mut jobs);
        let waiting: Vec<JobId> = (1..4).map(|ns| jobs.arriving(ns)).collect();
        for (ns, job) in (1..4).zip(&waiting) {
            let admission = station.arrive(SimTime::from_ns(ns), *job, &mut jobs, window());
            assert_eq!(admission, Admission::Waits);
        }
        station.depart(ends_at, first, &mut jobs, window());
        let mut turn = station.take_turn(&mut jobs);
        let mut served = Vec::new();
        let mut now = ends_at;
        while let Some(job) = turn {
            served.push(job);
            now = station.begin(now, job, SimDuration::from_ns(5), &mut jobs);
            station.depart(now, job, &mut jobs, window());
            turn = station.take_turn(&mut jobs);
        }
        assert_eq!(served, waiting);
        assert_eq!(station.close(now, window()).map(|account| account.busy_ns), Ok(25));
    }

    #[test]
    fn a_job_that_leaves_the_queue_is_not_served() {
        let mut jobs = Jobs::default();
        let mut station = Station::new(1);
        let [first, second, third] = [0; 3].map(|ns| {
            let job = jobs.arriving(ns);
            station.arrive(SimTime::ZERO, job, &mut jobs, window());
            if station.busy_cores() == 0 {
                station.begin(SimTime::ZERO, job, SimDuration::from_ns(10), &mut jobs);
            }
            job
        });
        station.leave(SimTime::from_ns(4), second, &mut jobs, window());
        assert_eq!(station.waiting_count(), 1);
        let end = SimTime::from_ns(10);
        station.depart(end, first, &mut jobs, window());
        assert_eq!(station.unlink_left(&mut jobs), Some(second));
        assert_eq!(station.unlink_left(&mut jobs), None);
        assert_eq!(station.take_turn(&mut jobs), Some(third));
        station.begin(end, third, SimDuration::from_ns(5), &mut jobs);
        station.depart(SimTime::from_ns(15), third, &mut jobs, window());
        let account = station.close(SimTime::from_ns(15), window()).expect("the conservation checks pass");
        assert_eq!((account.busy_ns, account.level_area_ns), (15, 10 + 4 + 15));
    }

    #[test]
    fn an_interrupted_job_keeps_its_core_but_adds_no_busy_time() {
        let mut jobs = Jobs::default();
        let mut station = Station::new(2);
        let job = jobs.arriving(0);
        station.arrive(SimTime::ZERO, job, &mut jobs, window());
        station.begin(SimTime::ZERO, job, SimDuration::from_ns(10), &mut jobs);
        let rest = station.interrupt(SimTime::from_ns(4), job, &mut jobs, window());
        assert_eq!((rest, station.block()), (SimDuration::from_ns(6), 1));
        let waiting = jobs.arriving(5);
        let admission = station.arrive(SimTime::from_ns(5), waiting, &mut jobs, window());
        assert_eq!(admission, Admission::Waits);
        let end = station.go_on(SimTime::from_ns(20), job, rest, &mut jobs);
        assert_eq!(station.take_turn(&mut jobs), Some(waiting));
        assert_eq!(end, SimTime::from_ns(26));
        station.depart(end, job, &mut jobs, window());
        station.cut_off(end, waiting, &jobs, window());
        assert_eq!(station.close(end, window()).map(|account| account.busy_ns), Ok(10));
    }

    #[test]
    fn an_unaccounted_job_violates_littles_law() {
        let mut jobs = Jobs::default();
        let mut station = Station::new(1);
        let job = jobs.arriving(0);
        station.arrive(SimTime::ZERO, job, &mut jobs, window());
        station.begin(SimTime::ZERO, job, SimDuration::from_ns(50), &mut jobs);
        let end = SimTime::from_ns(20);
        let broken = station.clone().close(end, window());
        assert!(matches!(broken, Err(StationError::LittlesLawBroken { level_area_ns: 20, stay_area_ns: 0 })));
        station.cut_off(end, job, &jobs, window());
        assert_eq!(station.close(end, window()).map(|account| account.busy_ns), Ok(20));
    }
}
