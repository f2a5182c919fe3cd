//! Resources: how full everything was that work may have had to wait for.

use ceiling_core::metrics::{Figures, MetricKey, ResourceKind, ResourceLoad};
use ceiling_model::internal::StationOwner;
use ceiling_model::swarm::{Assignment, FaultTarget, Gate, Headcount, RateLimit, Role, Source};

use super::counted::GateVisits;
use super::figures::Findings;

const CALLS: &str = "provider (calls)";

impl Findings<'_, '_> {
    /// Each resource of the run: of stations of one name the busiest, each role, each gate, and the provider's limits.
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

    /// The busy share of the time in which a resource is up: time that outages take is no room for more work.
    fn while_up(&self, load: ResourceLoad) -> ResourceLoad {
        use ResourceKind::{Agents, Coordinator, ProviderCalls, ProviderRequests, ProviderTokens, Store};
        let scenario = self.request.scenario;
        let up_ratio = scenario.up_ratio(|target| match (target, load.kind) {
            (FaultTarget::Agents(share), Agents) => *share,
            (FaultTarget::Agent(_), Agents) => 1.0 / f64::from(self.request.agent_count),
            (FaultTarget::Coordinator(name), Coordinator) => {
                name.as_ref().is_none_or(|name| name.starts_with(load.sort())).into()
            }
            (FaultTarget::Gate(place), ResourceKind::Gate) => {
                (load.name == gate_name(&scenario.workload.gates[*place as usize])).into()
            }
            (FaultTarget::Store, Store)
            | (FaultTarget::Provider, ProviderCalls | ProviderRequests | ProviderTokens) => 1.0,
            _ => 0.0,
        });
        ResourceLoad { busy_ratio: (load.busy_ratio / up_ratio).min(1.0).max(load.busy_ratio), ..load }
    }

    /// The agents of each role, where work waits for them: where each client has an agent of its own, it does not.
    /// Work that is bound early waits for its agent, so that the slowest of a role are full first.
    fn agents(&self) -> Vec<ResourceLoad> {
        let scenario = self.request.scenario;
        let (is_closed, has_own) = match scenario.workload.arrivals.source(self.request.agent_count) {
            Source::Closed { client_count } => (true, client_count <= self.request.agent_count),
            Source::Open => (false, false),
        };
        if has_own && scenario.workload.blueprint.is_a_task_alone() {
            return Vec::new();
        }
        let kind = |role: &Role| match role.headcount {
            Headcount::Share(_) if is_closed => ResourceKind::AgentsBroughtAlong,
            _ => ResourceKind::Agents,
        };
        let is_bound_early = self.request.topology.assignment != Assignment::AnyIdle;
        let available_ns = |agent_count: u32| f64::from(agent_count) * self.window.length().as_ns() as f64;
        let of_role = |(number, role): (usize, &Role)| {
            let crews = self.remains.plant.crews.iter().filter(move |crew| crew.role == number);
            let busy_ratio = match is_bound_early {
                true => {
                    crews.map(|crew| crew.busy_ns as f64 / available_ns(crew.agent_count)).fold(0.0, f64::max)
                }
                false => {
                    let (busy_ns, agent_count) = crews.fold((0, 0), |(busy_ns, agent_count), crew| {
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
        scenario.roles.iter().enumerate().map(of_role).collect()
    }

    fn gates(&self) -> impl Iterator<Item = ResourceLoad> {
        let accounts = self.remains.plant.gates.iter().zip(&self.request.scenario.workload.gates);
        accounts.map(|(account, gate)| ResourceLoad {
            kind: ResourceKind::Gate,
            name: gate_name(gate),
            busy_ratio: account.utilisation(self.window),
            wait_s: None,
        })
    }

    /// What work holds beside its agent.
    fn held(&self) -> impl Iterator<Item = ResourceLoad> {
        let laws = &self.request.scenario.workload.held.laws;
        let accounts = self.remains.plant.resources.iter().zip(laws).enumerate();
        accounts.map(|(index, (account, law))| ResourceLoad {
            kind: ResourceKind::Held,
            name: law.name.clone(),
            busy_ratio: account.utilisation(self.window),
            wait_s: self.remains.recorder.units.get(index).and_then(GateVisits::wait_s_mean),
        })
    }

    /// The serial work of a hub. It saturates however many cores are idle.
    fn serial_part(&self) -> Option<ResourceLoad> {
        Some(ResourceLoad {
            kind: ResourceKind::Held,
            name: "hub (serial part)".to_owned(),
            busy_ratio: (self.remains.serial_ns? as f64 / self.window.length().as_ns() as f64).min(1.0),
            wait_s: None,
        })
    }

    /// Records that notice conflicts: only one update of each can succeed at a time, as under a lock.
    fn contested_records(&self) -> impl Iterator<Item = ResourceLoad> {
        let kinds = self.request.scenario.workload.records.iter().zip(&self.remains.updating_ns);
        kinds.filter(|(law, _)| law.notices_conflicts).map(|(law, updating_ns)| ResourceLoad {
            kind: ResourceKind::Held,
            name: format!("record ({})", law.name),
            busy_ratio: *updating_ns as f64 / f64::from(law.count) / self.window.length().as_ns() as f64,
            wait_s: None,
        })
    }

    /// The use of the provider's limits. Its burst counts as capacity if a backlog is the only work.
    fn rates(&self) -> impl Iterator<Item = ResourceLoad> {
        let scenario = self.request.scenario;
        let is_backlog_alone = scenario.workload.backlog.is_some()
            && scenario.workload.arrivals.rate_hz(1).is_none_or(|hz| hz == 0.0);
        let with_burst = |ratio: Option<f64>, limit: Option<RateLimit>| {
            let RateLimit { per_minute, burst } = limit?;
            let burst_ratio =
                if is_backlog_alone { f64::from(burst) / self.come_back(per_minute) } else { 0.0 };
            Some(ratio? / (1.0 + burst_ratio))
        };
        let (tokens, requests) =
            scenario.provider.as_ref().map_or((None, None), |law| (law.tokens, law.requests));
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

    /// How full everything was, and what follows from it.
    pub(super) fn utilisations(&self, figures: &mut Figures) {
        figures.set_resources(self.resources());
        let recorder = &self.remains.recorder;
        let longest_s =
            |visits: &[GateVisits]| visits.iter().filter_map(GateVisits::wait_s_mean).reduce(f64::max);
        figures.set(MetricKey::GateWaitMean, longest_s(&recorder.gates));
        figures.set(MetricKey::ResourceWait, longest_s(&recorder.units));
        let is_open =
            self.request.scenario.workload.arrivals.source(self.request.agent_count) == Source::Open;
        let (released, ended) = (self.growth().started, recorder.ended_in_window());
        let busiest = figures.value(MetricKey::BusiestResource).filter(|_| is_open);
        figures.set(MetricKey::OfferedLoad, busiest.map(|busy| busy * released / ended as f64));
    }
}

fn gate_name(gate: &Gate) -> String {
    format!("gate ({})", gate.name)
}
