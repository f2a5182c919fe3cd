//! A queue of tasks: the highest priority first, its lanes in turn, and FIFO within a lane.

use std::collections::VecDeque;

use ceiling_core::stations::{Lanes, Rank};

use crate::swarm::TaskId;

/// One queue for each rank seen so far.
#[derive(Clone, Debug, Default)]
pub(crate) struct WaitingList(Lanes<VecDeque<TaskId>>);

impl WaitingList {
    pub(crate) fn len(&self) -> usize {
        self.0.iter().map(VecDeque::len).sum()
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.iter().all(VecDeque::is_empty)
    }

    pub(crate) fn push(&mut self, task: TaskId, rank: Rank) {
        self.0.get(rank).push_back(task);
    }

    /// Adds `task` ahead of those with the same rank.
    pub(crate) fn push_front(&mut self, task: TaskId, rank: Rank) {
        self.0.get(rank).push_front(task);
    }

    pub(crate) fn pop(&mut self) -> Option<TaskId> {
        self.0.take_turn(VecDeque::pop_front)
    }

    /// Like [`WaitingList::pop`], but skips the lanes for whose oldest task `condition` does not hold.
    pub(crate) fn pop_if(&mut self, condition: impl Fn(TaskId) -> bool) -> Option<TaskId> {
        self.0.take_turn(|queue| queue.pop_front_if(|task| condition(*task)))
    }

    /// Like [`WaitingList::pop_if`], but the lane keeps its turn.
    pub(crate) fn remove_first_if(&mut self, condition: impl Fn(TaskId) -> bool) -> Option<TaskId> {
        self.0.iter_mut().find_map(|queue| queue.pop_front_if(|task| condition(*task)))
    }

    /// All tasks, lane by lane.
    pub(crate) fn tasks(&self) -> impl Iterator<Item = TaskId> {
        self.0.iter().flatten().copied()
    }

    /// The oldest task of each lane, in the order of their turns.
    pub(crate) fn firsts(&self) -> impl Iterator<Item = TaskId> {
        self.0.iter().filter_map(|queue| queue.front().copied())
    }

    /// Removes `task`. Returns whether it was queued.
    pub(crate) fn remove(&mut self, task: TaskId) -> bool {
        self.0.iter_mut().any(|queue| match queue.iter().position(|waiting| *waiting == task) {
            Some(index) => queue.remove(index).is_some(),
            None => false,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Takes each task with its priority and its lane.
    fn list_of(tasks: &[(u32, u8, u8)]) -> WaitingList {
        let mut list = WaitingList::default();
        for &(task, priority, lane) in tasks {
            list.push(TaskId(task), Rank { priority, lane });
        }
        list
    }

    fn order(mut list: WaitingList) -> Vec<u32> {
        std::iter::from_fn(|| list.pop()).map(|task| task.0).collect()
    }

    #[test]
    fn pops_by_priority_then_in_fifo_order() {
        let mut list = list_of(&[(1, 0, 0), (2, 5, 0), (3, 0, 0), (4, 5, 0), (5, 1, 0)]);
        assert!(list.remove(TaskId(4)) && !list.remove(TaskId(9)));
        assert_eq!((list.len(), order(list)), (4, vec![2, 5, 1, 3]));
    }

    #[test]
    fn lanes_of_equal_priority_take_turns() {
        let list = list_of(&[(1, 0, 0), (2, 0, 0), (3, 0, 0), (4, 0, 1), (5, 0, 1), (6, 0, 2), (7, 1, 3)]);
        assert_eq!(order(list), [7, 1, 4, 6, 2, 5, 3]);
    }
}
