//! The current effects of faults on stations. The `faults` subsystem sets them, and the others read them.

use std::collections::{BTreeMap, BTreeSet};

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::stations::JobId;

use crate::swarm::{AgentId, FaultConfig, Kind, Message, Party, StationId};

/// The stations that are stopped, slowed or unreachable now.
pub(in crate::swarm) struct Outages {
    /// The stopped stations, and whether each keeps its work.
    stopped: BTreeMap<StationId, bool>,
    /// The model servers, locks and pools that are stalled.
    pub(in crate::swarm) stalls: BTreeMap<StationId, Stall>,
    /// The speeds that differ from 1.
    speeds: BTreeMap<StationId, f64>,
    /// The agents on the far side of a network partition.
    partitioned: BTreeSet<AgentId>,
    /// By station of an agent or gate: the job that it started last. Empty if nothing interrupts agents.
    last_started: Vec<JobId>,
}

/// The stall of a station whose jobs can leave meanwhile.
#[derive(Debug, Default)]
pub(in crate::swarm) struct Stall {
    /// The number of faults that stall the station.
    pub(in crate::swarm) fault_count: u32,
    /// The end of the last of them.
    pub(in crate::swarm) ends_at: SimTime,
    /// The cores that were idle at its start, or have become idle since.
    pub(in crate::swarm) blocked_count: u32,
}

impl Outages {
    /// Returns `None` if there are no faults, and no agent can be dropped.
    pub(in crate::swarm) fn new(
        configs: &[FaultConfig],
        member_count: u32,
        can_drop: bool,
    ) -> Option<Outages> {
        let hits_agents = |config: &FaultConfig| config.target.is_agents();
        let station_count =
            if can_drop || configs.iter().any(hits_agents) { 2 * member_count as usize } else { 0 };
        (can_drop || !configs.is_empty()).then(|| Outages {
            stopped: BTreeMap::new(),
            stalls: BTreeMap::new(),
            speeds: BTreeMap::new(),
            partitioned: BTreeSet::new(),
            last_started: vec![JobId::NONE; station_count],
        })
    }

    pub(in crate::swarm) fn stop(&mut self, station: StationId, keeps_work: bool) {
        self.stopped.insert(station, keeps_work);
    }

    pub(in crate::swarm) fn restart(&mut self, station: StationId) {
        self.stopped.remove(&station);
    }

    /// Keeps a core that has become idle out of service, if its station is stalled.
    #[inline(never)]
    pub(in crate::swarm) fn withhold_core(&mut self, station: StationId) -> bool {
        self.stalls.get_mut(&station).map(|stall| stall.blocked_count += 1).is_some()
    }

    pub(in crate::swarm) fn multiply_speed(&mut self, station: StationId, factor: f64) {
        let speed = self.speeds.entry(station).or_insert(1.0);
        *speed *= factor;
        if (*speed - 1.0).abs() < 1e-9 {
            self.speeds.remove(&station);
        }
    }

    pub(in crate::swarm) fn set_partitioned(&mut self, agent: AgentId, is_partitioned: bool) {
        match is_partitioned {
            true => self.partitioned.insert(agent),
            false => self.partitioned.remove(&agent),
        };
    }

    pub(in crate::swarm) fn is_partitioned(&self, agent: AgentId) -> bool {
        self.partitioned.contains(&agent)
    }

    /// Whether a station serves nothing now.
    #[inline]
    pub(in crate::swarm) fn is_stopped(&self, station: StationId) -> bool {
        self.stopped.contains_key(&station)
    }

    /// Whether a station is stopped and also accepts no jobs.
    #[inline]
    pub(in crate::swarm) fn is_down(&self, station: StationId) -> bool {
        self.stopped.get(&station) == Some(&false)
    }

    /// The speed of a station as a fraction of its normal speed, if a fault has changed it.
    #[inline]
    pub(in crate::swarm) fn speed(&self, station: StationId) -> Option<f64> {
        self.speeds.get(&station).copied()
    }

    /// The job that a station started last, or [`JobId::NONE`]. Returns `None` for a station that is not tracked.
    pub(in crate::swarm) fn last_started(&self, station: StationId) -> Option<JobId> {
        self.last_started.get(station.index()).copied()
    }

    /// Records that a station starts a job. Returns the duration of its demand at the station's current speed.
    #[inline]
    pub(in crate::swarm) fn start_service(
        &mut self,
        station: StationId,
        job: JobId,
        demand: SimDuration,
    ) -> SimDuration {
        if let Some(last) = self.last_started.get_mut(station.index()) {
            *last = job;
        }
        self.speed(station).map_or(demand, |speed| demand.scaled(1.0 / speed))
    }

    /// Whether a message cannot reach its receiver, because its sender is stopped or a partition lies between them.
    pub(in crate::swarm) fn blocks(&self, message: &Message, agent_count: u32) -> bool {
        let is_partitioned = |station: StationId| {
            station.index() < 2 * agent_count as usize && self.partitioned.contains(&AgentId(station.0 / 2))
        };
        // A client reaches both sides, but the source of invalidations is on the near side.
        let Party::Station(sender) = message.from else {
            return message.kind == Kind::INVALIDATE && is_partitioned(message.to);
        };
        self.is_stopped(sender)
            || (!self.partitioned.is_empty()
                && message.to != StationId::CLIENT
                && is_partitioned(sender) != is_partitioned(message.to))
    }
}
