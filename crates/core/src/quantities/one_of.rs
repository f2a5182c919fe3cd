//! Deserializes a name from a fixed list, such as a distribution or a key.

use std::fmt;

use serde::de::{DeserializeSeed, Deserializer, Error, Visitor};

use super::spelling::did_you_mean;
use super::with_help;

/// Accepts one of the `known` names, and suggests the closest one for any other.
#[derive(Clone, Copy, Debug)]
pub struct OneOf {
    /// The noun for error messages, such as "distribution" in "unknown distribution".
    pub what: &'static str,
    /// The valid names. Must not be empty.
    pub known: &'static [&'static str],
}

impl OneOf {
    /// Returns the known name that equals `text`, or an error message with a hint.
    pub fn find(self, text: &str) -> Result<&'static str, String> {
        let unknown = || with_help(format!("unknown {} `{text}`", self.what), did_you_mean(text, self.known));
        self.known.iter().find(|name| **name == text).copied().ok_or_else(unknown)
    }
}

impl<'de> DeserializeSeed<'de> for OneOf {
    type Value = &'static str;

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<&'static str, D::Error> {
        deserializer.deserialize_str(self)
    }
}

impl Visitor<'_> for OneOf {
    type Value = &'static str;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "the name of a {} in quotes, such as \"{}\"", self.what, self.known[0])
    }

    fn visit_str<E: Error>(self, text: &str) -> Result<&'static str, E> {
        self.find(text).map_err(E::custom)
    }
}
