//! The objective of a search: the distance of each limited metric from its limit, per replicate.

use super::evaluations::Halt;
use super::length::RunSize;
use super::observed::mean;

/// Up to this fraction of the limit, a probe is enough to show that the limit holds. A time that is as far from its limit, on
/// either side, needs no more replicates.
pub(super) const FAR_LOAD: f64 = 0.5;

/// A step has changed a load or a score if it has moved it by this fraction.
const CHANGE_RATIO_MIN: f64 = 0.1;

/// The result of the replicates at a value.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Measurement {
    /// The score of each replicate for each limit, or `None` if the metric has no value. A positive score violates the
    /// limit. Latencies are scored by the logarithm of their ratio to the threshold, and other metrics by their
    /// difference from it.
    pub(super) scores: Vec<Option<Vec<f64>>>,
    /// Whether the judge finds a violation that has no score.
    pub(super) is_rejected: bool,
    /// Whether any replicate exceeded its budget or had a growing backlog, so that no shortcut may rely on it.
    pub(super) is_unsteady: bool,
    /// Whether any replicate exceeded its budget, in which case there are no scores.
    pub(super) is_over_budget: bool,
    /// Whether latencies are lower bounds.
    pub(super) is_censored: bool,
    /// The bottleneck's load relative to its limit, if known.
    pub(super) load: Option<f64>,
    /// Whether the bottleneck is saturated, in which case its utilization does not indicate the distance to the
    /// crossing.
    pub(super) is_saturated: bool,
    /// Whether work hardly waits for an agent.
    pub(super) has_idle_agents: bool,
    /// Whether agents have spare capacity while another resource is saturated, so that more agents would not help.
    pub(super) has_non_agent_bottleneck: bool,
}

impl Measurement {
    /// Returns `true` if the bottleneck is far below its limit and no run is unsteady.
    pub(super) fn is_far(&self) -> bool {
        self.load.is_some_and(|load| load <= FAR_LOAD) && !self.is_unsteady
    }

    /// Whether the worst violation is clearly smaller than it was `before`.
    pub(super) fn has_improved_on(&self, before: &Measurement) -> bool {
        let scores = self.worst_score().zip(before.worst_score());
        scores.is_some_and(|(after, before)| before > 0.0 && after < (1.0 - CHANGE_RATIO_MIN) * before)
    }

    /// Whether the bottleneck is further beyond its limit than it was `before`.
    pub(super) fn is_more_overloaded_than(&self, before: &Measurement) -> bool {
        self.load
            .zip(before.load)
            .is_some_and(|(after, before)| after > ((1.0 + CHANGE_RATIO_MIN) * before).max(1.0))
    }

    /// Whether the bottleneck is still busy, but less than it was `before`.
    pub(super) fn has_relieved(&self, before: &Measurement) -> bool {
        !self.is_idle() && self.load < before.load.map(|load| (1.0 - CHANGE_RATIO_MIN) * load)
    }

    /// Whether no resource is busy.
    pub(super) fn is_idle(&self) -> bool {
        !self.is_over_budget && !self.is_saturated && self.load <= Some(FAR_LOAD)
    }

    /// The highest mean score.
    pub(super) fn worst_score(&self) -> Option<f64> {
        self.scores.iter().flatten().map(|scores| mean(scores)).reduce(f64::max)
    }
}

/// The function that a search evaluates at each value.
pub(super) trait Objective {
    /// Returns the scores of the first `replicate_count` replicates at a value, running any that are missing.
    fn evaluate(&mut self, value: f64, replicate_count: u32) -> Result<Measurement, Halt>;

    /// Like [`Objective::evaluate`], but removes the chance variation of the arrivals even from short runs.
    fn evaluate_controlled(&mut self, value: f64, replicate_count: u32) -> Result<Measurement, Halt> {
        self.evaluate(value, replicate_count)
    }

    /// Announces the numbers of replicates that will be evaluated next at several values, and a value at which more are
    /// likely. It changes only the speed.
    fn look_ahead(&mut self, _wanted: &[(f64, u32)], _spare: Option<f64>) {}

    /// Measures a value with a very short run, if that is enough to step toward the crossing. `far_load` is the load at a
    /// smaller value, if it puts the limits far beyond this one. An even shorter run then tries to confirm that.
    fn probe(&mut self, _value: f64, _far_load: Option<f64>) -> Result<Option<Measurement>, Halt> {
        Ok(None)
    }

    /// Returns the measurement of an earlier probe at a value, without running anything.
    fn probed(&mut self, _: f64) -> Option<Measurement> {
        None
    }

    /// Returns how precisely one run at a value measures the limited metrics.
    fn run_size(&self, _: f64) -> RunSize {
        RunSize::Small
    }

    /// Caps `value` at the largest value whose run is expected to stay within the per-run budget.
    fn within_run_budget(&self, value: f64) -> f64 {
        value
    }

    /// A high estimate of the load at `target`, from the runs up to `value`.
    fn projected_load(&self, _value: f64, _target: f64) -> Option<f64> {
        None
    }

    /// See [`super::evaluations::Evaluations::central_workflow_count`].
    fn central_workflow_count(&self, _value: f64) -> Option<f64> {
        None
    }

    /// Returns `true` if the budget allows `run_count` more runs at a measured value.
    fn affords(&self, _value: f64, _run_count: f64) -> bool {
        true
    }

    /// Allows as many further events as a new search would have.
    fn renew_budget(&mut self) {}

    /// Whether the scenario is a replay with similar replicates, and the search needs only a coarse precision.
    fn is_coarse_replay(&self) -> bool {
        false
    }

    /// Whether a few runs at a value may reach the precision, and cost enough to be added a few at a time.
    fn may_need_few(&self, _value: f64) -> bool {
        false
    }

    /// Whether the runs at a measured value are cheap, and have too few tasks to show the tail of the latency.
    fn is_sparse(&self, _value: f64) -> bool {
        false
    }

    /// The tasks that arrive in the first run at a measured value.
    fn tasks_per_run(&self, _value: f64) -> f64 {
        f64::INFINITY
    }

    /// Whether the sparse runs at a measured value have too few tasks for a latency or for failures, even when pooled.
    fn lacks_tasks(&self, _value: f64) -> bool {
        false
    }

    /// The number of replicates that have been run at a value.
    fn run_count(&self, _value: f64) -> u32 {
        0
    }

    /// The number of replicates that have enough tasks at a measured value. `None` if it is too light for any.
    fn pooled_count(&self, _value: f64) -> Option<u32> {
        Some(1)
    }

    /// Whether work has failed in any run of the search.
    fn has_failures(&self) -> bool {
        false
    }

    /// Whether the score with this index can stay flat up to its crossing, which no curve then finds.
    fn is_abrupt(&self, _limit: usize) -> bool {
        false
    }

    /// Whether the scenario at a value replays clearly more failures than it allows, so that no lighter load can hold.
    fn fails_at_any_load(&self, _value: f64) -> bool {
        false
    }

    /// Whether a run of the search has ended in a deadlock.
    fn has_deadlocked(&self) -> bool {
        false
    }

    /// Whether the runs at a measured agent count overload a coordinator that more agents cannot relieve. Fewer may, because
    /// each agent can cost it polls, heartbeats or a part of each result.
    fn may_be_too_many(&self, _value: f64) -> bool {
        false
    }

    /// Returns the criteria that the mean of the replicates violates.
    fn broken(&mut self, measurement: &Measurement) -> Broken;

    /// Whether the scores are so far from zero that more replicates would not change the result.
    fn is_conclusive(&self, _: &Measurement) -> bool {
        false
    }

    /// Returns `true` if all limited metrics are nearly linear in the value, so that interpolation lands near the
    /// crossing.
    fn is_linear(&self) -> bool {
        false
    }
}

/// The criteria that are violated at a value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Broken {
    /// The indices of the violated limits.
    pub(super) limits: Vec<usize>,
    /// Whether the judge finds a violation that has no score, or a run exceeded its budget.
    pub(super) is_rejected: bool,
}

impl Broken {
    /// Returns `true` if any criterion is violated.
    pub(super) fn is_any(&self) -> bool {
        self.is_rejected || !self.limits.is_empty()
    }

    /// Whether all that `other` violates is violated here too.
    pub(super) fn includes(&self, other: &Broken) -> bool {
        (self.is_rejected || !other.is_rejected)
            && other.limits.iter().all(|limit| self.limits.contains(limit))
    }
}
