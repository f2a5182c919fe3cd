//! Plant: all stations of a run and the jobs in them.

use ceiling_core::kernel::{SimDuration, SimTime, prefetch_read};
use ceiling_core::stations::{Admission, JobId, ProcessorSharing, Station, Window};

use super::job::Jobs;
use crate::swarm::{Discipline, Event, FabricParts, Ports, ResourceLaw, StationId, StationShape};

/// Two kinds of station behind one face.
#[derive(Clone, Debug)]
pub(in crate::swarm) enum Line {
    Fifo(Station),
    Shared(ProcessorSharing),
}

/// A plane's station.
#[derive(Clone, Debug)]
pub(in crate::swarm) struct PlaneStation {
    pub(in crate::swarm) shape: StationShape,
    pub(super) line: Line,
}

/// A station of either kind, to be changed.
pub(in crate::swarm) enum LineMut<'a> {
    Fifo(&'a mut Station),
    Shared(&'a mut ProcessorSharing),
}

/// All stations of a run.
#[derive(Clone, Debug)]
pub(in crate::swarm) struct Plant {
    /// The inbox of member a at 2a, its mind at 2a + 1: first the agents, then the gates.
    members: Vec<Station>,
    pub(super) agent_count: u32,
    /// The coordinators, behind them the stores, the provider, and what work holds.
    pub(super) of_planes: Vec<PlaneStation>,
    pub(super) coordinator_count: usize,
    pub(super) store_count: usize,
    /// What the resources are called that work holds: their stations come last.
    resource_names: Vec<String>,
    pub(in crate::swarm) jobs: Jobs,
    pub(in crate::swarm) window: Window,
}

/// A station's load, for those who watch it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::swarm) struct Load {
    pub(in crate::swarm) busy_cores: i64,
    pub(in crate::swarm) waiting_count: i64,
}

impl Plant {
    pub(in crate::swarm) fn new<P: Ports>(parts: &FabricParts<P>, window: Window) -> Self {
        let agent_count = parts.agent_count;
        let room = 2 * agent_count as usize;
        let mut members = Vec::with_capacity(room + 2 * parts.gates.len());
        members.resize(room, Station::new(1));
        members.extend(parts.gates.iter().flat_map(|gate| [Station::new(1), Station::new(gate.staff)]));
        let provider = parts.provider.as_ref().map(|law| law.shape(agent_count));
        let resources: Vec<StationShape> = parts.held.laws.iter().map(ResourceLaw::shape).collect();
        let line = |shape: &StationShape| match shape.discipline {
            Discipline::Fifo => Line::Fifo(Station::new(shape.cores)),
            Discipline::ProcessorSharing => Line::Shared(ProcessorSharing::new(shape.cores)),
        };
        let of_plane = |shape: &StationShape| PlaneStation { shape: *shape, line: line(shape) };
        Plant {
            members,
            agent_count,
            of_planes: parts
                .coordinators
                .iter()
                .chain(&parts.stores)
                .chain(&provider)
                .chain(&resources)
                .map(of_plane)
                .collect(),
            coordinator_count: parts.coordinators.len(),
            store_count: parts.stores.len(),
            resource_names: parts.held.laws.iter().map(|law| law.name.clone()).collect(),
            jobs: Jobs::with_room(room),
            window,
        }
    }

    /// Inboxes and minds, those of gates included, coordinators, stores, the provider, and what work holds.
    #[inline]
    pub(in crate::swarm) fn station_count(&self) -> usize {
        self.members.len() + self.of_planes.len()
    }

    /// How many kinds of things work holds.
    #[inline]
    pub(in crate::swarm) fn resource_count(&self) -> usize {
        self.resource_names.len()
    }

    /// Agents and gates.
    #[inline]
    pub(in crate::swarm) fn member_count(&self) -> u32 {
        self.members.len() as u32 / 2
    }

    /// Whether a station is the inbox or the people of a gate.
    #[inline]
    pub(in crate::swarm) fn is_at_gate(&self, station: StationId) -> bool {
        (2 * self.agent_count as usize..self.members.len()).contains(&station.index())
    }

    /// Which gate the people of a station are at.
    #[inline]
    pub(in crate::swarm) fn gate_index(&self, station: StationId) -> usize {
        station.index() / 2 - self.agent_count as usize
    }

    /// Whether anybody coordinates.
    #[inline]
    pub(in crate::swarm) fn has_coordinators(&self) -> bool {
        self.coordinator_count > 0
    }

    /// The station of the coordinator at `index`.
    #[inline]
    pub(in crate::swarm) fn coordinator(&self, index: usize) -> StationId {
        StationId((self.members.len() + index) as u32)
    }

    /// The station of the store at `index`.
    #[inline]
    pub(in crate::swarm) fn store(&self, index: usize) -> StationId {
        self.coordinator(self.coordinator_count + index)
    }

    /// The station of the provider, if there is one.
    #[inline]
    pub(in crate::swarm) fn provider(&self) -> StationId {
        self.store(self.store_count)
    }

    /// The station of the resource at `index`.
    #[inline]
    pub(in crate::swarm) fn resource(&self, index: usize) -> StationId {
        StationId((self.station_count() - self.resource_count() + index) as u32)
    }

    /// Which resource's units a station has, if it has any.
    #[inline]
    pub(in crate::swarm) fn resource_index(&self, station: StationId) -> Option<usize> {
        let index = station.index().checked_sub(self.station_count() - self.resource_count())?;
        (index < self.resource_count()).then_some(index)
    }

    /// Which coordinator a station is, if it is one.
    #[inline]
    pub(in crate::swarm) fn coordinator_index(&self, station: StationId) -> Option<usize> {
        self.plane_index(station).filter(|index| *index < self.coordinator_count)
    }

    /// Which of the planes' stations it is, if it is one: the coordinators come first.
    #[inline]
    pub(super) fn plane_index(&self, station: StationId) -> Option<usize> {
        station.index().checked_sub(self.members.len())
    }

    /// CPU of a station to send a message, lengths aside; `None`: as at an inbox.
    #[inline]
    pub(in crate::swarm) fn send_of(&self, station: StationId) -> Option<SimDuration> {
        self.of_planes[self.plane_index(station)?].shape.send
    }

    #[inline]
    pub(in crate::swarm) fn load(&self, station: StationId) -> Load {
        let (busy_cores, waiting_count) = match self.plane_index(station) {
            None => {
                let station = &self.members[station.index()];
                (station.busy_cores(), station.waiting_count())
            }
            Some(index) => match &self.of_planes[index].line {
                Line::Fifo(station) => (station.busy_cores(), station.waiting_count()),
                Line::Shared(station) => (station.busy_cores(), station.waiting_count()),
            },
        };
        Load { busy_cores: busy_cores.into(), waiting_count: waiting_count.into() }
    }

    /// Whether a station has no place for a message that comes from outside. Its own work it never refuses.
    #[inline(always)]
    pub(in crate::swarm) fn is_full(&self, station: StationId) -> bool {
        let Some(index) = self.plane_index(station) else { return false };
        let StationShape { cores, places, .. } = self.of_planes[index].shape;
        places.is_some_and(|places| {
            let Load { busy_cores, waiting_count } = self.load(station);
            busy_cores == i64::from(cores) && waiting_count >= i64::from(places)
        })
    }

    /// Whether a job that came now would be served at once.
    #[inline]
    pub(in crate::swarm) fn has_free_core(&self, station: StationId) -> bool {
        let cores = self.plane_index(station).map_or(1, |index| self.of_planes[index].shape.cores);
        self.load(station).busy_cores < i64::from(cores)
    }

    /// Takes a job in at a station.
    #[inline(always)]
    pub(in crate::swarm) fn arrive(&mut self, now: SimTime, station: StationId, job: JobId) -> Admission {
        let window = self.window;
        match self.line(station) {
            (LineMut::Fifo(line), jobs) => line.arrive(now, job, jobs, window),
            (LineMut::Shared(_), _) => Admission::Begins,
        }
    }

    /// Hints that a member's station is needed soon.
    #[inline]
    pub(in crate::swarm) fn prefetch(&self, station: StationId) {
        if let Some(station) = self.members.get(station.index()) {
            prefetch_read(station);
        }
    }

    /// The job that is next at a member's station.
    #[inline]
    pub(in crate::swarm) fn first_waiting_at_member(&self, station: StationId) -> Option<JobId> {
        self.members.get(station.index())?.first_waiting()
    }

    /// Begins a job's service. Returns the event that ends it, if it is not superseded before.
    #[inline(always)]
    pub(in crate::swarm) fn begin(
        &mut self,
        now: SimTime,
        station: StationId,
        job: JobId,
        demand: SimDuration,
    ) -> Option<(SimTime, Event)> {
        let window = self.window;
        match self.line(station) {
            (LineMut::Fifo(line), jobs) => {
                Some((line.begin(now, job, demand, jobs), Event::Served { station, job }))
            }
            (LineMut::Shared(line), jobs) => {
                line.begin(now, job, demand, jobs, window);
                Self::announcement(line, station)
            }
        }
    }

    /// Books the departure of a job whose service is over; its core stays taken until
    /// [`Plant::take_turn`].
    #[inline(always)]
    pub(in crate::swarm) fn depart(&mut self, now: SimTime, station: StationId, job: JobId) {
        let window = self.window;
        if let (LineMut::Fifo(line), jobs) = self.line(station) {
            line.depart(now, job, jobs, window);
        }
    }

    /// A job that waits leaves its station.
    #[inline]
    pub(in crate::swarm) fn leave(&mut self, now: SimTime, station: StationId, job: JobId) {
        let window = self.window;
        if let (LineMut::Fifo(line), jobs) = self.line(station) {
            line.leave(now, job, jobs, window);
        }
    }

    /// Frees a core. Returns the job whose turn it is.
    #[inline(always)]
    pub(in crate::swarm) fn take_turn(&mut self, station: StationId) -> Option<JobId> {
        if self.jobs.has_void() {
            self.unlink_left(station);
        }
        match self.line(station) {
            (LineMut::Fifo(line), jobs) => line
                .take_turn(jobs)
                .inspect(|_| line.first_waiting().into_iter().for_each(|next| jobs.prefetch(next))),
            (LineMut::Shared(_), _) => None,
        }
    }

    /// Frees the places of those who have left the head of a queue.
    #[cold]
    fn unlink_left(&mut self, station: StationId) {
        while let (LineMut::Fifo(line), jobs) = self.line(station)
            && let Some(job) = line.unlink_left(jobs)
        {
            jobs.free_void(job);
        }
    }

    /// Books the departure from a shared station, if the announcement of `incarnation` is still valid.
    #[inline]
    pub(in crate::swarm) fn depart_shared(
        &mut self,
        now: SimTime,
        station: StationId,
        incarnation: u32,
    ) -> Option<JobId> {
        let window = self.window;
        match self.line(station) {
            (LineMut::Shared(line), jobs) => line.depart(now, incarnation, jobs, window),
            (LineMut::Fifo(_), _) => None,
        }
    }

    /// The next departure from a shared station.
    #[inline]
    pub(in crate::swarm) fn next_shared(&mut self, station: StationId) -> Option<(SimTime, Event)> {
        match self.line(station) {
            (LineMut::Shared(line), _) => Self::announcement(line, station),
            (LineMut::Fifo(_), _) => None,
        }
    }

    /// What a station is called in tables.
    pub(in crate::swarm) fn name(&self, station: StationId) -> String {
        if let Some(index) = self.resource_index(station) {
            return self.resource_names[index].clone();
        }
        match self.plane_index(station) {
            Some(index) => self.name_of_plane(index),
            None if self.is_at_gate(station) => format!("gate {}", station.0 / 2 - self.agent_count),
            None if self.is_inbox(station) => format!("inbox {}", station.0 / 2),
            None => format!("mind {}", station.0 / 2),
        }
    }

    /// What a plane's station is called, its number left out.
    pub(super) fn name_shared(&self, index: usize) -> &'static str {
        self.of_planes[index].shape.name
    }

    /// Stations of one name are numbered from zero.
    fn name_of_plane(&self, index: usize) -> String {
        let name = self.of_planes[index].shape.name;
        let is_namesake = |other: &&PlaneStation| other.shape.name == name;
        if self.of_planes.iter().filter(is_namesake).count() == 1 {
            return name.to_owned();
        }
        format!("{name} {}", self.of_planes[..index].iter().filter(is_namesake).count())
    }

    /// Whether the station of a member is its inbox, and not its mind.
    #[inline]
    pub(super) fn is_inbox(&self, station: StationId) -> bool {
        station.0.is_multiple_of(2)
    }

    #[inline]
    fn announcement(line: &ProcessorSharing, station: StationId) -> Option<(SimTime, Event)> {
        let (at, incarnation) = line.next_departure()?;
        Some((at, Event::ShareServed { station, epoch: incarnation }))
    }

    /// A station, with the table of jobs beside it.
    #[inline(always)]
    pub(super) fn line(&mut self, station: StationId) -> (LineMut<'_>, &mut Jobs) {
        let line = match station.index().checked_sub(self.members.len()) {
            None => LineMut::Fifo(&mut self.members[station.index()]),
            Some(index) => match &mut self.of_planes[index].line {
                Line::Fifo(station) => LineMut::Fifo(station),
                Line::Shared(station) => LineMut::Shared(station),
            },
        };
        (line, &mut self.jobs)
    }
}
