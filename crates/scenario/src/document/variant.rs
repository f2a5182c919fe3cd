//! Deserializes enums.
//!
//! A variant with settings is a table with a single entry: `coordination = { hub = { cores = 4 } }`. A variant without
//! settings may also be written as a string.

use serde::de::{DeserializeSeed, Deserializer, EnumAccess, Error as _, Expected, IgnoredAny, Unexpected};
use serde::de::{VariantAccess, Visitor};

use super::cursor::Cursor;
use super::messages;
use super::reader::{Names, Reader, text};
use super::rejection::Rejection;
use super::tree::{Content, Entry};

/// The variant that a node or a placeholder selects.
pub(super) struct Variant<'t> {
    pub(super) name: &'t str,
    /// Whether the name lacks its quotes.
    pub(super) is_bare: bool,
    /// `None` if the variant is written as a string.
    settings: Option<Reader<'t>>,
}

impl<'t> Variant<'t> {
    pub(super) fn of(reader: &Reader<'t>, known: Names, expected: &dyn Expected) -> Result<Self, Rejection> {
        let (name, settings) = match reader {
            Reader::Placeholder(placeholder) => placeholder.variant(known)?,
            Reader::Node(cursor) => match cursor.content() {
                Content::String(name) => return Ok(Variant { name, is_bare: false, settings: None }),
                Content::Bare(name) => return Ok(Variant { name, is_bare: true, settings: None }),
                Content::Table(_) => only_entry(*cursor, known)?,
                _ => return Err(cursor.wrong_type(expected)),
            },
        };
        Ok(Variant { name, is_bare: false, settings: Some(settings) })
    }

    fn settings(&self) -> Result<&Reader<'t>, Rejection> {
        self.settings.as_ref().ok_or_else(|| Rejection::BareVariant { variant: self.name.to_owned() })
    }
}

/// Reports the unknown variants in the table at `cursor`, and succeeds if exactly one known variant remains.
fn only_entry(cursor: Cursor<'_>, known: Names) -> Result<(&str, Reader<'_>), Rejection> {
    for entry in cursor.valid_entries() {
        if !known.contains(&entry.key.as_str()) {
            reject_variant(cursor, entry, known);
        }
    }
    match cursor.valid_entries()[..] {
        [entry] => Ok((&entry.key, Reader::Node(cursor.to(entry.node)))),
        [] if cursor.tree.entries(cursor.id).is_empty() => Err(Rejection::NoVariant { known }),
        [] => Err(Rejection::Consequence),
        [first, second, ..] => Err(reject_second_variant(cursor, first, second)),
    }
}

fn reject_variant(cursor: Cursor<'_>, entry: &Entry, known: Names) {
    let rejection = Rejection::UnknownVariant { found: entry.key.clone(), known };
    let error = rejection.into_error(cursor.tree, cursor.id);
    let mut recovery = cursor.recovery.borrow_mut();
    recovery.errors.extend(error.map(|error| error.at(entry.key_span.clone())));
    recovery.skip(entry.node);
}

fn reject_second_variant(cursor: Cursor<'_>, first: &Entry, second: &Entry) -> Rejection {
    let error = messages::several_variants(cursor.tree, cursor.id, first, second);
    let mut recovery = cursor.recovery.borrow_mut();
    recovery.errors.push(error);
    recovery.skip(second.node);
    Rejection::Recorded
}

impl<'de> EnumAccess<'de> for &Variant<'_> {
    type Error = Rejection;
    type Variant = Self;

    fn variant_seed<V: DeserializeSeed<'de>>(self, seed: V) -> Result<(V::Value, Self), Rejection> {
        Ok((seed.deserialize(text(self.name))?, self))
    }
}

impl<'de> VariantAccess<'de> for &Variant<'_> {
    type Error = Rejection;

    /// A variant without settings may be written as an empty table.
    fn unit_variant(self) -> Result<(), Rejection> {
        let Some(Reader::Node(cursor)) = &self.settings else { return Ok(()) };
        match cursor.content() {
            Content::Table(_) => self.struct_variant(&[], IgnoredAny).map(|_| ()),
            _ => Err(cursor.reject(Rejection::invalid_type(Unexpected::Other("a value"), &"an empty table"))),
        }
    }

    fn newtype_variant_seed<T: DeserializeSeed<'de>>(self, seed: T) -> Result<T::Value, Rejection> {
        self.settings()?.read(seed)
    }

    fn tuple_variant<V: Visitor<'de>>(self, length: usize, visitor: V) -> Result<V::Value, Rejection> {
        let settings = self.settings()?;
        settings.deserialize_tuple(length, visitor).map_err(|rejection| settings.reject(rejection))
    }

    /// Records missing fields at the variant, not at the enum.
    fn struct_variant<V: Visitor<'de>>(self, fields: Names, visitor: V) -> Result<V::Value, Rejection> {
        let settings = self.settings()?;
        settings.deserialize_struct("", fields, visitor).map_err(|rejection| settings.reject(rejection))
    }
}
