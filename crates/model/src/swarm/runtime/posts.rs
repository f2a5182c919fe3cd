//! The path of a post from its sender to its receivers.
//!
//! ```text
//! without a coordinator:  sender ──▶ receiver              the sender sends one message to each
//! with coordinators:      sender ──▶ hub ──▶ receiver      each sends one message to each next station
//!                                        └─▶ hub ──▶ receiver
//! ```
//!
//! Each message is an *envelope*, which names the receivers that are reached through its next station. It costs CPU time
//! where it is sent and handled, and is sent again if it is lost. Its request waits for it. A post of an agent to itself is
//! no message, and neither is any post under a plane without messages, but a network partition holds that too.

use ceiling_core::kernel::{Pool, SimDuration};

use super::bodies::Posting;
use super::engine::Engine;
use super::execution::Executor;
use super::messaging::Messaging;
use super::workflows::{self, steps};
use crate::swarm::state::job::Stage;
use crate::swarm::{AgentId, Fate, Kind, Message, Part, Party, Ports, StationId, Tag};

/// The length of a post. It is assumed, as are those of the planes' messages.
pub(in crate::swarm) const BYTES: u32 = 512;

/// The posts that are on their way.
#[derive(Default)]
pub(in crate::swarm) struct Posts {
    /// A message's tag is the index.
    envelopes: Pool<Envelope>,
    /// The receivers of the envelopes that list them.
    lists: Pool<Vec<AgentId>>,
    /// The envelopes without a message that a network partition holds.
    held: Vec<u32>,
    /// The receivers of the envelope that was routed last, each with its next station if that is not its inbox.
    hops: Vec<(Option<StationId>, AgentId)>,
}

#[derive(Clone, Copy)]
struct Envelope {
    /// The post, with the envelope's own latency account.
    posting: Posting,
    receivers: Receivers,
}

#[derive(Clone, Copy)]
enum Receivers {
    /// All of the post. They are listed only when a coordinator sends to them, so a queue of posts stays small.
    All,
    /// Those in the list with this index.
    Listed(u32),
    One(AgentId),
}

impl Posts {
    /// Sends a post to the coordinator `relay`, or else straight to each receiver.
    #[inline(never)]
    pub(in crate::swarm) fn send<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        messaging: &mut Messaging,
        executor: &mut Executor<P>,
        posting: &Posting,
        relay: Option<StationId>,
    ) {
        let from = posting.sender.inbox();
        if posting.receivers().all(|receiver| receiver == posting.sender) {
            return self.hand_over(engine, executor, posting);
        }
        count_messages(engine, posting);
        if let Some(relay) = relay {
            let message = self.message(engine, posting, Receivers::All, from, relay);
            return messaging.send(engine, message, SimDuration::ZERO);
        }
        for receiver in posting.receivers() {
            if is_over_budget(engine) {
                return;
            }
            if posting.is_missed_by(receiver, engine) {
                continue;
            }
            let message = self.message(engine, posting, Receivers::One(receiver), from, receiver.inbox());
            messaging.send(engine, message, SimDuration::ZERO);
        }
    }

    /// Delivers a post without messages. If a full inbox abandons the request, the sender stops too.
    #[inline(never)]
    pub(in crate::swarm) fn hand_over<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        executor: &mut Executor<P>,
        posting: &Posting,
    ) {
        count_messages(engine, posting);
        for receiver in posting.receivers() {
            if is_over_budget(engine) {
                return;
            }
            if posting.is_missed_by(receiver, engine) {
                continue;
            }
            if engine.are_separated(posting.sender, receiver) {
                let envelope = self.open(engine, posting, Receivers::One(receiver));
                self.held.push(envelope);
            } else if !executor.deliver(engine, posting, receiver) && engine.inboxes.present().cancels() {
                if let Some(origin) = engine.inboxes.present().cascades.open_origin(posting.account) {
                    engine.workflows.abort(origin.request, Fate::GivenUp);
                }
                return engine.abort(posting.account, Fate::GivenUp);
            }
        }
    }

    /// Delivers the posts that no network partition holds any longer.
    pub(in crate::swarm) fn resume_held<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        executor: &mut Executor<P>,
    ) {
        for index in std::mem::take(&mut self.held) {
            let Envelope { posting, receivers } = self.envelopes[index as usize];
            engine.charge(posting.account, Part::Retry);
            match receivers {
                Receivers::One(receiver) if engine.are_separated(posting.sender, receiver) => {
                    self.held.push(index);
                }
                _ => self.deliver(engine, executor, Tag(index)),
            }
        }
    }

    /// Gives the only receiver of an envelope its turn, unless the post was lost with its sender.
    #[inline(never)]
    pub(in crate::swarm) fn deliver<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        executor: &mut Executor<P>,
        tag: Tag,
    ) {
        let Envelope { posting, receivers: Receivers::One(receiver) } = self.envelopes[tag.0 as usize] else {
            unreachable!("an envelope for an inbox has one receiver")
        };
        let is_dropped = !engine.is_aborted(posting.account) && !executor.deliver(engine, &posting, receiver);
        if is_dropped && engine.inboxes.present().cancels() {
            engine.abort(posting.account, Fate::GivenUp);
        }
        self.close(engine, executor, tag);
    }

    /// Finds the next station of each receiver of an envelope. Returns the number of different ones.
    #[inline]
    pub(in crate::swarm) fn route(
        &mut self,
        tag: Tag,
        next_relay: impl Fn(AgentId) -> Option<StationId>,
    ) -> usize {
        self.list_receivers(tag);
        self.hops.iter_mut().for_each(|(relay, receiver)| *relay = next_relay(*receiver));
        self.group_hops()
    }

    #[inline(never)]
    fn list_receivers(&mut self, tag: Tag) {
        let Envelope { posting, receivers } = self.envelopes[tag.0 as usize];
        self.hops.clear();
        match receivers {
            Receivers::All => self.hops.extend(posting.receivers().map(|receiver| (None, receiver))),
            Receivers::Listed(list) => {
                self.hops.extend(self.lists[list as usize].iter().map(|one| (None, *one)));
            }
            Receivers::One(receiver) => self.hops.push((None, receiver)),
        }
    }

    /// Puts the receivers with the same next coordinator together. All keep their order, in which they get their turns.
    #[inline(never)]
    fn group_hops(&mut self) -> usize {
        if self.hops.iter().any(|(relay, _)| relay.is_some()) {
            let first = self.hops[0].1;
            self.hops.sort_unstable_by_key(|(relay, receiver)| (*relay, receiver.0.wrapping_sub(first.0)));
        }
        self.hops.chunk_by(share_a_message).count()
    }

    /// Sends the envelope that was [routed](Posts::route) last on from the coordinator that has handled `message`.
    #[inline(never)]
    pub(in crate::swarm) fn forward<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        messaging: &mut Messaging,
        executor: &mut Executor<P>,
        message: &Message,
    ) {
        let posting = self.envelopes[message.tag.0 as usize].posting;
        let hops = std::mem::take(&mut self.hops);
        let is_lost = engine.is_aborted(posting.account);
        for group in hops.chunk_by(share_a_message).filter(|_| !is_lost) {
            let (to, receivers) = match group[0] {
                (None, receiver) if posting.is_missed_by(receiver, engine) => continue,
                (None, receiver) => (receiver.inbox(), Receivers::One(receiver)),
                (Some(relay), _) => {
                    let list = self.lists.reuse_or(Vec::new);
                    self.lists[list as usize].extend(group.iter().map(|(_, receiver)| receiver));
                    (relay, Receivers::Listed(list))
                }
            };
            let next = self.message(engine, &posting, receivers, message.to, to);
            messaging.send_at_once(engine, next);
        }
        self.hops = hops;
        self.close(engine, executor, message.tag);
    }

    /// A message with a new envelope.
    fn message<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        posting: &Posting,
        receivers: Receivers,
        from: StationId,
        to: StationId,
    ) -> Message {
        let index = self.open(engine, posting, receivers);
        let account = self.envelopes[index as usize].posting.account;
        Message { tag: Tag(index), ..Message::new(Party::Station(from), to, account, BYTES, Kind::POST) }
    }

    fn open<P: Ports>(&mut self, engine: &mut Engine<P>, posting: &Posting, receivers: Receivers) -> u32 {
        let mut posting = *posting;
        posting.account = steps::open_account(engine, posting.account);
        let account = engine.tasks.get_mut(posting.account);
        account.clear_agent();
        account.work.key = posting.key;
        engine.inboxes.present().cascades.add_waiting(posting.account, posting.sender);
        self.envelopes.insert(Envelope { posting, receivers })
    }

    fn close<P: Ports>(&mut self, engine: &mut Engine<P>, executor: &mut Executor<P>, tag: Tag) {
        let Envelope { posting, receivers } = self.envelopes[tag.0 as usize];
        self.envelopes.release(tag.0);
        if let Receivers::Listed(list) = receivers {
            self.lists[list as usize].clear();
            self.lists.release(list);
        }
        let origin = engine.inboxes.present().cascades.end_turn(posting.account, false);
        workflows::leave_cascade(engine, executor, posting.account, origin);
    }
}

/// Keeps a post that a coordinator has handled there for `delay`, until it is replicated.
pub(in crate::swarm) fn replicate<P: Ports>(engine: &mut Engine<P>, message: Message, delay: SimDuration) {
    let timer = engine.stations.jobs.insert(message, Stage::Timer);
    engine.retry_after(timer, delay);
}

fn share_a_message(one: &(Option<StationId>, AgentId), other: &(Option<StationId>, AgentId)) -> bool {
    one.0.is_some() && one.0 == other.0
}

fn count_messages<P: Ports>(engine: &mut Engine<P>, posting: &Posting) {
    if engine.is_measuring() {
        engine.inboxes.present().count_messages(posting.receiver_count());
    }
}

/// Whether the run ends after this event anyway.
fn is_over_budget<P: Ports>(engine: &Engine<P>) -> bool {
    engine.tasks.count() > engine.settings.budget.in_flight
}
