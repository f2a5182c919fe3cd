//! A priority queue of tasks: highest priority first, and FIFO within a priority.

use std::collections::VecDeque;

use crate::swarm::TaskId;

/// One queue for each priority seen so far, in descending order of priority.
#[derive(Clone, Debug, Default)]
pub(crate) struct WaitingList(Vec<(u8, VecDeque<TaskId>)>);

impl WaitingList {
    pub(crate) fn len(&self) -> usize {
        self.0.iter().map(|(_, queue)| queue.len()).sum()
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.iter().all(|(_, queue)| queue.is_empty())
    }

    pub(crate) fn push(&mut self, task: TaskId, priority: u8) {
        self.queue(priority).push_back(task);
    }

    /// Adds `task` ahead of those with the same priority.
    pub(crate) fn push_front(&mut self, task: TaskId, priority: u8) {
        self.queue(priority).push_front(task);
    }

    #[inline]
    fn queue(&mut self, priority: u8) -> &mut VecDeque<TaskId> {
        let index = self.0.partition_point(|(other, _)| *other > priority);
        if self.0.get(index).is_none_or(|(other, _)| *other != priority) {
            self.0.insert(index, (priority, VecDeque::new()));
        }
        &mut self.0[index].1
    }

    pub(crate) fn pop(&mut self) -> Option<TaskId> {
        self.0.iter_mut().find_map(|(_, queue)| queue.pop_front())
    }

    /// Removes a task for which `condition` holds, and that is the oldest of its priority.
    pub(crate) fn pop_if(&mut self, condition: impl Fn(TaskId) -> bool) -> Option<TaskId> {
        self.0.iter_mut().find_map(|(_, queue)| queue.pop_front_if(|task| condition(*task)))
    }

    /// All tasks, in the order in which they leave.
    pub(crate) fn tasks(&self) -> impl Iterator<Item = TaskId> {
        self.0.iter().flat_map(|(_, queue)| queue).copied()
    }

    /// The oldest task of each priority.
    pub(crate) fn firsts(&self) -> impl Iterator<Item = TaskId> {
        self.0.iter().filter_map(|(_, queue)| queue.front().copied())
    }

    /// Removes `task`. Returns whether it was queued.
    pub(crate) fn remove(&mut self, task: TaskId) -> bool {
        let mut queues = self.0.iter_mut().map(|(_, queue)| queue);
        queues.any(|queue| match queue.iter().position(|waiting| *waiting == task) {
            Some(index) => queue.remove(index).is_some(),
            None => false,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pops_by_priority_then_in_fifo_order() {
        let mut list = WaitingList::default();
        for (task, priority) in [(1, 0), (2, 5), (3, 0), (4, 5), (5, 1)] {
            list.push(TaskId(task), priority);
        }
        assert!(list.remove(TaskId(4)) && !list.remove(TaskId(9)));
        let order: Vec<u32> = std::iter::from_fn(|| list.pop()).map(|task| task.0).collect();
        assert_eq!((order, list.len()), (vec![2, 5, 1, 3], 0));
    }
}
