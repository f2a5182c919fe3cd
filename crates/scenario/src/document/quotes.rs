//! Quotes: texts whose quotes are missing, curly, or disturbed by what stands between them.

use std::ops::Range;

use toml::de::DeValue;

use super::mistake::Mistake;

/// What looks like a quote, or is one in some language.
const LOOK_ALIKES: [char; 16] =
    ['“', '”', '„', '‟', '«', '»', '‹', '›', '‘', '’', '‚', '‛', '`', '´', '＂', '＇'];

/// What is wrong with the quotes of a value; `None` if it has none.
pub(super) fn mistake(raw: &str, span: &Range<usize>) -> Option<Mistake> {
    let is_quote = |letter: char| LOOK_ALIKES.contains(&letter);
    let is_straight = |letter: char| matches!(letter, '"' | '\'');
    let (first, last) = (raw.chars().next()?, raw.chars().next_back()?);
    if let Some(curly) = [first, last].into_iter().find(|letter| is_quote(*letter)) {
        let words = raw.trim_matches(|letter| is_quote(letter) || is_straight(letter));
        let message = match curly {
            '`' => "a backtick is no quote in TOML".to_owned(),
            _ => format!("`{curly}` is no quote in TOML"),
        };
        let mistake = Mistake::new(message).at(span.clone());
        return Some(mistake.help(format!("write straight quotes: `{}`", text(words))));
    }
    match (is_straight(first), is_straight(last)) {
        (false, false) => None,
        _ if is_unclosed(raw) => Some(unclosed(raw, span.clone())),
        (false, true) => {
            let mistake = Mistake::new("the opening quote is missing").at(span.clone());
            Some(mistake.help(format!("write `{}`", text(raw.trim_end_matches(is_straight)))))
        }
        (true, _) => Some(disturbed(raw, span)),
    }
}

/// Whether a text begins and never ends.
pub(super) fn is_unclosed(raw: &str) -> bool {
    let mut letters = raw.chars();
    let Some(quote @ ('"' | '\'')) = letters.next() else { return false };
    let is_block = raw.starts_with("\"\"\"") || raw.starts_with("'''");
    !is_block && !letters.any(|letter| letter == quote)
}

/// A text that never ends: brackets at its end were meant to stand behind it.
pub(super) fn unclosed(raw: &str, span: Range<usize>) -> Mistake {
    let words = raw[1..].trim_end_matches([']', '}', ',', ';', ' ']);
    Mistake::new("the closing quote is missing").at(span).help(format!("write `{}`", text(words)))
}

/// Quotes at both ends, and something between them that is not to be there.
fn disturbed(raw: &str, span: &Range<usize>) -> Mistake {
    let words = &raw[1..];
    let words = words.strip_suffix(['"', '\'']).unwrap_or(words);
    let mistake = match words.find('\\').filter(|_| raw.starts_with('"')) {
        Some(at) => {
            let end = words[at..].char_indices().nth(2).map_or(words.len(), |(length, _)| at + length);
            Mistake::new(format!("between double quotes `{}` means nothing", &words[at..end]))
        }
        None => Mistake::new("the text does not end with its quotes"),
    };
    mistake.at(span.clone()).help(format!("write `{}`", text(words)))
}

/// Whether a key or a value is a text in quotes.
pub(super) fn is_quoted(raw: &str) -> bool {
    raw.starts_with(['"', '\'']) && DeValue::parse(raw).is_ok()
}

/// Words as a text, in the quotes that they allow.
pub(super) fn text(words: &str) -> String {
    let as_typed = [format!("\"{words}\""), format!("'{words}'")];
    let is_it = |typed: &&String| matches!(DeValue::parse(typed).map(toml::Spanned::into_inner), Ok(DeValue::String(text)) if text == words);
    as_typed.iter().find(is_it).cloned().unwrap_or_else(|| toml::Value::from(words).to_string())
}

/// What somebody wrote, as a value: as it is if it is one, or else as a text.
pub(super) fn as_value(raw: &str) -> String {
    let raw = raw.trim_end_matches([',', ';', ' ']);
    if DeValue::parse(raw).is_ok() {
        return raw.to_owned();
    }
    let is_quote = |letter: char| LOOK_ALIKES.contains(&letter) || matches!(letter, '"' | '\'');
    text(raw.trim_matches(is_quote))
}
