//! Computes the utilization of every resource that work can queue for.

use ceiling_core::metrics::{Figures, MetricKey, ResourceKind, ResourceLoad};
use ceiling_model::internal::StationOwner;
use ceiling_model::swarm::{Assignment, FaultTarget, Gate, Headcount, RateLimit, Role, Source};

use super::counters::GateVisits;
use super::measurements::Measurements;

const CALLS: &str = "provider (calls)";

impl Measurements<'_, '_> {
    /// Returns the load of each resource: the most utilized station of each name, the roles, the gates, the locks and
    /// pools, and the provider's limits.
    fn resources(&self) -> Vec<ResourceLoad> {
        let kind = |owner| match owner {
            StationOwner::Coordination => ResourceKind::Coordinator,
            StationOwner::Learning => ResourceKind::Store,
            StationOwner::Provider => ResourceKind::ProviderCalls,
            StationOwner::Agent => ResourceKind::Inbox,
        };
        let has_model_server = self.remains.model_server_ratio.is_some();
        let stations = self
            .remains
            .busiest
            .iter()
            .filter(|station| !has_model_server || station.owner != StationOwner::Provider);
        let stations = stations.map(|station| ResourceLoad {
            kind: kind(station.owner),
            name: match station.owner {
                StationOwner::Provider => CALLS.to_owned(),
                _ => station.name.clone(),
            },
            busy_ratio: station.busy_ratio,
            wait_s: None,
        });
        let all = stations.chain(self.agents()).chain(self.gates()).chain(self.held());
        let all = all.chain(self.serial_part());
        all.chain(self.contested_records()).chain(self.rates()).map(|load| self.while_up(load)).collect()
    }

    /// Rescales a utilization to the time during which the resource is up, because downtime is not spare capacity.
    fn while_up(&self, load: ResourceLoad) -> ResourceLoad {
        use ResourceKind::{Agents, Coordinator, ProviderCalls, ProviderRequests, ProviderTokens, Store};
        let scenario = self.request.scenario;
        let up_ratio = scenario.up_ratio(|target| match (target, load.kind) {
            (FaultTarget::Agents(fraction), Agents) => *fraction,
            (FaultTarget::Agent(_), Agents) => 1.0 / f64::from(self.request.agent_count),
            (FaultTarget::Coordinator(name), Coordinator) => {
                name.as_ref().is_none_or(|name| name.starts_with(load.sort())).into()
            }
            (FaultTarget::Gate(index), ResourceKind::Gate) => {
                (load.name == gate_name(&scenario.workload.gates[*index as usize])).into()
            }
            (FaultTarget::Store, Store)
            | (FaultTarget::Provider, ProviderCalls | ProviderRequests | ProviderTokens) => 1.0,
            _ => 0.0,
        });
        ResourceLoad { busy_ratio: (load.busy_ratio / up_ratio).min(1.0).max(load.busy_ratio), ..load }
    }

    /// Returns the utilization of the agents of each role, or nothing if each client has a dedicated agent and so never
    /// queues.
    ///
    /// With early binding, work waits for its assigned agent, so the slowest agents of a role saturate first and their
    /// utilization is reported.
    fn agents(&self) -> Vec<ResourceLoad> {
        let scenario = self.request.scenario;
        let (is_closed, has_dedicated_agents) =
            match scenario.workload.arrivals.source(self.request.agent_count) {
                Source::Closed { client_count } => (true, client_count <= self.request.agent_count),
                Source::Open => (false, false),
            };
        if has_dedicated_agents && scenario.workload.blueprint.is_a_task_alone() {
            return Vec::new();
        }
        let kind = |role: &Role| match role.headcount {
            Headcount::Share(_) if is_closed => ResourceKind::AgentsBroughtAlong,
            _ => ResourceKind::Agents,
        };
        let is_bound_early = self.request.topology.assignment != Assignment::AnyIdle;
        let available_ns = |agent_count: u32| f64::from(agent_count) * self.window.length().as_ns() as f64;
        let role_load = |(number, role): (usize, &Role)| {
            let agent_groups =
                self.remains.stations.agent_groups.iter().filter(move |crew| crew.role == number);
            let busy_ratio = match is_bound_early {
                true => agent_groups
                    .map(|crew| crew.busy_ns as f64 / available_ns(crew.agent_count))
                    .fold(0.0, f64::max),
                false => {
                    let (busy_ns, agent_count) = agent_groups.fold((0, 0), |(busy_ns, agent_count), crew| {
                        (busy_ns + crew.busy_ns, agent_count + crew.agent_count)
                    });
                    busy_ns as f64 / available_ns(agent_count.max(1))
                }
            };
            let name = match scenario.roles.len() {
                1 => "agents".to_owned(),
                _ => format!("agents ({})", role.name),
            };
            ResourceLoad { kind: kind(role), name, busy_ratio, wait_s: None }
        };
        scenario.roles.iter().enumerate().map(role_load).collect()
    }

    fn gates(&self) -> impl Iterator<Item = ResourceLoad> {
        let accounts = self.remains.stations.gates.iter().zip(&self.request.scenario.workload.gates);
        accounts.map(|(account, gate)| ResourceLoad {
            kind: ResourceKind::Gate,
            name: gate_name(gate),
            busy_ratio: account.utilisation(self.window),
            wait_s: None,
        })
    }

    /// Returns the load of the locks and pools (`[[resource]]`) that steps acquire.
    fn held(&self) -> impl Iterator<Item = ResourceLoad> {
        let configs = &self.request.scenario.workload.held.laws;
        let accounts = self.remains.stations.resources.iter().zip(configs).enumerate();
        accounts.map(|(index, (account, config))| ResourceLoad {
            kind: ResourceKind::Held,
            name: config.name.clone(),
            busy_ratio: account.utilisation(self.window),
            wait_s: self.remains.recorder.units.get(index).and_then(GateVisits::wait_s_mean),
        })
    }

    /// Returns the load of a hub's serial section, which can saturate even while cores are idle.
    fn serial_part(&self) -> Option<ResourceLoad> {
        Some(ResourceLoad {
            kind: ResourceKind::Held,
            name: "hub (serial part)".to_owned(),
            busy_ratio: (self.remains.serial_ns? as f64 / self.window.length().as_ns() as f64).min(1.0),
            wait_s: None,
        })
    }

    /// Returns the load of the shared records with conflict detection. Each acts like a lock, because only one
    /// concurrent update can succeed.
    fn contested_records(&self) -> impl Iterator<Item = ResourceLoad> {
        let kinds = self.request.scenario.workload.records.iter().zip(&self.remains.updating_ns);
        kinds.filter(|(config, _)| config.notices_conflicts).map(|(config, updating_ns)| ResourceLoad {
            kind: ResourceKind::Held,
            name: format!("record ({})", config.name),
            busy_ratio: *updating_ns as f64 / f64::from(config.count) / self.window.length().as_ns() as f64,
            wait_s: None,
        })
    }

    /// Returns the utilization of the provider's limits. The burst allowance counts as capacity only if an initial
    /// backlog is the only work.
    fn rates(&self) -> impl Iterator<Item = ResourceLoad> {
        let scenario = self.request.scenario;
        let is_backlog_only = scenario.workload.backlog.is_some()
            && scenario.workload.arrivals.rate_hz(1).is_none_or(|hz| hz == 0.0);
        let with_burst = |ratio: Option<f64>, limit: Option<RateLimit>| {
            let RateLimit { per_minute, burst } = limit?;
            let burst_ratio =
                if is_backlog_only { f64::from(burst) / self.allowance_in_window(per_minute) } else { 0.0 };
            Some(ratio? / (1.0 + burst_ratio))
        };
        let (tokens, requests) =
            scenario.provider.as_ref().map_or((None, None), |config| (config.tokens, config.requests));
        let limits = [
            (ResourceKind::ProviderCalls, CALLS, self.remains.model_server_ratio),
            (
                ResourceKind::ProviderTokens,
                "provider (tokens)",
                with_burst(self.provider_tokens_ratio(), tokens),
            ),
            (
                ResourceKind::ProviderRequests,
                "provider (requests)",
                with_burst(self.provider_requests_ratio(), requests),
            ),
        ];
        let load = |(kind, name, busy_ratio): (ResourceKind, &str, Option<f64>)| {
            Some(ResourceLoad { kind, name: name.to_owned(), busy_ratio: busy_ratio?, wait_s: None })
        };
        limits.into_iter().filter_map(load)
    }

    /// Sets the utilization of each resource, the longest mean waits at gates and resources, and the offered load.
    pub(super) fn utilizations(&self, metrics: &mut Figures) {
        metrics.set_resources(self.resources());
        let recorder = &self.remains.recorder;
        let max_mean_wait_s =
            |visits: &[GateVisits]| visits.iter().filter_map(GateVisits::wait_s_mean).reduce(f64::max);
        metrics.set(MetricKey::GateWaitMean, max_mean_wait_s(&recorder.gates));
        metrics.set(MetricKey::ResourceWait, max_mean_wait_s(&recorder.units));
        let is_open =
            self.request.scenario.workload.arrivals.source(self.request.agent_count) == Source::Open;
        let (released, ended) = (self.growth().started, recorder.ended_in_window());
        let busiest = metrics.value(MetricKey::BusiestResource).filter(|_| is_open);
        metrics.set(MetricKey::OfferedLoad, busiest.map(|busy| busy * released / ended as f64));
    }
}

fn gate_name(gate: &Gate) -> String {
    format!("gate ({})", gate.name)
}
