//! Chooses the requests that a scenario replays, and groups them into sessions.
//!
//! The choice must not favor short requests. They are the ones that survive the end of a recording, an overload and a
//! quota.

use std::collections::BTreeSet;

use ceiling_core::random::mixed;
use ceiling_model::internal::RowKind;
use ceiling_study::analysis::Estimate;

use crate::common::Sample;
use crate::limits::spans::Limit;
use crate::requests::load::Load;
use crate::requests::{Label, Recording, Requests, TRACE_NS_MAX, Workflow};

/// The most spans in a deck. Of a larger recording, random sessions are kept.
pub(crate) const SPAN_COUNT_MAX: usize = 250_000;
/// The fewest requests that a part of the recordings needs to stand for all.
const REQUEST_COUNT_MIN: usize = 30;
/// From this offered load upward, a recording with open arrivals counts as overloaded.
const OVERLOAD_RATIO: f64 = 0.98;
/// From this utilization upward, a limit counts as saturated. Closed-loop users cannot offer more.
pub(crate) const SATURATED_RATIO: f64 = 0.95;
/// Sessions that wait for responses throttle themselves, and so hide an overload. From this utilization upward, a
/// recording therefore also counts as overloaded if its requests take this many times as long as without waits.
const THROTTLED: (f64, f64) = (0.9, 5.0);
/// Below this utilization, the unrecorded requests at both ends of a recording have hardly delayed the recorded ones.
const LIGHT_RATIO: f64 = 0.5;
/// A recording is also overloaded if this fraction of the requests was abandoned after rejections.
const ABANDONED_RATIO_MIN: f64 = 0.01;
/// A pause of this many mean latencies ends a session of open arrivals, so that runs need not cover idle days.
const PAUSE_FACTOR: f64 = 100.0;
/// The least fall in the demand of a request that is reported.
const FALL_RATIO_MIN: f64 = 0.05;

/// A request of the deck.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Card {
    pub(crate) request: u32,
    /// The time since the previous response of its session.
    pub(crate) think_ns: Option<i64>,
    starts_session: bool,
}

/// The requests that are replayed, session by session.
#[derive(Clone, Debug, Default)]
pub(crate) struct Deck {
    pub(crate) cards: Vec<Card>,
    /// By recording.
    pub(crate) strains: Vec<Strain>,
    /// The limit whose demand per request is lower at the highest load.
    pub(crate) fall: Option<Fall>,
    /// Whether requests of an overloaded recording had to be used.
    pub(crate) is_of_overload: bool,
    /// The number of requests from which the cards were sampled, if there were too many.
    pub(crate) sampled_from: Option<usize>,
}

/// A demand per request that falls with load.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Fall {
    /// The index of the limit.
    pub(crate) limit: usize,
    /// The fraction by which the demand is lower at the highest load.
    pub(crate) ratio: f64,
    /// The demand is proportional to the rate to the power of minus this.
    pub(crate) exponent: f64,
}

/// How close to its limits a recording was.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Strain {
    /// The highest offered load of any limit, as a fraction of its supply.
    pub(crate) utilization: f64,
    pub(crate) is_overloaded: bool,
}

impl Deck {
    pub(crate) fn choose(
        requests: &Requests,
        recordings: &[Recording],
        load: &Load,
        limits: &[Limit],
    ) -> Deck {
        let lengths_ns = requests.lengths_ns();
        let strains: Vec<Strain> =
            recordings.iter().map(|one| Strain::measure(requests, &lengths_ns, one, load, limits)).collect();
        let is_usable = |index: usize| !strains[index].is_overloaded;
        let usable_count: usize = (0..recordings.len())
            .filter(|index| is_usable(*index))
            .map(|index| recordings[index].workflows.len())
            .sum();
        let is_of_overload =
            usable_count < REQUEST_COUNT_MIN && strains.iter().any(|strain| strain.is_overloaded);
        let fall = fall(requests, recordings, load, limits).filter(|_| is_usable(load.peak_index));
        let is_chosen = |index: &usize| {
            if fall.is_some() { *index == load.peak_index } else { is_of_overload || is_usable(*index) }
        };
        let chosen = (0..recordings.len()).filter(is_chosen);
        let mut cards: Vec<Card> = chosen
            .flat_map(|index| cards(requests, &recordings[index], strains[index], load.is_closed()))
            .collect();
        replace_abandoned(requests, &mut cards);
        let deck = Deck { cards, strains, fall, is_of_overload, sampled_from: None };
        deck.sampled(requests).with_all_names(&deck, requests)
    }

    pub(crate) fn sessions(&self) -> impl Iterator<Item = &[Card]> {
        self.cards.chunk_by(|_, next| !next.starts_session)
    }

    /// The deck without the requests that are `excluded`.
    pub(crate) fn without(&self, is_excluded: impl Fn(u32) -> bool) -> Deck {
        let kept = |session: &[Card]| {
            let mut cards: Vec<Card> =
                session.iter().filter(|card| !is_excluded(card.request)).copied().collect();
            cards.first_mut().into_iter().for_each(|first| first.starts_session = true);
            cards
        };
        self.with_cards(self.sessions().flat_map(kept).collect())
    }

    /// Adds a request of `whole` for each name that the deck lacks, because the scenario may refer to any name.
    pub(crate) fn with_all_names(mut self, whole: &Deck, requests: &Requests) -> Deck {
        let labels = |card: &Card| {
            requests
                .nodes_of(card.request)
                .flat_map(|node| [requests.node(node).label, requests.node(node).process])
        };
        let mut seen: BTreeSet<Label> = self.cards.iter().flat_map(labels).collect();
        for card in &whole.cards {
            if labels(card).any(|label| !seen.contains(&label)) {
                seen.extend(labels(card));
                self.cards.push(Card { starts_session: true, ..*card });
            }
        }
        if self.cards.iter().all(|card| card.think_ns.is_none()) {
            self.cards.extend(whole.cards.iter().find(|card| card.think_ns.is_some()));
        }
        self
    }

    /// The deck, or a random sample of it with about [`SPAN_COUNT_MAX`] spans.
    fn sampled(&self, requests: &Requests) -> Deck {
        let span_count: usize = self.cards.iter().map(|card| requests.nodes_of(card.request).len()).sum();
        let ratio = SPAN_COUNT_MAX as f64 / span_count as f64;
        let is_kept = |request: u32| ceiling_core::random::uniform(mixed(0, request.into())) < ratio;
        let deck = match self.sessions().count() as f64 * ratio >= REQUEST_COUNT_MIN as f64 {
            _ if ratio >= 1.0 => return self.clone(),
            true => self.with_cards(
                self.sessions().filter(|cards| is_kept(cards[0].request)).flatten().copied().collect(),
            ),
            false => self.without(|request| !is_kept(request)),
        };
        Deck { sampled_from: Some(self.cards.len()), ..deck }
    }

    fn with_cards(&self, cards: Vec<Card>) -> Deck {
        Deck { cards, strains: self.strains.clone(), ..*self }
    }
}

impl Strain {
    /// `lengths_ns` has the duration of each node without waits.
    fn measure(
        requests: &Requests,
        lengths_ns: &[i64],
        recording: &Recording,
        load: &Load,
        limits: &[Limit],
    ) -> Strain {
        let demands = limits
            .iter()
            .filter(|limit| !limit.is_exceeded && limit.shown.is_none())
            .filter_map(|limit| demand(requests, recording, limit));
        let utilization = recording.rate_hz() * demands.map(|demand| demand.mean).fold(0.0, f64::max);
        let abandoned_count =
            recording.workflows.iter().filter(|workflow| requests.is_abandoned(workflow.request)).count();
        let total_ns = |length_ns: &dyn Fn(&Workflow) -> i64| {
            recording.settled().map(|one| length_ns(one) as f64).sum::<f64>()
        };
        let slowdown = total_ns(&|one| one.end_ns - one.start_ns)
            / total_ns(&|one| lengths_ns[requests.nodes_of(one.request).start as usize]);
        let is_overloaded = recording.workflows.len() >= REQUEST_COUNT_MIN
            && (abandoned_count as f64 >= ABANDONED_RATIO_MIN * recording.workflows.len() as f64
                || utilization >= if load.is_closed() { SATURATED_RATIO } else { OVERLOAD_RATIO }
                || utilization >= THROTTLED.0 && slowdown >= THROTTLED.1
                || !load.is_closed() && has_growing_latency(recording));
        Strain { utilization, is_overloaded }
    }
}

/// The mean demand of the complete requests of a recording on a limit.
fn demand(requests: &Requests, recording: &Recording, limit: &Limit) -> Option<Estimate> {
    let inner = recording.workflows.iter().map(|workflow| workflow.request);
    let inner =
        inner.filter(|request| requests.list[*request as usize].is_inner && !requests.is_abandoned(*request));
    Estimate::of(&inner.map(|request| limit.demands[request as usize].into()).collect::<Vec<f64>>())
}

/// Whether the median latency rises from each quarter of a recording to the next, and triples in all.
fn has_growing_latency(recording: &Recording) -> bool {
    let median_s = |quarter: &[Workflow]| {
        quarter.iter().map(|one| (one.end_ns - one.start_ns) as f64).collect::<Sample>().quantile(0.5)
    };
    let medians: Vec<f64> =
        recording.workflows.chunks(recording.workflows.len().div_ceil(4)).map(median_s).collect();
    recording.workflows.len() >= 4 * REQUEST_COUNT_MIN
        && medians.is_sorted()
        && medians[medians.len() - 1] >= 3.0 * medians[0]
}

/// The limit whose demand per request is significantly lower at the highest load than in the lighter recordings.
fn fall(requests: &Requests, recordings: &[Recording], load: &Load, limits: &[Limit]) -> Option<Fall> {
    let peak = &recordings[load.peak_index];
    let is_lighter =
        |one: &&Recording| one.workflows.len() >= REQUEST_COUNT_MIN && 1.5 * one.rate_hz() <= peak.rate_hz();
    let of_limit = |(index, limit): (usize, &Limit)| {
        let high = demand(requests, peak, limit)?;
        let fall = |lighter: &Recording| {
            let low = demand(requests, lighter, limit)?;
            let is_significant = low.mean - high.mean > 1.5 * libm::hypot(low.half_width?, high.half_width?);
            let exponent = libm::log(low.mean / high.mean) / libm::log(peak.rate_hz() / lighter.rate_hz());
            let ratio = 1.0 - high.mean / low.mean;
            (is_significant && ratio >= FALL_RATIO_MIN).then_some(Fall { limit: index, ratio, exponent })
        };
        recordings
            .iter()
            .filter(is_lighter)
            .filter_map(fall)
            .max_by(|one, other| one.ratio.total_cmp(&other.ratio))
    };
    limits.iter().enumerate().find_map(of_limit)
}

/// The representative requests of a recording by session, or all of them if it is short.
fn cards(requests: &Requests, recording: &Recording, strain: Strain, is_closed: bool) -> Vec<Card> {
    let settled_ns = recording.until_ns - recording.margin_ns();
    let is_usable = |workflow: &Workflow| match strain.utilization < LIGHT_RATIO {
        true => workflow.start_ns <= settled_ns,
        false => requests.list[workflow.request as usize].is_inner,
    };
    let is_short =
        recording.workflows.iter().filter(|workflow| is_usable(workflow)).count() < REQUEST_COUNT_MIN;
    let total_ns: f64 =
        recording.workflows.iter().map(|workflow| (workflow.end_ns - workflow.start_ns) as f64).sum();
    let pause_ns =
        if is_closed { f64::MAX } else { PAUSE_FACTOR * total_ns / recording.workflows.len() as f64 };
    let pause_ns = pause_ns.min(TRACE_NS_MAX as f64);
    let mut workflows: Vec<_> = recording.workflows.iter().collect();
    workflows.sort_by_key(|workflow| workflow.session);
    let mut cards = Vec::new();
    for session in workflows.chunk_by(|one, next| one.session != 0 && one.session == next.session) {
        let mut is_open = false;
        for (index, workflow) in session.iter().enumerate() {
            let think_ns = index.checked_sub(1).map(|previous| workflow.start_ns - session[previous].end_ns);
            // A request that overlaps the previous one has not waited for its response.
            let think_ns = think_ns.filter(|think_ns| (0.0..pause_ns).contains(&(*think_ns as f64)));
            let number =
                |one: &Workflow| requests.session_starts_ns.partition_point(|ns| *ns <= one.start_ns);
            let starts_session =
                !is_open || think_ns.is_none() || number(session[index - 1]) != number(workflow);
            is_open = is_short || is_usable(workflow);
            let think_ns = think_ns.filter(|_| is_closed || !starts_session);
            cards.extend(is_open.then_some(Card { request: workflow.request, think_ns, starts_session }));
        }
    }
    if is_closed {
        lengthen_think_times(&mut cards, (recording.until_ns - recording.from_ns) as f64);
    }
    cards
}

/// Corrects the think times for the length of their recording, which contains a long one less often than a short one.
fn lengthen_think_times(cards: &mut [Card], length_ns: f64) {
    let thinks_ns: Sample =
        cards.iter().filter_map(|card| card.think_ns).map(|think_ns| think_ns as f64).collect();
    let weight = |think_ns: &f64| 1.0 / (1.0 - think_ns / length_ns).max(0.5);
    let weighted_ns: f64 = thinks_ns.values().iter().map(|think_ns| think_ns * weight(think_ns)).sum();
    let factor = weighted_ns / thinks_ns.values().iter().map(weight).sum::<f64>() / thinks_ns.mean_s();
    for think_ns in cards.iter_mut().filter_map(|card| card.think_ns.as_mut()).filter(|_| factor > 1.0) {
        *think_ns = ((*think_ns as f64 * factor) as i64).min(TRACE_NS_MAX);
    }
}

/// Replaces each request that a rejection has ended with a complete one that has made more model calls than it got to.
/// Leaving it out would lose the long requests, which meet more rejections.
fn replace_abandoned(requests: &Requests, cards: &mut [Card]) {
    let call_count = |request: u32| {
        requests.nodes_of(request).filter(|node| requests.node(*node).kind == RowKind::Model).count()
    };
    let complete = cards.iter().map(|card| card.request).filter(|request| !requests.is_abandoned(*request));
    let mut complete: Vec<(usize, u32)> = complete.map(|request| (call_count(request), request)).collect();
    complete.sort_unstable();
    let Some(last) = complete.len().checked_sub(1) else { return };
    for card in cards.iter_mut().filter(|card| requests.is_abandoned(card.request)) {
        let reached = call_count(card.request);
        let longer = &complete[complete.partition_point(|(count, _)| *count <= reached).min(last)..];
        card.request = longer[(mixed(1, card.request.into()) % longer.len() as u64) as usize].1;
    }
}
