//! Looks above an agent count whose failure the load does not explain.
//!
//! A search takes a failure to mean too many agents. That holds if they strain something that they share. Otherwise the team may
//! be too small, for example to absorb a crash, or its size may not matter at all.

use ceiling_core::metrics::ResourceLoad;
use ceiling_experiment::run::{Cell, Execution, ExperimentError, queue_loads};
use ceiling_scenario::{CeilingQuestion, Chosen, Limited, Scenario, WORKFLOW_COUNT_MIN};

use super::evaluation::Evaluation;
use super::found::FoundCeiling;
use super::variable::Range;
use crate::judge::outlook::grows_with_agents;
use crate::judge::{Judgement, Sample, Support, allowed_utilization, judge};
use crate::search::what_if::{Budget, Effort, JudgedRuns, Part, Variant};

/// From this utilization of a shared resource upward, the load explains a failure.
const STRAINED_RATIO: f64 = 0.5;

/// The teams that are tried would bring the fullest shared resource to these utilizations.
const TRIED_RATIOS: [f64; 3] = [0.25, 0.5, 0.75];

/// Each is at least the first multiple of the one before it, and at most the second.
const STEP_FACTORS: (f64, f64) = (1.4, 16.0);

/// The runs that confirm that a team is supported.
const REPLICATE_COUNT: u32 = 4;

/// The runs at the failing count, and the means to try larger ones.
pub(super) struct LargerTeams<'a> {
    variant: Variant<'a>,
    failing: Evaluation,
    judgement: Judgement,
    /// The highest utilization of a resource that does not grow with the agents.
    shared_ratio: f64,
    /// Whether a fault overloads what each agent brings along, which it then does at any count.
    is_hopeless: bool,
    own_count: f64,
    spent_count: u64,
}

impl<'a> LargerTeams<'a> {
    /// Returns `None` unless `found` ends at a failure that fewer agents may not avoid. `searched` is the scenario of its runs.
    pub(super) fn after(
        found: &FoundCeiling,
        searched: &Scenario,
        topology: usize,
        question: &CeilingQuestion,
        execution: &Execution<'a>,
    ) -> Option<Self> {
        let is_plain =
            question.limits.iter().all(|one| one.relation.is_upper() && one.limited != Limited::Efficiency);
        let has_own_cause =
            found.has_deadlocked() || found.peak().is_some() || searched.cascades().has_growing_posts();
        if found.is_need || !is_plain || has_own_cause || searched.recording.is_some() {
            return None;
        }
        let failing = found.nearest_to(found.breaks_at?)?.clone();
        let scenario = Scenario { ceiling: question.clone(), ..searched.clone() };
        let agent_count = failing.agent_count;
        let sample = Sample {
            scenario: &scenario,
            topology,
            agent_count,
            runs: &failing.runs,
            solo_throughput_hz: None,
        };
        let queues = queue_loads(&failing.runs).into_iter().filter(|queue| queue.resource.is_limit());
        let (own, shared): (Vec<_>, Vec<_>) =
            queues.partition(|queue| grows_with_agents(sample, &queue.resource));
        let shared_ratio = shared.iter().map(|queue| queue.resource.utilization).reduce(f64::max)?;
        let is_exceeded =
            |resource: &ResourceLoad| resource.utilization > allowed_utilization(&scenario, resource);
        let is_hopeless = question.is_of_utilizations()
            && own.iter().any(|queue| {
                is_exceeded(&queue.resource)
                    && queue.period.as_ref().is_some_and(|one| !one.faults.is_empty())
            });
        (shared_ratio < STRAINED_RATIO).then_some(())?;
        Some(LargerTeams {
            judgement: judge(sample),
            own_count: scenario.agents.of_first_cell().into(),
            variant: Variant::of_scenario(scenario, Cell { topology, agent_count }, execution),
            failing,
            shared_ratio,
            is_hopeless,
            spent_count: found.event_count,
        })
    }

    /// The result of a `search` that starts above the teams that fail. Returns `None` if the first search stands.
    pub(super) fn searched(
        self,
        range: Range,
        search: impl Fn(Range) -> Result<FoundCeiling, ExperimentError>,
    ) -> Result<Option<FoundCeiling>, ExperimentError> {
        let supported = self.first_supported(range)?;
        let hopeless = self.is_hopeless.then(|| self.own_count.max(self.failing.value));
        let Some(min) = supported.or(hopeless) else { return Ok(None) };
        let mut found = search(Range { min: min.min(range.max), ..range })?;
        found.event_count += self.spent_count + self.variant.spent_event_count();
        if found.holds_at.is_some() != supported.is_some() {
            return Ok(None);
        }
        if let Some(check) = found.check.as_mut().filter(|_| supported.is_some()) {
            check.too_few = Some((self.failing.agent_count, self.judgement));
        }
        Ok(Some(found))
    }

    /// The smallest of the tried teams that is supported.
    fn first_supported(&self, range: Range) -> Result<Option<f64>, ExperimentError> {
        let budget = Budget::after(self.spent_count).of(Part::LargerTeam);
        let agent_event_count = self.failing.first().counts.events as f64 / self.failing.value;
        let mut count = self.failing.value;
        for ratio in TRIED_RATIOS {
            let left_count = budget - self.variant.spent_event_count() as f64;
            let wanted = (self.failing.value * ratio / self.shared_ratio).min(STEP_FACTORS.1 * count);
            let next = range.nearest(wanted.min(left_count / agent_event_count).max(count));
            if next < STEP_FACTORS.0 * count {
                continue;
            }
            count = next;
            if self.is_supported(count, 1, agent_event_count)?
                && self.is_supported(count, REPLICATE_COUNT, agent_event_count)?
            {
                return Ok(Some(count));
            }
        }
        Ok(None)
    }

    fn is_supported(
        &self,
        count: f64,
        replicate_count: u32,
        agent_event_count: f64,
    ) -> Result<bool, ExperimentError> {
        let event_count_max = Effort::paired(0, count * agent_event_count).event_count_max;
        let mut effort = Effort { event_count_max, ..self.failing.effort(replicate_count) };
        // A larger team has the tasks of a chosen window in a shorter time.
        if let Some(scenario) = self.variant.scenario().filter(|one| one.horizon.chosen != Chosen::Nothing) {
            effort.horizon = Some(scenario.length().first_with(count as u32, WORKFLOW_COUNT_MIN));
        }
        let done = self.variant.with_agents(count as u32).run_judged(&effort)?;
        Ok(done.is_some_and(|JudgedRuns { judgement, .. }| {
            // A single run has no interval, so it only rules teams out.
            let may_hold = judgement.violations.is_empty() && !judgement.leans_to_no();
            judgement.support() == Support::Supported || replicate_count == 1 && may_hold
        }))
    }
}
