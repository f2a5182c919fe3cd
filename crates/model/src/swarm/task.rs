//! Task: one decision cycle, with the exact parts of its latency.

use ceiling_core::internal::Pool;
use ceiling_core::kernel::{SimDuration, SimTime, prefetch_whole};
use ceiling_outcome::Signature;

use super::state::workflow::WorkflowId;
use super::{AgentId, Decision, Fate, Problem, TaskId, View};

/// What the time between a task's release and its completion is spent on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    /// A mind decides.
    Decide,
    /// No agent is free, because it is deciding something else.
    WaitForAgent,
    /// Queueing at a station.
    StationWait,
    /// Service at a station.
    StationService,
    /// On the wire.
    Wire,
    /// Until a log's replicas have it.
    Replication,
    /// Done, but nobody has asked for it yet.
    PollGap,
    /// Until a lost or refused message is sent again.
    Retry,
    /// At a human gate.
    Human,
    /// A mind's call has not been taken up by the provider of the model: it waits there, or was refused.
    Provider,
}

impl Part {
    /// How many parts there are.
    pub const COUNT: usize = 10;

    /// Every part, in the order in which they are stacked in charts.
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

    /// Whether coordination latency is without it.
    #[inline]
    pub fn is_outside_coordination(self) -> bool {
        matches!(self, Part::Decide | Part::WaitForAgent | Part::Human | Part::Provider)
    }
}

/// What a task is, whoever executes it: a function of its address alone.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Work {
    /// Nominal time to decide, at speed 1.
    pub solve: SimDuration,
    /// A random word of its own, from which further draws about this task are mixed.
    pub key: u64,
    /// Tokens that the model reads, uncached: to solve it, and once it is decided, those that it took.
    pub input_tokens: u32,
    /// Tokens that the model writes, in the same sense.
    pub output_tokens: u32,
    /// The round it belongs to, among whose members work may be correlated.
    pub round: u32,
    /// Of which kind it is, from zero; all are of one where a scenario tells none apart.
    pub kind: u8,
    /// What is higher comes first where work waits.
    pub priority: u8,
    /// What it is about.
    pub problem: Problem,
}

/// The tokens that a model call reads and writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Tokens {
    input: u32,
    output: u32,
}

impl Tokens {
    #[inline]
    pub(super) fn total(self) -> u64 {
        u64::from(self.input) + u64::from(self.output)
    }
}

impl Work {
    /// The tokens of a solution from scratch.
    #[inline]
    pub(super) fn own_tokens(&self) -> Tokens {
        Tokens { input: self.input_tokens, output: self.output_tokens }
    }

    /// The tokens of a decision. A reuse reads the input and writes `reuse_output_tokens`; a solution adds its own.
    pub(super) fn tokens(&self, is_reused: bool, is_solved: bool, reuse_output_tokens: u32) -> Tokens {
        let Tokens { input, output } = self.own_tokens();
        match (is_reused, is_solved) {
            (true, true) => {
                Tokens { input: input.saturating_mul(2), output: output.saturating_add(reuse_output_tokens) }
            }
            (true, false) => Tokens { input, output: reuse_output_tokens },
            _ => Tokens { input, output },
        }
    }
}

/// A task in progress.
#[derive(Clone, Copy, Debug)]
pub struct Task {
    /// What it is.
    pub work: Work,
    /// When its latency begins to count. In the future for a task that its client still thinks of.
    pub released_at: SimTime,
    /// Up to when its latency has been accounted for.
    accounted_until: SimTime,
    parts_ns: [u64; Part::COUNT],
    /// The client it comes from; arrivals of an open process have none.
    pub(super) client: u32,
    /// Which of its client's tasks it is.
    pub(super) number: u32,
    /// The agent that executes it, or nobody.
    agent: AgentId,
    /// The workflow that it is a step of, if it is one of several.
    pub(super) workflow: WorkflowId,
    /// Where what has been offered for it is noted, if anything.
    pub(super) offers: u32,
    /// Where the outcome that is tried for it is noted, if one is.
    pub(super) trial: u32,
    /// When it begins to be solved from scratch, once that is known.
    pub(super) solve_begins_at: SimTime,
    /// Questions that it has asked and that are not answered.
    pub(super) branch_count: u8,
    /// Which step of its workflow it is; [`Task::ENTRY`] before the first, and of a task alone.
    step: u8,
    /// The step whose account it carries on; [`Task::ENTRY`] where there is none.
    before: u8,
    /// Whether its release has come.
    pub is_released: bool,
    /// A flag for the coordination plane: what it means is written there.
    pub is_instructed: bool,
    /// What has become of it; of a workflow of several steps, that says it.
    pub(super) fate: Fate,
    /// How its agent sees its problem.
    view: View,
}

impl Task {
    /// The client of a task that has none.
    pub const NO_CLIENT: u32 = u32::MAX;
    /// No agent executes it.
    const NOBODY: AgentId = AgentId(u32::MAX);
    /// Nothing is noted.
    pub(super) const NOTHING: u32 = u32::MAX;
    /// Before the first step.
    const ENTRY: u8 = u8::MAX;

    /// A task that is released at `released_at`.
    // Inlined always, as are the others that make what goes into a table: written field by field into its place, it
    // can be read at once. A copy of what was only just written has to wait for all of it.
    #[inline(always)]
    pub(super) fn new(work: Work, released_at: SimTime, client: u32, number: u32) -> Self {
        Task {
            work,
            released_at,
            accounted_until: released_at,
            parts_ns: [0; Part::COUNT],
            client,
            number,
            agent: Task::NOBODY,
            workflow: WorkflowId::NONE,
            offers: Task::NOTHING,
            trial: Task::NOTHING,
            solve_begins_at: SimTime::ZERO,
            branch_count: 0,
            step: Task::ENTRY,
            before: Task::ENTRY,
            is_released: false,
            is_instructed: false,
            fate: Fate::Open,
            view: View::default(),
        }
    }

    /// How its agent sees its problem.
    #[inline]
    pub fn view(&self) -> View {
        self.view
    }

    /// From now on its problem is seen in this way, with this signature.
    #[inline]
    pub(super) fn see(&mut self, view: View, signature: Signature) {
        (self.view, self.work.problem.signature) = (view, signature);
    }

    /// Whether anybody has begun with the workflow, or the task alone, that it is of.
    #[inline]
    pub fn has_begun(&self) -> bool {
        let parts = [Part::Decide, Part::Human, Part::Provider];
        self.before().is_some() || parts.into_iter().any(|part| self.parts_ns[part as usize] > 0)
    }

    /// The task of a later step of the same workflow: it carries on the account of this one.
    #[inline]
    pub(super) fn followed_by(&self, step: u16, work: Work) -> Self {
        let task = Task::new(work, self.released_at, self.client, self.number);
        let (workflow, before) = (self.workflow, self.step);
        let mut task = Task { workflow, before, step: step as u8, is_released: true, ..task };
        task.carry_on(self);
        task
    }

    /// Takes over the account of another step of the same workflow.
    #[inline]
    pub(super) fn carry_on(&mut self, other: &Task) {
        self.accounted_until = other.accounted_until;
        self.parts_ns = other.parts_ns;
    }

    /// Charges the time since the last charge, up to `until`, to `part`. What lies before the
    /// release is nobody's latency.
    #[inline]
    pub fn charge(&mut self, until: SimTime, part: Part) {
        if until > self.accounted_until {
            self.parts_ns[part as usize] += (until - self.accounted_until).as_ns();
            self.accounted_until = until;
        }
    }

    /// The agent that executes it, once one does.
    #[inline]
    pub fn agent(&self) -> Option<AgentId> {
        (self.agent != Task::NOBODY).then_some(self.agent)
    }

    #[inline]
    pub(super) fn let_go(&mut self) {
        self.agent = Task::NOBODY;
    }

    #[inline]
    pub(super) fn set_agent(&mut self, agent: AgentId) {
        self.agent = agent;
    }

    /// Its client, or [`Task::NO_CLIENT`].
    #[inline]
    pub fn client(&self) -> u32 {
        self.client
    }

    /// Which step of its workflow it is; none of a workflow before its first, and of a task alone.
    #[inline]
    pub fn step(&self) -> Option<u16> {
        (self.step != Task::ENTRY).then_some(self.step.into())
    }

    /// The step whose account it carries on, if there is one.
    #[inline]
    pub(super) fn before(&self) -> Option<u16> {
        (self.before != Task::ENTRY).then_some(self.before.into())
    }

    /// Which of its client's tasks it is, or which arrival of the open process, from zero.
    #[inline]
    pub fn number(&self) -> u32 {
        self.number
    }

    /// It is passed on without any work.
    #[inline]
    pub(super) fn skip_work(&mut self) {
        self.work.solve = SimDuration::ZERO;
        (self.work.input_tokens, self.work.output_tokens) = (0, 0);
    }

    /// Notes the tokens that its decision took.
    #[inline]
    pub(super) fn spend_tokens(&mut self, decision: &Decision, reuse_output_tokens: u32) {
        let (is_reused, is_solved) = (decision.reused.is_some(), decision.solve_began_at.is_some());
        Tokens { input: self.work.input_tokens, output: self.work.output_tokens } =
            self.work.tokens(is_reused, is_solved, reuse_output_tokens);
    }

    /// Up to when the latency has been accounted for.
    #[inline]
    pub fn accounted_until(&self) -> SimTime {
        self.accounted_until
    }

    /// Nanoseconds spent on each part so far, in the order of [`Part::ALL`].
    pub fn parts_ns(&self) -> &[u64; Part::COUNT] {
        &self.parts_ns
    }

    /// Nanoseconds of latency that are coordination.
    #[inline]
    pub fn coordination_ns(&self) -> u64 {
        Part::ALL
            .iter()
            .filter(|part| !part.is_outside_coordination())
            .map(|part| self.parts_ns[*part as usize])
            .sum()
    }
}

const _: () = assert!(size_of::<Task>() <= 184, "a million agents have a task each");

/// The table of tasks.
#[derive(Clone, Debug, Default)]
pub(super) struct Tasks {
    table: Pool<Task>,
    is_present: Vec<bool>,
}

impl Tasks {
    pub(super) fn with_room(task_count: usize) -> Self {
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

    /// Ends a task. It can be looked at until its place is used again.
    #[inline]
    pub(super) fn end(&mut self, task: TaskId) -> &Task {
        assert!(self.is_present[task.index()], "a task ends once");
        self.is_present[task.index()] = false;
        self.table.release(task.0);
        &self.table[task.index()]
    }

    /// Tasks in the table now.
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

    /// By place: whether a task is there that has been released.
    #[inline]
    pub(super) fn released(&self) -> Vec<bool> {
        let all = self.table.iter().zip(&self.is_present);
        all.map(|(task, is_present)| *is_present && task.is_released).collect()
    }

    /// The same, to be changed.
    #[inline]
    pub(super) fn iter_mut(&mut self) -> impl Iterator<Item = &mut Task> {
        let all = self.table.iter_mut().zip(&self.is_present);
        all.filter(|(_, present)| **present).map(|(task, _)| task)
    }

    /// All tasks that are there.
    #[inline]
    pub(super) fn iter(&self) -> impl Iterator<Item = &Task> {
        self.table.iter().zip(&self.is_present).filter(|(_, present)| **present).map(|(task, _)| task)
    }
}
