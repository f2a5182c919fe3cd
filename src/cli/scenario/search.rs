//! `ceiling list WORD…`: searches the names and descriptions of keys and metrics.

use std::collections::BTreeSet;
use std::fmt::Write;

use ceiling_core::quantities::{closest, listed};

use super::index::{Entry, entries};
use crate::cli::terminal::exit::{Failure, Outcome};
use crate::cli::terminal::output::print_text;

/// Where an entry has the words of a query, from the best match to the worst.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    /// The query is the entry's name, with or without its tables.
    Exact,
    Name,
    Path,
    /// A description has the words next to each other.
    Phrase,
    Scattered,
}

/// Prints the entries that have all words of `query`. Suggests one of the `topics` if `query` resembles it.
pub(super) fn search(query: &str, topics: &[&str]) -> Outcome {
    let entries = entries();
    let wanted = words(query);
    let mut matches: Vec<_> = entries.iter().filter_map(|entry| best_match(entry, &wanted)).collect();
    if wanted.is_empty() || matches.is_empty() {
        let message = format!("no topic, key or metric matches `{query}`");
        return Err(Failure::usage(message).help(hint(query, topics, &entries)));
    }
    matches.sort_by_key(|(rank, ..)| *rank);
    let mut text: String = matches.iter().map(|(_, path, entry)| entry_text(entry, path, &wanted)).collect();
    if let Some(topic) = closest(query, topics.iter().copied()) {
        let _ = writeln!(text, "\nFor the topic, run `ceiling list {topic}`.");
    }
    print_text(&text)
}

/// The rank of `entry`, and the path that has this rank.
fn best_match<'a>(entry: &'a Entry, wanted: &[String]) -> Option<(Rank, &'a str, &'a Entry)> {
    let text = words(&format!("{} {}", entry.description, entry.details.join(" ")));
    let ranked =
        entry.paths.iter().filter_map(|path| Some((rank(path, &text, wanted)?, path.as_str(), entry)));
    ranked.min_by_key(|(rank, ..)| *rank)
}

fn rank(path: &str, text: &[String], wanted: &[String]) -> Option<Rank> {
    let name = words(path.rsplit('.').next()?);
    let path = words(path);
    let is_phrase = |run: &[String]| run.iter().zip(wanted).all(|(word, one)| is_match(word, one));
    if path.ends_with(wanted) && wanted.len() >= name.len() {
        Some(Rank::Exact)
    } else if wanted.iter().all(|one| has_word(&name, one)) {
        Some(Rank::Name)
    } else if wanted.iter().all(|one| has_word(&path, one)) {
        Some(Rank::Path)
    } else if text.windows(wanted.len().max(1)).any(is_phrase) {
        Some(Rank::Phrase)
    } else {
        wanted.iter().all(|one| has_word(&path, one) || has_word(text, one)).then_some(Rank::Scattered)
    }
}

/// Describes `entry` under `path`, with only those details that explain why it matches.
fn entry_text(entry: &Entry, path: &str, wanted: &[String]) -> String {
    let mut text = format!("{path} ({})\n    {}\n", entry.label, entry.description);
    let shown = words(&text);
    for detail in &entry.details {
        let detail = detail.strip_prefix(&entry.description).unwrap_or(detail).trim_start();
        if wanted.iter().any(|one| !has_word(&shown, one) && has_word(&words(detail), one)) {
            let _ = writeln!(text, "    {detail}");
        }
    }
    let others: Vec<&str> = entry.paths.iter().map(String::as_str).filter(|other| *other != path).collect();
    if !others.is_empty() {
        let _ = writeln!(text, "    Also: {}", others.join(", "));
    }
    text
}

fn hint(query: &str, topics: &[&str], entries: &[Entry]) -> String {
    let topic = closest(query, topics.iter().copied()).map(str::to_owned);
    match topic.or_else(|| corrected(query, entries)) {
        Some(near) => format!("did you mean `ceiling list {near}`?"),
        None => format!("try fewer or other words, or a topic: {}", listed(topics, "or")),
    }
}

/// Replaces each word of `query` with the closest known word, if the result has a match.
fn corrected(query: &str, entries: &[Entry]) -> Option<String> {
    let texts = entries.iter().flat_map(|entry| entry.paths.iter().chain([&entry.description]));
    let known: BTreeSet<String> = texts.flat_map(|text| words(text)).collect();
    let near = |word: &String| closest(word, known.iter().map(String::as_str)).map(str::to_owned);
    let wanted: Vec<String> = words(query).iter().map(near).collect::<Option<_>>()?;
    let has_match = !wanted.is_empty() && entries.iter().any(|entry| best_match(entry, &wanted).is_some());
    has_match.then(|| wanted.join(" "))
}

fn has_word(words: &[String], wanted: &str) -> bool {
    words.iter().any(|word| is_match(word, wanted))
}

/// Whether `word` starts with `wanted`, or is its singular. A match inside a word would find "TTL" in "bottleneck".
fn is_match(word: &str, wanted: &str) -> bool {
    word.starts_with(wanted)
        || wanted.strip_suffix('s') == Some(word)
        || wanted.strip_suffix("ies").is_some_and(|stem| word.strip_suffix('y') == Some(stem))
}

/// The words of `text` in lowercase. All punctuation separates words, including `_` and `.`.
fn words(text: &str) -> Vec<String> {
    let words = text.split(|character: char| !character.is_alphanumeric());
    words.filter(|word| !word.is_empty()).map(str::to_lowercase).collect()
}
