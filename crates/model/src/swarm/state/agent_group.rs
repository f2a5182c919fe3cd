//! Sums the busy time of agents by role and speed.

use crate::swarm::Team;

/// The agents with the same role and speed, and their busy time in the window.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct AgentGroup {
    /// The index of the role.
    pub role: usize,
    speed: f64,
    /// The number of agents.
    pub agent_count: u32,
    /// The total busy time of their model slots, in nanoseconds.
    pub busy_ns: u128,
}

/// Maps each agent to its group.
#[derive(Clone, Copy, Debug)]
pub(in crate::swarm) struct AgentGrouping<'a> {
    /// The agents of each role, followed by the gates.
    pub(in crate::swarm) teams: &'a [Team],
    /// The speed of each agent. Empty if all agents have speed 1.
    pub(in crate::swarm) speeds: &'a [f64],
}

impl AgentGrouping<'_> {
    /// Adds the busy time of `agent` to its group. An agent without a role belongs to no group.
    pub(super) fn add_busy_time(&self, agent: u32, busy_ns: u64, groups: &mut Vec<AgentGroup>) {
        let is_in = |team: &Team| agent.checked_sub(team.first).is_some_and(|offset| offset < team.count);
        let Some(role) = self.teams.iter().position(is_in) else { return };
        let speed = self.speeds.get(agent as usize).copied().unwrap_or(1.0);
        let group = match groups.iter_mut().find(|group| group.role == role && group.speed == speed) {
            Some(group) => group,
            None => groups.push_mut(AgentGroup { role, speed, agent_count: 0, busy_ns: 0 }),
        };
        group.agent_count += 1;
        group.busy_ns += u128::from(busy_ns);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn busy_time_is_summed_by_role_and_speed() {
        let teams = [Team { first: 0, count: 3 }, Team { first: 3, count: 1 }];
        let grouping = AgentGrouping { teams: &teams, speeds: &[2.0, 1.0, 2.0, 2.0, 1.0] };
        let mut groups = Vec::new();
        (0..5).for_each(|agent| grouping.add_busy_time(agent, 10 + u64::from(agent), &mut groups));
        let totals: Vec<_> =
            groups.iter().map(|group| (group.role, group.agent_count, group.busy_ns)).collect();
        assert_eq!(totals, [(0, 2, 22), (0, 1, 11), (1, 1, 13)]);
    }
}
