//! Sums the time that setbacks cost the steps of each role, and counts the workflows that they end.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::stations::Window;
use ceiling_model::swarm::{AgentId, Setback, Task, TaskId, Team, WorkEvent};

use super::holder_record::HolderRecord;

/// The sums for which memory is preallocated.
const RESERVED_COUNT: usize = 64;

/// The setbacks in the window of a run.
pub(super) struct SetbackRecord {
    window: Window,
    roles: Vec<Occupancy>,
    pub(super) sums: Vec<LostTime>,
    pub(super) abandoned_counts: Vec<(Setback, u64)>,
    pub(super) holders: HolderRecord,
    /// By task slot. Set if steps can conflict, or be done twice.
    attempts: Option<Vec<Attempt>>,
}

/// What has cost time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Source {
    Setback(Setback),
    /// The part of the wait for an agent since all of its role were last busy.
    IdleAgent,
    /// The work on a job that another agent has finished first.
    Duplicate,
}

/// The time that one source has cost the steps of one role, or the work that has no agent.
pub(super) struct LostTime {
    pub(super) source: Source,
    pub(super) role: Option<usize>,
    pub(super) count: u64,
    pub(super) time_ns: u128,
    pub(super) square_ns2: u128,
}

/// How many agents of a role execute a step.
struct Occupancy {
    team: Team,
    busy_count: i64,
    /// The last instant at which all did.
    full_until: SimTime,
}

/// The latest execution of a task.
#[derive(Clone, Copy)]
struct Attempt {
    began_at: SimTime,
    /// Zero until it has finished.
    duration: SimDuration,
}

impl SetbackRecord {
    /// Without `teams`, it records no wait for an agent.
    pub(super) fn new(window: Window, teams: &[Team], can_repeat_steps: bool) -> SetbackRecord {
        let idle = |team: &Team| Occupancy { team: *team, busy_count: 0, full_until: SimTime::ZERO };
        SetbackRecord {
            window,
            roles: teams.iter().map(idle).collect(),
            sums: Vec::with_capacity(RESERVED_COUNT),
            abandoned_counts: Vec::with_capacity(RESERVED_COUNT),
            holders: HolderRecord::default(),
            attempts: can_repeat_steps.then(Vec::new),
        }
    }

    #[inline]
    pub(super) fn note_busy(&mut self, now: SimTime, agent: AgentId, change: i64) {
        let Some(index) = self.role_of(agent) else { return };
        let role = &mut self.roles[index];
        if role.busy_count >= role.team.count.into() {
            role.full_until = now;
        }
        role.busy_count += change;
    }

    /// Each caller has one kind of `cause`, so that inlining removes most comparisons.
    #[inline(always)]
    pub(super) fn note_delay(
        &mut self,
        now: SimTime,
        id: TaskId,
        agent: Option<AgentId>,
        cause: Setback,
        delay: SimDuration,
    ) {
        let role = agent.and_then(|agent| self.role_of(agent));
        if cause == Setback::Agent {
            let Some(own) = role.map(|index| &self.roles[index]) else { return };
            if own.busy_count < own.team.count.into() {
                self.add(now, Source::IdleAgent, role, delay.min(now - own.full_until));
            }
        } else if self.window.contains(now) {
            self.holders.note_delay(id, cause, delay);
        }
        self.add(now, Source::Setback(cause), role, delay);
    }

    pub(super) fn note_abandoned(&mut self, now: SimTime, cause: Setback) {
        let count = u64::from(self.window.contains(now));
        match self.abandoned_counts.iter_mut().find(|(known, _)| *known == cause) {
            Some((_, sum)) => *sum += count,
            None => self.abandoned_counts.push((cause, count)),
        }
    }

    #[inline]
    pub(super) fn note_work(&mut self, now: SimTime, id: TaskId, task: &Task, event: WorkEvent) {
        let Some(attempts) = &mut self.attempts else { return };
        let new = Attempt { began_at: now, duration: SimDuration::ZERO };
        if attempts.len() <= id.index() {
            attempts.resize(id.index() + 1, new);
        }
        let attempt = &mut attempts[id.index()];
        let (source, time) = match event {
            WorkEvent::Begun => return *attempt = new,
            WorkEvent::Finished => return attempt.duration = now.since(attempt.began_at),
            WorkEvent::Duplicate => (Source::Duplicate, attempt.duration),
            WorkEvent::Conflicted(backoff) => {
                let began_at = std::mem::replace(&mut attempt.began_at, now + backoff);
                (Source::Setback(Setback::Conflict), (now + backoff).since(began_at))
            }
            _ => return,
        };
        self.add(now, source, task.agent().and_then(|agent| self.role_of(agent)), time);
    }

    #[inline]
    fn role_of(&self, agent: AgentId) -> Option<usize> {
        self.roles.iter().position(|role| agent.0.wrapping_sub(role.team.first) < role.team.count)
    }

    #[inline(always)]
    fn add(&mut self, now: SimTime, source: Source, role: Option<usize>, time: SimDuration) {
        if time.is_zero() || !self.window.contains(now) {
            return;
        }
        let sum = match self.sums.iter_mut().find(|sum| sum.source == source && sum.role == role) {
            Some(sum) => sum,
            None => self.first_of(source, role),
        };
        let time_ns = u128::from(time.as_ns());
        sum.count += 1;
        sum.time_ns += time_ns;
        sum.square_ns2 = sum.square_ns2.saturating_add(time_ns * time_ns);
    }

    #[cold]
    fn first_of(&mut self, source: Source, role: Option<usize>) -> &mut LostTime {
        self.sums.push_mut(LostTime { source, role, count: 0, time_ns: 0, square_ns2: 0 })
    }
}
