//! Unrolls the rework loops of a workflow into an acyclic graph.
//!
//! ```text
//! draft ─▶ review ─▶ publish        draft ─▶ review ─────────────────────▶ publish
//!   ▲        │                                 └─▶ draft ─▶ review ──────────▲
//!   └────────┘ at most once
//! ```
//!
//! Each pass gets a copy of every step in the loop. Edges into the loop lead only to the first pass. Steps after the
//! loop wait for whichever pass turns out to be the last.

use ceiling_model::swarm::{Rework, Step, StepSet, WorkflowGraph};

/// A rework loop: steps that may be redone.
#[derive(Clone, Copy, Debug)]
pub(super) struct Loop {
    /// The step that sends the work back.
    pub(super) sender: u16,
    /// The step at which the work restarts.
    pub(super) entry: u16,
    /// All steps from `entry` to `sender`, inclusive.
    pub(super) body: StepSet,
    /// The probability that the work is sent back after each pass.
    pub(crate) share: f64,
    /// The maximum number of times that the work is sent back.
    pub(crate) at_most: u32,
}

impl Loop {
    /// Returns the loop from `entry` to `sender` in `graph`.
    pub(crate) fn between(entry: u16, sender: u16, graph: &WorkflowGraph, share: f64, at_most: u32) -> Self {
        let ancestors = graph.ancestors();
        let is_from_entry = |step: &u16| *step == entry || ancestors[usize::from(*step)].contains(entry);
        let before = ancestors[usize::from(sender)].with(sender);
        let body = before.iter().filter(is_from_entry).fold(StepSet::EMPTY, StepSet::with);
        Loop { sender, entry, body, share, at_most }
    }

    /// Returns `true` if `other` is nested in this loop.
    pub(crate) fn contains(&self, other: &Loop) -> bool {
        self.body.and(other.body) == other.body
    }
}

/// A workflow with some or all of its loops unrolled.
pub(super) struct Unrolling {
    pub(super) graph: WorkflowGraph,
    /// For each step, the index of the original step that it copies.
    pub(super) origins: Vec<u16>,
}

impl Unrolling {
    /// Unrolls all `loops`, which must be nested or disjoint.
    pub(crate) fn of(graph: WorkflowGraph, mut loops: Vec<Loop>) -> Self {
        let origins = (0..graph.steps.len() as u16).collect();
        // Unroll inner loops first, so that each pass of an outer loop copies all their passes.
        loops.sort_by_key(|cycle| cycle.body.count());
        loops.iter().fold(Unrolling { graph, origins }, Unrolling::with_repetitions)
    }

    /// Returns the index of the first copy of the original step `origin`.
    fn first(&self, origin: u16) -> u16 {
        let index = self.origins.iter().position(|candidate| *candidate == origin);
        index.expect("unrolling keeps every step") as u16
    }

    fn with_repetitions(self, cycle: &Loop) -> Unrolling {
        let ends = (self.first(cycle.entry), self.first(cycle.sender));
        let cycle = Loop::between(ends.0, ends.1, &self.graph, cycle.share, cycle.at_most);
        let passes = Passes::of(&self.graph, cycle);
        let steps = passes.order.iter().map(|(step, pass)| passes.copy(&self.graph, *step, *pass));
        let origins = passes.order.iter().map(|(step, _)| self.origins[usize::from(*step)]).collect();
        Unrolling { graph: WorkflowGraph { steps: steps.collect(), ..self.graph }, origins }
    }
}

/// The layout of a workflow's steps after one loop is unrolled.
struct Passes {
    cycle: Loop,
    /// The new steps in topological order, each as its previous index and its pass.
    order: Vec<(u16, u32)>,
}

impl Passes {
    fn of(graph: &WorkflowGraph, cycle: Loop) -> Passes {
        let ancestors = graph.ancestors();
        let all = 0..graph.steps.len() as u16;
        let (after, before): (Vec<u16>, Vec<u16>) = all
            .filter(|step| !cycle.body.contains(*step))
            .partition(|step| ancestors[usize::from(*step)].contains(cycle.entry));
        let once = |steps: Vec<u16>| steps.into_iter().map(|step| (step, 0));
        let repeated = (0..=cycle.at_most).flat_map(|pass| cycle.body.iter().map(move |step| (step, pass)));
        Passes { cycle, order: once(before).chain(repeated).chain(once(after)).collect() }
    }

    /// Returns the new index of `step` in `pass`. For a step outside the loop, `pass` is ignored.
    fn number(&self, step: u16, pass: u32) -> u16 {
        let pass = if self.cycle.body.contains(step) { pass } else { 0 };
        let index = self.order.iter().position(|entry| *entry == (step, pass));
        index.expect("every step of the loop has a copy in every pass") as u16
    }

    fn copy(&self, graph: &WorkflowGraph, step: u16, pass: u32) -> Step {
        let old = &graph.steps[usize::from(step)];
        let to_own_pass = |step: u16| self.number(step, pass);
        let choices = old.choices.iter().map(|(choice, share)| (to_own_pass(*choice), *share));
        Step {
            name: old.name.clone(),
            before: self.before(old, step, pass),
            quorum: old.quorum.filter(|_| pass == 0 || step != self.cycle.entry).map(|quorum| {
                let outside = old.before.iter().filter(|before| !self.cycle.body.contains(*before));
                // Predecessors outside the loop already finished in the first pass.
                let finished_count = if pass > 0 { outside.count() as u32 } else { 0 };
                quorum.saturating_sub(finished_count).max(1)
            }),
            followers: old.followers.iter().map(to_own_pass).fold(StepSet::EMPTY, StepSet::with),
            choices: choices.collect(),
            rework: self.rework(old, step, pass),
            ..*old
        }
    }

    fn before(&self, old: &Step, step: u16, pass: u32) -> StepSet {
        let is_in_loop = |step: u16| self.cycle.body.contains(step);
        if pass > 0 && step == self.cycle.entry {
            return StepSet::EMPTY.with(self.number(self.cycle.sender, pass - 1));
        }
        let before = old.before.iter().filter(|before| pass == 0 || is_in_loop(*before));
        let passes = |before: u16| match (is_in_loop(before), is_in_loop(step)) {
            (true, false) => 0..=self.cycle.at_most,
            _ => pass..=pass,
        };
        let before = before.flat_map(|before| passes(before).map(move |pass| self.number(before, pass)));
        before.fold(StepSet::EMPTY, StepSet::with)
    }

    fn rework(&self, old: &Step, step: u16, pass: u32) -> Rework {
        let first = old.rework.repeats.map(|first| self.number(first, 0));
        let sends_back = match old.rework.sends_back {
            Some((earlier, share)) => Some((self.number(earlier, pass), share)),
            None if step == self.cycle.sender && pass < self.cycle.at_most => {
                Some((self.number(self.cycle.entry, pass + 1), self.cycle.share))
            }
            None => None,
        };
        Rework { repeats: first.or((pass > 0).then(|| self.number(step, 0))), sends_back }
    }
}
