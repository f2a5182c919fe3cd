//! The shape of the hub tree, and the permits and requests of each leaf.
//!
//! Hubs are numbered breadth-first from the root, so a hub's number is greater than its parent's.

use std::collections::VecDeque;

use crate::coordination::hubs::Layout;
use crate::swarm::{AgentId, Fabric, Ports, Source, TaskId};

/// A tree of hubs with the same fan-out everywhere.
#[derive(Clone, Debug)]
pub(super) struct Tree {
    fan_out: usize,
    hub_count: usize,
    first_leaf: usize,
    /// The number of permits per grant.
    quota: u32,
    /// Whether leaves need permits. They do unless the root grants the tasks themselves or is the only hub.
    has_permits: bool,
    /// Indexed by hub. Only the entries of leaves are used.
    pub(super) leaf_states: Vec<LeafState>,
}

/// The number of hubs in a tree, and how many of them are leaves.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct TreeSize {
    pub(super) hub_count: u32,
    leaf_count: u32,
}

impl TreeSize {
    pub(super) const ROOT_ONLY: TreeSize = TreeSize { hub_count: 1, leaf_count: 1 };
}

/// The permits, held tasks and requests of a leaf.
#[derive(Clone, Debug, Default)]
pub(super) struct LeafState {
    /// The number of instructions that the leaf may still send.
    pub(super) permits: u32,
    /// Tasks that have an agent but no permit, including those of visits in progress.
    pub(super) blocked_count: u32,
    /// Tasks that wait for a permit, first come first served.
    pub(super) held: VecDeque<TaskId>,
    /// Tasks or permits that visits in progress will add when they end.
    pub(super) incoming_count: u32,
    /// Agents that will be idle when the visits in progress end.
    pub(super) idle_soon_count: u32,
    /// Requests that have not been granted yet.
    pub(super) open_request_count: u32,
    /// The total number of requests made.
    pub(super) request_count: u64,
}

impl Tree {
    /// Counts the hubs and leaves of a tree. Returns `None` on overflow.
    pub(super) fn counts(fan_out: u32, level_count: u32) -> Option<TreeSize> {
        (1..level_count).try_fold(TreeSize::ROOT_ONLY, |size, _| {
            let leaf_count = size.leaf_count.checked_mul(fan_out)?;
            Some(TreeSize { hub_count: size.hub_count.checked_add(leaf_count)?, leaf_count })
        })
    }

    /// A tree with the numbers of hubs and leaves from [`Tree::counts`].
    pub(super) fn new(fan_out: u32, size: TreeSize, quota: u32) -> Self {
        let (hub_count, leaf_count) = (size.hub_count as usize, size.leaf_count as usize);
        Tree {
            fan_out: fan_out as usize,
            hub_count,
            first_leaf: hub_count - leaf_count,
            quota,
            has_permits: false,
            leaf_states: vec![LeafState::default(); hub_count],
        }
    }

    /// Whether the root is the only hub.
    pub(super) fn is_single_hub(&self) -> bool {
        self.hub_count == 1
    }

    pub(super) fn is_leaf(&self, hub: usize) -> bool {
        hub >= self.first_leaf
    }

    pub(super) fn leaves(&self) -> std::ops::Range<usize> {
        self.first_leaf..self.hub_count
    }

    /// The number of child hubs: the fan-out for an inner hub, and 0 for a leaf.
    pub(super) fn child_count(&self, is_inner: bool) -> u32 {
        if is_inner { self.fan_out as u32 } else { 0 }
    }

    /// The parent of `hub`, which must not be the root.
    pub(super) fn parent(&self, hub: usize) -> usize {
        (hub - 1) / self.fan_out
    }

    /// The number of agents in each hub's subtree, level by level from the leaves to the root.
    pub(super) fn agents_by_level(&self, agent_count: u32) -> Vec<Vec<u32>> {
        let leaf_count = self.leaves().len() as u32;
        let of_leaf = |leaf| agent_count / leaf_count + u32::from(leaf < agent_count % leaf_count);
        let mut levels = vec![(0..leaf_count).map(of_leaf).collect::<Vec<u32>>()];
        let mut hub = self.first_leaf;
        while hub > 0 {
            hub = self.parent(hub);
            let below = &levels[levels.len() - 1];
            levels.push(below.chunks(self.fan_out).map(|children| children.iter().sum()).collect());
        }
        levels
    }
}

impl Layout for Tree {
    const KINDS: &'static [&'static str] =
        &["submit", "result", "instruction", "heartbeat", "final", "transfer", "request", "grant", "summary"];
    const HUB: &'static str = "hub";

    fn hub_count(&self) -> usize {
        self.hub_count
    }

    fn place<P: Ports>(&mut self, fabric: &Fabric<P>) {
        let is_pooled = fabric.source() == Source::Open && !fabric.has_steps();
        self.has_permits = !self.is_single_hub() && !is_pooled;
        for leaf in self.leaves() {
            self.leaf_states[leaf].permits = self.quota;
        }
    }

    fn hub_of_gate(&self, gate: u32) -> usize {
        self.hub_of(AgentId(gate))
    }

    fn hub_of(&self, agent: AgentId) -> usize {
        self.first_leaf + agent.index() % (self.hub_count - self.first_leaf)
    }

    fn towards(&self, hub: usize, target: usize) -> usize {
        let mut child = target;
        while child > hub {
            let parent = self.parent(child);
            if parent == hub {
                return child;
            }
            child = parent;
        }
        self.parent(hub)
    }

    fn entry(&self, _home: usize) -> usize {
        0
    }

    fn take_permit(&mut self, hub: usize) -> bool {
        if !self.has_permits {
            return true;
        }
        let state = &mut self.leaf_states[hub];
        let is_left = state.permits > 0;
        if is_left {
            state.permits -= 1;
        } else {
            state.blocked_count += 1;
        }
        is_left
    }

    fn return_permit(&mut self, hub: usize, was_taken: bool) {
        if !self.has_permits {
            return;
        }
        let state = &mut self.leaf_states[hub];
        if was_taken {
            state.permits += 1;
        } else {
            state.blocked_count -= 1;
        }
    }

    fn hold(&mut self, hub: usize, task: TaskId) {
        self.leaf_states[hub].held.push_back(task);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn tree(fan_out: u32, level_count: u32) -> Tree {
        Tree::new(fan_out, Tree::counts(fan_out, level_count).expect("the tree is small"), 8)
    }

    #[test]
    fn routes_pass_through_the_lowest_common_ancestor() {
        let tree = tree(3, 3);
        // The root is 0, its children are 1 to 3, and their children are 4 to 6, 7 to 9 and 10 to 12.
        let route = |from: usize, to: usize| {
            let mut route = vec![from];
            while route[route.len() - 1] != to {
                route.push(tree.towards(route[route.len() - 1], to));
            }
            route
        };
        assert_eq!(route(4, 6), [4, 1, 6]);
        assert_eq!(route(4, 12), [4, 1, 0, 3, 12]);
        assert_eq!(route(0, 8), [0, 2, 8]);
        assert_eq!(route(9, 0), [9, 2, 0]);
    }

    #[test]
    fn agents_are_distributed_over_the_leaves_round_robin() {
        let tree = tree(2, 3);
        assert_eq!(tree.agents_by_level(10), [vec![3, 3, 2, 2], vec![6, 4], vec![10]]);
        let leaves: Vec<usize> = (0..5).map(|agent| tree.hub_of(AgentId(agent))).collect();
        assert_eq!(leaves, [3, 4, 5, 6, 3]);
        assert_eq!(Tree::counts(1, 4), Some(TreeSize { hub_count: 4, leaf_count: 1 }));
        assert_eq!(Tree::counts(1_000, 9), None);
    }
}
