//! The machines of a pool whose size changes: which are up, which get jobs, and which are paid.
//!
//! ```text
//! off ─▶ starting ─▶ ready ─▶ draining ─▶ off
//! ```
//!
//! A machine is paid from its launch until it stops. When the pool shrinks, the starting machines stop first, and then the
//! emptiest, which finish their jobs. When it grows, it takes those back before it launches any.

use std::cmp::Reverse;
use std::collections::{BTreeSet, VecDeque};

use super::{Queued, Scaling, Timetable};
use crate::kernel::SimTime;

/// What sets the number of machines.
#[derive(Clone, Debug, PartialEq)]
pub enum CapacityRule {
    /// They follow a timetable, and need no time to start.
    Timetable(Timetable),
    /// An autoscaler starts and stops them.
    Scaling(Scaling),
}

/// The machines of one pool.
#[derive(Clone, Debug)]
pub struct Capacity {
    rule: CapacityRule,
    /// The slots of each machine.
    slot_count: u32,
    machine_count_max: u32,
    /// The machines that have been used so far.
    machines: Vec<Machine>,
    /// The ready machines, each after the number of its jobs.
    ready: BTreeSet<(u32, u32)>,
    /// The starting machines, in the order in which they become ready.
    starting: VecDeque<(SimTime, u32)>,
    draining: BTreeSet<u32>,
    /// The machines among `machines` that are off.
    off: BTreeSet<u32>,
    job_count: u32,
    draining_job_count: u32,
    /// The desired counts within the stabilization window that no later one reaches, each with its time.
    desires: VecDeque<(SimTime, u32)>,
    /// The machines that have begun or ceased to take jobs, and that the caller has yet to act on.
    changes: VecDeque<MachineChange>,
}

/// A change in whether a machine takes jobs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MachineChange {
    /// The machine with this index has started.
    Started(u32),
    /// It takes jobs again, before it has drained.
    Reopened(u32),
    /// It takes no more jobs.
    Closed(u32),
}

#[derive(Clone, Copy, Debug, Default)]
struct Machine {
    state: State,
    job_count: u32,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum State {
    #[default]
    Off,
    Starting,
    Ready,
    Draining,
}

impl Capacity {
    /// A pool at the start of a run. An autoscaler that `is_warm` begins with all machines, and otherwise with its minimum.
    pub fn new(rule: CapacityRule, slot_count: u32, machine_count_max: u32, is_warm: bool) -> Capacity {
        let first_count = match &rule {
            CapacityRule::Scaling(_) if is_warm => machine_count_max,
            CapacityRule::Timetable(counts) | CapacityRule::Scaling(Scaling { least: counts, .. }) => {
                counts.at(SimTime::ZERO).min(machine_count_max)
            }
        };
        let mut capacity = Capacity {
            rule,
            slot_count,
            machine_count_max,
            machines: Vec::new(),
            ready: BTreeSet::new(),
            starting: VecDeque::new(),
            draining: BTreeSet::new(),
            off: BTreeSet::new(),
            job_count: 0,
            draining_job_count: 0,
            desires: VecDeque::from([(SimTime::ZERO, first_count)]),
            changes: VecDeque::new(),
        };
        capacity.grow(first_count, SimTime::ZERO);
        capacity.finish_starts(SimTime::ZERO);
        capacity
    }

    /// What sets the number of machines.
    pub fn rule(&self) -> &CapacityRule {
        &self.rule
    }

    /// Applies the rule. Returns when to call this again, and when the machines that it has launched will be ready.
    pub fn check(&mut self, now: SimTime, queued: Queued) -> (SimTime, Option<SimTime>) {
        let (wanted_count, next_at, ready_at) = match &self.rule {
            CapacityRule::Timetable(counts) => (counts.at(now), counts.next_change(now), now),
            CapacityRule::Scaling(scaling) => {
                let desired = self.desired(scaling, now, queued);
                while self.desires.pop_back_if(|(_, earlier)| *earlier <= desired).is_some() {}
                self.desires.push_back((now, desired));
                while self.desires.pop_front_if(|(at, _)| now - *at > scaling.stop_after).is_some() {}
                (
                    desired.max(self.desires[0].1.min(self.staying_count())),
                    now + scaling.every,
                    now + scaling.start,
                )
            }
        };
        let starting_count = self.starting.len();
        self.shrink(self.staying_count().saturating_sub(wanted_count));
        self.grow(wanted_count - self.staying_count(), ready_at);
        self.finish_starts(now);
        (next_at, (self.starting.len() > starting_count).then_some(ready_at))
    }

    /// Lets the machines take jobs whose start has ended.
    pub fn finish_starts(&mut self, now: SimTime) {
        while let Some((_, index)) = self.starting.pop_front_if(|(ready_at, _)| *ready_at <= now) {
            self.set_state(index, State::Ready);
            self.changes.push_back(MachineChange::Started(index));
        }
    }

    /// Takes the oldest change that the caller has not acted on.
    pub fn next_change(&mut self) -> Option<MachineChange> {
        self.changes.pop_front()
    }

    /// The most machines that will run unless more work arrives. The age of a job keeps growing, so scaling by age starts all.
    pub fn reachable_count(&self, now: SimTime, queued: Queued) -> u32 {
        match &self.rule {
            CapacityRule::Scaling(scaling) if scaling.oldest.is_none() => {
                let least = scaling.least.highest().min(self.machine_count_max);
                self.desired(scaling, now, queued).max(self.paid_count()).max(least)
            }
            _ => self.machine_count_max,
        }
    }

    /// The machines that are starting, ready or draining.
    pub fn paid_count(&self) -> u32 {
        self.staying_count() + self.draining.len() as u32
    }

    /// The machines that take jobs.
    pub fn ready_count(&self) -> u32 {
        self.ready.len() as u32
    }

    /// The jobs on the machines that take no more.
    pub fn draining_job_count(&self) -> u32 {
        self.draining_job_count
    }

    /// Whether the machine with this index takes jobs.
    #[inline]
    pub fn is_ready(&self, index: u32) -> bool {
        self.machines.get(index as usize).is_some_and(|machine| machine.state == State::Ready)
    }

    /// The ready machine with the fewest jobs.
    pub fn emptiest(&self) -> Option<u32> {
        self.ready.first().map(|(_, index)| *index)
    }

    /// Puts a job on the machine with this index. One that is off runs for that job.
    pub fn add_job(&mut self, index: u32) {
        while self.machines.len() <= index as usize {
            self.off.insert(self.machines.len() as u32);
            self.machines.push(Machine::default());
        }
        let Machine { state, job_count } = self.machines[index as usize];
        self.job_count += 1;
        self.replace(
            index,
            Machine {
                state: if state == State::Off { State::Draining } else { state },
                job_count: job_count + 1,
            },
        );
    }

    /// Takes a job off the machine with this index.
    pub fn remove_job(&mut self, index: u32) {
        let Machine { state, job_count } = self.machines[index as usize];
        let is_drained = state == State::Draining && job_count == 1;
        self.job_count -= 1;
        self.replace(
            index,
            Machine { state: if is_drained { State::Off } else { state }, job_count: job_count - 1 },
        );
    }

    fn desired(&self, scaling: &Scaling, now: SimTime, queued: Queued) -> u32 {
        let desired = scaling.desired(self.paid_count(), self.slot_count, self.job_count, queued);
        desired.max(scaling.least.at(now)).min(self.machine_count_max)
    }

    fn staying_count(&self) -> u32 {
        (self.ready.len() + self.starting.len()) as u32
    }

    fn grow(&mut self, count: u32, ready_at: SimTime) {
        let mut draining: Vec<u32> = self.draining.iter().copied().filter(|_| count > 0).collect();
        draining.sort_by_key(|index| Reverse(self.machines[*index as usize].job_count));
        draining.truncate(count as usize);
        for index in &draining {
            self.set_state(*index, State::Ready);
            self.changes.push_back(MachineChange::Reopened(*index));
        }
        for _ in draining.len() as u32..count {
            let index = self.off.first().copied().unwrap_or(self.machines.len() as u32);
            self.machines.resize(self.machines.len().max(index as usize + 1), Machine::default());
            self.set_state(index, State::Starting);
            self.starting.push_back((ready_at, index));
        }
    }

    fn shrink(&mut self, count: u32) {
        for _ in 0..count {
            let index = self.starting.pop_back().map_or_else(|| self.last_of_emptiest(), |(_, index)| index);
            let Machine { state, job_count } = self.machines[index as usize];
            self.set_state(index, if job_count == 0 { State::Off } else { State::Draining });
            self.changes.extend((state == State::Ready).then_some(MachineChange::Closed(index)));
        }
    }

    /// The first machines stay, because their caches are the warmest.
    fn last_of_emptiest(&self) -> u32 {
        let (job_count, first) = *self.ready.first().expect("a machine that stays is starting or ready");
        self.ready.range(..=(job_count, u32::MAX)).next_back().map_or(first, |(_, index)| *index)
    }

    fn set_state(&mut self, index: u32, state: State) {
        self.replace(index, Machine { state, ..self.machines[index as usize] });
    }

    /// Changes a machine, and the sets that list it.
    fn replace(&mut self, index: u32, new: Machine) {
        let old = std::mem::replace(&mut self.machines[index as usize], new);
        match old.state {
            State::Off => _ = self.off.remove(&index),
            State::Starting => (),
            State::Ready => _ = self.ready.remove(&(old.job_count, index)),
            State::Draining => {
                self.draining.remove(&index);
                self.draining_job_count -= old.job_count;
            }
        }
        match new.state {
            State::Off => _ = self.off.insert(index),
            State::Starting => (),
            State::Ready => _ = self.ready.insert((new.job_count, index)),
            State::Draining => {
                self.draining.insert(index);
                self.draining_job_count += new.job_count;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kernel::SimDuration;

    fn at(seconds: u64) -> SimTime {
        SimTime::from_ns(seconds * 1_000_000_000)
    }

    fn check(capacity: &mut Capacity, seconds: u64, count: u32) -> Option<SimTime> {
        capacity.check(at(seconds), Queued { count, age: SimDuration::ZERO }).1
    }

    /// Up to 5 machines of 2 slots, which start in 30 s and stop after 300 s.
    fn scaled() -> Capacity {
        Capacity::new(CapacityRule::Scaling(Scaling::default()), 2, 5, false)
    }

    #[test]
    fn machines_are_paid_while_they_start_and_stop_after_the_window() {
        let mut capacity = scaled();
        assert_eq!(check(&mut capacity, 15, 99), Some(at(45)));
        assert_eq!((capacity.paid_count(), capacity.ready_count()), (5, 1));
        capacity.finish_starts(at(45));
        assert_eq!(check(&mut capacity, 315, 3), None);
        assert_eq!(capacity.ready_count(), 5);
        check(&mut capacity, 330, 0);
        assert_eq!((capacity.paid_count(), capacity.ready_count()), (2, 2));
    }

    #[test]
    fn the_emptiest_machine_drains_and_is_taken_back_before_a_launch() {
        let mut capacity = scaled();
        check(&mut capacity, 0, 6);
        capacity.finish_starts(at(30));
        [0, 0, 1, 2].into_iter().for_each(|index| capacity.add_job(index));
        check(&mut capacity, 400, 0);
        assert_eq!(
            (capacity.paid_count(), capacity.draining_job_count(), capacity.is_ready(2)),
            (3, 1, false)
        );
        let mut drained = capacity.clone();
        drained.remove_job(2);
        assert_eq!(drained.paid_count(), 2);
        assert_eq!(check(&mut capacity, 415, 1), None);
        assert!(capacity.is_ready(2));
    }
}
