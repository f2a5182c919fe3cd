//! Checks that every step is reachable, and that every quorum can be met on every path through the workflow.

use ceiling_model::swarm::{Step, StepSet, WorkflowGraph};

use crate::document::{Findings, Mistake};

/// The maximum number of paths to enumerate.
const PATHS_MAX: usize = 1 << 16;

/// Enumerates the paths through a workflow. A path fixes the result of each choice and of each rework decision.
pub(super) struct Paths<'a> {
    graph: &'a WorkflowGraph,
    /// The steps at which the paths start.
    entry: StepSet,
    /// For each step, the probabilities of its options: rework first, if it has any, then each choice.
    probabilities: Vec<Vec<f64>>,
    /// For each step, the index of the selected option. It is 0 if the step is not on the path.
    chosen: Vec<usize>,
}

impl<'a> Paths<'a> {
    /// Starts at the first path from the workflow's initial steps.
    pub(crate) fn of(graph: &'a WorkflowGraph) -> Self {
        Self::from(graph, graph.first())
    }

    /// Starts at the first path from the steps in `entry`.
    fn from(graph: &'a WorkflowGraph, entry: StepSet) -> Self {
        let probabilities: Vec<Vec<f64>> = graph.steps.iter().map(probabilities).collect();
        Paths { graph, entry, chosen: vec![0; probabilities.len()], probabilities }
    }

    /// Returns a draw in [0, 1] that selects the current option of `step`: the midpoint of that option's interval.
    pub(super) fn chance(&self, step: u16) -> f64 {
        let (probabilities, chosen) =
            (&self.probabilities[usize::from(step)], self.chosen[usize::from(step)]);
        probabilities[..chosen].iter().sum::<f64>() + probabilities[chosen] / 2.0
    }

    /// Returns the steps on the current path.
    pub(super) fn taken(&self) -> StepSet {
        self.graph.taken_from(self.entry, |step| self.chance(step))
    }

    /// Moves to the next path, and returns `false` if there is none. Only steps on the current path are varied, the
    /// last one first, so no path is visited twice.
    fn advance(&mut self) -> bool {
        let taken: Vec<u16> = self.taken().iter().collect();
        for step in taken.into_iter().rev().map(usize::from) {
            let probabilities = &self.probabilities[step];
            let next =
                (self.chosen[step] + 1..probabilities.len()).find(|choice| probabilities[*choice] > 0.0);
            self.chosen[step] = next.unwrap_or(0);
            if next.is_some() {
                return true;
            }
        }
        false
    }

    /// Returns the first `Some` that `find` gives for any path.
    ///
    /// # Errors
    /// Fails if there are more than `PATHS_MAX` paths.
    pub(crate) fn find<T>(mut self, find: impl Fn(&Self) -> Option<T>) -> Result<Option<T>, TooManyPaths> {
        for _ in 0..PATHS_MAX {
            let found = find(&self);
            if found.is_some() || !self.advance() {
                return Ok(found);
            }
        }
        Err(TooManyPaths)
    }
}

fn probabilities(step: &Step) -> Vec<f64> {
    let back = step.rework.sends_back.map(|(_, probability)| probability);
    let onward = 1.0 - back.unwrap_or(0.0);
    let mut probabilities: Vec<f64> = back.into_iter().collect();
    match step.choices.as_slice() {
        [] => probabilities.push(onward),
        choices => probabilities.extend(choices.iter().map(|(_, probability)| probability * onward)),
    }
    probabilities
}

/// The workflow has too many paths to enumerate.
pub(super) struct TooManyPaths;

impl TooManyPaths {
    /// Returns an error saying that `unchecked` cannot be checked.
    pub(crate) fn error(&self, unchecked: &str) -> Mistake {
        Mistake::new(format!(
            "cannot check {unchecked}: the workflow has more than {PATHS_MAX} combinations of choices"
        ))
    }
}

/// Checks reachability and quorums. `key_path` returns the location of a step in the file.
pub(super) fn check_joins(
    graph: &WorkflowGraph,
    key_path: impl Fn(u16) -> String,
    findings: &mut Findings,
) -> Option<()> {
    let name = |step: u16| &graph.steps[usize::from(step)].name;
    let reached = graph.reachable();
    if let Some(step) = (0..graph.steps.len() as u16).find(|step| !reached.contains(*step)) {
        let error = Mistake::new(format!("step `{}` is unreachable", name(step))).at(key_path(step));
        findings.report(
            error.help("give the choice that leads to it a probability above zero, or remove the step"),
        );
        return None;
    }
    let Some(with_quorum) = graph.steps.iter().position(|step| step.quorum.is_some()) else {
        return Some(());
    };
    let unmet_quorum = |path: &Paths<'_>| {
        let taken = path.taken();
        taken.iter().find(|step| graph.awaits_in_vain(*step, taken, |step| path.chance(step)))
    };
    // Each kind of work may start at different steps.
    let mut entries = (0..graph.entries.len().max(1) as u8).map(|kind| graph.entry(kind));
    let stuck = entries.try_fold(None, |stuck: Option<u16>, entry| match stuck {
        Some(step) => Ok(Some(step)),
        None => Paths::from(graph, entry).find(unmet_quorum),
    });
    match stuck {
        Ok(None) => return Some(()),
        Ok(Some(step)) => {
            let message = format!(
                "on some paths through the workflow, too few steps run to meet the quorum of step `{}`",
                name(step)
            );
            let help = "lower or remove `quorum`, or those workflows would never finish";
            findings.report(Mistake::new(message).at(key_path(step)).help(help));
        }
        Err(too_many) => {
            let error = too_many.error("the quorum").at(format!("{}.quorum", key_path(with_quorum as u16)));
            let help = "remove `quorum` to wait for all preceding steps that run, or use fewer choices";
            findings.report(error.help(help));
        }
    }
    None
}
