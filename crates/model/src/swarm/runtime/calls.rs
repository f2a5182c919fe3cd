//! The client of model calls: attempts, timeouts and retries.
//!
//! ```text
//! agent ──call──▶ provider   served at once, or queued
//! agent ◀─answer─ provider   rejected, failed or timed out: retried after a delay, or abandoned
//! ```
//!
//! An agent makes one call for each step and is blocked until the answer. A rejected call is retried after the
//! provider's Retry-After time, and not before the rate limits allow it. A caller with a retry policy uses its own
//! delays, and abandons the workflow after the last attempt. After a timeout the provider's slot is free at once, and
//! the next attempt draws a new service time.
//!
//! The wait at the provider and the delays between attempts are charged to [`Part::Provider`]. The service is charged
//! to [`Part::Decide`], with or without an answer. Neither counts as coordination, because a single agent would wait
//! as long. There is no network delay or CPU time for a call: measured step durations include them.

mod batch;
mod provider;

use ceiling_core::internal::{Pool, Stream};
use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::random::{Sampler, mixed, uniform};
use ceiling_core::stations::{JobId, Together};

use self::provider::{Provider, Response};
use super::engine::Engine;
use super::execution::work_time::WorkTime;
use crate::swarm::state::job::Stage;
use crate::swarm::{
    CallRetry, Event, Fate, Message, Part, Ports, ProviderLaw, Recorder, StationId, Tag, Workload,
};

/// Owns all model calls in progress.
pub(in crate::swarm) struct CallClient {
    provider: Provider,
    timeout: Option<Sampler>,
    retry: Option<CallRetry>,
    /// The job of a call has the call's index as its tag.
    calls: Pool<Call>,
    /// The id of the latest attempt of any call. No attempt has the id 0.
    last_attempt_id: u32,
}

/// A request to the model for one step.
#[derive(Clone, Copy, Debug)]
pub(in crate::swarm) struct CallRequest {
    /// The execution job, which blocks the agent until the call ends.
    pub(in crate::swarm) execution: JobId,
    pub(in crate::swarm) time: WorkTime,
    /// Input and output tokens together.
    pub(in crate::swarm) tokens: u64,
}

/// A call in progress.
#[derive(Clone, Copy, Debug)]
struct Call {
    request: CallRequest,
    /// The call's own job, at the provider or waiting for a retry.
    job: JobId,
    attempt: Attempt,
}

/// The current attempt of a call.
#[derive(Clone, Copy, Debug)]
struct Attempt {
    /// A timeout event with another id is outdated.
    id: u32,
    began_at: SimTime,
    times_out_at: SimTime,
    response: Response,
}

impl Attempt {
    const NONE: Attempt =
        Attempt { id: 0, began_at: SimTime::ZERO, times_out_at: SimTime::MAX, response: Response::Answer };
}

/// Why an attempt has ended without an answer.
#[derive(Clone, Copy, Debug)]
enum Failure {
    /// The provider rejected the attempt. The duration is the time until its rate limits would admit it.
    Rejected(SimDuration),
    /// It failed or timed out.
    Failed,
}

impl CallClient {
    pub(in crate::swarm) fn new(config: ProviderLaw, station: StationId) -> CallClient {
        CallClient {
            timeout: config.mishaps.timeout.clone(),
            retry: config.mishaps.retry,
            provider: Provider::new(config, station),
            calls: Pool::default(),
            last_attempt_id: 0,
        }
    }

    #[inline]
    pub(in crate::swarm) fn provider(&self) -> &Provider {
        &self.provider
    }

    pub(in crate::swarm) fn provider_mut(&mut self) -> &mut Provider {
        &mut self.provider
    }

    /// Makes a call. Returns its tag, with which it can be canceled.
    pub(in crate::swarm) fn call<P: Ports>(&mut self, engine: &mut Engine<P>, request: CallRequest) -> Tag {
        let tag = Tag(self.calls.insert(Call { request, job: JobId::NONE, attempt: Attempt::NONE }));
        let task = engine.message(request.execution).task;
        let job =
            engine.stations.jobs.insert(Message::call(task, self.provider.station(), tag), Stage::Calling);
        self.calls[tag.0 as usize].job = job;
        self.attempt(engine, job);
        tag
    }

    /// Starts the service of a call that has got a slot at the provider.
    pub(in crate::swarm) fn begin<P: Ports>(&mut self, engine: &mut Engine<P>, job: JobId) {
        engine.end_wait(job, Part::Provider);
        let Message { task, tag, to: station, .. } = engine.message(job);
        let Call { request, attempt, .. } = self.calls[tag.0 as usize];
        let demand = match attempt.response {
            Response::Hang => attempt.times_out_at.since(engine.now()),
            Response::Answer | Response::Error => request.time.begin(engine, task),
        };
        let Some(batch) = self.provider.batch() else { return engine.serve(job, demand) };
        engine.occupy(job, demand);
        let demand = engine.stations.jobs.get(job).visit.demand;
        batch.change(engine, station, |calls| calls.begin(job, demand));
    }

    /// Ends the next call of the batch and returns it, unless the event's `epoch` is outdated.
    pub(in crate::swarm) fn end_in_batch<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        epoch: u32,
    ) -> Option<JobId> {
        let station = self.provider.station();
        self.provider.batch().filter(|batch| batch.is_current(epoch))?.change(
            engine,
            station,
            Together::end_next,
        )
    }

    /// Ends an attempt that the provider has served. Returns the execution if the call was answered.
    pub(in crate::swarm) fn on_served<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        job: JobId,
    ) -> Option<JobId> {
        if self.calls[engine.message(job).tag.0 as usize].attempt.response == Response::Answer {
            return Some(self.finish(engine, job));
        }
        self.fail(engine, job, Failure::Failed);
        None
    }

    /// Retries a call after its delay. If its workflow is aborted, ends the call and returns its execution instead.
    pub(in crate::swarm) fn on_retry_due<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        job: JobId,
    ) -> Option<JobId> {
        let task = engine.message(job).task;
        engine.charge(task, Part::Provider);
        if engine.is_aborted(task) {
            engine.tasks.get_mut(task).skip_work();
            return Some(self.finish(engine, job));
        }
        self.attempt(engine, job);
        None
    }

    /// Ends an attempt at its timeout, unless it has ended before.
    pub(in crate::swarm) fn on_timeout<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        tag: Tag,
        attempt_id: u32,
    ) {
        let index = tag.0 as usize;
        if self.calls[index].attempt.id != attempt_id {
            return;
        }
        let was_in_service = self.withdraw(engine, tag);
        let Call { request, job, .. } = &mut self.calls[index];
        let entry = engine.stations.jobs.get(*job);
        let task = engine.tasks.get(entry.message.task);
        let draw = mixed(Stream::TIME_AFTER_TIMEOUT.draw(task.work.key), entry.attempt.into());
        let solve = engine.workload.solve_anew(&task.work, task.step(), draw);
        if !request.time.solve.is_zero() {
            request.time.solve = solve;
        }
        self.fail(engine, self.calls[index].job, Failure::Failed);
        if was_in_service {
            self.serve_next(engine);
        }
    }

    /// Cancels a call whose agent no longer waits for it.
    pub(in crate::swarm) fn cancel<P: Ports>(&mut self, engine: &mut Engine<P>, tag: Tag) {
        let call = &mut self.calls[tag.0 as usize];
        let was_in_service = if engine.stage(call.job) == Stage::Calling {
            self.withdraw(engine, tag)
        } else {
            call.job = engine.stations.jobs.relocate(call.job);
            false
        };
        self.finish(engine, self.calls[tag.0 as usize].job);
        if was_in_service {
            self.serve_next(engine);
        }
    }

    /// Fails every call at the provider, because the provider has crashed.
    pub(in crate::swarm) fn fail_all<P: Ports>(&mut self, engine: &mut Engine<P>) {
        let jobs = engine.stations.jobs.iter().filter(|(_, job)| job.stage == Stage::Calling);
        let mut calls: Vec<_> = jobs.map(|(_, job)| (job.visit.is_in_service(), job.message.tag)).collect();
        // Queued calls fail first, so that none of them takes a slot that becomes free.
        calls.sort_by_key(|(is_in_service, _)| *is_in_service);
        for (_, tag) in calls {
            if self.withdraw(engine, tag) {
                engine.free_core(self.provider.station());
            }
            self.fail(engine, self.calls[tag.0 as usize].job, Failure::Failed);
        }
    }

    /// Frees a slot of the provider, and starts the next call in its queue.
    fn serve_next<P: Ports>(&mut self, engine: &mut Engine<P>) {
        if let Some(next) = engine.free_core(self.provider.station()) {
            self.begin(engine, next);
        }
    }

    /// Sends an attempt to the provider, which serves, queues or rejects it.
    fn attempt<P: Ports>(&mut self, engine: &mut Engine<P>, job: JobId) {
        let now = engine.now();
        let entry = engine.stations.jobs.get(job);
        let (Message { task, tag, to: station, .. }, number) = (entry.message, entry.attempt);
        let key = engine.tasks.get(task).work.key;
        let draw = |timeout: &Sampler| timeout.duration(mixed(Stream::TIMEOUT.draw(key), number.into()));
        let times_out_at = self.timeout.as_ref().map(|timeout| now + draw(timeout));
        self.last_attempt_id = self.last_attempt_id.wrapping_add(1).max(1);
        let call = &mut self.calls[tag.0 as usize];
        call.attempt = Attempt {
            id: self.last_attempt_id,
            began_at: now,
            times_out_at: times_out_at.unwrap_or(SimTime::MAX),
            response: self.provider.response(key, number),
        };
        if let Some(at) = times_out_at {
            engine.calendar.schedule(at, Event::CallTimedOut { call: tag.0, try_number: call.attempt.id });
        }
        if engine.stations.is_full(station) || engine.is_down(station) {
            return self.fail(engine, job, Failure::Rejected(SimDuration::ZERO));
        }
        match self.provider.admit(now, call.request.tokens) {
            Err(wait) => self.fail(engine, job, Failure::Rejected(wait)),
            Ok(tokens) => {
                engine.recorder.on_call_admitted(now, tokens);
                engine.stations.jobs.get_mut(job).stage = Stage::Calling;
                if engine.arrive(station, job, SimDuration::ZERO) {
                    self.begin(engine, job);
                }
            }
        }
    }

    /// Ends an attempt without an answer, and schedules the retry. After the last attempt it aborts the workflow.
    fn fail<P: Ports>(&mut self, engine: &mut Engine<P>, job: JobId, failure: Failure) {
        let now = engine.now();
        let Message { task, tag, .. } = engine.message(job);
        let number = engine.stations.jobs.get_mut(job).await_retry(Stage::AwaitingCallRetry);
        let attempt = std::mem::replace(&mut self.calls[tag.0 as usize].attempt, Attempt::NONE);
        let work = &engine.tasks.get(task).work;
        let mut retry_after = self.provider.retry_after(work.key, number);
        match failure {
            Failure::Rejected(wait) => {
                engine.recorder.on_call_refused(now);
                retry_after = retry_after.max(wait);
            }
            Failure::Failed => engine.recorder.on_call_failed(now, work, now - attempt.began_at),
        }
        let delay = match &self.retry {
            None => retry_after,
            Some(retry) if retry.try_count_max.is_some_and(|count_max| number + 1 >= count_max) => {
                engine.abort(task, Fate::GivenUp);
                SimDuration::ZERO
            }
            Some(retry) => {
                let draw = mixed(Stream::RETRY_DELAY.draw(work.key), number.into());
                let backoff = retry.waits.wait(number, uniform(draw));
                let obeys_provider = retry.heeds_provider && matches!(failure, Failure::Rejected(_));
                if obeys_provider { backoff.max(retry_after) } else { backoff }
            }
        };
        engine.retry_after(job, delay);
    }

    /// Takes a call out of the provider's station. Returns whether it was in service.
    fn withdraw<P: Ports>(&mut self, engine: &mut Engine<P>, tag: Tag) -> bool {
        let (station, call) = (self.provider.station(), &mut self.calls[tag.0 as usize]);
        let was_in_service = engine.withdraw(station, call.job);
        match self.provider.batch().filter(|_| was_in_service) {
            // No event refers to a job in a batch, so it keeps its slot.
            Some(batch) => batch.change(engine, station, |calls| calls.remove(call.job)),
            None => call.job = engine.stations.jobs.relocate(call.job),
        }
        was_in_service
    }

    /// Removes a call. Returns its execution.
    fn finish<P: Ports>(&mut self, engine: &mut Engine<P>, job: JobId) -> JobId {
        let index = engine.stations.jobs.remove(job).tag.0;
        self.calls.release(index);
        let call = &mut self.calls[index as usize];
        call.attempt = Attempt::NONE;
        call.request.execution
    }
}
