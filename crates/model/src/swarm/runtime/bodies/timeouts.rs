//! The timeouts of actions. A timeout is a job that names its frame or its group, and has the timeout's index as its attempt.
//!
//! A timeout covers all that its action waits for, including the units that it `holds` and a tool's quota.

use ceiling_core::kernel::SimDuration;
use ceiling_core::stations::{JobId, Visit};

use super::canceling::{Canceled, Reason};
use super::frames::{Frame, Scope};
use super::quorums::Failure;
use super::{BodyRunner, Services, frame_of_tag, frame_tag};
use crate::swarm::runtime::accounting::trace::Incident;
use crate::swarm::runtime::accounting::trace_log::log_incident;
use crate::swarm::runtime::engine::Engine;
use crate::swarm::setback::Setback;
use crate::swarm::state::job::{Job, Stage};
use crate::swarm::{Fate, Message, Ports, StationId, Tag, TaskId};

/// An action that takes exactly as long as its timeout succeeds, whatever the order of simultaneous events.
const GRACE: SimDuration = SimDuration::from_ns(1);

impl BodyRunner {
    #[inline(never)]
    pub(super) fn start_timer_of_frame<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        index: u32,
        timeout: u16,
    ) {
        let spent =
            engine.frame_setbacks.present().spent(self.table.get(index).account, engine.calendar.now());
        let timer = start_timer(
            engine,
            frame_tag(index),
            timeout,
            self.config.timeouts[usize::from(timeout)].time + GRACE,
        );
        // The job's demand holds the frame's time before the action, which is not wasted.
        engine.stations.jobs.get_mut(timer).visit = Visit::arriving(engine.now(), spent);
        self.table.get(index).scopes.push(Scope::Timer(timer));
    }

    /// Gives a group in the background the rest of the timeout of the action that starts it.
    pub(super) fn start_timer_of_group<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        group: u32,
        timeout: u16,
    ) -> JobId {
        let scopes = &self.table.get(self.groups[group as usize].frame).scopes;
        let began_at = scopes.iter().rev().find_map(|scope| match scope {
            Scope::Timer(timer) => Some(engine.stations.jobs.get(*timer).visit.arrived_at),
            _ => None,
        });
        let elapsed = began_at.map_or(SimDuration::ZERO, |began_at| engine.now() - began_at);
        let time = self.config.timeouts[usize::from(timeout)].time + GRACE;
        start_timer(engine, Tag(group), timeout, time.saturating_sub(elapsed))
    }

    /// Cancels the action of a timeout and lets its frame fail, unless the action has ended.
    pub(in crate::swarm) fn on_timed_out<P: Ports>(&mut self, run: &mut Services<'_, P>, timer: JobId) {
        let Job { attempt: timeout, visit, .. } = *run.engine.stations.jobs.get(timer);
        let owner = run.engine.stations.jobs.remove(timer).tag;
        let failure = Failure { fate: Fate::GivenUp, cause: Some(Setback::Timeout(timeout)) };
        if let Some(index) = frame_of_tag(owner) {
            let frame = self.table.get(index);
            frame.scopes.retain(|scope| !matches!(scope, Scope::Timer(own) if *own == timer));
            if frame.is_canceled || run.engine.is_aborted(frame.account) && !frame.is_waiting() {
                return;
            }
            self.count_wasted(run.engine, index, visit.demand);
            self.fail(run, index, failure);
            log_incident(run.engine, self.table.get(index).account, Incident::TimedOut);
        } else if let Some(group) = owner.get() {
            self.watches().of_group(group).timer = None;
            let parent = self.groups[group as usize].frame;
            self.cancel(run, Canceled::Group(group), Reason::Failure);
            self.fail(run, parent, failure);
            self.table.close_if_unused(run.engine, parent);
        }
    }
}

fn start_timer<P: Ports>(engine: &mut Engine<P>, owner: Tag, timeout: u16, time: SimDuration) -> JobId {
    let timer =
        engine.stations.jobs.insert(Message::call(TaskId::NONE, StationId::CLIENT, owner), Stage::Deadline);
    engine.stations.jobs.get_mut(timer).attempt = timeout;
    engine.retry_after(timer, time);
    timer
}

/// Stops the timeout that a frame has started last.
pub(super) fn stop_timer_of_frame<P: Ports>(engine: &mut Engine<P>, frame: &mut Frame) {
    match frame.scopes.pop() {
        Some(Scope::Timer(timer)) => stop_timer(engine, timer),
        scope => unreachable!("the end of a timeout matches its start, not {scope:?}"),
    }
}

/// Lets the event of a timeout pass without an effect.
pub(super) fn stop_timer<P: Ports>(engine: &mut Engine<P>, timer: JobId) {
    engine.stations.jobs.get_mut(timer).message.tag = Tag::NONE;
}
