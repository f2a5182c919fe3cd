//! Resolve joins: every step comes about in some workflow, and no quorum is waited for in vain in any.

use ceiling_model::swarm::{Blueprint, Step, StepSet};

use crate::document::{Findings, Mistake};

/// Ways through a workflow that are looked at for joins that would wait for ever.
const WAYS_MAX: usize = 1 << 16;

/// The ways that workflows take, one after the other. Two of them differ in what follows some step.
pub(super) struct Ways<'a> {
    blueprint: &'a Blueprint,
    /// The steps with which they begin.
    entry: StepSet,
    /// Of each step, the shares of what can follow it: the work is sent back, or goes on to a choice.
    shares: Vec<Vec<f64>>,
    /// Of each step, which of them it is; the first where the step is not taken.
    chosen: Vec<usize>,
}

impl<'a> Ways<'a> {
    /// The first of them.
    pub(crate) fn of(blueprint: &'a Blueprint) -> Self {
        Self::from(blueprint, blueprint.first())
    }

    /// The first of those that begin with certain steps.
    fn from(blueprint: &'a Blueprint, entry: StepSet) -> Self {
        let shares: Vec<Vec<f64>> = blueprint.steps.iter().map(shares).collect();
        Ways { blueprint, entry, chosen: vec![0; shares.len()], shares }
    }

    /// What chooses behind `step`: the middle of the part of the line that is its choice's.
    pub(super) fn chance(&self, step: u16) -> f64 {
        let (shares, chosen) = (&self.shares[usize::from(step)], self.chosen[usize::from(step)]);
        shares[..chosen].iter().sum::<f64>() + shares[chosen] / 2.0
    }

    /// The steps that are taken.
    pub(super) fn taken(&self) -> StepSet {
        self.blueprint.taken_from(self.entry, |step| self.chance(step))
    }

    /// Goes on to the next way; whether there is one. What the last steps choose changes first, so that no way comes
    /// again for the sake of a step that it does not take.
    fn advance(&mut self) -> bool {
        let taken: Vec<u16> = self.taken().iter().collect();
        for step in taken.into_iter().rev().map(usize::from) {
            let shares = &self.shares[step];
            let next = (self.chosen[step] + 1..shares.len()).find(|choice| shares[*choice] > 0.0);
            self.chosen[step] = next.unwrap_or(0);
            if next.is_some() {
                return true;
            }
        }
        false
    }

    /// What `find` finds in the first way in which it finds anything.
    ///
    /// # Errors
    /// If there are too many ways to look at.
    pub(crate) fn find<T>(mut self, find: impl Fn(&Self) -> Option<T>) -> Result<Option<T>, TooManyWays> {
        for _ in 0..WAYS_MAX {
            let found = find(&self);
            if found.is_some() || !self.advance() {
                return Ok(found);
            }
        }
        Err(TooManyWays)
    }
}

fn shares(step: &Step) -> Vec<f64> {
    let back = step.rework.sends_back.map(|(_, share)| share);
    let onward = 1.0 - back.unwrap_or(0.0);
    let mut shares: Vec<f64> = back.into_iter().collect();
    match step.choices.as_slice() {
        [] => shares.push(onward),
        choices => shares.extend(choices.iter().map(|(_, share)| share * onward)),
    }
    shares
}

/// More ways than can be looked at.
pub(super) struct TooManyWays;

impl TooManyWays {
    /// What this keeps from being checked.
    pub(crate) fn mistake(&self, unchecked: &str) -> Mistake {
        Mistake::new(format!("more than {WAYS_MAX} combinations of choices: {unchecked} cannot be checked"))
    }
}

/// Checks the joins of a workflow of which each step is at a `place` in the file.
pub(super) fn check_joins(
    blueprint: &Blueprint,
    place: impl Fn(u16) -> String,
    findings: &mut Findings,
) -> Option<()> {
    let name = |step: u16| &blueprint.steps[usize::from(step)].name;
    let reached = blueprint.reachable();
    if let Some(step) = (0..blueprint.steps.len() as u16).find(|step| !reached.contains(*step)) {
        let mistake = Mistake::new(format!("no workflow ever reaches step `{}`", name(step))).at(place(step));
        findings.report(mistake.help("give the way to it a share above zero, or leave it out"));
        return None;
    }
    let Some(with_quorum) = blueprint.steps.iter().position(|step| step.quorum.is_some()) else {
        return Some(());
    };
    let in_vain = |way: &Ways<'_>| {
        let taken = way.taken();
        taken.iter().find(|step| blueprint.awaits_in_vain(*step, taken, |step| way.chance(step)))
    };
    // Workflows of each kind may begin with steps of their own.
    let mut of_kinds = (0..blueprint.entries.len().max(1) as u8).map(|kind| blueprint.entry(kind));
    let stuck = of_kinds.try_fold(None, |stuck: Option<u16>, entry| match stuck {
        Some(step) => Ok(Some(step)),
        None => Ways::from(blueprint, entry).find(in_vain),
    });
    match stuck {
        Ok(None) => return Some(()),
        Ok(Some(step)) => {
            let message =
                format!("in some workflows too few steps lead to the quorum of step `{}`", name(step));
            let help = "a join that can never fire would keep its workflow for ever: lower the quorum, or leave \
                        it out";
            findings.report(Mistake::new(message).at(place(step)).help(help));
        }
        Err(too_many) => {
            let mistake = too_many.mistake("the quorum").at(format!("{}.quorum", place(with_quorum as u16)));
            let help = "leave the quorum out to wait for all that come, or make fewer choices";
            findings.report(mistake.help(help));
        }
    }
    None
}
