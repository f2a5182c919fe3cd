//! Judges all pairs of results together, when nothing more will be simulated.

use ceiling_core::metrics::MetricKey;
use ceiling_study::analysis::{
    CellComparison, Comparison, ComparisonVerdict, Gate, Standing, StudyComparison,
};

use super::super::at_load::AtLoad;
use super::super::ceiling_change::{CeilingChange, number};
use super::super::common_load::CommonLoad;
use super::super::pair::ResultPair;
use super::super::question::Questions;
use super::super::saved_ceilings::Command;
use super::super::settling::Spent;
use super::ComparisonReport;

impl ComparisonReport {
    /// Judges the metrics of `pairs` and, unless the user has chosen the metrics, their ceilings.
    pub fn of(pairs: &[ResultPair], gate: Gate) -> ComparisonReport {
        let studies = pairs.iter().filter_map(|pair| {
            Some(StudyComparison { name: pair.name.clone(), outcome: pair.runs.clone()? })
        });
        let metrics = Some(Comparison::of_studies(studies.collect(), gate.clone()))
            .filter(|all| !all.studies.is_empty());
        let has_ceilings = gate.has_default_metrics()
            && metrics.as_ref().is_none_or(|metrics| metrics.verdict() != ComparisonVerdict::NoBaseline);
        let mut report = ComparisonReport {
            ceilings: Vec::new(),
            metrics: None,
            lacking_count: 0,
            questions: Vec::new(),
            spent: Spent::default(),
            obstacles: Vec::new(),
            lacks_load: false,
            gate,
            is_accepted: false,
        };
        for pair in pairs {
            report.add_simulations(pair);
            // Equal scenarios without runs have only their ceilings to show that they are identical.
            if has_ceilings || pair.runs.is_none() && pair.has_same_scenario() {
                let study = metrics.iter().flat_map(Comparison::paired).find(|(name, _)| *name == pair.name);
                report.add_ceilings(pair, study.map_or(&[], |(_, study)| &study.cells));
            }
        }
        ComparisonReport { metrics, ..report }
    }

    fn add_simulations(&mut self, pair: &ResultPair) {
        self.spent.pair_count += pair.spent.pair_count;
        self.spent.search_count += pair.spent.search_count;
        self.spent.event_count += pair.spent.event_count;
        self.spent.event_count_max += pair.spent.event_count_max;
        let obstacle = pair.obstacle.as_ref().map(ToString::to_string);
        self.obstacles.extend(obstacle.filter(|one| !self.obstacles.contains(one)));
    }

    /// Compares the ceilings of a pair, unless they answer different questions. `cells` are its assessed cells.
    fn add_ceilings(&mut self, pair: &ResultPair, cells: &[CellComparison]) {
        let results = pair.ceilings();
        let questions = Questions::of(results[0], results[1]);
        let is_different = matches!(questions, Questions::Different(_));
        self.questions.push(questions);
        if is_different {
            return;
        }
        let changes: Vec<CeilingChange> =
            pair.subjects().into_iter().filter_map(|indices| self.change_of(pair, indices, cells)).collect();
        self.lacks_load |= changes.iter().any(|change| change.load.is_none()) && !pair.has_same_scenario();
        if !self.gate.allows_missing && !pair.has_stored_cells {
            self.lacking_count += results[0].all.len() - changes.len();
        }
        self.ceilings.extend(changes);
    }

    fn change_of(
        &self,
        pair: &ResultPair,
        indices: [usize; 2],
        cells: &[CellComparison],
    ) -> Option<CeilingChange> {
        let results = pair.ceilings();
        let [base, new] = [0, 1].map(|side| &results[side].all[indices[side]]);
        let mut change = CeilingChange::of(results, [base, new], &self.gate)?;
        let common = pair.loads.get(&indices[0]);
        change.judge_loads(common);
        // The target of a plan is a question, but the agent counts of a run describe the system.
        change.judge_other_loads(
            !pair.has_stored_cells && results.iter().all(|one| one.command == Command::Run),
        );

        if let Some((load, index)) = common.and_then(|load| Some((load, load.cell?))) {
            let own = AtLoad::of_cell(&load.label, &cells[index], &self.gate);
            let mut others = pair.cells_of(base).into_iter().map(|index| &cells[index]);
            let failing = others.find(|cell| cell.verdict() == ComparisonVerdict::Regressed);
            let worse =
                failing.filter(|_| own.standing.max(change.standing) < Standing::Unproven).map(|cell| {
                    AtLoad::of_cell(
                        &CommonLoad::of_count(base, cell.key.agent_count as u32).label,
                        cell,
                        &self.gate,
                    )
                });
            change.load = Some(load.label.clone());
            change.at_load = worse.or(Some(own));
        } else if results[0].seed == results[1].seed
            && let Some((load, changes)) =
                new.work.changes_since(&base.work, &self.gate, results[1].is_measured)
        {
            let label = format!("{} {}", number(load), new.unit);
            let at_load = AtLoad::of_changes(&label, &changes, &self.gate);
            change.is_open |= at_load.is_open;
            change.load = Some(label);
            change.at_load = Some(at_load);
        } else if let Some([before_s, after_s]) = change.latencies_of_slower_tasks(self.gate.increase_max) {
            let latency = self.gate.judged(MetricKey::TaskLatencyMean, [&[before_s], &[after_s]], false);
            change.at_load = Some(AtLoad::of_changes("the ceiling", latency.as_slice(), &self.gate));
        }
        Some(change)
    }
}
