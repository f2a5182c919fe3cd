//! Measures where the agents' time goes while they work on one job.

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::{Figures, MetricKey};
use ceiling_model::swarm::{Part, Task, TaskId, WorkEvent};

/// The working time of all agents, by its use.
#[derive(Default)]
pub(super) struct AgentTime {
    /// By task slot.
    attempts: Vec<Attempt>,
    /// By job of the backlog: the useful time, which is wasted if the job fails.
    useful_ns: Vec<u64>,

    duplicated_ns: u128,
    redone_ns: u128,
    canceled_ns: u128,
    reading_ns: u128,
    /// The service of failed model calls, which is a part of the other sums.
    failed_ns: u128,
}

/// The work on a task since it has started or restarted.
#[derive(Clone, Copy, Default)]
struct Attempt {
    is_open: bool,
    /// The part of the task's processing time that is not this attempt's.
    earlier_ns: u64,
    reading_ns: u64,
    /// What the attempt has added to the useful time, once it has finished.
    useful_ns: u64,
}

/// What makes the work of a finished step less useful.
#[derive(Clone, Copy, Default)]
pub(super) struct Waste {
    pub(super) is_rework: bool,
    /// The time in which the step has solved a problem whose answer was known.
    pub(super) redundant_ns: u64,
    /// The time in which the step has solved its problem after a reuse had failed.
    pub(super) after_failed_reuse_ns: Option<u64>,
    /// The time since the whole job was done.
    pub(super) late_ns: u64,
}

impl AgentTime {
    #[inline(never)]
    pub(super) fn note(&mut self, id: TaskId, task: &Task, event: WorkEvent, waste: Waste) {
        self.attempts.resize(self.attempts.len().max(id.index() + 1), Attempt::default());
        let attempt = &mut self.attempts[id.index()];
        let processing_ns = task.parts_ns()[Part::Decide as usize];
        let work_ns = processing_ns.saturating_sub(attempt.earlier_ns + waste.late_ns);
        let job = task.number() as usize;
        self.useful_ns.resize(self.useful_ns.len().max(job + 1), 0);
        let next = Attempt { earlier_ns: processing_ns, ..Attempt::default() };
        match event {
            // A step that was preempted or paused begins again.
            WorkEvent::Begun if attempt.is_open => (),
            WorkEvent::Begun => *attempt = Attempt { is_open: true, ..next },
            WorkEvent::Conflicted(_) => (),
            WorkEvent::Delegated(time) => attempt.earlier_ns += time.as_ns(),
            WorkEvent::Read(time) => attempt.reading_ns += time.as_ns(),
            WorkEvent::Duplicate => {
                let useful_ns = std::mem::take(&mut attempt.useful_ns).min(self.useful_ns[job]);
                self.useful_ns[job] -= useful_ns;
                self.duplicated_ns += u128::from(useful_ns);
            }
            WorkEvent::FinishedTurn => {
                (self.reading_ns, *attempt) = (self.reading_ns + u128::from(work_ns), next);
            }
            WorkEvent::Finished if !waste.is_rework => {
                let reading_ns = attempt.reading_ns.min(work_ns);
                let solving_ns = waste.after_failed_reuse_ns.unwrap_or(u64::MAX).min(work_ns - reading_ns);
                let redundant_ns = waste.redundant_ns.min(solving_ns);
                *attempt = Attempt { useful_ns: solving_ns - redundant_ns, ..next };
                self.reading_ns += u128::from(reading_ns);
                self.redone_ns += u128::from(work_ns - reading_ns - solving_ns);
                self.duplicated_ns += u128::from(redundant_ns);
                self.useful_ns[job] = self.useful_ns[job].saturating_add(attempt.useful_ns);
            }
            WorkEvent::Canceled => {
                self.canceled_ns += u128::from(work_ns);
                *attempt = next;
            }
            WorkEvent::Finished | WorkEvent::Discarded => {
                (self.redone_ns, *attempt) = (self.redone_ns + u128::from(work_ns), next);
            }
        }
    }

    /// Counts the finished steps of a job that is lost or abandoned as wasted.
    pub(super) fn note_failed_job(&mut self, task: &Task) {
        self.redone_ns +=
            u128::from(self.useful_ns.get_mut(task.number() as usize).map_or(0, std::mem::take));
    }

    pub(super) fn note_failed_service(&mut self, spent: SimDuration) {
        self.failed_ns += u128::from(spent.as_ns());
    }

    /// Sets the metrics of a job that has taken `agent_count` agents `done_s` seconds.
    pub(super) fn set_metrics(&self, agent_count: u32, done_s: f64, can_cancel: bool, metrics: &mut Figures) {
        use MetricKey::*;
        let useful_ns: u128 = self.useful_ns.iter().copied().map(u128::from).sum();
        let kept_s =
            [useful_ns, self.duplicated_ns, self.reading_ns, self.canceled_ns].map(|ns| ns as f64 / 1e9);
        let work_s = kept_s.iter().sum::<f64>() + self.redone_ns as f64 / 1e9;
        // Calls fail alike in every kind of work.
        let failed_ratio = (self.failed_ns as f64 / 1e9 / work_s).min(1.0);
        let kept_s = kept_s.map(|time_s| time_s * (1.0 - failed_ratio));
        let redone_s = self.redone_ns as f64 / 1e9 + failed_ratio * (work_s - self.redone_ns as f64 / 1e9);
        // Rounding must not make the waiting time negative.
        let all_s = (f64::from(agent_count) * done_s).max(work_s);
        metrics.set(WorkTime, work_s);
        let [useful, duplicated, reading, wasted] = kept_s.map(|time_s| Some(time_s / all_s));
        metrics.set_all([UsefulTime, DuplicatedTime, ReadingTime], [useful, duplicated, reading]);
        metrics.set(WastedTime, wasted.filter(|_| can_cancel));
        metrics.set_all(
            [RedoneTime, WaitingTime],
            [redone_s, all_s - work_s].map(|time_s| Some(time_s / all_s)),
        );
    }
}
