//! Applies command-line overrides (`path.to.key=value`) to the tree before it is decoded.
//!
//! This module only decides where a value goes. Decoding checks the key and the value later, and its errors point into
//! the override.
//!
//! - Missing tables along the path are created.
//! - In an array of tables, a step may be an element's index or `name`. Any other step applies to every element that
//!   has the tables leading to the last key: `topology.coordination.hub.cores=16` affects only the topologies with a
//!   hub.
//! - The index after the last expectation adds one.
//! - A table that is in effect by default, such as `transport`, counts as present even if it is not written. An
//!   optional table is created if no element has it.
//!
//! A sweep axis changes only the elements that write the table, if some do.

use super::assignment::{self, Assignment};
use super::error::Mistake;
use super::path::{self, Step};
use super::recovery::Recovery;
use super::schema::{MissingTable, SchemaSource, missing_table};
use super::sources::Sources;
use super::suggest;
use super::tree::{Content, Entry, NodeId, Tree};

/// Decides which elements of a list a value applies to.
#[derive(Clone, Copy)]
pub(super) struct Reach {
    pub(super) schema: SchemaSource,
    /// Whether the elements in which the tables are written are the only ones, if there are any. Axes of a sweep work
    /// this way, so that a file can leave a control unswept.
    pub(super) prefers_written: bool,
}

/// Parses all overrides, and records an error for each malformed one.
pub(super) fn parse_all<'s>(sources: &'s Sources, recovery: &mut Recovery) -> Vec<Assignment<'s>> {
    let mut assignments = Vec::new();
    for (text, base) in sources.assignments() {
        match assignment::parse(text, base) {
            Ok(assignment) => assignments.push(assignment),
            Err(error) => recovery.errors.push(error),
        }
    }
    assignments
}

/// Applies the overrides in order, and records an error for each path that cannot be followed.
pub(super) fn apply_all(
    assignments: &[Assignment<'_>],
    tree: &mut Tree,
    recovery: &mut Recovery,
    schema: SchemaSource,
) {
    for assignment in assignments {
        if let Err(error) = apply(assignment, tree, schema) {
            recovery.errors.push(error);
        }
    }
}

fn apply(assignment: &Assignment<'_>, tree: &mut Tree, schema: SchemaSource) -> Result<(), Mistake> {
    let value = tree.add(Tree::ROOT, &assignment.value, assignment.base);
    put(tree, Tree::ROOT, &assignment.steps, value, Reach { schema, prefers_written: false })
}

/// Stores a copy of `value` at the path `steps` below the node `id`. An empty path replaces the node itself.
pub(super) fn put(
    tree: &mut Tree,
    id: NodeId,
    steps: &[Step],
    value: NodeId,
    reach: Reach,
) -> Result<(), Mistake> {
    let [step, rest @ ..] = steps else {
        tree.replace(id, value);
        tree.migrate(id);
        return Ok(());
    };
    match tree.node(id).content.clone() {
        Content::Table(_) if step.is_bracketed => Err(no_list(tree, id, step)),
        Content::Table(_) => {
            let child = match tree.child(id, step) {
                Some(child) => child,
                None => {
                    let added = tree.add_entry(id, &step.text, &step.span);
                    tree.migrate_last_entry(id);
                    added
                }
            };
            put(tree, child, rest, value, reach)
        }
        Content::Array(elements) => match tree.child(id, step) {
            Some(element) => put(tree, element, rest, value, reach),
            None if step.index == Some(elements.len()) && rest.is_empty() && tree.header(id) == "expect" => {
                tree.append(id, value);
                Ok(())
            }
            None if step.index.is_some() => Err(no_element(tree, id, elements.len(), step)),
            None => put_in_each(tree, id, &elements, steps, value, reach),
        },
        _ => Err(no_table(tree, id, step)),
    }
}

/// Applies the path to each matching element of a list. Used when the next step is neither an index nor a name.
fn put_in_each(
    tree: &mut Tree,
    id: NodeId,
    elements: &[NodeId],
    steps: &[Step],
    value: NodeId,
    reach: Reach,
) -> Result<(), Mistake> {
    let matching = matching(tree, elements, steps, reach);
    if matching.is_empty() {
        return Err(no_matching_element(tree, id, elements, steps));
    }
    matching.into_iter().try_for_each(|element| put(tree, element, steps, value, reach))
}

/// The elements that have the tables that lead to the last of `steps`, or in which these are to be created.
fn matching(tree: &Tree, elements: &[NodeId], steps: &[Step], reach: Reach) -> Vec<NodeId> {
    let parents = &steps[..steps.len() - 1];
    let (mut having, lacking): (Vec<NodeId>, Vec<NodeId>) =
        elements.iter().partition(|element| has(tree, **element, parents));
    if reach.prefers_written && !having.is_empty() {
        return having;
    }
    let depth_max = lacking.iter().map(|element| follow(tree, *element, parents).0).max().unwrap_or(0);
    let mut optional = Vec::new();
    for element in lacking {
        let (depth, end) = follow(tree, element, parents);
        let is_table = matches!(tree.node(end).content, Content::Table(_));
        match is_table.then(|| missing_table((reach.schema)(), tree, end, &steps[depth..])).flatten() {
            Some(MissingTable::Implied) => having.push(element),
            // If another element has made a different choice there, this one is probably a control.
            Some(MissingTable::Optional) if depth == depth_max => optional.push(element),
            _ => (),
        }
    }
    if having.is_empty() { optional } else { having }
}

/// Returns `true` if `steps` lead to a table, or reach a list, which `put` handles.
fn has(tree: &Tree, element: NodeId, steps: &[Step]) -> bool {
    let (depth, end) = follow(tree, element, steps);
    match tree.node(end).content {
        Content::Table(_) => depth == steps.len(),
        Content::Array(_) => true,
        _ => false,
    }
}

fn no_list(tree: &Tree, id: NodeId, step: &Step) -> Mistake {
    Mistake::new(format!("`{}` is a table and cannot be indexed", tree.label(id)))
        .at(step.span.clone())
        .help("select a key with a dot: `table.key=value`")
}

fn no_table(tree: &Tree, id: NodeId, step: &Step) -> Mistake {
    let name = tree.label(id);
    Mistake::new(format!("`{name}` is not a table, so it has no key `{}`", step.text))
        .at(step.span.clone())
        .also(tree.location(id), "a single value")
        .help(format!("end the path at `{name}`"))
}

fn no_element(tree: &Tree, id: NodeId, count: usize, step: &Step) -> Mistake {
    let error =
        Mistake::new(format!("`{}` has no element {}", tree.label(id), step.text)).at(step.span.clone());
    match count {
        0 => error.help("the list is empty"),
        _ => error.help(format!("the list has length {count}: use an index from 0 to {}", count - 1)),
    }
}

/// The error for a path that matches no element. It points at the first unmatched step and lists the alternatives.
fn no_matching_element(tree: &Tree, id: NodeId, elements: &[NodeId], steps: &[Step]) -> Mistake {
    let ends: Vec<(usize, NodeId)> = elements.iter().map(|element| follow(tree, *element, steps)).collect();
    let depth = ends.iter().map(|(depth, _)| *depth).max().unwrap_or(0).min(steps.len() - 1);
    let deepest = ends.iter().filter(|(reached, _)| *reached == depth).map(|(_, end)| *end);
    let mut known: Vec<&str> = deepest.flat_map(|end| tree.entries(end)).map(Entry::written_key).collect();
    if depth == 0 {
        known.extend(elements.iter().filter_map(|element| tree.element_name(*element)));
    }
    known.sort_unstable();
    known.dedup();
    Mistake::new(format!("no `{}` has `{}`", tree.label(id), path::join(&steps[..=depth])))
        .at(steps[depth].span.clone())
        .help(suggest::remedy(&steps[depth].text, &known))
}

/// Follows `steps` as far as they exist. Returns the number of steps taken and the node reached.
fn follow(tree: &Tree, start: NodeId, steps: &[Step]) -> (usize, NodeId) {
    let mut id = start;
    for (depth, step) in steps.iter().enumerate() {
        match tree.child(id, step) {
            Some(child) => id = child,
            None => return (depth, id),
        }
    }
    (steps.len(), id)
}
