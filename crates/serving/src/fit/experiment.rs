//! Measurements of a server, and their errors in a replay.

use std::ops::Range;

use ceiling_numbers::nearest_rank_index;

use crate::config::{FleetConfig, Router, Timing};
use crate::replay::{Arrival, Replayed, replay};

/// The weight of a stage's time to first token, relative to its other values. It depends on details of the scheduler.
const FIRST_TOKEN_WEIGHT: f64 = 0.3;
/// At most this is added to the time to first token of a single call, so that the noise of short times does not dominate.
const FIRST_TOKEN_OFFSET_S_MAX: f64 = 0.5;
/// The error of a single call counts less beyond this size. A call that just misses a full batch waits many times as long.
const OUTLIER_ERROR: f64 = 0.5;
/// Shorter times are not told apart.
const TIME_S_MIN: f64 = 1e-6;

/// The calls of one run of a load generator, and what was measured.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Experiment {
    /// The calls, in order of time.
    pub arrivals: Vec<Arrival>,
    /// The client's limits on the calls in progress, as in [`replay`].
    pub concurrencies: Vec<u32>,
    /// The router, if it differs from that of the fitted server.
    pub router: Option<Router>,
    /// The times of single calls.
    pub calls: Vec<MeasuredCall>,
    /// The summaries of consecutive calls.
    pub stages: Vec<Stage>,
}

/// The measured times of one call.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct MeasuredCall {
    /// The index of its arrival.
    pub index: usize,
    /// The time to the first token, if it is known.
    pub first_token_s: Option<f64>,
    /// The time to the last token.
    pub latency_s: f64,
}

/// Consecutive calls at one load.
#[derive(Clone, Debug, PartialEq)]
pub struct Stage {
    /// The indices of the arrivals.
    pub calls: Range<usize>,
    /// The measured values.
    pub summary: Summary,
    /// The weight in the fit.
    pub weight: f64,
}

/// The summary of some calls. A value is `None` if it was not measured.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Summary {
    /// The output tokens per second, from the first call's start to the last call's end.
    pub output_hz: Option<f64>,
    /// The mean time per output token after the first.
    pub token_s: Option<f64>,
    /// The mean latency.
    pub latency_s: Option<f64>,
    /// The mean time to first token.
    pub first_token_s: Option<f64>,
    /// The 90th percentile of the time to first token.
    pub first_token_p90_s: Option<f64>,
}

impl Summary {
    /// Summarizes replayed calls. There must be at least one.
    pub fn of(arrivals: &[Arrival], replayed: &[Replayed]) -> Summary {
        let mean = |value: &dyn Fn(&Arrival, &Replayed) -> f64| {
            Some(
                arrivals.iter().zip(replayed).map(|(arrival, call)| value(arrival, call)).sum::<f64>()
                    / arrivals.len() as f64,
            )
        };
        let end_s = replayed.iter().map(|call| call.sent_s + call.latency_s).fold(0.0, f64::max);
        let mut first_tokens_s: Vec<f64> = replayed.iter().map(|call| call.first_token_s).collect();
        let rank = nearest_rank_index(first_tokens_s.len(), 0.9);
        let later_tokens = |arrival: &Arrival| f64::from(arrival.output_tokens.max(2) - 1);
        Summary {
            output_hz: mean(&|arrival, _| f64::from(arrival.output_tokens))
                .map(|tokens| tokens * arrivals.len() as f64 / (end_s - replayed[0].sent_s)),
            token_s: mean(&|arrival, call| (call.latency_s - call.first_token_s) / later_tokens(arrival)),
            latency_s: mean(&|_, call| call.latency_s),
            first_token_s: mean(&|_, call| call.first_token_s),
            first_token_p90_s: Some(*first_tokens_s.select_nth_unstable_by(rank, f64::total_cmp).1),
        }
    }

    /// The values with their weights.
    fn weighted(&self) -> [(Option<f64>, f64); 5] {
        [
            (self.output_hz, 1.0),
            (self.token_s, 1.0),
            (self.latency_s, 1.0),
            (self.first_token_s, FIRST_TOKEN_WEIGHT),
            (self.first_token_p90_s, FIRST_TOKEN_WEIGHT),
        ]
    }
}

impl Experiment {
    /// Replays the calls, always with the same random choices.
    pub fn replay(&self, config: &FleetConfig) -> Vec<Replayed> {
        let config = FleetConfig { router: self.router.unwrap_or(config.router), ..*config };
        replay(&config, &self.arrivals, &self.concurrencies, 1)
    }

    /// The factor by which the server was slower in `stage` than its replay is: in the throughput, or else in the latency.
    pub fn slowness(&self, config: &FleetConfig, stage: &Stage) -> Option<f64> {
        let calls = stage.calls.clone();
        let simulated = Summary::of(&self.arrivals[calls.clone()], &self.replay(config)[calls]);
        let by_latency = || Some(stage.summary.latency_s? / simulated.latency_s?);
        stage.summary.output_hz.map_or_else(by_latency, |hz| Some(simulated.output_hz? / hz))
    }

    /// The logarithmic errors of a replay, each with its weight. Single calls weigh as much together as one stage.
    pub(super) fn errors(&self, config: &FleetConfig) -> Vec<(f64, f64)> {
        let replayed = self.replay(config);
        let error =
            |simulated: f64, measured: f64| libm::log(simulated.max(TIME_S_MIN) / measured.max(TIME_S_MIN));
        let mut errors = Vec::with_capacity(2 * self.calls.len() + 5 * self.stages.len());
        let weight = 1.0 / self.calls.len() as f64;
        let offset_s = (weight * self.calls.iter().filter_map(|call| call.first_token_s).sum::<f64>())
            .min(FIRST_TOKEN_OFFSET_S_MAX);
        for call in &self.calls {
            let Replayed { first_token_s, latency_s, .. } = replayed[call.index];
            match call.first_token_s {
                Some(measured_s) => errors.extend([
                    (error(first_token_s + offset_s, measured_s + offset_s), weight),
                    (error(latency_s - first_token_s, call.latency_s - measured_s), weight),
                ]),
                None => errors.push((error(latency_s, call.latency_s), 2.0 * weight)),
            }
        }
        for (error, _) in &mut errors {
            *error = OUTLIER_ERROR * libm::log1p(*error * *error / (OUTLIER_ERROR * OUTLIER_ERROR)).sqrt();
        }
        for stage in &self.stages {
            let simulated = Summary::of(&self.arrivals[stage.calls.clone()], &replayed[stage.calls.clone()]);
            let pairs = simulated.weighted().into_iter().zip(stage.summary.weighted());
            errors.extend(pairs.filter_map(|((own, weight), (other, _))| {
                Some((error(own?, other?), weight * stage.weight))
            }));
        }
        errors
    }

    /// A timing of the right magnitude, from the fastest tenth of the measurements.
    pub(super) fn guess(experiments: &[Experiment]) -> Timing {
        let (mut tokens_s, mut prefills_s, mut context_tokens) = (Vec::new(), Vec::new(), 1.0_f64);
        for experiment in experiments {
            let of_calls = experiment
                .calls
                .iter()
                .map(|call| (call.index, call.first_token_s, None, Some(call.latency_s)));
            let of_stages = experiment.stages.iter().map(|Stage { calls, summary, .. }| {
                (calls.start, summary.first_token_s, summary.token_s, summary.latency_s)
            });
            for (index, first_token_s, token_s, latency_s) in of_calls.chain(of_stages) {
                let Arrival { prompt, output_tokens, .. } = experiment.arrivals[index];
                let by_latency =
                    |latency_s| (latency_s - first_token_s.unwrap_or(0.0)) / f64::from(output_tokens.max(1));
                tokens_s.extend(token_s.or(latency_s.map(by_latency)));
                prefills_s.extend(first_token_s.map(|time_s| time_s / f64::from(prompt.tokens.max(1))));
                context_tokens = context_tokens.max(prompt.tokens.into());
            }
        }
        let fast = |mut values: Vec<f64>| {
            values.sort_by(f64::total_cmp);
            values.get(values.len() / 10).copied()
        };
        let token_s = fast(tokens_s).unwrap_or(0.02);
        Timing {
            step_s: 0.5 * token_s,
            batch_s: 0.03 * token_s,
            call_s: 0.3 * token_s,
            context_s: 0.003 * token_s / context_tokens,
            prefill_s: fast(prefills_s).map_or(0.002 * token_s, |time_s| 0.5 * time_s),
            delay_s: token_s,
        }
    }
}
