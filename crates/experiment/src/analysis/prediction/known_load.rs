//! Computes the offered load of stations and pools analytically, relative to their capacity.
//!
//! The load depends only on mean service times, so it is known even if the waits are not, or if there is no steady
//! state.

use ceiling_core::metrics::MetricKey;
use ceiling_model::swarm::{Assignment, Coordination, Counted};
use ceiling_scenario::{Scenario, Topology};

use super::open::station_load;
use super::saturation::load_of_clients;
use super::stations::{has_only_simple_tasks, is_undisturbed, stations};

/// The offered load of a station, or of a pool of them.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct KnownLoad {
    /// The name: `hub`, `shard`, `partition`, `agents`, `provider (calls)`, `provider (tokens)` or `provider
    /// (requests)`.
    pub name: &'static str,
    /// The metrics that measure this load in a run, as long as it is below 1.
    pub metrics: &'static [MetricKey],
    /// Offered load ÷ capacity. A value of 1 or more means overload. For closed-loop clients, this is the load without
    /// queueing.
    pub load: f64,
}

/// Returns the analytically known loads of `topology` at `agent_count` agents. If the agents are divided among several
/// stations, the load is that of the most loaded one, averaged over the runs.
pub fn known_loads(scenario: &Scenario, topology: &Topology, agent_count: u32) -> Vec<KnownLoad> {
    if !is_undisturbed(scenario) {
        return Vec::new();
    }
    let coordinator = || {
        // Retransmissions add load that this formula does not cover.
        let load = match scenario.workload.arrivals.rate_hz(agent_count) {
            _ if topology.transport.loss_ratio > 0.0 => return None,
            Some(rate_hz) => station_load(&stations(scenario, topology, agent_count)?, agent_count, rate_hz),
            None => load_of_clients(scenario, topology, agent_count)?,
        };
        let name = topology.coordination.coordinators(agent_count).first()?.name;
        Some(KnownLoad { name, metrics: &[MetricKey::HubCpu, MetricKey::HottestStation], load })
    };
    let open = scenario.workload.arrivals.rate_hz(agent_count).filter(|_| has_only_simple_tasks(scenario));
    let open_loads = open.map(|rate_hz| {
        let agents = agents(scenario, topology, agent_count, rate_hz);
        let [calls, tokens, requests] =
            [provider_calls, provider_tokens, provider_requests].map(|of| of(scenario, rate_hz));
        [agents, calls, tokens, requests]
    });
    coordinator().into_iter().chain(open_loads.into_iter().flatten().flatten()).collect()
}

/// Returns the load of the agents: arrival rate × mean step duration ÷ agent count. With `any_idle` assignment the mean
/// speed applies, because fast agents compensate for slow ones. Otherwise the slowest speed applies.
fn agents(scenario: &Scenario, topology: &Topology, agent_count: u32, rate_hz: f64) -> Option<KnownLoad> {
    let offered = rate_hz * scenario.workload.solve_s_mean() / f64::from(agent_count);
    let classes = &scenario.classes;
    let (metrics, speed): (&[MetricKey], f64) = match topology.assignment {
        _ if classes.is_empty() => (&[MetricKey::AgentsBusy], 1.0),
        Assignment::AnyIdle => {
            let total: f64 = classes.iter().map(|class| class.share).sum();
            (&[], classes.iter().map(|class| class.share * class.speed).sum::<f64>() / total)
        }
        _ => (&[], classes.iter().map(|class| class.speed).fold(f64::INFINITY, f64::min)),
    };
    // With epochs, fewer steps start in slow periods, so the overall load is unknown.
    let is_known = scenario.workload.epoch.is_none();
    is_known.then_some(KnownLoad { name: "agents", metrics, load: offered / speed })
}

/// Returns the load on the provider's concurrency limit. It is unknown if the scenario has agent classes or epochs.
fn provider_calls(scenario: &Scenario, rate_hz: f64) -> Option<KnownLoad> {
    let server = &scenario.called_models()?.servers[0];
    let concurrency = f64::from(server.concurrency?);
    // If concurrent calls slow each other down, the concurrency limit does not determine the throughput.
    let has_no_slowdown = server.slowdown == 0.0;
    let is_known = has_no_slowdown && scenario.classes.is_empty() && scenario.workload.epoch.is_none();
    let load = rate_hz * scenario.workload.solve_s_mean() / concurrency;
    let metrics = &[MetricKey::ProviderBusy, MetricKey::HottestStation];
    is_known.then_some(KnownLoad { name: "provider (calls)", metrics, load })
}

/// Returns the load on the provider's token rate limit.
fn provider_tokens(scenario: &Scenario, rate_hz: f64) -> Option<KnownLoad> {
    let limit = scenario.called_models()?.allowed_per_minute(Counted::Tokens)?;
    let load = rate_hz * scenario.workload.tokens_mean()? * 60.0 / limit;
    Some(KnownLoad { name: "provider (tokens)", metrics: &[MetricKey::ProviderTokens], load })
}

/// Returns the load on the provider's request rate limit.
fn provider_requests(scenario: &Scenario, rate_hz: f64) -> Option<KnownLoad> {
    let limit = scenario.called_models()?.allowed_per_minute(Counted::Requests)?;
    let load = rate_hz * 60.0 / limit;
    Some(KnownLoad { name: "provider (requests)", metrics: &[MetricKey::ProviderRequests], load })
}
