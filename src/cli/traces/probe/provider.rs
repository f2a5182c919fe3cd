//! Looks for signs that model calls reach a paid provider: in the environment, and in the spans.

use opentelemetry_proto::tonic::common::v1::KeyValue;
use opentelemetry_proto::tonic::common::v1::any_value::Value as Typed;
use opentelemetry_proto::tonic::trace::v1::Span;

use super::address::{host_of, is_loopback};
use super::options::ProbeOptions;
use crate::cli::terminal::exit::Failure;
use crate::cli::traces::record::inherited_environment;

/// The domains of providers' APIs.
const DOMAINS: &str = "openai.com anthropic.com openai.azure.com cognitiveservices.azure.com ai.azure.com \
    generativelanguage.googleapis.com aiplatform.googleapis.com mistral.ai cohere.com cohere.ai groq.com together.xyz \
    together.ai fireworks.ai openrouter.ai deepseek.com x.ai perplexity.ai cerebras.ai deepinfra.com \
    router.huggingface.co ai-gateway.vercel.sh";
/// The starts of the variables `…_API_KEY` and `…_BASE_URL` of providers.
const PROVIDERS: &str = "OPENAI ANTHROPIC AZURE GEMINI GOOGLE MISTRAL COHERE GROQ TOGETHER FIREWORKS OPENROUTER \
    DEEPSEEK XAI PERPLEXITY PPLX CEREBRAS DEEPINFRA SAMBANOVA NVIDIA MOONSHOT DASHSCOPE REPLICATE AI_GATEWAY CO_ AWS HF_";
/// The endings of the variables with a key for models.
const KEY_ENDINGS: [&str; 5] = ["_API_KEY", "_API_TOKEN", "_AUTH_TOKEN", "_AD_TOKEN", "_TOKEN_BEDROCK"];
/// The endings of the variables and attributes that have the address of an API, in lowercase.
const BASE_ENDINGS: [&str; 4] = ["base_url", "api_base", "baseurl", "endpoint"];
const ADDRESS_ATTRIBUTES: [&str; 5] =
    ["server.address", "url.full", "http.url", "http.host", "net.peer.name"];
/// The starts of the attributes of a model call.
const MODEL_ATTRIBUTES: [&str; 4] = ["gen_ai.request.model", "gen_ai.usage.", "llm.", "ai.model."];
/// A shorter key is a placeholder, such as `none`.
const KEY_BYTES_MIN: usize = 16;

const HELP: &str = "point the application at a mock model (docs/how-to/probe-your-service.md), or accept the cost \
    with `--allow-paid`";

/// Fails if the environment has a provider's key but no mock of that provider. An application that is already running has
/// no placeholders, and may have this environment. Not every instrumentation records addresses, so its spans may never
/// show a paid call.
pub(super) fn check_environment(options: &ProbeOptions) -> Result<(), Failure> {
    let environment = inherited_environment();
    let has_mock = |provider: &str| {
        let is_own = |name: &str| name.to_uppercase().starts_with(provider) && is_base(name);
        let bases = environment.iter().filter(|(name, url)| is_own(name) && !url.is_empty());
        let hosts: Vec<String> = bases.map(|(_, url)| host_of(url)).collect();
        !hosts.is_empty() && hosts.iter().all(|host| is_loopback(host))
    };
    let is_paid = |name: &str| {
        KEY_ENDINGS.iter().any(|ending| name.ends_with(ending))
            && PROVIDERS.split(' ').any(|provider| name.starts_with(provider) && !has_mock(provider))
    };
    match environment.iter().find(|(name, key)| key.len() >= KEY_BYTES_MIN && is_paid(&name.to_uppercase())) {
        Some((name, _)) if !options.allow_paid => Err(Failure::usage(format!(
            "the running application may reach a paid provider: {name} is set, and no base URL of that provider is on \
             this machine"
        ))
        .help(format!("stop the application and name it after `--`, {HELP}"))),
        _ => Ok(()),
    }
}

/// The host of a span that calls a known provider, or that calls a model on another machine.
pub(super) fn paid_host(span: &Span) -> Option<String> {
    let is_of_model = |pair: &KeyValue| MODEL_ATTRIBUTES.iter().any(|start| pair.key.starts_with(start));
    let is_model_call = span.attributes.iter().any(is_of_model);
    let host = |pair: &KeyValue| {
        let Some(Typed::StringValue(url)) = &pair.value.as_ref()?.value else { return None };
        let is_address = ADDRESS_ATTRIBUTES.contains(&pair.key.as_str()) || is_base(&pair.key);
        let host = Some(url).filter(|_| is_address).map(|url| host_of(url))?;
        let calls_model = is_model_call || url.contains("/chat/completions");
        (is_provider(&host) || calls_model && !host.is_empty() && !is_loopback(&host)).then_some(host)
    };
    span.attributes.iter().find_map(host)
}

pub(super) fn paid(host: &str) -> Failure {
    Failure::invalid(format!(
        "the probe has stopped, because model calls seem to reach a paid provider: {host}"
    ))
    .help(HELP)
}

fn is_base(name: &str) -> bool {
    let name = name.to_lowercase();
    BASE_ENDINGS.iter().any(|ending| name.ends_with(ending)) || name.starts_with("aws_endpoint_url")
}

fn is_provider(host: &str) -> bool {
    let is_in = |domain: &str| {
        host.strip_suffix(domain).is_some_and(|rest| rest.is_empty() || rest.ends_with(['.', '-']))
    };
    DOMAINS.split(' ').any(is_in) || host.starts_with("bedrock") && is_in("amazonaws.com")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cli::traces::record::attribute;

    #[test]
    fn a_provider_or_a_remote_model_is_paid_but_a_remote_database_is_not() {
        let is_paid = |pairs: &[(&str, &str)]| {
            let text =
                |(key, value): &(&str, &str)| attribute((*key).into(), Typed::StringValue((*value).into()));
            paid_host(&Span { attributes: pairs.iter().map(text).collect(), ..Span::default() }).is_some()
        };
        let model = ("gen_ai.request.model", "small");
        assert!(is_paid(&[("url.full", "https://api.anthropic.com/v1/messages")]));
        assert!(is_paid(&[model, ("gen_ai.openai.api_base", "https://llm.example.com/v1/")]));
        assert!(!is_paid(&[model, ("server.address", "localhost")]));
        assert!(!is_paid(&[("server.address", "db.example.com")]));
    }
}
