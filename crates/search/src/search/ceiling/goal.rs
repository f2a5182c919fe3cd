//! The limits whose crossing one stage of a search looks for.

use std::borrow::Cow;

use ceiling_core::metrics::MetricKey;
use ceiling_scenario::{CeilingQuestion, Limit, Limited, Scenario};

use crate::judge::judgement::tolerances;

/// What one stage of a search looks for.
#[derive(Clone, Debug)]
pub(super) struct Goal<'a> {
    /// The requirements as the user has stated them.
    pub(super) stated: &'a CeilingQuestion,
    /// The limits to which the stage fits curves.
    pub(super) scored: CeilingQuestion,
    /// Whether the stage leaves the floors to the judge.
    adds_load: bool,
}

impl<'a> Goal<'a> {
    /// The first stage: a proposal by the limits on utilization, unless another limit is likely to set the result. If the
    /// searched value `adds_load`, limits on cost, failures and throughput leave that proposal as it is, or lower it.
    pub(super) fn first(scenario: &Scenario, stated: &'a CeilingQuestion, adds_load: bool) -> Self {
        let mut scored = stated.clone();
        let follows_waits =
            |limit: &Limit| limit.limited.unit() == "s" || limit.limited == Limited::Efficiency;
        if adds_load && scenario.workload.backlog.is_none() && !stated.limits.iter().any(follows_waits) {
            scored.limits.retain(|limit| limit.is_of_utilization() && !is_floor(limit));
        }
        match scored.is_of_utilizations() {
            true => Goal { stated, scored, adds_load },
            false => Goal::judged(scenario, stated, adds_load),
        }
    }

    /// A stage that simulates the scenario as written, and in which each violation counts.
    pub(super) fn judged(scenario: &Scenario, stated: &'a CeilingQuestion, adds_load: bool) -> Self {
        let mut scored = stated.clone();
        scored.limits.retain(|limit| !(adds_load && is_floor(limit)));
        // More agents finish a backlog earlier, but load the other resources more. So no utilization sets the need.
        if scenario.is_one_job() && !stated.is_of_utilizations() {
            scored.limits.retain(|limit| !limit.limited.is_utilization());
        }
        scored.limits.extend(tolerances(scenario, &stated.limits));
        Goal { stated, scored, adds_load }
    }

    /// The goal of a search for too many agents, which also scores the limits on utilization that apply to a backlog. Returns
    /// `None` if one is on the peak utilization, because its score would be that of the agents.
    pub(super) fn above_need(&self, scenario: &Scenario) -> Option<Self> {
        let applying = || self.deferred().filter(|limit| limit.applies_to_backlog(scenario));
        let mut above = self.clone();
        above.scored.limits.extend(applying().filter(|limit| limit.limited.is_utilization()).cloned());
        applying().all(|limit| !limit.covers(MetricKey::BusiestResource)).then_some(above)
    }

    /// Whether the stage takes shortcuts: short runs of a steady load, probes, projections and predictions.
    pub(super) fn is_proposal(&self) -> bool {
        self.scored.is_of_utilizations()
    }

    /// The stated limits that the stage does not score.
    pub(super) fn deferred(&self) -> impl Iterator<Item = &Limit> {
        self.stated.limits.iter().filter(|limit| !self.scored.limits.contains(limit))
    }

    /// Whether a lighter load can mend a violation of `limit`.
    pub(super) fn is_bounded_by(&self, limit: &Limit) -> bool {
        !(self.adds_load && is_floor(limit))
    }

    /// The scored limits that the user has stated.
    pub(super) fn without_tolerances(&self) -> CeilingQuestion {
        let mut question = self.scored.clone();
        question.limits.retain(|limit| self.stated.limits.contains(limit));
        question
    }

    /// The scenario that the stage simulates.
    pub(super) fn simulated<'s>(&self, written: &'s Scenario) -> Cow<'s, Scenario> {
        let mut simulated = written.steady().as_searched(&self.scored);
        // A backlog would exempt the load from every limit on utilization.
        let is_default = |limit: &Limit| limit.is_default && limit.is_of_utilization();
        if (self.stated.is_of_utilizations() || self.stated.limits.iter().any(is_default))
            && simulated.workload.backlog.is_some()
            && !written.lasts_until_done()
        {
            simulated.to_mut().workload.backlog = None;
        }
        simulated
    }
}

/// Whether `limit` is a lower bound that a light load misses.
pub fn is_floor(limit: &Limit) -> bool {
    let grows_with_load = limit.limited.is_utilization()
        || matches!(limit.figure(), Some(MetricKey::Throughput | MetricKey::OutputRate | MetricKey::Reuse));
    grows_with_load && !limit.relation.is_upper()
}
