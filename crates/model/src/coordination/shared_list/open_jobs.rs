//! The jobs of a shared list that look unclaimed.

use std::collections::VecDeque;

use ceiling_core::kernel::SimTime;

use crate::swarm::TaskId;

/// The open jobs of all roles.
#[derive(Clone, Debug, Default)]
pub(super) struct OpenJobs {
    choice_count: usize,
    /// By role: a list for each priority seen so far, in descending order of priority.
    lists: Vec<Vec<List>>,
    /// By task slot: where a job is among the choices.
    entries: Vec<Option<Entry>>,
    /// The claimed jobs, each with the time at which other agents see its claim.
    claimed: VecDeque<(SimTime, TaskId)>,
}

#[derive(Clone, Debug, Default)]
struct List {
    priority: u8,
    /// The oldest jobs, in any order. Agents choose among these.
    choices: Vec<TaskId>,
    later: VecDeque<TaskId>,
}

#[derive(Clone, Copy, Debug)]
struct Entry {
    role: u16,
    priority: u8,
    position: u32,
    /// When other agents see the first claim, if there is one.
    seen_at: Option<SimTime>,
}

impl OpenJobs {
    pub(super) fn new(role_count: usize, choice_count: usize) -> OpenJobs {
        OpenJobs { choice_count, lists: vec![Vec::new(); role_count], ..OpenJobs::default() }
    }

    pub(super) fn add(&mut self, task: TaskId, role: u16, priority: u8) {
        let choice_count = self.choice_count;
        let list = self.list(role, priority);
        if list.choices.len() >= choice_count {
            return list.later.push_back(task);
        }
        let position = list.choices.len() as u32;
        list.choices.push(task);
        self.entries.resize(self.entries.len().max(task.index() + 1), None);
        self.entries[task.index()] = Some(Entry { role, priority, position, seen_at: None });
    }

    /// Like [`OpenJobs::add`], but ahead of the jobs that are no choice yet.
    pub(super) fn add_first(&mut self, task: TaskId, role: u16, priority: u8) {
        self.add(task, role, priority);
        let later = &mut self.list(role, priority).later;
        later.rotate_right(later.len().min(1));
    }

    /// The jobs among which an agent of `role` chooses now.
    pub(super) fn choices(&mut self, role: u16, now: SimTime) -> &[TaskId] {
        while let Some((seen_at, task)) = self.claimed.pop_front_if(|(seen_at, _)| *seen_at <= now) {
            // The job may have ended, and another may have its slot.
            if self.entries[task.index()].is_some_and(|entry| entry.seen_at == Some(seen_at)) {
                self.remove(task);
            }
        }
        let mut all = self.lists[usize::from(role)].iter().map(|list| &list.choices[..]);
        all.find(|choices| !choices.is_empty()).unwrap_or_default()
    }

    /// Claims a job, which others see from `seen_at`. Returns whether this is its first claim.
    pub(super) fn claim(&mut self, task: TaskId, seen_at: SimTime) -> bool {
        let entry = self.entries[task.index()].as_mut().expect("an agent claims one of its choices");
        let is_first = entry.seen_at.is_none();
        if is_first {
            entry.seen_at = Some(seen_at);
            self.claimed.push_back((seen_at, task));
        }
        is_first
    }

    /// Removes a job if it is among the choices, and moves the next one up.
    pub(super) fn remove(&mut self, task: TaskId) {
        let entry = self.entries.get_mut(task.index()).and_then(Option::take);
        let Some(Entry { role, priority, position, .. }) = entry else { return };
        let list = self.list(role, priority);
        list.choices.swap_remove(position as usize);
        let (moved, next) = (list.choices.get(position as usize).copied(), list.later.pop_front());
        if let Some(entry) = moved.and_then(|moved| self.entries[moved.index()].as_mut()) {
            entry.position = position;
        }
        next.into_iter().for_each(|next| self.add(next, role, priority));
    }

    fn list(&mut self, role: u16, priority: u8) -> &mut List {
        let lists = &mut self.lists[usize::from(role)];
        let index = lists.partition_point(|list| list.priority > priority);
        if lists.get(index).is_none_or(|list| list.priority != priority) {
            lists.insert(index, List { priority, ..List::default() });
        }
        &mut lists[index]
    }
}
