//! Claims: which jobs several agents do, since one had not written its claim when another read what waits, or since its
//! lease ran out.

use std::collections::BTreeMap;

use crate::swarm::{Fabric, Ports, TaskId};

/// Jobs with several accounts: one for each agent that does them.
#[derive(Clone, Debug, Default)]
pub(super) struct Claims {
    /// By account: the job that it is of.
    job_of: BTreeMap<TaskId, u32>,
    jobs: BTreeMap<u32, Job>,
    job_count: u32,
    /// By the number of a lease: the account that it is of.
    leases: BTreeMap<u32, TaskId>,
    lease_of: BTreeMap<TaskId, u32>,
    lease_count: u32,
}

#[derive(Clone, Debug, Default)]
struct Job {
    /// Those who have not done it yet.
    accounts: Vec<TaskId>,
    copy_count: u64,
    is_done: bool,
}

/// What it means that an agent has done a job.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Finish {
    /// It is the first; these accounts are for nothing now.
    First(Vec<TaskId>),
    /// Somebody else was faster.
    Again,
}

impl Claims {
    /// A second account of the job of `task`, for another agent, who takes a time of its own.
    pub(super) fn copy<P: Ports>(&mut self, task: TaskId, fabric: &mut Fabric<P>) -> TaskId {
        let number = *self.job_of.entry(task).or_insert_with(|| {
            self.job_count = self.job_count.wrapping_add(1);
            self.jobs.insert(self.job_count, Job { accounts: vec![task], ..Job::default() });
            self.job_count
        });
        let copy = fabric.split(task);
        self.job_of.insert(copy, number);
        let job = self.jobs.get_mut(&number).expect("it has accounts");
        job.accounts.push(copy);
        job.copy_count += 1;
        fabric.redraw(copy, job.copy_count);
        copy
    }

    /// The agent of an account has done its job.
    pub(super) fn finish(&mut self, task: TaskId) -> Finish {
        self.end_lease(task);
        let Some(number) = self.job_of.remove(&task) else { return Finish::First(Vec::new()) };
        let job = self.jobs.get_mut(&number).expect("it has accounts");
        job.accounts.retain(|account| *account != task);
        let was_done = std::mem::replace(&mut job.is_done, true);
        let others = job.accounts.clone();
        if others.is_empty() {
            self.jobs.remove(&number);
        }
        if was_done { Finish::Again } else { Finish::First(others) }
    }

    /// Begins the lease of an account. Returns its number.
    pub(super) fn begin_lease(&mut self, task: TaskId) -> u32 {
        self.lease_count = self.lease_count.wrapping_add(1);
        self.leases.insert(self.lease_count, task);
        self.lease_of.insert(task, self.lease_count);
        self.lease_count
    }

    /// The time of a lease is over. Returns its account, if that has not ended.
    pub(super) fn run_out(&mut self, number: u32) -> Option<TaskId> {
        let task = self.leases.remove(&number)?;
        self.lease_of.remove(&task);
        Some(task)
    }

    /// The lease of an account is nobody's concern any more.
    pub(super) fn end_lease(&mut self, task: TaskId) {
        if let Some(number) = self.lease_of.remove(&task) {
            self.leases.remove(&number);
        }
    }
}
