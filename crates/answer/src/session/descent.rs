//! Searches below a stated load that fails, so that a load far above the ceiling still gets its ceiling.

use ceiling_core::metrics::MetricKey;
use ceiling_experiment::analysis::utilization::CONGESTED_RATIO;
use ceiling_experiment::run::{ExperimentError, RunResult};
use ceiling_scenario::{Chosen, Scenario};
use ceiling_search::judge::measured::Measured;
use ceiling_search::judge::outlook::has_rate_of_agents;
use ceiling_search::judge::{Doubt, Judgement, LimitCheck, Standing, Support, Violation};
use ceiling_search::search::what_if::{Budget, Part, SearchEffort, Searched, Variant};
use ceiling_search::search::{FoundCeiling, Purpose, is_floor};

/// The precision of a search below the stated loads, which the user has not asked for.
const DESCENT_PRECISION: f64 = 0.03;

/// Such a search starts at this fraction of what the overloaded runs have served.
const START_RATIO: f64 = 0.8;

/// Runs that have collapsed count as having served this fraction of their load.
const SERVED_RATIO_MIN: f64 = 0.01;

/// Searches below the fixed rate at which `variant` fails with these `runs`. Returns `None` if it has no such rate.
pub(super) fn over_rate(
    variant: &Variant<'_>,
    runs: &[RunResult],
    budget: Budget,
) -> Result<Option<FoundCeiling>, ExperimentError> {
    let scenario = &variant.original().scenario;
    let is_fixed =
        !has_rate_of_agents(scenario) && !scenario.is_one_job() && scenario.workload.backlog.is_none();
    let Some(key) = Searched::key_of_rate(variant.original()).filter(|_| is_fixed) else { return Ok(None) };
    let mut effort = descent(variant, runs, key.value, budget);
    effort.start = effort.start.map(|start| if key.is_whole { start.ceil() } else { start });
    variant.search(&Searched::Load(key), effort).map(Some)
}

/// The effort of a search below the load of these `runs` of `variant`, at which the searched variable has this `value`.
pub(super) fn descent(variant: &Variant<'_>, runs: &[RunResult], value: f64, budget: Budget) -> SearchEffort {
    let offered_hz = variant.original().scenario.unqueued().rate_hz(variant.cell().agent_count);
    let served_ratio = (Measured(runs).mean(MetricKey::Throughput) / offered_hz).max(SERVED_RATIO_MIN);
    let start = START_RATIO * served_ratio.min(1.0) * value;
    let must_settle = variant.original().scenario.horizon.chosen != Chosen::Nothing;
    SearchEffort {
        start: Some(start),
        precision: DESCENT_PRECISION,
        purpose: Purpose::Part,
        ..SearchEffort::within(budget.of(if must_settle { Part::SettledDescent } else { Part::Descent }))
    }
}

/// Whether the answer about a load should say what lighter ones do.
pub(super) fn needs_descent(scenario: &Scenario, judgement: &Judgement) -> bool {
    fails_by_load(judgement) || may_fail_at_any_load(scenario, judgement)
}

/// Whether work fails, is late or misses a requirement although no resource explains that. Only a search can tell whether a
/// lighter load does better. Work that a fault loses is reported separately, and reuse has its own verdict.
pub(super) fn may_fail_at_any_load(scenario: &Scenario, judgement: &Judgement) -> bool {
    let is_missed = |check: &LimitCheck| check.standing == Standing::Broken && !is_floor(&check.limit);
    judgement.support() == Support::Unsupported
        && scenario.faults.is_empty()
        && scenario.knowledge.is_none()
        && !fails_by_load(judgement)
        && judgement.violations.iter().all(|one| one.metric().is_some())
        && (!judgement.violations.is_empty() || judgement.checks.iter().any(is_missed))
}

/// Whether a load fails, and a lighter one may hold. The doubts about an overloaded run do not concern a lighter one.
pub(super) fn fails_by_load(judgement: &Judgement) -> bool {
    let is_congested =
        judgement.most_utilized.as_ref().is_some_and(|one| one.resource.utilization >= CONGESTED_RATIO);
    let is_of_volume = |check: &LimitCheck| {
        check.standing == Standing::Broken && check.limit.figure() == Some(MetricKey::CostPerDay)
    };
    match judgement.support() {
        Support::Supported => false,
        Support::Unknown => match judgement.doubt {
            Some(Doubt::OverBudget(_)) => true,
            Some(Doubt::TooShort { .. } | Doubt::Unsettled(_) | Doubt::NearSaturation) => is_congested,
            _ => false,
        },
        Support::Unsupported => {
            is_congested
                || judgement.violations.iter().any(|one| matches!(one, Violation::NoComeback { .. }))
                || judgement.bottleneck.is_some()
                || judgement.violations.iter().any(Violation::is_overload)
                || judgement.checks.iter().any(is_of_volume)
        }
    }
}
