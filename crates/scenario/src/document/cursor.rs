//! What one node of the document tree offers to the type that reads it.
//!
//! It differs from the `toml` crate's deserializer in three ways: it records each error at its node and skips that node
//! in the next decoding pass; it reports all unknown keys at once; and it substitutes a placeholder for an invalid
//! value that the type requires.

use std::cell::RefCell;

use serde::de::{Error as _, Expected, Unexpected};

use super::bare;
use super::placeholder::Placeholder;
use super::reader::{Entries, Names, Offer, Reader, Wanted};
use super::recovery::{Recovery, Slot};
use super::rejection::Rejection;
use super::tree::{Content, Entry, NodeId, Tree};

/// A position at one node.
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

    pub(super) fn reject(self, rejection: Rejection) -> Rejection {
        self.recovery.borrow_mut().reject(self.tree, self.id, rejection);
        Rejection::Recorded
    }

    /// Records an error at the key of this node.
    pub(super) fn reject_key(self, rejection: Rejection) -> Rejection {
        let error = rejection.into_error(self.tree, self.id).zip(self.tree.entry_of(self.id));
        let mut recovery = self.recovery.borrow_mut();
        recovery.errors.extend(error.map(|(error, entry)| error.at(entry.key_span.clone())));
        recovery.skip(self.id);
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

    pub(super) fn offer(self, wanted: Wanted, expected: &dyn Expected) -> Result<Offer<'t>, Rejection> {
        // Elements with missing commas parse as one unquoted value, which gets a more specific error.
        let is_bare = |id: &NodeId| matches!(self.tree.node(*id).content, Content::Bare(_));
        let out_of_bounds = || Rejection::invalid_value(Unexpected::Other("that large"), expected);
        match (self.content(), wanted) {
            // serde would ignore extra elements.
            (Content::Array(elements), Wanted::Tuple(length))
                if elements.len() != length && !elements.iter().any(is_bare) =>
            {
                Err(Rejection::invalid_length(elements.len(), expected))
            }
            (Content::Array(elements), _) => {
                Ok(Offer::List(elements.iter().filter_map(|id| self.to(*id).as_element()).collect()))
            }
            (Content::Table(_), _) => Ok(Offer::Table(self.entries())),
            (Content::Date, _) => {
                Err(Rejection::invalid_type(Unexpected::Other("a date or a time"), expected))
            }
            (Content::Bare(raw), Wanted::List) if bare::as_list(raw).is_some() => {
                Err(bare::list_rejection(raw))
            }
            // A single value is a list of one element: `agents = 10`.
            (_, Wanted::List) => Ok(Offer::List(vec![Reader::Node(self)])),
            (Content::String(text), _) => Ok(Offer::Text(text)),
            (Content::Bare(raw), _) => Ok(Offer::Bare(raw)),
            (Content::Integer(integer), _) => integer.and_then(integer_offer).ok_or_else(out_of_bounds),
            (Content::Float(float), _) => float.map(Offer::Float).ok_or_else(out_of_bounds),
            (Content::Boolean(boolean), _) => Ok(Offer::Boolean(*boolean)),
        }
    }

    /// The entries for a struct. Records an error for each unknown key, with or without `deny_unknown_fields`.
    pub(super) fn fields(self, known: Names, expected: &dyn Expected) -> Result<Entries<'t>, Rejection> {
        if !matches!(self.content(), Content::Table(_)) {
            return Err(self.wrong_type(expected));
        }
        if self.id == Tree::ROOT {
            self.recovery.borrow_mut().set_root_keys(known);
        }
        for entry in self.valid_entries() {
            if !known.contains(&entry.key.as_str()) && !self.recovery.borrow().is_full() {
                self.recovery.borrow_mut().reject_key(self.tree, self.id, entry, known);
            }
        }
        Ok(self.entries())
    }

    /// The error of a type that accepts no node of this kind.
    pub(super) fn wrong_type(self, expected: &dyn Expected) -> Rejection {
        let found = |found| Rejection::invalid_type(found, expected);
        match self.offer(Wanted::Any, expected) {
            Ok(Offer::Text(text)) => found(Unexpected::Str(text)),
            Ok(Offer::Bare(raw)) => bare::rejection(raw, Some(found(Unexpected::Str(raw)))),
            Ok(Offer::Signed(integer)) => found(Unexpected::Signed(integer)),
            Ok(Offer::Unsigned(integer)) => found(Unexpected::Unsigned(integer)),
            Ok(Offer::Float(float)) => found(Unexpected::Float(float)),
            Ok(Offer::Boolean(boolean)) => found(Unexpected::Bool(boolean)),
            Ok(Offer::List(_)) => found(Unexpected::Seq),
            Ok(Offer::Table(_)) => found(Unexpected::Map),
            Err(rejection) => rejection,
        }
    }

    /// The valid entries, and a placeholder for each required key that they lack.
    fn entries(self) -> Entries<'t> {
        let present = self.valid_entries().into_iter();
        let present = present.map(|entry| (entry.key.as_str(), Reader::Node(self.to(entry.node))));
        present.chain(self.placeholder().entries()).collect()
    }

    /// Replaces an invalid element of a list with a placeholder, so later elements keep their indexes. Drops the element
    /// if the type accepts no placeholder.
    fn as_element(self) -> Option<Reader<'t>> {
        let recovery = self.recovery.borrow();
        if !recovery.is_skipped(self.id) {
            return Some(Reader::Node(self));
        }
        (!recovery.is_dropped(self.id)).then(|| Reader::Placeholder(self.placeholder()))
    }

    fn placeholder(self) -> Placeholder<'t> {
        Placeholder::new(self.recovery, Slot::of_element(self.id))
    }
}

fn integer_offer<'t>(integer: i128) -> Option<Offer<'t>> {
    i64::try_from(integer).map(Offer::Signed).or(u64::try_from(integer).map(Offer::Unsigned)).ok()
}
