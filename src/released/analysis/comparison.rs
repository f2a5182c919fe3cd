//! The released types of comparisons with a baseline.

use ceiling_core::metrics::{Metric, MetricKey, RunStatus};
use ceiling_study::analysis as current;
use ceiling_study::analysis::{CellKey, ComparisonVerdict, Estimate, Incomparable, Missing, Pair, Standing};

use crate::released::Released;

released_struct! {
    #[derive(Clone, Debug, Default, PartialEq)]
    Gate = current::Gate { increase_max: f64, allows_missing: bool; metrics: Vec<Metric>, deltas_min: Vec<(Metric, f64)> }
}

impl Gate {
    pub const HEADLINE: [Metric; 10] = {
        let (mut metrics, mut index) = ([Metric::Throughput; 10], 0);
        while index < metrics.len() {
            metrics[index] = Metric::ALL[current::Gate::HEADLINE[index] as usize];
            index += 1;
        }
        metrics
    };

    pub fn usual_metrics() -> Vec<Metric> {
        current::Gate::usual_metrics().into_iter().filter_map(MetricKey::released).collect()
    }

    pub fn delta_min(&self, metric: Metric) -> f64 {
        self.to_current().delta_min(metric.into())
    }
}

released_struct! {
    #[derive(Clone, Debug)]
    Change = current::Change {
        base: f64, new: f64, difference: Estimate, p_value: Option<f64>, standing: Standing,
        replicates_needed: Option<u64>; metric: Metric
    }
    fn ratio() -> f64;
    fn worsening() -> Option<f64>;
}

released_struct! {
    #[derive(Clone, Copy, Debug, PartialEq)]
    OneSided = current::OneSided { figure_counts: [usize; 2], means: [Option<f64>; 2]; metric: Metric }
    fn standing() -> Standing;
}

released_struct! {
    #[derive(Clone, Debug)]
    CellComparison = current::CellComparison {
        key: CellKey, replicate_count: usize, unpaired_count: usize, statuses: [RunStatus; 2], is_identical: bool;
        changes: Vec<Change>, one_sided: Vec<OneSided>; reuse
    }
    fn verdict() -> ComparisonVerdict;
    fn has_worse_status() -> bool;
}

impl CellComparison {
    pub fn gone(&self) -> impl Iterator<Item = &OneSided> {
        self.one_sided.iter().filter(|one| one.standing() == Standing::Regressed)
    }
}

released_struct! {
    #[derive(Clone, Debug)]
    PairedStudy = current::PairedStudy {
        scenario: String, seed: u64, versions: [String; 2], axes: Vec<String>, missing: Vec<Missing>,
        verdict_of_missing: ComparisonVerdict; cells: Vec<CellComparison>; unknown, has_agents_as_needed
    }
    fn verdict() -> ComparisonVerdict;
}

impl PairedStudy {
    pub fn lacking(&self) -> impl Iterator<Item = &Missing> {
        self.missing.iter().filter(|missing| missing.is_in_baseline)
    }
}

released_struct! {
    #[derive(Clone, Debug)]
    StudyComparison = current::StudyComparison { name: String; outcome: Result<PairedStudy, Incomparable> }
}

released_struct! {
    #[derive(Clone, Debug)]
    Comparison = current::Comparison { test_count: usize; gate: Gate, studies: Vec<StudyComparison> }
    fn verdict() -> ComparisonVerdict;
    fn lacking_count() -> usize;
}

impl Comparison {
    #[expect(clippy::needless_pass_by_value, reason = "the signature is released")]
    pub fn of(pairs: &[Pair], gate: Gate) -> Comparison {
        Comparison::from_current(&current::Comparison::of(pairs, gate.to_current()))
    }

    pub fn paired(&self) -> impl Iterator<Item = (&str, &PairedStudy)> {
        self.studies.iter().filter_map(|study| Some((study.name.as_str(), study.outcome.as_ref().ok()?)))
    }

    pub fn cells(&self) -> impl Iterator<Item = &CellComparison> {
        self.paired().flat_map(|(_, study)| &study.cells)
    }

    pub fn changes(&self) -> impl Iterator<Item = &Change> {
        self.cells().flat_map(|cell| &cell.changes)
    }
}
