//! The scenario keys of outcome routing.

use std::num::NonZeroU32;

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::{Bytes, Rate, Share};
use ceiling_core::random::Distribution;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::learning::Delivery;

/// Configuration of outcome routing. Problem signatures map to buckets, and each bucket is owned by an agent (its
/// rendezvous agent) that stores outcomes and subscriptions.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct OutcomeRoutingParameters {
    /// How a message reaches a bucket's owner: hop by hop through a distributed hash table (`dht`), directly
    /// (`index`), or directly and only to the bucket of the problem's topic (`topic`). Default: `dht`.
    pub route: Route,
    /// The protocol that assigns buckets to agents and routes messages: `chord` or `kademlia`. With `route = "index"`,
    /// it affects only the assignment. Default: `chord`.
    pub dht: Dht,
    /// Kademlia's k: the number of random contacts that an agent knows for each prefix of its ID. Ignored with `chord`.
    /// Default: 20 (Maymounkov and Mazières 2002).
    pub prefix_contacts: NonZeroU32,
    /// Number of agents that store each bucket, including its owner. Each gets a copy of every packet and answers
    /// pulls. Default: 1 (assumed).
    pub holders: NonZeroU32,
    /// Whether outcomes are sent to subscribers (`push`), requested on demand (`pull`), or `both`. Default: `both`.
    pub mode: Mode,
    /// How the 64-bit signature is split, as bands × bits per band. Two problems share a bucket if they agree in one
    /// band. Default: `8x8` (assumed; consider sweeping it).
    pub bands: Bands,
    /// Maximum number of subscribers per bucket to which a new packet is pushed. Default: 8 (assumed).
    pub fanout: u32,
    /// Maximum number of packets per bucket. The oldest is evicted first. Default: 64, or 256 with
    /// `route = "topic"`, which holds as many distinct outcomes (assumed).
    pub bucket_packets: u32,
    /// Maximum number of subscriptions per bucket. Default: 256 (assumed).
    pub bucket_subscribers: u32,
    /// Time after which a subscription expires. Agents renew the subscriptions for their clients' interests before they
    /// expire. Default: 10 min (assumed).
    pub lease: SimDuration,
    /// Whether lost packets and subscriptions are resent: `at_most_once` or `repeated`. Default: `at_most_once`.
    pub delivery: Delivery,
    /// CPU time for a holder to search its bucket for a pull. Default: 0 s (assumed, because buckets are small). With
    /// `workload.queries`, the defaults of `look_up` and `growth` are those of a vector index.
    pub look_up: Distribution<SimDuration>,
    /// Makes `look_up` the time at 262,144 outcomes, of which each doubling of a bucket adds this fraction, as in
    /// `shared_store`. A holder then also pays for its own searches. Default: `look_up` is constant.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub growth: Option<Share>,
    /// Size of a pull, of a subscription, and of an answer without its packets. Default: 64 B (assumed).
    pub request_bytes: Bytes,
    /// Rate at which each agent leaves the overlay and rejoins with a new ID. Default: no churn.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub churn: Option<Rate>,
    /// Interval at which changes to the index are sent to all agents as one batch. Default: 10 s (assumed).
    pub index_interval: SimDuration,
    /// Number of agents to which each agent forwards a batch of index changes. Default: 8 (assumed).
    pub index_fanout: NonZeroU32,
    /// Size of one index entry. Default: 16 B (assumed to hold a key and an agent ID).
    pub index_entry_bytes: Bytes,
    /// Splits a hot bucket in two by one more signature bit. The halves can have different owners, and problems that
    /// differ in that bit no longer share the bucket. Requires `route = "index"`, which announces splits. Default:
    /// false, so a hot bucket can overload its owner.
    pub split: bool,
    /// Threshold for `split`, in packets and pulls per bucket and `index_interval`. Default: 500 (assumed).
    pub split_above: NonZeroU32,
}

/// How a message reaches a bucket's owner.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Route {
    /// Hop by hop, through a distributed hash table.
    Dht,
    /// Directly, using an index that every agent has a copy of.
    Index,
    /// Like `index`, with one bucket for each of 64 topics instead of one for each value of each band.
    Topic,
}

/// The distributed hash table (DHT) protocol, which assigns keys to agents and routes messages.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Dht {
    /// A key belongs to the next agent on a ring. Messages are routed by finger tables.
    #[default]
    Chord,
    /// A key belongs to the closest agent by XOR distance. Messages are routed by k-buckets.
    Kademlia,
}

/// How outcomes reach the agents that need them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Mode {
    /// New packets are sent to subscribers.
    Push,
    /// An agent requests outcomes before it runs a step, unless it already knows the identical problem.
    Pull,
    /// Both push and pull.
    Both,
}

/// How the 64-bit signature is split into bands.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum Bands {
    /// 1 band of 64 bits, which matches only identical signatures.
    #[serde(rename = "1x64")]
    One,
    /// 2 bands of 32 bits.
    #[serde(rename = "2x32")]
    Two,
    /// 4 bands of 16 bits.
    #[serde(rename = "4x16")]
    Four,
    /// 8 bands of 8 bits.
    #[serde(rename = "8x8")]
    Eight,
    /// 16 bands of 4 bits.
    #[serde(rename = "16x4")]
    Sixteen,
}

impl Default for OutcomeRoutingParameters {
    fn default() -> Self {
        OutcomeRoutingParameters {
            route: Route::Dht,
            dht: Dht::Chord,
            prefix_contacts: NonZeroU32::MIN.saturating_add(19),
            holders: NonZeroU32::MIN,
            mode: Mode::Both,
            bands: Bands::Eight,
            fanout: 8,
            bucket_packets: 64,
            bucket_subscribers: 256,
            lease: SimDuration::from_ms(600_000),
            delivery: Delivery::AtMostOnce,
            look_up: Distribution::Constant(SimDuration::ZERO),
            growth: None,
            request_bytes: Bytes::new(64),
            churn: None,
            index_interval: SimDuration::from_ms(10_000),
            index_fanout: NonZeroU32::MIN.saturating_add(7),
            index_entry_bytes: Bytes::new(16),
            split: false,
            split_above: NonZeroU32::MIN.saturating_add(499),
        }
    }
}

impl OutcomeRoutingParameters {
    /// The default of `bucket_packets` with `route = "topic"`.
    pub const TOPIC_PACKETS: u32 = 256;

    /// The number of buckets to which each packet and each pull goes.
    pub fn band_count(&self) -> u32 {
        if self.route == Route::Topic { 1 } else { self.bands.count() }
    }
}

impl Bands {
    /// Returns the number of bands.
    pub fn count(self) -> u32 {
        match self {
            Bands::One => 1,
            Bands::Two => 2,
            Bands::Four => 4,
            Bands::Eight => 8,
            Bands::Sixteen => 16,
        }
    }
}
