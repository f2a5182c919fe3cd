//! Lists what a plan does not know, with the most decisive first.

use ceiling_answer::answer::{
    Answer, Assumption, Cost, Finding, Gap, MissingCost, Narrowing, Note, gap_of_extrapolation,
    gap_of_threshold, gaps_of_parameters, unpriced_cache,
};
use ceiling_answer::plan::ImportSummary;
use ceiling_scenario::Scenario;
use ceiling_search::judge::{Caveat, Doubt, StoredCaveat, StoredHeading, Support};
use ceiling_wording::gaps::OpenQuestion;
use ceiling_wording::terms::Terms;
use serde::Serialize;

use crate::evidence::Evidence;
use crate::names;
use crate::performance::Performance;
use crate::survey::Survey;

/// A recording of this many times the requests halves the margin of error.
const HALVING_FACTOR: usize = 4;

/// Something that is not known, with the sentences on it and on the measurement that would settle it.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct Unknown {
    #[serde(flatten)]
    pub(crate) words: OpenQuestion,
    #[serde(skip)]
    pub(crate) gap: Gap,
    /// Whether the answer of every command has a note that says the same.
    #[serde(skip)]
    pub(crate) is_note: bool,
}

impl Unknown {
    pub(crate) fn new(gap: Gap, terms: &Terms) -> Unknown {
        Unknown { words: OpenQuestion::sentences(&gap, terms), gap, is_note: false }
    }

    /// The caveat of the import that it repeats.
    pub(crate) fn imported(&self) -> Option<&StoredCaveat> {
        match &self.gap {
            Gap::Imported { caveat } => Some(caveat),
            _ => None,
        }
    }
}

pub(crate) fn of(
    survey: &Survey<'_>,
    finding: &Finding,
    evidence: &Evidence,
    at_target: &Performance,
) -> Vec<Unknown> {
    let answer = finding.answer();
    let notes = finding.notes();
    let scenario = survey.runner.scenario();
    let has_doubt = |doubt: Doubt| answer.judgement.as_ref().is_some_and(|one| one.doubt == Some(doubt));

    // What may decide the verdict.
    let mut gaps = Vec::from_iter(evidence.decisive.clone().filter(|_| answer.verdict == Support::Unknown));
    let failures = survey.unexplained_failures().filter(|_| scenario.origin.caveats.is_empty());
    gaps.extend(failures.map(|ratio| Gap::UnexplainedFailures { ratio }));
    gaps.extend(has_doubt(Doubt::AssumedRetries).then_some(Gap::AssumedRetries));
    gaps.extend(has_doubt(Doubt::Batches).then_some(Gap::Batches));
    gaps.extend(first_count(survey));
    gaps.extend(of_servers(survey));
    gaps.extend(of_import(survey, true));
    gaps.extend(missing_limit(survey).filter(|_| evidence.checks.is_empty()));
    gaps.extend(too_close(survey, answer));

    // What may move the numbers.
    gaps.extend(of_import(survey, false));
    let of_job_log = survey.report.and_then(|report| report.warning.as_deref());
    let of_job_log =
        of_job_log.filter(|_| scenario.recording.is_none() && scenario.origin.caveats.is_empty());
    gaps.extend(of_job_log.map(|text| Gap::Imported { caveat: StoredCaveat::read(text) }));
    gaps.extend(survey.report.and_then(missed_backtest));
    gaps.extend(gap_of_threshold(scenario));
    let defaults = answer.basis.defaults.clone();
    gaps.extend((!defaults.is_empty()).then_some(Gap::AssumedValues { defaults }));
    gaps.extend(if evidence.checks.is_empty() {
        unreached_limits(survey)
    } else {
        evidence.decisive.clone()
    });
    let is_unpriced = !scenario.billing().has_prices() && at_target.tokens_per_minute.is_some();
    let cause = notes.iter().find_map(missing_cost).cloned().or(is_unpriced.then_some(MissingCost::Prices));
    gaps.extend(cause.map(|cause| Gap::Cost { cause }));
    // Failed requests have their own warning.
    let of_input =
        of_input(scenario, survey.report).into_iter().filter(|caveat| !caveat.is_count_of_failures());
    gaps.extend(of_input.map(|caveat| Gap::Imported { caveat }));
    gaps.extend(unpriced_cache(scenario));

    let mut all: Vec<Unknown> = Vec::new();
    for gap in gaps {
        if all.iter().all(|known| !known.gap.is_same(&gap)) {
            let is_note = notes.iter().any(|note| restates(&gap, note));
            all.push(Unknown { is_note, ..Unknown::new(gap, &names::terms(survey)) });
        }
    }
    all
}

/// Whether a gap in the list of a plan says what a note of every command says.
pub(crate) fn restates(gap: &Gap, note: &Note) -> bool {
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
pub(crate) fn of_input(scenario: &Scenario, report: Option<&ImportSummary>) -> Vec<StoredCaveat> {
    let stored = scenario.origin.caveats.iter().map(|one| StoredCaveat::read(&one.text));
    let own: Vec<StoredCaveat> = stored.filter(|caveat| caveat.heading == StoredHeading::Input).collect();
    match report.filter(|_| own.is_empty()) {
        Some(report) => report.input_warnings.iter().map(|clause| StoredCaveat::of_input(clause)).collect(),
        None => own,
    }
}

/// The warnings and assumptions of the import that apply, and by which the scenario `overestimates` the capacity or not.
fn of_import(survey: &Survey<'_>, overestimates: bool) -> Vec<Gap> {
    let all = survey.runner.scenario().origin.caveats.iter();
    all.filter(|caveat| caveat.overestimates == overestimates && caveat.applies(survey.bottleneck()))
        .map(|caveat| StoredCaveat::read(&caveat.text))
        .filter(|caveat| caveat.heading != StoredHeading::Input)
        .map(|caveat| Gap::Imported { caveat })
        .collect()
}

/// What the self-hosted models leave unknown.
fn of_servers(survey: &Survey<'_>) -> Vec<Gap> {
    let of_peak = survey.found.peak().map(|_| Gap::Peak);
    let at_target = survey.steady(survey.target).and_then(|point| gap_of_extrapolation(&point.runs));
    gaps_of_parameters(survey.runner.scenario()).chain(of_peak).chain(at_target).collect()
}

fn missing_limit(survey: &Survey<'_>) -> Option<Gap> {
    let scenario = survey.runner.scenario();
    let peak_call_count = scenario.recording.as_ref().map_or(0, |recording| recording.peak_call_count);
    if survey.has_no_limit() && peak_call_count == 0 {
        return Some(Gap::NoLimitSeen);
    }
    let is_missing =
        survey.has_no_limit() || scenario.replay().exceeds_recorded_calls(survey.offered_hz(survey.target));
    is_missing.then_some(Gap::NoKnownLimit { peak_call_count })
}

fn too_close(survey: &Survey<'_>, answer: &Answer) -> Option<Gap> {
    if answer.judgement.as_ref().is_some_and(|one| one.doubt == Some(Doubt::BeyondMeasured)) {
        return Some(Gap::ExtrapolatedCpu);
    }
    let remedy = match &survey.runner.scenario().recording {
        _ if survey.bottleneck().is_some_and(|resource| resource.hosting_server().is_some()) => {
            Narrowing::LoadTest
        }
        Some(recording) => Narrowing::Recording(HALVING_FACTOR * recording.replay.requests.len()),
        None => Narrowing::Runs,
    };
    let is_close = answer
        .judgement
        .as_ref()
        .map_or(survey.ceiling().is_some(), |one| one.exceeded().is_some() || survey.peak().is_some());
    (answer.verdict == Support::Unknown && is_close).then_some(Gap::TooClose { remedy })
}

fn missed_backtest(report: &ImportSummary) -> Option<Gap> {
    let missed = report.backtest.as_ref()?.compared.iter().filter(|one| !one.is_covered);
    let errors: Vec<(String, f64)> = missed.map(|one| (one.what.clone(), one.error.unwrap_or(0.0))).collect();
    (!errors.is_empty()).then_some(Gap::MissedBacktest { errors })
}

fn unreached_limits(survey: &Survey<'_>) -> Option<Gap> {
    let recorded = survey.recorded_load().filter(|_| !survey.is_recorded() && !survey.has_no_limit())?;
    Some(Gap::BeyondRecording { factor: survey.target / recorded })
}

/// The assumption that is made if a scenario lists several agent counts and none was recorded.
fn first_count(survey: &Survey<'_>) -> Option<Gap> {
    let is_guessed = survey.runner.has_several_counts
        && survey.report.is_none()
        && survey.runner.scenario().recording.is_none();
    is_guessed.then_some(Gap::AssumedCount { agent_count: survey.runner.axis.agent_count })
}
