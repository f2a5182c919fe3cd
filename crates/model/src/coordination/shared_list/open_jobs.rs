//! The jobs of a shared list that look unclaimed.

use std::collections::VecDeque;

use ceiling_core::kernel::SimTime;
use ceiling_core::stations::{Lanes, Rank};

use crate::swarm::TaskId;

/// The open jobs of all roles.
#[derive(Clone, Debug, Default)]
pub(super) struct OpenJobs {
    choice_count: usize,
    /// By role.
    lists: Vec<Lanes<List>>,
    /// By task slot: where a job is among the choices.
    entries: Vec<Option<Entry>>,
    /// The claimed jobs, each with the time at which other agents see its claim.
    claimed: VecDeque<(SimTime, TaskId)>,
}

#[derive(Clone, Debug, Default)]
struct List {
    /// The oldest jobs, in any order. Agents choose among these.
    choices: Vec<TaskId>,
    later: VecDeque<TaskId>,
}

#[derive(Clone, Copy, Debug)]
struct Entry {
    role: u16,
    rank: Rank,
    position: u32,
    /// When other agents see the first claim, if there is one.
    seen_at: Option<SimTime>,
}

impl OpenJobs {
    pub(super) fn new(role_count: usize, choice_count: usize) -> OpenJobs {
        OpenJobs { choice_count, lists: vec![Lanes::default(); role_count], ..OpenJobs::default() }
    }

    pub(super) fn add(&mut self, task: TaskId, role: u16, rank: Rank) {
        let choice_count = self.choice_count;
        let list = self.list(role, rank);
        if list.choices.len() >= choice_count {
            return list.later.push_back(task);
        }
        let position = list.choices.len() as u32;
        list.choices.push(task);
        self.entries.resize(self.entries.len().max(task.index() + 1), None);
        self.entries[task.index()] = Some(Entry { role, rank, position, seen_at: None });
    }

    /// Like [`OpenJobs::add`], but ahead of the jobs that are no choice yet.
    pub(super) fn add_first(&mut self, task: TaskId, role: u16, rank: Rank) {
        self.add(task, role, rank);
        let later = &mut self.list(role, rank).later;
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

    /// Removes a job if it is among the choices, moves the next one up, and ends the turn of its lane.
    pub(super) fn remove(&mut self, task: TaskId) {
        let entry = self.entries.get_mut(task.index()).and_then(Option::take);
        let Some(Entry { role, rank, position, .. }) = entry else { return };
        self.lists[usize::from(role)].end_turn(rank);
        let list = self.list(role, rank);
        list.choices.swap_remove(position as usize);
        let (moved, next) = (list.choices.get(position as usize).copied(), list.later.pop_front());
        if let Some(entry) = moved.and_then(|moved| self.entries[moved.index()].as_mut()) {
            entry.position = position;
        }
        next.into_iter().for_each(|next| self.add(next, role, rank));
    }

    fn list(&mut self, role: u16, rank: Rank) -> &mut List {
        self.lists[usize::from(role)].get(rank)
    }
}
