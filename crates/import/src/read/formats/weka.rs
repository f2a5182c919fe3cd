//! Reads sessions in the Weka format: calls with their tokens, the hashes of their prompts' blocks, and subagents.
//!
//! The times of each session start at zero. Overlaying the sessions would invent a load, so they follow each other.

use std::collections::BTreeSet;

use serde_json::Value;

use super::{Parser, ReadOptions, Reader};
use crate::common::Sample;
use crate::read::fields::{list, number, scaled, text};
use crate::read::record::{LeftOut, Record, id_of};
use crate::read::vocabulary::{Field, Transcript};

pub(super) const READER: &Reader = &Reader::new(
    "weka",
    "Weka sessions",
    &[&["block_size|id", "requests.0.t", "requests.0.in|requests.0.requests"]],
    |_| Box::<Weka>::default(),
);

const SECOND_NS: i64 = 1_000_000_000;
/// Claude Code's limit on a command. After a longer pause, the agent has waited for its user.
const TOOL_NS_MAX: i64 = 600 * SECOND_NS;
/// The name of the one user who has all sessions.
const USER: &str = "user";

#[derive(Default)]
struct Weka {
    /// The time at which the next session starts.
    next_ns: i64,
    subagent_count: u64,
    /// The number of calls without a duration.
    estimated_count: u64,
    /// The pauses before prompts, in seconds.
    pauses: Sample,
    /// A hash of the ID and the last request of each session.
    sessions: BTreeSet<u64>,
}

/// What the calls of a session share.
struct Session {
    start_ns: i64,
    block_tokens: f64,
    blocks: BTreeSet<u64>,
}

impl Parser for Weka {
    fn read(&mut self, document: &Value, _: &ReadOptions, record: &mut Record) {
        let Some(requests) = list(document, &["requests"]) else {
            return record.skip_entry(LeftOut::Unreadable);
        };
        if !self.sessions.insert(id_of(&format!("{} {:?}", document["id"], requests.last())))
            && document["id"].is_string()
        {
            return record.skip_entry(LeftOut::Twice);
        }
        let block_tokens = number(document, &["block_size"]).unwrap_or(64.0);
        let mut session = Session { start_ns: self.next_ns, block_tokens, blocks: BTreeSet::new() };
        let mut lead = Transcript::new(USER);
        record.session_starts_ns.push(self.next_ns);
        let end_ns = self.add(requests, self.next_ns, None, &mut lead, &mut session, record);
        let pause_s = if self.pauses.count() == 0 { 0.0 } else { self.pauses.mean_s() };
        self.next_ns = end_ns.saturating_add((pause_s.ceil() as i64).saturating_mul(SECOND_NS));
    }

    fn continues(&self, _: &str) -> bool {
        true
    }

    fn finish(&mut self, record: &mut Record) {
        record.has_whole_sessions = true;
        record.warn("Weka sessions have no common clock, so they are replayed in sequence, as one user");
        record.warn("a pause of more than 10 minutes counts as think time, even before a tool's result");
        record.warn("the start of a prompt counts as cached if its session has sent it before");
        if self.estimated_count > 0 {
            record.warn(format!(
                "{} calls have no `api_time`, and get their agent's mean",
                self.estimated_count
            ));
        }
    }
}

impl Weka {
    /// Adds the requests of one agent, whose times count from `zero_ns`. Returns the end of the last one.
    fn add(
        &mut self,
        requests: &[Value],
        zero_ns: i64,
        subagent: Option<&str>,
        transcript: &mut Transcript,
        session: &mut Session,
        record: &mut Record,
    ) -> i64 {
        let time = |request: &Value| Some(zero_ns.saturating_add(scaled(request, &["t"], SECOND_NS)?));
        let known: Sample = requests.iter().filter_map(|request| number(request, &["api_time"])).collect();
        let mean_ns = if known.count() == 0 { SECOND_NS } else { (known.mean_s() * 1e9) as i64 };
        let (mut end_ns, mut has_called_tool) = (zero_ns, false);
        for (index, request) in requests.iter().enumerate() {
            record.read_count += 1;
            let Some(at_ns) = time(request) else {
                record.skip(LeftOut::WithoutTime);
                continue;
            };
            if request["type"] == "subagent" {
                let start_ns = subagent_start_ns(request, at_ns);
                if !transcript.has_turn()
                    || subagent.is_none() && start_ns.saturating_sub(end_ns) > TOOL_NS_MAX
                {
                    self.prompt(end_ns, start_ns, transcript, record);
                }
                let caller = subagent.unwrap_or(USER);
                end_ns =
                    end_ns.max(self.add_subagent(request, start_ns, caller, transcript, session, record));
                continue;
            }
            // Starts are rounded to seconds, so a call may seem to overlap the previous one.
            let start_ns = at_ns.max(end_ns);
            let continues = list(request, &["input_types"])
                .map_or(has_called_tool, |kinds| kinds.iter().any(|kind| kind == "tool_result"));
            let is_new = !continues || start_ns.saturating_sub(end_ns) > TOOL_NS_MAX;
            if !transcript.has_turn() || subagent.is_none() && is_new {
                self.prompt(end_ns, start_ns, transcript, record);
            } else {
                transcript.call_tool(end_ns, "", "tool", false);
                transcript.tool_result(start_ns, "", None);
            }
            let length_ns = scaled(request, &["api_time"], SECOND_NS).unwrap_or_else(|| {
                self.estimated_count += 1;
                let next_ns = requests.get(index + 1).and_then(time).unwrap_or(i64::MAX);
                mean_ns.min(next_ns.saturating_sub(start_ns))
            });
            (end_ns, has_called_tool) =
                (start_ns.saturating_add(length_ns.max(0)), request["stop"] == "tool_use");
            if let Some(call) = transcript.answer(end_ns, index as u64, record) {
                call.set(Field::Model, text(request, &["model"]));
                call.set(Field::Provider, Some("anthropic"));
                call.set(Field::Input, text(request, &["in"]));
                call.set(Field::Output, text(request, &["out"]));
                call.set(Field::CacheRead, Some(session.cached_tokens(request).to_string()));
            }
        }
        transcript.end_turn(record);
        end_ns
    }

    fn prompt(&mut self, idle_from_ns: i64, ns: i64, transcript: &mut Transcript, record: &mut Record) {
        if transcript.has_turn() {
            self.pauses.push(ns.saturating_sub(idle_from_ns) as f64 / 1e9);
        }
        transcript.prompt(ns, None, record);
    }

    /// Returns the time at which the caller continues.
    fn add_subagent(
        &mut self,
        marker: &Value,
        start_ns: i64,
        caller: &str,
        transcript: &mut Transcript,
        session: &mut Session,
        record: &mut Record,
    ) -> i64 {
        let requests = list(marker, &["requests"]).unwrap_or_default();
        let end_ns = start_ns.saturating_add(scaled(marker, &["duration_ms"], 1_000_000).unwrap_or(0));
        let zero_ns = if is_relative(marker) { start_ns } else { session.start_ns };
        self.subagent_count += 1;
        let id = format!("subagent {}", self.subagent_count);
        let name = text(marker, &["subagent_type"]).unwrap_or("subagent".into());
        transcript.call_tool(start_ns, &id, &name, true);
        transcript.tool_result(end_ns, &id, Some(&id));
        let mut own = Transcript::new(&id).for_subagent(caller, &id);
        self.add(requests, zero_ns, Some(&id), &mut own, session, record);
        end_ns
    }
}

/// Whether the times of a subagent count from its own start, and its marker is at its end. Otherwise they count from the
/// session's start.
fn is_relative(marker: &Value) -> bool {
    number(marker, &["requests.0.t"]) < number(marker, &["t"])
}

fn subagent_start_ns(marker: &Value, at_ns: i64) -> i64 {
    at_ns.saturating_sub(
        scaled(marker, &["duration_ms"], 1_000_000).filter(|_| is_relative(marker)).unwrap_or(0),
    )
}

impl Session {
    /// The tokens in the leading blocks of a prompt that the session has sent before.
    fn cached_tokens(&mut self, request: &Value) -> f64 {
        let blocks = || list(request, &["hash_ids"]).unwrap_or_default().iter().filter_map(Value::as_u64);
        let count = blocks().take_while(|block| self.blocks.contains(block)).count();
        self.blocks.extend(blocks().skip(count));
        (count as f64 * self.block_tokens).min(number(request, &["in"]).unwrap_or(0.0))
    }
}
