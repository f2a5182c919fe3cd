//! Computes the utilization of every resource that work can queue for.
//!
//! Utilization is that of the offered load, so it can exceed 100 %. A `[[model]]` also counts calls that it rejected,
//! or that timed out in its queue, and that were then abandoned or went to a fallback, except during an outage.
//! Admission control counts rejected requests too, but a lone `[provider]` counts only admitted calls.
//!
//! A pool with a timetable has the capacity that is present. Any other has its maximum.
//!
//! Large calls and reservations of `max_tokens` can exhaust a quota early, so its utilization is at least the fraction
//! of time for which it rejects calls. Calls can still fail far below 80 %.
//!
//! Any resource can be the bottleneck, except a role that grows with closed-loop clients. Agents and admission control
//! yield to a saturated resource for which they wait. With a `slowdown`, a model's utilization is its throughput ÷ its
//! throughput with full batches. A record with `on_conflict = "retry"` is busy from the read to the write of each
//! successful update.

use ceiling_core::metrics::{
    Figures, MetricKey, ResourceId, ResourceKind, ResourceLoad, Server, ServerLimit,
};
use ceiling_core::stations::{Renewal, Timetable};
use ceiling_model::swarm::{
    BusyStation, CallTotals, Counted, FaultTarget, LimitTotals, ModelConfig, StationOwner,
};

use super::counters::GateVisits;
use super::measurements::Measurements;

impl Measurements<'_, '_> {
    /// Returns the load of each resource: the most utilized station of each type, the roles, the gates, the locks and
    /// pools, the models' limits, and admission control.
    fn resources(&self) -> Vec<ResourceLoad> {
        let stations = |kind: ResourceKind| {
            self.remains.busiest.iter().filter_map(station_load).filter(move |load| load.kind == kind)
        };
        let stores = stations(ResourceKind::Store)
            .map(|load| if load.is_database() { self.database(load) } else { load });
        let planes = stations(ResourceKind::Coordinator).chain(stores);
        let others =
            stations(ResourceKind::Inbox).chain(self.agents()).chain(self.gates()).chain(self.held());
        let others = others.chain(self.serial_part()).chain(self.contested_records());
        let all = planes
            .map(|load| self.while_up(load))
            .chain(self.model_servers(false))
            .chain(others.map(|load| self.while_up(load)));
        all.chain(self.model_servers(true))
            .chain(self.replica_loads())
            .chain(self.quotas())
            .chain(self.admission())
            .map(|load| ResourceLoad { utilization: load.utilization / self.present_ratio(&load.id), ..load })
            .collect()
    }

    /// The timetable that the size of the resource with this `id` follows.
    pub(super) fn timetable(&self, id: &ResourceId) -> Option<&Timetable> {
        self.pools.iter().find(|pool| pool.provides(id))?.config.timetable()
    }

    /// The mean size of that resource in the window, as a fraction of its largest.
    pub(super) fn present_ratio(&self, id: &ResourceId) -> f64 {
        let of_timetable = |counts: &Timetable| {
            counts.mean(self.window.opens_at(), self.window.closes_at()) / f64::from(counts.highest())
        };
        self.timetable(id).map(of_timetable).filter(|ratio| *ratio > 0.0).unwrap_or(1.0)
    }

    /// The load of the database, given its `fullest` instance. Divided databases get equal shares, so
    /// without faults, their mean is the load of each. That of the fullest would be too high by chance.
    fn database(&self, fullest: ResourceLoad) -> ResourceLoad {
        let (scenario, instances) = (self.request.scenario, &self.remains.stations.databases);
        let is_divided = self.request.topology.database().is_some_and(|one| one.count > Some(1));
        let (instance, utilization) = if is_divided && scenario.faults.is_empty() {
            let sum: f64 = instances.iter().map(|account| account.utilisation(self.window)).sum();
            (None, sum / instances.len() as f64)
        } else {
            (fullest.instance, fullest.utilization)
        };
        ResourceLoad { instance, utilization, ..fullest }
    }

    /// Rescales a utilization to the time during which the resource is up, because downtime is not spare capacity.
    fn while_up(&self, load: ResourceLoad) -> ResourceLoad {
        let scenario = self.request.scenario;
        let up_ratio = scenario.steady().up_ratio(|target| match (target, &load.id) {
            (FaultTarget::Agents(fraction), _) if load.kind == ResourceKind::Agents => *fraction,
            (FaultTarget::Agent(_), _) if load.kind == ResourceKind::Agents => {
                1.0 / f64::from(self.request.agent_count)
            }
            // The other shards stay up, and their utilization includes the work that they take over.
            (FaultTarget::Coordinator(_), ResourceId::Coordinator(_))
                if self.request.topology.replaces_shards() =>
            {
                0.0
            }
            (FaultTarget::Coordinator(name), ResourceId::Coordinator(own)) if target.is_coordinator() => {
                name.as_ref().is_none_or(|name| name.starts_with(own)).into()
            }
            (FaultTarget::Gate(index), ResourceId::Gate(name)) => {
                (*name == scenario.workload.gates[*index as usize].name).into()
            }
            (_, ResourceId::Database) => target.is_database().into(),
            (_, ResourceId::Pool { name, replica: None }) => (target.resource() == Some(name)).into(),
            (FaultTarget::Store, ResourceId::Store(_)) => 1.0,
            _ => 0.0,
        });
        rescaled(load, up_ratio)
    }

    /// Like [`Measurements::while_up`], for a limit of the model `servers`.
    pub(super) fn while_served(&self, load: ResourceLoad, servers: &[&Server]) -> ResourceLoad {
        let are_covered = |target: &FaultTarget| {
            servers.iter().all(|server| target.covers_server(&server.to_string())).into()
        };
        rescaled(load, self.request.scenario.steady().up_ratio(are_covered))
    }

    fn gates(&self) -> impl Iterator<Item = ResourceLoad> {
        let accounts = self.remains.stations.gates.iter().zip(&self.request.scenario.workload.gates);
        accounts.map(|(account, gate)| {
            let id = ResourceId::Gate(gate.name.clone());
            ResourceLoad::new(ResourceKind::Gate, id, account.utilisation(self.window))
        })
    }

    /// Returns the load of the locks and pools (`[[resource]]`) that steps acquire.
    pub(super) fn held(&self) -> impl Iterator<Item = ResourceLoad> {
        let configs = &self.request.scenario.workload.held.resources;
        let accounts = self.remains.stations.resources.iter().enumerate();
        let workers = self.request.scenario.recording.as_ref().and_then(|recording| recording.worker_pool);
        // Workers whose number is only assumed are no limit.
        let is_limit = move |index: usize| {
            workers != Some(index) || !self.request.scenario.assumes_agents(configs[index].units)
        };
        accounts.filter(move |(index, _)| is_limit(*index)).map(move |(index, account)| ResourceLoad {
            kind: if workers == Some(index) { ResourceKind::Agents } else { ResourceKind::Held },
            id: self.request.scenario.pool_id(index),
            instance: None,
            utilization: account.utilisation(self.window),
            wait_s: self.remains.recorder.units.get(index).and_then(GateVisits::wait_s_mean),
        })
    }

    /// Returns the load of a hub's serial section, which can saturate even while cores are idle.
    fn serial_part(&self) -> Option<ResourceLoad> {
        let utilization = (self.remains.serial_ns? as f64 / self.window.length().as_ns() as f64).min(1.0);
        Some(ResourceLoad::new(ResourceKind::Held, ResourceId::SerialPart, utilization))
    }

    /// Returns the load of the shared records that are ordered or have conflict detection. Each acts like a lock, because
    /// only one update at a time can succeed.
    fn contested_records(&self) -> impl Iterator<Item = ResourceLoad> {
        let kinds = self.request.scenario.workload.records.iter().zip(&self.remains.updating_ns);
        kinds.filter_map(|(config, updating_ns)| {
            let record_ns = (*updating_ns)? as f64 / f64::from(config.count);
            let utilization = record_ns / self.window.length().as_ns() as f64;
            Some(ResourceLoad::new(ResourceKind::Held, ResourceId::Record(config.name.clone()), utilization))
        })
    }

    /// Returns the utilization of the model servers that have a limit and do or do not batch. It includes the
    /// calls that were abandoned or went to a fallback, so it is the load offered to the model.
    fn model_servers(&self, is_batching: bool) -> Vec<ResourceLoad> {
        let Some(calls) = &self.remains.calls else { return Vec::new() };
        let window_ns = self.window.length().as_ns() as f64;
        let servers =
            calls.config.servers.iter().zip(&calls.servers).zip(&self.remains.stations.model_servers);
        let servers = servers.filter(|((_, totals), _)| totals.batch_utilization.is_some() == is_batching);
        let loads = servers.filter_map(|((config, totals), account)| {
            let carried_ratio = totals.batch_utilization.unwrap_or_else(|| account.utilisation(self.window));
            let utilization =
                carried_ratio + totals.diverted_ns as f64 / config.concurrency_at_full_speed()? / window_ns;
            let id = ResourceId::Server(config.id.clone(), ServerLimit::Calls);
            let load = ResourceLoad::new(ResourceKind::ProviderCalls, id, utilization);
            Some(self.while_served(load, &[&config.id]))
        });
        loads.collect()
    }

    /// Returns the utilization of the quotas by the load offered to them. The amount that is available at the start
    /// counts as capacity only if an initial backlog is the only work, or if the quota is never restored.
    fn quotas(&self) -> Vec<ResourceLoad> {
        let Some(CallTotals { config, quotas, .. }) = &self.remains.calls else { return Vec::new() };
        let workload = &self.request.scenario.workload;
        let is_backlog_only =
            workload.backlog.is_some() && workload.arrivals.rate_hz(1).is_none_or(|hz| hz == 0.0);
        let length_s = self.window.length().as_s();
        let loads = (0..).zip(config.quotas.iter().zip(quotas)).map(|(index, (quota, used))| {
            let (offered, allowed, capacity) =
                ((used.admitted + used.diverted) as f64, quota.allowed_in(length_s), quota.capacity as f64);
            let utilization = match quota.renewal {
                Renewal::Never => offered / capacity,
                Renewal::FixedWindow(period) if is_backlog_only => {
                    offered / capacity / (length_s / period.as_s()).ceil()
                }
                _ if is_backlog_only => offered / allowed / (1.0 + capacity / allowed),
                _ => offered / allowed,
            };
            // Reservations and large calls can exhaust a quota long before all of it is used.
            let exhausted_ratio = used.exhausted_ns as f64 / self.window.length().as_ns() as f64;
            let utilization = match config.counts_offered_load() {
                true => {
                    utilization.max(exhausted_ratio * (offered / (used.admitted as f64).max(1.0)).max(1.0))
                }
                false => utilization,
            };
            let kind = if quota.counts == Counted::Requests {
                ResourceKind::ProviderRequests
            } else {
                ResourceKind::ProviderTokens
            };
            let users = config.list.iter().filter(|model| model.quotas.contains(&index));
            let servers: Vec<&Server> =
                users.map(|model| &config.servers[usize::from(model.server)].id).collect();
            let load = ResourceLoad::new(kind, quota.id.clone(), utilization);
            let is_of_tool = self.request.scenario.bodies.as_ref().is_some_and(|all| all.use_quota(index));
            if is_of_tool { load } else { self.while_served(load, &servers) }
        });
        loads.collect()
    }

    /// Returns the utilization of each limit of admission control by the load offered to it, so that rejected requests count.
    fn admission(&self) -> impl Iterator<Item = ResourceLoad> {
        self.admission_limits().map(|(id, limit)| {
            let admitted_ratio = 1.0 - limit.rejected_count as f64 / (limit.arrived_count as f64).max(1.0);
            let utilization =
                if admitted_ratio > 0.0 { limit.utilization / admitted_ratio } else { limit.utilization };
            ResourceLoad::new(ResourceKind::Agents, id, utilization)
        })
    }

    /// The limits of admission control, with their use.
    pub(super) fn admission_limits(&self) -> impl Iterator<Item = (ResourceId, LimitTotals)> {
        let limits = self.remains.admission.iter().flat_map(|totals| &totals.limits);
        limits.map(|limit| (self.request.scenario.admission_id(limit.kind), *limit))
    }

    /// Sets the utilization of each resource, the longest mean waits at gates and resources, and the offered load.
    pub(super) fn utilizations(&self, metrics: &mut Figures) {
        metrics.set_loads(self.resources());
        let recorder = &self.remains.recorder;
        metrics.set(MetricKey::GateWaitMean, GateVisits::longest_mean_s(&recorder.gates));
        metrics.set(MetricKey::ResourceWait, GateVisits::longest_mean_s(&recorder.units));
        let is_open = !self.request.scenario.workload.is_closed();
        let (released, ended) = (self.growth().started, recorder.ended_in_window());
        let busiest = metrics.value(MetricKey::BusiestResource).filter(|_| is_open);
        let busiest = busiest.map(|busy| self.with_overflow(metrics.loads(), busy));
        metrics.set(MetricKey::OfferedLoad, busiest.map(|busy| busy * released / ended as f64));
    }

    /// The `busiest` utilization, or a lower one if that is of a quota which passes its overflow on. Such a quota is
    /// overloaded only if the other models are too.
    fn with_overflow(&self, loads: &[ResourceLoad], busiest: f64) -> f64 {
        let Some(CallTotals { config, .. }) = &self.remains.calls else { return busiest };
        let of_quota = |index: &u16| {
            let id = &config.quotas[usize::from(*index)].id;
            loads.iter().find(|load| load.id == *id).map_or(0.0, |load| load.utilization)
        };
        let lasting = |load: &ResourceLoad| {
            let index = config.quotas.iter().position(|quota| quota.id == load.id);
            let routes = index
                .map(|index| self.request.scenario.service_limits().alternatives_to(config, index as u16));
            let of_model = |model: &&ModelConfig| model.quotas.iter().map(of_quota).fold(0.0, f64::max);
            let of_route = |others: &Vec<_>| others.iter().map(of_model).fold(load.utilization, f64::min);
            routes.iter().flatten().map(of_route).reduce(f64::max).unwrap_or(load.utilization)
        };
        let limits = || loads.iter().filter(|load| load.is_limit());
        let passes_on = limits().any(|load| lasting(load) < load.utilization && load.utilization >= busiest);
        if passes_on { limits().map(lasting).fold(0.0, f64::max) } else { busiest }
    }
}

fn rescaled(load: ResourceLoad, up_ratio: f64) -> ResourceLoad {
    ResourceLoad { utilization: (load.utilization / up_ratio).min(1.0).max(load.utilization), ..load }
}

/// Returns `None` for a model server, whose load also counts the calls that it did not serve.
pub(super) fn station_load(station: &BusyStation) -> Option<ResourceLoad> {
    let (kind, id) = match station.owner {
        StationOwner::Coordination(name) => {
            (ResourceKind::Coordinator, ResourceId::Coordinator(name.to_owned()))
        }
        StationOwner::Learning(name) => (ResourceKind::Store, ResourceId::Store(name.to_owned())),
        StationOwner::Database => (ResourceKind::Store, ResourceId::Database),
        StationOwner::Agent => (ResourceKind::Inbox, ResourceId::Inbox),
        StationOwner::Host => (ResourceKind::Inbox, ResourceId::Host),
        StationOwner::Provider => return None,
    };
    Some(ResourceLoad {
        kind,
        id,
        instance: station.instance,
        utilization: station.utilization,
        wait_s: None,
    })
}
