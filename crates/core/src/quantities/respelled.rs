//! Respelled: what a number was meant to be that is written as we do not read it, so that a message can show it as
//! it has to be typed.
//!
//! `1,000 s` is `1000 s` or `1 s`, `1h30m` is `90 min`, `10k` is `10000`. None of these is read as such: a comma has
//! two meanings, and a scenario has to be read alike by everybody.

use super::decimal::Decimal;
use super::kind::Kind;
use super::units::trimmed;
use super::usual;
use crate::kernel::SimDuration;

/// What people write for thousands and millions.
const MULTIPLES: [(&str, u64); 6] = [
    ("k", 1_000),
    ("K", 1_000),
    ("thousand", 1_000),
    ("M", 1_000_000),
    ("million", 1_000_000),
    ("bn", 1_000_000_000),
];

/// Whether the words behind a number belong to it.
pub(super) fn is_part_of_number(words: &str, kind: Kind) -> bool {
    let is_multiple = || MULTIPLES.iter().any(|(word, _)| *word == words);
    words.bytes().any(|byte| byte.is_ascii_digit()) || (kind.units().is_empty() && is_multiple())
}

/// How a text is written as a quantity of the given kind, quotes included; several where it may mean several things,
/// none where it means nothing.
pub fn respelled(text: &str, kind: Kind) -> Vec<String> {
    let text = trimmed(text);
    let (number, rest) = number_and_rest(text);
    let readings = readings(number);
    if kind.units().is_empty() {
        return readings.iter().take(1).filter_map(|number| bare(number, rest)).collect();
    }
    let spelled = match (usual::canonical(rest, kind), rest) {
        (Some(unit), _) => readings.iter().map(|number| format!("{number} {unit}")).collect(),
        (None, "") if kind == Kind::Share => readings,
        (None, "") => {
            kind.likely_units().iter().take(1).flat_map(|unit| with_unit(&readings, unit)).collect()
        }
        _ if kind == Kind::Duration => sum(text).or_else(|| clock(text)).into_iter().flatten().collect(),
        _ => Vec::new(),
    };
    spelled.into_iter().map(|text: String| format!("\"{text}\"")).collect()
}

fn with_unit(numbers: &[String], unit: &str) -> Vec<String> {
    numbers.iter().map(|number| format!("{number} {unit}")).collect()
}

/// Digits with whatever people put between them, and what stands behind.
fn number_and_rest(text: &str) -> (&str, &str) {
    let is_between = |letter: char| matches!(letter, ',' | '.' | '\'' | '’' | '_') || letter.is_whitespace();
    let end = text.find(|letter: char| !letter.is_ascii_digit() && !is_between(letter)).unwrap_or(text.len());
    let number = text[..end].trim_end_matches(is_between);
    (number, trimmed(&text[number.len()..]))
}

/// The numbers that grouped digits may be.
fn readings(number: &str) -> Vec<String> {
    let groups: Vec<&str> = number.split(|letter: char| !letter.is_ascii_digit()).collect();
    let marks: Vec<char> = number.chars().filter(|letter| !letter.is_ascii_digit()).collect();
    let is_grouped = |groups: &[&str]| match groups {
        [first, others @ ..] => (1..=3).contains(&first.len()) && others.iter().all(|group| group.len() == 3),
        [] => false,
    };
    let is_same = |marks: &[char]| marks.windows(2).all(|pair| pair[0] == pair[1]);
    let mut readings = Vec::new();
    match marks.split_last() {
        None if !number.is_empty() => readings.push(number.to_owned()),
        None => {}
        Some((last, before)) => {
            if is_same(&marks) && is_grouped(&groups) && (*last != '.' || marks.len() > 1) {
                readings.push(groups.concat());
            }
            let (fraction, whole) = groups.split_last().expect("a mark parts two groups");
            let is_decimal = matches!(last, ',' | '.') && !before.contains(last) && !fraction.is_empty();
            if is_decimal && (before.is_empty() || (is_same(before) && is_grouped(whole))) {
                readings.push(format!("{}.{fraction}", whole.concat()));
            }
        }
    }
    readings
}

/// A number without a unit, and what people write behind one.
fn bare(number: &str, rest: &str) -> Option<String> {
    let factor = match rest {
        "" => 1,
        _ => MULTIPLES.iter().find(|(word, _)| *word == rest)?.1,
    };
    let (decimal, _) = Decimal::read(number)?;
    let whole = decimal.times(factor)?;
    let is_whole = factor > 1 || decimal.as_f64() == whole as f64;
    Some(if is_whole { whole.to_string() } else { number.to_owned() })
}

/// `1h30m` and `1 h 30 min` as one duration.
fn sum(text: &str) -> Option<Vec<String>> {
    let (mut rest, mut total_ns, mut count) = (text, 0_u64, 0);
    while !rest.is_empty() {
        let (decimal, behind) = Decimal::read(rest)?;
        let behind = trimmed(behind);
        let end = behind.find(|letter: char| letter.is_ascii_digit()).unwrap_or(behind.len());
        let name = behind[..end].trim_end_matches([' ', ',', '+']).trim_end_matches(" and");
        // Beside hours or seconds an m is a minute.
        let name = if name == "m" { "min".to_owned() } else { usual::canonical(name, Kind::Duration)? };
        let unit = Kind::Duration.units().iter().find(|unit| unit.name == name)?;
        total_ns = total_ns.checked_add(decimal.times(unit.numerator)?)?;
        rest = &behind[end..];
        count += 1;
    }
    let is_sum = count > 1 && total_ns <= SimDuration::MAX.as_ns();
    is_sum.then(|| vec![SimDuration::from_ns(total_ns).to_string()])
}

/// `1:30:00` as on a clock; of two parts either may be meant.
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
    fn a_number_is_shown_as_it_has_to_be_typed() {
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
