//! The note in a chart's footer on problem turnover.

use ceiling_model::workload::Pace;
use ceiling_numbers::trimmed;
use ceiling_scenario::Scenario;

/// Describes the problem turnover for a chart's footer. Empty if tasks have no problems.
///
/// Results depend on this setting. With turnover per client, a larger swarm sees each problem more often before it is
/// replaced. With turnover per swarm, it does not.
pub(super) fn turnover(scenario: &Scenario) -> String {
    if scenario.workload.queries.is_some() {
        return " · all agents draw from one population of queries".to_owned();
    }
    let Some(catalog) = &scenario.workload.catalog else { return String::new() };
    let step = match catalog.pace {
        Pace::PerClient => "task of each client",
        Pace::PerSwarm => "task of the swarm",
    };
    match trimmed(catalog.turnover * 100.0, 3).as_str() {
        "0" => " · no problem turnover".to_owned(),
        percent => format!(" · {percent} % of problems replaced per {step}"),
    }
}
