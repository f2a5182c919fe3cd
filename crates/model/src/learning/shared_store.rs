//! Shared store: one store that all agents insert into and query, independent of the coordinators.
//!
//! ```text
//! emit       agent ──insert──▶ store                    nobody waits
//! consult    agent ──query───▶ store
//!            agent ◀──answer── store                    the mind waits
//! ```
//!
//! The store is a station of its own, of `cores` cores. An insert takes handle + insert there, a query
//! handle + query + send: the answer is part of the query's job. A `cache` keeps one outcome for each problem,
//! the latest, and knows identical problems only; a `vector_index` finds similar ones by their signatures. A
//! query is answered with what has been inserted as its service begins. An agent that remembers the identical
//! problem itself does not ask.
//!
//! `insert` and `query` are what an operation takes at 262,144 outcomes; at n of them it takes
//!
//!   demand × max(0, 1 + growth × log₂((1 + n) ÷ 262,144)),
//!
//! so that each doubling of the store adds `growth` of the demand, and none if `growth` is zero.
//!
//! *Charged for*: handling, inserting, querying and answering on the store's cores, as one would measure them
//! at a server of its own; sending and handling at the agents' inboxes; the wire, with the length of each packet;
//! the state that is held. *Not charged for*: making a signature or a key of a context; replication, sharding
//! and persistence of the store, of which there is none. It is full at N (insert + query) ÷ Z = cores, if each
//! cycle Z of an agent brings one of both, with what belongs to their jobs.

mod parameters;

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::Share;
use ceiling_core::random::{Address, Distribution, Purpose, Sampler, Samplers, mixed};
use ceiling_outcome::{LruCache, Outcome, OutcomeIndex, Policy};

pub use self::parameters::{Eviction, SharedStoreParameters, StoreKind};
use super::registry::{Contradiction, LearningParameters};
use super::shared_payloads::{Answers, SharedPayloads};
use crate::swarm::{
    AgentId, Discipline, Fabric, Filed, Kind, Learning, Message, Packet, Party, Ports, Problem, Readiness,
    ServiceProfile, StationId, StationShape, Tag, TaskId, View,
};

/// The shared store in a run.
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
    /// Whether an insert and a query cost the store nothing, ever.
    is_free: [bool; 2],
    contents: Contents,
    payloads: SharedPayloads<Packet>,
    answers: Answers,
}

/// What the store holds.
#[derive(Clone, Debug)]
enum Contents {
    /// By problem.
    Cache(LruCache<Packet>),
    /// By signature.
    VectorIndex(OutcomeIndex<Packet>),
}

const INSERT: Kind = Kind(Kind::LEARNING);
const QUERY: Kind = Kind(Kind::LEARNING + 1);
const ANSWER: Kind = Kind(Kind::LEARNING + 2);

/// log₂ of the size at which demands are as they are written: 262,144, where vector indexes were measured.
const MEASURED_SIZE_LOG2: f64 = 18.0;

impl LearningParameters for SharedStoreParameters {
    type Plane = SharedStore;
    const SUMMARY: &'static str = "all agents insert into one store and query it before they decide";
    const EXAMPLE: &'static str = r#"[topology.learning.shared_store]
kind = "vector_index"
cores = 8
eviction = "lru"
"#;

    fn contradiction(&self) -> Option<Contradiction> {
        (self.profile == Some(ServiceProfile::Kafka)).then_some(Contradiction {
            key: "profile",
            message: "a log is read from one place on: it cannot look up what is known of a problem",
            help: "write `redis`, `postgres` or `pgvector`",
        })
    }

    fn prepare(&self, samplers: &mut Samplers<'_>) -> SharedStore {
        let parameters = self.with_profile();
        let (query_us, growth_ratio) = match parameters.kind {
            StoreKind::Cache => (10, 0.0),
            StoreKind::VectorIndex => (800, 0.05),
        };
        let query = Distribution::Constant(SimDuration::from_us(query_us));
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
            contents: match parameters.kind {
                StoreKind::Cache => Contents::Cache(LruCache::new()),
                StoreKind::VectorIndex => Contents::VectorIndex(OutcomeIndex::new()),
            },
            payloads: SharedPayloads::default(),
            answers: Answers::default(),
            parameters,
        }
    }
}

impl SharedStore {
    /// A demand, scaled for the present size of the store.
    fn grown(&self, demand: SimDuration) -> SimDuration {
        if self.growth_ratio == 0.0 {
            return demand;
        }
        let doublings = libm::log2(1.0 + self.contents.len() as f64) - MEASURED_SIZE_LOG2;
        demand.scaled((1.0 + self.growth_ratio * doublings).max(0.0))
    }

    /// CPU to insert the outcome that `message` brings.
    fn insert_demand<P: Ports>(&self, message: &Message, fabric: &Fabric<P>) -> SimDuration {
        let draw = if self.insert.is_constant() {
            0
        } else {
            let packet = self.payloads.get(message.tag.0);
            let (entity, index) = (packet.originator().0.into(), packet.emitted_at().as_ns());
            Address { seed: fabric.seed(), purpose: Purpose::Insert, entity, index }.block().draw(0)
        };
        self.grown(self.insert.duration(draw))
    }

    /// CPU to answer a query. The answer is looked up now, and its index goes into the message's tag.
    fn query_demand<P: Ports>(&mut self, message: &mut Message, fabric: &Fabric<P>) -> SimDuration {
        let measured = self.parameters.profile.filter(|_| self.parameters.query.is_none());
        let own = match measured.and_then(|profile| profile.look_up(self.contents.len() as u64)) {
            Some(demand) => demand,
            None => self.grown(fabric.sample(&self.query, message.task, QUERY)),
        };
        message.tag = self.look_up(message.task, fabric).map_or(Tag::NONE, Tag);
        own + fabric.costs().sending(self.send, self.answer_bytes(message.tag))
    }

    /// What the store knows about the problem of `task`, if anything.
    fn look_up<P: Ports>(&mut self, task: TaskId, fabric: &Fabric<P>) -> Option<u32> {
        let policy = &fabric.knowledge_law()?.policy;
        let (problem, now_ns) = (fabric.task(task).work.problem, fabric.now().as_ns());
        let key = key_of(problem, fabric.task(task).view());
        let keeps_used = self.parameters.eviction == Eviction::Lru;
        let (answer, ranking) = self.answers.insert(policy.top_k);
        match &mut self.contents {
            Contents::Cache(cache) => {
                let known = cache.get(key);
                if let Some(score) = known.and_then(|packet| policy.score(packet, problem.signature, now_ns))
                {
                    ranking.offer(score, known.expect("it has a score"), policy.top_k);
                    if keeps_used {
                        cache.touch(key);
                    }
                }
            }
            Contents::VectorIndex(index) => {
                index.rank(problem.signature, now_ns, policy, ranking);
                if keeps_used {
                    ranking.iter().for_each(|(_, packet)| index.touch(packet.number()));
                }
            }
        }
        if ranking.is_empty() {
            self.answers.remove(answer);
            return None;
        }
        Some(answer)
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
            Contents::VectorIndex(index) => {
                let Some(law) = fabric.knowledge_law() else { return };
                Filed::into_index(index, packet, &Policy { capacity, ..law.policy })
            }
        };
        fabric.discard(filed.discarded);
        fabric.retain(filed.retained);
    }

    fn on_query_handled<P: Ports>(&mut self, query: Message, fabric: &mut Fabric<P>) {
        let agent = fabric.task(query.task).agent().expect("a task is asked about by its agent");
        fabric.reply(Message {
            from: Party::Station(self.station),
            to: agent.inbox(),
            bytes: self.answer_bytes(query.tag),
            kind: ANSWER,
            ..query
        });
    }

    fn on_answer_handled<P: Ports>(&mut self, answer: Message, fabric: &mut Fabric<P>) {
        if let Some(found) = answer.tag.get() {
            for (_, packet) in self.answers.get(found).iter() {
                fabric.offer(answer.task, packet);
            }
            self.answers.remove(found);
        }
        fabric.queue_decision(answer.task);
    }
}

/// Keeps the latest outcome of a problem. What became of reuses of an earlier one comes too late.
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
    let is_over = cache.len() > capacity;
    let left = replaced.or_else(|| if is_over { cache.remove_oldest() } else { None });
    Filed::of(&packet, left.as_ref())
}

/// The key of a problem for those who see it in this way.
fn key_of(problem: Problem, view: View) -> u64 {
    match view == View::default() {
        true => problem.id,
        false => mixed(problem.id, u64::from(view.definition) << 8 | u64::from(view.network)),
    }
}

impl Contents {
    /// How many outcomes there are.
    fn len(&self) -> usize {
        match self {
            Contents::Cache(cache) => cache.len(),
            Contents::VectorIndex(index) => index.len(),
        }
    }
}

impl Learning for SharedStore {
    const KINDS: &'static [&'static str] = &["insert", "query", "answer"];

    fn stores(&self, _agent_count: u32) -> Vec<StationShape> {
        let SharedStoreParameters { cores, queue_places: places, send, .. } = self.parameters;
        let discipline = Discipline::Fifo;
        vec![StationShape { name: "shared_store", cores: cores.get(), discipline, places, send }]
    }

    fn start<P: Ports>(&mut self, fabric: &mut Fabric<P>) {
        let costs = fabric.costs();
        self.station = fabric.store(0);
        self.handle = self.parameters.handle.unwrap_or(costs.handle);
        self.send = self.parameters.send.unwrap_or(costs.send);
        let handles = self.handle.is_zero() && costs.cpu_per_kib.is_zero();
        self.is_free =
            [handles && self.insert.is_zero(), handles && self.query.is_zero() && self.send.is_zero()];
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

    fn demand<P: Ports>(&mut self, message: &mut Message, fabric: &mut Fabric<P>) -> SimDuration {
        let handle = fabric.costs().handling(self.handle, message.bytes);
        match message.kind {
            INSERT => handle + self.insert_demand(message, fabric),
            QUERY => handle + self.query_demand(message, fabric),
            _ => fabric.inbox_handling(message.bytes),
        }
    }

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

    /// Every agent can come to use what any other found out: the store passes it on.
    fn synthesis_paths(&self, agent_count: u32) -> u64 {
        super::pairs(agent_count)
    }
}
