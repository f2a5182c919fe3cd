//! Errors from parsing a quantity, with hints on how to write it.

use std::error::Error;
use std::fmt;

use super::kind::Kind;
use super::respelled::respelled;
use super::spelling::{closest, listed};
use super::with_help;

/// The reason why a quantity could not be parsed. It displays as the message and the hint, joined by
/// [`super::HELP_SEPARATOR`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum QuantityError {
    /// A number without its required unit.
    MissingUnit {
        /// The number as it was written.
        number: String,
        /// The expected kind of quantity.
        kind: Kind,
    },
    /// An unrecognized unit.
    UnknownUnit {
        /// The unit as it was written.
        unit: String,
        /// The expected kind of quantity.
        kind: Kind,
    },
    /// A unit of another kind of quantity, such as `MB` for a duration.
    WrongKind {
        /// The number as it was written.
        number: String,
        /// The unit as it was written.
        unit: String,
        /// The kind of quantity that the unit measures.
        found: Kind,
        /// The expected kind of quantity.
        kind: Kind,
    },
    /// A negative value.
    Negative {
        /// The value as it was written.
        text: String,
        /// The expected kind of quantity.
        kind: Kind,
    },
    /// Zero, where the value must be positive.
    Zero {
        /// The expected kind of quantity.
        kind: Kind,
    },
    /// A value above the maximum of its type.
    TooLarge {
        /// The value as it was written.
        text: String,
        /// The expected kind of quantity.
        kind: Kind,
    },
    /// Infinity or NaN.
    NotFinite {
        /// The value as it was written.
        text: String,
        /// The expected kind of quantity.
        kind: Kind,
    },
    /// A fraction or probability above 1.
    AboveOne {
        /// The value as it was written.
        text: String,
    },
    /// A count that is not an integer.
    NotWhole {
        /// The value as it was written.
        text: String,
    },
    /// Text that does not start with a valid number.
    NoNumber {
        /// The text as it was written.
        text: String,
        /// The expected kind of quantity.
        kind: Kind,
    },
    /// A value that is neither a string nor a number.
    WrongType {
        /// The type that was found, such as "a list".
        found: &'static str,
        /// The expected kind of quantity.
        kind: Kind,
    },
}

impl QuantityError {
    /// The error message, in lowercase and without a final period.
    pub fn message(&self) -> String {
        match self {
            Self::MissingUnit { number, kind } => {
                format!("`{number}` has no unit, but {} needs one", kind.noun())
            }
            Self::UnknownUnit { unit, kind } if kind.units().is_empty() => {
                format!("unexpected unit `{unit}`: this number takes no unit")
            }
            Self::UnknownUnit { unit, kind } => format!("`{unit}` is not a valid unit for {}", kind.noun()),
            Self::WrongKind { number, unit, found, kind } => {
                format!("expected {}, but `{number} {unit}` is {}", kind.noun(), found.noun())
            }
            Self::Negative { text, kind } => {
                format!("`{text}` is out of range: {} cannot be negative", kind.noun())
            }
            Self::Zero { kind: Kind::Positive | Kind::Count } => "the number must be above zero".to_string(),
            Self::Zero { kind } => format!("{} must be above zero", kind.noun()),
            Self::TooLarge { text, kind } => format!("`{text}` is too large for {}", kind.noun()),
            Self::NotFinite { text, kind } => {
                format!("`{text}` is out of range: {} must be finite", kind.noun())
            }
            Self::AboveOne { text } => {
                format!("`{text}` is out of range: a fraction must be between 0 and 1")
            }
            Self::NotWhole { text } => format!("`{text}` is not a whole number"),
            Self::NoNumber { text, kind } if respelled(text, *kind).is_empty() => {
                format!("`{text}` is not {}", kind.noun())
            }
            Self::NoNumber { text, kind } => format!("`{text}` is not a valid way to write {}", kind.noun()),
            Self::WrongType { found, kind } => format!("expected {}, found {found}", kind.noun()),
        }
    }

    /// A hint on how to fix the error.
    pub fn help(&self) -> String {
        match self {
            Self::MissingUnit { number, kind } => kind.spellings(number),
            Self::UnknownUnit { unit, kind } => help_on_unit(unit, *kind),
            Self::WrongKind { number, kind, .. } => kind.spellings(number),
            Self::TooLarge { kind, .. } => limit(*kind).to_string(),
            Self::AboveOne { text } => match text.parse::<f64>() {
                Ok(percent) if percent <= 100.0 => {
                    format!("write {} or \"{text} %\"", percent / 100.0)
                }
                _ => "the maximum is 1, or \"100 %\"".to_string(),
            },
            Self::NotWhole { .. } => format!("write a value such as {}", Kind::Count.example()),
            Self::NoNumber { text, kind } => match &respelled(text, *kind)[..] {
                [] => format!("write a value such as {}", kind.example()),
                spellings => format!("write {}", spellings.join(" or ")),
            },
            Self::Negative { kind, .. }
            | Self::Zero { kind }
            | Self::NotFinite { kind, .. }
            | Self::WrongType { kind, .. } => format!("write a value such as {}", kind.example()),
        }
    }
}

impl fmt::Display for QuantityError {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&with_help(self.message(), self.help()))
    }
}

impl Error for QuantityError {}

fn limit(kind: Kind) -> &'static str {
    match kind {
        Kind::Duration => "the maximum is 2^63 ns, about 292 years",
        Kind::Count => "the maximum is 4294967295",
        Kind::Size => "the size must be below 2^64 bytes",
        _ => "the maximum is about 1.8e308",
    }
}

fn help_on_unit(unit: &str, kind: Kind) -> String {
    let names: Vec<&str> = kind.units().iter().map(|unit| unit.name).collect();
    if names.is_empty() {
        return format!("write only the number, such as {}", kind.example());
    }
    let all = listed(&names, "and");
    match (bits_or_bytes(unit, kind), intended_unit(unit, kind, &names)) {
        (Some(help), _) => help,
        (None, Some(near)) => format!("did you mean `{near}`? the units are {all}"),
        (None, None) => format!("the units are {all}"),
    }
}

/// A hint for a unit such as `mb`, which could mean bits or bytes.
fn bits_or_bytes(unit: &str, kind: Kind) -> Option<String> {
    let lowered = unit.to_lowercase();
    let amount = lowered.trim_end_matches("ps").trim_end_matches("/s");
    let (kilo, bits) = match amount {
        "kb" => ("k", "kbit"),
        "mb" => ("M", "Mbit"),
        "gb" => ("G", "Gbit"),
        _ => return None,
    };
    match kind {
        Kind::Bandwidth => Some(format!("write `{kilo}B/s` for bytes, or `{bits}/s` for bits")),
        Kind::Size => Some(format!("did you mean `{kilo}B`? a lowercase b means bits")),
        _ => None,
    }
}

/// The unit that was probably intended. Tries other capitalization first, then common abbreviations, then typos.
fn intended_unit<'a>(unit: &str, kind: Kind, names: &[&'a str]) -> Option<&'a str> {
    let lowered = unit.to_lowercase();
    let abbreviations: &[(&str, &str)] = match kind {
        Kind::Duration => &[("m", "min")],
        Kind::Size => &[("k", "KiB"), ("m", "MiB"), ("g", "GiB")],
        Kind::Rate => &[("/m", "/min")],
        _ => &[],
    };
    let other_case = names.iter().copied().find(|name| name.to_lowercase() == lowered);
    let abbreviated = abbreviations.iter().find(|(short, _)| *short == lowered).map(|(_, name)| *name);
    let abbreviated =
        abbreviated.and_then(|abbreviated| names.iter().copied().find(|name| *name == abbreviated));
    // Do not guess at typos in data units: a wrong guess is off by a factor of 8 or 1,000.
    let is_data_unit = matches!(kind, Kind::Size | Kind::Bandwidth);
    let typo = || closest(unit, names.iter().copied()).filter(|_| !is_data_unit);
    other_case.or(abbreviated).or_else(typo)
}
