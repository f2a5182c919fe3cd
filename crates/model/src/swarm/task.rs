//! A task, which is one step of work, and the exact components of its latency.

use ceiling_core::kernel::{Pool, SimDuration, SimTime, prefetch_whole};
use ceiling_outcome::Signature;

use super::state::workflow::WorkflowId;
use super::{AgentId, Decision, Fate, Problem, TaskId, View};

/// A component of the time between a task's arrival and its completion.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    /// Processing time: an agent executes the step.
    Decide,
    /// Waiting for an agent that is busy with other work.
    WaitForAgent,
    /// Queueing at a station.
    StationWait,
    /// Service at a station.
    StationService,
    /// Crossing the network.
    Wire,
    /// Waiting for a log to replicate the event.
    Replication,
    /// Waiting for the next poll after the previous step is done.
    PollGap,
    /// Waiting for a retry after a lost or rejected message, or for a crashed station to be repaired.
    Retry,
    /// Waiting or being processed at a human gate.
    Human,
    /// Waiting for the model provider, in its queue or between attempts.
    Provider,
}

impl Part {
    /// The number of components.
    pub const COUNT: usize = 10;

    /// All components, in the order in which charts stack them.
    pub const ALL: [Part; Part::COUNT] = [
        Part::Decide,
        Part::WaitForAgent,
        Part::StationWait,
        Part::StationService,
        Part::Wire,
        Part::Replication,
        Part::PollGap,
        Part::Retry,
        Part::Human,
        Part::Provider,
    ];

    /// Whether this component is excluded from the coordination latency.
    #[inline]
    pub fn is_outside_coordination(self) -> bool {
        matches!(self, Part::Decide | Part::WaitForAgent | Part::Human | Part::Provider)
    }
}

/// The work of a task. It depends only on the task's identity, and not on the agent that executes it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Work {
    /// The nominal time to solve the task from scratch, at speed 1.
    pub solve: SimDuration,
    /// The task's random key, from which all further draws for the task are derived.
    pub key: u64,
    /// The uncached input tokens. Before execution these are the tokens to solve from scratch, and afterwards the
    /// tokens actually used.
    pub input_tokens: u32,
    /// The output tokens, with the same meaning before and after execution as `input_tokens`.
    pub output_tokens: u32,
    /// The round that the task belongs to. The work of tasks in the same round may be correlated.
    pub round: u32,
    /// The index of the kind of work; 0 if the scenario defines no kinds.
    pub kind: u8,
    /// The priority. Queued work with a higher value goes first.
    pub priority: u8,
    /// The problem that the task solves.
    pub problem: Problem,
}

/// The tokens that a model call reads and writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Tokens {
    pub(crate) input: u32,
    pub(crate) output: u32,
}

impl Work {
    /// The tokens of a solution from scratch.
    #[inline]
    pub(super) fn own_tokens(&self) -> Tokens {
        Tokens { input: self.input_tokens, output: self.output_tokens }
    }

    /// The tokens of an execution. A reuse with a model call reads the input and writes `reuse_output_tokens`. Solving
    /// from scratch adds the task's own tokens.
    pub(super) fn tokens(&self, reuse_output_tokens: Option<u32>, is_solved: bool) -> Tokens {
        let Tokens { input, output } = self.own_tokens();
        match (reuse_output_tokens, is_solved) {
            (Some(more), true) => {
                Tokens { input: input.saturating_mul(2), output: output.saturating_add(more) }
            }
            (Some(output), false) => Tokens { input, output },
            (None, true) => Tokens { input, output },
            (None, false) => Tokens { input: 0, output: 0 },
        }
    }
}

/// A task in progress.
#[derive(Clone, Copy, Debug)]
pub struct Task {
    /// The work of the task.
    pub work: Work,
    /// The arrival time, from which latency is measured. It is in the future during the client's think time.
    pub released_at: SimTime,
    /// The time up to which the latency has been charged.
    accounted_until: SimTime,
    parts_ns: [u64; Part::COUNT],
    /// The client that submitted the task, or [`Task::NO_CLIENT`] in an open workload.
    pub(super) client: u32,
    /// The index of the task among its client's tasks.
    pub(super) number: u32,
    /// The agent that executes the task, or [`Task::UNASSIGNED`].
    agent: AgentId,
    /// The multi-step workflow that the task belongs to, if any.
    pub(super) workflow: WorkflowId,
    /// The slot of the outcomes offered for the task, or [`Task::NO_SLOT`].
    pub(super) offers: u32,
    /// The slot of the task's reuse attempt, or [`Task::NO_SLOT`].
    pub(super) trial: u32,
    /// The time at which solving from scratch starts, once it is known.
    pub(super) solve_begins_at: SimTime,
    /// The number of parallel requests that have not been answered.
    pub(super) branch_count: u8,
    /// The task's step in its workflow. It is [`Task::NO_STEP`] before the first step and for a single task.
    step: u8,
    /// The step whose latency account the task continues, or [`Task::NO_STEP`].
    before: u8,
    /// Whether the task has arrived.
    pub is_released: bool,
    /// Whether the instruction for the task has reached its agent. Only the coordination plane uses this flag.
    pub is_instructed: bool,
    /// The status of a single task or a void step. A multi-step workflow has its status in the workflow table.
    pub(super) status: Fate,
    /// The view under which the agent sees the task's problem.
    view: View,
}

impl Task {
    /// The client id of a task in an open workload.
    pub const NO_CLIENT: u32 = u32::MAX;
    const UNASSIGNED: AgentId = AgentId(u32::MAX);
    pub(super) const NO_SLOT: u32 = u32::MAX;
    const NO_STEP: u8 = u8::MAX;

    /// Creates a task that arrives at `released_at`.
    // Always inlined, like the other constructors of table entries, so that the fields are written directly into the
    // slot. Copying a value that was just written field by field would stall until all those writes have finished.
    #[inline(always)]
    pub(super) fn new(work: Work, released_at: SimTime, client: u32, number: u32) -> Self {
        Task {
            work,
            released_at,
            accounted_until: released_at,
            parts_ns: [0; Part::COUNT],
            client,
            number,
            agent: Task::UNASSIGNED,
            workflow: WorkflowId::NONE,
            offers: Task::NO_SLOT,
            trial: Task::NO_SLOT,
            solve_begins_at: SimTime::ZERO,
            branch_count: 0,
            step: Task::NO_STEP,
            before: Task::NO_STEP,
            is_released: false,
            is_instructed: false,
            status: Fate::Open,
            view: View::default(),
        }
    }

    /// Takes over the agent and the instruction of a task that never began.
    pub(super) fn inherit_instruction(&mut self, unused: &Task) {
        (self.agent, self.is_instructed) = (unused.agent, unused.is_instructed);
    }

    /// The view under which the agent sees the task's problem.
    #[inline]
    pub fn view(&self) -> View {
        self.view
    }

    /// Sets the view, and the problem's signature under that view.
    #[inline]
    pub(super) fn set_view(&mut self, view: View, signature: Signature) {
        (self.view, self.work.problem.signature) = (view, signature);
    }

    /// Whether work has started on the task or on an earlier step of its workflow.
    #[inline]
    pub fn has_begun(&self) -> bool {
        let parts = [Part::Decide, Part::Human, Part::Provider];
        self.before().is_some() || parts.into_iter().any(|part| self.parts_ns[part as usize] > 0)
    }

    /// Creates the task for a successor `step`, which continues the latency account of this task.
    #[inline]
    pub(super) fn followed_by(&self, step: u16, work: Work) -> Self {
        let task = Task::new(work, self.released_at, self.client, self.number);
        let (workflow, before) = (self.workflow, self.step);
        let mut task = Task { workflow, before, step: step as u8, is_released: true, ..task };
        task.continue_account(self);
        task
    }

    /// Creates a task that only continues the latency account of this one, for the same agent. It is in no workflow.
    #[inline]
    pub(super) fn as_account(&self) -> Self {
        let (offers, trial, workflow) = (Task::NO_SLOT, Task::NO_SLOT, WorkflowId::NONE);
        Task { offers, trial, workflow, branch_count: 0, is_released: false, status: Fate::Open, ..*self }
    }

    /// Copies the latency account of another step of the same workflow.
    #[inline]
    pub(super) fn continue_account(&mut self, other: &Task) {
        self.accounted_until = other.accounted_until;
        self.parts_ns = other.parts_ns;
    }

    /// Charges the time since the last charge, up to `until`, to `part`. Time before the task's arrival is not charged.
    #[inline]
    pub fn charge(&mut self, until: SimTime, part: Part) {
        if until > self.accounted_until {
            self.parts_ns[part as usize] += (until - self.accounted_until).as_ns();
            self.accounted_until = until;
        }
    }

    /// The agent that executes the task, once one is assigned.
    #[inline]
    pub fn agent(&self) -> Option<AgentId> {
        (self.agent != Task::UNASSIGNED).then_some(self.agent)
    }

    #[inline]
    pub(super) fn clear_agent(&mut self) {
        self.agent = Task::UNASSIGNED;
    }

    #[inline]
    pub(super) fn set_agent(&mut self, agent: AgentId) {
        self.agent = agent;
    }

    /// The task's client, or [`Task::NO_CLIENT`].
    #[inline]
    pub fn client(&self) -> u32 {
        self.client
    }

    /// The task's step in its workflow; `None` before the first step and for a single task.
    #[inline]
    pub fn step(&self) -> Option<u16> {
        (self.step != Task::NO_STEP).then_some(self.step.into())
    }

    /// The step whose latency account the task continues, if any.
    #[inline]
    pub(super) fn before(&self) -> Option<u16> {
        (self.before != Task::NO_STEP).then_some(self.before.into())
    }

    /// The index of the task among its client's tasks, or among all open arrivals, from zero.
    #[inline]
    pub fn number(&self) -> u32 {
        self.number
    }

    /// Sets the duration and the tokens to zero, so that the task passes through as a no-op.
    #[inline]
    pub(super) fn skip_work(&mut self) {
        self.work.solve = SimDuration::ZERO;
        (self.work.input_tokens, self.work.output_tokens) = (0, 0);
    }

    /// Replaces the task's token counts with the tokens that its execution used.
    #[inline]
    pub(super) fn spend_tokens(&mut self, decision: &Decision, reuse_output_tokens: Option<u32>) {
        Tokens { input: self.work.input_tokens, output: self.work.output_tokens } =
            self.work.tokens(decision.reused.and(reuse_output_tokens), decision.solve_began_at.is_some());
    }

    /// The time up to which the latency has been charged.
    #[inline]
    pub fn accounted_until(&self) -> SimTime {
        self.accounted_until
    }

    /// The nanoseconds spent in each latency component so far, in the order of [`Part::ALL`].
    pub fn parts_ns(&self) -> &[u64; Part::COUNT] {
        &self.parts_ns
    }

    /// The coordination latency so far, in nanoseconds.
    #[inline]
    pub fn coordination_ns(&self) -> u64 {
        Part::ALL
            .iter()
            .filter(|part| !part.is_outside_coordination())
            .map(|part| self.parts_ns[*part as usize])
            .sum()
    }
}

const _: () =
    assert!(size_of::<Task>() <= 184, "a task must stay small, because a million agents may each have one");

/// The table of tasks.
#[derive(Clone, Debug, Default)]
pub(super) struct Tasks {
    table: Pool<Task>,
    is_present: Vec<bool>,
}

impl Tasks {
    pub(super) fn with_capacity(task_count: usize) -> Self {
        Tasks { table: Pool::with_room(task_count), is_present: Vec::with_capacity(task_count) }
    }

    #[inline(always)]
    pub(super) fn insert(&mut self, task: Task) -> TaskId {
        let index = self.table.insert(task);
        match self.is_present.get_mut(index as usize) {
            Some(is_present) => *is_present = true,
            None => self.is_present.push(true),
        }
        TaskId(index)
    }

    /// Ends a task. It can still be read until its slot is reused.
    #[inline]
    pub(super) fn end(&mut self, task: TaskId) -> &Task {
        assert!(self.is_present[task.index()], "a task ends once");
        self.is_present[task.index()] = false;
        self.table.release(task.0);
        &self.table[task.index()]
    }

    /// The number of tasks in the table.
    #[inline]
    pub(super) fn count(&self) -> usize {
        self.table.count()
    }

    /// Hints that a task is needed soon.
    #[inline]
    pub(super) fn prefetch(&self, task: TaskId) {
        if let Some(task) = self.table.get(task.index()) {
            prefetch_whole(task);
        }
    }

    #[inline]
    pub(super) fn get(&self, task: TaskId) -> &Task {
        &self.table[task.index()]
    }

    #[inline]
    pub(super) fn get_mut(&mut self, task: TaskId) -> &mut Task {
        &mut self.table[task.index()]
    }

    /// By slot: whether the slot holds a task that has arrived.
    #[inline]
    pub(super) fn released(&self) -> Vec<bool> {
        let all = self.table.iter().zip(&self.is_present);
        all.map(|(task, is_present)| *is_present && task.is_released).collect()
    }

    /// Iterates mutably over all tasks in the table.
    #[inline]
    pub(super) fn iter_mut(&mut self) -> impl Iterator<Item = &mut Task> {
        let all = self.table.iter_mut().zip(&self.is_present);
        all.filter(|(_, present)| **present).map(|(task, _)| task)
    }

    /// Iterates over all tasks in the table, with their ids.
    pub(super) fn entries(&self) -> impl Iterator<Item = (TaskId, &Task)> {
        self.table.entries().map(|(index, task)| (TaskId(index), task))
    }

    /// Iterates over all tasks in the table.
    #[inline]
    pub(super) fn iter(&self) -> impl Iterator<Item = &Task> {
        self.table.iter().zip(&self.is_present).filter(|(_, present)| **present).map(|(task, _)| task)
    }
}
