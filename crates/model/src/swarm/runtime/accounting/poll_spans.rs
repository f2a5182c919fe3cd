//! The time accounts of polls.
//!
//! The waits of a poll belong to no task until its reply reports that a step is done. So each poll records a *span*:
//! its latency components and the instant at which each ended.

use ceiling_core::kernel::{Pool, SimTime, prefetch_read};

use crate::swarm::{AgentId, Part, Tag, TaskId};

/// The sender and the receiver of a poll, and the instant whose state its reply carries.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PollEnd {
    /// The agent that sent the poll.
    pub asker: AgentId,
    /// The agent that was polled.
    pub asked: AgentId,
    /// The instant whose state the reply carries: the end of the poll's handling.
    pub seen_at: SimTime,
}

/// A poll or its reply in flight. A charge reads only the first of its two cache lines.
#[derive(Clone, Debug)]
#[repr(C, align(64))]
pub(in crate::swarm) struct PollSpan {
    pub(in crate::swarm) end: PollEnd,
    pub(in crate::swarm) sent_at: SimTime,
    accounted_until: SimTime,
    /// The segments beyond `SEGMENTS_MAX`. Only a poll that faults have interrupted has that many.
    extra_segments: Box<[(SimTime, Part)]>,
    /// The subject of the poll, as a number that the plane defines. The reply reports only results with this topic.
    pub(in crate::swarm) topic: Tag,
    segment_count: u8,
    is_open: bool,
    /// The latency components so far, and when each ended.
    parts: [Part; PollSpan::SEGMENTS_MAX],
    ends_at: [SimTime; PollSpan::SEGMENTS_MAX],
}

const _: () = assert!(size_of::<PollSpan>() == 128, "a span fills two cache lines");

/// The spans of all polls in flight.
#[derive(Clone, Debug, Default)]
pub(in crate::swarm) struct PollSpans {
    spans: Pool<PollSpan>,
    sent_count: u64,
    /// The counts when the window opened and closed.
    marks: [PollCounts; 2],
}

#[derive(Clone, Copy, Debug, Default)]
struct PollCounts {
    sent: u64,
    in_flight: u64,
}

/// How much a quantity in progress grew over the window, compared with the number that started in it.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Growth {
    /// The number in progress at the end of the window, minus that at its start.
    pub increase: f64,
    /// The number that started in the window.
    pub started: f64,
}

impl PollSpan {
    /// A request has five segments: a wait and a service at each end, and the network. The reply adds only three,
    /// because its sending is part of the request's handling.
    const SEGMENTS_MAX: usize = 8;

    /// The span of a poll that is sent now.
    #[inline(always)]
    pub(in crate::swarm) fn new(asker: AgentId, asked: AgentId, topic: Tag, now: SimTime) -> PollSpan {
        PollSpan {
            end: PollEnd { asker, asked, seen_at: SimTime::MAX },
            topic,
            sent_at: now,
            accounted_until: now,
            parts: [Part::Wire; PollSpan::SEGMENTS_MAX],
            ends_at: [SimTime::ZERO; PollSpan::SEGMENTS_MAX],
            segment_count: 0,
            extra_segments: Box::default(),
            is_open: true,
        }
    }

    #[inline(always)]
    fn charge(&mut self, until: SimTime, part: Part) {
        if until <= self.accounted_until {
            return;
        }
        self.accounted_until = until;
        let segment = usize::from(self.segment_count);
        if segment >= Self::SEGMENTS_MAX {
            return self.add_extra_segment(until, part);
        }
        (self.ends_at[segment], self.parts[segment]) = (until, part);
        self.segment_count += 1;
    }

    #[cold]
    fn add_extra_segment(&mut self, until: SimTime, part: Part) {
        self.extra_segments = self.extra_segments.iter().copied().chain([(until, part)]).collect();
    }

    /// The end and the latency component of each segment, in order.
    pub(in crate::swarm) fn segments(&self) -> impl Iterator<Item = (SimTime, Part)> {
        let first = self.ends_at.into_iter().zip(self.parts).take(self.segment_count.into());
        first.chain(self.extra_segments.iter().copied())
    }
}

impl TaskId {
    const POLL: u32 = 1 << 30;

    /// Whether this id refers to a poll. Only valid for an id that does not refer to a task.
    #[inline]
    pub(in crate::swarm) fn is_poll(self) -> bool {
        self.0 & TaskId::POLL != 0
    }

    #[inline]
    fn poll_index(self) -> usize {
        (self.0 & !(TaskId::BRANCH | TaskId::POLL)) as usize
    }
}

impl PollSpans {
    /// Adds a span. Returns the id that the poll's messages carry in place of a task.
    #[inline(always)]
    pub(in crate::swarm) fn open(&mut self, span: PollSpan) -> TaskId {
        self.sent_count += 1;
        TaskId(self.spans.insert(span) | TaskId::BRANCH | TaskId::POLL)
    }

    /// Ends a poll. Its span can be read until the next one is opened.
    #[inline]
    pub(in crate::swarm) fn close(&mut self, poll: TaskId) -> PollEnd {
        let index = poll.poll_index();
        assert!(self.spans[index].is_open, "a poll ends once");
        self.spans[index].is_open = false;
        self.spans.release(index as u32);
        self.spans[index].end
    }

    #[inline]
    pub(in crate::swarm) fn get(&self, poll: TaskId) -> &PollSpan {
        &self.spans[poll.poll_index()]
    }

    /// Records the instant whose state the reply carries. Returns the agent that gets the reply.
    #[inline]
    pub(in crate::swarm) fn answer(&mut self, poll: TaskId, now: SimTime) -> AgentId {
        let end = &mut self.spans[poll.poll_index()].end;
        end.seen_at = now;
        end.asker
    }

    #[inline(always)]
    pub(in crate::swarm) fn charge(&mut self, poll: TaskId, until: SimTime, part: Part) {
        self.spans[poll.poll_index()].charge(until, part);
    }

    pub(in crate::swarm) fn in_flight(&self) -> impl Iterator<Item = &PollSpan> {
        self.spans.iter().filter(|span| span.is_open)
    }

    /// Prefetches the span that `id` names, if it names one.
    #[inline]
    pub(in crate::swarm) fn prefetch(&self, id: TaskId) {
        if id.is_poll()
            && let Some(span) = self.spans.get(id.poll_index())
        {
            prefetch_read(span);
            prefetch_read(&span.ends_at);
        }
    }

    /// Records the counts at the start (0) or the end (1) of the window.
    pub(in crate::swarm) fn mark(&mut self, edge: usize) {
        self.marks[edge] = PollCounts { sent: self.sent_count, in_flight: self.spans.count() as u64 };
    }

    /// The growth of the polls in flight over the window.
    pub(in crate::swarm) fn growth(&self) -> Growth {
        let [first, last] = self.marks;
        Growth {
            increase: last.in_flight as f64 - first.in_flight as f64,
            started: last.sent as f64 - first.sent as f64,
        }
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
    fn a_span_has_one_segment_for_each_component_that_took_time() {
        let mut span = PollSpan::new(AgentId(0), AgentId(1), Tag::NONE, at(10));
        for (until, part) in [(10, Part::StationWait), (13, Part::StationService), (20, Part::Wire)] {
            span.charge(at(until), part);
        }
        assert_eq!(
            span.segments().collect::<Vec<_>>(),
            [(at(13), Part::StationService), (at(20), Part::Wire)]
        );
        // A step that finished at 12 ns is charged only with the rest of the span.
        let mut task = Task::new(Work::default(), at(0), 0, 0);
        task.charge(at(12), Part::Decide);
        span.segments().for_each(|(until, part)| task.charge(until, part));
        assert_eq!(task.parts_ns()[Part::StationService as usize], 1);
        assert_eq!(task.parts_ns()[Part::Wire as usize], 7);
    }
}
