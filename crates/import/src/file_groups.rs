//! File groups: which files of a record tell of the same recording.

use std::collections::{BTreeMap, BTreeSet};

use super::record::{Span, SpanKind};

/// By file: which recording it belongs to. Files that tell of the same workflows are one.
pub(super) fn recordings_of_files(spans: &[Span]) -> Vec<usize> {
    let count = spans.iter().map(|span| usize::from(span.file) + 1).max().unwrap_or(0);
    let mut first: Vec<usize> = (0..count).collect();
    for trace in spans.chunk_by(|one, other| one.trace == other.trace) {
        let lowest = trace.iter().map(|span| first[usize::from(span.file)]).min().unwrap_or(0);
        for span in trace {
            let joined = first[usize::from(span.file)];
            if joined != lowest {
                first.iter_mut().filter(|one| **one == joined).for_each(|one| *one = lowest);
            }
        }
    }
    join_overlapping(spans, &mut first);
    let mut numbers = BTreeMap::new();
    for one in &first {
        let next = numbers.len();
        numbers.entry(*one).or_insert(next);
    }
    first.iter().map(|one| numbers[one]).collect()
}

/// Earlier times are those of a clock that counts from a zero of its own.
const DATED_FROM_NS: i64 = 946_684_800_000_000_000;

/// What is told in some files: from when to when, by whom, and in how many workflows.
#[derive(Debug, Default)]
struct Told {
    start_ns: i64,
    end_ns: i64,
    workers: BTreeSet<u64>,
    work_count: usize,
    /// Whether they are job logs: a part of the jobs may stand in the next one, too.
    is_of_jobs: bool,
}

/// Files that tell of the same time by the same clock are of one system: a log for each worker, or for each workflow. Not
/// if workers are in several of them: then a system was run again.
fn join_overlapping(spans: &[Span], first: &mut [usize]) {
    let mut told: BTreeMap<usize, Told> = BTreeMap::new();
    for trace in spans.chunk_by(|one, other| one.trace == other.trace) {
        let one = told.entry(first[usize::from(trace[0].file)]).or_insert_with(|| Told {
            start_ns: i64::MAX,
            end_ns: i64::MIN,
            ..Told::default()
        });
        one.work_count += 1;
        one.is_of_jobs = trace.iter().all(|span| span.kind == SpanKind::Job);
        for span in trace {
            (one.start_ns, one.end_ns) = (one.start_ns.min(span.start_ns), one.end_ns.max(span.end_ns));
            one.workers.extend(Some(span.instance).filter(|instance| *instance != 0));
        }
    }
    let mut by_start: Vec<(usize, Told)> =
        told.into_iter().filter(|(_, told)| told.start_ns > DATED_FROM_NS).collect();
    by_start.sort_by_key(|(_, told)| told.start_ns);
    let mut known: Option<(usize, Told)> = None;
    for (joined, told) in by_start {
        let goes_with = |known: &&mut (usize, Told)| {
            let is_one = told.work_count == 1 || known.1.work_count == 1;
            let are_jobs = told.is_of_jobs && known.1.is_of_jobs;
            // A build server lists the jobs of each run apart.
            are_jobs && told.work_count == 1
                || told.start_ns < known.1.end_ns
                    && (is_one || are_jobs || known.1.workers.is_disjoint(&told.workers))
        };
        match known.as_mut().filter(goes_with) {
            Some((into, known)) => {
                first.iter_mut().filter(|one| **one == joined).for_each(|one| *one = *into);
                known.end_ns = known.end_ns.max(told.end_ns);
                known.work_count += told.work_count;
                known.workers.extend(told.workers);
            }
            None => known = Some((joined, told)),
        }
    }
}
