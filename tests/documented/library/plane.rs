//! The documented items of the module `plane`.

use std::error::Error;
use std::fmt::{Debug, Display};
use std::hash::Hash;
use std::ops::{Add, AddAssign, Sub};
use std::str::FromStr;

use coordination_ceiling::plane::{
    Address, AgentId, ChaCha8Rng, Coordination, Costs, Discipline, Fabric, Figures, Kind, Learning, Message,
    MetricKey, Model, NoLearning, Owner, Packet, Party, Ports, Problem, Purpose, Readiness, RunError,
    RunStatus, RunSummary, SimDuration, SimTime, Simulation, StationId, StationShape, Tag, Task, TaskId,
    Timer,
};
use coordination_ceiling::{outcome, session};
use rand_chacha::rand_core::{Rng, SeedableRng};
use schemars::JsonSchema;
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::any;

fields! { Address { seed: u64, purpose: Purpose, entity: u64, index: u64 } }
functions! { Address {
    block(Address) -> _;
    extended(Address, u32) -> _;
    generator(Address) -> ChaCha8Rng;
} }
traits! { Address: Clone + Debug + Hash + PartialEq + Copy + Eq + Send + Sync }

fields! { AgentId { 0: u32 } }
functions! { AgentId {
    index(AgentId) -> usize;
    inbox(AgentId) -> StationId;
    mind(AgentId) -> StationId;
} }
traits! { AgentId: Clone + Debug + Ord + PartialEq + PartialOrd + Copy + Eq + Send + Sync }

functions! { ChaCha8Rng {
    get_word_pos(&ChaCha8Rng) -> u128;
    set_word_pos(&mut ChaCha8Rng, u128);
    set_stream(&mut ChaCha8Rng, u64);
    get_stream(&ChaCha8Rng) -> u64;
    get_seed(&ChaCha8Rng) -> [u8; 32];
} }
traits! { ChaCha8Rng: Clone + Debug + PartialEq + SeedableRng + Rng + Eq + Send + Sync }

/// Has only the required members.
#[derive(Clone)]
struct LeastCoordination;

#[rustfmt::skip]
impl Coordination for LeastCoordination {
    const KINDS: &'static [&'static str] = &[];
    fn coordinators(&self, _: u32) -> Vec<StationShape> { any() }
    fn on_released<P: Ports>(&mut self, _: TaskId, _: &mut Fabric<P>) { any() }
    fn on_handled<P: Ports>(&mut self, _: Message, _: &mut Fabric<P>) { any() }
    fn on_decided<P: Ports>(&mut self, _: AgentId, _: TaskId, _: &mut Fabric<P>) { any() }
}

/// Has all members.
struct FullCoordination;

#[rustfmt::skip]
impl Coordination for FullCoordination {
    const KINDS: &'static [&'static str] = &[];
    const WATCHES_AGENTS: bool = false;
    fn coordinators(&self, _: u32) -> Vec<StationShape> { any() }
    fn on_released<P: Ports>(&mut self, _: TaskId, _: &mut Fabric<P>) { any() }
    fn on_handled<P: Ports>(&mut self, _: Message, _: &mut Fabric<P>) { any() }
    fn on_decided<P: Ports>(&mut self, _: AgentId, _: TaskId, _: &mut Fabric<P>) { any() }
    fn start<P: Ports>(&mut self, _: &mut Fabric<P>) { any() }
    fn is_free<P: Ports>(&self, _: &Message, _: &Fabric<P>) -> bool { any() }
    fn demand<P: Ports>(&mut self, _: &mut Message, _: &mut Fabric<P>) -> SimDuration { any() }
    fn on_served<P: Ports>(&mut self, _: Message, _: &mut Fabric<P>) { any() }
    fn on_lost<P: Ports>(&mut self, _: Message, _: &mut Fabric<P>) { any() }
    fn memory_of<P: Ports>(&self, _: TaskId, _: &Fabric<P>) -> Option<StationId> { any() }
    fn on_timer_fired<P: Ports>(&mut self, _: Timer, _: &mut Fabric<P>) { any() }
}

fields! { Costs { send: SimDuration, handle: SimDuration, cpu_per_kib: SimDuration, step_cpu: SimDuration } }
functions! { Costs {
    are_zero(&Costs) -> bool;
    sending(&Costs, SimDuration, u32) -> SimDuration;
    handling(&Costs, SimDuration, u32) -> SimDuration;
} }
traits! { Costs: Clone + Debug + PartialEq + Copy + Eq + Send + Sync }

variants! { Discipline { Fifo, ProcessorSharing } }
traits! { Discipline:
    Clone + Debug + DeserializeOwned + JsonSchema + PartialEq + Serialize + Copy + Eq + Send + Sync
}

functions! { Fabric<P> {
    sample(&Fabric<P>, &_, TaskId, Kind) -> SimDuration;
    draw(&Fabric<P>, &_, TaskId, Kind) -> f64;
    sample_hop(&Fabric<P>, &_, TaskId, Kind, usize) -> SimDuration;
    sample_beat(&Fabric<P>, &_, u32, u64) -> SimDuration;
    phase(&Fabric<P>, SimDuration, u32) -> SimDuration;
    phase_of_beat(&Fabric<P>, SimDuration, u32, u64) -> SimDuration;
    seed(&Fabric<P>) -> u64;
    knowledge_law(&Fabric<P>) -> Option<&_>;
    is_known(&Fabric<P>, AgentId, Problem) -> bool;
    offer(&mut Fabric<P>, TaskId, &Packet);
    learn(&mut Fabric<P>, AgentId, &Packet) -> bool;
    queue_decision(&mut Fabric<P>, TaskId);
    fork(&mut Fabric<P>, TaskId) -> TaskId;
    asker(&Fabric<P>, TaskId) -> TaskId;
    join(&mut Fabric<P>, TaskId) -> bool;
    interest(&Fabric<P>, AgentId, u32) -> Option<outcome::Signature>;
    now(&Fabric<P>) -> SimTime;
    coordinator(&Fabric<P>, usize) -> StationId;
    store(&Fabric<P>, usize) -> StationId;
    costs(&Fabric<P>) -> &Costs;
    inbox_handling(&Fabric<P>, u32) -> SimDuration;
    send(&mut Fabric<P>, Message, SimDuration);
    reply(&mut Fabric<P>, Message);
    submit(&mut Fabric<P>, Message);
    serve(&mut Fabric<P>, Message, SimDuration);
    end_serially(&mut Fabric<P>, SimDuration);
    set_timer(&mut Fabric<P>, SimDuration, Timer);
    retain(&mut Fabric<P>, u32);
    discard(&mut Fabric<P>, u32);
    spend_tokens(&mut Fabric<P>, u32, u32);
    blueprint(&Fabric<P>) -> &_;
    has_steps(&Fabric<P>) -> bool;
    follow(&mut Fabric<P>, TaskId, &mut Vec<TaskId>);
    followers(&Fabric<P>, TaskId) -> _;
    is_end(&Fabric<P>, TaskId) -> bool;
    gather(&mut Fabric<P>, TaskId) -> bool;
    close_end(&mut Fabric<P>, TaskId) -> bool;
    let_go(&mut Fabric<P>, TaskId);
    retire(&mut Fabric<P>, TaskId);
    role(&Fabric<P>, TaskId) -> u16;
    context_of(&Fabric<P>, TaskId) -> u32;
    context_before(&Fabric<P>, TaskId) -> u32;
    context_behind(&Fabric<P>, TaskId) -> u32;
    agent_count(&Fabric<P>) -> u32;
    member_count(&Fabric<P>) -> u32;
    is_gate(&Fabric<P>, AgentId) -> bool;
    teams(&Fabric<P>) -> &[_];
    assignment(&Fabric<P>) -> _;
    source(&Fabric<P>) -> _;
    task(&Fabric<P>, TaskId) -> &Task;
    fate(&Fabric<P>, TaskId) -> _;
    home(&Fabric<P>, TaskId) -> AgentId;
    agent_of_subagent(&Fabric<P>, TaskId) -> Option<AgentId>;
    assign(&mut Fabric<P>, TaskId, AgentId);
    assign_waiting(&mut Fabric<P>, TaskId, AgentId);
    keep_activities(&mut Fabric<P>);
    decide(&mut Fabric<P>, TaskId);
    complete(&mut Fabric<P>, TaskId) -> Option<TaskId>;
} }

functions! { Figures {
    value(&Figures, MetricKey) -> Option<f64>;
} }
traits! { Figures: Clone + Debug + Default + DeserializeOwned + PartialEq + Serialize + Send + Sync }

fields! { Kind { 0: u8 } }
constants! { Kind { LEARNING: u8, COUNT: usize, OF_CONTEXT: [(&'static str, Kind); 2] } }
functions! { Kind {
    index(Kind) -> usize;
    is_learning(Kind) -> bool;
} }
traits! { Kind: Clone + Debug + Ord + PartialEq + PartialOrd + Copy + Eq + Send + Sync }

/// Has only the required members.
#[derive(Clone)]
struct LeastLearning;

#[rustfmt::skip]
impl Learning for LeastLearning {
    const KINDS: &'static [&'static str] = &[];
}

/// Has all members.
struct FullLearning;

#[rustfmt::skip]
impl Learning for FullLearning {
    const KINDS: &'static [&'static str] = &[];
    fn kinds(&self) -> &'static [&'static str] { any() }
    fn stores(&self, _: u32) -> Vec<StationShape> { any() }
    fn start<P: Ports>(&mut self, _: &mut Fabric<P>) { any() }
    fn on_consult<P: Ports>(&mut self, _: AgentId, _: TaskId, _: &mut Fabric<P>) -> Readiness { any() }
    fn on_concluded<P: Ports>(&mut self, _: AgentId, _: Problem, _: Option<Packet>, _: &mut Fabric<P>) { any() }
    fn is_free<P: Ports>(&self, _: &Message, _: &Fabric<P>) -> bool { any() }
    fn demand<P: Ports>(&mut self, _: &mut Message, _: &mut Fabric<P>) -> SimDuration { any() }
    fn on_handled<P: Ports>(&mut self, _: Message, _: &mut Fabric<P>) { any() }
    fn on_served<P: Ports>(&mut self, _: Message, _: &mut Fabric<P>) { any() }
    fn on_lost<P: Ports>(&mut self, _: Message, _: &mut Fabric<P>) { any() }
    fn synthesis_paths(&self, _: u32) -> u64 { any() }
    fn on_timer_fired<P: Ports>(&mut self, _: Timer, _: &mut Fabric<P>) { any() }
}

fields! { Message {
    from: Party, to: StationId, task: TaskId, bytes: u32, tag: Tag, kind: Kind, hop_count: u8,
    is_expendable: bool,
} }
functions! { Message {
    new(Party, StationId, TaskId, u32, Kind) -> Message;
    length(_) -> u32;
} }
traits! { Message: Clone + Debug + Copy + Send + Sync }

variants! { MetricKey {
    Throughput, TaskLatencyMean, TaskLatencyP50, TaskLatencyP90, TaskLatencyP99, TaskLatencyMax,
    CoordinationLatencyMean, CoordinationLatencyP50, CoordinationLatencyP90, CoordinationLatencyP99,
    CoordinationLatencyMax, LateRatio, DecideMean, WaitForAgentMean, StationWaitMean, StationServiceMean,
    WireMean, ReplicationMean, PollGapMean, RetryMean, HumanMean, ProviderMean, JoinBarrierMean, HubCpu,
    Coordinators, HubWaitRatio, HubWaitMean, HubWaitP50, HubWaitP90, HubWaitP99, HubTimeMean, HubLevelMean,
    HottestStation, BusiestResource, InboxBusyP50, InboxBusyP99, InboxBusyMax, LoadImbalance, AgentsBusy,
    GateBusy, GateWaitMean, CoordinationCpu, ClusterCpu, ProviderBusy, ProviderTokens, ProviderWaitMean,
    ProviderRefusals, StateBytesMean, StateBytesMax, InputTokens, OutputTokens, Cost, Messages, Bytes, Links,
    LinksError, Solves, RedundantSolves, RedundantByItself, RedundantByOthers, RedundantAfterFailedReuse,
    RedundantMind, ConcurrentDuplicates, Reuse, FailedReuse, WrongAnswers, WrongSpread, RightPerMind,
    PropagationMean, PropagationP50, PropagationP90, PropagationP99, Coverage, Copies, RoutingHops,
    PathsPotential, PathsRealised, PathsRealisedError, RoundIcc, OfferedLoad, BacklogGrowth,
    ProviderRequests, CallFailures, WastedMind, GivenUp, Lost, Redone, Availability, Recovery, Halted,
    Adapted, ResourceWait, LostUpdates, DisorderedUpdates, Conflicts, RecordAge, Overtaken, ContextAge,
    Superseded, SupersededAge, Rework, BacklogDoneP50, BacklogDoneP90, BacklogDoneP99, BacklogDoneMax,
    BacklogLate, CaughtUp, EmptyFetches, QueueWaitMean, QueueWaitMax, StartWaitMean, StartWaitP50,
    StartWaitP90, StartWaitP99, LateStarts, AgentsUp, WrongOfOthers, ErrorReachMean, ErrorReachMax,
    ErrorLifeMean, MasteredMean, ProblemsMastered, FirstSimilarity, FirstSimilarityWins, FirstNetwork, Moves,
    DoneAgain, TaskLatencyP95, CoordinationLatencyP95, CostPerRequest, CostPerDay, CacheExpiryCost,
    ModelCalls, ToolCalls, Subagents, RefusedSubagents, Compactions, CacheHits, CallsInService, Fallbacks,
    OversizedCalls, Rejected, FirstTokenMean, FirstTokenP50, FirstTokenP90, FirstTokenP95, FirstTokenP99,
    OutputTokenMean, OutputTokenP50, OutputTokenP90, OutputTokenP95, OutputTokenP99, OutputRate, KvUse,
    Preemptions, Evictions, MeasuredLoad, AdmissionWaitMean, AvoidableWork, WrongByReuse, EvictedMatches,
    PathsInWindow, Speedup, RelativeCost, TotalCost, WorkTime, UsefulTime, DuplicatedTime, RedoneTime,
    ReadingTime, WaitingTime, ConflictingWrites, DuplicateJobs, TurnRate, Turns, BranchingFactor,
    DroppedMessages, CutCascades, StaleAnswers, FalseDeaths, Delayed, NormalAfter, WastedTime, ..
} }
constants! { MetricKey { ALL: &'static [MetricKey] } }
functions! { MetricKey {
    better(MetricKey) -> Option<_>;
    name(MetricKey) -> &'static str;
    unit(MetricKey) -> &'static str;
    description(MetricKey) -> &'static str;
    named(&str) -> Option<MetricKey>;
    words(MetricKey) -> (String, Option<&'static str>);
    spoken(MetricKey) -> String;
    from_words(&str) -> Option<MetricKey>;
    is_percentile(MetricKey) -> bool;
} }
traits! { MetricKey: Clone + Debug + Ord + PartialEq + PartialOrd + Copy + Eq + Send + Sync }

fields! { Model {
    name: String, question: String, seed: u64, replicate_count: u32, agent_counts: Vec<u32>,
    default_limits: Vec<(String, _)>, ..
} }
functions! { Model {
    from_text(&str) -> Result<Model, session::Mistakes>;
    copy(&Model) -> Model;
    admission_id(&Model, Option<u8>) -> _;
} }
traits! { Model: Clone + Debug + Send + Sync }

const _: NoLearning = NoLearning;
traits! { NoLearning: Clone + Debug + Learning + Send + Sync }

variants! { Owner { Coordination, Learning } }
traits! { Owner: Clone + Debug + PartialEq + Copy + Eq + Send + Sync }

constants! { Packet { AGENT_COUNT_MAX: u32 } }
functions! { Packet {
    new(AgentId, Problem, SimTime, f64, bool, u32) -> Packet;
    saying(Packet, _) -> Packet;
    seen_as(Packet, _) -> Packet;
    originator(&Packet) -> AgentId;
    problem(&Packet) -> Problem;
    emitted_at(&Packet) -> SimTime;
    answer(&Packet) -> _;
    view(&Packet) -> _;
    is_right(&Packet) -> bool;
    bytes(&Packet) -> u32;
    number_of(AgentId, SimTime) -> u64;
} }
traits! { Packet: Clone + Debug + outcome::Outcome + PartialEq + Copy + Send + Sync }

variants! { Party { Client, Station { 0: StationId } } }
traits! { Party: Clone + Debug + PartialEq + Copy + Eq + Send + Sync }

constants! { P { IS_PLAIN: bool } }

fields! { Problem { id: u64, signature: outcome::Signature } }
constants! { Problem { NONE: Problem, ONCE: u64 } }
functions! { Problem {
    comes_once(Problem) -> bool;
    is_some(Problem) -> bool;
} }
traits! { Problem: Clone + Debug + Default + PartialEq + Copy + Eq + Send + Sync }

variants! { Purpose {
    ReplicateSeed, Task, Arrival, Round, Epoch, Wire, Heartbeat, Retry, Catalogue, Family, Interest, Ring,
    Churn, Quantum, Insert, Gossip, Fault, Misleading, Network, ShardPoint, ShardKey, Resampling, Scenario,
    Own,
} }
traits! { Purpose: Clone + Debug + Hash + Ord + PartialEq + PartialOrd + Copy + Eq + Send + Sync }

variants! { Readiness { Ready, Asking } }
traits! { Readiness: Clone + Debug + PartialEq + Copy + Eq + Send + Sync }

variants! { RunError { Books { 0: _ }, Workload { 0: _ } } }
traits! { RunError: Clone + Debug + Display + Error + PartialEq + Eq + Send + Sync }

variants! { RunStatus { Complete, Censored, NoSteadyState, Unstable } }
functions! { RunStatus {
    name(RunStatus) -> &'static str;
    named(&str) -> Option<RunStatus>;
} }
traits! { RunStatus:
    Clone + Debug + DeserializeOwned + Ord + PartialEq + PartialOrd + Serialize + Copy + Eq + Send + Sync
}

fields! { RunSummary {
    status: RunStatus, is_growing: bool, figures: Figures, traffic: Vec<_>, hottest_station: String,
    counts: _, warm_up_s: f64, digest: u64, spread: Option<_>, decisions: Vec<_>, timeline: Vec<_>,
    groups: Vec<Figures>,
} }
traits! { RunSummary: Clone + Debug + DeserializeOwned + PartialEq + Serialize + Send + Sync }

constants! { SimDuration { ZERO: SimDuration, MAX: SimDuration } }
functions! { SimDuration {
    from_ns(u64) -> SimDuration;
    from_us(u64) -> SimDuration;
    from_ms(u64) -> SimDuration;
    from_s(f64) -> SimDuration;
    as_ns(SimDuration) -> u64;
    as_s(SimDuration) -> f64;
    is_zero(SimDuration) -> bool;
    checked_mul(SimDuration, u64) -> Option<SimDuration>;
    saturating_sub(SimDuration, SimDuration) -> SimDuration;
    scaled(SimDuration, f64) -> SimDuration;
} }
traits! { SimDuration:
    Add + AddAssign + Clone + Debug + Default + DeserializeOwned + Display + FromStr + Hash + JsonSchema +
    Ord + PartialEq + PartialOrd + Serialize + Copy + Eq + Send + Sync
}

constants! { SimTime { ZERO: SimTime, MAX: SimTime } }
functions! { SimTime {
    from_ns(u64) -> SimTime;
    as_ns(SimTime) -> u64;
    as_s(SimTime) -> f64;
    since(SimTime, SimTime) -> SimDuration;
    clamp_to(SimTime, SimTime, SimTime) -> SimTime;
} }
traits! { SimTime:
    Add<SimDuration> + AddAssign<SimDuration> + Clone + Debug + Default + DeserializeOwned + Display + Hash +
    Ord + PartialEq + PartialOrd + Serialize + Sub + Copy + Eq + Send + Sync
}

functions! { Simulation<'_> {
    new(&Model, &str, u32) -> Option<Simulation<'_>>;
    replicate(Simulation<'_>, u32) -> Simulation<'_>;
    run(&Simulation<'_>) -> Result<RunSummary, RunError>;
    run_with(&Simulation<'_>, &LeastCoordination, &NoLearning) -> Result<RunSummary, RunError>;
} }
traits! { Simulation<'_>: Clone + Debug + Copy + Send + Sync }

fields! { StationId { 0: u32 } }
constants! { StationId { CLIENT: StationId } }
functions! { StationId {
    index(StationId) -> usize;
} }
traits! { StationId: Clone + Debug + Ord + PartialEq + PartialOrd + Copy + Eq + Send + Sync }

fields! { StationShape {
    name: &'static str, cores: u32, discipline: Discipline, places: Option<u32>, send: Option<SimDuration>,
} }
traits! { StationShape: Clone + Debug + PartialEq + Copy + Eq + Send + Sync }

fields! { Tag { 0: u32 } }
constants! { Tag { NONE: Tag } }
functions! { Tag {
    get(Tag) -> Option<u32>;
} }
traits! { Tag: Clone + Debug + PartialEq + Copy + Eq + Send + Sync }

fields! { Task { work: _, released_at: SimTime, is_released: bool, is_instructed: bool, .. } }
constants! { Task { NO_CLIENT: u32 } }
functions! { Task {
    view(&Task) -> _;
    has_begun(&Task) -> bool;
    charge(&mut Task, SimTime, _);
    agent(&Task) -> Option<AgentId>;
    client(&Task) -> u32;
    step(&Task) -> Option<u16>;
    number(&Task) -> u32;
    accounted_until(&Task) -> SimTime;
    parts_ns(&Task) -> &[u64; 10];
    coordination_ns(&Task) -> u64;
} }
traits! { Task: Clone + Debug + Copy + Send + Sync }

fields! { TaskId { 0: u32 } }
constants! { TaskId { NONE: TaskId } }
functions! { TaskId {
    index(TaskId) -> usize;
    is_some(TaskId) -> bool;
} }
traits! { TaskId: Clone + Debug + Ord + PartialEq + PartialOrd + Copy + Eq + Send + Sync }

fields! { Timer { owner: Owner, purpose: u8, entity: u32 } }
traits! { Timer: Clone + Debug + PartialEq + Copy + Eq + Send + Sync }
