//! Admission control: limits the requests or sessions in progress, and queues or rejects the others before any plane sees them.
//!
//! The waiting request with the highest priority is admitted first. A full queue rejects a request of any priority.

use ceiling_core::kernel::SimTime;
use ceiling_core::metrics::TimeWeightedLevel;
use ceiling_core::stations::Window;

use crate::swarm::TaskId;
use crate::swarm::behavior::AdmissionConfig;
use crate::swarm::waiting_list::WaitingList;

/// The state of admission control.
pub(in crate::swarm) struct Admission {
    config: AdmissionConfig,
    in_progress: TimeWeightedLevel,
    queue: WaitingList,
    /// By task: the time at which it is rejected, if it is in the queue.
    deadlines: Vec<Option<SimTime>>,
    waiting: TimeWeightedLevel,
    /// The number of admissions in the window.
    admitted_count: u64,
    totals: AdmissionTotals,
}

/// The results of admission control.
#[derive(Clone, Copy, Debug, Default)]
pub struct AdmissionTotals {
    /// The mean number of admitted requests in progress in the window ÷ their maximum.
    pub busy_ratio: f64,
    /// The mean number of requests that wait in the window.
    pub waiting_count: f64,
    /// The rejected requests that arrived in the window.
    pub rejected_count: u64,
    /// The requests that were rejected in the window.
    pub rejected_in_window_count: u64,
    /// If sessions are admitted: their mean wait, by Little's law.
    pub session_wait_s: Option<f64>,
}

/// What happens to a request that arrives.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::swarm) enum Verdict {
    Admitted,
    /// The request waits, at most until this instant if there is one.
    Queued(Option<SimTime>),
    Rejected,
}

impl Admission {
    pub(in crate::swarm) fn new(config: AdmissionConfig) -> Admission {
        let (in_progress, queue, deadlines, waiting, totals) = Default::default();
        Admission { config, in_progress, queue, deadlines, waiting, admitted_count: 0, totals }
    }

    pub(in crate::swarm) fn counts_sessions(&self) -> bool {
        self.config.counts_sessions
    }

    pub(in crate::swarm) fn admitted_now(&self) -> u64 {
        self.in_progress.level()
    }

    pub(in crate::swarm) fn arrive(
        &mut self,
        now: SimTime,
        window: Window,
        task: TaskId,
        priority: u8,
    ) -> Verdict {
        if self.in_progress.level() < self.config.in_progress_max.into() {
            self.in_progress.raise(now, 1, window);
            self.admitted_count += u64::from(window.contains(now));
            return Verdict::Admitted;
        }
        if self.config.queue_capacity.is_some_and(|capacity| self.queue.len() >= capacity as usize) {
            return Verdict::Rejected;
        }
        let deadline = self.config.wait_max.map(|wait| now + wait);
        self.queue.push(task, priority);
        self.deadlines.resize(self.deadlines.len().max(task.index() + 1), None);
        self.deadlines[task.index()] = Some(deadline.unwrap_or(SimTime::MAX));
        self.waiting.raise(now, 1, window);
        Verdict::Queued(deadline)
    }

    /// Ends an admitted request. Returns the waiting request that is admitted in its place.
    pub(in crate::swarm) fn depart(&mut self, now: SimTime, window: Window) -> Option<TaskId> {
        let next = self.queue.pop().inspect(|task| self.deadlines[task.index()] = None);
        let level = if next.is_some() { &mut self.waiting } else { &mut self.in_progress };
        level.lower(now, 1, window);
        self.admitted_count += u64::from(next.is_some() && window.contains(now));
        next
    }

    /// Removes a request that has waited too long, if there is one.
    pub(in crate::swarm) fn take_expired(&mut self, now: SimTime, window: Window) -> Option<TaskId> {
        let task = self.queue.pop_if(|task| self.deadlines[task.index()] <= Some(now))?;
        self.waiting.lower(now, 1, window);
        self.deadlines[task.index()] = None;
        Some(task)
    }

    pub(in crate::swarm) fn is_waiting(&self, task: TaskId) -> bool {
        self.deadlines.get(task.index()).is_some_and(Option::is_some)
    }

    /// The requests that wait.
    pub(in crate::swarm) fn waiting(&self) -> impl Iterator<Item = TaskId> {
        self.queue.tasks()
    }

    /// Counts the rejection of a request that arrived at `arrived_at`.
    pub(in crate::swarm) fn count_rejection(&mut self, now: SimTime, window: Window, arrived_at: SimTime) {
        self.totals.rejected_count += u64::from(window.contains(arrived_at));
        self.totals.rejected_in_window_count += u64::from(window.contains(now));
    }

    pub(in crate::swarm) fn close(mut self, now: SimTime, window: Window) -> AdmissionTotals {
        self.in_progress.set(now, self.in_progress.level(), window);
        let busy_ratio = self.in_progress.mean(window) / f64::from(self.config.in_progress_max);
        self.waiting.set(now, self.waiting.level(), window);
        let wait_s = self.waiting.mean(window) * window.length().as_s() / self.admitted_count.max(1) as f64;
        AdmissionTotals {
            busy_ratio,
            waiting_count: self.waiting.mean(window),
            session_wait_s: self.config.counts_sessions.then_some(wait_s),
            ..self.totals
        }
    }
}
