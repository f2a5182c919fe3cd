//! Reads the runs of LangSmith, from its SDK, its API or a bulk export.
//!
//! The SDK posts a run when it starts, and patches it when it ends. Such rows are joined by their ID.

use std::collections::BTreeMap;

use serde_json::Value;

use super::{Parser, ReadOptions, Reader, Tables};
use crate::read::fields::{field, id, items, list, parent_id, string, text};
use crate::read::record::{Record, id_of};
use crate::read::vocabulary::{Facts, Field, SourceSpan};

pub(super) const READER: &Reader = &Reader {
    lists: &["runs", "post", "patch"],
    tables: Tables::AsObjects,
    layouts: &[
        &["id", "run_type", "start_time", "trace_id|dotted_order|parent_run_id"],
        &["id", "dotted_order", "end_time"],
    ],
    ..Reader::new("langsmith", "LangSmith runs", |_| Box::<Runs>::default())
};

#[derive(Default)]
struct Runs {
    /// The runs that lack their start or their end so far, by ID.
    open: BTreeMap<u64, Value>,
    options: ReadOptions,
}

impl Parser for Runs {
    fn read(&mut self, document: &Value, options: &ReadOptions, record: &mut Record) {
        let is_whole = |run: &Value| {
            ["run_type", "start_time", "end_time"].iter().all(|name| field(run, &[name]).is_some())
        };
        self.options.clock.clone_from(&options.clock);
        let lists: Vec<&[Value]> = READER.lists.iter().filter_map(|name| list(document, &[name])).collect();
        for row in lists.iter().copied().flatten().chain(lists.is_empty().then_some(document)) {
            let id = id(row, &["id"]);
            let mut earlier = self.open.remove(&id);
            if let Some(run) = &mut earlier {
                record.read_count += 1;
                merge(run, row);
            }
            match earlier.as_ref().unwrap_or(row) {
                run if id == 0 || is_whole(run) || self.open.len() == OPEN_COUNT_MAX => {
                    add(run, 0, options, record);
                }
                run => _ = self.open.insert(id, run.clone()),
            }
        }
    }

    fn continues(&self, _: &str) -> bool {
        !self.open.is_empty()
    }

    fn finish(&mut self, record: &mut Record) {
        std::mem::take(&mut self.open).values().for_each(|run| add(run, 0, &self.options, record));
    }
}

/// The most runs that wait for their other row.
const OPEN_COUNT_MAX: usize = 200_000;

fn merge(run: &mut Value, patch: &Value) {
    match (run, patch) {
        (_, Value::Null) => (),
        (Value::Object(own), Value::Object(new)) => {
            new.iter().for_each(|(key, value)| merge(own.entry(key).or_insert(Value::Null), value));
        }
        (own, new) => *own = new.clone(),
    }
}

/// Adds a run, and those nested in it. `outer_trace` is the trace of the run around it, or zero.
fn add(run: &Value, outer_trace: u64, options: &ReadOptions, record: &mut Record) {
    let mut facts = Facts::default();
    // The run's own `session_id` is its project. The conversation is in the metadata.
    facts.add_all("", field(run, &["extra.metadata", "metadata"]));
    facts.add_usage(field(run, &["outputs.usage_metadata", "outputs.llm_output.token_usage"]));
    for name in ["prompt_tokens", "completion_tokens", "prompt_token_details"] {
        if let Some(value) = field(run, &[name]) {
            facts.add(&format!("usage.{name}"), value);
        }
    }
    facts.add_parameters(field(run, &["extra.invocation_params"]));
    facts.set(Field::Kind, text(run, &["run_type"]));
    let model = text(run, &["extra.invocation_params.model", "extra.invocation_params.model_name"]);
    facts.set(Field::Model, model);
    facts.set(Field::Cost, text(run, &["total_cost"]));
    facts.set(Field::Status, text(run, &["status"]));
    facts.set(Field::Error, text(run, &["error"]));
    // A dotted order starts with the time and the ID of the root.
    let order = string(run, "dotted_order");
    let root =
        order.split('.').next().and_then(|first| first.split_once('Z')).map_or(0, |(_, root)| id_of(root));
    let parent = parent_id(run, &["parent_run_id"]);
    let traces = [id(run, &["trace_id"]), root, outer_trace, if parent == 0 { id(run, &["id"]) } else { 0 }];
    let trace = traces.into_iter().find(|trace| *trace != 0).unwrap_or(0);
    SourceSpan {
        trace,
        id: id(run, &["id"]),
        parent,
        start_ns: options.time(run, &["start_time"]),
        end_ns: options.time(run, &["end_time"]),
        name: string(run, "name"),
        input: field(run, &["inputs"]),
        facts,
        ..SourceSpan::default()
    }
    .add_entry(record);
    items(run, &["child_runs"]).iter().for_each(|child| add(child, trace, options, record));
}
