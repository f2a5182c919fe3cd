//! Compiles the actions of all bodies into one list of instructions, so that a frame's position is a single index.

use std::sync::Arc;

use crate::swarm::behavior::actions::{Action, Bodies, CallAction, Fork, Spawn, ToolAction};
use crate::swarm::behavior::count::DrawnCount;
use crate::swarm::behavior::posts::Post;
use crate::swarm::behavior::replay::{Replay, ReplayOp};

/// The instructions of all bodies.
pub(super) struct Program {
    pub(super) ops: Vec<Op>,
    /// By body: its first instruction.
    pub(super) entries: Vec<u32>,
    /// The maximum number of loops, held units and timeouts that a frame can be in at once.
    pub(super) nesting_max: usize,
    /// The instructions of recorded requests, whose positions follow those of `ops`.
    pub(super) replay: Arc<Replay>,
    /// The settings of all recorded forks: for parallel branches, a subagent, and background work.
    recorded_forks: [(Fork, Members); 3],
}

/// The number of nested units for which the frames of a replay reserve space.
const REPLAY_NESTING: usize = 4;

/// An instruction. Jump targets are indices into the program.
pub(super) enum Op {
    Call(CallAction),
    Tool(ToolAction),
    /// Draws the number of iterations, and jumps to `end` if it is 0.
    Loop {
        count: DrawnCount,
        end: u32,
    },
    /// Ends an iteration, and jumps back if another follows.
    Repeat(u32),
    /// Jumps to the first target whose cumulative probability exceeds a uniform draw.
    Choose(Vec<(f64, u32)>),
    Jump(u32),
    Acquire(u16),
    /// Releases the unit that was acquired last.
    Release,
    /// Starts the timeout with this index.
    StartTimer(u16),
    /// Stops the timeout that was started last.
    StopTimer,
    /// Waits until `quota` has a request for `tool`.
    AwaitQuota {
        quota: u16,
        tool: u16,
    },
    Fork(Fork, Members),
    /// Tells the quorum of the frame that its `probability` has skipped it.
    Skip,
    Post(Post),
    Join,
    /// Jumps to a recorded request.
    Replay,
    End,
}

/// What a fork starts.
pub(super) enum Members {
    /// Frames of the same agent and context, which start at these instructions.
    Branches(Vec<u32>),
    Subagents(Spawn),
}

impl Program {
    pub(super) fn compile(bodies: &Bodies) -> Program {
        let once = Fork {
            count: DrawnCount::constant(1),
            parallel_max: u32::MAX,
            is_background: false,
            quorum: None,
            timeout: None,
        };
        let is_in_process = !bodies.has_subagents();
        let spawn = Spawn { body: 0, depth_max: u8::MAX, running_max: u32::MAX, is_in_process, result: None };
        let mut program = Program {
            ops: Vec::new(),
            entries: Vec::new(),
            nesting_max: 0,
            replay: bodies.replay().cloned().unwrap_or_default(),
            recorded_forks: [
                (once.clone(), Members::Branches(Vec::new())),
                (once.clone(), Members::Subagents(spawn)),
                (Fork { is_background: true, ..once }, Members::Branches(Vec::new())),
            ],
        };
        for body in &bodies.list {
            let entry = program.add_frame(&body.action);
            program.entries.push(entry);
        }
        program
    }

    /// The recorded instruction at `position`, if that is one.
    #[inline]
    pub(super) fn recorded(&self, position: u32) -> Option<ReplayOp> {
        Some(self.replay.ops[(position as usize).checked_sub(self.ops.len())?])
    }

    /// The position of the recorded instruction with this index.
    #[inline]
    pub(super) fn position_of_recorded(&self, index: u32) -> u32 {
        self.next() + index
    }

    /// The fork at `position`, and what it starts.
    pub(super) fn fork_at(&self, position: u32) -> (&Fork, &Members) {
        if let Some(op) = self.recorded(position) {
            let (fork, members) = match op {
                ReplayOp::Parallel { .. } => &self.recorded_forks[0],
                ReplayOp::Subagent { .. } => &self.recorded_forks[1],
                _ => &self.recorded_forks[2],
            };
            return (fork, members);
        }
        let Op::Fork(fork, members) = &self.ops[position as usize] else {
            unreachable!("a group belongs to a fork")
        };
        (fork, members)
    }

    /// The first instruction of the member `number` of the fork at `position`.
    pub(super) fn entry_of_member(&self, position: u32, number: u32) -> u32 {
        match self.ops.get(position as usize) {
            Some(Op::Fork(_, Members::Branches(entries))) => entries[number as usize % entries.len()],
            Some(Op::Fork(_, Members::Subagents(spawn))) => self.entries[usize::from(spawn.body)],
            _ => position + 1 + number,
        }
    }

    /// Adds all that one frame does. Returns its first instruction.
    fn add_frame(&mut self, action: &Action) -> u32 {
        let entry = self.next();
        self.add(action, 0);
        self.ops.push(Op::End);
        entry
    }

    /// Like [`Program::add_frame`]. A branch that is skipped does not count toward a quorum.
    fn add_branch(&mut self, action: &Action, fork: &Fork) -> u32 {
        let entry = self.add_frame(action);
        if action.is_optional() && fork.quorum.is_some() {
            let skip = self.next();
            self.ops.extend([Op::Skip, Op::End]);
            if let Op::Choose(targets) = &mut self.ops[entry as usize]
                && let Some((_, target)) = targets.last_mut()
            {
                *target = skip;
            }
        }
        entry
    }

    fn add(&mut self, action: &Action, nesting: usize) {
        self.nesting_max = self.nesting_max.max(nesting);
        match action {
            Action::Call(call) => self.ops.push(Op::Call(call.clone())),
            Action::Tool(tool) => {
                self.ops.extend(tool.quota.map(|quota| Op::AwaitQuota { quota, tool: tool.tool }));
                self.ops.push(Op::Tool(tool.clone()));
            }
            Action::Sequence(inner) => inner.iter().for_each(|action| self.add(action, nesting)),
            Action::Loop(count, inner) => {
                let head = self.reserve();
                self.add(inner, nesting + 1);
                self.ops.push(Op::Repeat(head as u32 + 1));
                self.ops[head] = Op::Loop { count: count.clone(), end: self.next() };
            }
            Action::Choice(options) => self.add_choice(options, nesting),
            Action::Holding(resource, inner) => {
                self.ops.push(Op::Acquire(*resource));
                self.add(inner, nesting + 1);
                self.ops.push(Op::Release);
            }
            Action::Timed(timeout, inner) => {
                self.ops.push(Op::StartTimer(*timeout));
                self.add(inner, nesting + 1);
                self.ops.push(Op::StopTimer);
            }
            Action::Parallel(fork, inner) => {
                let skip = self.reserve();
                let entries = inner.iter().map(|action| self.add_branch(action, fork)).collect();
                self.ops[skip] = Op::Jump(self.next());
                self.ops.push(Op::Fork(fork.clone(), Members::Branches(entries)));
            }
            Action::Spawn(fork, spawn) => {
                self.ops.push(Op::Fork(fork.clone(), Members::Subagents(spawn.clone())));
            }
            Action::Post(post) => self.ops.push(Op::Post(post.clone())),
            Action::Join => self.ops.push(Op::Join),
            Action::Replay(_) => {
                self.nesting_max = REPLAY_NESTING;
                self.ops.push(Op::Replay);
            }
        }
    }

    fn add_choice(&mut self, options: &[(f64, Action)], nesting: usize) {
        let head = self.reserve();
        let total: f64 = options.iter().map(|(weight, _)| weight).sum();
        let (mut targets, mut exits, mut cumulative) = (Vec::new(), Vec::new(), 0.0);
        for (weight, action) in options {
            cumulative += weight / total;
            targets.push((cumulative, self.next()));
            self.add(action, nesting);
            exits.push(self.reserve());
        }
        for exit in exits {
            self.ops[exit] = Op::Jump(self.next());
        }
        self.ops[head] = Op::Choose(targets);
    }

    /// Adds a placeholder for an instruction whose target is not known yet.
    fn reserve(&mut self) -> usize {
        self.ops.push(Op::End);
        self.ops.len() - 1
    }

    fn next(&self) -> u32 {
        self.ops.len() as u32
    }
}
