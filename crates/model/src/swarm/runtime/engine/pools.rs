//! The pools whose size changes or is billed: the machine of each job, and the steps that wait for agents.
//!
//! A pool's machines set the cores of its station. The agents of a machine that takes no jobs are unavailable, so the planes set
//! them aside. A job that still reaches such an agent keeps its machine running.

use std::collections::BTreeSet;

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::random::{Address, Purpose, uniform};
use ceiling_core::stations::{Capacity, CapacityRule, JobId, Queued};

use super::Engine;
use crate::swarm::state::job::Placement;
use crate::swarm::state::stations::Stations;
use crate::swarm::{AgentId, Event, PoolOf, Ports, Recorder, RunPool, StationId, TaskId, Team};

/// Stands for the pool of a station or a role that has none.
const NO_POOL: u16 = u16::MAX;

/// The pools that a run follows.
pub(in crate::swarm) struct Pools {
    all: Vec<Pool>,
    /// The index of the pool of each station, and of each role.
    of_stations: Vec<u16>,
    of_roles: Vec<u16>,
    /// By task slot: the pool of agents for which its step waits, and since when.
    waits: Vec<Option<(u16, SimTime)>>,
}

/// One of those pools.
pub(in crate::swarm) struct Pool {
    pub(in crate::swarm) of: PoolOf,
    /// Its station, or the model slot of its first agent.
    pub(in crate::swarm) station: StationId,
    /// Its machines, unless their number is fixed.
    pub(in crate::swarm) capacity: Option<Capacity>,
    slot_count: u32,
    /// The most cores of its station, or its agents.
    size: u32,
    /// The steps that wait for its agents, the oldest first.
    waiting: BTreeSet<(SimTime, TaskId)>,
}

impl Pools {
    /// Returns `None` if the run follows no pool.
    pub(in crate::swarm) fn new(configs: &[RunPool], teams: &[Team], stations: &Stations) -> Option<Pools> {
        let mut pools = Pools {
            all: Vec::new(),
            of_stations: vec![NO_POOL; configs.first().map(|_| stations.station_count())?],
            of_roles: vec![NO_POOL; teams.len()],
            waits: Vec::new(),
        };
        for (index, RunPool { of, config, machine_count, is_warm }) in (0..).zip(configs) {
            let station = match *of {
                PoolOf::Role(role) => AgentId(teams[role].first).mind(),
                PoolOf::Gate(gate) => stations.gate(gate),
                PoolOf::Resource(resource) => stations.resource(resource),
                PoolOf::Server(server) | PoolOf::Replicas(server) => stations.model_server(server),
            };
            pools.of_stations[station.index()] = index;
            let mut size = stations.staff(station);
            if let PoolOf::Role(role) = *of {
                size = teams[role].count;
                pools.of_roles[role] = index;
                let slots = pools.of_stations[station.index()..].iter_mut().step_by(2);
                slots.take(size as usize).for_each(|pool| *pool = index);
            }
            let slot_count = config.slot_count;
            let capacity =
                config.rule.clone().map(|rule| Capacity::new(rule, slot_count, *machine_count, *is_warm));
            pools.all.push(Pool { of: *of, station, capacity, slot_count, size, waiting: BTreeSet::new() });
        }
        Some(pools)
    }

    pub(in crate::swarm) fn count(&self) -> u16 {
        self.all.len() as u16
    }

    pub(in crate::swarm) fn pool(&mut self, index: u16) -> &mut Pool {
        &mut self.all[usize::from(index)]
    }

    fn of_station(&self, station: StationId) -> Option<(u16, &Pool)> {
        let index = *self.of_stations.get(station.index())?;
        Some((index, self.all.get(usize::from(index))?))
    }

    /// Whether the machine of `agent` takes no jobs.
    fn is_off(&self, agent: AgentId) -> bool {
        self.of_station(agent.mind()).is_some_and(|(_, pool)| {
            let machine = pool.machine_of_agent(agent.mind());
            pool.capacity.as_ref().zip(machine).is_some_and(|(capacity, index)| !capacity.is_ready(index))
        })
    }

    /// Ends the wait of `task` for an agent. Returns when that began.
    fn end_wait(&mut self, task: TaskId) -> Option<SimTime> {
        let (pool, since) = self.waits.get_mut(task.index())?.take()?;
        self.pool(pool).waiting.remove(&(since, task));
        Some(since)
    }

    /// The most agents of `role` that will run unless more work arrives, if their number changes.
    pub(in crate::swarm) fn reachable_agent_count(&self, role: u16, now: SimTime) -> Option<u32> {
        let pool = self.all.get(usize::from(self.of_roles[usize::from(role)]))?;
        let machine_count = pool.capacity.as_ref()?.reachable_count(now, pool.waiting_steps(now));
        Some(machine_count.saturating_mul(pool.slot_count).min(pool.size))
    }
}

impl Pool {
    /// The agents of the machine with this index.
    pub(in crate::swarm) fn agents_of(&self, machine: u32) -> impl Iterator<Item = AgentId> + use<> {
        let (first, offset) = (self.station.0 / 2, machine * self.slot_count);
        (offset..offset.saturating_add(self.slot_count).min(self.size)).map(move |own| AgentId(first + own))
    }

    fn machine_of_agent(&self, model_slot: StationId) -> Option<u32> {
        matches!(self.of, PoolOf::Role(_)).then(|| (model_slot.0 - self.station.0) / 2 / self.slot_count)
    }

    fn waiting_steps(&self, now: SimTime) -> Queued {
        let age = self.waiting.first().map_or(SimDuration::ZERO, |(since, _)| now - *since);
        Queued { count: self.waiting.len() as u32, age }
    }

    /// The cores that its station has with the present machines. A replica has a queue of its own, so one is enough for all calls.
    fn cores(&self) -> Option<u32> {
        let capacity = self.capacity.as_ref()?;
        match self.of {
            PoolOf::Role(_) => None,
            PoolOf::Replicas(_) => Some(if capacity.ready_count() > 0 { self.size } else { 0 }),
            _ => {
                let open_count = capacity.ready_count().saturating_mul(self.slot_count);
                Some(open_count.saturating_add(capacity.draining_job_count()).min(self.size))
            }
        }
    }
}

impl<P: Ports> Engine<P> {
    /// Whether the machine of `agent` is off, starting or draining.
    #[inline]
    pub(in crate::swarm) fn is_off(&self, agent: AgentId) -> bool {
        self.pools.get().is_some_and(|pools| pools.is_off(agent))
    }

    /// Records that the step of `task` waits for an agent from now on.
    #[inline]
    pub(in crate::swarm) fn note_queued(&mut self, task: TaskId) {
        let Some(pools) = self.pools.get_mut() else { return };
        let role = self
            .tasks
            .get(task)
            .step()
            .map_or(0, |step| self.workflows.graph().steps[usize::from(step)].role);
        let (index, now) = (pools.of_roles[usize::from(role)], self.calendar.now());
        if index != NO_POOL {
            pools.end_wait(task);
            pools.waits.resize(pools.waits.len().max(task.index() + 1), None);
            pools.waits[task.index()] = Some((index, now));
            pools.pool(index).waiting.insert((now, task));
        }
    }

    /// Records that `task` ends, possibly before an agent has started it.
    #[inline]
    pub(in crate::swarm) fn note_unqueued(&mut self, task: TaskId) {
        self.pools.get_mut().and_then(|pools| pools.end_wait(task));
    }

    /// Gives a job whose service begins a slot of the pool at `station`, if there is one. A router chooses the replica later.
    #[inline(never)]
    pub(super) fn take_slot(&mut self, station: StationId, job: JobId) {
        let (now, entry, pools) = (self.now(), *self.stations.jobs.get(job), self.pools.present());
        let Some((index, pool)) = pools.of_station(station) else { return };
        let (task, of) = (entry.message.task, pool.of);
        let machine = match of {
            PoolOf::Replicas(_) => None,
            _ => pool.machine_of_agent(station).or_else(|| pool.capacity.as_ref()?.emptiest()),
        };
        let queued_at = if matches!(of, PoolOf::Role(_)) { pools.end_wait(task) } else { None };
        let kind = if task.is_task() { self.tasks.get(task).work.kind } else { 0 };
        self.stations.jobs.place(job, Placement { machine: None, kind });
        self.recorder.on_slot_taken(now, index.into(), kind);
        if !matches!(of, PoolOf::Replicas(_)) {
            self.recorder.on_slot_awaited(
                now,
                index.into(),
                now - queued_at.unwrap_or(entry.visit.arrived_at),
            );
        }
        if let Some(machine) = machine {
            self.place_on_machine(station, job, machine);
        }
    }

    /// Records that a unit of the resource at `station` is kept for `time_s` longer.
    pub(in crate::swarm) fn note_kept(&mut self, station: StationId, time_s: f64) {
        if let Some((index, _)) = self.pools.get().and_then(|pools| pools.of_station(station)) {
            self.recorder.on_unit_kept(self.calendar.now(), index.into(), time_s);
        }
    }

    /// Records the wait of a call that leaves its replica: that for any replica, and its `own` there.
    #[inline]
    pub(in crate::swarm) fn note_replica_wait(&mut self, job: JobId, own: SimDuration) {
        let Some(pools) = self.pools.get() else { return };
        let entry = self.stations.jobs.get(job);
        if let Some((index, _)) = pools.of_station(entry.station()) {
            self.recorder.on_slot_awaited(entry.visit.began_at + own, index.into(), entry.visit.wait() + own);
        }
    }

    /// Puts a job that has a slot on a machine, if the pool at `station` has varying ones.
    pub(in crate::swarm) fn place_on_machine(&mut self, station: StationId, job: JobId, machine: u32) {
        let Some((index, _)) = self.pools.get().and_then(|pools| pools.of_station(station)) else { return };
        let Some(capacity) = &mut self.pools.present().pool(index).capacity else { return };
        capacity.add_job(machine);
        self.recorder.on_machines_changed(self.calendar.now(), index.into(), capacity.paid_count());
        let placement = Placement { machine: Some(machine), ..self.stations.jobs.placement(job) };
        self.stations.jobs.place(job, placement);
    }

    /// Frees the slot of a job whose service ends. A machine that has drained stops.
    #[inline(never)]
    pub(in crate::swarm) fn free_slot(&mut self, station: StationId, job: JobId) {
        let Some((index, _)) = self.pools.present().of_station(station) else { return };
        let (now, Placement { machine, kind }) = (self.now(), self.stations.jobs.placement(job));
        self.recorder.on_slot_freed(now, index.into(), kind);
        let pool = self.pools.present().pool(index);
        let Some((capacity, machine)) = pool.capacity.as_mut().zip(machine) else { return };
        capacity.remove_job(machine);
        self.recorder.on_machines_changed(now, index.into(), capacity.paid_count());
        pool.cores().inspect(|cores| self.stations.lower_cores(station, *cores));
    }

    /// Schedules the first check of the pool at `index`. All autoscalers share one random offset, so none depends on another.
    pub(in crate::swarm) fn start_pool(&mut self, index: u16) {
        let pool = self.pools.present().pool(index);
        let at = match pool.capacity.as_ref().map(Capacity::rule) {
            None => return,
            Some(CapacityRule::Timetable(counts)) => counts.next_change(SimTime::ZERO),
            Some(CapacityRule::Scaling(scaling)) => {
                let address = Address {
                    seed: self.settings.seed,
                    purpose: Purpose::Heartbeat,
                    entity: u64::MAX,
                    index: 0,
                };
                SimTime::ZERO + scaling.every.scaled(uniform(address.block().draw(0)))
            }
        };
        self.calendar.schedule(at, Event::PoolChecked { pool: index });
    }

    /// Applies the rule of the pool at `index`, and schedules what follows.
    pub(in crate::swarm) fn check_pool(&mut self, index: u16) {
        let (now, pool) = (self.now(), self.pools.present().pool(index));
        let queued = match pool.of {
            PoolOf::Role(_) => pool.waiting_steps(now),
            _ => self.stations.queued(now, pool.station),
        };
        let (next_at, ready_at) =
            pool.capacity.as_mut().expect("only a pool that varies is checked").check(now, queued);
        if let Some(at) = ready_at {
            self.calendar.schedule(at, Event::MachinesStarted { pool: index });
        }
        self.calendar.schedule(next_at, Event::PoolChecked { pool: index });
    }

    /// Gives the station of the pool at `index` the cores of its machines. During a fault, it gains none. Returns how many the
    /// caller must [free](Engine::free_core) for waiting jobs.
    pub(in crate::swarm) fn set_cores_of_pool(&mut self, index: u16) -> u32 {
        let pool = self.pools.present().pool(index);
        let Some(capacity) = &pool.capacity else { return 0 };
        self.recorder.on_machines_changed(self.calendar.now(), index.into(), capacity.paid_count());
        let (station, Some(cores)) = (pool.station, pool.cores()) else { return 0 };
        if self.outages.get().is_some_and(|all| all.is_stopped(station) || all.stalls.contains_key(&station))
        {
            self.stations.lower_cores(station, cores);
            return 0;
        }
        self.stations.set_cores(station, cores)
    }

    /// Gives each station its largest size, to which its totals refer.
    pub(in crate::swarm) fn close_pools(&mut self) {
        for pool in
            self.pools.get().into_iter().flat_map(|pools| &pools.all).filter(|pool| pool.cores().is_some())
        {
            self.stations.set_cores(pool.station, pool.size);
        }
    }
}
