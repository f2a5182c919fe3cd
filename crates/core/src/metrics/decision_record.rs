//! Decision record: a single decision about a problem, as in `decisions.csv`.

use serde::{Deserialize, Serialize};

use crate::kernel::{SimDuration, SimTime};

/// How a task was decided.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Manner {
    /// From scratch.
    Solved,
    /// By reusing an outcome.
    Reused,
    /// From scratch, after the reuse of an outcome had failed.
    SolvedAfterReuse,
}

/// One decision.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct DecisionRecord {
    /// The client of the task; `None` for an open process.
    pub client: Option<u32>,
    /// The number of the task among those of its client, or of the arrival, from zero.
    pub number: u32,
    /// The step of its workflow; `None` for a task without workflow.
    pub step: Option<u16>,
    /// The agent that decided.
    pub agent: u32,
    /// The ID of the problem.
    pub problem: u64,
    /// Its signature.
    pub signature: u64,
    /// Nominal time to solve it from scratch, even if it was reused.
    #[serde(with = "crate::kernel::Nanoseconds")]
    pub solve: SimDuration,
    /// Confidence of an answer from scratch, even if it was reused.
    pub confidence: f64,
    /// When the task was released.
    pub released_at: SimTime,
    /// When it was decided.
    pub decided_at: SimTime,
    /// How it was decided.
    pub manner: Manner,
    /// Whether the answer is right.
    pub is_right: bool,
}

impl Manner {
    /// Its name in tables.
    pub fn name(self) -> &'static str {
        match self {
            Manner::Solved => "solved",
            Manner::Reused => "reused",
            Manner::SolvedAfterReuse => "solved_after_reuse",
        }
    }
}
