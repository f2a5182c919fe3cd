//! What the bodies of a scenario imply for the agents that their subagents can take.

use std::collections::BTreeSet;

use super::actions::{Action, Bodies};
use crate::swarm::{HeldResources, WorkflowGraph};

impl Bodies {
    /// Whether a parent may hold a resource for which a busy agent of its subagents' role waits. That agent would then wait
    /// for the subagent, and may begin to do so after it was chosen. So subagents must take free agents.
    pub fn hold_resources_across_spawns(&self, graph: &WorkflowGraph, resources: &HeldResources) -> bool {
        let mut held: BTreeSet<u16> = resources.of_workflows.iter().copied().collect();
        held.extend(self.actions().filter_map(|action| match action {
            Action::Holding(resource, inner) if spawns(inner) => Some(*resource),
            _ => None,
        }));
        let mut awaited = BTreeSet::new();
        for (step, needs) in resources.needs.iter().enumerate() {
            let is_parent = self.actions_of(step).any(spawns);
            held.extend(needs.throughout.iter().filter(|_| is_parent));
            if self.takes_subagents(graph, step) {
                awaited.extend(
                    needs.throughout.iter().chain(needs.for_parts.iter().map(|(resource, _)| resource)),
                );
                let of_subagents = self.spawned().filter(|_| is_parent);
                awaited.extend(self.actions_of(step).chain(of_subagents).flat_map(acquired));
            }
        }
        self.has_subagents() && !held.is_disjoint(&awaited)
    }

    /// Whether a role has both parents and subagents, so that a subagent can queue behind a parent that waits.
    pub fn mix_parents_and_subagents(&self, graph: &WorkflowGraph) -> bool {
        (0..graph.steps.len())
            .any(|step| self.takes_subagents(graph, step) && self.actions_of(step).any(spawns))
    }

    /// Whether the role of `step` gets subagents.
    fn takes_subagents(&self, graph: &WorkflowGraph, step: usize) -> bool {
        let role = |step: usize| graph.steps.get(step).map(|step| step.role);
        self.list.iter().filter_map(|body| body.subagent).any(|place| role(place.step.into()) == role(step))
    }

    /// The bodies of `step`, for any kind of work.
    fn actions_of(&self, step: usize) -> impl Iterator<Item = &Action> {
        let bodies = self.of_steps.iter().filter_map(move |bodies| *bodies.get(step)?);
        bodies.map(|body| &self.list[usize::from(body)].action)
    }

    /// The bodies that any action starts as subagents.
    fn spawned(&self) -> impl Iterator<Item = &Action> {
        self.actions().filter_map(|action| match action {
            Action::Spawn(_, spawn) => Some(&self.list[usize::from(spawn.body)].action),
            _ => None,
        })
    }
}

fn spawns(action: &Action) -> bool {
    action.flattened().any(|inner| matches!(inner, Action::Spawn(..)))
}

fn acquired(action: &Action) -> impl Iterator<Item = u16> {
    action
        .flattened()
        .filter_map(|inner| if let Action::Holding(resource, _) = inner { Some(*resource) } else { None })
}
