//! Roles, and the division of the agents among them.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::PoolConfig;

/// A role and the number of agents that it gets.
#[derive(Clone, Debug, PartialEq)]
pub struct Role {
    /// The name of the role.
    pub name: String,
    /// The number of agents that the role gets.
    pub headcount: Headcount,
    /// The machines of its agents, unless a topology has an autoscaler of its own.
    pub pool: PoolConfig,
}

/// The number of agents that a role gets.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Headcount {
    /// A fixed number, independent of the total number of agents.
    Fixed(u32),
    /// A weight. The agents that remain after all fixed counts are divided in proportion to the weights.
    Share(f64),
}

/// The rule that picks an agent of the right role for a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Assignment {
    /// Early binding: an agent drawn at random for the workflow, even if it is busy.
    Fixed,
    /// Early binding: each agent in turn.
    RoundRobin,
    /// Early binding: an agent with the fewest unfinished steps.
    LeastLoaded,
    /// Late binding: the agent that has been idle longest. If all are busy, the step waits for one to become idle.
    AnyIdle,
}

/// A human gate: a step that people do, such as an approval.
///
/// Gates are numbered after the agents and receive work as agents do. Unlike an agent, a gate spends no CPU time on
/// messages and accepts any amount of work.
#[derive(Clone, Debug, PartialEq)]
pub struct Gate {
    /// The name of the gate.
    pub name: String,
    /// The number of people who work at the gate at the same time.
    pub staff: u32,
    /// The people over time.
    pub pool: PoolConfig,
}

/// The agents of a role, which have consecutive numbers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Team {
    /// The number of the first agent.
    pub first: u32,
    /// The number of agents.
    pub count: u32,
}

impl Assignment {
    /// The name in scenario files.
    pub fn name(self) -> &'static str {
        match self {
            Assignment::Fixed => "fixed",
            Assignment::RoundRobin => "round_robin",
            Assignment::LeastLoaded => "least_loaded",
            Assignment::AnyIdle => "any_idle",
        }
    }
}

impl Role {
    /// The single role of a scenario in which all agents do the same work.
    pub fn of_all() -> Self {
        Role { name: String::from("agent"), headcount: Headcount::Share(1.0), pool: PoolConfig::default() }
    }

    /// Divides `agent_count` agents among the roles by the largest remainder method, so that each weighted role is
    /// within one agent of its exact count.
    ///
    /// If all counts are fixed, surplus agents get no role. If the fixed counts exceed `agent_count`, the last teams
    /// include agent numbers that do not exist.
    pub fn divide(roles: &[Role], agent_count: u32) -> Vec<Team> {
        let fixed = |role: &Role| if let Headcount::Fixed(count) = role.headcount { count } else { 0 };
        let share = |role: &Role| if let Headcount::Share(share) = role.headcount { share } else { 0.0 };
        let rest = agent_count.saturating_sub(roles.iter().map(fixed).fold(0, u32::saturating_add));
        // Divide by the largest weight, so that the sum cannot overflow.
        let largest = roles.iter().map(share).fold(0.0, f64::max);
        let total: f64 = roles.iter().map(|role| share(role) / largest).sum();
        let quota = |role: &Role| share(role) / largest / total * f64::from(rest);
        let quotas: Vec<f64> = roles.iter().map(quota).collect();
        let mut counts: Vec<u32> = roles
            .iter()
            .zip(&quotas)
            .map(|(role, quota)| fixed(role).saturating_add(*quota as u32))
            .collect();
        if largest > 0.0 {
            let assigned_count: u32 = quotas.iter().map(|quota| *quota as u32).sum();
            let mut by_remainder: Vec<usize> =
                (0..roles.len()).filter(|role| share(&roles[*role]) > 0.0).collect();
            // The sort is stable, so the first role wins a tie.
            by_remainder.sort_by(|a, b| quotas[*b].fract().total_cmp(&quotas[*a].fract()));
            by_remainder
                .iter()
                .cycle()
                .take((rest - assigned_count) as usize)
                .for_each(|role| counts[*role] += 1);
        }
        let mut first = 0;
        let teams = counts.into_iter().map(|count| {
            let team = Team { first, count };
            first = first.saturating_add(count);
            team
        });
        teams.collect()
    }
}

impl Role {
    /// Whether `agent_count` agents are enough to meet all fixed counts and give every role at least one agent.
    pub fn are_filled(roles: &[Role], agent_count: u32) -> bool {
        let teams = Role::divide(roles, agent_count);
        let asked: u64 = teams.iter().map(|team| u64::from(team.count)).sum();
        asked <= u64::from(agent_count) && teams.iter().all(|team| team.count > 0)
    }
}

impl Gate {
    /// One team for each gate. Each team has a single member, numbered after all agents.
    pub fn teams(gates: &[Gate], agent_count: u32) -> impl Iterator<Item = Team> {
        (0..gates.len() as u32).map(move |index| Team { first: agent_count + index, count: 1 })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn counts(headcounts: &[Headcount], agent_count: u32) -> Vec<u32> {
        let role = |headcount: &Headcount| Role { headcount: *headcount, ..Role::of_all() };
        let roles: Vec<Role> = headcounts.iter().map(role).collect();
        Role::divide(&roles, agent_count).iter().map(|team| team.count).collect()
    }

    #[test]
    fn weights_divide_the_agents_that_remain_after_fixed_counts() {
        use Headcount::{Fixed, Share};
        assert_eq!(counts(&[Share(1.0)], 7), [7]);
        assert_eq!(counts(&[Fixed(1), Share(1.0), Share(2.0)], 10), [1, 3, 6]);
        assert_eq!(counts(&[Share(1.0), Share(1.0), Share(1.0)], 8), [3, 3, 2]);
        assert_eq!(counts(&[Fixed(1), Fixed(1)], 20), [1, 1]);
    }

    #[test]
    fn every_role_needs_an_agent() {
        let role = |headcount| Role { headcount, ..Role::of_all() };
        let roles = [role(Headcount::Share(5.0)), role(Headcount::Share(1.0)), role(Headcount::Fixed(1))];
        let filled: Vec<u32> = (1..=8).filter(|count| Role::are_filled(&roles, *count)).collect();
        assert_eq!(filled, [5, 6, 7, 8]);
    }

    #[test]
    fn teams_have_consecutive_agent_numbers() {
        let roles = [Headcount::Fixed(2), Headcount::Share(1.0)]
            .map(|headcount| Role { headcount, ..Role::of_all() });
        assert_eq!(Role::divide(&roles, 5), [Team { first: 0, count: 2 }, Team { first: 2, count: 3 }]);
    }
}
