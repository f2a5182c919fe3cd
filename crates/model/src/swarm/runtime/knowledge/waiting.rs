//! Tasks that wait between their lookup and their work, and get the outcomes that are published meanwhile.
//!
//! A task that waits for a resource really looks up its problem afterwards. Its lookup is simulated before the wait, and the
//! task is then offered each later outcome that the learning plane would find.
//!
//! With coalescing, a task without a match *follows* a solve in progress, and is offered its outcome. Finding that solve
//! and passing its outcome on cost nothing.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use ceiling_core::kernel::SimDuration;

use super::Knowledge;
use crate::swarm::matcher::{Matcher, Moment};
use crate::swarm::runtime::engine::Engine;
use crate::swarm::{Packet, Ports, Problem, Reach, TaskId, Workload};

/// With coalescing, this many of the latest outcomes stay available for this long, until a store has them.
const RECENT_COUNT_MAX: usize = 16;
const RECENT_TIME: SimDuration = SimDuration::from_ms(1_000);

/// The tasks that wait for outcomes, and the solves that they can wait for.
pub(super) struct Waiting {
    /// The tasks that wait for a resource. `None` if the learning plane has no lookups.
    blocked: Option<ByProblem>,
    /// The solves in progress. `None` without coalescing.
    solves: Option<ByProblem>,
    /// By the slot of a solving task: the tasks that follow it.
    followers: BTreeMap<usize, Vec<TaskId>>,
    /// The outcomes of the solves that have just ended.
    recent: VecDeque<Packet>,
    /// A buffer for the tasks that get an outcome.
    receivers: Vec<TaskId>,
}

/// Tasks, ordered so that those with matching problems are adjacent.
struct ByProblem {
    reach: Reach,
    order: BTreeSet<(u64, usize)>,
    /// By task slot.
    entries: BTreeMap<usize, (u64, TaskId)>,
}

impl ByProblem {
    fn new(reach: Reach) -> ByProblem {
        ByProblem { reach, order: BTreeSet::new(), entries: BTreeMap::new() }
    }

    /// The lowest key of a problem that may match `problem`, its own key, and the highest.
    fn keys(&self, problem: Problem, matcher: &Matcher, workload: &impl Workload) -> [u64; 3] {
        match (self.reach, matcher.radius()) {
            (Reach::Identical, _) => [problem.id; 3],
            (Reach::Matching, None) => [workload.topic(problem); 3],
            // Numbers that are not negative have the order of their bits.
            (Reach::Matching, Some(radius)) => {
                [-radius, 0.0, radius].map(|shift| (problem.position() + shift).max(0.0).to_bits())
            }
        }
    }

    fn insert<P: Ports>(&mut self, engine: &Engine<P>, task: TaskId, matcher: &Matcher) {
        self.remove(task);
        let [_, key, _] = self.keys(engine.tasks.get(task).work.problem, matcher, &engine.workload);
        self.order.insert((key, task.index()));
        self.entries.insert(task.index(), (key, task));
    }

    fn remove(&mut self, task: TaskId) {
        if let Some((key, _)) = self.entries.remove(&task.index()) {
            self.order.remove(&(key, task.index()));
        }
    }

    /// The tasks whose problems may match `problem`.
    fn near(
        &self,
        problem: Problem,
        matcher: &Matcher,
        workload: &impl Workload,
    ) -> impl Iterator<Item = TaskId> {
        let [lowest, _, highest] = self.keys(problem, matcher, workload);
        self.order.range((lowest, 0)..=(highest, usize::MAX)).map(|(_, slot)| self.entries[slot].1)
    }
}

impl Waiting {
    pub(super) fn new(coalesces: Option<Reach>) -> Waiting {
        Waiting {
            blocked: None,
            solves: coalesces.map(ByProblem::new),
            followers: BTreeMap::new(),
            recent: VecDeque::new(),
            receivers: Vec::new(),
        }
    }
}

impl Knowledge {
    /// States what a lookup of the learning plane finds.
    pub(in crate::swarm) fn set_reach(&mut self, reach: Reach) {
        self.waiting.blocked = Some(ByProblem::new(reach));
    }

    /// Records that `task` waits for a resource. Unless it has a match, others can follow it from now on.
    pub(in crate::swarm) fn note_blocked<P: Ports>(&mut self, engine: &Engine<P>, task: TaskId) {
        let state = engine.tasks.get(task);
        if !state.work.problem.is_some() {
            return;
        }
        let will_solve = self.waiting.solves.is_some() && !self.has_match(state, engine.now());
        let Waiting { blocked, solves, .. } = &mut self.waiting;
        for all in blocked.iter_mut().chain(solves.as_mut().filter(|_| will_solve)) {
            all.insert(engine, task, &self.matcher);
        }
    }

    /// Records that the work on `task` begins.
    #[inline]
    pub(super) fn note_begun<P: Ports>(&mut self, engine: &Engine<P>, task: TaskId, is_solved: bool) {
        self.stop_waiting(task);
        if let Some(solves) = self.waiting.solves.as_mut().filter(|_| is_solved) {
            solves.insert(engine, task, &self.matcher);
        }
    }

    /// Records that `task` neither waits for a resource nor solves its problem.
    #[inline]
    pub(super) fn stop_waiting(&mut self, task: TaskId) {
        let Waiting { blocked, solves, .. } = &mut self.waiting;
        for all in [blocked, solves].into_iter().flatten().filter(|all| !all.entries.is_empty()) {
            all.remove(task);
        }
    }

    /// Offers a new outcome to the tasks that wait for a resource, and to those that would have followed its solve.
    #[inline]
    pub(super) fn offer_to_waiting<P: Ports>(&mut self, engine: &mut Engine<P>, packet: &Packet) {
        if self.waiting.solves.is_some() {
            self.waiting.recent.truncate(RECENT_COUNT_MAX - 1);
            self.waiting.recent.push_front(*packet);
        }
        let Some(blocked) = self.waiting.blocked.as_ref().filter(|all| !all.entries.is_empty()) else {
            return;
        };
        let mut tasks = std::mem::take(&mut self.waiting.receivers);
        tasks.extend(blocked.near(packet.problem(), &self.matcher, &engine.workload));
        tasks.drain(..).for_each(|task| self.offer(engine, task, packet));
        self.waiting.receivers = tasks;
    }

    /// Offers the outcomes that the lookup of `task` may have overtaken.
    fn offer_recent<P: Ports>(&mut self, engine: &mut Engine<P>, task: TaskId, reach: Reach) {
        let (id, now) = (engine.tasks.get(task).work.problem.id, engine.now());
        for index in 0..self.waiting.recent.len() {
            let packet = self.waiting.recent[index];
            let is_reached = reach == Reach::Matching || packet.problem().id == id;
            if is_reached && now.since(packet.emitted_at()) <= RECENT_TIME {
                self.offer(engine, task, &packet);
            }
        }
    }

    /// Lets `task` follow the best solve in progress, if it has no match. Returns whether it does.
    #[inline]
    pub(in crate::swarm) fn follows<P: Ports>(&mut self, engine: &mut Engine<P>, task: TaskId) -> bool {
        let Some(reach) = self.waiting.solves.as_ref().map(|solves| solves.reach) else { return false };
        let (problem, now) = (engine.tasks.get(task).work.problem, engine.now());
        if !problem.is_some() || engine.is_aborted(task) || self.has_match(engine.tasks.get(task), now) {
            return false;
        }
        self.offer_recent(engine, task, reach);
        let has_match = self.has_match(engine.tasks.get(task), now);
        let Some(solves) = self.waiting.solves.as_ref().filter(|_| !has_match) else { return false };
        let scored = |other: TaskId| {
            let other_state = engine.tasks.get(other);
            let outcome = Packet::new(other_state.agent()?, other_state.work.problem, now, 1.0, true, 0);
            Some((self.matcher.score(&outcome, problem, Moment::informed(now.as_ns()))?, other))
        };
        let candidates = solves.near(problem, &self.matcher, &engine.workload).filter_map(scored);
        let leader = candidates.max_by(|one, other| one.0.total_cmp(&other.0));
        leader
            .inspect(|(_, leader)| self.waiting.followers.entry(leader.index()).or_default().push(task))
            .is_some()
    }

    /// The tasks that have followed `task`, whose solve has ended or is lost.
    #[inline]
    pub(in crate::swarm) fn take_followers(&mut self, task: TaskId) -> Option<Vec<TaskId>> {
        self.waiting.solves.as_mut()?.remove(task);
        self.waiting.followers.remove(&task.index())
    }
}
