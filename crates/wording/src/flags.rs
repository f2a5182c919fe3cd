//! Formats arguments that work when pasted into a shell.

use std::fmt::Display;

/// An apostrophe within single quotes. An answer is the same on every system, so it has that of a POSIX shell.
const POSIX_APOSTROPHE: &str = r"'\''";

/// Quotes an argument if a shell would split or expand it. The shell writes `apostrophe` within single quotes.
pub fn quoted(text: impl Display, apostrophe: &str) -> String {
    let text = text.to_string();
    let is_plain = |character: char| character.is_alphanumeric() || "_-+./:,=@%".contains(character);
    if !text.is_empty() && text.chars().all(is_plain) {
        return text;
    }
    format!("'{}'", text.replace('\'', apostrophe))
}

/// The flags that apply these overrides, and set an agent count.
pub fn flags(settings: &[String], agent_count: Option<u32>) -> String {
    let overrides = settings.iter().map(|setting| format!("--set {}", quoted(setting, POSIX_APOSTROPHE)));
    agent_count
        .map(|count| format!("--agents {count}"))
        .into_iter()
        .chain(overrides)
        .collect::<Vec<_>>()
        .join(" ")
}
