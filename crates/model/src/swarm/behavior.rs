//! The configuration of what agents do inside a step, and of the models, sessions and admission control around them.

pub(crate) mod actions;
pub(crate) mod count;
pub(crate) mod estimate;
pub(crate) mod models;
pub(crate) mod quotas;
pub(crate) mod replay;
pub(crate) mod routes;

use std::sync::Arc;

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::Sampler;

use self::actions::Bodies;
use self::count::DrawnCount;
use self::models::Models;
use self::replay::Replay;

/// The optional configuration of models, bodies, sessions and admission control.
#[derive(Clone, Debug, Default)]
pub struct Behavior {
    /// The models that agents call. With `None`, each step makes one call to the scenario's step model, if it has one.
    pub models: Option<Models>,
    /// What agents do inside their steps.
    pub bodies: Option<Bodies>,
    /// How requests form sessions. With `None`, each request is its own session.
    pub sessions: Option<SessionConfig>,
    /// The limits on the requests that enter the system.
    pub admission: Option<AdmissionConfig>,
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

/// The limits on the requests that enter the system.
#[derive(Clone, Copy, Debug)]
pub struct AdmissionConfig {
    /// The maximum number of admitted requests, or sessions, that have not ended.
    pub in_progress_max: u32,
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

impl Behavior {
    /// Whether nothing is configured.
    pub fn is_empty(&self) -> bool {
        let Behavior { models, bodies, sessions, admission } = self;
        models.is_none() && bodies.is_none() && sessions.is_none() && admission.is_none()
    }

    /// The mean number of requests in a session.
    pub fn session_turns_mean(&self) -> f64 {
        self.sessions.as_ref().map_or(1.0, |sessions| sessions.turns.mean())
    }
}
