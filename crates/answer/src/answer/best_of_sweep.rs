//! Finds the best topology by one metric, at each agent count of a sweep that sets `best`.

use ceiling_core::metrics::{Better, MetricKey, RunStatus};
use ceiling_experiment::analysis::Estimate;
use ceiling_experiment::run::CellResult;
use ceiling_scenario::LoadedSweep;

use super::{Grid, Note, Sweep};

/// A topology is worse than the best only if its value differs by this fraction, and by more than the noise.
pub const MARGIN_RATIO: f64 = 0.02;

/// The best topologies at one agent count.
pub struct Ranking {
    /// Those that are not clearly worse than the best, in the order of the scenario.
    pub best: Vec<usize>,
    /// The best mean.
    pub value: f64,
    /// The best mean of the other topologies, if there are any.
    pub next_value: Option<f64>,
}

impl Ranking {
    /// The metric of `sweep.best`.
    pub fn metric_of(loaded: &LoadedSweep) -> Option<MetricKey> {
        MetricKey::from_words(loaded.sweep()?.best.as_ref()?)
    }

    /// Returns `None` if no topology has the metric. The latencies of runs without a steady state are not
    /// ranked, because they depend on the length of the runs.
    pub fn of(grid: Grid<'_>, metric: MetricKey, agent_count: u32) -> Option<Ranking> {
        let sign = if metric.better() == Some(Better::Higher) { -1.0 } else { 1.0 };
        let is_ranked = |cell: &&CellResult| {
            cell.cell.agent_count == agent_count
                && (cell.status() != RunStatus::NoSteadyState || !metric.is_of_latency())
        };
        let with_mean = |cell| Some((cell, CellResult::estimate_of(cell, metric)?.mean));
        let mut all: Vec<(&CellResult, f64)> =
            grid.cells.iter().filter(is_ranked).filter_map(with_mean).collect();
        all.sort_by(|one, other| (sign * one.1).total_cmp(&(sign * other.1)));
        let (first, value) = *all.first()?;
        let is_worse = |(cell, mean): &&(&CellResult, f64)| {
            let difference =
                Estimate::of_common_replicates(&cell.values_of(metric), &first.values_of(metric));
            let noise = difference.and_then(|difference| difference.half_width).unwrap_or(0.0);
            sign * (mean - value) > noise.max(MARGIN_RATIO * value.abs())
        };
        let mut best: Vec<usize> =
            all.iter().filter(|one| !is_worse(one)).map(|(cell, _)| cell.cell.topology).collect();
        best.sort_unstable();
        Some(Ranking { best, value, next_value: all.iter().find(is_worse).map(|(_, mean)| *mean) })
    }
}

impl Sweep<'_> {
    /// Counts the cases in which each topology is the only best one.
    pub(super) fn ranking_note(self) -> Option<Note> {
        let metric = Ranking::metric_of(self.loaded)?;
        let first = self.first();
        let mut rankings = Vec::new();
        self.visit(|_, grid| {
            rankings.extend(
                grid.loaded
                    .scenario
                    .agents
                    .of_cells()
                    .iter()
                    .filter_map(|count| Ranking::of(grid, metric, *count)),
            );
        });
        let wins = first.topologies().into_iter().map(|topology| {
            let count = rankings.iter().filter(|ranking| ranking.best == [topology]).count();
            (first.loaded.scenario.topologies[topology].name.clone(), count)
        });
        let tie_count = rankings.iter().filter(|ranking| ranking.best.len() > 1).count();
        Some(Note::RankingOfSweep { metric, case_count: rankings.len(), wins: wins.collect(), tie_count })
    }
}
