//! The state of multi-step workflows in progress. A single task has no entry here.
//!
//! A finished step hands off to its successors. Each successor gets its own task, which continues the latency account
//! of its predecessor. At a join, the hand-off that lets the step start is on the critical path, so its account
//! continues. The latency components of the final task therefore add up to the latency of the workflow.

use ceiling_core::kernel::Pool;

use super::parentage::Parentage;
use crate::swarm::workflow_graph::{StepSet, WorkflowGraph};
use crate::swarm::{AgentId, Fate, Tag};

/// A workflow in progress. The id is reused after the workflow has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::swarm) struct WorkflowId(u32);

impl WorkflowId {
    /// The placeholder for a single task.
    pub(in crate::swarm) const NONE: WorkflowId = WorkflowId(u32::MAX);

    pub(in crate::swarm) fn is_some(self) -> bool {
        self != WorkflowId::NONE
    }

    /// The slot in the workflow table; `None` for a single task.
    pub(in crate::swarm) fn slot(self) -> Option<usize> {
        self.is_some().then_some(self.index())
    }

    fn index(self) -> usize {
        self.0 as usize
    }
}

/// One workflow in progress.
#[derive(Clone, Copy, Debug)]
pub(in crate::swarm) struct Workflow {
    /// The random key from which the workflow's choices are drawn.
    key: u64,
    kind: u8,
    /// The steps that the workflow executes.
    taken: StepSet,
    /// The final steps that are not done yet.
    pending_final_steps: StepSet,
    /// The steps that are done.
    done: StepSet,
    /// The number of its tasks in progress.
    task_count: u32,
    /// The bytes that are retained until the workflow ends.
    retained_bytes: u64,
    /// Whether the client has been notified.
    is_completed: bool,
    status: Fate,
    /// The holder of the resource units that the workflow holds from start to end.
    held: Tag,
    /// Set if the workflow is a subagent.
    parentage: Option<Parentage>,
}

/// The table of workflows.
#[derive(Clone, Debug)]
pub(in crate::swarm) struct Workflows {
    graph: WorkflowGraph,
    /// The direct and indirect predecessors of each step.
    ancestors: Vec<StepSet>,
    table: Pool<Workflow>,
    /// By workflow and step: the state of the join before the step.
    joins: Vec<Join>,
    /// By workflow and step: the assigned agent.
    agents: Vec<AgentId>,
    /// Whether any workflow or task of the run has been aborted.
    pub(in crate::swarm) has_aborts: bool,
}

/// The hand-offs that have reached the join before a step.
#[derive(Clone, Copy, Debug, Default)]
struct Join {
    /// The number of hand-offs.
    count: u32,
    /// The total processing time on the paths of these hand-offs.
    processing_ns: u64,
    /// Once the step has started: the sum of the barrier times of all joins on its critical path, including this one.
    barrier_ns: i64,
}

/// A hand-off that reaches the join before a step.
#[derive(Clone, Copy, Debug)]
pub(in crate::swarm) struct HandOff {
    /// The step that hands off; `None` for the client.
    pub(in crate::swarm) before: Option<u16>,
    /// The processing time on the path of the hand-off.
    pub(in crate::swarm) processing_ns: u64,
}

impl Join {
    /// The barrier time: the processing time `processing_ns` of the critical path minus the mean of all joined paths,
    /// rounded to a nanosecond. It is negative if network or queueing delays made a path with little processing arrive
    /// last.
    fn barrier_ns(&self, processing_ns: u64) -> i64 {
        let count = i128::from(self.count);
        let excess = i128::from(processing_ns) * count - i128::from(self.processing_ns);
        ((2 * excess + count).div_euclid(2 * count)) as i64
    }
}

/// The placeholder for a step without an agent.
const UNASSIGNED: AgentId = AgentId(u32::MAX);

impl Workflow {
    /// The uniform draw between 0 and 1 that selects the successor of `step`.
    fn chance(&self, step: u16) -> f64 {
        WorkflowGraph::chance(self.key, step)
    }
}

impl Workflows {
    pub(in crate::swarm) fn new(graph: WorkflowGraph) -> Self {
        Workflows {
            ancestors: graph.ancestors(),
            graph,
            table: Pool::default(),
            joins: Vec::new(),
            agents: Vec::new(),
            has_aborts: false,
        }
    }

    /// The number of slots, including free ones.
    pub(in crate::swarm) fn slot_count(&self) -> usize {
        self.table.len()
    }

    pub(in crate::swarm) fn graph(&self) -> &WorkflowGraph {
        &self.graph
    }

    /// Starts a workflow with one task, which represents the workflow until its first steps start.
    pub(in crate::swarm) fn begin(&mut self, key: u64, kind: u8, parentage: Option<Parentage>) -> WorkflowId {
        let (taken, pending_final_steps, done) = (StepSet::EMPTY, StepSet::EMPTY, StepSet::EMPTY);
        let mut workflow = Workflow {
            key,
            kind,
            taken,
            pending_final_steps,
            done,
            task_count: 1,
            retained_bytes: 0,
            is_completed: false,
            status: Fate::Open,
            held: Tag::NONE,
            parentage,
        };
        workflow.taken = self.graph.taken_by(key, kind);
        let ends = workflow.taken.iter().filter(|step| self.followers_of(&workflow, *step).is_empty());
        workflow.pending_final_steps = ends.fold(StepSet::EMPTY, StepSet::with);
        let step_count = self.graph.steps.len();
        let index = self.table.insert(workflow);
        self.joins.resize(self.table.len() * step_count, Join::default());
        self.agents.resize(self.table.len() * step_count, UNASSIGNED);
        let slots = index as usize * step_count..(index as usize + 1) * step_count;
        self.joins[slots.clone()].fill(Join::default());
        self.agents[slots].fill(UNASSIGNED);
        WorkflowId(index)
    }

    /// The random key of a workflow, which is the key of its initial task.
    pub(in crate::swarm) fn key(&self, workflow: WorkflowId) -> u64 {
        self.table[workflow.index()].key
    }

    /// Whether the client has been notified.
    pub(in crate::swarm) fn is_completed(&self, workflow: WorkflowId) -> bool {
        self.table[workflow.index()].is_completed
    }

    pub(in crate::swarm) fn status(&self, workflow: WorkflowId) -> Fate {
        self.table[workflow.index()].status
    }

    /// The connection to the parent, if the workflow is a subagent. A single task is none.
    #[inline]
    pub(in crate::swarm) fn parentage(&self, workflow: WorkflowId) -> Option<Parentage> {
        self.table.get(workflow.index())?.parentage
    }

    pub(in crate::swarm) fn parentage_mut(&mut self, workflow: WorkflowId) -> Option<&mut Parentage> {
        self.table.get_mut(workflow.index())?.parentage.as_mut()
    }

    /// The workflows in progress.
    pub(in crate::swarm) fn ids(&self) -> impl Iterator<Item = WorkflowId> {
        self.table.entries().map(|(index, _)| WorkflowId(index))
    }

    /// Marks a workflow as aborted.
    pub(in crate::swarm) fn abort(&mut self, workflow: WorkflowId, status: Fate) {
        self.table[workflow.index()].status = status;
        self.has_aborts = true;
    }

    /// Stores the holder of the resource units that a workflow holds from start to end.
    pub(in crate::swarm) fn set_held(&mut self, workflow: WorkflowId, held: Tag) {
        self.table[workflow.index()].held = held;
    }

    /// The holder of the workflow's resource units, or [`Tag::NONE`].
    pub(in crate::swarm) fn held(&self, workflow: WorkflowId) -> Tag {
        self.table[workflow.index()].held
    }

    /// Whether all final steps are done.
    pub(in crate::swarm) fn is_done(&self, workflow: WorkflowId) -> bool {
        self.table[workflow.index()].pending_final_steps.is_empty()
    }

    /// The successors of `step` in this workflow, or its first steps if `step` is `None`.
    pub(in crate::swarm) fn followers(&self, workflow: WorkflowId, step: Option<u16>) -> StepSet {
        match step {
            Some(step) => self.followers_of(&self.table[workflow.index()], step),
            None => {
                let workflow = &self.table[workflow.index()];
                self.graph.entry(workflow.kind).and(workflow.taken)
            }
        }
    }

    fn followers_of(&self, workflow: &Workflow, step: u16) -> StepSet {
        self.graph.followers(step, workflow.chance(step)).and(workflow.taken)
    }

    /// Records that the client has been notified.
    pub(in crate::swarm) fn complete(&mut self, workflow: WorkflowId) {
        let workflow = &mut self.table[workflow.index()];
        assert!(!workflow.is_completed, "a workflow is completed once");
        workflow.is_completed = true;
    }

    /// Counts a new task of the workflow.
    pub(in crate::swarm) fn add_task(&mut self, workflow: WorkflowId) {
        self.table[workflow.index()].task_count += 1;
    }

    /// Counts the end of a task, and removes the workflow after its last task. Returns the number of retained bytes
    /// that this frees.
    pub(in crate::swarm) fn remove_task(&mut self, workflow: WorkflowId) -> u64 {
        let state = &mut self.table[workflow.index()];
        state.task_count -= 1;
        if state.task_count == 0 {
            assert!(state.is_completed, "a workflow must be completed before its last task ends");
            let retained_bytes = state.retained_bytes;
            self.table.release(workflow.0);
            return retained_bytes;
        }
        0
    }

    /// Retains `bytes` until the workflow ends.
    pub(in crate::swarm) fn retain(&mut self, workflow: WorkflowId, bytes: u32) {
        self.table[workflow.index()].retained_bytes += u64::from(bytes);
    }

    pub(in crate::swarm) fn note_done(&mut self, workflow: WorkflowId, step: u16) {
        let done = &mut self.table[workflow.index()].done;
        *done = done.with(step);
    }

    /// The steps that are done.
    pub(in crate::swarm) fn done(&self, workflow: WorkflowId) -> StepSet {
        self.table[workflow.index()].done
    }

    /// The direct and indirect predecessors of `step`.
    pub(in crate::swarm) fn ancestors(&self, step: u16) -> StepSet {
        self.ancestors[usize::from(step)]
    }

    /// Adds a hand-off to the join before `step`. Returns whether this hand-off lets the step start.
    pub(in crate::swarm) fn add_hand_off(
        &mut self,
        workflow: WorkflowId,
        step: u16,
        hand_off: HandOff,
    ) -> bool {
        let begins = self.would_begin(workflow, step);
        let carried_ns = hand_off.before.map_or(0, |before| self.barrier_ns(workflow, before));
        let index = self.step_index(workflow, step);
        let joins = &mut self.joins[index];
        joins.count += 1;
        joins.processing_ns += hand_off.processing_ns;
        if begins {
            joins.barrier_ns = carried_ns + joins.barrier_ns(hand_off.processing_ns);
        }
        begins
    }

    /// The sum of the barrier times of all joins on the critical path to `step`, which must have started.
    pub(in crate::swarm) fn barrier_ns(&self, workflow: WorkflowId, step: u16) -> i64 {
        self.joins[self.step_index(workflow, step)].barrier_ns
    }

    /// Whether the next hand-off would let `step` start.
    pub(in crate::swarm) fn would_begin(&self, workflow: WorkflowId, step: u16) -> bool {
        self.joins[self.step_index(workflow, step)].count + 1 == self.awaited(workflow, step)
    }

    /// Whether `step` has received all the hand-offs that it needs.
    pub(in crate::swarm) fn has_begun(&self, workflow: WorkflowId, step: u16) -> bool {
        self.joins[self.step_index(workflow, step)].count >= self.awaited(workflow, step)
    }

    /// The number of hand-offs that `step` needs.
    fn awaited(&self, workflow: WorkflowId, step: u16) -> u32 {
        let all = || self.predecessors(workflow, step).count();
        let quorum = self.graph.steps[usize::from(step)].quorum;
        // A drawn fan-out may be smaller than the quorum. A first step needs one hand-off, from its client.
        let has_drawn_fan_out = !self.graph.drawn_parts.is_empty();
        quorum.map_or_else(all, |quorum| if has_drawn_fan_out { quorum.min(all()) } else { quorum }).max(1)
    }

    /// The steps that the workflow executes.
    pub(in crate::swarm) fn taken(&self, workflow: WorkflowId) -> StepSet {
        self.table[workflow.index()].taken
    }

    /// The predecessors that hand off to `step` in this workflow.
    pub(in crate::swarm) fn predecessors(&self, workflow: WorkflowId, step: u16) -> StepSet {
        let state = &self.table[workflow.index()];
        let leads_here = |before: &u16| self.followers_of(state, *before).contains(step);
        let before = self.graph.steps[usize::from(step)].before.and(state.taken);
        before.iter().filter(leads_here).fold(StepSet::EMPTY, StepSet::with)
    }

    /// Whether `step` is the only final step that is not done.
    pub(in crate::swarm) fn is_last_end(&self, workflow: WorkflowId, step: u16) -> bool {
        self.table[workflow.index()].pending_final_steps.without(step).is_empty()
    }

    /// Marks the final step `step` as done. Returns whether all final steps are done.
    pub(in crate::swarm) fn finish_final_step(&mut self, workflow: WorkflowId, step: u16) -> bool {
        let state = &mut self.table[workflow.index()];
        state.pending_final_steps = state.pending_final_steps.without(step);
        self.is_done(workflow)
    }

    /// The agent assigned to `step`, if any.
    pub(in crate::swarm) fn agent(&self, workflow: WorkflowId, step: u16) -> Option<AgentId> {
        Some(self.agents[self.step_index(workflow, step)]).filter(|agent| *agent != UNASSIGNED)
    }

    pub(in crate::swarm) fn set_agent(&mut self, workflow: WorkflowId, step: u16, agent: AgentId) {
        let index = self.step_index(workflow, step);
        self.agents[index] = agent;
    }

    /// The index of a step in the tables that hold all steps of all workflows in progress.
    pub(in crate::swarm) fn step_index(&self, workflow: WorkflowId, step: u16) -> usize {
        workflow.index() * self.graph.steps.len() + usize::from(step)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The barrier time of a join of paths with these processing times, where the last path is the critical one.
    fn barrier_ns(paths_ns: &[u64]) -> i64 {
        let (count, processing_ns) = (paths_ns.len() as u32, paths_ns.iter().sum());
        Join { count, processing_ns, barrier_ns: 0 }.barrier_ns(paths_ns[paths_ns.len() - 1])
    }

    #[test]
    fn the_barrier_time_is_the_critical_path_minus_the_mean_path() {
        assert_eq!(barrier_ns(&[1_000, 2_000, 6_000]), 3_000);
        assert_eq!(barrier_ns(&[5]), 0);
        assert_eq!(barrier_ns(&[6_000, 1_000, 2_000]), -1_000);
        // 2 − 4/3 and 1 − 4/3.
        assert_eq!((barrier_ns(&[1, 1, 2]), barrier_ns(&[2, 1, 1])), (1, 0));
    }
}
