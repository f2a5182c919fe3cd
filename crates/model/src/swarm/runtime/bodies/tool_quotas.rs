//! Tool calls wait for their quota by the ranks of their tasks, as behind a client's rate limiter.
//!
//! Each waiting call is a job that has the index of its quota as its attempt. Only one job of a queue has an event. A
//! call that leaves stays in the queue without a frame.

use std::collections::VecDeque;

use ceiling_core::stations::{JobId, Rank};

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
        let rank = run.engine.rank(account);
        let is_first = queue.iter().all(VecDeque::is_empty);
        let wait = match is_first.then(|| run.calls.present().take_request(run.engine, quota, now)) {
            Some(Some(wait)) if wait.is_zero() => {
                queue.end_turn(rank);
                return false;
            }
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
        queue.get(rank).push_back((job, rank));
        wait.into_iter().for_each(|wait| run.engine.retry_after(job, wait));
        let frame = self.table.get(index);
        frame.state = State::AwaitingQuota(job);
        frame.asked_at = now;
        true
    }

    /// Lets the calls in the queue that has the job `due` go on, as far as their quota has requests.
    pub(in crate::swarm) fn on_quota_refilled<P: Ports>(&mut self, run: &mut Services<'_, P>, due: JobId) {
        let quota = run.engine.stations.jobs.get(due).attempt;
        // A lane of low priority may never get its turn.
        for lane in self.quota_queues.entry(quota).or_default().iter_mut() {
            while let Some((job, _)) = lane.pop_front_if(|(job, _)| run.engine.message(*job).tag == Tag::NONE)
            {
                run.engine.stations.jobs.remove(job);
            }
        }
        while let Some((job, rank)) = self.next_for_quota(quota) {
            if let Some(index) = frame_of_tag(run.engine.message(job).tag) {
                let is_wanted = self.table.fate(run.engine, index) == Fate::Open;
                let asked_at = self.table.get(index).asked_at;
                let wait = is_wanted
                    .then(|| run.calls.present().take_request(run.engine, quota, asked_at))
                    .flatten();
                if let Some(wait) = wait.filter(|wait| !wait.is_zero()) {
                    self.quota_queues.entry(quota).or_default().get(rank).push_front((job, rank));
                    return run.engine.retry_after(job, wait);
                }
                if wait.is_some() {
                    self.quota_queues.entry(quota).or_default().end_turn(rank);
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

    /// Takes the first call out of a queue. Its lane keeps the turn until a call has got a request.
    fn next_for_quota(&mut self, quota: u16) -> Option<(JobId, Rank)> {
        self.quota_queues.get_mut(&quota)?.iter_mut().find_map(VecDeque::pop_front)
    }

    fn end_wait_for_quota<P: Ports>(&mut self, engine: &mut Engine<P>, index: u32, job: JobId) {
        let Frame { account, asked_at, .. } = *self.table.get(index);
        let quota = engine.stations.jobs.get(job).attempt;
        log_wait(engine, job, asked_at, engine.now());
        engine.charge(account, Part::Provider);
        engine.note_delay(account, Setback::Quota(quota), engine.now() - asked_at);
    }
}
