//! Collects the per-replicate values on which an expectation or claim is checked.

use ceiling_core::metrics::MetricKey;
use ceiling_experiment::analysis::{Side, log_log_slope};
use ceiling_experiment::run::results::above_zero;
use ceiling_experiment::run::{CellResult, pooled_values};
use ceiling_scenario::{Measure, ScenarioCheck, Sizes, Subject};

/// The values for a check at one agent count, or for a slope over several.
#[derive(Clone, Debug, PartialEq)]
pub struct Evidence {
    /// The agent counts, in ascending order.
    pub agent_counts: Vec<u32>,
    /// One value per replicate, in replicate order. Empty if a cell lacks the metric.
    pub values: Vec<f64>,
    /// Whether the values are exact, or bounds of the true ones.
    pub side: Side,
}

impl Evidence {
    /// Collects the evidence for `check` at each of its agent counts. Returns `None` if a required cell was not
    /// run, or if the check needs a search.
    pub fn for_check(check: &ScenarioCheck, cells: &[CellResult]) -> Option<Vec<Evidence>> {
        if let Some(group) = check.group {
            let cells: Vec<CellResult> = cells.iter().map(|cell| cell.of_group(group)).collect();
            return Evidence::for_check(&ScenarioCheck { group: None, ..check.clone() }, &cells);
        }
        let (metric, is_slope) = match check.measure {
            Measure::Figure(metric) => (metric, false),
            Measure::Slope(metric) => (metric, true),
            Measure::Efficiency | Measure::Ceiling | Measure::RecoveryCeiling | Measure::Crossover(_) => {
                return None;
            }
        };
        let cells_by_topology: Vec<Vec<&CellResult>> = check
            .subject
            .topologies()
            .into_iter()
            .map(|topology| cells.iter().filter(|cell| cell.cell.topology == topology).collect())
            .collect();
        let sizes = sizes(&check.sizes, cells_by_topology.first()?)?;
        let points: Option<Vec<Evidence>> =
            sizes.into_iter().map(|size| at_size(check.subject, metric, &cells_by_topology, size)).collect();
        let points = points.filter(|points| !points.is_empty())?;
        if !is_slope {
            return Some(points);
        }
        let logarithmic = |point: Evidence| match metric.is_percentile() {
            true => Evidence { values: above_zero(&point.values), ..point },
            false => point,
        };
        let points: Vec<Evidence> = points.into_iter().map(logarithmic).collect();
        (points.len() > 1).then(|| vec![slope(&points)])
    }
}

/// Returns the agent counts that a check applies to, or `None` if a listed count was not run. A range selects the
/// counts within it that were run.
pub(super) fn sizes(requested: &Sizes, cells: &[&CellResult]) -> Option<Vec<u32>> {
    let run: Vec<u32> = cells.iter().map(|cell| cell.cell.agent_count).collect();
    match requested {
        Sizes::Each(sizes) => sizes.iter().all(|size| run.contains(size)).then(|| sizes.clone()),
        Sizes::Between(from, to) => {
            Some(run.into_iter().filter(|size| (from..=to).contains(&size)).collect())
        }
        Sizes::None => None,
    }
}

fn at_size(
    subject: Subject,
    metric: MetricKey,
    cells_by_topology: &[Vec<&CellResult>],
    size: u32,
) -> Option<Evidence> {
    let at_size = |cells: &Vec<&CellResult>| {
        let cell = cells.iter().find(|cell| cell.cell.agent_count == size)?;
        Some((pooled_values(&cell.runs, metric), side(cell, metric)))
    };
    let mut found = cells_by_topology.iter().map(at_size).collect::<Option<Vec<_>>>()?.into_iter();
    let (own, own_side) = found.next()?;
    let (values, side) = match (subject, found.next()) {
        (Subject::Ratio(..), Some((other, side))) if metric.is_percentile() => {
            (ratios(&own, &other), joined(own_side, side))
        }
        (Subject::Ratio(..), Some((other, side))) => {
            (pairs(&own, &other, |a, b| a / b), joined(own_side, side))
        }
        (Subject::Difference(..), Some((other, side))) => {
            (pairs(&own, &other, |a, b| a - b), joined(own_side, side))
        }
        _ => (own, own_side),
    };
    Some(Evidence { agent_counts: vec![size], values, side })
}

/// Combines the values of two topologies, replicate by replicate; empty if a result is not finite.
pub(super) fn pairs(own: &[f64], other: &[f64], value: impl Fn(f64, f64) -> f64) -> Vec<f64> {
    let values: Vec<f64> = own.iter().zip(other).map(|(own, other)| value(*own, *other)).collect();
    if values.iter().all(|value| value.is_finite()) { values } else { Vec::new() }
}

/// Linearizes the ratio of two means into one value per replicate. The results average to that ratio, even if
/// individual values are near zero or negative.
fn ratios(own: &[f64], other: &[f64]) -> Vec<f64> {
    let count = own.len().min(other.len());
    let [own_mean, other_mean] =
        [own, other].map(|values| values[..count].iter().sum::<f64>() / count as f64);
    let ratio = own_mean / other_mean;
    pairs(own, other, |own, other| ratio + (own - ratio * other) / other_mean)
}

/// Returns whether a cell's values are exact. A latency is a lower bound if any task was censored.
fn side(cell: &CellResult, metric: MetricKey) -> Side {
    let is_censored = cell.runs.iter().any(|run| run.summary.counts.censored > 0);
    if is_censored && metric.is_of_latency() { Side::AtLeast } else { Side::Exact }
}

/// Returns whether a difference or ratio is exact or a bound, given the sides of its two operands.
pub(super) fn joined(own: Side, other: Side) -> Side {
    match (own, other) {
        (side, Side::Exact) => side,
        (Side::Exact, Side::AtLeast) => Side::AtMost,
        _ => Side::Unknown,
    }
}

/// Returns each replicate's log-log slope over all agent counts.
fn slope(points: &[Evidence]) -> Evidence {
    let replicate_count = points.iter().map(|point| point.values.len()).min().unwrap_or(0);
    let replicate_slope = |replicate: usize| {
        let at = |point: &Evidence| (f64::from(point.agent_counts[0]), point.values[replicate]);
        log_log_slope(&points.iter().map(at).collect::<Vec<_>>())
    };
    let values: Option<Vec<f64>> = (0..replicate_count).map(replicate_slope).collect();
    let is_exact = points.iter().all(|point| point.side == Side::Exact);
    Evidence {
        agent_counts: points.iter().map(|point| point.agent_counts[0]).collect(),
        values: values.unwrap_or_default(),
        side: if is_exact { Side::Exact } else { Side::Unknown },
    }
}
