//! Bare: words without quotes. What they lack depends on what is expected in their place.

use ceiling_core::internal::respelled;
use ceiling_core::quantities::{HELP_SEPARATOR, Kind};

use super::mistake::Mistake;
use super::quotes;
use super::refusal::Refusal;
use super::wording;

/// What other languages write for nothing.
const NOTHING: [&str; 5] = ["null", "nil", "None", "undefined", "NULL"];
/// What they write for true and false.
const TRUTHS: [(&str, &[&str]); 2] = [("true", &["true", "yes", "on"]), ("false", &["false", "no", "off"])];

/// Why bare words are not taken; `as_text` is why they would not be with quotes either.
pub(super) fn refusal(words: &str, as_text: Option<Refusal>) -> Refusal {
    Refusal::Bare { words: words.to_owned(), as_text: as_text.map(Box::new) }
}

/// The mistake of words that lack nothing but their quotes.
pub(super) fn unquoted(words: &str) -> Mistake {
    Mistake::new("the quotes are missing").help(format!("write `{}`", quotes::text(words)))
}

/// The mistake of a number that other languages read, such as `.5`.
pub(super) fn number(words: &str) -> Option<Mistake> {
    let number: f64 = words.parse().ok().filter(|number: &f64| number.is_finite())?;
    Some(Mistake::new(format!("`{words}` is not how a number is written")).help(format!("write `{number}`")))
}

/// The mistake of words that stand for nothing, whatever is expected.
pub(super) fn nothing(words: &str) -> Option<Mistake> {
    let mistake = || Mistake::new(format!("there is no `{words}` in TOML")).help("leave the line out");
    NOTHING.contains(&words).then(mistake)
}

/// The mistake of words where a value of another type is expected.
pub(super) fn misplaced(words: &str, expected: &str, is_element: bool) -> Mistake {
    let mistake = Mistake::new(format!("`{words}` is not {expected}"));
    let lowered = words.to_lowercase();
    let truth = TRUTHS.iter().find(|(_, words)| words.contains(&lowered.as_str())).map(|(truth, _)| *truth);
    match truth.filter(|_| expected.contains("true")) {
        Some(truth) => mistake.help(format!("write `{truth}`")),
        None if wording::is_number(expected) => {
            let help =
                number_help(words, is_element).unwrap_or_else(|| "write it in digits, as in `2`".to_owned());
            mistake.help(help)
        }
        None => mistake,
    }
}

/// How a number is typed that somebody wrote in another way.
pub(super) fn number_help(words: &str, is_element: bool) -> Option<String> {
    if words.starts_with('.') || words.ends_with('.') {
        return words.parse::<f64>().ok().map(|number| format!("write `{number}`"));
    }
    let is_calculated = words.trim_start_matches(['-', '+']).contains(['+', '*', '/', '–', '−', '×', '^']);
    if is_calculated && words.contains(|letter: char| letter.is_ascii_digit()) {
        return Some("nothing is calculated here: write the result".to_owned());
    }
    // Within a list `10-30` and `10..30` are sizes from one to the other; each has to be written.
    let ends = words.replace("..", ",").replace(['-', '…'], ",");
    let several = || {
        let list = as_list(if is_element { &ends } else { words })?;
        Some(format!("write `{}`", if is_element { list.trim_matches(['[', ']']) } else { &list }))
    };
    let one = || respelled(words, Kind::Count).into_iter().next().map(|number| format!("write `{number}`"));
    // Between the elements of a list a blank is a comma that is missing, and no part of a number.
    if is_element && words.contains([' ', '-', '.']) {
        several().or_else(one)
    } else {
        one().or_else(several)
    }
}

/// The list that several values were meant to be: `10, 30`, `(10, 30)`, `10 30`.
pub(super) fn as_list(words: &str) -> Option<String> {
    let inner = words.split_once('(').map_or(words, |(_, inner)| inner).trim_end_matches(')');
    let is_number = |part: &&str| part.parse::<f64>().is_ok();
    let numbers: Vec<&str> = inner
        .split(|letter: char| ",;:|".contains(letter) || letter.is_whitespace())
        .filter(|part| !part.is_empty())
        .collect();
    if numbers.len() > 1
        && numbers.iter().all(is_number)
        && !numbers.iter().any(|number| number.starts_with("00"))
    {
        return Some(format!("[{}]", numbers.join(", ")));
    }
    let texts: Vec<String> = inner.split(',').map(|part| quotes::as_value(part.trim())).collect();
    let has_digits = inner.contains(|letter: char| letter.is_ascii_digit());
    (texts.len() > 1 && !has_digits).then(|| format!("[{}]", texts.join(", ")))
}

/// Why several values without brackets are no list.
pub(super) fn list_refusal(words: &str) -> Refusal {
    let list = as_list(words).unwrap_or_default();
    Refusal::Told(format!("a list stands in square brackets{HELP_SEPARATOR}write `{list}`"))
}
