//! The beginning or the end of a fault, and the work that it loses or releases.

use super::Run;
use crate::swarm::runtime::faults::{self, Affected, Crash, FaultId};
use crate::swarm::{AgentId, Coordination, Fabric, Fate, Learning, Ports};

impl<C: Coordination, L: Learning, P: Ports> Run<C, L, P> {
    #[inline(never)]
    pub(super) fn toggle_fault(&mut self, fault: FaultId) {
        self.note_silencing(fault);
        let Fabric { engine, messaging, executor, faults, failover, .. } = &mut self.fabric;
        if let Some(supervision) = executor.supervision.get_mut() {
            supervision.wake_all(engine);
        }
        match faults.present().toggle(&mut Affected { engine, messaging, executor }, fault) {
            Some(Crash::OfCoordinator(station)) if !failover.saves_work => {
                for task in faults::submitted_tasks(engine) {
                    if self.coordination.memory_of(task, &self.fabric) == Some(station) {
                        self.fabric.engine.abort(task, Fate::Lost);
                    }
                }
            }
            Some(Crash::OfAgent(agent)) => {
                if !self.coordination.watches_agents() && failover.takeover.is_none() {
                    faults.present().lose_work_of(engine, agent);
                }
                self.end_waiting_frames(agent);
            }
            Some(Crash::OfCoordinator(_)) | None => (),
        }
        self.use_freed_cores();
        self.use_all_machines();
        let Fabric { engine, executor, posts, results, .. } = &mut self.fabric;
        let agent = AgentId(fault.entity);
        if let Some(knowledge) = executor.knowledge.get_mut() {
            knowledge.note_partition(engine, agent);
        }
        posts.resume_held(engine, executor);
        if let Some(results) = results.get_mut() {
            results.resume_held(engine);
        }
        self.resume_held();
        self.take_back(agent);
    }

    pub(super) fn use_freed_cores(&mut self) {
        while let Some(station) = self.fabric.faults.present().take_freed_core() {
            self.free_core(station);
        }
    }

    /// Lets the frames of a crashed agent end although their calls have not been processed, so that they release their
    /// resources.
    pub(super) fn end_waiting_frames(&mut self, agent: AgentId) {
        let Fabric { engine, faults, results, .. } = &mut self.fabric;
        let Some(results) = results.get_mut().filter(|results| results.per_call().is_any()) else { return };
        let jobs = faults.present().jobs_at(engine, agent.inbox());
        results.on_crashed(engine, agent, &jobs);
        self.continue_ready();
    }
}
