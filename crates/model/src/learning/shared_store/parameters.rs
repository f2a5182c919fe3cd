//! The scenario keys of the shared store.

use std::num::NonZeroU32;

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::{Bytes, Share};
use ceiling_core::random::Distribution;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::super::delivery::Delivery;
use super::super::search_cost;
use crate::swarm::ServiceProfile;

/// Configuration of a store of outcomes that all agents share.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct SharedStoreParameters {
    /// Whether the store matches only identical problems (`cache`) or also similar ones (`vector_index`). Default:
    /// `vector_index`.
    pub kind: StoreKind,
    /// Number of cores. Default: 8 (assumed equal to a hub; published benchmarks use 2 to 8).
    pub cores: NonZeroU32,
    /// CPU time to insert an outcome into a store of 262,144 outcomes, in addition to `handle`. Default: the same as
    /// `query`. This is an assumption for a vector index. A cache measured 0.56 µs with pipelining and 10 µs without.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub insert: Option<Distribution<SimDuration>>,
    /// CPU time to query a store of 262,144 outcomes, in addition to `handle` and `send`. Default: 10 µs for a cache
    /// (76,000 to 110,000 requests per second without pipelining; 0.45 µs with it), and 0.8 ms for a vector index
    /// (pgvector HNSW, 250,000 to 1 million vectors).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub query: Option<Distribution<SimDuration>>,
    /// Fraction of `insert` and `query` that is added each time the store doubles in size. Default: 0 for a cache,
    /// which is a hash table, and 5 % for a vector index (assumed, so that querying an empty index takes a tenth of the
    /// time).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub growth: Option<Share>,
    /// CPU time for the store to handle any message. Default: the same as for agent inboxes.
    pub handle: Option<SimDuration>,
    /// CPU time for the store to send an answer. Default: the same as for agent inboxes.
    pub send: Option<SimDuration>,
    /// Maximum number of outcomes stored. Default: 100,000 (assumed).
    pub capacity: NonZeroU32,
    /// Which outcome a full store evicts: the least recently used (`lru`) or the oldest (`age`). Default: `lru`.
    pub eviction: Eviction,
    /// Maximum number of messages queued at the store. Further messages are rejected. Default: unlimited.
    pub queue_capacity: Option<u32>,
    /// Size of a query, and of an answer without its packets. Default: 64 B (assumed).
    pub request_bytes: Bytes,
    /// Whether lost or rejected inserts are resent: `at_most_once` or `repeated`. Default: `at_most_once`.
    pub delivery: Delivery,
    /// Uses the measured costs of a real server for those of `insert`, `query`, `handle` and `send` that are unset.
    /// `redis` is always a cache, regardless of `kind`. Default: no profile.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub profile: Option<ServiceProfile>,
}

/// How a store matches problems.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum StoreKind {
    /// Stores the latest outcome of each problem, and matches only identical problems.
    Cache,
    /// Stores all outcomes, and finds similar problems by their signatures.
    VectorIndex,
}

/// Which outcome a full store evicts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Eviction {
    /// The outcome that was least recently inserted or returned.
    Lru,
    /// The outcome that was inserted first.
    Age,
}

impl Default for SharedStoreParameters {
    fn default() -> Self {
        SharedStoreParameters {
            kind: StoreKind::VectorIndex,
            cores: NonZeroU32::MIN.saturating_add(7),
            insert: None,
            query: None,
            growth: None,
            handle: None,
            send: None,
            capacity: NonZeroU32::MIN.saturating_add(99_999),
            eviction: Eviction::Lru,
            queue_capacity: None,
            request_bytes: Bytes::new(64),
            delivery: Delivery::AtMostOnce,
            profile: None,
        }
    }
}

impl SharedStoreParameters {
    /// Whether the store is a cache, which holds one outcome per problem and matches only identical problems.
    pub fn is_cache(&self) -> bool {
        self.kind == StoreKind::Cache || self.profile == Some(ServiceProfile::Redis)
    }

    /// The CPU time of a query if neither `query` nor a profile states it.
    pub(super) fn default_query(&self) -> SimDuration {
        if self.is_cache() { SimDuration::from_us(10) } else { search_cost::VECTOR_QUERY }
    }

    /// Returns a copy in which the profile's costs replace unset values.
    pub(super) fn with_profile(&self) -> Self {
        let Some(profile) = self.profile else { return self.clone() };
        SharedStoreParameters {
            kind: if self.is_cache() { StoreKind::Cache } else { StoreKind::VectorIndex },
            insert: self.insert.clone().or(Some(Distribution::Constant(profile.publish()))),
            // The measurements already include reading the request and writing the answer.
            handle: self.handle.or(Some(SimDuration::ZERO)),
            send: self.send.or(Some(SimDuration::ZERO)),
            growth: self.growth.or(Some(Share::ZERO)),
            ..self.clone()
        }
    }
}
