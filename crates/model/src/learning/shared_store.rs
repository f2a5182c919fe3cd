//! A single store, separate from the coordinators, that all agents insert into and query.
//!
//! ```text
//! emit       agent ──insert──▶ store                    one-way
//! consult    agent ──query───▶ store
//!            agent ◀──answer── store                    the agent waits
//! ```
//!
//! The store is a station with `cores` cores. An insert takes handle + insert, and a query takes handle + query + send.
//! A `cache` keeps the latest outcome of each problem and matches only identical problems. A `vector_index` also finds
//! similar problems by their signatures or cosines. A query sees the outcomes that were inserted before its service started. An
//! agent that has the identical problem in local memory does not query.
//!
//! `insert` and `query` are the demands at a size of 262,144 outcomes. With n outcomes, an operation takes
//!
//! demand × max(0, 1 + growth × log₂((1 + n) ÷ 262,144)),
//!
//! so each doubling of the store adds the fraction `growth` of the demand.
//!
//! *Modeled costs*: handling, inserting, querying and answering on the store's cores, as measured on a dedicated
//! server; sending and handling at the agents' inboxes; the network, including the size of each packet; the store's
//! memory.
//! *Not modeled*: computing a signature or key from a context; replication, sharding and persistence.
//!
//! If each of N agents makes one insert and one query per cycle of length Z, the store saturates when N (insert +
//! query) ÷ Z = cores, where both demands include their handling and sending.

mod description;
mod parameters;

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::Share;
use ceiling_core::random::{Address, Distribution, Purpose, Sampler, Samplers, mixed};
use ceiling_outcome::{LruCache, Outcome};

pub use self::parameters::{Eviction, SharedStoreParameters, StoreKind};
use super::registry::{Contradiction, LearningParameters};
use super::search_cost;
use super::shared_payloads::{Answers, SharedPayloads};
use crate::swarm::duties::LearningDuties;
use crate::swarm::matcher::Matcher;
use crate::swarm::outcome_store::OutcomeStore;
use crate::swarm::{
    AgentId, Discipline, Fabric, Filed, Kind, Learning, Message, Packet, Party, Ports, Problem, Reach,
    Readiness, ServiceProfile, StationId, StationShape, Tag, TaskId, View,
};

/// The runtime state of the shared store.
#[derive(Clone, Debug)]
pub struct SharedStore {
    parameters: SharedStoreParameters,
    insert: Sampler,
    query: Sampler,
    growth_ratio: f64,
    request_bytes: u32,
    station: StationId,
    handle: SimDuration,
    send: SimDuration,
    /// Whether the operation takes no CPU time at the store, for inserts (index 0) and queries (index 1).
    is_free: [bool; 2],
    matcher: Matcher,
    contents: Contents,
    payloads: SharedPayloads<Packet>,
    answers: Answers,
}

/// The stored outcomes.
#[derive(Clone, Debug)]
enum Contents {
    /// Keyed by problem.
    Cache(LruCache<Packet>),
    /// Searched by similarity.
    VectorIndex(Box<OutcomeStore>),
}

const INSERT: Kind = Kind(Kind::LEARNING);
const QUERY: Kind = Kind(Kind::LEARNING + 1);
const ANSWER: Kind = Kind(Kind::LEARNING + 2);

impl LearningParameters for SharedStoreParameters {
    type Plane = SharedStore;
    const SUMMARY: &'static str =
        "all agents write their outcomes to one store, and query it before each step";
    const EXAMPLE: &'static str = r#"[topology.learning.shared_store]
kind = "vector_index"
cores = 8
eviction = "lru"
"#;

    fn contradiction(&self) -> Option<Contradiction> {
        (self.profile == Some(ServiceProfile::Kafka)).then_some(Contradiction {
            key: "profile",
            message: "the `kafka` profile is a sequential log, which cannot look up outcomes by problem",
            help: "use `redis`, `postgres` or `pgvector`",
        })
    }

    fn prepare(&self, samplers: &mut Samplers<'_>) -> SharedStore {
        let parameters = self.with_profile();
        let growth_ratio = if parameters.is_cache() { 0.0 } else { search_cost::VECTOR_GROWTH_RATIO };
        let query = Distribution::Constant(parameters.default_query());
        let query = parameters.query.as_ref().unwrap_or(&query);
        SharedStore {
            insert: samplers.make("insert", parameters.insert.as_ref().unwrap_or(query)),
            query: samplers.make("query", query),
            growth_ratio: parameters.growth.map_or(growth_ratio, Share::get),
            request_bytes: Message::length(parameters.request_bytes),
            station: StationId(0),
            handle: SimDuration::ZERO,
            send: SimDuration::ZERO,
            is_free: [false; 2],
            matcher: Matcher::default(),
            contents: Contents::Cache(LruCache::new()),
            payloads: SharedPayloads::default(),
            answers: Answers::default(),
            parameters,
        }
    }
}

impl SharedStore {
    /// Scales `demand` to the current size of the store.
    fn scaled_to_size(&self, demand: SimDuration) -> SimDuration {
        search_cost::at_size(demand, self.growth_ratio, self.contents.len())
    }

    /// CPU time to insert the outcome in `message`.
    fn insert_demand<P: Ports>(&self, message: &Message, fabric: &Fabric<P>) -> SimDuration {
        let draw = if self.insert.is_constant() {
            0
        } else {
            let packet = self.payloads.get(message.tag.0);
            let (entity, index) = (packet.originator().0.into(), packet.emitted_at().as_ns());
            Address { seed: fabric.seed(), purpose: Purpose::Insert, entity, index }.block().draw(0)
        };
        self.scaled_to_size(self.insert.duration(draw))
    }

    /// CPU time to answer a query. Also performs the lookup, and stores the answer's index in the message's tag.
    fn query_demand<P: Ports>(&mut self, message: &mut Message, fabric: &Fabric<P>) -> SimDuration {
        let measured = self.parameters.profile.filter(|_| self.parameters.query.is_none());
        let own = match measured.and_then(|profile| profile.look_up(self.contents.len() as u64)) {
            Some(demand) => demand,
            None => self.scaled_to_size(fabric.sample(&self.query, message.task, QUERY)),
        };
        let own = own + self.scan_demand(self.contents.len(), fabric);
        message.tag = self.look_up(message.task, fabric).map_or(Tag::NONE, Tag);
        own + fabric.costs().sending(self.send, self.answer_bytes(message.tag))
    }

    /// CPU time to compare a query with `outcome_count` outcomes. A cache finds its entry by key.
    fn scan_demand<P: Ports>(&self, outcome_count: usize, fabric: &Fabric<P>) -> SimDuration {
        fabric.scan_demand(if self.parameters.kind == StoreKind::Cache { 0 } else { outcome_count })
    }

    /// Looks up outcomes for the problem of `task`. Returns the index of the answer, or `None` if nothing matches.
    fn look_up<P: Ports>(&mut self, task: TaskId, fabric: &Fabric<P>) -> Option<u32> {
        let policy = &self.matcher.policy;
        let problem = fabric.task(task).work.problem;
        let moment = fabric.moment(self.station);
        let key = key_of(problem, fabric.task(task).view());
        let is_lru = self.parameters.eviction == Eviction::Lru;
        self.answers.insert(policy.top_k, |ranking| match &mut self.contents {
            Contents::Cache(cache) => {
                let known = cache.get(key);
                if let Some(score) = known.and_then(|packet| self.matcher.score(packet, problem, moment)) {
                    ranking.offer(score, known.expect("a score implies a cached packet"), policy.top_k);
                    if is_lru {
                        cache.touch(key);
                    }
                }
            }
            Contents::VectorIndex(index) => {
                index.rank(problem, moment, ranking);
                if is_lru {
                    index.touch(ranking);
                }
            }
        })
    }

    fn answer_bytes(&self, answer: Tag) -> u32 {
        self.request_bytes.saturating_add(answer.get().map_or(0, |answer| self.answers.bytes(answer)))
    }

    fn on_insert_handled<P: Ports>(&mut self, message: Message, fabric: &mut Fabric<P>) {
        let packet = *self.payloads.get(message.tag.0);
        self.payloads.release(message.tag.0);
        let capacity = self.parameters.capacity.get() as usize;
        let filed = match &mut self.contents {
            Contents::Cache(cache) => keep_latest(cache, packet, capacity),
            Contents::VectorIndex(index) => index.insert(packet),
        };
        fabric.discard(filed.discarded);
        fabric.retain(filed.retained);
        fabric.note_copy(self.station, &packet);
    }

    fn on_query_handled<P: Ports>(&mut self, query: Message, fabric: &mut Fabric<P>) {
        let agent = fabric.task(query.task).agent().expect("a task that queries has an agent");
        fabric.reply(Message {
            from: Party::Station(self.station),
            to: agent.inbox(),
            bytes: self.answer_bytes(query.tag),
            kind: ANSWER,
            ..query
        });
    }

    fn on_answer_handled<P: Ports>(&mut self, answer: Message, fabric: &mut Fabric<P>) {
        self.answers.offer(answer.tag.get(), answer.task, fabric);
        fabric.queue_decision(answer.task);
    }
}

/// Caches the latest outcome of a problem. A packet with a reuse record only updates its cached original, and is
/// ignored if the cache no longer has that outcome.
fn keep_latest(cache: &mut LruCache<Packet>, packet: Packet, capacity: usize) -> Filed {
    let key = key_of(packet.problem(), packet.view());
    let known = cache.get_mut(key).filter(|_| !packet.record().is_empty());
    if let Some(known) = known {
        if known.number() == packet.number() {
            *known = known.recording(known.record().merged(packet.record()));
        }
        return Filed::default();
    }
    let replaced = cache.put(key, packet);
    let is_over_capacity = cache.len() > capacity;
    let evicted = replaced.or_else(|| if is_over_capacity { cache.remove_oldest() } else { None });
    Filed::of(&packet, evicted.as_ref())
}

/// The cache key of `problem` for agents with the given `view`.
fn key_of(problem: Problem, view: View) -> u64 {
    match view == View::default() {
        true => problem.id,
        false => mixed(problem.id, u64::from(view.definition) << 8 | u64::from(view.network)),
    }
}

impl Contents {
    fn len(&self) -> usize {
        match self {
            Contents::Cache(cache) => cache.len(),
            Contents::VectorIndex(index) => index.len(),
        }
    }
}

impl Learning for SharedStore {
    const KINDS: &'static [&'static str] = &["insert", "query", "answer"];

    #[inline]
    fn duties(&self) -> &Self {
        self
    }

    #[inline]
    fn duties_mut(&mut self) -> &mut Self {
        self
    }

    fn stores(&self, _agent_count: u32) -> Vec<StationShape> {
        let SharedStoreParameters { cores, queue_capacity: places, send, .. } = self.parameters;
        let discipline = Discipline::Fifo;
        vec![StationShape { name: "shared_store", cores: cores.get(), discipline, places, send }]
    }

    fn start<P: Ports>(&mut self, fabric: &mut Fabric<P>) {
        let is_cache = self.parameters.kind == StoreKind::Cache;
        fabric.look_up_at_start(if is_cache { Reach::Identical } else { Reach::Matching });
        fabric.miss_at_dead_stations(QUERY, ANSWER);
        self.matcher = fabric.matcher().with_capacity(self.parameters.capacity.get() as usize);
        if self.parameters.kind == StoreKind::VectorIndex {
            self.contents = Contents::VectorIndex(Box::new(OutcomeStore::new(self.matcher)));
        }
        let costs = fabric.costs();
        self.station = fabric.store(0);
        self.handle = self.parameters.handle.unwrap_or(costs.handle);
        self.send = self.parameters.send.unwrap_or(costs.send);
        let handles = self.handle.is_zero() && costs.cpu_per_kib.is_zero();
        let is_search_free = self.query.is_zero() && self.scan_demand(1, fabric).is_zero();
        self.is_free = [handles && self.insert.is_zero(), handles && is_search_free && self.send.is_zero()];
    }

    fn on_consult<P: Ports>(&mut self, agent: AgentId, task: TaskId, fabric: &mut Fabric<P>) -> Readiness {
        let problem = fabric.task(task).work.problem;
        if !problem.is_some() || fabric.is_known(agent, problem) {
            return Readiness::Ready;
        }
        let from = Party::Station(agent.inbox());
        fabric.send(Message::new(from, self.station, task, self.request_bytes, QUERY), SimDuration::ZERO);
        Readiness::Asking
    }

    fn on_concluded<P: Ports>(
        &mut self,
        agent: AgentId,
        _problem: Problem,
        packet: Option<Packet>,
        fabric: &mut Fabric<P>,
    ) {
        let Some(packet) = packet else { return };
        let tag = Tag(self.payloads.insert(packet));
        let from = Party::Station(agent.inbox());
        let insert = Message::new(from, self.station, TaskId::NONE, packet.bytes(), INSERT);
        let is_expendable = self.parameters.delivery.is_at_most_once();
        fabric.send(Message { tag, is_expendable, ..insert }, SimDuration::ZERO);
    }

    fn is_free<P: Ports>(&self, message: &Message, fabric: &Fabric<P>) -> bool {
        match message.kind {
            INSERT => self.is_free[0],
            QUERY => self.is_free[1],
            _ => fabric.inbox_handling(message.bytes).is_zero(),
        }
    }

    #[inline(never)]
    fn demand<P: Ports>(&mut self, message: &mut Message, fabric: &mut Fabric<P>) -> SimDuration {
        let handle = fabric.costs().handling(self.handle, message.bytes);
        match message.kind {
            INSERT => handle + self.insert_demand(message, fabric),
            QUERY => handle + self.query_demand(message, fabric),
            _ => fabric.inbox_handling(message.bytes),
        }
    }

    #[inline(never)]
    fn on_handled<P: Ports>(&mut self, message: Message, fabric: &mut Fabric<P>) {
        match message.kind {
            INSERT => self.on_insert_handled(message, fabric),
            QUERY => self.on_query_handled(message, fabric),
            _ => self.on_answer_handled(message, fabric),
        }
    }

    fn on_lost<P: Ports>(&mut self, message: Message, _fabric: &mut Fabric<P>) {
        self.payloads.release(message.tag.0);
    }

    /// Every agent can receive the outcomes of every other agent through the store.
    fn synthesis_paths(&self, agent_count: u32) -> u64 {
        super::pairs(agent_count)
    }
}

impl LearningDuties for SharedStore {
    /// The store holds the outcomes, and no agent does.
    fn on_presence_changed<P: Ports>(&mut self, _agent: AgentId, _is_gone: bool, _fabric: &mut Fabric<P>) {}

    fn asks_agents(&self) -> bool {
        false
    }

    fn reads_signatures(&self) -> bool {
        false
    }
}
