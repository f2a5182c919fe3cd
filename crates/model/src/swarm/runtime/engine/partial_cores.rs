//! The fraction of a core that a database has beyond its whole cores.
//!
//! ```text
//! 2.2 cores:  ████████ full speed
//!             ████████ full speed
//!             ██       a fifth of the speed, until a whole core is free
//! ```
//!
//! A write takes a whole core if one is free. So an idle database is as fast as its whole cores, a saturated one does the
//! work of all its cores, and a larger quota never slows a write. The time that a write loses on the partial core counts as a
//! wait before its service, as the wait for a core of a host does.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::stations::{JobId, StationAccount, Window};

use super::Engine;
use crate::swarm::behavior::results::DatabaseConfig;
use crate::swarm::{Ports, StationId};

/// The cores of the instances of a database, if their number is not whole.
pub(in crate::swarm) struct PartialCores {
    cores: f64,
    instances: Vec<Instance>,
}

#[derive(Clone, Default)]
struct Instance {
    /// For each whole core that has work: when it is free again.
    free_at: BinaryHeap<Reverse<SimTime>>,
}

impl PartialCores {
    /// Returns `None` if the database has whole cores only.
    pub(in crate::swarm) fn new(database: &DatabaseConfig, instance_count: usize) -> Option<PartialCores> {
        let cores = database.cores;
        (cores.fract() > 0.0)
            .then(|| PartialCores { cores, instances: vec![Instance::default(); instance_count] })
    }

    /// Starts a write. Returns the time that it loses.
    fn start(&mut self, instance: usize, now: SimTime, demand: SimDuration) -> SimDuration {
        let free_at = &mut self.instances[instance].free_at;
        while free_at.peek().is_some_and(|first| first.0 <= now) {
            free_at.pop();
        }
        if free_at.len() < self.cores as usize {
            free_at.push(Reverse(now + demand));
            return SimDuration::ZERO;
        }
        let speed = self.cores.fract();
        let mut ends_at = now + demand.scaled(1.0 / speed);
        if let Some(mut first) = free_at.peek_mut().filter(|first| first.0 < ends_at) {
            ends_at = first.0 + demand.saturating_sub((first.0 - now).scaled(speed));
            first.0 = ends_at;
        }
        (ends_at - now).saturating_sub(demand)
    }

    /// The factor from CPU time to the busy time of a station, which has the next whole number of cores.
    fn busy_factor(&self) -> f64 {
        self.cores.ceil() / self.cores
    }

    /// Changes the busy times of the instances, so that their utilization is their work ÷ their cores.
    pub(in crate::swarm) fn correct(&self, accounts: &mut [StationAccount], window: Window) {
        for account in accounts {
            let available_ns = f64::from(account.cores) * window.length().as_ns() as f64;
            account.busy_ns = (account.busy_ns as f64 * self.busy_factor()).min(available_ns) as u64;
        }
    }
}

impl<P: Ports> Engine<P> {
    /// Whether `station` has a partial core.
    #[inline(always)]
    pub(in crate::swarm) fn has_partial_core(&self, station: StationId) -> bool {
        self.partial_cores.is_some() && self.stations.database_index(station).is_some()
    }

    /// Gives `job` a core of a station with a partial core. Returns the time at which its service counts as beginning.
    #[inline(never)]
    pub(super) fn start_with_partial_core(
        &mut self,
        job: JobId,
        begins_at: SimTime,
        demand: SimDuration,
    ) -> SimTime {
        let entry = self.stations.jobs.get(job);
        let station = entry.station();
        let cores = self.partial_cores.present();
        if let Some(meter) = self.meter.get_mut() {
            let span = begins_at..begins_at + demand.scaled(cores.busy_factor());
            meter.add_service_at(station, span, begins_at - entry.visit.arrived_at);
        }
        let instance = self.stations.database_index(station).expect("only a database has a partial core");
        begins_at + cores.start(instance, begins_at, demand)
    }
}
