//! The consequences of silence: dropped agents, steps that restart, replaced coordinators and held work.

use ceiling_core::stations::JobId;

use super::Run;
use crate::swarm::duties::{Connections, Duties, Failover, LearningDuties};
use crate::swarm::runtime::engine::roster::Held;
use crate::swarm::runtime::faults::{Affected, FaultId, Silencing};
use crate::swarm::runtime::messaging;
use crate::swarm::runtime::takeover::Alarm;
use crate::swarm::runtime::takeover::restarts::{self, Restart, Wait};
use crate::swarm::{AgentId, Coordination, Fabric, Learning, Message, Part, Party, Ports, StationId, TaskId};

impl<C: Coordination, L: Learning, P: Ports> Run<C, L, P> {
    /// Connects all agents at the start of the run.
    pub(super) fn connect_all(&mut self) {
        let Fabric { engine, takeover, failover, .. } = &mut self.fabric;
        engine.retain(u64::from(failover.connection_bytes) * u64::from(engine.agents.count()));
        let Some(takeover) = takeover.get_mut() else { return };
        for agent in (0..engine.agents.count()).map(AgentId) {
            let role = engine.roster.present().member(agent).role;
            takeover.start(engine, agent, self.coordination.duties().coordinator_of(agent, role));
        }
    }

    #[inline(never)]
    pub(super) fn on_alarm(&mut self, alarm: Alarm, entity: u32) {
        let Fabric { engine, messaging, executor, faults, takeover, .. } = &mut self.fabric;
        let (takeover, agent) = (takeover.present(), AgentId(entity));
        match alarm {
            Alarm::Silence => {
                if takeover.check_silence(engine, messaging, agent) {
                    self.coordination.duties_mut().on_dropped(agent, &mut self.fabric);
                    self.restart_steps_of(agent);
                }
            }
            Alarm::Attempt => takeover.on_attempt_due(engine, messaging, agent),
            Alarm::Absence => {
                if takeover.check_absence(engine, agent) {
                    faults.present().abandon_agent(&mut Affected { engine, messaging, executor }, agent);
                    engine.settle(Some(agent));
                    self.learning.duties_mut().on_presence_changed(agent, true, &mut self.fabric);
                }
            }
            Alarm::Replacement => self.replace(StationId(entity)),
            Alarm::Settlement => self.settle(),
            Alarm::Retry => {
                takeover.restarts.release(Wait::SuitableAgent);
                engine.settle(None);
            }
        }
    }

    /// Records that a fault is about to begin or end.
    pub(super) fn note_silencing(&mut self, fault: FaultId) {
        let Fabric { engine, messaging, faults, takeover, .. } = &mut self.fabric;
        let Some((takeover, silencing)) = takeover.get_mut().zip(faults.present().silencing(fault)) else {
            return;
        };
        let (Silencing { agent, begins, is_crash }, station) = (silencing, StationId(fault.entity));
        match agent {
            Some(agent) if begins => takeover.on_agent_failed(engine, agent, is_crash),
            Some(agent) => {
                let Some(repair) = takeover.on_agent_repaired(engine, agent) else { return };
                if repair.is_readmitted {
                    self.coordination.duties_mut().on_readmitted(agent, &mut self.fabric);
                }
                if repair.has_crashed {
                    self.restart_steps_of(agent);
                }
                if repair.was_gone {
                    self.learning.duties_mut().on_presence_changed(agent, false, &mut self.fabric);
                }
            }
            None if begins => takeover.on_coordinator_failed(engine, messaging, station, is_crash),
            None if takeover.on_coordinator_repaired(engine, station) => {
                self.coordination.duties_mut().on_rejoined(station);
            }
            None => (),
        }
    }

    pub(super) fn on_connect_handled(&mut self, connect: &Message) {
        let Fabric { engine, takeover, .. } = &mut self.fabric;
        let Some((agent, was_dropped)) = takeover.present().on_connect_handled(engine, connect) else {
            return;
        };
        if was_dropped {
            self.coordination.duties_mut().on_readmitted(agent, &mut self.fabric);
        }
        self.take_back(agent);
    }

    /// Ends the steps of `agent` as a crash does, and lets a copy of each restart.
    fn restart_steps_of(&mut self, agent: AgentId) {
        let Fabric { engine, messaging, executor, faults, .. } = &mut self.fabric;
        if !engine.roster.present().duties.has_any(agent) {
            return;
        }
        faults.present().interrupt_executions(&mut Affected { engine, messaging, executor }, agent);
        while let Some(duty) = self.fabric.engine.roster.present().duties.take_oldest(agent) {
            if self.coordination.duties_mut().on_voided(duty.task, &mut self.fabric) {
                let copy = restarts::copy(&mut self.fabric.engine, &duty);
                self.fabric.restart_later(copy, agent);
            } else {
                self.fabric.engine.count_copy(duty.task, -1);
            }
            restarts::make_void(&mut self.fabric.engine, &mut self.fabric.executor, &duty);
        }
        let Fabric { engine, messaging, executor, faults, .. } = &mut self.fabric;
        faults.present().resume_executions(&mut Affected { engine, messaging, executor }, agent);
        self.use_freed_cores();
        self.end_waiting_frames(agent);
    }

    /// Lets other coordinators take over from `station`, if it is still silent and the plane can do that.
    fn replace(&mut self, station: StationId) {
        let Fabric { engine, takeover, .. } = &mut self.fabric;
        if !takeover.present().is_overdue(engine, station)
            || !self.coordination.duties_mut().replace(station, &mut self.fabric)
        {
            return;
        }
        let Fabric { engine, messaging, executor, faults, takeover, .. } = &mut self.fabric;
        let next = |agent, role| self.coordination.duties().coordinator_of(agent, role);
        takeover.present().on_replaced(engine, messaging, station, &next);
        faults.present().abandon_coordinator(&mut Affected { engine, messaging, executor }, station);
        self.use_freed_cores();
    }

    /// Examines the work that waits for agents whose state has changed, and restarts the steps that are due.
    fn settle(&mut self) {
        for agent in self.fabric.engine.roster.present().take_unsettled() {
            if self.fabric.is_dropped(agent) {
                self.restart_steps_of(agent);
            }
            for held in self.fabric.engine.roster.present().take_held(agent) {
                match held {
                    Held::Message(job) => self.review_message(agent, job),
                    Held::Result(task) => {
                        self.fabric.engine.charge(task, Part::Retry);
                        self.report(agent, task);
                    }
                }
            }
        }
        for restart @ Restart { task, former } in self.fabric.takeover.present().restarts.take_due() {
            let Fabric { engine, takeover, .. } = &mut self.fabric;
            engine.charge(task, Part::Retry);
            if takeover.present().is_coordinator_out(engine, former) {
                takeover.present().restarts.defer(Wait::Coordinator, restart);
            } else {
                self.coordination.duties_mut().restart(task, former, &mut self.fabric);
            }
        }
    }

    /// Sends a message that has waited for `agent`, unless it has become pointless or must wait longer.
    fn review_message(&mut self, agent: AgentId, job: JobId) {
        let Fabric { engine, messaging, .. } = &mut self.fabric;
        let (message, member) = (engine.message(job), *engine.roster.present().member(agent));
        let carries_own_work = message.task.is_task() && message.from == Party::Station(agent.inbox());
        if carries_own_work && engine.is_void(message.task) {
            messaging::remove(engine, job);
            self.discard(agent, message.task, true);
        } else if member.is_reachable() {
            messaging.resend(engine, job);
        } else if member.is_dropped() && member.coordinator.is_none() {
            messaging::remove(engine, job);
            engine.charge(message.task, Part::Retry);
            self.coordination.duties_mut().on_undeliverable(message, &mut self.fabric);
        } else if carries_own_work && member.is_dropped() && member.is_gone {
            // The workflow has moved on with this message, so its client sends it in place of the agent.
            engine.stations.jobs.get_mut(job).message.from = Party::Client;
            messaging.resend(engine, job);
        } else {
            engine.roster.present().hold(agent, Held::Message(job));
        }
    }

    /// Discards the finished step of `task` if it is void, or holds it if `agent` cannot pass it on. Returns whether it did.
    #[inline(never)]
    pub(super) fn withholds(&mut self, agent: AgentId, task: TaskId) -> bool {
        let engine = &self.fabric.engine;
        if engine.is_void(task) {
            self.discard(agent, task, false);
            return true;
        }
        let has_receiver =
            engine.stations.has_coordinators() || (engine.has_steps() && !self.fabric.is_end(task));
        let is_held = engine.is_absent(agent)
            || (self.coordination.duties().has_messages() && has_receiver && engine.is_partitioned(agent));
        if is_held {
            self.fabric.engine.roster.present().hold(agent, Held::Result(task));
        }
        is_held
    }

    /// Ends a void step.
    pub(super) fn discard(&mut self, agent: AgentId, task: TaskId, was_reported: bool) {
        self.fabric.retire(task);
        self.coordination.duties_mut().on_discarded(agent, was_reported, &mut self.fabric);
    }
}
