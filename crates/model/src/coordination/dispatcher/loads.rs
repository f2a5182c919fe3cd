//! Counts the unfinished steps of each agent, and finds the agent with the fewest.

use std::cmp::Ordering;
use std::ops::Range;

use ceiling_core::random::below;

/// A segment tree over the agents' loads (unfinished steps). Each node stores the minimum load of its subtree, and the
/// number of agents with that load.
#[derive(Clone, Debug, Default)]
pub(super) struct LoadTree {
    /// The children of node i are at 2i and 2i + 1. The second half holds the leaves.
    nodes: Vec<MinLoad>,
}

/// The minimum load of a set of agents.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct MinLoad {
    load: u32,
    /// How many agents have this load.
    agent_count: u32,
}

impl MinLoad {
    /// The minimum of the empty set.
    const EMPTY: MinLoad = MinLoad { load: u32::MAX, agent_count: 0 };

    fn with(self, other: MinLoad) -> MinLoad {
        match self.load.cmp(&other.load) {
            Ordering::Less => self,
            Ordering::Greater => other,
            Ordering::Equal => MinLoad { agent_count: self.agent_count + other.agent_count, ..self },
        }
    }
}

impl LoadTree {
    pub(super) fn of(agent_count: usize) -> Self {
        let leaf_count = agent_count.next_power_of_two();
        let mut nodes = vec![MinLoad::EMPTY; 2 * leaf_count];
        nodes[leaf_count..leaf_count + agent_count].fill(MinLoad { load: 0, agent_count: 1 });
        let mut tree = LoadTree { nodes };
        (1..leaf_count).rev().for_each(|node| tree.refresh(node));
        tree
    }

    pub(super) fn is_empty(&self) -> bool {
        self.nodes.is_empty()
    }

    /// Returns the least loaded agent in `agents`. The random draw `tie` breaks ties.
    pub(super) fn least(&self, agents: Range<u32>, tie: u64) -> u32 {
        let mut least = MinLoad::EMPTY;
        self.visit(agents.clone(), |node| least = least.with(self.nodes[node]));
        let mut rank = below(tie, least.agent_count.into()) as u32;
        // The number of agents with the minimum load in a node's subtree.
        let count =
            |node: usize| if self.nodes[node].load == least.load { self.nodes[node].agent_count } else { 0 };
        let mut chosen = None;
        self.visit(agents, |node| {
            if chosen.is_none() && rank < count(node) {
                chosen = Some(node);
            } else if chosen.is_none() {
                rank -= count(node);
            }
        });
        let mut node = chosen.expect("a group that is assigned a step has at least one agent");
        let leaf_count = self.nodes.len() / 2;
        while node < leaf_count {
            node *= 2;
            if rank >= count(node) {
                rank -= count(node);
                node += 1;
            }
        }
        (node - leaf_count) as u32
    }

    /// Visits the smallest set of nodes that covers exactly `agents`.
    fn visit(&self, agents: Range<u32>, mut visit: impl FnMut(usize)) {
        let leaf_count = self.nodes.len() / 2;
        let (mut left, mut right) = (agents.start as usize + leaf_count, agents.end as usize + leaf_count);
        while left < right {
            if left % 2 == 1 {
                visit(left);
                left += 1;
            }
            if right % 2 == 1 {
                right -= 1;
                visit(right);
            }
            (left, right) = (left / 2, right / 2);
        }
    }

    /// The load of `agent`; 0 in an empty tree.
    pub(super) fn get(&self, agent: u32) -> u32 {
        self.nodes.get(agent as usize + self.nodes.len() / 2).map_or(0, |node| node.load)
    }

    pub(super) fn change(&mut self, agent: u32, change: impl Fn(u32) -> u32) {
        let mut node = agent as usize + self.nodes.len() / 2;
        self.nodes[node].load = change(self.nodes[node].load);
        while node > 1 {
            node /= 2;
            self.refresh(node);
        }
    }

    fn refresh(&mut self, node: usize) {
        self.nodes[node] = self.nodes[2 * node].with(self.nodes[2 * node + 1]);
    }
}

#[cfg(test)]
mod tests {
    use ceiling_core::random::mixed;

    use super::*;

    #[test]
    fn finds_the_least_loaded_agent_in_a_range() {
        let mut loads = LoadTree::of(6);
        [0, 2, 2, 3].into_iter().for_each(|agent| loads.change(agent, |load| load + 1));
        // The loads are 1, 0, 2, 1, 0 and 0.
        assert_eq!([0..2, 0..1, 2..4, 2..3].map(|team| loads.least(team, 0)), [1, 0, 3, 2]);
        loads.change(2, |load| load - 2);
        assert_eq!(loads.least(2..4, 0), 2);
    }

    #[test]
    fn ties_are_broken_uniformly() {
        let mut loads = LoadTree::of(6);
        loads.change(3, |load| load + 1);
        let mut counts = [0; 6];
        (0..4_000).for_each(|draw| counts[loads.least(1..6, mixed(1, draw)) as usize] += 1);
        assert_eq!((counts[0], counts[3]), (0, 0));
        let is_even = |count: &i32| (count - 1_000).abs() < 5 * 28;
        assert!([1, 2, 4, 5].iter().all(|agent| is_even(&counts[*agent])), "{counts:?}");
    }
}
