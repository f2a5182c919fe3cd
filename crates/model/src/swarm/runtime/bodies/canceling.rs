//! Cancels a frame or a group at once, down through its branches and subagents.
//!
//! Each frame leaves what it waits for, and then releases its units as any stopped frame does. A subagent frees its agent, and
//! its parent does not wait for its reply. One that has no agent yet passes through its plane as a no-op.
//!
//! Three things go on. A model call follows its model's rules for a caller that has left, so it may keep its slot and be billed
//! in full. The framework's work for a finished call runs to its end. So does the background work of a branch that has ended.

use ceiling_core::kernel::SimDuration;
use ceiling_core::stations::JobId;

use super::frames::{Frame, Running, State};
use super::program::Members;
use super::watches::{Member, Victim};
use super::{BodyRunner, Services};
use crate::swarm::runtime::accounting::trace_log::log_event;
use crate::swarm::runtime::engine::Engine;
use crate::swarm::setback::Setback;
use crate::swarm::state::job::{Job, Stage};
use crate::swarm::{Event, Fate, Part, Ports, Recorder, TaskId};

/// What is canceled.
#[derive(Clone, Copy, Debug)]
pub(super) enum Canceled {
    /// What this frame waits for, and its groups. The frame stays a member of its own group.
    Frame(u32),
    Group(u32),
}

/// Why work is canceled.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Reason {
    /// Others have finished first.
    Quorum,
    /// The work was needed, so it counts as offered load even if it has only waited.
    Failure,
}

impl BodyRunner {
    #[inline(never)]
    pub(super) fn cancel<P: Ports>(&mut self, run: &mut Services<'_, P>, canceled: Canceled, reason: Reason) {
        let mut victims = self.collect(run.engine, canceled);
        // Queued calls leave first, so that none of them takes a slot that another frees.
        for is_served in [false, true] {
            for victim in &victims {
                if self.is_served(run, victim.frame) == is_served {
                    self.withdraw(run, victim.frame, reason);
                }
            }
        }
        // Members release their units before the frames that have started them go on.
        let mut continued = None;
        while let Some(Victim { frame, parent }) = victims.pop() {
            let account = self.table.get(frame).account;
            if self.table.get(frame).awaits_members() {
                run.engine.charge(account, Part::WaitForAgent);
                self.wake(run.engine, frame);
            }
            // Siblings are adjacent, and their parent continues the account of the one that has started first.
            let is_first = std::mem::replace(&mut continued, parent) != parent;
            if let Some(parent) = parent.filter(|parent| is_first && self.table.get(*parent).awaits_members())
            {
                let is_delegated = self.table.get(frame).start.group.is_none();
                self.continue_member(run.engine, parent, account, is_delegated);
            }
        }
        self.watches().victims = victims;
    }

    /// Dissolves all groups below what is `canceled`. Returns the frames to stop, each after its parent.
    fn collect<P: Ports>(&mut self, engine: &mut Engine<P>, canceled: Canceled) -> Vec<Victim> {
        let mut victims = std::mem::take(&mut self.watches().victims);
        match canceled {
            Canceled::Frame(frame) => victims.push(Victim { frame, parent: None }),
            Canceled::Group(group) => self.dissolve(engine, group, None, &mut victims),
        }
        let mut position = 0;
        while let Some(&Victim { frame, .. }) = victims.get(position) {
            while let Some(index) = self.watches().forks_of(frame).pop() {
                let group = self.groups[index as usize];
                if group.frame == frame && group.running_count > 0 {
                    self.dissolve(engine, index, Some(frame), &mut victims);
                }
            }
            position += 1;
        }
        victims
    }

    /// Removes a group, aborts its members, and adds their frames to `victims`.
    fn dissolve<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        index: u32,
        parent: Option<u32>,
        victims: &mut Vec<Victim>,
    ) {
        // The body of a subagent comes after it in the list, and is recognized only while the subagent is a member.
        while let Some(member) = self.watches().of_group(index).members.pop() {
            match member {
                _ if !self.is_running_member(engine, member, index) => (),
                Member::Subagent(workflow) => self.disown(engine, workflow),
                Member::Frame(frame) | Member::BodyOfSubagent(frame) => {
                    self.count_wasted(engine, frame, SimDuration::ZERO);
                    self.table.get(frame).is_canceled = true;
                    engine.abort(self.table.get(frame).account, Fate::GivenUp);
                    victims.push(Victim { frame, parent });
                }
            }
        }
        let group = &mut self.groups[index as usize];
        let running_count = std::mem::take(&mut group.running_count);
        if let (_, Members::Subagents(_)) = self.program.fork_at(group.op) {
            self.table.top(group.frame).running_subagents -= running_count;
        }
        self.remove_group(engine, index);
    }

    fn is_running_member<P: Ports>(&mut self, engine: &Engine<P>, member: Member, group: u32) -> bool {
        let is_of_group =
            |workflow| engine.workflows.parentage(workflow).is_some_and(|one| one.group == Some(group));
        let index = match member {
            Member::Subagent(workflow) => return is_of_group(workflow),
            Member::Frame(index) | Member::BodyOfSubagent(index) => index,
        };
        let Frame { state, is_canceled, start, .. } = *self.table.get(index);
        let execution = match start.group {
            _ if state == State::Ended || is_canceled => return false,
            Some(own) => return own == group,
            None => self.table.activation(index).execution,
        };
        execution.is_some_and(|(_, task)| is_of_group(engine.tasks.get(task).workflow))
    }

    /// Reports the time of a frame as wasted, without the `earlier` part. Members report the time of a group themselves.
    pub(super) fn count_wasted<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        index: u32,
        earlier: SimDuration,
    ) {
        let frame = self.table.get(index);
        let until = if frame.awaits_members() { frame.asked_at } else { engine.now() };
        let spent = engine.frame_setbacks.present().spent(frame.account, until);
        engine.recorder.on_canceled(engine.now(), spent.saturating_sub(earlier));
    }

    /// Whether a model serves the call of a frame.
    fn is_served<P: Ports>(&mut self, run: &mut Services<'_, P>, index: u32) -> bool {
        let frame = self.table.get(index);
        match (frame.state, frame.action) {
            (State::Calling { .. } | State::Compacting | State::Reusing, Running::Call(tag)) => {
                run.calls.present().job_in_service(run.engine, tag).is_some()
            }
            _ => false,
        }
    }

    /// Takes a frame out of the call, the tool or the queue that it waits for, if any, and lets it run.
    fn withdraw<P: Ports>(&mut self, run: &mut Services<'_, P>, index: u32, reason: Reason) {
        let Frame { state, action, start, .. } = *self.table.get(index);
        match (state, action) {
            (State::Ready | State::Paused | State::Ended | State::AwaitingGroup(_) | State::Joining, _) => {
                return;
            }
            (State::Acquiring(unit), _) => self.withdraw_request(run.engine, index, unit),
            (State::AwaitingQuota(job), _) => self.leave_quota(run, index, job, reason),
            (_, Running::Call(tag)) => {
                run.calls.present().cancel_action(run.engine, tag, reason == Reason::Failure);
            }
            (_, Running::Work(job)) => self.stop_work(run.engine, index, job),
        }
        if state == State::Compacting {
            run.engine.conversations.set_compacting(start.conversation, false);
        }
        self.progress_count += 1;
        self.wake(run.engine, index);
    }

    fn withdraw_request<P: Ports>(&mut self, engine: &mut Engine<P>, index: u32, unit: JobId) {
        let Frame { account, asked_at, .. } = *self.table.get(index);
        let station = engine.message(unit).to;
        let resource = engine.stations.resource_index(station).expect("a unit belongs to a resource");
        engine.note_delay(account, Setback::Pool(resource), engine.now() - asked_at);
        engine.charge(account, Part::StationWait);
        if engine.stations.jobs.get(unit).visit.is_in_service() {
            // A unit that is starting is freed when its start ends.
            engine.stations.jobs.get_mut(unit).message.task = TaskId::NONE;
            return;
        }
        if engine.stage(unit) == Stage::Holding {
            engine.withdraw(station, unit);
        }
        engine.stations.jobs.bury(unit);
    }

    /// Stops a tool call or a computation.
    fn stop_work<P: Ports>(&mut self, engine: &mut Engine<P>, index: u32, job: JobId) {
        let Frame { asked_at, state, .. } = *self.table.get(index);
        let Job { message, visit, .. } = *engine.stations.jobs.get(job);
        if message.to == self.cpu_station() && state != State::Reusing {
            let span = asked_at..visit.began_at + visit.demand;
            let saved = engine.stop_computation(self.table.activation(index).agent, span);
            self.totals.cpu_ns -=
                if engine.settings.window.contains(visit.began_at) { saved.as_ns().into() } else { 0 };
        }
        if engine.latency.is_traced() {
            log_event(engine, &Event::Served { station: message.to, job });
        }
        engine.depart(message.to, job);
        engine.free_core(message.to);
        engine.stations.jobs.bury(job);
    }
}
