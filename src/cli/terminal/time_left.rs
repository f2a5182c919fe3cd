//! Estimates the work that is done and the time that is left, from the durations of finished runs.
//!
//! Runs differ in cost by orders of magnitude, so the fraction of finished runs is a poor guide. A run is expected to take
//! as long as the finished ones with the same topology and agent count. If there are none, the nearest agent count of the
//! same topology is scaled by the growth of its events, which takes two agent counts to measure. Another topology says
//! nothing about the time.

use std::collections::BTreeMap;

use ceiling_experiment::run::Piece;

/// The events of a run grow at most with the number of pairs of agents. With a fixed amount of work, they do not grow.
const EXPONENT_MAX: f64 = 2.0;

/// A run in progress has at least this fraction of its time so far ahead of it.
const REST_RATIO_MIN: f64 = 0.1;

/// The planned runs, and the times of the started ones.
#[derive(Clone, Debug)]
pub(in crate::cli) struct TimeLeft {
    job_count: usize,
    kinds: BTreeMap<Piece, Kind>,
}

/// The runs that have the same topology, agent count and pilot flag.
#[derive(Clone, Debug, Default)]
struct Kind {
    planned_count: usize,
    done_count: usize,
    /// The total time and events of the finished runs.
    done_ns: u64,
    event_count: u64,
    /// When each run in progress has started.
    started_ns: Vec<u64>,
}

/// The progress of all planned runs.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(in crate::cli) struct Forecast {
    /// The fraction of the expected work that is done.
    pub(in crate::cli) done_ratio: f64,
    /// The wall-clock time that is left. `None` until enough runs of each topology have finished.
    pub(in crate::cli) left_ns: Option<u64>,
}

impl Kind {
    fn mean_ns(&self) -> f64 {
        self.done_ns as f64 / self.done_count as f64
    }

    fn mean_event_count(&self) -> f64 {
        self.event_count as f64 / self.done_count as f64
    }
}

impl TimeLeft {
    /// No runs yet, on `job_count` threads.
    pub(in crate::cli) fn new(job_count: usize) -> Self {
        TimeLeft { job_count, kinds: BTreeMap::new() }
    }

    /// Adds planned runs.
    pub(in crate::cli) fn plan(&mut self, pieces: &[Piece]) {
        for piece in pieces {
            self.kinds.entry(*piece).or_default().planned_count += 1;
        }
    }

    /// Removes a planned run that was found in the cache.
    pub(in crate::cli) fn forget(&mut self, piece: Piece) {
        let kind = self.kinds.entry(piece).or_default();
        kind.planned_count = kind.planned_count.saturating_sub(1);
    }

    /// Records that a planned run starts at `now_ns`.
    pub(in crate::cli) fn note_started(&mut self, piece: Piece, now_ns: u64) {
        let kind = self.kinds.get_mut(&piece);
        if let Some(kind) = kind.filter(|kind| kind.done_count + kind.started_ns.len() < kind.planned_count) {
            kind.started_ns.push(now_ns);
        }
    }

    /// Records a finished run, its time and its events.
    pub(in crate::cli) fn note_done(&mut self, piece: Piece, wall_ns: u64, event_count: u64) {
        let kind = self.kinds.entry(piece).or_default();
        kind.done_count += 1;
        kind.done_ns += wall_ns;
        kind.event_count += event_count;
        // Equal runs end in about the order in which they start.
        if !kind.started_ns.is_empty() {
            kind.started_ns.remove(0);
        }
    }

    /// The progress at `now_ns`.
    pub(in crate::cli) fn forecast(&self, now_ns: u64) -> Forecast {
        let finished = Finished::of(&self.kinds);
        let (mut done_ns, mut left_ns, mut longest_ns) = (0.0, 0.0, 0.0_f64);
        for (piece, kind) in &self.kinds {
            done_ns += kind.done_ns as f64;
            let open_count = kind.planned_count.saturating_sub(kind.done_count);
            if open_count == 0 {
                continue;
            }
            let Some(mut cost_ns) = finished.cost_ns(*piece) else {
                return Forecast { done_ratio: self.done_ratio_by_agents(), left_ns: None };
            };
            let expected_ns = cost_ns;
            for started_ns in &kind.started_ns {
                let spent_ns = now_ns.saturating_sub(*started_ns) as f64;
                // A run that is a minute late is expected to take another minute. That also raises the time of its kind.
                let rest_ns = (expected_ns - spent_ns).abs().max(REST_RATIO_MIN * spent_ns);
                cost_ns = cost_ns.max(spent_ns + rest_ns);
                done_ns += spent_ns;
                left_ns += rest_ns;
                longest_ns = longest_ns.max(rest_ns);
            }
            let waiting_count = open_count.saturating_sub(kind.started_ns.len());
            if waiting_count > 0 {
                left_ns += cost_ns * waiting_count as f64;
                longest_ns = longest_ns.max(cost_ns);
            }
        }
        Forecast {
            done_ratio: done_ns / (done_ns + left_ns).max(1.0),
            left_ns: Some((left_ns / self.job_count as f64).max(longest_ns) as u64),
        }
    }

    /// The fraction of the work that is done, if the work of a run is its number of agents.
    fn done_ratio_by_agents(&self) -> f64 {
        let agents = |count: fn(&Kind) -> usize| -> f64 {
            self.kinds
                .iter()
                .map(|(piece, kind)| f64::from(piece.agent_count.max(1)) * count(kind) as f64)
                .sum()
        };
        (agents(|kind| kind.done_count) / agents(|kind| kind.planned_count).max(1.0)).min(1.0)
    }
}

/// The kinds that have a finished run, by topology and ascending agent count.
struct Finished<'a> {
    all: Vec<(Piece, &'a Kind)>,
    /// Those that have events, which pilot runs do not report.
    with_events: Vec<(Piece, &'a Kind)>,
}

impl<'a> Finished<'a> {
    fn of(kinds: &'a BTreeMap<Piece, Kind>) -> Self {
        let all: Vec<(Piece, &Kind)> = kinds
            .iter()
            .filter(|(_, kind)| kind.done_count > 0)
            .map(|(piece, kind)| (*piece, kind))
            .collect();
        Finished { with_events: all.iter().filter(|(_, kind)| kind.event_count > 0).copied().collect(), all }
    }

    /// The expected time of a run, if the finished runs of its topology show it.
    fn cost_ns(&self, piece: Piece) -> Option<f64> {
        let is_of_topology = |(other, _): &&(Piece, &Kind)| other.topology == piece.topology;
        let (below, rest) = self.all.split_at(self.all.partition_point(|(other, _)| *other < piece));
        let (below, above) = (below.last().filter(is_of_topology), rest.first().filter(is_of_topology));
        let mut neighbors = above.into_iter().chain(below);
        if let Some((_, same)) = neighbors.find(|(other, _)| other.agent_count == piece.agent_count) {
            return Some(same.mean_ns());
        }
        let point = |(other, kind): &(Piece, &Kind)| (*other, kind.mean_ns());
        let (from, from_ns, exponent) = match (below.map(point), above.map(point)) {
            (Some((low, low_ns)), Some((high, high_ns))) => {
                (low, low_ns, exponent(high_ns.max(1.0) / low_ns.max(1.0), growth(low, high)))
            }
            (Some((low, low_ns)), None) => (low, low_ns, self.exponent_of_events(low)?),
            (None, Some((high, high_ns))) => (high, high_ns, 1.0),
            (None, None) => return None,
        };
        Some(from_ns * libm::pow(growth(from, piece), exponent))
    }

    /// The power of the agent count with which the events have grown up to `piece`. It is measured from half as many
    /// agents if possible, because nearer counts would magnify noise.
    fn exponent_of_events(&self, piece: Piece) -> Option<f64> {
        let end_of = |agent_count: u32| {
            let key = |other: &Piece| (other.topology, other.agent_count);
            self.with_events.partition_point(|(other, _)| key(other) <= (piece.topology, agent_count))
        };
        let first = self.with_events.partition_point(|(other, _)| other.topology < piece.topology);
        let (larger, of_larger) = self.with_events[first..end_of(piece.agent_count)].last()?;
        let (smaller, of_smaller) =
            self.with_events[end_of(larger.agent_count / 2).saturating_sub(1).max(first)];
        let event_growth = of_larger.mean_event_count() / of_smaller.mean_event_count();
        (smaller.agent_count < larger.agent_count).then(|| exponent(event_growth, growth(smaller, *larger)))
    }
}

/// The factor by which the agent count grows from one run to another.
fn growth(from: Piece, to: Piece) -> f64 {
    f64::from(to.agent_count) / f64::from(from.agent_count)
}

/// The power of the growth of the agent count that gives the growth of a cost.
fn exponent(cost_growth: f64, agent_growth: f64) -> f64 {
    (libm::log(cost_growth) / libm::log(agent_growth)).clamp(0.0, EXPONENT_MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    const S: u64 = 1_000_000_000;

    fn piece(topology: usize, agent_count: u32) -> Piece {
        Piece { topology, agent_count, is_pilot: false }
    }

    fn left_s(left: &TimeLeft, now_s: u64) -> Option<u64> {
        left.forecast(now_s * S).left_ns.map(|left_ns| (left_ns + S / 2) / S)
    }

    #[test]
    fn the_bar_counts_work_and_not_runs() {
        let mut left = TimeLeft::new(1);
        left.plan(&[piece(0, 10), piece(0, 90), piece(0, 900)]);
        assert_eq!(left.forecast(0), Forecast { done_ratio: 0.0, left_ns: None });
        left.note_done(piece(0, 10), S, 1_000);
        left.note_done(piece(0, 90), 9 * S, 9_000);
        assert!((left.forecast(10 * S).done_ratio - 0.1).abs() < 1e-6);
        assert_eq!(left_s(&left, 10), Some(90));
    }

    #[test]
    fn a_topology_whose_events_grow_with_the_pairs_is_extrapolated_so() {
        let mut left = TimeLeft::new(1);
        left.plan(&[piece(0, 10), piece(0, 100), piece(0, 1000)]);
        left.note_done(piece(0, 10), S, 100);
        left.note_done(piece(0, 100), 4 * S, 10_000);
        assert_eq!(left_s(&left, 5), Some(400));
    }

    #[test]
    fn a_fixed_amount_of_work_takes_no_longer_with_more_agents() {
        let mut left = TimeLeft::new(1);
        left.plan(&[piece(0, 5), piece(0, 20), piece(0, 2000)]);
        left.note_done(piece(0, 20), 3 * S, 1_000);
        assert_eq!(left_s(&left, 3), None);
        left.note_done(piece(0, 5), 3 * S, 1_000);
        assert_eq!(left_s(&left, 6), Some(3));
    }

    #[test]
    fn units_without_agents_are_counted_alike() {
        let mut left = TimeLeft::new(1);
        left.plan(&[piece(0, 0); 4]);
        left.note_done(piece(0, 0), S, 0);
        assert_eq!(left.forecast(S), Forecast { done_ratio: 0.25, left_ns: Some(3 * S) });
    }

    #[test]
    fn the_time_of_one_topology_says_nothing_about_another() {
        let mut left = TimeLeft::new(1);
        left.plan(&[piece(0, 1000), piece(1, 1000), piece(1, 1000)]);
        left.note_done(piece(0, 1000), 9 * S, 1_000);
        assert_eq!(left_s(&left, 9), None);
        left.note_done(piece(1, 1000), 360 * S, 40_000);
        assert_eq!(left_s(&left, 369), Some(360));
    }

    #[test]
    fn work_is_split_across_threads_and_counts_runs_in_progress() {
        let mut left = TimeLeft::new(2);
        left.plan(&[piece(0, 10); 5]);
        left.note_done(piece(0, 10), 10 * S, 1_000);
        left.note_started(piece(0, 10), 10 * S);
        left.note_started(piece(0, 10), 10 * S);
        assert_eq!(left_s(&left, 12), Some(18));
        for _ in 0..4 {
            left.note_done(piece(0, 10), 10 * S, 1_000);
        }
        assert_eq!(left.forecast(30 * S), Forecast { done_ratio: 1.0, left_ns: Some(0) });
    }

    #[test]
    fn a_late_run_raises_the_time_of_the_runs_like_it() {
        let mut left = TimeLeft::new(1);
        left.plan(&[piece(0, 100); 3]);
        left.note_done(piece(0, 100), 10 * S, 1_000);
        left.note_started(piece(0, 100), 0);
        assert_eq!(left_s(&left, 0), Some(20));
        assert_eq!(left_s(&left, 60), Some(50 + 110));
    }
}
