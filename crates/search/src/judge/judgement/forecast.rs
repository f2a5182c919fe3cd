//! The five checks that a forecast from a recording must pass. They do not know the kind of system.
//!
//! The import decides the first four, and writes each failure into the scenario as a caveat. The fifth depends on the load.

use ceiling_core::metrics::{MetricKey, ResourceLoad};
use ceiling_core::quantities::Number;
use ceiling_model::swarm::Counted;
use ceiling_scenario::{CaveatFile, EvidenceCheck, Scenario};

use super::needs::{Need, NeedSubject, Stretch, needs};

/// What the quotas of a provider count.
const QUOTAS: [Counted; 2] = [Counted::Requests, Counted::Tokens];
/// A limit that nobody knows may lie just above what was seen. A load keeps this margin to it, unless the user sets another.
const UTILIZATION_DEFAULT: f64 = 0.8;
/// An unknown limit does not matter if a known one saturates before this multiple of what was seen. Demands have about that error.
const KNOWN_LIMIT_FACTOR: f64 = 1.1;

/// The outcome of the five checks at one load.
#[derive(Clone, Debug, PartialEq)]
pub struct ForecastChecks {
    /// The caveats of the import that fail a check, in the order of the checks.
    pub failures: Vec<(EvidenceCheck, CaveatFile)>,
    /// What the load needs.
    pub needs: Vec<Need>,
    /// How much longer the work takes at that load than on an idle system.
    pub stretch: Stretch,
    /// The outcome of the fifth check.
    pub reach: Reach,
    /// The fraction of what was seen that the load may need.
    pub utilization_max: f64,
    /// Where only a mock has answered that load: what the quotas count that are not stated.
    pub unstated_quotas: Vec<Counted>,
}

/// Whether the system was seen to handle what a load needs.
#[derive(Clone, Debug, PartialEq)]
pub enum Reach {
    /// It was.
    Seen,
    /// It was not, but the user states that the known limits are all.
    Stated,
    /// It was not. This need exceeds what was seen by the largest factor.
    Missed(Need),
    /// The application was, but only against a mock, and the model has no stated quota.
    Mocked,
}

/// A load at which a forecast is checked.
#[derive(Clone, Copy, Debug)]
pub struct CheckedLoad {
    /// The requests per second in the peak phase.
    pub peak_hz: f64,
    /// The number of workers or users.
    pub agent_count: u32,
    /// Whether it is at most the recorded load.
    pub is_recorded: bool,
    /// The utilization of the bottleneck, or `None` if no limit is known.
    pub utilization: Option<f64>,
    /// How much longer the work takes than on an idle system.
    pub stretch: Stretch,
}

/// Whether a caveat concerns only higher rates than `peak_hz`.
pub(super) fn passes_at(caveat: &CaveatFile, peak_hz: f64) -> bool {
    caveat.passes_up_to.is_some_and(|rate_hz| peak_hz <= rate_hz.get())
}

impl ForecastChecks {
    /// Returns `None` unless the scenario states what its import has seen.
    pub fn new(scenario: &Scenario, load: CheckedLoad) -> Option<ForecastChecks> {
        let (origin, limits) = (&scenario.origin, &scenario.ceiling.limits);
        let sustained = origin.written.reached.as_ref()?.sustained.map_or(0.0, Number::get);
        let check = |one: &CaveatFile| {
            if passes_at(one, load.peak_hz) {
                return None;
            }
            let of_signs = (one.overestimates && !load.is_recorded).then_some(EvidenceCheck::Consistent);
            Some((
                one.fails.or(one.has_failures.then_some(EvidenceCheck::Reproduces)).or(of_signs)?,
                one.clone(),
            ))
        };
        let mut failures: Vec<(EvidenceCheck, CaveatFile)> =
            origin.caveats.iter().filter_map(check).collect();
        failures.sort_by_key(|(check, _)| *check);
        let levels = limits
            .iter()
            .filter(|limit| limit.figure() == Some(MetricKey::BusiestResource) && limit.relation.is_upper());
        let utilization_max =
            levels.map(|limit| limit.level.min(1.0)).reduce(f64::min).unwrap_or(UTILIZATION_DEFAULT);
        let mut needs = needs(scenario, load.peak_hz, load.agent_count);
        // Without any limit, short peaks do not show which rate the system can keep up.
        if let (None, Some(requests)) = (load.utilization, needs.first_mut()) {
            *requests = Need::new(NeedSubject::Requests, requests.count, requests.reached.min(sustained));
        }
        let ratio_max = utilization_max.max(KNOWN_LIMIT_FACTOR * load.utilization.unwrap_or(0.0));
        // A recording shows the latency at its own load, but no headroom.
        let is_shown = load.is_recorded
            && (load.utilization.is_some() || limits.iter().all(|limit| !limit.limited.is_utilization()));
        let unstated =
            needs.iter().filter(|_| !is_shown).map(|need| unstated_quotas(scenario, need, ratio_max));
        let unstated_quotas = unstated.max_by_key(Vec::len).unwrap_or_default();
        needs.iter_mut().for_each(|need| load.stretch.apply(scenario, need));
        let missed = needs.iter().filter(|need| need.load_factor > ratio_max);
        let reach = match missed.max_by(|one, other| one.load_factor.total_cmp(&other.load_factor)) {
            Some(_) if !is_shown && origin.written.no_other_limits && load.utilization.is_some() => {
                Reach::Stated
            }
            Some(need) if !is_shown => Reach::Missed(need.clone()),
            // One stated quota shows that the user has looked them up.
            _ if unstated_quotas.len() < QUOTAS.len() => Reach::Seen,
            _ if origin.written.no_other_limits => Reach::Stated,
            _ => Reach::Mocked,
        };
        Some(ForecastChecks {
            failures,
            needs,
            stretch: load.stretch,
            reach,
            utilization_max,
            unstated_quotas,
        })
    }

    /// Whether the load needs exactly one model, which then needs no name.
    pub fn has_one_model(&self) -> bool {
        self.needs.iter().filter(|one| matches!(one.subject, NeedSubject::Model(_))).count() == 1
    }

    /// The first check that fails.
    pub fn first_failed(&self) -> Option<EvidenceCheck> {
        self.failures.first().map(|(check, _)| *check).or(matches!(
            self.reach,
            Reach::Missed(_) | Reach::Mocked
        )
        .then_some(EvidenceCheck::Reached))
    }
}

/// The quotas that a model lacks, if `need` exceeds `ratio_max` of what the real model has answered at once.
fn unstated_quotas(scenario: &Scenario, need: &Need, ratio_max: f64) -> Vec<Counted> {
    let (NeedSubject::Model(name), Some(models)) = (&need.subject, scenario.named_models()) else {
        return Vec::new();
    };
    let real = scenario.origin.written.reached.as_ref().and_then(|reached| reached.real_calls.get(name));
    let is_mocked = real.is_some_and(|count| need.count > ratio_max * f64::from(*count));
    let own = || models.list.iter().filter(|model| model.name == *name).flat_map(|model| &model.quotas);
    let is_stated = |counts: Counted| {
        own().any(|index| {
            (models.quotas[usize::from(*index)].counts == Counted::Requests) == (counts == Counted::Requests)
        })
    };
    QUOTAS.into_iter().filter(|counts| is_mocked && !is_stated(*counts)).collect()
}

/// The caveat by which the capacity of `bottleneck` may be higher than in the scenario, so that a violation proves nothing.
/// `is_of_capacity` says whether more than a latency is violated.
pub fn contesting<'a>(
    scenario: &'a Scenario,
    bottleneck: Option<&ResourceLoad>,
    is_of_capacity: bool,
) -> Option<&'a CaveatFile> {
    // If the unit or the sample of the requests is in doubt, so is their demand.
    let is_general = |one: &CaveatFile| !is_of_capacity || one.fails == Some(EvidenceCheck::Complete);
    let applies =
        |one: &&CaveatFile| if one.about.is_some() { one.applies(bottleneck) } else { is_general(one) };
    scenario.origin.caveats.iter().filter(|one| one.underestimates).find(applies)
}
