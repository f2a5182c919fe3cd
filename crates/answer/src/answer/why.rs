//! The arithmetic of an answer, and the measured cause of a gap between it and the runs.
//!
//! # Design
//!
//! - **A demand comes from the runs at the answer's load,** less their extra work. A light load would hide work that grows
//!   with the agents, and reuse that does.
//! - **Agreement proves nothing,** because the sum and the runs read the same file. So only a gap is stated.
//! - **A cause is measured, or unknown.** It is never inferred from a utilization.

pub(super) mod cause;
pub(super) mod demand;
pub(super) mod discrepancy;
pub(crate) mod flood;
pub(crate) mod focus;
pub(crate) mod levers;
pub(super) mod sum;
pub(super) mod terms;
mod waits;

use ceiling_core::metrics::{MetricKey, StatedLoad};
use ceiling_model::workload::ArrivalPlan;
use ceiling_search::judge::measured::FAILED_RATIO_MAX;

use self::cause::GapCause;
use self::discrepancy::Discrepancy;
use self::focus::{Focus, Standing};
use self::levers::Lever;
use self::sum::Sum;
use super::{Load, Observed};

/// Less reuse than this fraction of the steps is not stated.
const REUSE_RATIO_MIN: f64 = 0.05;

/// The row `Why` of an answer.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Why {
    /// The arithmetic.
    pub sum: Sum,
    /// The combination of a sweep that it is about.
    pub combination: Option<String>,
    /// The load of the runs, if neither the sum nor the verdict shows it.
    pub load: Option<Load>,
    /// The fraction of the steps that reuse an outcome there.
    pub reuse_ratio: Option<f64>,
    /// The fraction of the requests that fail there, if that lowers their demand.
    pub failed_ratio: Option<f64>,
    /// The rows of a log that a run has measured.
    pub row_count: Option<f64>,
    /// The rate and the mean latency, if the agents come as needed. Their product is the requests in progress.
    pub in_progress: Option<(f64, f64)>,
    /// How the runs differ from the sum, if they do so by over a quarter.
    pub discrepancy: Option<Discrepancy>,
    /// The cause of that. Without a discrepancy, it is one that the sum cannot show.
    pub cause: Option<GapCause>,
    /// The key of the cause.
    pub key: Option<String>,
}

impl Why {
    /// Returns `None` if the runs allow no arithmetic, as after a deadlock.
    pub(crate) fn of(observed: &Observed<'_>) -> Option<Why> {
        Why::at(&Focus::of(observed)?)
    }

    pub(crate) fn at(focus: &Focus<'_>) -> Option<Why> {
        let scenario = focus.scenario();
        let sum = Sum::of(focus)?;
        let discrepancy = Discrepancy::of(focus, &sum);
        let cause = match discrepancy {
            Some(discrepancy) => GapCause::of(focus, &sum, discrepancy),
            None => GapCause::beside(focus, &sum),
        };
        let of_event = focus.event.clone().map(|period| GapCause::Fault { period: Some(period) });
        let cause = of_event.or_else(|| flood::explaining(focus, cause));
        let runs = focus.measured;
        let is_log = matches!(&scenario.workload.arrivals, ArrivalPlan::Trace(log) if !log.is_repeated);
        let in_progress = in_progress(focus, &sum);
        if sum.is_empty() && in_progress.is_none() && discrepancy.is_none() {
            return None;
        }
        Some(Why {
            combination: focus.observed.combination.clone(),
            load: focus.unnamed_load(&sum),
            reuse_ratio: Some(focus.source.mean(MetricKey::Reuse)).filter(|ratio| *ratio >= REUSE_RATIO_MIN),
            row_count: is_log.then(|| runs.mean_of(|report| report.arrived_count)),
            failed_ratio: Some(focus.source.failed_ratio(None)).filter(|ratio| *ratio > FAILED_RATIO_MAX),
            in_progress,
            key: cause.as_ref().and_then(|cause| Lever::of(focus, cause)).map(|lever| lever.key),
            sum,
            discrepancy,
            cause,
        })
    }
}

/// The rate and the latency, if the agents come as needed, and the load holds or has no other sum.
fn in_progress(focus: &Focus<'_>, sum: &Sum) -> Option<(f64, f64)> {
    let runs = focus.measured;
    let StatedLoad::Rate { peak_hz } = runs.load()? else { return None };
    let is_stated = sum.is_empty() || focus.standing == Standing::Holds && runs.is_healthy();
    let latency_s = runs.mean(MetricKey::TaskLatencyMean);
    (focus.scenario().agents.are_as_needed()
        && !focus.scenario().has_streams()
        && is_stated
        && runs.has_ended()
        && latency_s > 0.0)
        .then_some((peak_hz, latency_s))
}
