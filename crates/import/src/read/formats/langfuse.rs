//! Reads the observations of Langfuse: a downloaded trace, a table exported from the UI, API pages and blob exports.

use serde_json::Value;

use super::{ReadOptions, Reader, Tables};
use crate::read::fields::{
    decoded, entries, field, id, is_true, list, number, number_of, parent_id, scaled, text,
};
use crate::read::record::Record;
use crate::read::vocabulary::{Facts, Field, SourceSpan, is_read_attribute};

pub(super) const READER: &Reader = &Reader {
    lists: &["observations", "trace.observations", "data", "traces"],
    tables: Tables::AsObjects,
    layouts: &[
        &[
            "id",
            "trace_id",
            "type",
            "start_time",
            "parent_observation_id|usage_details|usage|level|project_id|type=SPAN|type=GENERATION|type=AGENT",
        ],
        &["id", "observations.0.type", "observations.0.start_time"],
        // The table of traces is recognized only so that it is not taken for a job log.
        &["id", "timestamp", "bookmarked|html_path", "session_id"],
    ],
    ..Reader::new("langfuse", "Langfuse observations", |_| Box::new(read))
};

fn read(document: &Value, options: &ReadOptions, record: &mut Record) {
    let trace = field(document, &["trace"]).unwrap_or(document);
    for entry in entries(document, READER.lists) {
        match list(entry, &["observations"]).filter(|all| all.first().is_some_and(Value::is_object)) {
            Some(all) => all.iter().for_each(|one| add(one, entry, options, record)),
            None if field(entry, &["timestamp"]).is_some() && field(entry, &["start_time"]).is_none() => {
                record.refuse(
                    "this is Langfuse's table of traces, which has no model calls",
                    "export the table of observations instead",
                );
            }
            None => add(entry, trace, options, record),
        }
    }
}

/// Adds the counts of audio, images and so on to `input` and `output`, if Langfuse has subtracted them from these.
fn with_all_buckets(usage: &Value) -> Value {
    let mut usage = usage.as_str().and_then(decoded).unwrap_or_else(|| usage.clone());
    let counts = usage.as_object().into_iter().flatten().filter(|(key, _)| *key != "total");
    let counts: Vec<(String, f64)> =
        counts.filter_map(|(key, count)| Some((key.clone(), number_of(count)?))).collect();
    let sum: f64 = counts.iter().map(|(_, count)| count).sum();
    if number(&usage, &["total"]).is_none_or(|total| total == sum) {
        for (key, count) in counts.iter().filter(|(key, _)| !is_read_attribute(&format!("usage.{key}"))) {
            if let Some((whole @ ("input" | "output"), _)) = key.split_once('_')
                && let Some(own) = number(&usage, &[whole])
            {
                usage[whole] = (own + count).into();
            }
        }
    }
    usage
}

fn add(observation: &Value, trace: &Value, options: &ReadOptions, record: &mut Record) {
    let own = |names: &[&str]| text(observation, names).filter(|text| !text.is_empty());
    let mut facts = Facts::default();
    facts.add_all("", field(observation, &["metadata"]));
    // The counts of Langfuse replace those in the copy of a span's attributes.
    let usages = ["usage_details", "provided_usage_details", "usage"].map(|name| field(observation, &[name]));
    let is_filled = |usage: &&Value| usage.as_object().is_none_or(|counts| !counts.is_empty());
    if let Some(usage) = usages.into_iter().flatten().find(is_filled) {
        facts.replace_usage(&with_all_buckets(usage));
    }
    facts.set(Field::Input, own(&["prompt_tokens", "input_usage"]));
    facts.set(Field::Output, own(&["completion_tokens", "output_usage"]));
    facts.add_parameters(field(observation, &["model_parameters"]));
    facts.set(Field::Kind, own(&["type"]));
    facts.set(Field::Model, own(&["model"]).or_else(|| own(&["provided_model_name"])));
    facts.set(Field::Cost, own(&["cost_details.total", "total_cost", "calculated_total_cost"]));
    facts.set(Field::Session, own(&["session_id"]).or_else(|| text(trace, &["session_id"])));
    facts.set(Field::User, own(&["user_id"]).or_else(|| text(trace, &["user_id"])));
    facts.set(Field::Status, own(&["level"]));
    facts.add_message(own(&["status_message"]));
    let start_ns = options.time(observation, &["start_time"]);
    let is_event = own(&["type"]).is_some_and(|kind| kind.eq_ignore_ascii_case("event"));
    // Only an export without end times needs the latency. It is zero or missing for an observation that is still open.
    let latency_ns = scaled(observation, &["latency"], 1_000_000_000)
        .or_else(|| scaled(observation, &["latency_ms"], 1_000_000));
    let length_ns = if is_event { Some(0) } else { latency_ns.filter(|ns| *ns > 0) };
    let is_root = is_true(observation, &["is_root_observation"]);
    let own_trace = id(observation, &["trace_id"]);
    SourceSpan {
        trace: if own_trace == 0 { id(trace, &["id"]) } else { own_trace },
        id: id(observation, &["id"]),
        parent: if is_root { 0 } else { parent_id(observation, &["parent_observation_id"]) },
        start_ns,
        end_ns: options
            .time(observation, &["end_time"])
            .or_else(|| Some(start_ns?.saturating_add(length_ns?))),
        name: own(&["name"]).unwrap_or_default(),
        input: field(observation, &["input"]),
        facts,
        ..SourceSpan::default()
    }
    .add_entry(record);
}
