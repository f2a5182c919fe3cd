//! The tables of units, and the parser that splits `"6.1 s"` into a number and a unit.

use super::aliases;
use super::decimal::Decimal;
use super::error::QuantityError;
use super::kind::{Kind, WITH_UNITS};
use super::respelled;

/// A unit, equal to `numerator / denominator` base units. The base units are the nanosecond, the byte, one per second,
/// the byte per second, and 1 for fractions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Unit {
    /// The canonical symbol, such as `ms`.
    pub name: &'static str,
    /// The numerator of the unit's size in base units.
    pub numerator: u64,
    /// The denominator of the unit's size. It is 1 unless the unit is smaller than the base unit.
    pub denominator: u64,
}

const fn unit(name: &'static str, numerator: u64, denominator: u64) -> Unit {
    Unit { name, numerator, denominator }
}

pub(super) const DURATION_UNITS: [Unit; 7] = [
    unit("ns", 1, 1),
    unit("us", 1_000, 1),
    unit("ms", 1_000_000, 1),
    unit("s", 1_000_000_000, 1),
    unit("min", 60_000_000_000, 1),
    unit("h", 3_600_000_000_000, 1),
    unit("d", 86_400_000_000_000, 1),
];

pub(super) const SIZE_UNITS: [Unit; 9] = [
    unit("B", 1, 1),
    unit("kB", 1_000, 1),
    unit("KiB", 1 << 10, 1),
    unit("MB", 1_000_000, 1),
    unit("MiB", 1 << 20, 1),
    unit("GB", 1_000_000_000, 1),
    unit("GiB", 1 << 30, 1),
    unit("TB", 1_000_000_000_000, 1),
    unit("TiB", 1 << 40, 1),
];

pub(super) const RATE_UNITS: [Unit; 5] = [
    unit("/s", 1, 1),
    unit("/min", 1, 60),
    unit("/h", 1, 3_600),
    unit("/d", 1, 86_400),
    unit("/ms", 1_000, 1),
];

pub(super) const BANDWIDTH_UNITS: [Unit; 11] = [
    unit("B/s", 1, 1),
    unit("kB/s", 1_000, 1),
    unit("KiB/s", 1 << 10, 1),
    unit("MB/s", 1_000_000, 1),
    unit("MiB/s", 1 << 20, 1),
    unit("GB/s", 1_000_000_000, 1),
    unit("GiB/s", 1 << 30, 1),
    unit("bit/s", 1, 8),
    unit("kbit/s", 125, 1),
    unit("Mbit/s", 125_000, 1),
    unit("Gbit/s", 125_000_000, 1),
];

pub(super) const PERCENT_UNITS: [Unit; 1] = [unit("%", 1, 100)];

/// Splits `text` into a number and a unit of the given kind.
pub(super) fn number_and_unit(text: &str, kind: Kind) -> Result<(Decimal, Unit), QuantityError> {
    let (decimal, name) = number_and_rest(text, kind)?;
    if name.is_empty() {
        return Err(QuantityError::MissingUnit { number: decimal.text().to_string(), kind });
    }
    let unit = find(name, kind, decimal.text()).map_err(|error| suffix_error(error, name, text, kind))?;
    if decimal.is_negative() {
        return Err(QuantityError::Negative { text: trimmed(text).to_string(), kind });
    }
    Ok((decimal, unit))
}

/// Parses a number that must not have a unit.
pub(super) fn unitless_number(text: &str, kind: Kind) -> Result<Decimal, QuantityError> {
    let (decimal, rest) = number_and_rest(text, kind)?;
    let unknown = || QuantityError::UnknownUnit { unit: rest.to_string(), kind };
    if rest.is_empty() { Ok(decimal) } else { Err(suffix_error(unknown(), rest, text, kind)) }
}

/// Replaces a unit error with `NoNumber` if the supposed unit is really part of the number, as in `1,000 s`.
fn suffix_error(error: QuantityError, suffix: &str, text: &str, kind: Kind) -> QuantityError {
    let is_part = respelled::is_part_of_number(suffix, kind);
    let text = trimmed(text).to_string();
    if is_part { QuantityError::NoNumber { text, kind } } else { error }
}

/// Splits `text` into a number and the text after it.
pub(super) fn number_and_rest(text: &str, kind: Kind) -> Result<(Decimal, &str), QuantityError> {
    let trimmed = trimmed(text);
    let Some((decimal, rest)) = Decimal::read(trimmed) else {
        let word = trimmed.trim_start_matches(['+', '-']).to_ascii_lowercase();
        return Err(if word.starts_with("inf") || word.starts_with("nan") {
            QuantityError::NotFinite { text: trimmed.to_string(), kind }
        } else {
            QuantityError::NoNumber { text: trimmed.to_string(), kind }
        });
    };
    Ok((decimal, rest.trim_start_matches(is_blank)))
}

pub(super) fn trimmed(text: &str) -> &str {
    text.trim_matches(is_blank)
}

/// Returns `true` for whitespace, and for the zero-width characters that pasted text may contain.
fn is_blank(character: char) -> bool {
    character.is_whitespace() || matches!(character, '\u{200b}'..='\u{200d}' | '\u{2060}' | '\u{feff}')
}

/// The factor that converts values in the unit `name` to base units, for example in a table column: 1,024 for `"KiB"`,
/// and 0.001 for `"ms"`. The base unit of durations is the **second** here.
pub fn unit_scale(name: &str, kind: Kind) -> Result<f64, QuantityError> {
    let unit = find(trimmed(name), kind, "1")?;
    let base_per_unit = unit.numerator as f64 / unit.denominator as f64;
    Ok(if kind == Kind::Duration { base_per_unit / 1e9 } else { base_per_unit })
}

fn find(name: &str, kind: Kind, number: &str) -> Result<Unit, QuantityError> {
    let named = |kind: Kind| {
        let canonical = aliases::canonical(name, kind)?;
        kind.units().iter().find(|unit| unit.name == canonical).copied()
    };
    if let Some(unit) = named(kind) {
        return Ok(unit);
    }
    match WITH_UNITS.into_iter().find(|other| named(*other).is_some()) {
        Some(found) => {
            Err(QuantityError::WrongKind { number: number.to_string(), unit: name.to_string(), found, kind })
        }
        None => Err(QuantityError::UnknownUnit { unit: name.to_string(), kind }),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_unit_belongs_to_one_kind_only() {
        let all: Vec<&str> = WITH_UNITS.iter().flat_map(|kind| kind.units()).map(|unit| unit.name).collect();
        let mut distinct = all.clone();
        distinct.sort_unstable();
        distinct.dedup();
        assert_eq!(distinct.len(), all.len());
    }

    #[test]
    fn a_column_in_milliseconds_is_scaled_to_seconds() {
        assert_eq!(unit_scale("ms", Kind::Duration).unwrap(), 0.001);
        assert_eq!(unit_scale("KiB", Kind::Size).unwrap(), 1024.0);
    }
}
