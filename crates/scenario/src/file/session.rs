//! The `[session]` and `[admission]` tables.

use std::num::NonZeroU32;

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::Number;
use ceiling_core::random::Distribution;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Sessions of consecutive requests, which share a home agent and the context of bodies with `continues_session`. An
/// arrival rate counts requests, not sessions.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Session")]
pub struct SessionFile {
    /// The distribution of the number of requests in a session. Set either this or `mean_turns`.
    pub turns: Option<Distribution<Number>>,
    /// The mean of a geometric number of requests, at least 1. Set either this or `turns`.
    pub mean_turns: Option<Number>,
    /// With `poisson` or `gamma` arrivals: the distribution of the think time from a response to the session's next
    /// request. Default: 0 s.
    pub think: Option<Distribution<SimDuration>>,
}

/// Admission control: a limit on the requests or sessions in progress. Other requests wait or are rejected, and put no load on any
/// coordinator or model.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Admission")]
pub struct AdmissionFile {
    /// The maximum number of admitted requests that have not ended. Set either this or `max_sessions`, unless a kind of work
    /// has its own `max_in_progress`.
    pub max_in_progress: Option<NonZeroU32>,
    /// The maximum number of admitted sessions that have not ended. Only the first request of a session waits, so the
    /// admitted sessions keep their cached contexts. Set either this or `max_in_progress`.
    pub max_sessions: Option<NonZeroU32>,
    /// The maximum number of requests that wait in the queue. Further requests are rejected. Default: unlimited.
    pub queue_capacity: Option<u32>,
    /// A request that has waited this long is rejected. Default: unlimited.
    pub max_wait: Option<SimDuration>,
}
