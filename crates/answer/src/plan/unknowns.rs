//! Lists what a plan does not know, with the most decisive first.

use ceiling_scenario::Scenario;
use ceiling_search::judge::{Caveat, Doubt, StoredCaveat, StoredHeading, Support};

use super::observations::Observations;
use super::{Evidence, ImportSummary, Performance};
use crate::answer::{
    Answer, Assumption, Cost, Finding, Gap, MissingCost, Narrowing, Note, gap_of_extrapolation,
    gap_of_threshold, gaps_of_parameters, unpriced_cache,
};

/// A recording of this many times the requests halves the margin of error.
const HALVING_FACTOR: usize = 4;

pub(super) fn of(
    seen: &Observations<'_>,
    finding: &Finding,
    evidence: &Evidence,
    at_target: &Performance,
) -> Vec<Gap> {
    let answer = finding.answer();
    let report = seen.request.report.as_ref();
    let scenario = seen.scenario();
    let has_doubt = |doubt: Doubt| answer.judgement.as_ref().is_some_and(|one| one.doubt == Some(doubt));

    // What may decide the verdict.
    let mut gaps = Vec::from_iter(evidence.decisive.clone().filter(|_| answer.verdict == Support::Unknown));
    let failures = seen.unexplained_failure_ratio().filter(|_| scenario.origin.caveats.is_empty());
    gaps.extend(failures.map(|ratio| Gap::UnexplainedFailures { ratio }));
    gaps.extend(has_doubt(Doubt::AssumedRetries).then_some(Gap::AssumedRetries));
    gaps.extend(has_doubt(Doubt::Batches).then_some(Gap::Batches));
    let is_guessed = scenario.agents.has_several_counts() && report.is_none() && scenario.recording.is_none();
    gaps.extend(is_guessed.then_some(Gap::AssumedCount { agent_count: seen.loads.axis.agent_count }));
    gaps.extend(of_servers(seen));
    gaps.extend(of_import(seen, true));
    gaps.extend(missing_limit(seen).filter(|_| evidence.checks.is_none()));
    gaps.extend(too_close(seen, answer));

    // What may move the numbers.
    gaps.extend(of_import(seen, false));
    let of_job_log = report.and_then(|report| report.warning.as_deref());
    let of_job_log =
        of_job_log.filter(|_| scenario.recording.is_none() && scenario.origin.caveats.is_empty());
    gaps.extend(of_job_log.map(|text| Gap::Imported { caveat: StoredCaveat::read(text) }));
    gaps.extend(report.and_then(missed_backtest));
    gaps.extend(gap_of_threshold(scenario));
    let defaults = answer.basis.defaults.clone();
    gaps.extend((!defaults.is_empty()).then_some(Gap::AssumedValues { defaults }));
    gaps.extend(if evidence.checks.is_none() { unreached_limits(seen) } else { evidence.decisive.clone() });
    let is_unpriced = !scenario.billing().has_prices() && at_target.tokens_per_minute.is_some();
    let cause =
        finding.notes().iter().find_map(missing_cost).cloned().or(is_unpriced.then_some(MissingCost::Prices));
    gaps.extend(cause.map(|cause| Gap::Cost { cause }));
    // Failed requests have their own warning.
    let of_input = of_input(scenario, report).into_iter().filter(|caveat| !caveat.is_count_of_failures());
    gaps.extend(of_input.map(|caveat| Gap::Imported { caveat }));
    gaps.extend(unpriced_cache(scenario));

    let mut all: Vec<Gap> = Vec::new();
    for gap in gaps {
        if all.iter().all(|known| !known.is_same(&gap)) {
            all.push(gap);
        }
    }
    all
}

/// Whether a gap in the list of a plan says what a note of every command says.
pub fn restates(gap: &Gap, note: &Note) -> bool {
    match (gap, note) {
        (_, Note::Gap { gap: own, .. }) => own.is_same(gap),
        (Gap::Imported { caveat }, Note::Caveat { caveat: Caveat::Imported(text), .. }) => {
            StoredCaveat::read(text).what == caveat.what
        }
        (Gap::AssumedValues { .. }, Note::Assumed { assumption: Assumption::Defaults { .. }, .. }) => true,
        (Gap::Cost { .. }, _) => missing_cost(note).is_some(),
        _ => false,
    }
}

fn missing_cost(note: &Note) -> Option<&MissingCost> {
    if let Note::Cost { cost: Cost::Missing { cause, .. }, .. } = note { Some(cause) } else { None }
}

/// The failures, losses and guesses in the input. Earlier imports have them only in their `report`.
pub(super) fn of_input(scenario: &Scenario, report: Option<&ImportSummary>) -> Vec<StoredCaveat> {
    let stored = scenario.origin.caveats.iter().map(|one| StoredCaveat::read(&one.text));
    let own: Vec<StoredCaveat> = stored.filter(|caveat| caveat.heading == StoredHeading::Input).collect();
    match report.filter(|_| own.is_empty()) {
        Some(report) => report.input_warnings.iter().map(|clause| StoredCaveat::of_input(clause)).collect(),
        None => own,
    }
}

/// The warnings and assumptions of the import that apply, and by which the scenario `overestimates` the capacity or not.
fn of_import(seen: &Observations<'_>, overestimates: bool) -> Vec<Gap> {
    let all = seen.scenario().origin.caveats.iter();
    all.filter(|caveat| caveat.overestimates == overestimates && caveat.applies(seen.most_utilized()))
        .map(|caveat| StoredCaveat::read(&caveat.text))
        .filter(|caveat| caveat.heading != StoredHeading::Input)
        .map(|caveat| Gap::Imported { caveat })
        .collect()
}

/// What the self-hosted models leave unknown.
fn of_servers(seen: &Observations<'_>) -> Vec<Gap> {
    let of_peak = seen.found.peak().map(|_| Gap::Peak);
    let at_target = seen.steady(seen.target).and_then(|point| gap_of_extrapolation(&point.done.runs));
    gaps_of_parameters(seen.scenario()).chain(of_peak).chain(at_target).collect()
}

fn missing_limit(seen: &Observations<'_>) -> Option<Gap> {
    let scenario = seen.scenario();
    let peak_call_count = scenario.recording.as_ref().map_or(0, |recording| recording.peak_call_count);
    if seen.has_no_limit() && peak_call_count == 0 {
        return Some(Gap::NoLimitSeen);
    }
    let is_missing =
        seen.has_no_limit() || scenario.replay().exceeds_recorded_calls(seen.loads.offered_hz(seen.target));
    is_missing.then_some(Gap::NoKnownLimit { peak_call_count })
}

fn too_close(seen: &Observations<'_>, answer: &Answer) -> Option<Gap> {
    if answer.judgement.as_ref().is_some_and(|one| one.doubt == Some(Doubt::BeyondMeasured)) {
        return Some(Gap::ExtrapolatedCpu);
    }
    let remedy = match &seen.scenario().recording {
        _ if seen.most_utilized().is_some_and(|resource| resource.hosting_server().is_some()) => {
            Narrowing::LoadTest
        }
        Some(recording) => Narrowing::Recording(HALVING_FACTOR * recording.replay.requests.len()),
        None => Narrowing::Runs,
    };
    let is_close = answer
        .judgement
        .as_ref()
        .map_or(seen.ceiling().is_some(), |one| one.exceeded().is_some() || seen.found.peak().is_some());
    (answer.verdict == Support::Unknown && is_close).then_some(Gap::TooClose { remedy })
}

fn missed_backtest(report: &ImportSummary) -> Option<Gap> {
    let missed = report.backtest.as_ref()?.compared.iter().filter(|one| !one.is_covered);
    let errors: Vec<(String, f64)> = missed.map(|one| (one.what.clone(), one.error.unwrap_or(0.0))).collect();
    (!errors.is_empty()).then_some(Gap::MissedBacktest { errors })
}

fn unreached_limits(seen: &Observations<'_>) -> Option<Gap> {
    let recorded = seen.recorded_load().filter(|_| !seen.is_recorded() && !seen.has_no_limit())?;
    Some(Gap::BeyondRecording { factor: seen.target / recorded })
}
