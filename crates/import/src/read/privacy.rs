//! Removes private data from span names, which often contain addresses, files, queries or prompts.

pub(crate) mod aliases;
mod credentials;
pub(crate) mod words;

use std::borrow::Cow;

use super::record::id_of;

/// A name with more words is treated as free text, and dropped entirely.
const WORDS_MAX: usize = 6;
const CHARACTERS_MAX: usize = 60;
/// A word of a script without spaces is treated as free text if it has more characters.
const UNSPACED_COUNT_MAX: usize = 8;
/// A text with more credentials is hashed as a whole, which bounds the memory.
const CREDENTIAL_COUNT_MAX: usize = 10_000;
/// The words that instrumentations put before or after a dot.
const KINDS: [&str; 6] = ["agent", "chain", "llm", "task", "tool", "workflow"];
/// The suffixes that identify a host name with only one dot.
const DOMAINS: [&str; 10] = ["com", "net", "org", "dev", "cloud", "internal", "local", "lan", "corp", "svc"];

/// The extensions that identify a file name.
const EXTENSIONS: [&str; 16] = [
    "csv", "doc", "docx", "html", "jpg", "json", "jsonl", "parquet", "pdf", "png", "pptx", "txt", "xls",
    "xlsx", "yaml", "zip",
];

/// A longer part of a word is a key if it has a digit.
const PART_BYTES_MAX: usize = 20;

/// Truncates a name before its first word that may be a path, a host, a user or a value. Returns `None` if nothing
/// remains, or if the name has too many words.
pub(crate) fn public_name(name: &str) -> Option<String> {
    truncated(name, is_private)
}

/// Like [`public_name`], for the name of a span. Code often builds these from data, so any word with a dot that does not
/// look like a method or a version counts as a host.
pub(crate) fn public_span_name(name: &str) -> Option<String> {
    let has_domain =
        |word: &str| word.rsplit_once('.').is_some_and(|(first, last)| !is_method_or_version(first, last));
    truncated(name, |word| {
        is_private(word) || has_domain(word.trim_matches(|character: char| !character.is_alphanumeric()))
    })
}

/// Removes the vendor, the owner of a fine-tuned model, and a revision. An address or a path stays, and counts as private.
pub(crate) fn model_name(text: &str) -> &str {
    let text = aliases::without_tail(text);
    if text.contains("://") || text.starts_with('/') {
        return text;
    }
    let name = text.rsplit('/').next().unwrap_or(text);
    let name = name.strip_prefix("ft:").and_then(|rest| rest.split(':').next()).unwrap_or(name);
    let vendors = ["amazon.", "anthropic.", "cohere.", "deepseek.", "meta.", "mistral.", "openai.", "qwen."];
    let of_bedrock = vendors.into_iter().find_map(|vendor| name.split_once(vendor)?.1.split(':').next());
    of_bedrock.unwrap_or(name)
}

/// Removes the number of an instance from the name of a service.
pub(crate) fn service_stem(name: &str) -> &str {
    name.trim_end_matches(|last: char| last.is_ascii_digit()).trim_end_matches([' ', '-', '_'])
}

/// Removes what starts a formula in CSV.
pub(crate) fn without_formula(name: &str) -> &str {
    name.trim_start_matches(|first: char| first.is_whitespace() || matches!(first, '=' | '+' | '-' | '@'))
}

/// Replaces each credential in the value of the attribute `key` with a hash, and leaves the rest of the text.
pub fn without_credentials<'t>(key: &str, text: &'t str) -> Cow<'t, str> {
    let mut found: Vec<_> = credentials::stated(text).take(CREDENTIAL_COUNT_MAX).collect();
    if found.len() == CREDENTIAL_COUNT_MAX || credentials::is_label(key) {
        return hashed(text).into();
    }
    if found.is_empty() {
        return text.into();
    }
    found.sort_by_key(|range| range.start);
    let mut public = String::new();
    let mut end = 0;
    for range in found {
        if range.start >= end {
            public.extend([&text[end..range.start], &hashed(&text[range.clone()])]);
        }
        end = end.max(range.end);
    }
    (public + &text[end..]).into()
}

fn hashed(text: &str) -> String {
    format!("id={:016x}", id_of(text))
}

/// The words of a name before the first one with a credential.
fn before_credentials(name: &str) -> &str {
    credentials::first_in_name(name)
        .map_or(name, |start| name[..start].trim_end_matches(|character: char| !character.is_whitespace()))
}

fn truncated(name: &str, is_private: impl Fn(&str) -> bool) -> Option<String> {
    let is_gap = |character: char| character.is_whitespace() || character.is_control();
    if name.split(is_gap).filter(|word| !word.is_empty()).nth(WORDS_MAX).is_some() {
        return None;
    }
    let words = before_credentials(name).split(is_gap).filter(|word| !word.is_empty());
    let public: Vec<&str> = words.take_while(|word| !is_private(word)).collect();
    let name: String = public.join(" ").chars().take(CHARACTERS_MAX).collect();
    (!name.is_empty()).then(|| name.trim_end().to_owned())
}

fn is_private(word: &str) -> bool {
    let bare = word.trim_matches(|character: char| !character.is_alphanumeric());
    let has_port = bare.rsplit_once(':').is_some_and(|(_, port)| port.parse::<u16>().is_ok());
    let has_domain =
        bare.rsplit_once('.').is_some_and(|(host, last)| host.contains('.') || ends_host_or_file(last));
    is_key(word)
        || word != "/" && word.contains(['/', '\\', '@', '=', '?', '"', '\''])
        || has_port
        || has_domain
        || is_unspaced_text(word)
}

fn is_key(word: &str) -> bool {
    let bare = word.trim_matches(|character: char| !character.is_alphanumeric());
    bare.starts_with("sk-")
        || bare
            .split(['-', '_', '.'])
            .any(|part| part.len() > PART_BYTES_MAX && part.contains(char::is_numeric))
}

fn is_unspaced_text(word: &str) -> bool {
    word.chars().filter(|character| is_unspaced(*character)).count() > UNSPACED_COUNT_MAX
}

/// Returns `true` for a known suffix, or for any two letters, which may be a country domain or a source file extension.
fn ends_host_or_file(ending: &str) -> bool {
    let is_short = ending.len() == 2 && ending.bytes().all(|character| character.is_ascii_alphabetic());
    is_short || DOMAINS.iter().chain(&EXTENSIONS).any(|known| known.eq_ignore_ascii_case(ending))
}

/// Whether `first.last` is a name such as `planner.agent`, `Planner.make_plan` or `model-4.1`.
fn is_method_or_version(first: &str, last: &str) -> bool {
    let is_version = first.ends_with(char::is_numeric) && last.starts_with(char::is_numeric);
    let is_class = first.starts_with(char::is_uppercase) && first.contains(char::is_lowercase);
    is_version
        || is_class && last.starts_with(char::is_lowercase)
        || KINDS.contains(&first)
        || KINDS.contains(&last)
}

/// Whether a character is Thai, Lao, Tibetan, Burmese, Khmer, Japanese or Chinese.
fn is_unspaced(character: char) -> bool {
    matches!(u32::from(character), 0x0e00..=0x109f | 0x1780..=0x17ff | 0x3000..=0x9fff | 0x2_0000..=0x3_ffff)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hosts_and_files_are_removed_but_methods_and_versions_are_kept() {
        for name in ["read DB01.CORP", "read example.de", "read salaries.xlsx"] {
            assert_eq!(public_name(name).as_deref(), Some("read"));
        }
        for name in ["agent.plan", "chat model-4.1"] {
            assert_eq!(public_span_name(name).as_deref(), Some(name));
        }
    }

    /// Invented credentials, in parts so that no scanner takes them for real ones.
    const CREDENTIALS: [[&str; 2]; 14] = [
        ["AK", "IAFAKE0EXAMPLE0KEY"],
        ["h", "f_FakeExampleTokenNotReal"],
        ["(gh", "p_fake)"],
        ["key_xo", "xb-1-fake"],
        ["ey", "JhbGciOiJub25lIn0.fake.x"],
        ["postgres://app:", "fake@db:5432/main"],
        ["redis://:", "fake@cache"],
        ["app:", "fake@10.0.0.1"],
        ["Bearer ", "fake"],
        ["Authorization: Basic ", "fakeOnB3"],
        ["password: ", "fake"],
        ["x-api-key:", "fake"],
        ["--password ", "fake"],
        ["/v1?token=", "fake&page=2"],
    ];

    #[test]
    fn no_name_or_text_retains_a_credential() {
        for credential in CREDENTIALS.map(|parts| parts.concat()) {
            let name = format!("use {credential}");
            let json =
                serde_json::json!({ "text": format!("a\n{credential} b"), "next_token": 5 }).to_string();
            let text = without_credentials("input.value", &json).into_owned();
            assert!(serde_json::from_str::<serde_json::Value>(&text).is_ok(), "{text}");
            for public in [public_name(&name).expect("a word remains"), text] {
                assert!(!public.to_lowercase().contains("fake"), "{public}");
            }
        }
        for random in ["qZxWvbTnMkLpRsdYhGfJ", "a1b2c3d4e5f6a7b8", "aB3/xY7+kLm9/Qr2sT/uV4wX+yZ6"] {
            assert_eq!(public_name(&format!("use {random}")).as_deref(), Some("use"));
        }
    }

    #[test]
    fn names_that_resemble_credentials_remain() {
        let names = "hf_hub_download,token refresh,auth:login,reset password,task-runner,Basic Agent,xai-grok-4,\
            ChatPromptTemplateWithHistory,Qwen3-235B-A22B-Instruct-2507-FP8,RunActivity:call_model,apiGatewayHandler";
        for name in names.split(',') {
            assert_eq!(public_name(name).as_deref(), Some(name));
        }
    }

    #[test]
    fn a_job_may_have_a_dot_but_a_span_may_not() {
        assert_eq!(public_name("build.linux").as_deref(), Some("build.linux"));
        for name in ["read db.prod", "read john.van_dyke", "read 请总结张三的病历并告诉我"] {
            assert_eq!(public_span_name(name).as_deref(), Some("read"));
        }
    }
}
