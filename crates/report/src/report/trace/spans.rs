//! Spans: the tasks of a part of a run as OpenTelemetry spans: a line of OTLP JSON for each task, like those of the
//! collector's file exporter.
//!
//! A task is a trace. Below its root span, each job that a station served for it is a span from the beginning to the
//! end of its service; the wait before is an attribute. Decisions follow the semantic conventions for generative AI.

use std::collections::BTreeMap;

use ceiling_core::kernel::SimTime;
use ceiling_core::random::mixed;
use ceiling_model::swarm::{CompletedTask, Occupation, ServedJob, TaskAddress};
use ceiling_sim::Trace;
use serde_json::{Value, json};

use super::address;

/// Start of simulated time in spans: the first of January 2026, 0:00 UTC, since viewers expect a date.
const EPOCH_NS: u64 = 1_767_225_600_000_000_000;

/// `SPAN_KIND_INTERNAL` and `SPAN_KIND_CLIENT`.
const INTERNAL: u32 = 1;
const CLIENT: u32 = 3;

/// What a trace does not tell of its run.
#[derive(Clone, Debug, Default)]
pub struct SpanNames {
    /// A number that no other run has: traces of two can be read together.
    pub run: u64,
    /// The role of each agent, by its ID; empty without roles.
    pub roles: Vec<String>,
    /// The steps of a workflow.
    pub steps: Vec<String>,
}

/// A line for each task that was released and completed in the span of the trace.
pub fn spans_jsonl(trace: &Trace, names: &SpanNames) -> String {
    let mut jobs: BTreeMap<TaskAddress, Vec<&ServedJob>> = BTreeMap::new();
    for job in &trace.jobs {
        if let Some(task) = job.task {
            jobs.entry(task).or_default().push(job);
        }
    }
    let whole = trace.tasks.iter().filter(|task| task.released_at >= trace.span.0);
    let line = |task: &CompletedTask| {
        let jobs = jobs.get(&task.task).map_or(&[][..], Vec::as_slice);
        format!("{}\n", json!({ "resourceSpans": resource_spans(trace, task, jobs, names) }))
    };
    whole.map(line).collect()
}

/// The spans of a task, grouped by service.
fn resource_spans(trace: &Trace, task: &CompletedTask, jobs: &[&ServedJob], names: &SpanNames) -> Vec<Value> {
    let mut services: BTreeMap<String, Vec<Value>> = BTreeMap::new();
    services.entry("client".to_owned()).or_default().push(root(task, names.run));
    for (job, number) in jobs.iter().zip(2..) {
        services.entry(service(trace, job)).or_default().push(span(trace, task, job, number, names));
    }
    let resource = |(service, spans): (String, Vec<Value>)| {
        json!({
            "resource": { "attributes": [text("service.name", &service)] },
            "scopeSpans": [{ "scope": { "name": "coordination-ceiling" }, "spans": spans }],
        })
    };
    services.into_iter().map(resource).collect()
}

/// The service of a job: its station, or the agent if the station is a mind or an inbox.
fn service(trace: &Trace, job: &ServedJob) -> String {
    let station = trace.station(job.station);
    let agent = station.strip_prefix("mind ").or_else(|| station.strip_prefix("inbox "));
    agent.map_or_else(|| station.to_owned(), |agent| format!("agent {agent}"))
}

fn root(task: &CompletedTask, run: u64) -> Value {
    let mut span = base(task, run, 1, "task", CLIENT, task.released_at, task.completed_at);
    let mut attributes = vec![text("ceiling.task", &address(task.task))];
    // Whoever asks again when it has its answer holds a conversation.
    attributes
        .extend(task.task.client.map(|client| text("gen_ai.conversation.id", &format!("client {client}"))));
    span["attributes"] = json!(attributes);
    span
}

fn span(trace: &Trace, task: &CompletedTask, job: &ServedJob, number: u64, names: &SpanNames) -> Value {
    let is_decision =
        job.occupation == Occupation::Decision && trace.station(job.station).starts_with("mind ");
    let (name, kind) =
        if is_decision { ("chat".to_owned(), CLIENT) } else { (trace.occupation(job.occupation), INTERNAL) };
    let mut span = base(task, names.run, number, &name, kind, job.began_at, job.ended_at);
    span["parentSpanId"] = json!(span_id(1));
    let mut attributes = vec![json!({
        "key": "ceiling.wait_s", "value": { "doubleValue": (job.began_at - job.arrived_at).as_s() },
    })];
    if let Some(step) = job.step.and_then(|step| names.steps.get(usize::from(step))) {
        attributes.push(text("ceiling.step", step));
    }
    if is_decision {
        let agent = job.station.0 / 2;
        let role = names.roles.get(agent as usize).map_or("agent", String::as_str);
        attributes.push(text("gen_ai.operation.name", "chat"));
        attributes.push(text("gen_ai.agent.name", role));
        attributes.push(text("gen_ai.agent.id", &agent.to_string()));
        if let Some((input, output)) = job.tokens.filter(|tokens| *tokens != (0, 0)) {
            attributes.push(whole("gen_ai.usage.input_tokens", input));
            attributes.push(whole("gen_ai.usage.output_tokens", output));
        }
    }
    span["attributes"] = json!(attributes);
    span
}

fn base(
    task: &CompletedTask,
    run: u64,
    number: u64,
    name: &str,
    kind: u32,
    from: SimTime,
    until: SimTime,
) -> Value {
    let at = |instant: SimTime| (EPOCH_NS + instant.as_ns()).to_string();
    let TaskAddress { client, number: of_client } = task.task;
    // OpenTelemetry does not allow IDs that are zero.
    let client = client.map_or(u64::MAX, |client| u64::from(client) + 1);
    json!({
        "traceId": format!("{:016x}{:016x}", mixed(run, client), u64::from(of_client) + 1),
        "spanId": span_id(number),
        "name": name,
        "kind": kind,
        "startTimeUnixNano": at(from),
        "endTimeUnixNano": at(until),
        "status": {},
    })
}

fn span_id(number: u64) -> String {
    format!("{number:016x}")
}

fn text(key: &str, value: &str) -> Value {
    json!({ "key": key, "value": { "stringValue": value } })
}

fn whole(key: &str, value: u32) -> Value {
    json!({ "key": key, "value": { "intValue": value.to_string() } })
}
