//! Substitutes values into a document, as a sweep does for each of its cells.
//!
//! The document is not copied in full: all copies share the parsed tree, and each stores only its changed nodes.

use std::ops::Range;

use super::assignment;
use super::document::Document;
use super::error::{Mistake, Place};
use super::overrides;
use super::path::{self, Step};
use super::syntax;
use super::tree::{Content, NodeId, Tree};

/// A value, and the keys to assign it to.
#[derive(Debug, Clone, PartialEq)]
pub struct Setting {
    /// The paths of strings in the document. Each string holds the path of a target key, in override syntax.
    pub keys: Vec<String>,
    /// The value.
    pub value: SettingValue,
}

/// A value that is written in the document, or derived from one that is.
#[derive(Debug, Clone, PartialEq)]
pub enum SettingValue {
    /// The value at this path.
    Written(String),
    /// A string or number derived from the value at a path, such as one step of a range.
    Made {
        /// The path of the value that it is derived from.
        from: String,
        /// The value.
        value: toml::Value,
    },
}

impl SettingValue {
    /// The path at which errors about this value are shown.
    pub(super) fn path(&self) -> &str {
        match self {
            SettingValue::Written(path) | SettingValue::Made { from: path, .. } => path,
        }
    }

    /// The label for an error that occurs with this value.
    pub(super) fn label(&self) -> String {
        match self {
            SettingValue::Written(_) => "with this value".to_owned(),
            SettingValue::Made { value, .. } => format!("with {value}"),
        }
    }
}

impl Document {
    /// Returns a copy of the document with `settings` applied like overrides, and without the top-level keys in
    /// `without`.
    #[must_use]
    pub fn with(&self, settings: &[Setting], without: &[&str]) -> Self {
        let mut document = self.clone();
        for setting in settings {
            let Some(value) = document.node_of(&setting.value) else { continue };
            for key in setting.keys.iter().filter_map(|key| self.node(key)) {
                if let Err(error) = document.assign(key, value) {
                    document.recovery.errors.push(error);
                }
            }
        }
        for name in without {
            document.tree.remove_entry(Tree::ROOT, name);
        }
        document
    }

    fn node_of(&mut self, value: &SettingValue) -> Option<NodeId> {
        let SettingValue::Made { from, value } = value else { return self.node(value.path()) };
        let content = match value {
            toml::Value::Integer(number) => Content::Integer(Some(i128::from(*number))),
            toml::Value::Float(number) => Content::Float(Some(*number)),
            other => Content::String(other.as_str().map_or_else(|| other.to_string(), str::to_owned)),
        };
        match self.location(from) {
            Place::Span(span) => Some(self.tree.add_scalar(span, content)),
            _ => None,
        }
    }

    fn assign(&mut self, key: NodeId, value: NodeId) -> Result<(), Mistake> {
        let key = self.tree.node(key).clone();
        let Content::String(text) = &key.content else { return Ok(()) };
        let steps = self.steps(text, &key.span)?;
        self.reject_conflicting_override(&steps, &key.span)?;
        overrides::put(
            &mut self.tree,
            Tree::ROOT,
            &steps,
            value,
            overrides::Reach { schema: self.schema, prefers_written: true },
        )
    }

    /// Parses a path that is stored as a string in the document. The spans of the steps point into that string.
    fn steps(&self, text: &str, span: &Range<usize>) -> Result<Vec<Step>, Mistake> {
        let begin = self.content_offset(text, span);
        let mut steps = path::parse(text).map_err(|error| match begin {
            Some(begin) => assignment::shifted(error, begin),
            None => error.at(span.clone()),
        })?;
        if steps.len() > syntax::DOTS_MAX {
            return Err(Mistake::new("the path has too many segments").at(span.clone()));
        }
        for step in &mut steps {
            step.span = match begin {
                Some(begin) => step.span.start + begin..step.span.end + begin,
                None => span.clone(),
            };
        }
        Ok(steps)
    }

    /// The offset of the first character of a string's content, quoted or not. Returns `None` if the source spells the
    /// content differently, for example with escapes.
    fn content_offset(&self, text: &str, span: &Range<usize>) -> Option<usize> {
        let source = self.sources.source_at(span.start);
        let written = &source.text[source.local(span)];
        [0, 1]
            .into_iter()
            .find(|at| written.get(*at..*at + text.len()) == Some(text))
            .map(|at| span.start + at)
    }

    /// Rejects a swept key that the command line also sets, because the sweep would silently replace that value.
    fn reject_conflicting_override(&self, steps: &[Step], location: &Range<usize>) -> Result<(), Mistake> {
        let is_same = |other: &[Step]| other.iter().map(Step::key).eq(steps.iter().map(Step::key));
        let given = self.sources.assignments().filter_map(|(text, base)| assignment::parse(text, base).ok());
        match given.map(|assignment| assignment.steps).find(|other| is_same(other)) {
            None => Ok(()),
            Some(conflict) => Err(Mistake::new(format!(
                "`{}` is both swept and set on the command line",
                path::join(steps)
            ))
            .at(conflict[0].span.start..conflict[conflict.len() - 1].span.end)
            .label("set here")
            .also(location.clone(), "swept here")
            .help("remove either the override or the sweep axis")),
        }
    }
}
