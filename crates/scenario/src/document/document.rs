//! Document: a text that has been read and not decoded yet, so that it can be decoded more than once, each
//! time with other values at some places.

use std::cell::{OnceCell, RefCell};

use serde::de::DeserializeOwned;

use super::decode::{self, Draft};
use super::faults::Faults;
use super::findings::Findings;
use super::mistake::Place;
use super::overrides;
use super::path;
use super::schema::SchemaSource;
use super::sources::Sources;
use super::syntax;
use super::tree::{Content, NodeId, Tree};

/// A text with its overrides, and what is wrong with it as TOML.
#[derive(Debug, Clone)]
pub struct Document {
    pub(super) sources: Sources,
    pub(super) tree: Tree,
    pub(super) faults: Faults,
    pub(super) schema: SchemaSource,
}

impl Document {
    /// Reads the text of `sources` and puts the overrides into it.
    pub fn read(sources: Sources) -> Self {
        Self::with_schema(sources, || &serde_json::Value::Null)
    }

    /// Like `read`. With the schema, overrides can create missing tables in the elements of a list.
    pub(crate) fn with_schema(sources: Sources, schema: SchemaSource) -> Self {
        let (mut tree, mut faults) = syntax::read(sources.text());
        let assignments = overrides::parse_all(&sources, &mut faults);
        if !faults.is_unreadable {
            overrides::apply_all(&assignments, &mut tree, &mut faults, schema);
        }
        drop(assignments);
        Self { sources, tree: tree.frozen(), faults, schema }
    }

    /// Reads it into a value of type `T`.
    pub fn decode<T: DeserializeOwned>(self) -> Draft<T> {
        let Self { sources, tree, mut faults, .. } = self;
        let mut value = None;
        if !faults.is_unreadable {
            let shared = RefCell::new(faults);
            value = decode::rounds(&tree, &shared);
            faults = shared.into_inner();
            faults.tell_misplaced_kinds(&tree);
            faults.tell_missing();
            faults.tell_duplicates();
        }
        decode::limit(&mut faults.mistakes);
        Draft::new(value, Findings { sources, tree, faults, line_ends: OnceCell::new() })
    }

    /// The text at a path with the number of its line in the file, from one; `None` where there is none.
    pub fn text_and_line(&self, path: &str) -> Option<(String, usize)> {
        let node = self.tree.node(self.node(path)?);
        let Content::String(text) = &node.content else { return None };
        let before = self.sources.text().get(..node.span.start)?;
        Some((text.to_string(), 1 + before.matches('\n').count()))
    }

    /// Whether the text or an override sets the key at a path.
    pub(crate) fn has(&self, path: &str) -> bool {
        self.node(path).is_some()
    }

    /// The text and the overrides that it was read from.
    pub(crate) fn sources(&self) -> &Sources {
        &self.sources
    }

    /// The place of what stands at a path.
    pub(super) fn place(&self, path: &str) -> Place {
        self.node(path).map_or(Place::WholeFile, |id| self.tree.place(id))
    }

    pub(super) fn node(&self, path: &str) -> Option<NodeId> {
        let steps = path::parse(path).ok()?;
        steps.iter().try_fold(Tree::ROOT, |id, step| self.tree.child(id, step))
    }
}
