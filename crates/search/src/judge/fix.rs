//! A change that runs have shown to work.

use ceiling_scenario::Settings;

use super::LimitCheck;

/// The flags of a change, and what its runs have shown.
#[derive(Clone, Debug)]
pub struct Fix {
    /// The overrides, in the syntax of `--set`.
    pub settings: Settings,
    /// The agent count, if the change sets it.
    pub agent_count: Option<u32>,
    /// The load of the runs, on the axis of the answer.
    pub load: f64,
    /// What they have shown.
    pub outcome: FixOutcome,
}

/// What a [`Fix`] achieves.
#[derive(Clone, Debug)]
pub enum FixOutcome {
    /// All requirements hold. This is the check of the one that failed without the change.
    Holds(Option<Box<LimitCheck>>),
    /// The requests per second that complete.
    Throughput(f64),
    /// The utilization of the bottleneck.
    Utilization(f64),
    /// The seconds until the backlog is done.
    Done(f64),
}

/// A change that protects a kind of work from the flood of another, and is no [`Fix`].
#[derive(Clone, Debug)]
pub struct Protection {
    /// The override, in the syntax of `--set`.
    pub setting: String,
    /// What it does to the kind that it protects.
    pub victim: LatencyChange,
    /// What it does to the kind that floods, if that completes any work.
    pub flood: Option<LatencyChange>,
    /// Whether the load fails a requirement with the change.
    pub still_fails: bool,
}

/// The 95th percentile of the latency of a kind of work, without and with a change.
#[derive(Clone, Debug)]
pub struct LatencyChange {
    /// The name of the kind.
    pub kind: String,
    /// The seconds without the change.
    pub before_s: f64,
    /// The seconds with it.
    pub after_s: f64,
}
