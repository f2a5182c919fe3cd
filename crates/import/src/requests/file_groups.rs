//! Groups the input files into recordings.
//!
//! Files that overlap in time are one recording.

use std::collections::{BTreeMap, BTreeSet};

use super::workflow::traces;
use crate::common::sorted;
use crate::read::record::{Span, SpanKind, extent};

/// In one run, at most this percentage of the requests overlap one of their session in another group.
const COLLISION_PCT_MAX: usize = 5;

/// Returns the index of the recording for each file. Files that share a workflow belong to the same recording.
pub(crate) fn recordings_of_files(spans: &[Span], is_probe: impl Fn(u16) -> bool) -> Vec<usize> {
    let count = spans.iter().map(|span| usize::from(span.file) + 1).max().unwrap_or(0);
    let mut first: Vec<usize> = (0..count).collect();
    for trace in traces(spans) {
        let lowest = trace.iter().map(|span| first[usize::from(span.file)]).min().unwrap_or(0);
        for span in trace {
            let joined = first[usize::from(span.file)];
            if joined != lowest {
                first.iter_mut().filter(|one| **one == joined).for_each(|one| *one = lowest);
            }
        }
    }
    join_overlapping(spans, &mut first, is_probe);
    let mut numbers = BTreeMap::new();
    let number = |one: &usize| {
        let next = numbers.len();
        *numbers.entry(*one).or_insert(next)
    };
    first.iter().map(number).collect()
}

/// January 1, 2000. Earlier timestamps are assumed to be relative to an arbitrary origin, and are not compared across
/// files.
const DATED_FROM_NS: i64 = 946_684_800_000_000_000;

#[derive(Debug, Default)]
struct FileGroup {
    start_ns: i64,
    end_ns: i64,
    workers: BTreeSet<u64>,
    work_count: usize,
    /// Whether the files are job logs. Consecutive job logs may repeat some jobs.
    is_job_log: bool,
}

/// A request of a session, and its group of files.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Turn {
    session: u64,
    start_ns: i64,
    end_ns: i64,
    group: usize,
}

/// Whether many requests overlap one of the same session in another group. A user waits for each
/// response, so the groups are then separate runs that reuse their IDs.
fn are_sessions_repeated(spans: &[Span], first: &[usize]) -> bool {
    let request = |trace: &[Span]| {
        let session = trace.iter().map(|span| span.session).find(|session| *session != 0)?;
        let (start_ns, end_ns) = extent(trace);
        Some(Turn { session, start_ns, end_ns, group: first[usize::from(trace[0].file)] })
    };
    let requests = sorted(traces(spans).filter_map(request));
    let collide = |one: &Turn, next: &Turn| {
        one.session == next.session && next.start_ns < one.end_ns && one.group != next.group
    };
    let collision_count = requests.windows(2).filter(|pair| collide(&pair[0], &pair[1])).count();
    100 * collision_count > COLLISION_PCT_MAX * requests.len()
}

/// Merges groups that overlap in time, such as one log per worker or per workflow. Groups of several traces that share
/// workers stay separate, because they are repeated runs of a system. So do groups in which the same users are active at
/// the same time, and probes.
fn join_overlapping(spans: &[Span], first: &mut [usize], is_probe: impl Fn(u16) -> bool) {
    let are_sessions_repeated = are_sessions_repeated(spans, first);
    let mut group: BTreeMap<usize, FileGroup> = BTreeMap::new();
    for trace in traces(spans).filter(|trace| !is_probe(trace[0].file)) {
        let (start_ns, end_ns) = extent(trace);
        let new = FileGroup { start_ns, end_ns, ..FileGroup::default() };
        let one = group.entry(first[usize::from(trace[0].file)]).or_insert(new);
        one.start_ns = one.start_ns.min(start_ns);
        one.end_ns = one.end_ns.max(end_ns);
        one.work_count += 1;
        one.is_job_log = trace.iter().all(|span| span.kind == SpanKind::Job);
        for span in trace {
            if are_sessions_repeated && span.session != 0 {
                one.workers.insert(span.session);
            }
            if span.instance != 0 {
                one.workers.insert(span.instance);
            }
        }
    }
    let mut by_start: Vec<(usize, FileGroup)> =
        group.into_iter().filter(|(_, group)| group.start_ns > DATED_FROM_NS).collect();
    by_start.sort_by_key(|(_, group)| group.start_ns);
    let mut current: Option<(usize, FileGroup)> = None;
    for (joined, group) in by_start {
        let can_merge = |current: &&mut (usize, FileGroup)| {
            let is_single_workflow = group.work_count == 1 || current.1.work_count == 1;
            let are_jobs = group.is_job_log && current.1.is_job_log;
            // A build server exports one file per run.
            are_jobs && group.work_count == 1
                || group.start_ns < current.1.end_ns
                    && (is_single_workflow || are_jobs || current.1.workers.is_disjoint(&group.workers))
        };
        match current.as_mut().filter(can_merge) {
            Some((into, current)) => {
                first.iter_mut().filter(|one| **one == joined).for_each(|one| *one = *into);
                current.end_ns = current.end_ns.max(group.end_ns);
                current.work_count += group.work_count;
                current.workers.extend(group.workers);
            }
            None => current = Some((joined, group)),
        }
    }
}
