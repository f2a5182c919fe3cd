//! The client of model calls: the life of a call from its first attempt to its end.
//!
//! ```text
//! caller ──call──▶ model   served at once, or queued
//! caller ◀─answer─ model   rejected, failed or timed out: retried after a delay, sent to a fallback, or abandoned
//! ```
//!
//! The wait at a model and the delays between attempts are charged to [`Part::Provider`]. The service is charged to
//! [`Part::Decide`], with or without an answer. Neither counts as coordination, because a single agent would wait as
//! long. There is no network delay or CPU time for a call: measured durations include them.
//!
//! A call makes its attempts, and then goes to the fallback. An open circuit breaker sends it there at once. Retries
//! always back off, so `LiteLLM`'s immediate retry on another deployment takes too long. The attempt after a timeout
//! draws a new duration, unless tokens determine it.

mod agent_faults;
mod attempts;
mod balancer;
mod batch;
mod breaker;
mod canceled;
pub(crate) mod hosted;
pub(crate) mod ledger;
mod prompt_cache;
mod providers;
pub(crate) mod quotas;
mod server;
mod server_faults;

use ceiling_core::kernel::{Pool, SimDuration, SimTime, prefetch_whole};
use ceiling_core::metrics::Percentiles;
use ceiling_core::stations::{JobId, Window};

use self::attempts::{Attempt, Redraw};
use self::balancer::{Balancer, Tried};
use self::breaker::Outcome;
use self::hosted::HostedTotals;
use self::ledger::CallTotals;
pub(in crate::swarm) use self::prompt_cache::{Prompt, RecordedCache};
use self::providers::{Progress, Providers};
use self::server::{Response, Server};
use super::engine::Engine;
use super::execution::work_time::WorkTime;
use super::meter::layout::Metered;
use crate::swarm::behavior::models::Models;
use crate::swarm::setback::Setback;
use crate::swarm::state::job::Stage;
use crate::swarm::{Message, Part, Ports, Recorder, StationId, Tag, TaskId};

/// Owns all model calls in progress.
pub(in crate::swarm) struct CallClient {
    providers: Providers,
    balancer: Balancer,
    /// The job of a call has the call's index as its tag.
    calls: Pool<Call>,
    /// The id of the latest attempt of any call. No attempt has the id 0.
    last_attempt_id: u32,
    /// The number of calls whose caller has left.
    orphan_count: u32,
    /// Exists if any model is self-hosted.
    hosted: Option<HostedTotals>,
    /// The times to first token of the answers in the window, if no model is self-hosted.
    first_tokens: Percentiles,
}

/// What waits for a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::swarm) enum Caller {
    /// The execution of a step without a body.
    Execution(JobId),
    /// The frame of a body, by its index.
    Frame(u32),
    /// The visit of a supervisor, by the index of its call.
    Supervisor(u32),
    /// The caller has left, and the server finishes the call.
    Gone,
}

/// A request to a model.
#[derive(Clone, Copy, Debug)]
pub(in crate::swarm) struct CallRequest {
    pub(in crate::swarm) caller: Caller,
    pub(in crate::swarm) route: u16,
    pub(in crate::swarm) prompt: Prompt,
    pub(in crate::swarm) output_tokens: u32,
    /// The limit on the output, if it differs from the model's.
    pub(in crate::swarm) max_tokens: Option<u32>,
    /// The time to try a known outcome, which comes before the service time.
    pub(in crate::swarm) reuse_time: SimDuration,
    /// The service time, if it does not follow from the model's latency.
    pub(in crate::swarm) time: Option<SimDuration>,
    /// The rest of the service time, if the call continues one whose agent has paused.
    pub(in crate::swarm) remaining: Option<SimDuration>,
}

/// A call that has ended.
#[derive(Clone, Copy, Debug)]
pub(in crate::swarm) struct Ended {
    pub(in crate::swarm) caller: Caller,
    pub(in crate::swarm) output_tokens: u32,
}

/// A call in progress.
#[derive(Clone, Copy, Debug)]
struct Call {
    request: CallRequest,
    /// The start of its first attempt.
    began_at: SimTime,
    /// The call's own job, at a server or waiting for a retry.
    job: JobId,
    /// The current route, which differs from that of the request after a fallback.
    route: u16,
    /// The number of attempts that have ended on that route.
    route_attempt_count: u16,
    tried: Tried,
    /// Whether a model of that route has admitted an attempt.
    was_admitted: bool,
    /// Whether a model of that route has begun to serve an attempt.
    was_served: bool,
    attempt: Attempt,
}

impl CallClient {
    pub(in crate::swarm) fn new(
        config: Models,
        first_station: StationId,
        body_count: usize,
        window: Window,
    ) -> CallClient {
        let hosted = config.hosted().next().map(|_| HostedTotals::new());
        CallClient {
            balancer: Balancer::new(&config),
            hosted,
            first_tokens: Percentiles::with_room(),
            providers: Providers::new(config, first_station, body_count, window),
            calls: Pool::default(),
            last_attempt_id: 0,
            orphan_count: 0,
        }
    }

    /// Whether `station` is a model server.
    #[inline]
    pub(in crate::swarm) fn is_server(&self, station: StationId) -> bool {
        self.providers.is_server(station)
    }

    /// Hints that the call with this tag will end soon.
    #[inline(always)]
    pub(in crate::swarm) fn prefetch(&self, tag: Tag) {
        self.calls.get(tag.0 as usize).into_iter().for_each(prefetch_whole);
    }

    /// The route that a step without a body calls.
    pub(in crate::swarm) fn default_route(&self) -> u16 {
        self.providers.config().default_route
    }

    /// The server at `station`.
    pub(in crate::swarm) fn server(&mut self, station: StationId) -> &mut Server {
        self.providers.server(station)
    }

    /// Whether a server works on a call whose caller has left.
    pub(in crate::swarm) fn has_orphans(&self) -> bool {
        self.orphan_count > 0
    }

    /// The time until all quotas are unused.
    pub(in crate::swarm) fn refill_time(&self, now: SimTime) -> SimDuration {
        self.providers.refill_time(now)
    }

    /// Takes a request from a quota for a tool call. Returns the time until it has one instead, or `None` if it never will.
    pub(in crate::swarm) fn take_request<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        quota: u16,
        asked_at: SimTime,
    ) -> Option<SimDuration> {
        let wait = self.providers.quotas().take_request(engine.now(), engine.settings.window, quota)?;
        if let Some(meter) = engine.meter.get_mut().filter(|_| wait.is_zero()) {
            meter.add_amount(
                Metered::Quota(quota.into()),
                meter.counted_at(asked_at, engine.calendar.now()),
                1.0,
            );
        }
        Some(wait)
    }

    /// Records the load of a tool call that is abandoned before its quota has a request for it.
    pub(in crate::swarm) fn divert_request<P: Ports>(&mut self, engine: &mut Engine<P>, quota: u16) {
        if engine.is_measuring() {
            self.providers.quotas().divert_request(quota);
            if let Some(meter) = engine.meter.get_mut() {
                meter.add_amount(Metered::Quota(quota.into()), engine.calendar.now(), 1.0);
            }
        }
    }

    /// Makes a call whose waits are charged to `task`. Returns its tag, with which it can be canceled.
    #[inline(always)]
    pub(in crate::swarm) fn call<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        task: TaskId,
        request: CallRequest,
    ) -> Tag {
        let (job, route) = (JobId::NONE, request.route);
        let attempt = Attempt { kind: engine.tasks.get(task).work.kind, ..Attempt::NONE };
        let call = Call {
            request,
            began_at: engine.now(),
            job,
            route,
            route_attempt_count: 0,
            tried: Tried::default(),
            was_admitted: false,
            was_served: false,
            attempt,
        };
        let tag = Tag(self.calls.insert(call));
        let job = engine.stations.jobs.insert(Message::call(task, StationId::CLIENT, tag), Stage::Calling);
        self.calls[tag.0 as usize].job = job;
        self.attempt(engine, job);
        tag
    }

    /// Starts the service of a call that has got a slot at its server.
    #[inline]
    pub(in crate::swarm) fn begin<P: Ports>(&mut self, engine: &mut Engine<P>, job: JobId) {
        engine.end_wait(job, Part::Provider);
        let Message { task, tag, to: station, .. } = engine.message(job);
        let Call { request, attempt, was_served, .. } = &mut self.calls[tag.0 as usize];
        if attempt.served_at == SimTime::MAX {
            self.providers.measure_again(engine, request, attempt);
        }
        (*was_served, attempt.served_at) = (true, engine.now());
        let is_hosted = self.providers.server(station).fleet().is_some();
        let demand = if attempt.response == Response::Hang {
            attempt.times_out_at.since(engine.now())
        } else if request.caller == Caller::Gone {
            request.reuse_time + self.providers.service_time(request, attempt, attempt.own_key())
        } else {
            let solve = self.providers.service_time(request, attempt, engine.tasks.get(task).work.key);
            // A replica times the whole call by its tokens, so the call may end before the time of a reuse.
            let reuse = if is_hosted { SimDuration::ZERO } else { request.reuse_time };
            let time =
                request.remaining.take().unwrap_or_else(|| WorkTime { reuse, solve }.begin(engine, task));
            engine.at_agent_speed(task, time)
        };
        self.providers.cache(engine, request, attempt, demand);
        if attempt.response != Response::Hang && is_hosted {
            engine.occupy(job, demand);
            return self.submit(engine, job);
        }
        let Some(batch) = self.providers.server(station).batch() else { return engine.serve(job, demand) };
        engine.occupy(job, demand);
        let demand = engine.stations.jobs.get(job).visit.demand;
        batch.change(engine, station, |calls| calls.begin(job, demand));
    }

    /// Ends an attempt that its server has served. Returns the call if that has ended too.
    #[inline]
    pub(in crate::swarm) fn on_served<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        job: JobId,
        redraw: impl Redraw,
    ) -> Option<Ended> {
        let Call { request, began_at, route, attempt, .. } = &self.calls[engine.message(job).tag.0 as usize];
        let (now, is_answered) = (engine.now(), attempt.response == Response::Answer);
        self.providers.end(engine, attempt, if is_answered { Progress::Finished } else { Progress::Failed });
        if request.caller != Caller::Gone {
            if !is_answered {
                self.fail_and_redraw(engine, job, redraw);
                return None;
            }
            self.balancer.on_outcome(now, attempt.model, attempt.began_at, Outcome::Answered);
            if engine.settings.window.contains(now) {
                self.providers.count_answer(
                    attempt.model,
                    *route != request.route,
                    now.since(attempt.served_at),
                );
                let wait = attempt.served_at.since(attempt.began_at);
                engine.note_delay(engine.message(job).task, Setback::ModelQueue(attempt.model), wait);
                if request.time.is_none() && self.hosted.is_none() {
                    let first = (now - attempt.served_at).scaled(self.providers.first_token_ratio(attempt));
                    let time = attempt.served_at + first - *began_at;
                    self.first_tokens.record(time.as_ns());
                    engine.recorder.on_first_token(*began_at, time);
                }
            }
        }
        Some(self.finish(engine, job))
    }

    /// Retries a call after its delay. If its task is aborted, ends the call and returns it instead.
    pub(in crate::swarm) fn on_retry_due<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        job: JobId,
    ) -> Option<Ended> {
        let task = engine.message(job).task;
        engine.charge(task, Part::Provider);
        if engine.is_aborted(task) {
            engine.tasks.get_mut(task).skip_work();
            return Some(Ended { output_tokens: 0, ..self.finish(engine, job) });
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
        redraw: impl Redraw,
    ) {
        let index = tag.0 as usize;
        if self.calls[index].attempt.id != attempt_id {
            return;
        }
        engine.recorder.on_call_timed_out(engine.now());
        let freed = self.leave(engine, tag);
        self.fail_and_redraw(engine, self.calls[index].job, redraw);
        self.serve_next(engine, freed);
    }

    /// Cancels a call whose agent no longer waits for it.
    pub(in crate::swarm) fn cancel<P: Ports>(&mut self, engine: &mut Engine<P>, tag: Tag) {
        let call = &mut self.calls[tag.0 as usize];
        let freed = if engine.stage(call.job) == Stage::Calling {
            self.leave(engine, tag)
        } else {
            call.job = engine.stations.jobs.relocate(call.job);
            None
        };
        self.finish(engine, self.calls[tag.0 as usize].job);
        self.serve_next(engine, freed);
    }

    /// Runs the conservation checks of calls, tokens and money, and returns the totals. See [`Providers::close`].
    pub(in crate::swarm) fn close<P: Ports>(self, engine: &Engine<P>, is_done: bool) -> CallTotals {
        let jobs = engine.stations.jobs.iter().filter(|(_, job)| job.stage == Stage::Calling);
        let attempts = jobs.map(|(_, job)| &self.calls[job.message.tag.0 as usize].attempt);
        CallTotals {
            hosted: self.hosted,
            first_tokens: self.first_tokens,
            ..self.providers.close(engine, attempts, is_done)
        }
    }

    /// Frees a slot of a server, and starts the next call in its queue.
    fn serve_next<P: Ports>(&mut self, engine: &mut Engine<P>, station: Option<StationId>) {
        if let Some(next) = station.and_then(|station| engine.free_core(station)) {
            self.begin(engine, next);
        }
    }

    /// Ends the caller's wait for an admitted attempt, and gives the call a job that is at no station. Returns the
    /// server if it has a slot to free.
    fn leave<P: Ports>(&mut self, engine: &mut Engine<P>, tag: Tag) -> Option<StationId> {
        let call = self.calls[tag.0 as usize];
        let job = *engine.stations.jobs.get(call.job);
        let model = self.providers.model(call.attempt.model);
        let (is_kept, part) = match job.visit.is_in_service() {
            true => (model.finishes_abandoned, Part::Decide),
            false => (model.serves_abandoned, Part::Provider),
        };
        if !is_kept || call.attempt.response == Response::Hang {
            let done_ratio = engine.now().since(job.visit.began_at).as_s() / job.visit.demand.as_s();
            let is_answering = call.attempt.response == Response::Answer;
            let progress =
                if is_answering { Progress::Canceled(done_ratio.min(1.0)) } else { Progress::Failed };
            self.withdraw(engine, tag, progress);
            return job.visit.is_in_service().then_some(job.message.to);
        }
        engine.charge(job.message.task, part);
        self.orphan_count += 1;
        if let Some(conversation) = call.request.prompt.conversation {
            engine.conversations.share(conversation);
        }
        let request = CallRequest { caller: Caller::Gone, ..call.request };
        let orphan =
            Tag(self.calls.insert(Call { request, attempt: Attempt { id: 0, ..call.attempt }, ..call }));
        engine.stations.jobs.get_mut(call.job).message = Message::call(TaskId::NONE, job.message.to, orphan);
        let own = engine.stations.jobs.insert(job.message, Stage::AwaitingCallRetry);
        engine.stations.jobs.get_mut(own).attempt = job.attempt;
        self.calls[tag.0 as usize].job = own;
        None
    }

    /// Takes an attempt out of its server, and bills it by `progress` if it was in service.
    fn withdraw<P: Ports>(&mut self, engine: &mut Engine<P>, tag: Tag, progress: Progress) {
        let was_at_replica = self.recall(engine, self.calls[tag.0 as usize].job);
        let call = &mut self.calls[tag.0 as usize];
        let station = engine.message(call.job).to;
        let was_in_service = engine.withdraw(station, call.job);
        self.providers.end(engine, &call.attempt, if was_in_service { progress } else { Progress::Queued });
        match self.providers.server(station).batch().filter(|_| was_in_service) {
            // No event refers to a job in a batch or at a replica, so it keeps its slot.
            Some(batch) => batch.change(engine, station, |calls| calls.remove(call.job)),
            None if was_at_replica => (),
            None => call.job = engine.stations.jobs.relocate(call.job),
        }
    }

    /// Removes a call.
    #[inline(always)]
    fn finish<P: Ports>(&mut self, engine: &mut Engine<P>, job: JobId) -> Ended {
        let index = engine.stations.jobs.remove(job).tag.0;
        self.calls.release(index);
        let call = &mut self.calls[index as usize];
        call.attempt.id = 0;
        if call.request.caller == Caller::Gone {
            self.orphan_count -= 1;
            call.request.prompt.conversation.into_iter().for_each(|id| engine.conversations.release(id));
        }
        Ended { caller: call.request.caller, output_tokens: call.attempt.size.tokens.output }
    }
}
