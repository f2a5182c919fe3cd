//! Finds the limits on requests and model calls that can have an effect, and what becomes of the calls that a quota rejects.
//!
//! A limit that is far out of reach must not keep a search from using queueing theory.

use std::borrow::Cow;
use std::collections::BTreeSet;

use ceiling_core::stations::Renewal;
use ceiling_model::swarm::{Action, AdmissionConfig, Counted, Learning, ModelConfig, Models, Quota, Route};
use ceiling_model::workload::ArrivalPlan;

use crate::Scenario;

/// A limit is distant if it is this multiple of what the agents or the clients can use.
pub(crate) const DISTANCE_FACTOR: f64 = 10.0;

/// The admission control of a scenario, and the limits of its models.
#[derive(Clone, Copy, Debug)]
pub struct ServiceLimits<'a> {
    pub(crate) scenario: &'a Scenario,
}

impl<'a> ServiceLimits<'a> {
    /// The scenario without admission control, and without a model that only sets limits, where these have no effect at
    /// `agent_count` agents.
    pub fn without_distant(self, agent_count: u32) -> Cow<'a, Scenario> {
        let scenario = self.scenario;
        let mut near = Cow::Borrowed(scenario);
        if scenario.agents.are_as_needed() {
            return near;
        }
        if scenario.admission.as_ref().is_some_and(|admission| self.admits_all(admission, agent_count)) {
            near.to_mut().admission = None;
        }
        if self.serves_all(agent_count) {
            let default_prices = scenario.models.default_prices;
            near.to_mut().models = Models { default_prices, ..Models::default() };
        }
        near
    }

    /// Open arrivals reach any limit in an overload, which then differs if requests are rejected.
    fn admits_all(self, admission: &AdmissionConfig, agent_count: u32) -> bool {
        let arrivals = &self.scenario.workload.arrivals;
        let maxima = admission.kind_maxima.iter().chain([&admission.in_progress_max]);
        let distant_count = DISTANCE_FACTOR * arrivals.client_count(agent_count) as f64;
        (matches!(arrivals, ArrivalPlan::Closed { .. }) || !admission.can_reject())
            && maxima.flatten().all(|count| f64::from(*count) >= distant_count)
    }

    fn serves_all(self, agent_count: u32) -> bool {
        let scenario = self.scenario;
        let Some(server) = scenario.models.default_server() else { return false };
        scenario.named_models().is_none()
            && !scenario.models.have_failures()
            && server.slowdown == 0.0
            && server.pool.rule.is_none()
            && server
                .concurrency
                .is_none_or(|count| f64::from(count) >= DISTANCE_FACTOR * f64::from(agent_count))
            && self.quotas_in_reach(agent_count).next().is_none()
    }

    /// The most requests that admission control lets be in progress, if it limits those of every kind.
    pub fn admitted_count_max(self) -> Option<u64> {
        let admission = self.scenario.admission.as_ref()?;
        let maxima = admission.kind_maxima.iter().map(|count| count.map(u64::from));
        let of_kinds = maxima.sum::<Option<u64>>().filter(|count| *count > 0);
        of_kinds.into_iter().chain(admission.in_progress_max.map(u64::from)).min()
    }

    /// Whether work may leave a queue unserved: at a `max_wait`, a `queue_capacity`, a timeout, or after its last attempt.
    pub fn bounds_queues(self) -> bool {
        let Scenario { admission, models, topologies, workload, .. } = self.scenario;
        self.scenario.can_abandon()
            || topologies.iter().flat_map(|one| one.learning.stores(1)).any(|store| store.places.is_some())
            || admission.as_ref().is_some_and(AdmissionConfig::can_reject)
            || self.scenario.inbox().is_some_and(|inbox| inbox.capacity.is_some())
            || workload.held.resources.iter().any(|resource| resource.kills)
            || models.list.iter().any(|model| model.timeout.is_some())
            || models.can_abandon()
                && (!models.quotas.is_empty()
                    || models.servers.iter().any(|one| one.queue_capacity.is_some()))
    }

    /// Whether a quota is never restored.
    pub fn has_final_quota(self) -> bool {
        self.scenario.models.quotas.iter().any(|quota| quota.renewal == Renewal::Never)
    }

    /// The quotas, without those that are distant at `agent_count` agents. No quota of named models counts as distant.
    pub fn quotas_in_reach(self, agent_count: u32) -> impl Iterator<Item = &'a Quota> {
        let scenario = self.scenario;
        let agent_count = if scenario.agents.are_as_needed() { u32::MAX } else { agent_count };
        let calls_hz = DISTANCE_FACTOR * f64::from(agent_count) / scenario.workload.solve_s_mean();
        let is_in_reach = move |quota: &&Quota| {
            let per_call =
                if quota.counts == Counted::Requests { Some(1.0) } else { scenario.workload.tokens_mean() };
            per_call.is_none_or(|per_call| quota.allowed_in(1.0) < per_call * calls_hz)
        };
        let are_named = scenario.named_models().is_some();
        scenario.models.quotas.iter().filter(move |quota| are_named || is_in_reach(quota))
    }

    /// The names of the models to which a limit of the default server does not apply, because they have their own.
    pub fn models_with_own_limits(self) -> impl Iterator<Item = &'a str> {
        let models = &self.scenario.models;
        let has_concurrency = models.default_server().is_some_and(|server| server.concurrency.is_some());
        let lacks_limit = move |model: &&ModelConfig| {
            let has_own_server = model.server != 0 && models.hosting(model).is_none();
            (has_own_server && has_concurrency)
                || models.default_quotas().any(|quota| !model.quotas.contains(&quota))
        };
        models.list.iter().filter(lacks_limit).map(|model| model.name.as_str())
    }

    /// Whether every call that the quota with this index rejects can run out of attempts, and so fail or go to a fallback.
    pub fn sheds_calls_at(self, quota: u16) -> bool {
        let models = &self.scenario.models;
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
    pub fn alternatives_to<'m>(self, models: &'m Models, quota: u16) -> Vec<Vec<&'m ModelConfig>> {
        let of_route = |route: &'m Route| {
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
    fn routes_through(self, models: &Models, quota: u16) -> Vec<&Route> {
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
    fn first_routes(self, models: &Models, default_route: u16) -> Vec<u16> {
        let bodies = self.scenario.bodies.as_ref();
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
