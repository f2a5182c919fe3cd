//! Splits a trace that holds a whole session into its requests.
//!
//! The root of such a trace does no work itself. Its children have one name, make the model calls, and follow each other
//! after pauses. The steps of a workflow may look the same, so the root must also name a session.

use std::collections::{BTreeMap, BTreeSet};

use ceiling_core::random::mixed;
use ceiling_tables::excerpt;

use crate::common::{grouped, quantile_of, sorted};
use crate::read::privacy::aliases::without_tail;
use crate::read::public_span_name;
use crate::read::record::{DEPTH_MAX, LeftOut, Name, Record, Span, SpanKey, SpanKind};

/// The words by which a root names a session.
pub(super) const SESSION_WORDS: [&str; 5] = ["session", "chat", "conversation", "websocket", "thread"];
/// Fewer pauses show no pattern.
const PAUSE_COUNT_MIN: usize = 10;
/// A person's median pause is at least this long, and few are shorter than a twentieth of it. Waits for a limit often are.
const PAUSE_S_MIN: f64 = 1.0;
const SHORT_PAUSE_RATIO: f64 = 0.05;
const SHORT_PAUSE_QUANTILE: f64 = 0.2;

/// Makes each span with the name `given` a request, or else the children of sessions.
pub(super) fn split(given: Option<&str>, record: &mut Record) {
    let names = match given {
        Some(text) => named(text, record),
        None => requests_of_sessions(record),
    };
    if !names.is_empty() {
        make_roots(&names, record);
    }
}

fn named(text: &str, record: &mut Record) -> BTreeSet<Name> {
    let text = text.trim().to_lowercase();
    let all: BTreeSet<Name> = record.spans.iter().map(|span| span.name).collect();
    let is_named = |name: &Name| {
        // A span such as `invoke_agent support` keeps only its first word, and a report may cut a name.
        let own = record.names.text(*name).to_lowercase();
        own == text || text.starts_with(&format!("{own} ")) || public_span_name(&own).as_ref() == Some(&text)
    };
    let mut names: BTreeSet<Name> = all.iter().copied().filter(is_named).collect();
    if names.is_empty() {
        // A recording hides the end of a name such as `POST /ask`.
        let is_cut = |name: &Name| {
            let own = record.names.text(*name);
            without_tail(own) != own && Some(without_tail(own).to_lowercase()) == public_span_name(&text)
        };
        // Several such names may be different routes.
        names = all.into_iter().filter(is_cut).collect();
        if names.len() > 1 {
            names.clear();
        }
    }
    if names.is_empty() && record.load_tests.is_empty() {
        let message = format!("the recording has no span `{}`", excerpt(&text));
        record.refuse(message, "pass the name of the spans that are requests to `--column request=`");
    }
    names
}

/// The names of the children of the roots that are sessions. Notes the roots that only may be.
fn requests_of_sessions(record: &mut Record) -> BTreeSet<Name> {
    record.sort_details();
    let roots = record.spans.iter().filter(|span| span.parent == 0 && span.kind != SpanKind::Job);
    let roots: BTreeMap<SpanKey, &Span> = roots.map(|root| ((root.trace, root.id), root)).collect();
    let below =
        record.spans.iter().filter_map(|span| Some((roots.get(&(span.trace, span.parent))?.name, span)));
    let mut names = BTreeSet::new();
    let mut undecided = None;
    for (root, children) in grouped(below) {
        let name = children[0].name;
        let is_turn = |span: &&Span| {
            span.name == name
                && !matches!(span.kind, SpanKind::Model | SpanKind::Tool)
                && !record.detail(span).is_queued
        };
        if !children.iter().all(is_turn) || !has_pauses(&children) {
            continue;
        }
        let text = record.names.text(root).to_lowercase();
        if SESSION_WORDS.iter().any(|word| text.contains(word)) {
            names.insert(name);
        } else if children[0].kind != SpanKind::Other {
            undecided = Some([root, name]);
        }
    }
    if !names.is_empty() {
        record.warn("each trace holds a whole session, and is split into its requests");
    } else if let Some(both) = undecided {
        let shown =
            |name: Name| public_span_name(record.names.text(name)).unwrap_or_else(|| "SPAN".to_owned());
        let [root, turn] =
            if record.is_anonymous { ["ROOT", "SPAN"].map(str::to_owned) } else { both.map(shown) };
        record.leave_open(
            "each trace has long pauses, so it may be a whole session instead of one request",
            format!("name the span of one request with `--column 'request={turn}'`, or `--column 'request={root}'`"),
        );
    }
    names
}

/// Whether the spans of each trace follow each other after a pause.
fn has_pauses(spans: &[&Span]) -> bool {
    let mut times = sorted(spans.iter().map(|span| (span.trace, span.start_ns, span.end_ns)));
    // An exporter may have sent a span twice.
    times.dedup();
    let pairs = times.windows(2).filter(|pair| pair[0].0 == pair[1].0);
    let pauses_s: Vec<f64> = pairs.map(|pair| (pair[1].1 - pair[0].2) as f64 / 1e9).collect();
    let quantile_s = |ratio: f64| quantile_of(pauses_s.iter().copied(), ratio);
    pauses_s.len() >= PAUSE_COUNT_MIN
        && quantile_s(0.5) >= PAUSE_S_MIN
        && quantile_s(SHORT_PAUSE_QUANTILE) >= SHORT_PAUSE_RATIO * quantile_s(0.5)
}

/// Moves each outermost span with one of `names` to a trace of its own, and removes the rest of its old trace.
fn make_roots(names: &BTreeSet<Name>, record: &mut Record) {
    let spans: BTreeMap<SpanKey, &Span> =
        record.spans.iter().map(|span| ((span.trace, span.id), span)).collect();
    let request_of = |span: &Span| {
        let parent = |span: &&Span| spans.get(&(span.trace, span.parent)).copied();
        let upward = std::iter::successors(spans.get(&(span.trace, span.id)).copied(), parent);
        let request = upward.take(DEPTH_MAX as usize).filter(|above| names.contains(&above.name)).last()?;
        Some(((span.trace, span.id), request.id)).filter(|_| request.parent != 0)
    };
    let requests: BTreeMap<SpanKey, u64> = record.spans.iter().filter_map(request_of).collect();
    let mut sessions: BTreeMap<u64, u64> = requests.keys().map(|(trace, _)| (*trace, *trace)).collect();
    for span in record.spans.iter().filter(|span| span.session != 0) {
        sessions.entry(span.trace).and_modify(|session| *session = span.session);
    }
    let is_outside =
        |span: &Span| sessions.contains_key(&span.trace) && !requests.contains_key(&(span.trace, span.id));
    record.skip_spans(LeftOut::Aside, &mut |span| is_outside(span));
    for span in &mut record.spans {
        let Some(request) = requests.get(&(span.trace, span.id)) else { continue };
        let trace = mixed(span.trace, *request);
        if span.id == *request {
            span.parent = 0;
            record.users.extend(record.users.get(&span.trace).map(|user| (trace, *user)));
        }
        (span.session, span.trace) = (sessions[&span.trace], trace);
    }
    for detail in &mut record.details {
        detail.trace =
            requests.get(&(detail.trace, detail.id)).map_or(detail.trace, |id| mixed(detail.trace, *id));
    }
}
