//! Polling: an agent learns that a step is done from the reply to one of its polls.
//!
//! The task of the next step is then charged with the gap until that poll was sent, and with the poll's span. If the
//! poll was sent before the step was done, only the rest of its span is charged.

use ceiling_core::kernel::SimTime;

use crate::swarm::runtime::accounting::poll_spans::PollSpan;
use crate::swarm::runtime::engine::Engine;
use crate::swarm::{AgentId, Message, Part, PollEnd, Ports, Tag, TaskId};

/// A completed step whose successor has not been notified.
#[derive(Clone, Copy, Debug)]
pub(in crate::swarm) struct Unseen {
    /// The task of the next step. Its latency has been charged up to the end of the previous step.
    pub(in crate::swarm) task: TaskId,
    /// The agent that did the previous step.
    pub(in crate::swarm) asked: AgentId,
    pub(in crate::swarm) topic: Tag,
    /// The bytes of context that the reply has to carry.
    pub(in crate::swarm) context_bytes: u32,
}

/// The results that wait for a poll.
#[derive(Clone, Debug, Default)]
pub(in crate::swarm) struct Polling {
    /// By the agent that polls.
    unseen: Vec<Vec<Unseen>>,
}

impl Polling {
    pub(in crate::swarm) fn add(&mut self, asker: AgentId, result: Unseen) {
        if self.unseen.len() <= asker.index() {
            self.unseen.resize(asker.index() + 1, Vec::new());
        }
        self.unseen[asker.index()].push(result);
    }

    /// The bytes of context that a reply to `poll` would carry now.
    pub(in crate::swarm) fn context_bytes<P: Ports>(&self, engine: &Engine<P>, poll: &Message) -> u32 {
        let span = engine.latency.polls().get(poll.task);
        let reported = self.unseen_by(span.end.asker).iter().filter(|result| reports(engine, span, result));
        reported.map(|result| result.context_bytes).fold(0, u32::saturating_add)
    }

    /// Ends a poll with its reply. Charges the tasks that the reply reports, and appends them to `reported`.
    pub(in crate::swarm) fn receive<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        reply: &Message,
        reported: &mut Vec<TaskId>,
    ) -> PollEnd {
        let end = engine.latency.polls_mut().close(reply.task);
        if self.unseen_by(end.asker).iter().all(|result| result.asked != end.asked) {
            return end;
        }
        let span = engine.latency.polls().get(reply.task).clone();
        self.remove_where(end.asker, |result| {
            let is_reported = reports(engine, &span, result);
            if is_reported {
                charge_span(engine, &span, result.task);
                reported.push(result.task);
            }
            is_reported
        });
        end
    }

    /// Removes the results that wait for `asker` and for which `take` returns `true`.
    pub(in crate::swarm) fn remove_where(&mut self, asker: AgentId, mut take: impl FnMut(&Unseen) -> bool) {
        if let Some(unseen) = self.unseen.get_mut(asker.index()) {
            unseen.retain(|result| !take(result));
        }
    }

    /// Removes the results that wait for a poll from or to an agent that `is_dropped`, and returns their tasks.
    pub(in crate::swarm) fn take_all_of(&mut self, is_dropped: impl Fn(AgentId) -> bool) -> Vec<TaskId> {
        let mut tasks = Vec::new();
        for (asker, unseen) in (0..).map(AgentId).zip(&mut self.unseen) {
            let taken = unseen.extract_if(.., |result| is_dropped(asker) || is_dropped(result.asked));
            tasks.extend(taken.map(|result| result.task));
        }
        tasks
    }

    /// Charges the unreported results at the end of the run, with the first poll in flight that would report each.
    pub(in crate::swarm) fn charge_unseen<P: Ports>(&self, engine: &mut Engine<P>, until: SimTime) {
        let spans = std::mem::take(engine.latency.polls_mut());
        let mut spans: Vec<&PollSpan> = spans.in_flight().collect();
        spans.sort_by_key(|span| span.sent_at);
        for span in spans {
            for result in self.unseen_by(span.end.asker) {
                if reports(engine, span, result) {
                    charge_span(engine, span, result.task);
                }
            }
        }
        for result in self.unseen.iter().flatten() {
            engine.tasks.get_mut(result.task).charge(until, Part::PollGap);
        }
    }

    #[inline]
    fn unseen_by(&self, asker: AgentId) -> &[Unseen] {
        self.unseen.get(asker.index()).map_or(&[], Vec::as_slice)
    }
}

/// Whether the reply to a poll reports a result.
fn reports<P: Ports>(engine: &Engine<P>, span: &PollSpan, result: &Unseen) -> bool {
    let done_at = engine.tasks.get(result.task).accounted_until();
    result.asked == span.end.asked && result.topic == span.topic && done_at <= span.end.seen_at
}

fn charge_span<P: Ports>(engine: &mut Engine<P>, span: &PollSpan, task: TaskId) {
    for (until, part) in std::iter::once((span.sent_at, Part::PollGap)).chain(span.segments()) {
        engine.latency.charge_task_only(&mut engine.tasks, task, until, part);
    }
}
