//! Words the cause of a gap between a sum and the runs, as a clause.

use ceiling_answer::answer::GapCause;
use ceiling_core::metrics::{Burst, MetricKey, Overhead, ResourceId};
use ceiling_numbers::{counted, exact_percent, rough_percent};

use super::quantities::{one_of, rough, time_with, use_of};
use crate::terms::Terms;
use crate::{loads, phrases};

/// `work` is what the sum calls a request.
pub(super) fn clause(cause: &GapCause, work: &str, terms: &Terms) -> String {
    match cause {
        GapCause::Lost { causes, wasted_ratio, burst, wait, .. } => {
            let wait = wait
                .as_ref()
                .map(|(id, time_s)| format!("waits for {} take {}, so ", one_of(id), time_with(*time_s, 2)));
            of_burst(*burst, work) + &wait.unwrap_or_default() + &losses(causes, *wasted_ratio, work)
        }
        GapCause::Extra { cause, resource, ratio, other_count, .. } => {
            let others =
                (*other_count > 0).then(|| format!(" and {}", counted(other_count, "other resource")));
            let activity = activity(cause) + &others.unwrap_or_default();
            format!("{} of {} goes to {activity}", rough_percent(*ratio), use_of(resource, terms))
        }
        GapCause::Standstill { cause, .. } => format!("the time goes to {}", activity(cause)),
        GapCause::Imbalance { resource, factor, .. } => {
            let instance = if resource.is_of_agents() { "agent".to_owned() } else { resource.id.to_string() };
            format!("the load is uneven: the most utilized {instance} has {} times the mean", rough(*factor))
        }
        GapCause::UnevenRoute { route, model, factor, .. } => {
            format!(
                "the load of `{route}` is uneven: `{model}` has {} times the mean utilization",
                rough(*factor)
            )
        }
        GapCause::Fault { period: Some(period), .. } => {
            format!("the runs are worst{}", phrases::period(Some(period)))
        }
        GapCause::Fault { .. } => "faults hold up the work".to_owned(),
        GapCause::Shortage { quota, time_ratio, counts_max_tokens, .. } => {
            let reason = if *counts_max_tokens { ", and counts the `max_tokens` of each" } else { "" };
            format!("{} rejects calls {} of the time{reason}", one_of(quota), rough_percent(*time_ratio))
        }
        GapCause::Delay { cause, time_s, slowest_ratio, burst, .. } => {
            format!("{}{} {}", of_burst(*burst, work), slowest(*slowest_ratio, work), delay(cause, *time_s))
        }
        GapCause::Flood { kind, ratio, victim, cause, time_s, slowest_ratio, load, .. } => format!(
            "{}`{kind}` floods the queue with {} of the waiting work, so {} of `{victim}` {}",
            load.as_ref().map(|load| format!("with {}, ", loads::load(load, terms))).unwrap_or_default(),
            rough_percent(*ratio),
            slowest(*slowest_ratio, work),
            delay(cause, *time_s)
        ),
        GapCause::Component { component, time_s, slowest_ratio, .. } => {
            format!("{} spend {} {}", slowest(*slowest_ratio, work), time_with(*time_s, 2), spent(*component))
        }
        GapCause::Fallback { ratio, .. } => {
            format!("a fallback answers {} of the calls", rough_percent(*ratio))
        }
        GapCause::ShortPeak { length_s, .. } => {
            format!("the peak lasts only {}, and its work spreads beyond it", time_with(*length_s, 3))
        }
        GapCause::ColdStart { time_s, slowest_ratio, .. } => {
            format!(
                "{} wait {} for the cold start of an agent",
                slowest(*slowest_ratio, work),
                time_with(*time_s, 2)
            )
        }
        GapCause::Allowance { quota, .. } => format!("{} starts unused", one_of(quota)),
    }
}

/// The name of a cause in JSON.
pub(crate) fn name(cause: &GapCause) -> &'static str {
    let of_overhead = |of_queue| match cause.overhead() {
        Some(Overhead::FailedAttempts(_)) => "failed_attempts",
        Some(Overhead::OversizedCalls(_)) => "oversized_calls",
        Some(Overhead::CanceledCalls(_)) => "canceled_calls",
        Some(Overhead::Timeout { .. }) => "timeout",
        Some(Overhead::SystemLimit { .. }) => "system_limit",
        Some(Overhead::RecordedFailures) => "recorded_failures",
        Some(Overhead::SpentQuota(_)) => "rejections",
        Some(Overhead::Conflicts) => "conflicts",
        Some(Overhead::Duplicates) => "duplicates",
        Some(Overhead::Fault) => "fault",
        Some(Overhead::IdleAgents(_)) => "idle_agents",
        Some(Overhead::Queue(_)) | None => of_queue,
    };
    match cause {
        GapCause::Lost { .. } => of_overhead("rejections"),
        GapCause::Extra { .. } => of_overhead("waiting_while_holding"),
        GapCause::Delay { burst: Some(_), .. } => "burst",
        GapCause::Delay { .. } | GapCause::Standstill { .. } => of_overhead("queue"),
        GapCause::Imbalance { .. } | GapCause::UnevenRoute { .. } => "imbalance",
        GapCause::Flood { .. } => "flood",
        GapCause::Fault { .. } => "fault",
        GapCause::Shortage { .. } => "rejections",
        GapCause::Component { component: MetricKey::PollGapMean, .. } => "polling",
        GapCause::Component { component: MetricKey::RetryMean, .. } => "resent_messages",
        GapCause::Component { .. } => "own_work",
        GapCause::Fallback { .. } => "fallback",
        GapCause::ShortPeak { .. } => "short_peak",
        GapCause::ColdStart { .. } => "cold_start",
        GapCause::Allowance { .. } => "unused_quota",
    }
}

fn delay(cause: &Overhead, time_s: f64) -> String {
    let time = time_with(time_s, 2);
    match cause {
        Overhead::Queue(id) => format!("wait {time} for {}", one_of(id)),
        Overhead::IdleAgents(_) => format!("wait {time} for an agent while others are idle"),
        _ => format!("lose {time} to {}", activity(cause)),
    }
}

fn slowest(ratio: f64, work: &str) -> String {
    if ratio < 1.0 { format!("the slowest {}", exact_percent(ratio)) } else { format!("on average {work}s") }
}

fn of_burst(burst: Option<Burst>, work: &str) -> String {
    let Some(Burst { length_s, count, mean_count }) = burst else { return String::new() };
    format!(
        "a burst brings {} {work}s in {} instead of {}, so ",
        rough(count),
        time_with(length_s, 2),
        rough(mean_count)
    )
}

fn losses(causes: &[Overhead], wasted_ratio: Option<f64>, work: &str) -> String {
    let mut clauses: Vec<String> = match causes {
        [Overhead::Queue(one), Overhead::Queue(other)] if one.server().and(other.server()).is_some() => {
            vec![format!("{one} and {other} reject calls until their attempts are used up")]
        }
        _ => causes.iter().map(|cause| loss(cause, work)).collect(),
    };
    clauses.dedup();
    let wasted =
        |ratio| format!("{} of what it serves goes to {work}s that fail later", rough_percent(ratio));
    clauses.extend(wasted_ratio.map(wasted));
    clauses.join(", and ")
}

fn loss(cause: &Overhead, work: &str) -> String {
    match cause {
        Overhead::FailedAttempts(model) => {
            format!("calls to `{model}` fail or time out until their attempts are used up")
        }
        Overhead::OversizedCalls(model) => format!("calls are larger than a limit of `{model}`"),
        Overhead::Timeout { action, time_ns, .. } => {
            format!("{action} exceeds its timeout of {}", time_with(*time_ns as f64 / 1e9, 3))
        }
        Overhead::SystemLimit { rule, .. } => rule.clone(),
        Overhead::RecordedFailures => {
            format!("{work}s fail as they did in the recording (a requirement on `abandoned` can allow that)")
        }
        Overhead::SpentQuota(id) => format!("{} is used up", one_of(id)),
        Overhead::Conflicts => "writes conflict until their attempts are used up".to_owned(),
        Overhead::Fault => "a fault ends the work".to_owned(),
        Overhead::Queue(ResourceId::Admission) => format!("admission control rejects {work}s"),
        Overhead::Queue(ResourceId::AdmissionOf(kind)) => {
            format!("admission control rejects {work}s of `{kind}`")
        }
        Overhead::Queue(ResourceId::Server(server, _)) => {
            format!("the full queue of {server} rejects calls until their attempts are used up")
        }
        Overhead::Queue(id @ (ResourceId::Quota(..) | ResourceId::SharedQuota(_))) => {
            format!("{} rejects calls until their attempts are used up", one_of(id))
        }
        _ => format!("{work}s are abandoned while {}", activity(cause)),
    }
}

fn activity(cause: &Overhead) -> String {
    match cause {
        Overhead::FailedAttempts(model) => format!("calls to `{model}` that fail or time out"),
        Overhead::OversizedCalls(model) => format!("calls that are too large for `{model}`"),
        Overhead::CanceledCalls(model) => format!("calls to `{model}` that a timeout or a quorum cancels"),
        Overhead::Timeout { action, .. } => format!("{action}, which times out"),
        Overhead::SystemLimit { key, .. } => format!("work that fails at `{key}`"),
        Overhead::RecordedFailures => "work that failed in the recording".to_owned(),
        Overhead::Conflicts => "steps that are repeated after a write conflict".to_owned(),
        Overhead::Duplicates => "duplicates of jobs that another agent does too".to_owned(),
        Overhead::Fault => "work that a fault holds up or undoes".to_owned(),
        Overhead::Queue(id) | Overhead::IdleAgents(id) | Overhead::SpentQuota(id) => {
            format!("waiting for {}", one_of(id))
        }
    }
}

fn spent(component: MetricKey) -> &'static str {
    match component {
        MetricKey::PollGapMean => "waiting for the next poll",
        MetricKey::RetryMean => "waiting for a lost or rejected message to be resent",
        MetricKey::StationServiceMean => "on their own CPU time",
        MetricKey::WireMean => "on the network",
        MetricKey::ReplicationMean => "on replication",
        MetricKey::HumanMean => "at a human gate",
        _ => "on their own work",
    }
}
