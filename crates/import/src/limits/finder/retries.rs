//! Removes rejected calls and their backoff from the requests, and records how callers respond to a rejection.

use std::collections::BTreeMap;

use ceiling_model::internal::RowKind;

use crate::common::Sample;
use crate::limits::token_fit::{TokenFit, terms};
use crate::limits::{Backoff, Evidence, Limit, Response, Subject};
use crate::requests::{Label, Node, Outcome, Requests};

/// The fewest observations of a delay or of a fallback that are used.
const COUNT_MIN: usize = 5;

/// The defaults of the OpenAI and Anthropic client libraries: two retries, after about 0.44 s and 0.88 s.
const CLIENT_BACKOFF: Backoff =
    Backoff { first_s: 0.4375, factor: 2.0, attempt_count_max: Some(3), is_assumed: true };

/// What has followed the rejections by one model.
#[derive(Default)]
struct Observed {
    /// The delays before the second and the third attempt.
    delays: [Sample; 2],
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
        let (count, own) =
            (attempts.remove(&index).unwrap_or(0) + 1, observed.entry(call.label).or_default());
        own.attempt_count_max = own.attempt_count_max.max(count);
        match remove_attempt(requests, index) {
            Some(next) if requests.node(next).label == call.label => {
                let delay_s = (requests.node(next).start_ns - call.end_ns) as f64 / 1e9;
                own.delays.get_mut(count as usize - 1).into_iter().for_each(|delays| delays.push(delay_s));
                attempts.insert(next, count);
            }
            Some(next) => own.fallbacks.entry(requests.node(next).label).or_default().push(next),
            None => own.abandoned_count += 1,
        }
    }
    for limit in limits {
        let Subject::Models { labels, .. } = &limit.subject else { continue };
        let own = labels.iter().filter_map(|label| Some((*label, observed.get(label)?)));
        if let Some((label, own)) =
            own.max_by_key(|(_, own)| own.count()).filter(|(_, own)| own.count() >= COUNT_MIN)
        {
            limit.response = own.response(requests, label, limit.evidence == Evidence::Rejections);
        }
    }
}

/// Removes a rejected call, and the gaps until the model call that follows it. Returns that call.
fn remove_attempt(requests: &mut Requests, index: u32) -> Option<u32> {
    let call = requests.node_mut(index);
    (call.kind, call.own_ns) = (RowKind::Span, 0);
    // Each attempt may have its own wrappers.
    let is_wrapper = |above: &u32| {
        requests.node(*above).subtree_end == index + 1 && requests.node(*above).kind == RowKind::Span
    };
    let successor = |node: u32| {
        let end = requests.node(requests.node(node).parent).subtree_end;
        let next = |sibling: &u32| Some(requests.node(*sibling).subtree_end).filter(|next| *next < end);
        std::iter::successors(next(&node), next)
            .take(SIBLING_COUNT_MAX)
            .find(|sibling| requests.node(*sibling).predecessor == node)
    };
    let first =
        std::iter::once(index).chain(requests.ancestors(index).take_while(is_wrapper)).find_map(successor)?;
    let next = (first..)
        .find(|node| requests.is_leaf(*node))
        .filter(|leaf| requests.node(*leaf).kind == RowKind::Model)?;
    (first..=next).for_each(|node| requests.node_mut(node).gap_ns = 0);
    Some(next)
}

/// The most later siblings among which the next attempt is sought.
const SIBLING_COUNT_MAX: usize = 1_000;

impl Observed {
    fn count(&self) -> usize {
        self.delays[0].count() + self.abandoned_count + self.fallbacks.values().map(Vec::len).sum::<usize>()
    }

    /// The response to a rejection by the model `asked`. `are_visible` says whether each attempt has its own span.
    fn response(&self, requests: &mut Requests, asked: Label, are_visible: bool) -> Response {
        let fallback = self.fallbacks.iter().max_by_key(|(_, calls)| calls.len());
        let fallback =
            fallback.filter(|(_, calls)| calls.len() >= COUNT_MIN && calls.len() > self.abandoned_count);
        let [first, second] = self
            .delays
            .each_ref()
            .map(|delays| (delays.count() >= COUNT_MIN).then(|| delays.mean_s().max(1e-3)));
        let is_bounded = self.abandoned_count > 0 || fallback.is_some();
        let backoff = match first {
            None if !are_visible => CLIENT_BACKOFF,
            first => Backoff {
                first_s: first.unwrap_or(1.0),
                factor: first.zip(second).map_or(2.0, |(first, second)| (second / first).max(1.0)),
                attempt_count_max: is_bounded.then_some(self.attempt_count_max),
                is_assumed: false,
            },
        };
        let Some((model, calls)) = fallback else { return Response::Retry(backoff) };
        let ((own, _), (token_fit, cv)) =
            (token_fit_and_cv(requests, asked), token_fit_and_cv(requests, *model));
        // The request has asked for the first model, so the replay offers the call to it.
        for index in calls {
            let call = requests.node_mut(*index);
            call.own_ns =
                (call.own_ns as f64 * own.seconds(terms(call)) / token_fit.seconds(terms(call))) as i64;
            (call.label, call.cost) = (asked, 0.0);
        }
        Response::Fallback { backoff, model: *model, token_fit, cv }
    }
}

/// The token fit of a model's answers, and the coefficient of variation around it.
fn token_fit_and_cv(requests: &Requests, model: Label) -> (TokenFit, f64) {
    let calls = requests.nodes.iter().filter(|node| node.label == model && node.outcome == Outcome::Done);
    let point = |call: &Node| (terms(call), call.own_ns as f64 / 1e9);
    let token_fit = TokenFit::fit(calls.clone().map(point));
    (
        token_fit,
        calls.map(point).map(|(terms, seconds)| seconds / token_fit.seconds(terms)).collect::<Sample>().cv(),
    )
}
