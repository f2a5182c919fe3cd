//! Detects regressions against a baseline, using pairs of runs with common random numbers.
//!
//! A run is a pure function of its scenario, so the same scenario and program give identical results. The change of a
//! metric is the mean difference between paired runs. `harm` has the rule that says whether more pairs are needed.
//!
//! When no more will come, a likely harm is a regression if a paired t-test shows the change, at a family-wise error rate
//! of 5 % over all cells and metrics (Holm, 1979). Otherwise it is undecided, and fails only if it matters in absolute terms.

mod cell;
mod change;
mod gate;
mod harm;
mod holm;
mod paired;
mod releases;
#[cfg(test)]
mod tests;

pub use cell::CellComparison;
pub(crate) use cell::PairedRuns;
pub use change::{Change, OneSided, Standing};
pub use gate::Gate;
pub use harm::{Decision, Harm, PAIR_COUNT_FIRST, PAIR_COUNT_MAX};
pub use paired::{Incomparable, Missing, PairedStudy};
pub use releases::UnknownMetric;

use ceiling_core::metrics::MetricKey;

use super::recorded::RecordedStudy;

/// The verdict of a comparison, from the least to the most serious.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ComparisonVerdict {
    /// All metric values are exactly equal.
    Identical,
    /// Something changed, but nothing got worse by more than the gate allows.
    Within,
    /// The new results lack cells of the baseline, or a requested metric has no values to compare.
    Incomplete,
    /// There is nothing to compare with.
    NoBaseline,
    /// Something got worse by more than the gate allows.
    Regressed,
}

/// A study and the baseline of the same name.
#[derive(Clone, Debug)]
pub struct StudyComparison {
    /// The name that the study and its baseline have in common.
    pub name: String,
    /// Their comparison, or why they cannot be compared.
    pub outcome: Result<PairedStudy, Incomparable>,
}

/// The comparison of a set of studies with their baselines.
#[derive(Clone, Debug)]
pub struct Comparison {
    /// The gate that was applied.
    pub gate: Gate,
    /// The studies, sorted by name.
    pub studies: Vec<StudyComparison>,
    /// The number of significance tests: one for each cell and metric that changed.
    pub test_count: usize,
}

/// The name of a study, its baseline and its new results. Either side may be missing.
pub type Pair = (String, Option<RecordedStudy>, Option<RecordedStudy>);

impl StudyComparison {
    /// Pairs the runs of a study with those of its baseline, without assessing the changes.
    pub fn of(name: &str, base: Option<&RecordedStudy>, new: Option<&RecordedStudy>, gate: &Gate) -> Self {
        let outcome = match (base, new) {
            (Some(base), Some(new)) => paired::pair(base, new, gate),
            (None, _) => Err(Incomparable::OnlyNew),
            (Some(base), None) => Err(Incomparable::OnlyBaseline { cell_count: base.cells.len() }),
        };
        StudyComparison { name: name.to_owned(), outcome }
    }
}

impl Comparison {
    /// Compares the new results of every pair with the baseline.
    pub fn of(pairs: &[Pair], gate: Gate) -> Comparison {
        let studies = pairs
            .iter()
            .map(|(name, base, new)| StudyComparison::of(name, base.as_ref(), new.as_ref(), &gate));
        Comparison::of_studies(studies.collect(), gate)
    }

    /// Assesses the changes of `studies`.
    pub fn of_studies(studies: Vec<StudyComparison>, gate: Gate) -> Comparison {
        let mut comparison = Comparison { studies, test_count: 0, gate };
        comparison.judge();
        comparison
    }

    /// Returns the worst verdict of any study, or [`ComparisonVerdict::NoBaseline`] if no cell could be compared.
    ///
    /// Studies without a baseline are skipped. If a study has no new results, all its cells count as missing.
    pub fn verdict(&self) -> ComparisonVerdict {
        let for_study = |study: &StudyComparison| match &study.outcome {
            Ok(paired) => Some(paired.verdict()),
            Err(Incomparable::OnlyNew) => None,
            Err(Incomparable::OnlyBaseline { .. }) => Some(self.gate.verdict_of_missing()),
            Err(_) => Some(ComparisonVerdict::NoBaseline),
        };
        let of_unmeasured = (!self.unmeasured().is_empty()).then(|| self.gate.verdict_of_missing());
        let of_unknown = self.requested_unknown().map(|_| ComparisonVerdict::Incomplete);
        let worst = self.studies.iter().filter_map(for_study).chain(of_unmeasured).chain(of_unknown).max();
        match worst {
            Some(worst) if self.cells().next().is_some() => worst,
            _ => ComparisonVerdict::NoBaseline,
        }
    }

    /// The metrics that the user has asked for, but that neither side has or implies.
    pub fn unmeasured(&self) -> Vec<MetricKey> {
        if self.gate.has_default_metrics() || self.cells().next().is_none() {
            return Vec::new();
        }
        let is_nowhere = |metric: &MetricKey| {
            metric.value_or_implied(|key| (key == MetricKey::Throughput).then_some(1.0)).is_none()
                && self.changes().all(|change| change.metric != *metric)
                && self.cells().flat_map(|cell| &cell.one_sided).all(|one| one.metric != *metric)
                && self.unknown().all(|one| one.metric != *metric)
        };
        self.gate.metrics.iter().copied().filter(is_nowhere).collect()
    }

    /// The first metric that the user has asked for, but that is newer than the release that wrote one side.
    pub fn requested_unknown(&self) -> Option<UnknownMetric> {
        self.unknown().next().filter(|_| !self.gate.has_default_metrics())
    }

    fn unknown(&self) -> impl Iterator<Item = UnknownMetric> {
        self.paired().flat_map(|(_, study)| study.unknown.iter().copied())
    }

    /// How many cells of the baseline the new results lack.
    pub fn lacking_count(&self) -> usize {
        let for_study = |study: &StudyComparison| match &study.outcome {
            Ok(paired) => paired.lacking().count(),
            Err(Incomparable::OnlyBaseline { cell_count }) => *cell_count,
            Err(_) => 0,
        };
        self.studies.iter().map(for_study).sum()
    }

    /// The studies that could be compared, with their names.
    pub fn paired(&self) -> impl Iterator<Item = (&str, &PairedStudy)> {
        self.studies.iter().filter_map(|study| Some((study.name.as_str(), study.outcome.as_ref().ok()?)))
    }

    /// Every cell that could be compared.
    pub fn cells(&self) -> impl Iterator<Item = &CellComparison> {
        self.paired().flat_map(|(_, study)| &study.cells)
    }

    /// Returns the assessed changes of all cells.
    pub fn changes(&self) -> impl Iterator<Item = &Change> {
        self.cells().flat_map(|cell| &cell.changes)
    }

    /// Decides which changes are regressions, over all studies together.
    fn judge(&mut self) {
        let p_values: Vec<f64> = self.changes().filter_map(|change| change.p_value).collect();
        self.test_count = p_values.len();
        let (test_count, mut rejections) = (self.test_count, holm::rejections(&p_values).into_iter());
        let studies = self.studies.iter_mut().filter_map(|study| study.outcome.as_mut().ok());
        for cell in studies.flat_map(|study| &mut study.cells) {
            let all = cell.explaining_changes();
            for change in &mut cell.changes {
                let is_significant = change.p_value.is_some() && rejections.next().unwrap_or(false);
                change.judge(&all, is_significant, test_count, &self.gate);
            }
        }
    }
}
