//! Changes: what changes from outside in the context of a workflow while that is under way.
//!
//! Changes come at random to each workflow, in the same places whatever the topology. A coordinator is told of them at
//! once: what it says of a step is as fresh as the moment at which it last served a job about that, or gave it to an agent.
//! Where nobody coordinates, a step knows what was known as its workflow was released, or, if it looks back, as those
//! answered whom it asked. So a decision rests on a context that may be superseded by the time at which it is made.
//!
//! *Not charged*: the messages that tell of a change.

use ceiling_core::internal::Stream;
use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::random::{mixed, uniform};

use super::Fabric;
use crate::swarm::{Ports, Recorder, TaskId};

/// The chance that a mean gap passes without a change: e⁻¹.
const CALM: f64 = 0.367_879_441_171_442_33;

/// What is known of changes in a run.
pub(super) struct Changes {
    /// The mean time between two changes of the same workflow, in nanoseconds.
    gap_ns: u64,
    /// The instant as of which each task knows its context, by the task's place.
    informed_at: Vec<SimTime>,
}

/// The context on which a decision rests.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ContextAge {
    /// Since it became what was read.
    pub age: SimDuration,
    /// Since it became something else, if it has by now.
    pub superseded: Option<SimDuration>,
}

impl Changes {
    pub(super) fn new(rate_hz: f64) -> Option<Self> {
        (rate_hz > 0.0).then(|| Changes { gap_ns: (1e9 / rate_hz).max(1.0) as u64, informed_at: Vec::new() })
    }

    fn set(&mut self, task: TaskId, at: SimTime) {
        if self.informed_at.len() <= task.index() {
            self.informed_at.resize(task.index() + 1, SimTime::ZERO);
        }
        self.informed_at[task.index()] = at;
    }

    /// The instants of the changes in one mean gap, counted from the release of a workflow with the word `key`.
    fn within(&self, key: u64, gap: u64) -> impl Iterator<Item = u64> {
        let word = Stream::CONTEXT_CHANGE.draw_at(key, gap);
        let gap_ns = self.gap_ns;
        let place = move |number| (uniform(mixed(word, number)) * gap_ns as f64) as u64;
        (0..poisson(uniform(word))).map(move |number| gap * gap_ns + place(number))
    }

    /// The last change up to `until`, in nanoseconds since the release.
    fn last(&self, key: u64, until: u64) -> Option<u64> {
        let gaps = (0..=until / self.gap_ns).rev();
        gaps.into_iter().find_map(|gap| self.within(key, gap).filter(|at| *at <= until).max())
    }

    /// The first change behind `from` and up to `until`.
    fn first(&self, key: u64, from: u64, until: u64) -> Option<u64> {
        let is_next = |at: &u64| *at > from && *at <= until;
        (from / self.gap_ns..=until / self.gap_ns).find_map(|gap| self.within(key, gap).filter(is_next).min())
    }
}

/// How many changes a mean gap has whose chance is `chance`.
fn poisson(chance: f64) -> u64 {
    let (mut count, mut share, mut sum) = (0, CALM, CALM);
    while chance > sum && share > 0.0 {
        count += 1;
        share /= count as f64;
        sum += share;
    }
    count
}

impl<P: Ports> Fabric<P> {
    /// Whoever is told of all changes has just said what `task` needs to know.
    #[inline]
    pub(super) fn inform(&mut self, task: TaskId) {
        let now = self.calendar.now();
        if let Some(changes) = self.changes.as_mut().filter(|_| !P::IS_PLAIN && task.is_task()) {
            changes.set(task, now);
        }
    }

    /// `task` is given to an agent: by a coordinator, where there is one.
    #[inline]
    pub(super) fn inform_by_coordinator(&mut self, task: TaskId) {
        if self.has_changes() && self.plant.has_coordinators() {
            self.inform(task);
        }
    }

    /// `to` knows what `from` knows.
    pub(super) fn share_knowledge_of_changes(&mut self, from: TaskId, to: TaskId) {
        if let Some(changes) = &mut self.changes {
            let known_at = changes.informed_at.get(from.index()).copied().unwrap_or_default();
            changes.set(to, known_at);
        }
    }

    /// A step has been decided: on what?
    pub(super) fn note_context(&mut self, task: TaskId) {
        let now = self.now();
        let (Some(changes), state) = (&self.changes, self.tasks.get(task)) else { return };
        let key = self.workflows.key(state.workflow);
        let released_at = state.released_at;
        let known_at = changes.informed_at[task.index()].max(released_at);
        let (known, present) = ((known_at - released_at).as_ns(), (now - released_at).as_ns());
        let created = changes.last(key, known).unwrap_or(0);
        let successor = changes.first(key, known, present);
        let age = SimDuration::from_ns(present - created);
        let superseded = successor.map(|at| SimDuration::from_ns(present - at));
        self.recorder.on_context_used(now, ContextAge { age, superseded });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn changes_come_at_their_rate() {
        let changes = Changes::new(0.5).expect("there is a rate");
        let count: usize = (0..100_000).map(|gap| changes.within(7, gap).count()).sum();
        assert!((99_000..101_000).contains(&count), "{count}");
        assert_eq!([0.3, 0.5, 0.8].map(poisson), [0, 1, 2]);
    }

    #[test]
    fn the_last_change_before_and_the_first_behind_are_neighbours() {
        let changes = Changes::new(10.0).expect("there is a rate");
        let mut all: Vec<u64> = (0..1000).flat_map(|gap| changes.within(3, gap)).collect();
        all.sort_unstable();
        for pair in all.windows(2).filter(|pair| pair[0] < pair[1]) {
            let between = pair[0].midpoint(pair[1]);
            assert_eq!(changes.last(3, between), Some(pair[0]));
            assert_eq!(changes.first(3, pair[0], u64::MAX / 2), Some(pair[1]));
            assert_eq!(changes.first(3, pair[0], pair[1] - 1), None);
        }
        assert_eq!(changes.last(3, all[0] - 1), None);
    }
}
