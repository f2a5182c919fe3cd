//! Outcome routing: packets are routed to agents with similar problems, without a hub.
//!
//! ```text
//! emit       agent ──publish──▶ … ──▶ owner ──push──▶ subscribers          once per band
//!                                     owner ──publish──▶ other holders      replication
//! consult    agent ──pull─────▶ … ──▶ holder
//!            agent ◀──answer───────── holder                               the agent waits
//!                                     holder ──subscribe──▶ owner           unless the holder is the owner
//! interest   agent ──subscribe▶ … ──▶ owner
//! upkeep     agent ──join─────▶ … ──▶ owner of a finger ──finger─▶ agent    after churn, with a DHT
//!            holder ──publish──▶ new holder                                the bucket's packets
//!            agent 0 ──index_update──▶ down a tree of all agents           after changes to the index
//! ```
//!
//! A problem's signature is split into bands, and each value of a band is a bucket. The agent that owns a bucket's key
//! is its *rendezvous agent*. If `holders` is greater than 1, the owner's successors hold replicas of the bucket. With
//! `route = "dht"`, messages are forwarded from agent to agent along Chord fingers or Kademlia contacts, and each hop
//! is a job at an inbox. With `route = "index"`, they go directly to a holder. So they do with `route = "topic"`,
//! where a problem has only one bucket: that of its topic.
//!
//! A job includes sending the messages that it causes: a hop takes handle + send, and a publish at the owner takes
//! handle + one send per replica and subscriber. An agent starts a publish, pull or subscription with one job that has
//! one send per band.
//!
//! A pull also subscribes the agent. With `mode = "push"` there are no pulls, so an agent subscribes to each unknown
//! problem that it encounters. With `delivery = "at_most_once"`, lost packets, replicas and subscriptions are not
//! resent. Pulls and answers are resent, because an agent waits for them, but a pull misses at an agent that has crashed.
//!
//! A popular bucket makes its rendezvous agent a hot spot. Replicas spread its pulls, although with Chord they all
//! still pass through the owner's predecessor. `split = true` spreads all of the bucket's messages by signature, which
//! keeps messages about the same problem together.
//!
//! A bucket loses its packets if all its holders change or if it is split, and loses its subscriptions if its owner
//! changes. With `takeover`, an agent leaves the overlay when its fault has lasted that long, and returns at its repair.
//!
//! *Modeled costs*: sending, network transit and handling of every hop, push, replica, answer, subscription and
//! renewal; with churn, the lookups for each finger or prefix, the packets handed over to new holders, and index
//! updates.
//! *Not modeled*: searching a bucket (unless `look_up` is set), building the initial overlay and index, repairing
//! routing tables (they are correct immediately after each change), and tracking the other holders.

mod bucket;
mod chord;
mod description;
mod directory;
mod evictions;
mod holders;
mod kademlia;
mod node_ids;
mod overlay;
mod parameters;
mod payload;
mod publishing;
mod pulling;
mod receivers;
mod replication;
mod subscriptions;
mod upkeep;

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::{Sampler, Samplers, mixed};
use ceiling_outcome::Signature;

use self::directory::Directory;
use self::evictions::Published;
use self::node_ids::NodeIds;
use self::overlay::Overlay;
pub use self::parameters::{Bands, Dht, Mode, OutcomeRoutingParameters, Route};
use self::payload::{Payload, payload_and_band};
use self::receivers::Receivers;
use self::upkeep::Upkeep;
use super::agent_at;
use super::registry::{Contradiction, LearningParameters};
use super::shared_payloads::{Answers, SharedPayloads};
use crate::swarm::duties::LearningDuties;
use crate::swarm::matcher::Matcher;
use crate::swarm::{
    AgentId, Fabric, Kind, Learning, Message, Packet, Party, Ports, Problem, Reach, Readiness, TaskId, Timer,
};

/// The runtime state of outcome routing.
#[derive(Clone, Debug)]
pub struct OutcomeRouting {
    parameters: OutcomeRoutingParameters,
    look_up: Sampler,
    /// Whether searching a bucket takes no CPU time.
    is_search_free: bool,
    request_bytes: u32,
    matcher: Matcher,
    directory: Directory,
    published: Published,
    payloads: SharedPayloads<Payload>,
    answers: Answers,
    upkeep: Upkeep,
    /// Reusable buffer for the receivers of the packet being pushed.
    receivers: Receivers,
}

/// The number of buckets with `route = "topic"`. Routing by topic was measured on real queries with this number.
const TOPIC_COUNT: u64 = 64;

const PUBLISH: Kind = Kind(Kind::LEARNING);
const PUSH: Kind = Kind(Kind::LEARNING + 1);
const PULL: Kind = Kind(Kind::LEARNING + 2);
const ANSWER: Kind = Kind(Kind::LEARNING + 3);
const SUBSCRIBE: Kind = Kind(Kind::LEARNING + 4);
const JOIN: Kind = Kind(Kind::LEARNING + 5);
const FINGER: Kind = Kind(Kind::LEARNING + 6);
const INDEX_UPDATE: Kind = Kind(Kind::LEARNING + 7);

impl LearningParameters for OutcomeRoutingParameters {
    type Plane = OutcomeRouting;
    const SUMMARY: &'static str = "outcomes are routed to agents with similar problems, without a hub";
    const EXAMPLE: &'static str = r#"[topology.learning.outcome_routing]
route = "dht"
mode = "both"
bands = "8x8"
"#;

    fn contradiction(&self) -> Option<Contradiction> {
        if self.index_interval.is_zero() && (self.split || self.churn.is_some()) {
            return Some(Contradiction {
                key: "index_interval",
                message: "the index interval is zero, so simulated time would never advance",
                help: "use a duration greater than zero, such as \"10 s\"",
            });
        }
        if self.route == Route::Topic && (self.split || self.bands != Bands::Eight) {
            return Some(Contradiction {
                key: if self.split { "split" } else { "bands" },
                message: "`route = \"topic\"` has one bucket per topic, and does not use the bits of a signature",
                help: "remove this key, or set `route = \"index\"`",
            });
        }
        let splits_over_dht = self.split && self.route == Route::Dht;
        splits_over_dht.then_some(Contradiction {
            key: "split",
            message: "`split` does not work with `route = \"dht\"`, which cannot notify agents of a split",
            help: "set `route = \"index\"`, or remove `split` and set `holders = 3` to spread the pulls of \
                 a hot bucket",
        })
    }

    fn prepare(&self, samplers: &mut Samplers<'_>) -> OutcomeRouting {
        OutcomeRouting {
            look_up: samplers.make("look_up", &self.look_up),
            is_search_free: false,
            request_bytes: Message::length(self.request_bytes),
            parameters: self.clone(),
            matcher: Matcher::default(),
            directory: Directory::default(),
            published: Published::default(),
            payloads: SharedPayloads::default(),
            answers: Answers::default(),
            upkeep: Upkeep::default(),
            receivers: Receivers::default(),
        }
    }
}

impl OutcomeRouting {
    fn pulls(&self) -> bool {
        self.parameters.mode != Mode::Push
    }

    fn pushes(&self) -> bool {
        self.parameters.mode != Mode::Pull
    }

    /// The bits that select the buckets of `problem`.
    #[inline(always)]
    fn address<P: Ports>(&self, problem: Problem, fabric: &Fabric<P>) -> Signature {
        self.address_of(problem.signature, || fabric.topic(problem))
    }

    #[inline(always)]
    fn address_of(&self, signature: Signature, topic: impl FnOnce() -> u64) -> Signature {
        match self.parameters.route {
            Route::Topic => Signature::from_bits(mixed(topic(), 0) % TOPIC_COUNT),
            Route::Dht | Route::Index => signature,
        }
    }

    /// Builds an agent-to-agent message that belongs to no task.
    #[inline]
    fn message(&self, from: AgentId, to: AgentId, bytes: u32, kind: Kind) -> Message {
        Message::new(Party::Station(from.inbox()), to.inbox(), TaskId::NONE, bytes, kind)
    }

    /// Sends a one-way message, subject to `delivery`. The job that just ended included the CPU time for sending.
    #[inline(always)]
    fn reply_expendable<P: Ports>(&self, message: Message, fabric: &mut Fabric<P>) {
        fabric.reply(Message { is_expendable: self.is_at_most_once(), ..message });
    }

    /// Whether lost one-way messages are dropped instead of resent.
    fn is_at_most_once(&self) -> bool {
        self.parameters.delivery.is_at_most_once()
    }

    /// The bucket that a publish or a subscription is for.
    #[inline(always)]
    fn bucket_of(&mut self, message: &Message) -> usize {
        let (payload, band) = payload_and_band(message.tag);
        self.directory.bucket(self.payloads.get(payload).address, band)
    }

    #[inline(always)]
    fn is_at_owner(&self, message: &Message, bucket: usize) -> bool {
        self.directory.owner(bucket) == agent_at(message)
    }

    /// The next hop from `at` to the owner of `bucket`, which must be another agent.
    #[inline(always)]
    fn hop(&mut self, at: AgentId, bucket: usize) -> AgentId {
        let owner = self.directory.owner(bucket);
        match self.parameters.route {
            Route::Dht => self.directory.overlay.hop_to_bucket(at, &self.directory.buckets[bucket], owner),
            Route::Index | Route::Topic => owner,
        }
    }

    /// The first hop from `from` to the owner of a bucket of `address`; `None` if `from` is the owner.
    #[inline(always)]
    fn first_hop(&mut self, from: AgentId, bucket: usize, address: Signature) -> Option<AgentId> {
        let owner = self.directory.owner(bucket);
        if owner == from {
            return None;
        }
        if !self.directory.can_be_stale() {
            return Some(self.hop(from, bucket));
        }
        let known = self.directory.owner_known_to(from, address, self.directory.buckets[bucket].band);
        // A stale index may name the sender itself, which knows that it is no longer the owner.
        Some(if known == from { owner } else { known })
    }

    /// The number of a signature's buckets that take a message to reach, because `is_local` rejects them.
    #[inline(always)]
    fn remote_band_count(
        &mut self,
        signature: Signature,
        is_local: impl Fn(&Directory, usize) -> bool,
    ) -> usize {
        let mut count = 0;
        for band in 0..self.directory.band_count {
            let bucket = self.directory.bucket(signature, band);
            self.directory.prefetch_queue(bucket);
            count += usize::from(!is_local(&self.directory, bucket));
        }
        count
    }

    /// CPU time for an agent to send `count` messages of size `bytes`.
    fn sending<P: Ports>(bytes: u32, count: usize, fabric: &Fabric<P>) -> SimDuration {
        super::sending(bytes, count, fabric)
    }

    /// Forwards a routed message to its next hop.
    #[inline(always)]
    fn forward<P: Ports>(&self, message: Message, next: AgentId, fabric: &mut Fabric<P>) {
        let from = Party::Station(message.to);
        let hop_count = message.hop_count.saturating_add(1);
        fabric.reply(Message { from, to: next.inbox(), hop_count, ..message });
    }
}

impl Learning for OutcomeRouting {
    const KINDS: &'static [&'static str] =
        &["publish", "push", "pull", "answer", "subscribe", "join", "finger", "index_update"];

    #[inline]
    fn duties(&self) -> &Self {
        self
    }

    #[inline]
    fn duties_mut(&mut self) -> &mut Self {
        self
    }

    fn start<P: Ports>(&mut self, fabric: &mut Fabric<P>) {
        let OutcomeRoutingParameters { dht, prefix_contacts, holders, .. } = &self.parameters;
        let node_ids = NodeIds::new(fabric.seed(), fabric.agent_count());
        let mut overlay = Overlay::new(node_ids, *dht, prefix_contacts.get() as usize);
        if self.parameters.route == Route::Dht && self.parameters.churn.is_none() {
            overlay.store_fingers();
        }
        self.matcher = fabric.matcher().with_capacity(self.parameters.bucket_packets as usize);
        self.directory =
            Directory::new(overlay, self.parameters.band_count(), holders.get() as usize, &self.matcher);
        self.is_search_free = self.look_up.is_zero() && fabric.scan_demand(1).is_zero();
        if self.pulls() {
            fabric.look_up_at_start(Reach::Matching);
            fabric.miss_at_dead_stations(PULL, ANSWER);
        }
        self.start_upkeep(fabric);
        if self.pushes() {
            self.start_leases(fabric);
        }
    }

    fn on_consult<P: Ports>(&mut self, agent: AgentId, task: TaskId, fabric: &mut Fabric<P>) -> Readiness {
        let problem = fabric.task(task).work.problem;
        if !problem.is_some() || fabric.is_known(agent, problem) {
            return Readiness::Ready;
        }
        if self.pulls() {
            return self.begin_pull(agent, task, fabric);
        }
        self.subscribe(agent, problem.signature, self.address(problem, fabric), fabric);
        Readiness::Ready
    }

    fn on_concluded<P: Ports>(
        &mut self,
        agent: AgentId,
        _problem: Problem,
        packet: Option<Packet>,
        fabric: &mut Fabric<P>,
    ) {
        if let Some(packet) = packet {
            self.publish(agent, packet, fabric);
        }
    }

    #[inline(always)]
    fn is_free<P: Ports>(&self, message: &Message, fabric: &Fabric<P>) -> bool {
        if !fabric.costs().handle.is_zero() {
            return false;
        }
        let sends = !matches!(message.kind, ANSWER | PUSH | FINGER);
        fabric.inbox_handling(message.bytes).is_zero()
            && (!sends || Self::sending(message.bytes, 1, fabric).is_zero())
            && (message.kind != PULL || self.is_search_free)
    }

    #[inline(always)]
    fn demand<P: Ports>(&mut self, message: &mut Message, fabric: &mut Fabric<P>) -> SimDuration {
        let handling = fabric.inbox_handling(message.bytes);
        match message.kind {
            PUBLISH => handling + self.publish_demand(message, fabric),
            PULL => handling + self.pull_demand(message, fabric),
            ANSWER | PUSH => handling,
            _ => handling + self.upkeep_demand(message, fabric),
        }
    }

    #[inline(always)]
    fn on_handled<P: Ports>(&mut self, message: Message, fabric: &mut Fabric<P>) {
        match message.kind {
            PUBLISH => self.on_publish_handled(message, fabric),
            PUSH => self.on_push_handled(message, fabric),
            PULL => self.on_pull_handled(message, fabric),
            ANSWER => self.on_answer_handled(message, fabric),
            _ => self.on_upkeep_handled(message, fabric),
        }
    }

    fn on_served<P: Ports>(&mut self, job: Message, fabric: &mut Fabric<P>) {
        let agent = agent_at(&job);
        match job.kind {
            PULL => self.on_pulls_sent(agent, job.task, fabric),
            JOIN => self.look_up_contacts(agent, fabric),
            INDEX_UPDATE => self.forward_index_update(agent, job.bytes, job.tag, fabric),
            _ => self.send_to_all_bands(agent, job, fabric),
        }
    }

    fn on_lost<P: Ports>(&mut self, message: Message, _fabric: &mut Fabric<P>) {
        if matches!(message.kind, PUBLISH | PUSH | SUBSCRIBE) {
            self.payloads.release(payload_and_band(message.tag).0);
        }
    }

    fn on_timer_fired<P: Ports>(&mut self, timer: Timer, fabric: &mut Fabric<P>) {
        self.on_upkeep_due(timer, fabric);
    }

    /// Every agent can receive the outcomes of every other agent through the rendezvous agents.
    fn synthesis_paths(&self, agent_count: u32) -> u64 {
        super::pairs(agent_count)
    }
}

impl LearningDuties for OutcomeRouting {
    fn on_presence_changed<P: Ports>(&mut self, agent: AgentId, is_gone: bool, fabric: &mut Fabric<P>) {
        self.upkeep.note_presence(agent, is_gone, fabric);
    }

    fn asks_agents(&self) -> bool {
        self.pulls()
    }

    fn reads_signatures(&self) -> bool {
        self.parameters.route != Route::Topic || self.pushes()
    }
}
