//! Hosts, whose cores the agents share.
//!
//! ```text
//! the job's turn at its station ─▶ wait for a core of the host ─▶ service
//! ```
//!
//! The demand of a job is known when it asks for a core, and jobs get cores in FIFO order. So its start is computed at
//! once, and needs no event. Until then, the job's `began_at` lies in the future.
//!
//! Short jobs, and those of hubs and stores, are *urgent*: they overtake the other work, and delay what comes after them. An
//! operating system also runs a process that wakes up at once. In a single queue, messages would bunch up behind long
//! jobs, and the agents would move in convoys.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::metrics::ResourceLoad;
use ceiling_core::stations::{JobId, VisitTable, Window};

use super::Engine;
use crate::swarm::behavior::HostsConfig;
use crate::swarm::runtime::meter::layout::Metered;
use crate::swarm::state::peak_utilization::{BusyStation, StationOwner};
use crate::swarm::{Ports, StationId};

/// A job of an agent is urgent if it is shorter than this.
const SHORT: SimDuration = SimDuration::from_ms(1);

/// An urgent job overtakes at most this much waiting. So a host never does more than its cores can, beyond this time.
const OVERTAKEN_MAX: SimDuration = SimDuration::from_ms(1_000);

/// The hosts of a run.
#[derive(Clone, Debug)]
pub(in crate::swarm) struct Hosts {
    config: HostsConfig,
    count: u32,
    /// The hosts up to the last that has had work.
    used: Vec<Host>,
}

#[derive(Clone, Debug, Default)]
struct Host {
    /// The schedule of all work.
    all: Cores,
    /// The schedule of the urgent work.
    urgent: Cores,
    /// The CPU time in the window.
    busy_ns: u128,
}

/// For each core that has had work: when it is free again.
#[derive(Clone, Debug, Default)]
struct Cores {
    /// The core that got the latest job. Most jobs are short, so it is often free for the next.
    latest: SimTime,
    others: BinaryHeap<Reverse<SimTime>>,
}

impl Cores {
    /// Appends work to the first of `count` cores that is free. Returns when it starts.
    #[inline]
    fn append(&mut self, count: u32, now: SimTime, demand: SimDuration) -> SimTime {
        if self.latest > now {
            self.switch(count, now);
        }
        let begins_at = self.latest.max(now);
        self.latest = begins_at + demand;
        begins_at
    }

    /// Makes the core that is free first the latest.
    fn switch(&mut self, count: u32, now: SimTime) {
        let has_unused = self.others.len() + 1 < count as usize;
        if has_unused && self.others.peek().is_none_or(|first| first.0 > now) {
            self.others.push(Reverse(std::mem::replace(&mut self.latest, now)));
        } else if let Some(mut first) = self.others.peek_mut().filter(|first| first.0 < self.latest) {
            std::mem::swap(&mut first.0, &mut self.latest);
        }
    }
}

impl Hosts {
    pub(in crate::swarm) fn new(config: HostsConfig, agent_count: u32) -> Hosts {
        Hosts { config, count: config.count(agent_count), used: Vec::new() }
    }

    /// Reserves a core for the agent or server with this `number`. Returns when its work starts.
    fn reserve(
        &mut self,
        number: usize,
        is_urgent: bool,
        now: SimTime,
        demand: SimDuration,
        window: Window,
    ) -> SimTime {
        let index = (number as u32 % self.count) as usize;
        if self.used.len() <= index {
            self.used.resize(index + 1, Host::default());
        }
        let host = &mut self.used[index];
        let begins_at = host.all.append(self.config.cores, now, demand);
        host.busy_ns += u128::from(window.overlap_ns(begins_at, begins_at + demand));
        let earliest = now + (begins_at - now).saturating_sub(OVERTAKEN_MAX);
        if is_urgent { host.urgent.append(self.config.cores, earliest, demand) } else { begins_at }
    }

    /// The most utilized host, or the first such host on a tie.
    pub(in crate::swarm) fn busiest(&self, window: Window) -> BusyStation {
        let hosts = self.used.iter().map(|host| host.busy_ns).enumerate().rev();
        let (index, busy_ns) = hosts.max_by_key(|(_, busy_ns)| *busy_ns).unwrap_or_default();
        let name = ResourceLoad::HOST;
        BusyStation {
            name: if self.count == 1 { name.to_owned() } else { format!("{name} {index}") },
            busy_ratio: busy_ns as f64 / f64::from(self.config.cores) / window.length().as_ns() as f64,
            owner: StationOwner::Agent,
        }
    }
}

impl<P: Ports> Engine<P> {
    /// Reserves CPU time on the host of a station, if it has one. Returns when that work starts.
    #[inline(always)]
    pub(in crate::swarm) fn start_on_host(&mut self, station: StationId, demand: SimDuration) -> SimTime {
        if self.hosts.is_some() && !demand.is_zero() {
            self.reserve_core(station, demand)
        } else {
            self.now()
        }
    }

    #[inline(never)]
    fn reserve_core(&mut self, station: StationId, demand: SimDuration) -> SimTime {
        let (now, hosts) = (self.calendar.now(), self.hosts.present());
        let servers = self.stations.coordinator(0).index()..self.stations.model_server(0).index();
        let (number, is_urgent) = match station.index() {
            index if index / 2 < self.agents.count() as usize => (index / 2, demand < SHORT),
            index if hosts.config.runs_servers && servers.contains(&index) => (index - servers.start, true),
            _ => return now,
        };
        if let Some(meter) = self.meter.get_mut() {
            meter.add_work(Metered::Hosts, now..now + demand);
        }
        hosts.reserve(number, is_urgent, now, demand, self.settings.window)
    }

    /// Treats a job that still waits for a core of its host as if it had just started. Call this before its service is
    /// cut short. The host has counted its CPU time, so it waits again only if it has to repeat its work.
    pub(in crate::swarm) fn end_wait_for_host(&mut self, job: JobId, until: SimTime) {
        if self.hosts.is_some() {
            let visit = self.stations.jobs.visit_mut(job);
            visit.began_at = visit.began_at.min(until).max(visit.arrived_at);
        }
    }
}
