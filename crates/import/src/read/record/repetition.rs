//! Measures how often the input of a request is identical or similar to that of a recent request.
//!
//! Only a hash and a signature of each input are held, and only counts leave this module.

use std::collections::BTreeMap;
use std::num::NonZeroU32;

use ceiling_core::quantities::Number;
use ceiling_outcome::{Policy, Signature};
use ceiling_scenario::RepetitionFile;

use super::{Span, SpanKind, id_of};
use crate::common::Sample;

/// A request is compared with this many requests before it.
const RECENT_COUNT: usize = 10_000;
/// The analysis compares at most this many requests, taken from the end of the recording.
const COMPARED_COUNT_MAX: usize = 50_000;
/// With fewer inputs, nothing is measured.
const INPUT_COUNT_MIN: usize = 30;
/// The signature of a long input covers this many bytes at each end.
const END_BYTES: usize = 2_000;

/// The inputs of the requests, by trace.
#[derive(Clone, Default)]
pub(crate) struct Inputs(BTreeMap<u64, Input>);

#[derive(Clone, Copy)]
struct Input {
    /// The start and the negated end of its span. The outermost span of a trace has the least.
    position: (i64, i64),
    /// An input that depends on earlier turns has none, and never counts as repeated.
    problem: Option<Problem>,
}

/// The hash and the signature of an input.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Problem(u64, Signature);

impl std::fmt::Debug for Inputs {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(formatter, "{} inputs", self.0.len())
    }
}

impl Inputs {
    /// Takes the input of a span, unless one of a span that encloses or precedes it is known.
    pub(crate) fn offer(&mut self, trace: u64, period_ns: (i64, i64), problem: &dyn Fn() -> Option<Problem>) {
        let position = (period_ns.0, period_ns.1.saturating_neg());
        let is_outermost = self.0.get(&trace).is_none_or(|known| position < known.position);
        if is_outermost && let Some(problem) = problem() {
            self.0.insert(trace, Input { position, problem: Some(problem) });
        }
    }

    /// Counts a later turn of a conversation, whose problem is new even if its words are not.
    pub(crate) fn add_follow_up(&mut self, trace: u64, start_ns: i64) {
        self.0.insert(trace, Input { position: (start_ns, 0), problem: None });
    }

    /// Returns `None` unless at least half of the requests in `spans` have an input. The others count as new.
    pub(crate) fn repetition(&self, spans: &[Span]) -> Option<RepetitionFile> {
        if self.0.len() < INPUT_COUNT_MIN || self.0.values().all(|input| input.problem.is_none()) {
            return None;
        }
        let works = works(spans);
        if 2 * works.keys().filter(|trace| self.0.contains_key(trace)).count() < works.len() {
            return None;
        }
        let of_trace = |(trace, work): (&u64, &Work)| {
            let unknown = Input { position: (work.start_ns, 0), problem: None };
            (self.0.get(trace).copied().unwrap_or(unknown), work.avoidable())
        };
        let mut inputs: Vec<(Input, Avoidable)> = works.iter().map(of_trace).collect();
        inputs.sort_by_key(|(input, _)| input.position);
        let first = inputs.len().saturating_sub(COMPARED_COUNT_MAX);
        let mut identical = Vec::new();
        let mut similar = 0;
        let similarity_min = Policy::default().similarity_min;
        for (index, (input, avoidable)) in inputs.iter().enumerate().skip(first) {
            let Some(Problem(hash, signature)) = input.problem else { continue };
            let recent =
                || inputs[index.saturating_sub(RECENT_COUNT)..index].iter().filter_map(|one| one.0.problem);
            let is_similar = |other| signature.similarity(other) >= similarity_min;
            if recent().any(|Problem(other, _)| other == hash) {
                identical.push(*avoidable);
            } else if recent().any(|Problem(_, other)| is_similar(other)) {
                similar += 1;
            }
        }
        let relative = |amount: fn(&Avoidable) -> f64| {
            let of_all: Sample = inputs[first..].iter().map(|(_, avoidable)| amount(avoidable)).collect();
            let of_identical: Sample = identical.iter().map(amount).collect();
            if identical.is_empty() || of_all.mean_s() <= 0.0 {
                return None;
            }
            Number::new((100.0 * of_identical.mean_s() / of_all.mean_s()).round() / 100.0)
        };
        Some(RepetitionFile {
            requests: NonZeroU32::new((inputs.len() - first) as u32)?,
            identical: identical.len() as u32,
            similar,
            similarity: None,
            relative_calls: relative(|avoidable| avoidable.call_count),
            relative_tokens: relative(|avoidable| avoidable.tokens),
        })
    }
}

/// The model calls of one request.
#[derive(Clone, Copy, Default)]
struct Work {
    /// The start of the first span.
    start_ns: i64,
    call_count: u32,
    tokens: f64,
    /// The start and the input tokens of the first call.
    first: Option<(i64, u32)>,
}

/// The work of a request that a reuse avoids.
#[derive(Clone, Copy)]
struct Avoidable {
    call_count: f64,
    tokens: f64,
}

impl Work {
    /// The calls and the tokens that a reuse avoids. It makes one call, with the first prompt.
    fn avoidable(&self) -> Avoidable {
        let first_tokens = self.first.map_or(0.0, |(_, input)| input.into());
        Avoidable { call_count: self.call_count.saturating_sub(1).into(), tokens: self.tokens - first_tokens }
    }
}

fn works(spans: &[Span]) -> BTreeMap<u64, Work> {
    let mut works: BTreeMap<u64, Work> = BTreeMap::new();
    for span in spans {
        let work = works.entry(span.trace).or_insert(Work { start_ns: span.start_ns, ..Work::default() });
        work.start_ns = work.start_ns.min(span.start_ns);
        if span.kind == SpanKind::Model {
            let own = (span.start_ns, span.tokens.0);
            work.first = Some(work.first.map_or(own, |first| first.min(own)));
            work.call_count += 1;
            work.tokens += f64::from(span.tokens.0) + f64::from(span.tokens.1);
        }
    }
    works
}

impl Problem {
    /// Returns `None` for a text without letters or digits.
    pub(crate) fn from_text(text: &str) -> Option<Problem> {
        let text = Some(text.trim()).filter(|text| text.contains(char::is_alphanumeric))?;
        let ends = (text.len() > 2 * END_BYTES).then(|| {
            let head = text.floor_char_boundary(END_BYTES);
            let tail = text.floor_char_boundary(text.len() - END_BYTES);
            format!("{} {}", &text[..head], &text[tail..])
        });
        Some(Problem(id_of(text), Signature::of_context(ends.as_deref().unwrap_or(text))))
    }

    /// Parses what [`Display`](std::fmt::Display) writes.
    pub(crate) fn parse(text: &str) -> Option<Problem> {
        let (hash, signature) = text.split_once('-')?;
        let bits = |hex: &str| u64::from_str_radix(hex, 16).ok();
        Some(Problem(bits(hash)?, Signature::from_bits(bits(signature)?)))
    }
}

impl std::fmt::Display for Problem {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(formatter, "{:016x}-{:016x}", self.0, self.1.bits())
    }
}
