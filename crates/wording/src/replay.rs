//! The sentences about a scenario that replays a recording: its load in the user's unit, what that load needs, and what
//! the recording leaves unknown.

use ceiling_core::metrics::{MetricKey, ResourceLoad};
use ceiling_model::internal::{Replay, ReplayOp};
use ceiling_model::workload::ArrivalPlan;
use ceiling_numbers::{counted, with_separators};
use ceiling_scenario::Model;
use ceiling_study::answer::{Gap, Note, WayToLimit};
use ceiling_study::judge::{Caveat, Doubt, Judgement, Support};
use ceiling_study::run::{RunResult, fullest_resource, pooled_estimate};

use crate::notation::Notation;
use crate::reasons::reason;
use crate::terms::Terms;
use crate::verdict::{Claim, VerdictText};

/// The load of a replay: `6 users`, `1.20 requests/s`, or `1.20 requests/s with 16 workers`.
pub fn load(scenario: &Model, agent_count: u32) -> String {
    if scenario.counts_users() {
        return counted(agent_count, "user");
    }
    match scenario.workload.arrivals.rate_hz(agent_count) {
        Some(rate_hz) => rate(rate_hz) + &with_workers(scenario, agent_count),
        None => counted(agent_count, "agent"),
    }
}

/// Such as ` with 16 workers`. It is empty if the agent count is only assumed.
pub fn with_workers(scenario: &Model, agent_count: u32) -> String {
    match scenario.assumes_agents(agent_count) {
        true => String::new(),
        false => format!(" with {}", counted(agent_count, "worker")),
    }
}

fn rate(rate_hz: f64) -> String {
    let (unit_s, symbol) = if rate_hz >= 0.01 { (1.0, "s") } else { (3_600.0, "h") };
    format!("{} requests/{symbol}", amount(rate_hz * unit_s))
}

/// Three significant digits, with thousands separators.
pub fn amount(value: f64) -> String {
    with_separators(&Notation::Plain.number(ceiling_numbers::rounded(value, 3), 3))
}

/// States the verdict on the load at one agent count as a clause.
pub fn verdict(scenario: &Model, judgement: &Judgement, agent_count: u32) -> VerdictText {
    let load = load(scenario, agent_count);
    let reason = reason(judgement, &Terms::of(scenario));
    match judgement.support() {
        Support::Unsupported => Claim::DoesNotSupport(load).because(&reason),
        Support::Unknown if judgement.doubt == Some(Doubt::NoLimitKnown) => no_limit(scenario).into(),
        Support::Supported => Claim::Supports(load).with_evidence(&reason),
        Support::Unknown => Claim::UndecidedFor(load).because(&reason),
    }
}

/// The claim that the capacity is unknown.
pub fn no_limit(scenario: &Model) -> Claim {
    Claim::NoLimitSeen(scenario.recording.as_ref().map_or(0, |recording| recording.peak_call_count))
}

/// The notes on what the scenario's load at `agent_count` needs if nothing waits, and on the keys that set limits.
pub fn needs_without_limit(scenario: &Model, agent_count: u32) -> Vec<Note> {
    let Some(recording) = &scenario.recording else { return Vec::new() };
    let rate_hz = match &scenario.workload.arrivals {
        ArrivalPlan::Closed { think, .. } => {
            f64::from(agent_count) / (think.mean() + recording.replay.mean(|request| request.latency.as_s()))
        }
        arrivals => arrivals.rate_hz(agent_count).unwrap_or(0.0),
    };
    let way = match recording.replay.has(ReplayOp::is_call) {
        _ if recording.has_jobs && !scenario.counts_users() => WayToLimit::Workers,
        true => WayToLimit::Provider,
        false => WayToLimit::Import,
    };
    let demand = demand(scenario, &recording.replay, load(scenario, agent_count), rate_hz);
    demand.into_iter().chain([Note::WayToLimit { way }]).chain(caveats(scenario, None)).collect()
}

/// The notes that follow an answer: what the models must provide at `load`, and the caveats that apply. The throughput
/// at `load` is `factor` times that of `runs`.
pub fn notes(scenario: &Model, load: String, runs: &[RunResult], factor: f64) -> Vec<Note> {
    let Some(recording) = &scenario.recording else { return caveats(scenario, None) };
    let rate_hz = pooled_estimate(runs, MetricKey::Throughput).map_or(0.0, |rate_hz| factor * rate_hz.mean);
    let mut notes = Vec::from_iter(demand(scenario, &recording.replay, load, rate_hz));
    if scenario.exceeds_recorded_calls(rate_hz)
        && !scenario.origin.written.no_other_limits
        && scenario.origin.written.reached.is_none()
    {
        notes.push(Gap::UnlimitedModels { peak_call_count: recording.peak_call_count }.into());
    }
    notes.extend(unpriced_cache(scenario, &recording.replay).map(Note::from));
    notes.extend(caveats(scenario, fullest_resource(runs).as_ref()));
    notes
}

/// What `rate_hz` requests per second need of the models, if anything.
fn demand(scenario: &Model, replay: &Replay, load: String, rate_hz: f64) -> Option<Note> {
    let calls_per_minute = 60.0 * (rate_hz * per_request(replay, |_, _| 1.0));
    let tokens_per_minute = 60.0 * (rate_hz * per_request(replay, |_, tokens| tokens));
    // The calls of a self-hosted model do not take their recorded time.
    let calls_at_once =
        scenario.hosted().next().is_none().then(|| rate_hz * per_request(replay, |time_s, _| time_s));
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

pub(crate) fn model_demand(load: &str, at_once: Option<f64>, calls: f64, tokens: f64) -> String {
    let tokens = if tokens > 0.0 { format!(" and {} tokens", amount(tokens)) } else { String::new() };
    let at_once = at_once.map(|count| format!("{} calls at once on average, and ", amount(count)));
    format!(
        "With {load}, the models get {}{} requests{tokens} per minute.",
        at_once.unwrap_or_default(),
        amount(calls)
    )
}

pub(crate) fn way_to_limit(way: WayToLimit) -> &'static str {
    match way {
        WayToLimit::Workers => "Set the number of workers with `--agents N`.",
        WayToLimit::Provider => {
            "Find the application's limit with `ceiling probe`, or set a known one, as with `--set provider.concurrency=N`."
        }
        WayToLimit::Import => {
            "Find the application's limit with `ceiling probe`, or import again with `--workers N` or `--pool NAME=N`."
        }
    }
}

/// The gap if recorded cache hits are billed like new input.
pub fn unpriced_cache(scenario: &Model, replay: &Replay) -> Option<Gap> {
    let models = scenario.behavior.models.as_ref()?;
    let model = replay.ops.iter().find_map(|op| match op {
        ReplayOp::Call { route, tokens, .. } if tokens.cache_read > 0 => Some(models.first_of(*route))
            .filter(|model| {
                model.prices.is_some_and(|prices| prices.input > 0 && prices.cache_read == prices.input)
            }),
        _ => None,
    })?;
    Some(Gap::UnpricedCache { model: model.name.clone() })
}

/// The import's warnings, and its assumptions about `bottleneck`.
pub fn caveats(scenario: &Model, bottleneck: Option<&ResourceLoad>) -> Vec<Note> {
    let relevant = scenario.origin.caveats.iter().filter(|caveat| caveat.applies(bottleneck));
    relevant.map(|caveat| Note::Caveat { caveat: Caveat::Imported(caveat.text.clone()) }).collect()
}
