//! Turns the changes of a comparison into table rows, worst first.

use std::cmp::Ordering;

use ceiling_compare::{
    CellComparison, Change, Comparison, ComparisonVerdict, OneSided, PairedStudy, Standing,
};
use ceiling_core::metrics::MetricKey;
use ceiling_numbers::{fixed, price};
use ceiling_wording::notation::Notation;

use super::sentences::{LIKELY, cell_label};

/// A change in a cell.
pub(super) struct Row<'a> {
    /// The study's name.
    pub(super) study: &'a str,
    pub(super) paired: &'a PairedStudy,
    pub(super) cell: &'a CellComparison,
    changed: Changed<'a>,
}

/// The value that changed.
#[derive(Clone, Copy)]
enum Changed<'a> {
    /// The status of the runs.
    Status,
    /// A metric.
    Metric(&'a Change),
    /// The number of runs in which a metric has a value.
    ValueCount(&'a OneSided),
}

/// All changes, the worst first.
pub(super) fn rows(comparison: &Comparison) -> Vec<Row<'_>> {
    let studies = comparison.paired();
    let cells = studies.flat_map(|(name, paired)| paired.cells.iter().map(move |cell| (name, paired, cell)));
    let mut rows: Vec<Row<'_>> = cells.flat_map(|(name, paired, cell)| rows_of(name, paired, cell)).collect();
    rows.sort_by(Row::by_severity);
    rows
}

/// Describes each regression of a cell in one line, worst first.
pub(super) fn regressions(study: &str, paired: &PairedStudy, cell: &CellComparison) -> Vec<String> {
    let rows = rows_of(study, paired, cell);
    let mut worse: Vec<Row<'_>> =
        rows.into_iter().filter(|row| row.standing() >= Standing::Unproven).collect();
    worse.sort_by(Row::by_severity);
    worse.iter().map(Row::sentence).collect()
}

fn rows_of<'a>(study: &'a str, paired: &'a PairedStudy, cell: &'a CellComparison) -> Vec<Row<'a>> {
    let status = (cell.statuses[0] != cell.statuses[1]).then_some(Changed::Status);
    let changes = cell.changes.iter().filter(|change| change.standing != Standing::Identical);
    let one_sided = cell.one_sided.iter().map(Changed::ValueCount);
    let all = status.into_iter().chain(one_sided).chain(changes.map(Changed::Metric));
    all.map(|changed| Row { study, paired, cell, changed }).collect()
}

impl Row<'_> {
    /// Sorts the worst change first.
    fn by_severity(&self, other: &Row<'_>) -> Ordering {
        let worsening = |row: &Row<'_>| match row.changed {
            Changed::Metric(change) => change.worsening().unwrap_or(f64::NEG_INFINITY),
            Changed::Status | Changed::ValueCount(_) => f64::INFINITY,
        };
        let is_open = |row: &Row<'_>| matches!(row.changed, Changed::Metric(change) if change.standing == Standing::Within && change.is_open());
        let alarm = other.standing().cmp(&self.standing()).then(is_open(other).cmp(&is_open(self)));
        alarm.then_with(|| worsening(other).total_cmp(&worsening(self)))
    }

    /// Classifies the change as identical, within the threshold, undecided or a regression.
    pub(super) fn standing(&self) -> Standing {
        match self.changed {
            Changed::Metric(change) => change.standing,
            Changed::ValueCount(one_sided) => one_sided.standing(),
            Changed::Status if self.cell.has_worse_status() => Standing::Regressed,
            Changed::Status => Standing::Within,
        }
    }

    pub(super) fn cell_label(&self) -> String {
        cell_label(&self.cell.key, self.paired)
    }

    /// The label of the metric, or `status`.
    pub(super) fn metric_label(&self) -> String {
        match self.changed {
            Changed::Metric(change) => change.subject(),
            Changed::ValueCount(one_sided) => one_sided.metric.spoken(),
            Changed::Status => "status".to_owned(),
        }
    }

    /// The baseline value and the new value.
    pub(super) fn values(&self) -> [String; 2] {
        match self.changed {
            Changed::Metric(change) => {
                [change.base, change.new].map(|value| number(change.metric, value, DIGITS))
            }
            Changed::ValueCount(one_sided) => [0, 1].map(|side| mean_or_count(one_sided, side, self.cell)),
            Changed::Status => self.cell.statuses.map(|status| status.name().replace('_', " ")),
        }
    }

    /// The relative change with its half-width. Empty unless the value of a metric changed.
    pub(super) fn relative_change(&self) -> String {
        match self.changed {
            Changed::Metric(change) => relative_change(change),
            Changed::ValueCount(_) | Changed::Status => String::new(),
        }
    }

    /// The text of the verdict column.
    pub(super) fn judgement(&self) -> String {
        match (self.standing(), self.changed) {
            (Standing::Unproven, _) => LIKELY.to_owned(),
            (Standing::Within, Changed::Metric(change)) if change.is_open() => "inconclusive".to_owned(),
            (Standing::Regressed, Changed::ValueCount(OneSided { figure_counts: [_, 0], .. })) => {
                "regressed: no longer has a value".to_owned()
            }
            (Standing::Regressed, Changed::ValueCount(_)) => "regressed: no value in some runs".to_owned(),
            (Standing::Regressed, _) => "regressed".to_owned(),
            (Standing::Within | Standing::Identical, _) => String::new(),
        }
    }

    /// The change in one sentence, for reports without a table.
    fn sentence(&self) -> String {
        let [base, new] = self.values();
        let change = self.relative_change();
        let change = if change.is_empty() { change } else { format!(" ({change})") };
        let doubt = (self.standing() == Standing::Unproven).then(|| format!(": {}", self.judgement()));
        format!("{}: {base} → {new}{change}{}", self.metric_label(), doubt.unwrap_or_default())
    }
}

/// The name of a verdict. The JSON report derives its values from these names.
pub(super) fn verdict_name(verdict: ComparisonVerdict) -> &'static str {
    match verdict {
        ComparisonVerdict::Identical => "identical",
        ComparisonVerdict::Within => "within the gate",
        ComparisonVerdict::Regressed => "regressed",
        ComparisonVerdict::Incomplete => "cells are missing",
        ComparisonVerdict::NoBaseline => "no comparable baseline",
    }
}

/// Significant digits of a metric value: enough to show a change of 1 %.
const DIGITS: usize = 4;

pub(super) fn number(metric: MetricKey, value: f64, digits: usize) -> String {
    match metric.unit() {
        "s" => Notation::Seconds.number(value, digits),
        "1/s" => format!("{} /s", ceiling_numbers::significant(value, digits)),
        "currency" => price(value),
        "B" => format!("{} B", Notation::Plain.number(value, digits)),
        _ if metric != MetricKey::LoadImbalance && metric.name().contains("_ratio") => {
            Notation::Percent.number(value, digits)
        }
        _ => Notation::Plain.number(value, digits),
    }
}

/// The mean of a metric on one side, or the number of runs with a value if some runs have none.
fn mean_or_count(one_sided: &OneSided, side: usize, cell: &CellComparison) -> String {
    match (one_sided.figure_counts[side], one_sided.means[side]) {
        (count, Some(mean)) if count == cell.replicate_count => number(one_sided.metric, mean, DIGITS),
        (0, _) => "no value".to_owned(),
        (count, _) => format!("in {count} of {} runs", cell.replicate_count),
    }
}

fn relative_change(change: &Change) -> String {
    let ratio = change.ratio();
    if !ratio.is_finite() {
        return "from zero".to_owned();
    }
    let half_width = change.difference.half_width.filter(|half_width| *half_width > 0.0);
    let interval =
        half_width.map(|half_width| format!(" ± {}", percent_digits(half_width / change.base.abs())));
    let sign = if ratio < 0.0 { "−" } else { "+" };
    format!(
        "{sign}{} %{}",
        percent_digits(ratio.abs()),
        interval.map_or_else(String::new, |text| text + " %")
    )
}

/// Formats a ratio in percent, with two decimals below 10 % and fewer above.
fn percent_digits(ratio: f64) -> String {
    fixed(ratio * 100.0, &[100.0, 10.0])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_are_formatted_in_the_unit_of_their_metric() {
        let formatted = [
            number(MetricKey::TaskLatencyP99, 0.012_345, DIGITS),
            number(MetricKey::Throughput, 12.0, DIGITS),
            number(MetricKey::HubCpu, 0.8123, DIGITS),
            number(MetricKey::LoadImbalance, 1.5, DIGITS),
        ];
        assert_eq!(formatted, ["12.35 ms", "12.00 /s", "81.23 %", "1.500"]);
    }

    #[test]
    fn percentages_have_at_most_two_decimals() {
        assert_eq!([0.000_123, 0.012_34, 0.1234, 1.5].map(percent_digits), ["0.01", "1.23", "12.3", "150"]);
    }
}
