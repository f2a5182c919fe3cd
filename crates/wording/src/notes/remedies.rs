//! Words work that deadlocks, is shed or waits, and its remedies.

use ceiling_answer::answer::DeadlockRemedy;
use ceiling_core::metrics::Deadlock;
use ceiling_numbers::rounded;
use ceiling_search::judge::{Shed, ShedCause};
use ceiling_search::search::Slots;

use crate::notation::Notation;
use crate::phrases::{cause_of_deadlock, integer};
use crate::terms::Terms;

const ONLY_RARER: &str = "If the timing is random, a deadlock is then only rarer. To rule it out, limit the parents with \
                          `admission.max_in_progress`, and leave slots for their subagents.";

/// Fewer attempts per request are stated as one among many requests.
const ATTEMPT_COUNT_MIN: f64 = 0.1;

/// The sentences on what avoids a `deadlock`.
pub(super) fn of_deadlock(remedy: &DeadlockRemedy, deadlock: &Deadlock, terms: &Terms) -> String {
    match remedy {
        DeadlockRemedy::Untried { is_closed, is_searched } => {
            let search = " `ceiling find` searches for the number of agents or units that avoids it.";
            format!("To avoid the deadlock, {}.{}", against_deadlock(deadlock, *is_closed), if *is_searched { "" } else { search })
        }
        DeadlockRemedy::Limit => ONLY_RARER.to_owned(),
        DeadlockRemedy::Enough { slots, run_count, is_only_rarer: false } => enough(slots, *run_count, terms),
        DeadlockRemedy::Enough { slots, run_count, .. } => format!("{} {ONLY_RARER}", enough(slots, *run_count, terms)),
        DeadlockRemedy::InProcess { agent_count, is_need, is_bound, bottleneck } => {
            let verb = match is_need {
                true => "needs",
                false if *is_bound => "supports at least",
                false => "supports",
            };
            let cause = bottleneck.as_deref().map(|queue| format!(" (bottleneck: {})", terms.bottleneck(queue)));
            let count = terms.count(*agent_count);
            format!("With `in_process = true` in every `spawn`, the system {verb} {count}{}.", cause.unwrap_or_default())
        }
        DeadlockRemedy::NoneFound => "The search found no number of agents or units with which the work succeeds. Limit the \
                                      parents with `admission.max_in_progress`, or give the subagents their own role or resource."
            .to_owned(),
    }
}

fn enough(all: &[Slots], run_count: u32, terms: &Terms) -> String {
    let words = |slots: &Slots| match &slots.resource {
        Some(name) => (
            format!("{} units of `{name}`", integer(slots.count)),
            format!("`resource.{name}.units = {}`", slots.count),
        ),
        None => (terms.count(slots.count), format!("`agents = [{}]`", slots.count)),
    };
    let (amounts, settings): (Vec<String>, Vec<String>) = all.iter().map(words).unzip();
    format!(
        "To avoid the deadlock, {} are enough (confirmed by {run_count} runs): set {}.",
        amounts.join(" and "),
        settings.join(" and ")
    )
}

/// States that a single run deadlocks, and why, as a clause.
pub fn deadlock_of_run(deadlock: &Deadlock) -> String {
    format!("the run deadlocks, because {}", cause_of_deadlock(deadlock))
}

/// The ways to avoid a deadlock, as a clause. If the workload `is_closed`, more agents alone would bring more clients.
pub fn against_deadlock(deadlock: &Deadlock, is_closed: bool) -> String {
    if let Some(name) = &deadlock.resource {
        return format!("raise the `units` of `{name}`, or release it before waiting");
    }
    let more = if is_closed { "raise `agents_per_client`" } else { "add agents" };
    format!("spawn the subagents with `in_process = true`, give them their own `role`, or {more}")
}

/// What is shed, as a clause with its period, and the sentence on any remedy.
pub(crate) fn shed(Shed { cause, ratio }: &Shed) -> String {
    let part = Notation::Percent.number(*ratio, 2);
    match cause {
        ShedCause::Admission => {
            format!(
                "admission control rejects {part} of the requests. Latency and cost cover only the others."
            )
        }
        ShedCause::Fallback => format!(
            "a fallback answers {part} of the model calls. They also count in the utilization of the first model, \
             so an intended overflow needs a requirement on latency in place of one on utilization."
        ),
        ShedCause::RunningLimit => {
            format!("because of `max_running`, {part} of the subagents never start and add no load.")
        }
        ShedCause::FullInbox => format!("full inboxes drop {part} of the messages."),
        ShedCause::TurnLimit => format!("`inbox.max_turns` cuts off the posts of {part} of the requests."),
        ShedCause::KvCache { server, kv_tokens } => format!(
            "{} can never fit into the {} tokens of {server}'s KV cache. Raise `server.kv_tokens`, or shorten the prompt \
             (`compact`) or `max_tokens`.",
            attempts(*ratio),
            integer(*kv_tokens)
        ),
        ShedCause::Quota { keys, may_be_spent, has_fallback } => {
            let reason = match may_be_spent {
                true => "the quota is spent, or smaller than the call",
                false => "the call is larger than the whole quota",
            };
            let keys: Vec<String> = keys.iter().map(|key| format!("`{key}`")).collect();
            let others = match has_fallback {
                true => "or shorten the prompt (`compact`) or `max_tokens`",
                false => "shorten the prompt (`compact`) or `max_tokens`, or give the model a `fallback`",
            };
            format!(
                "{} can never be admitted: {reason}. Raise {}, {others}.",
                attempts(*ratio),
                keys.join(" or ")
            )
        }
    }
}

/// Such as `1.5 attempts per request`, or `about one attempt in 4,000 requests`.
fn attempts(count: f64) -> String {
    match count < ATTEMPT_COUNT_MIN {
        true => format!("about one attempt in {} requests", integer(rounded(1.0 / count, 2))),
        false => format!("{} attempts per request", Notation::Plain.number(count, 2)),
    }
}

pub(super) const RANDOM_CHOICE: &str =
    "Each job waits for a random agent, even if others are idle. With `forwards`, busy agents pass it on.";

pub(super) fn early_binding(has_idle_assignment: bool) -> String {
    let remedy = match has_idle_assignment {
        true => "set `assignment = \"any_idle\"`",
        false => "use `shared_list` or `work_queue`",
    };
    format!(
        "Each job waits for an agent that is chosen in advance, even if others are idle. To avoid that, {remedy}."
    )
}
