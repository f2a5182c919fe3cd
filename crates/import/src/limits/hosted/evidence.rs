//! Turns measurements into experiments that a fit replays, and guesses the limits that they may have reached.

use std::ops::Range;

use ceiling_core::random::{mixed, uniform};
use ceiling_serving::fit::{Experiment, Fit, MeasuredCall, Stage, Summary, fit};
use ceiling_serving::{Arrival, FleetConfig, Prompt, Timing};

use crate::common::{Sample, lowest, mean_of, quantile_of};
use crate::limits::thresholds;
use crate::read::record::{
    ClosedLoop, GeneratedCall, Generation, KnownServer, Lengths, LoadTest, Pacing, levels,
};

/// The most calls that are replayed of one test without single calls. A closed loop needs fewer.
const STAGE_CALL_COUNT_MAX: u64 = 4_000;
const CALLS_PER_CLIENT: u64 = 8;
const STAGE_CALL_COUNT_MIN: u64 = 100;
/// Answers of one length would keep all clients in step, which real engines do not. Their lengths vary by this fraction.
const SPREAD_RATIO: f64 = 0.2;
/// The quantile of the tokens in decoding that stands for their maximum.
const TOKENS_QUANTILE: f64 = 0.6;
/// The quantile of a number of calls that stands for its maximum.
const COUNT_QUANTILE: f64 = 0.9;
/// The quantile of the latency for which the calls at the end of a window are not compared.
const MARGIN_QUANTILE: f64 = 0.9;
/// At the start of a window, the margin is this many times as long.
const START_MARGIN_FACTOR: f64 = 3.0;
/// At least one in this many calls of a window must lie between its margins.
const COMPARED_DIVISOR: usize = 4;

/// The fewest calls of each client that are compared in a stage.
const ROUND_COUNT_MIN: usize = 2;
/// The most stages of a closed loop that are replayed. Of those with equal clients, the first and the last are.
const STAGE_COUNT_MAX: usize = 12;
/// A closed loop has saturated a server if it has this fraction of the throughput of twice as many clients.
const SATURATED_RATIO: f64 = 0.9;

/// Calls seem to run while their last tokens are on their way, so that their number may exceed the slots by this factor.
const RUNNING_FACTOR_MAX: f64 = 1.25;

/// Calls that wait while fewer tokens are in memory wait for a slot, because KV caches are larger.
const KV_TOKENS_MIN: u32 = 4_096;

/// The measurements of one server.
#[derive(Debug, Default)]
pub(crate) struct Evidence {
    pub(crate) experiments: Vec<Experiment>,
    /// The most calls, and the most tokens, that were decoded at once at all replicas.
    running_count: f64,
    running_tokens: f64,
    /// The most calls that were in progress, running or not.
    present_count: f64,
}

impl Evidence {
    /// Adds calls that are replayed at their own times. Those in `measured` are compared.
    pub(crate) fn add_calls(&mut self, calls: &[GeneratedCall], measured: Range<usize>) {
        let arrival = |call: &GeneratedCall| arrival(call.start_s - calls[0].start_s, call.lengths);
        let times = |index: usize| {
            let GeneratedCall { first_token_s, latency_s, .. } = calls[index];
            Some(MeasuredCall { index, first_token_s, latency_s: latency_s? })
        };
        let arrivals = calls.iter().map(arrival).collect();
        let timed = measured.clone().filter_map(times).collect();
        self.experiments.push(Experiment { arrivals, calls: timed, ..Experiment::default() });
        self.note_levels(calls, measured);
    }

    /// Adds each stage of a closed loop, which is compared in its throughput and its mean times. About `count` calls are compared.
    pub(crate) fn add_closed_loop(&mut self, closed: &ClosedLoop<'_>, count: usize) {
        let all = closed.stages();
        let alike =
            all.chunk_by(|one, next| closed.client_count(one.clone()) == closed.client_count(next.clone()));
        let ends = alike.flat_map(|own| own.iter().step_by((own.len() - 1).max(1)).cloned());
        let mut stages: Vec<Range<usize>> = ends.collect();
        stages = stages.iter().rev().step_by(stages.len().div_ceil(STAGE_COUNT_MAX)).cloned().collect();
        for stage in stages.iter().map(|stage| closed.without_stalls(stage.clone())) {
            let round_count = ROUND_COUNT_MIN * closed.client_count(stage.clone()) as usize;
            let stage = stage.start..stage.end.min(stage.start + round_count.max(count / stages.len()));
            let replayed = closed.with_margins(stage.clone());
            let measured = stage.start - replayed.start..stage.end - replayed.start;
            let own = &closed.calls[stage.clone()];
            let first_tokens_s: Option<Vec<f64>> = own.iter().map(|call| call.first_token_s).collect();
            let summary = Summary {
                output_hz: Some(
                    own.iter().map(|call| call.lengths.output).sum::<f64>() / closed.length_s(stage),
                ),
                latency_s: Some(mean_of(own.iter().filter_map(|call| call.latency_s))),
                first_token_s: first_tokens_s.map(|all| mean_of(all.into_iter())),
                ..Summary::default()
            };
            let calls = &closed.calls[replayed.clone()];
            // The calls before the stage start at their own times, because a burst would put all clients in step.
            let due = |(index, call): (usize, &GeneratedCall)| {
                arrival(
                    if index < measured.start { call.start_s - calls[0].start_s } else { 0.0 },
                    call.lengths,
                )
            };
            self.experiments.push(Experiment {
                arrivals: calls.iter().enumerate().map(due).collect(),
                concurrencies: closed.concurrencies[replayed].to_vec(),
                stages: vec![Stage { calls: measured.clone(), summary, weight: 1.0 }],
                ..Experiment::default()
            });
            self.note_levels(calls, measured);
        }
    }

    /// Raises the most calls and tokens at once to those that the `measured` calls have met.
    fn note_levels(&mut self, calls: &[GeneratedCall], measured: Range<usize>) {
        let decoding =
            |call: &GeneratedCall| Some(call.start_s + call.first_token_s?..call.start_s + call.latency_s?);
        let mut counts = Sample::default();
        let mut tokens = Sample::default();
        for at_s in calls[measured].iter().filter_map(|call| Some(decoding(call)?.start)) {
            let contexts = calls.iter().filter_map(|call| {
                let Range { start, end } = decoding(call).filter(|period| period.contains(&at_s))?;
                Some(call.lengths.input + call.lengths.output * (at_s - start) / (end - start))
            });
            counts.push(contexts.clone().count() as f64);
            tokens.push(contexts.sum());
        }
        if counts.count() > 0 {
            // A preempted call holds no memory, but is counted here. The maximum would be too high.
            self.running_tokens = self.running_tokens.max(tokens.quantile(TOKENS_QUANTILE));
            self.running_count = self.running_count.max(counts.quantile(COUNT_QUANTILE));
            self.present_count = self.present_count.max(levels(calls, 0.5).quantile(COUNT_QUANTILE));
        }
    }

    /// Adds a test of which only the means are known. A call also has a slot while it is prefilled, at `prefill_s` for each token.
    pub(crate) fn add_summary(&mut self, test: &LoadTest, generation: &Generation, prefill_s: f64) {
        let answers = &test.whole.answers;
        let lengths = generation.lengths;
        // Users who pause are replayed at the rate that they have reached.
        let is_paced = test.pacing != Pacing::Unclear && !test.is_back_to_back();
        let rate_hz = is_paced.then_some(test.offered_hz.max(test.whole.request_hz));
        let concurrency = (rate_hz.is_none() || answers.is_concurrency_told).then(|| test.whole.user_count());
        let needed = match rate_hz {
            Some(_) => u64::MAX,
            None => (CALLS_PER_CLIENT * u64::from(test.whole.user_count())).max(STAGE_CALL_COUNT_MIN),
        };
        let mut due_s = 0.0;
        let next = |index: u64| {
            due_s -= rate_hz.map_or(0.0, |hz| libm::log(uniform(mixed(1, index))) / hz);
            arrival(due_s, spread(lengths, index))
        };
        let arrivals: Vec<Arrival> =
            (0..answers.count.min(needed).min(STAGE_CALL_COUNT_MAX)).map(next).collect();
        let latency_s = answers.mean_s;
        let first_token_s = generation.first_token_s.min(answers.mean_s);
        let summary =
            Summary { latency_s: Some(latency_s), first_token_s: Some(first_token_s), ..Summary::default() };
        let stages = vec![Stage { calls: 0..arrivals.len(), summary, weight: 1.0 }];
        self.experiments.push(Experiment {
            arrivals,
            concurrencies: concurrency.into_iter().collect(),
            stages,
            ..Experiment::default()
        });
        let running_s = latency_s - first_token_s + (prefill_s * lengths.input).min(first_token_s);
        self.running_count = self.running_count.max(answers.rate_hz * running_s);
        self.present_count = self.present_count.max(test.whole.pressure());
    }

    /// The calls that have run at once in each replica, if the `known` slots are clearly fewer.
    pub(crate) fn running_beyond(&self, known: KnownServer) -> Option<f64> {
        let count = self.running_count / f64::from(known.replica_count.unwrap_or(1));
        (count > RUNNING_FACTOR_MAX * f64::from(known.running_max?) + 0.5).then_some(count)
    }

    pub(crate) fn tokens_max(&self) -> u32 {
        let arrivals = self.experiments.iter().flat_map(|experiment| &experiment.arrivals);
        arrivals.map(|call| call.prompt.tokens + call.output_tokens.max(1)).max().unwrap_or(0)
    }

    /// Whether each call fits into a KV cache of this size.
    pub(crate) fn fits_into(&self, kv_tokens: Option<u32>) -> bool {
        kv_tokens.is_none_or(|tokens| tokens >= self.tokens_max())
    }

    /// Fits a server with the `known` limits, and with a further one if that explains the waits. Returns `None` if a call
    /// cannot have fitted into the known KV cache.
    pub(crate) fn fit(&self, known: KnownServer) -> Option<Fit> {
        let base = known.config(Timing::default());
        let per_replica = |amount: f64| {
            Some((amount / f64::from(base.replica_count)).round() as u32).filter(|count| *count > 0)
        };
        let kv_tokens = per_replica(self.running_tokens).filter(|tokens| *tokens >= KV_TOKENS_MIN);
        let limited = [
            FleetConfig { running_max: known.running_max.or(per_replica(self.running_count)), ..base },
            FleetConfig { kv_tokens: known.kv_tokens.or(kv_tokens), ..base },
        ];
        let has_waits = self.present_count >= thresholds::SERVER_WAITING_FACTOR_MIN * self.running_count;
        let others =
            limited.into_iter().filter(|one| has_waits && *one != base && self.fits_into(one.kv_tokens));
        let candidates: Vec<FleetConfig> = std::iter::once(base).chain(others).collect();
        self.fits_into(base.kv_tokens).then(|| self.anchored(fit(&candidates, &self.experiments)))
    }

    /// Scales the times of `fit`, so that it has the measured throughput in the closed loops that have saturated the server.
    /// An error there would be one of the capacity.
    pub(crate) fn anchored(&self, fit: Fit) -> Fit {
        let config = fit.config;
        let closed =
            self.experiments.iter().filter(|one| one.arrivals.last().is_some_and(|call| call.due_s == 0.0));
        let stages: Vec<(&Experiment, &Stage)> =
            closed.filter_map(|one| Some((one, one.stages.first()?))).collect();
        let has_saturated = |(one, stage): &(&Experiment, &Stage)| {
            let calls = &one.arrivals[stage.calls.clone()];
            let client_count = f64::from(one.concurrencies.iter().copied().max().unwrap_or(1));
            let input_tokens = mean_of(
                calls.iter().map(|call| f64::from(call.prompt.tokens - call.prompt.precomputed_tokens)),
            );
            let output_tokens = mean_of(calls.iter().map(|call| f64::from(call.output_tokens)));
            is_saturated(&config, client_count, input_tokens, output_tokens)
        };
        let saturated = stages.iter().filter(|one| has_saturated(one));
        let factors: Sample = saturated.filter_map(|(one, stage)| one.slowness(&config, stage)).collect();
        let timing = config.timing.scaled(factors.mean().map_or(1.0, |factor| factor.mean));
        Fit { config: FleetConfig { timing, ..config }, ..fit }
    }
}

/// Whether twice as many clients would complete hardly more calls.
pub(super) fn is_saturated(
    config: &FleetConfig,
    client_count: f64,
    input_tokens: f64,
    output_tokens: f64,
) -> bool {
    let rate_hz = |count: f64| count / config.closed_latency_s(count, input_tokens, output_tokens);
    rate_hz(client_count) >= SATURATED_RATIO * rate_hz(2.0 * client_count)
}

impl KnownServer {
    pub(crate) fn config(self, timing: Timing) -> FleetConfig {
        let KnownServer { kv_tokens, running_max, .. } = self;
        let replica_count = self.replica_count.unwrap_or(1);
        FleetConfig { replica_count, kv_tokens, running_max, ..FleetConfig::unlimited(timing) }
    }
}

/// The densest `count` consecutive `calls`, and the range of those whose load is complete among them.
pub(crate) fn window(calls: &[GeneratedCall], count: usize) -> (&[GeneratedCall], Range<usize>) {
    let length_s = |window: &&[GeneratedCall]| window[count - 1].start_s - window[0].start_s;
    let Some(densest) = lowest(calls.windows(count), length_s) else { return (calls, 0..calls.len()) };
    // If calls queue for longer than the window, it must start where the server was idle.
    let margin_s = quantile_of(densest.iter().filter_map(|call| call.latency_s), MARGIN_QUANTILE);
    let before = |at_s: f64| densest.partition_point(|call| call.start_s < at_s);
    let inner = before(densest[0].start_s + START_MARGIN_FACTOR * margin_s)
        ..before(densest[count - 1].start_s - margin_s);
    if inner.len() >= count / COMPARED_DIVISOR { (densest, inner) } else { (&calls[..count], 0..count / 2) }
}

/// The lengths of the call `index` of a test that has only their means.
pub(crate) fn spread(lengths: Lengths, index: u64) -> Lengths {
    // Consecutive calls mirror each other, so that the mean is exact.
    let sign = if index.is_multiple_of(2) { 1.0 } else { -1.0 };
    let offset = SPREAD_RATIO * uniform(mixed(2, index / 2)) * sign;
    Lengths { output: lengths.output * (1.0 + offset), ..lengths }
}

pub(crate) fn arrival(due_s: f64, Lengths { input, cached, output }: Lengths) -> Arrival {
    let prompt = Prompt { precomputed_tokens: cached.round() as u32, ..Prompt::unique(input.round() as u32) };
    Arrival { due_s, prompt, output_tokens: output.round() as u32 }
}
