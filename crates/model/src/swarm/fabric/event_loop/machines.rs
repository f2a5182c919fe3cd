//! Lets work use the machines that a pool has started, and keeps it from those that the pool stops.

use ceiling_core::stations::{Capacity, MachineChange};

use super::Run;
use crate::swarm::{Coordination, Fabric, Learning, PoolOf, Ports};

impl<C: Coordination, L: Learning, P: Ports> Run<C, L, P> {
    /// Gives each pool its first machines.
    pub(super) fn start_pools(&mut self) {
        for index in 0..self.pool_count() {
            self.fabric.engine.start_pool(index);
            self.use_machines(index);
        }
    }

    /// Lets the pools use the machines that have started during a fault of theirs.
    pub(super) fn use_all_machines(&mut self) {
        (0..self.pool_count()).for_each(|index| self.use_machines(index));
    }

    fn pool_count(&self) -> u16 {
        self.fabric.engine.pools.get().map_or(0, |pools| pools.count())
    }

    /// Acts on the changes of the machines in the pool at `index`.
    #[inline(never)]
    pub(super) fn use_machines(&mut self, index: u16) {
        let now = self.now();
        self.fabric
            .engine
            .pools
            .present()
            .pool(index)
            .capacity
            .iter_mut()
            .for_each(|one| one.finish_starts(now));
        while let Some(change) =
            self.fabric.engine.pools.present().pool(index).capacity.as_mut().and_then(Capacity::next_change)
        {
            self.on_machine_changed(index, change);
        }
        let station = self.fabric.engine.pools.present().pool(index).station;
        for _ in 0..self.fabric.engine.set_cores_of_pool(index) {
            self.free_core(station);
        }
    }

    fn on_machine_changed(&mut self, index: u16, change: MachineChange) {
        let Fabric { engine, executor, .. } = &mut self.fabric;
        let pool = engine.pools.present().pool(index);
        match (pool.of, change) {
            (PoolOf::Role(_), MachineChange::Started(machine) | MachineChange::Reopened(machine)) => {
                pool.agents_of(machine).for_each(|agent| self.take_back(agent));
            }
            (PoolOf::Replicas(_), _) => {
                let station = pool.station;
                executor.calls.present().change_fleet(engine, station, |fleet, _| fleet.follow(change));
            }
            _ => (),
        }
    }
}
