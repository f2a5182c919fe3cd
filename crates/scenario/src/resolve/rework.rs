//! Resolve rework: which steps are done again when one of them sends work back.

use ceiling_model::swarm::{Blueprint, STEPS_MAX, StepSet};

use super::joins::Ways;
use super::unrolling::{Loop, Unrolling};
use super::workflow::STEP;
use crate::document::suggest::remedy;
use crate::document::{Findings, Mistake};
use crate::file::workflow::{ReworkFile, WorkflowFile};

/// Unrolls all loops of a workflow of which each step is at one of `places` in the file; `None` if they make no
/// sense.
pub(super) fn unrolled(
    blueprint: Blueprint,
    places: &[usize],
    workflow: &WorkflowFile,
    findings: &mut Findings,
) -> Option<Unrolling> {
    let checks = Checks { blueprint: &blueprint, places };
    let mut loops = Vec::new();
    for (number, place) in (0..).zip(places) {
        if let Some(rework) = &workflow.step[*place].rework {
            loops.push(checks.loop_of(number, rework, findings));
        }
    }
    let loops: Vec<Loop> = loops.into_iter().collect::<Option<_>>()?;
    checks.crossing(&loops, findings)?;
    checks.size(&loops, findings)?;
    for own in &loops {
        checks.ways_out(own, findings)?;
    }
    // What is never sent back is as if nothing were said of it.
    let loops = loops.into_iter().filter(|own| own.share > 0.0).collect();
    Some(Unrolling::of(blueprint, loops))
}

struct Checks<'a> {
    /// The workflow without its loops.
    blueprint: &'a Blueprint,
    places: &'a [usize],
}

impl Checks<'_> {
    fn name(&self, step: u16) -> &str {
        &self.blueprint.steps[usize::from(step)].name
    }

    /// The path of a key of a step.
    fn at(&self, step: u16, key: &str) -> String {
        format!("{STEP}[{}].{key}", self.places[usize::from(step)])
    }

    /// The steps that are done again if `sender` sends work back.
    fn loop_of(&self, sender: u16, rework: &ReworkFile, findings: &mut Findings) -> Option<Loop> {
        let before = self.blueprint.ancestors()[usize::from(sender)].with(sender);
        let entry = before.iter().find(|step| self.name(*step) == rework.to);
        let Some(entry) = entry else {
            let message = match self.blueprint.steps.iter().any(|step| step.name == rework.to) {
                true => format!("step `{}` does not come before `{}`", rework.to, self.name(sender)),
                false => format!("there is no step `{}`", rework.to),
            };
            let names: Vec<&str> = before.iter().map(|step| self.name(step)).collect();
            let mistake = Mistake::new(message).at(self.at(sender, "rework.to"));
            findings.report(mistake.help(remedy(&rework.to, &names)));
            return None;
        };
        let law = (rework.share.get(), rework.at_most.get());
        Some(Loop::between(entry, sender, self.blueprint, law.0, law.1))
    }

    /// Of two loops one is in the other, or they have nothing in common.
    fn crossing(&self, loops: &[Loop], findings: &mut Findings) -> Option<()> {
        let pairs = loops.iter().enumerate().flat_map(|(place, own)| {
            let others = loops[..place].iter();
            others.map(move |other| (own, other))
        });
        let cross = |(own, other): &(&Loop, &Loop)| {
            !own.body.and(other.body).is_empty() && !own.contains(other) && !other.contains(own)
        };
        let Some((own, other)) = pairs.into_iter().find(cross) else { return Some(()) };
        let message = format!(
            "what `{}` sends back and what `{}` sends back have steps in common, and neither has all of the other",
            self.name(other.sender),
            self.name(own.sender)
        );
        let mistake = Mistake::new(message).at(self.at(own.sender, "rework.to"));
        let mistake = mistake.also(self.at(other.sender, "rework.to"), "the other one");
        let help = format!("send the work back to `{}` from both", self.name(other.entry.min(own.entry)));
        findings.report(mistake.help(help));
        None
    }

    /// All repetitions have a place in the sets of steps.
    fn size(&self, loops: &[Loop], findings: &mut Findings) -> Option<()> {
        let passes = |step: u16| {
            let own = loops.iter().filter(|own| own.body.contains(step));
            own.fold(1_u64, |product, own| product.saturating_mul(u64::from(own.at_most) + 1))
        };
        let all = (0..self.blueprint.steps.len() as u16).map(passes);
        let count = all.fold(0, u64::saturating_add);
        if count <= STEPS_MAX as u64 {
            return Some(());
        }
        let largest = loops.iter().max_by_key(|own| u64::from(own.body.count()) * u64::from(own.at_most))?;
        let message = format!("with all that may be done again, the workflow has {count} steps");
        let help = format!(
            "{STEPS_MAX} is the most that a workflow can have: lower `at_most`, or send the work back to a later step"
        );
        let mistake = Mistake::new(message).at(self.at(largest.sender, "rework.at_most"));
        findings.report(mistake.help(help));
        None
    }

    /// What follows a step of the loop has to know whether that step will be done again. So it comes behind the step
    /// that decides this, or behind a choice that ends the loop.
    fn ways_out(&self, own: &Loop, findings: &mut Findings) -> Option<()> {
        let inner = own.body.without(own.sender);
        let leaves = |step: &u16| {
            let plan = &self.blueprint.steps[usize::from(*step)];
            plan.followers
                .iter()
                .chain(plan.choices.iter().map(|(choice, _)| *choice))
                .any(|to| !own.body.contains(to))
        };
        if !inner.iter().any(|step| leaves(&step)) {
            return Some(());
        }
        let outside = |way: &Ways<'_>, step: u16| -> Option<(u16, u16)> {
            let followers = self.blueprint.followers(step, way.chance(step));
            followers.iter().find(|to| !own.body.contains(*to)).map(|to| (step, to))
        };
        let both = Ways::of(self.blueprint).find(|way| {
            let taken = way.taken();
            let inner: StepSet = inner.and(taken);
            taken.contains(own.sender).then(|| inner.iter().find_map(|step| outside(way, step)))?
        });
        let sender = self.name(own.sender);
        match both {
            Ok(None) => return Some(()),
            Ok(Some((step, to))) => {
                let (from, to_name) = (self.name(step), self.name(to));
                let message =
                    format!("`{to_name}` would begin before `{sender}` says whether `{from}` is done again");
                let mistake = Mistake::new(message).at(self.at(to, "after"));
                let mistake = mistake.also(self.at(own.sender, "rework"), "sends the work back");
                let help =
                    format!("let it come after `{sender}`, or send the work back to a step behind `{from}`");
                findings.report(mistake.help(help));
            }
            Err(too_many) => {
                let mistake = too_many.mistake("what follows the loop").at(self.at(own.sender, "rework"));
                findings
                    .report(mistake.help("let all that follows come after this step, or make fewer choices"));
            }
        }
        None
    }
}
