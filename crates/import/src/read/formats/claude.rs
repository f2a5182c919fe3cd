//! Reads the transcripts of Claude Code: a file for each session, and one for each of its subagents.

use std::collections::BTreeMap;

use serde_json::Value;

use super::json_jobs::is_job;
use super::{Parser, ReadOptions, Reader};
use crate::read::fields::{field, id, is_true, list, scaled, text};
use crate::read::record::{LeftOut, Record, id_of};
use crate::read::vocabulary::{Field, Transcript, Transcripts};

pub(super) const READER: &Reader = &Reader {
    // A subagent has a second file, which only describes it.
    fits: |document, _| {
        document.get("agentType").is_some() && document.get("timestamp").is_none() && !is_job(document, &[])
    },
    ..Reader::new(
        "claude",
        "Claude Code transcripts",
        &[
            &[
                "sessionId",
                "type=user|type=assistant|type=system|type=queue-operation|type=attachment",
                "timestamp",
            ],
            &["type=summary", "summary"],
            &["type=file-history-snapshot", "snapshot|messageId"],
        ],
        |_| Box::<Claude>::default(),
    )
};

#[derive(Default)]
struct Claude {
    transcripts: Transcripts,
    /// By the ID of a subagent's line: that of its first line. Early versions do not name their subagents.
    chains: BTreeMap<u64, u64>,
    latest_chain: u64,
}

impl Parser for Claude {
    fn read(&mut self, line: &Value, options: &ReadOptions, record: &mut Record) {
        record.read_count += 1;
        let text_of = |name: &str| text(line, &[name]).unwrap_or_default();
        let (kind, session, agent) = (text_of("type"), text_of("sessionId"), text_of("agentId"));
        let Some(ns) = options.time(line, &["timestamp"]) else {
            return record.skip(if kind == "user" || kind == "assistant" {
                LeftOut::WithoutTime
            } else {
                LeftOut::Aside
            });
        };
        let is_subagent = is_true(line, &["isSidechain"]);
        if text_of("data.type") == "agent_progress" && line["data"]["message"]["message"].is_object() {
            return self.on_progress(
                line,
                options.time(line, &["data.message.timestamp"]).unwrap_or(ns),
                &session,
                record,
            );
        }
        let chain = if is_subagent && agent.is_empty() { self.chain_of(line) } else { 0 };
        let transcript = match is_subagent {
            true => self.transcripts.get_or_insert(&format!("{session} {agent} {chain}"), |new| {
                new.with_unique_responses().for_subagent(&session, &agent).in_family_of_caller()
            }),
            false => self.transcripts.get_or_insert(&session, Transcript::with_unique_responses),
        };
        match &*kind {
            "assistant" => on_response(line, ns, transcript, record),
            "user" => on_message(line, ns, transcript, record),
            "system" if text_of("subtype") == "api_error" => {
                if let Some(call) = transcript.answer(ns, ns as u64, record) {
                    call.set(Field::Error, text(line, &["error.status"]).or(Some("error".into())));
                }
                transcript.input(ns.saturating_add(scaled(line, &["retryInMs"], 1_000_000).unwrap_or(0)));
            }
            "system" if text_of("subtype") == "compact_boundary" => {
                on_compaction(line, ns, transcript, record);
            }
            "attachment" if end_task(&text_of("attachment.prompt"), ns, transcript) => (),
            _ => record.skip(LeftOut::Aside),
        }
    }

    fn finish(&mut self, record: &mut Record) {
        self.transcripts.finish(record);
    }
}

impl Claude {
    fn chain_of(&mut self, line: &Value) -> u64 {
        let is_prompt =
            line["type"] == "user" && parts(line).iter().all(|part| part.get("tool_use_id").is_none());
        let (own, known) = (id(line, &["uuid"]), self.chains.get(&id(line, &["parentUuid"])).copied());
        self.latest_chain = known.unwrap_or(if is_prompt { own } else { self.latest_chain });
        self.chains.extend((own != 0).then_some((own, self.latest_chain)));
        self.latest_chain
    }

    /// Reads a subagent's message that its caller's transcript repeats. The subagent starts with the call of its tool.
    fn on_progress(&mut self, line: &Value, ns: i64, session: &str, record: &mut Record) {
        let [call, agent] =
            ["parentToolUseID", "data.agentId"].map(|name| text(line, &[name]).unwrap_or_default());
        let start_ns =
            self.transcripts.get_or_insert(session, Transcript::with_unique_responses).start_of(&call);
        let transcript = self.transcripts.get_or_insert(&format!("{session} {call} inline"), |new| {
            new.with_unique_responses().for_subagent(session, &agent).in_family_of_caller().inline()
        });
        let message = &line["data"]["message"];
        if message["type"] != "assistant" {
            return on_message(message, ns, transcript, record);
        }
        if !transcript.has_turn() {
            transcript.prompt(start_ns.unwrap_or(ns), None, record);
        }
        on_response(message, ns, transcript, record);
    }
}

/// One response is several lines with the same ID. The results of its first tools may come between them.
fn on_response(line: &Value, ns: i64, transcript: &mut Transcript, record: &mut Record) {
    let (model, is_error) = (text(line, &["message.model"]), is_true(line, &["isApiErrorMessage"]));
    if model.as_deref() == Some("<synthetic>") && !is_error {
        return record.skip(LeftOut::Aside);
    }
    let response = text(line, &["message.id", "requestId"]).map_or(ns as u64, |id| id_of(&format!("={id}")));
    let Some(call) = transcript.answer(ns, response, record) else { return };
    // The ID of a response shows the cloud that has served it.
    let cloud = [("msg_bdrk", "bedrock"), ("msg_vrtx", "vertex")]
        .into_iter()
        .find(|(prefix, _)| line["message"]["id"].as_str().is_some_and(|id| id.starts_with(prefix)));
    call.set(Field::Provider, Some(cloud.map_or("anthropic", |(_, name)| name)));
    if is_error {
        call.set(Field::Error, text(line, &["apiErrorStatus", "error"]).or(Some("error".into())));
        return call.add_message(text(line, &["message.content.0.text"]));
    }
    call.set(Field::Model, model);
    if let Some(usage) = field(line, &["message.usage"]) {
        call.replace_usage(usage);
        call.set(Field::NewInput, text(usage, &["input_tokens"]));
    }
    for part in parts(line).iter().filter(|part| part["type"] == "tool_use") {
        let tool = text(part, &["name"]).unwrap_or_default();
        let is_agent = tool == "Task" || tool == "Agent";
        let name =
            if is_agent { text(part, &["input.subagent_type"]).unwrap_or("subagent".into()) } else { tool };
        transcript.call_tool(ns, &text(part, &["id"]).unwrap_or_default(), &name, is_agent);
    }
}

fn on_message(line: &Value, ns: i64, transcript: &mut Transcript, record: &mut Record) {
    let results: Vec<_> = parts(line).iter().filter_map(|part| text(part, &["tool_use_id"])).collect();
    let task = text(line, &["toolUseResult.agentId", "toolUseResult.backgroundTaskId"]);
    // A forked subagent starts with the result of the call that has started it.
    if !results.is_empty() && !transcript.has_turn() && is_true(line, &["isSidechain"]) {
        transcript.prompt(ns, None, record);
    }
    for id in &results {
        transcript.tool_result(ns, id, task.as_deref());
    }
    let message = text(line, &["message.content.0.text", "message.content"]).unwrap_or_default();
    if !results.is_empty() || end_task(&message, ns, transcript) {
        return;
    }
    // Claude Code inserts its own messages in the middle of a turn. They start a turn only if the model is idle.
    let is_notification = message.starts_with(NOTIFICATION) || line["origin"]["kind"] == "task-notification";
    match is_notification || is_true(line, &["isMeta", "isCompactSummary"]) {
        true if !transcript.is_idle() || is_true(line, &["isCompactSummary"]) => transcript.input(ns),
        true if is_notification && !message.contains("-id>") && transcript.has_turn() => transcript.input(ns),
        is_added => transcript.prompt(ns, field(line, &["message.content"]).filter(|_| !is_added), record),
    }
}

/// A compaction is a model call without a response of its own. If the user has asked for it, it is a request.
fn on_compaction(line: &Value, ns: i64, transcript: &mut Transcript, record: &mut Record) {
    let Some(length_ns) = scaled(line, &["compactMetadata.durationMs"], 1_000_000) else {
        return record.skip(LeftOut::Aside);
    };
    match transcript.is_idle() {
        true => transcript.prompt(ns.saturating_sub(length_ns), None, record),
        false => transcript.input(ns.saturating_sub(length_ns)),
    }
    let model = transcript.latest_call().and_then(|call| Some(call.text(Field::Model)?.to_owned()));
    if let Some(call) = transcript.answer(ns, ns as u64, record) {
        call.set(Field::Model, model);
        call.set(Field::Input, text(line, &["compactMetadata.preTokens"]));
        call.set(Field::Output, text(line, &["compactMetadata.postTokens"]));
    }
}

const NOTIFICATION: &str = "<task-notification>";

/// Returns `true` if `message` reports the end of a background task of the current turn.
fn end_task(message: &str, ns: i64, transcript: &mut Transcript) -> bool {
    let tag = |name: &str| Some(message.split_once(&format!("<{name}>"))?.1.split_once('<')?.0.trim());
    message.contains(NOTIFICATION)
        && ["tool-use-id", "task-id"]
            .into_iter()
            .filter_map(tag)
            .any(|id| transcript.tool_result(ns, id, None))
}

fn parts(line: &Value) -> &[Value] {
    list(line, &["message.content"]).unwrap_or_default()
}
