//! Validates rework loops, in which a step sends work back to an earlier step.

use ceiling_model::swarm::{STEPS_MAX, StepSet, WorkflowGraph};

use super::joins::Paths;
use super::unrolling::{Loop, Unrolling};
use super::workflow::STEP;
use crate::document::suggest::remedy;
use crate::document::{Findings, Mistake};
use crate::file::workflow::{ReworkFile, WorkflowFile};

/// Validates and unrolls all rework loops. `file_indices` holds the index in the file of each step. Returns `None` if a
/// loop is invalid.
pub(super) fn unrolled(
    graph: WorkflowGraph,
    file_indices: &[usize],
    workflow: &WorkflowFile,
    findings: &mut Findings,
) -> Option<Unrolling> {
    let checks = Checks { graph: &graph, file_indices };
    let mut loops = Vec::new();
    for (number, file_index) in (0..).zip(file_indices) {
        if let Some(rework) = &workflow.step[*file_index].rework {
            loops.push(checks.loop_of(number, rework, findings));
        }
    }
    let loops: Vec<Loop> = loops.into_iter().collect::<Option<_>>()?;
    checks.check_nesting(&loops, findings)?;
    checks.check_size(&loops, findings)?;
    for cycle in &loops {
        checks.check_exits(cycle, findings)?;
    }
    // A loop with probability zero has no effect.
    let loops = loops.into_iter().filter(|cycle| cycle.share > 0.0).collect();
    Some(Unrolling::of(graph, loops))
}

struct Checks<'a> {
    /// The workflow without its loops.
    graph: &'a WorkflowGraph,
    file_indices: &'a [usize],
}

impl Checks<'_> {
    fn name(&self, step: u16) -> &str {
        &self.graph.steps[usize::from(step)].name
    }

    /// Returns the path of a step's key in the file.
    fn at(&self, step: u16, key: &str) -> String {
        format!("{STEP}[{}].{key}", self.file_indices[usize::from(step)])
    }

    /// Returns the loop of steps that are redone when `sender` sends work back.
    fn loop_of(&self, sender: u16, rework: &ReworkFile, findings: &mut Findings) -> Option<Loop> {
        let before = self.graph.ancestors()[usize::from(sender)].with(sender);
        let entry = before.iter().find(|step| self.name(*step) == rework.to);
        let Some(entry) = entry else {
            let message = match self.graph.steps.iter().any(|step| step.name == rework.to) {
                true => format!("step `{}` does not come before `{}`", rework.to, self.name(sender)),
                false => format!("there is no step `{}`", rework.to),
            };
            let names: Vec<&str> = before.iter().map(|step| self.name(step)).collect();
            let error = Mistake::new(message).at(self.at(sender, "rework.to"));
            findings.report(error.help(remedy(&rework.to, &names)));
            return None;
        };
        Some(Loop::between(entry, sender, self.graph, rework.share.get(), rework.at_most.get()))
    }

    /// Checks that any two loops are either nested or disjoint.
    fn check_nesting(&self, loops: &[Loop], findings: &mut Findings) -> Option<()> {
        let pairs = loops.iter().enumerate().flat_map(|(index, cycle)| {
            let others = loops[..index].iter();
            others.map(move |other| (cycle, other))
        });
        let cross = |(cycle, other): &(&Loop, &Loop)| {
            !cycle.body.and(other.body).is_empty() && !cycle.contains(other) && !other.contains(cycle)
        };
        let Some((cycle, other)) = pairs.into_iter().find(cross) else { return Some(()) };
        let message = format!(
            "the rework loops of `{}` and `{}` overlap, but neither contains the other",
            self.name(other.sender),
            self.name(cycle.sender)
        );
        let error = Mistake::new(message).at(self.at(cycle.sender, "rework.to"));
        let error = error.also(self.at(other.sender, "rework.to"), "the other loop");
        let help =
            format!("send the work back to `{}` in both loops", self.name(other.entry.min(cycle.entry)));
        findings.report(error.help(help));
        None
    }

    /// Checks that the unrolled workflow fits in a [`StepSet`].
    fn check_size(&self, loops: &[Loop], findings: &mut Findings) -> Option<()> {
        let passes = |step: u16| {
            let cycle = loops.iter().filter(|cycle| cycle.body.contains(step));
            cycle.fold(1_u64, |product, cycle| product.saturating_mul(u64::from(cycle.at_most) + 1))
        };
        let all = (0..self.graph.steps.len() as u16).map(passes);
        let count = all.fold(0, u64::saturating_add);
        if count <= STEPS_MAX as u64 {
            return Some(());
        }
        let largest =
            loops.iter().max_by_key(|cycle| u64::from(cycle.body.count()) * u64::from(cycle.at_most))?;
        let message = format!("the workflow has {count} steps after unrolling its rework loops");
        let help = format!(
            "a workflow can have at most {STEPS_MAX} steps: lower `at_most`, or send the work back to \
                 a later step"
        );
        let error = Mistake::new(message).at(self.at(largest.sender, "rework.at_most"));
        findings.report(error.help(help));
        None
    }

    /// Checks that no step outside the loop can start while its predecessor might still be redone. Such a step must
    /// come after the sender, or after a choice that exits the loop.
    fn check_exits(&self, cycle: &Loop, findings: &mut Findings) -> Option<()> {
        let inner = cycle.body.without(cycle.sender);
        let leaves = |step: &u16| {
            let plan = &self.graph.steps[usize::from(*step)];
            plan.followers
                .iter()
                .chain(plan.choices.iter().map(|(choice, _)| *choice))
                .any(|to| !cycle.body.contains(to))
        };
        if !inner.iter().any(|step| leaves(&step)) {
            return Some(());
        }
        let outside = |path: &Paths<'_>, step: u16| -> Option<(u16, u16)> {
            let followers = self.graph.followers(step, path.chance(step));
            followers.iter().find(|to| !cycle.body.contains(*to)).map(|to| (step, to))
        };
        let early_exit = Paths::of(self.graph).find(|path| {
            let taken = path.taken();
            let inner: StepSet = inner.and(taken);
            taken.contains(cycle.sender).then(|| inner.iter().find_map(|step| outside(path, step)))?
        });
        let sender = self.name(cycle.sender);
        match early_exit {
            Ok(None) => return Some(()),
            Ok(Some((step, to))) => {
                let (from, to_name) = (self.name(step), self.name(to));
                let message =
                    format!("`{to_name}` would start before `{sender}` decides whether `{from}` is redone");
                let error = Mistake::new(message).at(self.at(to, "after"));
                let error = error.also(self.at(cycle.sender, "rework"), "sends the work back");
                let help = format!(
                    "put `{to_name}` after `{sender}`, or send the work back to a step after `{from}`"
                );
                findings.report(error.help(help));
            }
            Err(too_many) => {
                let error =
                    too_many.error("the exits of the rework loop").at(self.at(cycle.sender, "rework"));
                findings.report(
                    error.help("put all steps that follow the loop after this step, or use fewer choices"),
                );
            }
        }
        None
    }
}
