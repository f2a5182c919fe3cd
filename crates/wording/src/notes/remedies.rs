//! Words work that fails or waits, and its remedies.

use ceiling_core::internal::Deadlock;

use crate::notation::Notation;
use crate::phrases::integer;

/// The ways to avoid a deadlock, as a clause. If the workload `is_closed`, more agents alone would bring more clients.
pub fn against_deadlock(deadlock: &Deadlock, is_closed: bool) -> String {
    if let Some(name) = &deadlock.resource {
        return format!("raise the `units` of `{name}`, or release it before waiting");
    }
    let more = if is_closed { "raise `agents_per_client`" } else { "add agents" };
    format!("spawn the subagents with `in_process = true`, give them their own `role`, or {more}")
}

pub(super) fn exceeds_kv_cache(attempt_count: f64, server: &str, kv_tokens: u32) -> String {
    format!(
        "{} attempts per request are rejected, because they can never fit into the {} tokens of {server}'s KV cache",
        Notation::Plain.number(attempt_count, 2),
        integer(kv_tokens)
    )
}

pub(super) fn exceeds_quota(attempt_count: f64, may_be_spent: bool) -> String {
    let cause = match may_be_spent {
        true => "the quota is spent, or smaller than the call",
        false => "the call is larger than the whole quota",
    };
    format!(
        "{} attempts per request can never be admitted: {cause}",
        Notation::Plain.number(attempt_count, 2)
    )
}

pub(super) fn against_small_quota(keys: &[String], has_fallback: bool) -> String {
    let keys: Vec<String> = keys.iter().map(|key| format!("`{key}`")).collect();
    let others = match has_fallback {
        true => "or shorten the prompt (`compact`) or `max_tokens`",
        false => "shorten the prompt (`compact`) or `max_tokens`, or give the model a `fallback`",
    };
    format!("Raise {}, {others}.", keys.join(" or "))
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
