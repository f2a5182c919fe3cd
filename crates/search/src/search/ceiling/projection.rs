//! Decides when a search over the agent count may skip large runs, by extrapolating the loads of small ones.
//!
//! It may if the [upper bound](Usage::upper_bound) of every utilization stays below half its requirement.

use ceiling_core::metrics::{MetricKey, ResourceKind, ResourceLoad};

use super::bracket::{Bracket, LAST_STEP_MAX, STEP_MAX};
use super::evaluation::Evaluation;
use super::evaluations::Evaluations;
use super::length::RunSize;
use super::objective::{FAR_LOAD, Objective};
use super::variable::Range;
use crate::judge::Usage;
use crate::judge::demand::RISE_FACTOR_MIN;

/// Returns a bracket without large runs, if the runs at `value` allow it. Their `load` is far below the limits.
pub(super) fn shortcut(objective: &dyn Objective, range: Range, value: f64, load: f64) -> Option<Bracket> {
    let largest = range.nearest(objective.within_run_budget(range.max));
    let is_expensive = |target: f64| {
        target > value && target <= LAST_STEP_MAX * value && objective.run_size(target) == RunSize::Large
    };
    let is_far = |target: f64| objective.projected_load(value, target).is_some_and(|load| load <= FAR_LOAD);
    // The budget of a run is only known from nearby runs. A step to half of it would be the last.
    let ends = [Some(range.max), Some(largest).filter(|largest| *largest <= 2.0 * STEP_MAX * value)];
    if let Some(up_to) = ends.into_iter().flatten().find(|end| is_expensive(*end) && is_far(*end)) {
        return Some(Bracket::Projected { from: value, up_to });
    }
    let guess = value / load;
    let is_predictable =
        guess < largest && is_expensive(guess) && objective.central_workflow_count(value).is_some();
    is_predictable.then_some(Bracket::Predicted { holds: value, guess })
}

impl Evaluations<'_> {
    /// An upper bound on the peak utilization at `target`, from the runs at `value` and at the next smaller value.
    pub(super) fn projected_utilization(&self, value: f64, target: f64) -> Option<f64> {
        let (scenario, _) = self.variable.at(target)?;
        let last = self.measured().find(|one| one.value == value)?;
        let smaller = self.measured().filter(|one| one.value < value);
        let before = smaller.max_by(|one, other| one.value.total_cmp(&other.value))?;
        let cost_s = |one: &Evaluation| one.first().figures.value(MetricKey::CoordinationCpu);
        let has_constant_cost = cost_s(last)? <= RISE_FACTOR_MIN * cost_s(before)?
            && scenario.knowledge.as_ref().is_none_or(|knowledge| knowledge.scan.is_zero());
        let usage = first_usage(last);
        let lighter = first_usage(before);
        let are_agents_constant = self.variable.has_constant_agent_utilization();
        let growing = usage.resources.iter().filter(|one| !(one.is_of_agents() && are_agents_constant));
        growing.map(|one| usage.upper_bound(one, &lighter, has_constant_cost).at(target)).reduce(f64::max)
    }

    /// The workflows in the window of the first run at `value`, if the bottleneck is a central station whose load differs
    /// between replicates only by the chance of single tasks.
    pub(super) fn central_workflow_count(&self, value: f64) -> Option<f64> {
        let (one, (scenario, agent_count)) =
            (self.measured().find(|one| one.value == value)?, self.variable.at(value)?);
        let run = one.first();
        let bottleneck = ResourceLoad::fullest(run.figures.loads())?;
        let is_central = matches!(bottleneck.kind, ResourceKind::Coordinator | ResourceKind::Store);
        // Each replicate has its own population of queries, and its own most utilized station among several.
        let coordination = &scenario.topologies[self.topology].coordination;
        let is_drawn = coordination.coordinator_count(agent_count) > 1
            || bottleneck.instance.is_some()
            || scenario.workload.queries.is_some();
        let count = run.figures.value(MetricKey::Throughput)? * (one.closes_s(&scenario) - run.warm_up_s);
        (is_central && !is_drawn && count > 0.0).then_some(count)
    }
}

/// The resources that can limit the agent count in the first run.
fn first_usage(one: &Evaluation) -> Usage {
    let limits = one.first().figures.loads().iter().filter(|load| load.is_limit());
    Usage { load: one.value, resources: limits.cloned().collect() }
}

#[cfg(test)]
mod tests {
    use crate::search::ceiling::ending::Ending;
    use crate::search::ceiling::find::{self, Purpose};
    use crate::search::ceiling::fixtures::{SINGLE_THREADED, hubs};
    use crate::search::ceiling::found::{FoundCeiling, SizeVerdict};

    fn find(settings: &[&str]) -> FoundCeiling {
        let peers = "topology.near.coordination={ peer = {} }";
        let steps = "workload.workflow.step=[{ name = 'a' }, { name = 'b', after = ['a'] }]";
        let think = "workload.arrivals.closed={ clients_per_agent = 1, think.exponential.mean = '24 s' }";
        let usual = [peers, steps, think, "agent.send=50 us", "agents=[80]", "ceiling.agents_max=80000"];
        let scenario = hubs(&[&usual, settings].concat());
        find::find(&scenario, 0, &scenario.ceiling, &SINGLE_THREADED, Purpose::Law, &[]).expect("it runs")
    }

    #[test]
    fn a_load_that_hardly_grows_is_projected_and_supports_no_verdict() {
        let found = find(&[]);
        let ending = (found.ending, found.holds_at, found.projected_from());
        assert_eq!(ending, (Ending::HoldsThroughout, Some(80_000.0), Some(1_280.0)));
        assert_eq!(
            [1_280, 1_281].map(|count| found.verdict_on(count)),
            [SizeVerdict::Holds, SizeVerdict::NotTried]
        );
    }

    /// An inbox at 5 % with 1,280 agents could hide another that reaches 100 % with 20 times as many.
    #[test]
    fn a_load_that_could_hide_a_proportional_one_is_simulated() {
        let found = find(&["agent.send=500 ms", "ceiling.events_max=2000000", "ceiling.precision=1 %"]);
        assert_eq!(found.projected_from(), Some(20_480.0));
    }
}
