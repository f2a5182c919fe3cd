//! Derives the latency of a closed loop from its throughput.

use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::Scenario;

/// The mean latency by Little's law, if the load is a closed loop. A search may end its runs before their slow tasks, which
/// shortens the measured latency.
pub fn closed_loop_latency_s(scenario: &Scenario, agent_count: f64, throughput_hz: f64) -> Option<f64> {
    let arrivals = &scenario.workload.arrivals;
    let (ArrivalPlan::Closed { think, .. }, false) = (arrivals, scenario.has_streams()) else { return None };
    let whole_count = agent_count.round();
    let client_count = arrivals.client_count(whole_count as u32) as f64 * (agent_count / whole_count);
    Some(client_count / throughput_hz - think.mean())
        .filter(|time_s| time_s.is_finite() && scenario.workload.sessions.is_none())
}
