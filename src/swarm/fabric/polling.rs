//! Polling: the verbs of a fabric for those who ask until they are told.
//!
//! A poll and its reply go through stations like all messages, but what they wait for is nobody's latency until it
//! is known what the reply tells of. So each poll leaves a *span*: up to when it was in which part. Once a reply
//! tells that a step is done, the task behind that step is charged with the gap until the poll was sent, and then
//! with the span; of a poll that was on its way before, only with what lies behind the instant at which the step
//! was done. Without polls there are no spans, and nobody pays for them.

use super::Fabric;
use crate::kernel::{Pool, SimDuration, SimTime};
use crate::random::{mixed, uniform};
use crate::swarm::{AgentId, Kind, Message, Part, Party, Ports, Tag, TaskId};

/// What became of a poll.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PollEnd {
    /// Who asked.
    pub asker: AgentId,
    /// Who was asked.
    pub asked: AgentId,
    /// The instant whose state the reply carries: the end of the poll's handling.
    pub seen_at: SimTime,
}

/// A poll on its way, or its reply.
#[derive(Clone, Debug)]
struct PollSpan {
    end: PollEnd,
    /// What it was sent for, as its plane numbers it: a reply tells of nothing else.
    topic: Tag,
    sent_at: SimTime,
    /// Up to when it was in each part.
    stops: [(SimTime, Part); PollSpan::STOPS_MAX],
    stop_count: u8,
    /// The stops after these, of a poll that faults have interrupted.
    further_stops: Vec<(SimTime, Part)>,
    is_open: bool,
}

/// A completed step whose successor has not been notified.
#[derive(Clone, Copy, Debug)]
struct Unseen {
    /// The next step; its account ends where the step before it was done.
    task: TaskId,
    /// Who has done the step.
    asked: AgentId,
    topic: Tag,
    /// What a reply that tells of it has to carry along.
    context_bytes: u32,
}

/// All polls on their way, and what they may tell of.
#[derive(Clone, Debug, Default)]
pub(super) struct Polls {
    spans: Pool<PollSpan>,
    /// By the agent that will be told.
    unseen: Vec<Vec<Unseen>>,
    sent_count: u64,
    /// How many had been sent, and how many were on their way, as the window opened and closed.
    marks: [(u64, u64); 2],
}

/// How the words of a workflow are numbered from which the phases of its polls are drawn. Part of every result.
const PHASE: u64 = 1 << 17;

impl PollSpan {
    /// Wait and service as it is sent and as it is handled, and a wire between them: for the poll, and again for
    /// its reply, whose sending is part of that handling.
    const STOPS_MAX: usize = 8;

    fn charge(&mut self, until: SimTime, part: Part) {
        if until <= self.stops().next_back().map_or(self.sent_at, |(until, _)| until) {
            return;
        }
        match self.stops.get_mut(usize::from(self.stop_count)) {
            Some(stop) => {
                *stop = (until, part);
                self.stop_count += 1;
            }
            None => self.further_stops.push((until, part)),
        }
    }

    fn stops(&self) -> impl DoubleEndedIterator<Item = (SimTime, Part)> {
        self.stops[..usize::from(self.stop_count)].iter().chain(&self.further_stops).copied()
    }
}

impl TaskId {
    const POLL: u32 = 1 << 30;

    /// Whether this names a span, if it names no task.
    pub(super) fn is_poll(self) -> bool {
        self.0 & TaskId::POLL != 0
    }

    fn poll_index(self) -> usize {
        (self.0 & !(TaskId::BRANCH | TaskId::POLL)) as usize
    }
}

impl Polls {
    fn open(&mut self, span: PollSpan) -> TaskId {
        self.sent_count += 1;
        let index = self.spans.insert(span);
        TaskId(index | TaskId::BRANCH | TaskId::POLL)
    }

    fn close(&mut self, span: TaskId) -> PollSpan {
        let index = span.poll_index();
        let closed = self.spans[index].clone();
        assert!(closed.is_open, "a poll ends once");
        self.spans[index].is_open = false;
        self.spans.release(index as u32);
        closed
    }

    /// The window opens or, at index 1, closes.
    pub(super) fn mark(&mut self, index: usize) {
        self.marks[index] = (self.sent_count, self.spans.count() as u64);
    }

    /// Growth of the polls on their way over the window, and how many were sent in it.
    pub(super) fn growth(&self) -> (f64, f64) {
        let [(sent_before, open_before), (sent, open)] = self.marks;
        (open as f64 - open_before as f64, sent as f64 - sent_before as f64)
    }

    /// Charges the time of a poll since the last charge to `part`.
    pub(super) fn charge(&mut self, span: TaskId, until: SimTime, part: Part) {
        self.spans[span.poll_index()].charge(until, part);
    }

    fn unseen_by(&mut self, asker: AgentId) -> &mut Vec<Unseen> {
        if self.unseen.len() <= asker.index() {
            self.unseen.resize(asker.index() + 1, Vec::new());
        }
        &mut self.unseen[asker.index()]
    }
}

impl<P: Ports> Fabric<P> {
    /// Has `asker` ask `asked`: the sending queues at its inbox. Nobody waits for this poll in particular, so it is
    /// not sent again if it is lost. What is left unseen with the same `topic` is what the reply may tell of.
    pub fn poll(&mut self, asker: AgentId, asked: AgentId, topic: Tag, bytes: u32, kind: Kind) {
        let sent_at = self.now();
        let task = self.polls.open(PollSpan {
            end: PollEnd { asker, asked, seen_at: SimTime::MAX },
            topic,
            sent_at,
            stops: [(SimTime::ZERO, Part::Wire); PollSpan::STOPS_MAX],
            stop_count: 0,
            further_stops: Vec::new(),
            is_open: true,
        });
        let message = Message::new(Party::Station(asker.inbox()), asked.inbox(), task, bytes, kind);
        self.send(Message { tag: topic, is_expendable: true, ..message }, SimDuration::ZERO);
    }

    /// `poll` has been handled: the reply, whose sending was part of that, carries the state of this instant.
    pub fn answer(&mut self, poll: Message, bytes: u32, kind: Kind) {
        let now = self.now();
        let end = &mut self.polls.spans[poll.task.poll_index()].end;
        end.seen_at = now;
        let to = end.asker.inbox();
        self.reply(Message { from: Party::Station(poll.to), to, bytes, kind, ..poll });
    }

    /// What comes before the step that `task` is has just been done by `asked`: `asker`, whose step it is, does not
    /// know until a reply tells, and carries so much context along.
    pub fn leave_unseen(
        &mut self,
        task: TaskId,
        asker: AgentId,
        asked: AgentId,
        topic: Tag,
        context_bytes: u32,
    ) {
        self.polls.unseen_by(asker).push(Unseen { task, asked, topic, context_bytes });
    }

    /// Bytes of the context that a reply to `poll` would carry along now.
    pub fn context_told(&self, poll: &Message) -> u32 {
        let span = &self.polls.spans[poll.task.poll_index()];
        let unseen = self.polls.unseen.get(span.end.asker.index()).into_iter().flatten();
        let told = unseen.filter(|left| self.tells(span, left)).map(|left| left.context_bytes);
        told.fold(0, u32::saturating_add)
    }

    /// A reply has been handled: what it tells of goes to the end of `told`, in the order in which it was left,
    /// each with its account up to now.
    pub fn hear(&mut self, reply: &Message, told: &mut Vec<TaskId>) -> PollEnd {
        let span = self.polls.close(reply.task);
        let mut unseen = std::mem::take(self.polls.unseen_by(span.end.asker));
        unseen.retain(|left| {
            let is_told = self.tells(&span, left);
            if is_told {
                self.charge_span(&span, left.task);
                told.push(left.task);
            }
            !is_told
        });
        *self.polls.unseen_by(span.end.asker) = unseen;
        span.end
    }

    /// A poll or its reply was lost.
    pub fn lose(&mut self, message: &Message) -> PollEnd {
        self.polls.close(message.task).end
    }

    /// The step that `task` is has begun without all that comes before it: nobody has to tell `asker` of the rest.
    pub fn forget_unseen(&mut self, task: TaskId, asker: AgentId) {
        let place = self.place_of(task);
        let mut unseen = std::mem::take(self.polls.unseen_by(asker));
        unseen.retain(|left| {
            let is_meant = self.place_of(left.task) == place;
            if is_meant {
                self.retire(left.task);
            }
            !is_meant
        });
        *self.polls.unseen_by(asker) = unseen;
    }

    /// A random part of `period` that belongs to the polls for `step` of the workflow that `task` stands for.
    pub fn phase_of_step(&self, period: SimDuration, task: TaskId, step: u16) -> SimDuration {
        period.scaled(uniform(mixed(self.tasks.get(task).work.key, PHASE + u64::from(step))))
    }

    /// A random part of `period` that belongs to the polls of an agent: not that of its other timers.
    pub fn phase_of_agent(&self, period: SimDuration, agent: AgentId) -> SimDuration {
        period.scaled(uniform(self.beat(agent.0, 0).block().draw(2)))
    }

    /// Charges what nobody has been told of at the end of a run: from where the first poll is that would tell.
    pub(super) fn charge_unseen(&mut self, until: SimTime) {
        let polls = std::mem::take(&mut self.polls);
        let mut spans: Vec<&PollSpan> = polls.spans.iter().filter(|span| span.is_open).collect();
        spans.sort_by_key(|span| span.sent_at);
        for span in spans {
            let unseen = polls.unseen.get(span.end.asker.index()).into_iter().flatten();
            for left in unseen.filter(|left| self.tells(span, left)).map(|left| left.task).collect::<Vec<_>>()
            {
                self.charge_span(span, left);
            }
        }
        for left in polls.unseen.iter().flatten() {
            self.tasks.get_mut(left.task).charge(until, Part::PollGap);
        }
    }

    /// Whether the reply to a poll tells of a step that is done.
    fn tells(&self, span: &PollSpan, left: &Unseen) -> bool {
        let done_at = self.tasks.get(left.task).accounted_until();
        left.asked == span.end.asked && left.topic == span.topic && done_at <= span.end.seen_at
    }

    /// Charges a task with the gap until a poll was sent, and with where that was since: nothing twice.
    fn charge_span(&mut self, span: &PollSpan, task: TaskId) {
        self.charge_task(task, span.sent_at, Part::PollGap);
        span.stops().for_each(|(until, part)| self.charge_task(task, until, part));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::swarm::{Task, Work};

    fn at(ns: u64) -> SimTime {
        SimTime::from_ns(ns)
    }

    #[test]
    fn a_span_has_a_stop_for_each_part_that_took_time() {
        let end = PollEnd { asker: AgentId(0), asked: AgentId(1), seen_at: SimTime::MAX };
        let mut span = PollSpan {
            end,
            topic: Tag::NONE,
            sent_at: at(10),
            stops: [(SimTime::ZERO, Part::Wire); PollSpan::STOPS_MAX],
            stop_count: 0,
            further_stops: Vec::new(),
            is_open: true,
        };
        for (until, part) in [(10, Part::StationWait), (13, Part::StationService), (20, Part::Wire)] {
            span.charge(at(until), part);
        }
        assert_eq!(span.stops().collect::<Vec<_>>(), [(at(13), Part::StationService), (at(20), Part::Wire)]);
        // What was done at 12 is charged with what lies behind that.
        let mut task = Task::new(Work::default(), at(0), 0, 0);
        task.charge(at(12), Part::Decide);
        span.stops().for_each(|(until, part)| task.charge(until, part));
        assert_eq!(task.parts_ns()[Part::StationService as usize], 1);
        assert_eq!(task.parts_ns()[Part::Wire as usize], 7);
    }
}
