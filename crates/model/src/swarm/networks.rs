//! Competing networks: agents learn only from members of their own network, and can switch networks.
//!
//! Once per interval, an agent compares its mean step duration with that of a random member of another network. It
//! switches with the logit probability 1 ÷ (1 + e^−((gain − cost) ÷ noise)). Outcomes from the old network are useless
//! in the new one. An empty network has no member to compare with, so it stays empty.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::random::{below, mixed, uniform};

use super::{AgentId, Verification};

/// The networks, and the rule by which agents switch between them.
#[derive(Clone, Debug, PartialEq)]
pub struct NetworksConfig {
    /// The networks; at least two.
    pub networks: Vec<NetworkConfig>,
    /// The time between two comparisons by the same agent.
    pub interval: SimDuration,
    /// The switching cost: the time saved per step at which an agent switches with probability 0.5.
    pub cost_s: f64,
    /// The noise of the logit choice. With 0 the choice is deterministic.
    pub noise_s: f64,
}

/// The rules of a network.
#[derive(Clone, Debug, PartialEq)]
pub struct NetworkConfig {
    /// The weight of the network in the initial distribution of the agents.
    pub share: f64,
    /// The time that the network's rules add to each step.
    pub toll: SimDuration,
    /// The members' check for wrong outcomes that appear to work, if any.
    pub verification: Option<Verification>,
}

/// The network membership of all agents.
#[derive(Debug)]
pub(super) struct Networks {
    pub(super) config: NetworksConfig,
    key: u64,
    members: Vec<Member>,
    /// The number of agents in each network.
    counts: Vec<u32>,
}

/// An agent's state in its network.
#[derive(Clone, Copy, Debug)]
struct Member {
    /// The time of the agent's next comparison.
    compares_at: SimTime,
    /// The start of the agent's current step.
    began_at: SimTime,
    /// The number and the total duration of the agent's steps in this network. Both are halved after each comparison.
    step_weight: f32,
    step_time_s: f32,
    network: u8,
}

/// The ids of an agent's random streams.
mod stream {
    pub(super) const PHASE: u64 = 1;
    pub(super) const PEER: u64 = 2;
    pub(super) const MOVES: u64 = 3;
}

impl Networks {
    pub(super) fn new(config: NetworksConfig, agent_count: usize, key: u64) -> Self {
        let total: f64 = config.networks.iter().map(|network| network.share).sum();
        let mut order: Vec<u32> = (0..agent_count as u32).collect();
        order.sort_by_cached_key(|agent| mixed(key, u64::from(*agent)));
        let member = |agent: u64| Member {
            compares_at: SimTime::ZERO
                + config.interval.scaled(uniform(mixed(mixed(key, agent), stream::PHASE))),
            began_at: SimTime::ZERO,
            step_weight: 0.0,
            step_time_s: 0.0,
            network: 0,
        };
        let mut members: Vec<Member> = (0..agent_count as u64).map(member).collect();
        let mut cumulative_ratio = 0.0;
        let mut assigned_count = 0;
        for (network, NetworkConfig { share, .. }) in config.networks.iter().enumerate() {
            cumulative_ratio += share / total;
            let end = (libm::round(cumulative_ratio * agent_count as f64) as usize).min(agent_count);
            for agent in &order[assigned_count.min(end)..end] {
                members[*agent as usize].network = network as u8;
            }
            assigned_count = assigned_count.max(end);
        }
        let mut counts = vec![0; config.networks.len()];
        members.iter().for_each(|member| counts[usize::from(member.network)] += 1);
        Networks { config, key, members, counts }
    }

    /// The network that `agent` belongs to.
    pub(super) fn of(&self, agent: AgentId) -> u8 {
        self.members[agent.index()].network
    }

    pub(super) fn rules(&self, network: u8) -> &NetworkConfig {
        &self.config.networks[usize::from(network)]
    }

    /// The number of agents in the first network.
    pub(super) fn first_count(&self) -> u32 {
        self.counts[0]
    }

    /// Records that `agent` starts a step.
    pub(super) fn begin(&mut self, agent: AgentId, now: SimTime) {
        self.members[agent.index()].began_at = now;
    }

    /// Records that `agent` has finished a step. Returns whether it switches to another network.
    pub(super) fn end(&mut self, agent: AgentId, now: SimTime) -> bool {
        let member = &mut self.members[agent.index()];
        member.step_weight += 1.0;
        member.step_time_s += (now - member.began_at).as_s() as f32;
        if now < member.compares_at {
            return false;
        }
        // Keep the agent's comparisons on their fixed schedule, even if a step took several intervals.
        let passed_count = (now - member.compares_at).as_ns() / self.config.interval.as_ns() + 1;
        member.compares_at += SimDuration::from_ns(self.config.interval.as_ns() * passed_count);
        let own = *member;
        (member.step_weight, member.step_time_s) = (own.step_weight / 2.0, own.step_time_s / 2.0);
        let key = mixed(mixed(self.key, agent.0.into()), now.as_ns());
        let Some(other) = self.peer(own.network, mixed(key, stream::PEER)) else { return false };
        let gain_s = own.mean_s() - other.mean_s() - self.config.cost_s;
        let moves = uniform(mixed(key, stream::MOVES)) < logit(gain_s, self.config.noise_s);
        if moves {
            let member = &mut self.members[agent.index()];
            *member = Member { network: other.network, step_weight: 0.0, step_time_s: 0.0, ..*member };
            self.counts[usize::from(other.network)] += 1;
            self.counts[usize::from(own.network)] -= 1;
        }
        moves
    }

    /// Picks a member of another network that has finished a step there, by scanning from a random agent.
    fn peer(&self, network: u8, draw: u64) -> Option<Member> {
        if self.counts[usize::from(network)] as usize == self.members.len() {
            return None;
        }
        let start = below(draw, self.members.len() as u64) as usize;
        let (before, after) = self.members.split_at(start);
        let mut all = after.iter().chain(before);
        all.find(|member| member.network != network && member.step_weight > 0.0).copied()
    }
}

impl Member {
    fn mean_s(&self) -> f64 {
        f64::from(self.step_time_s / self.step_weight)
    }
}

/// The probability of switching, given the gain after costs.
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
        let network = |share| NetworkConfig { share, toll: SimDuration::ZERO, verification: None };
        let interval = SimDuration::from_ms(10_000);
        Networks::new(
            NetworksConfig { networks: vec![network(1.0), network(3.0)], interval, cost_s, noise_s },
            100,
            9,
        )
    }

    /// Runs steps of 2 s in the first network and 3 s in the second. Returns the mean fraction of agents in the first.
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
    fn initial_membership_follows_the_weights() {
        assert_eq!(networks(0.0, 0.0).first_count(), 25);
    }

    #[test]
    fn without_noise_agents_switch_to_the_faster_network_unless_the_cost_exceeds_the_gain() {
        assert!(run(networks(0.0, 0.0), 100) > 0.97);
        assert!((run(networks(1.5, 0.0), 100) - 0.25).abs() < 1e-9);
    }

    #[test]
    fn long_run_membership_matches_the_logit_probabilities() {
        // Agents join the first network with probability 1 ÷ (1 + e^−1), and leave it with 1 ÷ (1 + e^1).
        let share = run(networks(0.0, 1.0), 20_000);
        assert!((share - 0.731).abs() < 0.005, "{share}");
    }
}
