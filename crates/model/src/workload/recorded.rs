//! The table of recorded requests that an import writes and a scenario replays.
//!
//! A row is a span. The rows of a request are consecutive, and refer only to earlier rows. The children of a span form
//! *stages*: a stage starts when all earlier ones have ended. Within a stage, a span starts with the stage or `after`
//! one sibling.
//!
//! A table has at most 5,000,000 rows, 1,000 names and 100 levels. An arrival draws one request, or a whole session if
//! arrivals are open or a model is self-hosted.

mod compile;
mod read;

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::ByToken;

pub use self::compile::{DividedResource, NameUse};

/// The columns of the table.
pub const RECORDED_COLUMNS: [&str; 17] = [
    "request",
    "session",
    "think_s",
    "span",
    "parent",
    "stage",
    "after",
    "background",
    "kind",
    "name",
    "process",
    "gap_s",
    "duration_s",
    "input_tokens",
    "cache_write_tokens",
    "cache_read_tokens",
    "output_tokens",
];

/// The columns that follow if the requests differ between windows of time, a limit applies per replica, or requests have failed.
pub const OPTIONAL_COLUMNS: [&str; 3] = ["window", "replica", "failed"];

/// The contents of the table.
#[derive(Debug, Default)]
pub struct RecordedRequests {
    /// The names of spans and processes. The first is empty.
    names: Vec<String>,
    rows: Vec<Row>,
    requests: Vec<RequestRows>,
}

/// What a span is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum RowKind {
    /// A subagent, or the agent that takes over in a handoff.
    Agent,
    /// A model call.
    Model,
    /// A tool call.
    Tool,
    /// Anything else.
    Span,
}

/// A span. Positions count from the first row of its request.
#[derive(Clone, Copy, Debug)]
struct Row {
    parent: u32,
    stage: u32,
    after: Option<u32>,
    /// Whether the parent does not wait for the span.
    is_background: bool,
    kind: RowKind,
    name: u16,
    /// The process that runs the gaps between the span's children.
    process: u16,
    /// The instance of its service that ran the span, counted from 0.
    replica: u16,
    /// The time before the span starts.
    gap: SimDuration,
    /// The duration of a span without children, or the time after the last child.
    duration: SimDuration,
    tokens: ByToken<u32>,
}

#[derive(Clone, Copy, Debug)]
struct RequestRows {
    first_row: usize,
    continues_session: bool,
    has_failed: bool,
    /// The window of its session, counted from 0.
    window: u16,
    think: Option<SimDuration>,
}

impl RowKind {
    const ALL: [RowKind; 4] = [RowKind::Agent, RowKind::Model, RowKind::Tool, RowKind::Span];

    /// The text in the column `kind`.
    pub fn name(self) -> &'static str {
        match self {
            RowKind::Agent => "agent",
            RowKind::Model => "model",
            RowKind::Tool => "tool",
            RowKind::Span => "span",
        }
    }
}

impl RecordedRequests {
    /// The number of windows. Each has at least one request.
    pub fn window_count(&self) -> usize {
        self.requests.last().map_or(0, |last| usize::from(last.window) + 1)
    }

    /// The distinct names of the spans whose kind `is_wanted`.
    pub fn span_names(&self, is_wanted: impl Fn(RowKind) -> bool) -> Vec<&str> {
        self.distinct(self.rows.iter().filter(|row| is_wanted(row.kind)).map(|row| row.name))
    }

    /// The distinct names of the processes.
    pub fn process_names(&self) -> Vec<&str> {
        self.distinct(self.rows.iter().map(|row| row.process).filter(|name| *name != 0))
    }

    fn distinct(&self, indices: impl Iterator<Item = u16>) -> Vec<&str> {
        let mut is_used = vec![false; self.names.len()];
        indices.for_each(|index| is_used[usize::from(index)] = true);
        self.names.iter().zip(is_used).filter(|(_, is_used)| *is_used).map(|(name, _)| &**name).collect()
    }
}
