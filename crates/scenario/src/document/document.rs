//! A parsed TOML document. It can be decoded repeatedly, with different values for some keys.

use std::cell::{OnceCell, RefCell};

use serde::de::DeserializeOwned;
use toml::Table;

use super::decode::{self, Draft};
use super::error::Place;
use super::findings::Findings;
use super::overrides;
use super::path;
use super::recovery::Recovery;
use super::schema::SchemaSource;
use super::sources::Sources;
use super::syntax;
use super::tree::{Content, NodeId, Tree};

/// A parsed TOML text with its overrides applied, and any syntax errors.
#[derive(Debug, Clone)]
pub struct Document {
    pub(super) sources: Sources,
    pub(super) tree: Tree,
    pub(super) recovery: Recovery,
    pub(super) schema: SchemaSource,
}

impl Document {
    /// Parses the text of `sources` and applies the overrides.
    pub fn read(sources: Sources) -> Self {
        Self::with_schema(sources, || &serde_json::Value::Null, &Table::new())
    }

    /// Like `read`. With the schema, overrides can create missing tables in the elements of a list. The text gets those
    /// top-level keys of `defaults` that it lacks, so that overrides can change them too.
    pub(crate) fn with_schema(sources: Sources, schema: SchemaSource, defaults: &Table) -> Self {
        let (mut tree, mut recovery) = syntax::read(sources.text());
        tree.migrate(Tree::ROOT);
        tree.add_missing_entries(defaults);
        let assignments = overrides::parse_all(&sources, &mut recovery);
        if !recovery.is_unreadable {
            overrides::apply_all(&assignments, &mut tree, &mut recovery, schema);
        }
        drop(assignments);
        Self { sources, tree: tree.frozen(), recovery, schema }
    }

    /// Decodes the document into a value of type `T`.
    pub fn decode<T: DeserializeOwned>(self) -> Draft<T> {
        let Self { sources, tree, mut recovery, schema } = self;
        let mut value = None;
        if !recovery.is_unreadable {
            let shared = RefCell::new(recovery);
            value = decode::run_passes(&tree, &shared);
            recovery = shared.into_inner();
            recovery.add_homes_of_keys(&tree, schema);
            recovery.report_misplaced_variants(&tree);
            recovery.add_missing_key_hints();
            recovery.report_duplicates();
        }
        decode::limit(&mut recovery.errors);
        Draft::new(value, Findings { sources, tree, recovery, line_ends: OnceCell::new() })
    }

    /// Returns the string at `path` and its 1-based line number, or `None` if `path` does not lead to a string in the
    /// file.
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

    /// Whether the key at a path is set, or follows from a single value that stands in place of one of its tables.
    pub(crate) fn states(&self, path: &str) -> bool {
        let is_single = |(end, _): (usize, &str)| {
            let content = self.node(&path[..end]).map(|id| &self.tree.node(id).content);
            matches!(
                content,
                Some(Content::Integer(_) | Content::Float(_) | Content::String(_) | Content::Bare(_))
            )
        };
        self.has(path) || path.match_indices('.').any(is_single)
    }

    /// The file text and overrides that the document was parsed from.
    pub(crate) fn sources(&self) -> &Sources {
        &self.sources
    }

    /// The location of the value at `path`, or the whole file if there is no such value.
    pub(super) fn location(&self, path: &str) -> Place {
        self.node(path).map_or(Place::WholeFile, |id| self.tree.location(id))
    }

    pub(super) fn node(&self, path: &str) -> Option<NodeId> {
        let steps = path::parse(path).ok()?;
        steps.iter().try_fold(Tree::ROOT, |id, step| self.tree.child(id, step))
    }
}
