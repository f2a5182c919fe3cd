//! Groups related jobs of a log, such as those of one pipeline run, into workflows.
//!
//! Runs with the same set of jobs form one kind of workflow. If too many jobs fit no common kind, all jobs stay
//! independent, because the load on the workers matters more than the duration of a run.

use std::collections::{BTreeMap, BTreeSet};

use super::shape::{STEPS_MAX, Shape, signature_of};
use super::workflow::{Segment, Workflow};
use crate::common::Sample;
use crate::read::record::{DEPTH_MAX, JobLink, Name, Record, Span};

/// The minimum number of runs of one kind. With fewer, the observed order of jobs may be a coincidence.
const RUNS_MIN: usize = 8;
/// The minimum fraction of all jobs that the common kinds must cover.
const COVERED_MIN: f64 = 0.9;

/// Turns the jobs of each run into the steps of one workflow. Returns `false` if the jobs stay independent.
pub(crate) fn join(record: &mut Record) -> bool {
    let run_of = run_of_jobs(&std::mem::take(&mut record.job_links));
    if run_of.is_empty() {
        return false;
    }
    let run = |span: &Span| run_of.get(&span.id).copied().unwrap_or(span.trace);
    let mut jobs: Vec<(u64, Name, i64, u64, bool)> = record
        .spans
        .iter()
        .map(|span| (run(span), span.name, span.start_ns, span.id, span.has_failed))
        .collect();
    jobs.sort_unstable();
    jobs.dedup();
    // A failed job and its retry are one step.
    jobs.dedup_by(|next, last| {
        let is_retry = (next.0, next.1) == (last.0, last.1) && last.4;
        if is_retry {
            last.4 = next.4;
        }
        is_retry
    });
    let mut counts: BTreeMap<Vec<Name>, usize> = BTreeMap::new();
    for run in jobs.chunk_by(|one, other| one.0 == other.0) {
        *counts.entry(run.iter().map(|job| job.1).collect()).or_default() += 1;
    }
    if counts.keys().all(|steps| steps.len() == 1) {
        return false;
    }
    let guess = record.guessed_parent.take();
    let guess = guess.map(|name| if record.is_anonymous { "parent".to_owned() } else { name });
    if let Some(name) = guess.as_ref().filter(|_| are_categories(&record.spans, run)) {
        record.warn(format!(
            "jobs with the same `{name}` are far apart, and are read as independent; if they form a run, use \
             `--column parent={name}`"
        ));
        return false;
    }
    let kinds = frequent_kinds(counts.into_iter().map(|(steps, count)| (steps.len(), count, ())).collect());
    let covered: usize = kinds.iter().map(|(step_count, count, ())| step_count * count).sum();
    if (covered as f64) < COVERED_MIN * jobs.len() as f64 {
        record.notes.push(format!(
            "jobs were not grouped into runs: {:.0} % of the jobs must be in pipelines that ran at \
                 least {RUNS_MIN} times with the same jobs, with at most {STEPS_MAX} distinct jobs in \
                 total",
            100.0 * COVERED_MIN
        ));
        return false;
    }
    if let Some(name) = guess {
        record.warn(format!("jobs with the same `{name}` are read as one run"));
    }
    for span in &mut record.spans {
        (span.trace, span.step) = (run(span), span.name);
    }
    true
}

/// Returns `true` if the supposed runs are categories, such as teams. The jobs of a run follow each other, and those of
/// a category are spread over the log with long pauses.
fn are_categories(spans: &[Span], run: impl Fn(&Span) -> u64) -> bool {
    let period = |span: &Span| (run(span), span.queued_ns.unwrap_or(span.start_ns), span.end_ns);
    let mut jobs: Vec<(u64, i64, i64)> = spans.iter().map(period).collect();
    jobs.sort_unstable();
    let first_ns = jobs.iter().map(|job| job.1).min().unwrap_or(0);
    let log_ns = jobs.iter().map(|job| job.2).max().unwrap_or(0) - first_ns;
    let is_spread = |jobs: &&[(u64, i64, i64)]| {
        let (mut until_ns, mut idle_ns) = (jobs[0].1, 0);
        for (_, from_ns, end_ns) in *jobs {
            idle_ns += (from_ns - until_ns).max(0);
            until_ns = until_ns.max(*end_ns);
        }
        idle_ns > log_ns / 8 && idle_ns > (until_ns - jobs[0].1) / 2
    };
    let runs = jobs.chunk_by(|one, other| one.0 == other.0).filter(|jobs| jobs.len() > 1);
    2 * runs.clone().filter(is_spread).count() > runs.count()
}

/// Maps each job ID to its run. If the parent column refers to jobs, the run is identified by the root job.
fn run_of_jobs(links: &BTreeMap<u64, JobLink>) -> BTreeMap<u64, u64> {
    let parents: BTreeMap<u64, u64> = links.values().map(|link| (link.key, link.parent)).collect();
    let named: BTreeSet<u64> = links.values().map(|link| link.parent).filter(|parent| *parent != 0).collect();
    // Run IDs and job IDs may both count from 1, so a match does not prove that parents are jobs. Also require root
    // jobs, which have no parent.
    let first_count = named.iter().filter(|parent| parents.get(parent) == Some(&0)).count();
    let are_jobs = first_count > 0 && first_count * STEPS_MAX >= named.len();
    let first = |link: &JobLink| {
        let ancestors =
            std::iter::successors(Some(link.key), |key| parents.get(key).copied().filter(|key| *key != 0));
        ancestors.take(DEPTH_MAX as usize).last().unwrap_or(0)
    };
    let runs = links.iter().map(|(job, link)| (*job, if are_jobs { first(link) } else { link.parent }));
    runs.filter(|(_, run)| *run != 0).collect()
}

/// Selects the most frequent kinds whose steps fit into one scenario. Each tuple starts with the step count and the run
/// count.
fn frequent_kinds<T>(mut kinds: Vec<(usize, usize, T)>) -> Vec<(usize, usize, T)> {
    kinds.sort_by_key(|(_, count, _)| std::cmp::Reverse(*count));
    let mut steps_left = STEPS_MAX;
    kinds.retain(|(step_count, count, _)| {
        let fits = *count >= RUNS_MIN && *step_count <= steps_left;
        steps_left -= if fits { *step_count } else { 0 };
        fits
    });
    kinds
}

/// Returns the shape of each frequent kind of run, with its fraction of all runs.
pub(crate) fn shapes<'w>(workflows: impl Iterator<Item = &'w Workflow> + Clone) -> Vec<Shape> {
    let all_count = workflows.clone().count();
    let mut kinds: BTreeMap<_, Vec<&Workflow>> = BTreeMap::new();
    for (signature, workflow) in workflows.filter_map(|workflow| Some((signature_of(workflow)?, workflow))) {
        kinds.entry(signature).or_default().push(workflow);
    }
    // Count each run twice, so that a kind still qualifies if up to half of its runs are in the holdout.
    let kinds = kinds.into_iter().map(|(steps, workflows)| (steps.len(), 2 * workflows.len(), workflows));
    let shape = |(.., workflows): (usize, usize, Vec<&Workflow>)| {
        let mut shape = Shape::infer(workflows.iter().copied());
        shape.fraction = workflows.len() as f64 / all_count as f64;
        shape
    };
    frequent_kinds(kinds.collect()).into_iter().map(shape).collect()
}

/// The delays between the jobs of runs.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Gaps {
    /// Scheduler delays, from the end of a job's last dependency until the job is queued.
    pub(crate) scheduler: Sample,
    /// For each run, the total wait for workers along its critical path.
    pub(crate) waits: Sample,
}

impl Gaps {
    /// Adds a run, given one segment per step of `shape`.
    pub(crate) fn add(&mut self, shape: &Shape, segments: &[Segment]) {
        let before = |step: &usize| {
            shape.steps[*step]
                .after
                .iter()
                .map(|before| usize::from(*before))
                .max_by_key(|before| segments[*before].end_ns)
        };
        let ready_ns = |step: usize| before(&step).map(|before| segments[before].end_ns);
        for (step, segment) in segments.iter().enumerate() {
            if let Some((ready_ns, queued_ns)) = ready_ns(step).zip(segment.queued_ns) {
                self.scheduler.push((queued_ns - ready_ns) as f64 / 1e9);
            }
        }
        // Some logs queue all jobs at the start of the run, so count the wait only from when the dependencies finished.
        let wait_s = |step: usize| {
            let from_ns = segments[step].queued_ns?.max(ready_ns(step).unwrap_or(i64::MIN));
            Some((segments[step].start_ns - from_ns) as f64 / 1e9)
        };
        let last = (0..segments.len()).max_by_key(|step| segments[*step].end_ns);
        if let Some(wait_s) = std::iter::successors(last, before).take(segments.len()).map(wait_s).sum() {
            self.waits.push(wait_s);
        }
    }
}
