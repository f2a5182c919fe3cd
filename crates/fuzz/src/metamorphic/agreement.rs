//! Checks that `run` and `find` give the same verdict at the agent count that `find` reports.
//!
//! A search takes as long as dozens of runs, so only scenarios with a `[ceiling]` table are searched.

use ceiling_scenario::{CeilingQuestion, Scenario};
use ceiling_search::judge::Support;
use ceiling_search::search::{Ending, FoundCeiling, SizeVerdict, find_ceiling};

use super::confirmation::is_confirmed;
use super::{Trial, cell_and_support, reseeded};
use crate::trial::ON_ONE_THREAD;

/// The event budget of a search, as a multiple of one run's events, unless the scenario's budget is lower.
const RUN_COUNT_MAX: u64 = 100;

/// The reported count lies right at a limit, where noise decides the verdict. So `run` must also disagree at a count
/// that is this factor beyond the confidence interval.
const MARGIN: f64 = 1.2;

/// The probability with which a search and two short runs may disagree by chance.
const CHANCE: f64 = 0.25;

/// How `run` contradicts `find`.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Disagreement {
    /// `find` says that the agent count is supported, and `run` does not.
    RunRejects,
    /// `find` reports a violation at the agent count, and `run` says that it is supported.
    RunSupports,
}

pub(crate) fn check(trial: &Trial<'_>) -> Result<(), String> {
    if trial.loaded.file.ceiling.is_none() {
        return Ok(());
    }
    let mut scenario = trial.loaded.scenario.clone();
    let event_count = scenario.ceiling.event_count_max.min(RUN_COUNT_MAX * trial.summary.counts.events);
    scenario.ceiling = CeilingQuestion { event_count_max: event_count, ..scenario.ceiling.clone() };
    let Some((first, size)) = disagreement(&scenario)? else { return Ok(()) };
    let is_repeated =
        |number| Ok(disagreement(&reseeded(&scenario, number))?.is_some_and(|(kind, _)| kind == first));
    if !is_confirmed(CHANCE, is_repeated)? {
        return Ok(());
    }
    let (find, run) = match first {
        Disagreement::RunRejects => ("supports", "does not"),
        Disagreement::RunSupports => ("reports a violation at", "supports them"),
    };
    Err(format!("`find --events-max {event_count}` {find} {size} agents, and `run --agents {size}` {run}"))
}

/// Searches for the ceiling, and runs the scenario at the reported agent count.
fn disagreement(scenario: &Scenario) -> Result<Option<(Disagreement, u32)>, String> {
    let found =
        find_ceiling(scenario, 0, &scenario.ceiling, &ON_ONE_THREAD).map_err(|error| error.to_string())?;
    let reported =
        found.check().filter(|_| found.ending != Ending::NeverHolds).map(|check| check.value as u32);
    let Some(size) = reported.filter(|size| scenario.can_hold(*size)) else { return Ok(None) };
    let support = |size| cell_and_support(scenario, size).map(|(_, support)| support);
    let is_rejected_with_margin = || {
        count_with_margin(&found, size, scenario)
            .map_or(Ok(false), |size| support(size).map(|at| at == Support::Unsupported))
    };
    Ok(match (found.violation(), support(size)?) {
        (Some(_), Support::Supported) => Some((Disagreement::RunSupports, size)),
        (None, Support::Unsupported) if is_rejected_with_margin()? => Some((Disagreement::RunRejects, size)),
        _ => None,
    })
}

/// An agent count on the supported side of the confidence interval, by a factor of `MARGIN`; `None` if there is none.
fn count_with_margin(found: &FoundCeiling, reported: u32, scenario: &Scenario) -> Option<u32> {
    let half_width = found.estimate.and_then(|estimate| estimate.half_width).unwrap_or(0.0);
    let size = match found.is_need {
        true => libm::ceil((f64::from(reported) + half_width) * MARGIN) as u32,
        false => ((f64::from(reported) - half_width) / MARGIN) as u32,
    };
    Some(size)
        .filter(|size| *size > 0 && scenario.can_hold(*size) && found.verdict_on(*size) == SizeVerdict::Holds)
}
