//! Summary: the results of a finished run.

use serde::{Deserialize, Serialize};

use super::{DecisionRecord, Figures, TimelineBin};

/// How outcomes spread in a run.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct OutcomeSpread {
    /// The fraction of interested agents that packets had reached after each of [`super::Propagation::BOUNDS_S`].
    pub reached_ratios: Vec<f64>,
    /// Number of distinct pairs of agents of which one had reused an outcome of the other, recorded each time that the
    /// number of completed tasks per agent had doubled.
    pub paths: Vec<PathCount>,
}

/// Synthesis paths at a number of completed tasks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PathCount {
    /// Completed tasks of the run ÷ agents.
    pub tasks_per_agent: u64,
    /// Distinct unordered pairs.
    pub realised: u64,
}

/// How a run ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum RunStatus {
    /// Every workflow that arrived in the window was completed.
    Complete,
    /// Some workflows were unfinished at the end of the drain, so latencies are lower bounds.
    Censored,
    /// No steady state was found after a warm-up of up to half of the run.
    NoSteadyState,
    /// The run stalled, or exceeded its budget of events or of messages in flight. It has no metric values.
    Unstable,
}

impl RunStatus {
    /// Its name in tables and CSV files.
    pub fn name(self) -> &'static str {
        match self {
            RunStatus::Complete => "complete",
            RunStatus::Censored => "censored",
            RunStatus::NoSteadyState => "no_steady_state",
            RunStatus::Unstable => "unstable",
        }
    }

    /// The status with this name.
    pub fn named(name: &str) -> Option<RunStatus> {
        let all = [RunStatus::Complete, RunStatus::Censored, RunStatus::NoSteadyState, RunStatus::Unstable];
        all.into_iter().find(|status| status.name() == name)
    }
}

/// Counts over the whole run, which are checked for consistency at its end.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RunCounts {
    /// Workflows that arrived.
    pub released: u64,
    /// Workflows completed.
    pub completed: u64,
    /// Workflows that were lost or abandoned.
    pub lost: u64,
    /// Workflows in progress at the end.
    pub in_progress: u64,
    /// Workflows that arrived in the window and were in progress at the end.
    pub censored: u64,
    /// Messages sent, each attempt counted.
    pub sent: u64,
    /// Messages that reached their receiver.
    pub delivered: u64,
    /// Messages lost in the network or rejected by a full queue.
    pub dropped: u64,
    /// Messages on the wire at the end.
    pub in_flight: u64,
    /// Events handled.
    pub events: u64,
}

/// Messages, bytes and CPU time of one kind of message.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct KindTraffic {
    /// The name of the kind. Planes that share a name mean the same kind.
    ///
    /// Serde skips this field, because a `&'static str` cannot be deserialized. The run cache stores it separately.
    #[serde(skip)]
    pub kind: &'static str,
    /// Messages of this kind sent in the window per task completed in it.
    pub messages_per_task: Option<f64>,
    /// Bytes of this kind sent in the window per task completed in it.
    pub bytes_per_task: Option<f64>,
    /// CPU time, in core-seconds, for receiving and sending messages of this kind, per task completed in the window. It
    /// includes the jobs whose service began in the window.
    pub cpu_s_per_task: Option<f64>,
}

/// A finished run.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct RunSummary {
    /// How it ended.
    pub status: RunStatus,
    /// Whether the backlog of tasks or polls grew too fast for a steady state. If the status is `NoSteadyState` and
    /// this is `false`, the warm-up did not end.
    pub is_growing: bool,
    /// The metrics, measured in the window.
    pub figures: Figures,
    /// Messages by kind.
    pub traffic: Vec<KindTraffic>,
    /// The name of the most utilized station: `hub`, `inbox 17`.
    pub hottest_station: String,
    /// The counts over the whole run.
    pub counts: RunCounts,
    /// The end of the warm-up, in seconds.
    pub warm_up_s: f64,
    /// Hash of all events of the run, in their order.
    pub digest: u64,
    /// How outcomes spread among interested agents, if tasks have problems.
    pub spread: Option<OutcomeSpread>,
    /// How each problem was answered, in order of completion, if that was logged.
    pub decisions: Vec<DecisionRecord>,
    /// The run over time, if it was recorded.
    pub timeline: Vec<TimelineBin>,
    /// The latencies of each kind of work, then of each arrival phase, if the scenario has any.
    pub groups: Vec<Figures>,
    /// If the scenario has events: the same run without them, to which their periods and their effects are added.
    pub without_events: Option<Box<RunSummary>>,
}

impl RunSummary {
    /// The run by which the load is judged.
    pub fn judged(&self) -> &RunSummary {
        self.without_events.as_deref().unwrap_or(self)
    }

    /// Applies `change` to the run, and to the one without events.
    pub fn change_both(&mut self, change: impl Fn(&mut RunSummary)) {
        change(self);
        self.without_events.iter_mut().for_each(|run| change(run));
    }
}
