//! Measures how often the input of a request is identical or similar to that of a recent request.
//!
//! Only a hash and a signature of each input are held, and only counts leave this module.

use std::collections::BTreeMap;
use std::num::NonZeroU32;

use ceiling_core::quantities::Share;
use ceiling_outcome::{Policy, Signature};
use ceiling_scenario::internal::RepetitionFile;

use crate::record::id_of;

/// A request is compared with this many requests before it.
const RECENT_COUNT: usize = 10_000;
/// Of a longer recording, only this many requests at its end are compared.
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
    /// The hash and the signature. An input that depends on earlier turns has none, and never counts as repeated.
    problem: Option<(u64, Signature)>,
}

impl std::fmt::Debug for Inputs {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(formatter, "{} inputs", self.0.len())
    }
}

impl Inputs {
    /// Takes the input of a span, unless one of a span that encloses or precedes it is known.
    pub(crate) fn offer(
        &mut self,
        trace: u64,
        (start_ns, end_ns): (i64, i64),
        text: impl FnOnce() -> Option<String>,
    ) {
        let position = (start_ns, end_ns.saturating_neg());
        if self.0.get(&trace).is_some_and(|known| known.position <= position) {
            return;
        }
        if let Some(text) = text().filter(|text| text.contains(char::is_alphanumeric)) {
            self.0.insert(trace, Input { position, problem: Some(problem(text.trim())) });
        }
    }

    /// Counts a later turn of a conversation, whose problem is new even if its words are not.
    pub(crate) fn add_follow_up(&mut self, trace: u64, start_ns: i64) {
        self.0.insert(trace, Input { position: (start_ns, 0), problem: None });
    }

    /// Returns `None` unless at least half of the `request_count` requests have an input.
    pub(crate) fn repetition(&self, request_count: usize) -> Option<RepetitionFile> {
        let mut inputs: Vec<Input> = self.0.values().copied().collect();
        if inputs.len() < INPUT_COUNT_MIN.max(request_count / 2)
            || inputs.iter().all(|input| input.problem.is_none())
        {
            return None;
        }
        inputs.sort_by_key(|input| input.position);
        let first = inputs.len().saturating_sub(COMPARED_COUNT_MAX);
        let (mut identical, mut similar, mut total_similarity) = (0, 0, 0.0);
        for (index, input) in inputs.iter().enumerate().skip(first) {
            let Some((hash, signature)) = input.problem else { continue };
            let recent =
                || inputs[index.saturating_sub(RECENT_COUNT)..index].iter().filter_map(|input| input.problem);
            if recent().any(|(other, _)| other == hash) {
                identical += 1;
            } else if let Some((_, best)) = recent().min_by_key(|(_, other)| signature.distance(*other))
                && signature.similarity(best) >= Policy::default().similarity_min
            {
                (similar, total_similarity) = (similar + 1, total_similarity + signature.similarity(best));
            }
        }
        let similarity =
            (similar > 0).then(|| ceiling_numbers::rounded(total_similarity / f64::from(similar), 2));
        let requests = NonZeroU32::new((inputs.len() - first) as u32)?;
        Some(RepetitionFile { requests, identical, similar, similarity: similarity.and_then(Share::new) })
    }
}

fn problem(text: &str) -> (u64, Signature) {
    let signature = match text.len() > 2 * END_BYTES {
        true => {
            let (head, tail) =
                (text.floor_char_boundary(END_BYTES), text.floor_char_boundary(text.len() - END_BYTES));
            Signature::of_context(&format!("{} {}", &text[..head], &text[tail..]))
        }
        false => Signature::of_context(text),
    };
    (id_of(text), signature)
}
