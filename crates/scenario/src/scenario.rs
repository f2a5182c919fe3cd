//! The validated scenario.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::metrics::{ResourceId, Server};
use ceiling_model::swarm::{
    AdmissionConfig, AgentClass, Assignment, Bodies, Budget, CallTiming, Costs, Emission, Facts, FaultConfig,
    Feature, Features, Headcount, Hosting, HostsConfig, InboxConfig, KnowledgeConfig, Models, RepeatConfig,
    Role, WhenFull,
};
use ceiling_model::workload::{ArrivalPlan, WorkloadPlan};

use crate::document::{Mistakes, Sources};
use crate::file::ceiling::AGENT_COUNT_MAX;
use crate::group::THE_FAULT;
use crate::origin::Origin;
use crate::recording::Recording;
use crate::{
    Agents, Billing, Cascades, CeilingQuestion, Group, Horizon, Limit, Loaded, MeasuredTimes, NoFiles, Pools,
    Processes, ReplayedLoad, RunLength, ServiceLimits, SteadyLoad, Topology, TopologyCpu, Unqueued,
    WaitCycles,
};

/// A validated scenario, ready to simulate.
#[derive(Clone, Debug)]
pub struct Scenario {
    /// The name of the scenario and of its results.
    pub name: String,
    /// A one-line description of the question that the scenario answers.
    pub question: String,
    /// The seed for all random draws.
    pub seed: u64,
    /// The number of independent runs of each cell.
    pub replicate_count: u32,
    /// Whether the scenario states that number, which is then exact.
    pub states_replicates: bool,
    /// How many agents there are.
    pub agents: Agents,
    /// The duration, warm-up and drain time of a run.
    pub horizon: Horizon,
    /// The limits at which a run is stopped as unstable.
    pub budget: Budget,
    /// The CPU costs of messages and steps.
    pub costs: Costs,
    /// The CPU seconds that the cluster spends per second of a model call: 0 for a hosted model, 1 for a local one.
    pub model_slot_cpu_ratio: f64,
    /// The classes of agents. If empty, all agents have the same speed.
    pub classes: Vec<AgentClass>,
    /// The roles. There is at least one.
    pub roles: Vec<Role>,
    /// The workload.
    pub workload: WorkloadPlan,
    /// How agents store and reuse outcomes. `None` if tasks have no problems.
    pub knowledge: Option<KnowledgeConfig>,
    /// The models that agents call, and the prices of tokens.
    pub models: Models,
    /// What agents do inside their steps.
    pub bodies: Option<Bodies>,
    /// The limits on the requests that enter the system.
    pub admission: Option<AdmissionConfig>,
    /// The hosts whose cores the agents share. With `None`, each agent has a core of its own.
    pub hosts: Option<HostsConfig>,
    /// The recorded requests that the scenario replays.
    pub recording: Option<Recording>,
    /// What is known about the system from which the scenario was imported.
    pub origin: Origin,
    /// The faults to inject.
    pub faults: Vec<FaultConfig>,
    /// Whether this is the steady-load version of a scenario with faults. If so, one-time
    /// outages also reduce the capacity of resources, and runs are not repeated without faults to measure availability.
    pub is_steady_load: bool,
    /// The limits that define the ceiling, and the settings of the search.
    pub ceiling: CeilingQuestion,
    /// The topologies to compare.
    pub topologies: Vec<Topology>,
}

impl Scenario {
    /// Loads a scenario from text. The scenario cannot refer to other files.
    ///
    /// # Errors
    /// Returns all errors in the text, each with its line.
    pub fn from_text(text: &str) -> Result<Scenario, Mistakes> {
        let sources = Sources::from_text("scenario", text);
        Ok(Loaded::from_sources(sources, "scenario", &mut NoFiles)?.scenario)
    }

    /// Returns a copy of the scenario with `change` applied.
    pub fn changed(&self, change: impl FnOnce(&mut Scenario)) -> Scenario {
        let mut scenario = self.clone();
        change(&mut scenario);
        scenario
    }

    /// The length of its runs.
    pub fn length(&self) -> RunLength<'_> {
        RunLength { scenario: self }
    }

    /// Its work if nothing waits.
    pub fn unqueued(&self) -> Unqueued<'_> {
        Unqueued { scenario: self }
    }

    /// Its steady load.
    pub fn steady(&self) -> SteadyLoad<'_> {
        SteadyLoad { scenario: self }
    }

    /// Its posts, and the turns that they cause.
    pub fn cascades(&self) -> Cascades<'_> {
        Cascades { scenario: self }
    }

    /// What its recorded requests need, if it has any.
    pub fn replay(&self) -> ReplayedLoad<'_> {
        ReplayedLoad { scenario: self }
    }

    /// Its admission control, and the limits of its models.
    pub fn service_limits(&self) -> ServiceLimits<'_> {
        ServiceLimits { scenario: self }
    }

    /// Its pools.
    pub fn pools(&self) -> Pools<'_> {
        Pools { scenario: self }
    }

    /// Its prices and token counts.
    pub fn billing(&self) -> Billing<'_> {
        Billing { scenario: self }
    }

    /// The cycles in which its work can wait forever under `topology`.
    pub fn wait_cycles<'a>(&'a self, topology: &'a Topology, agent_count: u32) -> WaitCycles<'a> {
        WaitCycles { scenario: self, topology, agent_count }
    }

    /// The processes that run `topology`.
    pub fn processes<'a>(&'a self, topology: &'a Topology) -> Processes<'a> {
        Processes { scenario: self, topology }
    }

    /// Its measured CPU times.
    pub fn measured(&self) -> MeasuredTimes<'_> {
        MeasuredTimes { scenario: self }
    }

    /// The optional parts of the model that the scenario uses.
    pub fn features(&self) -> Features {
        let workload = &self.workload;
        let has_conflicts =
            workload.records.iter().any(|record| record.notices_conflicts || record.cancels_waiting);
        Features::default()
            .with(Feature::Steps, !workload.graph.is_a_task_alone())
            .with(Feature::ContextChanges, workload.graph.changes_hz != 0.0)
            .with(Feature::Gates, !workload.gates.is_empty())
            .with(Feature::Kinds, !workload.kinds.is_empty())
            .with(Feature::Resources, !workload.held.resources.is_empty())
            .with(Feature::Records, !workload.records.is_empty())
            .with(Feature::RecordConflicts, has_conflicts)
            .with(Feature::Knowledge, self.knowledge.is_some())
            .with(Feature::Provider, !self.models.is_empty())
            .with(Feature::CallFailures, self.models.have_failures())
            .with(Feature::Faults, !self.faults.is_empty())
            .with(Feature::Backlog, workload.backlog.is_some())
            .with(Feature::Phases, !workload.phases.is_empty())
            .with(Feature::Log, self.replays_log())
            .with(Feature::History, workload.history.is_some())
            .with(Feature::Behavior, self.has_behavior())
            .with(Feature::Hosts, self.hosts.is_some())
            .with(Feature::Drops, self.topologies.iter().any(|topology| topology.failover.has_heartbeats))
            .with(Feature::MeasuredCosts, self.cpu_times().any(|cpu| cpu.measured.is_some()))
            .with(Feature::Database, self.cpu_times().any(|cpu| cpu.results.database.is_some()))
            .with(Feature::StepLimit, self.topologies.iter().any(|topology| topology.limits.step.is_some()))
            .with(Feature::GrowingResults, self.has_growing_results())
            .with(Feature::VaryingPools, self.pools().vary())
            .with(Feature::MachinePrices, self.pools().have_prices())
            .with(Feature::Attempts, workload.repeats != RepeatConfig::default())
    }

    /// Whether `topology` has so many agents that their utilization means nothing.
    pub fn has_spare_agents(&self, topology: &Topology) -> bool {
        self.agents.are_as_needed()
            || topology.has_workers_as_needed
            || self.recording.as_ref().is_some_and(|recording| recording.has_spare_agents)
    }

    /// The agents among `agent_count` that serve the load in `topology`. If all roles have a count, the others have no role. They
    /// remain only where they neither take work nor cost anything.
    pub fn serving_agent_count(&self, topology: &Topology, agent_count: u32) -> u32 {
        let count =
            |role: &Role| if let Headcount::Fixed(count) = role.headcount { Some(count) } else { None };
        let of_roles = self.roles.iter().try_fold(0, |sum: u32, role| Some(sum.saturating_add(count(role)?)));
        let would_matter =
            || self.roles.len() == 1 || topology.coordination.is_asked_by_idle_agents() || self.is_product();
        let is_fewer = |count: &u32| {
            *count < agent_count
                && !self.grows_with_agents()
                && !self.has_spare_agents(topology)
                && would_matter()
        };
        of_roles.filter(is_fewer).unwrap_or(agent_count)
    }

    /// The agents of one machine of an autoscaler in any topology, of which an agent count must be a multiple.
    pub fn agent_step(&self) -> u32 {
        let mut of_topologies = self
            .topologies
            .iter()
            .filter_map(|one| one.scaling.as_ref()?.slots)
            .map(std::num::NonZeroU32::get);
        let is_whole_pool =
            |role: &&Role| self.roles.len() == 1 && matches!(role.headcount, Headcount::Share(_));
        self.roles.iter().find(is_whole_pool).map_or(1, |role| {
            let common = |step: u32, slots: u32| {
                (1..=slots).map(|n| step.saturating_mul(n)).find(|n| n.is_multiple_of(slots))
            };
            of_topologies.try_fold(role.pool.slot_count, common).unwrap_or(1)
        })
    }

    /// Whether it has streams, or pools that vary or have a price. Its answers then have a bill for whole cycles of the load.
    pub fn is_product(&self) -> bool {
        self.has_streams() || self.pools().of_all_topologies().next().is_some()
    }

    /// Whether the state of a plane or of an autoscaler depends on earlier work in `topology`.
    pub fn has_history(&self, topology: &Topology) -> bool {
        topology.coordination.has_history() || self.pools().vary()
    }

    /// Whether agents of `topology` start and stop, by an autoscaler or a timetable.
    pub fn scales_agents(&self, topology: &Topology) -> bool {
        topology.scaling.is_some() || self.roles.iter().any(|role| role.pool.rule.is_some())
    }

    /// Whether kinds of work have their own arrivals.
    pub fn has_streams(&self) -> bool {
        !self.workload.streams.is_empty()
    }

    /// Whether the scenario has named models, bodies, sessions or admission control.
    pub fn has_behavior(&self) -> bool {
        self.named_models().is_some()
            || self.bodies.is_some()
            || self.workload.sessions.is_some()
            || self.admission.is_some()
    }

    /// Whether steps of one workflow can run at the same time.
    pub fn has_branches(&self) -> bool {
        let graph = &self.workload.graph;
        let mut follower_counts = graph
            .steps
            .iter()
            .map(|step| step.followers.iter().count() + usize::from(!step.choices.is_empty()));
        graph.first().iter().count() > 1 || follower_counts.any(|count| count > 1)
    }

    /// Whether it replays a log whose rows arrive over time.
    pub fn replays_log(&self) -> bool {
        matches!(self.workload.arrivals, ArrivalPlan::Trace(_)) && !self.is_one_job()
    }

    /// Whether the load ends: it is one job, or a log that does not repeat.
    pub fn has_finite_load(&self) -> bool {
        self.is_one_job()
            || matches!(&self.workload.arrivals, ArrivalPlan::Trace(trace) if !trace.is_repeated)
    }

    /// Whether any fault is an event.
    pub fn has_events(&self) -> bool {
        self.faults.iter().any(|fault| fault.is_event)
    }

    /// The length of the longest event, unless none lasts.
    pub fn longest_event_s(&self) -> Option<f64> {
        let events = self.faults.iter().filter(|fault| fault.is_event);
        events
            .filter_map(|fault| Some(crate::events::times_s(fault)?.1))
            .reduce(f64::max)
            .filter(|length_s| *length_s > 0.0)
    }

    /// Whether fair turns or a limit can keep one kind of work from the overload of another.
    pub fn separates_kinds(&self) -> bool {
        self.workload.is_fair
            || self.admission.as_ref().is_some_and(|admission| !admission.kind_maxima.is_empty())
    }

    /// Whether a write can be abandoned after its last conflict.
    fn abandons_writes(&self) -> bool {
        self.workload
            .records
            .iter()
            .filter_map(|record| record.retry)
            .any(|retry| retry.attempt_count_max.is_some())
    }

    /// Whether work can be abandoned after its last attempt, at a full inbox, after a long wait for a lock or a pool, or
    /// at the timeout of an action.
    pub fn can_abandon(&self) -> bool {
        self.abandons_writes()
            || self.cancels_senders()
            || self.workload.held.resources.iter().any(|resource| resource.wait_max.is_some())
            || self.has_timeouts()
            || self.workload.repeats.attempt_count_max.is_some()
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
    fn cancels_senders(&self) -> bool {
        self.inbox().is_some_and(|inbox| inbox.when_full == WhenFull::Cancel)
    }

    /// Returns `true` if the load is constant and all work runs exactly once, as closed-form queueing results assume.
    pub fn is_undisturbed(&self) -> bool {
        self.features().are_undisturbed()
            && !self.topologies.iter().any(|one| self.processes(one).have_pools())
    }

    /// The models, if there are any.
    pub fn called_models(&self) -> Option<&Models> {
        Some(&self.models).filter(|models| !models.is_empty())
    }

    /// The models, if they time and bill their own calls, so that results report each by its name.
    pub fn named_models(&self) -> Option<&Models> {
        Some(&self.models).filter(|models| models.timing == CallTiming::ByModel)
    }

    /// The replicas of each self-hosted model, with its server.
    pub fn hosted(&self) -> impl Iterator<Item = (&Server, &Hosting)> {
        self.models.hosted().map(|(server, hosting)| (&server.id, hosting))
    }

    /// Returns `true` if a run has no fixed length and lasts until its backlog is done.
    pub fn lasts_until_done(&self) -> bool {
        self.horizon.duration.is_none() && self.is_one_job()
    }

    /// Returns `true` if clients start at random points of their conversations. A run without a warm-up shows a cold start.
    pub fn staggers_clients(&self) -> bool {
        matches!(self.workload.arrivals, ArrivalPlan::Closed { .. })
            && self.horizon.warm_up != Some(SimDuration::ZERO)
    }

    /// Returns `true` if the first session of each client ends at a random turn, because their contexts would otherwise
    /// grow in step.
    pub fn staggers_sessions(&self) -> bool {
        let mut sessions = self.workload.sessions.iter();
        let mut bodies = self.bodies.iter().flat_map(|bodies| &bodies.list);
        self.staggers_clients()
            && sessions.any(|sessions| sessions.recorded.is_none() && sessions.has_equal_lengths())
            && (bodies.any(|body| body.continues_session) || self.has_growing_results())
    }

    /// Returns `true` if a backlog is the only work.
    pub fn is_one_job(&self) -> bool {
        self.workload.backlog.is_some() && self.workload.arrivals.rate_hz(1) == Some(0.0)
    }

    /// Returns `true` if the scenario can run with `agent_count` agents: the agents and clients are within the maximum,
    /// every role has an agent, and the run outlasts the warm-up. More agents can replay a trace faster and so shorten
    /// the run.
    pub fn can_hold(&self, agent_count: u32) -> bool {
        let client_count = self.workload.arrivals.client_count(agent_count).max(agent_count.into());
        let length = self.length().closes_at(agent_count) - SimTime::ZERO;
        client_count <= u64::from(AGENT_COUNT_MAX)
            && Role::are_filled(&self.roles, agent_count)
            && self.horizon.warm_up.is_none_or(|warm_up| warm_up < length)
    }

    /// Returns the smallest agent count at which every role has an agent.
    pub fn agent_count_min(&self) -> u32 {
        if self.agent_step() > 1 && !self.grows_with_agents() {
            return self.agent_step();
        }
        let mut above = 1;
        while !Role::are_filled(&self.roles, above) && above < AGENT_COUNT_MAX {
            above = above.saturating_mul(2).min(AGENT_COUNT_MAX);
        }
        let mut below = above / 2;
        while above - below > 1 {
            let middle = below.midpoint(above);
            *(if Role::are_filled(&self.roles, middle) { &mut above } else { &mut below }) = middle;
        }
        above
    }

    /// Returns `true` if the load grows with the agent count, as it does with closed-loop clients, a rate per agent, or
    /// posts to all agents.
    pub fn grows_with_agents(&self) -> bool {
        match &self.workload.arrivals {
            _ if !self.is_one_job() && self.cascades().has_growing_posts() => true,
            ArrivalPlan::Closed { .. } => true,
            ArrivalPlan::Open { rate, .. } => rate.hz(2) > rate.hz(1),
            ArrivalPlan::Bursts(_) | ArrivalPlan::Streams { .. } => false,
            ArrivalPlan::Trace(trace) => !self.is_one_job() && trace.speedup(2) > trace.speedup(1),
        }
    }

    /// Returns the highest load factor of the phases, or `None` without phases.
    pub fn peak_load(&self) -> Option<f64> {
        self.workload.phases.peak().map(|(phase, _)| phase.load)
    }

    /// Whether `agent_count` only stands for as many agents as open arrivals need.
    pub fn assumes_agents(&self, agent_count: u32) -> bool {
        let assumed = self.recording.as_ref().and_then(|recording| recording.assumed_agent_count);
        self.agents.are_as_needed() || (assumed == Some(agent_count) && !self.grows_with_agents())
    }

    /// Whether the agent count is a number of users: each has one agent, and either was recorded or pauses between the
    /// requests that a body serves.
    pub fn agents_are_users(&self) -> bool {
        let pauses = matches!(&self.workload.arrivals, ArrivalPlan::Closed { clients_per_agent: 1, agents_per_client: 1, think } if think.mean() > 0.0);
        self.replay().counts_users() || (pauses && self.bodies.is_some())
    }

    /// Whether the load at `agent_count` is at most the recorded one.
    pub fn is_recorded_load(&self, agent_count: u32) -> bool {
        let load = match self.workload.arrivals.rate_hz(agent_count).filter(|_| !self.grows_with_agents()) {
            Some(rate_hz) => rate_hz * self.peak_load().unwrap_or(1.0),
            None => agent_count.into(),
        };
        self.origin.load.is_some_and(|recorded| load <= 1.001 * recorded)
    }

    /// Whether subagents can queue behind waiting parents in `topology`, while other agents are idle.
    pub fn queues_subagents_behind_parents(&self, topology: &Topology) -> bool {
        matches!(topology.assignment, Assignment::Fixed | Assignment::RoundRobin)
            && !topology.takes_free_agents
            && !topology.has_workers_as_needed
            && self.bodies.as_ref().is_some_and(|all| all.mix_parents_and_subagents(&self.workload.graph))
    }

    /// Whether a parent may hold a resource for which a busy agent waits. A replay decides that for itself.
    pub(crate) fn holds_resources_across_spawns(&self) -> bool {
        let bodies = self.bodies.as_ref().filter(|_| self.recording.is_none());
        bodies.is_some_and(|all| all.hold_resources_across_spawns(&self.workload.graph, &self.workload.held))
    }

    /// The scenario's knowledge, with the memory of `topology`, and without the settings that it has no use for.
    pub fn knowledge_of(&self, topology: &Topology) -> Option<KnowledgeConfig> {
        let mut knowledge = self.knowledge.clone()?;
        knowledge.policy.capacity = topology.memory;
        knowledge.coalesces = knowledge.coalesces.filter(|_| topology.shares_outcomes());
        // A single step has no context of its own, so its `changes` are those of the facts.
        let graph = &self.workload.graph;
        if graph.steps.len() == 1 && knowledge.emission != Emission::Always && !knowledge.facts.has_changes()
        {
            knowledge.facts = Facts::new(graph.changes_hz, None);
        }
        if !topology.reuses() {
            knowledge.embedding_time = SimDuration::ZERO;
            knowledge.embedding_cost = 0.0;
        }
        Some(knowledge)
    }

    /// The CPU times of the topologies that have any.
    pub fn cpu_times(&self) -> impl Iterator<Item = &TopologyCpu> {
        self.topologies.iter().flat_map(|topology| &topology.cpu)
    }

    /// The CPU costs of the agents in `topology`, including the work for each result if they do it.
    pub fn costs_of(&self, topology: &Topology) -> Costs {
        let result_cpu = match &topology.cpu {
            Some(cpu) if !cpu.is_at_hub => cpu.result.unwrap_or_default(),
            _ => SimDuration::ZERO,
        };
        Costs { step_cpu: self.costs.step_cpu + result_cpu, ..self.costs }
    }

    /// Whether the work for a result grows with its conversation in any topology.
    pub fn has_growing_results(&self) -> bool {
        self.cpu_times().any(|cpu| !cpu.results.growth.is_zero())
    }

    /// The names of the groups: the kinds, the phases, and then `the fault` if the scenario has any.
    pub fn group_names(&self) -> Vec<String> {
        let mut names = self.workload.groups();
        names.extend((!self.faults.is_empty()).then(|| THE_FAULT.to_owned()));
        names
    }

    pub(crate) fn group(&self, index: usize) -> Option<Group> {
        let name = self.group_names().into_iter().nth(index)?;
        Some(Group { index, name, is_period: index >= self.workload.kinds.0.len() })
    }

    /// The overall limit of admission control, or that of the kind of work with this index.
    pub fn admission_id(&self, kind: Option<u8>) -> ResourceId {
        let name = |index: u8| self.workload.kinds.0[usize::from(index)].name.clone();
        kind.map(name).map_or(ResourceId::Admission, ResourceId::AdmissionOf)
    }

    /// The identity of the lock or pool at `index`.
    pub fn pool_id(&self, index: usize) -> ResourceId {
        match &self.recording {
            Some(recording) => recording.pools[index].clone(),
            None => ResourceId::pool(&self.workload.held.resources[index].name),
        }
    }

    /// The owner in the identity of the agents of the role at `index`. An only role needs no name.
    pub fn role_owner(&self, index: usize) -> Option<String> {
        (self.roles.len() > 1).then(|| self.roles[index].name.clone())
    }

    /// The index of the role whose agents `id` stands for.
    pub fn role_index(&self, id: &ResourceId) -> Option<usize> {
        let (ResourceId::Agents(owner) | ResourceId::Consumers(owner)) = id else { return None };
        (0..self.roles.len()).find(|index| self.role_owner(*index) == *owner)
    }

    /// All that a supported load must meet. Two ceilings can be compared only if these agree.
    pub fn question(&self) -> Vec<String> {
        let times = [
            ("deadline", self.workload.graph.deadline),
            ("start_within", self.workload.start_within),
            ("recovery.stall", self.ceiling.recovery.as_ref().and_then(|recovery| recovery.stall)),
        ];
        let times = times.into_iter().filter_map(|(key, time)| Some(format!("{key} = {}", time?)));
        let stability = (!self.ceiling.is_stability_asked).then(|| "stable = false".to_owned());
        self.ceiling.limits.iter().map(Limit::to_string).chain(times).chain(stability).collect()
    }
}
