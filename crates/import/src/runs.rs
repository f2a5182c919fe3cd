//! Runs: the jobs of a log that belong together, such as those of a pipeline, as workflows.
//!
//! Runs with the same jobs are one kind of work. If too many fit no kind, jobs stay each for itself: the load on the
//! workers matters more than how long a run takes.

use std::collections::{BTreeMap, BTreeSet};

use super::record::{Name, Record, Span};
use super::sample::Sample;
use super::shape::{STEPS_MAX, Shape, signature_of};
use super::work::{DEPTH_MAX, Piece, Work};

/// In fewer runs of a kind the order of its jobs may be chance.
const RUNS_MIN: usize = 8;
/// The share of all jobs that the kinds have to have.
const COVERED_MIN: f64 = 0.9;

/// What a log says of where a job belongs; zero where it says nothing.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct JobLink {
    /// What the log calls the job.
    pub(crate) key: u64,
    /// Its run, or the key of the job that caused it.
    pub(crate) parent: u64,
}

/// Makes the jobs of each run the steps of one workflow, and tells whether it did.
pub(super) fn join(record: &mut Record) -> bool {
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
    // A job that failed and its next try are one step.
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
    let kinds = usual(counts.into_iter().map(|(steps, count)| (steps.len(), count, ())).collect());
    let covered: usize = kinds.iter().map(|(step_count, count, ())| step_count * count).sum();
    if (covered as f64) < COVERED_MIN * jobs.len() as f64 {
        record.notes.push(format!(
            "jobs of the same run are not put together: that takes {RUNS_MIN} runs with the same jobs, {STEPS_MAX} \
             different ones at most, for {:.0} % of all jobs",
            100.0 * COVERED_MIN
        ));
        return false;
    }
    for span in &mut record.spans {
        (span.trace, span.step) = (run(span), span.name);
    }
    true
}

/// The run of each job that has one. Where parents are jobs, it is the first of these.
fn run_of_jobs(links: &BTreeMap<u64, JobLink>) -> BTreeMap<u64, u64> {
    let parents: BTreeMap<u64, u64> = links.values().map(|link| (link.key, link.parent)).collect();
    let named: BTreeSet<u64> = links.values().map(|link| link.parent).filter(|parent| *parent != 0).collect();
    // Runs and jobs may both be counted from one: chains of jobs have first ones, without a parent.
    let first_count = named.iter().filter(|parent| parents.get(parent) == Some(&0)).count();
    let are_jobs = first_count > 0 && first_count * STEPS_MAX >= named.len();
    let first = |link: &JobLink| {
        let above =
            std::iter::successors(Some(link.key), |key| parents.get(key).copied().filter(|key| *key != 0));
        above.take(DEPTH_MAX as usize).last().unwrap_or(0)
    };
    let runs = links.iter().map(|(job, link)| (*job, if are_jobs { first(link) } else { link.parent }));
    runs.filter(|(_, run)| *run != 0).collect()
}

/// Of kinds with so many steps and so many runs, the frequent ones that fit into one scenario.
fn usual<T>(mut kinds: Vec<(usize, usize, T)>) -> Vec<(usize, usize, T)> {
    kinds.sort_by_key(|(_, count, _)| std::cmp::Reverse(*count));
    let mut room = STEPS_MAX;
    kinds.retain(|(step_count, count, _)| {
        let fits = *count >= RUNS_MIN && *step_count <= room;
        room -= if fits { *step_count } else { 0 };
        fits
    });
    kinds
}

/// The shape of each kind of run, with its share of all; none if they are too few.
pub(super) fn shapes<'w>(works: impl Iterator<Item = &'w Work> + Clone) -> Vec<Shape> {
    let all_count = works.clone().count();
    let mut kinds: BTreeMap<_, Vec<&Work>> = BTreeMap::new();
    for (signature, work) in works.filter_map(|work| Some((signature_of(work)?, work))) {
        kinds.entry(signature).or_default().push(work);
    }
    // Each run counts twice, so that a kind stays usual if up to half of its runs were held back.
    let kinds = kinds.into_iter().map(|(steps, works)| (steps.len(), 2 * works.len(), works));
    let shape = |(.., works): (usize, usize, Vec<&Work>)| {
        let mut shape = Shape::of(works.iter().copied());
        shape.share = works.len() as f64 / all_count as f64;
        shape
    };
    usual(kinds.collect()).into_iter().map(shape).collect()
}

/// What lies between the jobs of runs.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Gaps {
    /// From the end of what a job waits for until it is queued.
    pub(super) scheduler: Sample,
    /// What each run waited for workers, on the way to its last job.
    pub(super) waits: Sample,
}

impl Gaps {
    /// Takes in a run, with a piece for each step of its shape.
    pub(super) fn add(&mut self, shape: &Shape, pieces: &[Piece]) {
        let before = |step: &usize| {
            shape.steps[*step]
                .after
                .iter()
                .map(|before| usize::from(*before))
                .max_by_key(|before| pieces[*before].end_ns)
        };
        let ready_ns = |step: usize| before(&step).map(|before| pieces[before].end_ns);
        for (step, piece) in pieces.iter().enumerate() {
            if let Some((ready_ns, queued_ns)) = ready_ns(step).zip(piece.queued_ns) {
                self.scheduler.push((queued_ns - ready_ns) as f64 / 1e9);
            }
        }
        // Some logs have all jobs queued as their run begins.
        let wait_s = |step: usize| {
            let from_ns = pieces[step].queued_ns?.max(ready_ns(step).unwrap_or(i64::MIN));
            Some((pieces[step].start_ns - from_ns) as f64 / 1e9)
        };
        let last = (0..pieces.len()).max_by_key(|step| pieces[*step].end_ns);
        if let Some(wait_s) = std::iter::successors(last, before).take(pieces.len()).map(wait_s).sum() {
            self.waits.push(wait_s);
        }
    }
}
