//! Assigns the stations of a run to queues.
//!
//! A *queue* is whatever cannot hand its work to another. Stations with the same expected load are measured together,
//! because the maximum of their noisy loads would overstate it.

use std::collections::{BTreeMap, BTreeSet};

use crate::swarm::runtime::engine::Engine;
use crate::swarm::{AgentId, Ports, StationId, Team};

/// What a queue belongs to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[expect(missing_docs, reason = "the comment of each variant describes its fields")]
pub enum Metered {
    /// Agents of the role with this index. `fault` is the first fault of theirs, if work is bound to them.
    Agents { role: usize, fault: Option<u16> },
    /// Inboxes of agents.
    Inboxes,
    /// The cores of the hosts.
    Hosts,
    /// Coordinators or stores with this name.
    Stations(&'static str),
    /// The people at the gate with this index.
    Gate(usize),
    /// The lock or pool with this index.
    Resource(usize),
    /// The slots of the model server with this index.
    Server(usize),
    /// The throughput of the batching server with this index.
    Batch(usize),
    /// The compute (0), the slots (1) or the KV cache (2) of the self-hosted `server`.
    Replicas { server: usize, amount: usize },
    /// The quota with this index.
    Quota(usize),
    /// The overall limit of admission control, or that of the kind of work with this index.
    Admission(Option<u8>),
    /// The serial parts of the hubs.
    Serial,
    /// The shared records of the kind with this index.
    Record(usize),
}

/// How the agents of a run get their work.
#[derive(Clone, Copy)]
pub(in crate::swarm) struct Division<'a> {
    pub(in crate::swarm) teams: &'a [Team],
    pub(in crate::swarm) pool_of: &'a dyn Fn(AgentId) -> usize,
    /// Whether work waits for a particular agent.
    pub(in crate::swarm) binds_early: bool,
}

/// Distinguishes the queues of one [`Metered`] that may differ in load.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Class {
    /// The faults that affect only these stations.
    faults: Vec<u16>,
    /// The bits of the agents' speed.
    speed: u64,
    /// The bits of the fraction of their pool that has their role, and of the fraction of those that has a fault.
    pool: [u64; 2],
}

/// Calls `add` with each station that work can wait for, its queue, and its number of units.
pub(super) fn visit_stations<P: Ports>(
    engine: &Engine<P>,
    division: Division<'_>,
    faults_of: &BTreeMap<StationId, Vec<u16>>,
    mut add: impl FnMut(StationId, (Metered, Class), u32),
) {
    let (stations, agent_count) = (&engine.stations, engine.agents.count());
    let by_faults =
        |station| Class { faults: faults_of.get(&station).cloned().unwrap_or_default(), ..Class::default() };
    let agents = || {
        let teams = division.teams.iter().enumerate();
        teams.flat_map(|(role, team)| {
            (team.first..team.first + team.count)
                .filter(|id| *id < agent_count)
                .map(move |id| (role, AgentId(id)))
        })
    };
    // By pool and role: all agents, and those with a fault. The role `None` stands for all roles.
    let mut counts: BTreeMap<(usize, Option<usize>), [f64; 2]> = BTreeMap::new();
    for (role, agent) in agents() {
        for role in [Some(role), None] {
            let [all, faulty] = counts.entry(((division.pool_of)(agent), role)).or_default();
            *all += 1.0;
            *faulty += f64::from(faults_of.contains_key(&agent.mind()));
        }
    }
    let is_divided = counts.keys().map(|(pool, _)| *pool).collect::<BTreeSet<_>>().len() > 1;
    for (role, agent) in agents() {
        let pool = (division.pool_of)(agent);
        let ([own, faulty], [all, _]) = (counts[&(pool, Some(role))], counts[&(pool, None)]);
        let faulty_ratio = if division.binds_early { 0.0 } else { faulty / own };
        let pool = if is_divided { [own / all, faulty_ratio].map(f64::to_bits) } else { [0; 2] };
        let class = match division.binds_early {
            true => {
                Class { speed: engine.agents.speed(Some(agent)).to_bits(), pool, ..by_faults(agent.mind()) }
            }
            false => Class { pool, ..Class::default() },
        };
        add(agent.mind(), (Metered::Agents { role, fault: class.faults.first().copied() }, class), 1);
        add(agent.inbox(), (Metered::Inboxes, by_faults(agent.inbox())), 1);
    }
    for (index, station) in
        (agent_count..stations.member_count()).map(|gate| AgentId(gate).mind()).enumerate()
    {
        add(station, (Metered::Gate(index), Class::default()), stations.staff(station));
    }
    for (index, station) in (stations.coordinator(0).0..stations.model_server(0).0).map(StationId).enumerate()
    {
        add(
            station,
            (Metered::Stations(stations.base_name(index)), by_faults(station)),
            stations.cores(station),
        );
    }
    for (index, station) in stations.model_servers().enumerate() {
        add(station, (Metered::Server(index), Class::default()), stations.cores(station));
    }
    for index in 0..stations.resource_count() {
        let station = stations.resource(index);
        add(station, (Metered::Resource(index), Class::default()), stations.cores(station));
    }
}
