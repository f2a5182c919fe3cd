//! Groups related jobs of a log, such as those of one pipeline run, into requests.

use std::collections::{BTreeMap, BTreeSet};

use crate::common::{distinct, sorted};
use crate::read::record::{DEPTH_MAX, JobLink, Record, Span};

/// Fewer runs would show too little of the arrivals.
const RUN_COUNT_MIN: usize = 8;
/// Parents are jobs if at least one in this many has no parent itself.
const ROOT_DIVISOR: usize = 40;
/// A category is idle for longer than the length of the log divided by this, and for most of its own time.
const IDLE_DIVISOR: i64 = 8;

/// Puts the jobs of each run into one trace. Returns `false` if the jobs stay independent.
pub(crate) fn join(record: &mut Record) -> bool {
    if are_nested(record) {
        let what = "jobs run inside their parents, as spans do, so the log may count the same work twice";
        record.leave_open(what, "import them as traces, or keep only the jobs without a parent");
    }
    let run_of = run_of_jobs(&std::mem::take(&mut record.job_links));
    if run_of.is_empty() {
        return false;
    }
    let run = |span: &Span| run_of.get(&span.id).copied().unwrap_or(span.trace);
    let jobs: BTreeSet<(u64, u64)> = record.spans.iter().map(|span| (run(span), span.id)).collect();
    let run_count = distinct(jobs.iter().map(|(run, _)| *run)).len();
    if run_count == jobs.len() {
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
    if run_count < RUN_COUNT_MIN {
        let reason = format!("there are fewer than {RUN_COUNT_MIN} runs");
        record.notes.push(format!("jobs were not grouped into runs, because {reason}"));
        return false;
    }
    if let Some(name) = guess {
        record.warn(format!("jobs with the same `{name}` are read as one run"));
    }
    for detail in &mut record.details {
        detail.trace = run_of.get(&detail.id).copied().unwrap_or(detail.trace);
    }
    record.spans.iter_mut().for_each(|span| span.trace = run(span));
    true
}

/// Whether most jobs with a parent run within the time of that job.
fn are_nested(record: &Record) -> bool {
    let linked = || record.spans.iter().filter_map(|span| Some((record.job_links.get(&span.id)?, span)));
    let children = || linked().filter(|(link, _)| link.parent != 0 && link.parent != link.key);
    let parents: BTreeSet<u64> = children().map(|(link, _)| link.parent).collect();
    let jobs: BTreeMap<u64, &Span> = linked()
        .filter(|(link, _)| parents.contains(&link.key))
        .map(|(link, span)| (link.key, span))
        .collect();
    let is_inside = |(link, span): &(&JobLink, &Span)| {
        jobs.get(&link.parent)
            .is_some_and(|parent| parent.start_ns <= span.start_ns && span.end_ns <= parent.end_ns)
    };
    2 * children().filter(is_inside).count() > children().count()
}

/// The time from the arrival of a job to its end, and its supposed run.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Period {
    run: u64,
    from_ns: i64,
    end_ns: i64,
}

/// Returns `true` if the supposed runs are categories, such as teams. The jobs of a run follow each other, and those of
/// a category are spread over the log with long pauses.
fn are_categories(spans: &[Span], run: impl Fn(&Span) -> u64) -> bool {
    let period = |span: &Span| Period {
        run: run(span),
        from_ns: span.queued_ns.unwrap_or(span.start_ns),
        end_ns: span.end_ns,
    };
    let jobs = sorted(spans.iter().map(period));
    let first_ns = jobs.iter().map(|job| job.from_ns).min().unwrap_or(0);
    let log_ns = jobs.iter().map(|job| job.end_ns).max().unwrap_or(0) - first_ns;
    let is_spread = |jobs: &&[Period]| {
        let mut until_ns = jobs[0].from_ns;
        let mut idle_ns = 0;
        for job in *jobs {
            idle_ns += (job.from_ns - until_ns).max(0);
            until_ns = until_ns.max(job.end_ns);
        }
        idle_ns > log_ns / IDLE_DIVISOR && idle_ns > (until_ns - jobs[0].from_ns) / 2
    };
    let runs = jobs.chunk_by(|one, other| one.run == other.run).filter(|jobs| jobs.len() > 1);
    2 * runs.clone().filter(is_spread).count() > runs.count()
}

/// Maps each job ID to its run. If the parent column refers to jobs, the run is identified by the root job.
fn run_of_jobs(links: &BTreeMap<u64, JobLink>) -> BTreeMap<u64, u64> {
    let parents: BTreeMap<u64, u64> = links.values().map(|link| (link.key, link.parent)).collect();
    let named: BTreeSet<u64> = links.values().map(|link| link.parent).filter(|parent| *parent != 0).collect();
    // Run IDs and job IDs may both count from 1, so a match does not prove that parents are jobs. Also require root
    // jobs, which have no parent.
    let first_count = named.iter().filter(|parent| parents.get(parent) == Some(&0)).count();
    let are_jobs = first_count > 0 && first_count * ROOT_DIVISOR >= named.len();
    let first = |link: &JobLink| {
        let ancestors =
            std::iter::successors(Some(link.key), |key| parents.get(key).copied().filter(|key| *key != 0));
        ancestors.take(DEPTH_MAX as usize).last().unwrap_or(0)
    };
    let runs = links.iter().map(|(job, link)| (*job, if are_jobs { first(link) } else { link.parent }));
    runs.filter(|(_, run)| *run != 0).collect()
}
