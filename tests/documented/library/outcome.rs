//! The documented items of the module `outcome`.

use std::collections::BTreeMap;
use std::error::Error;
use std::fmt::{Debug, Display};
use std::hash::Hash;

use coordination_ceiling::outcome::{
    Absorbed, Adjustment, AdjustmentRef, Aggregation, ContextHash, DecodeError, LruCache, Match, Outcome,
    OutcomeIndex, OutcomePacket, OutcomeRouter, PacketError, PacketParts, Policy, Ranking, Record,
    Reputations, RouterError, SharedRouter, Signature, Solution, Statistics, Synthesis, Threshold,
    ThresholdError, VectorOutcome, VectorPolicy, VectorRouter, cosine, pick_threshold,
};

use super::any;

variants! { Absorbed<OutcomePacket> { Kept, Displaced { 0: OutcomePacket }, Copy, Refused } }
traits! { Absorbed<u64>: Clone + Debug + PartialEq + Copy + Eq + Send + Sync }

variants! { Adjustment { Number { 0: f64 }, Text { 0: String }, Flag { 0: bool } } }
functions! { Adjustment {
    borrowed(&Adjustment) -> AdjustmentRef<'_>;
} }
traits! { Adjustment: Clone + Debug + From<AdjustmentRef<'static>> + PartialEq + PartialOrd + Send + Sync }

variants! { AdjustmentRef<'_> { Number { 0: f64 }, Text { 0: &str }, Flag { 0: bool } } }
traits! { AdjustmentRef<'_>:
    Clone + Debug + From<&'static str> + From<bool> + From<f64> + PartialEq + Copy + Send + Sync
}

variants! { Aggregation { Confidence, Majority, Median, Reputation } }
functions! { Aggregation {
    elect(Aggregation, &[f64], fn(usize) -> f64) -> Option<usize>;
} }
traits! { Aggregation: Clone + Debug + Default + PartialEq + Copy + Eq + Send + Sync }

functions! { ContextHash {
    of(&str) -> ContextHash;
    from_bits(u64) -> ContextHash;
    bits(ContextHash) -> u64;
} }
traits! { ContextHash:
    Clone + Debug + Display + Hash + Ord + PartialEq + PartialOrd + Copy + Eq + Send + Sync
}

variants! { DecodeError {
    TooLong { bytes: usize, bytes_max: usize }, NoPart { position: usize }, NotCanonical,
    Refused { 0: PacketError },
} }
traits! { DecodeError: Clone + Debug + Display + Error + From<PacketError> + PartialEq + Send + Sync }

functions! { LruCache<u64> {
    new() -> LruCache<u64>;
    get(&LruCache<u64>, u64) -> Option<&u64>;
    get_mut(&mut LruCache<u64>, u64) -> Option<&mut u64>;
    put(&mut LruCache<u64>, u64, u64) -> Option<u64>;
    touch(&mut LruCache<u64>, u64);
    remove(&mut LruCache<u64>, u64) -> Option<u64>;
    remove_oldest(&mut LruCache<u64>) -> Option<u64>;
    iter(&LruCache<u64>) -> _;
    len(&LruCache<u64>) -> usize;
    is_empty(&LruCache<u64>) -> bool;
} }
traits! { LruCache<u64>: Clone + Debug + Default + Send + Sync }

functions! { Match {
    similarity(&Match) -> f64;
    key(&Match) -> &str;
    solution(&Match) -> &Solution;
    outcome(&Match) -> &VectorOutcome;
} }
traits! { Match: Clone + Debug + PartialEq + Send + Sync }

/// Has only the required members.
#[derive(Clone)]
struct LeastOutcome;

#[rustfmt::skip]
impl Outcome for LeastOutcome {
    fn number(&self) -> u64 { any() }
    fn signature(&self) -> Signature { any() }
    fn confidence(&self) -> f64 { any() }
    fn emitted_at_ns(&self) -> u64 { any() }
}

/// Has all members.
struct FullOutcome;

#[rustfmt::skip]
impl Outcome for FullOutcome {
    fn number(&self) -> u64 { any() }
    fn signature(&self) -> Signature { any() }
    fn confidence(&self) -> f64 { any() }
    fn emitted_at_ns(&self) -> u64 { any() }
    fn record(&self) -> Record { any() }
    fn recording(self, _: Record) -> Self { any() }
    fn merit(&self) -> f64 { any() }
    fn time_to_live_ns(&self) -> Option<u64> { any() }
}

functions! { OutcomeIndex<OutcomePacket> {
    new() -> OutcomeIndex<OutcomePacket>;
    absorb(&mut OutcomeIndex<OutcomePacket>, OutcomePacket, &Policy) -> Absorbed<OutcomePacket>;
    rank(&OutcomeIndex<OutcomePacket>, Signature, u64, &Policy, &mut Ranking<OutcomePacket>);
    update(&mut OutcomeIndex<OutcomePacket>, u64, Record) -> Record;
    get(&OutcomeIndex<OutcomePacket>, u64) -> Option<&OutcomePacket>;
    touch(&mut OutcomeIndex<OutcomePacket>, u64);
    forget_expired(&mut OutcomeIndex<OutcomePacket>, u64, &Policy);
    packets(&OutcomeIndex<OutcomePacket>) -> _;
    len(&OutcomeIndex<OutcomePacket>) -> usize;
    is_empty(&OutcomeIndex<OutcomePacket>) -> bool;
    signature_count(&OutcomeIndex<OutcomePacket>) -> usize;
    synthesize(&OutcomeIndex<OutcomePacket>, Signature, u64, &Policy) -> Option<Synthesis>;
} }
traits! { OutcomeIndex<OutcomePacket>: Clone + Debug + Default + Send + Sync }

constants! { OutcomePacket { BYTES_MAX: usize } }
functions! { OutcomePacket {
    decode(&[u8]) -> Result<OutcomePacket, DecodeError>;
    from_parts(&PacketParts<'_>) -> Result<OutcomePacket, PacketError>;
    with_record(&OutcomePacket, Record) -> OutcomePacket;
    encoding(&OutcomePacket) -> &[u8];
    agent(&OutcomePacket) -> &str;
    context(&OutcomePacket) -> ContextHash;
    summary(&OutcomePacket) -> &str;
    adjustments(&OutcomePacket) -> &BTreeMap<String, Adjustment>;
} }
traits! { OutcomePacket: Clone + Debug + Outcome + PartialEq + Send + Sync }

functions! { OutcomeRouter<OutcomePacket> {
    new() -> OutcomeRouter<OutcomePacket>;
    absorb(&mut OutcomeRouter<OutcomePacket>, OutcomePacket, &Policy) -> Absorbed<OutcomePacket>;
    update(&mut OutcomeRouter<OutcomePacket>, u64, Record) -> Record;
    absorb_new(&mut OutcomeRouter<OutcomePacket>, OutcomePacket, &Policy) -> Absorbed<OutcomePacket>;
    rank(&OutcomeRouter<OutcomePacket>, Signature, u64, &Policy, &mut Ranking<OutcomePacket>);
    forget_expired(&mut OutcomeRouter<OutcomePacket>, u64, &Policy);
    packets(&OutcomeRouter<OutcomePacket>) -> _;
    get(&OutcomeRouter<OutcomePacket>, usize) -> Option<&OutcomePacket>;
    len(&OutcomeRouter<OutcomePacket>) -> usize;
    is_empty(&OutcomeRouter<OutcomePacket>) -> bool;
    synthesize(&OutcomeRouter<OutcomePacket>, Signature, u64, &Policy) -> Option<Synthesis>;
} }
traits! { OutcomeRouter<OutcomePacket>: Clone + Debug + Default + Send + Sync }

variants! { PacketError {
    TooLong { bytes: usize, bytes_max: usize }, NoAgent, ConfidenceNotANumber,
    ConfidenceOutOfRange { confidence: f64 }, AdjustmentNotFinite { name: String },
    AdjustmentTwice { name: String },
} }
traits! { PacketError: Clone + Debug + Display + Error + PartialEq + Send + Sync }

fields! { PacketParts {
    agent: &str, context: ContextHash, signature: Signature, summary: &str, confidence: f64,
    emitted_at_ns: u64, time_to_live_ns: Option<u64>, adjustments: &[(&str, AdjustmentRef<'_>)],
} }
functions! { PacketParts<'_> {
    encode_into(&PacketParts<'_>, &mut Vec<u8>) -> Result<usize, PacketError>;
} }
traits! { PacketParts<'_>: Clone + Debug + PartialEq + Copy + Send + Sync }

fields! { Policy {
    similarity_min: f64, top_k: usize, similarity_weight: f64, time_to_live_ns: Option<u64>, capacity: usize,
} }
functions! { Policy {
    similarity_factor(&Policy, f64) -> f64;
    score(&Policy, &OutcomePacket, Signature, u64) -> Option<f64>;
    is_alive(&Policy, &OutcomePacket, u64) -> bool;
    distance_max(&Policy) -> Option<u32>;
} }
traits! { Policy: Clone + Debug + Default + PartialEq + Copy + Send + Sync }

functions! { Ranking<OutcomePacket> {
    new() -> Ranking<OutcomePacket>;
    with_room(usize) -> Ranking<OutcomePacket>;
    clear(&mut Ranking<OutcomePacket>);
    offer(&mut Ranking<OutcomePacket>, f64, &OutcomePacket, usize) -> bool;
    consider(&mut Ranking<OutcomePacket>, &OutcomePacket, Signature, u64, &Policy);
    retain(&mut Ranking<OutcomePacket>, fn(&OutcomePacket) -> bool);
    merge(&mut Ranking<OutcomePacket>, &Ranking<OutcomePacket>, usize);
    admits(&Ranking<OutcomePacket>, f64, u64, usize) -> bool;
    first(&Ranking<OutcomePacket>) -> Option<&OutcomePacket>;
    iter(&Ranking<OutcomePacket>) -> _;
    len(&Ranking<OutcomePacket>) -> usize;
    is_empty(&Ranking<OutcomePacket>) -> bool;
    confidence_mean(&Ranking<OutcomePacket>) -> Option<f64>;
} }
traits! { Ranking<OutcomePacket>: Clone + Debug + Default + Send + Sync }

constants! { Record { PRIOR_WEIGHT: f64 } }
functions! { Record {
    new(u16, u16) -> Record;
    worked(Record) -> u16;
    failed(Record) -> u16;
    count(Record) -> u32;
    is_empty(Record) -> bool;
    note(&mut Record, bool);
    add(&mut Record, Record);
    merged(Record, Record) -> Record;
    since(Record, Record) -> Record;
    mean(Record, f64) -> f64;
} }
traits! { Record: Clone + Debug + Default + PartialEq + Copy + Eq + Send + Sync }

functions! { Reputations<u64> {
    new(usize) -> Reputations<u64>;
    of(&Reputations<u64>, u64) -> Record;
    add(&mut Reputations<u64>, u64, Record);
} }
traits! { Reputations<u64>: Clone + Debug + Send + Sync }

variants! { RouterError {
    ThresholdOutOfRange { 0: f64 }, NoCapacity, DimensionOutOfRange,
    MixedDimensions { expected: usize, found: usize }, NotFinite { 0: usize }, ZeroVector,
    InvalidSolution { 0: PacketError }, UnknownFormat, PacketWithoutVector, UnknownVersion { 0: u32 },
    Truncated { 0: usize }, Corrupted, NotOneOutcome { 0: usize },
    OtherModel { expected: String, found: String }, OtherScope { 0: String }, ..
} }
traits! { RouterError: Clone + Debug + Display + Error + From<PacketError> + PartialEq + Send + Sync }

functions! { SharedRouter {
    new(fn() -> u64) -> SharedRouter;
    with_policy(Policy, fn() -> u64) -> SharedRouter;
    with_aggregation(Aggregation, Policy, fn() -> u64) -> SharedRouter;
    emit(
        &SharedRouter, &str, &str, &str, f64, &[(&str, AdjustmentRef<'_>)],
    ) -> Result<OutcomePacket, PacketError>;
    synthesize(&SharedRouter, &str) -> Option<Synthesis>;
    synthesize_for(&SharedRouter, Signature) -> Option<Synthesis>;
    feedback(&SharedRouter, &OutcomePacket, bool) -> OutcomePacket;
    receive(&SharedRouter, &[u8]) -> Result<Absorbed<OutcomePacket>, DecodeError>;
    absorb(&SharedRouter, OutcomePacket) -> Absorbed<OutcomePacket>;
    forget_expired(&SharedRouter);
    packets(&SharedRouter) -> Vec<OutcomePacket>;
    len(&SharedRouter) -> usize;
    is_empty(&SharedRouter) -> bool;
    policy(&SharedRouter) -> &Policy;
} }
traits! { SharedRouter: Clone + Debug + Send + Sync }

constants! { Signature { BITS: u32 } }
functions! { Signature {
    from_bits(u64) -> Signature;
    bits(Signature) -> u64;
    distance(Signature, Signature) -> u32;
    similarity(Signature, Signature) -> f64;
    band(Signature, u32, u32) -> u64;
    of_words(Vec<u64>) -> Signature;
    of_numbers(Vec<u64>) -> Signature;
    of_features(Vec<&str>) -> Signature;
    of_embedding(Vec<f64>) -> Signature;
    of_context(&str) -> Signature;
} }
traits! { Signature:
    Clone + Debug + Default + Display + Hash + Ord + PartialEq + PartialOrd + Copy + Eq + Send + Sync
}

fields! { Solution {
    agent: String, summary: String, confidence: f64, adjustments: BTreeMap<String, Adjustment>,
    time_to_live_ns: Option<u64>, ..
} }
functions! { Solution {
    new(&str, &str, f64) -> Solution;
    with(Solution, &str, f64) -> Solution;
} }
traits! { Solution: Clone + Debug + PartialEq + Send + Sync }

fields! { Statistics {
    outcome_count: u64, lookup_count: u64, hit_count: u64, worked_count: u64, failed_count: u64,
    evicted_count: u64, expired_count: u64, ..
} }
functions! { Statistics {
    hit_ratio(&Statistics) -> Option<f64>;
    wrong_ratio(&Statistics) -> Option<f64>;
} }
traits! { Statistics: Clone + Debug + Default + PartialEq + Copy + Eq + Send + Sync }

fields! { Synthesis {
    confidence: f64, adjustments: BTreeMap<String, Adjustment>, packets: Vec<OutcomePacket>,
} }
functions! { Synthesis {
    of(&Ranking<OutcomePacket>) -> Option<Synthesis>;
    source(&Synthesis, &str) -> Option<&OutcomePacket>;
    by(Aggregation, &Ranking<OutcomePacket>, fn(&str) -> Record) -> Option<Synthesis>;
} }
traits! { Synthesis: Clone + Debug + PartialEq + Send + Sync }

fields! { Threshold { cosine: f64, pair_count: usize, hit_count: usize, wrong_count: usize, .. } }
traits! { Threshold: Clone + Debug + PartialEq + Copy + Send + Sync }

variants! { ThresholdError {
    RatioOutOfRange { 0: f64 }, NotACosine { 0: usize },
    TooFewPairs { pair_count: usize, needed_count: usize }, Unreachable { 0: Threshold }, ..
} }
traits! { ThresholdError: Clone + Debug + Display + Error + PartialEq + Send + Sync }

functions! { VectorOutcome {
    scope(&VectorOutcome) -> &str;
    key(&VectorOutcome) -> &str;
    vector(&VectorOutcome) -> &[f32];
    solution(&VectorOutcome) -> &Solution;
    emitted_at_ns(&VectorOutcome) -> u64;
    record(&VectorOutcome) -> Record;
    encode(&VectorOutcome) -> Vec<u8>;
} }
traits! { VectorOutcome: Clone + Debug + PartialEq + Send + Sync }

fields! { VectorPolicy { cosine_min: f64, capacity: usize, time_to_live_ns: Option<u64>, model: String, .. } }
functions! { VectorPolicy {
    new(f64) -> VectorPolicy;
} }
traits! { VectorPolicy: Clone + Debug + PartialEq + Send + Sync }

constants! { VectorRouter { DIMENSION_MAX: usize } }
functions! { VectorRouter {
    new(VectorPolicy, fn() -> u64) -> Result<VectorRouter, RouterError>;
    emit(&VectorRouter, &str, &str, &[f32], Solution) -> Result<VectorOutcome, RouterError>;
    lookup(&VectorRouter, &str, &[f32]) -> Result<Option<Match>, RouterError>;
    nearest(&VectorRouter, &str, &[f32], usize) -> Result<Vec<Match>, RouterError>;
    feedback(&VectorRouter, &Match, bool) -> Option<VectorOutcome>;
    delete(&VectorRouter, &str, &str) -> bool;
    delete_scope(&VectorRouter, &str) -> usize;
    statistics(&VectorRouter, Option<&str>) -> Statistics;
    receive(&VectorRouter, &[u8], Option<&str>) -> Result<bool, RouterError>;
    save(&VectorRouter, Option<&str>) -> Vec<u8>;
    load(&VectorRouter, &[u8], Option<&str>) -> Result<usize, RouterError>;
    len(&VectorRouter) -> usize;
    is_empty(&VectorRouter) -> bool;
    policy(&VectorRouter) -> &VectorPolicy;
} }
traits! { VectorRouter: Clone + Debug + Send + Sync }

const _: fn(&[f32], &[f32]) -> Result<f64, RouterError> = cosine;

const _: fn(&[(f64, bool)], f64) -> Result<Threshold, ThresholdError> = pick_threshold;
