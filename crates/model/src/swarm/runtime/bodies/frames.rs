//! The tables of the bodies in progress.
//!
//! An *activation* is one execution of a body by an agent. It has one *frame*, and one more for each parallel branch and
//! each subagent in its process. A *group* is the branches or subagents that one fork has started. Background work can
//! outlive what started it, so an entry is removed only when nothing refers to it.

use ceiling_core::kernel::{Pool, SimTime};
use ceiling_core::random::mixed;
use ceiling_core::stations::JobId;

use crate::swarm::runtime::engine::Engine;
use crate::swarm::runtime::workflows::steps;
use crate::swarm::state::conversations::ConversationId;
use crate::swarm::{AgentId, Fate, Ports, Tag, TaskId};

/// A sequence of actions in progress.
#[derive(Debug)]
pub(super) struct Frame {
    pub(super) start: FrameStart,
    /// A copy of the step's task, to which the frame's waits are charged.
    pub(super) account: TaskId,
    pub(super) next_op: u32,
    /// When its wait for a unit, a quota or a group began, or when its computation begins.
    pub(super) asked_at: SimTime,
    pub(super) state: State,
    /// Its latest model call or tool call.
    pub(super) action: Running,
    /// Whether it was canceled together with its group, which no longer exists.
    pub(super) is_canceled: bool,
    /// Whether the work for its last model call has yet to start.
    pub(super) has_unreported_call: bool,
    /// The units of process pools that it has requested for its next call, or holds after it.
    pub(super) pool_unit_count: u8,
    /// Whether that call has started.
    pub(super) has_used_units: bool,
    /// Its model calls so far, if they have a limit.
    pub(super) call_count: u32,
    /// The highest such count of its branches.
    pub(super) branch_call_count: u32,
    /// The number of its groups that have not ended.
    pub(super) group_count: u32,
    /// The loops and the timeouts that the frame is in and the units that it holds, innermost last.
    pub(super) scopes: Vec<Scope>,
    draw_count: u64,
}

/// The properties of a frame that do not change.
#[derive(Clone, Copy, Debug)]
pub(super) struct FrameStart {
    pub(super) activation: u32,
    /// The group that the frame is a member of; `None` for the first frame of an activation.
    pub(super) group: Option<u32>,
    pub(super) conversation: ConversationId,
    pub(super) key: u64,
    pub(super) body: u16,
    /// The number of agents above the frame's agent.
    pub(super) depth: u8,
    /// Whether the frame is within a branch of a quorum, so that its failure does not stop its activation.
    pub(super) is_below_quorum: bool,
}

/// A call by its tag, or a tool call or a computation by its job.
#[derive(Clone, Copy, Debug)]
pub(super) enum Running {
    Call(Tag),
    Work(JobId),
}

/// What a frame waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum State {
    /// It is about to run, or waits for the work that its last model call causes.
    Ready,
    /// A model call, whose output is added to the context if `appends`.
    Calling { appends: bool },
    /// The model call or the computation that tries a known outcome.
    Reusing,
    /// The model call that summarizes the context.
    Compacting,
    /// A tool, whose result has this many tokens.
    UsingTool(u32),
    /// This request for a unit of a resource.
    Acquiring(JobId),
    /// A request of a quota, in whose queue it has this job.
    AwaitingQuota(JobId),
    /// The end of this group.
    AwaitingGroup(u32),
    /// The end of all its groups.
    Joining,
    /// The repair of its agent.
    Paused,
    /// Nothing: it has ended, but its groups have not.
    Ended,
}

/// A loop, a held unit or a timeout.
#[derive(Clone, Copy, Debug)]
pub(super) enum Scope {
    /// The number of iterations that remain, including the current one.
    Loop(u32),
    Unit(JobId),
    Timer(JobId),
}

/// One execution of a body by an agent.
#[derive(Clone, Copy, Debug)]
pub(super) struct Activation {
    /// The job and the task of the execution, until it ends or is canceled.
    pub(super) execution: Option<(JobId, TaskId)>,
    /// The frame with which it has started.
    pub(super) first_frame: u32,
    pub(super) agent: AgentId,
    pub(super) began_at: SimTime,
    /// Unless this is `Open`, the frames start no further action.
    pub(super) fate: Fate,
    /// The activation of the step at the top of the tree of subagents, which may be this one.
    pub(super) top: u32,
    /// In a top activation: the number of subagents in its tree that have started and not ended.
    pub(super) running_subagents: u32,
    /// The number of frames and lower activations that refer to it.
    pub(super) user_count: u32,
}

/// The members that one fork starts.
#[derive(Clone, Copy, Debug)]
pub(super) struct Group {
    pub(super) frame: u32,
    /// The instruction of the fork.
    pub(super) op: u32,
    pub(super) key: u64,
    pub(super) count: u32,
    /// The number of members that have started or were refused.
    pub(super) started_count: u32,
    pub(super) running_count: u32,
}

/// The frames and activations of a run.
pub(super) struct Frames {
    pub(super) frames: Pool<Frame>,
    pub(super) activations: Pool<Activation>,
    /// The capacity of each frame's scopes, so that they never grow.
    nesting_max: usize,
}

impl Frame {
    /// The key of the next action's draws. It depends only on the frame's key and on its earlier actions.
    #[inline]
    pub(super) fn next_key(&mut self) -> u64 {
        self.draw_count += 1;
        mixed(self.start.key, self.draw_count)
    }

    /// Whether the frame waits for something from which it can be withdrawn.
    pub(super) fn is_waiting(&self) -> bool {
        !matches!(self.state, State::Ready | State::Paused | State::Ended)
    }

    /// Whether the frame waits for any of its groups.
    pub(super) fn awaits_members(&self) -> bool {
        matches!(self.state, State::AwaitingGroup(_) | State::Joining)
    }

    /// Whether the frame cannot continue before `group` has ended.
    pub(super) fn awaits(&self, group: u32) -> bool {
        self.state == State::AwaitingGroup(group) || self.state == State::Joining
    }
}

impl Frames {
    pub(super) fn new(nesting_max: usize) -> Frames {
        Frames { frames: Pool::default(), activations: Pool::default(), nesting_max }
    }

    #[inline]
    pub(super) fn get(&mut self, frame: u32) -> &mut Frame {
        &mut self.frames[frame as usize]
    }

    #[inline]
    pub(super) fn activation(&mut self, frame: u32) -> &mut Activation {
        &mut self.activations[self.frames[frame as usize].start.activation as usize]
    }

    /// The first frame of the activation of `frame`, unless its execution has ended.
    pub(super) fn first_frame(&mut self, frame: u32) -> Option<u32> {
        let activation = self.activation(frame);
        activation.execution.map(|_| activation.first_frame)
    }

    /// The top activation of the tree that a frame belongs to.
    pub(super) fn top(&mut self, frame: u32) -> &mut Activation {
        let top = self.activation(frame).top;
        &mut self.activations[top as usize]
    }

    /// Starts an activation below `top`, or a top activation.
    pub(super) fn activate(&mut self, activation: Activation, top: Option<u32>) -> u32 {
        self.activations.reserve_sparingly();
        let index = self.activations.insert(activation);
        self.activations[index as usize].top = top.unwrap_or(index);
        if let Some(top) = top {
            self.activations[top as usize].user_count += 1;
        }
        index
    }

    /// Adds a frame at the instruction `entry`, which continues the latency account of `template`.
    pub(super) fn open<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        start: FrameStart,
        entry: u32,
        template: TaskId,
    ) -> u32 {
        let account = steps::open_account(engine, template);
        if let Some(setbacks) = engine.frame_setbacks.get_mut() {
            setbacks.open(account, engine.calendar.now());
        }
        self.activations[start.activation as usize].user_count += 1;
        let new = |scopes| Frame {
            start,
            account,
            next_op: entry,
            asked_at: SimTime::ZERO,
            state: State::Ready,
            action: Running::Work(JobId::NONE),
            is_canceled: false,
            has_unreported_call: false,
            pool_unit_count: 0,
            has_used_units: false,
            call_count: 0,
            branch_call_count: 0,
            group_count: 0,
            scopes,
            draw_count: 0,
        };
        self.frames.reserve_sparingly();
        let index = self.frames.reuse_or(|| new(Vec::with_capacity(self.nesting_max)));
        let frame = self.get(index);
        *frame = new(std::mem::take(&mut frame.scopes));
        index
    }

    /// Removes a frame if it has ended and none of its groups runs.
    pub(super) fn close_if_unused<P: Ports>(&mut self, engine: &mut Engine<P>, index: u32) {
        let frame = &self.frames[index as usize];
        if frame.state == State::Ended && frame.group_count == 0 {
            engine.tasks.end(frame.account);
            engine.conversations.release(frame.start.conversation);
            self.release_activation(frame.start.activation);
            self.frames.release(index);
        }
    }

    fn release_activation(&mut self, index: u32) {
        let activation = &mut self.activations[index as usize];
        activation.user_count -= 1;
        if activation.user_count == 0 {
            let top = activation.top;
            self.activations.release(index);
            if top != index {
                self.release_activation(top);
            }
        }
    }

    /// Whether a frame may start no further action, and why. A failure of the frame also stops its activation,
    /// unless a quorum judges it.
    #[inline(always)]
    pub(super) fn fate<P: Ports>(&mut self, engine: &Engine<P>, frame: u32) -> Fate {
        if engine.workflows.has_aborts { self.fate_after_aborts(engine, frame) } else { Fate::Open }
    }

    fn fate_after_aborts<P: Ports>(&mut self, engine: &Engine<P>, frame: u32) -> Fate {
        let Frame { account, start, .. } = self.frames[frame as usize];
        let own = engine.status(account);
        let shared = if start.is_below_quorum { Fate::Open } else { own };
        let Activation { execution, fate, top, .. } = *self.activation(frame);
        let of_task = execution.map_or(Fate::Open, |(_, task)| engine.status(task));
        let causes = [fate, shared, of_task, self.activations[top as usize].fate];
        let cause = causes.into_iter().find(|cause| *cause != Fate::Open).unwrap_or(Fate::Open);
        self.activation(frame).fate = cause;
        if cause == Fate::Open { own } else { cause }
    }
}
