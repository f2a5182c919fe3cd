//! Chooses the requests that a scenario replays, and groups them into sessions.
//!
//! The choice must not favor short requests. They are the ones that survive the end of a recording, an overload and a
//! quota.

use std::collections::BTreeSet;

use ceiling_core::random::mixed;
use ceiling_model::workload::RowKind;

use super::strain::{Strain, fall};
use crate::common::{ImportCaveat, Sample, grouped, sorted};
use crate::limits::Limit;
use crate::read::record::Record;
use crate::requests::load::Load;
use crate::requests::{Label, Node, Recording, Requests, TRACE_NS_MAX, WorkKind, Workflow, Workload};

/// The most spans in a deck. Of a larger recording, random sessions are kept.
pub(crate) const SPAN_COUNT_MAX: usize = 250_000;
/// The fewest requests that a part of the recordings needs to stand for all.
pub(super) const REQUEST_COUNT_MIN: usize = 30;
/// Below this utilization, the unrecorded requests at both ends of a recording have hardly delayed the recorded ones.
const LIGHT_RATIO: f64 = 0.5;
/// A pause of this many mean latencies ends a session of open arrivals, so that runs need not cover idle days.
const PAUSE_FACTOR: f64 = 100.0;
/// The users' first requests are a warm-up if they take this many times as long as the others.
const WARM_UP_FACTOR: f64 = 1.5;
/// A window belongs to a period if it has at least as many of its requests as the main window, divided by this.
const PERIOD_WINDOW_DIVISOR: usize = 4;
/// A warm-up is dropped only if the later requests are more than this many times as many.
const LATER_FACTOR_MIN: usize = 2;
/// Even the longest think time is taken to be recorded with this probability.
const SEEN_RATIO_MIN: f64 = 0.5;

/// The requests of nearly the same size that stand for one.
const SIMILAR_COUNT: usize = 4;

/// A request of the deck.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Card {
    pub(crate) request: u32,
    /// The time since the previous response of its session.
    pub(crate) think_ns: Option<i64>,
    starts_session: bool,
    /// The index of its recording, and its arrival there.
    pub(crate) recording: u16,
    pub(crate) arrived_ns: i64,
    pub(crate) window: u16,
}

/// The requests that are replayed, session by session.
#[derive(Clone, Debug, Default)]
pub(crate) struct Deck {
    pub(crate) cards: Vec<Card>,
    /// By recording.
    pub(crate) strains: Vec<Strain>,
    /// The warning that only the highest load is replayed, because its requests need less of a limit.
    pub(crate) fall: Option<ImportCaveat>,
    /// Whether requests of an overloaded recording had to be used.
    pub(crate) is_of_overload: bool,
    /// Whether the requests that have failed do so in a run. See [`super::failures::doubt`].
    pub(crate) replays_failures: bool,
}

impl Deck {
    pub(crate) fn choose(workload: &Workload, load: &Load, limits: &[Limit], record: &mut Record) -> Deck {
        let requests = &workload.requests;
        let recordings = workload.real();
        let lengths_ns = requests.lengths_ns();
        if workload.kind == WorkKind::Requests {
            let answered = recordings[0].workflows.iter().filter(|one| !requests.has_failed(one.request));
            let cards = answered.map(|one| Card::new(one, 0, None, true)).collect();
            return Deck { cards, strains: vec![Strain::default()], ..Deck::default() };
        }
        let strains: Vec<Strain> =
            recordings.iter().map(|one| Strain::measure(requests, &lengths_ns, one, load, limits)).collect();
        let is_usable = |index: usize| !strains[index].is_overloaded;
        let usable = recordings.iter().zip(&strains).filter(|(_, strain)| !strain.is_overloaded);
        let usable_count: usize = usable.map(|(one, _)| one.workflows.len()).sum();
        let is_of_overload =
            usable_count < REQUEST_COUNT_MIN && strains.iter().any(|strain| strain.is_overloaded);
        let fall = fall(workload, load, limits, &strains).filter(|_| is_usable(load.peak_index));
        let is_chosen = |index: &usize| {
            if fall.is_some() { *index == load.peak_index } else { is_of_overload || is_usable(*index) }
        };
        let of_recording =
            |index: usize| cards(requests, &recordings[index], index as u16, strains[index], load);
        let mut cards: Vec<Card> = (0..recordings.len()).filter(is_chosen).flat_map(of_recording).collect();
        replace_abandoned(requests, &mut cards);
        let replays_failures = !is_of_overload
            && super::failures::doubt(requests, &workload.recordings[load.peak_index]).is_none();
        let mut deck = Deck { cards, strains, fall, is_of_overload, replays_failures };
        if let Some(first) = warm_up(requests, recordings, &lengths_ns).filter(|_| load.is_closed()) {
            let rest = deck.without(|request| first.contains(&request));
            if !rest.cards.is_empty() {
                deck = rest;
            }
            let what = "each user's first request took much longer than the later ones, and is not replayed";
            record.warn(what);
        }
        let sample = deck.sampled(requests, SPAN_COUNT_MAX).with_all_names(&deck, requests);
        let count = sample.cards.len();
        let all = deck.cards.len();
        if count < all {
            record
                .notes
                .push(format!("the scenario replays a random sample of {count} of the {all} requests"));
        }
        sample
    }

    /// Keeps the cards of the recording with the highest load, and sorts them by their window. A session of open arrivals has
    /// the window of its first request, unless that leaves one empty.
    pub(super) fn sort_into_windows(&mut self, load: &Load, window: impl Fn(&Card) -> u16) {
        self.cards.retain(|card| usize::from(card.recording) == load.peak_index);
        let windows = |are_split: bool| -> BTreeSet<u16> {
            self.cards.iter().filter(|card| are_split || card.starts_session).map(&window).collect()
        };
        let are_split = load.is_closed() || windows(true) != windows(false);
        let mut last = None;
        for card in &mut self.cards {
            card.window = last.filter(|_| !card.starts_session && !are_split).unwrap_or(window(card));
            card.starts_session |= last != Some(card.window);
            last = Some(card.window);
        }
        self.cards.sort_by_key(|card| card.window);
    }

    pub(crate) fn nodes<'r>(&self, requests: &'r Requests) -> impl Iterator<Item = &'r Node> {
        self.cards.iter().flat_map(|card| requests.spans_of(card.request))
    }

    pub(crate) fn as_one_window(&self) -> Deck {
        self.with_cards(self.cards.iter().map(|card| Card { window: 0, ..*card }).collect())
    }

    /// The deck as one window, with only the cards of the windows in which most requests of `period` have arrived.
    pub(crate) fn of_period(&self, period: &Recording) -> Deck {
        let last_ns = period.workflows.last().map_or(period.from_ns, |one| one.start_ns);
        let inside = self.cards.iter().filter(|card| (period.from_ns..=last_ns).contains(&card.arrived_ns));
        let inside = grouped(inside.map(|card| (card.window, card)));
        let least =
            inside.values().map(Vec::len).max().map_or(0, |most| most.div_ceil(PERIOD_WINDOW_DIVISOR));
        let own = self.cards.iter().filter(|card| inside.get(&card.window).map_or(0, Vec::len) >= least);
        self.with_cards(own.copied().collect()).as_one_window()
    }

    /// Whether the request of `card` fails in a run. The limits of the scenario decide about one that was rejected.
    pub(crate) fn fails(&self, card: &Card, requests: &Requests) -> bool {
        self.replays_failures && requests.has_failed(card.request) && !requests.is_abandoned(card.request)
    }

    /// The deck with other requests: for each card, a few of `source` with nearly the same tokens. Returns `None` if the tokens
    /// of `source` do not differ.
    pub(crate) fn with_requests_of(&self, source: &Deck, requests: &Requests) -> Option<Deck> {
        let size = |request: u32| {
            let tokens = requests.spans_of(request).iter().map(|node| node.tokens);
            tokens.fold((0_u64, 0_u64), |(output, input), one| {
                (output + u64::from(one.output), input + u64::from(one.input))
            })
        };
        // The order among requests of one size is random.
        let key = |request: u32| (size(request), mixed(2, request.into()));
        let others = sorted(source.cards.iter().map(|card| (key(card.request), card.request)));
        let last = others.len().checked_sub(1).filter(|last| others[0].0.0 != others[*last].0.0)?;
        let similar = |offset: usize, card: &Card| {
            let position = others.partition_point(|(other, _)| *other < key(card.request));
            let index = (position + offset).saturating_sub(SIMILAR_COUNT / 2).min(last);
            Card { request: others[index].1, ..*card }
        };
        let cards =
            (0..SIMILAR_COUNT).flat_map(|offset| self.cards.iter().map(move |card| similar(offset, card)));
        Some(self.with_cards(cards.collect()))
    }

    pub(crate) fn sessions(&self) -> impl Iterator<Item = &[Card]> {
        self.cards.chunk_by(|_, next| !next.starts_session)
    }

    pub(crate) fn without(&self, is_excluded: impl Fn(u32) -> bool) -> Deck {
        let kept = self.sessions().flat_map(|session| {
            let cards = session.iter().filter(|card| !is_excluded(card.request)).enumerate();
            cards.map(|(index, card)| Card { starts_session: index == 0, ..*card })
        });
        self.with_cards(kept.collect())
    }

    /// Adds a request of `whole` for each name that the deck lacks, because the scenario may refer to any name.
    pub(crate) fn with_all_names(mut self, whole: &Deck, requests: &Requests) -> Deck {
        let labels =
            |card: &Card| requests.spans_of(card.request).iter().flat_map(|one| [one.label, one.process]);
        let mut seen: BTreeSet<Label> = self.cards.iter().flat_map(labels).collect();
        for card in &whole.cards {
            if labels(card).any(|label| !seen.contains(&label)) {
                seen.extend(labels(card));
                self.cards.push(Card { starts_session: true, window: 0, ..*card });
            }
        }
        if self.cards.iter().all(|card| card.think_ns.is_none()) {
            let thinks = whole.cards.iter().find(|card| card.think_ns.is_some());
            self.cards.extend(thinks.map(|card| Card { window: 0, ..*card }));
        }
        self
    }

    /// The deck, or a random sample of it with about `span_count_max` spans.
    pub(crate) fn sampled(&self, requests: &Requests, span_count_max: usize) -> Deck {
        let ratio = span_count_max as f64 / self.nodes(requests).count() as f64;
        let is_kept = |request: u32| ceiling_core::random::uniform(mixed(0, request.into())) < ratio;
        let sessions = self.sessions().filter(|cards| is_kept(cards[0].request));
        if ratio >= 1.0 {
            self.clone()
        } else if self.sessions().count() as f64 * ratio >= REQUEST_COUNT_MIN as f64 {
            self.with_cards(sessions.flatten().copied().collect())
        } else {
            self.without(|request| !is_kept(request))
        }
    }

    fn with_cards(&self, cards: Vec<Card>) -> Deck {
        Deck { cards, strains: self.strains.clone(), fall: self.fall.clone(), ..*self }
    }
}

impl Card {
    fn new(workflow: &Workflow, recording: u16, think_ns: Option<i64>, starts_session: bool) -> Card {
        let Workflow { request, start_ns: arrived_ns, .. } = *workflow;
        Card { request, think_ns, starts_session, recording, arrived_ns, window: 0 }
    }
}

/// The first request of each user, if those take significantly longer than the later ones.
fn warm_up(requests: &Requests, recordings: &[Recording], lengths_ns: &[i64]) -> Option<BTreeSet<u32>> {
    let mut first = BTreeSet::new();
    let mut early = Sample::default();
    let mut later = Sample::default();
    for recording in recordings {
        let mut users = BTreeSet::new();
        for workflow in recording.workflows.iter().filter(|one| one.session != 0) {
            let latency_ns = requests.latency_ns(workflow.request, lengths_ns) as f64;
            if users.insert(workflow.session) {
                first.insert(workflow.request);
                early.push(latency_ns);
            } else {
                later.push(latency_ns);
            }
        }
    }
    let later = later.mean()?;
    let early = early.mean()?;
    let is_significant = early.mean - later.mean > libm::hypot(early.half_width?, later.half_width?);
    (is_significant
        && early.mean > WARM_UP_FACTOR * later.mean
        && later.count > LATER_FACTOR_MIN * early.count)
        .then_some(first)
}

/// The representative requests of a recording by session, or all of them if it is short.
fn cards(requests: &Requests, recording: &Recording, number: u16, strain: Strain, load: &Load) -> Vec<Card> {
    let is_closed = load.is_closed();
    let all = &recording.workflows;
    let settled_ns = recording.until_ns - recording.margin_ns();
    let is_usable = |workflow: &Workflow| {
        if load.schedule.is_some() {
            true
        } else if strain.utilization < LIGHT_RATIO {
            workflow.start_ns <= settled_ns
        } else {
            requests.list[workflow.request as usize].is_inner
        }
    };
    let is_short = all.iter().filter(|workflow| is_usable(workflow)).count() < REQUEST_COUNT_MIN;
    let total_ns: f64 = all.iter().map(|workflow| workflow.latency_ns() as f64).sum();
    let pause_ns = if is_closed { f64::MAX } else { PAUSE_FACTOR * total_ns / all.len() as f64 };
    let pause_ns = pause_ns.min(TRACE_NS_MAX as f64);
    let mut workflows = Vec::from_iter(all);
    let mut cards = Vec::new();
    workflows.sort_by_key(|workflow| workflow.session);
    let part = |one: &Workflow| requests.session_starts_ns.partition_point(|ns| *ns <= one.start_ns);
    for session in
        workflows.chunk_by(|one, next| load.has_sessions && one.session != 0 && one.session == next.session)
    {
        let mut is_open = false;
        for (index, workflow) in session.iter().enumerate() {
            let think_ns = index.checked_sub(1).map(|previous| workflow.start_ns - session[previous].end_ns);
            // A request that overlaps the previous one has not waited for its response.
            let think_ns = think_ns.filter(|think_ns| (0.0..pause_ns).contains(&(*think_ns as f64)));
            let starts_session = !is_open || think_ns.is_none() || part(session[index - 1]) != part(workflow);
            is_open = is_short || is_usable(workflow);
            let think_ns = think_ns.filter(|_| is_closed || !starts_session);
            if is_open {
                cards.push(Card::new(workflow, number, think_ns, starts_session));
            }
        }
    }
    if is_closed {
        lengthen_think_times(&mut cards, recording.length_ns() as f64);
    }
    cards
}

/// Corrects the think times for the length of their recording, which contains a long one less often than a short one.
fn lengthen_think_times(cards: &mut [Card], length_ns: f64) {
    let thinks_ns: Sample = cards.iter().filter_map(|card| Some(card.think_ns? as f64)).collect();
    let weight = |think_ns: &f64| 1.0 / (1.0 - think_ns / length_ns).max(SEEN_RATIO_MIN);
    let weighted_ns: f64 = thinks_ns.values().iter().map(|think_ns| think_ns * weight(think_ns)).sum();
    let factor = weighted_ns / thinks_ns.values().iter().map(weight).sum::<f64>() / thinks_ns.mean_s();
    for think_ns in cards.iter_mut().filter_map(|card| card.think_ns.as_mut()).filter(|_| factor > 1.0) {
        *think_ns = ((*think_ns as f64 * factor) as i64).min(TRACE_NS_MAX);
    }
}

/// Replaces each request that a rejection has ended with a complete one that has made more model calls than it got to.
/// Leaving it out would lose the long requests, which meet more rejections.
fn replace_abandoned(requests: &Requests, cards: &mut [Card]) {
    let call_count =
        |request| requests.spans_of(request).iter().filter(|one| one.kind == RowKind::Model).count();
    let complete = cards.iter().map(|card| card.request).filter(|request| !requests.is_abandoned(*request));
    let complete = sorted(complete.map(|request| (call_count(request), request)));
    let Some(last) = complete.len().checked_sub(1) else { return };
    for card in cards.iter_mut().filter(|card| requests.is_abandoned(card.request)) {
        let reached = call_count(card.request);
        let longer = &complete[complete.partition_point(|(count, _)| *count <= reached).min(last)..];
        card.request = longer[(mixed(1, card.request.into()) % longer.len() as u64) as usize].1;
    }
}
