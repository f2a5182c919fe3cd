//! Finds out from its bodies whether a kind of work uses a resource.

use std::collections::BTreeSet;

use ceiling_core::metrics::ResourceId;
use ceiling_model::swarm::{Action, Bodies, Models, ServerConfig};

use crate::Scenario;

/// Whether requests of the `kind` with this index may use the resource with this `id`. All kinds share what no body names.
pub fn may_use(scenario: &Scenario, kind: usize, id: &ResourceId) -> bool {
    if let ResourceId::AdmissionOf(name) = id {
        return scenario.workload.kinds.0.get(kind).is_none_or(|own| own.name == *name);
    }
    let Some(actions) = scenario.bodies.as_ref().and_then(|bodies| actions_of(bodies, kind)) else {
        return true;
    };
    let models = &scenario.models;
    let is_own = |action: &&Action| match action {
        Action::Call(call) => is_on_route(models, call.route, id),
        Action::Tool(tool) => tool.quota.is_some_and(|index| models.quotas[usize::from(index)].id == *id),
        Action::Holding(index, _) => scenario.pool_id((*index).into()) == *id,
        _ => matches!(action, Action::Replay(_)),
    };
    let held = &scenario.workload.held;
    let of_steps = held
        .needs
        .iter()
        .flat_map(|needs| needs.throughout.iter().chain(needs.for_parts.iter().map(|(index, _)| index)));
    let is_of_steps =
        of_steps.chain(&held.of_workflows).any(|index| scenario.pool_id((*index).into()) == *id);
    let is_stated_pool = (0..held.resources.len()).any(|index| scenario.pool_id(index) == *id);
    let is_of_bodies = id.server().is_some() || matches!(id, ResourceId::SharedQuota(_)) || is_stated_pool;
    !is_of_bodies || is_of_steps || actions.iter().any(is_own)
}

/// Whether the `batch`, which is the index of a kind, can delay work of another kind at the resource with this `id`.
pub fn may_delay_others(scenario: &Scenario, batch: usize, id: &ResourceId) -> bool {
    let kinds = &scenario.workload.kinds.0;
    let rejects = |server: &ServerConfig| Some(&server.id) == id.server() && server.queue_capacity.is_some();
    let follows_priority = match id {
        ResourceId::Agents(_) | ResourceId::Gate(_) | ResourceId::Pool { .. } => true,
        ResourceId::Server(..) => !scenario.models.servers.iter().any(rejects),
        _ => false,
    };
    let is_delayed = |other: &usize| {
        *other != batch && !(follows_priority && kinds[*other].priority > kinds[batch].priority)
    };
    may_use(scenario, batch, id)
        && (0..kinds.len()).filter(is_delayed).any(|other| may_use(scenario, other, id))
}

/// All actions of a `kind`, with those of its subagents and turns. Returns `None` if a step of it has no body.
fn actions_of(bodies: &Bodies, kind: usize) -> Option<Vec<&Action>> {
    let mut unseen: Vec<u16> = bodies.of_steps.get(kind)?.iter().copied().collect::<Option<_>>()?;
    let mut seen = BTreeSet::new();
    let mut actions = Vec::new();
    while let Some(body) = unseen.pop() {
        for action in bodies.list[usize::from(body)].action.flattened() {
            let started = match action {
                Action::Spawn(_, spawn) => Some(spawn.body),
                Action::Post(post) => Some(post.body),
                _ => None,
            };
            unseen.extend(started.filter(|body| seen.insert(*body)));
            actions.push(action);
        }
    }
    Some(actions)
}

/// Whether `id` is a limit of a model of the route with this index, or of its fallbacks.
fn is_on_route(models: &Models, index: u16, id: &ResourceId) -> bool {
    let route = |index: u16| models.routes.get(usize::from(index));
    let routes = std::iter::successors(route(index), |one| route(one.fallback?)).take(models.routes.len());
    let mut called = routes.flat_map(|one| &one.deployments).map(|one| &models.list[usize::from(one.model)]);
    called.any(|model| {
        id.server() == Some(&models.servers[usize::from(model.server)].id)
            || model.quotas.iter().any(|quota| models.quotas[usize::from(*quota)].id == *id)
    })
}
