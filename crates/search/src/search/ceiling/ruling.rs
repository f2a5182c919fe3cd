//! Asks the judge about the runs of a search.

use std::borrow::Cow;

use ceiling_experiment::run::{Part, RunResult};
use ceiling_scenario::Scenario;

use super::evaluations::Evaluations;
use super::goal::Goal;
use crate::judge::{DeadlockedRuns, LimitCheck, Sample, Standing, Violation, judge};

/// Failed work ends a proposal if it is this fraction of the work and this many tasks, which chance does not explain.
const FAILED_RATIO_MIN: f64 = 0.02;
const FAILED_COUNT_MIN: f64 = 20.0;

/// What the judge says about the first runs at a value, apart from the limits that the search scores.
#[derive(Clone, Debug)]
pub(super) struct Ruling {
    pub(super) value: f64,
    pub(super) run_count: usize,
    /// The events of the first run, which distinguish a probe from other runs.
    pub(super) event_count: u64,
    /// The most serious violation.
    pub(super) violation: Option<Violation>,
    /// Whether the value fails. In the short runs of a proposal, only an overload counts.
    pub(super) is_rejected: bool,
    /// Whether the runs of a proposal clearly miss a requirement that it does not score.
    pub(super) overrules: bool,
}

impl Ruling {
    /// Returns `None` if the scenario does not allow `value`.
    pub(super) fn of(
        evaluations: &Evaluations<'_>,
        goal: &Goal<'_>,
        value: f64,
        runs: &[RunResult],
    ) -> Option<Ruling> {
        let event_count = runs.first()?.summary.counts.events;
        let own = evaluations
            .measured()
            .find(|one| one.value == value && one.first().counts.events == event_count)?;
        let mut scenario: Scenario = evaluations.variable.at(value)?.0.into_owned();
        scenario.ceiling = if goal.is_proposal() { goal.stated } else { &goal.scored }.clone();
        let scenario = &*own.length.applied(Cow::Owned(scenario));
        let topology = evaluations.topology;
        let judgement = judge(Sample {
            scenario,
            topology,
            agent_count: own.agent_count,
            runs,
            solo_throughput_hz: None,
        });

        let task_count: u64 = runs.iter().map(|run| run.judged().counts.released).sum();
        // A few agents may lose work to a fault that more would absorb.
        let has_failed = |violation: &Violation| {
            matches!(violation, Violation::Failed(failed, part) if scenario.faults.is_empty() && *part == Part::default()
                && failed.ratio() >= FAILED_RATIO_MIN.max(FAILED_COUNT_MIN / task_count as f64))
        };
        let is_missed = |check: &LimitCheck| {
            check.standing == Standing::Broken
                && goal.is_bounded_by(&check.limit)
                && goal.deferred().any(|limit| *limit == check.limit)
        };
        let counts = |one: &Violation| {
            !goal.is_proposal()
                || one.is_overload()
                || matches!(
                    one,
                    Violation::Runaway(_) | Violation::Deadlock(DeadlockedRuns { is_near: true, .. })
                )
        };
        Some(Ruling {
            value,
            run_count: runs.len(),
            event_count,
            is_rejected: judgement.violations.iter().any(counts),
            overrules: goal.is_proposal()
                && (judgement.violations.iter().any(has_failed) || judgement.checks.iter().any(is_missed)),
            violation: judgement.violations.into_iter().next(),
        })
    }
}
