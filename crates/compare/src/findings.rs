//! Judges all pairs of results together, when nothing more will be simulated.

use std::collections::BTreeSet;

use ceiling_core::metrics::MetricKey;

use super::at_load::{AtLoad, ComparedLoad};
use super::ceiling_change::CeilingChange;
use super::common_load::CommonLoad;
use super::pair::ResultPair;
use super::question::Questions;
use super::saved_ceilings::Command;
use super::settling::{Obstacle, Spent};
use crate::{CellComparison, Comparison, ComparisonVerdict, Gate, Standing, StudyComparison};

/// What has changed between two sets of results.
#[derive(Clone, Debug)]
pub struct Findings {
    /// The ceilings and verdicts.
    pub ceilings: Vec<CeilingChange>,
    /// The metrics of the stored and the simulated runs, if there are any.
    pub metrics: Option<Comparison>,
    /// The number of ceilings in a baseline without runs that the new results must have, but lack.
    pub lacking_count: usize,
    /// How the questions of each pair of results relate.
    pub questions: Vec<Questions>,
    /// The versions of the baseline and of the new results, where they differ and no stored runs show it.
    pub versions: BTreeSet<[String; 2]>,
    /// What has been simulated for all pairs of results.
    pub spent: Spent,
    /// Why nothing could be simulated for some of them.
    pub obstacles: Vec<Obstacle>,
    /// Whether a topology may have changed, but has not been compared at a common load.
    pub lacks_load: bool,
    /// The gate that was applied.
    pub gate: Gate,
}

impl Findings {
    /// Judges the metrics of `pairs` and, unless the user has chosen the metrics, their ceilings.
    pub fn of(pairs: &[ResultPair], gate: Gate) -> Findings {
        let studies = pairs.iter().filter_map(|pair| {
            Some(StudyComparison { name: pair.name.clone(), outcome: pair.runs.clone()? })
        });
        let metrics = Some(Comparison::of_studies(studies.collect(), gate.clone()))
            .filter(|all| !all.studies.is_empty());
        let has_ceilings = gate.has_default_metrics()
            && metrics.as_ref().is_none_or(|metrics| metrics.verdict() != ComparisonVerdict::NoBaseline);
        let mut findings = Findings {
            ceilings: Vec::new(),
            metrics: None,
            lacking_count: 0,
            questions: Vec::new(),
            versions: BTreeSet::new(),
            spent: Spent::default(),
            obstacles: Vec::new(),
            lacks_load: false,
            gate,
        };
        for pair in pairs {
            findings.add_simulations(pair);
            findings.add_versions(pair);
            // Equal scenarios without runs have only their ceilings to show that they are identical.
            if has_ceilings || pair.runs.is_none() && pair.has_same_scenario {
                let study = metrics.iter().flat_map(Comparison::paired).find(|(name, _)| *name == pair.name);
                findings.add_ceilings(pair, study.map_or(&[], |(_, study)| &study.cells));
            }
        }
        Findings { metrics, ..findings }
    }

    /// The worst verdict.
    pub fn verdict(&self) -> ComparisonVerdict {
        let of_ceilings = self.ceilings.iter().map(|change| match change.worst_standing() {
            Standing::Identical if self.lacks_load => ComparisonVerdict::Within,
            Standing::Identical => ComparisonVerdict::Identical,
            Standing::Within => ComparisonVerdict::Within,
            Standing::Unproven | Standing::Regressed => ComparisonVerdict::Regressed,
        });
        let worst = of_ceilings.chain(self.metrics.as_ref().map(Comparison::verdict)).max();
        let least = match self.other_question() {
            _ if self.lacking_count > 0 => ComparisonVerdict::Incomplete,
            Some(_) if self.gate.allows_missing => ComparisonVerdict::Within,
            Some(_) => ComparisonVerdict::Incomplete,
            None => ComparisonVerdict::Identical,
        };
        let worst = worst.or(self.other_question().map(|_| least));
        worst.map_or(ComparisonVerdict::NoBaseline, |worst| worst.max(least))
    }

    /// Whether the user has chosen metrics, but there are no runs because nothing could be simulated.
    pub fn lacks_chosen_metrics(&self) -> bool {
        !self.gate.has_default_metrics() && self.metrics.is_none() && !self.obstacles.is_empty()
    }

    /// The first pair of requirements that differ, the baseline's first.
    pub fn other_question(&self) -> Option<&[Vec<String>; 2]> {
        self.questions.iter().find_map(|questions| match questions {
            Questions::Different(requirements) => Some(requirements),
            Questions::Same | Questions::Unrecorded => None,
        })
    }

    /// The metrics, if their verdict is that of the whole.
    pub fn verdict_of_metrics(&self) -> Option<&Comparison> {
        let has_doubt = self.is_open() || self.lacks_load || self.other_question().is_some();
        let hides_doubt = self.verdict() == ComparisonVerdict::Within && has_doubt;
        self.metrics.as_ref().filter(|metrics| metrics.verdict() == self.verdict() && !hides_doubt)
    }

    /// Whether a ceiling leaves room for a regression.
    pub fn is_open(&self) -> bool {
        self.ceilings.iter().any(|change| change.is_open)
    }

    /// The topologies that [fail](Self::fails).
    pub fn regressed(&self) -> impl Iterator<Item = &CeilingChange> {
        self.ceilings.iter().filter(|change| self.fails(change))
    }

    /// Whether a topology fails for a reason that no cell reports.
    pub fn fails(&self, change: &CeilingChange) -> bool {
        let has_cells =
            self.metrics.as_ref().is_some_and(|metrics| metrics.verdict() == ComparisonVerdict::Regressed);
        (if has_cells { change.standing } else { change.worst_standing() }) >= Standing::Unproven
    }

    fn add_simulations(&mut self, pair: &ResultPair) {
        self.spent.pair_count += pair.spent.pair_count;
        self.spent.search_count += pair.spent.search_count;
        self.spent.event_count += pair.spent.event_count;
        self.spent.event_count_max += pair.spent.event_count_max;
        self.obstacles.extend(pair.obstacle.clone().filter(|one| !self.obstacles.contains(one)));
    }

    fn add_versions(&mut self, pair: &ResultPair) {
        if let [Some(base), Some(new)] = pair.ceilings().map(|side| side.version.clone())
            && base != new
            && !pair.has_stored_cells
        {
            self.versions.insert([base, new]);
        }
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
        self.lacks_load |= changes.iter().any(|change| change.load.is_none()) && !pair.has_same_scenario;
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
        // The target of a plan is a question, but the agent counts or the rate of a run describe the system.
        let has_other_loads = !pair.has_stored_cells || results[1].has_agents_as_needed;
        change.judge_other_loads(has_other_loads && results.iter().all(|one| one.command == Command::Run));
        if let Some(counts) = pair.grown_counts {
            change.judge_own_counts(counts);
        }

        if let Some((load, index)) = common.and_then(|load| Some((load, load.cell?))) {
            let own = AtLoad::of_cell(load.stated, &cells[index], &self.gate);
            let mut others = pair.cells_of(base).into_iter().map(|index| &cells[index]);
            let failing = others.find(|cell| cell.verdict() == ComparisonVerdict::Regressed);
            let worse =
                failing.filter(|_| own.standing.max(change.standing) < Standing::Unproven).map(|cell| {
                    AtLoad::of_cell(
                        CommonLoad::of_count(base, cell.key.agent_count as u32, pair.agents_as_needed())
                            .stated,
                        cell,
                        &self.gate,
                    )
                });
            change.load = Some(ComparedLoad::Stated(load.stated));
            change.at_load = worse.or(Some(own));
        } else if results[0].seed == results[1].seed
            && let Some((load, changes)) =
                new.work.changes_since(&base.work, &self.gate, results[1].is_measured)
        {
            let load = ComparedLoad::Saved(load);
            let at_load = AtLoad::of_changes(load, &changes, &self.gate);
            change.is_open |= at_load.is_open;
            change.load = Some(load);
            change.at_load = Some(at_load);
        } else if let Some([before_s, after_s]) = change.latencies_of_slower_tasks(self.gate.increase_max) {
            let latency = self.gate.judged(MetricKey::TaskLatencyMean, [&[before_s], &[after_s]], false);
            change.at_load = Some(AtLoad::of_changes(ComparedLoad::Ceiling, latency.as_slice(), &self.gate));
        }
        if change.growth_factor.is_some() {
            change.base = base.clone();
            change.standing = change.standing.max(Standing::Within);
        }
        Some(change)
    }
}
