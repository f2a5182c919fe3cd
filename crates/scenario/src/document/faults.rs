//! Faults: what decoding found wrong, and what it leaves out or makes up in order to go on.

use std::collections::{BTreeMap, BTreeSet};

use super::filler;
use super::mistake::Mistake;
use super::refusal::Refusal;
use super::suggest;
use super::tree::{Entry, NodeId, Tree};
use super::wording;

/// How many mistakes are told at once.
pub(super) const MISTAKES_MAX: usize = 100;

/// The state that rounds of decoding share.
#[derive(Debug, Clone, Default)]
pub(super) struct Faults {
    /// Told to the user, in the order of discovery.
    pub(super) mistakes: Vec<Mistake>,
    /// Values that decoding passes over.
    set_aside: BTreeSet<NodeId>,
    /// Values that the type insists on and the document does not have, or no longer; with the number of the
    /// filler to try.
    fillers: BTreeMap<Slot, usize>,
    /// The text is not TOML in a way that leaves nothing to decode.
    pub(super) is_unreadable: bool,
    /// Mistakes of keys that are missing, by their places among the others, and what could be typed there.
    missing: BTreeMap<Slot, (usize, Option<String>)>,
    /// Keys given twice, until it is known whether they were meant to be a list.
    pub(super) duplicates: Vec<Duplicate>,
    /// The headers of tables that have to be elements of lists.
    single: BTreeSet<String>,
    /// What the type of the whole document knows.
    whole_keys: &'static [&'static str],
    /// Keys that stand in the document under a mistyped name: not missing.
    mistyped: BTreeSet<(NodeId, &'static str)>,
    /// Mistakes of keys that nobody knows, by their tables and their places among the others.
    unknown: Vec<(NodeId, String, usize)>,
    /// Between which kinds a missing key would choose.
    kinds: BTreeMap<Slot, &'static [&'static str]>,
}

/// A key given twice, and the header of its table.
#[derive(Debug, Clone)]
pub(super) struct Duplicate {
    pub(super) table: String,
    pub(super) mistake: Mistake,
}

/// A value that is made up: the keys that lead to it from a table, or none for an element of a list.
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

impl Faults {
    /// What is wrong with a text before anybody asks what it says.
    pub(super) fn of_text(mistakes: Vec<Mistake>, is_unreadable: bool) -> Self {
        Self { mistakes, is_unreadable, ..Self::default() }
    }

    /// A value was refused: tell why, and leave it out from now on.
    pub(super) fn refuse(&mut self, tree: &Tree, id: NodeId, refusal: Refusal) {
        match refusal {
            Refusal::Recorded => {}
            Refusal::MissingKey(key) => self.miss(tree, id, key),
            refusal => {
                if matches!(&refusal, Refusal::WrongType { found, .. } if found.kind == "a table") {
                    self.single.insert(tree.header(id));
                }
                // A type that refuses what is left of a table may only miss what was set aside in it.
                if !self.is_touched_inside(tree, id) {
                    self.mistakes.extend(refusal.into_mistake(tree, id));
                }
                self.set_aside(id);
            }
        }
    }

    /// A table lacks a key: tell it, unless the key is there and was left out; then make up a value.
    fn miss(&mut self, tree: &Tree, table: NodeId, key: &'static str) {
        let slot = Slot { node: table, keys: vec![key] };
        if tree.entry(table, key).is_none() && !self.mistyped.contains(&(table, key)) {
            self.missing.insert(slot.clone(), (self.mistakes.len(), None));
            self.mistakes.extend(Refusal::MissingKey(key).into_mistake(tree, table));
        }
        if self.fillers.insert(slot, 0).is_some() {
            self.set_aside(table);
        }
    }

    /// A filler did not please either: try the next one, or give up the node it was made for.
    pub(super) fn refuse_filler(&mut self, slot: &Slot, refusal: &Refusal) {
        match refusal {
            Refusal::Recorded => {}
            Refusal::MissingKey(key) => {
                self.fillers.insert(slot.below(key), 0);
            }
            _ => {
                let number = self.fillers.entry(slot.clone()).or_insert(0);
                *number += 1;
                if *number >= filler::COUNT {
                    self.fillers.insert(Slot::of_element(slot.node), filler::COUNT);
                    self.set_aside(slot.node);
                }
            }
        }
    }

    /// A key that its struct does not know.
    pub(super) fn refuse_key(
        &mut self,
        tree: &Tree,
        table: NodeId,
        entry: &Entry,
        known: &'static [&'static str],
    ) {
        let is_free = |word: &&&'static str| tree.entry(table, word).is_none();
        let meant = suggest::nearest(&entry.key, known.iter().filter(is_free).copied());
        self.mistyped
            .extend(known.iter().copied().find(|word| Some(*word) == meant).map(|word| (table, word)));
        let is_of_whole = meant.is_none() && self.whole_keys.contains(&entry.key.as_str());
        let is_named = !tree.is_in_file(&entry.key_span) || tree.is_in_text(&entry.key_span);
        let elsewhere = || tree.paths_to(&entry.key).into_iter().next();
        let mistake = match (table == Tree::ROOT, is_named) {
            (true, true) if meant.is_none() => wording::unknown_path(&entry.key, elsewhere(), known),
            (false, false) if is_of_whole => wording::key_of_whole(&entry.key, &tree.header(table)),
            _ => wording::unknown_key(&entry.key, known),
        };
        self.unknown.push((table, entry.key.clone(), self.mistakes.len()));
        self.mistakes.push(mistake.at(entry.key_span.clone()));
        self.set_aside(entry.node);
    }

    /// Notes between which kinds a missing key would choose.
    pub(super) fn note_kinds(&mut self, slot: &Slot, kinds: &'static [&'static str]) {
        if self.missing.contains_key(slot) {
            self.kinds.insert(slot.clone(), kinds);
        }
    }

    /// Where a key is missing and one of its kinds stands in its place, as in `[topology.hub]`, that is one mistake.
    pub(super) fn tell_misplaced_kinds(&mut self, tree: &Tree) {
        for (slot, kinds) in std::mem::take(&mut self.kinds) {
            let stands_there = |(table, key, _): &&(NodeId, String, usize)| {
                *table == slot.node && kinds.contains(&key.as_str())
            };
            let unknown = self.unknown.iter().find(stands_there);
            let (Some((table, kind, index)), [key]) = (unknown, &slot.keys[..]) else { continue };
            if let Some((missing, _)) = self.missing.remove(&slot) {
                let place = self.mistakes[*index].place.clone();
                let mistake = wording::misplaced_kind(kind, key, &tree.header(*table)).at(place);
                // What is told twice is shown once.
                self.mistakes[missing] = mistake.clone();
                self.mistakes[*index] = mistake;
            }
        }
    }

    /// Notes what could be typed where a key is missing, the first time that it is asked for.
    pub(super) fn note_expected(&mut self, slot: &Slot, example: impl FnOnce() -> Option<String>) {
        if let Some((_, known @ None)) = self.missing.get_mut(slot) {
            *known = example();
        }
    }

    /// Shows what could be typed where keys are missing.
    pub(super) fn tell_missing(&mut self) {
        for (slot, (index, example)) in std::mem::take(&mut self.missing) {
            if let (Some(mistake), Some(example), Some(key)) =
                (self.mistakes.get_mut(index), example, slot.keys.last())
            {
                mistake.help =
                    Some(wording::missing_help(key, &example, slot.node == Tree::ROOT).into_boxed_str());
            }
        }
    }

    /// Tells of keys given twice, unless they are those of several elements, whose headers need two brackets.
    pub(super) fn tell_duplicates(&mut self) {
        let single = std::mem::take(&mut self.single);
        let is_element = |table: &str| {
            single.iter().any(|header| {
                table
                    .strip_prefix(header.as_str())
                    .is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
            })
        };
        let duplicates = std::mem::take(&mut self.duplicates).into_iter();
        self.mistakes.extend(duplicates.filter(|one| !is_element(&one.table)).map(|one| one.mistake));
    }

    /// Notes what the whole document may have, for keys that stand below a table by mistake.
    pub(super) fn set_whole_keys(&mut self, keys: &'static [&'static str]) {
        self.whole_keys = keys;
    }

    pub(super) fn set_aside(&mut self, id: NodeId) {
        self.set_aside.insert(id);
    }

    pub(super) fn is_set_aside(&self, id: NodeId) -> bool {
        self.set_aside.contains(&id)
    }

    /// Whether a faulty element was left out of its list, so that the ones after it moved up.
    pub(super) fn is_left_out(&self, element: NodeId) -> bool {
        self.filler_number(&Slot::of_element(element)) >= filler::COUNT
    }

    /// No value can come of it any more.
    pub(super) fn is_hopeless(&self) -> bool {
        self.is_full() || self.is_set_aside(Tree::ROOT)
    }

    /// After so many mistakes the rest can wait.
    pub(super) fn is_full(&self) -> bool {
        self.mistakes.len() > MISTAKES_MAX
    }

    /// Which filler to try at a place that the document does not provide.
    pub(super) fn filler_number(&self, slot: &Slot) -> usize {
        self.fillers.get(slot).copied().unwrap_or(0)
    }

    /// The keys made up directly below a slot.
    pub(super) fn filled_keys(&self, above: &Slot) -> Vec<&'static str> {
        let is_below = |slot: &&Slot| {
            slot.node == above.node && slot.keys.split_last().is_some_and(|(_, rest)| rest == above.keys)
        };
        self.fillers.keys().filter(is_below).filter_map(|slot| slot.keys.last().copied()).collect()
    }

    /// Whether anything inside a node, or the node itself, is left out or made up.
    pub(super) fn is_touched_inside(&self, tree: &Tree, id: NodeId) -> bool {
        let touched = self.set_aside.iter().copied().chain(self.fillers.keys().map(|slot| slot.node));
        let is_inside = |inner| tree.ancestors(inner).any(|ancestor| ancestor == id);
        touched.into_iter().any(is_inside)
    }

    /// Whether the value of a key in a table is made up.
    pub(super) fn is_filled(&self, table: NodeId, key: &str) -> bool {
        self.fillers.keys().any(|slot| slot.node == table && slot.keys.first() == Some(&key))
    }
}
