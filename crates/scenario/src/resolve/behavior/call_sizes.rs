//! Checks the tokens of calls against the quotas, KV caches and prices of their models.
//!
//! Only calls of a constant size can be refused here. A run counts the others in `oversized_calls_per_request`.

use ceiling_core::random::Sampler;
use ceiling_model::swarm::{Action, Bodies, CallAction, Counted, ModelConfig, Models, Quota};
use ceiling_model::workload::{ArrivalPlan, Solve, TaskConfig, WorkloadPlan};

use super::bodies::path_of;
use super::{Context, hosting};
use crate::document::Mistake;
use crate::file::body::ActionFile;

/// A call, as far as it is known before a run.
struct KnownCall {
    route: u16,
    /// The least number of input tokens.
    input: u32,
    /// The least number of output tokens.
    output: u32,
    output_mean: f64,
    max_tokens: Option<u32>,
    has_tokens: bool,
    /// Whether the scenario gives the duration of the call.
    has_time: bool,
}

pub(super) fn check(
    context: &mut Context<'_>,
    models: &Models,
    bodies: Option<&Bodies>,
    plan: &WorkloadPlan,
) {
    let scenario = context.file;
    for (index, (body, file)) in bodies.iter().flat_map(|bodies| &bodies.list).zip(&scenario.body).enumerate()
    {
        let calls = body
            .action
            .flattened()
            .filter_map(|action| if let Action::Call(call) = action { Some(call) } else { None });
        for (position, call) in calls.enumerate() {
            let input = call.input.as_ref().or(body.prompt.as_ref());
            let prompt = least(input).saturating_add(body.shared_prompt);
            let known = KnownCall {
                route: call.route,
                input: body.compaction.map_or(prompt, |compaction| prompt.min(compaction.remaining_tokens)),
                output: least(call.output.as_ref()),
                output_mean: call.output.as_ref().map_or(0.0, Sampler::mean),
                max_tokens: call.max_tokens,
                has_tokens: input.is_some() || call.output.is_some() || body.shared_prompt > 0,
                has_time: call.time.is_some(),
            };
            let call_path = || {
                let seen_count = std::cell::Cell::new(0);
                let is_call = |action: &ActionFile| {
                    action.call.is_some() && seen_count.replace(seen_count.get() + 1) == position
                };
                path_of(&format!("body[{index}].do"), &file.actions, &is_call).unwrap_or_default()
            };
            if let Some(error) = error_of(models, &known) {
                context.findings.report(error.also(call_path(), "this call"));
            } else if let Some(error) = missing_output(models, call).or_else(|| cut_output(models, &known)) {
                context.findings.report(error.at(call_path()));
            }
        }
    }
    let is_recorded = matches!(&plan.arrivals, ArrivalPlan::Trace(trace) if trace.has_tokens)
        && plan.graph.is_a_task_alone();
    let mut errors = plain_steps(bodies, plan).filter(|_| !is_recorded).filter_map(|config| {
        let (input, output) = (least(config.input_tokens.as_ref()), least(config.output_tokens.as_ref()));
        let known = KnownCall {
            route: models.default_route,
            input,
            output,
            output_mean: config.output_tokens.as_ref().map_or(0.0, Sampler::mean),
            max_tokens: None,
            has_tokens: config.has_tokens(),
            has_time: matches!(config.solve, Solve::Drawn(_)),
        };
        error_of(models, &known).or_else(|| Some(cut_output(models, &known)?.at("model")))
    });
    errors.next().into_iter().for_each(|error| context.findings.report(error));
    check_free_tokens(context);
}

/// The distributions of the steps that agents run without a body.
fn plain_steps<'a>(
    bodies: Option<&'a Bodies>,
    plan: &'a WorkloadPlan,
) -> impl Iterator<Item = &'a TaskConfig> {
    let steps = &plan.graph.steps;
    (0..plan.kinds.0.len().max(1)).flat_map(move |kind| {
        let own = plan.kinds.0.get(kind);
        let config = move |step: usize| match steps.is_empty() {
            true => own.map_or(&plan.task, |kind| &kind.task),
            false => own.and_then(|kind| kind.steps.get(step)).unwrap_or(&plan.steps[step]),
        };
        let is_plain = move |step: &usize| {
            bodies.is_none_or(|bodies| bodies.of_steps[kind][*step].is_none())
                && steps.get(*step).is_none_or(|step| !step.is_human)
        };
        (0..steps.len().max(1)).filter(is_plain).map(config)
    })
}

/// The fewest tokens that a distribution gives, if it is a constant, and otherwise 0.
fn least(tokens: Option<&Sampler>) -> u32 {
    tokens.filter(|tokens| tokens.is_constant()).map_or(0, |tokens| (tokens.mean() + 0.5) as u32)
}

/// The error of a call whose tokens are unknown to a quota, or which no model of its route can ever admit.
fn error_of(models: &Models, call: &KnownCall) -> Option<Mistake> {
    let route = &models.routes[usize::from(call.route)];
    let deployments = || route.deployments.iter().map(|one| &models.list[usize::from(one.model)]);
    let quotas_of = |model: &ModelConfig| -> Vec<&Quota> {
        let quotas = model.quotas.iter().map(|index| &models.quotas[usize::from(*index)]);
        quotas.filter(|quota| quota.counts != Counted::Requests).collect()
    };
    let chain =
        std::iter::successors(Some(route), |route| Some(&models.routes[usize::from(route.fallback?)]));
    let reachable =
        chain.flat_map(|route| &route.deployments).map(|one| &models.list[usize::from(one.model)]);
    if let Some(quota) = reachable.flat_map(quotas_of).next().filter(|_| !call.has_tokens) {
        let error =
            Mistake::new("the quota requires token counts, but a model call has none").at(quota.key.clone());
        return Some(error.help("give the call an `output` and its body a `prompt`, or set `workload.tokens` for a step without a body"));
    }
    if let Some(error) = hosting_error(models, call) {
        return Some(error);
    }
    let exceeded = |model: &ModelConfig| {
        // A cache that does not count may hold all of the input.
        let input =
            if model.cache.is_some() && !model.accounting.counts_cached_tokens { 0 } else { call.input };
        let needed = |quota: &Quota| {
            model.accounting.needed(quota.counts, input, call.output, call.max_tokens.or(model.max_tokens))
        };
        quotas_of(model)
            .into_iter()
            .map(|quota| (quota, needed(quota)))
            .find(|(quota, needed)| *needed > quota.capacity)
    };
    let all: Vec<(&Quota, u128)> = deployments().map(exceeded).collect::<Option<_>>()?;
    let (quota, needed) = all.first().filter(|_| route.fallback.is_none())?;
    let message = format!(
        "a model call needs {needed} tokens of this quota, but at most {} are ever available",
        quota.capacity
    );
    let help = "raise the quota, shorten the call or its `max_tokens`, or give the model a `fallback`";
    Some(Mistake::new(message).at(quota.key.clone()).help(help))
}

/// The error of a call that a self-hosted model cannot time or cannot hold.
fn hosting_error(models: &Models, call: &KnownCall) -> Option<Mistake> {
    let deployments = &models.routes[usize::from(call.route)].deployments;
    let index = deployments
        .iter()
        .map(|one| usize::from(one.model))
        .find(|one| models.hosting(&models.list[*one]).is_some())?;
    let (message, help) = match call {
        KnownCall { has_tokens: false, .. } => (
            "a self-hosted model needs token counts, but a call to it has none",
            "give the call an `output` and its body a `prompt`, or set `workload.tokens` for a step without a body",
        ),
        KnownCall { has_time: true, .. } => (
            "the server determines the duration of a call, but a call to it has its own",
            "remove the `time` of the call, or the `solve` of the step",
        ),
        _ => {
            let limit = call.max_tokens.or(models.list[index].max_tokens).unwrap_or(u32::MAX);
            return hosting::never_fits(models, call.route, call.input, call.output.min(limit));
        }
    };
    Some(Mistake::new(message).at(format!("model[{index}].server")).help(help))
}

/// The models that a route calls before any fallback.
fn first_models(models: &Models, route: u16) -> impl Iterator<Item = &ModelConfig> {
    models.routes[usize::from(route)].deployments.iter().map(|one| &models.list[usize::from(one.model)])
}

/// The error of a call whose output would be neither billed nor timed, although it has a price.
fn missing_output(models: &Models, call: &CallAction) -> Option<Mistake> {
    if call.output.is_some() || call.time.is_some() {
        return None;
    }
    let model =
        first_models(models, call.route).find(|model| model.prices.is_some_and(|all| all.output > 0))?;
    let error = Mistake::new(format!("the call has no `output`, but `{}` bills output tokens", model.name));
    Some(
        error.help("set the tokens of the answer, such as `output = 300`, or `output = 0` if there are none"),
    )
}

/// The error of a call whose mean output exceeds `max_tokens` at every model of its route.
fn cut_output(models: &Models, call: &KnownCall) -> Option<Mistake> {
    let limits = first_models(models, call.route).map(|model| call.max_tokens.or(model.max_tokens));
    let limit = limits.collect::<Option<Vec<u32>>>()?.into_iter().max()?;
    let (mean, name) = (call.output_mean.round(), &models.routes[usize::from(call.route)].name);
    (mean.is_finite() && mean > f64::from(limit)).then(|| {
        Mistake::new(format!(
            "`max_tokens` cuts the answers of `{name}` to {limit} tokens, but their mean is {mean}"
        ))
        .help("raise `max_tokens`, or lower `output`")
    })
}

/// Reports `cached` fractions next to named models, because such tokens would be neither billed nor counted.
fn check_free_tokens(context: &mut Context<'_>) {
    let workload = &context.file.workload;
    let of_history =
        workload.tokens.history.map(|history| ("workload.tokens.history".to_owned(), history.cached));
    let steps = workload.workflow.iter().flat_map(|workflow| &workflow.step).enumerate();
    let of_steps =
        steps.filter_map(|(index, step)| Some((format!("workload.workflow.step[{index}]"), step.cached?)));
    for (path, _) in of_history.into_iter().chain(of_steps).filter(|(_, cached)| !cached.is_zero()) {
        let message = "`cached` makes tokens free, so it cannot be combined with models or bodies";
        let help = "give the model a `cache`, and the step a `[[body]]` with `continues_session = true`";
        context.reject(format!("{path}.cached"), message, help);
    }
}
