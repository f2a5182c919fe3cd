//! Pairs the cells and runs of a study with those of its baseline.

use std::collections::BTreeMap;

use ceiling_core::metrics::MetricKey;

use super::ComparisonVerdict;
use super::cell::{CellComparison, PairedRuns};
use super::gate::Gate;
use super::releases::UnknownMetric;
use crate::recorded::{CellKey, RecordedCell, RecordedRun, RecordedStudy, column_of_kind};

/// Two studies that could be compared.
#[derive(Clone, Debug)]
pub struct PairedStudy {
    /// The name of their scenario.
    pub scenario: String,
    /// The seed that both studies used.
    pub seed: u64,
    /// The program versions of the baseline and of the new results.
    pub versions: [String; 2],
    /// The swept keys.
    pub axes: Vec<String>,
    /// The cells that both have, in the baseline's order.
    pub cells: Vec<CellComparison>,
    /// Cells that only one of the two has.
    pub missing: Vec<Missing>,
    /// The verdict to give if the new results lack a cell of the baseline.
    pub verdict_of_missing: ComparisonVerdict,
    /// The metrics that one side's release did not have. Of the default ones, only those that the other side has.
    pub unknown: Vec<UnknownMetric>,
    /// The kinds of work that only the new results have measured by themselves.
    pub new_kinds: Vec<String>,
    /// Whether a side omits `agents`, so that the count 1 in the key of a cell is no count.
    pub has_agents_as_needed: bool,
}

/// A cell that only one of the two studies has.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Missing {
    /// The cell.
    pub key: CellKey,
    /// `true` if only the baseline has the cell, and `false` if only the new results have it.
    pub is_in_baseline: bool,
}

/// Why two studies cannot be compared.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Incomparable {
    /// The baseline has no study with this name.
    #[error("the baseline has no results for this study")]
    OnlyNew,
    /// The new results have no study with this name.
    #[error("only the baseline has results for this study")]
    OnlyBaseline {
        /// The number of cells in the baseline.
        cell_count: usize,
    },
    /// The studies ran different scenarios.
    #[error("the baseline is for scenario `{base}`, but the new results are for `{new}`")]
    OtherScenario {
        /// The scenario name of the baseline.
        base: String,
        /// The scenario name of the new results.
        new: String,
    },
    /// Their seeds differ.
    #[error("the baseline has seed {base}, but the new results have seed {new}")]
    OtherSeed {
        /// Seed of the baseline.
        base: u64,
        /// Seed of the new results.
        new: u64,
    },
    /// They sweep different keys.
    #[error("the baseline varies {}, but the new results vary {}", describe_axes(base), describe_axes(new))]
    OtherAxes {
        /// The keys that the baseline sweeps.
        base: Vec<String>,
        /// The keys that the new results sweep.
        new: Vec<String>,
    },
    /// The studies have no cell with a replicate number in common.
    #[error("the baseline and the new results have no run with the same topology, agent count and replicate")]
    NoCommonRuns,
}

fn describe_axes(axes: &[String]) -> String {
    if axes.is_empty() { "only the number of agents".to_owned() } else { axes.join(", ") }
}

impl Incomparable {
    /// Returns advice on how to make the studies comparable.
    pub fn help(&self) -> &'static str {
        match self {
            Incomparable::OnlyNew => "save these results as the study's baseline",
            Incomparable::OnlyBaseline { .. } => "run the study again, or remove it from the baseline",
            Incomparable::OtherScenario { .. } => {
                "compare two results of the same scenario, or give both files the same `name`"
            }
            Incomparable::OtherSeed { .. } => {
                "runs can only be paired if they use the same random numbers; rerun one side with the \
                     `--seed` of the other"
            }
            Incomparable::OtherAxes { .. } => {
                "rerun the baseline with the same swept keys as the new results"
            }
            Incomparable::NoCommonRuns => {
                "run the same `--topology`, `--agents` and `--replicates` on both sides, or make a new baseline"
            }
        }
    }
}

/// Pairs new results with their baseline. Changes are not assessed yet.
pub(super) fn pair(
    base: &RecordedStudy,
    new: &RecordedStudy,
    gate: &Gate,
) -> Result<PairedStudy, Incomparable> {
    if base.scenario != new.scenario {
        let (base, new) = (base.scenario.clone(), new.scenario.clone());
        return Err(Incomparable::OtherScenario { base, new });
    }
    if base.seed != new.seed {
        return Err(Incomparable::OtherSeed { base: base.seed, new: new.seed });
    }
    if base.axes() != new.axes() {
        return Err(Incomparable::OtherAxes { base: base.axes().to_vec(), new: new.axes().to_vec() });
    }
    let by_key = |study: &RecordedStudy| -> BTreeMap<CellKey, usize> {
        let cells = study.cells.iter().enumerate();
        cells.map(|(index, cell)| (cell.key.clone(), index)).collect()
    };
    let (in_base, in_new) = (by_key(base), by_key(new));
    let columns = Columns::of(base, new, gate);
    let unknown = gate.metrics.iter().filter_map(|metric| UnknownMetric::of(*metric, base, new));
    let is_missed =
        |one: &UnknownMetric| !gate.has_default_metrics() || base.has(one.metric) || new.has(one.metric);
    let mut paired = PairedStudy {
        scenario: new.scenario.clone(),
        seed: new.seed,
        versions: [base.version.clone(), new.version.clone()],
        axes: new.axes().to_vec(),
        cells: Vec::new(),
        missing: Vec::new(),
        verdict_of_missing: gate.verdict_of_missing(),
        unknown: unknown.filter(is_missed).collect(),
        new_kinds: new.kinds().into_iter().filter(|kind| !columns.kinds.contains(kind)).collect(),
        has_agents_as_needed: false,
    };
    for cell in &base.cells {
        let other = in_new.get(&cell.key).map(|index| &new.cells[*index]);
        match other.and_then(|other| columns.cell(cell, other)) {
            Some(comparison) => paired.cells.push(comparison),
            None => paired.missing.push(Missing { key: cell.key.clone(), is_in_baseline: true }),
        }
    }
    let only_new = new.cells.iter().filter(|cell| !in_base.contains_key(&cell.key));
    paired.missing.extend(only_new.map(|cell| Missing { key: cell.key.clone(), is_in_baseline: false }));
    if paired.cells.is_empty() { Err(Incomparable::NoCommonRuns) } else { Ok(paired) }
}

/// The indices of columns on both sides.
struct Columns<'a> {
    /// The indices of each column that both sides have.
    common: Vec<[usize; 2]>,
    /// The metrics of the gate that both sides could measure.
    metrics: Vec<MetricKey>,
    /// For each side, the index of each metric that it has.
    indices: [BTreeMap<MetricKey, usize>; 2],
    /// The kinds of work that both sides have columns for.
    kinds: Vec<String>,
    studies: [&'a RecordedStudy; 2],
}

impl<'a> Columns<'a> {
    fn of(base: &'a RecordedStudy, new: &'a RecordedStudy, gate: &Gate) -> Columns<'a> {
        let names = base.columns.iter().enumerate();
        // Agents that come as needed had the count 1 up to 0.6.0.
        let names = names.filter(|(_, name)| *name != "agents");
        let common = names.filter_map(|(index, name)| Some([index, new.column(name)?]));
        let indices = [base, new].map(|study| {
            study
                .columns
                .iter()
                .enumerate()
                .filter_map(|(index, name)| Some((MetricKey::named(name)?, index)))
                .collect()
        });
        let known = gate.metrics.iter().filter(|metric| UnknownMetric::of(**metric, base, new).is_none());
        let mut kinds = base.kinds();
        let of_new = new.kinds();
        kinds.retain(|kind| of_new.contains(kind));
        Columns {
            common: common.collect(),
            metrics: known.copied().collect(),
            indices,
            kinds,
            studies: [base, new],
        }
    }

    /// Compares the two sides of a cell. Returns `None` if they have no replicate in common.
    fn cell(&self, base: &RecordedCell, new: &RecordedCell) -> Option<CellComparison> {
        let partner = |run: &RecordedRun| new.runs.iter().find(|other| other.replicate == run.replicate);
        let pairs = base.runs.iter().filter_map(|run| Some([run, partner(run)?]));
        let pairs: Vec<[&RecordedRun; 2]> = pairs.collect();
        let worst = |side: usize| pairs.iter().map(|pair| pair[side].status).max();
        let runs = PairedRuns {
            count: pairs.len(),
            statuses: [worst(0)?, worst(1)?],
            is_identical: pairs.iter().all(|pair| self.is_same(pair)),
            value: &|pair, side, metric| pairs[pair][side].figure(*self.indices[side].get(&metric)?),
            kinds: &self.kinds,
            value_of_kind: &|pair, side, metric, kind| {
                pairs[pair][side].figure(self.studies[side].column(&column_of_kind(metric, kind))?)
            },
        };
        let unpaired_count = base.runs.len() + new.runs.len() - 2 * pairs.len();
        Some(CellComparison { unpaired_count, ..runs.compared(base.key.clone(), &self.metrics) })
    }

    fn is_same(&self, pair: &[&RecordedRun; 2]) -> bool {
        let [base, new] = pair;
        self.common.iter().all(|[left, right]| base.fields.get(*left) == new.fields.get(*right))
    }
}

impl PairedStudy {
    /// Two results of one `version` that have no stored cell in common.
    pub fn without_cells(scenario: &str, seed: u64, version: &str, gate: &Gate) -> PairedStudy {
        PairedStudy {
            scenario: scenario.to_owned(),
            seed,
            versions: [version.to_owned(), version.to_owned()],
            axes: Vec::new(),
            cells: Vec::new(),
            missing: Vec::new(),
            verdict_of_missing: gate.verdict_of_missing(),
            unknown: Vec::new(),
            new_kinds: Vec::new(),
            has_agents_as_needed: false,
        }
    }

    /// The agents of a cell, unless they come as needed.
    pub fn agent_count_of(&self, key: &CellKey) -> Option<u64> {
        Some(key.agent_count).filter(|count| *count > 1 || !self.has_agents_as_needed)
    }

    /// Returns the worst verdict over the compared and the missing cells.
    pub fn verdict(&self) -> ComparisonVerdict {
        let missing = self.lacking().map(|_| self.verdict_of_missing);
        let worst = self.cells.iter().map(CellComparison::verdict).chain(missing).max();
        worst.unwrap_or(ComparisonVerdict::NoBaseline)
    }

    /// The cells of the baseline that the new results lack.
    pub fn lacking(&self) -> impl Iterator<Item = &Missing> {
        self.missing.iter().filter(|missing| missing.is_in_baseline)
    }
}
