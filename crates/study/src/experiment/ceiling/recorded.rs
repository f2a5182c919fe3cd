//! What a recording changes about the result of a search: it adds a sampling error, and may leave the result unknown.

use ceiling_scenario::Model;

use super::evaluation::Evaluation;
use super::found::{Criterion, Ending, FoundCeiling};
use crate::analysis::sampling::SamplingError;
use crate::experiment::{fullest_resource, pooled_estimate};

/// The slope of a latency is measured over at least this fraction of the ceiling.
const SLOPE_SPAN_MIN: f64 = 0.05;

impl FoundCeiling {
    /// The result for a replay in which nothing has a limit, so that a search would only find the end of its range.
    #[doc(hidden)]
    pub fn unknown() -> FoundCeiling {
        FoundCeiling {
            per_replicate: Vec::new(),
            estimate: None,
            broke_first: None,
            station: None,
            is_need: false,
            too_many: None,
            ending: Ending::HoldsThroughout,
            holds_at: None,
            breaks_at: None,
            is_censored: false,
            unmeasured: Vec::new(),
            event_count: 0,
            evaluations: Vec::new(),
        }
    }

    /// Whether this is [`FoundCeiling::unknown`].
    #[doc(hidden)]
    pub fn is_unknown(&self) -> bool {
        self.ending == Ending::HoldsThroughout && self.holds_at.is_none() && self.evaluations.is_empty()
    }

    /// Widens the interval by the sampling error of the scenario's recording, if it has one.
    #[doc(hidden)]
    pub fn add_sampling_error(&mut self, scenario: &Model) {
        let Some((sampling, estimate)) = SamplingError::of(scenario).zip(self.estimate) else { return };
        let bottleneck = self.nearest_evaluation().and_then(|nearest| fullest_resource(&nearest.runs));
        let of_load = bottleneck.map_or(0.0, |load| estimate.mean * sampling.of_utilization(&load));
        let of_metric = self.error_of_limited_metric(sampling, estimate.mean).unwrap_or(0.0);
        self.estimate = Some(SamplingError::widened(estimate, libm::hypot(of_load, of_metric)));
    }

    /// How far the error of a limited latency or cost moves the `ceiling`, at most by its own size.
    fn error_of_limited_metric(&self, sampling: SamplingError<'_>, ceiling: f64) -> Option<f64> {
        let Some(Criterion::Limit(limit)) = &self.broke_first else { return None };
        let metric = limit.figure().filter(|_| !limit.limited.is_busy_share())?;
        let point = |one: &Evaluation| Some((one.value, pooled_estimate(&one.runs, metric)?.mean));
        let points = || self.evaluations.iter().filter_map(point);
        let below = points().rfind(|(value, _)| *value <= (1.0 - SLOPE_SPAN_MIN) * ceiling);
        let (value, level) =
            below.or_else(|| points().find(|(value, _)| *value >= (1.0 + SLOPE_SPAN_MIN) * ceiling))?;
        let slope = ((limit.level - level) / (ceiling - value)).abs();
        Some((sampling.of_metric(metric, limit.level, None) / slope).min(ceiling))
    }
}
