//! Tests whether the load of an answer recovers from a stall.

mod collapse;
mod stall;
mod stalled_run;
mod test;
mod trials;

use ceiling_scenario::{Loaded, Measure, ScenarioCheck, is_of_recovery};

pub use self::test::{RecoveryBudget, RecoveryRequest, recovery};
use ceiling_experiment::run::{Aim, Execution, ExperimentError, Study, SweepPlan};
use ceiling_search::judge::{Recovery, Sample, Support, judge};
use ceiling_search::search::what_if::{Budget, Searched, Variant, settled_runs};
use ceiling_search::search::{FoundCeiling, SupportedSizes};

use crate::answer::{Ruling, Rulings};

/// Whether `require` says that a topology recovers, without a load of its own.
pub fn is_recovery_required(loaded: &Loaded, topology: usize) -> bool {
    let of_recovery = loaded.checks.iter().filter(|one| one.measure == Measure::RecoveryCeiling);
    let mut own = of_recovery.filter(|one| one.subject.topologies()[0] == topology);
    own.any(|one| one.says.rsplit(' ').next().is_some_and(is_of_recovery))
}

/// Tests the value that a search reports, if the work succeeds there.
pub(crate) fn recovery_at_ceiling(
    original: &Variant<'_>,
    searched: &Searched,
    found: &FoundCeiling,
) -> Result<Option<Recovery>, ExperimentError> {
    let check = found.check().filter(|_| found.holds_at.is_some() && found.violation().is_none());
    let Some((check, nearest)) = check.and_then(|check| Some((check, found.best_near(check.value)?))) else {
        return Ok(None);
    };
    let counts = original.original().scenario.agents.of_cells();
    let settings = searched.settings(check.value);
    let agent_count = match settings {
        Some(_)
            if original.original().scenario.has_streams()
                && original.original().scenario.grows_with_agents() =>
        {
            nearest.agent_count
        }
        Some(_) => counts[0],
        // The fewest agents would limit the calls in progress, and so hide a collapse of the scenario's own agents.
        None if found.is_need => counts.iter().copied().fold(check.value as u32, u32::max),
        None => found.projected_from().unwrap_or(check.value) as u32,
    };
    let budget = RecoveryBudget::OfSearch(Budget::after(found.event_count));
    recovery(&RecoveryRequest {
        original: original.with_agents(agent_count),
        settings,
        runs: &nearest.runs,
        budget,
    })
}

/// Tests the largest supported agent count of a run, if that is cheap.
pub(super) fn recovery_of_cells(
    original: &Variant<'_>,
    sizes: &SupportedSizes<'_>,
    budget: Budget,
) -> Result<Option<Recovery>, ExperimentError> {
    let Some(largest) = sizes.largest() else { return Ok(None) };
    // The answer states the narrowed ceiling, so a smaller count that recovers would mislead.
    let ceiling = sizes.found.filter(|_| sizes.grows).and_then(|found| {
        let count = found.whole().filter(|_| found.estimate.is_some())?;
        Some((count as u32, &found.best_near(count as f64)?.runs))
    });
    let (agent_count, runs) = ceiling.unwrap_or((largest.agent_count(), &largest.cell.runs));
    let budget = RecoveryBudget::OfRun(budget);
    recovery(&RecoveryRequest { original: original.with_agents(agent_count), settings: None, runs, budget })
}

/// Rules on the requirements on recovery whose topologies are in `plan`.
pub(crate) fn rule_on_recovery(
    study: &Study,
    plan: &SweepPlan,
    rulings: &mut Rulings,
    execution: &Execution<'_>,
) -> Result<(), ExperimentError> {
    let checks = study.base().checks.iter().enumerate();
    for (index, check) in checks.filter(|(_, one)| one.measure == Measure::RecoveryCeiling) {
        let topology = check.subject.topologies()[0];
        let is_run = plan.cells().any(|cell| cell.cell.topology == topology);
        for combination in (0..plan.combination_count()).filter(|_| is_run) {
            let loaded = study.loaded.combination(combination);
            let original = Variant::new(study, &loaded, topology, execution);
            rulings.add_ruling((index, combination), ruling(check, &original)?);
        }
    }
    Ok(())
}

/// The required load must be supported, and recover.
fn ruling(check: &ScenarioCheck, original: &Variant<'_>) -> Result<Ruling, ExperimentError> {
    let scenario = &Ruling::tolerating_losses(check, original);
    let Some(agent_count) = Ruling::required_count(check, scenario, &scenario.ceiling) else {
        return Ok(Ruling::without_data(check));
    };
    let original = original.with_agents(agent_count);
    let cell = original.cell();
    let runs =
        &settled_runs(scenario, cell, scenario.replicate_count, Aim::Values(None), original.execution())?
            .runs;
    let load =
        judge(Sample { scenario, topology: cell.topology, agent_count, runs, solo_throughput_hz: None });
    let request = RecoveryRequest { original, settings: None, runs, budget: RecoveryBudget::Required };
    let recovery = if load.support() == Support::Unsupported { None } else { recovery(&request)? };
    Ok(Ruling::of_recovery(check, agent_count, load, recovery))
}
