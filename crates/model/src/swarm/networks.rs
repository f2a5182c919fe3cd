//! Networks: agents that learn from each other only within a network, and choose between them.
//!
//! Each interval an agent compares how long its decisions take with how long those of a member of another network take,
//! drawn at random. It moves there with the probability of a logit choice, 1 ÷ (1 + e^−((gain − cost) ÷ noise)). What it
//! has learned in the network that it leaves is of no use to it in the other. Nobody can compare itself with a network that
//! all have left.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::random::{below, mixed, uniform};

use super::{AgentId, Verification};

/// Networks, and when agents move between them.
#[derive(Clone, Debug, PartialEq)]
pub struct NetworksLaw {
    /// Two or more.
    pub networks: Vec<NetworkLaw>,
    /// From one comparison of an agent to the next.
    pub interval: SimDuration,
    /// What a decision has to be faster elsewhere, so that half of those who compare move.
    pub cost_s: f64,
    /// How much chance there is in it: 0 for none.
    pub noise_s: f64,
}

/// The rules of a network.
#[derive(Clone, Debug, PartialEq)]
pub struct NetworkLaw {
    /// Share of the agents that begin there.
    pub share: f64,
    /// What its rules add to each decision.
    pub toll: SimDuration,
    /// What its members do about wrong outcomes that seem to work.
    pub verification: Option<Verification>,
}

/// Who is in which network.
#[derive(Debug)]
pub(super) struct Networks {
    pub(super) law: NetworksLaw,
    key: u64,
    members: Vec<Member>,
    /// Agents in each network.
    counts: Vec<u32>,
}

/// An agent in its network.
#[derive(Clone, Copy, Debug)]
struct Member {
    /// When it compares for the next time.
    compares_at: SimTime,
    /// When the decision began that it makes.
    began_at: SimTime,
    /// Its decisions here, and the time that they took: older ones count half as much after each comparison.
    decisions: f32,
    decisions_s: f32,
    network: u8,
}

/// The words under which an agent draws.
mod word {
    pub(super) const PHASE: u64 = 1;
    pub(super) const PEER: u64 = 2;
    pub(super) const MOVES: u64 = 3;
}

impl Networks {
    pub(super) fn new(law: NetworksLaw, agent_count: usize, key: u64) -> Self {
        let total: f64 = law.networks.iter().map(|network| network.share).sum();
        let mut order: Vec<u32> = (0..agent_count as u32).collect();
        order.sort_by_cached_key(|agent| mixed(key, u64::from(*agent)));
        let member = |agent: u64| Member {
            compares_at: SimTime::ZERO + law.interval.scaled(uniform(mixed(mixed(key, agent), word::PHASE))),
            began_at: SimTime::ZERO,
            decisions: 0.0,
            decisions_s: 0.0,
            network: 0,
        };
        let mut members: Vec<Member> = (0..agent_count as u64).map(member).collect();
        let mut until = 0.0;
        let mut placed = 0;
        for (network, NetworkLaw { share, .. }) in law.networks.iter().enumerate() {
            until += share / total;
            let end = (libm::round(until * agent_count as f64) as usize).min(agent_count);
            for agent in &order[placed.min(end)..end] {
                members[*agent as usize].network = network as u8;
            }
            placed = placed.max(end);
        }
        let mut counts = vec![0; law.networks.len()];
        members.iter().for_each(|member| counts[usize::from(member.network)] += 1);
        Networks { law, key, members, counts }
    }

    /// The network of an agent.
    pub(super) fn of(&self, agent: AgentId) -> u8 {
        self.members[agent.index()].network
    }

    /// The rules of a network.
    pub(super) fn rules(&self, network: u8) -> &NetworkLaw {
        &self.law.networks[usize::from(network)]
    }

    /// How many agents are in the first network.
    pub(super) fn first_count(&self) -> u32 {
        self.counts[0]
    }

    /// `agent` begins a decision.
    pub(super) fn begin(&mut self, agent: AgentId, now: SimTime) {
        self.members[agent.index()].began_at = now;
    }

    /// `agent` has made its decision. Returns whether it moves to another network.
    pub(super) fn end(&mut self, agent: AgentId, now: SimTime) -> bool {
        let member = &mut self.members[agent.index()];
        member.decisions += 1.0;
        member.decisions_s += (now - member.began_at).as_s() as f32;
        if now < member.compares_at {
            return false;
        }
        // In step with its own clock, however long its decisions take.
        let passed_count = (now - member.compares_at).as_ns() / self.law.interval.as_ns() + 1;
        member.compares_at += SimDuration::from_ns(self.law.interval.as_ns() * passed_count);
        let own = *member;
        (member.decisions, member.decisions_s) = (own.decisions / 2.0, own.decisions_s / 2.0);
        let key = mixed(mixed(self.key, agent.0.into()), now.as_ns());
        let Some(other) = self.peer(own.network, mixed(key, word::PEER)) else { return false };
        let gain_s = own.mean_s() - other.mean_s() - self.law.cost_s;
        let moves = uniform(mixed(key, word::MOVES)) < logit(gain_s, self.law.noise_s);
        if moves {
            let member = &mut self.members[agent.index()];
            *member = Member { network: other.network, decisions: 0.0, decisions_s: 0.0, ..*member };
            self.counts[usize::from(other.network)] += 1;
            self.counts[usize::from(own.network)] -= 1;
        }
        moves
    }

    /// A member of another network that has decided anything there: the first behind one drawn at random.
    fn peer(&self, network: u8, draw: u64) -> Option<Member> {
        if self.counts[usize::from(network)] as usize == self.members.len() {
            return None;
        }
        let start = below(draw, self.members.len() as u64) as usize;
        let (before, behind) = self.members.split_at(start);
        let mut all = behind.iter().chain(before);
        all.find(|member| member.network != network && member.decisions > 0.0).copied()
    }
}

impl Member {
    fn mean_s(&self) -> f64 {
        f64::from(self.decisions_s / self.decisions)
    }
}

/// The probability to move for this gain.
fn logit(gain_s: f64, noise_s: f64) -> f64 {
    if noise_s == 0.0 {
        return f64::from(u8::from(gain_s > 0.0));
    }
    1.0 / (1.0 + libm::exp(-gain_s / noise_s))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn networks(cost_s: f64, noise_s: f64) -> Networks {
        let network = |share| NetworkLaw { share, toll: SimDuration::ZERO, verification: None };
        let interval = SimDuration::from_ms(10_000);
        Networks::new(
            NetworksLaw { networks: vec![network(1.0), network(3.0)], interval, cost_s, noise_s },
            100,
            9,
        )
    }

    /// Everybody decides without end: in 2 s in the first network, in 3 s in the other.
    fn run(mut networks: Networks, round_count: u64) -> f64 {
        let mut mean = 0.0;
        for round in 1..=round_count {
            for agent in (0..100).map(AgentId) {
                let now = SimTime::from_ns(round * 10_000_000_000);
                let time_s = if networks.of(agent) == 0 { 2 } else { 3 };
                networks.begin(agent, SimTime::from_ns(now.as_ns() - time_s * 1_000_000_000));
                networks.end(agent, now);
            }
            mean += f64::from(networks.first_count()) / 100.0 / round_count as f64;
        }
        mean
    }

    #[test]
    fn agents_begin_where_the_shares_say() {
        assert_eq!(networks(0.0, 0.0).first_count(), 25);
    }

    #[test]
    fn without_chance_all_move_to_the_faster_unless_it_costs_more_than_it_brings() {
        assert!(run(networks(0.0, 0.0), 100) > 0.97);
        assert!((run(networks(1.5, 0.0), 100) - 0.25).abs() < 1e-9);
    }

    #[test]
    fn the_shares_are_those_of_a_logit_choice() {
        // To the first with 1 ÷ (1 + e^−1), from it with 1 ÷ (1 + e^1).
        let share = run(networks(0.0, 1.0), 20_000);
        assert!((share - 0.731).abs() < 0.005, "{share}");
    }
}
