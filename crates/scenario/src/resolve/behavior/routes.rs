//! Validates the routes, with their retry policies, fallbacks and circuit breakers.

use std::num::{NonZeroU16, NonZeroU32};

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::{Positive, Share};
use ceiling_model::swarm::{
    Balancing, BreakerConfig, CallTiming, Deployment, Models, Retry, RetryPolicy, Route,
};

use super::Context;
use crate::Preset;
use crate::file::body::BodyFile;
use crate::file::provider::CallRetryFile;
use crate::file::route::{BreakerFile, RetryPolicyFile, RouteFile};

/// The retry policy and the fallback of the model or route at `path`, as written.
struct Client<'a> {
    path: String,
    retry: Option<RetryPolicyFile>,
    fallback: Option<&'a str>,
}

/// Adds a route for each model, and then those of the scenario.
pub(super) fn add_routes(context: &mut Context<'_>, models: &mut Models) -> Option<()> {
    let file = context.file;
    let route_names: Vec<&str> = file.route.iter().map(|route| route.name.as_str()).collect();
    context.check_names("route", &route_names)?;
    let model_names: Vec<&str> = models.list.iter().map(|model| model.name.as_str()).collect();
    let (mut routes, mut clients) = (Vec::new(), Vec::new());
    for (index, model) in models.list.iter().enumerate() {
        let written = file.model.get(index);
        let retry = models.default_retry.filter(|_| written.is_none_or(|model| model.shares_provider(file)));
        let (name, deployments) = (model.name.clone(), vec![Deployment { model: index as u16, weight: 1.0 }]);
        routes.push(Route { name, deployments, balancing: Balancing::Random, retry, fallback: None });
        let (retry, fallback) =
            (written.and_then(|one| one.retry), written.and_then(|one| one.fallback.as_deref()));
        clients.push(Client { path: format!("model[{index}]"), retry, fallback });
    }
    for (index, route) in file.route.iter().enumerate() {
        let path = format!("route[{index}]");
        let deployments = deployments(context, &path, route, &model_names);
        routes.push(Route {
            name: route.name.clone(),
            deployments,
            balancing: route.balancing,
            retry: None,
            fallback: None,
        });
        clients.push(Client { path, retry: route.retry, fallback: route.fallback.as_deref() });
    }
    let names = [model_names, route_names].concat();
    for (route, client) in routes.iter_mut().zip(&clients) {
        let at = format!("{}.fallback", client.path);
        route.fallback = client.fallback.and_then(|name| context.index_of("model", &names, name, &at));
        let written = client
            .retry
            .or((client.fallback.is_some() && route.retry.is_none()).then(RetryPolicyFile::default));
        route.retry = written.map(|retry| retry_policy(context, &client.path, retry)).or(route.retry);
        if let Some(retry) = route.retry.as_mut().filter(|_| client.fallback.is_some()) {
            retry.attempt_count_max.get_or_insert(route.deployments.len() as u16);
        }
    }
    check_shared_settings(context);
    let is_acyclic = check_fallbacks(context, &routes, &clients);
    models.default_route = if file.route.is_empty() { 0 } else { models.list.len() as u16 };
    models.routes = routes;
    models.timing = CallTiming::ByModel;
    if !is_acyclic || models.routes.iter().any(|route| route.deployments.is_empty()) {
        return None;
    }
    Some(())
}

fn deployments(context: &mut Context<'_>, path: &str, file: &RouteFile, names: &[&str]) -> Vec<Deployment> {
    if names.contains(&file.name.as_str()) {
        context.reject(
            format!("{path}.name"),
            format!("a model is also named `{}`", file.name),
            "use another name",
        );
    }
    if file.models.len() > Route::DEPLOYMENTS_MAX {
        context.reject(
            format!("{path}.models"),
            "the route has too many models",
            format!("use at most {}", Route::DEPLOYMENTS_MAX),
        );
    }
    if file.models.is_empty() {
        context.reject(format!("{path}.models"), "the route has no model", "list the names of its models");
    }
    if !file.weights.is_empty() && file.weights.len() != file.models.len() {
        let message =
            format!("the route has {} models, but {} weights", file.models.len(), file.weights.len());
        context.reject(format!("{path}.weights"), message, "give one weight for each model");
    }
    // Dividing by the largest weight keeps sums finite.
    let largest = file.weights.iter().map(|weight| weight.get()).fold(0.0, f64::max);
    let deployment = |(index, name): (usize, &String)| {
        let at = format!("{path}.models[{index}]");
        if file.models[..index].contains(name) {
            context.reject(at, format!("the model `{name}` is listed twice"), "use `weights` instead");
            return None;
        }
        let weight = file.weights.get(index).map_or(1.0, |weight| weight.get() / largest);
        Some(Deployment { model: context.index_of("model", names, name, &at)?, weight })
    };
    file.models.iter().enumerate().filter_map(deployment).collect()
}

/// Reports a model that would take different timeouts or breakers from its routes, and a model's fallback that no call
/// can reach.
fn check_shared_settings(context: &mut Context<'_>) {
    let file = context.file;
    for (index, model) in file.model.iter().enumerate() {
        let routes: Vec<&RouteFile> =
            file.route.iter().filter(|route| route.models.contains(&model.name)).collect();
        let differ = [
            (
                "timeout",
                model.timeout.is_none() && routes.windows(2).any(|pair| pair[0].timeout != pair[1].timeout),
            ),
            (
                "breaker",
                model.breaker.is_none() && routes.windows(2).any(|pair| pair[0].breaker != pair[1].breaker),
            ),
        ];
        for (key, _) in differ.into_iter().filter(|(_, differs)| *differs) {
            let message = format!("the routes of the model `{}` do not agree on its `{key}`", model.name);
            context.reject(format!("model[{index}].name"), message, format!("set `{key}` in the model"));
        }
        let calls = file.body.iter().flat_map(BodyFile::all_actions).map(|action| &action.call);
        let fallbacks =
            file.model.iter().map(|one| &one.fallback).chain(file.route.iter().map(|one| &one.fallback));
        let is_called = calls.chain(fallbacks).flatten().any(|name| *name == model.name);
        if model.fallback.is_some() && !routes.is_empty() && !is_called {
            let message = "`fallback` has no effect: the model is called only through a route";
            context.reject(format!("model[{index}].fallback"), message, "move `fallback` to the route");
        }
    }
}

/// Reports a cycle of fallbacks. Returns whether there is none.
fn check_fallbacks(context: &mut Context<'_>, routes: &[Route], clients: &[Client<'_>]) -> bool {
    for (start, client) in clients.iter().enumerate() {
        let next = |index: &usize| routes[*index].fallback.map(usize::from);
        let chain: Vec<usize> = std::iter::successors(Some(start), next).take(routes.len() + 1).collect();
        if let Some(length) = chain[1..].iter().position(|index| *index == start) {
            let names: Vec<&str> =
                chain[..length + 2].iter().map(|index| routes[*index].name.as_str()).collect();
            let message = format!("the fallbacks form a cycle: {}", names.join(" → "));
            context.reject(
                format!("{}.fallback", client.path),
                message,
                "remove the `fallback` of the last model in the chain",
            );
            return false;
        }
    }
    true
}

fn retry_policy(context: &mut Context<'_>, path: &str, file: RetryPolicyFile) -> RetryPolicy {
    let defaults = CallRetryFile::default();
    let (wait, max_delay) =
        (file.wait.unwrap_or(defaults.wait), file.max_delay.unwrap_or(defaults.max_delay));
    let factor = Positive::get(file.factor.unwrap_or(defaults.factor));
    let (above, below) =
        (file.jitter.unwrap_or(defaults.jitter).get(), file.negative_jitter.map_or(0.0, Share::get));
    let mut check = |is_wrong: bool, key: &str, rule: &str, help: &str| {
        if is_wrong {
            context.reject(format!("{path}.retry.{key}"), format!("`{key}` must be {rule}"), help);
        }
    };
    check(factor < 1.0, "factor", "at least 1, or retry delays would shrink", "use 1 or more");
    let is_unbounded = file.max_attempts.is_none();
    check(
        is_unbounded && wait.is_zero(),
        "wait",
        "above zero",
        "use a duration such as \"2 s\", or set `max_attempts`",
    );
    check(is_unbounded && max_delay.is_zero(), "max_delay", "above zero", "use a duration such as \"1 min\"");
    // A delay between (1 − below) and (1 + above) times the nominal one is an addition to the shortest delay.
    let shortest = 1.0 - below;
    let (timeout, max_delay) = (wait.scaled(shortest), max_delay.scaled(shortest));
    RetryPolicy {
        attempt_count_max: file.max_attempts.map(NonZeroU16::get),
        backoff: Retry { timeout, factor, max_delay, jitter: (above + below) / shortest },
        heeds_retry_after: file.heeds_retry_after.unwrap_or(defaults.heeds_retry_after),
        retry_after_max: file.max_retry_after,
        stops_at_long_retry_after: file.stops_at_long_retry_after.unwrap_or(false),
    }
}

/// Validates the breaker of the model at `path`, which is called through `client`.
pub(super) fn breaker(
    context: &mut Context<'_>,
    path: &str,
    file: BreakerFile,
    client: Option<&Preset>,
) -> BreakerConfig {
    for (key, duration) in [("cooldown", file.cooldown), ("window", file.window)] {
        if duration.is_some_and(SimDuration::is_zero) {
            let message = format!("the breaker's `{key}` must be above zero");
            context.reject(format!("{path}.breaker.{key}"), message, "use a duration such as \"30 s\"");
        }
    }
    let opens_on_rate_limit = file.opens_on_rate_limit.unwrap_or(false);
    let has_condition = opens_on_rate_limit || file.failure_ratio.is_some();
    BreakerConfig {
        consecutive_count: file.consecutive_failures.map(NonZeroU32::get).or((!has_condition).then_some(3)),
        failure_ratio: file.failure_ratio.map(Share::get),
        attempt_count_min: file.min_attempts.map_or(5, NonZeroU32::get),
        window: file.window.unwrap_or(SimDuration::from_ms(60_000)),
        opens_on_rate_limit,
        cooldown: file.cooldown.unwrap_or(SimDuration::from_ms(30_000)),
        heeds_retry_after: client.is_some_and(|client| client.yields_to_retry_after(file.cooldown)),
        probes: file.probes.unwrap_or(false),
    }
}
