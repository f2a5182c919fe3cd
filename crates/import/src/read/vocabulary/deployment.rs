//! Recognizes how a system is deployed: its provider, its frameworks, its health checks and the sampling of its traces.

use super::{Facts, Field};
use crate::read::record::{CONTRADICTED_SAMPLER, Record};

/// The parts of a host name that identify a provider.
const HOSTS: [(&str, &str); 7] = [
    ("api.openai.com", "openai"),
    ("api.anthropic.com", "anthropic"),
    ("generativelanguage.", "gemini"),
    ("bedrock", "bedrock"),
    ("ai.azure.", "azure"),
    (".cognitive", "azure"),
    ("aiplatform.", "vertex"),
];
/// The parts of a name that identify an open model, or that of a provider without a preset.
const OTHER_MODELS: &[&str] = &[
    "llama", "qwen", "mistral", "mixtral", "deepseek", "gemma", "glm", "kimi", "minimax", "grok", "gpt-oss",
    "phi-", "nemotron",
];
/// All that [`preset`] looks for in the name of a model, apart from [`OTHER_MODELS`], and in that of a provider.
const MODEL_CUES: [&str; 5] = ["@", "/", "anthropic.claude", "claude", "gemini"];
const PROVIDER_CUES: [&str; 9] =
    ["vertex", "bedrock", "aws", "azure", "az.ai", "anthropic", "gemini", "google", "gcp.gen_ai"];
/// The words in the name of a policy that keeps every trace of its kind.
const POLICY_WORDS: [&str; 5] = ["slow", "latency", "err", "fail", "status"];
/// From this value, a `sampleRate` is that of audio.
const AUDIO_RATE_MIN: f64 = 8e3;
/// A lower sampling rate is ignored as invalid.
const SAMPLED_RATIO_MIN: f64 = 1e-9;

/// The preset of the provider that has served a call. A client library names its own maker for any compatible server.
pub(super) fn preset(facts: &Facts<'_>) -> Option<&'static str> {
    let address = facts.text(Field::Address);
    let host = address.and_then(known_host);
    let provider = host.map(|(_, provider)| provider).or(facts.text(Field::Provider))?.to_lowercase();
    let model = facts.text(Field::Model).unwrap_or_default().to_lowercase();
    let is = |words: &[&str]| words.iter().any(|word| provider.contains(word));
    let is_model = |words: &[&str]| words.iter().any(|word| model.contains(word));
    let is_unknown_host = address.is_some() && host.is_none();
    if is(&["vertex"]) || is_model(&["@"]) {
        None
    } else if is(&["bedrock", "aws"]) || is_model(&["anthropic.claude"]) {
        Some("bedrock")
    } else if is_model(OTHER_MODELS) {
        None
    } else if is(&["azure", "az.ai"]) {
        (!is_model(&["claude"])).then_some("azure_openai")
    } else if is(&["anthropic"]) {
        Some("anthropic")
    } else if is(&["gemini", "google", "gcp.gen_ai"]) {
        (!is_model(&["claude"])).then_some("gemini")
    } else if is_unknown_host || is_model(&["claude", "gemini", "/"]) {
        None
    } else {
        provider.starts_with("openai").then_some("openai")
    }
}

fn known_host(address: &str) -> Option<(&'static str, &'static str)> {
    HOSTS.into_iter().find(|(part, _)| address.contains(part))
}

/// The part of an address that identifies its provider.
pub(super) fn host_cue(address: &str) -> Option<&'static str> {
    known_host(address).map(|(part, _)| part)
}

/// The parts of a model's name that decide its preset.
pub(super) fn model_cues(model: &str) -> impl Iterator<Item = &'static str> {
    let model = model.to_lowercase();
    MODEL_CUES.iter().chain(OTHER_MODELS).copied().filter(move |cue| model.contains(cue))
}

/// A name of known words that gives the same preset as `provider`.
pub(super) fn provider_cues(provider: &str) -> String {
    let provider = provider.to_lowercase();
    let first = if provider.starts_with("openai") { "openai" } else { "other" };
    let cues = PROVIDER_CUES.into_iter().filter(|cue| provider.contains(cue));
    std::iter::once(first).chain(cues).collect::<Vec<_>>().join(":")
}

/// A name of known words that means the same as `sampler`.
pub(super) fn sampler_cues(sampler: &str) -> String {
    let policy = POLICY_WORDS.into_iter().find(|word| sampler.to_lowercase().contains(word));
    let ending = ["traceidratio", "always_on"].into_iter().find(|ending| sampler.ends_with(ending));
    std::iter::once("other").chain(policy).chain(ending).collect::<Vec<_>>().join(":")
}

/// The number of traces that a sampled one stands for, or 0 if no rate is stated. Notes a sampler without a rate.
pub(super) fn weight(facts: &Facts<'_>, record: &mut Record) -> f32 {
    let sampler = facts.text(Field::Sampler);
    let is_random = sampler.is_some_and(|name| name == "probabilistic" || name.ends_with("traceidratio"));
    let ratio = (facts.text(Field::TraceState).and_then(ratio_of_state))
        .or_else(|| facts.number(Field::SampledRatio))
        .or_else(|| facts.number(Field::SamplerArgument).filter(|_| is_random))
        .or_else(|| Some(facts.number(Field::SampledPercent)? / 100.0))
        .or_else(|| Some(1.0 / facts.number(Field::SampledOneIn).filter(|count| *count < AUDIO_RATE_MIN)?))
        .filter(|ratio| (SAMPLED_RATIO_MIN..=1.0).contains(ratio));
    let is_explained =
        |name: &str| name == "const" || name.ends_with("always_on") || is_random && ratio.is_some();
    if sampler.is_some() || ratio.is_some() {
        let file = record.file_sampling();
        file.has_ratio |= ratio.is_some();
        file.is_parent_based |=
            sampler == Some("parentbased_traceidratio") && ratio.is_some_and(|ratio| ratio < 1.0);
        file.is_contradicted |= sampler == Some(CONTRADICTED_SAMPLER);
        file.has_other_sampler |= !sampler.is_none_or(is_explained);
    }
    ratio.map_or(0.0, |ratio| (1.0 / ratio) as f32)
}

/// Whether the named policy of a tail sampler keeps every trace of its kind.
pub(super) fn is_preferred(facts: &Facts<'_>) -> Option<bool> {
    let policy = facts.text(Field::Sampler)?.to_lowercase();
    Some(POLICY_WORDS.iter().any(|word| policy.contains(word)))
}

/// The probability in a W3C trace state: `th` is the rejected fraction in hexadecimal, and `p` a negative power of two.
fn ratio_of_state(state: &str) -> Option<f64> {
    let entry = state.split(',').find_map(|entry| entry.trim().strip_prefix("ot="))?;
    entry.split(';').find_map(|pair| match pair.split_once(':')? {
        ("th", hex) => {
            Some(1.0 - u64::from_str_radix(hex, 16).ok()? as f64 / libm::exp2(4.0 * hex.len() as f64))
        }
        ("p", power) => Some(libm::exp2(-f64::from(power.parse::<u8>().ok()?))),
        _ => None,
    })
}

/// The frameworks that are recognized in the name of an instrumentation.
pub(super) const FRAMEWORKS: [&str; 9] =
    ["fastapi", "celery", "temporal", "sqlalchemy", "httpx", "aiohttp", "gunicorn", "flask", "django"];

/// The starts of span names, each with its framework and whether the span is the work of a queue's worker.
const FRAMEWORK_STARTS: [(&str, &str, bool); 6] = [
    ("RunActivity:", "temporal", true),
    ("StartActivity:", "temporal", false),
    ("RunWorkflow:", "temporal", false),
    ("run/", "celery", true),
    ("apply_async/", "celery", false),
    ("fastapi.", "fastapi", false),
];
const FASTAPI_ENDING: &str = " http send";

/// The framework that gives a span this name, and whether the span is the work of a queue's worker.
pub(super) fn framework_of_span(name: &str) -> Option<(&'static str, bool)> {
    match FRAMEWORK_STARTS.into_iter().find(|(start, ..)| name.starts_with(start)) {
        Some((_, framework, is_worker)) => Some((framework, is_worker)),
        None => (!framework_ending(name).is_empty()).then_some(("fastapi", false)),
    }
}

/// The start of a span's name that shows its framework.
pub(super) fn framework_start(name: &str) -> Option<&'static str> {
    FRAMEWORK_STARTS.into_iter().map(|(start, ..)| start).find(|start| name.starts_with(start))
}

/// The end of a span's name that shows its framework, or an empty text.
pub(super) fn framework_ending(name: &str) -> &'static str {
    let has_ending = name.strip_suffix(FASTAPI_ENDING).is_some_and(|rest| rest.contains([':', '/', '.']));
    if has_ending { FASTAPI_ENDING } else { "" }
}

/// Whether a request with this route or name comes from a health check or a scraper of metrics.
pub(super) fn is_health_check(route: &str, facts: &Facts<'_>) -> bool {
    !health_cue(route).is_empty() || facts.text(Field::UserAgent).and_then(client_cue).is_some()
}

/// The part of a user agent that shows a health check.
pub(super) fn client_cue(client: &str) -> Option<&'static str> {
    ["kube-probe", "HealthCheck", "Health Check", "GoogleHC", "Prometheus"]
        .into_iter()
        .find(|name| client.contains(name))
}

/// The end of a health check's route if `route` is one, or else an empty text.
pub(super) fn health_cue(route: &str) -> &'static str {
    const PATHS: &[&str] = &[
        "health",
        "healthz",
        "healthcheck",
        "health_check",
        "health-check",
        "live",
        "livez",
        "liveness",
        "ready",
        "readyz",
        "readiness",
        "ping",
        "metrics",
    ];
    let last = route.split('?').next().and_then(|path| path.trim_end_matches('/').rsplit_once('/'));
    if last.is_some_and(|(_, last)| PATHS.contains(&last.trim_start_matches('_'))) { "/health" } else { "" }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::read::vocabulary::Attributes;

    fn facts(attributes: &Value) -> Facts<'_> {
        Facts::from_attributes(Attributes::read(Some(attributes)))
    }

    #[test]
    fn the_server_and_the_model_overrule_the_client_library() {
        for (provider, address, model, expected) in [
            ("openai", "", "gpt-5", Some("openai")),
            ("openai", "eu.openai.azure.com", "prod", Some("azure_openai")),
            ("openai", "localhost", "gpt-5", None),
            ("openai", "", "Qwen3-8B", None),
            ("anthropic.messages", "", "m", Some("anthropic")),
            ("anthropic", "", "us.anthropic.claude-sonnet-4", Some("bedrock")),
            ("anthropic", "", "claude-sonnet-4@20250514", None),
            ("gcp.gemini", "", "gemini-2.5-pro", Some("gemini")),
        ] {
            let all =
                json!({ "gen_ai.system": provider, "server.address": address, "llm.model_name": model });
            assert_eq!(preset(&facts(&all)), expected, "{all}");
        }
    }

    #[test]
    fn each_convention_gives_its_weight() {
        for (attributes, expected, is_unstated) in [
            (json!({ "w3c.tracestate": "dd=p:1,ot=rv:ab;th:c" }), 4.0, false),
            (json!({ "w3c.tracestate": "ot=p:3" }), 8.0, false),
            (json!({ "sampler.type": "probabilistic", "sampler.param": 0.1 }), 10.0, false),
            (json!({ "sampler.type": "ratelimiting", "sampler.param": 0.5 }), 0.0, true),
            (json!({ "sampler.type": "const", "sampler.param": 1 }), 0.0, false),
            (json!({ "_MS.sampleRate": 25 }), 4.0, false),
            (json!({ "SampleRate": 20 }), 20.0, false),
            (json!({ "sampleRate": 16_000 }), 0.0, false),
        ] {
            let mut record = Record::default();
            let found = (weight(&facts(&attributes), &mut record), record.file_sampling().has_other_sampler);
            assert_eq!(found, (expected, is_unstated), "{attributes}");
        }
    }
}
