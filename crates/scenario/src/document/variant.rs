//! Deserializes enums.
//!
//! A variant with settings is a table with a single entry: `coordination = { hub = { cores = 4 } }`. A variant without
//! settings may also be written as a string.

use serde::de::Visitor;
use serde::de::{
    DeserializeSeed, Deserializer, EnumAccess, Error as _, IgnoredAny, Unexpected, VariantAccess,
};

use super::cursor::{Cursor, text};
use super::messages;
use super::rejection::Rejection;
use super::tree::{Content, Entry};

/// Reads a variant that is written as a string.
pub(super) struct NameReader<'t> {
    pub(super) variant: &'t str,
}

impl<'de> EnumAccess<'de> for NameReader<'_> {
    type Error = Rejection;
    type Variant = Self;

    fn variant_seed<V: DeserializeSeed<'de>>(self, seed: V) -> Result<(V::Value, Self), Rejection> {
        Ok((seed.deserialize(text(self.variant))?, self))
    }
}

impl NameReader<'_> {
    fn lacks_settings<T>(self) -> Result<T, Rejection> {
        Err(Rejection::BareVariant { variant: self.variant.to_owned() })
    }
}

impl<'de> VariantAccess<'de> for NameReader<'_> {
    type Error = Rejection;

    fn unit_variant(self) -> Result<(), Rejection> {
        Ok(())
    }

    fn newtype_variant_seed<T: DeserializeSeed<'de>>(self, _seed: T) -> Result<T::Value, Rejection> {
        self.lacks_settings()
    }

    fn tuple_variant<V: Visitor<'de>>(self, _length: usize, _visitor: V) -> Result<V::Value, Rejection> {
        self.lacks_settings()
    }

    fn struct_variant<V: Visitor<'de>>(
        self,
        _fields: &'static [&'static str],
        _visitor: V,
    ) -> Result<V::Value, Rejection> {
        self.lacks_settings()
    }
}

/// Reads a variant that is written as a table of settings.
pub(super) struct VariantReader<'t> {
    cursor: Cursor<'t>,
    entry: &'t Entry,
}

impl<'t> VariantReader<'t> {
    /// Reports the unknown variants in the table at `cursor`, and succeeds if exactly one known variant remains.
    pub(super) fn of(cursor: Cursor<'t>, variants: &'static [&'static str]) -> Result<Self, Rejection> {
        for entry in cursor.valid_entries() {
            if !variants.contains(&entry.key.as_str()) {
                reject_variant(cursor, entry, variants);
            }
        }
        match cursor.valid_entries()[..] {
            [entry] => Ok(Self { cursor, entry }),
            [] if cursor.tree.entries(cursor.id).is_empty() => Err(Rejection::NoVariant { known: variants }),
            [] => Err(Rejection::Consequence),
            [first, second, ..] => Err(reject_second_variant(cursor, first, second)),
        }
    }
}

fn reject_variant(cursor: Cursor<'_>, entry: &Entry, known: &'static [&'static str]) {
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

impl<'de, 't> EnumAccess<'de> for VariantReader<'t> {
    type Error = Rejection;
    type Variant = Cursor<'t>;

    fn variant_seed<V: DeserializeSeed<'de>>(self, seed: V) -> Result<(V::Value, Cursor<'t>), Rejection> {
        Ok((seed.deserialize(text(&self.entry.key))?, self.cursor.to(self.entry.node)))
    }
}

impl<'de> VariantAccess<'de> for Cursor<'_> {
    type Error = Rejection;

    /// A variant without settings may be written as an empty table.
    fn unit_variant(self) -> Result<(), Rejection> {
        match self.content() {
            Content::Table(_) => self.struct_variant(&[], IgnoredAny).map(|_| ()),
            _ => Err(self.reject(Rejection::invalid_type(Unexpected::Other("a value"), &"an empty table"))),
        }
    }

    fn newtype_variant_seed<T: DeserializeSeed<'de>>(self, seed: T) -> Result<T::Value, Rejection> {
        self.read(seed)
    }

    fn tuple_variant<V: Visitor<'de>>(self, length: usize, visitor: V) -> Result<V::Value, Rejection> {
        self.deserialize_tuple(length, visitor).map_err(|rejection| self.reject(rejection))
    }

    fn struct_variant<V: Visitor<'de>>(
        self,
        fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Rejection> {
        self.deserialize_struct("", fields, visitor).map_err(|rejection| self.reject(rejection))
    }
}
