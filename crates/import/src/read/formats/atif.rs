//! Reads the Agent Trajectory Interchange Format. A step has one timestamp, which is taken as the end of its model call.

use serde_json::Value;

use super::{ReadOptions, Reader};
use crate::read::fields::{field, is_true, items, list, number, string, text};
use crate::read::record::{LeftOut, Record, id_of};
use crate::read::vocabulary::{Call, Field, Transcript};

pub(super) const READER: &Reader = &Reader {
    layouts: &[&["schema_version", "steps.0.source"]],
    ..Reader::new("atif", "agent trajectories (ATIF)", |_| Box::new(read))
};

fn read(trajectory: &Value, options: &ReadOptions, record: &mut Record) {
    let of_steps = || id_of(&trajectory["steps"].to_string()).to_string().into();
    let session = text(trajectory, &["session_id"]).unwrap_or_else(of_steps);
    add(trajectory, &session, Transcript::new(&session), options, record);
}

fn add(trajectory: &Value, id: &str, mut transcript: Transcript, options: &ReadOptions, record: &mut Record) {
    let Some(steps) = list(trajectory, &["steps"]) else { return record.skip_entry(LeftOut::Unreadable) };
    let mut returns_ns: Vec<i64> = Vec::new();
    for (index, subagent) in items(trajectory, &["subagent_trajectories"]).iter().enumerate() {
        let own = format!("{id} {index}");
        add(subagent, &own, Transcript::new(&own).for_subagent(id, ""), options, record);
        let last = items(subagent, &["steps"]).last();
        returns_ns.extend(last.and_then(|step| options.time(step, &["timestamp"])));
    }
    returns_ns.sort_unstable();
    for (index, step) in (0..).zip(steps) {
        record.read_count += 1;
        let source = string(step, "source");
        let ns = match options.time(step, &["timestamp"]) {
            _ if is_true(step, &["is_copied_context"]) => Err(LeftOut::Twice),
            None if source == "system" => Err(LeftOut::Aside),
            ns => ns.ok_or(LeftOut::WithoutTime),
        };
        match ns {
            Err(reason) => record.skip(reason),
            Ok(ns) if source == "agent" && number(step, &["llm_call_count"]) != Some(0.0) => {
                let returned = returns_ns[..returns_ns.partition_point(|return_ns| *return_ns <= ns)].last();
                if let Some(return_ns) = returned {
                    transcript.input(*return_ns);
                }
                describe(transcript.answer(ns, index, record), trajectory, step, record);
            }
            Ok(ns) if source == "user" || !transcript.has_turn() => {
                transcript.prompt(ns, field(step, &["message"]).filter(|_| source == "user"), record);
            }
            Ok(ns) => transcript.input(ns),
        }
    }
    transcript.end_turn(record);
}

/// Takes the fields of a step's model call.
fn describe(call: Option<&mut Call>, trajectory: &Value, step: &Value, record: &mut Record) {
    if !items(step, &["tool_calls"]).is_empty() {
        record.warn("ATIF records no durations, so the time of tools counts as that of model calls");
    }
    if number(step, &["llm_call_count"]) > Some(1.0) {
        record.warn("some steps combine several model calls, and count as one");
    }
    let Some(call) = call else { return };
    call.set(Field::Model, text(step, &["model_name"]).or_else(|| text(trajectory, &["agent.model_name"])));
    let providers = [("claude-code", "anthropic"), ("codex", "openai"), ("gemini-cli", "gemini")];
    let provider = providers.iter().find(|(tool, _)| trajectory["agent"]["name"] == *tool);
    call.set(Field::Provider, provider.map(|(_, name)| name));
    call.set(Field::Cost, text(step, &["metrics.cost_usd"]));
    let written = ["metrics.extra.cache_creation_input_tokens", "metrics.extra.cache_write_input_tokens"];
    call.set(Field::CacheWrite, text(step, &written));
    call.add_usage(field(step, &["metrics"]));
}
