//! Computes what the requests of a run have demanded of each resource.

mod extra_work;
mod kinds;
mod overheads;

use ceiling_core::metrics::{
    DemandReport, Figures, ResourceId, ResourceLoad, ResourceUse, ServerLimit, Size, SizeUnit, StatedLoad,
};
use ceiling_core::stations::StationAccount;
use ceiling_model::swarm::BusyStation;
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::Scenario;

use super::measurements::Measurements;
use super::resources::station_load;

/// The load that a scenario states for an agent count.
pub fn stated_load(scenario: &Scenario, agent_count: u32) -> StatedLoad {
    let workload = &scenario.workload;
    match (&workload.arrivals, workload.backlog.filter(|_| scenario.is_one_job())) {
        (_, Some(backlog)) => StatedLoad::Jobs { count: backlog.job_count.into() },
        (arrivals @ ArrivalPlan::Closed { think, .. }, _) => {
            StatedLoad::Clients { count: arrivals.client_count(agent_count) as f64, think_s: think.mean() }
        }
        (arrivals, _) => StatedLoad::Rate {
            peak_hz: arrivals.rate_hz(agent_count).unwrap_or(0.0) * scenario.peak_load().unwrap_or(1.0),
        },
    }
}

impl Measurements<'_, '_> {
    pub(super) fn demands(&self, metrics: &Figures) -> DemandReport {
        let recorder = &self.remains.recorder;
        let length_s = self.window.length().as_s();
        let ended_count = self.per_request(1.0).map(|share| 1.0 / share);
        let arrived_count = recorder.released_in_window as f64;
        let request_count = ended_count.unwrap_or(arrived_count.max(1.0));
        let with_extra = |used: ResourceUse| {
            let present_ratio = self.present_ratio(&used.id);
            ResourceUse {
                extra: self.extra_work(&used),
                demands_by_kind: self.demands_by_kind(&used.id),
                unit_times: self.unit_times(&used.id),
                size: Size { count: used.size.count * present_ratio, ..used.size },
                offered_ratio: used.offered_ratio / present_ratio,
                served_ratio: used.served_ratio / present_ratio,
                ..used
            }
        };
        let resources = metrics.loads().iter().filter_map(|load| self.resource_use(load));
        DemandReport {
            load: stated_load(self.request.scenario, self.request.agent_count),
            ended_hz: ended_count.map_or(0.0, |count| count / length_s),
            arrived_count,
            agent_s: self.remains.stations.model_slots_busy_ns as f64 / 1e9 / request_count,
            resources: resources.filter(|used| used.offered_ratio.is_normal()).map(with_extra).collect(),
            kind_rates: self.kind_rates(),
            delays: self.delays(metrics, request_count),
            losses: self.causes_of_losses(metrics),
            bursts: recorder.bursts.iter().flat_map(|all| all.bursts(arrived_count / length_s)).collect(),
        }
    }

    /// Returns `None` for a resource whose capacity cannot be divided by a demand.
    fn resource_use(&self, load: &ResourceLoad) -> Option<ResourceUse> {
        let scenario = self.request.scenario;
        let stations = &self.remains.stations;
        let id = &load.id;
        let of_station = |account: &StationAccount, unit| {
            occupied(id, account.cores.into(), unit, account.utilisation(self.window))
        };
        Some(match id {
            ResourceId::Agents(_) => self.use_of_role(load)?,
            ResourceId::Consumers(_) => {
                occupied(id, self.remains.partition_count?.into(), SizeUnit::Agents, load.utilization)
            }
            ResourceId::Gate(name) => {
                let index = scenario.workload.gates.iter().position(|gate| gate.name == *name)?;
                of_station(&stations.gates[index], SizeUnit::People)
            }
            ResourceId::Pool { .. } | ResourceId::Workers => {
                let index = (0..stations.resources.len()).find(|index| scenario.pool_id(*index) == *id)?;
                let unit = if load.is_of_agents() { SizeUnit::Agents } else { SizeUnit::Units };
                of_station(&stations.resources[index], unit)
            }
            ResourceId::Record(name) => {
                let record = scenario.workload.records.iter().find(|record| record.name == *name)?;
                occupied(id, record.count.into(), SizeUnit::Units, load.utilization)
            }
            // Only the fullest lock is measured.
            ResourceId::SerialPart if stations.coordinators.len() > 1 => return None,
            ResourceId::SerialPart => occupied(id, 1.0, SizeUnit::Cores, load.utilization),
            ResourceId::Admission | ResourceId::AdmissionOf(_) => {
                let (_, limit) = self.admission_limits().find(|(own, _)| own == id)?;
                occupied(id, limit.slot_count.into(), SizeUnit::Slots, limit.utilization)
            }
            ResourceId::Server(_, ServerLimit::Calls) => self.use_of_server(id)?,
            ResourceId::Quota(..) | ResourceId::SharedQuota(_) => self.use_of_quota(id)?,
            ResourceId::Server(..) => return None,
            ResourceId::Coordinator(_)
            | ResourceId::Store(_)
            | ResourceId::Database
            | ResourceId::Inbox
            | ResourceId::Host => self.use_of_cores(id)?,
        })
    }

    fn use_of_role(&self, load: &ResourceLoad) -> Option<ResourceUse> {
        let scenario = self.request.scenario;
        let (busy_ns, count) = self.role_totals(scenario.role_index(&load.id)?);
        let mean_ratio = busy_ns / f64::from(count) / self.length_ns();
        let are_unequal = !scenario.classes.is_empty() || self.remains.partition_count.is_some();
        let imbalance =
            if are_unequal && scenario.faults.is_empty() { load.utilization / mean_ratio } else { 1.0 };
        Some(ResourceUse { imbalance, ..occupied(&load.id, count.into(), SizeUnit::Agents, mean_ratio) })
    }

    fn use_of_cores(&self, id: &ResourceId) -> Option<ResourceUse> {
        let is_own = |station: &&BusyStation| station_load(station).is_some_and(|load| load.id == *id);
        let BusyStation { utilization, all, .. } = self.remains.busiest.iter().find(is_own)?;
        let mean_ratio = all.busy_ns as f64 / all.core_count as f64 / self.length_ns();
        let speed = match self.request.topology.database() {
            Some(database) if *id == ResourceId::Database => database.speed(),
            _ => 1.0,
        };
        let used = occupied(id, speed * all.core_count as f64, SizeUnit::Cores, mean_ratio);
        Some(ResourceUse { imbalance: utilization / mean_ratio, ..used })
    }

    /// With a `slowdown`, the use is the time that the calls would take in full batches.
    fn use_of_server(&self, id: &ResourceId) -> Option<ResourceUse> {
        let calls = self.remains.calls.as_ref()?;
        let index = calls.config.servers.iter().position(|server| Some(&server.id) == id.server())?;
        let config = Some(&calls.config.servers[index]).filter(|config| config.hosting.is_none())?;
        let totals = &calls.servers[index];
        let account = &self.remains.stations.model_servers[index];
        let served_ratio = totals.batch_utilization.unwrap_or_else(|| account.utilisation(self.window));
        let diverted_ratio =
            totals.diverted_ns as f64 / config.concurrency_at_full_speed()? / self.length_ns();
        let used = occupied(id, config.concurrency?.into(), SizeUnit::Slots, served_ratio);
        Some(ResourceUse { offered_ratio: served_ratio + diverted_ratio, ..used })
    }

    fn use_of_quota(&self, id: &ResourceId) -> Option<ResourceUse> {
        let calls = self.remains.calls.as_ref()?;
        let (quota, used) =
            calls.config.quotas.iter().zip(&calls.quotas).find(|(quota, _)| quota.id == *id)?;
        let allowed = quota.allowed_in(self.window.length().as_s());
        Some(ResourceUse {
            id: id.clone(),
            size: quota.size()?,
            offered_ratio: (used.admitted + used.diverted) as f64 / allowed,
            served_ratio: used.admitted as f64 / allowed,
            imbalance: 1.0,
            extra: Vec::new(),
            usual_demand: None,
            demands_by_kind: Vec::new(),
            unit_times: None,
        })
    }

    fn length_ns(&self) -> f64 {
        self.window.length().as_ns() as f64
    }
}

/// The use of a resource whose `count` units work occupies for a time.
fn occupied(id: &ResourceId, count: f64, unit: SizeUnit, utilization: f64) -> ResourceUse {
    ResourceUse {
        id: id.clone(),
        size: Size { count, unit, period_s: None },
        offered_ratio: utilization,
        served_ratio: utilization,
        imbalance: 1.0,
        extra: Vec::new(),
        usual_demand: None,
        demands_by_kind: Vec::new(),
        unit_times: None,
    }
}
