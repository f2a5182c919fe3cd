//! A serde deserializer for one node of the document tree.
//!
//! It differs from the `toml` crate's deserializer in three ways: it records each error at its node and skips that node
//! in the next decoding pass; it reports all unknown keys at once; and it substitutes a placeholder for an invalid
//! value that the type requires.

use std::cell::RefCell;

use serde::de::value::StrDeserializer;
use serde::de::{DeserializeSeed, Deserializer, Error as _, IntoDeserializer, MapAccess, SeqAccess};
use serde::de::{Unexpected, Visitor};
use serde::forward_to_deserialize_any;

use super::bare;
use super::placeholder::Placeholder;
use super::recovery::{Recovery, Slot};
use super::rejection::Rejection;
use super::tree::{Content, Entry, NodeId, Tree};
use super::variant::{NameReader, VariantReader};

/// A deserializer positioned at one node.
#[derive(Clone, Copy)]
pub(super) struct Cursor<'t> {
    pub(super) tree: &'t Tree,
    pub(super) recovery: &'t RefCell<Recovery>,
    pub(super) id: NodeId,
}

impl<'t> Cursor<'t> {
    pub(super) fn at_root(tree: &'t Tree, recovery: &'t RefCell<Recovery>) -> Self {
        Self { tree, recovery, id: Tree::ROOT }
    }

    /// Deserializes this node. Records the error here unless a child node has already recorded it.
    pub(super) fn read<'de, S: DeserializeSeed<'de>>(self, seed: S) -> Result<S::Value, Rejection> {
        seed.deserialize(self).map_err(|rejection| self.reject(rejection))
    }

    pub(super) fn reject(self, rejection: Rejection) -> Rejection {
        self.recovery.borrow_mut().reject(self.tree, self.id, rejection);
        Rejection::Recorded
    }

    pub(super) fn to(self, id: NodeId) -> Self {
        Self { id, ..self }
    }

    pub(super) fn content(self) -> &'t Content {
        &self.tree.node(self.id).content
    }

    /// The entries of this table, except those skipped as invalid.
    pub(super) fn valid_entries(self) -> Vec<&'t Entry> {
        let recovery = self.recovery.borrow();
        self.tree.entries(self.id).iter().filter(|entry| !recovery.is_skipped(entry.node)).collect()
    }

    fn table(self) -> TableReader<'t> {
        let placeholder_keys = self.recovery.borrow().placeholder_keys(&Slot::of_element(self.id));
        let present = self.valid_entries().into_iter().map(Item::Present);
        let items: Vec<Item<'t>> =
            present.chain(placeholder_keys.into_iter().map(Item::Placeholder)).collect();
        TableReader { cursor: self, items: items.into_iter(), next: None }
    }

    fn list(self, elements: &'t [NodeId]) -> ListReader<'t> {
        ListReader { cursor: self, elements: elements.iter() }
    }

    /// Records an error for each key that is not in `known`.
    fn reject_unknown_keys(self, known: &'static [&'static str]) {
        for entry in self.valid_entries() {
            let is_known = known.contains(&entry.key.as_str());
            if !is_known && !self.recovery.borrow().is_full() {
                self.recovery.borrow_mut().reject_key(self.tree, self.id, entry, known);
            }
        }
    }
}

impl<'de> Deserializer<'de> for Cursor<'_> {
    type Error = Rejection;

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Rejection> {
        match self.content() {
            Content::String(text) => visitor.visit_str(text),
            Content::Bare(raw) => Err(bare::rejection(raw, visitor.visit_str(raw).err())),
            Content::Integer(integer) => visit_integer(*integer, visitor),
            Content::Float(Some(float)) => visitor.visit_f64(*float),
            Content::Float(None) => Err(out_of_bounds(&visitor)),
            Content::Boolean(boolean) => visitor.visit_bool(*boolean),
            Content::Date => Err(Rejection::invalid_type(Unexpected::Other("a date or a time"), &visitor)),
            Content::Array(elements) => visitor.visit_seq(self.list(elements)),
            Content::Table(_) => visitor.visit_map(self.table()),
        }
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Rejection> {
        visitor.visit_some(self)
    }

    fn deserialize_newtype_struct<V>(self, _name: &'static str, visitor: V) -> Result<V::Value, Rejection>
    where
        V: Visitor<'de>,
    {
        visitor.visit_newtype_struct(self)
    }

    /// Rejects unknown keys, with or without `deny_unknown_fields`.
    fn deserialize_struct<V>(
        self,
        _name: &'static str,
        fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Rejection>
    where
        V: Visitor<'de>,
    {
        if self.id == Tree::ROOT {
            self.recovery.borrow_mut().set_root_keys(fields);
        }
        self.reject_unknown_keys(fields);
        match self.content() {
            // serde would fill the fields from a list by position, which is never intended.
            Content::Array(_) => Err(Rejection::invalid_type(Unexpected::Seq, &visitor)),
            _ => self.deserialize_any(visitor),
        }
    }

    fn deserialize_enum<V>(
        self,
        _name: &'static str,
        variants: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Rejection>
    where
        V: Visitor<'de>,
    {
        match self.content() {
            Content::String(variant) => visitor.visit_enum(NameReader { variant }),
            Content::Bare(variant) => {
                Err(bare::rejection(variant, visitor.visit_enum(NameReader { variant }).err()))
            }
            Content::Table(_) => visitor.visit_enum(VariantReader::of(self, variants)?),
            _ => self.deserialize_any(visitor),
        }
    }

    /// Accepts a single value as a one-element list: `agents = 10`.
    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Rejection> {
        match self.content() {
            Content::Array(_) | Content::Table(_) | Content::Date => self.deserialize_any(visitor),
            Content::Bare(raw) if bare::as_list(raw).is_some() => Err(bare::list_rejection(raw)),
            _ => visitor.visit_seq(SingleReader { element: Some(self) }),
        }
    }

    /// Rejects a list of the wrong length. serde would ignore extra elements.
    fn deserialize_tuple<V: Visitor<'de>>(self, length: usize, visitor: V) -> Result<V::Value, Rejection> {
        // Elements with missing commas parse as one unquoted value, which gets a more specific error.
        let is_bare = |id: &NodeId| matches!(self.tree.node(*id).content, Content::Bare(_));
        match self.content() {
            Content::Array(elements) if elements.len() != length && !elements.iter().any(is_bare) => {
                Err(Rejection::invalid_length(elements.len(), &visitor))
            }
            _ => self.deserialize_any(visitor),
        }
    }

    fn deserialize_tuple_struct<V>(
        self,
        _name: &'static str,
        length: usize,
        visitor: V,
    ) -> Result<V::Value, Rejection>
    where
        V: Visitor<'de>,
    {
        self.deserialize_tuple(length, visitor)
    }

    forward_to_deserialize_any! {
        bool i8 i16 i32 i64 i128 u8 u16 u32 u64 u128 f32 f64 char str string bytes byte_buf unit
        unit_struct map identifier ignored_any
    }
}

fn visit_integer<'de, V: Visitor<'de>>(integer: Option<i128>, visitor: V) -> Result<V::Value, Rejection> {
    let integer = integer.ok_or_else(|| out_of_bounds(&visitor))?;
    match (i64::try_from(integer), u64::try_from(integer)) {
        (Ok(small), _) => visitor.visit_i64(small),
        (_, Ok(large)) => visitor.visit_u64(large),
        _ => Err(out_of_bounds(&visitor)),
    }
}

fn out_of_bounds<'de, V: Visitor<'de>>(visitor: &V) -> Rejection {
    Rejection::invalid_value(Unexpected::Other("that large"), visitor)
}

/// A table entry from the document, or a required key that gets a placeholder.
#[derive(Clone, Copy)]
enum Item<'t> {
    Present(&'t Entry),
    Placeholder(&'static str),
}

struct TableReader<'t> {
    cursor: Cursor<'t>,
    items: std::vec::IntoIter<Item<'t>>,
    next: Option<Item<'t>>,
}

impl<'de> MapAccess<'de> for TableReader<'_> {
    type Error = Rejection;

    fn next_key_seed<K: DeserializeSeed<'de>>(&mut self, seed: K) -> Result<Option<K::Value>, Rejection> {
        self.next = self.items.next();
        let Cursor { tree, recovery, .. } = self.cursor;
        match self.next {
            None => Ok(None),
            Some(Item::Placeholder(key)) => seed.deserialize(text(key)).map(Some),
            Some(Item::Present(entry)) => seed.deserialize(text(&entry.key)).map(Some).map_err(|rejection| {
                let error = rejection.into_error(tree, entry.node);
                let error = error.map(|error| error.at(entry.key_span.clone()));
                recovery.borrow_mut().errors.extend(error);
                recovery.borrow_mut().skip(entry.node);
                Rejection::Recorded
            }),
        }
    }

    fn next_value_seed<V: DeserializeSeed<'de>>(&mut self, seed: V) -> Result<V::Value, Rejection> {
        match self.next.take().ok_or(Rejection::Consequence)? {
            Item::Present(entry) => self.cursor.to(entry.node).read(seed),
            Item::Placeholder(key) => {
                let slot = Slot::of_element(self.cursor.id).below(key);
                Placeholder::new(self.cursor.recovery, slot).read(seed)
            }
        }
    }
}

pub(super) fn text(text: &str) -> StrDeserializer<'_, Rejection> {
    text.into_deserializer()
}

struct ListReader<'t> {
    cursor: Cursor<'t>,
    elements: std::slice::Iter<'t, NodeId>,
}

impl<'de> SeqAccess<'de> for ListReader<'_> {
    type Error = Rejection;

    /// Replaces an invalid element with a placeholder, so later elements keep their indexes. Drops the element if the
    /// type accepts no placeholder.
    fn next_element_seed<T: DeserializeSeed<'de>>(&mut self, seed: T) -> Result<Option<T::Value>, Rejection> {
        for id in self.elements.by_ref() {
            let cursor = self.cursor.to(*id);
            if !cursor.recovery.borrow().is_skipped(*id) {
                return cursor.read(seed).map(Some);
            }
            if !cursor.recovery.borrow().is_dropped(*id) {
                return Placeholder::new(cursor.recovery, Slot::of_element(*id)).read(seed).map(Some);
            }
        }
        Ok(None)
    }
}

/// Reads a single value as a one-element list.
struct SingleReader<'t> {
    element: Option<Cursor<'t>>,
}

impl<'de> SeqAccess<'de> for SingleReader<'_> {
    type Error = Rejection;

    fn next_element_seed<T: DeserializeSeed<'de>>(&mut self, seed: T) -> Result<Option<T::Value>, Rejection> {
        self.element.take().map(|element| element.read(seed)).transpose()
    }
}
