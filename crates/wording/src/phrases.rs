//! The phrases from which the answers of `run`, `find` and `explain` are assembled.

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::{
    Deadlock, Exhausted, LogPeak, MetricKey, Period, ResourceId, ResourceKind, ResourceLoad,
};
use ceiling_experiment::analysis::utilization::SATURATED_RATIO;
use ceiling_experiment::run::{FailedWork, Part, QueueLoad};
use ceiling_model::workload::Phase;
use ceiling_numbers::{counted, percent, with_separators};
use ceiling_scenario::{Group, HEADROOM_RATIO, Lack, Limit, Shortfall};
use ceiling_search::judge::{DeadlockedRuns, Doubt, LimitCheck, Violation};

use crate::metrics::{phrase, unit_written_in, value};
use crate::notation::Notation;
use crate::terms::Terms;

/// The assumption behind [`Doubt::AssumedRetries`], and what settles it.
pub(crate) const ASSUMED_RETRIES: &str =
    "the load saturates a quota, and the scenario assumes that rejected calls are retried until they succeed";
/// See [`ASSUMED_RETRIES`].
pub(crate) const STATE_RETRIES: &str =
    "state your client's attempts, as in `--set provider.retry.max_attempts=3`";

/// Formats a number of agents: `1 agent`, `100,000 agents`.
pub fn agents(count: impl Into<f64>) -> String {
    counted(count.into(), "agent")
}

/// Formats an integer with thousands separators.
pub fn integer(count: impl Into<f64>) -> String {
    with_separators(&count.into().to_string())
}

/// The text of a limit for readers. The default limit is stored under the metric's old name, which CSV files contain.
pub fn limit_label(text: &str) -> String {
    text.replace("busiest resource", "peak utilization")
}

/// Starts a clause with a capital letter, unless it starts with a name such as `p95`.
pub fn sentence_case(clause: &str) -> String {
    let mut first_word = clause.bytes().take_while(|byte| *byte != b' ').peekable();
    match first_word.peek().is_some() && first_word.all(|byte| byte.is_ascii_lowercase() || byte == b'\'') {
        true => clause[..1].to_ascii_uppercase() + &clause[1..],
        false => clause.to_owned(),
    }
}

/// The name of a resource: `hub CPU`, `provider (tokens)`.
pub fn resource(load: &ResourceLoad) -> String {
    of_kind(load.kind, load.name())
}

/// The name of a queue: that of its resource, or of the members that a fault sets apart.
pub fn queue(load: &QueueLoad) -> String {
    of_kind(load.resource.kind, load.members.clone().unwrap_or_else(|| load.resource.name()))
}

fn of_kind(kind: ResourceKind, name: String) -> String {
    match kind {
        ResourceKind::Coordinator | ResourceKind::Store | ResourceKind::Inbox => format!("{name} CPU"),
        _ => name,
    }
}

/// Names a period after a space, such as `` in phase `rush` while agent 3 is slow``. Empty for the whole window.
pub fn period(period: Option<&Period>) -> String {
    let Some(Period { phase, hours_ns, batches, peak, faults, .. }) = period else { return String::new() };
    let batches = batches.iter().map(|name| format!("`{name}` runs"));
    let clauses: Vec<String> = batches.chain(faults.iter().map(|(_, clause)| clause.clone())).collect();
    let hours = hours_ns
        .map(|ends| ends.map(SimDuration::from_ns))
        .map(|[from, until]| Phase::name_by_hours(from..until));
    let named = |name: &String| {
        if Phase::is_named_by_hours(name) { format!(" from {name}") } else { format!(" in phase `{name}`") }
    };
    let time = hours.as_ref().or(phase.as_ref()).map(named).or(peak.map(in_peak)).unwrap_or_default();
    if clauses.is_empty() { time } else { format!("{time} while {}", clauses.join(" and ")) }
}

/// Names the peak of a log after a space.
pub(crate) fn in_peak(peak: LogPeak) -> String {
    format!(" in the log's busiest {}", duration(peak.length_s()))
}

/// Names a kind or a period after a space: `` for `small` ``. Empty for all work.
fn group(group: Option<&Group>) -> String {
    match group {
        None => String::new(),
        Some(group) if group.is_period => format!(" during {}", group.name),
        Some(group) => format!(" for `{}`", group.name),
    }
}

pub(crate) fn utilization(load: &QueueLoad, ratio: f64, terms: &Terms) -> String {
    format!("{} at {} utilization{}", terms.queue(load), percent(ratio), period(load.period.as_ref()))
}

/// States that a queue gets more work than it can serve in its worst period.
pub(crate) fn overload(load: &QueueLoad, terms: &Terms) -> String {
    let ratio = Notation::Percent.number(load.resource.utilization, 3);
    let period = period(load.period.as_ref());
    let is_plural = match &load.members {
        // A run stores only the name of the members that a fault sets apart.
        Some(name) => name.contains("agents"),
        None => matches!(load.resource.id, ResourceId::Agents(_) | ResourceId::Workers),
    };
    let (verb, owner) = if is_plural { ("are", "their") } else { ("is", "its") };
    format!("{} {verb} overloaded{period} (offered {ratio} of {owner} capacity)", terms.queue(load))
}

/// States how much work failed, and how: `12 % of the work is abandoned`.
pub fn failure(failed: FailedWork, part: &Part) -> String {
    let ways = [
        (failed.lost_ratio, "lost"),
        (failed.given_up_ratio, "abandoned"),
        (failed.rejected_ratio, "rejected by admission control"),
    ];
    let ways: Vec<&str> = ways.iter().filter(|(ratio, _)| *ratio > 1e-9).map(|(_, way)| *way).collect();
    let cause = match failed.is_oversized {
        true => ", because calls are larger than a quota or a KV cache, or a budget is spent",
        false => "",
    };
    let amount = Notation::Percent.number(failed.ratio(), 2);
    let kind = part.kind.as_ref().map(|(_, name)| format!(" of `{name}`")).unwrap_or_default();
    format!("{amount} of the work{kind} is {}{}{cause}", ways.join(" or "), period(part.period.as_ref()))
}

/// States how many runs deadlock, and why.
pub fn deadlock(deadlocked: &DeadlockedRuns) -> String {
    let runs = match (deadlocked.count, deadlocked.run_count) {
        (count, run_count) if count == run_count => "every run deadlocks".to_owned(),
        (1, run_count) => format!("1 of {run_count} runs deadlocks"),
        (count, run_count) => format!("{count} of {run_count} runs deadlock"),
    };
    let supply = if deadlocked.is_of_agents() { "agents" } else { "units" };
    let headroom = match deadlocked.is_near {
        true => format!(
            " with {} of the {supply}, which leaves no headroom",
            Notation::Percent.level(HEADROOM_RATIO)
        ),
        false => String::new(),
    };
    let joint = if deadlocked.is_near { ":" } else { ", because" };
    format!("{runs}{headroom}{joint} {}", cause_of_deadlock(&deadlocked.first))
}

/// States which work holds what, as a clause.
pub fn cause_of_deadlock(deadlock: &Deadlock) -> String {
    match &deadlock.resource {
        Some(name) => {
            format!("all units of `{name}` ({}) are held by work that waits", integer(deadlock.unit_count))
        }
        None => "waiting parents hold the agents that their subagents need".to_owned(),
    }
}

/// Joins the violations into one clause.
pub fn violations(all: &[Violation], terms: &Terms) -> String {
    Violation::root_causes(all).map(|one| violation(one, terms)).collect::<Vec<_>>().join("; ")
}

fn violation(violation: &Violation, terms: &Terms) -> String {
    let brief = |ratio: f64| Notation::Percent.number(ratio, 2);
    match violation {
        Violation::Outage { target, is_down, from, stopped_ratio } => {
            let stopped = stopped_ratio.map(|ratio| format!(", and {} of the work stops", brief(ratio)));
            format!(
                "{} {} from {} onward{}",
                target.subject(),
                if *is_down { "down" } else { "faulty" },
                duration(from.as_s()),
                stopped.unwrap_or_default()
            )
        }
        Violation::Deadlock(deadlocked) => deadlock(deadlocked),
        Violation::LastingOverload(load) => match load.resource.kind {
            ResourceKind::ProviderTokens | ResourceKind::ProviderRequests => {
                format!(
                    "{} is used faster than it is restored, so this load cannot last",
                    terms.resource(&load.resource)
                )
            }
            _ => format!("{}, and its queue grows without bound", overload(load, terms)),
        },
        Violation::Runaway(factor) => {
            format!(
                "the posts never die out, because each turn causes {} more on average",
                Notation::Plain.level(*factor)
            )
        }
        Violation::Stuck { left_count } => {
            format!("work is stuck, and {left_count} of the jobs can never finish")
        }
        Violation::Stranded => {
            format!("some {}s never finish, because they wait for agents that do not return", terms.work())
        }
        Violation::NothingCompletes { timeout_s: None } => "no work completes".to_owned(),
        Violation::NothingCompletes { timeout_s: Some(timeout_s) } => {
            format!("no work completes, because model calls exceed their timeout of {}", duration(*timeout_s))
        }
        Violation::Unfinished { ratio, is_of_clients: true } => {
            format!("{} of the clients wait for work that does not complete within the run", brief(*ratio))
        }
        Violation::Unfinished { ratio, .. } => {
            format!("{} of the work does not complete within the run", brief(*ratio))
        }
        Violation::NoComeback { count, run_count } if count < run_count => {
            format!("in {count} of {run_count} runs, the system does not get back to normal after the fault")
        }
        Violation::NoComeback { .. } => "the system does not get back to normal after the fault".to_owned(),
        Violation::Failed(failed, part) => failure(*failed, part),
        Violation::Late { metric, ratio, key, allowed, period: own } => {
            let verb = if *metric == MetricKey::LateStarts { "starts later than" } else { "misses its" };
            format!("{} of the work {verb} `{key}` ({allowed}){}", brief(*ratio), period(own.as_ref()))
        }
        Violation::LostUpdates(ratio) => format!("{} of the updates are lost", brief(*ratio)),
        Violation::BeyondPeak(count) => format!("the throughput peaks near {}", terms.count(*count)),
        Violation::NoSteadyState => "the system is overloaded and has no steady state".to_owned(),
        Violation::Overload(load) => overload(load, terms),
    }
}

/// Formats a duration with two significant digits, in seconds, minutes or hours.
pub fn duration(seconds: f64) -> String {
    let (unit_s, symbol) = match seconds {
        ..0.1 if seconds > 0.0 => return Notation::Seconds.number(seconds, 2),
        ..540.0 => (1.0, "s"),
        ..7200.0 => (60.0, "min"),
        _ => (3600.0, "h"),
    };
    format!("{} {symbol}", Notation::Plain.number(seconds / unit_s, 2).trim_end_matches(".0"))
}

/// States the value of a limited metric: `hub CPU at 96.2 % utilization`, `task latency (p99) of 31.0 s`.
pub fn measured(check: &LimitCheck, terms: &Terms) -> String {
    let bound = if check.is_lower_bound { "at least " } else { "" };
    match (&check.queue, check.limit.figure()) {
        (Some(load), _) if check.is_lower_bound && check.value.mean < SATURATED_RATIO => {
            format!(
                "{} at {} utilization or more{}",
                terms.queue(load),
                percent(check.value.mean),
                period(load.period.as_ref())
            )
        }
        (Some(load), _) => utilization(load, check.value.mean, terms),
        (None, Some(metric)) => {
            let rate_unit = unit_written_in(&check.limit.text).unwrap_or_default();
            format!(
                "{} of {bound}{}{}",
                terms.label(&phrase(metric)),
                value(metric, check.value.mean, rate_unit),
                check
                    .kind
                    .as_ref()
                    .map_or_else(|| group(check.limit.of.as_ref()), |name| format!(" for `{name}`"))
                    + &period(check.period.as_ref())
            )
        }
        (None, None) => format!("efficiency of {}", percent(check.value.mean)),
    }
}

pub(crate) fn broken(check: &LimitCheck, terms: &Terms) -> String {
    format!("{} violates the requirement \"{}\"", measured(check, terms), limit_label(&check.limit.text))
}

/// States why the runs cannot decide, as a clause.
pub fn doubt(doubt: Doubt) -> String {
    match doubt {
        Doubt::OverBudget(Exhausted::Events) => "a run needs more events than `budget.events` allows".to_owned(),
        Doubt::OverBudget(Exhausted::InFlight) => "a run has more work in flight than `budget.in_flight` allows".to_owned(),
        Doubt::OverBudget(Exhausted::Memory) => "a run has more work in flight than fits into memory, as happens in an overload".to_owned(),
        Doubt::SearchBudgetSpent => {
            "the search used up `--events-max` before it could run the scenario as written".to_owned()
        }
        Doubt::TooShort { cause, is_written } => too_short(cause, is_written),
        Doubt::Unsettled(trend) => {
            let state = if trend.may_fall() { "their values still change" } else { "their queues may still fill" };
            format!("the runs have not settled within their budget, and {state}; set `duration` to the time that matters")
        }
        Doubt::Comeback => "the system is not back to normal after the fault, and runs that could show whether it gets there exceed their budget".to_owned(),
        Doubt::Censored => {
            "some work is unfinished, so latencies are only lower bounds; increase `drain`".to_owned()
        }
        Doubt::NoSmallestSwarm => {
            "a requirement on efficiency needs the smallest possible agent count in `agents` as its baseline"
                .to_owned()
        }
        Doubt::Unmeasured => "a run ended without any metrics".to_owned(),
        Doubt::NoValue(metric) => format!("a requirement is on {}, which these runs do not measure", metric.spoken()),
        Doubt::NoValueOfGroup(metric) => format!("a requirement is on {} of a kind or a period, which these runs do not measure", metric.spoken()),
        Doubt::NoSteadyState => "the runs show no steady state; increase `duration`, or set `warm_up`".to_owned(),
        Doubt::NearSaturation => "the runs cannot rule out that a queue is saturated, and may grow without bound".to_owned(),
        Doubt::Batches => "the work arrives in batches, and the mean utilization does not show how long they take; require a latency".to_owned(),
        Doubt::MayOverstateWork => "the input of the import may overstate the work".to_owned(),
        Doubt::NoLimitKnown => "no limit seen; capacity unknown".to_owned(),
        Doubt::SignsOfLimit => "the known limits hold, but the recording shows signs of another".to_owned(),
        Doubt::MoreCallsThanRecorded => "the known limits hold, but a model without a known limit gets more calls at once than were recorded".to_owned(),
        Doubt::CollapseUnknown => "the known limits hold, but it is unknown where the throughput of a self-hosted model collapses".to_owned(),
        Doubt::AssumedRetries => format!("{ASSUMED_RETRIES}; {STATE_RETRIES}"),
        Doubt::Failed(check) => format!("the known limits hold, but {}", crate::forecast::failure(check)),
        Doubt::BeyondMeasured => "the verdict differs within the range of a measured CPU time".to_owned(),
        Doubt::MayBeHigher => "the scenario violates a requirement, but the real limit may be higher".to_owned(),
        Doubt::DatabaseBeyondHosts => "the database needs more cores than the hosts have, although they run everything".to_owned(),
        Doubt::NoPrices => {
            "the cost is unknown; set `prices_per_million` for each model, or `[workload.prices]`".to_owned()
        }
        Doubt::NoDeadline => "the backlog has no `deadline`".to_owned(),
    }
}

/// States what runs that are too short lack, and what to do about their `duration`, which `is_written` or not.
fn too_short(cause: Shortfall, is_written: bool) -> String {
    let (lack, remedy) = match cause {
        Shortfall::NoArrivals => ("no work arrives during a run", "increase `duration`"),
        Shortfall::NoCompletions => ("the runs end before any work completes", "increase `duration`"),
        Shortfall::StartUp => ("the runs are too short for their tasks", "increase `duration` and `warm_up`"),
        Shortfall::Sessions => (
            "the sessions do not reach their steady load within the warm-up",
            "increase `duration` and `warm_up`",
        ),
        Shortfall::FewTasks => {
            ("the runs have too few tasks for a required percentile", "increase `duration`")
        }
        Shortfall::Phase => ("the runs do not include each phase with a high load", "increase `duration`"),
        Shortfall::Fault => {
            ("the runs do not measure each fault", "move it between `warm_up` and `duration`")
        }

        Shortfall::Log => return "`duration` is shorter than the trace; omit it".to_owned(),
    };
    let keys = if remedy.contains("`warm_up`") { "both" } else { "it" };
    format!("{lack}; {remedy}{}", if is_written { format!(", or omit {keys}") } else { String::new() })
}

/// States that no run can measure `limit`, as a sentence without its period.
pub fn unmeasurable(limit: &Limit, lack: Lack) -> String {
    let reason = match lack {
        Lack::ValueOfGroup => "a kind or a period has only its latencies, its throughput and its failures",
        Lack::TimedModel => "it needs a `[[model]]` whose calls take their time from their tokens",
        Lack::SelfHostedModel => "it needs a model with a `server`",
        Lack::Backlog => "it needs `workload.backlog`",
        Lack::StartWithin => "it needs `workload.start_within`",
        Lack::Problems => "it needs `workload.problems` or `workload.queries`",
        Lack::Agents => "it needs `agents`",
        Lack::OpenArrivals => "it needs a rate of arrivals",
    };
    format!("no run can measure the requirement \"{}\": {reason}", limit_label(&limit.text))
}
