//! Handles stragglers: the few jobs that arrived or ran far outside the period that the other jobs cover.
//!
//! They would distort the arrival rate. One job queued two weeks before a ten-minute log would divide the rate by
//! 2,000.

use std::ops::RangeInclusive;

use super::workflow::{Workflow, skip};
use crate::common::sorted;
use crate::read::record::{LeftOut, Record};

/// The minimum number of jobs that is needed to identify the main period.
const WORK_COUNT_MIN: usize = 20;
/// At most one job in this many is a straggler, at each end of the recording.
const STRAGGLER_DIVISOR: usize = 10;
/// A gap separates stragglers if it is this many times the longest gap among the other jobs, such as a night.
const GAP_FACTOR: i64 = 3;
/// The gap must also exceed the period of the other jobs divided by this, so that a load that tapers off is kept.
const PERIOD_DIVISOR: i64 = 4;
/// A job that outlasts all others by this many times their period has hung, or has a wrong end time.
const HUNG_FACTOR: i64 = 10;

/// Removes the jobs that ran outside the main period, marks the jobs that were queued long before it, and adds a note
/// for each group. Input with conversation IDs is left unchanged, because long pauses are normal in conversations.
pub(crate) fn filter_out(workflows: &mut Vec<Workflow>, record: &mut Record) {
    if workflows.len() < WORK_COUNT_MIN || workflows.iter().any(|workflow| workflow.session != 0) {
        return;
    }
    let ran = main_period(&sorted(workflows.iter().map(|workflow| workflow.began_ns)));
    let ended = main_period(&sorted(workflows.iter().map(|workflow| workflow.end_ns)));
    let hung_ns =
        ended.end().saturating_add(ended.end().saturating_sub(*ran.start()).saturating_mul(HUNG_FACTOR));
    let is_outside = |workflow: &mut Workflow| {
        workflow.end_ns < *ran.start() || workflow.began_ns > *ran.end() || workflow.end_ns > hung_ns
    };
    let outside: Vec<Workflow> = workflows.extract_if(.., is_outside).collect();
    if let Some(count) = skip(&outside, LeftOut::Aside, record) {
        let cause = "they ran long before or after all other work";
        record.notes.push(format!("jobs skipped because {cause}: {count}"));
    }
    let from_ns = first_arrival_ns(workflows, *ran.start());
    let mut count = 0;
    // Such a job keeps its load on the workers, but not its wait.
    for job in workflows.iter_mut().filter(|job| job.start_ns < from_ns) {
        job.is_carried_over = true;
        job.start_ns = job.began_ns.max(from_ns).min(job.end_ns);
        count += 1;
    }
    if count > 0 {
        let cause = "they were queued long before all other work";
        record.notes.push(format!("jobs not counted as arrivals because {cause}: {count}"));
    }
}

/// Returns the first arrival that is not a straggler. Jobs that were queued before any work started are the initial
/// backlog, which may include up to half of all jobs.
fn first_arrival_ns(workflows: &[Workflow], first_began_ns: i64) -> i64 {
    let arrivals_ns = sorted(workflows.iter().map(|workflow| workflow.start_ns));
    let backlog_count = arrivals_ns.partition_point(|at_ns| *at_ns < first_began_ns);
    let few = workflows.len() / STRAGGLER_DIVISOR;
    let candidates = if 2 * backlog_count < workflows.len() { backlog_count.max(few) } else { few };
    *period_without(&arrivals_ns, candidates, few).start()
}

fn main_period(times_ns: &[i64]) -> RangeInclusive<i64> {
    let few = times_ns.len() / STRAGGLER_DIVISOR;
    period_without(times_ns, few, few)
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
