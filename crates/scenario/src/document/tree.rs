//! A TOML document as a flat vector of nodes, with the span of every key and value.
//!
//! Nodes are added and relinked but never removed, so IDs stay valid and other modules can store per-node state by ID.
//! Copies of a frozen tree share its nodes, and each stores only its own changes.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

use toml::de::{DeTable, DeValue};
use toml::{Spanned, Table, Value};

use super::error::Place;
use super::path::Step;
use crate::migrate;

/// A document: the root table and everything below it.
#[derive(Debug, Clone)]
pub(super) struct Tree {
    /// The nodes that existed when the tree was frozen. All copies share them.
    shared: Arc<Vec<Node>>,
    /// This copy's modified versions of shared nodes.
    changed: BTreeMap<NodeId, Node>,
    /// The nodes added after the shared ones.
    nodes: Vec<Node>,
    /// The length of the file. Larger offsets are in overrides.
    file_end: usize,
}

/// The index of a node in its tree.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct NodeId(usize);

/// A value and its span. The span of a table is its header, or the key that implicitly creates it.
#[derive(Debug, Clone)]
pub(super) struct Node {
    pub(super) span: Range<usize>,
    pub(super) parent: Option<NodeId>,
    pub(super) content: Content,
}

#[derive(Debug, Clone)]
pub(super) enum Content {
    String(String),
    /// An unquoted value that is not valid TOML.
    Bare(String),
    /// `None` if the value overflows an `i128`.
    Integer(Option<i128>),
    /// `None` if the value overflows an `f64`.
    Float(Option<f64>),
    Boolean(bool),
    Date,
    Array(Vec<NodeId>),
    Table(Vec<Entry>),
}

/// A key of a table and its value.
#[derive(Debug, Clone)]
pub(super) struct Entry {
    pub(super) key: String,
    /// The key as it is written, if that is an old spelling.
    pub(super) old_key: Option<String>,
    pub(super) key_span: Range<usize>,
    pub(super) node: NodeId,
}

impl Entry {
    /// The key for messages.
    pub(super) fn written_key(&self) -> &str {
        self.old_key.as_ref().unwrap_or(&self.key)
    }
}

impl Tree {
    pub(super) const ROOT: NodeId = NodeId(0);

    /// Builds a tree from the TOML parser's output for a file of `file_end` bytes.
    pub(super) fn from_toml(root: &DeTable<'_>, file_end: usize) -> Self {
        let content = Content::Table(Vec::new());
        let nodes = vec![Node { span: 0..0, parent: None, content }];
        let mut tree = Self { shared: Arc::default(), changed: BTreeMap::new(), nodes, file_end };
        tree.fill_table(Self::ROOT, root, 0);
        tree
    }

    /// Builds a tree from values that have no text. All its spans are empty.
    pub(super) fn from_table(root: &Table) -> Self {
        let mut tree = Self::from_toml(&DeTable::new(), 0);
        tree.add_entries(Self::ROOT, root);
        tree
    }

    /// Adds the entries of `table` whose keys the root lacks.
    pub(super) fn add_missing_entries(&mut self, table: &Table) {
        let mut missing = table.clone();
        missing.retain(|key, _| self.entry(Self::ROOT, key).is_none());
        self.add_entries(Self::ROOT, &missing);
    }

    fn add_entries(&mut self, id: NodeId, table: &Table) {
        for (key, value) in table {
            let node = self.add_entry(id, key, &(0..0));
            self.set_value(node, value);
        }
    }

    /// Fills the node `id`, which is an empty table.
    fn set_value(&mut self, id: NodeId, value: &Value) {
        self.node_mut(id).content = match value {
            Value::Table(table) => return self.add_entries(id, table),
            Value::String(text) => Content::String(text.clone()),
            Value::Integer(integer) => Content::Integer(Some((*integer).into())),
            Value::Float(float) => Content::Float(Some(*float)),
            Value::Boolean(boolean) => Content::Boolean(*boolean),
            Value::Datetime(_) => Content::Date,
            Value::Array(values) => {
                let elements = values.iter().map(|value| {
                    let element = self.push(id, 0..0, Content::Table(Vec::new()));
                    self.set_value(element, value);
                    element
                });
                Content::Array(elements.collect())
            }
        };
    }

    /// Adds a value below `parent`, shifting its spans by `base`. No key refers to it yet.
    pub(super) fn add(&mut self, parent: NodeId, value: &Spanned<DeValue<'_>>, base: usize) -> NodeId {
        let span = value.span();
        let id = self.push(parent, span.start + base..span.end + base, scalar(value.get_ref()));
        match value.get_ref() {
            DeValue::Array(array) => {
                let elements = array.iter().map(|element| self.add(id, element, base)).collect();
                self.node_mut(id).content = Content::Array(elements);
            }
            DeValue::Table(table) => self.fill_table(id, table, base),
            _ => {}
        }
        id
    }

    /// Adds a deep copy of a node.
    pub(super) fn add_copy(&mut self, parent: NodeId, original: NodeId) -> NodeId {
        let Node { span, content, .. } = self.node(original).clone();
        let id = self.push(parent, span, content.clone());
        let content = match content {
            Content::Array(elements) => {
                Content::Array(elements.into_iter().map(|element| self.add_copy(id, element)).collect())
            }
            Content::Table(entries) => {
                let copy = |entry: Entry| Entry { node: self.add_copy(id, entry.node), ..entry };
                Content::Table(entries.into_iter().map(copy).collect())
            }
            other => other,
        };
        self.node_mut(id).content = content;
        id
    }

    /// Adds `key` to `table`, with an empty table as its value. Both get the span of the key.
    pub(super) fn add_entry(&mut self, table: NodeId, key: &str, key_span: &Range<usize>) -> NodeId {
        let node = self.push(table, key_span.clone(), Content::Table(Vec::new()));
        if let Content::Table(entries) = &mut self.node_mut(table).content {
            entries.push(Entry { key: key.to_owned(), old_key: None, key_span: key_span.clone(), node });
        }
        node
    }

    /// Appends a copy of `original` to the array `id`.
    pub(super) fn append(&mut self, id: NodeId, original: NodeId) {
        let copy = self.add_copy(id, original);
        if let Content::Array(elements) = &mut self.node_mut(id).content {
            elements.push(copy);
        }
    }

    /// Replaces the node `id` with a copy of `original`. The span of its key is unchanged.
    pub(super) fn replace(&mut self, id: NodeId, original: NodeId) {
        let copy = self.add_copy(id, original);
        let Node { span, content, .. } = self.node(copy).clone();
        let children = match &content {
            Content::Array(elements) => elements.clone(),
            Content::Table(entries) => entries.iter().map(|entry| entry.node).collect(),
            _ => Vec::new(),
        };
        for child in children {
            self.node_mut(child).parent = Some(id);
        }
        let node = self.node_mut(id);
        (node.span, node.content) = (span, content);
    }

    /// Gives the standard spellings to all keys at or below the node `id`.
    pub(super) fn migrate(&mut self, id: NodeId) {
        self.migrate_under(id, &self.header(id));
    }

    fn migrate_under(&mut self, id: NodeId, header: &str) {
        if let Content::Array(elements) = &self.node(id).content {
            for element in elements.clone() {
                self.migrate_under(element, header);
            }
        }
        for index in 0..self.entries(id).len() {
            self.migrate_entry(id, index, header);
            let Entry { key, node, .. } = &self.entries(id)[index];
            if matches!(self.node(*node).content, Content::Array(_) | Content::Table(_)) {
                let inner = if header.is_empty() { key.clone() } else { format!("{header}.{key}") };
                self.migrate_under(*node, &inner);
            }
        }
    }

    /// Gives the standard spelling to the key that was last added to `table`.
    pub(super) fn migrate_last_entry(&mut self, table: NodeId) {
        self.migrate_entry(table, self.entries(table).len() - 1, &self.header(table));
    }

    fn migrate_entry(&mut self, table: NodeId, index: usize, header: &str) {
        if let Some(standard) = migrate::standard_key(header, &self.entries(table)[index].key)
            && let Content::Table(entries) = &mut self.node_mut(table).content
        {
            let entry = &mut entries[index];
            entry.old_key = Some(std::mem::replace(&mut entry.key, standard.to_owned()));
        }
    }

    /// Moves the nodes into shared storage, which makes the tree cheap to clone.
    pub(super) fn frozen(mut self) -> Self {
        assert!(self.shared.is_empty(), "a tree can be frozen only once");
        Self { shared: Arc::new(std::mem::take(&mut self.nodes)), ..self }
    }

    /// Adds a derived value, whose errors are shown at `span`. No key refers to it yet.
    pub(super) fn add_scalar(&mut self, span: Range<usize>, content: Content) -> NodeId {
        self.push(Self::ROOT, span, content)
    }

    /// Removes a key and its value from a table.
    pub(super) fn remove_entry(&mut self, table: NodeId, key: &str) {
        if let Content::Table(entries) = &mut self.node_mut(table).content {
            entries.retain(|entry| entry.key != key);
        }
    }

    /// The values of the file's key-value pairs, in source order, without those in inline tables.
    pub(super) fn assigned_values(&self) -> Vec<NodeId> {
        let mut values = Vec::new();
        let mut tables = vec![Self::ROOT];
        while let Some(id) = tables.pop() {
            if let Content::Array(elements) = &self.node(id).content {
                tables.extend(elements);
            }
            for entry in self.entries(id) {
                // The span of a table with a header or a dotted key contains its key.
                let is_assigned = entry.key_span.end < self.node(entry.node).span.start;
                if is_assigned { &mut values } else { &mut tables }.push(entry.node);
            }
        }
        values.sort_by_key(|id| self.node(*id).span.start);
        values
    }

    /// A node and its descendants, in source order.
    pub(super) fn below(&self, id: NodeId) -> Vec<NodeId> {
        // The nodes of a value are added one after the other.
        let ids = (id.0..self.node_count()).map(NodeId);
        let mut below: Vec<NodeId> =
            ids.take_while(|inner| self.ancestors(*inner).any(|above| above == id)).collect();
        below.sort_by_key(|id| self.node(*id).span.start);
        below
    }

    /// Makes a node the unquoted value `raw`.
    pub(super) fn set_bare(&mut self, id: NodeId, raw: String, span: Range<usize>) {
        let node = self.node_mut(id);
        node.content = Content::Bare(raw);
        node.span = span;
    }

    fn push(&mut self, parent: NodeId, span: Range<usize>, content: Content) -> NodeId {
        self.nodes.push(Node { span, parent: Some(parent), content });
        NodeId(self.node_count() - 1)
    }

    fn node_count(&self) -> usize {
        self.shared.len() + self.nodes.len()
    }

    fn fill_table(&mut self, id: NodeId, table: &DeTable<'_>, base: usize) {
        let mut entries: Vec<Entry> = table
            .iter()
            .map(|(key, value)| Entry {
                key: key.get_ref().to_string(),
                old_key: None,
                key_span: key.span().start + base..key.span().end + base,
                node: self.add(id, value, base),
            })
            .collect();
        entries.sort_by_key(|entry| entry.key_span.start);
        self.node_mut(id).content = Content::Table(entries);
    }

    /// Whether a span lies in the file and not in an override.
    pub(super) fn is_in_file(&self, span: &Range<usize>) -> bool {
        span.start <= self.file_end
    }

    pub(super) fn node(&self, id: NodeId) -> &Node {
        match self.shared.get(id.0) {
            Some(shared) if self.changed.is_empty() => shared,
            Some(shared) => self.changed.get(&id).unwrap_or(shared),
            None => &self.nodes[id.0 - self.shared.len()],
        }
    }

    fn node_mut(&mut self, id: NodeId) -> &mut Node {
        match self.shared.get(id.0) {
            Some(shared) => self.changed.entry(id).or_insert_with(|| shared.clone()),
            None => &mut self.nodes[id.0 - self.shared.len()],
        }
    }

    /// All nodes, in no particular order.
    pub(super) fn ids(&self) -> impl Iterator<Item = NodeId> {
        (0..self.node_count()).map(NodeId)
    }

    /// The entries of a table. Empty for other nodes.
    pub(super) fn entries(&self, id: NodeId) -> &[Entry] {
        match &self.node(id).content {
            Content::Table(entries) => entries,
            _ => &[],
        }
    }

    /// The entry of `table` for `key`.
    pub(super) fn entry(&self, table: NodeId, key: &str) -> Option<&Entry> {
        self.entries(table).iter().find(|entry| entry.key == key)
    }

    /// The table entry whose value is this node. Array elements have none.
    pub(super) fn entry_of(&self, id: NodeId) -> Option<&Entry> {
        self.entries(self.node(id).parent?).iter().find(|entry| entry.node == id)
    }

    /// The node and its ancestors, up to the root.
    pub(super) fn ancestors(&self, id: NodeId) -> impl Iterator<Item = NodeId> {
        std::iter::successors(Some(id), |id| self.node(*id).parent)
    }

    /// The `name` of an array element, which paths can use instead of its index.
    pub(super) fn element_name(&self, element: NodeId) -> Option<&str> {
        match &self.node(self.entry(element, "name")?.node).content {
            Content::String(name) => Some(name),
            _ => None,
        }
    }

    /// Follows one step: a key of a table, or the index or name of an array element.
    pub(super) fn child(&self, id: NodeId, step: &Step) -> Option<NodeId> {
        match &self.node(id).content {
            Content::Table(_) if !step.is_bracketed => {
                self.entry(id, &step.text).or_else(|| self.entry(id, step.standard?)).map(|entry| entry.node)
            }
            Content::Array(elements) => match step.index {
                Some(index) => elements.get(index).copied(),
                None => elements.iter().copied().find(|id| self.element_name(*id) == Some(&step.text)),
            },
            _ => None,
        }
    }

    /// The location at which errors about a node are shown. For the root, this is the whole file.
    pub(super) fn location(&self, id: NodeId) -> Place {
        if id == Self::ROOT { Place::WholeFile } else { Place::Span(self.node(id).span.clone()) }
    }

    /// The header of a table without its brackets, such as `topology.coordination.hub`.
    pub(super) fn header(&self, id: NodeId) -> String {
        let mut keys: Vec<&str> =
            self.ancestors(id).filter_map(|id| self.entry_of(id)).map(Entry::written_key).collect();
        keys.reverse();
        keys.join(".")
    }

    /// The full paths of all occurrences of `key` in nested tables.
    pub(super) fn paths_to(&self, key: &str) -> Vec<String> {
        let path_in = |id: NodeId| {
            let header = self.header(id);
            let standard = migrate::standard_step(header.rsplit('.'), key);
            self.entry(id, key).or_else(|| self.entry(id, standard?)).map(|_| format!("{header}.{key}"))
        };
        self.ids()
            .filter(|id| *id != Self::ROOT && !self.entries(*id).is_empty())
            .filter_map(path_in)
            .collect()
    }

    /// Returns `true` if `span` is inside a string value, such as the key path of a sweep axis.
    pub(super) fn is_in_text(&self, span: &Range<usize>) -> bool {
        let is_around = |node: &Node| node.span.start <= span.start && span.end <= node.span.end;
        self.ids().any(|id| matches!(self.node(id).content, Content::String(_)) && is_around(self.node(id)))
    }

    /// The name of a node in messages: its key, or its array's key and its index.
    pub(super) fn label(&self, id: NodeId) -> String {
        let Some(parent) = self.node(id).parent else { return "the file".to_owned() };
        match &self.node(parent).content {
            Content::Array(elements) => {
                let index = elements.iter().position(|element| *element == id).unwrap_or(0);
                format!("{}[{index}]", self.label(parent))
            }
            _ => self.entry_of(id).map_or_else(String::new, |entry| entry.written_key().to_owned()),
        }
    }
}

fn scalar(value: &DeValue<'_>) -> Content {
    match value {
        DeValue::String(text) => Content::String(text.to_string()),
        DeValue::Integer(integer) => {
            Content::Integer(i128::from_str_radix(integer.as_str(), integer.radix()).ok())
        }
        DeValue::Float(float) => Content::Float(parse_float(float.as_str())),
        DeValue::Boolean(boolean) => Content::Boolean(*boolean),
        DeValue::Datetime(_) => Content::Date,
        DeValue::Array(_) => Content::Array(Vec::new()),
        DeValue::Table(_) => Content::Table(Vec::new()),
    }
}

/// Parses a float. Accepts an explicit `inf`, but not an overflow such as `1e999`.
fn parse_float(text: &str) -> Option<f64> {
    let float: f64 = text.parse().ok()?;
    if float.is_infinite() && !text.contains("inf") { None } else { Some(float) }
}
