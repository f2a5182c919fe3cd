//! Diagnoses quoting errors in strings: missing quotes, typographic quotes, unescaped quotes and invalid escapes.

use std::ops::Range;

use toml::de::DeValue;

use super::error::Mistake;

/// Characters that are used as quotes but are not valid quotes in TOML.
const LOOK_ALIKES: [char; 16] =
    ['“', '”', '„', '‟', '«', '»', '‹', '›', '‘', '’', '‚', '‛', '`', '´', '＂', '＇'];

/// Diagnoses an invalid value that starts or ends with a quote. Returns `None` for other values.
pub(super) fn diagnose(raw: &str, span: &Range<usize>) -> Option<Mistake> {
    let is_quote = |character: char| LOOK_ALIKES.contains(&character);
    let is_straight = |character: char| matches!(character, '"' | '\'');
    let (first, last) = (raw.chars().next()?, raw.chars().next_back()?);
    if let Some(curly) = [first, last].into_iter().find(|character| is_quote(*character)) {
        let content = raw.trim_matches(|character| is_quote(character) || is_straight(character));
        let message = match curly {
            '`' => "a backtick is not a valid quote in TOML".to_owned(),
            _ => format!("`{curly}` is not a valid quote in TOML"),
        };
        let error = Mistake::new(message).at(span.clone());
        return Some(error.help(format!("write straight quotes: `{}`", text(content))));
    }
    match (is_straight(first), is_straight(last)) {
        (false, false) => None,
        _ if is_unclosed(raw) => Some(unclosed(raw, span.clone())),
        (false, true) => {
            let error = Mistake::new("the opening quote is missing").at(span.clone());
            Some(error.help(format!("write `{}`", text(raw.trim_end_matches(is_straight)))))
        }
        (true, _) => Some(invalid_content(raw, span)),
    }
}

/// Returns `true` if `raw` opens a single-line string and does not close it.
pub(super) fn is_unclosed(raw: &str) -> bool {
    let mut characters = raw.chars();
    let Some(quote @ ('"' | '\'')) = characters.next() else { return false };
    let is_block = raw.starts_with("\"\"\"") || raw.starts_with("'''");
    !is_block && !characters.any(|character| character == quote)
}

/// The error for an unclosed string. The hint omits trailing brackets and separators, which belong after the quote.
pub(super) fn unclosed(raw: &str, span: Range<usize>) -> Mistake {
    let content = raw[1..].trim_end_matches([']', '}', ',', ';', ' ']);
    Mistake::new("the closing quote is missing").at(span).help(format!("write `{}`", text(content)))
}

/// The error for a closed string with an invalid escape, or with text after its closing quote.
fn invalid_content(raw: &str, span: &Range<usize>) -> Mistake {
    let content = &raw[1..];
    let content = content.strip_suffix(['"', '\'']).unwrap_or(content);
    let error = match content.find('\\').filter(|_| raw.starts_with('"')) {
        Some(at) => {
            let end = content[at..].char_indices().nth(2).map_or(content.len(), |(length, _)| at + length);
            Mistake::new(format!("invalid escape sequence `{}` in a double-quoted string", &content[at..end]))
        }
        None => Mistake::new("unexpected text after the closing quote"),
    };
    error.at(span.clone()).help(format!("write `{}`", text(content)))
}

/// Returns `true` if `raw` is a valid TOML value.
pub(super) fn is_value(raw: &str) -> bool {
    DeValue::parse(raw).is_ok()
}

/// Formats `content` as a TOML string. Prefers a quoting style that needs no escapes.
pub(super) fn text(content: &str) -> String {
    let candidates = [format!("\"{content}\""), format!("'{content}'")];
    let round_trips = |typed: &&String| matches!(DeValue::parse(typed).map(toml::Spanned::into_inner), Ok(DeValue::String(text)) if text == content);
    candidates.iter().find(round_trips).cloned().unwrap_or_else(|| toml::Value::from(content).to_string())
}

/// Returns `raw` if it is a valid TOML value, and otherwise formats it as a string.
pub(super) fn as_value(raw: &str) -> String {
    let raw = raw.trim_end_matches([',', ';', ' ']);
    if is_value(raw) {
        return raw.to_owned();
    }
    let is_quote = |character: char| LOOK_ALIKES.contains(&character) || matches!(character, '"' | '\'');
    text(raw.trim_matches(is_quote))
}
