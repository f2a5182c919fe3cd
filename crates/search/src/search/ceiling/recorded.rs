//! What measurements change about the result of a search: a recording adds a sampling error and may leave the result
//! unknown, and a fitted server adds the error of its extrapolation.

use ceiling_core::metrics::MetricKey;
use ceiling_experiment::analysis::SamplingError;
use ceiling_experiment::run::{fullest_resource, judged_estimate};
use ceiling_scenario::Scenario;

use super::ending::Ending;
use super::evaluation::Evaluation;
use super::found::{Criterion, FoundCeiling};
use crate::judge::Doubt;
use crate::judge::Extrapolation;

/// The slope of a latency is measured over at least this fraction of the ceiling.
const SLOPE_SPAN_MIN: f64 = 0.05;

impl FoundCeiling {
    /// The result for a replay in which nothing has a limit, so that a search would only find the end of its range.
    pub fn unknown() -> FoundCeiling {
        FoundCeiling {
            per_replicate: Vec::new(),
            own_shifts: Vec::new(),
            estimate: None,
            broke_first: None,
            bottleneck: None,
            is_need: false,
            too_many: None,
            ending: Ending::HoldsThroughout,
            holds_at: None,
            breaks_at: None,
            is_censored: false,
            unmeasured: Vec::new(),
            event_count: 0,
            evaluations: Vec::new(),
            check: None,
            peak: None,
            remedy: None,
            projected_from: None,
            anchor: None,
            adds_load: false,
            is_stand_in: false,
            is_proposed: false,
            is_abandoned: false,
        }
    }

    /// The doubt if there was no search, because no run could measure a requirement.
    pub fn doubt_of_requirement(&self) -> Option<Doubt> {
        self.unmeasured.first().filter(|_| self.is_unknown()).map(Doubt::unmeasured)
    }

    /// Whether this is [`FoundCeiling::unknown`].
    pub fn is_unknown(&self) -> bool {
        self.ending == Ending::HoldsThroughout && self.holds_at.is_none() && self.evaluations.is_empty()
    }

    /// Widens the interval by the errors of the scenario's recording and of its fitted servers, if it has any.
    pub fn add_measurement_error(&mut self, scenario: &Scenario) {
        let runs = self.nearest_evaluation().map_or(&[][..], |nearest| &nearest.runs);
        let (sampling, fitted) = (SamplingError::of(scenario), Extrapolation::of(runs));
        let Some(estimate) = self.estimate.filter(|_| sampling.is_some() || fitted.is_some()) else { return };
        let bottleneck = self.peak().filter(|peak| peak.sets_ceiling).map(|peak| peak.cache.clone());
        let of_load = bottleneck.or_else(|| fullest_resource(runs)).map_or(0.0, |load| {
            let ratios =
                [sampling.map(|one| one.of_utilization(&load)), fitted.map(|one| one.of_utilization(&load))];
            estimate.mean * together(ratios)
        });
        let error = |metric, level| {
            together([
                sampling.map(|one| one.of_metric(metric, level, None)),
                fitted.map(|one| one.of_metric(metric, level)),
            ])
        };
        let of_metric = self.error_of_limited_metric(error, estimate.mean).unwrap_or(0.0);
        self.estimate = Some(SamplingError::widened(estimate, libm::hypot(of_load, of_metric)));
    }

    /// How far the `error` of a limited latency or cost moves the `ceiling`, at most by its own size.
    fn error_of_limited_metric(&self, error: impl Fn(MetricKey, f64) -> f64, ceiling: f64) -> Option<f64> {
        let Some(Criterion::Limit(limit)) = &self.broke_first else { return None };
        let metric = limit.figure().filter(|_| !limit.limited.is_utilization())?;
        let point = |one: &Evaluation| Some((one.value, judged_estimate(&one.runs, metric)?.mean));
        let points = || self.evaluations.iter().filter_map(point);
        let below = points().rfind(|(value, _)| *value <= (1.0 - SLOPE_SPAN_MIN) * ceiling);
        let (value, level) =
            below.or_else(|| points().find(|(value, _)| *value >= (1.0 + SLOPE_SPAN_MIN) * ceiling))?;
        let slope = ((limit.level - level) / (ceiling - value)).abs();
        Some((error(metric, limit.level) / slope).min(ceiling))
    }
}

/// The sum of two independent errors.
fn together([one, other]: [Option<f64>; 2]) -> f64 {
    libm::hypot(one.unwrap_or(0.0), other.unwrap_or(0.0))
}
