//! Branches: the parallel requests of one task.
//!
//! The task waits for all its branches, and each branch has its own latency account. The branch that ends last is on
//! the critical path, so its account is charged to the task.

use ceiling_core::kernel::{Pool, SimTime};

use crate::swarm::{Part, TaskId};

/// One of several parallel requests that a task waits for.
#[derive(Clone, Copy, Debug)]
pub(in crate::swarm) struct Branch {
    /// The task that opened the branch; [`TaskId::NONE`] if the slot is free.
    parent: TaskId,
    accounted_until: SimTime,
    /// The nanoseconds of each latency component that a message can have, in the order of [`Branch::PARTS`].
    parts_ns: [u64; Branch::PARTS.len()],
}

/// The table of branches. A branch id is a [`TaskId`] with the highest bit set.
#[derive(Clone, Debug, Default)]
pub(in crate::swarm) struct Branches {
    table: Pool<Branch>,
}

impl Branch {
    const PARTS: [Part; 4] = [Part::StationWait, Part::StationService, Part::Wire, Part::Retry];

    /// By component: its index in `PARTS`. The index of any other component is out of bounds.
    const INDICES: [u8; Part::ALL.len()] = {
        let (mut indices, mut index) = ([u8::MAX; Part::ALL.len()], 0);
        while index < Branch::PARTS.len() {
            indices[Branch::PARTS[index] as usize] = index as u8;
            index += 1;
        }
        indices
    };

    /// The task that opened the branch.
    #[inline]
    pub(in crate::swarm) fn parent(&self) -> TaskId {
        self.parent
    }

    /// Charges the time since the last charge to `part`.
    #[inline]
    pub(in crate::swarm) fn charge(&mut self, until: SimTime, part: Part) {
        if until > self.accounted_until {
            let part_ns = self.parts_ns.get_mut(usize::from(Branch::INDICES[part as usize]));
            *part_ns.expect("a branch can only queue, be served, cross the network or wait for a retry") +=
                (until - self.accounted_until).as_ns();
            self.accounted_until = until;
        }
    }

    /// Each latency component with its nanoseconds.
    #[inline]
    pub(in crate::swarm) fn parts(&self) -> impl Iterator<Item = (Part, u64)> {
        Branch::PARTS.into_iter().zip(self.parts_ns)
    }
}

impl TaskId {
    pub(in crate::swarm) const BRANCH: u32 = 1 << 31;

    /// Whether this id refers to a task, and not to a branch, a poll or nothing.
    #[inline]
    pub(in crate::swarm) fn is_task(self) -> bool {
        self.0 & TaskId::BRANCH == 0
    }

    /// Whether this id refers to a branch or a poll.
    #[inline]
    pub(in crate::swarm) fn is_branch(self) -> bool {
        self.is_some() && self.0 & TaskId::BRANCH != 0
    }

    #[inline]
    fn branch_index(self) -> usize {
        (self.0 & !TaskId::BRANCH) as usize
    }
}

impl Branches {
    #[inline]
    pub(in crate::swarm) fn insert(&mut self, parent: TaskId, now: SimTime) -> TaskId {
        let branch = Branch { parent, accounted_until: now, parts_ns: [0; Branch::PARTS.len()] };
        let index = self.table.insert(branch);
        TaskId(index | TaskId::BRANCH)
    }

    #[inline]
    pub(in crate::swarm) fn remove(&mut self, branch: TaskId) -> Branch {
        let index = branch.branch_index();
        let ended = self.table[index];
        assert!(ended.parent.is_some(), "a branch ends once");
        self.table[index].parent = TaskId::NONE;
        self.table.release(index as u32);
        ended
    }

    #[inline]
    pub(in crate::swarm) fn get(&self, branch: TaskId) -> &Branch {
        &self.table[branch.branch_index()]
    }

    #[inline]
    pub(in crate::swarm) fn get_mut(&mut self, branch: TaskId) -> &mut Branch {
        &mut self.table[branch.branch_index()]
    }

    /// All open branches.
    #[inline]
    pub(in crate::swarm) fn iter(&self) -> impl Iterator<Item = &Branch> {
        self.table.iter().filter(|branch| branch.parent.is_some())
    }
}
