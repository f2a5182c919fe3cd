//! Turns jobs into requests. A job is a request with one span, and a run is a request with a span for each of its jobs.
//!
//! A canceled job counts for the time that it occupied a worker.

use std::collections::BTreeSet;

use super::labels::Noun;
use super::nodes::order_children;
use super::request::Requests;
use super::workflow::traces;
use crate::common::elected;
use crate::read::record::{Detail, Name, Names, Outcome, Record, Span, extent};

/// A job depends on another if it starts after that one's end in this fraction of at least `RUN_COUNT_MIN` runs. The rest may
/// have clock errors.
const ORDER_RATIO_MIN: f64 = 0.98;
const RUN_COUNT_MIN: f64 = 8.0;
/// Dependencies are inferred from this many runs, each with at most `JOB_COUNT_MAX` jobs.
const RUN_COUNT_MAX: usize = 2_000;
const JOB_COUNT_MAX: usize = 64;

pub(super) struct Jobs<'a> {
    details: &'a [Detail],
    /// The pairs of names of which the second depends on the first.
    dependencies: BTreeSet<(Name, Name)>,
    /// The names of a job without one, and of a run.
    job: Name,
    run: Name,
}

impl<'a> Jobs<'a> {
    /// `spans` are sorted by trace, and `details` by trace and ID.
    pub(super) fn new(spans: &[Span], details: &'a [Detail], record: &mut Record) -> Self {
        let runs = traces(spans).filter(|run| (2..=JOB_COUNT_MAX).contains(&run.len())).take(RUN_COUNT_MAX);
        let pairs =
            runs.flat_map(|run| run.iter().flat_map(move |one| run.iter().map(move |other| (one, other))));
        let orders = pairs.map(|(one, other)| ((one.name, other.name), one.end_ns <= other.start_ns));
        let dependencies =
            elected(orders, |before, all| all >= RUN_COUNT_MIN && before >= ORDER_RATIO_MIN * all);
        Jobs { details, dependencies, job: record.names.of("job"), run: record.names.of("run") }
    }

    /// Adds the request of one job, or of the jobs of one run.
    pub(super) fn add(&self, run: &[Span], names: &Names, requests: &mut Requests) {
        let root = requests.begin(run.iter());
        let mut jobs: Vec<(i64, &Span)> = run.iter().map(|job| (self.ready_ns(job, run), job)).collect();
        jobs.sort_by_key(|(ready_ns, job)| (*ready_ns, job.end_ns));
        if run.len() > 1 {
            let label = requests.labels.intern(Noun::Span, self.run, names);
            let (_, end_ns) = extent(run);
            let node = requests.push(root, label, jobs[0].0..end_ns);
            node.subtree_end += run.len() as u32;
        }
        let first = requests.nodes.len();
        for (ready_ns, job) in &jobs {
            let name = if job.name == Name::NONE { self.job } else { job.name };
            let label = requests.labels.intern(Noun::Job, name, names);
            let node = requests.push(root, label, *ready_ns..job.end_ns);
            node.host = (job.instance >> 16) as u32;
            node.is_queued = true;
            node.outcome = Outcome::new(job.has_failed, Detail::find(job, self.details).is_rate_limited);
        }
        // The order of the jobs follows from the times at which they could have started.
        if run.len() > 1 {
            order_children(requests, root);
        }
        for (node, (ready_ns, job)) in requests.nodes[first..].iter_mut().zip(jobs) {
            let wait_ns = job.start_ns - ready_ns;
            node.start_ns = job.start_ns;
            node.gap_ns += wait_ns;
            node.own_ns = job.end_ns - job.start_ns;
            node.wait_ns = wait_ns;
        }
        requests.end();
    }

    /// The time from which a job has waited for a worker. Some logs queue all jobs at the start of their run.
    fn ready_ns(&self, job: &Span, run: &[Span]) -> i64 {
        let precedes = |other: &&Span| self.dependencies.contains(&(other.name, job.name));
        let others = if run.len() <= JOB_COUNT_MAX { run } else { &[] };
        let ends_ns = others.iter().filter(precedes).map(|other| other.end_ns);
        ends_ns.fold(job.queued_ns.unwrap_or(job.start_ns), i64::max).min(job.start_ns)
    }
}
