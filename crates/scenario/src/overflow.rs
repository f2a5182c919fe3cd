//! Finds what becomes of the calls that a quota rejects.

use std::collections::BTreeSet;

use ceiling_model::swarm::{Action, ModelConfig, Models, Route};

use super::Scenario;

impl Scenario {
    /// Whether every call that the quota with this index rejects can run out of attempts, and so fail or go to a fallback.
    pub fn sheds_calls_at(&self, quota: u16) -> bool {
        let models = &self.models;
        let routes = self.routes_through(models, quota);
        let is_bounded = |route: &&Route| route.retry.is_some_and(|retry| retry.attempt_count_max.is_some());
        // The default retry policy counts if work calls the first route, even if that has another.
        let is_bounded_by_default = models.have_default_attempt_limit()
            && models.default_quotas().any(|index| index == quota)
            && self.first_routes(models, 0).contains(&0);
        is_bounded_by_default || (!routes.is_empty() && routes.iter().all(is_bounded))
    }

    /// For each route that uses the quota with this index, the models that can take a call which it has rejected: the others
    /// of that route, and those of its fallback.
    pub fn alternatives_to<'a>(&self, models: &'a Models, quota: u16) -> Vec<Vec<&'a ModelConfig>> {
        let of_route = |route: &'a Route| {
            let is_retried = route.retry.is_none_or(|retry| retry.attempt_count_max != Some(1));
            let fallback = route.fallback.map(|index| &models.routes[usize::from(index)]);
            let all = is_retried
                .then_some(route)
                .into_iter()
                .chain(fallback)
                .flat_map(|one| models_of(models, one));
            all.filter(|model| !model.quotas.contains(&quota)).collect()
        };
        self.routes_through(models, quota).into_iter().map(of_route).collect()
    }

    /// The routes that work calls, directly or as a fallback, and that have a model with this quota.
    fn routes_through<'a>(&self, models: &'a Models, quota: u16) -> Vec<&'a Route> {
        let mut unseen = self.first_routes(models, models.default_route);
        let mut called = BTreeSet::new();
        while let Some(index) = unseen.pop() {
            let route = models.routes.get(usize::from(index)).filter(|_| called.insert(usize::from(index)));
            unseen.extend(route.and_then(|route| route.fallback));
        }
        let routes = called.into_iter().map(|index| &models.routes[index]);
        routes.filter(|route| models_of(models, route).any(|model| model.quotas.contains(&quota))).collect()
    }

    /// The routes that work calls directly, if a step without a body calls `default_route`.
    fn first_routes(&self, models: &Models, default_route: u16) -> Vec<u16> {
        let bodies = self.bodies.as_ref();
        let has_plain_step =
            bodies.is_none_or(|bodies| bodies.of_steps.iter().flatten().any(Option::is_none));
        let mut routes = Vec::from_iter(has_plain_step.then_some(default_route));
        for action in bodies.iter().flat_map(|bodies| &bodies.list).flat_map(|body| body.action.flattened()) {
            match action {
                Action::Call(call) => routes.push(call.route),
                Action::Replay(_) => routes.extend((0..).take(models.routes.len())),
                _ => (),
            }
        }
        routes
    }
}

fn models_of<'a>(models: &'a Models, route: &'a Route) -> impl Iterator<Item = &'a ModelConfig> {
    route.deployments.iter().map(|one| &models.list[usize::from(one.model)])
}
