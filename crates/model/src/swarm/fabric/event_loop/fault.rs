//! The beginning or the end of a fault, and the work that it loses or releases.

use super::Run;
use crate::swarm::runtime::faults::{self, Affected, Crash, FaultId};
use crate::swarm::{AgentId, Coordination, Fabric, Fate, Learning, Ports};

impl<C: Coordination, L: Learning, P: Ports> Run<C, L, P> {
    #[inline(never)]
    pub(super) fn toggle_fault(&mut self, fault: FaultId) {
        let Fabric { engine, messaging, executor, faults, .. } = &mut self.fabric;
        match faults.present().toggle(&mut Affected { engine, messaging, executor }, fault) {
            Some(Crash::OfCoordinator(station)) => {
                for task in faults::submitted_tasks(engine) {
                    if self.coordination.memory_of(task, &self.fabric) == Some(station) {
                        self.fabric.engine.abort(task, Fate::Lost);
                    }
                }
            }
            Some(Crash::OfAgent(agent)) if !C::WATCHES_AGENTS => faults.present().lose_work_of(engine, agent),
            _ => (),
        }
        while let Some(station) = self.fabric.faults.present().take_freed_core() {
            self.free_core(station);
        }
        let Fabric { engine, executor, results, .. } = &mut self.fabric;
        executor.deliver_held_posts(engine);
        if let Some(results) = results.get_mut() {
            results.resume_held(engine);
        }
        self.take_back(AgentId(fault.entity));
    }
}
