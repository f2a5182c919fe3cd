//! Finds the parameters of a bottleneck that still have their default values, so that an answer can list them.

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::{ResourceKind, ResourceLoad};
use ceiling_model::internal::KeyRoles;
use ceiling_model::internal::{Action, Bodies, Models, PROVIDER};
use ceiling_model::workload::ArrivalPlan;

use super::document::Document;
use super::file::workload::SOLVE_MEAN;
use super::{Loaded, Parameter};

/// A service demand below this fraction of the CPU time per task is too small to report.
const DEMAND_RATIO_MIN: f64 = 0.05;

/// The key that sets the task duration.
const SOLVE: &str = "workload.task.solve";

/// A parameter that has its default value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DefaultValue {
    /// The key, in the form that `--set` accepts.
    pub key: String,
    /// The value, in scenario file syntax.
    pub value: String,
}

/// Returns the default values that determine the utilization of `bottleneck` in a topology. `document` is the scenario
/// as written, and `cpu_s` is the measured CPU time per task.
pub(super) fn defaults(
    document: &Document,
    loaded: &Loaded,
    topology: usize,
    bottleneck: &ResourceLoad,
    cpu_s: f64,
) -> Vec<DefaultValue> {
    let parameters = loaded.file.parameters(topology);
    let chosen = &loaded.file.topology[topology];
    let (coordination, learning) = (chosen.coordination.description(), chosen.learning.description());
    let is_message_cost = |parameter: &Parameter| matches!(&*parameter.label, "agent.send" | "agent.handle");
    let is_large = |parameter: &Parameter| {
        parameter.text.parse().is_ok_and(|demand: SimDuration| demand.as_s() >= DEMAND_RATIO_MIN * cpu_s)
    };
    let is_in = |parameter: &Parameter, table: &str, keys: &KeyRoles| {
        let key = parameter.label.rsplit('.').next().unwrap_or_default();
        let is_own = parameter.label.starts_with(table);
        let is_demand = is_message_cost(parameter) || (is_own && keys.demands.contains(&key));
        (is_own && keys.capacities.contains(&key)) || (is_demand && is_large(parameter))
    };
    let is_relevant = |parameter: &&Parameter| match bottleneck.kind {
        ResourceKind::Coordinator => {
            is_in(parameter, "coordination.", &coordination.keys)
                || (learning.cpu_spent_at == ResourceKind::Coordinator
                    && is_in(parameter, "learning.", &learning.keys))
        }
        ResourceKind::Store if bottleneck.is_database() => false,
        ResourceKind::Store => is_in(parameter, "learning.", &learning.keys),
        ResourceKind::Inbox if bottleneck.is_host() => is_message_cost(parameter) && is_large(parameter),
        ResourceKind::Inbox => is_message_cost(parameter),
        ResourceKind::Held => parameter.label == format!("resource.{}.units", bottleneck.name),
        _ => false,
    };
    let has_preset = loaded.file.result_of(topology).is_some_and(|result| result.preset.is_some());
    let set_by_preset = loaded.file.hub_label(topology, "cores").filter(|_| has_preset);
    let unset = parameters.iter().filter(is_relevant);
    let unset = unset.filter(|parameter| {
        !document.has(&parameter.path) && Some(&parameter.label) != set_by_preset.as_ref()
    });
    let default = |parameter: &Parameter| {
        let table = if parameter.path.starts_with("topology") { "topology." } else { "" };
        DefaultValue { key: format!("{table}{}", parameter.label), value: parameter.text.clone() }
    };
    let of_models = model_defaults(document, loaded, bottleneck);
    unset.map(default).chain(task_time(document, loaded, bottleneck.kind)).chain(of_models).collect()
}

/// Returns the default latencies of the models whose calls take a time that affects the bottleneck, and the default
/// lifetime of a prompt cache that decides how many tokens count against it.
fn model_defaults(document: &Document, loaded: &Loaded, bottleneck: &ResourceLoad) -> Vec<DefaultValue> {
    let Some(models) = &loaded.scenario.behavior.models else { return Vec::new() };
    let is_closed = matches!(loaded.scenario.workload.arrivals, ArrivalPlan::Closed { .. });
    let (tokens, mut found) = (&loaded.file.workload.tokens, Vec::new());
    for (model, is_timed_by_tokens) in models.list.iter().zip(timed_by_tokens(loaded, models)) {
        let (name, index) = (&model.name, loaded.file.model.iter().position(|file| file.name == model.name));
        let is_written =
            |key: &str| index.is_some_and(|index| document.has(&format!("model[{index}].{key}")));
        let is_own = bottleneck.server() == Some(&models.servers[usize::from(model.server)].name);
        let is_relevant = models.hosting(model).is_none()
            && (is_closed || is_own || matches!(bottleneck.kind, ResourceKind::Agents | ResourceKind::Held));
        let latencies = [
            ("time_to_first_token", "base", tokens.base),
            ("time_per_output_token", "per_output", tokens.per_output),
            ("time_per_input_token", "per_input", tokens.per_input),
        ];
        for (own_key, shared_key, value) in latencies {
            let shared_key = format!("workload.tokens.{shared_key}");
            if is_relevant && is_timed_by_tokens && !is_written(own_key) && !document.has(&shared_key) {
                let key = if name == PROVIDER { shared_key } else { format!("model.{name}.{own_key}") };
                found.push(DefaultValue { key, value: value.to_string() });
            }
        }
        let is_limited =
            model.quotas.iter().any(|quota| models.quotas[usize::from(*quota)].name == bottleneck.name);
        let is_unset = !is_written("cache.lifetime") && !is_written("preset");
        let is_relevant = is_limited
            && bottleneck.kind == ResourceKind::ProviderTokens
            && !model.accounting.counts_cached_tokens;
        if let Some(cache) = model.cache.filter(|_| is_relevant && is_unset) {
            found.push(DefaultValue {
                key: format!("model.{name}.cache.lifetime"),
                value: cache.lifetime.to_string(),
            });
        }
    }
    found
}

/// For each model, whether it can get a call whose duration follows from its tokens.
fn timed_by_tokens(loaded: &Loaded, models: &Models) -> Vec<bool> {
    let actions = loaded.scenario.behavior.bodies.iter().flat_map(Bodies::actions);
    let of_bodies = actions.filter_map(|action| match action {
        Action::Call(call) if call.time.is_none() => Some(call.route),
        _ => None,
    });
    let of_steps = loaded.scenario.workload.knows_tokens().then_some(models.default_route);
    let route = |index: u16| &models.routes[usize::from(index)];
    let mut are_timed = vec![false; models.list.len()];
    for first in of_bodies.chain(of_steps) {
        let chain = std::iter::successors(Some(route(first)), |last| last.fallback.map(route));
        for deployment in chain.flat_map(|route| &route.deployments) {
            are_timed[usize::from(deployment.model)] = true;
        }
    }
    are_timed
}

/// Returns the default task duration if the scenario uses it and it affects the bottleneck. The duration sets the
/// request rate of closed-loop clients, and the demand on every resource that a running task holds.
fn task_time(document: &Document, loaded: &Loaded, kind: ResourceKind) -> Option<DefaultValue> {
    let workload = &loaded.scenario.workload;
    let is_relevant = matches!(workload.arrivals, ArrivalPlan::Closed { .. })
        || matches!(kind, ResourceKind::Agents | ResourceKind::ProviderCalls | ResourceKind::Held);
    let mean = SOLVE_MEAN;
    let is_default = |mean_s: f64| (mean_s / mean.as_s() - 1.0).abs() < 1e-6;
    let is_used = match workload.blueprint.is_a_task_alone() {
        true => is_default(workload.solve_s_mean()),
        false => workload.steps.iter().any(|step| is_default(step.solve_s_mean())),
    };
    (is_relevant && is_used && !document.has(SOLVE))
        .then(|| DefaultValue { key: SOLVE.to_owned(), value: mean.to_string() })
}
