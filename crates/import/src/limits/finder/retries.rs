//! Removes rejected calls and their backoff from the requests, and records how callers respond to a rejection.

use std::collections::BTreeMap;

use ceiling_model::workload::RowKind;

use super::waits::first_leaf;
use crate::common::Sample;
use crate::limits::token_fit::{TokenFit, terms};
use crate::limits::{Backoff, Evidence, Fallback, Limit, Subject};
use crate::requests::{Label, Outcome, Requests};

/// The fewest observations of a delay or of a fallback that are used.
const COUNT_MIN: usize = 5;

/// The defaults of the OpenAI and Anthropic client libraries: two retries, after about 0.44 s and 0.88 s.
const CLIENT_BACKOFF: Backoff =
    Backoff { first_s: 0.4375, factor: 2.0, attempt_count_max: Some(3), is_assumed: true };
/// The first delay of a backoff, if too few were observed.
const DEFAULT_DELAY_S: f64 = 1.0;
/// The growth of its delays, if too few were observed.
const DEFAULT_FACTOR: f64 = 2.0;

/// What has followed the rejections by one model.
#[derive(Default)]
struct Observed {
    /// The delays before the second attempt.
    first_delays: Sample,
    /// The delays before the third attempt.
    second_delays: Sample,
    attempt_count_max: u32,
    abandoned_count: usize,
    /// By model: the calls that have answered in its place.
    fallbacks: BTreeMap<Label, Vec<u32>>,
}

/// Removes the rejected model calls, and sets the response of each limit that has rejected them.
pub(super) fn remove(requests: &mut Requests, limits: &mut [Limit]) {
    let mut observed: BTreeMap<Label, Observed> = BTreeMap::new();
    // By node: the number of rejected attempts before it.
    let mut attempts: BTreeMap<u32, u32> = BTreeMap::new();
    for index in 0..requests.nodes.len() as u32 {
        let call = *requests.node(index);
        if call.outcome != Outcome::Rejected || call.kind != RowKind::Model {
            continue;
        }
        let count = attempts.remove(&index).unwrap_or(0) + 1;
        let own = observed.entry(call.label).or_default();
        own.attempt_count_max = own.attempt_count_max.max(count);
        match remove_attempt(requests, index) {
            Some(next) if requests.node(next).label == call.label => {
                let delay_s = (requests.node(next).start_ns - call.end_ns) as f64 / 1e9;
                match count {
                    1 => own.first_delays.push(delay_s),
                    2 => own.second_delays.push(delay_s),
                    _ => (),
                }
                attempts.insert(next, count);
            }
            Some(next) => own.fallbacks.entry(requests.node(next).label).or_default().push(next),
            None => own.abandoned_count += 1,
        }
    }
    for limit in limits {
        let Subject::Models { labels, .. } = &limit.subject else { continue };
        let own = labels.iter().filter_map(|label| Some((*label, observed.get(label)?)));
        let Some((label, own)) = own.max_by_key(|(_, own)| own.count()) else { continue };
        if own.count() >= COUNT_MIN {
            let fallback = own.fallback();
            limit.retry = Some(own.backoff(fallback.is_some(), limit.evidence == Evidence::Rejections));
            limit.fallback = fallback.map(|(model, calls)| offer_first(requests, calls, label, *model));
        }
    }
}

/// Removes a rejected call, and the gaps until the model call that follows it. Returns that call.
fn remove_attempt(requests: &mut Requests, index: u32) -> Option<u32> {
    let call = requests.node_mut(index);
    call.kind = RowKind::Span;
    call.own_ns = 0;
    // Each attempt may have its own wrappers.
    let is_wrapper = |above: &u32| {
        requests.node(*above).subtree_end == index + 1 && requests.node(*above).kind == RowKind::Span
    };
    let successor = |node: u32| {
        let end = requests.node(requests.node(node).parent).subtree_end;
        let next = |sibling: &u32| Some(requests.node(*sibling).subtree_end).filter(|next| *next < end);
        let mut later = std::iter::successors(next(&node), next).take(SIBLING_COUNT_MAX);
        later.find(|sibling| requests.node(*sibling).predecessor == node)
    };
    let first =
        std::iter::once(index).chain(requests.ancestors(index).take_while(is_wrapper)).find_map(successor)?;
    let next =
        Some(first_leaf(requests, first)).filter(|leaf| requests.node(*leaf).kind == RowKind::Model)?;
    (first..=next).for_each(|node| requests.node_mut(node).gap_ns = 0);
    Some(next)
}

/// The most later siblings among which the next attempt is sought.
const SIBLING_COUNT_MAX: usize = 1_000;

impl Observed {
    fn count(&self) -> usize {
        self.first_delays.count()
            + self.abandoned_count
            + self.fallbacks.values().map(Vec::len).sum::<usize>()
    }

    /// The model that callers usually turn to, and its calls.
    fn fallback(&self) -> Option<(&Label, &Vec<u32>)> {
        let usual = self.fallbacks.iter().max_by_key(|(_, calls)| calls.len());
        usual.filter(|(_, calls)| calls.len() >= COUNT_MIN && calls.len() > self.abandoned_count)
    }

    /// `are_visible` says whether each attempt has its own span.
    fn backoff(&self, has_fallback: bool, are_visible: bool) -> Backoff {
        let mean_s = |delays: &Sample| (delays.count() >= COUNT_MIN).then(|| delays.mean_s().max(1e-3));
        let first = mean_s(&self.first_delays);
        let second = mean_s(&self.second_delays);
        if first.is_none() && !are_visible {
            return CLIENT_BACKOFF;
        }
        let gives_up = self.abandoned_count > 0 || has_fallback;
        Backoff {
            first_s: first.unwrap_or(DEFAULT_DELAY_S),
            factor: first.zip(second).map_or(DEFAULT_FACTOR, |(first, second)| (second / first).max(1.0)),
            attempt_count_max: gives_up.then_some(self.attempt_count_max),
            is_assumed: false,
        }
    }
}

/// Turns the `calls` that `model` has answered into calls of the model `asked`, so that the replay offers them to that one first.
fn offer_first(requests: &mut Requests, calls: &[u32], asked: Label, model: Label) -> Fallback {
    let answers =
        |label| requests.nodes.iter().filter(move |one| one.label == label && one.outcome == Outcome::Done);
    let own = TokenFit::of_calls(answers(asked));
    let token_fit = TokenFit::of_calls(answers(model));
    let ratios: Sample = answers(model).map(|call| call.own_s() / token_fit.seconds(terms(call))).collect();
    for index in calls {
        let call = requests.node_mut(*index);
        call.own_ns = (call.own_ns as f64 * own.seconds(terms(call)) / token_fit.seconds(terms(call))) as i64;
        call.label = asked;
        call.cost = 0.0;
    }
    Fallback { model, token_fit, cv: ratios.cv() }
}
