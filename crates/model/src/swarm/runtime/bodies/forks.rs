//! Parallel branches and subagents.
//!
//! A subagent is a workflow of one step, which the coordination plane assigns like any other. Its parent is its client.
//! A member of a group continues the latency account of what started it. A frame that waits for a group
//! continues the account of the member that ends last.

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::mixed;

use super::canceling::{Canceled, Reason};
use super::frames::{Activation, Frame, FrameStart, Group, State};
use super::interpreter::{draw, tokens};
use super::program::Members;
use super::quorums::{Failure, Ruling};
use super::timeouts::stop_timer;
use super::watches::Member;
use super::{BodyRunner, Services};
use crate::swarm::behavior::actions::Spawn;
use crate::swarm::behavior::replay::ReplayOp;
use crate::swarm::runtime::engine::Engine;
use crate::swarm::runtime::workflows::steps;
use crate::swarm::state::parentage::Parentage;
use crate::swarm::state::workflow::WorkflowId;
use crate::swarm::work_event::WorkEvent;
use crate::swarm::{Fate, Part, Ports, TaskId};

/// The counter under a group's key from which the keys of its members' results are derived.
const RESULTS: u64 = u64::MAX;

impl BodyRunner {
    /// Executes the fork at `op`. Returns whether the frame has to wait.
    pub(super) fn fork<P: Ports>(&mut self, engine: &mut Engine<P>, frame: u32, op: u32) -> bool {
        let (fork, members) = self.program.fork_at(op);
        let parent = self.table.get(frame);
        let key = parent.next_key();
        let drawn = fork.count.draw(key);
        let count = match members {
            _ if let Some(ReplayOp::Parallel { count, .. }) = self.program.recorded(op) => count,
            Members::Branches(entries) => drawn.saturating_mul(entries.len().max(1) as u32),
            Members::Subagents(spawn) if parent.start.depth < spawn.depth_max => drawn,
            Members::Subagents(_) => 0,
        };
        let (account, is_background) = (parent.account, fork.is_background);
        let group = self.groups.insert(Group { frame, op, key, count, started_count: 0, running_count: 0 });
        if self.watches.is_some() {
            self.watch_group(engine, group);
        }
        if !self.start_members(engine, group, account) {
            self.release_group(engine, group);
            return false;
        }
        let parent = self.table.get(frame);
        parent.group_count += 1;
        if is_background {
            self.background_backlog += 1;
            self.totals.background_count += u64::from(engine.is_measuring());
        } else {
            parent.state = State::AwaitingGroup(group);
        }
        !is_background
    }

    /// Starts as many members as may run. They continue the account `template`. Returns whether any member runs.
    fn start_members<P: Ports>(&mut self, engine: &mut Engine<P>, index: u32, template: TaskId) -> bool {
        loop {
            let group = self.groups[index as usize];
            let (fork, members) = self.program.fork_at(group.op);
            let may_start = group.started_count < group.count && group.running_count < fork.parallel_max;
            if !may_start || self.table.fate(engine, group.frame) != Fate::Open {
                return group.running_count > 0;
            }
            let parent = self.table.get(group.frame).start;
            let key = mixed(group.key, group.started_count.into());
            let is_below_quorum = parent.is_below_quorum || fork.quorum.is_some();
            let start = FrameStart { group: Some(index), key, is_below_quorum, ..parent };
            let entry = self.program.entry_of_member(group.op, group.started_count);
            let mut started_count = 1;
            match members {
                Members::Branches(_) => {
                    engine.conversations.share(parent.conversation);
                    self.start_frame(engine, start, entry, template);
                }
                Members::Subagents(spawn)
                    if self.table.top(group.frame).running_subagents >= spawn.running_max =>
                {
                    let refused_count = u64::from(group.count - group.started_count);
                    self.totals.refused_subagent_count +=
                        if engine.is_measuring() { refused_count } else { 0 };
                    self.groups[index as usize].count = group.started_count;
                    started_count = 0;
                }
                Members::Subagents(Spawn { body, is_in_process, .. }) => {
                    let start = FrameStart { body: *body, depth: parent.depth + 1, ..start };
                    let is_in_process = *is_in_process || self.lacks_spare_agent(group.op);
                    self.table.top(group.frame).running_subagents += 1;
                    self.totals.subagent_count += u64::from(engine.is_measuring());
                    match is_in_process {
                        true => self.start_in_process(engine, start, entry, template),
                        false => self.submit(engine, start, group, template),
                    }
                }
            }
            let group = &mut self.groups[index as usize];
            group.started_count += started_count;
            group.running_count += started_count;
        }
    }

    /// Whether the subagent of the fork at `op` is recorded, and might find no agent. The agents of a replay are no
    /// limit, so it then runs in its parent's process, and an overload cannot become a deadlock.
    fn lacks_spare_agent(&self, op: u32) -> bool {
        let claimed_count = self.table.activations.count() + self.submitted_count;
        claimed_count >= self.agent_count && self.program.recorded(op).is_some()
    }

    fn start_in_process<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        start: FrameStart,
        entry: u32,
        template: TaskId,
    ) {
        let conversation = self.open_conversation(engine, start.body, start.key, template, false);
        self.start_frame(engine, FrameStart { conversation, ..start }, entry, template);
    }

    #[inline]
    fn start_frame<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        start: FrameStart,
        entry: u32,
        template: TaskId,
    ) {
        let frame = self.table.open(engine, start, entry, template);
        engine.pending.frames.push_back(frame);
        start.group.inspect(|group| self.watch_member(*group, Member::Frame(frame)));
    }

    /// Passes a subagent to the coordination plane, at once or when an agent can take it.
    fn submit<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        start: FrameStart,
        group: Group,
        template: TaskId,
    ) {
        let place = self.config.list[usize::from(start.body)].subagent.expect("a spawned body has a step");
        self.submitted_count += 1;
        let parent = Some(self.table.activation(group.frame).agent);
        let parentage =
            Parentage { group: start.group, depth: start.depth, parent, agent: None, has_begun: false };
        let task = steps::open_subagent(engine, template, start.key, place.entry, parentage);
        let role = engine.workflows.graph().steps[usize::from(place.step)].role;
        let member = Member::Subagent(engine.tasks.get(task).workflow);
        start.group.inspect(|group| self.watch_member(*group, member));
        self.place(engine, task, role, group);
    }

    /// Ends a subagent whose reply has reached its parent. A canceled one has no group.
    pub(in crate::swarm) fn end_subagent<P: Ports>(&mut self, run: &mut Services<'_, P>, task: TaskId) {
        self.end_wait_for(run.engine, task);
        self.submitted_count -= 1;
        let workflow = run.engine.tasks.get(task).workflow;
        if let Some(group) = run.engine.workflows.parentage_mut(workflow).and_then(|one| one.group.take()) {
            let cause = self.watches.as_mut().and_then(|watches| *watches.cause_of(workflow));
            self.end_member(run, group, task, Failure::of(run.engine.status(task), cause));
        }
    }

    /// Aborts a subagent, and removes it from its group.
    pub(super) fn disown<P: Ports>(&mut self, engine: &mut Engine<P>, subagent: WorkflowId) {
        self.end_wait_of_parent(engine, subagent);
        engine.workflows.parentage_mut(subagent).into_iter().for_each(|parentage| parentage.group = None);
        engine.workflows.abort(subagent, Fate::GivenUp);
    }

    /// Ends a member of a group, whose latency account is `account`.
    pub(super) fn end_member<P: Ports>(
        &mut self,
        run: &mut Services<'_, P>,
        index: u32,
        account: TaskId,
        failure: Option<Failure>,
    ) {
        let group = &mut self.groups[index as usize];
        group.running_count -= 1;
        let Group { frame, op, key, started_count, running_count, .. } = *group;
        if let (fork, Members::Subagents(spawn)) = self.program.fork_at(op) {
            self.table.top(frame).running_subagents -= 1;
            // The results are numbered in order of arrival, so their sum does not depend on that order.
            let key = mixed(mixed(key, RESULTS), (started_count - running_count).into());
            let result = spawn.result.as_ref().filter(|_| failure.is_none() || fork.quorum.is_none());
            let conversation = self.table.get(frame).start.conversation;
            run.engine.conversations.append(conversation, tokens(result, key, draw::OUTPUT));
        }
        let ruling = match self.rule(run.engine, index, failure) {
            Ruling::GoesOn if self.start_members(run.engine, index, account) => return,
            // The members that a quorum has counted on may have been refused or skipped.
            Ruling::GoesOn => self.missed_quorum(index).map_or(Ruling::GoesOn, Ruling::Fails),
            ruling => ruling,
        };
        match ruling {
            Ruling::GoesOn => self.remove_group(run.engine, index),
            Ruling::HasQuorum => self.cancel(run, Canceled::Group(index), Reason::Quorum),
            Ruling::Fails(_) => self.cancel(run, Canceled::Group(index), Reason::Failure),
        }
        let Frame { state, group_count, .. } = *self.table.get(frame);
        if state == State::AwaitingGroup(index) || (state == State::Joining && group_count == 0) {
            self.continue_member(run.engine, frame, account, run.engine.is_subagent(account));
            self.table.get(frame).state = State::Ready;
            run.engine.pending.frames.push_back(frame);
        }
        if let Ruling::Fails(failure) = ruling {
            self.fail(run, frame, failure);
        }
        self.table.close_if_unused(run.engine, frame);
    }

    /// Lets a frame continue the latency account of a member, which `is_delegated` if another agent has done its work.
    #[inline]
    pub(super) fn continue_member<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        frame: u32,
        account: TaskId,
        is_delegated: bool,
    ) {
        let own = self.table.get(frame).account;
        let Activation { execution, agent, .. } = *self.table.activation(frame);
        if let Some((_, task)) = execution.filter(|_| is_delegated) {
            let processing_ns = |task| engine.tasks.get(task).parts_ns()[Part::Decide as usize];
            let time = SimDuration::from_ns(processing_ns(account).saturating_sub(processing_ns(own)));
            engine.note_work(task, WorkEvent::Delegated(time));
        }
        steps::copy_account(engine, account, own);
        engine.latency.log_activity(agent, engine.now(), Part::WaitForAgent);
    }

    /// Removes a group that has started members, none of which still runs.
    #[inline]
    pub(super) fn remove_group<P: Ports>(&mut self, engine: &mut Engine<P>, index: u32) {
        let Group { frame, op, .. } = self.groups[index as usize];
        self.release_group(engine, index);
        self.background_backlog -= u64::from(self.program.fork_at(op).0.is_background);
        self.table.get(frame).group_count -= 1;
    }

    #[inline]
    fn release_group<P: Ports>(&mut self, engine: &mut Engine<P>, index: u32) {
        self.groups.release(index);
        if let Some(timer) = self.watches.as_mut().and_then(|watches| watches.of_group(index).timer.take()) {
            stop_timer(engine, timer);
        }
    }
}
