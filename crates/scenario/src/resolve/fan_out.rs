//! Expands a step with `count` or `rounds` into one step per branch and round.
//!
//! ```text
//! plan ─▶ argue (count 3, rounds 2) ─▶ judge        plan ─┬▶ argue 1.1 ─┬▶ argue 2.1 ─┬▶ judge
//!                                                         ├▶ argue 1.2 ─┼▶ argue 2.2 ─┤
//!                                                         └▶ argue 1.3 ─┴▶ argue 2.3 ─┘
//! ```

use std::num::NonZeroU32;

use ceiling_core::random::Distribution;
use ceiling_model::swarm::{DrawnParts, Rework, STEPS_MAX, Step, StepSet, WorkflowGraph};

use super::samplers::with_samplers;
use super::unrolling::Unrolling;
use super::workflow::STEP;
use crate::document::{Findings, Mistake};
use crate::file::workflow::{MeetsFile, StepFile, WorkflowFile};
use crate::files::ScenarioFiles;

/// The numbers of branches and rounds of a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Shape {
    /// The maximum number of parallel branches.
    count: u32,
    /// The number of consecutive rounds.
    rounds: u32,
    meets: MeetsFile,
}

impl Shape {
    fn of(step: &StepFile, count: u32) -> Shape {
        let rounds = step.rounds.map_or(1, NonZeroU32::get);
        Shape { count, rounds, meets: step.meets.unwrap_or(MeetsFile::All) }
    }

    fn is_single(self) -> bool {
        self.count == 1 && self.rounds == 1
    }

    /// Returns `true` if `branch` gets the result of the branch `other` from the previous round.
    fn meet(self, branch: u32, other: u32) -> bool {
        match self.meets {
            MeetsFile::All => true,
            MeetsFile::Ring => {
                let distance = branch.abs_diff(other);
                distance <= 1 || distance == self.count - 1
            }
            MeetsFile::Islands(islands) => branch % islands == other % islands,
        }
    }
}

/// A workflow with one step per branch and round.
pub(super) struct Expanded {
    pub(super) graph: WorkflowGraph,
    /// For each step, the index of the original step that it copies.
    pub(super) origins: Vec<u16>,
    /// For each step, the number of parallel branches of its original.
    pub(super) widths: Vec<u32>,
}

/// The number of equally likely quantiles that approximate the distribution of `count`.
const DRAWS: u32 = 1_000;

/// Returns equally likely values for the number of branches of a step. A constant `count` gives a single value.
fn counts(step: &StepFile, path: &str, findings: &mut Findings, files: &mut dyn ScenarioFiles) -> Vec<u8> {
    let Some(distribution) = &step.count else { return vec![1] };
    let sampler = with_samplers(path, findings, files, |samplers| samplers.make("count", distribution));
    if let Distribution::Constant(number) = distribution {
        let count = number.get();
        if count < 1.0 || count.fract() != 0.0 {
            let error = Mistake::new("`count` must be an integer of at least 1");
            findings.report(error.at(format!("{path}.count")).help("use `count = 1` or more"));
        }
        return vec![count.clamp(1.0, 255.0) as u8];
    }
    let middle = |draw: u32| (f64::from(draw) + 0.5) / f64::from(DRAWS);
    (0..DRAWS).map(|draw| (sampler.quantile(middle(draw)) + 0.5).clamp(1.0, 255.0) as u8).collect()
}

/// Expands all branches and rounds. `file_indices` holds the index in the file of each original step.
pub(super) fn expand(
    unrolling: Unrolling,
    file_indices: &[usize],
    workflow: &WorkflowFile,
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) -> Option<Expanded> {
    let drawn: Vec<Vec<u8>> = (workflow.step.iter().enumerate())
        .map(|(file_index, step)| counts(step, &format!("{STEP}[{file_index}]"), findings, files))
        .collect();
    let file_index_of = |step: u16| file_indices[usize::from(unrolling.origins[usize::from(step)])];
    let count_max = |file_index: usize| u32::from(drawn[file_index].iter().copied().max().unwrap_or(1));
    let shape_of = |file_index: usize| Shape::of(&workflow.step[file_index], count_max(file_index));
    let parts: Vec<Shape> =
        (0..unrolling.origins.len() as u16).map(|step| shape_of(file_index_of(step))).collect();
    if parts.iter().all(|parts| parts.is_single()) {
        let Unrolling { graph, origins } = unrolling;
        return Some(Expanded { widths: vec![1; origins.len()], graph, origins });
    }
    check_choices_and_rework(workflow, |file_index| shape_of(file_index).is_single(), findings)?;
    let sizes = parts.iter().map(|parts| u64::from(parts.count) * u64::from(parts.rounds));
    let total: u64 = sizes.clone().sum();
    if total > STEPS_MAX as u64 {
        let largest = (0..).zip(sizes).max_by_key(|(_, size)| *size).map_or(0, |(step, _)| step);
        let file_index = file_indices[usize::from(unrolling.origins[largest])];
        let message = format!("the workflow has {total} steps after expanding `count` and `rounds`");
        let help = format!("a workflow can have at most {STEPS_MAX} steps: lower `count` or `rounds`");
        findings.report(Mistake::new(message).at(format!("{STEP}[{file_index}]")).help(help));
        return None;
    }
    let mut firsts = Vec::new();
    let mut next = 0;
    for parts in &parts {
        firsts.push(next);
        next += (parts.count * parts.rounds) as u16;
    }
    let expander = Expander { old: &unrolling.graph, parts, firsts };
    let all = (0..unrolling.origins.len() as u16).flat_map(|step| {
        let Shape { count, rounds, .. } = expander.parts[usize::from(step)];
        (0..rounds).flat_map(move |round| (0..count).map(move |branch| (step, round, branch)))
    });
    let all: Vec<(u16, u32, u32)> = all.collect();
    let steps =
        all.iter().map(|(step, round, branch)| expander.expanded_step(*step, *round, *branch)).collect();
    let origins = all.iter().map(|(step, ..)| unrolling.origins[usize::from(*step)]).collect();
    let widths = all.iter().map(|(step, ..)| expander.parts[usize::from(*step)].count).collect();
    let drawn_parts =
        (0..unrolling.origins.len() as u16).filter(|step| drawn[file_index_of(*step)].len() > 1);
    let drawn_parts = drawn_parts.map(|step| DrawnParts {
        // A step that is redone has as many branches as in its first pass.
        number: unrolling.origins[usize::from(step)],
        counts: drawn[file_index_of(step)].clone(),
        parts: expander.steps_by_branch(step),
    });
    let drawn_parts = drawn_parts.collect();
    let graph = WorkflowGraph { steps, drawn_parts, ..unrolling.graph.clone() };
    Some(Expanded { graph, origins, widths })
}

/// Checks that no step with several branches or rounds is the source or target of `choose` or `rework`.
fn check_choices_and_rework(
    workflow: &WorkflowFile,
    is_single: impl Fn(usize) -> bool,
    findings: &mut Findings,
) -> Option<()> {
    let targets = |step: &StepFile, name: &str| {
        step.choose.contains_key(name) || step.rework.as_ref().is_some_and(|rework| rework.to == name)
    };
    for (file_index, step) in
        workflow.step.iter().enumerate().filter(|(file_index, _)| !is_single(*file_index))
    {
        let is_source = !step.choose.is_empty() || step.rework.is_some();
        if is_source || workflow.step.iter().any(|other| targets(other, &step.name)) {
            let message = format!(
                "step `{}` has several branches or rounds, so it cannot be the source or target of \
                     `choose` or `rework`",
                step.name
            );
            let help = "add a step without `count` and `rounds` before or after it, and use that one instead";
            findings.report(Mistake::new(message).at(format!("{STEP}[{file_index}]")).help(help));
            return None;
        }
    }
    Some(())
}

struct Expander<'a> {
    old: &'a WorkflowGraph,
    parts: Vec<Shape>,
    /// For each original step, the index of its first expanded step.
    firsts: Vec<u16>,
}

impl Expander<'_> {
    fn number(&self, step: u16, round: u32, branch: u32) -> u16 {
        self.firsts[usize::from(step)] + (round * self.parts[usize::from(step)].count + branch) as u16
    }

    /// Returns the expanded steps of all branches in one round.
    fn round(&self, step: u16, round: u32) -> impl Iterator<Item = u16> {
        (0..self.parts[usize::from(step)].count).map(move |branch| self.number(step, round, branch))
    }

    /// Returns, for each branch, its expanded steps in all rounds.
    fn steps_by_branch(&self, step: u16) -> Vec<StepSet> {
        let Shape { count, rounds, .. } = self.parts[usize::from(step)];
        let of_branch = |branch: u32| (0..rounds).map(move |round| self.number(step, round, branch));
        (0..count).map(|branch| of_branch(branch).fold(StepSet::EMPTY, StepSet::with)).collect()
    }

    fn expanded_step(&self, step: u16, round: u32, branch: u32) -> Step {
        let old = &self.old.steps[usize::from(step)];
        let parts = self.parts[usize::from(step)];
        let met = |round: u32, are_met: &dyn Fn(u32) -> bool| {
            let others = (0..parts.count).filter(|other| are_met(*other));
            others.map(|other| self.number(step, round, other)).fold(StepSet::EMPTY, StepSet::with)
        };
        let before = match round.checked_sub(1) {
            Some(last) => met(last, &|other| parts.meet(branch, other)),
            None => {
                let last = |before: u16| self.parts[usize::from(before)].rounds - 1;
                let before = old.before.iter().flat_map(|before| self.round(before, last(before)));
                before.fold(StepSet::EMPTY, StepSet::with)
            }
        };
        let followers = match round + 1 < parts.rounds {
            true => met(round + 1, &|other| parts.meet(other, branch)),
            false => {
                let followers = old.followers.iter().flat_map(|follower| self.round(follower, 0));
                followers.fold(StepSet::EMPTY, StepSet::with)
            }
        };
        let name = match (parts.count, parts.rounds) {
            (1, 1) => old.name.clone(),
            (_, 1) => format!("{} {}", old.name, branch + 1),
            (1, _) => format!("{} {}", old.name, round + 1),
            _ => format!("{} {}.{}", old.name, round + 1, branch + 1),
        };
        let Rework { repeats, sends_back } = old.rework;
        Step {
            name,
            before,
            followers,
            quorum: old.quorum.filter(|_| round == 0),
            choices: old.choices.iter().map(|(choice, share)| (self.number(*choice, 0, 0), *share)).collect(),
            rework: Rework {
                repeats: repeats.map(|first| self.number(first, round, branch)),
                sends_back: sends_back.map(|(earlier, share)| (self.number(earlier, 0, 0), share)),
            },
            ..*old
        }
    }
}
