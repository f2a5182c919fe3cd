//! Chooses the agent for each step of a workflow when the assignment is `fixed`.

use ceiling_core::random::{Stream, below};

use crate::swarm::{AgentId, Fabric, Ports, Step, TaskId, Team};

/// The agents that run the steps of one workflow. They are fixed before the workflow starts.
///
/// The draw depends only on the workflow's number. The first step of a role goes to the workflow's home agent if that
/// agent has the role, so a one-step workflow behaves like a single task. Further steps of the same role go to
/// different agents until the role has none left.
#[derive(Clone, Copy, Debug)]
pub(in crate::coordination) struct Partners {
    draw: u64,
    home: AgentId,
    /// The agent of a subagent, which has one step.
    of_subagent: Option<AgentId>,
}

impl Partners {
    /// The partners of the workflow that `task` belongs to.
    pub(in crate::coordination) fn of<P: Ports>(task: TaskId, fabric: &Fabric<P>) -> Self {
        Partners {
            draw: fabric.workflow_word(task),
            home: fabric.home(task),
            of_subagent: fabric.agent_of_subagent(task),
        }
    }

    /// The agent that runs `step`.
    pub(in crate::coordination) fn at<P: Ports>(self, step: u16, fabric: &Fabric<P>) -> AgentId {
        if let Some(agent) = self.of_subagent {
            return agent;
        }
        let steps = &fabric.blueprint().steps;
        // Rework goes to the agent that ran the original step.
        let step = steps[usize::from(step)].rework.repeats.unwrap_or(step);
        let role = steps[usize::from(step)].role;
        let is_same_role = |other: &&Step| other.role == role && other.rework.repeats.is_none();
        let position = steps[..usize::from(step)].iter().filter(is_same_role).count() as u32;
        let team = fabric.teams()[usize::from(role)];
        AgentId(team.first + self.shuffled(role, team, position % team.count))
    }

    /// Returns the agent at `position` in a random permutation of a team. A Fisher–Yates shuffle swaps the k-th element
    /// with one drawn from position k or later. Tracing the swaps backwards from `position` avoids building the list.
    fn shuffled(self, role: u16, Team { first, count }: Team, position: u32) -> u32 {
        let at_home = self.home.0.checked_sub(first).filter(|agent| *agent < count);
        let drawn = |position: u32| match at_home {
            Some(agent) if position == 0 => agent,
            _ => {
                let draw = Stream::PARTNER.draw_at(self.draw, u64::from(role) << 32 | u64::from(position));
                position + below(draw, u64::from(count - position)) as u32
            }
        };
        (0..position)
            .rev()
            .fold(drawn(position), |agent, earlier| if agent == drawn(earlier) { earlier } else { agent })
    }
}

/// Returns the agent that the fixed assignment gives to the step of `task`.
pub(in crate::coordination) fn partner<P: Ports>(task: TaskId, fabric: &Fabric<P>) -> AgentId {
    let step = fabric.task(task).step().expect("only a step has a partner, not a whole workflow");
    Partners::of(task, fabric).at(step, fabric)
}
