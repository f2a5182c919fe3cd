//! Sends the rounds of polls, and handles their replies.

use ceiling_core::kernel::SimTime;

use super::waiting_steps::Waiter;
use super::{AGENT_POLL_TIMER, POLL, PointToPoint, STEP_POLL_TIMER, Standing, Watch, agents_of, timer};
use crate::swarm::{AgentId, Fabric, Message, PollEnd, Ports, Tag};

impl PointToPoint {
    /// Runs one round of polls for a waiting step.
    pub(super) fn poll_for_step<P: Ports>(&mut self, slot: u32, fabric: &mut Fabric<P>) {
        if !self.waiting.on_timer(slot) {
            return;
        }
        fabric.set_timer(self.poll_interval, timer(STEP_POLL_TIMER, slot));
        let Waiter { asker, partners, unknown, outstanding, .. } = *self.waiting.get_mut(slot);
        if outstanding >= self.outstanding_max {
            return;
        }
        for step in unknown.iter() {
            match self.watch {
                Watch::Role => {
                    let role = fabric.blueprint().steps[usize::from(step)].role;
                    self.targets.extend(agents_of(fabric.teams()[usize::from(role)]));
                }
                _ => self.targets.push(partners.at(step, fabric)),
            }
        }
        self.waiting.get_mut(slot).outstanding += self.send_polls(asker, Tag(slot), fabric);
    }

    /// Runs one round of polls for an agent with `role_standing`.
    pub(super) fn poll_for_agent<P: Ports>(&mut self, asker: AgentId, fabric: &mut Fabric<P>) {
        fabric.set_timer(self.poll_interval, timer(AGENT_POLL_TIMER, asker.0));
        let Standing { role, outstanding } = self.standing[asker.index()];
        if outstanding >= self.outstanding_max {
            return;
        }
        for role in &self.preceding[usize::from(role)] {
            self.targets.extend(agents_of(fabric.teams()[usize::from(*role)]));
        }
        self.standing[asker.index()].outstanding += self.send_polls(asker, Tag::NONE, fabric);
    }

    /// Sends one poll to each distinct agent in `self.targets`, except the poller. Returns the number sent.
    fn send_polls<P: Ports>(&mut self, asker: AgentId, waiter: Tag, fabric: &mut Fabric<P>) -> u32 {
        let mut asked = std::mem::take(&mut self.targets);
        asked.sort_unstable();
        asked.dedup();
        asked.retain(|agent| *agent != asker);
        let poll_count = asked.len() as u32;
        asked.drain(..).for_each(|agent| fabric.poll(asker, agent, waiter, self.poll_bytes, POLL));
        self.targets = asked;
        poll_count
    }

    /// Handles a reply, and accepts the hand-offs of the steps that it reports as done.
    pub(super) fn on_replied<P: Ports>(&mut self, reply: Message, fabric: &mut Fabric<P>) {
        let mut reported = std::mem::take(&mut self.reported);
        let PollEnd { asker, asked, seen_at } = fabric.hear(&reply, &mut reported);
        self.end_poll(asker, reply.tag, Some((asked, seen_at)), fabric);
        reported.drain(..).for_each(|task| self.accept(task, asker, fabric));
        self.reported = reported;
    }

    /// Ends a poll. `seen` holds the polled agent and the time of its reported state, or is `None` if the poll or its
    /// reply was lost.
    pub(super) fn end_poll<P: Ports>(
        &mut self,
        asker: AgentId,
        waiter: Tag,
        seen: Option<(AgentId, SimTime)>,
        fabric: &Fabric<P>,
    ) {
        match waiter.get() {
            Some(slot) => self.waiting.end_poll(slot, seen, fabric),
            None => self.standing[asker.index()].outstanding -= 1,
        }
    }
}
