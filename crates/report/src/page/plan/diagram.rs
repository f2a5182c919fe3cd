//! The components of the system and the flow of work between them, for the page.

use ceiling_answer::plan::{LimitRow, PlanRuns};
use ceiling_core::metrics::{MetricKey, ResourceId, ResourceKind, ResourceLoad};
use ceiling_model::swarm::{Activity, ModelConfig, ReplayOp};
use ceiling_scenario::{Loaded, Scenario};
use ceiling_wording::phrases::integer;
use ceiling_wording::plan::WordedPlan;
use ceiling_wording::replay::amount;
use serde::Serialize;

/// The most models, and the most tools, that are shown.
const CALLEE_COUNT_MAX: usize = 4;

/// One component.
#[derive(Clone, Debug, Default, Serialize)]
pub(super) struct Node {
    name: String,
    detail: String,
    /// The components are drawn in layers, from the load to the limits behind the models and tools.
    layer: u8,
    /// The indices of the components that send it work.
    from: Vec<usize>,
    /// The utilization at the target, if it has a limit.
    utilization: Option<f64>,
    is_bottleneck: bool,
}

pub(super) fn nodes(worded: &WordedPlan<'_>, runs: &PlanRuns) -> Vec<Node> {
    let scenario = worded.plan.scenario();
    let limit = |row: &LimitRow, layer, from| Node {
        name: worded.terms.resource(&row.resource),
        detail: row.size.as_ref().map(|size| format!("limit {}", integer(size.value))).unwrap_or_default(),
        layer,
        from,
        utilization: Some(row.utilization_at_target),
        is_bottleneck: runs.bottleneck.as_ref().is_some_and(|bottleneck| bottleneck.names(&row.resource.id)),
    };
    let is_in_front =
        |row: &&LimitRow| row.resource.kind == ResourceKind::Coordinator || row.resource.is_admission();
    let is_of_agents =
        |row: &&LimitRow| matches!(row.resource.id, ResourceId::Agents(None) | ResourceId::Workers);
    let mut nodes =
        vec![Node { name: "load".to_owned(), detail: worded.load(worded.plan.target), ..Node::default() }];
    nodes.extend(runs.limits.iter().filter(is_in_front).map(|row| limit(row, 1, vec![0])));
    let from: Vec<usize> = (usize::from(nodes.len() > 1)..nodes.len()).collect();
    let agents = nodes.len();
    nodes.push(match runs.limits.iter().find(is_of_agents) {
        Some(own) => limit(own, 2, from),
        None => Node { name: "agents".to_owned(), detail: activity(runs), layer: 2, from, ..Node::default() },
    });
    let callee = |(name, detail)| Node { name, detail, layer: 3, from: vec![agents], ..Node::default() };
    nodes.extend(models(scenario).into_iter().chain(tools(scenario)).map(callee));
    for row in runs.limits.iter().filter(|row| !is_in_front(row) && !is_of_agents(row)) {
        let users = users_of(worded.plan.study.base(), &row.resource);
        let from: Vec<usize> =
            (agents + 1..nodes.len()).filter(|index| users.contains(&nodes[*index].name)).collect();
        nodes.push(if from.is_empty() { limit(row, 3, vec![agents]) } else { limit(row, 4, from) });
    }
    nodes
}

fn activity(runs: &PlanRuns) -> String {
    let calls = runs.typical().mean(MetricKey::ModelCalls).filter(|count| *count > 0.0);
    // The models of a replay have their own counts.
    let calls = calls.filter(|_| runs.typical().done.scenario.recording.is_none());
    calls.map(|count| format!("{} model calls per request", amount(count))).unwrap_or_default()
}

fn models(scenario: &Scenario) -> Vec<(String, String)> {
    let Some(models) = scenario.named_models() else { return Vec::new() };
    let count_of = |name: &str| {
        let is_own = |op: &ReplayOp| matches!(op, ReplayOp::Call { route, .. } if models.first_of(*route).name == name);
        Some(scenario.recording.as_ref()?.replay.mean_total(|op| is_own(op).into()))
    };
    let called = models
        .list
        .iter()
        .map(|model| (model, count_of(&model.name)))
        .filter(|(_, count)| *count != Some(0.0));
    called
        .take(CALLEE_COUNT_MAX)
        .map(|(model, count)| (format!("model {}", model.name), per_request(count)))
        .collect()
}

/// The tools that take the most time.
fn tools(scenario: &Scenario) -> Vec<(String, String)> {
    let Some(bodies) = &scenario.bodies else { return Vec::new() };
    let Some(replay) = scenario.recording.as_ref().map(|recording| &recording.replay) else {
        let tools = bodies.tools.iter().filter(|name| name.starts_with("tool "));
        return tools.take(CALLEE_COUNT_MAX).map(|name| (name.clone(), String::new())).collect();
    };
    let mut totals: Vec<(f64, f64, &String)> = bodies.tools.iter().map(|name| (0.0, 0.0, name)).collect();
    for op in &replay.ops {
        if let ReplayOp::Work { tool, activity: Activity::Tool, time } = op {
            let (total_s, count, _) = &mut totals[usize::from(*tool)];
            (*total_s, *count) = (*total_s + time.as_s(), *count + 1.0);
        }
    }
    totals.retain(|(_, count, _)| *count > 0.0);
    totals.sort_by(|one, other| other.0.total_cmp(&one.0));
    let tool = |(_, count, name): (f64, f64, &String)| {
        (name.clone(), per_request(Some(count / replay.requests.len() as f64)))
    };
    totals.into_iter().take(CALLEE_COUNT_MAX).map(tool).collect()
}

fn per_request(count: Option<f64>) -> String {
    count.map(|count| format!("{} calls per request", amount(count))).unwrap_or_default()
}

/// The names of the models and tools that use a resource.
fn users_of(loaded: &Loaded, resource: &ResourceLoad) -> Vec<String> {
    let holds = loaded.file.recording.iter().flat_map(|recording| &recording.holds);
    let tools = holds
        .filter(|(_, held)| ResourceId::pool(held) == resource.id)
        .map(|(span, _)| format!("tool {span}"));
    let models = loaded.scenario.named_models().into_iter().flat_map(|models| {
        let uses = |model: &&ModelConfig| {
            resource.server() == Some(&models.servers[usize::from(model.server)].id)
                || model.quotas.iter().any(|quota| models.quotas[usize::from(*quota)].id == resource.id)
        };
        models.list.iter().filter(uses).map(|model| format!("model {}", model.name)).collect::<Vec<_>>()
    });
    tools.chain(models).collect()
}
