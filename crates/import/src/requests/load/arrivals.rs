//! Infers whether the workload is closed (clients wait for each response) or open (arrivals are independent of
//! responses).

use ceiling_experiment::analysis::Estimate;
use ceiling_numbers::upper_median;

use super::profile::Profile;
use crate::common::{Sample, distinct, grouped, sorted};
use crate::requests::recording::Recording;
use crate::requests::workflow::Workflow;

/// The fewest workflows from which arrivals are inferred.
const WORKFLOW_COUNT_MIN: usize = 3;
/// The percentage of the workflows of clients that may have no conversation ID.
const UNKNOWN_PCT_MAX: usize = 5;
/// The percentage of a client's requests that may start before the previous response.
const OVERLAP_PCT_MAX: usize = 5;
/// The fewest starts after the first completion that show a steady concurrency.
const RESTART_COUNT_MIN: usize = 10;
/// A concurrency is near the median if it differs by at most 1, plus the median divided by this.
const LEVEL_DIVISOR: usize = 20;
/// The concurrency is steady if it is near the median at this percentage of the starts.
const STEADY_PCT_MIN: usize = 90;
/// Clients restart within this fraction of the mean interarrival time.
const RESTART_DELAY_RATIO_MAX: f64 = 0.1;
/// The fewest arrivals per interval, on average.
const INTERVAL_SIZE_MIN: usize = 5;
/// The fewest groups of arrivals from which their variation is measured.
const GROUP_COUNT_MIN: usize = 20;

/// How work arrives.
#[derive(Clone, Debug, PartialEq)]
pub enum Arrivals {
    /// A closed workload: each client waits for a response before it sends its next request.
    Closed {
        /// The distinct client counts of the recordings, in ascending order.
        client_counts: Vec<u32>,
        /// Think times, from a response to the same client's next request.
        think: Sample,
        /// How the clients were identified, as a phrase for the report.
        how: &'static str,
    },
    /// An open workload: work arrives regardless of the work in progress.
    Open {
        /// Mean arrivals per second.
        rate_hz: Estimate,
        /// Coefficient of variation (standard deviation ÷ mean) of the interarrival times.
        gap_cv: f64,
        /// Peak arrivals per second, if the rate varies over time.
        busiest_hz: Option<f64>,
    },
}

struct Clients {
    count: u32,
    think: Sample,
}

/// Infers the clients from workflows. Returns `None` if this method finds no evidence of clients.
type Detector = fn(&[&Workflow]) -> Option<Clients>;

/// The methods that detect clients, most reliable first, each with its description for the report.
const DETECTORS: [(Detector, &str); 3] = [
    (by_session, "time between the requests of one conversation or client"),
    (by_restart, "inferred: new work starts whenever other work ends"),
    (by_absence_of_overlap, "inferred: one client, because no work overlaps"),
];

/// The number of equal time intervals from which the confidence interval of the arrival rate is computed.
const INTERVAL_COUNT: usize = 20;

impl Arrivals {
    /// Infers the arrival process of these recordings. A job queue (`is_queue`) is never tested for clients.
    pub(crate) fn infer(recordings: &[Recording], is_queue: bool) -> Arrivals {
        let mut recordings: Vec<Vec<_>> = recordings.iter().map(|one| one.settled().collect()).collect();
        recordings.retain(|workflows| workflows.len() > 1);
        if !is_queue
            && let Some(closed) = DETECTORS.iter().find_map(|(detect, how)| closed(&recordings, *detect, how))
        {
            return closed;
        }
        if recordings.iter().map(Vec::len).sum::<usize>() < WORKFLOW_COUNT_MIN {
            // There are too few workflows to infer anything, so assume a single client.
            let how = "*assumed*: one client runs the workflows back to back";
            return Arrivals::Closed { client_counts: vec![1], think: Sample::from_iter([0.0]), how };
        }
        open(&recordings)
    }

    /// Returns open arrivals whose rate follows `profile`.
    pub(crate) fn in_phases(recordings: &[Recording], profile: &Profile) -> Arrivals {
        let is_covered = |workflow: &&Workflow| profile.covers(workflow.start_ns);
        let covered: Vec<_> =
            recordings.iter().map(|one| one.settled().filter(is_covered).collect()).collect();
        let rate_hz = profile.mean_hz();
        let gap_cv =
            gap_cv(&covered, |from_ns, at_ns| (profile.due(at_ns) - profile.due(from_ns)) / rate_hz.mean);
        Arrivals::Open { rate_hz, gap_cv, busiest_hz: Some(profile.peak().rate_hz()) }
    }
}

/// Returns a closed workload if `detect` finds clients in every recording.
fn closed(recordings: &[Vec<&Workflow>], detect: Detector, how: &'static str) -> Option<Arrivals> {
    let detected: Vec<Clients> = recordings.iter().map(|one| detect(one)).collect::<Option<_>>()?;
    let think = detected.iter().flat_map(|clients| clients.think.values()).copied().collect();
    let client_counts = distinct(detected.iter().map(|clients| clients.count));
    (!detected.is_empty()).then_some(Arrivals::Closed { client_counts, think, how })
}

/// Treats each conversation as a client. This applies only if at least half of the conversations span more than half of
/// the recording.
fn by_session(workflows: &[&Workflow]) -> Option<Clients> {
    let mut sessions = grouped(workflows.iter().map(|workflow| (workflow.session, *workflow)));
    let length_ns = workflows.last()?.start_ns - workflows.first()?.start_ns;
    let is_long_lived = |own: &&Vec<&Workflow>| own[own.len() - 1].start_ns - own[0].start_ns > length_ns / 2;
    let unknown_count = sessions.remove(&0).map_or(0, |workflows| workflows.len());
    let long_lived_count = sessions.values().filter(is_long_lived).count();
    if 100 * unknown_count > UNKNOWN_PCT_MAX * workflows.len() || long_lived_count * 2 < sessions.len() {
        return None;
    }
    let pairs = sessions.values().flat_map(|workflows| workflows.windows(2));
    let thinks: Vec<i64> = pairs.map(|pair| pair[1].start_ns - pair[0].end_ns).collect();
    let overlap_count = thinks.iter().filter(|think_ns| **think_ns < 0).count();
    let think = thinks.iter().filter(|think_ns| **think_ns >= 0).map(|think_ns| *think_ns as f64 / 1e9);
    (100 * overlap_count <= OVERLAP_PCT_MAX * thinks.len() && !thinks.is_empty())
        .then(|| Clients { count: sessions.len() as u32, think: think.collect() })
}

/// Detects clients with almost no think time: each workflow starts just after another ends, so the concurrency is
/// steady.
fn by_restart(workflows: &[&Workflow]) -> Option<Clients> {
    let ends = sorted(workflows.iter().map(|workflow| workflow.end_ns));
    let mut ended_count = 0;
    let mut delays = Sample::default();
    let mut levels = Vec::new();
    for (started_count, workflow) in (1_usize..).zip(workflows) {
        let before = ended_count;
        ended_count += ends[ended_count..].partition_point(|end_ns| *end_ns <= workflow.start_ns);
        if ended_count > before {
            delays.push((workflow.start_ns - ends[ended_count - 1]) as f64 / 1e9);
        }
        // A workflow of zero duration counts as ended before it counts as started.
        if workflow.start_ns > ends[0] {
            levels.push(started_count.saturating_sub(ended_count));
        }
    }
    let steady = sorted(levels.into_iter());
    let length_s = (workflows[workflows.len() - 1].start_ns - ends[0]) as f64 / 1e9;
    if steady.len() < RESTART_COUNT_MIN || length_s <= 0.0 {
        return None;
    }
    let level = upper_median(&steady)?;
    let near_count = steady.iter().filter(|one| one.abs_diff(level) <= 1 + level / LEVEL_DIVISOR).count();
    let is_steady = 100 * near_count >= STEADY_PCT_MIN * steady.len();
    let gap_s = length_s / steady.len() as f64;
    // With Poisson arrivals, the median delay after the latest completion would be 0.69 mean interarrival times.
    (is_steady && delays.quantile(0.5) < RESTART_DELAY_RATIO_MAX * gap_s)
        .then_some(Clients { count: level.max(1) as u32, think: delays })
}

/// Detects a single client: no workflows overlap, although random arrivals would have caused more than ten overlaps.
fn by_absence_of_overlap(workflows: &[&Workflow]) -> Option<Clients> {
    const EXPECTED_OVERLAPS_MIN: f64 = 10.0;
    let busy_ns: i64 = workflows.iter().map(|workflow| workflow.latency_ns()).sum();
    let length_ns = workflows.last()?.end_ns - workflows.first()?.start_ns;
    let thinks = workflows.windows(2).map(|pair| pair[1].start_ns - pair[0].end_ns);
    let has_overlap = thinks.clone().any(|think_ns| think_ns < 0);
    let expected_overlap_count = workflows.len() as f64 * busy_ns as f64 / length_ns.max(1) as f64;
    (!has_overlap && expected_overlap_count > EXPECTED_OVERLAPS_MIN)
        .then(|| Clients { count: 1, think: thinks.map(|think_ns| think_ns as f64 / 1e9).collect() })
}

fn open(recordings: &[Vec<&Workflow>]) -> Arrivals {
    let mut rates = Vec::new();
    for workflows in recordings {
        let first_ns = workflows[0].start_ns;
        let mut last_ns = workflows[workflows.len() - 1].start_ns;
        if last_ns == first_ns {
            // All workflows arrived at once, so divide their number by the time that it took to finish them.
            last_ns = workflows.iter().map(|workflow| workflow.end_ns).max().unwrap_or(last_ns);
        }
        let length_ns = (last_ns - first_ns).max(1);
        let interval_count = INTERVAL_COUNT.min(workflows.len() / INTERVAL_SIZE_MIN).max(1);
        let mut counts = vec![0_u32; interval_count];
        for workflow in &workflows[1..] {
            let interval =
                i128::from(workflow.start_ns - first_ns) * interval_count as i128 / i128::from(length_ns + 1);
            counts[interval as usize] += 1;
        }
        let interval_s = length_ns as f64 / 1e9 / interval_count as f64;
        rates.extend(counts.iter().map(|count| f64::from(*count) / interval_s));
    }
    let rate_hz = Estimate::of(&rates).unwrap_or(Estimate { mean: 0.0, half_width: None, count: 0 });
    let gap_cv = gap_cv(recordings, |from_ns, at_ns| (at_ns - from_ns) as f64 / 1e9);
    Arrivals::Open { rate_hz, gap_cv, busiest_hz: None }
}

/// Returns the coefficient of variation (CV) of the interarrival times.
///
/// Coarse timestamps make many arrivals look simultaneous. In that case the CV is measured over groups of n consecutive
/// arrivals and multiplied by √n. `elapsed_s` gives the time between two instants, rescaled so that the arrival rate is
/// constant.
fn gap_cv(recordings: &[Vec<&Workflow>], elapsed_s: impl Fn(i64, i64) -> f64) -> f64 {
    const TICKS: f64 = 10.0;
    let starts_ns = || recordings.iter().flatten().map(|workflow| workflow.start_ns);
    let tick_ns = [1_000_000_000, 1_000_000].into_iter().find(|tick| starts_ns().all(|ns| ns % tick == 0));
    let gaps = |group_size: usize| {
        let mut gaps = Sample::default();
        for all in recordings {
            let firsts = all.iter().step_by(group_size);
            let starts_s: Vec<f64> = firsts.map(|one| elapsed_s(all[0].start_ns, one.start_ns)).collect();
            starts_s.windows(2).for_each(|pair| gaps.push(pair[1] - pair[0]));
        }
        gaps
    };
    let mean_s = gaps(1).mean().map_or(0.0, |mean| mean.mean);
    let ticks_s = tick_ns.map_or(0.0, |tick_ns| TICKS * tick_ns as f64 / 1e9);
    let work_count: usize = recordings.iter().map(Vec::len).sum();
    let group_size =
        (ticks_s / mean_s.max(1e-9)).ceil().clamp(1.0, (work_count / GROUP_COUNT_MIN).max(1) as f64);
    gaps(group_size as usize).cv() * group_size.sqrt()
}
