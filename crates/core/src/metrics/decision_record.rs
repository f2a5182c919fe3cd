//! One row of `decisions.csv`: how an agent answered one problem.

use serde::{Deserialize, Serialize};

use crate::kernel::{SimDuration, SimTime};

/// How an agent answered a problem.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Manner {
    /// From scratch.
    Solved,
    /// By reusing an outcome.
    Reused,
    /// From scratch, after the reuse of an outcome had failed.
    SolvedAfterReuse,
}

/// One step in which an agent answered a problem.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct DecisionRecord {
    /// The client of the task; `None` for an open process.
    pub client: Option<u32>,
    /// The number of the task among those of its client, or of the arrival, from zero.
    pub number: u32,
    /// The step of its workflow; `None` for a task without workflow.
    pub step: Option<u16>,
    /// The agent that executed the step.
    pub agent: u32,
    /// The ID of the problem.
    pub problem: u64,
    /// The problem's signature.
    pub signature: u64,
    /// Nominal time to solve it from scratch, even if it was reused.
    #[serde(with = "crate::kernel::Nanoseconds")]
    pub solve: SimDuration,
    /// Confidence of an answer from scratch, even if it was reused.
    pub confidence: f64,
    /// When the task arrived.
    pub released_at: SimTime,
    /// When the step ended.
    pub decided_at: SimTime,
    /// Whether the agent solved the problem or reused an outcome.
    pub manner: Manner,
    /// Whether the answer is right.
    pub is_right: bool,
}

impl Manner {
    /// The name in `decisions.csv`.
    pub fn name(self) -> &'static str {
        match self {
            Manner::Solved => "solved",
            Manner::Reused => "reused",
            Manner::SolvedAfterReuse => "solved_after_reuse",
        }
    }
}
