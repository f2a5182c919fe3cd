//! Privacy: what of a name may be written. Programs call their spans after addresses, files, queries and prompts.

use super::record::Names;

/// What has more words is a sentence.
const WORDS_MAX: usize = 6;
const LETTERS_MAX: usize = 60;
/// What the name of a host with a single dot ends in.
const DOMAINS: [&str; 10] = ["com", "net", "org", "dev", "cloud", "internal", "local", "lan", "corp", "svc"];

/// What the name of a file ends in.
const EXTENSIONS: [&str; 16] = [
    "csv", "doc", "docx", "html", "jpg", "json", "jsonl", "parquet", "pdf", "png", "pptx", "txt", "xls",
    "xlsx", "yaml", "zip",
];

/// The name up to its first word that may be a path, a host, a user or a value; `None` if nothing is left.
pub(super) fn public_name(name: &str) -> Option<String> {
    let words = name.split(|letter: char| letter.is_whitespace() || letter.is_control());
    let words: Vec<&str> = words.filter(|word| !word.is_empty()).collect();
    let public: Vec<&str> = words.iter().copied().take_while(|word| !is_private(word)).collect();
    let name: String = public.join(" ").chars().take(LETTERS_MAX).collect();
    (!name.is_empty() && words.len() <= WORDS_MAX).then(|| name.trim_end().to_owned())
}

fn is_private(word: &str) -> bool {
    let bare = word.trim_matches(|letter: char| !letter.is_alphanumeric());
    let has_port = bare.rsplit_once(':').is_some_and(|(_, port)| port.parse::<u16>().is_ok());
    let has_domain =
        bare.rsplit_once('.').is_some_and(|(host, last)| host.contains('.') || ends_host_or_file(last));
    word != "/" && word.contains(['/', '\\', '@', '=', '?', '"', '\'']) || has_port || has_domain
}

/// Two letters are a country, or the extension of a source file.
fn ends_host_or_file(ending: &str) -> bool {
    let is_short = ending.len() == 2 && ending.bytes().all(|letter| letter.is_ascii_alphabetic());
    is_short || DOMAINS.iter().chain(&EXTENSIONS).any(|known| known.eq_ignore_ascii_case(ending))
}

/// The names in a record, and whether they may appear in the scenario.
#[derive(Clone, Copy, Debug)]
pub(super) struct Naming<'a> {
    pub(super) names: &'a Names,
    pub(super) is_anonymous: bool,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hosts_and_files_are_cut_off_and_methods_and_versions_stay() {
        for name in ["read DB01.CORP", "read example.de", "read salaries.xlsx"] {
            assert_eq!(public_name(name).as_deref(), Some("read"));
        }
        for name in ["agent.plan", "chat model-4.1"] {
            assert_eq!(public_name(name).as_deref(), Some(name));
        }
    }
}
