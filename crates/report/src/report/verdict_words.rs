//! Verdict words: the phrases in which all answers state a judgement.

use ceiling_core::metrics::{MetricKey, ResourceKind, ResourceLoad};
use ceiling_model::swarm::FaultTarget;
use ceiling_scenario::internal::DefaultValue;
use ceiling_study::internal::FailedWork;
use ceiling_study::internal::{Doubt, Judgement, LimitCheck, Standing, Support, Violation};

use super::metric_words::{phrase, value};
use super::table::Notation;

/// A number of agents with the noun.
pub(super) fn agents(count: impl Into<f64>) -> String {
    let count = count.into();
    if count == 1.0 { "1 agent".to_owned() } else { format!("{count} agents") }
}

/// The same with the verb.
pub(super) fn agents_are(count: impl Into<f64>) -> String {
    let count = count.into();
    format!("{} {}", agents(count), if count == 1.0 { "is" } else { "are" })
}

pub(super) fn percent(ratio: f64) -> String {
    Notation::Percent.number(ratio, 3)
}

/// The name of a resource: `hub CPU`, `provider (tokens)`.
pub(super) fn resource(load: &ResourceLoad) -> String {
    match load.kind {
        ResourceKind::Coordinator | ResourceKind::Store | ResourceKind::Inbox => format!("{} CPU", load.name),
        _ => load.name.clone(),
    }
}

/// How much work has failed, and how: `12 % of the work is given up`.
pub(super) fn failure(FailedWork { lost_ratio, given_up_ratio }: FailedWork) -> String {
    let how = match (lost_ratio > 0.0, given_up_ratio > 0.0) {
        (true, true) => "lost or given up",
        (true, false) => "lost",
        (false, _) => "given up",
    };
    format!("{} of the work is {how}", Notation::Percent.number(lost_ratio + given_up_ratio, 2))
}

/// All violations as one clause.
pub(super) fn violations(all: &[Violation]) -> String {
    // Work that never ends is also late, and its queue grows.
    let is_final = |one: &&Violation| {
        matches!(one, Violation::Outage { .. } | Violation::Stuck { .. } | Violation::NothingCompletes { .. })
    };
    let has_final = all.iter().any(|one| is_final(&one));
    all.iter().filter(|one| !has_final || is_final(one)).map(violation).collect::<Vec<_>>().join("; ")
}

fn violation(violation: &Violation) -> String {
    let brief = |ratio: f64| Notation::Percent.number(ratio, 2);
    match violation {
        Violation::Outage { target, is_down, from, stopped_ratio } => {
            let stopped = stopped_ratio.map(|ratio| format!(", and {} of the work stops", brief(ratio)));
            format!(
                "{} {} from {} on{}",
                component_is(target),
                if *is_down { "down" } else { "faulty" },
                duration(from.as_s()),
                stopped.unwrap_or_default()
            )
        }
        Violation::Stuck { left_count } => {
            format!("work is stuck, and {left_count} of the jobs can never finish")
        }
        Violation::NothingCompletes { timeout_s: None } => "nothing completes".to_owned(),
        Violation::NothingCompletes { timeout_s: Some(timeout_s) } => {
            format!("nothing completes, since model calls exceed their timeout of {}", duration(*timeout_s))
        }
        Violation::Unfinished { ratio, is_of_clients: true } => {
            format!("{} of the clients wait for work that hangs and does not complete", brief(*ratio))
        }
        Violation::Unfinished { ratio, .. } => {
            format!("{} of the work hangs and does not complete", brief(*ratio))
        }
        Violation::Failed(failed) => failure(*failed),
        Violation::Late { metric: MetricKey::LateStarts, ratio, key, allowed } => {
            format!("{} of the work starts later than `{key}` ({allowed})", brief(*ratio))
        }
        Violation::Late { ratio, key, allowed, .. } => {
            format!("{} of the work misses its `{key}` ({allowed})", brief(*ratio))
        }
        Violation::LostUpdates(ratio) => format!("{} of the updates are lost", brief(*ratio)),
        Violation::NoSteadyState => "the system is overloaded and has no steady state".to_owned(),
        Violation::Overload(overload) => {
            let drain = match overload.drain_s {
                Some(drain_s) => format!("drains about {} after it", duration(drain_s)),
                None => "never drains".to_owned(),
            };
            format!("the system is overloaded in phase `{}`, and the backlog {drain}", overload.phase)
        }
    }
}

/// A time in two digits, in seconds, minutes or hours.
fn duration(seconds: f64) -> String {
    let (unit_s, symbol) = match seconds {
        ..0.1 if seconds > 0.0 => return Notation::Seconds.number(seconds, 2),
        ..540.0 => (1.0, "s"),
        ..7200.0 => (60.0, "min"),
        _ => (3600.0, "h"),
    };
    format!("{} {symbol}", Notation::Plain.number(seconds / unit_s, 2).trim_end_matches(".0"))
}

fn component_is(target: &FaultTarget) -> String {
    match target {
        FaultTarget::Coordinator(None) => "the coordinator is".to_owned(),
        FaultTarget::Coordinator(Some(name)) => format!("the coordinator ({name}) is"),
        FaultTarget::Store => "the store is".to_owned(),
        FaultTarget::Provider => "the provider is".to_owned(),
        FaultTarget::Gate(_) => "the human gate is".to_owned(),
        FaultTarget::Agent(number) => format!("agent {number} is"),
        FaultTarget::Agents(ratio) => format!("{} of the agents are", Notation::Percent.level(*ratio)),
        FaultTarget::Wire => "the network is".to_owned(),
    }
}

/// The value of a limited metric: `hub CPU at 96.2 % utilization`, `task latency (p99) 31.0 s`.
pub(super) fn measured(check: &LimitCheck) -> String {
    match (&check.resource, check.limit.figure()) {
        (Some(load), _) => format!("{} at {} utilization", resource(load), percent(check.value.mean)),
        (None, Some(metric)) => format!("{} {}", phrase(metric), value(metric, check.value.mean)),
        (None, None) => format!("efficiency {}", percent(check.value.mean)),
    }
}

/// The reason for a verdict, as a clause.
pub(super) fn reason(judgement: &Judgement) -> String {
    let bottleneck = judgement.bottleneck.as_ref();
    let busiest =
        bottleneck.map(|load| format!("{} at {} utilization", resource(load), percent(load.busy_ratio)));
    if let Some(first) = judgement.violations.first() {
        let cause = busiest.filter(|_| first.is_overload()).map(|busiest| format!(" ({busiest})"));
        return violations(&judgement.violations) + &cause.unwrap_or_default();
    }
    match (judgement.first(Standing::Broken), judgement.doubt, judgement.first(Standing::Borderline)) {
        (Some(check), ..) => format!("{} breaks the limit {}", measured(check), check.limit),
        (None, Some(cause), _) => doubt(cause),
        (None, None, Some(check)) => {
            format!("{} is too close to the limit {} for these runs to decide", measured(check), check.limit)
        }
        (None, None, None) => {
            let is_used =
                |check: &&LimitCheck| check.resource.is_some() || !check.limit.limited.is_busy_share();
            let values: Vec<String> = judgement.checks.iter().filter(is_used).map(measured).collect();
            match values.is_empty() {
                true => busiest.unwrap_or_else(|| "no shared resource is in use".to_owned()),
                false => values.join(", "),
            }
        }
    }
}

/// Why the runs do not decide, as a clause.
pub(super) fn doubt(doubt: Doubt) -> String {
    match doubt {
        Doubt::OverBudget => "a run takes more events or messages than `[budget]` allows".to_owned(),
        Doubt::SearchBudgetSpent => {
            "`--events-max` leaves no events to run the scenario as written".to_owned()
        }
        Doubt::NoArrivals => "no work arrives in a run; set a longer `duration`".to_owned(),
        Doubt::TooShort => "the runs end before any work completes; set a longer `duration`".to_owned(),
        Doubt::DoneAfterWindow(latency_s) => {
            format!(
                "the work is done after {}, but none within `duration`",
                Notation::Seconds.number(latency_s, 3)
            )
        }
        Doubt::Censored => "unfinished work makes latencies lower bounds; set a longer `drain`".to_owned(),
        Doubt::NoSmallestSwarm => "a limit on efficiency needs the smallest swarm among `agents`".to_owned(),
        Doubt::MeanOnly => {
            "the runs measure only a mean utilization; `ceiling find` simulates the peak, and the time after a fault"
                .to_owned()
        }
        Doubt::NoDeadline => "the backlog has no `deadline`".to_owned(),
    }
}

/// The verdict on one size, as a clause: `supports 10 agents (hub CPU at 4.0 % utilization)`. `grows` says whether more
/// agents bring more work.
pub(super) fn verdict(judgement: &Judgement, agent_count: u32, grows: bool) -> String {
    let (size, reason) = (agents(agent_count), reason(judgement));
    let fails = judgement.violations.first().is_some_and(|first| !first.is_overload());
    match (judgement.support(), judgement.doubt) {
        (Support::Supported, _) if grows => format!("supports {size} ({reason})"),
        (Support::Supported, _) => format!("{} enough ({reason})", agents_are(agent_count)),
        (Support::Unknown, Some(Doubt::DoneAfterWindow(_))) => format!("with {size}, {reason}"),
        (Support::Unknown, _) => format!("unknown for {size}: {reason}"),
        (Support::Unsupported, _) if fails => failing(&size, &reason),
        (Support::Unsupported, _) if grows => format!("does not support {size}: {reason}"),
        (Support::Unsupported, _) => format!("{} not enough: {reason}", agents_are(agent_count)),
    }
}

/// The clause for violations at a size or setting.
pub(super) fn failing(place: &str, violations: &str) -> String {
    format!("the work does not succeed with {place}: {violations}")
}

/// A sentence on the defaults that decide a result, after a `separator`; empty without any.
pub(super) fn defaults(separator: &str, defaults: &[DefaultValue]) -> String {
    if defaults.is_empty() {
        return String::new();
    }
    let values: Vec<String> = defaults.iter().map(|one| format!("`{}` ({})", one.key, one.value)).collect();
    format!("{separator}Defaults decide this: set {}.", values.join(", "))
}
