//! The notes on an imported scenario: what its load needs of the models, and what its recording leaves unknown.

use ceiling_core::metrics::{MetricKey, ResourceLoad};
use ceiling_experiment::run::fullest_resource;
use ceiling_model::swarm::{Replay, ReplayOp};
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::Scenario;
use ceiling_search::judge::Caveat;
use ceiling_search::judge::demand::has_slowdown;
use ceiling_search::search::FoundCeiling;

use crate::answer::{Axis, Gap, Load, Note, Observed, Place, Simulated, WayToLimit};

pub(super) fn notes(observed: &Observed<'_>) -> Vec<Note> {
    let scenario = observed.scenario();
    let has_no_limit = scenario.replay().has_no_limit(&scenario.topologies[observed.topology])
        || observed.found().is_some_and(FoundCeiling::is_unknown) && !scenario.origin.may_overstate_work();
    let focus = observed.focus().filter(|_| !has_no_limit);
    let notes = match &focus {
        Some(focus) => at_load(observed, focus),
        None => without_limit(observed).filter(|_| has_no_limit),
    };
    let bottleneck = focus.and_then(|focus| fullest_resource(focus.runs));
    [notes.unwrap_or_default(), of_import(scenario, bottleneck.as_ref())].concat()
}

/// The import's warnings, and its assumptions about `bottleneck`.
pub(in crate::answer) fn of_import(scenario: &Scenario, bottleneck: Option<&ResourceLoad>) -> Vec<Note> {
    let relevant = scenario.origin.caveats.iter().filter(|caveat| caveat.applies(bottleneck));
    relevant
        .map(|one| Note::Caveat { caveat: Caveat::Imported(one.text.clone()), place: Place::default() })
        .collect()
}

/// What the stated load needs if nothing waits, and the way to set a limit.
fn without_limit(observed: &Observed<'_>) -> Option<Vec<Note>> {
    let scenario = observed.scenario();
    let recording = scenario.recording.as_ref()?;
    let (load, agent_count) = observed.stated_load();
    let rate_hz = match &scenario.workload.arrivals {
        _ if load.axis == Axis::Rate => load.value,
        ArrivalPlan::Closed { think, .. } => {
            f64::from(agent_count) / (think.mean() + recording.replay.mean(|request| request.latency.as_s()))
        }
        arrivals => arrivals.rate_hz(agent_count).unwrap_or(0.0),
    };
    let way = match recording.replay.has(ReplayOp::is_call) {
        _ if recording.has_jobs && !scenario.replay().counts_users() => WayToLimit::Workers,
        true => WayToLimit::Provider,
        false => WayToLimit::Import,
    };
    Some(
        demand(scenario, &recording.replay, load, rate_hz)
            .into_iter()
            .chain([Note::WayToLimit { way, peak_call_count: recording.peak_call_count }])
            .collect(),
    )
}

/// What the models must provide at the load of the answer.
fn at_load(observed: &Observed<'_>, focus: &Simulated<'_>) -> Option<Vec<Note>> {
    let scenario = observed.scenario();
    let recording = scenario.recording.as_ref()?;
    // Throughput is proportional to the rate of open arrivals, but not to the number of users.
    let (load, factor) = match (&focus.load.axis, observed.found().and_then(|found| found.estimate)) {
        (Axis::Requests { .. }, Some(ceiling)) => {
            (focus.load.axis.at(ceiling.mean), ceiling.mean / focus.load.value)
        }
        (Axis::Requests { .. } | Axis::Rate, _) => (focus.load.clone(), 1.0),
        _ => (Load::of_count(scenario, focus.agent_count), 1.0),
    };
    // A saturated system completes less than a stated rate.
    let is_rate = matches!(load.axis, Axis::Rate);
    let rate_hz = if is_rate { load.value } else { factor * focus.mean(MetricKey::Throughput) };
    let origin = &scenario.origin.written;
    let is_beyond = scenario.replay().exceeds_recorded_calls(rate_hz)
        && !origin.no_other_limits
        && origin.reached.is_none();
    let unlimited = is_beyond.then_some(Gap::UnlimitedModels { peak_call_count: recording.peak_call_count });
    let gaps = unlimited.into_iter().chain(unpriced_cache(scenario)).map(|gap| Note::Gap { gap });
    Some(demand(scenario, &recording.replay, load, rate_hz).into_iter().chain(gaps).collect())
}

/// What `rate_hz` requests per second need of the models, if anything.
fn demand(scenario: &Scenario, replay: &Replay, load: Load, rate_hz: f64) -> Option<Note> {
    let calls_per_minute = 60.0 * (rate_hz * per_request(replay, |_, _| 1.0));
    let tokens_per_minute = 60.0 * (rate_hz * per_request(replay, |_, tokens| tokens));
    // The calls of a self-hosted model, or of one that slows down, do not take their recorded time.
    let is_as_recorded = scenario.hosted().next().is_none() && !has_slowdown(scenario);
    let calls_at_once = is_as_recorded.then(|| rate_hz * per_request(replay, |time_s, _| time_s));
    (calls_per_minute != 0.0).then_some(Note::ModelDemand {
        load,
        calls_at_once,
        calls_per_minute,
        tokens_per_minute,
    })
}

/// The mean sum of an `amount` over the calls of a request. It gets the seconds and the tokens of each.
fn per_request(replay: &Replay, amount: fn(f64, f64) -> f64) -> f64 {
    replay.mean_total(|op| match op {
        ReplayOp::Call { time, tokens, .. } => {
            amount(time.as_s(), tokens.values().map(f64::from).iter().sum())
        }
        _ => 0.0,
    })
}

/// The gap if recorded cache hits are billed like new input.
pub fn unpriced_cache(scenario: &Scenario) -> Option<Gap> {
    let models = scenario.named_models()?;
    let model = scenario.recording.as_ref()?.replay.ops.iter().find_map(|op| match op {
        ReplayOp::Call { route, tokens, .. } if tokens.cache_read > 0 => Some(models.first_of(*route))
            .filter(|model| {
                model.prices.is_some_and(|prices| prices.input > 0 && prices.cache_read == prices.input)
            }),
        _ => None,
    })?;
    Some(Gap::UnpricedCache { model: model.name.clone() })
}
