//! Calls: how minds decide by calling the provider of the model, and what can go wrong with that.
//!
//! ```text
//! mind ──call──▶ provider   served at once, or in turn
//! mind ◀─answer─ provider
//!                           refused, failed, or not answered in time: again after a while, or given up
//! ```
//!
//! A mind that begins a decision makes one call and is held until the answer: the agent of a hosted model waits. What
//! the agent knows is laid into the call as it is made; how long the answer takes (a reuse, a solve, or both, the
//! agent's speed, the environment) counts from the instant at which the call's service begins.
//!
//! A call that is refused comes back after `retry_after`, and not before there are enough tokens and requests. Callers
//! with a `retry` of their own wait by that, and give the work up after their last try. Who does not get an answer
//! within `timeout` hangs up: the provider's place is free at once, and the next try takes a time of its own. When a call ends, who waits at the provider takes its
//! place before what that sets off can call.
//!
//! *Charged*: the wait at the provider and the time between two tries are the provider's part, the service is decide,
//! whether or not an answer came. None of it is coordination: a mind alone would wait as long. What waits in the queue
//! of a mind waits for its agent, whatever keeps that. *Not charged*: a wire to the provider, since measured times of
//! decisions include it; and no CPU: that is the model's.

use ceiling_core::internal::Stream;
use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::random::{mixed, uniform};
use ceiling_core::stations::{Admission, JobId};

use super::Fabric;
use crate::swarm::state::job::Stage;
use crate::swarm::state::provider::{Call, CallEnd};
use crate::swarm::{CallMishaps, Event, Fate, Message, Part, Ports, Recorder, StationId, Tag, Workload};

impl<P: Ports> Fabric<P> {
    /// Whether agents decide by calling the provider. Nobody else asks: who is no model would say no here.
    #[inline]
    pub(super) fn calls_provider(&self) -> bool {
        !P::IS_PLAIN && self.provider.is_some()
    }

    /// Whether `station` is the provider.
    #[inline]
    pub(crate) fn is_provider(&self, station: StationId) -> bool {
        !P::IS_PLAIN && self.provider.as_ref().is_some_and(|provider| provider.station == station)
    }

    /// The mind of a decision makes its call.
    pub(super) fn call(&mut self, decision: JobId) {
        let subject = self.message(decision).task;
        let times = self.choose(subject);
        let task = self.tasks.get(subject);
        let own = (task.work.input_tokens, task.work.output_tokens);
        let (input, output) = self.knowledge.as_ref().map_or(own, |knowledge| knowledge.tokens(task));
        let provider = self.provider.as_mut().expect("a mind calls where there is a provider");
        let tag = provider.insert(Call {
            decision,
            job: JobId::NONE,
            times,
            tokens: u64::from(input) + u64::from(output),
            try_number: 0,
            tried_at: SimTime::ZERO,
            waits_until: SimTime::MAX,
            end: CallEnd::Answer,
        });
        let job = self.plant.jobs.insert(Message::call(subject, provider.station, tag), Stage::Calling);
        provider.call_mut(tag).job = job;
        self.note_call(decision, tag);
        self.knock(job);
    }

    /// A call comes before the provider: it is served, or waits, or is refused.
    fn knock(&mut self, job: JobId) {
        let (now, Message { to: station, tag, .. }) = (self.now(), self.message(job));
        self.begin_try(job);
        if self.plant.is_full(station) || self.is_down(station) {
            return self.refuse(job, SimDuration::ZERO);
        }
        let provider = self.provider.as_mut().expect("a call is made to it");
        let tokens = provider.call(tag).tokens;
        match provider.admit(now, tokens) {
            Err(wait) => self.refuse(job, wait),
            Ok(taken) => {
                self.recorder.on_call_admitted(now, taken);
                self.plant.jobs.get_mut(job).stage = Stage::Calling;
                if self.arrive(station, job, SimDuration::ZERO) == Admission::Begins {
                    self.end_wait(job);
                    let demand = self.known_demand(job);
                    self.begin(job, tag, demand);
                }
            }
        }
    }

    /// What will become of a try is drawn as it begins.
    fn begin_try(&mut self, job: JobId) {
        let now = self.now();
        let entry = self.plant.jobs.get(job);
        let (subject, tag, attempt) = (entry.message.task, entry.message.tag, u64::from(entry.attempt));
        let key = self.tasks.get(subject).work.key;
        let provider = self.provider.as_mut().expect("a call is made to it");
        let try_number = provider.number_try();
        let CallMishaps { failure_ratio, hang_ratio, timeout, .. } = &provider.law.mishaps;
        let hang_ratio = hang_ratio + provider.outage_hang_ratio;
        let end = match uniform(mixed(Stream::ATTEMPT_END.draw(key), attempt)) {
            chance if chance < hang_ratio => CallEnd::Silence,
            chance if chance < hang_ratio + failure_ratio + provider.outage_failure_ratio => CallEnd::Failure,
            _ => CallEnd::Answer,
        };
        let timeout =
            timeout.as_ref().map(|timeout| timeout.duration(mixed(Stream::TIMEOUT.draw(key), attempt)));
        let waits_until = timeout.map_or(SimTime::MAX, |timeout| now + timeout);
        let call = provider.call_mut(tag);
        *call = Call { try_number, tried_at: now, waits_until, end, ..*call };
        if timeout.is_some() {
            self.calendar.schedule(waits_until, Event::CallTimedOut { call: tag.0, try_number });
        }
    }

    /// A call is refused: it comes back after a while, and after `wait` at the earliest.
    fn refuse(&mut self, job: JobId, wait: SimDuration) {
        let now = self.now();
        self.recorder.on_call_refused(now);
        let entry = self.plant.jobs.get(job);
        let word = Stream::RETRY_AFTER.draw(self.tasks.get(entry.message.task).work.key);
        let provider = self.provider.as_ref().expect("it has refused the call");
        let hint = provider.law.retry_after.duration(mixed(word, entry.attempt.into())).max(wait);
        self.rest(job, hint, true);
    }

    /// A call rests until its next try. Behind the last one its work is given up.
    fn rest(&mut self, job: JobId, hint: SimDuration, is_refused: bool) {
        let now = self.now();
        let entry = self.plant.jobs.get_mut(job);
        entry.stage = Stage::Refused;
        let (subject, tag, attempt) = (entry.message.task, entry.message.tag, entry.attempt);
        entry.attempt = attempt.saturating_add(1);
        let provider = self.provider.as_mut().expect("the call was made to it");
        // Its timeout is void.
        provider.call_mut(tag).try_number = provider.number_try();
        let wait = match &provider.law.mishaps.retry {
            None => hint,
            Some(retry) if retry.try_count_max.is_some_and(|count_max| attempt + 1 >= count_max) => {
                self.doom(subject, Fate::GivenUp);
                SimDuration::ZERO
            }
            Some(retry) => {
                let word = mixed(Stream::RETRY_DELAY.draw(self.tasks.get(subject).work.key), attempt.into());
                let own = retry.waits.wait(attempt, uniform(word));
                if is_refused && retry.heeds_provider { own.max(hint) } else { own }
            }
        };
        self.calendar.schedule(now + wait, Event::Resent { job });
    }

    /// A call that was refused or has failed is made again, unless its work has been given up: then its decision ends,
    /// and is returned.
    pub(super) fn call_again(&mut self, job: JobId) -> Option<JobId> {
        let subject = self.message(job).task;
        self.charge(subject, self.now(), Part::Provider);
        if self.is_doomed(subject) {
            self.tasks.get_mut(subject).skip_work();
            return Some(self.remove_call(job));
        }
        self.knock(job);
        None
    }

    /// How long a call takes whose service begins now.
    pub(super) fn call_demand(&mut self, job: JobId) -> SimDuration {
        let Message { task: subject, tag, .. } = self.message(job);
        let provider = self.provider.as_ref().expect("it serves the call");
        let Call { times, end, waits_until, .. } = *provider.call(tag);
        match end {
            CallEnd::Silence => waits_until.since(self.now()),
            _ => self.answer_demand(subject, times),
        }
    }

    /// A call has been served. If it was answered, its decision is made, and is returned.
    pub(crate) fn end_call(&mut self, job: JobId) -> Option<JobId> {
        let provider = self.provider.as_ref().expect("it has served the call");
        if provider.call(self.message(job).tag).end == CallEnd::Answer {
            return Some(self.remove_call(job));
        }
        self.fail_call(job);
        None
    }

    /// A caller has waited for an answer as long as it would. Returns the provider if a core of it is free for whoever
    /// is next.
    pub(crate) fn time_out(&mut self, call: u32, try_number: u32) -> Option<StationId> {
        let provider = self.provider.as_ref().expect("a call was made to it");
        let tag = Tag(call);
        let (station, call) = (provider.station, *provider.call(tag));
        if call.try_number != try_number {
            return None;
        }
        let (job, has_begun) = self.withdraw(station, call.job);
        let entry = self.plant.jobs.get(job);
        let (task, attempt) = (self.tasks.get(entry.message.task), u64::from(entry.attempt));
        let word = mixed(Stream::TIME_AFTER_TIMEOUT.draw(task.work.key), attempt);
        let solve = self.workload.solve_anew(&task.work, task.step(), word);
        let provider = self.provider.as_mut().expect("it was there just now");
        let call = provider.call_mut(tag);
        call.job = job;
        if !call.times.1.is_zero() {
            call.times.1 = solve;
        }
        self.fail_call(job);
        has_begun.then_some(station)
    }

    /// A try has ended without an answer.
    fn fail_call(&mut self, job: JobId) {
        let now = self.now();
        let provider = self.provider.as_ref().expect("the call was made to it");
        let Message { task: subject, tag, .. } = self.message(job);
        let word = Stream::RETRY_AFTER.draw(self.tasks.get(subject).work.key);
        let attempt = self.plant.jobs.get(job).attempt;
        let hint = provider.law.retry_after.duration(mixed(word, attempt.into()));
        let spent = now - provider.call(tag).tried_at;
        self.recorder.on_call_failed(now, &self.tasks.get(subject).work, spent);
        self.rest(job, hint, false);
    }

    /// Nobody waits for the answer to a call any more.
    pub(super) fn cancel_call(&mut self, tag: Tag) {
        let provider = self.provider.as_mut().expect("the call was made to it");
        let (station, job) = (provider.station, provider.remove(tag).job);
        let (job, has_begun) = match self.stage(job) {
            Stage::Calling => self.withdraw(station, job),
            _ => (self.plant.jobs.leave_behind(job), false),
        };
        self.plant.jobs.remove(job);
        if has_begun {
            self.give_turn(station);
        }
    }

    /// The provider fails, and with it every call that it has.
    pub(super) fn fail_all_calls(&mut self) {
        let Some(station) = self.provider.as_ref().map(|provider| provider.station) else { return };
        let calls = self.plant.jobs.iter().filter(|(_, job)| job.stage == Stage::Calling);
        let mut calls: Vec<(bool, JobId)> = calls.map(|(id, job)| (job.visit.is_in_service(), id)).collect();
        // Who waits goes first, so that nobody takes the places of the others.
        calls.sort_by_key(|(is_in_service, _)| *is_in_service);
        for (is_in_service, job) in calls {
            let (job, _) = self.withdraw(station, job);
            let tag = self.message(job).tag;
            let provider = self.provider.as_mut().expect("it was there just now");
            provider.call_mut(tag).job = job;
            if is_in_service {
                self.take_turn(station);
            }
            self.fail_call(job);
        }
    }

    /// A call has ended. Returns its decision, which does not depend on it any more.
    fn remove_call(&mut self, job: JobId) -> JobId {
        let tag = self.plant.jobs.remove(job).tag;
        let provider = self.provider.as_mut().expect("the call was made to it");
        let decision = provider.remove(tag).decision;
        self.forget_call(decision);
        decision
    }
}
