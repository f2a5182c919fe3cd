//! Turnover: the note in charts on the turnover of problems.

use ceiling_model::workload::Pace;
use ceiling_numbers::trimmed;
use ceiling_scenario::Model;

/// The turnover of problems, as an addition to a chart's source; empty if tasks have no problems. Figures depend on it:
/// if problems are replaced after a number of tasks of each client, a larger swarm meets a problem more often before
/// that; if after a number of tasks of the swarm, it does not.
pub(super) fn turnover(scenario: &Model) -> String {
    let Some(catalogue) = &scenario.workload.catalogue else { return String::new() };
    let step = match catalogue.pace {
        Pace::PerClient => "task of each client",
        Pace::PerSwarm => "task of the swarm",
    };
    match trimmed(catalogue.turnover * 100.0, 3).as_str() {
        "0" => " · problems stay".to_owned(),
        percent => format!(" · {percent} % of the problems replaced per {step}"),
    }
}
