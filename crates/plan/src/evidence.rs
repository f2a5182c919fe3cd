//! The five checks of a forecast, and what the target needs.

use ceiling_answer::answer::{Answer, Gap, LoadTest, OpenQuotas, Unreached};
use ceiling_model::swarm::Counted;
use ceiling_scenario::{CaveatFile, EvidenceCheck};
use ceiling_search::judge::{
    CheckedLoad, Doubt, ForecastChecks, Need, NeedSubject, Reach, StoredCaveat, StoredHeading, Stretch,
    Support, contesting,
};
use ceiling_wording::forecast::{self, CHECKS};
use ceiling_wording::gaps::OpenQuestion;
use ceiling_wording::phrases::sentence_case;
use serde::Serialize;

use crate::framework_defaults::exceeded_defaults;
use crate::load::Unit;
use crate::names;
use crate::note::PlanNote;
use crate::survey::Survey;

/// The outcome of one check.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct Check {
    pub(crate) name: &'static str,
    pub(crate) passes: bool,
    /// What the check has found, as a sentence.
    pub(crate) finding: String,
    /// The step that would settle a failed check, as a sentence.
    pub(crate) remedy: Option<String>,
}

/// How many of one thing the target needs at once, and how many the system was seen to handle.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct NeedRow {
    /// `requests`, `model` or `span`.
    kind: &'static str,
    name: Option<String>,
    at_once: f64,
    reached: f64,
}

/// What a forecast from a recording rests on. It is empty for other scenarios.
#[derive(Clone, Debug, Default, Serialize)]
pub(crate) struct Evidence {
    pub(crate) checks: Vec<Check>,
    needs: Vec<NeedRow>,
    /// What the target needs, and the defaults that this exceeds.
    #[serde(skip)]
    pub(crate) demands: Vec<PlanNote>,
    /// A sentence on how the provider counts tokens.
    #[serde(skip)]
    pub(crate) token_rule: Option<String>,
    /// What decides an unknown verdict: the first failed check, or a limit that may be higher.
    #[serde(skip)]
    pub(crate) decisive: Option<Gap>,
    /// Whether the scenario does not reproduce its input, or that input is biased, so that its numbers mean nothing.
    #[serde(skip)]
    pub(crate) is_contradicted: bool,
    /// Whether a failed check already states the quota that the target needs.
    #[serde(skip)]
    pub(crate) is_mocked: bool,
    /// The quotas on which a yes depends.
    #[serde(skip)]
    pub(crate) open_quotas: OpenQuotas,
}

impl Evidence {
    pub(crate) fn new(survey: &Survey<'_>, answer: &Answer) -> Evidence {
        let (scenario, judgement) = (survey.runner.scenario(), answer.judgement.as_ref());
        let token_rule = token_rule(survey);
        let Some(all) = at_target(survey, answer) else {
            return Evidence { token_rule, ..Evidence::default() };
        };
        let failure = |check: EvidenceCheck| match &all.reach {
            Reach::Missed(need) if check == EvidenceCheck::Reached => Some(unreached(survey, &all, need)),
            Reach::Mocked if check == EvidenceCheck::Reached => {
                Some(Gap::MockedProvider { quotas: open_quotas(survey, &all) })
            }
            _ => all.failures.iter().find(|(own, _)| *own == check).map(|(_, caveat)| of_caveat(caveat)),
        };
        let outcome = |(check, name, shown): (EvidenceCheck, &'static str, &str)| {
            let is_stated = check == EvidenceCheck::Reached && all.reach == Reach::Stated;
            let shown =
                if is_stated { "not seen, but you state that there is no other limit" } else { shown };
            match failure(check).map(|gap| OpenQuestion::sentences(&gap, &names::terms(survey))) {
                Some(OpenQuestion { what, measure }) => {
                    Check { name, passes: false, finding: what, remedy: Some(measure) }
                }
                None => Check { name, passes: true, finding: sentence_case(shown) + ".", remedy: None },
            }
        };
        let contested = judgement.filter(|one| one.doubt == Some(Doubt::MayBeHigher)).and_then(|one| {
            contesting(
                scenario,
                one.most_utilized.as_ref().map(|load| &load.resource),
                one.exceeds_capacity(),
            )
        });
        let needs =
            (!all.needs.is_empty()).then(|| PlanNote::NeedsOfTarget { checks: Box::new(all.clone()) });
        Evidence {
            checks: CHECKS.map(outcome).to_vec(),
            needs: all.needs.iter().map(NeedRow::new).collect(),
            demands: needs.into_iter().chain(exceeded_defaults(scenario, &all)).collect(),
            token_rule,
            is_contradicted: answer.verdict == Support::Unknown && all.failures.iter().any(is_misfit),
            open_quotas: open_quotas(survey, &all),
            is_mocked: all.reach == Reach::Mocked,
            decisive: contested.map(of_caveat).or_else(|| failure(all.first_failed()?)),
        }
    }
}

/// The checks of the runs at the target. If the target is beyond the capacity, they are those of the load that it offers
/// to a larger system, whose models are as slow as at the highest load at which this one works normally.
fn at_target(survey: &Survey<'_>, answer: &Answer) -> Option<ForecastChecks> {
    let is_served = survey.capacity().is_none_or(|capacity| survey.target < capacity.value);
    let of_runs = answer.judgement.as_ref().and_then(|one| one.forecast.clone());
    of_runs.filter(|_| is_served || answer.verdict != Support::Unsupported).or_else(|| {
        let utilization =
            survey.demands.first().map_or(0.0, |demand| survey.utilization(demand, survey.target));
        let utilization = (!survey.has_no_limit()).then_some(utilization.min(1.0));
        let of_reference = survey.reference().judgement.forecast.as_ref();
        let load = CheckedLoad {
            peak_hz: survey.offered_hz(survey.target),
            agent_count: survey.runner.axis.agent_count,
            is_recorded: survey.is_recorded(),
            utilization,
            stretch: of_reference.map_or(Stretch::NONE, |checks| checks.stretch.without_waits()),
        };
        ForecastChecks::new(survey.runner.scenario(), load)
    })
}

fn is_misfit((_, caveat): &(EvidenceCheck, CaveatFile)) -> bool {
    matches!(caveat.fails, Some(EvidenceCheck::Reproduces | EvidenceCheck::Complete))
        && (caveat.overestimates || caveat.underestimates)
}

/// A caveat that decides is stated as a finding, and not as an assumption.
fn of_caveat(caveat: &CaveatFile) -> Gap {
    Gap::Imported {
        caveat: StoredCaveat { heading: StoredHeading::Warning, ..StoredCaveat::read(&caveat.text) },
    }
}

/// The quotas that the target needs, and that are neither stated nor tested.
fn open_quotas(survey: &Survey<'_>, checks: &ForecastChecks) -> OpenQuotas {
    let performance = survey.performance(survey.target);
    let is_open = |is_of_calls: bool| {
        checks.unstated_quotas.iter().any(|counts| (*counts == Counted::Requests) == is_of_calls)
    };
    OpenQuotas {
        call_count: performance
            .calls_per_minute
            .filter(|_| is_open(true))
            .map(|count| count / checks.utilization_max),
        token_count: performance
            .tokens_per_minute
            .filter(|_| is_open(false))
            .map(|count| count / checks.utilization_max),
    }
}

fn unreached(survey: &Survey<'_>, checks: &ForecastChecks, need: &Need) -> Gap {
    let scenario = survey.runner.scenario();
    let has_few_spans = scenario
        .recording
        .as_ref()
        .is_some_and(|one| one.has_jobs || one.replay.ops.len() <= 3 * one.replay.requests.len());
    let probed = scenario.origin.written.reached.as_ref().and_then(|reached| reached.probe_clients);
    let wanted_clients =
        checks.needs.first().map_or(0.0, |requests| requests.wanted_count(checks.utilization_max));
    let test = match probed {
        Some(count) if f64::from(count) >= wanted_clients => LoadTest::AfterProbe(count),
        None if has_few_spans => LoadTest::Recording,
        _ if survey.runner.axis.unit == Unit::Rate => LoadTest::ProbeAtRate(survey.target),
        _ => LoadTest::ProbeWithUsers(survey.target),
    };
    let unreached = Unreached {
        need: need.clone(),
        wanted_count: need.wanted_count(checks.utilization_max).ceil(),
        has_one_model: forecast::has_one_model(checks),
        has_no_limit: survey.has_no_limit(),
        states_all_limits: scenario.origin.written.no_other_limits,
        test,
    };
    Gap::Unreached { unreached: Box::new(unreached) }
}

/// How the first model with a quota on tokens counts them.
fn token_rule(survey: &Survey<'_>) -> Option<String> {
    let loaded = survey.runner.study.base();
    let models = loaded.scenario.named_models().filter(|_| loaded.scenario.recording.is_some())?;
    let is_of_tokens =
        |index: &u16| !matches!(models.quotas[usize::from(*index)].counts, Counted::Requests | Counted::Cost);
    let preset = |name: &str| {
        loaded.file.model.iter().find(|file| file.name == name).and_then(|file| file.preset.as_deref())
    };
    let model = models.list.iter().find(|model| model.quotas.iter().any(is_of_tokens));
    let model = model.or_else(|| models.list.iter().find(|model| preset(&model.name).is_some()))?;
    let source =
        preset(&model.name).map_or("no provider is known".to_owned(), |name| format!("preset `{name}`"));
    Some(format!(
        "A quota on tokens counts {} ({source}).",
        forecast::token_rule(model.accounting, model.max_tokens)
    ))
}

impl NeedRow {
    fn new(need: &Need) -> NeedRow {
        let (kind, name) = match &need.subject {
            NeedSubject::Requests => ("requests", None),
            NeedSubject::Model(name) => ("model", Some(name.clone())),
            NeedSubject::Span(name) => ("span", Some(name.clone())),
        };
        NeedRow { kind, name, at_once: need.count, reached: need.reached }
    }
}
