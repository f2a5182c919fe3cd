//! Recognizes retries that a client library makes inside one span, where they are too few to show the limit itself.
//!
//! Most calls then take the time that their tokens predict. The others take at least one backoff longer, and they start
//! when more calls are open.

use super::token_fit::{TokenFit, terms};
use crate::common::{Occupancy, Sample};
use crate::limits::thresholds;
use crate::requests::{Label, Node, Requests};

/// The client libraries of OpenAI and Anthropic wait at least 0.375 s before a retry.
const BACKOFF_S_MIN: f64 = 0.35;
/// A call without a retry differs from its prediction by at most this.
const USUAL_S_MAX: f64 = 0.15;
/// How often the fit to the calls with the least excess is repeated.
const FIT_ROUND_COUNT: usize = 4;
/// The delayed calls must be this many times as many as those that are neither delayed nor usual.
const DELAYED_FACTOR_MIN: usize = 4;

/// The fraction of a model's calls that seem to contain retries.
pub(crate) fn delayed_ratio(requests: &Requests, model: Label) -> Option<f64> {
    let mut calls: Vec<&Node> =
        requests.nodes.iter().filter(|one| one.is_answer() && one.label == model).collect();
    let excess_s = |token_fit: &TokenFit, call: &Node| call.own_s() - token_fit.seconds(terms(call));
    // Fit only the half of the calls with the least excess, so that the delayed ones do not distort it.
    let mut token_fit = TokenFit::default();
    for _ in 0..FIT_ROUND_COUNT {
        let mut ranked: Vec<_> = calls.iter().map(|call| (excess_s(&token_fit, call), *call)).collect();
        ranked.sort_by(|one, other| one.0.total_cmp(&other.0));
        calls = ranked.into_iter().map(|(_, call)| call).collect();
        token_fit = TokenFit::of_calls(calls[..calls.len() / 2].iter().copied());
    }
    let occupancy = Occupancy::new(calls.iter().map(|call| call.times()));
    let levels = |is_selected: &dyn Fn(f64) -> bool| -> Sample {
        let selected = calls.iter().filter(|call| is_selected(excess_s(&token_fit, call)));
        selected.map(|call| occupancy.at(call.start_ns).into()).collect()
    };
    let usual = levels(&|excess_s| excess_s.abs() <= USUAL_S_MAX);
    let delayed = levels(&|excess_s| excess_s >= BACKOFF_S_MIN);
    let other_count = calls.len() - usual.count() - delayed.count();
    let least = thresholds::RETRY_COUNT_MIN;
    if delayed.count() < least.max(DELAYED_FACTOR_MIN * other_count) || usual.count() < least {
        return None;
    }
    let error = |levels: &Sample| levels.cv() * levels.mean_s() / (levels.count() as f64).sqrt();
    let is_load_dependent = delayed.mean_s() - usual.mean_s()
        > thresholds::RETRY_ERRORS_MIN * libm::hypot(error(&usual), error(&delayed));
    is_load_dependent.then(|| delayed.count() as f64 / calls.len() as f64)
}
