//! Starts the attempts of a call, and decides what follows one that gets no answer.
//!
//! A rejected call is retried after the provider's Retry-After time, and not before the quotas allow it. A route with a
//! retry policy uses its own delays. After the last attempt the call goes to the route's fallback, or aborts its task.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::metrics::ByToken;
use ceiling_core::random::{Sampler, Stream, mixed, uniform};
use ceiling_core::stations::JobId;
use ceiling_serving::Ticket;

use super::balancer::{Choice, Tried};
use super::breaker::Outcome;
use super::providers::Rejection;
use super::server::Response;
use super::{Call, CallClient, Caller};
use crate::swarm::behavior::quotas::AttemptSize;
use crate::swarm::behavior::routes::Balancing;
use crate::swarm::runtime::accounting::trace::Incident;
use crate::swarm::runtime::accounting::trace_log::{log_incident, log_wait};
use crate::swarm::runtime::engine::Engine;
use crate::swarm::setback::Setback;
use crate::swarm::state::job::Stage;
use crate::swarm::{Event, Message, Ports, Recorder, Workload};

/// The latest attempt of a call.
#[derive(Clone, Copy, Debug)]
pub(super) struct Attempt {
    /// A timeout event with another id is outdated. It is 0 once the attempt has ended.
    pub(super) id: u32,
    /// The number of earlier attempts on all routes.
    pub(super) number: u16,
    pub(super) model: u16,
    /// The kind of work that it is billed to.
    pub(super) kind: u8,
    pub(super) began_at: SimTime,
    pub(super) served_at: SimTime,
    pub(super) times_out_at: SimTime,
    pub(super) response: Response,
    pub(super) size: AttemptSize,
    /// The tokens that the quotas were charged. The cache may treat them differently once the attempt is served.
    pub(super) admitted_tokens: ByToken<u32>,
    pub(super) expired_tokens: u32,
    /// Exists while the attempt is at a replica of a self-hosted model.
    pub(super) ticket: Option<Ticket>,
    /// The input tokens that such a replica had cached.
    pub(super) hit_tokens: u32,
}

/// Why an attempt has ended without an answer.
#[derive(Clone, Copy, Debug)]
pub(super) enum Failure {
    /// The breakers of all models of the route are open for this long, so nothing was sent.
    Blocked(SimDuration),
    Rejected(Rejection),
    /// It failed or timed out.
    Failed,
}

impl Failure {
    fn setback(self, model: u16) -> Setback {
        match self {
            Failure::Failed => Setback::FailedAttempt(model),
            Failure::Rejected(Rejection::Down) => Setback::Outage,
            Failure::Rejected(Rejection::Oversized) => Setback::Oversized(model),
            Failure::Rejected(Rejection::RateLimited(_)) | Failure::Blocked(_) => Setback::Rejection(model),
        }
    }
}

impl Attempt {
    pub(super) const NONE: Attempt = Attempt {
        id: 0,
        number: 0,
        model: 0,
        kind: 0,
        began_at: SimTime::ZERO,
        served_at: SimTime::MAX,
        times_out_at: SimTime::MAX,
        response: Response::Answer,
        size: AttemptSize {
            tokens: ByToken { input: 0, cache_write: 0, cache_read: 0, output: 0 },
            max_tokens: 0,
        },
        admitted_tokens: ByToken { input: 0, cache_write: 0, cache_read: 0, output: 0 },
        expired_tokens: 0,
        ticket: None,
        hit_tokens: 0,
    };

    /// The random key of an attempt whose task may have ended.
    pub(super) fn own_key(&self) -> u64 {
        mixed(self.began_at.as_ns(), self.served_at.as_ns())
    }
}

/// Returns a new service time for the call of a frame and a random draw, if the call's action states one.
pub(in crate::swarm) trait Redraw: FnOnce(u32, u64) -> Option<SimDuration> {}

impl<F: FnOnce(u32, u64) -> Option<SimDuration>> Redraw for F {}

impl CallClient {
    /// Sends an attempt to a model, which serves, queues or rejects it.
    #[inline]
    pub(super) fn attempt<P: Ports>(&mut self, engine: &mut Engine<P>, job: JobId) {
        let (now, entry) = (engine.now(), engine.stations.jobs.get(job));
        let (Message { task, tag, .. }, number) = (entry.message, entry.attempt);
        let (index, key) = (tag.0 as usize, engine.tasks.get(task).work.key);
        let blocked_until = loop {
            self.prepare(engine, index, key, number);
            let route = &self.providers.config().routes[usize::from(self.calls[index].route)];
            let blocked_until = self.balancer.blocked_until(route);
            if blocked_until <= now || !self.fall_back(engine, index, key) {
                break blocked_until;
            }
        };
        let Call { attempt, was_admitted, began_at, .. } = &mut self.calls[index];
        let asked_at = if *was_admitted { now } else { *began_at };
        let station = self.providers.station(attempt.model);
        engine.stations.jobs.get_mut(job).message.to = station;
        if blocked_until > now {
            return self.fail(engine, job, Failure::Blocked(blocked_until - now));
        }
        self.balancer.on_attempt(now, attempt.model);
        self.last_attempt_id = self.last_attempt_id.wrapping_add(1).max(1);
        attempt.id = self.last_attempt_id;
        attempt.response = self.providers.server(station).response(key, number);
        let draw = |timeout: &Sampler| timeout.duration(mixed(Stream::TIMEOUT.draw(key), number.into()));
        let model = self.providers.model(attempt.model);
        if let Some(timeout) = model.timeout.as_ref().map(draw) {
            let silence_max = model.silence_max.filter(|_| attempt.response == Response::Hang);
            let timeout = silence_max.map_or(timeout, |silence| silence.min(timeout));
            attempt.times_out_at = now + timeout;
            engine
                .calendar
                .schedule(now + timeout, Event::CallTimedOut { call: tag.0, try_number: attempt.id });
        }
        if let Err(rejection) = self.providers.admit(engine, attempt, asked_at) {
            return self.fail(engine, job, Failure::Rejected(rejection));
        }
        self.calls[index].was_admitted = true;
        engine.stations.jobs.get_mut(job).stage = Stage::Calling;
        if engine.arrive_in_order(station, job) {
            self.begin(engine, job);
        }
    }

    /// Chooses the model of the next attempt on the call's current route, and computes the attempt's tokens.
    #[inline]
    fn prepare<P: Ports>(&mut self, engine: &Engine<P>, index: usize, key: u64, number: u16) {
        let (now, providers) = (engine.now(), &self.providers);
        let Call { request, route: route_index, route_attempt_count, tried, attempt, .. } =
            &mut self.calls[index];
        let route = &providers.config().routes[usize::from(*route_index)];
        let context = request.prompt.conversation.filter(|_| route.balancing == Balancing::Sticky);
        let choice = Choice {
            now,
            route: *route_index,
            key: context.map_or(key, |id| engine.conversations.key(id)),
            attempt: *route_attempt_count,
            tried: *tried,
        };
        let model = self.balancer.choose(route, choice, |model| {
            let load = engine.stations.load(providers.station(model));
            (load.busy_cores + load.waiting_count) as f64
        });
        *attempt = Attempt { number, model, kind: attempt.kind, began_at: now, ..Attempt::NONE };
        providers.measure(engine, request, attempt);
        attempt.admitted_tokens = attempt.size.tokens;
    }

    /// Moves a call to the fallback of its route. Returns `false` if there is none.
    fn fall_back<P: Ports>(&mut self, engine: &mut Engine<P>, index: usize, key: u64) -> bool {
        let call = &mut self.calls[index];
        let Some(fallback) = self.providers.config().routes[usize::from(call.route)].fallback else {
            return false;
        };
        self.providers.divert(engine, call, key, Some(fallback));
        // A recorded duration and recorded cache hits belong to the recorded model.
        if call.request.prompt.recorded.take().is_some() {
            call.request.time = None;
        }
        *call = Call {
            route: fallback,
            route_attempt_count: 0,
            tried: Tried::default(),
            was_admitted: false,
            was_served: false,
            ..*call
        };
        true
    }

    /// Ends an attempt that has failed or timed out. The next attempt has a service time of its own.
    #[cold]
    pub(super) fn fail_and_redraw<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        job: JobId,
        redraw: impl Redraw,
    ) {
        let Message { task, tag, .. } = engine.message(job);
        let Call { request, attempt, .. } = &mut self.calls[tag.0 as usize];
        if let Some(time) = request.time.as_mut().filter(|time| !time.is_zero()) {
            let task = engine.tasks.get(task);
            let draw = mixed(Stream::TIME_AFTER_FAILURE.draw(task.work.key), attempt.number.into());
            *time = match request.caller {
                Caller::Frame(frame) => redraw(frame, draw).unwrap_or(*time),
                Caller::Supervisor(_) => *time,
                _ => engine.workload.solve_anew(&task.work, task.step(), draw),
            };
        }
        self.fail(engine, job, Failure::Failed);
    }

    /// Ends an attempt without an answer, and schedules the next. After the last attempt it aborts the task.
    pub(super) fn fail<P: Ports>(&mut self, engine: &mut Engine<P>, job: JobId, failure: Failure) {
        let Message { task, tag, .. } = engine.message(job);
        let (index, key) = (tag.0 as usize, engine.tasks.get(task).work.key);
        engine.stations.jobs.get_mut(job).await_retry(Stage::AwaitingCallRetry);
        self.record_failure(engine, job, failure);
        let call = &mut self.calls[index];
        let is_oversized = matches!(failure, Failure::Rejected(Rejection::Oversized));
        call.tried.add(
            &self.providers.config().routes[usize::from(call.route)],
            call.attempt.model,
            is_oversized,
        );
        let delay = self.retry_delay(engine.now(), index, key, failure);
        let call = &mut self.calls[index];
        call.attempt.id = 0;
        call.route_attempt_count = call.route_attempt_count.saturating_add(1);
        let noticed_after = match failure {
            Failure::Failed => SimDuration::ZERO,
            _ => self.providers.model(call.attempt.model).rejection_time,
        };
        let setback = failure.setback(call.attempt.model);
        let spent = engine.now() - call.attempt.began_at;
        let waits_since =
            if call.attempt.served_at == SimTime::MAX { call.attempt.began_at } else { engine.now() };
        log_wait(engine, job, waits_since, engine.now() + noticed_after + delay.unwrap_or_default());
        let is_last = delay.is_none() && !self.fall_back(engine, index, key);
        // A quorum may do without the call, which then has delayed nothing.
        if !(is_last && engine.frame_setbacks.is_some()) {
            engine.note_delay(task, setback, spent + noticed_after + delay.unwrap_or_default());
        }
        if is_last {
            self.providers.divert(engine, &self.calls[index], key, None);
            engine.abandon(task, setback);
        }
        engine.retry_after(job, noticed_after + delay.unwrap_or_default());
    }

    fn record_failure<P: Ports>(&mut self, engine: &mut Engine<P>, job: JobId, failure: Failure) {
        let (now, Message { task, tag, .. }) = (engine.now(), engine.message(job));
        let Attempt { model, began_at, served_at, number, .. } = self.calls[tag.0 as usize].attempt;
        let station = self.providers.station(model);
        let incident = match failure {
            Failure::Blocked(_) => Incident::BreakerOpen(station),
            Failure::Rejected(_) => Incident::AttemptRejected(station),
            Failure::Failed => Incident::AttemptFailed(station),
        };
        log_incident(engine, task, incident);
        match failure {
            Failure::Blocked(_) => (),
            Failure::Rejected(rejection) => {
                engine.recorder.on_call_refused(now);
                let advice =
                    self.providers.server(station).retry_after(engine.tasks.get(task).work.key, number);
                let outcome = match rejection {
                    Rejection::Down => Outcome::Failed,
                    Rejection::RateLimited(wait) => Outcome::RateLimited(Some(advice.max(wait))),
                    Rejection::Oversized => Outcome::RateLimited(None),
                };
                self.balancer.on_outcome(now, model, began_at, outcome);
            }
            Failure::Failed => {
                engine.recorder.on_call_failed(now, &engine.tasks.get(task).work, now - began_at);
                engine
                    .frame_setbacks
                    .get_mut()
                    .into_iter()
                    .for_each(|all| all.add_failed_attempt(task, now - began_at));
                engine.recorder.on_service_wasted(now, now.since(served_at));
                self.balancer.on_outcome(now, model, began_at, Outcome::Failed);
                if engine.settings.window.contains(now) {
                    self.providers.count_failure(model);
                }
            }
        }
    }

    /// The delay before the next attempt on the same route, or `None` if there is none.
    fn retry_delay(&mut self, now: SimTime, index: usize, key: u64, failure: Failure) -> Option<SimDuration> {
        let Call { route, route_attempt_count, tried, attempt, .. } = &self.calls[index];
        let advice =
            self.providers.server(self.providers.station(attempt.model)).retry_after(key, attempt.number);
        let route = &self.providers.config().routes[usize::from(*route)];
        // The wait for one deployment's quota says nothing about the others.
        let has_others = route.deployments.len() > 1;
        let retry_after = match failure {
            _ if tried.is_hopeless(route) => return None,
            Failure::Rejected(Rejection::RateLimited(_)) if has_others => Some(advice),
            Failure::Rejected(Rejection::RateLimited(wait)) | Failure::Blocked(wait) => {
                Some(advice.max(wait))
            }
            Failure::Rejected(Rejection::Down) => Some(advice),
            Failure::Rejected(Rejection::Oversized) | Failure::Failed => None,
        };
        if route.fallback.is_some() && self.balancer.blocked_until(route) > now {
            return None;
        }
        let Some(policy) = &route.retry else { return Some(retry_after.unwrap_or(advice)) };
        let chance = uniform(mixed(Stream::RETRY_DELAY.draw(key), attempt.number.into()));
        policy.delay(*route_attempt_count, retry_after, chance)
    }
}
