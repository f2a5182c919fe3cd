//! Reads the Agent Trajectory Interchange Format. A step has one timestamp, which is taken as the end of its model call.

use serde_json::Value;

use super::{ReadOptions, Reader};
use crate::read::fields::{field, is_true, list, number, text};
use crate::read::record::{LeftOut, Record, id_of};
use crate::read::vocabulary::{Field, Transcript};

pub(super) const READER: &Reader =
    &Reader::new("atif", "agent trajectories (ATIF)", &[&["schema_version", "steps.0.source"]], |_| {
        Box::new(read)
    });

fn read(trajectory: &Value, options: &ReadOptions, record: &mut Record) {
    let of_steps = || id_of(&trajectory["steps"].to_string()).to_string().into();
    let session = text(trajectory, &["session_id"]).unwrap_or_else(of_steps);
    add(trajectory, &session, Transcript::new(&session), options, record);
}

fn add(
    trajectory: &Value,
    session: &str,
    mut transcript: Transcript,
    options: &ReadOptions,
    record: &mut Record,
) {
    let Some(steps) = list(trajectory, &["steps"]) else { return record.skip_entry(LeftOut::Unreadable) };
    let mut returns_ns: Vec<i64> = Vec::new();
    for (index, subagent) in
        list(trajectory, &["subagent_trajectories"]).unwrap_or_default().iter().enumerate()
    {
        let own = format!("{session} {index}");
        add(subagent, &own, Transcript::new(&own).for_subagent(session, ""), options, record);
        returns_ns
            .extend(list(subagent, &["steps"]).and_then(|steps| options.time(steps.last()?, &["timestamp"])));
    }
    returns_ns.sort_unstable();
    for (index, step) in (0..).zip(steps) {
        record.read_count += 1;
        let source = text(step, &["source"]).unwrap_or_default();
        let ns = match options.time(step, &["timestamp"]) {
            _ if is_true(step, &["is_copied_context"]) => Err(LeftOut::Twice),
            None if source == "system" => Err(LeftOut::Aside),
            ns => ns.ok_or(LeftOut::WithoutTime),
        };
        match ns {
            Err(reason) => record.skip(reason),
            Ok(ns) if source == "agent" && number(step, &["llm_call_count"]) != Some(0.0) => {
                let returned = returns_ns[..returns_ns.partition_point(|return_ns| *return_ns <= ns)].last();
                returned.into_iter().for_each(|return_ns| transcript.input(*return_ns));
                add_call(trajectory, step, (ns, index), &mut transcript, record);
            }
            Ok(ns) if source == "user" || !transcript.has_turn() => {
                transcript.prompt(ns, field(step, &["message"]).filter(|_| source == "user"), record);
            }
            Ok(ns) => transcript.input(ns),
        }
    }
    transcript.end_turn(record);
}

fn add_call(
    trajectory: &Value,
    step: &Value,
    (ns, index): (i64, u64),
    transcript: &mut Transcript,
    record: &mut Record,
) {
    if list(step, &["tool_calls"]).is_some_and(|calls| !calls.is_empty()) {
        record.warn("ATIF records no durations, so the time of tools counts as that of model calls");
    }
    if number(step, &["llm_call_count"]) > Some(1.0) {
        record.warn("some steps combine several model calls, and count as one");
    }
    let Some(call) = transcript.answer(ns, index, record) else { return };
    call.set(Field::Model, text(step, &["model_name"]).or_else(|| text(trajectory, &["agent.model_name"])));
    let providers = [("claude-code", "anthropic"), ("codex", "openai"), ("gemini-cli", "gemini")];
    call.set(
        Field::Provider,
        providers.iter().find(|(tool, _)| trajectory["agent"]["name"] == *tool).map(|one| one.1),
    );
    call.set(Field::Cost, text(step, &["metrics.cost_usd"]));
    call.set(
        Field::CacheWrite,
        text(step, &["metrics.extra.cache_creation_input_tokens", "metrics.extra.cache_write_input_tokens"]),
    );
    call.add_usage(field(step, &["metrics"]));
}
