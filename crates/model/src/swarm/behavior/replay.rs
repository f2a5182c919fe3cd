//! Recorded requests, compiled to instructions that a body replays.

use std::ops::Range;

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::metrics::ByToken;
use ceiling_core::random::below;

use crate::swarm::phases::Phases;

/// The requests of a recording. All runs of a scenario share them.
#[derive(Debug, Default)]
pub struct Replay {
    /// The instructions of all requests.
    pub ops: Vec<ReplayOp>,
    /// The requests, session by session.
    pub requests: Vec<ReplayedRequest>,
    /// For each session, the indices of its requests.
    pub sessions: Vec<Range<u32>>,
    /// For each window of the recording, the indices of its sessions.
    pub windows: Vec<Range<u32>>,
    /// The phases, and the index of the window that each replays. Without any, all times have the same requests.
    pub schedule: (Phases, Vec<u16>),
    /// The length of the prompt that sessions share, such as a system prompt.
    pub shared_tokens: u32,
    /// The number of requests that fail.
    pub failed_count: usize,
}

/// One recorded request.
#[derive(Clone, Debug)]
pub struct ReplayedRequest {
    /// The indices of its instructions.
    pub ops: Range<u32>,
    /// The time since the previous response of its session, if it is known.
    pub think: Option<SimDuration>,
    /// Its latency if nothing waits.
    pub latency: SimDuration,
    /// The total duration of the request and its subagents.
    pub agent_time: SimDuration,
    /// The most agents that it can need at the same time.
    pub agent_count_max: u32,
}

/// An instruction. Positions are indices into [`Replay::ops`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReplayOp {
    /// A model call.
    Call {
        /// The index of the route.
        route: u16,
        /// The service time.
        time: SimDuration,
        /// The tokens, as the provider has billed them.
        tokens: ByToken<u32>,
        /// Identifies the agent and the recorded model within a session.
        context: u32,
        /// Whether it is the first call of its session.
        is_first: bool,
    },
    /// Time outside the models.
    Work {
        /// The index of the station among the tools.
        tool: u16,
        /// What the time is spent on.
        activity: Activity,
        /// The duration.
        time: SimDuration,
    },
    /// Takes a unit of a resource.
    Acquire {
        /// The index of the resource.
        resource: u16,
        /// How long the unit is held if nothing waits.
        held: SimDuration,
    },
    /// Releases the unit that was acquired last.
    Release,
    /// Runs parallel branches, and continues at `end`. One jump to each branch follows.
    Parallel {
        /// The number of branches.
        count: u32,
        /// The position after the last branch.
        end: u32,
    },
    /// Runs the following instructions as a subagent, and continues at `end`.
    Subagent {
        /// The position after the subagent's instructions.
        end: u32,
    },
    /// Runs the following instructions in the background, and continues at `end` without waiting.
    Background {
        /// The position after those instructions.
        end: u32,
    },
    /// Continues at a position.
    Jump(u32),
    /// Fails the request, as it has failed in the recording.
    Fail,
    /// Ends a request, a branch or a subagent.
    End,
}

/// What the time outside the models is spent on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Activity {
    /// A tool call.
    Tool,
    /// A gap between spans that is known to be CPU time.
    Cpu,
    /// Any other span or gap.
    Other,
}

impl Replay {
    /// The requests of the session for a random draw, among those that arrive at `instant`.
    pub(crate) fn draw_session(&self, draw: u64, instant: SimTime) -> Range<u32> {
        let sessions = self.sessions_of_phase(self.schedule.0.at(instant));
        sessions[below(draw, sessions.len() as u64) as usize].clone()
    }

    /// The index of the request for a random draw, among those that arrive at `instant`.
    pub(crate) fn draw_request(&self, draw: u64, instant: SimTime) -> u32 {
        let sessions = self.sessions_of_phase(self.schedule.0.at(instant));
        let (first, end) = (sessions[0].start, sessions[sessions.len() - 1].end);
        first + below(draw, (end - first).into()) as u32
    }

    /// The sessions that arrive in the phase with this index, or all of them.
    pub fn sessions_of_phase(&self, phase: Option<usize>) -> &[Range<u32>] {
        let window = phase.and_then(|phase| self.schedule.1.get(phase));
        window.map_or(&self.sessions, |window| {
            let Range { start, end } = self.windows[usize::from(*window)];
            &self.sessions[start as usize..end as usize]
        })
    }

    /// The requests that arrive in the phase with this index, or all of them.
    pub fn requests_of_phase(&self, phase: Option<usize>) -> &[ReplayedRequest] {
        let sessions = self.sessions_of_phase(phase);
        &self.requests[sessions[0].start as usize..sessions[sessions.len() - 1].end as usize]
    }

    /// The sum of `amount` over the instructions of a request.
    pub fn total(&self, request: &ReplayedRequest, amount: impl Fn(&ReplayOp) -> f64) -> f64 {
        self.ops[request.ops.start as usize..request.ops.end as usize].iter().map(amount).sum()
    }

    /// The mean of `value` over the requests.
    pub fn mean(&self, value: impl Fn(&ReplayedRequest) -> f64) -> f64 {
        self.requests.iter().map(value).sum::<f64>() / self.requests.len() as f64
    }

    /// The mean per request of the sum of `amount` over its instructions.
    pub fn mean_total(&self, amount: impl Fn(&ReplayOp) -> f64) -> f64 {
        self.ops.iter().map(amount).sum::<f64>() / self.requests.len() as f64
    }

    /// The mean number of uncached input tokens in the first model call of a request.
    pub fn first_prompt_tokens(&self) -> f64 {
        self.mean(|request| {
            let ops = &self.ops[request.ops.start as usize..request.ops.end as usize];
            let first = ops.iter().find_map(ReplayOp::tokens);
            first.map_or(0.0, |tokens| f64::from(tokens.input) + f64::from(tokens.cache_write))
        })
    }

    /// Marks the first call of each session, and infers the shared prompt. A shared prompt gives many first calls exactly
    /// the same number of cached tokens, which the history of a resumed session does not.
    pub(crate) fn with_first_calls_marked(mut self) -> Replay {
        let mut cached = Vec::new();
        for session in &self.sessions {
            let ops = &self.requests[session.start as usize].ops;
            let first = self.ops[ops.start as usize..ops.end as usize].iter_mut().find(|op| op.is_call());
            if let Some(ReplayOp::Call { tokens, is_first, .. }) = first {
                *is_first = true;
                cached.extend(Some(tokens.cache_read).filter(|count| *count > 0));
            }
        }
        cached.sort_unstable();
        let is_common = |equal: &&[u32]| equal.len() >= (self.sessions.len() / 10).max(2);
        let commonest =
            cached.chunk_by(|one, other| one == other).filter(is_common).max_by_key(|equal| equal.len());
        Replay { shared_tokens: commonest.map_or(0, |equal| equal[0]), ..self }
    }

    /// Whether any instruction satisfies `is_wanted`.
    pub fn has(&self, is_wanted: impl Fn(&ReplayOp) -> bool) -> bool {
        self.ops.iter().any(is_wanted)
    }
}

impl ReplayOp {
    /// Whether it is a tool call.
    pub fn is_tool(&self) -> bool {
        matches!(self, ReplayOp::Work { activity: Activity::Tool, .. })
    }

    /// Whether the instruction is a model call.
    pub fn is_call(&self) -> bool {
        matches!(self, ReplayOp::Call { .. })
    }

    /// The tokens of a model call.
    pub fn tokens(&self) -> Option<ByToken<u32>> {
        if let ReplayOp::Call { tokens, .. } = self { Some(*tokens) } else { None }
    }

    /// Whether the instruction starts a subagent.
    pub fn is_subagent(&self) -> bool {
        matches!(self, ReplayOp::Subagent { .. })
    }
}
