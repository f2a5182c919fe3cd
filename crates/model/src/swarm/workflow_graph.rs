//! The workflow graph: a directed acyclic graph of steps that is valid by construction.
//!
//! A workflow's path through the graph is drawn from its own random key when it arrives. The path is therefore the same
//! under every topology, and can be computed before the run.

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::{Stream, uniform};

use super::{LookBack, Rework};

/// The maximum number of steps in a workflow. A [`StepSet`] is a 64-bit mask.
pub const STEPS_MAX: usize = 64;

/// A workflow graph: the steps and their dependencies, in topological order.
#[derive(Clone, Debug, PartialEq)]
pub struct WorkflowGraph {
    /// The steps. Empty if each workflow is a single task.
    pub steps: Vec<Step>,
    /// The first steps for each kind of work. If this is empty, workflows start at all steps without predecessors.
    pub entries: Vec<StepSet>,
    /// The size of a look-back request for context, in bytes.
    pub look_back_bytes: u32,
    /// The latency above which a workflow counts as late. `None` means no deadline.
    pub deadline: Option<SimDuration>,
    /// The rate of outside changes to the context of one workflow, in 1/s.
    pub changes_hz: f64,
    /// The steps whose fan-out varies from workflow to workflow.
    pub drawn_parts: Vec<DrawnParts>,
}

/// A step whose number of parallel branches is drawn for each workflow.
#[derive(Clone, Debug, PartialEq)]
pub struct DrawnParts {
    /// The step's number, which selects its random draw.
    pub number: u16,
    /// The possible numbers of branches, in ascending order. All are equally likely.
    pub counts: Vec<u8>,
    /// The steps of each branch, including their repetitions in later rounds.
    pub parts: Vec<StepSet>,
}

impl DrawnParts {
    /// The steps of the branches that the workflow with the random key `key` skips.
    fn skipped_steps(&self, key: u64) -> StepSet {
        let index = uniform(Stream::FAN_OUT.draw_at(key, self.number)) * self.counts.len() as f64;
        let count = self.counts[index as usize];
        self.parts.iter().skip(count.into()).fold(StepSet::EMPTY, |skipped, branch| skipped.or(*branch))
    }
}

/// One step of a workflow.
#[derive(Clone, Debug, PartialEq)]
pub struct Step {
    /// The name of the step.
    pub name: String,
    /// The index of the role that executes the step. Human gates are numbered after the roles.
    pub role: u16,
    /// Whether the step is done by people at a gate.
    pub is_human: bool,
    /// The direct predecessors.
    pub before: StepSet,
    /// The number of predecessors that must finish before the step starts. `None` means all that the workflow executes.
    pub quorum: Option<u32>,
    /// How the step requests the context of its ancestors. `None` if it does not need that context.
    pub look_back: Option<LookBack>,
    /// The bytes that the step adds to the context.
    pub context_bytes: u32,
    /// The unconditional successors.
    pub followers: StepSet,
    /// Alternative successors with their probabilities. Exactly one is chosen, unless the list is empty.
    pub choices: Vec<(u16, f64)>,
    /// The step's role in a rework loop.
    pub rework: Rework,
}

/// A set of steps.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct StepSet(u64);

impl StepSet {
    /// The empty set.
    pub const EMPTY: StepSet = StepSet(0);

    /// Returns the set with `step` added.
    pub const fn with(self, step: u16) -> StepSet {
        StepSet(self.0 | 1 << step)
    }

    /// Returns the set with `step` removed.
    pub const fn without(self, step: u16) -> StepSet {
        StepSet(self.0 & !(1 << step))
    }

    /// The intersection of the two sets.
    pub const fn and(self, other: StepSet) -> StepSet {
        StepSet(self.0 & other.0)
    }

    /// The steps of this set that are not in `other`.
    pub const fn without_all(self, other: StepSet) -> StepSet {
        StepSet(self.0 & !other.0)
    }

    /// The union of the two sets.
    pub const fn or(self, other: StepSet) -> StepSet {
        StepSet(self.0 | other.0)
    }

    /// Whether the set contains `step`.
    pub const fn contains(self, step: u16) -> bool {
        self.0 >> step & 1 == 1
    }

    /// Whether the set is empty.
    pub const fn is_empty(self) -> bool {
        self.0 == 0
    }

    /// The number of steps in the set.
    pub const fn count(self) -> u32 {
        self.0.count_ones()
    }

    /// Iterates over the steps in ascending order.
    pub fn iter(self) -> impl Iterator<Item = u16> {
        let mut rest = self.0;
        std::iter::from_fn(move || {
            let step = (rest != 0).then(|| rest.trailing_zeros() as u16)?;
            rest &= rest - 1;
            Some(step)
        })
    }
}

impl WorkflowGraph {
    /// The empty graph, in which each workflow is a single task.
    pub fn of_a_task_alone() -> Self {
        WorkflowGraph {
            steps: Vec::new(),
            entries: Vec::new(),
            look_back_bytes: 0,
            deadline: None,
            changes_hz: 0.0,
            drawn_parts: Vec::new(),
        }
    }

    /// Whether each workflow is a single task.
    pub fn is_a_task_alone(&self) -> bool {
        self.steps.is_empty()
    }

    /// Whether any step needs the context of its ancestors.
    pub fn looks_back(&self) -> bool {
        self.steps.iter().any(|step| step.look_back.is_some())
    }

    /// The steps that repeat an earlier step in a rework loop.
    pub fn repetitions(&self) -> StepSet {
        let repetitions = (0..).zip(&self.steps).filter(|(_, step)| step.rework.repeats.is_some());
        repetitions.fold(StepSet::EMPTY, |set, (number, _)| set.with(number))
    }

    /// The direct and indirect predecessors of each step.
    pub fn ancestors(&self) -> Vec<StepSet> {
        let mut ancestors: Vec<StepSet> = Vec::with_capacity(self.steps.len());
        for step in &self.steps {
            let add_predecessor =
                |set: StepSet, before: u16| set.or(ancestors[usize::from(before)]).with(before);
            let own = step.before.iter().fold(StepSet::EMPTY, add_predecessor);
            ancestors.push(own);
        }
        ancestors
    }

    /// The number of steps without successors. Repetitions of a step are not counted again.
    pub fn end_count(&self) -> usize {
        let is_end = |step: &&Step| step.followers.is_empty() && step.choices.is_empty();
        self.steps.iter().filter(is_end).filter(|step| step.rework.repeats.is_none()).count()
    }

    /// The steps without predecessors.
    pub fn first(&self) -> StepSet {
        let first = (0..).zip(&self.steps).filter(|(_, step)| step.before.is_empty());
        first.fold(StepSet::EMPTY, |set, (number, _)| set.with(number))
    }

    /// The successors of `step`, given a uniform draw `chance` between 0 and 1 that selects among the alternatives.
    pub fn followers(&self, step: u16, chance: f64) -> StepSet {
        let step = &self.steps[usize::from(step)];
        let mut rest = chance;
        if let Some((earlier, probability)) = step.rework.sends_back {
            if chance < probability {
                return StepSet::EMPTY.with(earlier);
            }
            // Rescale the rest of the interval to [0, 1), so that the same draw also makes the choice.
            rest = (chance - probability) / (1.0 - probability);
        }
        let chosen = step.choices.iter().find(|(_, probability)| {
            rest -= probability;
            rest < 0.0
        });
        // Rounding can leave the sum of the probabilities slightly below 1.
        let chosen = chosen.or(step.choices.last());
        chosen.map_or(step.followers, |(choice, _)| step.followers.with(*choice))
    }

    /// The steps that at least some workflows execute. Alternatives with probability 0 are not followed.
    pub fn reachable(&self) -> StepSet {
        let mut reached = self.first();
        for (number, step) in (0..).zip(&self.steps) {
            if !reached.contains(number) {
                continue;
            }
            let back = step.rework.sends_back;
            reached = back.iter().fold(reached, |set, (earlier, _)| set.with(*earlier));
            if back.is_none_or(|(_, probability)| probability < 1.0) {
                let chosen = step
                    .choices
                    .iter()
                    .filter(|(_, probability)| *probability > 0.0)
                    .map(|(choice, _)| *choice);
                reached = step.followers.iter().chain(chosen).fold(reached, StepSet::with);
            }
        }
        reached
    }

    /// Whether `step` can never start, because fewer of the steps in `taken` lead to it than its quorum requires.
    pub fn awaits_in_vain(&self, step: u16, taken: StepSet, chance: impl Fn(u16) -> f64) -> bool {
        let plan = &self.steps[usize::from(step)];
        let Some(quorum) = plan.quorum else { return false };
        let leads_here = |before: &u16| self.followers(*before, chance(*before)).contains(step);
        (plan.before.and(taken).iter().filter(leads_here).count() as u32) < quorum
    }

    /// The uniform draw between 0 and 1 that selects the successor of `step` in the workflow with the random key `key`.
    pub(super) fn chance(key: u64, step: u16) -> f64 {
        uniform(Stream::BRANCH.draw_at(key, step))
    }

    /// The steps that a workflow of the given `kind` executes. Its choices are drawn from the random key `key`.
    pub fn taken_by(&self, key: u64, kind: u8) -> StepSet {
        let taken = self.taken_from(self.entry(kind), |step| Self::chance(key, step));
        self.drawn_parts.iter().fold(taken, |taken, drawn| taken.without_all(drawn.skipped_steps(key)))
    }

    /// The first steps of workflows of the given `kind`.
    pub fn entry(&self, kind: u8) -> StepSet {
        self.entries.get(usize::from(kind)).copied().unwrap_or_else(|| self.first())
    }

    /// The steps that a workflow executes, where `chance` returns the draw that selects each step's successor.
    pub fn taken(&self, chance: impl Fn(u16) -> f64) -> StepSet {
        self.taken_from(self.first(), chance)
    }

    /// Like [`WorkflowGraph::taken`], for a workflow that starts at the steps in `entry`.
    pub fn taken_from(&self, entry: StepSet, chance: impl Fn(u16) -> f64) -> StepSet {
        let mut taken = entry;
        for number in 0..self.steps.len() as u16 {
            if taken.contains(number) {
                taken = self.followers(number, chance(number)).iter().fold(taken, StepSet::with);
            }
        }
        taken
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_step_set_contains_the_added_steps() {
        let set = StepSet::EMPTY.with(3).with(63).with(3);
        assert_eq!(set.iter().collect::<Vec<u16>>(), [3, 63]);
        assert_eq!((set.count(), set.without(3).iter().next()), (2, Some(63)));
    }

    #[test]
    fn exactly_one_alternative_successor_is_taken() {
        let step = |before, followers, choices: &[(u16, f64)]| {
            let choices = choices.to_vec();
            let (quorum, look_back) = (None, None);
            let name = String::new();
            Step {
                name,
                role: 0,
                is_human: false,
                before,
                quorum,
                look_back,
                context_bytes: 0,
                followers,
                choices,
                rework: Rework::default(),
            }
        };
        let first = StepSet::EMPTY.with(0);
        let steps = vec![
            step(StepSet::EMPTY, StepSet::EMPTY.with(3), &[(1, 0.25), (2, 0.75)]),
            step(first, StepSet::EMPTY.with(3), &[]),
            step(first, StepSet::EMPTY.with(3), &[]),
            step(first.with(1).with(2), StepSet::EMPTY, &[]),
        ];
        let graph = WorkflowGraph { steps, ..WorkflowGraph::of_a_task_alone() };
        let taken = |chance: f64| graph.taken(|_| chance).iter().collect::<Vec<u16>>();
        assert_eq!(taken(0.2), [0, 1, 3]);
        assert_eq!(taken(0.25), [0, 2, 3]);
        assert_eq!(taken(1.0), [0, 2, 3]);
        assert_eq!(graph.ancestors()[3].iter().collect::<Vec<u16>>(), [0, 1, 2]);
    }
}
