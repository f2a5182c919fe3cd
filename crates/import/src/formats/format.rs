//! Detects the format of a file from its first lines.

use ceiling_core::quantities::did_you_mean;
use serde_json::Value;

use super::fields::{field, has_field};
use super::json_jobs::is_job;

/// An input format.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Format {
    /// OpenTelemetry spans, as OTLP JSON or as the console output of an SDK.
    Otel,
    /// MLflow's traces.
    Mlflow,
    /// Langfuse's observations.
    Langfuse,
    /// LangSmith's runs.
    Langsmith,
    /// Phoenix's spans.
    Phoenix,
    /// Transcripts of Claude Code.
    Claude,
    /// Transcripts of Codex.
    Codex,
    /// The Agent Trajectory Interchange Format.
    Atif,
    /// Jobs of GitHub Actions.
    Github,
    /// A table with a row for each job.
    Jobs,
    /// Results of k6.
    K6,
    /// Statistics of Locust.
    Locust,
    /// Results of vLLM's benchmark.
    Vllm,
}

impl Format {
    /// All formats.
    pub const ALL: [Format; 13] = [
        Format::Otel,
        Format::Mlflow,
        Format::Langfuse,
        Format::Langsmith,
        Format::Phoenix,
        Format::Claude,
        Format::Codex,
        Format::Atif,
        Format::Github,
        Format::Jobs,
        Format::K6,
        Format::Locust,
        Format::Vllm,
    ];

    /// Returns the format with this command-line name.
    ///
    /// # Errors
    /// If the name is unknown. The message suggests a valid name.
    pub fn named(name: &str) -> Result<Format, String> {
        let known = Format::ALL.map(Format::name);
        let named = Format::ALL.into_iter().find(|format| format.name() == name);
        named.ok_or_else(|| format!("there is no format `{name}`; {}", did_you_mean(name, &known)))
    }

    /// Returns the name of the format on the command line.
    pub fn name(self) -> &'static str {
        match self {
            Format::Otel => "otel",
            Format::Mlflow => "mlflow",
            Format::Langfuse => "langfuse",
            Format::Langsmith => "langsmith",
            Format::Phoenix => "phoenix",
            Format::Claude => "claude",
            Format::Codex => "codex",
            Format::Atif => "atif",
            Format::Github => "github",
            Format::Jobs => "jobs",
            Format::K6 => "k6",
            Format::Locust => "locust",
            Format::Vllm => "vllm",
        }
    }

    /// Returns the display name of the format.
    pub fn words(self) -> &'static str {
        match self {
            Format::Otel => "OpenTelemetry spans",
            Format::Mlflow => "MLflow traces",
            Format::Langfuse => "Langfuse observations",
            Format::Langsmith => "LangSmith runs",
            Format::Phoenix => "Phoenix spans",
            Format::Claude => "Claude Code transcripts",
            Format::Codex => "Codex transcripts",
            Format::Atif => "agent trajectories (ATIF)",
            Format::Github => "GitHub Actions jobs",
            Format::Jobs => "job log",
            Format::K6 => "k6 results",
            Format::Locust => "Locust statistics",
            Format::Vllm => "vLLM benchmark",
        }
    }

    /// Detects the format of a JSON document from its keys.
    pub(super) fn of_document(document: &Value) -> Option<Format> {
        let has = |names: &[&str]| has_field(document, names);
        let is = |key: &str, value: &str| document.get(key).and_then(Value::as_str) == Some(value);
        let first = field(document, &["data"]).and_then(|data| data.get(0)).unwrap_or(document);
        let of_first = |names: &[&str]| has_field(first, names);
        Some(match () {
            () if has(&["data.spans"]) => Format::Mlflow,
            () if has(&["resourceSpans", "resource_spans", "batches", "spans"]) => Format::Otel,
            () if has(&["schema_version"]) && has(&["steps"]) => Format::Atif,
            () if has(&["jobs"]) || has(&["run_id"]) && has(&["started_at"]) => Format::Github,
            () if has(&["request_throughput"]) => Format::Vllm,
            () if is("type", "session_meta") || has(&["payload"]) => Format::Codex,
            () if has(&["sessionId"])
                || has(&["agentType"])
                || is("type", "file-history-snapshot")
                || is("type", "summary") =>
            {
                Format::Claude
            }
            () if has(&["metric"]) && (is("type", "Metric") || is("type", "Point")) => Format::K6,
            () if has(&["metrics.http_req_duration", "metrics.http_reqs", "metrics.iterations"]) => {
                Format::K6
            }
            () if has(&["results.metrics"]) && has(&["metadata.k6Version"]) => Format::K6,
            () if has(&["num_requests"]) && has(&["response_times"]) => Format::Locust,
            () if has(&["run_type"]) || has(&["runs"]) => Format::Langsmith,
            () if of_first(&[
                "parent_observation_id",
                "parentObservationId",
                "usage_details",
                "usageDetails",
            ]) =>
            {
                Format::Langfuse
            }
            () if of_first(&["span_kind"]) => Format::Phoenix,
            () if of_first(&["context.span_id", "span_id", "spanId"]) => Format::Otel,
            () if is_job(document) => Format::Jobs,
            () => return None,
        })
    }

    /// Detects the format of a table from its column names. The default is a job log.
    pub(super) fn of_columns(names: &[String]) -> Format {
        let has = |wanted: &str| names.iter().any(|name| name.trim().eq_ignore_ascii_case(wanted));
        match () {
            () if super::k6::is_header(names) => Format::K6,
            () if super::locust::is_header(names) => Format::Locust,
            () if has("trace_id") && has("start_time") && has("type") => Format::Langfuse,
            () if has("run_type") && has("start_time") => Format::Langsmith,
            () if has("context.span_id") => Format::Phoenix,
            () => Format::Jobs,
        }
    }
}
