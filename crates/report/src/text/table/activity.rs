//! The tables of model calls, tool calls and subagents, of posts, of one job, and of self-hosted models.

use ceiling_core::metrics::MetricKey;
use ceiling_numbers::RateUnit;
use ceiling_wording::document::Document;
use ceiling_wording::metrics::TIME_USES;
use ceiling_wording::notation::Notation;

use super::{MetricColumn, metric_table};
use crate::studies::RunStudy;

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

const POST_COLUMNS: [MetricColumn; 5] = [
    (MetricKey::Turns, "turns/task", Notation::Plain),
    (MetricKey::TurnRate, "turns/h", Notation::BareRate(RateUnit::PerHour)),
    (MetricKey::BranchingFactor, "branching factor", Notation::Plain),
    (MetricKey::DroppedMessages, "dropped", Notation::Percent),
    (MetricKey::CutCascades, "cut off", Notation::Percent),
];

const JOB_COLUMNS: [MetricColumn; 3] = [
    (MetricKey::Speedup, "speed-up", Notation::Plain),
    (MetricKey::RelativeCost, "relative cost", Notation::Plain),
    (MetricKey::TotalCost, "total cost", Notation::Plain),
];

/// Formats the `columns` that have values, or returns `None` if none has.
fn table_of(study: &RunStudy<'_>, columns: impl IntoIterator<Item = MetricColumn>) -> Option<Document> {
    let columns: Vec<MetricColumn> =
        columns.into_iter().filter(|(metric, ..)| study.has_values(*metric)).collect();
    (!columns.is_empty()).then(|| metric_table(study, "topology", &columns))
}

/// Formats the metrics of self-hosted models and of a limit on sessions.
pub(super) fn hosted(study: &RunStudy<'_>) -> Option<Document> {
    table_of(study, HOSTED_COLUMNS)
}

pub(super) fn posts(study: &RunStudy<'_>) -> Option<Document> {
    Some(
        table_of(study, POST_COLUMNS)?
            + "\nbranching factor: the turns that each turn causes, without batches or limits\n",
    )
}

/// Formats the speed-up and the cost of one job, and where the agents' time goes.
pub(super) fn one_job(study: &RunStudy<'_>) -> Option<Document> {
    let uses = TIME_USES.map(|(metric, label)| (metric, label, Notation::Percent));
    table_of(study, JOB_COLUMNS.into_iter().chain(uses))
}

/// Formats a row per cell with the metrics that apply, or returns `None` if none does.
pub(super) fn activity(study: &RunStudy<'_>) -> Option<Document> {
    let note = match study.has_values(MetricKey::RefusedSubagents) {
        true => "\nnot started: subagents beyond `max_running`\n",
        false => "",
    };
    Some(table_of(study, COLUMNS)? + note)
}
