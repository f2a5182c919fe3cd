//! Takes the providers' keys from the processes that a probe starts, so that these cannot spend money.
//!
//! A dotenv loader does not override a variable that is set, so a placeholder also hides a key in a file.

use std::collections::{BTreeMap, BTreeSet};
use std::process::Command;

use super::options::ProbeOptions;
use super::secrets::{PLACEHOLDER, is_in, replacement};
use crate::cli::terminal::output::eprint_text;
use crate::cli::traces::record::{Environment, dotenv_variables, inherited_environment};

/// The keys that get a placeholder even if they are not set. The SDKs prefer them to a login that is stored in a file.
const KNOWN_KEYS: &str = "OPENAI_API_KEY AZURE_OPENAI_API_KEY AZURE_OPENAI_AD_TOKEN AZURE_API_KEY AZURE_AI_API_KEY \
    ANTHROPIC_API_KEY ANTHROPIC_AUTH_TOKEN GOOGLE_API_KEY GEMINI_API_KEY GOOGLE_GENERATIVE_AI_API_KEY \
    GOOGLE_APPLICATION_CREDENTIALS CLOUDSDK_AUTH_ACCESS_TOKEN AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY \
    AWS_BEARER_TOKEN_BEDROCK MISTRAL_API_KEY GROQ_API_KEY TOGETHER_API_KEY TOGETHERAI_API_KEY TOGETHER_AI_API_KEY \
    FIREWORKS_API_KEY FIREWORKS_AI_API_KEY OPENROUTER_API_KEY DEEPSEEK_API_KEY XAI_API_KEY COHERE_API_KEY CO_API_KEY \
    HF_TOKEN HUGGING_FACE_HUB_TOKEN HUGGINGFACEHUB_API_TOKEN HUGGINGFACE_API_KEY PERPLEXITY_API_KEY \
    PERPLEXITYAI_API_KEY PPLX_API_KEY CEREBRAS_API_KEY DEEPINFRA_API_KEY SAMBANOVA_API_KEY NVIDIA_API_KEY \
    MOONSHOT_API_KEY DASHSCOPE_API_KEY REPLICATE_API_TOKEN AI_GATEWAY_API_KEY VOYAGE_API_KEY JINA_API_KEY \
    ELEVENLABS_API_KEY DEEPGRAM_API_KEY TAVILY_API_KEY SERPER_API_KEY SERPAPI_API_KEY EXA_API_KEY BRAVE_API_KEY \
    FIRECRAWL_API_KEY E2B_API_KEY";
/// The variables that select a cloud's identity without a key. They are removed.
const IDENTITIES: &str = "AWS_PROFILE AWS_DEFAULT_PROFILE AWS_ROLE_ARN AWS_CONTAINER_CREDENTIALS_FULL_URI \
    AWS_CONTAINER_CREDENTIALS_RELATIVE_URI AZURE_CLIENT_CERTIFICATE_PATH";
/// The settings that hide stored logins and the identity of the machine.
const WITHOUT_LOGINS: [(&str, &str); 5] = [
    ("AWS_SHARED_CREDENTIALS_FILE", "/dev/null"),
    ("AWS_CONFIG_FILE", "/dev/null"),
    ("AWS_EC2_METADATA_DISABLED", "true"),
    ("AZURE_CONFIG_DIR", "/dev/null"),
    ("AZURE_TOKEN_CREDENTIALS", "EnvironmentCredential"),
];
/// A shorter value could be in a request by chance.
const OWN_TOKEN_BYTES_MIN: usize = 6;

/// The changes to the environment of the application and of each command.
#[derive(Clone, Default)]
pub(super) struct Placeholders {
    /// A variable without a value is removed.
    variables: BTreeMap<String, Option<String>>,
    /// The variables whose value the application would have had.
    replaced: BTreeSet<String>,
}

impl Placeholders {
    /// There are none with `--allow-paid`, or if the probe starts no process.
    pub(super) fn of(options: &ProbeOptions) -> Placeholders {
        if options.allow_paid || !options.starts_processes() {
            return Placeholders::default();
        }
        let mut environment = dotenv_variables();
        environment.extend(inherited_environment());
        let mut variables = presets(&environment);
        let request = options.header.iter().chain(&options.url).chain(&options.body).chain(&options.command);
        // The application needs the token with which the probe's requests authenticate.
        let is_sent = |value: &str| {
            value.len() >= OWN_TOKEN_BYTES_MIN && request.clone().any(|text| text.contains(value))
        };
        for (name, value) in &environment {
            if is_in(IDENTITIES, name) {
                variables.insert(name.clone(), None);
            } else if is_in(KNOWN_KEYS, name) {
                variables.insert(name.clone(), Some(PLACEHOLDER.to_owned()));
            } else if let Some(public) = replacement(name, value).filter(|_| !is_sent(value)) {
                variables.entry(name.clone()).or_insert(Some(public));
            }
        }
        environment.retain(|name, value| {
            !value.is_empty() && variables.get(name).is_some_and(|new| new.as_ref() != Some(value))
        });
        Placeholders { variables, replaced: environment.into_keys().collect() }
    }

    /// Names the replaced variables.
    pub(super) fn announce(&self) {
        if !self.replaced.is_empty() {
            let names: Vec<&str> = self.replaced.iter().map(String::as_str).collect();
            eprint_text(format_args!(
                "note: so that the probe costs no money, it withholds the credentials in {}\n  \
                 = help: pass one that the application needs as in `-- env NAME=\"$NAME\" python app.py`, or all with \
                 `--allow-paid`",
                names.join(", ")
            ));
        }
    }

    pub(super) fn apply(&self, command: &mut Command) {
        for (name, value) in &self.variables {
            match value {
                Some(value) => command.env(name, value),
                None => command.env_remove(name),
            };
        }
    }
}

/// The variables that every application gets.
fn presets(environment: &Environment) -> BTreeMap<String, Option<String>> {
    let value = |name: &str| environment.get(name).map(String::as_str).filter(|value| !value.is_empty());
    // The region may have been in the hidden file, and a client of AWS needs one.
    let region = value("AWS_REGION").or(value("AWS_DEFAULT_REGION")).unwrap_or("us-east-1");
    // With keys for both OpenAI and Azure, OpenAI's Python module fails unless it is told which to use.
    let api_type = if value("AZURE_OPENAI_ENDPOINT").is_some() { "azure" } else { "openai" };
    let defaults = [("AWS_REGION", region), ("AWS_DEFAULT_REGION", region), ("OPENAI_API_TYPE", api_type)];
    let unset = defaults.into_iter().filter(|(name, _)| value(name).is_none());
    let presets = KNOWN_KEYS.split(' ').map(|name| (name, PLACEHOLDER)).chain(WITHOUT_LOGINS).chain(unset);
    presets.map(|(name, value)| (name.to_owned(), Some(value.to_owned()))).collect()
}
