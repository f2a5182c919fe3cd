//! Waiting list: work that waits, the most urgent first, and of equal priority the oldest.

use std::collections::VecDeque;

use crate::swarm::TaskId;

/// A line for each priority that has ever waited, the highest first.
#[derive(Clone, Debug, Default)]
pub(super) struct WaitingList(Vec<(u8, VecDeque<TaskId>)>);

impl WaitingList {
    pub(super) fn len(&self) -> usize {
        self.0.iter().map(|(_, line)| line.len()).sum()
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.iter().all(|(_, line)| line.is_empty())
    }

    pub(super) fn push(&mut self, task: TaskId, priority: u8) {
        let place = self.0.partition_point(|(other, _)| *other > priority);
        if self.0.get(place).is_none_or(|(other, _)| *other != priority) {
            self.0.insert(place, (priority, VecDeque::new()));
        }
        self.0[place].1.push_back(task);
    }

    pub(super) fn pop(&mut self) -> Option<TaskId> {
        self.0.iter_mut().find_map(|(_, line)| line.pop_front())
    }

    /// The first of each line.
    pub(super) fn firsts(&self) -> impl Iterator<Item = TaskId> {
        self.0.iter().filter_map(|(_, line)| line.front().copied())
    }

    /// Takes a task out. Returns whether it was there.
    pub(super) fn remove(&mut self, task: TaskId) -> bool {
        let mut lines = self.0.iter_mut().map(|(_, line)| line);
        lines.any(|line| match line.iter().position(|waiting| *waiting == task) {
            Some(place) => line.remove(place).is_some(),
            None => false,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_most_urgent_is_first_and_of_equals_the_oldest() {
        let mut list = WaitingList::default();
        for (task, priority) in [(1, 0), (2, 5), (3, 0), (4, 5), (5, 1)] {
            list.push(TaskId(task), priority);
        }
        assert!(list.remove(TaskId(4)) && !list.remove(TaskId(9)));
        let order: Vec<u32> = std::iter::from_fn(|| list.pop()).map(|task| task.0).collect();
        assert_eq!((order, list.len()), (vec![2, 5, 1, 3], 0));
    }
}
