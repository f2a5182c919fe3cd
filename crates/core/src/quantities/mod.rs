//! Values with units, as they are written in a scenario: `"250 ms"`, `"512 B"`, `"2 /s"`, `"10 Gbit/s"`, `"18 %"`.
//!
//! A missing, misspelled or wrong unit gives an error that shows how to write the value. Each type has a custom serde
//! visitor, which avoids Rust terms in messages and preserves the source location. This module does not depend on
//! files, scenarios or the simulation.

mod aliases;
mod bandwidth;
mod bytes;
mod count;
mod decimal;
mod duration;
mod error;
mod kind;
mod number;
mod one_of;
mod quantity;
mod rate;
pub(crate) mod respelled;
pub(crate) mod share;
mod spelling;
mod units;

pub use bandwidth::Bandwidth;
pub use bytes::Bytes;
pub use count::Count;
pub use error::QuantityError;
pub use kind::Kind;
pub use number::{Number, Positive};
pub use one_of::OneOf;
pub use quantity::Quantity;
pub use rate::Rate;
pub use respelled::respelled;
pub use share::{Share, proportion};
pub use spelling::{closest, did_you_mean, listed};
pub use units::{Unit, unit_scale};

/// Separates the message from the hint in an error string, because a serde error carries only one string. It is a
/// control character that does not occur in ordinary text.
pub const HELP_SEPARATOR: &str = "\u{1f}";

/// Joins an error message and a hint. [`split_help`] separates them again.
pub fn with_help(message: impl AsRef<str>, help: impl AsRef<str>) -> String {
    format!("{}{HELP_SEPARATOR}{}", message.as_ref(), help.as_ref())
}

/// Splits an error string into its message and its hint, if it has one.
pub fn split_help(text: &str) -> (&str, Option<&str>) {
    match text.split_once(HELP_SEPARATOR) {
        Some((message, help)) => (message, Some(help)),
        None => (text, None),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn split_help_reverses_with_help() {
        assert_eq!(split_help(&with_help("no unit", "write \"6 s\"")), ("no unit", Some("write \"6 s\"")));
        assert_eq!(split_help("no unit"), ("no unit", None));
    }
}
