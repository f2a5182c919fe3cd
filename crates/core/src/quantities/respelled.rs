//! Suggests valid forms for numbers in unsupported notations, for use in error hints.
//!
//! `1,000 s` becomes `1000 s` or `1.000 s`, `1h30m` becomes `90 min`, and `10k` becomes `10000`. These notations are
//! not accepted as input: a comma is ambiguous, and a scenario must mean the same in every locale.

use super::aliases;
use super::decimal::Decimal;
use super::kind::Kind;
use super::units::trimmed;
use crate::kernel::SimDuration;

/// Suffixes for thousands, millions and billions.
const MULTIPLES: [(&str, u64); 6] = [
    ("k", 1_000),
    ("K", 1_000),
    ("thousand", 1_000),
    ("M", 1_000_000),
    ("million", 1_000_000),
    ("bn", 1_000_000_000),
];

/// Returns `true` if the text after a number continues the number, as in `1,000` or `10k`, instead of naming a unit.
pub(super) fn is_part_of_number(suffix: &str, kind: Kind) -> bool {
    let is_multiple = || MULTIPLES.iter().any(|(name, _)| *name == suffix);
    suffix.bytes().any(|byte| byte.is_ascii_digit()) || (kind.units().is_empty() && is_multiple())
}

/// Returns the valid TOML values of the given kind that `text` may mean. There are several if `text` is ambiguous, and
/// none if it is not recognized.
pub fn respelled(text: &str, kind: Kind) -> Vec<String> {
    let text = trimmed(text);
    let (number, rest) = number_and_rest(text);
    let candidates = candidates(number);
    if kind.units().is_empty() {
        return candidates.iter().take(1).filter_map(|number| bare(number, rest)).collect();
    }
    let spelled = match (aliases::canonical(rest, kind), rest) {
        (Some(unit), _) => candidates.iter().map(|number| format!("{number} {unit}")).collect(),
        (None, "") if kind == Kind::Share => candidates,
        (None, "") => {
            kind.likely_units().iter().take(1).flat_map(|unit| with_unit(&candidates, unit)).collect()
        }
        _ if kind == Kind::Duration => sum(text).or_else(|| clock(text)).into_iter().flatten().collect(),
        _ => Vec::new(),
    };
    spelled.into_iter().map(|text: String| format!("\"{text}\"")).collect()
}

fn with_unit(numbers: &[String], unit: &str) -> Vec<String> {
    numbers.iter().map(|number| format!("{number} {unit}")).collect()
}

/// Splits `text` into its leading digits, including any separators, and the rest.
fn number_and_rest(text: &str) -> (&str, &str) {
    let is_separator =
        |character: char| matches!(character, ',' | '.' | '\'' | '’' | '_') || character.is_whitespace();
    let end = text
        .find(|character: char| !character.is_ascii_digit() && !is_separator(character))
        .unwrap_or(text.len());
    let number = text[..end].trim_end_matches(is_separator);
    (number, trimmed(&text[number.len()..]))
}

/// The possible values of digits with separators: `1,000` is `1000` or `1.000`.
fn candidates(number: &str) -> Vec<String> {
    let groups: Vec<&str> = number.split(|character: char| !character.is_ascii_digit()).collect();
    let marks: Vec<char> = number.chars().filter(|character| !character.is_ascii_digit()).collect();
    let is_grouped = |groups: &[&str]| match groups {
        [first, others @ ..] => (1..=3).contains(&first.len()) && others.iter().all(|group| group.len() == 3),
        [] => false,
    };
    let is_same = |marks: &[char]| marks.windows(2).all(|pair| pair[0] == pair[1]);
    let mut candidates = Vec::new();
    match marks.split_last() {
        None if !number.is_empty() => candidates.push(number.to_owned()),
        None => {}
        Some((last, before)) => {
            if is_same(&marks) && is_grouped(&groups) && (*last != '.' || marks.len() > 1) {
                candidates.push(groups.concat());
            }
            let (fraction, whole) = groups.split_last().expect("a separator has a group on each side");
            let is_decimal = matches!(last, ',' | '.') && !before.contains(last) && !fraction.is_empty();
            if is_decimal && (before.is_empty() || (is_same(before) && is_grouped(whole))) {
                candidates.push(format!("{}.{fraction}", whole.concat()));
            }
        }
    }
    candidates
}

/// Expands a unitless number with an optional suffix such as `k`.
fn bare(number: &str, rest: &str) -> Option<String> {
    let factor = match rest {
        "" => 1,
        _ => MULTIPLES.iter().find(|(name, _)| *name == rest)?.1,
    };
    let (decimal, _) = Decimal::read(number)?;
    let whole = decimal.times(factor)?;
    let is_whole = factor > 1 || decimal.as_f64() == whole as f64;
    Some(if is_whole { whole.to_string() } else { number.to_owned() })
}

/// Adds up a compound duration such as `1h30m` or `1 h 30 min`.
fn sum(text: &str) -> Option<Vec<String>> {
    let (mut rest, mut total_ns, mut count) = (text, 0_u64, 0);
    while !rest.is_empty() {
        let (decimal, after) = Decimal::read(rest)?;
        let after = trimmed(after);
        let end = after.find(|character: char| character.is_ascii_digit()).unwrap_or(after.len());
        let name = after[..end].trim_end_matches([' ', ',', '+']).trim_end_matches(" and");
        // In a compound duration, `m` can only mean minutes.
        let name = if name == "m" { "min".to_owned() } else { aliases::canonical(name, Kind::Duration)? };
        let unit = Kind::Duration.units().iter().find(|unit| unit.name == name)?;
        total_ns = total_ns.checked_add(decimal.times(unit.numerator)?)?;
        rest = &after[end..];
        count += 1;
    }
    let is_sum = count > 1 && total_ns <= SimDuration::MAX.as_ns();
    is_sum.then(|| vec![SimDuration::from_ns(total_ns).to_string()])
}

/// Converts `h:mm:ss` to a duration. With two fields, returns both the `m:ss` and the `h:mm` interpretation.
fn clock(text: &str) -> Option<Vec<String>> {
    let parts: Vec<u64> = text.split(':').map(|part| part.parse().ok()).collect::<Option<_>>()?;
    let spelled = |s: u64| SimDuration::from_s(s as f64).to_string();
    match parts[..] {
        [h, min, s] if h < 10_000 && min < 60 && s < 60 => Some(vec![spelled(3_600 * h + 60 * min + s)]),
        [first, second] if first < 10_000 && second < 60 => {
            Some(vec![spelled(60 * first + second), spelled(3_600 * first + 60 * second)])
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unsupported_notations_get_valid_suggestions() {
        for (text, kind, expected) in [
            ("1,000 s", Kind::Duration, "\"1000 s\" \"1.000 s\""),
            ("1,5 sec", Kind::Duration, "\"1.5 s\""),
            ("1 000 s", Kind::Duration, "\"1000 s\""),
            ("1.234,5 ms", Kind::Duration, "\"1234.5 ms\""),
            ("1,000", Kind::Duration, "\"1000 s\" \"1.000 s\""),
            ("1h30m", Kind::Duration, "\"90 min\""),
            ("1 hour and 5 s", Kind::Duration, "\"3605 s\""),
            ("00:10:00", Kind::Duration, "\"10 min\""),
            ("10 * 60 s", Kind::Duration, ""),
            ("1,000", Kind::Count, "1000"),
            ("10k", Kind::Count, "10000"),
            ("1.5M", Kind::Count, "1500000"),
            ("12.0", Kind::Count, "12"),
            ("soon", Kind::Count, ""),
        ] {
            assert_eq!(respelled(text, kind).join(" "), expected, "{text}");
        }
    }
}
