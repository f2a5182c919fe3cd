//! Collects validation errors, and suppresses those that only follow from an earlier error.

use std::cell::OnceCell;

use super::error::{Mistake, Mistakes, Place};
use super::path;
use super::recovery::Recovery;
use super::sources::Sources;
use super::tree::{Content, Entry, NodeId, Tree};

/// The errors found so far in one set of sources.
///
/// Cross-field checks add their errors here after decoding. An error about a value that is already known to be invalid
/// is dropped as a follow-on error.
#[derive(Debug)]
pub struct Findings {
    pub(super) sources: Sources,
    pub(super) tree: Tree,
    pub(super) recovery: Recovery,
    /// The offsets of the file's line endings, computed on first use.
    pub(super) line_ends: OnceCell<Vec<usize>>,
}

impl Findings {
    /// Adds an error, unless it refers to a value that is already known to be invalid.
    pub fn report(&mut self, error: Mistake) {
        let is_doubtful = error.locations().any(|location| self.is_location_doubtful(location));
        if !is_doubtful && !self.has_skipped_entry(&error.location) {
            let located = self.located(error);
            self.recovery.errors.push(located);
        }
    }

    /// Returns `true` if an earlier error caused the value at `path`, or anything inside it, to be skipped or replaced
    /// by a placeholder. Checks that need a complete list, such as name lookups, call this first.
    pub fn is_doubtful(&self, path: &str) -> bool {
        let (nodes, is_complete) = self.walk(path);
        let end = nodes[nodes.len() - 1];
        self.is_path_doubtful(path) || (is_complete && self.recovery.has_invalid_content(&self.tree, end))
    }

    /// Returns `true` if an unknown top-level key was probably meant as `key`.
    pub(crate) fn is_mistyped(&self, key: &str) -> bool {
        self.recovery.is_mistyped(Tree::ROOT, key)
    }

    /// Whether the file or an override has a value at a path.
    pub(crate) fn is_written(&self, path: &str) -> bool {
        self.walk(path).1
    }

    /// Whether the value at `path` is one of the document's defaults, which stand nowhere in its text.
    pub(crate) fn is_implied(&self, path: &str) -> bool {
        let (nodes, is_complete) = self.walk(path);
        is_complete && self.tree.node(nodes[nodes.len() - 1]).span == (0..0)
    }

    /// Returns `true` if the value at `path` is an empty table.
    pub fn is_empty_table(&self, path: &str) -> bool {
        let (nodes, is_complete) = self.walk(path);
        let content = &self.tree.node(nodes[nodes.len() - 1]).content;
        is_complete && matches!(content, Content::Table(entries) if entries.is_empty())
    }

    /// Returns `true` if there are no errors so far.
    pub fn is_empty(&self) -> bool {
        self.recovery.errors.is_empty()
    }

    /// The sources that the document came from.
    pub fn sources(&self) -> &Sources {
        &self.sources
    }

    /// The 1-based line number of the value at `path`. Returns `None` if the value is absent or comes from the command
    /// line.
    pub fn line(&self, path: &str) -> Option<usize> {
        let (nodes, is_complete) = self.walk(path);
        let Place::Span(span) = self.tree.location(nodes[nodes.len() - 1]) else { return None };
        let is_there = is_complete && self.tree.is_in_file(&span);
        let line_ends = || memchr::memchr_iter(b'\n', self.sources.text().as_bytes()).collect();
        let before = |line_ends: &Vec<usize>| line_ends.partition_point(|end| *end < span.start);
        is_there.then(|| 1 + before(self.line_ends.get_or_init(line_ends)))
    }

    /// Returns `true` if the command line sets the value at `path` or one of its elements.
    pub fn is_from_command_line(&self, path: &str) -> bool {
        let (nodes, is_complete) = self.walk(path);
        let end = nodes[nodes.len() - 1];
        let elements = match &self.tree.node(end).content {
            Content::Array(elements) => elements.as_slice(),
            _ => &[],
        };
        let is_given = |id: &NodeId| !self.tree.is_in_file(&self.tree.node(*id).span);
        is_complete && (is_given(&end) || elements.iter().any(is_given))
    }

    /// The errors in source order, or `None` if there are none.
    pub fn into_mistakes(self) -> Option<Mistakes> {
        let mut errors = Mistakes::sorted(self.sources, self.recovery.errors)?;
        super::decode::limit(&mut errors.list);
        Some(errors)
    }

    fn located(&self, error: Mistake) -> Mistake {
        let also = error.also.into_iter().map(|(location, label)| (self.resolve_location(location), label));
        Mistake { also: also.collect(), location: self.resolve_location(error.location), ..error }
    }

    fn resolve_location(&self, location: Place) -> Place {
        let (path, wants_key) = match &location {
            Place::Value(path) => (path, false),
            Place::Key(path) => (path, true),
            Place::WholeFile | Place::Span(_) => return location,
        };
        let (nodes, is_complete) = self.walk(path);
        let end = nodes[nodes.len() - 1];
        match self.tree.entry_of(end) {
            Some(entry) if wants_key && is_complete => Place::Span(entry.key_span.clone()),
            _ => self.tree.location(end),
        }
    }

    /// Returns the nodes along the existing prefix of `path`, and whether the whole path exists.
    fn walk(&self, path: &str) -> (Vec<NodeId>, bool) {
        let mut nodes = vec![Tree::ROOT];
        let Ok(steps) = path::parse(path) else { return (nodes, false) };
        for step in &steps {
            let Some(child) = self.tree.child(nodes[nodes.len() - 1], step) else { return (nodes, false) };
            nodes.push(child);
        }
        (nodes, true)
    }

    fn is_location_doubtful(&self, location: &Place) -> bool {
        match location {
            Place::WholeFile | Place::Span(_) => false,
            Place::Value(path) | Place::Key(path) => self.is_path_doubtful(path),
        }
    }

    /// Returns `true` if the table at `location` has a skipped entry. An error about that table may only be due to the
    /// absence of the entry.
    fn has_skipped_entry(&self, location: &Place) -> bool {
        let Place::Value(path) = location else { return false };
        let (nodes, is_complete) = self.walk(path);
        let end = nodes[nodes.len() - 1];
        let is_skipped = |entry: &Entry| self.recovery.is_skipped(entry.node);
        is_complete && end != Tree::ROOT && self.tree.entries(end).iter().any(is_skipped)
    }

    /// Returns `true` if a node on `path` is skipped or has lost elements, or if the first absent key has a
    /// placeholder.
    fn is_path_doubtful(&self, path: &str) -> bool {
        let (nodes, _) = self.walk(path);
        let next_key = path::parse(path).ok().and_then(|steps| steps.into_iter().nth(nodes.len() - 1));
        let end = nodes[nodes.len() - 1];
        nodes.iter().any(|id| self.recovery.is_skipped(*id) || self.has_dropped_elements(*id))
            || next_key.is_some_and(|step| self.recovery.has_placeholder(end, &step.text))
    }

    fn has_dropped_elements(&self, id: NodeId) -> bool {
        match &self.tree.node(id).content {
            Content::Array(elements) => elements.iter().any(|element| self.recovery.is_dropped(*element)),
            _ => false,
        }
    }
}
