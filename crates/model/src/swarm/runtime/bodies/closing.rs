//! The bodies that are in progress at the end of a run: their latency so far, and what they wait for.

use super::BodyRunner;
use super::frames::{Group, Scope, State};
use crate::swarm::runtime::deadlock::{WaitGraph, Waiter};
use crate::swarm::runtime::engine::Engine;

use crate::swarm::{Ports, TaskId};

impl BodyRunner {
    /// Passes the latency accounts of the frames that wait for a job on to their executions. Call this after the jobs
    /// have been charged. It is unknown which member of a group would end last, so any is used.
    pub(in crate::swarm) fn charge_executions<P: Ports>(&self, engine: &mut Engine<P>) {
        let is_leaf = |state| !matches!(state, State::AwaitingGroup(_) | State::Joining | State::Ended);
        for (_, leaf) in
            self.table.frames.entries().filter(|(_, frame)| is_leaf(frame.state) && !frame.is_canceled)
        {
            let account = *engine.tasks.get(leaf.account);
            let mut frame = Some(leaf);
            while let Some(current) = frame.take() {
                let mut group = current.start.group;
                let execution = self.table.activations[current.start.activation as usize].execution;
                if let Some((_, task)) = execution.filter(|_| group.is_none()) {
                    engine.tasks.get_mut(task).continue_account(&account);
                    group = parent_group(engine, task);
                }
                frame = group
                    .and_then(|group| self.awaiting(group))
                    .map(|index| &self.table.frames[index as usize]);
            }
        }
    }

    /// Adds the frames and subagents to the wait graph.
    pub(in crate::swarm) fn describe_waits<P: Ports>(&self, engine: &Engine<P>, graph: &mut WaitGraph) {
        for (index, frame) in self.table.frames.entries() {
            let waiter = Waiter::Frame(index);
            for scope in &frame.scopes {
                match scope {
                    Scope::Unit(unit) => graph.holds_unit(engine, waiter, *unit),
                    Scope::Timer(_) => graph.times_out(waiter),
                    Scope::Loop(_) => (),
                }
            }
            if let State::Acquiring(unit) = frame.state {
                graph.requests_unit(engine, waiter, unit);
            }
            let execution = self.table.activations[frame.start.activation as usize].execution;
            match frame.start.group {
                _ if frame.state == State::Ended => (),
                Some(_) if frame.is_canceled => (),
                Some(group) => graph.blocks(waiter, Some(Waiter::Group(group))),
                None => graph.blocks(waiter, execution.map(|(job, _)| Waiter::Execution(job))),
            }
        }
        for workflow in engine.workflows.ids() {
            if let Some(group) = engine.workflows.parentage(workflow).and_then(|parentage| parentage.group) {
                graph.blocks(Waiter::Workflow(workflow), Some(Waiter::Group(group)));
            }
        }
        self.groups.entries().for_each(|(index, group)| self.describe_group(graph, index, group));
    }

    /// Adds a group, whose members are in the graph.
    fn describe_group(&self, graph: &mut WaitGraph, index: u32, group: &Group) {
        let waiter = Waiter::Group(index);
        graph.blocks(waiter, self.awaiting(index).map(Waiter::Frame));
        let Some((done_count, has_timeout)) = self.watches.as_ref().map(|watches| watches.progress(index))
        else {
            return;
        };
        if has_timeout {
            graph.times_out(waiter);
        }
        if let Some(quorum) = self.program.fork_at(group.op).0.quorum {
            // A member that ends lets another start, so one is enough while some have not started.
            let needed_count = if group.started_count < group.count { 1 } else { quorum - done_count };
            graph.does_without(waiter, group.running_count.saturating_sub(needed_count));
        }
    }

    /// The frame of a group, if it waits for the group.
    fn awaiting(&self, group: u32) -> Option<u32> {
        let frame = self.groups[group as usize].frame;
        self.table.frames[frame as usize].awaits(group).then_some(frame)
    }
}

fn parent_group<P: Ports>(engine: &Engine<P>, task: TaskId) -> Option<u32> {
    engine.workflows.parentage(engine.tasks.get(task).workflow)?.group
}
