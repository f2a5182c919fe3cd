//! Errors for unquoted values that are not valid TOML. The suggested fix depends on the type that the key expects.

use ceiling_core::quantities::{HELP_SEPARATOR, Kind, respelled};

use super::error::Mistake;
use super::messages;
use super::quotes;
use super::rejection::Rejection;

/// Null literals of other languages.
const NULL_LITERALS: [&str; 5] = ["null", "nil", "None", "undefined", "NULL"];
/// Common spellings of each boolean, in lowercase.
const BOOLEAN_SPELLINGS: [(&str, &[&str]); 2] =
    [("true", &["true", "yes", "on"]), ("false", &["false", "no", "off"])];

/// Rejects an unquoted value. `as_text` is the reason, if any, why it would also be rejected in quotes.
pub(super) fn rejection(raw: &str, as_text: Option<Rejection>) -> Rejection {
    Rejection::Bare { raw: raw.to_owned(), as_text: as_text.map(Box::new) }
}

/// An unquoted value with single spaces between its words.
pub(super) fn collapsed(raw: &str) -> String {
    raw.split_whitespace().collect::<Vec<&str>>().join(" ")
}

/// The error for a value that would be valid in quotes.
pub(super) fn unquoted(raw: &str) -> Mistake {
    Mistake::new("the quotes are missing").help(format!("write `{}`", quotes::text(raw)))
}

/// The error for a number such as `.5`, which other languages accept but TOML does not.
pub(super) fn number(raw: &str) -> Option<Mistake> {
    let number: f64 = raw.parse().ok().filter(|number: &f64| number.is_finite())?;
    Some(Mistake::new(format!("`{raw}` is not a valid TOML number")).help(format!("write `{number}`")))
}

/// The error for a null literal, if `raw` is one.
pub(super) fn null_literal(raw: &str) -> Option<Mistake> {
    let error = || Mistake::new(format!("TOML has no `{raw}` value")).help("remove this line");
    NULL_LITERALS.contains(&raw).then(error)
}

/// The error for an unquoted value where a type other than a string is expected.
pub(super) fn wrong_type(raw: &str, expected: &str, is_element: bool) -> Mistake {
    let error = Mistake::new(format!("`{raw}` is not {expected}"));
    let lowered = raw.to_lowercase();
    let boolean = BOOLEAN_SPELLINGS
        .iter()
        .find(|(_, spellings)| spellings.contains(&lowered.as_str()))
        .map(|(boolean, _)| *boolean);
    match boolean.filter(|_| expected.contains("true")) {
        Some(boolean) => error.help(format!("write `{boolean}`")),
        None if messages::is_number(expected) => {
            let help =
                number_help(raw, is_element).unwrap_or_else(|| "write it in digits, such as `2`".to_owned());
            error.help(help)
        }
        None => error,
    }
}

/// Suggests valid TOML for a number in another notation.
pub(super) fn number_help(raw: &str, is_element: bool) -> Option<String> {
    if raw.starts_with('.') || raw.ends_with('.') {
        return raw.parse::<f64>().ok().map(|number| format!("write `{number}`"));
    }
    let is_calculated = raw.trim_start_matches(['-', '+']).contains(['+', '*', '/', '–', '−', '×', '^']);
    if is_calculated && raw.contains(|character: char| character.is_ascii_digit()) {
        return Some("TOML does not evaluate expressions: write the result".to_owned());
    }
    // In a list, `10-30` and `10..30` look like ranges. TOML has none, so suggest separate elements.
    let ends = raw.replace("..", ",").replace(['-', '…'], ",");
    let several = || {
        let list = as_list(if is_element { &ends } else { raw })?;
        Some(format!("write `{}`", if is_element { list.trim_matches(['[', ']']) } else { &list }))
    };
    let one = || respelled(raw, Kind::Count).into_iter().next().map(|number| format!("write `{number}`"));
    // In a list, a space is more likely a missing comma than a thousands separator.
    if is_element && raw.contains([' ', '-', '.']) { several().or_else(one) } else { one().or_else(several) }
}

/// Rewrites values such as `10, 30`, `(10, 30)` or `10 30` as a TOML list.
pub(super) fn as_list(raw: &str) -> Option<String> {
    let inner = raw.split_once('(').map_or(raw, |(_, inner)| inner).trim_end_matches(')');
    let is_number = |part: &&str| part.parse::<f64>().is_ok();
    let numbers: Vec<&str> = inner
        .split(|character: char| ",;:|".contains(character) || character.is_whitespace())
        .filter(|part| !part.is_empty())
        .collect();
    if numbers.len() > 1
        && numbers.iter().all(is_number)
        && !numbers.iter().any(|number| number.starts_with("00"))
    {
        return Some(format!("[{}]", numbers.join(", ")));
    }
    let texts: Vec<String> = inner.split(',').map(|part| quotes::as_value(part.trim())).collect();
    let has_digits = inner.contains(|character: char| character.is_ascii_digit());
    (texts.len() > 1 && !has_digits).then(|| format!("[{}]", texts.join(", ")))
}

/// Rejects a list that is written without brackets.
pub(super) fn list_rejection(raw: &str) -> Rejection {
    let list = as_list(raw).unwrap_or_default();
    Rejection::Custom(format!("a list needs square brackets{HELP_SEPARATOR}write `{list}`"))
}
