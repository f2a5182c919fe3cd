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
//!
//! A crash or a timeout returns the unused part of an agent's reservations to its host. The jobs that already wait keep their start
//! times, and later jobs gain the time. So the host completes the right amount of work, in a slightly different order.
//!
//! A job is short below 1 ms. An urgent job overtakes at most 1 s of other work.

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::ops::Range;

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::stations::{JobId, VisitTable, Window};

use super::Engine;
use crate::swarm::behavior::HostsConfig;
use crate::swarm::behavior::results::DatabaseConfig;
use crate::swarm::runtime::meter::layout::Metered;
use crate::swarm::state::peak_utilization::{BusyStation, StationOwner, StationSums};
use crate::swarm::{AgentId, Ports, StationId};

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
    /// Whether each host has a database.
    have_databases: bool,
    /// By agent, in a run with faults: its reservations that may not have ended.
    reservations: Vec<Vec<Reservation>>,
    unspent_ns: u128,
}

/// The time on a core that a job of an agent will use.
#[derive(Clone, Debug)]
struct Reservation {
    span: Range<SimTime>,
    /// Whether the totals of the bodies already include it.
    is_counted: bool,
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

    /// Frees a core earlier by the length of `span`: the one whose work ends with it, or else the one that is free last.
    fn shorten(&mut self, span: &Range<SimTime>) {
        let mut ends: Vec<SimTime> = self.others.drain().map(|end| end.0).chain([self.latest]).collect();
        ends.sort_unstable();
        let index = ends.iter().position(|end| *end == span.end).unwrap_or(ends.len() - 1);
        let end_ns = ends.swap_remove(index).as_ns();
        self.latest = SimTime::from_ns(end_ns.saturating_sub((span.end - span.start).as_ns()));
        self.others.extend(ends.into_iter().map(Reverse));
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
    pub(in crate::swarm) fn new(
        config: HostsConfig,
        database: Option<&DatabaseConfig>,
        agent_count: u32,
    ) -> Hosts {
        Hosts {
            config,
            count: config.count(agent_count),
            used: Vec::new(),
            have_databases: database.is_some_and(|database| database.count.is_none()),
            reservations: Vec::new(),
            unspent_ns: 0,
        }
    }

    pub(in crate::swarm) fn count(&self) -> u32 {
        self.count
    }

    /// The CPU time that bodies have asked for in the window, and that crashes have returned.
    pub(in crate::swarm) fn unspent_ns(&self) -> u128 {
        self.unspent_ns
    }

    /// Remembers a reservation of the agent with this index, which a crash may cancel.
    fn remember(&mut self, agent: usize, now: SimTime, reservation: Reservation) {
        if self.reservations.len() <= agent {
            self.reservations.resize(agent + 1, Vec::new());
        }
        self.reservations[agent].retain(|earlier| earlier.span.end > now);
        self.reservations[agent].push(reservation);
    }

    /// Returns the unused reservations of an agent that has crashed to its host.
    pub(in crate::swarm) fn cancel(&mut self, agent: AgentId, now: SimTime, window: Window) {
        let all = self.reservations.get_mut(agent.index()).map(std::mem::take).unwrap_or_default();
        for Reservation { span, is_counted } in all.into_iter().rev().filter(|one| one.span.end > now) {
            let unused = span.start.max(now)..span.end;
            self.unspent_ns += if is_counted { (unused.end - unused.start).as_ns().into() } else { 0 };
            self.give_back(agent, &unused, window);
        }
    }

    fn give_back(&mut self, agent: AgentId, unused: &Range<SimTime>, window: Window) {
        let host = &mut self.used[(agent.0 % self.count) as usize];
        host.all.shorten(unused);
        host.busy_ns -= u128::from(window.overlap_ns(unused.start, unused.end));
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
        let instance = (self.count != 1).then_some(index as u32);
        let utilization = busy_ns as f64 / f64::from(self.config.cores) / window.length().as_ns() as f64;
        BusyStation {
            name: instance.map_or_else(|| "host".to_owned(), |number| format!("host {number}")),
            instance,
            // The time that a crash has returned may be used on the other side of an edge of the window.
            utilization: utilization.min(1.0),
            owner: StationOwner::Host,
            all: StationSums {
                core_count: u64::from(self.count) * u64::from(self.config.cores),
                busy_ns: self.used.iter().map(|host| host.busy_ns).sum(),
                wait_ns: 0,
            },
        }
    }
}

impl<P: Ports> Engine<P> {
    /// Reserves CPU time on the host of a station, if it has one. Returns when that work starts.
    #[inline(always)]
    pub(in crate::swarm) fn start_on_host(&mut self, station: StationId, demand: SimDuration) -> SimTime {
        if self.hosts.is_some() && !demand.is_zero() {
            self.reserve_core(station, demand, false)
        } else {
            self.now()
        }
    }

    /// Like [`Engine::start_on_host`], for the `cpu` of a body.
    #[inline]
    pub(in crate::swarm) fn start_computation(&mut self, agent: AgentId, demand: SimDuration) -> SimTime {
        if self.hosts.is_some() && !demand.is_zero() {
            self.reserve_core(agent.inbox(), demand, self.is_measuring())
        } else {
            self.now()
        }
    }

    /// Stops a computation of `agent` that was to take `span`. Returns the CPU time that this saves, unless a crash has saved it.
    pub(in crate::swarm) fn stop_computation(&mut self, agent: AgentId, span: Range<SimTime>) -> SimDuration {
        let unused = span.start.max(self.now())..span.end;
        let Some(hosts) = self.hosts.get_mut() else { return unused.end - unused.start };
        let own = hosts.reservations.get_mut(agent.index());
        let was_remembered =
            own.is_some_and(|own| own.extract_if(.., |one| one.span == span).next().is_some());
        if span.end - span.start < SHORT || (self.outages.is_some() && !was_remembered) {
            return SimDuration::ZERO;
        }
        hosts.give_back(agent, &unused, self.settings.window);
        unused.end - unused.start
    }

    #[inline(never)]
    fn reserve_core(&mut self, station: StationId, demand: SimDuration, is_counted: bool) -> SimTime {
        let (now, hosts) = (self.calendar.now(), self.hosts.present());
        let servers = self.stations.coordinator(0).index()..self.stations.model_server(0).index();
        let database = self.stations.database_index(station);
        let (number, is_urgent) = match (station.index(), database) {
            (index, _) if index / 2 < self.agents.count() as usize => (index / 2, demand < SHORT),
            (_, Some(host)) if hosts.have_databases => (host, true),
            (index, _) if hosts.config.runs_servers && servers.contains(&index) => {
                (index - servers.start, true)
            }
            _ => return now,
        };
        if let Some(meter) = self.meter.get_mut() {
            meter.add_work(Metered::Hosts, now..now + demand);
        }
        let begins_at = hosts.reserve(number, is_urgent, now, demand, self.settings.window);
        if !is_urgent && self.outages.is_some() {
            hosts.remember(number, now, Reservation { span: begins_at..begins_at + demand, is_counted });
        }
        begins_at
    }

    /// Treats a job that still waits for a whole core, or for the end of a stall, as if it had just started. Call
    /// this before its service is cut short. The host has counted its CPU time, so it waits again
    /// only if it has to repeat its work.
    pub(in crate::swarm) fn end_wait_for_host(&mut self, job: JobId, until: SimTime) {
        if self.hosts.is_some()
            || self.partial_cores.is_some()
            || self.outages.get().is_some_and(|outages| !outages.stalls.is_empty())
        {
            let visit = self.stations.jobs.visit_mut(job);
            visit.began_at = visit.began_at.min(until).max(visit.arrived_at);
        }
    }
}
