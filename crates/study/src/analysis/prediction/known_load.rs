//! Known load: the offered load of stations, and of pools of them, relative to their capacity, as far as theory knows
//! it.
//!
//! It follows from mean demands alone, so it is known even if waits are not, and without a steady state.

use ceiling_core::metrics::Metric;
use ceiling_model::coordination::CoordinationVisitor;
use ceiling_model::swarm::{Assignment, Coordination};
use ceiling_scenario::{Scenario, Topology};

use super::open::station_load;
use super::saturation::load_of_clients;
use super::stations::{is_of_tasks_alone, stations};

/// The offered load of a station, or of a pool of them.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct KnownLoad {
    /// Its name: `hub`, `shard`, `partition`, `agents`, `provider (calls)`, `provider (tokens)`,
    /// `provider (requests)`.
    pub name: &'static str,
    /// The metrics of a run that show it, if it is below 1.
    pub metrics: &'static [Metric],
    /// Offered load ÷ capacity: from 1 on it is overloaded. For closed clients, the load if nothing ever waited.
    pub load: f64,
}

/// The loads that theory knows of `topology` with `agent_count` agents. Of stations that divide the swarm it is the
/// load of the busiest, averaged over the runs.
pub fn known_loads(scenario: &Scenario, topology: &Topology, agent_count: u32) -> Vec<KnownLoad> {
    if !scenario.is_undisturbed() {
        return Vec::new();
    }
    let coordinator = || {
        // What is lost and sent again costs its sender once more.
        let load = match scenario.workload.arrivals.rate_hz(agent_count) {
            _ if topology.transport.loss_ratio > 0.0 => return None,
            Some(rate_hz) => station_load(&stations(scenario, topology, agent_count)?, agent_count, rate_hz),
            None => load_of_clients(scenario, topology, agent_count)?,
        };
        let name = topology.coordination.accept(NameOfCoordinator { agent_count })?;
        Some(KnownLoad { name, metrics: &[Metric::HubCpu, Metric::HottestStation], load })
    };
    let open = scenario.workload.arrivals.rate_hz(agent_count).filter(|_| is_of_tasks_alone(scenario));
    let of_open = open.map(|rate_hz| {
        let agents = agents(scenario, topology, agent_count, rate_hz);
        let [calls, tokens, requests] =
            [provider_calls, provider_tokens, provider_requests].map(|of| of(scenario, rate_hz));
        [agents, calls, tokens, requests]
    });
    coordinator().into_iter().chain(of_open.into_iter().flatten().flatten()).collect()
}

/// The minds: arrival rate × mean decision ÷ agents. Where any idle agent is given a task, fast ones make up for slow
/// ones; where each has tasks of its own, the slowest is what counts.
fn agents(scenario: &Scenario, topology: &Topology, agent_count: u32, rate_hz: f64) -> Option<KnownLoad> {
    let asked = rate_hz * scenario.workload.solve_s_mean() / f64::from(agent_count);
    let classes = &scenario.classes;
    let (metrics, speed): (&[Metric], f64) = match topology.assignment {
        _ if classes.is_empty() => (&[Metric::AgentsBusy], 1.0),
        Assignment::AnyIdle => {
            let total: f64 = classes.iter().map(|class| class.share).sum();
            (&[], classes.iter().map(|class| class.share * class.speed).sum::<f64>() / total)
        }
        _ => (&[], classes.iter().map(|class| class.speed).fold(f64::INFINITY, f64::min)),
    };
    // In a slow stretch of time fewer decisions are begun: how many in all is not known.
    let is_known = scenario.workload.epoch.is_none();
    is_known.then_some(KnownLoad { name: "agents", metrics, load: asked / speed })
}

/// The provider, by the calls that it serves at the same time. Who makes how many is not known of agents that are not
/// alike, nor how long they take in slower and faster stretches of time.
fn provider_calls(scenario: &Scenario, rate_hz: f64) -> Option<KnownLoad> {
    let concurrency = f64::from(scenario.provider.as_ref()?.concurrency?);
    // How many calls are served at the same time does not tell how much they bring if they slow each other.
    let is_even = scenario.provider.as_ref()?.slowdown == 0.0;
    let is_known = is_even && scenario.classes.is_empty() && scenario.workload.epoch.is_none();
    let load = rate_hz * scenario.workload.solve_s_mean() / concurrency;
    let metrics = &[Metric::ProviderBusy, Metric::HottestStation];
    is_known.then_some(KnownLoad { name: "provider (calls)", metrics, load })
}

/// The provider, by its tokens.
fn provider_tokens(scenario: &Scenario, rate_hz: f64) -> Option<KnownLoad> {
    let limit = scenario.provider.as_ref()?.tokens?;
    let load = rate_hz * scenario.workload.tokens_mean()? * 60.0 / f64::from(limit.per_minute);
    Some(KnownLoad { name: "provider (tokens)", metrics: &[Metric::ProviderTokens], load })
}

/// The provider, by its requests.
fn provider_requests(scenario: &Scenario, rate_hz: f64) -> Option<KnownLoad> {
    let limit = scenario.provider.as_ref()?.requests?;
    let load = rate_hz * 60.0 / f64::from(limit.per_minute);
    Some(KnownLoad { name: "provider (requests)", metrics: &[Metric::ProviderRequests], load })
}

/// What the first coordinator is called.
struct NameOfCoordinator {
    agent_count: u32,
}

impl CoordinationVisitor for NameOfCoordinator {
    type Outcome = Option<&'static str>;

    fn visit<C: Coordination + Clone>(self, plane: &C) -> Self::Outcome {
        plane.coordinators(self.agent_count).first().map(|shape| shape.name)
    }
}
