//! The sentences about a scenario that replays a recording: its load in the user's unit, what that load needs, and what
//! the recording leaves unknown.

use ceiling_core::metrics::{MetricKey, ResourceLoad};
use ceiling_model::internal::{Replay, ReplayOp};
use ceiling_model::workload::ArrivalPlan;
use ceiling_numbers::{counted, with_separators};
use ceiling_scenario::Model;
use ceiling_study::experiment::{RunResult, fullest_resource, pooled_estimate};
use ceiling_study::internal::{Doubt, Judgement, Support};

use crate::notation::Notation;
use crate::phrases::reason;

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
pub fn verdict(scenario: &Model, judgement: &Judgement, agent_count: u32) -> String {
    let (load, reason) = (load(scenario, agent_count), reason(judgement));
    match judgement.support() {
        Support::Unsupported => format!("does not support {load}: {reason}"),
        Support::Unknown if judgement.doubt == Some(Doubt::NoLimitKnown) => no_limit(scenario),
        Support::Supported => format!("supports {load} ({reason})"),
        Support::Unknown => format!("undecided for {load}: {reason}"),
    }
}

/// States as a clause that the capacity is unknown.
pub fn no_limit(scenario: &Model) -> String {
    match scenario.recording.as_ref().map_or(0, |recording| recording.peak_call_count) {
        0 => "no limit seen; capacity unknown".to_owned(),
        count => format!("no limit seen up to {} at once; capacity unknown", counted(count, "call")),
    }
}

/// Indented lines on what the scenario's load at `agent_count` needs if nothing waits, and on the keys that set limits.
pub fn needs_without_limit(scenario: &Model, agent_count: u32) -> String {
    let Some(recording) = &scenario.recording else { return String::new() };
    let rate_hz = match &scenario.workload.arrivals {
        ArrivalPlan::Closed { think, .. } => {
            f64::from(agent_count) / (think.mean() + recording.replay.mean(|request| request.latency.as_s()))
        }
        arrivals => arrivals.rate_hz(agent_count).unwrap_or(0.0),
    };
    let advice = match recording.replay.has(ReplayOp::is_call) {
        _ if recording.has_jobs && !scenario.counts_users() => "Set the number of workers with `--agents N`.",
        true => {
            "Find the application's limit with `ceiling probe`, or set a known one, as with `--set provider.concurrency=N`."
        }
        false => {
            "Find the application's limit with `ceiling probe`, or import again with `--workers N` or `--pool NAME=N`."
        }
    };
    format!(
        "{}\n  {advice}{}",
        needs(scenario, &recording.replay, &load(scenario, agent_count), rate_hz),
        caveats(scenario, None)
    )
}

/// Indented lines that follow an answer: what the models must provide at `load`, and the caveats that apply. The
/// throughput at `load` is `factor` times that of `runs`.
pub fn notes(scenario: &Model, load: &str, runs: &[RunResult], factor: f64) -> String {
    let Some(recording) = &scenario.recording else { return caveats(scenario, None) };
    let rate_hz = pooled_estimate(runs, MetricKey::Throughput).map_or(0.0, |rate_hz| factor * rate_hz.mean);
    let mut text = needs(scenario, &recording.replay, load, rate_hz);
    if scenario.exceeds_recorded_calls(rate_hz)
        && !scenario.origin.written.no_other_limits
        && scenario.origin.written.reached.is_none()
    {
        text += &format!(
            "\n  Warning: this assumes that the models have no limit, which the recording shows only up to {} at \
             once. Set `provider.concurrency`, `provider.requests_per_minute` or `provider.tokens_per_minute`.",
            counted(recording.peak_call_count, "call")
        );
    }
    text + &unpriced_cache(scenario, &recording.replay) + &caveats(scenario, fullest_resource(runs).as_ref())
}

/// An indented line with what `rate_hz` requests per second need of the models. It is empty if they need nothing.
fn needs(scenario: &Model, replay: &Replay, load: &str, rate_hz: f64) -> String {
    let per_second = |amount: fn(f64, f64) -> f64| {
        rate_hz
            * replay.mean_total(|op| match op {
                ReplayOp::Call { time, tokens, .. } => {
                    amount(time.as_s(), tokens.values().map(f64::from).iter().sum())
                }
                _ => 0.0,
            })
    };
    let (calls, tokens) = (60.0 * per_second(|_, _| 1.0), 60.0 * per_second(|_, tokens| tokens));
    if calls == 0.0 {
        return String::new();
    }
    let tokens = if tokens > 0.0 { format!(" and {} tokens", amount(tokens)) } else { String::new() };
    // The calls of a self-hosted model do not take their recorded time.
    let at_once = match scenario.hosted().next() {
        Some(_) => String::new(),
        None => format!("{} calls at once on average, and ", amount(per_second(|time_s, _| time_s))),
    };
    format!("\n  With {load}, the models get {at_once}{} requests{tokens} per minute.", amount(calls))
}

/// An indented line if recorded cache hits are billed like new input.
pub fn unpriced_cache(scenario: &Model, replay: &Replay) -> String {
    let Some(models) = &scenario.behavior.models else { return String::new() };
    let model = replay.ops.iter().find_map(|op| match op {
        ReplayOp::Call { route, tokens, .. } if tokens.cache_read > 0 => Some(models.first_of(*route))
            .filter(|model| {
                model.prices.is_some_and(|prices| prices.input > 0 && prices.cache_read == prices.input)
            }),
        _ => None,
    });
    model.map_or_else(String::new, |model| {
        format!(
            "\n  Warning: the cost is too high if cached tokens are cheaper. Set `prices_per_million.cache_read` for \
             the model `{}`.",
            model.name
        )
    })
}

/// The import's warnings, and its assumptions about `bottleneck`, as indented lines.
pub fn caveats(scenario: &Model, bottleneck: Option<&ResourceLoad>) -> String {
    let relevant = scenario.origin.caveats.iter().filter(|caveat| caveat.applies(bottleneck));
    relevant.map(|caveat| format!("\n  {}", caveat.text.replace(char::is_control, " "))).collect()
}
