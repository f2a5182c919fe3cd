//! One replica: it admits calls by rank, prefills one at a time, and otherwise decodes all running calls.
//!
//! Prefill has priority and stalls decoding, so one call's cache miss delays all others. Waiting calls pin no memory, so
//! their prefixes can be evicted while they wait.

use std::cmp::Reverse;
use std::collections::VecDeque;

use ceiling_core::kernel::{Pool, SimDuration, SimTime};
use ceiling_core::random::mixed;
use ceiling_core::stations::{Lanes, Window};

use crate::batch::{Batch, SCALE};
use crate::call::{Prompt, Request, Served};
use crate::config::FleetConfig;
use crate::fleet::Notice;
use crate::kv_cache::{KvCache, Lookup};
use crate::list::List;
use crate::usage::Usage;

/// What the replicas of a fleet share.
#[derive(Clone, Debug)]
pub(crate) struct Shared {
    pub(crate) config: FleetConfig,
    pub(crate) window: Window,
    /// The factor by which a fault has changed the speed.
    pub(crate) speed: f64,
    pub(crate) notices: VecDeque<Notice>,
}

#[derive(Clone, Copy, Debug)]
struct Call {
    request: Request,
    /// The output tokens before the call last joined the batch.
    produced_tokens: u32,
    /// The entry with the private tokens of a preempted call.
    own_key: Option<u64>,
    /// `None` unless the call waits.
    queued_at: Option<SimTime>,
    served: Served,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Activity {
    #[default]
    Idle,
    /// The prefill of a call. It runs to its end even if the call is canceled, and the slot is then `None`.
    Prefill(Option<u32>),
    /// This many scaled decode steps, after which a call ends or memory is full.
    Decode(u64),
}

/// Why a call stops running.
#[derive(Clone, Copy, Debug)]
enum Leaving {
    Finished,
    Canceled,
    /// The call finds its private tokens again under this key.
    Preempted(u64),
}

/// A replica with its calls.
#[derive(Clone, Debug, Default)]
pub(crate) struct Replica {
    calls: Pool<Call>,
    waiting: Lanes<List>,
    waiting_count: u32,
    batch: Batch,
    cache: KvCache,
    /// The tokens of the running calls that are neither in a prefix nor counted by the batch.
    private_tokens: u64,
    /// Whether calls wait, and a call in their queue has lacked memory.
    is_short_of_memory: bool,
    activity: Activity,
    /// The instant up to which the batch and the usage are current.
    updated_at: SimTime,
    activity_ends_at: SimTime,
    preemption_count: u64,
    usage: Usage,
}

impl Call {
    fn tokens(&self) -> u32 {
        self.request.prompt.tokens + self.produced_tokens
    }

    fn private_tokens(&self) -> u32 {
        self.tokens() - self.request.prompt.shared.tokens - self.request.prompt.context.tokens
    }
}

impl Replica {
    /// The running and waiting calls.
    pub(crate) fn load(&self) -> usize {
        self.calls.count()
    }

    pub(crate) fn hit_tokens(&self, prompt: &Prompt) -> u32 {
        self.cache.look_up(prompt, None, prompt.tokens).hit_tokens
    }

    /// When the current activity ends.
    pub(crate) fn wakes_at(&self) -> Option<SimTime> {
        (self.activity != Activity::Idle).then_some(self.activity_ends_at)
    }

    /// Queues a call, and returns its slot.
    pub(crate) fn submit(&mut self, shared: &mut Shared, now: SimTime, request: Request) -> u32 {
        self.update(shared, now);
        let served = Served {
            id: request.id,
            first_token_at: None,
            ends_at: now,
            wait: SimDuration::ZERO,
            hit_tokens: 0,
        };
        let call = Call { request, produced_tokens: 0, own_key: None, queued_at: Some(now), served };
        let slot = self.calls.insert(call);
        self.waiting.get(request.rank).push_last(slot);
        self.waiting_count += 1;
        if self.first_waiting() == Some(slot) && !self.is_prefilling() {
            match self.admissible(shared) {
                Some(_) => self.proceed(shared, now),
                None => self.is_short_of_memory = self.has_free_slot(shared),
            }
        }
        slot
    }

    /// Removes a call that has not finished.
    pub(crate) fn cancel(&mut self, shared: &mut Shared, now: SimTime, slot: u32) -> Served {
        self.update(shared, now);
        if self.calls[slot as usize].queued_at.is_some() {
            self.dequeue(now, slot);
        } else {
            self.stop(shared, slot, Leaving::Canceled);
        }
        self.calls.release(slot);
        if !self.is_prefilling() {
            self.proceed(shared, now);
        }
        Served { ends_at: now, ..self.calls[slot as usize].served }
    }

    /// Ends the current activity, which is due now.
    pub(crate) fn wake(&mut self, shared: &mut Shared, now: SimTime) {
        self.update(shared, now);
        if let Activity::Prefill(Some(slot)) = self.activity {
            let call = &mut self.calls[slot as usize];
            let is_first = call.produced_tokens == 0;
            // The prefill gives the first token, but an only token takes a slot for a step.
            let first_count = u32::from(is_first && call.request.output_tokens > 1);
            call.produced_tokens += first_count;
            self.private_tokens += u64::from(first_count);
            let step_count = call.request.output_tokens.max(1).saturating_sub(call.produced_tokens);
            self.batch.join(slot, call.tokens(), step_count);
            if is_first {
                call.served.first_token_at = Some(delivery(&self.batch, shared, now));
            }
        }
        self.activity = Activity::Idle;
        self.proceed(shared, now);
    }

    /// Stretches the current activity, because the speed is about to change by `factor`.
    pub(crate) fn change_speed(&mut self, shared: &Shared, now: SimTime, factor: f64) {
        self.update(shared, now);
        if self.activity != Activity::Idle {
            self.activity_ends_at = now + (self.activity_ends_at - now).scaled(1.0 / factor);
        }
    }

    /// Postpones the rest of the current activity to `until`.
    pub(crate) fn pause(&mut self, shared: &Shared, now: SimTime, until: SimTime) {
        self.update(shared, now);
        self.activity_ends_at = until + self.activity_ends_at.since(now);
        self.updated_at = until;
    }

    /// Evicts all unpinned entries.
    pub(crate) fn clear_cache(&mut self) {
        self.cache.trim(0);
    }

    pub(crate) fn usage(&self) -> &Usage {
        &self.usage
    }

    /// Returns the usage up to `now`.
    ///
    /// # Panics
    /// Unless the calls account for all pinned memory, and it fits into the cache.
    pub(crate) fn close(&mut self, shared: &Shared, now: SimTime) -> Usage {
        self.update(shared, now);
        let prefilling = if let Activity::Prefill(slot) = self.activity { slot } else { None };
        let running = || self.batch.slots().chain(prefilling).map(|slot| &self.calls[slot as usize]);
        let prefixes = running().flat_map(|call| [call.request.prompt.shared, call.request.prompt.context]);
        self.cache.check(prefixes.filter(|prefix| prefix.tokens > 0).count() as u64);
        let private_tokens: u64 = running().map(|call| u64::from(call.private_tokens())).sum();
        assert_eq!(private_tokens, self.private_tokens, "the private KV tokens are conserved");
        assert_eq!(running().count() + self.waiting_count as usize, self.load(), "the calls are conserved");
        // A lone call is never preempted, even if a longer call has extended its context.
        assert!(
            self.pinned() <= capacity(shared) || self.batch.len() <= 1,
            "the running calls fit into the KV cache"
        );
        self.usage
    }

    /// Finishes the calls that are complete, and starts the next activity.
    fn proceed(&mut self, shared: &mut Shared, now: SimTime) {
        self.activity = loop {
            let next = self.batch.next_end();
            if let Some((slot, 0)) = next {
                self.finish(shared, now, slot);
            } else if let Some((slot, lookup)) = self.admissible(shared) {
                let prefill_s = self.admit(shared, now, slot, lookup);
                self.activity_ends_at = now + SimDuration::from_s(prefill_s / shared.speed);
                break Activity::Prefill(Some(slot));
            } else if let Some((_, steps)) = next {
                let steps = match u64::from(self.batch.len()) {
                    1 => steps,
                    count => steps.min(capacity(shared).saturating_sub(self.pinned()) / count),
                };
                if steps > 0 {
                    self.is_short_of_memory = self.waiting_count > 0 && self.has_free_slot(shared);
                    let decode_s = self.batch.duration_s(&shared.config.timing, steps);
                    self.activity_ends_at = now + SimDuration::from_s(decode_s / shared.speed);
                    break Activity::Decode(steps);
                }
                self.preempt(shared, now);
            } else {
                break Activity::Idle;
            }
        };
        self.trim(shared);
    }

    /// The first waiting call, if it has a slot, and the memory for itself and for one step of all calls.
    fn admissible(&self, shared: &Shared) -> Option<(u32, Lookup)> {
        let running_count = self.batch.len();
        let slot = self.has_free_slot(shared).then(|| self.first_waiting())??;
        let call = &self.calls[slot as usize];
        let lookup = self.cache.look_up(&call.request.prompt, call.own_key, call.tokens());
        let needed = (u64::from(lookup.needed_tokens) + u64::from(running_count) + 1) * SCALE;
        (running_count == 0 || self.pinned() + needed <= capacity(shared)).then_some((slot, lookup))
    }

    /// Pins the memory of a call. Returns its prefill time in seconds.
    fn admit(&mut self, shared: &Shared, now: SimTime, slot: u32, lookup: Lookup) -> f64 {
        self.dequeue(now, slot);
        let call = &mut self.calls[slot as usize];
        self.waiting.end_turn(call.request.rank);
        let prompt = &mut call.request.prompt;
        let hit_tokens = lookup.hit_tokens.max(prompt.precomputed_tokens.min(prompt.tokens));
        let unchanged_tokens = prompt.context.tokens.saturating_sub(prompt.changed_tokens);
        (prompt.context.tokens, prompt.changed_tokens) = (lookup.context_tokens, 0);
        self.cache.pin(prompt.shared, prompt.shared.tokens);
        self.cache.pin(prompt.context, unchanged_tokens);
        self.private_tokens += u64::from(call.private_tokens());
        match call.own_key {
            Some(key) => self.cache.take(key, u32::MAX),
            None => {
                call.served.hit_tokens = hit_tokens;
                self.usage.started_count += u64::from(shared.window.contains(now));
            }
        }
        shared.config.timing.prefill_s * f64::from(call.tokens().saturating_sub(hit_tokens))
    }

    fn dequeue(&mut self, now: SimTime, slot: u32) {
        let call = &mut self.calls[slot as usize];
        call.served.wait += now - call.queued_at.take().expect("the call waits");
        self.waiting.get(call.request.rank).remove(slot);
        self.waiting_count -= 1;
        self.is_short_of_memory &= self.waiting_count > 0;
    }

    fn finish(&mut self, shared: &mut Shared, now: SimTime, slot: u32) {
        let Call { request, served, .. } = self.calls[slot as usize];
        let last_token_at = if request.output_tokens > 1 { delivery(&self.batch, shared, now) } else { now };
        let ends_at = last_token_at.max(served.first_token_at.unwrap_or(now));
        self.stop(shared, slot, Leaving::Finished);
        self.calls.release(slot);
        shared.notices.push_back(Notice::Finished(Served { ends_at, ..served }));
    }

    /// Puts the newest call of the lowest priority back into the queue. It keeps its output, and later prefills what was evicted.
    fn preempt(&mut self, shared: &Shared, now: SimTime) {
        let urgency = |slot: &u32| Reverse(self.calls[*slot as usize].request.rank.priority);
        let has_one_rank = self.waiting.iter().count() == 1;
        let slot = if has_one_rank { self.batch.newest() } else { self.batch.slots().max_by_key(urgency) };
        let slot = slot.expect("running calls have filled the cache");
        self.preemption_count += 1;
        self.usage.preemption_count += u64::from(shared.window.contains(now));
        let own_key = mixed(u64::MAX, self.preemption_count);
        self.stop(shared, slot, Leaving::Preempted(own_key));
        let call = &mut self.calls[slot as usize];
        (call.own_key, call.queued_at) = (Some(own_key), Some(now));
        self.waiting.give_turn(call.request.rank).push_first(slot);
        self.waiting_count += 1;
    }

    /// Unpins the memory of a running call. The end of its chain is evicted first.
    fn stop(&mut self, shared: &Shared, slot: u32, leaving: Leaving) {
        let call = &mut self.calls[slot as usize];
        self.private_tokens -= u64::from(call.private_tokens());
        if self.activity == Activity::Prefill(Some(slot)) {
            self.activity = Activity::Prefill(None);
        } else {
            call.produced_tokens += self.batch.leave(slot);
        }
        let (context, tokens) = (call.request.prompt.context, call.private_tokens());
        let ends_context = shared.config.caches_answers && tokens == call.produced_tokens;
        match leaving {
            Leaving::Preempted(key) => self.cache.store(Some(key), tokens),
            Leaving::Finished if ends_context && self.cache.extend(context, tokens) => (),
            // No call can hit an entry without a key, which matters only if it takes limited memory.
            _ if tokens > 0 && shared.config.kv_tokens.is_some() => self.cache.store(None, tokens),
            _ => (),
        }
        self.cache.unpin(call.request.prompt.context);
        self.cache.unpin(call.request.prompt.shared);
    }

    /// Decodes up to `now`, and integrates the usage.
    fn update(&mut self, shared: &Shared, now: SimTime) {
        let since = std::mem::replace(&mut self.updated_at, now);
        let before = (self.pinned(), self.batch.context_tokens());
        let mut decode_s = 0.0;
        if let Activity::Decode(remaining) = self.activity {
            let timing = &shared.config.timing;
            let steps = match now < self.activity_ends_at {
                true => self.batch.steps_in(timing, (now - since).as_s() * shared.speed).min(remaining),
                false => remaining,
            };
            self.batch.advance(steps);
            self.activity = Activity::Decode(remaining - steps);
            self.trim(shared);
            let context_tokens = before.1.midpoint(self.batch.context_tokens());
            let step_s = timing.context_s * context_tokens + timing.call_s * f64::from(self.batch.len());
            decode_s = step_s * steps as f64 / SCALE as f64 / shared.speed;
        }
        let measured_s = shared.window.overlap_ns(since, now) as f64 / 1e9;
        if measured_s > 0.0 {
            let pinned_tokens = before.0.midpoint(self.pinned()).min(capacity(shared)) as f64 / SCALE as f64;
            self.usage.prefill_s += if self.is_prefilling() { measured_s } else { 0.0 };
            self.usage.decode_s += decode_s * measured_s / (now - since).as_s();
            self.usage.running_call_s += measured_s * (self.load() - self.waiting_count as usize) as f64;
            self.usage.pinned_token_s += measured_s * pinned_tokens;
            let capacity_tokens = shared.config.kv_tokens.filter(|_| self.is_short_of_memory);
            self.usage.claimed_token_s += measured_s * capacity_tokens.map_or(pinned_tokens, f64::from);
        }
    }

    fn trim(&mut self, shared: &Shared) {
        let evicted_tokens = self.cache.trim(capacity(shared).saturating_sub(self.pinned()) / SCALE);
        self.usage.evicted_tokens += if shared.window.contains(self.updated_at) { evicted_tokens } else { 0 };
    }

    /// The scaled tokens of the running calls.
    fn pinned(&self) -> u64 {
        (self.cache.pinned_tokens() + self.private_tokens) * SCALE + self.batch.produced()
    }

    fn first_waiting(&self) -> Option<u32> {
        self.waiting.iter().find_map(List::first)
    }

    fn has_free_slot(&self, shared: &Shared) -> bool {
        self.batch.len() < shared.config.running_max.unwrap_or(u32::MAX)
    }

    fn is_prefilling(&self) -> bool {
        matches!(self.activity, Activity::Prefill(_))
    }
}

/// The scaled capacity of a KV cache.
fn capacity(shared: &Shared) -> u64 {
    shared.config.kv_tokens.map_or(u64::MAX / 2, |tokens| u64::from(tokens) * SCALE)
}

/// When a token that is produced now reaches the client: after the delay outside the engine, and two steps
/// without the call's own part.
fn delivery(batch: &Batch, shared: &Shared, now: SimTime) -> SimTime {
    let timing = &shared.config.timing;
    let steps_s = 2.0 * (batch.step_s(timing) - timing.call_s);
    now + SimDuration::from_s(timing.delay_s + steps_s / shared.speed)
}
