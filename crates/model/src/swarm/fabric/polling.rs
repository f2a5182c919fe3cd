//! Polling: the verbs of a fabric for those who ask until they are told.
//!
//! A poll and its reply go through stations like all messages, but what they wait for is nobody's latency until it
//! is known what the reply tells of. So each poll leaves a *span*: up to when it was in which part. Once a reply
//! tells that a step is done, the task behind that step is charged with the gap until the poll was sent, and then
//! with the span; of a poll that was on its way before, only with what lies behind the instant at which the step
//! was done. Without polls there are no spans, and nobody pays for them.

use ceiling_core::internal::Pool;
use ceiling_core::internal::Stream;
use ceiling_core::kernel::{SimDuration, SimTime, prefetch_read};
use ceiling_core::random::uniform;

use super::Fabric;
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

/// A poll on its way, or its reply. A charge reads only the first of its two cache lines.
#[derive(Clone, Debug)]
#[repr(C, align(64))]
struct PollSpan {
    end: PollEnd,
    sent_at: SimTime,
    accounted_until: SimTime,
    /// The stops beyond `STOPS_MAX`, of a poll that faults have interrupted.
    further_stops: Box<[(SimTime, Part)]>,
    /// What it was sent for, as its plane numbers it: a reply tells of nothing else.
    topic: Tag,
    stop_count: u8,
    is_open: bool,
    /// The parts in which it was, and up to when.
    parts: [Part; PollSpan::STOPS_MAX],
    ends_at: [SimTime; PollSpan::STOPS_MAX],
}

const _: () = assert!(size_of::<PollSpan>() == 128, "a span fills two cache lines");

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

impl PollSpan {
    /// Wait and service as it is sent and as it is handled, and a wire between them: for the poll, and again for
    /// its reply, whose sending is part of that handling.
    const STOPS_MAX: usize = 8;

    #[inline]
    fn charge(&mut self, until: SimTime, part: Part) {
        if until <= self.accounted_until {
            return;
        }
        self.accounted_until = until;
        let stop = usize::from(self.stop_count);
        if stop >= Self::STOPS_MAX {
            return self.add_further_stop(until, part);
        }
        (self.ends_at[stop], self.parts[stop]) = (until, part);
        self.stop_count += 1;
    }

    #[cold]
    fn add_further_stop(&mut self, until: SimTime, part: Part) {
        self.further_stops = self.further_stops.iter().copied().chain([(until, part)]).collect();
    }

    fn stops(&self) -> impl Iterator<Item = (SimTime, Part)> {
        let first = self.ends_at.into_iter().zip(self.parts).take(self.stop_count.into());
        first.chain(self.further_stops.iter().copied())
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
    #[inline(always)]
    fn open(&mut self, span: PollSpan) -> TaskId {
        self.sent_count += 1;
        let index = self.spans.insert(span);
        TaskId(index | TaskId::BRANCH | TaskId::POLL)
    }

    #[inline]
    fn close(&mut self, span: TaskId) -> PollEnd {
        let index = span.poll_index();
        assert!(self.spans[index].is_open, "a poll ends once");
        self.spans[index].is_open = false;
        self.spans.release(index as u32);
        self.spans[index].end
    }

    /// Hints that a span is needed soon, if this names one.
    #[inline]
    pub(super) fn prefetch(&self, span: TaskId) {
        if span.is_poll()
            && let Some(span) = self.spans.get(span.poll_index())
        {
            prefetch_read(span);
            prefetch_read(&span.ends_at);
        }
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
    #[inline]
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
            accounted_until: sent_at,
            parts: [Part::Wire; PollSpan::STOPS_MAX],
            ends_at: [SimTime::ZERO; PollSpan::STOPS_MAX],
            stop_count: 0,
            further_stops: Box::default(),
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
        let end = self.polls.close(reply.task);
        if self.polls.unseen_by(end.asker).iter().all(|left| left.asked != end.asked) {
            return end;
        }
        let span = self.polls.spans[reply.task.poll_index()].clone();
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
        self.polls.close(message.task)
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
        period.scaled(uniform(Stream::POLL_PHASE.draw_at(self.tasks.get(task).work.key, step)))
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
            accounted_until: SimTime::from_ns(10),
            parts: [Part::Wire; PollSpan::STOPS_MAX],
            ends_at: [SimTime::ZERO; PollSpan::STOPS_MAX],
            stop_count: 0,
            further_stops: Box::default(),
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
