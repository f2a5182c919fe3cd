//! The provider's side of an attempt: admission, service time and billing.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::metrics::{ByToken, Percentiles};
use ceiling_core::random::{Stream, mixed};
use ceiling_core::stations::Window;

use super::ledger::{CallTotals, Ledger, ServerTotals, Volume};
use super::prompt_cache::PromptCaches;
use super::quotas::{Demand, Quotas};
use super::server::{Response, Server};
use super::{Attempt, Call, CallRequest};
use crate::swarm::behavior::models::{ModelConfig, Models};
use crate::swarm::behavior::quotas::AttemptSize;
use crate::swarm::runtime::engine::Engine;
use crate::swarm::runtime::meter::layout::Metered;
use crate::swarm::{Ports, Recorder, StationId};

/// The models of a run.
pub(super) struct Providers {
    config: Models,
    /// The station of the first server. The others follow.
    first_station: StationId,
    servers: Vec<Server>,
    /// By server: see [`ServerTotals::diverted_ns`].
    diverted_ns: Vec<u128>,
    quotas: Quotas,
    caches: PromptCaches,
    /// By model.
    ledgers: Vec<Ledger>,
}

/// Why an attempt is not admitted.
#[derive(Clone, Copy, Debug)]
pub(super) enum Rejection {
    /// The server has crashed.
    Down,
    /// The queue is full, or the quotas have too little for this long.
    RateLimited(SimDuration),
    /// A quota or a KV cache will never have enough.
    Oversized,
}

/// How far an admitted attempt has come when it ends.
#[derive(Clone, Copy, Debug)]
pub(super) enum Progress {
    /// It has not left the queue.
    Queued,
    /// Its caller has left after this fraction of the service.
    Canceled(f64),
    /// It has failed or hung.
    Failed,
    /// It has produced its whole output.
    Finished,
}

impl Providers {
    pub(super) fn new(
        config: Models,
        first_station: StationId,
        body_count: usize,
        window: Window,
    ) -> Providers {
        Providers {
            first_station,
            servers: config.servers.iter().map(|server| Server::new(server.clone(), window)).collect(),
            diverted_ns: vec![0; config.servers.len()],
            quotas: Quotas::new(&config.quotas),
            caches: PromptCaches::new(config.list.len(), body_count),
            ledgers: vec![Ledger::default(); config.list.len()],
            config,
        }
    }

    #[inline]
    pub(super) fn config(&self) -> &Models {
        &self.config
    }

    #[inline]
    pub(super) fn model(&self, model: u16) -> &ModelConfig {
        &self.config.list[usize::from(model)]
    }

    #[inline]
    pub(super) fn station(&self, model: u16) -> StationId {
        StationId(self.first_station.0 + u32::from(self.model(model).server))
    }

    #[inline]
    pub(super) fn is_server(&self, station: StationId) -> bool {
        (station.0.wrapping_sub(self.first_station.0) as usize) < self.servers.len()
    }

    #[inline]
    pub(super) fn server(&mut self, station: StationId) -> &mut Server {
        &mut self.servers[(station.0 - self.first_station.0) as usize]
    }

    pub(super) fn quotas(&mut self) -> &mut Quotas {
        &mut self.quotas
    }

    /// Sets the tokens of an attempt, which depend on its model's cache and limit on the output.
    #[inline(always)]
    pub(super) fn measure<P: Ports>(&self, engine: &Engine<P>, request: &CallRequest, attempt: &mut Attempt) {
        let model = self.model(attempt.model);
        let lookup =
            self.caches.look_up(engine.now(), &engine.conversations, &request.prompt, model, attempt.model);
        // A replica finds its cache hits only when it starts the call.
        let uncached = ByToken { input: request.prompt.tokens, ..ByToken::default() };
        let input = if self.config.hosting(model).is_some() { uncached } else { lookup.tokens };
        let max_tokens = request.max_tokens.or(model.max_tokens).unwrap_or(request.output_tokens);
        let tokens = ByToken { output: request.output_tokens.min(max_tokens), ..input };
        (attempt.size, attempt.expired_tokens) = (AttemptSize { tokens, max_tokens }, lookup.expired_tokens);
    }

    /// Reads the cache again for an attempt that has waited for its server.
    #[inline]
    pub(super) fn measure_again<P: Ports>(
        &mut self,
        engine: &Engine<P>,
        request: &CallRequest,
        attempt: &mut Attempt,
    ) {
        let index = usize::from(attempt.model);
        if self.config.list[index].cache.is_some() && attempt.began_at < engine.now() {
            self.measure(engine, request, attempt);
            self.ledgers[index].readmit(
                &self.config.list[index],
                attempt.admitted_tokens,
                attempt.size.tokens,
            );
        }
    }

    /// Charges an attempt to its model's quotas. Its call has tried to get in since `asked_at`.
    ///
    /// # Errors
    /// If the server or a quota does not take it.
    #[inline]
    pub(super) fn admit<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        attempt: &Attempt,
        asked_at: SimTime,
    ) -> Result<(), Rejection> {
        let (now, station) = (engine.now(), self.station(attempt.model));
        let model = &self.config.list[usize::from(attempt.model)];
        let tokens = attempt.size.tokens;
        let demand = demand(model, attempt);
        let rejection = if engine.is_down(station) {
            Rejection::Down
        } else if self.config.hosting(model).is_some_and(|one| !one.fleet.fits(tokens.input, tokens.output)) {
            Rejection::Oversized
        } else if engine.stations.is_full(station) {
            Rejection::RateLimited(SimDuration::ZERO)
        } else if let Some(wait) = self.quotas.wait(now, demand) {
            if wait.is_zero() {
                self.quotas.take(now, engine.settings.window, demand);
                if let Some(meter) = engine.meter.get_mut() {
                    self.quotas.measure(meter, meter.counted_at(asked_at, now), demand, |_| true);
                }
                self.ledgers[usize::from(attempt.model)].admit(model, tokens);
                engine
                    .recorder
                    .on_call_admitted(now, tokens.values().into_iter().fold(0, u32::saturating_add));
                return Ok(());
            }
            self.quotas.note_shortages(now, engine.settings.window, demand);
            Rejection::RateLimited(wait)
        } else {
            Rejection::Oversized
        };
        self.quotas.count_rejection(now, model);
        if engine.settings.window.contains(now) {
            let totals = &mut self.ledgers[usize::from(attempt.model)].window;
            totals.unanswered_count += 1;
            totals.oversized_count += u64::from(matches!(rejection, Rejection::Oversized));
        }
        Err(rejection)
    }

    /// The time for which an attempt with the random key `key` occupies its server.
    #[inline(always)]
    pub(super) fn service_time(&self, request: &CallRequest, attempt: &Attempt, key: u64) -> SimDuration {
        request.time.unwrap_or_else(|| {
            let (model, tokens) = (self.model(attempt.model), attempt.size.tokens);
            let time = model.latency.duration(tokens.input + tokens.cache_write, tokens.output);
            let draw = || mixed(Stream::MODEL_LATENCY.draw(key), attempt.number.into());
            model.latency_factor.as_ref().map_or(time, |factor| time.scaled(factor.draw(draw())))
        })
    }

    /// The fraction of an attempt's service time that precedes its first token.
    pub(super) fn first_token_ratio(&self, attempt: &Attempt) -> f64 {
        let (latency, tokens) = (self.model(attempt.model).latency, attempt.size.tokens);
        let first_s = latency.base_s + latency.per_input_s * f64::from(tokens.input + tokens.cache_write);
        (first_s / (first_s + latency.per_output_s * f64::from(tokens.output))).min(1.0)
    }

    /// Stores the prompt of an attempt whose service starts now and takes `time`.
    #[inline]
    pub(super) fn cache<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        request: &CallRequest,
        attempt: &Attempt,
        time: SimDuration,
    ) {
        let model = &self.config.list[usize::from(attempt.model)];
        if let Some(cache) = model.cache.filter(|_| attempt.response == Response::Answer) {
            let (now, tokens) = (engine.now(), attempt.size.tokens);
            let readable_at = now + model.latency.duration(tokens.input + tokens.cache_write, 0).min(time);
            self.caches.store(
                &mut engine.conversations,
                &request.prompt,
                cache,
                attempt.model,
                now..readable_at,
            );
        }
    }

    /// Bills an admitted attempt that has left its server, and settles its reservations.
    #[inline(always)]
    pub(super) fn end<P: Ports>(&mut self, engine: &mut Engine<P>, attempt: &Attempt, progress: Progress) {
        let (now, tokens) = (engine.now(), attempt.size.tokens);
        let model = &self.config.list[usize::from(attempt.model)];
        let (billed, is_measured) = (billed(model, tokens, progress), engine.settings.window.contains(now));
        if !model.quotas.is_empty() {
            let size = AttemptSize { tokens: ByToken { output: billed.output, ..tokens }, ..attempt.size };
            let actual = Demand { model, size, cost: model.cost(billed) };
            self.quotas.settle(engine.settings.window, attempt.began_at..now, demand(model, attempt), actual);
        }
        let ledger = &mut self.ledgers[usize::from(attempt.model)];
        ledger.bill(model, tokens, billed, is_measured);
        if is_measured {
            ledger.window.expired_tokens += u64::from(attempt.expired_tokens.min(billed.cache_write));
            let hit_tokens = attempt.hit_tokens.min(billed.input);
            ledger.window.tokens.input -= u64::from(hit_tokens);
            ledger.window.tokens.cache_read += u64::from(hit_tokens);
            let billed = ByToken {
                input: billed.input - hit_tokens,
                cache_read: billed.cache_read + hit_tokens,
                ..billed
            };
            engine.recorder.on_tokens_billed(now, attempt.model.into(), attempt.kind, billed);
        }
    }

    /// Counts an attempt in the window whose answer has reached its caller.
    #[inline]
    pub(super) fn count_answer(&mut self, model: u16, is_fallback: bool, service: SimDuration) {
        let totals = &mut self.ledgers[usize::from(model)].window;
        totals.answered_count += 1;
        totals.answered_ns += u128::from(service.as_ns());
        totals.fallback_count += u64::from(is_fallback);
    }

    /// Counts an attempt in the window that has failed or timed out.
    pub(super) fn count_failure(&mut self, model: u16) {
        let totals = &mut self.ledgers[usize::from(model)].window;
        totals.unanswered_count += 1;
        totals.failed_count += 1;
    }

    /// Counts an attempt in the window that a timeout or a quorum of its body has canceled.
    pub(super) fn count_canceled(&mut self, model: u16) {
        let totals = &mut self.ledgers[usize::from(model)].window;
        totals.unanswered_count += 1;
        totals.canceled_count += 1;
    }

    /// Records the load that a call has offered to its model in vain, because it is abandoned or goes to the route
    /// `fallback`. A limit that the fallback shares gets that load anyway, and downtime is subtracted from the capacity
    /// instead.
    pub(super) fn divert<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        call: &Call,
        key: u64,
        fallback: Option<u16>,
    ) {
        let Call { request, attempt, .. } = call;
        if !self.config.counts_offered_load()
            || !engine.is_measuring()
            || engine.is_down(self.station(attempt.model))
        {
            return;
        }
        let (now, time) = (engine.now(), self.service_time(request, attempt, key));
        let Models { list, routes, .. } = &self.config;
        let model = &list[usize::from(attempt.model)];
        let is_shared = |uses: &dyn Fn(&ModelConfig) -> bool| {
            fallback.is_some_and(|route| {
                routes[usize::from(route)].deployments.iter().all(|one| uses(&list[usize::from(one.model)]))
            })
        };
        if !call.was_served && !is_shared(&|other| other.server == model.server) {
            self.diverted_ns[usize::from(model.server)] += u128::from(time.as_ns());
            if let Some(meter) = engine.meter.get_mut() {
                meter.add_work(Metered::Server(model.server.into()), now..now + time);
            }
        }
        if !call.was_admitted {
            let demand = Demand { model, size: attempt.size, cost: model.cost(attempt.size.tokens) };
            let is_shared = |quota| is_shared(&|other| other.quotas.contains(&quota));
            self.quotas.divert(demand, is_shared);
            if let Some(meter) = engine.meter.get_mut() {
                self.quotas
                    .measure(meter, meter.counted_at(call.began_at, now), demand, |quota| !is_shared(quota));
            }
        }
    }

    pub(super) fn refill_time(&self, now: SimTime) -> SimDuration {
        self.quotas.refill_time(now)
    }

    /// Checks the accounts against the admitted attempts that are `in_progress`, and returns the totals. If all work
    /// `is_done`, those in service belong to duplicates, and are billed as if they had finished.
    pub(super) fn close<'a, P: Ports>(
        mut self,
        engine: &Engine<P>,
        in_progress: impl Iterator<Item = &'a Attempt>,
        is_done: bool,
    ) -> CallTotals {
        let mut volumes = vec![Volume::default(); self.ledgers.len()];
        for attempt in in_progress {
            volumes[usize::from(attempt.model)].add(self.model(attempt.model), attempt.size.tokens);
            if is_done && attempt.served_at <= engine.now() {
                let tokens = &mut self.ledgers[usize::from(attempt.model)].window.tokens;
                *tokens = tokens.zip(attempt.size.tokens, |sum, count| sum + u64::from(count));
            }
        }
        for ((ledger, model), volume) in self.ledgers.iter().zip(&self.config.list).zip(volumes) {
            ledger.check(model, volume);
        }
        let server = |(server, diverted_ns): (&mut Server, u128)| ServerTotals {
            batch_utilization: server.batch_utilization(engine.now(), engine.settings.window),
            diverted_ns,
            replicas: server.fleet().map_or_else(Vec::new, |fleet| fleet.close(engine.now())),
        };
        CallTotals {
            models: self.ledgers.iter().map(|ledger| ledger.window).collect(),
            servers: self.servers.iter_mut().zip(self.diverted_ns).map(server).collect(),
            quotas: self.quotas.totals(engine.settings.window),
            config: self.config,
            hosted: None,
            first_tokens: Percentiles::default(),
        }
    }
}

/// What an attempt takes from its model's quotas if its caller waits for the response.
#[inline]
fn demand<'a>(model: &'a ModelConfig, attempt: &Attempt) -> Demand<'a> {
    let progress = if attempt.response == Response::Answer { Progress::Finished } else { Progress::Failed };
    let tokens = attempt.admitted_tokens;
    let cost = if model.quotas.is_empty() { 0 } else { model.cost(billed(model, tokens, progress)) };
    Demand { model, size: AttemptSize { tokens, ..attempt.size }, cost }
}

/// The tokens that are billed for an attempt.
#[inline]
fn billed(model: &ModelConfig, tokens: ByToken<u32>, progress: Progress) -> ByToken<u32> {
    match progress {
        Progress::Finished => tokens,
        Progress::Canceled(ratio) => {
            let time_s = |output| model.latency.duration(tokens.input + tokens.cache_write, output).as_s();
            let (first_s, whole_s) = (time_s(0), time_s(tokens.output));
            // The output begins after the time to the first token.
            let output_ratio =
                if whole_s > first_s { (ratio * whole_s - first_s) / (whole_s - first_s) } else { 0.0 };
            ByToken { output: (f64::from(tokens.output) * output_ratio).round() as u32, ..tokens }
        }
        Progress::Failed if model.bills_failures => ByToken { output: 0, ..tokens },
        Progress::Failed | Progress::Queued => ByToken::default(),
    }
}
