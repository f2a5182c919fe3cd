//! Evidence: the values for a statement, replicate by replicate.

use ceiling_core::metrics::MetricKey;
use ceiling_scenario::{Measure, Sizes, Statement, Subject};

use super::results::above_zero;
use super::{CellResult, pooled_values};
use crate::analysis::{Side, log_log_slope};

/// The values of a statement at one size, or of a slope over several.
#[derive(Clone, Debug, PartialEq)]
pub struct Evidence {
    /// The sizes, ascending.
    pub agent_counts: Vec<u32>,
    /// A value for each replicate, in their order; none if a cell has no figures.
    pub values: Vec<f64>,
    /// Whether the values are exact, or bounds of the true ones.
    pub side: Side,
}

impl Evidence {
    /// The evidence of `cells` for a statement, at each of its sizes; `None` if a cell was not run, or if the statement
    /// needs a search.
    pub fn for_statement(statement: &Statement, cells: &[CellResult]) -> Option<Vec<Evidence>> {
        if let Some(group) = statement.group {
            let cells: Vec<CellResult> = cells.iter().map(|cell| cell.of_group(group)).collect();
            return Evidence::for_statement(&Statement { group: None, ..statement.clone() }, &cells);
        }
        let (metric, is_slope) = match statement.measure {
            Measure::Figure(metric) => (metric, false),
            Measure::Slope(metric) => (metric, true),
            Measure::Ceiling | Measure::Crossover(_) => return None,
        };
        let of_topologies: Vec<Vec<&CellResult>> = statement
            .subject
            .topologies()
            .into_iter()
            .map(|topology| cells.iter().filter(|cell| cell.cell.topology == topology).collect())
            .collect();
        let sizes = sizes(&statement.sizes, of_topologies.first()?)?;
        let points: Option<Vec<Evidence>> =
            sizes.into_iter().map(|size| at_size(statement.subject, metric, &of_topologies, size)).collect();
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

/// The sizes of a statement; of a range, those that were run. `None` if one is missing.
fn sizes(asked: &Sizes, cells: &[&CellResult]) -> Option<Vec<u32>> {
    let run: Vec<u32> = cells.iter().map(|cell| cell.cell.agent_count).collect();
    match asked {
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
    of_topologies: &[Vec<&CellResult>],
    size: u32,
) -> Option<Evidence> {
    let at_size = |cells: &Vec<&CellResult>| {
        let cell = cells.iter().find(|cell| cell.cell.agent_count == size)?;
        Some((pooled_values(&cell.runs, metric), side(cell, metric)))
    };
    let mut found = of_topologies.iter().map(at_size).collect::<Option<Vec<_>>>()?.into_iter();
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

/// The ratio of two means, linearised for each replicate: the mean of the results is that ratio, also when single
/// values are near zero or below.
fn ratios(own: &[f64], other: &[f64]) -> Vec<f64> {
    let count = own.len().min(other.len());
    let [own_mean, other_mean] =
        [own, other].map(|values| values[..count].iter().sum::<f64>() / count as f64);
    let ratio = own_mean / other_mean;
    pairs(own, other, |own, other| ratio + (own - ratio * other) / other_mean)
}

/// A latency is a lower bound if some tasks of the cell were not done at the end.
fn side(cell: &CellResult, metric: MetricKey) -> Side {
    let is_censored = cell.runs.iter().any(|run| run.summary.counts.censored > 0);
    if is_censored && metric.is_of_latency() { Side::AtLeast } else { Side::Exact }
}

/// Whether a difference or a ratio is exact or a bound, given that of both values.
pub(super) fn joined(own: Side, other: Side) -> Side {
    match (own, other) {
        (side, Side::Exact) => side,
        (Side::Exact, Side::AtLeast) => Side::AtMost,
        _ => Side::Unknown,
    }
}

/// The slope over all sizes, of each replicate.
fn slope(points: &[Evidence]) -> Evidence {
    let replicate_count = points.iter().map(|point| point.values.len()).min().unwrap_or(0);
    let of_replicate = |replicate: usize| {
        let at = |point: &Evidence| (f64::from(point.agent_counts[0]), point.values[replicate]);
        log_log_slope(&points.iter().map(at).collect::<Vec<_>>())
    };
    let values: Option<Vec<f64>> = (0..replicate_count).map(of_replicate).collect();
    let is_exact = points.iter().all(|point| point.side == Side::Exact);
    Evidence {
        agent_counts: points.iter().map(|point| point.agent_counts[0]).collect(),
        values: values.unwrap_or_default(),
        side: if is_exact { Side::Exact } else { Side::Unknown },
    }
}
