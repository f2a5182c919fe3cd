//! Passes attempts to the replicas of self-hosted models, and records their results.
//!
//! An attempt is in service at its server's station from its arrival at the router until its last token is delivered.
//!
//! A replica alternates between prefilling one call and decoding all running calls. Its durations are fitted to
//! measurements, and describe no particular GPU or scheduler.
//!
//! - Decode gives each of n calls, with C tokens of context in total, one token per step of τ = `step` +
//!   `step_per_sqrt_call` × √n + `step_per_call` × n + `step_per_1k_context` × C ÷ 1,000. Tokens reach the caller after
//!   `delay` + 2 (τ − `step_per_call`).
//! - Prefill reads one call's uncached tokens, and has priority, so one cache miss delays all calls. Hits cover the
//!   shared prompt and the context's previous prompt and, as in vLLM, its answer, unless `caches_answers = false`. Of
//!   concurrent calls with one context, only the last to finish leaves its answer.
//! - Memory holds the prompts and outputs of running calls, with shared tokens counted once. Other tokens stay cached
//!   until they are trimmed from the least recently used entry. A waiting call holds nothing.
//! - Admission is by rank, when a slot is free and the tokens fit. If growing answers fill the memory, the newest call of the
//!   lowest priority is preempted, and later prefills what was trimmed.
//! - `prefix_affinity` prefers replicas with half of the context. Next are those with half of the prompt, unless they
//!   have over twice another's load.
//!
//! Utilization is reported for `slots`, the `KV cache` (100 % while a call waits for memory), and `compute`. The last
//! counts only prefill and the parts of decoding that grow in proportion to the load.
//!
//! Two closed forms follow for i input and o output tokens, and the time p to prefill a token. With n closed clients,
//! no pauses or hits, and enough memory, latency is o τ + n p i. After a collapse, the n calls that fit produce about o
//! ÷ (p i + o τ ÷ n) tokens per second.
//!
//! Give `output` a distribution: clients with equal answers stay in step and wait for each other's prefill, whereas
//! real engines drift apart. An agent's `speed`, the time of a reuse and a request log's block hashes do not affect a
//! server. A crash empties its caches.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::metrics::Percentiles;
use ceiling_core::random::{Stream, mixed};
use ceiling_core::stations::{JobId, Rank};
use ceiling_serving::{Fleet, Notice, Request, Served};

use super::server::Response;
use super::{Call, CallClient, Caller};
use crate::swarm::runtime::engine::Engine;
use crate::swarm::runtime::meter::layout::Metered;
use crate::swarm::{Event, Message, Part, Ports, Recorder, StationId};

/// The calls that left the replicas of any model in the window.
#[derive(Clone, Debug)]
pub struct HostedTotals {
    /// The times to first token. For a call that is canceled before, it is the time until then.
    pub first_tokens: Percentiles,
    /// The times per output token of the answers with several tokens.
    pub output_tokens: Percentiles,
    /// The output tokens of the answers.
    pub output_token_count: u64,
    /// The time in the queues of the replicas.
    pub wait_ns: u128,
}

impl HostedTotals {
    pub(super) fn new() -> HostedTotals {
        let (first_tokens, output_tokens) = (Percentiles::with_room(), Percentiles::with_room());
        HostedTotals { first_tokens, output_tokens, output_token_count: 0, wait_ns: 0 }
    }
}

impl CallClient {
    /// Sends the attempt of `job`, which has begun its service, to a replica.
    #[inline(never)]
    pub(super) fn submit<P: Ports>(&mut self, engine: &mut Engine<P>, job: JobId) {
        let Message { task, tag, to: station, .. } = engine.message(job);
        let Call { request, attempt, .. } = &mut self.calls[tag.0 as usize];
        let prompt = request.prompt.in_kv_cache(&engine.conversations);
        let rank = if task.is_task() { engine.rank(task) } else { Rank::default() };
        let request =
            Request { id: job.index() as u32, prompt, output_tokens: attempt.size.tokens.output, rank };
        let key = if task.is_task() { engine.tasks.get(task).work.key } else { attempt.own_key() };
        let draw = mixed(Stream::REPLICA.draw(key), attempt.number.into());
        let fleet = self.providers.server(station).fleet().expect("the model is self-hosted");
        let ticket = *attempt.ticket.insert(fleet.submit(engine.now(), request, draw));
        engine.place_on_machine(station, job, ticket.replica());
        self.heed_notices(engine, station);
    }

    /// Removes the attempt of `job` from its replica. Returns `false` if it is at none.
    pub(super) fn recall<P: Ports>(&mut self, engine: &mut Engine<P>, job: JobId) -> bool {
        let Message { tag, to: station, .. } = engine.message(job);
        let Some(ticket) = self.calls[tag.0 as usize].attempt.ticket else { return false };
        let fleet = self.providers.server(station).fleet().expect("a ticket is that of a replica");
        let served = fleet.cancel(engine.now(), ticket);
        self.record(engine, served, false);
        self.heed_notices(engine, station);
        true
    }

    /// Changes the replicas at `station`. Returns `false` if its model is not self-hosted.
    pub(in crate::swarm) fn change_fleet<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        station: StationId,
        change: impl FnOnce(&mut Fleet, SimTime),
    ) -> bool {
        let Some(fleet) = self.providers.server(station).fleet() else { return false };
        change(fleet, engine.now());
        self.heed_notices(engine, station);
        true
    }

    /// Measures the replicas at `station`, and schedules the events that they have asked for.
    fn heed_notices<P: Ports>(&mut self, engine: &mut Engine<P>, station: StationId) {
        if let Some((meter, fleet)) = engine.meter.get_mut().zip(self.providers.server(station).fleet()) {
            let server = station.index() - engine.stations.model_server(0).index();
            for amount in 0..3 {
                let total = fleet.usages().map(|usage| usage.amounts_s()[amount]).sum();
                meter.read_total(Metered::Replicas { server, amount }, engine.calendar.now(), total);
            }
        }
        while let Some(notice) = self.providers.server(station).fleet().and_then(Fleet::next_notice) {
            match notice {
                Notice::Wake(replica, at) => {
                    engine.calendar.schedule(at, Event::ShareServed { station, epoch: replica });
                }
                Notice::Finished(served) => {
                    self.record(engine, served, true);
                    let job = JobId::from_index(served.id);
                    engine.calendar.schedule(served.ends_at, Event::Served { station, job });
                }
            }
        }
    }

    /// Records an attempt that has left its replica, and charges its wait there.
    fn record<P: Ports>(&mut self, engine: &mut Engine<P>, served: Served, is_finished: bool) {
        let Message { task, tag, .. } = engine.message(JobId::from_index(served.id));
        let Call { request, attempt, .. } = &mut self.calls[tag.0 as usize];
        (attempt.ticket, attempt.hit_tokens) = (None, served.hit_tokens);
        engine.note_replica_wait(JobId::from_index(served.id), served.wait);
        if task.is_task() {
            let until = engine.tasks.get(task).accounted_until() + served.wait;
            engine.charge_until(task, until.min(engine.now()), Part::Provider);
        }
        let Some(totals) = self.hosted.as_mut().filter(|_| engine.is_measuring()) else { return };
        let first_token_at = served.first_token_at.unwrap_or(served.ends_at);
        totals.first_tokens.record((first_token_at - attempt.began_at).as_ns());
        engine.recorder.on_first_token(attempt.began_at, first_token_at - attempt.began_at);
        totals.wait_ns += u128::from(served.wait.as_ns()) * u128::from(is_finished);
        if is_finished && attempt.response == Response::Answer && request.caller != Caller::Gone {
            let (tokens, decode) = (attempt.size.tokens.output, served.ends_at - first_token_at);
            totals.output_token_count += u64::from(tokens);
            let per_token_ns = decode.as_ns().checked_div(tokens.saturating_sub(1).into());
            per_token_ns.into_iter().for_each(|time_ns| totals.output_tokens.record(time_ns));
            engine.recorder.on_decoded(attempt.began_at, served.wait, per_token_ns.map(SimDuration::from_ns));
        }
    }
}
