//! The validated scenario.

use std::borrow::Cow;

use ceiling_model::internal::{Behavior, Configuration, Feature, Features, Hosting, Models, Quota};
use ceiling_model::swarm::{AgentClass, Budget, Costs, FaultLaw, KnowledgeLaw, Role};
use ceiling_model::workload::WorkloadPlan;

use super::document::{Mistakes, Sources};
use super::recording::Recording;
use super::{CeilingQuestion, Horizon, Loaded, NoFiles, Topology};

/// A validated scenario, ready to simulate. New versions add fields.
#[derive(Clone, Debug)]
pub struct Model {
    /// The name of the scenario and of its results.
    pub name: String,
    /// A one-line description of the question that the scenario answers.
    pub question: String,
    /// The seed for all random draws.
    pub seed: u64,
    /// The number of independent runs of each cell.
    pub replicate_count: u32,
    /// The agent counts to simulate, in ascending order.
    pub agent_counts: Vec<u32>,
    /// The duration, warm-up and drain time of a run.
    #[doc(hidden)]
    pub horizon: Horizon,
    /// The limits at which a run is stopped as unstable.
    #[doc(hidden)]
    pub budget: Budget,
    /// The CPU costs of messages and steps.
    #[doc(hidden)]
    pub costs: Costs,
    /// The CPU seconds that the cluster spends per second of a model call: 0 for a hosted model, 1 for a local one.
    #[doc(hidden)]
    pub mind_cpu_ratio: f64,
    /// The classes of agents. If empty, all agents have the same speed.
    #[doc(hidden)]
    pub classes: Vec<AgentClass>,
    /// The roles. There is at least one.
    #[doc(hidden)]
    pub roles: Vec<Role>,
    /// The workload.
    #[doc(hidden)]
    pub workload: WorkloadPlan,
    /// How agents store and reuse outcomes. `None` if tasks have no problems.
    #[doc(hidden)]
    pub knowledge: Option<KnowledgeLaw>,
    /// The one model that `[provider]` stands for. Without named models, each step calls it for the step's own duration.
    /// `None` if every such call is served immediately.
    #[doc(hidden)]
    pub step_model: Option<Models>,
    /// The named models, bodies, sessions and admission control.
    #[doc(hidden)]
    pub behavior: Behavior,
    /// The recorded requests that the scenario replays.
    #[doc(hidden)]
    pub recording: Option<Recording>,
    /// The faults to inject.
    #[doc(hidden)]
    pub faults: Vec<FaultLaw>,
    /// Whether this is the steady-load version of a scenario with faults. If so, one-time
    /// outages also reduce the capacity of resources, and runs are not repeated without faults to measure availability.
    #[doc(hidden)]
    pub is_steady_load: bool,
    /// The limits that define the ceiling, and the settings of the search.
    #[doc(hidden)]
    pub ceiling: CeilingQuestion,
    /// The topologies to compare.
    #[doc(hidden)]
    pub topologies: Vec<Topology>,
}

impl Model {
    /// Loads a scenario from text. The scenario cannot refer to other files.
    ///
    /// # Errors
    /// Returns all errors in the text, each with its line.
    pub fn from_text(text: &str) -> Result<Model, Mistakes> {
        let sources = Sources::from_text("scenario", text);
        Ok(Loaded::from_sources(sources, "scenario", &mut NoFiles)?.scenario)
    }

    /// The optional parts of the model that the scenario uses.
    #[doc(hidden)]
    pub fn features(&self) -> Features {
        let workload = &self.workload;
        Features::of(Configuration {
            blueprint: &workload.blueprint,
            gates: &workload.gates,
            kind_count: workload.kinds.0.len(),
            held: &workload.held,
            records: &workload.records,
            knowledge: self.knowledge.as_ref(),
            step_model: self.step_model.as_ref(),
            faults: &self.faults,
        })
        .with(Feature::Backlog, workload.backlog.is_some())
        .with(Feature::Phases, !workload.phases.is_empty())
        .with(Feature::History, workload.history.is_some())
        .with(Feature::Behavior, !self.behavior.is_empty())
    }

    /// Returns `true` if the load is constant and all work runs exactly once, as closed-form queueing results assume.
    #[doc(hidden)]
    pub fn is_undisturbed(&self) -> bool {
        self.features().are_undisturbed()
    }

    /// The replicas of each self-hosted model, with the name of its server.
    #[doc(hidden)]
    pub fn hosted(&self) -> impl Iterator<Item = (&str, &Hosting)> {
        self.behavior.models.iter().flat_map(Models::hosted).map(|(server, hosting)| (&*server.name, hosting))
    }

    /// Returns a copy of the model with `change` applied.
    #[doc(hidden)]
    pub fn changed(&self, change: impl FnOnce(&mut Model)) -> Model {
        let mut model = self.clone();
        change(&mut model);
        model
    }

    /// Returns the model that a search for `question` simulates. If all limits are on utilization, it has a steady peak
    /// load.
    #[doc(hidden)]
    pub fn as_searched(&self, question: &CeilingQuestion) -> Cow<'_, Model> {
        match self.with_steady_load(question) {
            Cow::Borrowed(_) => Cow::Borrowed(self),
            Cow::Owned(mut model) => {
                if model.peak_load().is_none() {
                    let quotas = model.behavior.models.iter_mut().flat_map(|models| &mut models.quotas);
                    quotas.for_each(|quota| quota.enlarge(1.0 / self.peak_ratio_of(&quota.name)));
                }
                Cow::Owned(model)
            }
        }
    }

    /// The highest load that the resource with this name must sustain, as a fraction of the peak load. It is below 1 for
    /// a long quota, whose period averages the peak with the phases around it.
    #[doc(hidden)]
    pub fn peak_ratio_of(&self, resource: &str) -> f64 {
        let mut quotas = self.behavior.models.iter().flat_map(|models| &models.quotas);
        let period = quotas.find(|quota| quota.name == resource).and_then(Quota::long_period);
        let sustained =
            period.and_then(|period| self.workload.phases.load_max(period)).filter(|load| *load > 0.0);
        sustained.zip(self.peak_load()).map_or(1.0, |(sustained, peak)| (sustained / peak).min(1.0))
    }

    /// Returns the model that a search with its own limits simulates, or `None` unless that search ignores a backlog.
    #[doc(hidden)]
    pub fn of_steady_work(&self) -> Option<Model> {
        self.ignores_backlog(&self.ceiling).then(|| self.as_searched(&self.ceiling).into_owned())
    }
}
