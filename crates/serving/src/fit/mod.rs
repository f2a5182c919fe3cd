//! Fits the [`Timing`] of a server to measurements.
//!
//! The parameters trade off against each other, so they predict well near the measured loads and lengths, but are no
//! physical constants.

mod curve;
mod experiment;
mod simplex;

pub use self::curve::{CurvePoint, fit_curve};
pub use self::experiment::{Experiment, MeasuredCall, Stage, Summary};
use self::simplex::minimize;
use crate::config::{FleetConfig, Timing};

/// The most replays of one descent, and of one with a fixed parameter.
const EVALUATION_COUNT: usize = 250;
const PROFILE_EVALUATION_COUNT: usize = 150;

/// A parameter is determined if halving and doubling it both raise the loss by this factor, and by `LOSS_GAIN_MIN`.
const LOSS_FACTOR_MIN: f64 = 1.25;
const LOSS_GAIN_MIN: f64 = 0.02 * 0.02;

/// The indices of two parameters.
const CONTEXT: usize = 2;
const PREFILL: usize = 3;

/// A step reads all weights, which are larger than the KV cache of this many tokens. Without that bound, a fit could charge
/// the cost of each call to a short context.
const CONTEXT_TOKENS_PER_STEP_MIN: f64 = 1_000.0;

/// If 1,000 tokens are prefilled in fewer decode steps than this, the prompts were probably cached. The least in 230 public
/// load curves is 1.2, and the median is 6.
const PREFILL_STEP_COUNT_MIN: f64 = 0.8;

/// The logarithmic error of a forecast within the measured loads, and its growth with the logarithm of the distance.
/// They were chosen so that nine in ten of 230 public load curves lie in the interval.
const ERROR_WITHIN: f64 = 0.1;
const ERROR_GROWTH: f64 = 0.19;

/// A fitted server.
#[derive(Clone, Copy, Debug, PartialEq, serde::Serialize, serde::Deserialize)]
pub struct Fit {
    /// The server.
    pub config: FleetConfig,
    /// The root mean square of the logarithmic errors that remain, in which outliers count less.
    pub error_ratio: f64,
    /// Whether the measurements rule out half and twice the prefill cost. A collapse cannot be forecast otherwise.
    pub determines_prefill: bool,
    /// Whether they also rule out half and twice the cost of contexts in a decode step.
    pub determines_context: bool,
}

/// Whether the prefill cost is too low for uncached prompts.
fn seems_cached(timing: Timing) -> bool {
    1e3 * timing.prefill_s < PREFILL_STEP_COUNT_MIN * timing.decode_step_s(1.0, 0.0)
}

/// The factor by which the 90 % interval of a forecast latency extends to either side, at `load_ratio` times the highest
/// measured concurrency.
pub fn forecast_factor(load_ratio: f64) -> f64 {
    libm::exp(libm::hypot(ERROR_WITHIN, ERROR_GROWTH * libm::log(load_ratio.max(1.0))))
}

/// Fits the timing by replaying the `experiments`. The `candidates` differ in limits that are unknown, and their timing
/// is ignored. A later one is chosen only if it fits clearly better, and so is a step that grows in proportion to its batch.
///
/// # Panics
/// Without a candidate, or if a call does not fit into its KV cache.
pub fn fit(candidates: &[FleetConfig], experiments: &[Experiment]) -> Fit {
    let [root, linear] =
        [Growth::Root, Growth::Linear].map(|growth| Search::best(candidates, growth, experiments));
    let (search, mut best) = if is_clearly_above(root.1.1, linear.1.1) { linear } else { root };
    let mut rival = search.profile(best.0, PREFILL);
    if rival.1 < best.1 {
        best = search.descend(rival.0, 0.4);
        rival = search.profile(best.0, PREFILL);
    }
    let config = search.config_at(best.0);
    Fit {
        config,
        error_ratio: best.1.sqrt(),
        determines_prefill: is_clearly_above(rival.1, best.1) && !seems_cached(config.timing),
        determines_context: is_clearly_above(search.profile(best.0, CONTEXT).1, best.1),
    }
}

/// How a decode step grows with the calls in its batch.
#[derive(Clone, Copy)]
enum Growth {
    /// With their square root, as on a GPU that has compute to spare.
    Root,
    /// In proportion, as on a CPU.
    Linear,
}

/// The logarithms of the five parameters that a search varies.
type Point = [f64; 5];

/// The search for the timing of one server.
#[derive(Clone, Copy)]
struct Search<'e> {
    config: FleetConfig,
    growth: Growth,
    experiments: &'e [Experiment],
}

impl<'e> Search<'e> {
    /// The search of the candidate that fits, and its best point with its loss.
    fn best(
        candidates: &[FleetConfig],
        growth: Growth,
        experiments: &'e [Experiment],
    ) -> (Self, (Point, f64)) {
        let timing = Experiment::guess(experiments);
        let growing_s = match growth {
            Growth::Root => timing.batch_s,
            Growth::Linear => timing.call_s,
        };
        let guess = [timing.step_s, growing_s, timing.context_s, timing.prefill_s, timing.delay_s]
            .map(|value| libm::log(value.max(1e-12)));
        let searches = candidates.iter().map(|config| Search { config: *config, growth, experiments });
        let fits = searches.map(|search| (search, search.descend(guess, 1.0)));
        let chosen = fits.reduce(|best, next| if is_clearly_above(best.1.1, next.1.1) { next } else { best });
        let (search, first) = chosen.expect("there is a candidate");
        let second = search
            .descend(std::array::from_fn(|index| guess[index] + [-0.7, 1.5, -1.5, 1.0, -1.0][index]), 1.0);
        (search, search.descend(lower(first, second).0, 0.4))
    }

    fn descend(&self, start: Point, step: f64) -> (Point, f64) {
        minimize(start, [step; 5], EVALUATION_COUNT, |point| self.loss(point))
    }

    /// The best point at which the parameter `index` has half or twice its value at `start`.
    fn profile(&self, start: Point, index: usize) -> (Point, f64) {
        let [half, twice] = [0.5, 2.0].map(|factor| {
            let mut start = start;
            let mut steps = [0.5; 5];
            start[index] += libm::log(factor);
            steps[index] = 0.0;
            minimize(start, steps, PROFILE_EVALUATION_COUNT, |point| self.loss(point))
        });
        lower(half, twice)
    }

    /// The weighted mean of the squared logarithmic errors.
    fn loss(&self, point: Point) -> f64 {
        let config = self.config_at(point);
        let errors = self.experiments.iter().flat_map(|experiment| experiment.errors(&config));
        let (sum, weights) = errors.fold((0.0, 0.0), |(sum, weights), (error, weight)| {
            (sum + weight * error * error, weights + weight)
        });
        sum / weights
    }

    fn config_at(&self, point: Point) -> FleetConfig {
        let [step_s, growing_s, context_s, prefill_s, delay_s] =
            point.map(|value| libm::exp(value.clamp(-30.0, 7.0)));
        let context_s = context_s.min((step_s + growing_s) / CONTEXT_TOKENS_PER_STEP_MIN);
        let timing = Timing { step_s, context_s, prefill_s, delay_s, ..Timing::default() };
        let timing = match self.growth {
            Growth::Root => Timing { batch_s: growing_s, ..timing },
            Growth::Linear => Timing { call_s: growing_s, ..timing },
        };
        FleetConfig { timing, ..self.config }
    }
}

fn lower(one: (Point, f64), other: (Point, f64)) -> (Point, f64) {
    if other.1 < one.1 { other } else { one }
}

fn is_clearly_above(loss: f64, other: f64) -> bool {
    loss > LOSS_FACTOR_MIN * other + LOSS_GAIN_MIN
}
