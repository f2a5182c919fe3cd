//! Reads the runs of LangSmith, from its SDK, its API or a bulk export.

use serde_json::Value;

use super::{ReadOptions, Reader, Tables};
use crate::read::fields::{entries, field, id, list, parent_id, text};
use crate::read::record::{Record, id_of};
use crate::read::vocabulary::{Facts, Field, SourceSpan};

const LISTS: &[&str] = &["runs"];

pub(super) const READER: &Reader = &Reader {
    lists: LISTS,
    tables: Tables::AsObjects,
    ..Reader::new(
        "langsmith",
        "LangSmith runs",
        &[&["id", "run_type", "start_time", "trace_id|dotted_order|parent_run_id"]],
        |_| Box::new(read),
    )
};

fn read(document: &Value, options: &ReadOptions, record: &mut Record) {
    entries(document, LISTS).iter().for_each(|run| add(run, 0, options, record));
}

/// Adds a run, and those nested in it. `outer_trace` is the trace of the run around it, or zero.
fn add(run: &Value, outer_trace: u64, options: &ReadOptions, record: &mut Record) {
    let mut facts = Facts::default();
    // The run's own `session_id` is its project. The conversation is in the metadata.
    facts.add_all("", field(run, &["extra.metadata", "metadata"]));
    facts.add_usage(field(run, &["outputs.usage_metadata", "outputs.llm_output.token_usage"]));
    for name in ["prompt_tokens", "completion_tokens", "prompt_token_details"] {
        field(run, &[name]).into_iter().for_each(|value| facts.add(&format!("usage.{name}"), value));
    }
    facts.add_parameters(field(run, &["extra.invocation_params"]));
    facts.set(Field::Kind, text(run, &["run_type"]));
    facts.set(
        Field::Model,
        text(run, &["extra.invocation_params.model", "extra.invocation_params.model_name"]),
    );
    facts.set(Field::Cost, text(run, &["total_cost"]));
    facts.set(Field::Status, text(run, &["status"]));
    facts.set(Field::Error, text(run, &["error"]));
    // A dotted order starts with the time and the ID of the root.
    let order = text(run, &["dotted_order"]).unwrap_or_default();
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
        name: text(run, &["name"]).unwrap_or_default(),
        input: field(run, &["inputs"]),
        facts,
        ..SourceSpan::default()
    }
    .add_entry(record);
    list(run, &["child_runs"])
        .unwrap_or_default()
        .iter()
        .for_each(|child| add(child, trace, options, record));
}
