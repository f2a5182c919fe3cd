//! Tracks jobs that several agents run, because a claim was not yet written or a lease expired.

use std::collections::BTreeMap;

use crate::swarm::{Fabric, Ports, TaskId};

/// Leases, and jobs with several *copies*. Each agent that runs a job has a copy, which is a task with its own latency
/// account.
#[derive(Clone, Debug, Default)]
pub(super) struct Claims {
    /// The job that each copy belongs to.
    job_of: BTreeMap<TaskId, u32>,
    jobs: BTreeMap<u32, Job>,
    job_count: u32,
    /// The copy that each lease covers, keyed by lease number.
    leases: BTreeMap<u32, TaskId>,
    lease_of: BTreeMap<TaskId, u32>,
    lease_count: u32,
}

#[derive(Clone, Debug, Default)]
struct Job {
    /// All copies, until the first has finished.
    copies: Vec<TaskId>,
    copy_count: u64,
    finished_count: u64,
    /// Whether an agent has executed a copy. A queue learns of that later.
    is_executed: bool,
}

/// The outcome of finishing one copy of a job.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Finish {
    /// This copy finished first, which makes the listed copies redundant.
    First(Vec<TaskId>),
    /// Another copy finished earlier.
    Duplicate,
}

impl Claims {
    /// Creates another copy of the job of `task`. It takes as long as the first, because it is the same work.
    pub(super) fn copy<P: Ports>(&mut self, task: TaskId, fabric: &mut Fabric<P>) -> TaskId {
        let number = *self.job_of.entry(task).or_insert_with(|| {
            self.job_count = self.job_count.wrapping_add(1);
            self.jobs.insert(self.job_count, Job { copies: vec![task], ..Job::default() });
            self.job_count
        });
        let copy = fabric.split(task);
        fabric.count_copy(task);
        self.job_of.insert(copy, number);
        let job = self.jobs.get_mut(&number).expect("a job exists while it has copies");
        job.copies.push(copy);
        job.copy_count += 1;
        copy
    }

    /// Like [`Claims::copy`], for an agent that claims the job at the same time as another. It is never faster, but it can
    /// be slower. Otherwise both would finish together, and claim every later job together too.
    pub(super) fn copy_for_rival<P: Ports>(&mut self, task: TaskId, fabric: &mut Fabric<P>) -> TaskId {
        let copy = self.copy(task, fabric);
        fabric.redraw_if_longer(copy, self.jobs[&self.job_of[&copy]].copy_count);
        copy
    }

    /// Reports the work on `task`, which has just ended, as a duplicate if an agent has executed another copy before.
    #[inline]
    pub(super) fn note_executed<P: Ports>(&mut self, task: TaskId, fabric: &mut Fabric<P>) {
        let job = self.job_of.get(&task).and_then(|number| self.jobs.get_mut(number));
        if job.is_some_and(|job| std::mem::replace(&mut job.is_executed, true)) {
            fabric.note_duplicate(task);
        }
    }

    /// Removes `task` if it has ended without a result, while another copy goes on. Returns whether it has.
    #[inline]
    pub(super) fn remove_if_spent<P: Ports>(&mut self, task: TaskId, fabric: &mut Fabric<P>) -> bool {
        fabric.take_spent(task) && !self.withdraw(task, fabric)
    }

    /// Marks one copy of a job as finished.
    pub(super) fn finish(&mut self, task: TaskId) -> Finish {
        self.end_lease(task);
        let Some(number) = self.job_of.remove(&task) else { return Finish::First(Vec::new()) };
        let job = self.jobs.get_mut(&number).expect("a job exists while it has copies");
        job.finished_count += 1;
        let (is_first, mut others) = (job.finished_count == 1, std::mem::take(&mut job.copies));
        others.retain(|copy| *copy != task);
        if job.finished_count > job.copy_count {
            self.jobs.remove(&number);
        }
        if is_first { Finish::First(others) } else { Finish::Duplicate }
    }

    /// Removes a copy that has become void. Returns whether its job must restart, because it is unfinished and has no
    /// other copy.
    pub(super) fn withdraw<P: Ports>(&mut self, task: TaskId, fabric: &mut Fabric<P>) -> bool {
        let job = self.job_of.get(&task).and_then(|number| self.jobs.get_mut(number));
        let Some(job) = job.filter(|job| job.copies.len() > 1) else {
            return self.finish(task) != Finish::Duplicate;
        };
        job.copies.retain(|copy| *copy != task);
        job.copy_count -= 1;
        if fabric.task(task).is_released {
            fabric.take_over(job.copies[0]);
        }
        self.job_of.remove(&task);
        self.end_lease(task);
        false
    }

    /// Starts a lease on `task`, and returns the lease number.
    pub(super) fn begin_lease(&mut self, task: TaskId) -> u32 {
        self.lease_count = self.lease_count.wrapping_add(1);
        self.leases.insert(self.lease_count, task);
        self.lease_of.insert(task, self.lease_count);
        self.lease_count
    }

    /// Expires a lease. Returns its task, unless the lease has already ended.
    pub(super) fn expire_lease(&mut self, number: u32) -> Option<TaskId> {
        let task = self.leases.remove(&number)?;
        self.lease_of.remove(&task);
        Some(task)
    }

    /// Cancels the lease on `task`, if any.
    pub(super) fn end_lease(&mut self, task: TaskId) {
        if let Some(number) = self.lease_of.remove(&task) {
            self.leases.remove(&number);
        }
    }
}
