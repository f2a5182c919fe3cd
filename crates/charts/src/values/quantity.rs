//! Formats values in base units as short text: `250 ms`, `1.5k`, `80 %`.

use ceiling_numbers::{THREE_DIGITS, fixed, short};

use crate::description::Unit;

/// A display unit, such as `ms` or `k`.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct DisplayUnit {
    /// The size of the unit in base units.
    size: f64,
    pub(crate) symbol: &'static str,
}

/// Seconds per unit of time, largest first.
const TIME_UNITS: [(f64, &str); 6] =
    [(3600.0, "h"), (60.0, "min"), (1.0, "s"), (1e-3, "ms"), (1e-6, "µs"), (1e-9, "ns")];
const COUNT_UNITS: [(f64, &str); 5] = [(1e12, "T"), (1e9, "G"), (1e6, "M"), (1e3, "k"), (1.0, "")];
const BYTE_UNITS: [(f64, &str); 5] = [(1e12, "TB"), (1e9, "GB"), (1e6, "MB"), (1e3, "kB"), (1.0, "B")];

/// Formats a value with up to three significant digits, in the unit that suits its magnitude.
pub(crate) fn format_value(value: f64, unit: &Unit) -> String {
    format_in(value, unit, scale_for(value, unit))
}

/// Formats a value with three significant digits. Times, ratios and bytes keep trailing zeros, so that adjacent values
/// are easy to compare.
pub(crate) fn measured(value: f64, unit: &Unit) -> String {
    let DisplayUnit { size, symbol } = scale_for(value, unit);
    match unit {
        _ if value == 0.0 => "0".to_owned(),
        Unit::Count | Unit::Named(_) => format_value(value, unit),
        Unit::Seconds | Unit::Ratio | Unit::Bytes => {
            format!("{} {symbol}", fixed(value / size, &THREE_DIGITS))
        }
    }
}

impl DisplayUnit {
    /// Returns the unit that suits `largest`. Plain numbers get no suffix, because `k` cannot stand alone in a caption.
    pub(crate) fn fitting(largest: f64, unit: &Unit) -> Self {
        match unit {
            Unit::Count | Unit::Named(_) => Self { size: 1.0, symbol: "" },
            Unit::Seconds | Unit::Bytes | Unit::Ratio => scale_for(largest, unit),
        }
    }

    /// Formats a value in this unit, without the symbol. `digits` is 2 or 3.
    pub(crate) fn number(self, value: f64, digits: usize) -> String {
        let scaled = value / self.size;
        match digits {
            _ if value == 0.0 => "0".to_owned(),
            2 if scaled.abs() >= 0.995 => fixed(scaled, &[9.95]),
            _ => short(scaled),
        }
    }
}

/// Formats the values of one axis. On a linear time axis they all use the same unit, so that they are easy to compare.
/// Otherwise, each value gets its own unit.
pub(crate) fn format_values(values: &[f64], unit: &Unit, is_linear: bool) -> Vec<String> {
    let shared = (is_linear && *unit == Unit::Seconds).then(|| shared_time_unit(values));
    values.iter().map(|&value| format_in(value, unit, shared.unwrap_or(scale_for(value, unit)))).collect()
}

/// Chooses a common unit for times. It prefers the largest unit in which all values are multiples of 0.5 (10 min rather
/// than 0.167 h), and falls back to the unit that suits the largest value.
fn shared_time_unit(values: &[f64]) -> DisplayUnit {
    const SHORT_MAX: f64 = 1_000.0;
    let largest = values.iter().fold(0.0_f64, |largest, value| largest.max(value.abs()));
    let fitting = scale_for(largest, &Unit::Seconds);
    let is_plain = |size: f64| {
        values.iter().all(|value| {
            let halves = 2.0 * value / size;
            (halves - halves.round()).abs() < 1e-6
        })
    };
    let smaller =
        TIME_UNITS.into_iter().filter(|(size, _)| *size <= fitting.size && largest < SHORT_MAX * size);
    smaller
        .into_iter()
        .find(|(size, _)| is_plain(*size))
        .map_or(fitting, |(size, symbol)| DisplayUnit { size, symbol })
}

/// Returns the largest unit that does not exceed the value, or the smallest unit if all of them do.
fn scale_for(value: f64, unit: &Unit) -> DisplayUnit {
    let units: &[(f64, &'static str)] = match unit {
        Unit::Seconds => &TIME_UNITS,
        Unit::Bytes => &BYTE_UNITS,
        Unit::Count | Unit::Named(_) => &COUNT_UNITS,
        Unit::Ratio => return DisplayUnit { size: 0.01, symbol: "%" },
    };
    let smallest = units[units.len() - 1];
    // Allow for rounding errors, so that 0.9999999 ms is shown as 1 ms.
    let (size, symbol) =
        units.iter().copied().find(|&(size, _)| value.abs() >= size * 0.999_999).unwrap_or(smallest);
    DisplayUnit { size, symbol }
}

fn format_in(value: f64, unit: &Unit, scale: DisplayUnit) -> String {
    let DisplayUnit { size, symbol } = scale;
    if value == 0.0 && *unit != Unit::Ratio {
        return "0".to_owned();
    }
    let number = short(value / size);
    match unit {
        Unit::Count | Unit::Named(_) => format!("{number}{symbol}"),
        Unit::Seconds | Unit::Ratio | Unit::Bytes => format!("{number} {symbol}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn time_is_formatted_in_a_suitable_unit() {
        let labels = [2e-9, 5e-5, 0.25, 1.5, 90.0, 7200.0].map(|value| format_value(value, &Unit::Seconds));
        assert_eq!(labels, ["2 ns", "50 µs", "250 ms", "1.5 s", "1.5 min", "2 h"]);
    }

    #[test]
    fn measured_values_keep_three_digits() {
        let labels = [2.5, 0.0125, 75.0, 0.25].map(|value| measured(value, &Unit::Seconds));
        assert_eq!(labels, ["2.50 s", "12.5 ms", "1.25 min", "250 ms"]);
    }

    #[test]
    fn values_in_a_shared_unit_omit_the_symbol() {
        let shared = DisplayUnit::fitting(0.0408, &Unit::Seconds);
        assert_eq!(shared.symbol, "ms");
        assert_eq!([0.0408, 0.00125, 0.0].map(|value| shared.number(value, 3)), ["40.8", "1.25", "0"]);
        assert_eq!([0.0408, 0.00125, 0.0].map(|value| shared.number(value, 2)), ["41", "1.2", "0"]);
        assert_eq!(DisplayUnit::fitting(40_000.0, &Unit::Count).number(40_000.0, 2), "40000");
    }

    #[test]
    fn counts_use_si_suffixes() {
        let labels = [0.0, 0.05, 10.0, 1000.0, 1500.0, 1e6].map(|value| format_value(value, &Unit::Count));
        assert_eq!(labels, ["0", "0.05", "10", "1k", "1.5k", "1M"]);
    }

    #[test]
    fn extreme_values_use_an_exponent() {
        assert_eq!(format_value(1e-6, &Unit::Ratio), "0.0001 %");
        let labels = [1e-6, 2.5e-7, 1e21].map(|value| format_value(value, &Unit::Count));
        assert_eq!(labels, ["1e−6", "2.5e−7", "1e9T"]);
    }

    #[test]
    fn ratios_are_percent() {
        assert_eq!([0.0, 0.8, 1.0].map(|value| format_value(value, &Unit::Ratio)), ["0 %", "80 %", "100 %"]);
    }

    #[test]
    fn a_linear_time_axis_keeps_one_unit() {
        assert_eq!(format_values(&[0.0, 60.0, 30.0], &Unit::Seconds, true), ["0", "1 min", "0.5 min"]);
    }
}
