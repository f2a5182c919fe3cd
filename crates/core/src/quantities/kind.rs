//! The kinds of quantity, with their names, units and example values.

use super::units::{BANDWIDTH_UNITS, DURATION_UNITS, PERCENT_UNITS, RATE_UNITS, SIZE_UNITS, Unit};

/// A kind of quantity, such as a duration or a size.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// A length of time: `"250 ms"`.
    Duration,
    /// A number of bytes: `"64 KiB"`.
    Size,
    /// Events per unit of time: `"2 /s"`.
    Rate,
    /// Bytes per second: `"200 MB/s"`.
    Bandwidth,
    /// A fraction or probability from 0 to 1: `0.18` or `"18 %"`.
    Share,
    /// A unitless number, zero or more: `1.5`.
    Number,
    /// A unitless number above zero: `1.5`.
    Positive,
    /// A whole number above zero: `64`.
    Count,
}

/// The kinds that have units, in the order in which they are searched for a unit of the wrong kind.
pub(super) const WITH_UNITS: [Kind; 5] =
    [Kind::Duration, Kind::Size, Kind::Rate, Kind::Bandwidth, Kind::Share];

impl Kind {
    /// The name of the kind in error messages, with its article: "a duration".
    pub const fn noun(self) -> &'static str {
        match self {
            Kind::Duration => "a duration",
            Kind::Size => "a size",
            Kind::Rate => "a rate",
            Kind::Bandwidth => "a bandwidth",
            Kind::Share => "a fraction",
            Kind::Number => "a number",
            Kind::Positive => "a number above zero",
            Kind::Count => "a whole number",
        }
    }

    /// An example value in TOML syntax.
    pub const fn example(self) -> &'static str {
        match self {
            Kind::Duration => "\"250 ms\"",
            Kind::Size => "\"64 KiB\"",
            Kind::Rate => "\"2 /s\"",
            Kind::Bandwidth => "\"200 MB/s\"",
            Kind::Share => "0.18 or \"18 %\"",
            Kind::Number | Kind::Positive => "1.5",
            Kind::Count => "64",
        }
    }

    /// The units of this kind. Empty for unitless numbers.
    pub const fn units(self) -> &'static [Unit] {
        match self {
            Kind::Duration => &DURATION_UNITS,
            Kind::Size => &SIZE_UNITS,
            Kind::Rate => &RATE_UNITS,
            Kind::Bandwidth => &BANDWIDTH_UNITS,
            Kind::Share => &PERCENT_UNITS,
            Kind::Number | Kind::Positive | Kind::Count => &[],
        }
    }

    /// The three units to suggest when the unit is missing. Empty if no unit is required.
    pub const fn likely_units(self) -> &'static [&'static str] {
        match self {
            Kind::Duration => &["s", "ms", "us"],
            Kind::Size => &["B", "KiB", "MiB"],
            Kind::Rate => &["/s", "/min", "/h"],
            Kind::Bandwidth => &["MB/s", "MiB/s", "Gbit/s"],
            Kind::Share | Kind::Number | Kind::Positive | Kind::Count => &[],
        }
    }

    /// A hint that shows `number` with each likely unit, or without a unit if none is required.
    pub(super) fn spellings(self, number: &str) -> String {
        let quoted: Vec<String> =
            self.likely_units().iter().map(|unit| format!("\"{number} {unit}\"")).collect();
        match quoted.split_last() {
            None => format!("write {}", if self == Kind::Share { self.example() } else { number }),
            Some((last, others)) => format!("write {} or {last}", others.join(", ")),
        }
    }
}
