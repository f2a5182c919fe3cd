//! The five checks of a forecast at the target, and what that target needs.

use ceiling_model::swarm::Counted;
use ceiling_scenario::{CaveatFile, EvidenceCheck};
use ceiling_search::judge::{
    CheckedLoad, Doubt, ForecastChecks, Need, Reach, StoredCaveat, StoredHeading, Stretch, Support,
    contesting,
};

use super::observations::Observations;
use super::{Framework, Performance, framework_defaults};
use crate::answer::{Answer, Gap, LoadTest, OpenQuotas, Unreached};

/// What a forecast from a recording rests on. It is empty for other scenarios.
#[derive(Clone, Debug, Default)]
pub struct Evidence {
    /// The checks, with the needs of the target.
    pub checks: Option<ForecastChecks>,
    failures: Vec<(EvidenceCheck, Gap)>,
    /// The frameworks whose defaults the target exceeds.
    pub exceeded_defaults: Vec<Framework>,
    /// What decides an unknown verdict: the first failed check, or a limit that may be higher.
    pub(super) decisive: Option<Gap>,
    /// Whether the scenario does not reproduce its input, or that input is biased, so that its numbers mean nothing.
    pub(super) is_contradicted: bool,
    /// The quotas on which a yes depends.
    pub(super) open_quotas: OpenQuotas,
}

impl Evidence {
    pub(super) fn of(seen: &Observations<'_>, answer: &Answer) -> Evidence {
        let Some(checks) = at_target(seen, answer) else { return Evidence::default() };
        let open_quotas = open_quotas(seen, &checks);
        let not_reached = match &checks.reach {
            Reach::Missed(need) => Some(unreached(seen, &checks, need)),
            Reach::Mocked => Some(Gap::MockedProvider { quotas: open_quotas }),
            _ => None,
        };
        let stored = checks.failures.iter().map(|(check, caveat)| (*check, of_caveat(caveat)));
        let failures: Vec<_> =
            not_reached.map(|gap| (EvidenceCheck::Reached, gap)).into_iter().chain(stored).collect();
        let first = failures.iter().find(|(check, _)| Some(*check) == checks.first_failed());
        let doubted = answer.judgement.as_ref().filter(|one| one.doubt == Some(Doubt::MayBeHigher));
        let contested = doubted.and_then(|one| {
            contesting(
                seen.scenario(),
                one.most_utilized.as_ref().map(|load| &load.resource),
                one.exceeds_capacity(),
            )
        });
        Evidence {
            exceeded_defaults: framework_defaults::exceeded(seen.scenario(), &checks),
            decisive: contested.map(of_caveat).or_else(|| first.map(|(_, gap)| gap.clone())),
            is_contradicted: answer.verdict == Support::Unknown && checks.failures.iter().any(is_misfit),
            open_quotas,
            failures,
            checks: Some(checks),
        }
    }

    /// Why `check` fails, if it does.
    pub fn failure(&self, check: EvidenceCheck) -> Option<&Gap> {
        self.failures.iter().find(|(own, _)| *own == check).map(|(_, gap)| gap)
    }
}

/// The checks of the runs at the target. If the target is beyond the capacity, they are those of the load that it offers
/// to a larger system, whose models are as slow as at the highest load at which this one works normally.
fn at_target(seen: &Observations<'_>, answer: &Answer) -> Option<ForecastChecks> {
    let is_served = seen.headroom.saturation().is_none_or(|capacity| seen.target < capacity.value);
    let of_runs = answer.judgement.as_ref().and_then(|one| one.forecast.clone());
    of_runs.filter(|_| is_served || answer.verdict != Support::Unsupported).or_else(|| {
        let utilization = seen.headroom.demands.first().map_or(0.0, |one| seen.utilization(one, seen.target));
        let of_reference = seen.loads.reference().done.judgement.forecast.as_ref();
        let load = CheckedLoad {
            peak_hz: seen.loads.offered_hz(seen.target),
            agent_count: seen.loads.axis.agent_count,
            is_recorded: seen.is_recorded(),
            utilization: (!seen.has_no_limit()).then_some(utilization.min(1.0)),
            stretch: of_reference.map_or(Stretch::NONE, |checks| checks.stretch.without_waits()),
        };
        ForecastChecks::new(seen.scenario(), load)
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
fn open_quotas(seen: &Observations<'_>, checks: &ForecastChecks) -> OpenQuotas {
    let performance = Performance::at(seen, seen.target);
    let needed = |count: Option<f64>, is_of_calls: bool| {
        let is_open =
            checks.unstated_quotas.iter().any(|counts| (*counts == Counted::Requests) == is_of_calls);
        count.filter(|_| is_open).map(|count| count / checks.utilization_max)
    };
    OpenQuotas {
        call_count: needed(performance.calls_per_minute, true),
        token_count: needed(performance.tokens_per_minute, false),
    }
}

fn unreached(seen: &Observations<'_>, checks: &ForecastChecks, need: &Need) -> Gap {
    let scenario = seen.scenario();
    let recording = scenario.recording.as_ref();
    let has_few_spans =
        recording.is_some_and(|one| one.has_jobs || one.replay.ops.len() <= 3 * one.replay.requests.len());
    let probed = scenario.origin.written.reached.as_ref().and_then(|reached| reached.probe_clients);
    let wanted_clients =
        checks.needs.first().map_or(0.0, |requests| requests.wanted_count(checks.utilization_max));
    let test = match probed {
        Some(count) if f64::from(count) >= wanted_clients => LoadTest::AfterProbe(count),
        None if has_few_spans => LoadTest::Recording,
        _ if seen.loads.axis.is_rate() => LoadTest::ProbeAtRate(seen.target),
        _ => LoadTest::ProbeWithUsers(seen.target),
    };
    let unreached = Unreached {
        need: need.clone(),
        wanted_count: need.wanted_count(checks.utilization_max).ceil(),
        has_one_model: checks.has_one_model(),
        has_no_limit: seen.has_no_limit(),
        states_all_limits: scenario.origin.written.no_other_limits,
        test,
    };
    Gap::Unreached { unreached: Box::new(unreached) }
}
