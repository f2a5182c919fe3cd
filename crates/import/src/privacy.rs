//! Removes private data from span names, which often contain addresses, files, queries or prompts.

use super::record::Names;

/// A name with more words is treated as free text, and dropped entirely.
const WORDS_MAX: usize = 6;
const CHARACTERS_MAX: usize = 60;
/// A word of a script without spaces is treated as free text if it has more characters.
const UNSPACED_COUNT_MAX: usize = 8;

/// The words that may follow a dot. Any other word may end a host name or a file name.
const METHODS: [&str; 28] = [
    "agent",
    "answer",
    "call",
    "chain",
    "chat",
    "complete",
    "completion",
    "completions",
    "connect",
    "create",
    "embed",
    "execute",
    "generate",
    "invoke",
    "kickoff",
    "llm",
    "plan",
    "predict",
    "query",
    "request",
    "response",
    "retrieve",
    "run",
    "search",
    "step",
    "task",
    "tool",
    "workflow",
];

/// Truncates a name before its first word that may be a path, a host, a user or a value. Returns `None` if nothing
/// remains, or if the name has too many words.
pub(super) fn public_name(name: &str) -> Option<String> {
    let words = name.split(|character: char| character.is_whitespace() || character.is_control());
    let words: Vec<&str> = words.filter(|word| !word.is_empty()).collect();
    let public: Vec<&str> = words.iter().copied().take_while(|word| !is_private(word)).collect();
    let name: String = public.join(" ").chars().take(CHARACTERS_MAX).collect();
    (!name.is_empty() && words.len() <= WORDS_MAX).then(|| name.trim_end().to_owned())
}

fn is_private(word: &str) -> bool {
    let bare = word.trim_matches(|character: char| !character.is_alphanumeric());
    let has_port = bare.rsplit_once(':').is_some_and(|(_, port)| port.parse::<u16>().is_ok());
    let has_domain = bare
        .rsplit_once('.')
        .is_some_and(|(first, last)| first.contains('.') || !is_method_or_version(first, last));
    let is_text = word.chars().filter(|character| is_unspaced(*character)).count() > UNSPACED_COUNT_MAX;
    let is_key = bare.starts_with("sk-")
        || bare.split(['-', '_', '.']).any(|part| part.len() > 20 && part.contains(char::is_numeric));
    is_key
        || word != "/" && word.contains(['/', '\\', '@', '=', '?', '"', '\''])
        || has_port
        || has_domain
        || is_text
}

/// Whether `first.last` is a name such as `agent.plan`, `Planner.make_plan` or `model-4.1`.
fn is_method_or_version(first: &str, last: &str) -> bool {
    let is_version = first.ends_with(char::is_numeric) && last.starts_with(char::is_numeric);
    is_version || last.contains('_') || METHODS.iter().any(|known| known.eq_ignore_ascii_case(last))
}

/// Whether a character is Thai, Lao, Tibetan, Burmese, Khmer, Japanese or Chinese.
fn is_unspaced(character: char) -> bool {
    matches!(u32::from(character), 0x0e00..=0x109f | 0x1780..=0x17ff | 0x3000..=0x9fff | 0x2_0000..=0x3_ffff)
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
    fn hosts_and_files_are_removed_but_methods_and_versions_are_kept() {
        for name in [
            "read DB01.CORP",
            "read example.de",
            "read salaries.xlsx",
            "read db.prod",
            "read 请总结张三的病历并告诉我",
        ] {
            assert_eq!(public_name(name).as_deref(), Some("read"));
        }
        for name in ["agent.plan", "chat model-4.1", "Planner.make_plan", "研究员"] {
            assert_eq!(public_name(name).as_deref(), Some(name));
        }
    }
}
