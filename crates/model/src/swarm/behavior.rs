//! The configuration of what agents do inside a step, and of the models, sessions and admission control around them.

pub(crate) mod actions;
mod branching;
pub(crate) mod count;
pub(crate) mod estimate;
pub(crate) mod failover;
pub(crate) mod limits;
pub(crate) mod models;
pub(crate) mod posts;
pub(crate) mod quotas;
pub(crate) mod replay;
pub(crate) mod results;
pub(crate) mod routes;
mod spawning;

use std::sync::Arc;

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::Sampler;

use self::count::DrawnCount;
use self::replay::Replay;

/// The hosts whose cores the agents share.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct HostsConfig {
    /// The number of hosts, unless `agents_each` determines it.
    pub fixed_count: u32,
    /// The most agents on one host, if the hosts grow with the agents.
    pub agents_each: Option<u32>,
    /// The cores of each host.
    pub cores: u32,
    /// Whether coordinators and stores use these cores too.
    pub runs_servers: bool,
}

impl HostsConfig {
    /// The number of hosts for `agent_count` agents.
    pub fn count(self, agent_count: u32) -> u32 {
        self.agents_each.map_or(self.fixed_count, |each| agent_count.div_ceil(each))
    }
}

/// How requests form sessions.
#[derive(Clone, Debug)]
pub struct SessionConfig {
    /// The number of requests in a session, at least 1.
    pub turns: DrawnCount,
    /// With open arrivals, the time from a response to the next request of its session.
    pub think: Sampler,
    /// Recorded sessions, which are drawn whole. `turns` and `think` then only describe their means.
    pub recorded: Option<Arc<Replay>>,
}

/// Closed-loop clients stay in step if less than this fraction of the requests is beyond the mean number of turns.
const IN_STEP_TAIL_RATIO_MAX: f64 = 0.15;

impl SessionConfig {
    /// The fraction of the requests that are beyond the mean number of turns. It is 1/e for long geometric sessions.
    pub fn tail_ratio(&self) -> f64 {
        let mean = self.turns.mean();
        (1.0 - self.turns.clone().clamped(1, libm::round(mean) as u32).mean() / mean).max(0.0)
    }

    /// Whether the sessions are so equally long that closed-loop clients which start together stay in step.
    pub fn has_equal_lengths(&self) -> bool {
        self.turns.mean() > 1.0 && self.tail_ratio() < IN_STEP_TAIL_RATIO_MAX
    }
}

/// The limits on the requests that enter the system.
#[derive(Clone, Debug)]
pub struct AdmissionConfig {
    /// The maximum number of admitted requests, or sessions, that have not ended.
    pub in_progress_max: Option<u32>,
    /// By kind of work: the maximum number of its admitted requests that have not ended. Empty if no kind has one.
    pub kind_maxima: Vec<Option<u32>>,
    /// Whether a session keeps its admission from its first request to the end of its last.
    pub counts_sessions: bool,
    /// The maximum number of requests that wait for admission. `None` means unlimited.
    pub queue_capacity: Option<u32>,
    /// A request that has waited this long is rejected.
    pub wait_max: Option<SimDuration>,
}

impl AdmissionConfig {
    /// Whether a request can be rejected.
    pub fn can_reject(&self) -> bool {
        self.queue_capacity.is_some() || self.wait_max.is_some()
    }
}
