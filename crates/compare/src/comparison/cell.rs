//! Compares the paired runs of one cell, whether they were stored or have just run.

use ceiling_core::metrics::{MetricKey, RunStatus};

use super::ComparisonVerdict;
use super::change::{Change, OneSided, Standing};
use super::gate::Gate;
use super::harm::{Decision, PAIR_COUNT_MIN};
use crate::recorded::{CellKey, KIND_METRICS};

/// The comparison of one cell with its baseline.
#[derive(Clone, Debug)]
pub struct CellComparison {
    /// The cell.
    pub key: CellKey,
    /// How many runs were paired.
    pub replicate_count: usize,
    /// The number of runs, on either side, that have no counterpart.
    pub unpaired_count: usize,
    /// The worst status among the paired runs, in the baseline and in the new results.
    pub statuses: [RunStatus; 2],
    /// Whether every field that both sides have is the same.
    pub is_identical: bool,
    /// The changes of the metrics that have values on both sides, except metrics that lost values.
    pub changes: Vec<Change>,
    /// The metrics that have values in more runs on one side than on the other.
    pub one_sided: Vec<OneSided>,
    /// The change of the reuse, which is not judged, but explains other changes.
    pub reuse: Option<Change>,
}

/// The runs of a cell on both sides. Side 0 is the baseline.
pub(crate) struct PairedRuns<'a> {
    pub(crate) count: usize,
    pub(crate) statuses: [RunStatus; 2],
    pub(crate) is_identical: bool,
    /// The value of a metric, by the index of the pair and of the side.
    pub(crate) value: &'a dyn Fn(usize, usize, MetricKey) -> Option<f64>,
    /// The kinds of work that both sides have measured.
    pub(crate) kinds: &'a [String],
    /// Like `value`, for the kind with this name.
    pub(crate) value_of_kind: &'a dyn Fn(usize, usize, MetricKey, &str) -> Option<f64>,
}

impl PairedRuns<'_> {
    /// Computes the changes of `metrics`, without assessing them.
    pub(crate) fn compared(&self, key: CellKey, metrics: &[MetricKey]) -> CellComparison {
        let mut cell = CellComparison {
            key,
            replicate_count: self.count,
            unpaired_count: 0,
            statuses: self.statuses,
            is_identical: self.is_identical,
            changes: Vec::new(),
            one_sided: Vec::new(),
            reuse: self.values(MetricKey::Reuse).and_then(|sides| change(MetricKey::Reuse, &sides)),
        };
        for (metric, sides) in metrics.iter().filter_map(|metric| Some((*metric, self.values(*metric)?))) {
            let one_sided = OneSided::of(metric, &sides[0], &sides[1]);
            if one_sided.is_none_or(|one| one.standing() != Standing::Regressed) {
                cell.changes.extend(change(metric, &sides));
            }
            cell.one_sided.extend(one_sided);
        }
        for kind in self.kinds {
            let own = metrics.iter().filter(|metric| KIND_METRICS.contains(metric));
            cell.changes.extend(own.filter_map(|metric| self.change_of_kind(*metric, kind)));
        }
        cell
    }

    /// A run may have no work of a rare kind. If it has some, a loss that cannot occur is zero.
    fn change_of_kind(&self, metric: MetricKey, kind: &str) -> Option<Change> {
        let value = |pair, side, metric| (self.value_of_kind)(pair, side, metric, kind);
        let or_zero = |pair, side| {
            let has_work = KIND_METRICS.into_iter().any(|own| value(pair, side, own).is_some());
            value(pair, side, metric).or((has_work && metric.is_loss()).then_some(0.0))
        };
        (0..self.count).find(|pair| (0..2).any(|side| value(*pair, side, metric).is_some()))?;
        let sides = [0, 1].map(|side| (0..self.count).map(|pair| or_zero(pair, side)).collect());
        Some(Change { kind: Some(kind.to_owned()), ..change(metric, &sides)? })
    }

    /// The values of `metric` in the runs of each side, or `None` if no run has any. What cannot occur in a run is zero there.
    fn values(&self, metric: MetricKey) -> Option<[Vec<Option<f64>>; 2]> {
        let value = self.value;
        let is_written = (0..self.count).any(|pair| (0..2).any(|side| value(pair, side, metric).is_some()));
        let of_side = |side| {
            (0..self.count).map(|pair| metric.value_or_implied(|own| value(pair, side, own))).collect()
        };
        is_written.then(|| [0, 1].map(of_side))
    }
}

/// Computes the change of a metric over the pairs in which both runs have a value.
fn change(metric: MetricKey, [base, new]: &[Vec<Option<f64>>; 2]) -> Option<Change> {
    let both = base.iter().zip(new).filter_map(|(base, new)| Some(((*base)?, (*new)?)));
    let (base, new): (Vec<f64>, Vec<f64>) = both.unzip();
    Change::of(metric, &base, &new)
}

impl CellComparison {
    /// Returns the verdict for this cell.
    pub fn verdict(&self) -> ComparisonVerdict {
        let is_worse = |change: &Change| change.standing >= Standing::Unproven;
        let is_same = |change: &Change| change.standing == Standing::Identical;
        if self.has_worse_status() || self.changes.iter().any(is_worse) || self.gone().next().is_some() {
            ComparisonVerdict::Regressed
        } else if self.is_identical && self.one_sided.is_empty() && self.changes.iter().all(is_same) {
            ComparisonVerdict::Identical
        } else {
            ComparisonVerdict::Within
        }
    }

    /// Applies the sequential rule to its changes, which are some of `check_count`.
    pub fn decision(&self, gate: &Gate, check_count: usize) -> Decision {
        let all = self.explaining_changes();
        let of_changes = self.changes.iter().map(|change| change.decision(&all, check_count, gate));
        let has_enough = self.replicate_count >= PAIR_COUNT_MIN;
        // Another run that exceeds its budget would take long, and show the same.
        let of_runs = match self.has_worse_status() || self.gone().next().is_some() {
            true if has_enough || self.statuses[1] == RunStatus::Unstable => Decision::Fails,
            false if has_enough || self.statuses[0] == RunStatus::Unstable => Decision::Passes,
            _ => Decision::Undecided,
        };
        of_changes.fold(of_runs, Decision::max)
    }

    /// The changes by which the gate may excuse one of them.
    pub(super) fn explaining_changes(&self) -> Vec<Change> {
        self.changes.iter().chain(&self.reuse).cloned().collect()
    }

    /// Whether its runs have a worse status than in the baseline. Being censored does not count, since that may depend
    /// on a single task.
    pub fn has_worse_status(&self) -> bool {
        self.statuses[1] > self.statuses[0].max(RunStatus::Censored)
    }

    /// Returns the metrics that have fewer values in the new results than in the baseline.
    pub fn gone(&self) -> impl Iterator<Item = &OneSided> {
        self.one_sided.iter().filter(|one| one.standing() == Standing::Regressed)
    }
}
