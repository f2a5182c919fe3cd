//! Estimates the initialization bias that sessions cause.
//!
//! All sessions of a run begin at their first turn. With open arrivals there are too few requests at first, because the
//! later turns of older sessions are missing. If the context grows over a session, early calls also use too few tokens.
//! Unless a run staggers them, closed-loop clients with a fixed number of turns stay in step, so that their token use is a
//! sawtooth.

use ceiling_core::metrics::{MetricKey, RunSummary};
use ceiling_model::workload::ArrivalPlan;

use crate::Scenario;

/// The missing fraction of the requests at which the warm-up ends.
const MISSING_RATIO_MAX: f64 = 0.002;

/// The minimum warm-up and window, in session durations.
const SESSION_COUNT_MIN: f64 = 1.5;

/// The typical error of an integral over a sawtooth, in periods. It is half of the largest error.
const SAWTOOTH_SESSION_COUNT: f64 = 0.125;

/// The minimum window in session durations, if clients stay in step. The typical error is then 0.4 %.
const IN_STEP_SESSION_COUNT: f64 = 30.0;

/// The number of instants over which the missing load is averaged.
const POINT_COUNT: u32 = 32;

/// The sessions of a scenario whose load depends on their age.
#[derive(Clone, Copy, Debug)]
pub struct SessionStart {
    /// The mean duration of a session.
    duration_s: f64,
    /// The fraction of the requests that are beyond the mean number of turns. It is 1/e for long geometric sessions.
    tail_ratio: f64,
    has_context: bool,
    is_in_step: bool,
}

impl SessionStart {
    /// Describes the sessions at a mean latency. Returns `None` if their age does not affect the load.
    pub fn of(scenario: &Scenario, latency_s: f64) -> Option<SessionStart> {
        let sessions = scenario.workload.sessions.as_ref().filter(|_| !scenario.lasts_until_done())?;
        let mut bodies = scenario.bodies.iter().flat_map(|bodies| &bodies.list);
        // A staggered session starts with the results of the turns that it skips.
        let has_young_results = scenario.has_growing_results() && !scenario.staggers_sessions();
        let has_context = bodies.any(|body| body.continues_session) || has_young_results;
        let (think, is_closed) = match &scenario.workload.arrivals {
            ArrivalPlan::Closed { think, .. } => (think, true),
            ArrivalPlan::Open { .. } | ArrivalPlan::Streams { .. } => (&sessions.think, false),
            ArrivalPlan::Bursts { .. } | ArrivalPlan::Trace(_) => return None,
        };
        let turns = sessions.turns.mean();
        let duration_s = turns * (latency_s + think.mean());
        if turns <= 1.0 || duration_s <= 0.0 || (is_closed && !has_context) {
            return None;
        }
        let tail_ratio = sessions.tail_ratio();
        let is_in_step = is_closed && sessions.has_equal_lengths() && !scenario.staggers_sessions();
        Some(SessionStart { duration_s, tail_ratio, has_context, is_in_step })
    }

    /// Returns the relative error of the load in a run whose window ends at `closes_s`; 0 if sessions cause none.
    pub fn bias_of_run(scenario: &Scenario, run: &RunSummary, closes_s: f64) -> f64 {
        let latency_s = run.figures.value(MetricKey::TaskLatencyMean);
        let sessions = latency_s.and_then(|latency_s| SessionStart::of(scenario, latency_s));
        sessions.map_or(0.0, |sessions| sessions.bias(run.warm_up_s, closes_s))
    }

    /// Returns the relative error of a load that is measured between `opens_s` and `closes_s`.
    pub fn bias(self, opens_s: f64, closes_s: f64) -> f64 {
        let step_s = (closes_s - opens_s).min(self.warm_up_s()) / f64::from(POINT_COUNT);
        let points = (0..POINT_COUNT).map(|index| opens_s + (f64::from(index) + 0.5) * step_s);
        let missing_s: f64 = points.map(|at_s| step_s * self.missing_ratio(at_s)).sum();
        let sawtooth_s = if self.is_in_step { SAWTOOTH_SESSION_COUNT * self.duration_s } else { 0.0 };
        missing_s.max(sawtooth_s) / (closes_s - opens_s)
    }

    /// The missing fraction of the load at a time. It is exact for fixed and geometric sessions without a context, and
    /// for geometric sessions whose context grows linearly.
    fn missing_ratio(self, at_s: f64) -> f64 {
        let age = at_s / self.duration_s;
        let requests = libm::pow(self.tail_ratio, age).max(1.0 - age);
        if self.has_context && requests > 0.0 { requests * (1.0 - libm::log(requests)) } else { requests }
    }

    /// The warm-up after which the load is steady.
    pub fn warm_up_s(self) -> f64 {
        self.duration_s * (libm::log(MISSING_RATIO_MAX) / libm::log(self.tail_ratio)).max(SESSION_COUNT_MIN)
    }

    /// The shortest window over which the load averages out.
    pub fn window_s(self) -> f64 {
        if self.is_in_step { IN_STEP_SESSION_COUNT * self.duration_s } else { self.warm_up_s() }
    }
}
