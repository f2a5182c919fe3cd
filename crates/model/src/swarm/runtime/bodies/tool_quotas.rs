//! Tool calls wait for their quota in the order of their arrival, as behind a client's rate limiter.
//!
//! Each waiting call is a job that has the index of its quota as its attempt. Only the first of a queue has an event. A
//! call that leaves stays in the queue without a frame.

use ceiling_core::stations::JobId;

use super::canceling::Reason;
use super::frames::{Frame, State};
use super::{BodyRunner, Services, frame_of_tag, frame_tag};
use crate::swarm::runtime::accounting::trace_log::log_wait;
use crate::swarm::runtime::engine::Engine;
use crate::swarm::setback::Setback;
use crate::swarm::state::job::Stage;
use crate::swarm::{Fate, Message, Part, Ports, StationId, Tag, TaskId};

impl BodyRunner {
    /// Takes a request of `quota` for a frame that calls `tool`. Returns whether the frame has to wait.
    #[inline(never)]
    pub(super) fn await_quota<P: Ports>(
        &mut self,
        run: &mut Services<'_, P>,
        index: u32,
        quota: u16,
        tool: u16,
    ) -> bool {
        let account = self.table.get(index).account;
        let now = run.engine.now();
        let queue = self.quota_queues.entry(quota).or_default();
        let wait = match queue.is_empty().then(|| run.calls.present().take_request(run.engine, quota, now)) {
            Some(Some(wait)) if wait.is_zero() => return false,
            Some(None) => {
                run.calls.present().divert_request(run.engine, quota);
                run.engine.abandon(account, Setback::SpentQuota(quota));
                self.wake(run.engine, index);
                return true;
            }
            wait => wait.flatten(),
        };
        let message =
            Message::call(account, StationId(self.first_tool.0 + u32::from(tool)), frame_tag(index));
        let job = run.engine.stations.jobs.insert(message, Stage::AwaitingQuota);
        run.engine.stations.jobs.get_mut(job).attempt = quota;
        queue.push_back(job);
        wait.into_iter().for_each(|wait| run.engine.retry_after(job, wait));
        let frame = self.table.get(index);
        frame.state = State::AwaitingQuota(job);
        frame.asked_at = now;
        true
    }

    /// Lets the calls in the queue that starts with `first` go on, as far as their quota has requests.
    pub(in crate::swarm) fn on_quota_refilled<P: Ports>(&mut self, run: &mut Services<'_, P>, first: JobId) {
        let quota = run.engine.stations.jobs.get(first).attempt;
        while let Some(job) = self.quota_queues.entry(quota).or_default().pop_front() {
            if let Some(index) = frame_of_tag(run.engine.message(job).tag) {
                let is_wanted = self.table.fate(run.engine, index) == Fate::Open;
                let asked_at = self.table.get(index).asked_at;
                let wait = is_wanted
                    .then(|| run.calls.present().take_request(run.engine, quota, asked_at))
                    .flatten();
                if let Some(wait) = wait.filter(|wait| !wait.is_zero()) {
                    self.quota_queues.entry(quota).or_default().push_front(job);
                    return run.engine.retry_after(job, wait);
                }
                self.end_wait_for_quota(run.engine, index, job);
                self.progress_count += 1;
                self.wake(run.engine, index);
            }
            run.engine.stations.jobs.remove(job);
        }
    }

    /// Takes a frame that is canceled out of the queue of its quota.
    pub(super) fn leave_quota<P: Ports>(
        &mut self,
        run: &mut Services<'_, P>,
        index: u32,
        job: JobId,
        reason: Reason,
    ) {
        self.end_wait_for_quota(run.engine, index, job);
        let entry = run.engine.stations.jobs.get_mut(job);
        entry.message = Message::call(TaskId::NONE, entry.message.to, Tag::NONE);
        let quota = entry.attempt;
        if reason == Reason::Failure {
            run.calls.present().divert_request(run.engine, quota);
        }
    }

    fn end_wait_for_quota<P: Ports>(&mut self, engine: &mut Engine<P>, index: u32, job: JobId) {
        let Frame { account, asked_at, .. } = *self.table.get(index);
        let quota = engine.stations.jobs.get(job).attempt;
        log_wait(engine, job, asked_at, engine.now());
        engine.charge(account, Part::Provider);
        engine.note_delay(account, Setback::Quota(quota), engine.now() - asked_at);
    }
}
