//! Infers the *shape* of the workflows: the steps that most of them have, and the dependencies between those steps.
//!
//! A step depends on another if it starts after the other ends in nearly all workflows. A single workflow could show
//! that order by coincidence. If the workflows have no common steps, each workflow is modeled as one step.

use std::collections::BTreeMap;

use super::workflow::{Segment, Workflow};
use crate::read::record::Name;

/// A workflow with more segments than this is modeled as one step. A scenario allows at most 64 steps.
pub(crate) const STEPS_MAX: usize = 40;
/// The minimum fraction of the workflows that must have the same steps.
const COMMON_FRACTION_MIN: f64 = 0.6;
/// The minimum fraction of workflows in which one step must end before another starts to count as its dependency. The
/// rest may have clock errors.
const ORDER_FRACTION_MIN: f64 = 0.98;

/// The agent and name of each step of a workflow, in a canonical order.
type Signature = Vec<(Name, Name)>;

/// A step, with its agent and its direct dependencies.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct ShapeStep {
    pub(crate) agent: Name,
    /// The name of the step, if the input records it.
    pub(crate) name: Name,
    pub(crate) after: Vec<u16>,
}

/// The step graph that a set of workflows has in common.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Shape {
    pub(crate) steps: Vec<ShapeStep>,
    /// The fraction of the workflows that have these steps.
    pub(crate) fraction: f64,
    /// Whether each workflow is modeled as a single step, because the workflows have no common steps.
    pub(crate) is_whole: bool,
    signature: Signature,
    /// For each step, its index in the signature.
    signature_indices: Vec<usize>,
}

impl Shape {
    /// Returns the most common shape of these workflows.
    pub(crate) fn infer<'w>(workflows: impl Iterator<Item = &'w Workflow> + Clone) -> Shape {
        let mut counts: BTreeMap<Signature, usize> = BTreeMap::new();
        let mut all_count = 0_usize;
        for workflow in workflows.clone() {
            all_count += 1;
            if let Some(segments) = in_order(workflow) {
                *counts.entry(signature(&segments)).or_default() += 1;
            }
        }
        let most = counts.into_iter().max_by_key(|(steps, count)| (*count, std::cmp::Reverse(steps.len())));
        let fraction = |count: usize| count as f64 / all_count.max(1) as f64;
        match most {
            Some((signature, count)) if fraction(count) >= COMMON_FRACTION_MIN => {
                Shape::ordered(workflows, signature, count, fraction(count))
            }
            _ => Shape {
                steps: vec![ShapeStep {
                    agent: agent_of_most(workflows),
                    name: Name::NONE,
                    after: Vec::new(),
                }],
                fraction: 1.0,
                is_whole: true,
                signature: Vec::new(),
                signature_indices: vec![0],
            },
        }
    }

    /// Infers the dependencies from the `count` workflows that have this signature.
    fn ordered<'w>(
        workflows: impl Iterator<Item = &'w Workflow>,
        signature: Signature,
        count: usize,
        fraction: f64,
    ) -> Shape {
        let size = signature.len();
        let mut before_counts = vec![0_usize; size * size];
        for segments in
            workflows.filter_map(in_order).filter(|segments| self::signature(segments) == signature)
        {
            for (one, other) in (0..size).flat_map(|one| (0..size).map(move |other| (one, other))) {
                before_counts[one * size + other] += usize::from(is_before(&segments[one], &segments[other]));
            }
        }
        let is_usual = |before_count: &usize| *before_count as f64 >= ORDER_FRACTION_MIN * count as f64;
        let mut before: Vec<bool> = before_counts.iter().map(is_usual).collect();
        // Compute the transitive closure.
        for via in 0..size {
            for (one, other) in (0..size).flat_map(|one| (0..size).map(move |other| (one, other))) {
                before[one * size + other] |= before[one * size + via] && before[via * size + other];
            }
        }
        let is_before = |one: usize, other: usize| before[one * size + other];
        // Sorting by the number of predecessors gives a topological order.
        let mut signature_indices: Vec<usize> = (0..size).collect();
        signature_indices.sort_by_key(|index| (0..size).filter(|other| is_before(*other, *index)).count());
        let after = |index: usize| -> Vec<u16> {
            let before: Vec<usize> = (0..size).filter(|other| is_before(*other, index)).collect();
            let is_last = |one: usize| !before.iter().any(|other| is_before(one, *other));
            let directly = (0..size).filter(|step| {
                before.contains(&signature_indices[*step]) && is_last(signature_indices[*step])
            });
            directly.map(|step| step as u16).collect()
        };
        let step = |index: &usize| {
            let (agent, name) = signature[*index];
            ShapeStep { agent, name, after: after(*index) }
        };
        let steps = signature_indices.iter().map(step).collect();
        Shape { steps, fraction, is_whole: false, signature, signature_indices }
    }

    /// Returns one segment per step, or `None` if the workflow has a different shape.
    pub(crate) fn segments(&self, workflow: &Workflow) -> Option<Vec<Segment>> {
        if self.is_whole {
            let first = workflow.segments.first()?;
            let (start_ns, end_ns) = (workflow.start_ns, workflow.end_ns);
            return Some(vec![Segment { start_ns, end_ns, arrived_ns: start_ns, ..*first }]);
        }
        let segments = in_order(workflow).filter(|segments| signature(segments) == self.signature)?;
        Some(self.signature_indices.iter().map(|index| segments[*index]).collect())
    }

    /// Returns the number of agents of each name that one workflow needs concurrently.
    pub(crate) fn needs(&self) -> BTreeMap<Name, u32> {
        let levels = self.levels();
        let mut needs: BTreeMap<Name, u32> = BTreeMap::new();
        for level in 0..=levels.iter().copied().max().unwrap_or(0) {
            let mut level_counts: BTreeMap<Name, u32> = BTreeMap::new();
            let of_level = self.steps.iter().zip(&levels).filter(|(_, step_level)| **step_level == level);
            of_level.for_each(|(step, _)| *level_counts.entry(step.agent).or_default() += 1);
            for (agent, count) in level_counts {
                let most = needs.entry(agent).or_default();
                *most = (*most).max(count);
            }
        }
        needs
    }

    fn levels(&self) -> Vec<usize> {
        let mut levels: Vec<usize> = Vec::with_capacity(self.steps.len());
        for step in &self.steps {
            let before = step.after.iter().map(|before| levels[usize::from(*before)] + 1);
            levels.push(before.max().unwrap_or(0));
        }
        levels
    }
}

fn agent_of_most<'w>(workflows: impl Iterator<Item = &'w Workflow>) -> Name {
    let mut counts: BTreeMap<Name, usize> = BTreeMap::new();
    workflows.filter_map(|workflow| workflow.segments.first().map(|segment| segment.agent)).for_each(
        |agent| {
            *counts.entry(agent).or_default() += 1;
        },
    );
    counts.into_iter().max_by_key(|(_, count)| *count).map_or(Name::NONE, |(agent, _)| agent)
}

/// Sorts a workflow's segments by agent, step and start time, and merges retries. Returns `None` if there are more than
/// `STEPS_MAX`.
fn in_order(workflow: &Workflow) -> Option<Vec<Segment>> {
    let mut segments = workflow.segments.clone();
    // Break ties in start time pseudorandomly. Breaking them by end time would bias the step durations.
    segments.sort_by_key(|segment| (segment.agent, segment.step, segment.start_ns, segment.tie_breaker));
    segments.dedup_by(|next, last| merge_retry(last, next));
    (segments.len() <= STEPS_MAX).then_some(segments)
}

/// Merges `next` into `last` and returns `true` if `next` is a retry of `last`.
fn merge_retry(last: &mut Segment, next: &Segment) -> bool {
    let is_retry =
        last.has_failed && (last.agent, last.step) == (next.agent, next.step) && last.end_ns <= next.start_ns;
    if is_retry {
        // A requeued job occupies no worker until its next attempt starts.
        let wait_ns = if next.queued_ns.is_some() { next.start_ns - last.end_ns } else { 0 };
        last.idle_ns += next.idle_ns + wait_ns;
        (last.end_ns, last.has_failed) = (next.end_ns, next.has_failed);
    }
    is_retry
}

/// Returns the signature of a workflow, or `None` if it has more than `STEPS_MAX` steps.
pub(crate) fn signature_of(workflow: &Workflow) -> Option<Signature> {
    in_order(workflow).map(|segments| signature(&segments))
}

fn signature(segments: &[Segment]) -> Signature {
    segments.iter().map(|segment| (segment.agent, segment.step)).collect()
}

fn is_before(one: &Segment, other: &Segment) -> bool {
    one.end_ns <= other.start_ns && one.start_ns < other.end_ns
}

#[cfg(test)]
mod tests {
    use super::*;

    fn workflow(segments: &[(u32, i64, i64)]) -> Workflow {
        let segment = |&(agent, start_ns, end_ns): &(u32, i64, i64)| Segment {
            agent: Name(agent),
            start_ns,
            end_ns,
            ..Segment::default()
        };
        let segments: Vec<Segment> = segments.iter().map(segment).collect();
        Workflow { start_ns: 0, end_ns: 100, segments, ..Workflow::default() }
    }

    #[test]
    fn a_step_depends_on_the_steps_that_always_end_before_it() {
        // A planning step, two parallel steps in varying order, and a join.
        let one = workflow(&[(1, 0, 10), (2, 11, 30), (3, 12, 20), (1, 31, 40)]);
        let other = workflow(&[(1, 0, 10), (3, 11, 50), (2, 13, 20), (1, 51, 60)]);
        let shape = Shape::infer([&one, &other].into_iter());
        let after: Vec<&[u16]> = shape.steps.iter().map(|step| &step.after[..]).collect();
        assert_eq!(after, [&[][..], &[0], &[0], &[1, 2]]);
        assert_eq!((shape.fraction, shape.needs().values().sum::<u32>()), (1.0, 3));
        assert_eq!(shape.segments(&one).map(|segments| segments[1].end_ns), Some(30));
    }

    #[test]
    fn a_coincidental_order_is_not_a_dependency() {
        // A search runs in parallel with fetching and parsing a page. Either branch can be the slower one.
        let long = |search_ns: i64| {
            workflow(&[(1, 0, 10), (2, 11, 11 + search_ns), (3, 11, 20), (4, 21, 30), (5, 60, 70)])
        };
        let workflows = [long(5), long(40), long(15), long(45), long(9)];
        let shape = Shape::infer(workflows.iter());
        let after = |agent: u32| -> Vec<u32> {
            let step = shape.steps.iter().find(|step| step.agent == Name(agent)).expect("it has a step");
            step.after.iter().map(|before| shape.steps[usize::from(*before)].agent.0).collect()
        };
        assert_eq!([after(2), after(3), after(4)], [vec![1], vec![1], vec![3]]);
        assert_eq!(after(5).len(), 2);
        assert!((shape.fraction - 1.0).abs() < 1e-9);
    }

    #[test]
    fn workflows_without_common_steps_become_a_single_step() {
        let workflows: Vec<Workflow> = (1..6).map(|agent| workflow(&[(agent, 0, 10), (1, 20, 30)])).collect();
        let shape = Shape::infer(workflows.iter());
        assert!(shape.is_whole);
        assert_eq!(
            shape.segments(&workflows[0]).map(|segments| (segments[0].start_ns, segments[0].end_ns)),
            Some((0, 100))
        );
    }
}
