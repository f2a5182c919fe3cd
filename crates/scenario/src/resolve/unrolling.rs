//! Unrolling: from a workflow with loops to one that leads from its first steps to its last.
//!
//! ```text
//! draft ─▶ review ─▶ publish        draft ─▶ review ─────────────────────▶ publish
//!   ▲        │                                 └─▶ draft ─▶ review ──────────▲
//!   └────────┘ at most once
//! ```
//!
//! Each repetition has copies of all steps of the loop. What comes to a loop from outside comes once, to the first
//! pass; what follows the loop waits for the pass that is the last.

use ceiling_model::swarm::{Blueprint, Rework, Step, StepSet};

/// Steps that may be done again.
#[derive(Clone, Copy, Debug)]
pub(super) struct Loop {
    /// The step that sends the work back.
    pub(super) sender: u16,
    /// The step at which it goes on then.
    pub(super) entry: u16,
    /// All steps from there to the sender, both included.
    pub(super) body: StepSet,
    /// Probability that the work is sent back, each time.
    pub(crate) share: f64,
    /// How often at most.
    pub(crate) at_most: u32,
}

impl Loop {
    /// The loop of a workflow without copies from `entry` to `sender`.
    pub(crate) fn between(entry: u16, sender: u16, blueprint: &Blueprint, share: f64, at_most: u32) -> Self {
        let ancestors = blueprint.ancestors();
        let is_behind = |step: &u16| *step == entry || ancestors[usize::from(*step)].contains(entry);
        let before = ancestors[usize::from(sender)].with(sender);
        let body = before.iter().filter(is_behind).fold(StepSet::EMPTY, StepSet::with);
        Loop { sender, entry, body, share, at_most }
    }

    /// Whether `other` is a part of it.
    pub(crate) fn contains(&self, other: &Loop) -> bool {
        self.body.and(other.body) == other.body
    }
}

/// A workflow in which some loops are unrolled.
pub(super) struct Unrolling {
    pub(super) blueprint: Blueprint,
    /// Of each step, which one it was before.
    pub(super) origins: Vec<u16>,
}

impl Unrolling {
    /// A workflow with all of its `loops` unrolled, of which no two cross.
    pub(crate) fn of(blueprint: Blueprint, mut loops: Vec<Loop>) -> Self {
        let origins = (0..blueprint.steps.len() as u16).collect();
        // The repetitions of an outer loop have all those of an inner one.
        loops.sort_by_key(|own| own.body.count());
        loops.iter().fold(Unrolling { blueprint, origins }, Unrolling::with_repetitions)
    }

    /// The first pass of a step.
    fn first(&self, origin: u16) -> u16 {
        let place = self.origins.iter().position(|own| *own == origin);
        place.expect("no step is ever left out") as u16
    }

    fn with_repetitions(self, own: &Loop) -> Unrolling {
        let ends = (self.first(own.entry), self.first(own.sender));
        let own = Loop::between(ends.0, ends.1, &self.blueprint, own.share, own.at_most);
        let passes = Passes::of(&self.blueprint, own);
        let steps = passes.order.iter().map(|(step, pass)| passes.copy(&self.blueprint, *step, *pass));
        let origins = passes.order.iter().map(|(step, _)| self.origins[usize::from(*step)]).collect();
        Unrolling { blueprint: Blueprint { steps: steps.collect(), ..self.blueprint }, origins }
    }
}

/// The steps of a workflow of which one loop is unrolled.
struct Passes {
    own: Loop,
    /// In an order in which each comes behind those before it: which step it was, and in which pass of the loop.
    order: Vec<(u16, u32)>,
}

impl Passes {
    fn of(blueprint: &Blueprint, own: Loop) -> Passes {
        let ancestors = blueprint.ancestors();
        let all = 0..blueprint.steps.len() as u16;
        let (behind, before): (Vec<u16>, Vec<u16>) = all
            .filter(|step| !own.body.contains(*step))
            .partition(|step| ancestors[usize::from(*step)].contains(own.entry));
        let once = |steps: Vec<u16>| steps.into_iter().map(|step| (step, 0));
        let repeated = (0..=own.at_most).flat_map(|pass| own.body.iter().map(move |step| (step, pass)));
        Passes { own, order: once(before).chain(repeated).chain(once(behind)).collect() }
    }

    /// The number that a step of the loop has in `pass`, or that one outside of it has.
    fn number(&self, step: u16, pass: u32) -> u16 {
        let pass = if self.own.body.contains(step) { pass } else { 0 };
        let place = self.order.iter().position(|own| *own == (step, pass));
        place.expect("every step is in every pass") as u16
    }

    fn copy(&self, blueprint: &Blueprint, step: u16, pass: u32) -> Step {
        let old = &blueprint.steps[usize::from(step)];
        let to_own_pass = |step: u16| self.number(step, pass);
        let choices = old.choices.iter().map(|(choice, share)| (to_own_pass(*choice), *share));
        Step {
            name: old.name.clone(),
            before: self.before(old, step, pass),
            quorum: old.quorum.filter(|_| pass == 0 || step != self.own.entry).map(|quorum| {
                let outside = old.before.iter().filter(|before| !self.own.body.contains(*before));
                // What came from outside of the loop has come.
                let has_come = if pass > 0 { outside.count() as u32 } else { 0 };
                quorum.saturating_sub(has_come).max(1)
            }),
            followers: old.followers.iter().map(to_own_pass).fold(StepSet::EMPTY, StepSet::with),
            choices: choices.collect(),
            rework: self.rework(old, step, pass),
            ..*old
        }
    }

    fn before(&self, old: &Step, step: u16, pass: u32) -> StepSet {
        let is_in_loop = |step: u16| self.own.body.contains(step);
        if pass > 0 && step == self.own.entry {
            return StepSet::EMPTY.with(self.number(self.own.sender, pass - 1));
        }
        let before = old.before.iter().filter(|before| pass == 0 || is_in_loop(*before));
        let passes = |before: u16| match (is_in_loop(before), is_in_loop(step)) {
            (true, false) => 0..=self.own.at_most,
            _ => pass..=pass,
        };
        let before = before.flat_map(|before| passes(before).map(move |pass| self.number(before, pass)));
        before.fold(StepSet::EMPTY, StepSet::with)
    }

    fn rework(&self, old: &Step, step: u16, pass: u32) -> Rework {
        let first = old.rework.repeats.map(|first| self.number(first, 0));
        let sends_back = match old.rework.sends_back {
            Some((earlier, share)) => Some((self.number(earlier, pass), share)),
            None if step == self.own.sender && pass < self.own.at_most => {
                Some((self.number(self.own.entry, pass + 1), self.own.share))
            }
            None => None,
        };
        Rework { repeats: first.or((pass > 0).then(|| self.number(step, 0))), sends_back }
    }
}
