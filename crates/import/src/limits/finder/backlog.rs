//! Finds the workers behind a queue whose waits are recorded, as in a job log or with Celery.
//!
//! Whenever a job is *overdue*, because it has waited for clearly longer than the usual delay, all workers are busy. This needs
//! no fine timestamps, and allows a worker some time to fetch its next job.

use ceiling_scenario::EvidenceCheck;

use super::holds::{Hold, Shape, holds, lane_count, lanes, occupancy};
use super::{Finder, Finding, waits};
use crate::common::{ImportCaveat, Occupancy, Sample, quantile_of, sorted};
use crate::limits::{Evidence, Limit, Placement, Subject, Supply, contention, thresholds};
use crate::requests::{Label, Node, Outcome, Requests, WorkKind};

/// The number of instants at which the running jobs are counted while others are overdue.
const INSTANT_COUNT: i64 = 2_000;
/// Workers that are busier than this need no time to fetch a job.
const PROMPT_RATIO: f64 = 0.98;
/// Workers that are less busy than this while jobs wait get a remark.
const REMARKED_BUSY_RATIO: f64 = 0.9;
/// Two jobs of a worker may overlap by the shorter duration divided by this.
const OVERLAP_DIVISOR: i64 = 10;
/// Workers run one job at a time if at most this percentage of the jobs overlap by more.
const OVERLAPPING_PCT_MAX: usize = 10;
/// The quantile of the waits that is the usual delay of the queue.
const USUAL_WAIT_QUANTILE: f64 = 0.1;
/// The quantile of the running jobs, while others are overdue, that is the number of workers.
const WORKERS_QUANTILE: f64 = 0.95;
/// More running jobs than this many times the workers are an excess.
const EXCESS_FACTOR: f64 = 1.1;
/// An excess may last for this fraction of the busy time.
const EXCESS_TIME_RATIO_MAX: f64 = 0.01;

/// The jobs of one recording, in the order of their arrival.
struct Backlog<'a> {
    requests: &'a Requests,
    jobs: Vec<&'a Node>,
    running: Occupancy,
    /// The mean duration of a job, and the wait after which it is overdue.
    mean_ns: f64,
    due_ns: i64,
    overdue_count: usize,
    /// The numbers of running jobs while others were overdue.
    levels: Sample,
}

#[derive(Clone, Copy, Debug)]
struct Workers {
    /// The fraction of the time for which they were busy while jobs were overdue.
    utilization: f64,
    /// The time in which one fetches a job. It does not grow with the job, so that of a probe holds for real requests.
    fetch_ns: i64,
    /// Whether the jobs ran on several hosts.
    has_hosts: bool,
}

impl Finder<'_> {
    pub(super) fn find_backlogs(&mut self) {
        let mut groups = self.groups.candidates();
        groups.retain(|group| group.is_queued);
        let are_jobs = self.kind == WorkKind::Jobs;
        let all = self.test(groups, |_, nodes, _| find(self.requests, nodes));
        self.accept(all, Evidence::Backlog, remove_waits, |limit, &Workers { utilization, has_hosts, .. }| {
            if are_jobs || has_hosts {
                limit.subject = workers(limit.subject.labels().to_vec());
            }
            if utilization < REMARKED_BUSY_RATIO {
                let what = format!(
                    "the workers were idle for {:.0} % of the time while jobs waited, which counts as part of each job",
                    100.0 * (1.0 - utilization)
                );
                limit.remark(what, "check whether they poll, or whether their number varies");
            }
        });
    }

    /// Adds the workers that a job log names as a lower bound, unless its jobs have another limit.
    pub(super) fn assume_named_workers(&mut self) {
        let Some(group) = self.groups.all_queued() else { return };
        let is_known = |limit: &Limit| matches!(limit.subject, Subject::Workers { .. } | Subject::Spans(_));
        let members = self.groups.members(self.requests, &group);
        let count = members.iter().filter_map(|nodes| named_count(self.requests, nodes)).max();
        let Some(count) = count.filter(|_| !self.limits.iter().any(is_known)) else { return };
        members.iter().for_each(|nodes| waits::remove_before(self.requests, nodes, count.into()));
        let what = format!(
            "there are only the {count} workers that the log names; too few jobs waited for them to show that"
        );
        let remark = ImportCaveat::warning(what, "state their number with `--workers N`");
        let limit = Limit::new(workers(group.labels), Supply::Slots(count), Evidence::Assumed, 0);
        self.limits.push(Limit { remarks: vec![ImportCaveat { underestimates: true, ..remark }], ..limit });
    }

    /// Adds a caveat to a number of workers that no detector has found, if jobs have waited under load while some of them were idle.
    pub(super) fn check_workers(&mut self) -> Option<()> {
        let group = self.groups.all_queued().filter(|group| !self.groups.is_explained(group))?;
        let limit = self.limits.iter_mut().find(|limit| matches!(limit.subject, Subject::Workers { .. }))?;
        let members = self.groups.members(self.requests, &group);
        let complete = members.iter().zip(self.recordings).filter(|(_, one)| !one.is_sampled());
        let mut backlogs = complete.filter_map(|(nodes, _)| Backlog::measure(self.requests, nodes));
        let backlog = backlogs.find(|backlog| backlog.contradicts(limit.supply.amount()))?;
        let what = format!(
            "jobs waited longer under load, while only {:.1} of the {} workers ran a job on average, so the capacity may be too high",
            backlog.levels.mean_s(),
            limit.supply.amount()
        );
        let remedy = "check whether workers pause between jobs, or take only some of them, and import a log with a long backlog";
        limit.remarks.push(ImportCaveat::warning(what, remedy).failing(EvidenceCheck::Consistent));
        Some(())
    }
}

pub(super) fn workers(labels: Vec<Label>) -> Subject {
    Subject::Workers { labels, is_sticky: false, placement: Placement::Resource }
}

/// The most workers that were present at once, if each has a name, stays, and runs one job at a time.
fn named_count(requests: &Requests, nodes: &[u32]) -> Option<u32> {
    let holds = holds(requests, nodes, Shape::PerHost);
    // Rounded timestamps cause small overlaps.
    let overlaps = holds.windows(2).filter(|pair| {
        let shorter_ns = pair.iter().map(Hold::length_ns).min().unwrap_or(0);
        pair[0].lane == pair[1].lane && pair[1].from_ns < pair[0].until_ns - shorter_ns / OVERLAP_DIVISOR
    });
    let do_stay = holds.len() >= thresholds::WORKER_JOB_COUNT_MIN * lanes(&holds).count();
    let are_named = holds.first()?.lane != 0;
    let run_one_job = 100 * overlaps.count() <= OVERLAPPING_PCT_MAX * holds.len();
    if !are_named || !do_stay || !run_one_job {
        return None;
    }
    let running_count = occupancy(&holds, 0).peak().min(lanes(&holds).count() as u32);
    Some(lane_count(&holds).max(running_count))
}

fn find(requests: &Requests, nodes: &[u32]) -> Option<Finding<Workers>> {
    let backlog = Backlog::measure(requests, nodes)?;
    let slots = backlog.level().or_else(|| backlog.paused_count(nodes))?;
    let mean = backlog.levels.mean_s();
    let utilization = (mean / slots).min(1.0);
    let fetch_ns =
        if utilization < PROMPT_RATIO { (backlog.mean_ns * (1.0 / utilization - 1.0)) as i64 } else { 0 };
    let has_hosts = backlog.jobs.iter().any(|job| job.host != backlog.jobs[0].host);
    let count = backlog.overdue_count;
    let detail = Workers { utilization, fetch_ns, has_hosts };
    Some(Finding { supply: Supply::Slots(slots as u32), score: count as f64 * mean / slots, count, detail })
}

impl<'a> Backlog<'a> {
    /// Returns `None` if too few jobs were overdue.
    fn measure(requests: &'a Requests, nodes: &[u32]) -> Option<Self> {
        let mut jobs: Vec<&Node> =
            requests.select(nodes).filter(|job| job.outcome != Outcome::Rejected).collect();
        jobs.sort_by_key(|job| (job.start_ns - job.wait_ns, job.start_ns));
        let running = Occupancy::new(jobs.iter().map(|job| job.times()));
        let usual_ns = quantile_of(jobs.iter().map(|job| job.wait_ns as f64), USUAL_WAIT_QUANTILE) as i64;
        let mean_ns = 1e9 * running.total_s() / jobs.len() as f64;
        let due_ns = usual_ns + ((thresholds::OVERDUE_RATIO * mean_ns) as i64).max(requests.tick_ns);
        let inner = jobs.iter().filter(|job| requests.list[job.request as usize].is_inner);
        let overdue = inner.filter(|job| job.wait_ns > due_ns);
        let overdue: Vec<_> =
            overdue.map(|job| (job.start_ns - job.wait_ns + due_ns, job.start_ns)).collect();
        if overdue.len() < thresholds::OVERDUE_COUNT_MIN {
            return None;
        }
        let levels = instants(&overdue).map(|at_ns| running.at(at_ns).into()).collect();
        Some(Backlog { requests, jobs, running, mean_ns, due_ns, overdue_count: overdue.len(), levels })
    }

    /// The number of jobs that run whenever others are overdue, if it is fixed.
    fn level(&self) -> Option<f64> {
        let slots = self.levels.quantile(WORKERS_QUANTILE);
        let mean = self.levels.mean_s();
        let cv = self.levels.cv();
        let is_level = cv * cv * mean <= thresholds::BACKLOG_DISPERSION_MAX
            && mean >= thresholds::BACKLOG_BUSY_RATIO_MIN * slots
            && self.running.seconds_from((EXCESS_FACTOR * slots) as u32 + 1)
                <= EXCESS_TIME_RATIO_MAX * self.running.seconds_from(1);
        (slots >= 1.0 && is_level && self.depends_on_load(slots)).then_some(slots)
    }

    /// The number of named workers, if each was either running a job or in its pause after one whenever others were overdue.
    fn paused_count(&self, nodes: &[u32]) -> Option<f64> {
        let count = f64::from(named_count(self.requests, nodes)?);
        let mean = self.levels.mean_s();
        let pause = |pair: &[Hold]| {
            let pause_ns = pair[1].from_ns - pair[0].until_ns;
            let has_waited = self.requests.node(pair[1].node).wait_ns > pause_ns;
            (pair[0].lane == pair[1].lane && has_waited).then_some(pause_ns as f64)
        };
        let pauses: Sample =
            holds(self.requests, nodes, Shape::PerHost).windows(2).filter_map(pause).collect();
        let occupied = mean * (1.0 + pauses.mean_s() / self.mean_ns);
        (pauses.count() >= thresholds::WAITED_COUNT_MIN
            && occupied >= thresholds::PAUSED_RATIO_MIN * count
            && self.depends_on_load(mean))
        .then_some(count)
    }

    /// Whether a job is overdue much more often if it finds at least `level` others that run or wait.
    fn depends_on_load(&self, level: f64) -> bool {
        let ends_ns = sorted(self.jobs.iter().map(|job| job.end_ns));
        // Whether each job was overdue, for those that found fewer and those that found that many.
        let mut when_free = Sample::default();
        let mut when_full = Sample::default();
        let all = self.jobs.iter().enumerate();
        for (index, job) in all.filter(|(_, job)| self.requests.list[job.request as usize].is_inner) {
            let ended_count = ends_ns.partition_point(|end_ns| *end_ns <= job.start_ns - job.wait_ns);
            let is_full = index.saturating_sub(ended_count) as f64 >= level;
            let overdue = if is_full { &mut when_full } else { &mut when_free };
            overdue.push((job.wait_ns > self.due_ns).into());
        }
        let free = when_free.mean_s();
        let full = when_full.mean_s();
        free <= thresholds::FREE_OVERDUE_RATIO_MAX * full && full > 0.0
    }

    /// Whether the waits grow with the jobs that arrived before, although `count` workers were not all busy.
    fn contradicts(&self, count: f64) -> bool {
        let wait =
            |job: &&Node| contention::Timed { arrived_ns: job.start_ns - job.wait_ns, work_ns: job.wait_ns };
        let timed = self.jobs.iter().map(wait).collect();
        let waits_ns: f64 = self.jobs.iter().map(|job| job.wait_ns as f64).sum();
        let were_idle = self.levels.mean_s() < thresholds::BACKLOG_BUSY_RATIO_MIN * count;
        let are_waits_long = waits_ns > thresholds::LAG_RATIO_MIN * self.mean_ns * self.jobs.len() as f64;
        if !were_idle || !are_waits_long {
            return false;
        }
        let are_many = self.overdue_count >= thresholds::SPAN_COUNT_MIN;
        are_many && self.depends_on_load(self.levels.mean_s())
            || contention::slowdown(vec![timed], thresholds::SLOWDOWN_MIN).is_some()
    }
}

/// Evenly spaced instants in the union of `intervals`, which are sorted by their start.
fn instants(intervals: &[(i64, i64)]) -> impl Iterator<Item = i64> {
    let mut union = intervals.to_vec();
    union.dedup_by(|next, last| {
        let overlaps = next.0 <= last.1;
        if overlaps {
            last.1 = last.1.max(next.1);
        }
        overlaps
    });
    let step_ns =
        (union.iter().map(|(from_ns, until_ns)| until_ns - from_ns).sum::<i64>() / INSTANT_COUNT).max(1);
    let mut offset_ns = step_ns / 2;
    union.into_iter().flat_map(move |(from_ns, until_ns)| {
        let first_ns = from_ns + offset_ns;
        offset_ns = (first_ns - until_ns).rem_euclid(step_ns);
        (first_ns..until_ns).step_by(step_ns as usize)
    })
}

/// Removes the waits, and adds the time in which a worker fetches a job to that job.
fn remove_waits(requests: &mut Requests, nodes: &[u32], finding: &Finding<Workers>) {
    let Workers { utilization, fetch_ns, .. } = finding.detail;
    waits::remove_before(requests, nodes, (utilization * finding.supply.amount()).floor().max(1.0));
    waits::add_overhead(requests, nodes, fetch_ns);
}
