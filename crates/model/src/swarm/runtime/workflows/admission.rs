//! Admission control: limits the requests or sessions in progress, and queues or rejects the others before any plane sees them.
//!
//! A request needs a slot of the overall limit and one of its kind's, and takes both at once. Of the waiting requests that
//! can get theirs, the one with the highest priority is admitted first. A full queue rejects a request of any priority.

mod limit;

use std::cmp::Reverse;

use ceiling_core::kernel::SimTime;
use ceiling_core::stations::{Rank, Window};

use self::limit::Limit;
pub use self::limit::LimitTotals;
use crate::swarm::TaskId;
use crate::swarm::behavior::AdmissionConfig;
use crate::swarm::waiting_list::WaitingList;

/// The state of admission control.
pub(in crate::swarm) struct Admission {
    config: AdmissionConfig,
    is_fair: bool,
    /// The overall limit, and then that of each kind.
    limits: Vec<Option<Limit>>,
    queue: WaitingList,
    /// By task: its wait, if it is in the queue.
    waits: Vec<Option<Wait>>,
    /// The number of requests that have queued.
    queued_count: u64,
    /// The number of sessions or requests that the overall limit has admitted in the window.
    admitted_count: u64,
    totals: AdmissionTotals,
}

/// A request, with the slots that it takes or gives back.
#[derive(Clone, Copy, Debug)]
pub(in crate::swarm) struct Request {
    pub(in crate::swarm) task: TaskId,
    pub(in crate::swarm) priority: u8,
    pub(in crate::swarm) kind: u8,
    /// Whether its session has the slot of the overall limit, so that the request neither takes nor returns one.
    pub(in crate::swarm) is_in_session: bool,
}

#[derive(Clone, Copy, Debug)]
struct Wait {
    request: Request,
    /// Its position in the order of arrival.
    number: u64,
    began_at: SimTime,
    /// The index of the limit that it has found full.
    limit: usize,
}

/// The results of admission control.
#[derive(Clone, Debug, Default)]
pub struct AdmissionTotals {
    /// The use of each limit.
    pub limits: Vec<LimitTotals>,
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

const OVERALL: usize = 0;

impl Request {
    /// The indices of the limits whose slots it takes or gives back.
    fn limits(self) -> impl Iterator<Item = usize> {
        std::iter::once(1 + usize::from(self.kind)).chain((!self.is_in_session).then_some(OVERALL))
    }
}

impl AdmissionTotals {
    /// The rejected requests that arrived in the window.
    pub fn rejected_count(&self) -> u64 {
        self.limits.iter().map(|limit| limit.rejected_count).sum()
    }
}

impl Admission {
    pub(in crate::swarm) fn new(config: AdmissionConfig, is_fair: bool) -> Admission {
        let overall = config.in_progress_max.map(|count| Limit::new(None, count));
        let of_kinds =
            (0..).zip(&config.kind_maxima).map(|(kind, count)| Some(Limit::new(Some(kind), (*count)?)));
        Admission {
            limits: std::iter::once(overall).chain(of_kinds).collect(),
            config,
            is_fair,
            queue: WaitingList::default(),
            waits: Vec::new(),
            queued_count: 0,
            admitted_count: 0,
            totals: AdmissionTotals::default(),
        }
    }

    pub(in crate::swarm) fn counts_sessions(&self) -> bool {
        self.config.counts_sessions
    }

    /// The kind of each limit, unless it is the overall one, with the number of its slots that are taken.
    pub(in crate::swarm) fn admitted_now(&self) -> impl Iterator<Item = (Option<u8>, u64)> {
        self.limits.iter().flatten().map(Limit::taken)
    }

    pub(in crate::swarm) fn arrive(&mut self, now: SimTime, window: Window, request: Request) -> Verdict {
        // The offered load of a limit on sessions is compared with all requests.
        for index in (Request { is_in_session: false, ..request }).limits() {
            self.change(index, |limit| limit.count_arrival(now, window));
        }
        let Some(limit) = self.full_limit(request) else {
            self.take_slots(now, window, request);
            return Verdict::Admitted;
        };
        if self.config.queue_capacity.is_some_and(|capacity| self.queue.len() >= capacity as usize) {
            self.count_rejection(now, window, limit, now);
            return Verdict::Rejected;
        }
        // All requests of a lane need the same slots, so none waits behind one that another limit holds back.
        let has_own_lane = self.is_fair || !self.config.kind_maxima.is_empty();
        let lane = if has_own_lane { 2 * request.kind + u8::from(request.is_in_session) } else { 0 };
        self.queue.push(request.task, Rank { priority: request.priority, lane });
        self.queued_count += 1;
        self.waits.resize(self.waits.len().max(request.task.index() + 1), None);
        self.waits[request.task.index()] =
            Some(Wait { request, number: self.queued_count, began_at: now, limit });
        self.change(limit, |limit| limit.begin_wait(now, window));
        Verdict::Queued(self.config.wait_max.map(|wait| now + wait))
    }

    /// Frees the slots of an admitted request that has ended.
    pub(in crate::swarm) fn depart(&mut self, now: SimTime, window: Window, request: Request) {
        request.limits().for_each(|index| self.change(index, |limit| limit.free_slot(now, window)));
    }

    /// Frees the slot of a session whose last request was rejected.
    pub(in crate::swarm) fn end_session(&mut self, now: SimTime, window: Window) {
        self.change(OVERALL, |limit| limit.free_slot(now, window));
    }

    /// Admits the next waiting request, if any can get its slots.
    pub(in crate::swarm) fn admit_next(&mut self, now: SimTime, window: Window) -> Option<TaskId> {
        let firsts = self.queue.firsts().filter_map(|task| self.waits[task.index()]);
        let ready = firsts.filter(|wait| self.full_limit(wait.request).is_none());
        // With fair turns, the lanes are already in the order of service.
        let order = |wait: &Wait| (!self.is_fair).then_some((Reverse(wait.request.priority), wait.number));
        let next = ready.min_by_key(order)?;
        let task = self.queue.pop_if(|task| task == next.request.task)?;
        self.end_wait(now, window, next);
        self.take_slots(now, window, next.request);
        Some(task)
    }

    /// Removes a request that has waited too long, if there is one.
    pub(in crate::swarm) fn take_expired(&mut self, now: SimTime, window: Window) -> Option<TaskId> {
        let wait_max = self.config.wait_max?;
        let is_overdue =
            |task: TaskId| self.waits[task.index()].is_some_and(|wait| now - wait.began_at >= wait_max);
        let task = self.queue.remove_first_if(is_overdue)?;
        let wait = self.waits[task.index()]?;
        self.end_wait(now, window, wait);
        self.count_rejection(now, window, wait.limit, wait.began_at);
        Some(task)
    }

    pub(in crate::swarm) fn is_waiting(&self, task: TaskId) -> bool {
        self.waits.get(task.index()).is_some_and(Option::is_some)
    }

    /// The requests that wait.
    pub(in crate::swarm) fn waiting(&self) -> impl Iterator<Item = TaskId> {
        self.queue.tasks()
    }

    pub(in crate::swarm) fn close(self, now: SimTime, window: Window) -> AdmissionTotals {
        let limits: Vec<LimitTotals> =
            self.limits.into_iter().flatten().map(|one| one.close(now, window)).collect();
        let wait_s = limits[0].waiting_count * window.length().as_s() / self.admitted_count.max(1) as f64;
        AdmissionTotals {
            limits,
            session_wait_s: self.config.counts_sessions.then_some(wait_s),
            ..self.totals
        }
    }

    /// The index of a limit that has no slot for `request`. That of its kind comes first.
    fn full_limit(&self, request: Request) -> Option<usize> {
        request
            .limits()
            .find(|index| self.limits.get(*index).is_some_and(|one| one.as_ref().is_some_and(Limit::is_full)))
    }

    fn take_slots(&mut self, now: SimTime, window: Window, request: Request) {
        request.limits().for_each(|index| self.change(index, |limit| limit.take_slot(now, window)));
        self.admitted_count += u64::from(!request.is_in_session && window.contains(now));
    }

    fn end_wait(&mut self, now: SimTime, window: Window, wait: Wait) {
        self.waits[wait.request.task.index()] = None;
        self.change(wait.limit, |limit| limit.end_wait(now, window));
    }

    fn count_rejection(&mut self, now: SimTime, window: Window, limit: usize, arrived_at: SimTime) {
        self.change(limit, |limit| limit.count_rejection(arrived_at, window));
        self.totals.rejected_in_window_count += u64::from(window.contains(now));
    }

    /// Changes the limit with this index, if there is one.
    fn change(&mut self, index: usize, change: impl FnOnce(&mut Limit)) {
        if let Some(Some(limit)) = self.limits.get_mut(index) {
            change(limit);
        }
    }
}
