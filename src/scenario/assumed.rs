//! Assumed: the parameters of a bottleneck that the scenario leaves at their defaults, so that an answer can name them.

use super::document::Document;
use super::file::workload::SOLVE_MEAN;
use super::{Loaded, Parameter};
use crate::metrics::{ResourceKind, ResourceLoad};
use crate::workload::ArrivalPlan;

/// Keys of a coordinator or a store that set its capacity or its demand per task.
const CAPACITY_KEYS: [&str; 7] = ["cores", "result", "shards", "fan_out", "levels", "request", "partitions"];

/// Keys that give a coordinator a demand of its own, beyond the cost of its messages.
const DEMAND_KEYS: [&str; 5] = ["result", "put", "take", "done", "supervisor"];

/// The key of the duration of a task.
const SOLVE: &str = "workload.task.solve";

/// A parameter that has its default value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct DefaultValue {
    /// The key, as `--set` takes it.
    pub(crate) key: String,
    pub(crate) value: String,
}

/// The defaults that decide the utilization of `bottleneck` under a topology. `document` is the scenario as written.
pub(super) fn defaults(
    document: &Document,
    loaded: &Loaded,
    topology: usize,
    bottleneck: &ResourceLoad,
) -> Vec<DefaultValue> {
    let parameters = loaded.file.parameters(topology);
    let is_in = |parameter: &Parameter, table: &str| {
        let key = parameter.label.rsplit('.').next().unwrap_or_default();
        parameter.label.starts_with(table) && CAPACITY_KEYS.contains(&key)
    };
    let is_message_cost = |parameter: &Parameter| matches!(&*parameter.label, "agent.send" | "agent.handle");
    // A coordinator without a demand of its own is busy with messages alone.
    let has_key = |keys: &[&str]| {
        let of_plane = parameters.iter().filter(|one| one.label.starts_with("coordination."));
        of_plane.flat_map(|one| one.label.split('.')).any(|key| keys.contains(&key))
    };
    let has_demand = has_key(&DEMAND_KEYS);
    // The calls of a supervisor take far longer than the default CPU per result.
    if bottleneck.kind == ResourceKind::Coordinator && has_key(&["supervisor"]) {
        return task_time(document, loaded, bottleneck.kind).into_iter().collect();
    }
    let decides = |parameter: &&Parameter| match bottleneck.kind {
        ResourceKind::Coordinator => {
            is_in(parameter, "coordination.") || (!has_demand && is_message_cost(parameter))
        }
        ResourceKind::Store => is_in(parameter, "learning."),
        ResourceKind::Inbox => is_message_cost(parameter),
        ResourceKind::Held => parameter.label == format!("resource.{}.units", bottleneck.name),
        _ => false,
    };
    let unset = parameters.iter().filter(decides).filter(|parameter| !document.has(&parameter.path));
    let default = |parameter: &Parameter| {
        let table = if parameter.path.starts_with("topology") { "topology." } else { "" };
        DefaultValue { key: format!("{table}{}", parameter.label), value: parameter.text.clone() }
    };
    unset.map(default).chain(task_time(document, loaded, bottleneck.kind)).collect()
}

/// The default duration of a task, if it is in use and decides. It sets the pace of closed clients, and the demand on
/// every resource that a task holds while it runs.
fn task_time(document: &Document, loaded: &Loaded, kind: ResourceKind) -> Option<DefaultValue> {
    let workload = &loaded.scenario.workload;
    let decides = matches!(workload.arrivals, ArrivalPlan::Closed { .. })
        || matches!(kind, ResourceKind::Agents | ResourceKind::ProviderCalls | ResourceKind::Held);
    let mean = SOLVE_MEAN;
    let is_default = |mean_s: f64| (mean_s / mean.as_s() - 1.0).abs() < 1e-6;
    let is_used = match workload.blueprint.is_a_task_alone() {
        true => is_default(workload.solve_s_mean()),
        false => workload.steps.iter().any(|law| is_default(law.solve_s_mean())),
    };
    (decides && is_used && !document.has(SOLVE))
        .then(|| DefaultValue { key: SOLVE.to_owned(), value: mean.to_string() })
}
