//! The validated scenario.

use ceiling_core::metrics::Server;
use ceiling_model::swarm::{
    AdmissionConfig, AgentClass, Bodies, Budget, CallTiming, Costs, FaultConfig, Feature, Features, Hosting,
    HostsConfig, InboxConfig, KnowledgeConfig, ModelConfig, Models, Role, WhenFull,
};
use ceiling_model::workload::WorkloadPlan;

use super::document::{Mistakes, Sources};
use super::origin::Origin;
use super::recording::Recording;
use super::{Agents, CeilingQuestion, Horizon, Loaded, NoFiles, Topology};

/// A validated scenario, ready to simulate. New versions add fields.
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
            .with(Feature::History, workload.history.is_some())
            .with(Feature::Behavior, self.has_behavior())
            .with(Feature::Hosts, self.hosts.is_some())
            .with(Feature::Drops, self.topologies.iter().any(|topology| topology.failover.has_heartbeats))
            .with(Feature::MeasuredCosts, self.cpu_times().any(|cpu| cpu.measured.is_some()))
            .with(Feature::Database, self.cpu_times().any(|cpu| cpu.results.database.is_some()))
            .with(Feature::GrowingResults, self.has_growing_results())
    }

    /// Whether the scenario has named models, bodies, sessions or admission control.
    pub fn has_behavior(&self) -> bool {
        self.named_models().is_some()
            || self.bodies.is_some()
            || self.workload.sessions.is_some()
            || self.admission.is_some()
    }

    /// Whether fair turns or a limit can keep one kind of work from the overload of another.
    pub fn separates_kinds(&self) -> bool {
        self.workload.is_fair
            || self.admission.as_ref().is_some_and(|admission| !admission.kind_maxima.is_empty())
    }

    /// The most requests that admission control lets be in progress, if it limits those of every kind.
    pub fn admitted_count_max(&self) -> Option<u64> {
        let admission = self.admission.as_ref()?;
        let maxima = admission.kind_maxima.iter().map(|count| count.map(u64::from));
        let of_kinds = maxima.sum::<Option<u64>>().filter(|count| *count > 0);
        of_kinds.into_iter().chain(admission.in_progress_max.map(u64::from)).min()
    }

    /// Whether a write can be abandoned after its last conflict.
    fn abandons_writes(&self) -> bool {
        self.workload
            .records
            .iter()
            .filter_map(|record| record.retry)
            .any(|retry| retry.attempt_count_max.is_some())
    }

    /// Whether work can be abandoned after its last conflict, at a full inbox, after a long wait for a lock or a pool, or
    /// at the timeout of an action.
    pub fn can_abandon(&self) -> bool {
        self.abandons_writes()
            || self.cancels_senders()
            || self.workload.held.resources.iter().any(|resource| resource.wait_max.is_some())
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
    fn cancels_senders(&self) -> bool {
        self.inbox().is_some_and(|inbox| inbox.when_full == WhenFull::Cancel)
    }

    /// Returns `true` if the load is constant and all work runs exactly once, as closed-form queueing results assume.
    pub fn is_undisturbed(&self) -> bool {
        self.features().are_undisturbed()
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

    /// The names of the models to which a limit of the default server does not apply, because they have their own.
    pub fn models_with_own_limits(&self) -> impl Iterator<Item = &str> {
        let models = &self.models;
        let has_concurrency = models.default_server().is_some_and(|server| server.concurrency.is_some());
        let lacks_limit = move |model: &&ModelConfig| {
            let has_own_server = model.server != 0 && models.hosting(model).is_none();
            (has_own_server && has_concurrency)
                || models.default_quotas().any(|quota| !model.quotas.contains(&quota))
        };
        models.list.iter().filter(lacks_limit).map(|model| model.name.as_str())
    }

    /// Returns a copy of the model with `change` applied.
    pub fn changed(&self, change: impl FnOnce(&mut Scenario)) -> Scenario {
        let mut scenario = self.clone();
        change(&mut scenario);
        scenario
    }

    /// Returns the model that a search with its own limits simulates, or `None` unless that search ignores a backlog.
    pub fn of_steady_work(&self) -> Option<Scenario> {
        self.ignores_backlog(&self.ceiling).then(|| self.as_searched(&self.ceiling).into_owned())
    }
}
