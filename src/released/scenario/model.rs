//! The validated scenario and topology of version 0.1.0.

use std::borrow::Cow;

use ceiling_core::kernel::SimTime;
use ceiling_core::stations::Window;
use ceiling_model::internal::{Behavior, Counted, Models};
use ceiling_model::swarm::{
    AgentClass, Assignment, Budget, CallMishaps, CallRetry, ContextFlow, Costs, FaultLaw, FaultTarget,
    KnowledgeLaw, ProviderLaw, RateLimit, Role, Transport,
};
use ceiling_model::workload::WorkloadPlan;
use ceiling_scenario::{Horizon, Model, Persistence};

use super::CeilingQuestion;
use crate::released::coordination::CoordinationPlane;
use crate::released::learning::LearningPlane;
use crate::released::{Released, TooNew};

released_struct! {
    #[derive(Clone, Debug)]
    Topology = ceiling_scenario::Topology {
        name: String, assignment: Assignment, context_flow: Option<ContextFlow>, transport: Transport;
        coordination: CoordinationPlane, learning: LearningPlane; failover
    }
}

/// Declares `Scenario` and its conversions from the fields that `Model` has too.
macro_rules! scenario {
    ($($same:ident: $type:ty),*) => {
        #[derive(Clone, Debug)]
        pub struct Scenario {
            $(pub $same: $type,)*
            pub provider: Option<ProviderLaw>,
            pub ceiling: CeilingQuestion,
            pub topologies: Vec<Topology>,
        }

        impl Released for Scenario {
            type Current = Model;

            fn to_current(&self) -> Model {
                Model {
                    $($same: self.$same.clone(),)*
                    step_model: self.provider.as_ref().map(ProviderLaw::to_models),
                    ceiling: self.ceiling.to_current(),
                    topologies: self.topologies.to_current(),
                    behavior: Behavior::default(),
                    cpu: Vec::new(),
                    memories: Vec::new(),
                    ignored: Vec::new(),
                    default_limits: Vec::new(),
                    with_free_agents: Vec::new(),
                    recording: None,
                    omitted_agents: None,
                    recovery: None,
                    origin: Default::default(),
                }
            }

            fn try_from_current(model: &Model) -> Result<Scenario, TooNew> {
                // The patterns name every field, so a new one cannot be dropped unnoticed.
                let Model { $($same,)* step_model, ceiling, topologies, behavior, cpu, memories, recording, recovery, omitted_agents, origin: _, ignored: _, default_limits: _, with_free_agents: _ } = model;
                let Behavior {
                    models, bodies, sessions, admission, reuse, hosts, conflict_retries, burst_jitter, unit_waits_max, results,
                    logged_steps, is_fair, failover: _
                } = behavior;
                if models.is_some() || bodies.is_some() || sessions.is_some() || admission.is_some() || recording.is_some() {
                    return Err(TooNew("models, bodies, recordings, sessions or admission control".to_owned()));
                }
                if *reuse != Default::default() {
                    return Err(TooNew("`workload.queries`, or a newer key of `[knowledge]`, such as `outcome_tokens`, `scan` or `hit`".to_owned()));
                }
                if !conflict_retries.is_empty() || !burst_jitter.is_zero() || !unit_waits_max.is_empty() {
                    return Err(TooNew("`record.retry`, `resource.max_wait` or the `jitter` of bursts".to_owned()));
                }
                if omitted_agents.is_some() || logged_steps.is_some() {
                    return Err(TooNew("a file without `agents`, or a step that takes its work from a trace".to_owned()));
                }
                if *is_fair {
                    return Err(TooNew("`workload.fair`".to_owned()));
                }
                if recovery.is_some() {
                    return Err(TooNew("`[recovery]`".to_owned()));
                }
                if !memories.is_empty() {
                    return Err(TooNew("`topology.memory`".to_owned()));
                }
                if hosts.is_some() || !cpu.is_empty() || !results.is_empty() {
                    return Err(TooNew("`workload.result`, `hosts` or `measured`".to_owned()));
                }
                if topologies.iter().any(|topology| topology.failover != Default::default()) {
                    return Err(TooNew("`takeover`, `connect` or `connection_bytes`".to_owned()));
                }
                Ok(Scenario {
                    $($same: $same.clone(),)*
                    provider: step_model.as_ref().map(provider),
                    ceiling: Released::try_from_current(ceiling)?,
                    topologies: Released::try_from_current(topologies)?,
                })
            }
        }
    };
}

scenario! {
    name: String, question: String, seed: u64, replicate_count: u32, agent_counts: Vec<u32>,
    horizon: Horizon, budget: Budget, costs: Costs, mind_cpu_ratio: f64, classes: Vec<AgentClass>,
    roles: Vec<Role>, workload: WorkloadPlan, knowledge: Option<KnowledgeLaw>, faults: Vec<FaultLaw>,
    is_steady_load: bool
}

/// The inverse of `ProviderLaw::to_models`.
fn provider(step_model: &Models) -> ProviderLaw {
    let limit = |counts: Counted| {
        let burst = step_model.quotas.iter().find(|quota| quota.counts == counts)?.capacity as u32;
        Some(RateLimit { per_minute: step_model.allowed_per_minute(counts)? as u32, burst })
    };
    let server = &step_model.servers[0];
    let retry = step_model.routes[0].retry.map(|retry| CallRetry {
        try_count_max: retry.attempt_count_max,
        waits: retry.backoff,
        heeds_provider: retry.heeds_retry_after,
    });
    let timeout = step_model.list[0].timeout.clone();
    ProviderLaw {
        concurrency: server.concurrency,
        slowdown: server.slowdown,
        queue_places: server.queue_capacity,
        tokens: limit(Counted::Tokens),
        requests: limit(Counted::Requests),
        retry_after: server.retry_after.clone(),
        mishaps: CallMishaps {
            failure_ratio: server.failure_ratio,
            hang_ratio: server.hang_ratio,
            timeout,
            retry,
        },
    }
}

impl From<Scenario> for Model {
    fn from(scenario: Scenario) -> Model {
        scenario.to_current()
    }
}

impl Scenario {
    forward! {
        fn lasts_until_done() -> bool;
        fn closes_at(agent_count: u32) -> SimTime;
        fn is_undisturbed() -> bool;
        fn can_hold(agent_count: u32) -> bool;
        fn agent_count_min() -> u32;
        fn grows_with_agents() -> bool;
        fn window(agent_count: u32, opens_at: SimTime) -> (Window, SimTime);
        fn peak_load() -> Option<f64>;
        fn persistence(fault: &FaultLaw) -> Persistence;
        fn up_ratio(share_of: impl Fn(&FaultTarget) -> f64) -> f64;
    }

    pub fn as_searched(&self, question: &CeilingQuestion) -> Cow<'_, Scenario> {
        match self.to_current().as_searched(&question.to_current()) {
            Cow::Borrowed(_) => Cow::Borrowed(self),
            Cow::Owned(model) => Cow::Owned(Scenario::from_current(&model)),
        }
    }

    pub fn of_steady_work(&self) -> Option<Scenario> {
        Released::from_current(&self.to_current().of_steady_work())
    }
}
