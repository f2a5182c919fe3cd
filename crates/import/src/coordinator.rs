//! Coordinator: the time that whoever leads workflows spends on each result.
//!
//! If it wrote spans of its own, these tell. Else it is what lies between two pieces of a workflow while none is under
//! way, less the wait for other workflows, which `results` tells.

use std::collections::{BTreeMap, BTreeSet};

use super::cores::cores;
use super::record::{Name, Names};
use super::recording::Recording;
use super::results::{Results, Served};
use super::sample::Sample;
use super::shape::Shape;
use super::work::Visit;

/// What is known of a coordinator.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Coordinator {
    /// Its time for each result.
    pub(super) result: Sample,
    /// Its time for new work, before the first step.
    pub(super) submit: Sample,
    /// Stations of its kind: shards.
    pub(super) station_count: u32,
    /// Jobs that one of them was seen to do at the same time.
    pub(super) cores: u32,
    /// Whether it wrote spans of its own.
    pub(super) has_own_spans: bool,
    /// The share of the time in which one of its cores was busy, by recording.
    pub(super) busy_ratios: Vec<f64>,
}

impl Coordinator {
    /// All its cores, busy or not.
    pub(super) fn core_count(&self) -> f64 {
        f64::from(self.station_count * self.cores)
    }

    /// The coordinator of these workflows; `None` if nobody leads them.
    pub(super) fn of(recordings: &[Recording], shape: &Shape, names: &Names) -> Option<Coordinator> {
        Self::by_its_spans(recordings, names).or_else(|| Self::between_pieces(recordings, shape))
    }

    fn by_its_spans(recordings: &[Recording], names: &Names) -> Option<Coordinator> {
        // `shard 2` is one of several.
        let stem = |service: Name| {
            names.text(service).trim_end_matches(|letter: char| letter.is_ascii_digit()).trim_end()
        };
        let visits = |recording: &'_ Recording| -> Vec<Visit> {
            recording
                .works
                .iter()
                .flat_map(|work| &work.visits)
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
        let own = |visits: &Vec<Visit>| -> Vec<Visit> {
            visits.iter().filter(|visit| stem(visit.service) == busiest).copied().collect()
        };
        let by_recording: Vec<Vec<Visit>> = by_recording.iter().map(own).collect();
        let stations: BTreeSet<Name> = by_recording.iter().flatten().map(|visit| visit.service).collect();
        let cores_of = |(visits, station): (&Vec<Visit>, &Name)| {
            let of_station = visits.iter().filter(|visit| visit.service == *station);
            at_once(of_station.map(|visit| (visit.start_ns, visit.end_ns)))
        };
        let places =
            by_recording.iter().flat_map(|visits| stations.iter().map(move |station| (visits, station)));
        let cores = places.map(cores_of).max().unwrap_or(1);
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

    fn between_pieces(recordings: &[Recording], shape: &Shape) -> Option<Coordinator> {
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
        // Who takes time for new work alone leads as well, if messages take theirs.
        let pieces =
            || recordings.iter().flat_map(|recording| &recording.works).flat_map(|work| &work.pieces);
        let has_submits = takes_time(&submit) && pieces().any(|piece| piece.transit_ns.is_some());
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

/// Of several recordings the busiest counts, if it has so many results: a coordinator takes less time for each where it
/// has much to do, and what is asked of it is how much it can.
const RESULTS_MIN: usize = 300;

/// The most of these stretches of time that went on together.
pub(super) fn at_once(stretches: impl Iterator<Item = (i64, i64)>) -> u32 {
    let mut turns: Vec<(i64, i32)> = stretches
        .filter(|(start_ns, end_ns)| end_ns > start_ns)
        .flat_map(|(start_ns, end_ns)| [(start_ns, 1), (end_ns, -1)])
        .collect();
    // What ends at an instant makes room for what begins there.
    turns.sort_unstable();
    let levels = turns.iter().scan(0, |level, (_, turn)| {
        *level += turn;
        Some(*level)
    });
    levels.max().unwrap_or(0).max(1) as u32
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_ends_makes_room_for_what_begins() {
        assert_eq!(at_once([(0, 10), (10, 20), (5, 15), (15, 16), (3, 3)].into_iter()), 2);
    }
}
