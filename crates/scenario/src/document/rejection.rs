//! The error type of the deserializer: the reason why a type rejects a value.
//!
//! It receives serde's errors as structured data, so no message has to be parsed. The `messages` module turns it into
//! text for the user.

use std::fmt;

use ceiling_core::quantities::HELP_SEPARATOR;
use serde::de::{Expected, Unexpected};

use super::suggest;

/// The reason why a value was rejected.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Rejection {
    /// Already reported at a child node.
    Recorded,
    /// Follows from an error that was already reported.
    Consequence,
    WrongType {
        found: Found,
        expected: String,
    },
    WrongValue {
        found: Found,
        expected: String,
    },
    WrongLength {
        length: usize,
        expected: String,
    },
    UnknownVariant {
        found: String,
        known: &'static [&'static str],
    },
    /// A table that must contain one enum variant is empty.
    NoVariant {
        known: &'static [&'static str],
    },
    /// A variant that has settings was written as a string.
    BareVariant {
        variant: String,
    },
    /// An unquoted value. `as_text` is the reason, if any, why it would also be rejected in quotes.
    Bare {
        raw: String,
        as_text: Option<Box<Rejection>>,
    },
    MissingKey(&'static str),
    DuplicateKey(&'static str),
    /// A custom message from the type, optionally followed by `HELP_SEPARATOR` and a hint.
    Custom(String),
}

/// The value that was found instead of the expected one.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Found {
    /// The type of the value, such as "a string".
    pub(super) kind: String,
    /// The value as text, or its type for a list or table.
    pub(super) value: String,
}

impl fmt::Display for Rejection {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{self:?}")
    }
}

impl std::error::Error for Rejection {}

impl serde::de::Error for Rejection {
    fn custom<T: fmt::Display>(text: T) -> Self {
        Self::Custom(text.to_string())
    }

    fn invalid_type(found: Unexpected<'_>, expected: &dyn Expected) -> Self {
        Self::WrongType { found: found.into(), expected: expected.to_string() }
    }

    fn invalid_value(found: Unexpected<'_>, expected: &dyn Expected) -> Self {
        Self::WrongValue { found: found.into(), expected: expected.to_string() }
    }

    fn invalid_length(length: usize, expected: &dyn Expected) -> Self {
        Self::WrongLength { length, expected: expected.to_string() }
    }

    fn unknown_variant(found: &str, known: &'static [&'static str]) -> Self {
        Self::UnknownVariant { found: found.to_owned(), known }
    }

    fn unknown_field(found: &str, known: &'static [&'static str]) -> Self {
        Self::Custom(format!("unknown key `{found}`{HELP_SEPARATOR}{}", suggest::remedy(found, known)))
    }

    fn missing_field(key: &'static str) -> Self {
        Self::MissingKey(key)
    }

    fn duplicate_field(key: &'static str) -> Self {
        Self::DuplicateKey(key)
    }
}

impl From<Unexpected<'_>> for Found {
    fn from(found: Unexpected<'_>) -> Self {
        let number = "a number";
        let (kind, value) = match found {
            Unexpected::Bool(boolean) => ("a boolean", boolean.to_string()),
            Unexpected::Unsigned(integer) => (number, integer.to_string()),
            Unexpected::Signed(integer) => (number, integer.to_string()),
            Unexpected::Float(float) => (number, format!("{float:?}")),
            Unexpected::Char(character) => ("a string", format!("{character:?}")),
            Unexpected::Str(text) => ("a string", format!("{text:?}")),
            Unexpected::Seq => ("a list", "a list".to_owned()),
            Unexpected::Map | Unexpected::StructVariant => ("a table", "a table".to_owned()),
            Unexpected::Other(text) => (text, text.to_owned()),
            _ => ("something else", "this".to_owned()),
        };
        Self { kind: kind.to_owned(), value }
    }
}
