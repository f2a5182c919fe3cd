//! Agreement: `run` at the size that `find` reports gives the same verdict.
//!
//! A search takes as long as dozens of runs, so only scenarios with a `[ceiling]` table are searched.

use ceiling_scenario::Model;
use ceiling_study::experiment::{Ending, FoundCeiling, SizeVerdict, find_ceiling};
use ceiling_study::internal::Support;

use super::confirmation::is_confirmed;
use super::{Trial, cell_and_support, reseeded};
use crate::fuzz::trial::ON_ONE_THREAD;
use crate::scenario::Scenario;

/// A search may take the events of this many runs, unless the scenario allows fewer.
const RUN_COUNT_MAX: u64 = 100;

/// The reported size lies on a limit, where chance decides. A run must also disagree this far beyond the interval.
const MARGIN: f64 = 1.2;

/// The probability with which a search and two short runs may disagree by chance.
const CHANCE: f64 = 0.25;

/// How `run` contradicts `find`.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Disagreement {
    /// `find` supports the size, and `run` does not.
    RunRefuses,
    /// `find` reports a violation at the size, and `run` supports it.
    RunSupports,
}

pub(super) fn check(trial: &Trial<'_>) -> Result<(), String> {
    if trial.loaded.file.ceiling.is_none() {
        return Ok(());
    }
    let mut scenario = trial.loaded.scenario.clone();
    let event_count = scenario.ceiling.event_count_max.min(RUN_COUNT_MAX * trial.summary.counts.events);
    scenario.ceiling.event_count_max = event_count;
    let Some((first, size)) = disagreement(&scenario)? else { return Ok(()) };
    let is_repeated =
        |number| Ok(disagreement(&reseeded(&scenario, number))?.is_some_and(|(kind, _)| kind == first));
    if !is_confirmed(CHANCE, is_repeated)? {
        return Ok(());
    }
    let (find, run) = match first {
        Disagreement::RunRefuses => ("supports", "does not"),
        Disagreement::RunSupports => ("reports a violation at", "supports them"),
    };
    Err(format!("`find --events-max {event_count}` {find} {size} agents, and `run --agents {size}` {run}"))
}

/// Searches, and runs the scenario at the reported size.
fn disagreement(scenario: &Scenario) -> Result<Option<(Disagreement, u32)>, String> {
    let model = Model::from(scenario.clone());
    let found = find_ceiling(&model, 0, &model.ceiling, &ON_ONE_THREAD).map_err(|error| error.to_string())?;
    let reported =
        found.check().filter(|_| found.ending != Ending::NeverHolds).map(|check| check.value as u32);
    let Some(size) = reported.filter(|size| scenario.can_hold(*size)) else { return Ok(None) };
    let support = |size| cell_and_support(scenario, size).map(|(_, support)| support);
    let is_refused_within = || {
        size_within(&found, size, scenario)
            .map_or(Ok(false), |size| support(size).map(|at| at == Support::Unsupported))
    };
    Ok(match (found.violation(), support(size)?) {
        (Some(_), Support::Supported) => Some((Disagreement::RunSupports, size)),
        (None, Support::Unsupported) if is_refused_within()? => Some((Disagreement::RunRefuses, size)),
        _ => None,
    })
}

/// A size that the search supports with a margin beyond its interval; `None` if there is none.
fn size_within(found: &FoundCeiling, reported: u32, scenario: &Scenario) -> Option<u32> {
    let half_width = found.estimate.and_then(|estimate| estimate.half_width).unwrap_or(0.0);
    let size = match found.is_need {
        true => libm::ceil((f64::from(reported) + half_width) * MARGIN) as u32,
        false => ((f64::from(reported) - half_width) / MARGIN) as u32,
    };
    Some(size)
        .filter(|size| *size > 0 && scenario.can_hold(*size) && found.verdict_on(*size) == SizeVerdict::Holds)
}
