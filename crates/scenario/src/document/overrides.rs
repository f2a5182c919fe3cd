//! Overrides: `path.to.key=value` from the command line, put into the tree before it is decoded.
//!
//! Whether a key is known and its value fits is left to decoding, which then points into the override. Here
//! it is only settled where the value goes:
//!
//! - Tables on the way are created.
//! - In a list of tables a step may be an element's index or `name`. Any other step applies to every
//!   element that has all but the last of the remaining steps: `topology.coordination.hub.cores=16`
//!   concerns the topologies with a hub.
//! - An element has a table that is in effect with its defaults, such as `transport`, even if it is not written.
//!   An optional table is created if no element has it.

use super::assignment::{self, Assignment};
use super::faults::Faults;
use super::mistake::Mistake;
use super::path::{self, Step};
use super::schema::{MissingTable, SchemaSource, missing_table};
use super::sources::Sources;
use super::suggest;
use super::tree::{Content, NodeId, Tree};

/// Decides which elements of a list a value applies to.
#[derive(Clone, Copy)]
pub(super) struct Reach {
    pub(super) schema: SchemaSource,
    /// Whether the elements in which the tables are written are the only ones, if there are any. Axes of a sweep work
    /// this way, so that a file can leave a control unswept.
    pub(super) prefers_written: bool,
}

/// Reads the overrides of the sources; what cannot be read is noted.
pub(super) fn parse_all<'s>(sources: &'s Sources, faults: &mut Faults) -> Vec<Assignment<'s>> {
    let mut assignments = Vec::new();
    for (text, base) in sources.assignments() {
        match assignment::parse(text, base) {
            Ok(assignment) => assignments.push(assignment),
            Err(mistake) => faults.mistakes.push(mistake),
        }
    }
    assignments
}

/// Puts the overrides into the tree in order; what has no place there is noted.
pub(super) fn apply_all(
    assignments: &[Assignment<'_>],
    tree: &mut Tree,
    faults: &mut Faults,
    schema: SchemaSource,
) {
    for assignment in assignments {
        if let Err(mistake) = apply(assignment, tree, schema) {
            faults.mistakes.push(mistake);
        }
    }
}

fn apply(assignment: &Assignment<'_>, tree: &mut Tree, schema: SchemaSource) -> Result<(), Mistake> {
    let value = tree.add(Tree::ROOT, &assignment.value, assignment.base);
    put(tree, Tree::ROOT, &assignment.steps, value, Reach { schema, prefers_written: false })
}

/// Puts a copy of `value` where the steps lead from a node; without steps, in its place.
pub(super) fn put(
    tree: &mut Tree,
    id: NodeId,
    steps: &[Step],
    value: NodeId,
    reach: Reach,
) -> Result<(), Mistake> {
    let [step, rest @ ..] = steps else {
        tree.replace(id, value);
        return Ok(());
    };
    match tree.node(id).content.clone() {
        Content::Table(_) if step.is_bracketed => Err(no_list(tree, id, step)),
        Content::Table(_) => {
            let child = match tree.child(id, step) {
                Some(child) => child,
                None => tree.add_entry(id, &step.text, &step.span),
            };
            put(tree, child, rest, value, reach)
        }
        Content::Array(elements) => match tree.child(id, step) {
            Some(element) => put(tree, element, rest, value, reach),
            None if step.index.is_some() => Err(no_element(tree, id, elements.len(), step)),
            None => put_in_each(tree, id, &elements, steps, value, reach),
        },
        _ => Err(no_table(tree, id, step)),
    }
}

/// The step is neither index nor name: the path goes on in every element that has all but its end.
fn put_in_each(
    tree: &mut Tree,
    id: NodeId,
    elements: &[NodeId],
    steps: &[Step],
    value: NodeId,
    reach: Reach,
) -> Result<(), Mistake> {
    let concerned = concerned(tree, elements, &steps[..steps.len() - 1], reach);
    if concerned.is_empty() {
        return Err(none_concerned(tree, id, elements, steps));
    }
    concerned.into_iter().try_for_each(|element| put(tree, element, steps, value, reach))
}

/// The elements that have the tables `parents`, or in which these are to be created.
fn concerned(tree: &Tree, elements: &[NodeId], parents: &[Step], reach: Reach) -> Vec<NodeId> {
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
        match is_table.then(|| missing_table((reach.schema)(), tree, end, &parents[depth..])).flatten() {
            Some(MissingTable::Implied) => having.push(element),
            // If another element has made a different choice there, this one is probably a control.
            Some(MissingTable::Optional) if depth == depth_max => optional.push(element),
            _ => (),
        }
    }
    if having.is_empty() { optional } else { having }
}

/// Whether the steps lead to a table; lists on the way are left to `put`.
fn has(tree: &Tree, element: NodeId, steps: &[Step]) -> bool {
    let (depth, end) = follow(tree, element, steps);
    match tree.node(end).content {
        Content::Table(_) => depth == steps.len(),
        Content::Array(_) => true,
        _ => false,
    }
}

fn no_list(tree: &Tree, id: NodeId, step: &Step) -> Mistake {
    Mistake::new(format!("`{}` is a table, it has no elements", tree.label(id)))
        .at(step.span.clone())
        .help("after a table comes a key: `table.key=value`")
}

fn no_table(tree: &Tree, id: NodeId, step: &Step) -> Mistake {
    let name = tree.label(id);
    Mistake::new(format!("`{name}` is not a table, it has no `{}`", step.text))
        .at(step.span.clone())
        .also(tree.place(id), "a single value")
        .help(format!("end the path at `{name}`"))
}

fn no_element(tree: &Tree, id: NodeId, count: usize, step: &Step) -> Mistake {
    let mistake =
        Mistake::new(format!("`{}` has no element {}", tree.label(id), step.text)).at(step.span.clone());
    match count {
        0 => mistake.help("it is empty"),
        _ => mistake.help(format!("it has {count}, counted from 0 to {}", count - 1)),
    }
}

/// No element has what the steps lead to: show the first step that leads nowhere, and what is there.
fn none_concerned(tree: &Tree, id: NodeId, elements: &[NodeId], steps: &[Step]) -> Mistake {
    let ends: Vec<(usize, NodeId)> = elements.iter().map(|element| follow(tree, *element, steps)).collect();
    let depth = ends.iter().map(|(depth, _)| *depth).max().unwrap_or(0).min(steps.len() - 1);
    let deepest = ends.iter().filter(|(reached, _)| *reached == depth).map(|(_, end)| *end);
    let mut known: Vec<&str> =
        deepest.flat_map(|end| tree.entries(end)).map(|entry| entry.key.as_str()).collect();
    if depth == 0 {
        known.extend(elements.iter().filter_map(|element| tree.element_name(*element)));
    }
    known.sort_unstable();
    known.dedup();
    Mistake::new(format!("no `{}` has `{}`", tree.label(id), path::join(&steps[..=depth])))
        .at(steps[depth].span.clone())
        .help(suggest::remedy(&steps[depth].text, &known))
}

/// How many steps lead somewhere, and where.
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
