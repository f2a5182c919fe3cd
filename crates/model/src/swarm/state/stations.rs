//! The table of all stations of a run, and the jobs at them.

mod layout;
mod names;
mod ranked;
mod resizing;

use std::collections::VecDeque;

use ceiling_core::kernel::{SimDuration, SimTime, prefetch_read};
use ceiling_core::stations::{Admission, JobId, Lanes, ProcessorSharing, Station, Window};

use super::job::{Jobs, Stage};
use crate::swarm::behavior::models::ServerConfig;
use crate::swarm::{Config, Discipline, Event, StationId, StationShape};

/// A station with either queueing discipline.
#[derive(Clone, Debug)]
pub(in crate::swarm) enum Server {
    Fifo(Station),
    Shared(ProcessorSharing),
}

/// A station that belongs to no agent or gate: a coordinator, a store, a database, a model server, a tool or a resource.
#[derive(Clone, Debug)]
pub(in crate::swarm) struct Service {
    pub(in crate::swarm) shape: StationShape,
    pub(super) server: Server,
}

/// A mutable reference to a station with either queueing discipline.
pub(in crate::swarm) enum ServerMut<'a> {
    Fifo(&'a mut Station),
    Shared(&'a mut ProcessorSharing),
}

/// All stations of a run.
#[derive(Clone, Debug)]
pub(in crate::swarm) struct Stations {
    /// The stations of the agents, followed by those of the gates. Member a has its inbox at 2a and its model slot at
    /// 2a + 1.
    members: Vec<Station>,
    pub(super) agent_count: u32,
    /// By gate: its largest staff.
    staff_counts: Vec<u32>,
    /// The coordinators, followed by the stores, the databases, the model servers, the tools and the resources.
    pub(super) services: Vec<Service>,
    pub(super) coordinator_count: usize,
    pub(super) store_count: usize,
    database_count: usize,
    pub(super) server_count: usize,
    resource_count: usize,
    /// The names of the model servers, tools and resources.
    names: Vec<String>,
    /// By station: its queue, if that serves by rank. The station then only counts the waiting jobs.
    ranked: Vec<Lanes<VecDeque<JobId>>>,
    pub(in crate::swarm) jobs: Jobs,
    pub(in crate::swarm) window: Window,
}

/// The current load of a station.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::swarm) struct Load {
    pub(in crate::swarm) busy_cores: i64,
    pub(in crate::swarm) waiting_count: i64,
}

impl Stations {
    pub(in crate::swarm) fn new(
        config: &Config,
        databases: &[StationShape],
        servers: &[ServerConfig],
        tools: &[String],
    ) -> Self {
        let agent_count = config.agent_count;
        let agent_station_count = 2 * agent_count as usize;
        let mut members = Vec::with_capacity(agent_station_count + 2 * config.gates.len());
        members.resize(agent_station_count, Station::new(1));
        if config.has_workers_as_needed {
            members.iter_mut().skip(1).step_by(2).for_each(|model_slot| *model_slot = Station::new(u32::MAX));
        }
        members.extend(config.gates.iter().flat_map(|gate| [Station::new(1), Station::new(gate.staff)]));
        let tool = StationShape {
            name: "tool",
            cores: u32::MAX,
            discipline: Discipline::Fifo,
            places: None,
            send: None,
        };
        let named = servers.iter().map(|server| (server.id.to_string(), server.shape()));
        let named = named.chain(tools.iter().map(|name| (name.clone(), tool)));
        let named = named.chain(config.held.resources.iter().map(|one| (one.name.clone(), one.shape())));
        let (names, shapes): (Vec<String>, Vec<StationShape>) = named.unzip();
        let server = |shape: &StationShape| match shape.discipline {
            Discipline::Fifo => Server::Fifo(Station::new(shape.cores)),
            Discipline::ProcessorSharing => Server::Shared(ProcessorSharing::new(shape.cores)),
        };
        let service = |shape: &StationShape| Service { shape: *shape, server: server(shape) };
        let all = config.coordinators.iter().chain(&config.stores).chain(databases).chain(&shapes);
        Stations {
            members,
            agent_count,
            staff_counts: config.gates.iter().map(|gate| gate.staff).collect(),
            services: all.map(service).collect(),
            coordinator_count: config.coordinators.len(),
            store_count: config.stores.len(),
            database_count: databases.len(),
            server_count: servers.len(),
            resource_count: config.held.resources.len(),
            names,
            ranked: Vec::new(),
            jobs: Jobs::with_capacity(agent_station_count),
            window: config.settings.window,
        }
    }

    /// The station's fixed CPU time to send a message; `None` if it is the same as at an inbox.
    #[inline]
    pub(in crate::swarm) fn send_cost_of(&self, station: StationId) -> Option<SimDuration> {
        self.services[self.service_index(station)?].shape.send
    }

    #[inline]
    pub(in crate::swarm) fn load(&self, station: StationId) -> Load {
        let (busy_cores, waiting_count) = match self.service_index(station) {
            None => {
                let station = &self.members[station.index()];
                (station.busy_cores(), station.waiting_count())
            }
            Some(index) => match &self.services[index].server {
                Server::Fifo(station) => (station.busy_cores(), station.waiting_count()),
                Server::Shared(station) => (station.busy_cores(), station.waiting_count()),
            },
        };
        Load { busy_cores: busy_cores.into(), waiting_count: waiting_count.into() }
    }

    /// The busy seconds per core within the window up to `now`: of all agents, of all inboxes, and then of each gate and
    /// service with a limit.
    pub(in crate::swarm) fn busy_s_per_core(&self, now: SimTime) -> Vec<f64> {
        let of_service = |service: &Service| match &service.server {
            Server::Fifo(station) => station.ended_busy_ns(),
            Server::Shared(station) => station.busy_ns(now, self.window),
        };
        let agent_station_count = 2 * self.agent_count as usize;
        let (of_agents, of_gates) = self.members.split_at(agent_station_count);
        let others = of_gates.iter().map(Station::ended_busy_ns).chain(self.services.iter().map(of_service));
        let mut busy_ns: Vec<u128> = [0, 0].into_iter().chain(others.map(u128::from)).collect();
        let position = |index: usize| match index.checked_sub(agent_station_count) {
            Some(other) => 2 + other,
            None => 1 - index % 2,
        };
        for (index, station) in of_agents.iter().enumerate() {
            busy_ns[position(index)] += u128::from(station.ended_busy_ns());
        }
        for (_, job) in
            self.jobs.iter().filter(|(_, job)| job.stage.is_at_station() && job.visit.is_in_service())
        {
            let service = self.service_index(job.station()).map(|index| &self.services[index].server);
            if !matches!(service, Some(Server::Shared(_))) {
                let served_ns = self.window.overlap_ns(job.visit.began_at.min(now), now);
                busy_ns[position(job.station().index())] += u128::from(served_ns);
            }
        }
        let gate_cores = self.staff_counts.iter().flat_map(|count| [1, *count]);
        let other_cores = gate_cores.chain(self.services.iter().map(|one| one.shape.cores));
        let all = busy_ns.into_iter().zip([self.agent_count; 2].into_iter().chain(other_cores));
        let limited = all.filter(|(_, cores)| *cores < u32::MAX);
        limited.map(|(busy_ns, cores)| busy_ns as f64 / 1e9 / f64::from(cores)).collect()
    }

    /// Whether a station's queue is full, so that it rejects incoming messages. A station never rejects its own jobs.
    #[inline(always)]
    pub(in crate::swarm) fn is_full(&self, station: StationId) -> bool {
        let Some(index) = self.service_index(station) else { return false };
        let places = self.services[index].shape.places;
        places.is_some_and(|places| {
            !self.has_free_core(station) && self.load(station).waiting_count >= i64::from(places)
        })
    }

    /// Whether a job that arrives now would be served at once.
    #[inline]
    pub(in crate::swarm) fn has_free_core(&self, station: StationId) -> bool {
        let cores = match self.service_index(station).map(|index| &self.services[index].server) {
            Some(Server::Fifo(server)) => server.cores(),
            _ => self.cores(station),
        };
        self.load(station).busy_cores < i64::from(cores)
    }

    /// Adds a job to a station.
    #[inline(always)]
    pub(in crate::swarm) fn arrive(&mut self, now: SimTime, station: StationId, job: JobId) -> Admission {
        let window = self.window;
        match self.server(station) {
            (ServerMut::Fifo(server), jobs) => server.arrive(now, job, jobs, window),
            (ServerMut::Shared(_), _) => Admission::Begins,
        }
    }

    /// Hints that the station of an agent or gate is needed soon.
    #[inline]
    pub(in crate::swarm) fn prefetch(&self, station: StationId) {
        if let Some(station) = self.members.get(station.index()) {
            prefetch_read(station);
        }
    }

    /// The job at the head of the queue of an agent's or gate's station.
    #[inline]
    pub(in crate::swarm) fn first_waiting_at_member(&self, station: StationId) -> Option<JobId> {
        self.members.get(station.index())?.first_waiting()
    }

    /// Starts the service of a job. Returns the station's next departure event, which a later change may make outdated.
    #[inline(always)]
    pub(in crate::swarm) fn begin(
        &mut self,
        now: SimTime,
        station: StationId,
        job: JobId,
        demand: SimDuration,
    ) -> Option<(SimTime, Event)> {
        let window = self.window;
        match self.server(station) {
            (ServerMut::Fifo(server), jobs) => {
                Some((server.begin(now, job, demand, jobs), Event::Served { station, job }))
            }
            (ServerMut::Shared(server), jobs) => {
                server.begin(now, job, demand, jobs, window);
                Self::next_departure_event(server, station)
            }
        }
    }

    /// Records the departure of a job whose service has ended. Its core stays occupied until [`Stations::free_core`].
    #[inline(always)]
    pub(in crate::swarm) fn depart(&mut self, now: SimTime, station: StationId, job: JobId) {
        let window = self.window;
        if let (ServerMut::Fifo(server), jobs) = self.server(station) {
            server.depart(now, job, jobs, window);
        }
    }

    /// Removes a waiting job from a station's queue.
    #[inline]
    pub(in crate::swarm) fn leave(&mut self, now: SimTime, station: StationId, job: JobId) {
        let window = self.window;
        if let (ServerMut::Fifo(server), jobs) = self.server(station) {
            server.leave(now, job, jobs, window);
        }
    }

    /// Frees a core. Returns the next job in the queue.
    #[inline(always)]
    pub(in crate::swarm) fn free_core(&mut self, station: StationId) -> Option<JobId> {
        if self.jobs.has_tombstones() {
            self.remove_withdrawn(station);
        }
        match self.server(station) {
            (ServerMut::Fifo(server), jobs) => match server.take_turn(jobs) {
                None if server.waiting_count() > 0 => self.take_ranked(station),
                turn => {
                    turn.inspect(|_| server.first_waiting().into_iter().for_each(|next| jobs.prefetch(next)))
                }
            },
            (ServerMut::Shared(_), _) => None,
        }
    }

    /// The job at the head of the queue of an agent's station, if it is an execution.
    #[inline]
    pub(in crate::swarm) fn next_execution(&self, station: StationId) -> Option<JobId> {
        let first = self.first_waiting_at_member(station).or_else(|| self.ranked_jobs(station).next());
        first.filter(|job| self.jobs.get(*job).stage == Stage::Executing)
    }

    /// Frees the slots of withdrawn jobs at the head of a station's queue.
    #[cold]
    pub(super) fn remove_withdrawn(&mut self, station: StationId) {
        while let (ServerMut::Fifo(server), jobs) = self.server(station)
            && let Some(job) = server.unlink_left(jobs)
        {
            jobs.free_tombstone(job);
        }
        self.remove_withdrawn_from_lanes(station);
    }

    /// Records the departure from a processor-sharing station, unless the event's `epoch` is outdated.
    #[inline]
    pub(in crate::swarm) fn depart_shared(
        &mut self,
        now: SimTime,
        station: StationId,
        epoch: u32,
    ) -> Option<JobId> {
        let window = self.window;
        match self.server(station) {
            (ServerMut::Shared(server), jobs) => server.depart(now, epoch, jobs, window),
            (ServerMut::Fifo(_), _) => None,
        }
    }

    /// The next departure from a processor-sharing station.
    #[inline]
    pub(in crate::swarm) fn next_shared(&mut self, station: StationId) -> Option<(SimTime, Event)> {
        match self.server(station) {
            (ServerMut::Shared(server), _) => Self::next_departure_event(server, station),
            (ServerMut::Fifo(_), _) => None,
        }
    }

    /// Whether the station of an agent or gate is its inbox, and not its model slot.
    #[inline]
    pub(super) fn is_inbox(&self, station: StationId) -> bool {
        station.0.is_multiple_of(2)
    }

    #[inline]
    fn next_departure_event(server: &ProcessorSharing, station: StationId) -> Option<(SimTime, Event)> {
        let (at, epoch) = server.next_departure()?;
        Some((at, Event::ShareServed { station, epoch }))
    }

    /// Borrows the station of an agent or gate together with the job table.
    #[inline(always)]
    pub(in crate::swarm) fn member(&mut self, station: StationId) -> (&mut Station, &mut Jobs) {
        (&mut self.members[station.index()], &mut self.jobs)
    }

    /// Borrows a station together with the job table.
    #[inline(always)]
    pub(super) fn server(&mut self, station: StationId) -> (ServerMut<'_>, &mut Jobs) {
        let server = match station.index().checked_sub(self.members.len()) {
            None => ServerMut::Fifo(&mut self.members[station.index()]),
            Some(index) => match &mut self.services[index].server {
                Server::Fifo(station) => ServerMut::Fifo(station),
                Server::Shared(station) => ServerMut::Shared(station),
            },
        };
        (server, &mut self.jobs)
    }
}
