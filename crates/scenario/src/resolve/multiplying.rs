//! Multiplying: from a step that several agents do, perhaps in rounds, to a step for each part of it.
//!
//! ```text
//! plan ─▶ argue (count 3, rounds 2) ─▶ judge        plan ─┬▶ argue 1.1 ─┬▶ argue 2.1 ─┬▶ judge
//!                                                         ├▶ argue 1.2 ─┼▶ argue 2.2 ─┤
//!                                                         └▶ argue 1.3 ─┴▶ argue 2.3 ─┘
//! ```

use std::num::NonZeroU32;

use ceiling_core::random::Distribution;
use ceiling_model::swarm::{Blueprint, DrawnParts, Rework, STEPS_MAX, Step, StepSet};

use super::samplers::with_samplers;
use super::unrolling::Unrolling;
use super::workflow::STEP;
use crate::document::{Findings, Mistake};
use crate::file::workflow::{MeetsFile, StepFile, WorkflowFile};
use crate::files::ScenarioFiles;

/// How many parts a step has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Parts {
    /// Beside each other, at most.
    count: u32,
    /// Behind each other.
    rounds: u32,
    meets: MeetsFile,
}

impl Parts {
    fn of(step: &StepFile, count: u32) -> Parts {
        let rounds = step.rounds.map_or(1, NonZeroU32::get);
        Parts { count, rounds, meets: step.meets.unwrap_or(MeetsFile::All) }
    }

    fn is_one(self) -> bool {
        self.count == 1 && self.rounds == 1
    }

    /// Whether the part at `own` hears of the one at `other` from one round to the next.
    fn meet(self, own: u32, other: u32) -> bool {
        match self.meets {
            MeetsFile::All => true,
            MeetsFile::Ring => {
                let distance = own.abs_diff(other);
                distance <= 1 || distance == self.count - 1
            }
            MeetsFile::Islands(islands) => own % islands == other % islands,
        }
    }
}

/// A workflow with a step for each part.
pub(super) struct Multiplied {
    pub(super) blueprint: Blueprint,
    /// Of each step, which one it was before.
    pub(super) origins: Vec<u16>,
    /// Of each step, how many there are beside each other.
    pub(super) widths: Vec<u32>,
}

/// Numbers of a distribution, each as likely.
const DRAWS: u32 = 1_000;

/// How many agents may do a step beside each other, each number as likely; one alone if it is always the same.
fn counts(step: &StepFile, path: &str, findings: &mut Findings, files: &mut dyn ScenarioFiles) -> Vec<u8> {
    let Some(law) = &step.count else { return vec![1] };
    let sampler = with_samplers(path, findings, files, |samplers| samplers.make("count", law));
    if let Distribution::Constant(number) = law {
        let count = number.get();
        if count < 1.0 || count.fract() != 0.0 {
            let mistake = Mistake::new("a step is done by a whole number of agents, one at least");
            findings.report(mistake.at(format!("{path}.count")).help("write `count = 1`, or more"));
        }
        return vec![count.clamp(1.0, 255.0) as u8];
    }
    let middle = |draw: u32| (f64::from(draw) + 0.5) / f64::from(DRAWS);
    (0..DRAWS).map(|draw| (sampler.quantile(middle(draw)) + 0.5).clamp(1.0, 255.0) as u8).collect()
}

/// The same workflow with a step for each part. `places` has where its steps were in the file.
pub(super) fn multiplied(
    unrolling: Unrolling,
    places: &[usize],
    workflow: &WorkflowFile,
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) -> Option<Multiplied> {
    let drawn: Vec<Vec<u8>> = (workflow.step.iter().enumerate())
        .map(|(place, step)| counts(step, &format!("{STEP}[{place}]"), findings, files))
        .collect();
    let place_of = |step: u16| places[usize::from(unrolling.origins[usize::from(step)])];
    let most = |place: usize| u32::from(drawn[place].iter().copied().max().unwrap_or(1));
    let parts_of = |place: usize| Parts::of(&workflow.step[place], most(place));
    let parts: Vec<Parts> =
        (0..unrolling.origins.len() as u16).map(|step| parts_of(place_of(step))).collect();
    if parts.iter().all(|parts| parts.is_one()) {
        let Unrolling { blueprint, origins } = unrolling;
        return Some(Multiplied { widths: vec![1; origins.len()], blueprint, origins });
    }
    check_alone(workflow, |place| parts_of(place).is_one(), findings)?;
    let sizes = parts.iter().map(|parts| u64::from(parts.count) * u64::from(parts.rounds));
    let total: u64 = sizes.clone().sum();
    if total > STEPS_MAX as u64 {
        let largest = (0..).zip(sizes).max_by_key(|(_, size)| *size).map_or(0, |(step, _)| step);
        let place = places[usize::from(unrolling.origins[largest])];
        let message = format!("with all parts and rounds the workflow has {total} steps");
        let help = format!("{STEPS_MAX} is the most that a workflow can have: lower `count` or `rounds`");
        findings.report(Mistake::new(message).at(format!("{STEP}[{place}]")).help(help));
        return None;
    }
    let mut firsts = Vec::new();
    let mut next = 0;
    for parts in &parts {
        firsts.push(next);
        next += (parts.count * parts.rounds) as u16;
    }
    let multiplying = Multiplying { old: &unrolling.blueprint, parts, firsts };
    let all = (0..unrolling.origins.len() as u16).flat_map(|step| {
        let Parts { count, rounds, .. } = multiplying.parts[usize::from(step)];
        (0..rounds).flat_map(move |round| (0..count).map(move |own| (step, round, own)))
    });
    let all: Vec<(u16, u32, u32)> = all.collect();
    let steps = all.iter().map(|(step, round, own)| multiplying.part(*step, *round, *own)).collect();
    let origins = all.iter().map(|(step, ..)| unrolling.origins[usize::from(*step)]).collect();
    let widths = all.iter().map(|(step, ..)| multiplying.parts[usize::from(*step)].count).collect();
    let drawn_parts = (0..unrolling.origins.len() as u16).filter(|step| drawn[place_of(*step)].len() > 1);
    let drawn_parts = drawn_parts.map(|step| DrawnParts {
        // A repetition is done by as many as the first time.
        number: unrolling.origins[usize::from(step)],
        counts: drawn[place_of(step)].clone(),
        parts: multiplying.rounds_of_parts(step),
    });
    let drawn_parts = drawn_parts.collect();
    let blueprint = Blueprint { steps, drawn_parts, ..unrolling.blueprint.clone() };
    Some(Multiplied { blueprint, origins, widths })
}

/// One of several parts can neither be chosen, nor choose or send back for all of them.
fn check_alone(
    workflow: &WorkflowFile,
    is_one: impl Fn(usize) -> bool,
    findings: &mut Findings,
) -> Option<()> {
    let names = |step: &StepFile, name: &str| {
        step.choose.contains_key(name) || step.rework.as_ref().is_some_and(|rework| rework.to == name)
    };
    for (place, step) in workflow.step.iter().enumerate().filter(|(place, _)| !is_one(*place)) {
        let decides = !step.choose.is_empty() || step.rework.is_some();
        if decides || workflow.step.iter().any(|other| names(other, &step.name)) {
            let message =
                format!("`{}` has several parts: none of them alone can be chosen, or choose", step.name);
            let help = "put a step of one agent before or behind it, and let that choose or be chosen";
            findings.report(Mistake::new(message).at(format!("{STEP}[{place}]")).help(help));
            return None;
        }
    }
    Some(())
}

struct Multiplying<'a> {
    old: &'a Blueprint,
    parts: Vec<Parts>,
    /// The number of the first part of each step.
    firsts: Vec<u16>,
}

impl Multiplying<'_> {
    fn number(&self, step: u16, round: u32, own: u32) -> u16 {
        self.firsts[usize::from(step)] + (round * self.parts[usize::from(step)].count + own) as u16
    }

    /// All parts of one round.
    fn round(&self, step: u16, round: u32) -> impl Iterator<Item = u16> {
        (0..self.parts[usize::from(step)].count).map(move |own| self.number(step, round, own))
    }

    /// By part: its steps in all rounds.
    fn rounds_of_parts(&self, step: u16) -> Vec<StepSet> {
        let Parts { count, rounds, .. } = self.parts[usize::from(step)];
        let of_part = |own: u32| (0..rounds).map(move |round| self.number(step, round, own));
        (0..count).map(|own| of_part(own).fold(StepSet::EMPTY, StepSet::with)).collect()
    }

    fn part(&self, step: u16, round: u32, own: u32) -> Step {
        let old = &self.old.steps[usize::from(step)];
        let parts = self.parts[usize::from(step)];
        let met = |round: u32, are_met: &dyn Fn(u32) -> bool| {
            let others = (0..parts.count).filter(|other| are_met(*other));
            others.map(|other| self.number(step, round, other)).fold(StepSet::EMPTY, StepSet::with)
        };
        let before = match round.checked_sub(1) {
            Some(last) => met(last, &|other| parts.meet(own, other)),
            None => {
                let last = |before: u16| self.parts[usize::from(before)].rounds - 1;
                let before = old.before.iter().flat_map(|before| self.round(before, last(before)));
                before.fold(StepSet::EMPTY, StepSet::with)
            }
        };
        let followers = match round + 1 < parts.rounds {
            true => met(round + 1, &|other| parts.meet(other, own)),
            false => {
                let followers = old.followers.iter().flat_map(|follower| self.round(follower, 0));
                followers.fold(StepSet::EMPTY, StepSet::with)
            }
        };
        let name = match (parts.count, parts.rounds) {
            (1, 1) => old.name.clone(),
            (_, 1) => format!("{} {}", old.name, own + 1),
            (1, _) => format!("{} {}", old.name, round + 1),
            _ => format!("{} {}.{}", old.name, round + 1, own + 1),
        };
        let Rework { repeats, sends_back } = old.rework;
        Step {
            name,
            before,
            followers,
            quorum: old.quorum.filter(|_| round == 0),
            choices: old.choices.iter().map(|(choice, share)| (self.number(*choice, 0, 0), *share)).collect(),
            rework: Rework {
                repeats: repeats.map(|first| self.number(first, round, own)),
                sends_back: sends_back.map(|(earlier, share)| (self.number(earlier, 0, 0), share)),
            },
            ..*old
        }
    }
}
