//! Parameters: a shared store as a scenario writes it.

use std::num::NonZeroU32;

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::{Bytes, Share};
use ceiling_core::random::Distribution;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::super::delivery::Delivery;
use crate::swarm::ServiceProfile;

/// The shared store as a scenario writes it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct SharedStoreParameters {
    /// Whether it knows identical problems only (`cache`) or finds similar ones (`vector_index`).
    pub kind: StoreKind,
    /// Cores of the store. Assumed: as many as a hub has; published figures are of 2 to 8.
    pub cores: NonZeroU32,
    /// CPU of the store to insert an outcome, beyond `handle`, at 262,144 outcomes. Left out: that of a query.
    /// Assumed for a vector index; a cache was measured at 0.56 us pipelined and 10 us unpipelined.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub insert: Option<Distribution<SimDuration>>,
    /// CPU of the store for a query, beyond `handle` and `send`, at 262,144 outcomes. Left out: 10 us for a
    /// cache (76 to 110 thousand unpipelined requests a second; 0.45 us pipelined), 0.8 ms for a vector index
    /// (pgvector HNSW, 250 k to 1 M vectors).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub query: Option<Distribution<SimDuration>>,
    /// Share of the demand that each doubling of the store adds. Left out: none for a cache, which is a hash
    /// table, 5 % for a vector index. Assumed: a tenth of a query is left in an empty index.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub growth: Option<Share>,
    /// CPU of the store to handle any message; left out, that of the agents' inboxes.
    pub handle: Option<SimDuration>,
    /// CPU of the store to send an answer; left out, that of the agents' inboxes.
    pub send: Option<SimDuration>,
    /// Outcomes that the store holds. Assumed.
    pub capacity: NonZeroU32,
    /// What makes room when it is full: what was longest not used, or the oldest.
    pub eviction: Eviction,
    /// Messages that may wait at the store; further ones are refused. Left out: any.
    pub queue_places: Option<u32>,
    /// Length of a query, and of what an answer has beside its packets. Assumed.
    pub request_bytes: Bytes,
    /// What becomes of an insert that is lost or refused.
    pub delivery: Delivery,
    /// A real server, whose measured costs take the place of `insert`, `query`, `handle` and `send` where those are left
    /// out. `redis` is a cache, whatever `kind` says.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub profile: Option<ServiceProfile>,
}

/// What a store knows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum StoreKind {
    /// The latest outcome of each problem.
    Cache,
    /// All outcomes, by their signatures.
    VectorIndex,
}

/// What makes room in a full store.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Eviction {
    /// What was longest not inserted, nor part of an answer.
    Lru,
    /// What was inserted first.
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
            queue_places: None,
            request_bytes: Bytes::new(64),
            delivery: Delivery::AtMostOnce,
            profile: None,
        }
    }
}

impl SharedStoreParameters {
    /// Whether it knows identical problems only, and one outcome of each.
    pub fn is_cache(&self) -> bool {
        self.kind == StoreKind::Cache || self.profile == Some(ServiceProfile::Redis)
    }

    /// These, with the costs of the profile where they have none of their own.
    pub(super) fn with_profile(&self) -> Self {
        let Some(profile) = self.profile else { return self.clone() };
        SharedStoreParameters {
            kind: if self.is_cache() { StoreKind::Cache } else { StoreKind::VectorIndex },
            insert: self.insert.clone().or(Some(Distribution::Constant(profile.publish()))),
            // Reading a request and writing its answer are part of what was measured.
            handle: self.handle.or(Some(SimDuration::ZERO)),
            send: self.send.or(Some(SimDuration::ZERO)),
            growth: self.growth.or(Some(Share::ZERO)),
            ..self.clone()
        }
    }
}
