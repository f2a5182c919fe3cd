//! Exports the tasks in part of a run as OpenTelemetry spans, with one line of OTLP JSON per task, like the collector's
//! file exporter.
//!
//! Each task is a trace. Its root span has a child for each job that a station served, which covers the service time
//! and has the queueing time as an attribute. Model calls follow the semantic conventions for generative AI.

use std::collections::BTreeMap;

use ceiling_core::kernel::SimTime;
use ceiling_core::random::mixed;
use ceiling_model::swarm::{CompletedTask, Occupation, ServedJob, TaskAddress};
use ceiling_sim::Trace;
use serde_json::{Value, json};

use super::labels::Callee;
use super::{TraceLabels, address};

/// The date of simulated time zero, 2026-01-01 00:00 UTC, because viewers expect real dates.
const EPOCH_NS: u64 = 1_767_225_600_000_000_000;

/// `SPAN_KIND_INTERNAL` and `SPAN_KIND_CLIENT`.
const INTERNAL: u32 = 1;
const CLIENT: u32 = 3;

/// The operation of a model call.
const CHAT: &str = "chat";

/// The identifiers and names that spans need in addition to the [`Trace`].
#[derive(Clone, Debug, Default)]
pub struct SpanNames {
    /// A number that is unique to the run, so that the traces of several runs can be loaded together.
    pub run: u64,
    /// The role of each agent, by agent ID. Empty if the scenario has no roles.
    pub roles: Vec<String>,
    /// The names of the workflow's steps.
    pub steps: Vec<String>,
}

/// Returns a line for each task that arrived and completed within the traced period.
pub fn spans_jsonl(trace: &Trace, names: &SpanNames) -> String {
    TraceLabels::default().spans_jsonl(trace, names)
}

impl TraceLabels {
    /// Like [`spans_jsonl`], with a span for each model call and tool call of a step.
    pub fn spans_jsonl(&self, trace: &Trace, names: &SpanNames) -> String {
        let mut jobs: BTreeMap<TaskAddress, Vec<&ServedJob>> = BTreeMap::new();
        for job in &trace.jobs {
            if let Some(task) = job.task {
                jobs.entry(task).or_default().push(job);
            }
        }
        let complete = trace.tasks.iter().filter(|task| task.released_at >= trace.span.0);
        let line = |task: &CompletedTask| {
            let jobs = jobs.get(&task.task).map_or(&[][..], Vec::as_slice);
            format!("{}\n", json!({ "resourceSpans": resource_spans(trace, self, task, jobs, names) }))
        };
        complete.map(line).collect()
    }
}

/// The spans of a task, grouped by service.
fn resource_spans(
    trace: &Trace,
    labels: &TraceLabels,
    task: &CompletedTask,
    jobs: &[&ServedJob],
    names: &SpanNames,
) -> Vec<Value> {
    let mut services: BTreeMap<String, Vec<Value>> = BTreeMap::new();
    services.entry("client".to_owned()).or_default().push(root(task, names.run));
    for (job, number) in jobs.iter().zip(2..) {
        services.entry(service(trace, job)).or_default().push(span(trace, labels, task, job, number, names));
    }
    let resource = |(service, spans): (String, Vec<Value>)| {
        json!({
            "resource": { "attributes": [text("service.name", &service)] },
            "scopeSpans": [{ "scope": { "name": "coordination-ceiling" }, "spans": spans }],
        })
    };
    services.into_iter().map(resource).collect()
}

/// The service name of a job: its agent if the station is a model slot or an inbox, and otherwise the station.
fn service(trace: &Trace, job: &ServedJob) -> String {
    let station = trace.station(job.station);
    let agent = station.strip_prefix("mind ").or_else(|| station.strip_prefix("inbox "));
    agent.map_or_else(|| station.to_owned(), |agent| format!("agent {agent}"))
}

fn root(task: &CompletedTask, run: u64) -> Value {
    let mut span = base(task, run, 1, "task", CLIENT, task.released_at, task.completed_at);
    let mut attributes = vec![text("ceiling.task", &address(task.task))];
    // The successive tasks of a closed-loop client form one conversation.
    attributes
        .extend(task.task.client.map(|client| text("gen_ai.conversation.id", &format!("client {client}"))));
    span["attributes"] = json!(attributes);
    span
}

fn span(
    trace: &Trace,
    labels: &TraceLabels,
    task: &CompletedTask,
    job: &ServedJob,
    number: u64,
    names: &SpanNames,
) -> Value {
    let is_step = job.occupation == Occupation::Decision && trace.station(job.station).starts_with("mind ");
    let callee = labels.callee(trace, job.station, job.occupation);
    let operation = match callee {
        Some(Callee::Model(_)) => Some(CHAT),
        Some(Callee::Tool(_)) => Some("execute_tool"),
        _ => is_step.then_some(if labels.has_calls { "invoke_agent" } else { CHAT }),
    };
    let name = operation.map_or_else(|| labels.job(trace, job.station, job.occupation), str::to_owned);
    let kind = if operation == Some(CHAT) { CLIENT } else { INTERNAL };
    let mut span = base(task, names.run, number, &name, kind, job.began_at, job.ended_at);
    span["parentSpanId"] = json!(span_id(1));
    let mut attributes = vec![json!({
        "key": "ceiling.wait_s", "value": { "doubleValue": (job.began_at - job.arrived_at).as_s() },
    })];
    if let Some(step) = job.step.and_then(|step| names.steps.get(usize::from(step))) {
        attributes.push(text("ceiling.step", step));
    }
    attributes.extend(operation.map(|operation| text("gen_ai.operation.name", operation)));
    match callee {
        Some(Callee::Model(model)) => attributes.push(text("gen_ai.request.model", model)),
        Some(Callee::Tool(tool)) => attributes.push(text("gen_ai.tool.name", tool)),
        _ => (),
    }
    if is_step {
        let agent = job.station.0 / 2;
        let role = names.roles.get(agent as usize).map_or("agent", String::as_str);
        attributes.push(text("gen_ai.agent.name", role));
        attributes.push(text("gen_ai.agent.id", &agent.to_string()));
        if let Some((input, output)) = job.tokens.filter(|tokens| *tokens != (0, 0)) {
            attributes.push(integer("gen_ai.usage.input_tokens", input));
            attributes.push(integer("gen_ai.usage.output_tokens", output));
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

fn integer(key: &str, value: u32) -> Value {
    json!({ "key": key, "value": { "intValue": value.to_string() } })
}
