//! The configuration of what agents do inside a step, and of the models, sessions and admission control around them.

pub(crate) mod actions;
mod branching;
pub(crate) mod count;
pub(crate) mod estimate;
pub(crate) mod failover;
pub(crate) mod models;
pub(crate) mod posts;
pub(crate) mod quotas;
pub(crate) mod replay;
pub(crate) mod results;
pub(crate) mod routes;
mod spawning;

use std::sync::Arc;

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::{QueryMix, Sampler};

use self::actions::Bodies;
use self::count::DrawnCount;
use self::failover::FailoverConfig;
use self::models::Models;
use self::posts::{InboxConfig, WhenFull};
use self::replay::Replay;
use self::results::ResultConfig;
use self::routes::RetryPolicy;
use super::facts::Facts;
use super::first_expiries::FirstExpiries;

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
    /// Whether kinds of equal priority take turns.
    pub is_fair: bool,
    /// The settings of reuse that the released [`KnowledgeConfig`](super::KnowledgeConfig) cannot hold.
    pub reuse: ReuseConfig,
    /// The hosts whose cores the agents share. With `None`, each agent has a core of its own.
    pub hosts: Option<HostsConfig>,
    /// By kind of record: when a write is retried after a conflict. Empty if every write is retried at once, without limit.
    pub conflict_retries: Vec<Option<RetryPolicy>>,
    /// The longest random delay of an arrival in a burst.
    pub burst_jitter: SimDuration,
    /// The steps that take the durations and tokens of a log's rows.
    pub logged_steps: Option<super::StepSet>,
    /// By lock or pool: the wait after which work is abandoned. Empty if all work waits without limit.
    pub unit_waits_max: Vec<Option<SimDuration>>,
    /// The database and the growth of results. Each run sets those of its topology.
    pub results: ResultConfig,
    /// How failures are handled. Each run sets that of its topology.
    pub failover: FailoverConfig,
}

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

/// Where problems come from if not from a catalog, and what searching and reading outcomes cost.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct ReuseConfig {
    /// The queries that tasks answer. The similarity threshold is then a cosine.
    pub queries: Option<Queries>,
    /// The input tokens of each outcome that an agent reads.
    pub outcome_tokens: u32,
    /// The CPU time of a search for each outcome that is stored where it searches.
    pub scan: SimDuration,
    /// The early expiries of the warm-up. Each run sets its own.
    pub first_expiries: FirstExpiries,
    /// Whether a reuse returns the stored answer, without a model call.
    pub returns_answers: bool,
    /// The time of the embedding that each lookup needs.
    pub embedding_time: SimDuration,
    /// The price of that embedding.
    pub embedding_cost: f64,
    /// How the facts behind the answers change.
    pub facts: Facts,
    /// The solves in progress that a task waits for instead of solving its own problem.
    pub coalesces: Option<Reach>,
}

/// The problems whose outcomes a task can get.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reach {
    /// Only the identical problem.
    Identical,
    /// Any problem within the threshold.
    Matching,
}

/// A population of queries, and what is known about it.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Queries {
    /// The parameters of the generator.
    pub mix: QueryMix,
    /// Whether the number of distinct answers is known. Judged pairs show only how often similar queries differ.
    pub knows_answer_count: bool,
    /// The number of real queries to which the parameters were fitted, if known.
    pub sample_count: Option<u32>,
}

impl ReuseConfig {
    /// Whether it is known which reuses give a wrong answer.
    pub fn knows_wrong_answers(&self) -> bool {
        self.queries.is_none_or(|queries| queries.mix.answers.is_some())
    }

    /// Whether it is known which tasks have the same answer.
    pub fn knows_avoidable_work(&self) -> bool {
        self.queries.is_none_or(|queries| queries.knows_answer_count)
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
    /// Whether the first session of each client ends at a random turn. Each run sets this for itself.
    pub is_staggered: bool,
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

impl Behavior {
    /// Whether there are no models, bodies, sessions or admission control.
    pub fn is_empty(&self) -> bool {
        let Behavior { models, bodies, sessions, admission, .. } = self;
        models.is_none() && bodies.is_none() && sessions.is_none() && admission.is_none()
    }

    /// Whether fair turns or a limit can keep one kind of work from the overload of another.
    pub fn separates_kinds(&self) -> bool {
        self.is_fair || self.admission.as_ref().is_some_and(|admission| !admission.kind_maxima.is_empty())
    }

    /// The most requests that admission control lets be in progress, if it limits those of every kind.
    pub fn admitted_count_max(&self) -> Option<u64> {
        let admission = self.admission.as_ref()?;
        let maxima = admission.kind_maxima.iter().map(|count| count.map(u64::from));
        let of_kinds = maxima.sum::<Option<u64>>().filter(|count| *count > 0);
        of_kinds.into_iter().chain(admission.in_progress_max.map(u64::from)).min()
    }

    /// Whether a write can be abandoned after its last conflict.
    pub fn abandons_writes(&self) -> bool {
        self.conflict_retries.iter().flatten().any(|retry| retry.attempt_count_max.is_some())
    }

    /// Whether work can be abandoned after its last conflict, at a full inbox, after a long wait for a lock or a pool, or
    /// at the timeout of an action.
    pub fn can_abandon(&self) -> bool {
        self.abandons_writes()
            || self.cancels_senders()
            || !self.unit_waits_max.is_empty()
            || self.has_timeouts()
    }

    /// Whether any action has a timeout.
    pub fn has_timeouts(&self) -> bool {
        self.bodies.as_ref().is_some_and(|bodies| !bodies.timeouts.is_empty())
    }

    /// Whether a timeout or a quorum can cancel work.
    pub fn can_cancel(&self) -> bool {
        self.bodies.as_ref().is_some_and(Bodies::can_cancel)
    }

    /// The inboxes of the agents, if any body posts.
    pub fn inbox(&self) -> Option<InboxConfig> {
        self.bodies.as_ref().filter(|bodies| bodies.have_posts()).map(|bodies| bodies.inbox)
    }

    /// Whether a full inbox can abandon a request.
    pub fn cancels_senders(&self) -> bool {
        self.inbox().is_some_and(|inbox| inbox.when_full == WhenFull::Cancel)
    }

    /// The mean number of requests in a session.
    pub fn session_turns_mean(&self) -> f64 {
        self.sessions.as_ref().map_or(1.0, |sessions| sessions.turns.mean())
    }
}
