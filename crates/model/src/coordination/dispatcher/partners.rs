//! Partners: the agents that do the steps of a workflow with fixed assignment.

use ceiling_core::internal::Stream;
use ceiling_core::random::below;

use crate::swarm::{AgentId, Fabric, Ports, Step, TaskId, Team};

/// The agents that do the steps of one workflow, fixed before it begins.
///
/// They are drawn for each workflow, by its number alone. The first step of a role is done by the workflow's home
/// agent, if that has the role, so that a workflow of one step behaves like a single task. Other steps of the same role
/// have other partners, as long as there are any.
#[derive(Clone, Copy, Debug)]
pub(in crate::coordination) struct Partners {
    draw: u64,
    home: AgentId,
}

impl Partners {
    /// The partners of the workflow that `task` belongs to.
    pub(in crate::coordination) fn of<P: Ports>(task: TaskId, fabric: &Fabric<P>) -> Self {
        Partners { draw: fabric.workflow_word(task), home: fabric.home(task) }
    }

    /// The agent that does `step`.
    pub(in crate::coordination) fn at<P: Ports>(self, step: u16, fabric: &Fabric<P>) -> AgentId {
        let steps = &fabric.blueprint().steps;
        // What is done again goes to whoever has done it.
        let step = steps[usize::from(step)].rework.repeats.unwrap_or(step);
        let role = steps[usize::from(step)].role;
        let is_another = |other: &&Step| other.role == role && other.rework.repeats.is_none();
        let place = steps[..usize::from(step)].iter().filter(is_another).count() as u32;
        let team = fabric.teams()[usize::from(role)];
        AgentId(team.first + self.shuffled(role, team, place % team.count))
    }

    /// The agent at `place` in a random permutation of a team (Fisher and Yates): the k-th is swapped with one drawn
    /// from itself and those behind it. The swaps are followed backwards from `place`, so no list is needed.
    fn shuffled(self, role: u16, Team { first, count }: Team, place: u32) -> u32 {
        let at_home = self.home.0.checked_sub(first).filter(|agent| *agent < count);
        let drawn = |place: u32| match at_home {
            Some(agent) if place == 0 => agent,
            _ => {
                let draw = Stream::PARTNER.draw_at(self.draw, u64::from(role) << 32 | u64::from(place));
                place + below(draw, u64::from(count - place)) as u32
            }
        };
        (0..place)
            .rev()
            .fold(drawn(place), |agent, earlier| if agent == drawn(earlier) { earlier } else { agent })
    }
}

/// The fixed partner of the step that `task` is.
pub(in crate::coordination) fn partner<P: Ports>(task: TaskId, fabric: &Fabric<P>) -> AgentId {
    let step = fabric.task(task).step().expect("a step has a partner, a workflow has several");
    Partners::of(task, fabric).at(step, fabric)
}
