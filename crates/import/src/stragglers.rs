//! Stragglers: the few jobs that arrived or ran far outside the period that the rest of a record covers.
//!
//! Rates are counts per time. One job that was queued two weeks before a log of ten minutes would divide them by 2,000.

use std::ops::RangeInclusive;

use super::record::{LeftOut, Record};
use super::work::Work;

/// Fewer jobs do not show which period is the usual one.
const WORK_COUNT_MIN: usize = 20;
/// At most one job in this many is a straggler, at each end of the record.
const STRAGGLER_DIVISOR: usize = 10;
/// A gap separates stragglers if it is this many times the longest gap among the other jobs, such as a night.
const GAP_FACTOR: i64 = 3;
/// The gap must also exceed the period of the other jobs divided by this: a load that tapers off is no straggler.
const PERIOD_DIVISOR: i64 = 4;
/// A job that outlasts all others by this many times their period has hung, or has a wrong end time.
const HUNG_FACTOR: i64 = 10;

/// Removes the jobs that ran outside the period of the others, marks those that were carried over into it, and notes both
/// in `record`. Conversations stay as they are: long pauses are part of them.
pub(super) fn set_aside(works: &mut Vec<Work>, record: &mut Record) {
    if works.len() < WORK_COUNT_MIN || works.iter().any(|work| work.session != 0) {
        return;
    }
    let ran = usual_period(works.iter().map(began_ns).collect());
    let ended = usual_period(works.iter().map(|work| work.end_ns).collect());
    let hung_ns =
        ended.end().saturating_add(ended.end().saturating_sub(*ran.start()).saturating_mul(HUNG_FACTOR));
    let is_outside =
        |work: &mut Work| work.end_ns < *ran.start() || began_ns(work) > *ran.end() || work.end_ns > hung_ns;
    let outside: Vec<Work> = works.extract_if(.., is_outside).collect();
    if !outside.is_empty() {
        let span_count: u64 = outside.iter().map(|work| work.span_count as u64).sum();
        *record.left_out.entry(LeftOut::Aside).or_default() += span_count;
        record
            .notes
            .push(format!("left out for running long before or after all other work: {}", outside.len()));
    }
    let from_ns = first_arrival_ns(works, *ran.start());
    let carried_over = works.iter_mut().filter(|work| work.start_ns < from_ns);
    let count = carried_over.map(|work| carry_over(work, from_ns)).count();
    if count > 0 {
        record
            .notes
            .push(format!("not counted as arrivals, for being queued long before all other work: {count}"));
    }
}

/// When a worker began the job.
fn began_ns(work: &Work) -> i64 {
    work.pieces.iter().map(|piece| piece.start_ns).min().unwrap_or(work.start_ns)
}

/// The first arrival that is no straggler. Jobs that were queued before any work began are the backlog at the start of the
/// record, and up to half of all jobs may belong to it.
fn first_arrival_ns(works: &[Work], first_began_ns: i64) -> i64 {
    let mut arrivals_ns: Vec<i64> = works.iter().map(|work| work.start_ns).collect();
    arrivals_ns.sort_unstable();
    let backlog_count = arrivals_ns.partition_point(|at_ns| *at_ns < first_began_ns);
    let few = works.len() / STRAGGLER_DIVISOR;
    let candidates = if 2 * backlog_count < works.len() { backlog_count.max(few) } else { few };
    *period_without(&arrivals_ns, candidates, few).start()
}

fn usual_period(mut times_ns: Vec<i64>) -> RangeInclusive<i64> {
    times_ns.sort_unstable();
    let few = times_ns.len() / STRAGGLER_DIVISOR;
    period_without(&times_ns, few, few)
}

/// The range of sorted times without the stragglers among the first `early` and the last `late` ones.
fn period_without(times_ns: &[i64], early: usize, late: usize) -> RangeInclusive<i64> {
    let last = times_ns.len() - 1;
    let gap_after = |index: usize| times_ns[index + 1].saturating_sub(times_ns[index]);
    let longest_ns = (early..last - late).map(gap_after).max().unwrap_or(0);
    let period_ns = times_ns[last - late].saturating_sub(times_ns[early]);
    let limit_ns = longest_ns.saturating_mul(GAP_FACTOR).max(period_ns / PERIOD_DIVISOR);
    let is_wide = |index: &usize| period_ns > 0 && gap_after(*index) > limit_ns;
    let first = (0..early).rev().find(is_wide).map_or(0, |index| index + 1);
    times_ns[first]..=times_ns[(last - late..last).find(is_wide).unwrap_or(last)]
}

/// Keeps the job's load on the workers, but not its wait.
fn carry_over(work: &mut Work, from_ns: i64) {
    let began_ns = began_ns(work);
    work.is_carried_over = true;
    work.start_ns = began_ns.max(from_ns).min(work.end_ns);
    for piece in &mut work.pieces {
        piece.queued_ns = piece.queued_ns.map(|queued_ns| queued_ns.max(began_ns));
    }
}
