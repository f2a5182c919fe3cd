//! Error recovery: the errors that decoding has found, and the nodes that it skips or replaces in order to continue.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

use super::error::Mistake;
use super::hints;
use super::homes::Homes;
use super::messages;
use super::placeholder;
use super::rejection::Rejection;
use super::schema::SchemaSource;
use super::suggest;
use super::tree::{Content, Entry, NodeId, Tree};

/// The maximum number of errors in one report.
pub(super) const ERRORS_MAX: usize = 100;

/// The state shared by all decoding passes.
#[derive(Debug, Clone, Default)]
pub(super) struct Recovery {
    /// The errors to report, in order of discovery.
    pub(super) errors: Vec<Mistake>,
    /// Invalid values that later passes skip.
    skipped: BTreeSet<NodeId>,
    /// Required values that are missing or skipped, each with the index of the next placeholder to try.
    placeholders: BTreeMap<Slot, usize>,
    /// Set if syntax errors make the whole document impossible to decode.
    pub(super) is_unreadable: bool,
    /// For each missing key, the index of its error and an example value.
    missing: BTreeMap<Slot, (usize, Option<String>)>,
    /// Duplicate keys, held back until decoding shows whether their table should have been an array of tables.
    pub(super) duplicates: Vec<Duplicate>,
    /// The headers of tables that were found where another type, usually an array of tables, was expected.
    wrong_type_headers: BTreeSet<String>,
    /// The valid top-level keys.
    root_keys: &'static [&'static str],
    /// Keys that appear misspelled in a table. They are not also reported as missing.
    mistyped: BTreeSet<(NodeId, &'static str)>,
    /// For each unknown key: its table, its name, and the index of its error.
    unknown: Vec<(NodeId, String, usize)>,
    /// The indices in `unknown` of the keys whose error only lists the valid ones.
    unexplained: Vec<usize>,
    /// The variant names of each missing key whose type is an enum.
    variants: BTreeMap<Slot, &'static [&'static str]>,
}

/// A duplicate-key error, and the header of the table that contains the key.
#[derive(Debug, Clone)]
pub(super) struct Duplicate {
    pub(super) table: String,
    pub(super) error: Mistake,
}

/// The position of a placeholder: a table and the keys below it, or a list element and no keys.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Slot {
    pub(super) node: NodeId,
    pub(super) keys: Vec<&'static str>,
}

impl Slot {
    pub(super) fn of_element(node: NodeId) -> Self {
        Self { node, keys: Vec::new() }
    }

    pub(super) fn below(&self, key: &'static str) -> Self {
        Self { node: self.node, keys: self.keys.iter().copied().chain([key]).collect() }
    }
}

impl Recovery {
    /// The state of a text that `error` makes impossible to decode.
    pub(super) fn unreadable(error: Mistake) -> Self {
        Self { errors: vec![error], is_unreadable: true, ..Self::default() }
    }

    /// Records why a value was rejected, and skips it in later passes.
    pub(super) fn reject(&mut self, tree: &Tree, id: NodeId, rejection: Rejection) {
        match rejection {
            Rejection::Recorded => {}
            Rejection::MissingKey(key) => self.note_missing_key(tree, id, key),
            rejection => {
                if matches!(&rejection, Rejection::WrongType { found, .. } if found.kind == "a table") {
                    self.wrong_type_headers.insert(tree.header(id));
                }
                // If an entry of this table was skipped, the rejection may only be a follow-on error.
                if !self.has_invalid_content(tree, id) {
                    self.errors.extend(rejection.into_error(tree, id));
                }
                self.skip(id);
            }
        }
    }

    /// Schedules a placeholder for a missing key. Reports the key unless it is present but skipped or misspelled.
    fn note_missing_key(&mut self, tree: &Tree, table: NodeId, key: &'static str) {
        let slot = Slot { node: table, keys: vec![key] };
        if tree.entry(table, key).is_none() && !self.mistyped.contains(&(table, key)) {
            self.missing.insert(slot.clone(), (self.errors.len(), None));
            self.errors.extend(Rejection::MissingKey(key).into_error(tree, table));
        }
        if self.placeholders.insert(slot, 0).is_some() {
            self.skip(table);
        }
    }

    /// Moves on to the next placeholder after one was rejected. Skips the node if none is left.
    pub(super) fn reject_placeholder(&mut self, slot: &Slot, rejection: &Rejection) {
        match rejection {
            Rejection::Recorded => {}
            Rejection::MissingKey(key) => {
                self.placeholders.insert(slot.below(key), 0);
            }
            _ => {
                let number = self.placeholders.entry(slot.clone()).or_insert(0);
                *number += 1;
                if *number >= placeholder::COUNT {
                    self.placeholders.insert(Slot::of_element(slot.node), placeholder::COUNT);
                    self.skip(slot.node);
                }
            }
        }
    }

    /// Reports an unknown key, with the most specific hint available.
    pub(super) fn reject_key(&mut self, tree: &Tree, table: NodeId, entry: &Entry, known: &[&'static str]) {
        let is_unused = |name: &&&'static str| tree.entry(table, name).is_none();
        let header = tree.header(table);
        let is_misplaced_table = self.root_keys.contains(&entry.key.as_str())
            && matches!(tree.node(entry.node).content, Content::Table(_));
        let synonym =
            hints::synonym(&header, &entry.key).filter(|key| known.contains(key) && !is_misplaced_table);
        let nearest =
            synonym.or_else(|| suggest::nearest(&entry.key, known.iter().filter(is_unused).copied()));
        self.mistyped
            .extend(known.iter().copied().find(|name| Some(*name) == nearest).map(|name| (table, name)));
        let is_root_key = nearest.is_none() && self.root_keys.contains(&entry.key.as_str());
        let is_from_path = !tree.is_in_file(&entry.key_span) || tree.is_in_text(&entry.key_span);
        let elsewhere = || tree.paths_to(&entry.key).into_iter().next();
        let error = match (table == Tree::ROOT, is_from_path) {
            (true, true) if nearest.is_none() => messages::unknown_path(&entry.key, elsewhere(), known),
            (false, false) if is_root_key => messages::misplaced_root_key(&entry.key, &header),
            _ => messages::unknown_key(&entry.key, known),
        };
        let hint = synonym.map(|key| format!("did you mean `{key}`?"));
        let hint = hint.or_else(|| hints::for_unknown_key(&header, &entry.key));
        if hint.is_none() && nearest.is_none() && error == messages::unknown_key(&entry.key, known) {
            self.unexplained.push(self.unknown.len());
        }
        let error = match hint {
            Some(hint) => error.help(hint),
            None => error,
        };
        self.unknown.push((table, entry.key.clone(), self.errors.len()));
        self.errors.push(error.at(entry.key_span.clone()));
        self.skip(entry.node);
    }

    /// Names the tables for which unknown keys are likely meant.
    pub(super) fn add_homes_of_keys(&mut self, tree: &Tree, schema: SchemaSource) {
        let all = LazyCell::new(|| Homes::of(schema(), tree));
        for index in std::mem::take(&mut self.unexplained) {
            let (table, key, index) = &self.unknown[index];
            let homes = all.likely(key, &tree.header(*table));
            if let Some(error) = self.errors.get_mut(*index).filter(|_| !homes.is_empty()) {
                error.help = Some(messages::homes_help(key, &homes, error.help_text()).into_boxed_str());
            }
        }
    }

    /// Records the variant names of a missing key whose type is an enum.
    pub(super) fn note_variants(&mut self, slot: &Slot, variants: &'static [&'static str]) {
        if self.missing.contains_key(slot) {
            self.variants.insert(slot.clone(), variants);
        }
    }

    /// Merges two errors into one when a variant appears without its key, as in `[topology.hub]` for
    /// `[topology.coordination.hub]`.
    pub(super) fn report_misplaced_variants(&mut self, tree: &Tree) {
        for (slot, variants) in std::mem::take(&mut self.variants) {
            let is_variant = |(table, key, _): &&(NodeId, String, usize)| {
                *table == slot.node && variants.contains(&key.as_str())
            };
            let unknown = self.unknown.iter().find(is_variant);
            let (Some((table, kind, index)), [key]) = (unknown, &slot.keys[..]) else { continue };
            if let Some((missing, _)) = self.missing.remove(&slot) {
                let location = self.errors[*index].location.clone();
                let error = messages::misplaced_variant(kind, key, &tree.header(*table)).at(location);
                // Identical errors are removed later.
                self.errors[missing] = error.clone();
                self.errors[*index] = error;
            }
        }
    }

    /// Records an example value for a missing key, unless it already has one.
    pub(super) fn note_expected(&mut self, slot: &Slot, example: impl FnOnce() -> Option<String>) {
        if let Some((_, known @ None)) = self.missing.get_mut(slot) {
            *known = example();
        }
    }

    /// Adds the example values to the hints for missing keys.
    pub(super) fn add_missing_key_hints(&mut self) {
        for (slot, (index, example)) in std::mem::take(&mut self.missing) {
            if let (Some(error), Some(example), Some(key)) =
                (self.errors.get_mut(index), example, slot.keys.last())
            {
                error.help =
                    Some(messages::missing_help(key, &example, slot.node == Tree::ROOT).into_boxed_str());
            }
        }
    }

    /// Reports duplicate keys, except those caused by writing `[table]` for `[[table]]`.
    pub(super) fn report_duplicates(&mut self) {
        let wrong_type_headers = std::mem::take(&mut self.wrong_type_headers);
        let is_element = |table: &str| {
            wrong_type_headers.iter().any(|header| {
                table
                    .strip_prefix(header.as_str())
                    .is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
            })
        };
        let duplicates = std::mem::take(&mut self.duplicates).into_iter();
        self.errors.extend(duplicates.filter(|one| !is_element(&one.table)).map(|one| one.error));
    }

    /// Records the valid top-level keys, to detect one that was written below a table header.
    pub(super) fn set_root_keys(&mut self, keys: &'static [&'static str]) {
        self.root_keys = keys;
    }

    /// Returns `true` if `table` has an unknown key that was probably meant as `key`.
    pub(super) fn is_mistyped(&self, table: NodeId, key: &str) -> bool {
        self.mistyped.iter().any(|(node, name)| *node == table && *name == key)
    }

    pub(super) fn skip(&mut self, id: NodeId) {
        self.skipped.insert(id);
    }

    pub(super) fn is_skipped(&self, id: NodeId) -> bool {
        self.skipped.contains(&id)
    }

    /// Returns `true` if an invalid element was dropped from its list, which shifts the later indexes.
    pub(super) fn is_dropped(&self, element: NodeId) -> bool {
        self.placeholder_index(&Slot::of_element(element)) >= placeholder::COUNT
    }

    /// Returns `true` if further passes cannot produce a value.
    pub(super) fn is_unrecoverable(&self) -> bool {
        self.is_full() || self.is_skipped(Tree::ROOT)
    }

    /// Returns `true` if there are more errors than a report shows.
    pub(super) fn is_full(&self) -> bool {
        self.errors.len() > ERRORS_MAX
    }

    /// The index of the placeholder to try in a slot.
    pub(super) fn placeholder_index(&self, slot: &Slot) -> usize {
        self.placeholders.get(slot).copied().unwrap_or(0)
    }

    /// The keys directly below a slot that get placeholders.
    pub(super) fn placeholder_keys(&self, above: &Slot) -> Vec<&'static str> {
        let is_below = |slot: &&Slot| {
            slot.node == above.node && slot.keys.split_last().is_some_and(|(_, rest)| rest == above.keys)
        };
        self.placeholders.keys().filter(is_below).filter_map(|slot| slot.keys.last().copied()).collect()
    }

    /// Returns `true` if a node or any of its descendants is skipped or has a placeholder.
    pub(super) fn has_invalid_content(&self, tree: &Tree, id: NodeId) -> bool {
        let touched = self.skipped.iter().copied().chain(self.placeholders.keys().map(|slot| slot.node));
        let is_inside = |inner| tree.ancestors(inner).any(|ancestor| ancestor == id);
        touched.into_iter().any(is_inside)
    }

    /// Returns `true` if `key` in `table` gets a placeholder.
    pub(super) fn has_placeholder(&self, table: NodeId, key: &str) -> bool {
        self.placeholders.keys().any(|slot| slot.node == table && slot.keys.first() == Some(&key))
    }
}
