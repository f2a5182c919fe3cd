//! The tables of model calls, tool calls and subagents, and of self-hosted models.

use ceiling_core::metrics::MetricKey;
use ceiling_wording::notation::Notation;

use super::{MetricColumn, metric_table};
use crate::report::Study;

const COLUMNS: [MetricColumn; 7] = [
    (MetricKey::ModelCalls, "model calls/task", Notation::Plain),
    (MetricKey::ToolCalls, "tool calls/task", Notation::Plain),
    (MetricKey::Subagents, "subagents/task", Notation::Plain),
    (MetricKey::RefusedSubagents, "not started/task", Notation::Plain),
    (MetricKey::Compactions, "compactions/task", Notation::Plain),
    (MetricKey::CacheHits, "cache hits", Notation::Percent),
    (MetricKey::Fallbacks, "fallbacks", Notation::Percent),
];

const HOSTED_COLUMNS: [MetricColumn; 7] = [
    (MetricKey::OutputRate, "output tokens/s", Notation::Plain),
    (MetricKey::FirstTokenMean, "first token", Notation::Seconds),
    (MetricKey::FirstTokenP99, "first token p99", Notation::Seconds),
    (MetricKey::OutputTokenMean, "time/token", Notation::Seconds),
    (MetricKey::KvUse, "KV use", Notation::Percent),
    (MetricKey::Preemptions, "preemptions/call", Notation::Plain),
    (MetricKey::AdmissionWaitMean, "session wait", Notation::Seconds),
];

/// Formats the metrics of self-hosted models and of a limit on sessions, or returns `None` if none applies.
pub(super) fn hosted(study: &Study<'_>) -> Option<String> {
    let applies =
        |(metric, ..): &MetricColumn| study.cells.iter().any(|cell| cell.estimate_of(*metric).is_some());
    let columns: Vec<MetricColumn> = HOSTED_COLUMNS.into_iter().filter(applies).collect();
    (!columns.is_empty()).then(|| metric_table(study, "topology", &columns))
}

/// Formats a row per cell with the metrics that apply, or returns `None` if none does.
pub(super) fn activity(study: &Study<'_>) -> Option<String> {
    let applies = |metric| study.cells.iter().any(|cell| cell.estimate_of(metric).is_some());
    let columns: Vec<MetricColumn> = COLUMNS.into_iter().filter(|(metric, ..)| applies(*metric)).collect();
    let note = match applies(MetricKey::RefusedSubagents) {
        true => "\nnot started: subagents beyond `max_running`\n",
        false => "",
    };
    (!columns.is_empty()).then(|| metric_table(study, "topology", &columns) + note)
}
