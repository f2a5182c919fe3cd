//! Crew: the agents of a role that are equally fast, and how busy their minds were together.

use crate::swarm::Team;

/// What the minds of a crew did during the window.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Crew {
    /// The number of the role.
    pub role: usize,
    speed: f64,
    /// How many agents it has.
    pub agent_count: u32,
    /// Nanoseconds of service of their minds.
    pub busy_ns: u128,
}

/// Tells the crew of each agent.
#[derive(Clone, Copy, Debug)]
pub(in crate::swarm) struct CrewsOfAgents<'a> {
    /// The agents of each role, gates behind them.
    pub(in crate::swarm) teams: &'a [Team],
    /// Each agent's speed; nothing where all are at speed 1.
    pub(in crate::swarm) speeds: &'a [f64],
}

impl CrewsOfAgents<'_> {
    /// Adds what the mind of `agent` did to its crew. Agents without a role belong to none.
    pub(super) fn book(&self, agent: u32, busy_ns: u64, crews: &mut Vec<Crew>) {
        let is_in = |team: &Team| agent.checked_sub(team.first).is_some_and(|place| place < team.count);
        let Some(role) = self.teams.iter().position(is_in) else { return };
        let speed = self.speeds.get(agent as usize).copied().unwrap_or(1.0);
        let crew = match crews.iter_mut().find(|crew| crew.role == role && crew.speed == speed) {
            Some(crew) => crew,
            None => crews.push_mut(Crew { role, speed, agent_count: 0, busy_ns: 0 }),
        };
        crew.agent_count += 1;
        crew.busy_ns += u128::from(busy_ns);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn minds_are_booked_by_role_and_speed() {
        let teams = [Team { first: 0, count: 3 }, Team { first: 3, count: 1 }];
        let of_agents = CrewsOfAgents { teams: &teams, speeds: &[2.0, 1.0, 2.0, 2.0, 1.0] };
        let mut crews = Vec::new();
        (0..5).for_each(|agent| of_agents.book(agent, 10 + u64::from(agent), &mut crews));
        let booked: Vec<_> = crews.iter().map(|crew| (crew.role, crew.agent_count, crew.busy_ns)).collect();
        assert_eq!(booked, [(0, 2, 22), (0, 1, 11), (1, 1, 13)]);
    }
}
