//! Estimates the time that a coordinator spends on each result.
//!
//! If the coordinator has its own spans, their durations are used. Otherwise the time is the gap between two segments
//! of a workflow, minus the time queued behind other workflows (see `coordinator_queue`).

use std::collections::{BTreeMap, BTreeSet};

use super::coordinator_queue::{Results, Served};
use super::cores::cores;
use super::record::{Name, Names};
use super::recording::Recording;
use super::sample::Sample;
use super::shape::Shape;
use super::workflow::Visit;

/// The fitted parameters of a coordinator.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Coordinator {
    /// Processing times per result.
    pub(super) result: Sample,
    /// Processing times per new workflow, before its first step.
    pub(super) submit: Sample,
    /// The number of coordinator instances (shards).
    pub(super) station_count: u32,
    /// The number of jobs that one instance was observed to process concurrently.
    pub(super) cores: u32,
    /// Whether the coordinator recorded its own spans.
    pub(super) has_own_spans: bool,
    /// The mean utilization per core, for each recording.
    pub(super) busy_ratios: Vec<f64>,
}

impl Coordinator {
    /// Returns the total number of cores of all instances.
    pub(super) fn core_count(&self) -> f64 {
        f64::from(self.station_count * self.cores)
    }

    /// Fits the coordinator of these workflows. Returns `None` if they show no coordinator.
    pub(super) fn of(recordings: &[Recording], shape: &Shape, names: &Names) -> Option<Coordinator> {
        Self::from_own_spans(recordings, names).or_else(|| Self::from_gaps(recordings, shape))
    }

    fn from_own_spans(recordings: &[Recording], names: &Names) -> Option<Coordinator> {
        // Names that differ only in a trailing number, such as `shard 2`, are instances of one service.
        let stem = |service: Name| {
            names.text(service).trim_end_matches(|character: char| character.is_ascii_digit()).trim_end()
        };
        let visits = |recording: &'_ Recording| -> Vec<Visit> {
            recording
                .workflows
                .iter()
                .flat_map(|workflow| &workflow.visits)
                .filter(|visit| !visit.is_inbox)
                .copied()
                .collect()
        };
        let by_recording: Vec<Vec<Visit>> = recordings.iter().map(visits).collect();
        let mut busy_s: BTreeMap<&str, f64> = BTreeMap::new();
        for visit in by_recording.iter().flatten() {
            *busy_s.entry(stem(visit.service)).or_default() += visit.seconds();
        }
        let (busiest, _) = busy_s
            .into_iter()
            .max_by(|one, other| one.1.total_cmp(&other.1))
            .filter(|(_, busy_s)| *busy_s > 0.0)?;
        let of_busiest = |visits: &Vec<Visit>| -> Vec<Visit> {
            visits.iter().filter(|visit| stem(visit.service) == busiest).copied().collect()
        };
        let by_recording: Vec<Vec<Visit>> = by_recording.iter().map(of_busiest).collect();
        let stations: BTreeSet<Name> = by_recording.iter().flatten().map(|visit| visit.service).collect();
        let cores_of = |(visits, station): (&Vec<Visit>, &Name)| {
            let of_station = visits.iter().filter(|visit| visit.service == *station);
            peak_concurrency(of_station.map(|visit| (visit.start_ns, visit.end_ns)))
        };
        let pairs =
            by_recording.iter().flat_map(|visits| stations.iter().map(move |station| (visits, station)));
        let cores = pairs.map(cores_of).max().unwrap_or(1);
        let station_count = stations.len() as u32;
        let is_submit = |visit: &Visit| names.text(visit.name) == "submit";
        let (submits, results): (Vec<Visit>, Vec<Visit>) =
            by_recording.iter().flatten().copied().partition(is_submit);
        let busy_ratio = |(recording, visits): (&Recording, &Vec<Visit>)| {
            let busy_s = visits.iter().map(Visit::seconds).sum::<f64>();
            busy_s / recording.seconds() / f64::from(station_count * cores)
        };
        Some(Coordinator {
            result: results.iter().map(Visit::seconds).collect(),
            submit: submits.iter().map(Visit::seconds).collect(),
            cores,
            station_count,
            has_own_spans: true,
            busy_ratios: recordings.iter().zip(&by_recording).map(busy_ratio).collect(),
        })
    }

    fn from_gaps(recordings: &[Recording], shape: &Shape) -> Option<Coordinator> {
        if shape.is_whole {
            return None;
        }
        let results: Vec<Results> = recordings.iter().map(Results::of).collect();
        let cores = results.iter().map(cores).max()?;
        let served: Vec<Served> = results.iter().map(|results| results.served(cores)).collect();
        let busy_ratio = |(recording, served): (&Recording, &Served)| {
            served.busy_s / recording.seconds() / f64::from(cores)
        };
        let busy_ratios: Vec<f64> = recordings.iter().zip(&served).map(busy_ratio).collect();
        let all = |of: fn(&Served) -> &Sample| {
            let mut sample = Sample::default();
            served.iter().for_each(|served| sample.extend(of(served)));
            sample
        };
        let busiest = served.iter().zip(&busy_ratios).max_by(|one, other| one.1.total_cmp(other.1));
        let result = busiest.map(|(served, _)| served.result.clone());
        let result = result.filter(|result| result.count() >= RESULTS_MIN);
        let result = result.unwrap_or_else(|| all(|served| &served.result));
        let submit = all(|served| &served.submit);
        let takes_time = |sample: &Sample| sample.mean().is_some_and(|mean| mean.mean > 0.0);
        // A service that spends time only on new workflows is also a coordinator, provided that transit times were
        // measured and so cannot explain that time.
        let segments = || {
            recordings
                .iter()
                .flat_map(|recording| &recording.workflows)
                .flat_map(|workflow| &workflow.segments)
        };
        let has_submits = takes_time(&submit) && segments().any(|segment| segment.transit_ns.is_some());
        (takes_time(&result) || has_submits).then(|| Coordinator {
            result,
            submit: if takes_time(&submit) { submit } else { Sample::default() },
            station_count: 1,
            cores,
            has_own_spans: false,
            busy_ratios,
        })
    }
}

/// The busiest recording alone is used if it has at least this many results. A coordinator spends less time per result
/// under load, and that time determines its capacity.
const RESULTS_MIN: usize = 300;

/// Returns the largest number of intervals that overlap, and at least 1.
pub(super) fn peak_concurrency(intervals: impl Iterator<Item = (i64, i64)>) -> u32 {
    let mut changes: Vec<(i64, i32)> = intervals
        .filter(|(start_ns, end_ns)| end_ns > start_ns)
        .flat_map(|(start_ns, end_ns)| [(start_ns, 1), (end_ns, -1)])
        .collect();
    // Ends sort before starts at the same instant, so adjacent intervals do not overlap.
    changes.sort_unstable();
    let levels = changes.iter().scan(0, |level, (_, change)| {
        *level += change;
        Some(*level)
    });
    levels.max().unwrap_or(0).max(1) as u32
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn adjacent_intervals_do_not_overlap() {
        assert_eq!(peak_concurrency([(0, 10), (10, 20), (5, 15), (15, 16), (3, 3)].into_iter()), 2);
    }
}
