//! Reads the rollout files of Codex. A subagent has its own file, and a fork starts with a copy of its parent's history.

use serde_json::Value;

use super::{Parser, ReadOptions, Reader};
use crate::read::fields::{decoded, field, number, string, text};
use crate::read::record::{LeftOut, Record};
use crate::read::vocabulary::{Call, Field, Transcript};

pub(super) const READER: &Reader = &Reader {
    layouts: &[&[
        "timestamp",
        "type=session_meta|type=event_msg|type=response_item|type=turn_context",
        "payload",
    ]],
    ..Reader::new("codex", "Codex transcripts", |name| {
        Box::new(Codex { transcript: Transcript::new(name), ..Codex::default() })
    })
};

/// The lines of a copied history get new timestamps, at most this far apart.
const COPY_GAP_NS: i64 = 250_000_000;

#[derive(Default)]
struct Codex {
    transcript: Transcript,
    model: String,
    provider: Option<String>,
    /// Responses have no IDs, so they are counted. The next output after an input starts a new one.
    response: u64,
    /// The latest `token_count`. Codex repeats it when only the rate limits change.
    counted: Value,
    /// Whether the file has `token_usage_record` lines, which replace `token_count`.
    has_usage_records: bool,
    is_in_task: bool,
    /// For a fork: the ordinal of its first own line, or else the time of the latest copied line.
    own_from: Option<f64>,
    copied_ns: Option<i64>,
}

impl Parser for Codex {
    fn read(&mut self, line: &Value, options: &ReadOptions, record: &mut Record) {
        record.read_count += 1;
        let Some(ns) = options.time(line, &["timestamp"]) else { return record.skip(LeftOut::WithoutTime) };
        let payload = &line["payload"];
        let text_of = |name: &str| string(payload, name);
        self.copied_ns =
            self.copied_ns.filter(|last_ns| ns.saturating_sub(*last_ns) <= COPY_GAP_NS).map(|_| ns);
        let is_copy = match self.own_from.zip(number(line, &["ordinal"])) {
            Some((first, ordinal)) => ordinal > 0.0 && ordinal < first,
            None => self.copied_ns.is_some(),
        };
        match (line["type"].as_str().unwrap_or_default(), &*text_of("type")) {
            ("session_meta", _) if !is_copy => self.begin(payload, ns, record),
            ("turn_context", _) => self.model = text_of("model").into_owned(),
            ("event_msg", "task_started" | "entered_review_mode") => {
                self.is_in_task = false;
                self.prompt(ns, None, record);
                self.is_in_task = payload["type"] == "task_started";
            }
            ("event_msg", "user_message") => self.prompt(ns, field(payload, &["message"]), record),
            ("event_msg", "item_completed") if text_of("item.type") == "UserMessage" => {
                self.prompt(ns, field(payload, &["item.content"]), record);
            }
            (_, kind) if is_copy => {
                if kind == "token_count" {
                    self.counted = payload["info"].clone();
                }
                record.skip(LeftOut::Twice);
            }
            ("compacted", _) => {
                self.answer(ns, record);
                self.response += 1;
            }
            ("event_msg", "item_completed") if text_of("item.kind") == "started" => {
                self.transcript.tool_result(ns, &text_of("item.id"), Some(&text_of("item.agent_thread_id")));
            }
            ("event_msg", "task_complete" | "turn_aborted") => {
                self.is_in_task = false;
                self.response += 1;
                let Some(error) = field(payload, &["error"]) else { return record.skip(LeftOut::Aside) };
                if let Some(call) = self.answer(ns, record) {
                    call.set(Field::Error, Some(error.to_string()));
                }
            }
            ("token_usage_record", _) => {
                self.has_usage_records = true;
                self.add_usage(ns, &payload["usage"], record);
            }
            ("event_msg", "token_count") if self.is_new_count(&payload["info"]) => {
                self.counted = payload["info"].clone();
                self.add_usage(ns, &payload["info"]["last_token_usage"], record);
            }
            ("response_item", kind) => self.on_item(kind, payload, ns, record),
            _ => record.skip(LeftOut::Aside),
        }
    }

    fn finish(&mut self, record: &mut Record) {
        self.transcript.end_turn(record);
    }
}

impl Codex {
    fn begin(&mut self, meta: &Value, ns: i64, record: &mut Record) {
        self.finish(record);
        let id = string(meta, "id");
        let parent = text(meta, &["source.subagent.thread_spawn.parent_thread_id", "parent_thread_id"]);
        let own = Transcript::new(&id);
        *self = Codex {
            transcript: if let Some(parent) = parent { own.for_subagent(&parent, &id) } else { own },
            provider: text(meta, &["model_provider"]).map(String::from),
            own_from: number(meta, &["subagent_history_start_ordinal"]),
            copied_ns: field(meta, &["forked_from_id"]).map(|_| ns),
            ..Codex::default()
        };
    }

    fn prompt(&mut self, ns: i64, message: Option<&Value>, record: &mut Record) {
        self.response += 1;
        // The user may steer a task while it runs.
        if self.is_in_task && self.transcript.latest_call().is_some() {
            self.transcript.input(ns);
        } else {
            self.transcript.prompt(ns, message, record);
        }
    }

    fn answer(&mut self, ns: i64, record: &mut Record) -> Option<&mut Call> {
        let call = self.transcript.answer(ns, self.response, record)?;
        call.set(Field::Model, Some(&self.model));
        call.set(Field::Provider, self.provider.as_deref().or(Some("openai")));
        Some(call)
    }

    fn on_item(&mut self, kind: &str, item: &Value, ns: i64, record: &mut Record) {
        let text_of = |name: &str| string(item, name);
        match kind {
            "function_call" | "custom_tool_call" | "local_shell_call" | "tool_search_call" => {
                self.answer(ns, record);
                let is_agent = text_of("name") == "spawn_agent";
                let name = if is_agent {
                    let arguments = decoded(&text_of("arguments")).unwrap_or_default();
                    text(&arguments, &["agent_type"])
                        .map_or("subagent".into(), |name| name.into_owned().into())
                } else {
                    text(item, &["name"]).unwrap_or(kind.into())
                };
                self.transcript.call_tool(ns, &text_of("call_id"), &name, is_agent);
            }
            "function_call_output" | "custom_tool_call_output" | "tool_search_output" => {
                let output = Some(text_of("output")).filter(|output| output.starts_with("{\"agent_id\""));
                let output = output.and_then(|output| decoded(&output)).unwrap_or_default();
                self.transcript.tool_result(ns, &text_of("call_id"), text(&output, &["agent_id"]).as_deref());
                self.response += 1;
            }
            "reasoning" | "web_search_call" => _ = self.answer(ns, record),
            "message" if text_of("role") == "user" && !self.is_in_task && self.transcript.is_idle() => {
                self.prompt(ns, None, record);
            }
            "message" if text_of("role") == "assistant" => _ = self.answer(ns, record),
            _ => record.skip(LeftOut::Aside),
        }
    }

    fn is_new_count(&mut self, info: &Value) -> bool {
        let is_repeated = match &info["total_token_usage"] {
            Value::Null => *info == self.counted && self.is_counted(),
            total => *total == self.counted["total_token_usage"],
        };
        let has_input = number(info, &["last_token_usage.input_tokens"]) > Some(0.0);
        has_input && !self.has_usage_records && !is_repeated
    }

    /// Whether no call awaits its tokens.
    fn is_counted(&mut self) -> bool {
        self.transcript.latest_call().is_none_or(|call| call.has_tokens())
    }

    /// Depending on the version, the counts precede the items of their response, follow them, or follow the tools' output.
    fn add_usage(&mut self, ns: i64, usage: &Value, record: &mut Record) {
        let call = if self.is_counted() {
            self.response += 1;
            self.answer(ns, record)
        } else {
            self.transcript.latest_call()
        };
        if let Some(call) = call {
            call.add_usage(Some(usage));
        }
    }
}
