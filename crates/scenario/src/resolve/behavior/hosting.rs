//! Validates the replicas of self-hosted models, and the calls that they get.

use std::num::NonZeroU32;

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::Positive;
use ceiling_model::swarm::{Bodies, Hosting, Models, ReplayOp};
use ceiling_model::workload::TokenConfig;
use ceiling_serving::{FleetConfig, REPLICA_COUNT_MAX, Router, Timing};

use super::Context;
use crate::document::Mistake;
use crate::file::ScenarioFile;
use crate::file::model::ModelFile;
use crate::file::server::{RouterFile, ServerFile};

/// Whether any model is self-hosted.
pub(super) fn has_servers(file: &ScenarioFile) -> bool {
    file.model.iter().any(|model| model.server.is_some())
}

/// Builds the replicas of the model at `path`, if it is self-hosted.
pub(super) fn hosting(context: &mut Context<'_>, path: &str, model: &ModelFile) -> Option<Hosting> {
    let file = model.server.as_ref()?;
    let of_provider = [
        ("time_to_first_token", model.time_to_first_token.is_some()),
        ("time_per_output_token", model.time_per_output_token.is_some()),
        ("time_per_input_token", model.time_per_input_token.is_some()),
        ("latency_cv", model.latency_cv.is_some()),
        ("slowdown", model.slowdown.is_some()),
        ("cache", model.cache.is_some()),
    ];
    for (key, _) in of_provider.into_iter().filter(|(_, is_set)| *is_set) {
        let message =
            format!("`{key}` cannot be combined with `server`, which determines the latency and the cache");
        context.reject(format!("{path}.{key}"), message, format!("remove `{key}`"));
    }
    let replicas_path = format!("{path}.server.replicas");
    if file.replicas.highest() == 0 {
        context.reject(
            replicas_path,
            "a server without replicas cannot answer any call",
            "set `replicas` to 1 or more",
        );
    } else if file.replicas.highest() > REPLICA_COUNT_MAX {
        let help = "simulate a part of the fleet, with the same part of the load";
        context.reject(
            replicas_path,
            format!("a server can have at most {REPLICA_COUNT_MAX} replicas"),
            help,
        );
    }
    let timing = timing(file);
    if timing.decode_step_s(1.0, 0.0) == 0.0 {
        let help = "use the time per output token of a single call, such as \"20 ms\"";
        context.reject(format!("{path}.server.step"), "a decode step must take time", help);
    }
    let fleet = FleetConfig {
        replica_count: file.replicas.highest().clamp(1, REPLICA_COUNT_MAX),
        kv_tokens: file.kv_tokens.map(NonZeroU32::get),
        running_max: file.max_running.map(NonZeroU32::get),
        router: match file.router {
            Some(RouterFile::Random) => Router::Random,
            Some(RouterFile::LeastLoaded) | None => Router::LeastLoaded,
            Some(RouterFile::PrefixAffinity) => Router::PrefixAffinity,
        },
        caches_answers: file.caches_answers.unwrap_or(true),
        timing,
    };
    let measured_call_count = file.measured_calls.map(Positive::get);
    Some(Hosting { fleet, measured_call_count, is_prefill_guessed: file.prefill_is_guessed })
}

fn timing(file: &ServerFile) -> Timing {
    let seconds = |time: Option<SimDuration>| time.unwrap_or_default().as_s();
    Timing {
        step_s: file.step.as_s(),
        batch_s: seconds(file.step_per_sqrt_call),
        call_s: seconds(file.step_per_call),
        context_s: seconds(file.step_per_1k_context) / 1e3,
        prefill_s: file.prefill_per_1k_tokens.as_s() / 1e3,
        delay_s: seconds(file.delay),
    }
}

/// The latency of a lone call with a short context. It only serves estimates.
pub(super) fn idle_latency(file: &ServerFile) -> TokenConfig {
    let timing = timing(file);
    let step_s = timing.decode_step_s(1.0, 0.0);
    TokenConfig { base_s: timing.delay_s + step_s, per_output_s: step_s, per_input_s: timing.prefill_s }
}

/// The error of a call with these tokens that no model of its route has the memory for, unless it has a fallback.
pub(super) fn never_fits(models: &Models, route: u16, input: u32, output: u32) -> Option<Mistake> {
    let route = &models.routes[usize::from(route)];
    let capacity = |model: u16| {
        let fleet = models.hosting(&models.list[usize::from(model)])?.fleet;
        Some((fleet.kv_tokens.filter(|_| !fleet.fits(input, output))?, model))
    };
    let capacities: Vec<(u32, u16)> =
        route.deployments.iter().map(|one| capacity(one.model)).collect::<Option<_>>()?;
    let (kv_tokens, model) = capacities.into_iter().max().filter(|_| route.fallback.is_none())?;
    let message = format!(
        "a call with {input} input and {output} output tokens can never fit into a KV cache of {kv_tokens}"
    );
    let help = "raise `kv_tokens`, shorten the call, or give the model a `fallback`";
    Some(Mistake::new(message).at(format!("model[{model}].server.kv_tokens")).help(help))
}

/// Reports the largest recorded call that can never fit, and a recording whose calls to a self-hosted model have no tokens.
pub(super) fn check_recorded_calls(context: &mut Context<'_>, models: &Models, bodies: Option<&Bodies>) {
    let Some(replay) = bodies.and_then(Bodies::replay) else { return };
    let mut largest: Vec<Option<(u32, u32)>> = vec![None; models.routes.len()];
    for op in &replay.ops {
        if let ReplayOp::Call { route, tokens, .. } = op {
            let input = tokens.input.saturating_add(tokens.cache_write).saturating_add(tokens.cache_read);
            let known = &mut largest[usize::from(*route)];
            let calls = known.iter().copied().chain([(input, tokens.output)]);
            *known = calls.max_by_key(|(input, output)| u64::from(*input) + u64::from(*output));
        }
    }
    for (route, (input, output)) in (0..).zip(largest).filter_map(|(route, call)| Some((route, call?))) {
        if let Some(error) = never_fits(models, route, input, output) {
            context.findings.report(error.also("recording.file", "this recording"));
        } else if (input, output) == (0, 0) && models.hosting(models.first_of(route)).is_some() {
            let message = "a self-hosted model needs token counts, but the recorded calls have none";
            context.reject(
                "recording.file",
                message,
                "record the token usage of the calls, and import again",
            );
        }
    }
}
