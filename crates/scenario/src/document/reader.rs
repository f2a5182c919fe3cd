//! The serde deserializer, which reads a node of the document or a placeholder.
//!
//! serde compiles the code of every scenario type once for each deserializer, and the generic methods here once for each
//! type. So there is only this deserializer, and its methods leave all decisions to code that is not generic.

use std::vec::IntoIter;

use serde::de::value::StrDeserializer;
use serde::de::{DeserializeSeed, Deserializer, Expected, IntoDeserializer, MapAccess, SeqAccess, Visitor};
use serde::forward_to_deserialize_any;

use super::bare;
use super::cursor::Cursor;
use super::placeholder::Placeholder;
use super::rejection::Rejection;
use super::variant::Variant;

/// The names of the fields of a struct, or of the variants of an enum.
pub(super) type Names = &'static [&'static str];

/// Where a value comes from.
pub(super) enum Reader<'t> {
    Node(Cursor<'t>),
    Placeholder(Placeholder<'t>),
}

/// The shape of value that a type asks for.
#[derive(Clone, Copy)]
pub(super) enum Wanted {
    Any,
    List,
    Tuple(usize),
    Map,
}

/// The value that a type gets.
pub(super) enum Offer<'t> {
    Text(&'t str),
    /// An unquoted value. It is always an error, but the type says whether quotes would mend it.
    Bare(&'t str),
    Signed(i64),
    Unsigned(u64),
    Float(f64),
    Boolean(bool),
    List(Vec<Reader<'t>>),
    Table(Entries<'t>),
}

/// The keys of a table, each with its value.
pub(super) type Entries<'t> = Vec<(&'t str, Reader<'t>)>;

impl<'t> Reader<'t> {
    /// Deserializes the value. Records the error here unless a value below has already recorded it.
    pub(super) fn read<'de, S: DeserializeSeed<'de>>(&self, seed: S) -> Result<S::Value, Rejection> {
        match seed.deserialize(self) {
            Err(rejection) => Err(self.reject(rejection)),
            value => value,
        }
    }

    pub(super) fn reject(&self, rejection: Rejection) -> Rejection {
        match self {
            Reader::Node(cursor) => cursor.reject(rejection),
            Reader::Placeholder(placeholder) => placeholder.reject(&rejection),
        }
    }

    fn visit<'de, V: Visitor<'de>>(&self, wanted: Wanted, visitor: V) -> Result<V::Value, Rejection> {
        match self.offer(wanted, &visitor)? {
            Offer::Text(text) => visitor.visit_str(text),
            Offer::Bare(raw) => Err(bare::rejection(raw, visitor.visit_str(raw).err())),
            Offer::Signed(integer) => visitor.visit_i64(integer),
            Offer::Unsigned(integer) => visitor.visit_u64(integer),
            Offer::Float(float) => visitor.visit_f64(float),
            Offer::Boolean(boolean) => visitor.visit_bool(boolean),
            Offer::List(elements) => visitor.visit_seq(List(elements.into_iter())),
            Offer::Table(entries) => visitor.visit_map(Table::of(entries)),
        }
    }

    fn offer(&self, wanted: Wanted, expected: &dyn Expected) -> Result<Offer<'t>, Rejection> {
        match self {
            Reader::Node(cursor) => cursor.offer(wanted, expected),
            Reader::Placeholder(placeholder) => placeholder.offer(wanted, expected),
        }
    }

    fn fields(&self, known: Names, expected: &dyn Expected) -> Result<Table<'t>, Rejection> {
        match self {
            Reader::Node(cursor) => cursor.fields(known, expected).map(Table::of),
            Reader::Placeholder(placeholder) => Ok(Table::of(placeholder.entries())),
        }
    }
}

impl<'de> Deserializer<'de> for &Reader<'_> {
    type Error = Rejection;

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Rejection> {
        self.visit(Wanted::Any, visitor)
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Rejection> {
        match self {
            Reader::Node(_) => visitor.visit_some(self),
            Reader::Placeholder(_) => visitor.visit_none(),
        }
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(
        self,
        _name: &str,
        visitor: V,
    ) -> Result<V::Value, Rejection> {
        visitor.visit_newtype_struct(self)
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _name: &str,
        fields: Names,
        visitor: V,
    ) -> Result<V::Value, Rejection> {
        let table = self.fields(fields, &visitor)?;
        visitor.visit_map(table)
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        _name: &str,
        variants: Names,
        visitor: V,
    ) -> Result<V::Value, Rejection> {
        let variant = Variant::of(self, variants, &visitor)?;
        let value = visitor.visit_enum(&variant);
        if variant.is_bare { Err(bare::rejection(variant.name, value.err())) } else { value }
    }

    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Rejection> {
        self.visit(Wanted::List, visitor)
    }

    fn deserialize_tuple<V: Visitor<'de>>(self, length: usize, visitor: V) -> Result<V::Value, Rejection> {
        self.visit(Wanted::Tuple(length), visitor)
    }

    fn deserialize_tuple_struct<V: Visitor<'de>>(
        self,
        _name: &str,
        length: usize,
        visitor: V,
    ) -> Result<V::Value, Rejection> {
        self.visit(Wanted::Tuple(length), visitor)
    }

    fn deserialize_map<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Rejection> {
        self.visit(Wanted::Map, visitor)
    }

    forward_to_deserialize_any! {
        bool i8 i16 i32 i64 i128 u8 u16 u32 u64 u128 f32 f64 char str string bytes byte_buf unit
        unit_struct identifier ignored_any
    }
}

struct Table<'t> {
    entries: IntoIter<(&'t str, Reader<'t>)>,
    /// The value of the last key.
    value: Option<Reader<'t>>,
}

impl<'t> Table<'t> {
    fn of(entries: Entries<'t>) -> Self {
        Table { entries: entries.into_iter(), value: None }
    }

    #[inline(never)]
    fn advance(&mut self) -> Option<&'t str> {
        let (key, value) = self.entries.next()?;
        self.value = Some(value);
        Some(key)
    }

    fn reject_key(&self, rejection: Rejection) -> Rejection {
        match &self.value {
            Some(Reader::Node(cursor)) => cursor.reject_key(rejection),
            _ => rejection,
        }
    }
}

impl<'de> MapAccess<'de> for Table<'_> {
    type Error = Rejection;

    fn next_key_seed<K: DeserializeSeed<'de>>(&mut self, seed: K) -> Result<Option<K::Value>, Rejection> {
        let Some(key) = self.advance() else { return Ok(None) };
        match seed.deserialize(text(key)) {
            Ok(key) => Ok(Some(key)),
            Err(rejection) => Err(self.reject_key(rejection)),
        }
    }

    #[inline(never)]
    fn next_value_seed<V: DeserializeSeed<'de>>(&mut self, seed: V) -> Result<V::Value, Rejection> {
        let Some(value) = &self.value else { return Err(Rejection::Consequence) };
        value.read(seed)
    }
}

pub(super) fn text(text: &str) -> StrDeserializer<'_, Rejection> {
    text.into_deserializer()
}

struct List<'t>(IntoIter<Reader<'t>>);

impl<'de> SeqAccess<'de> for List<'_> {
    type Error = Rejection;

    fn next_element_seed<T: DeserializeSeed<'de>>(&mut self, seed: T) -> Result<Option<T::Value>, Rejection> {
        let Some(element) = self.0.next() else { return Ok(None) };
        element.read(seed).map(Some)
    }
}
