//! The validated scenario, including the fields added after version 0.1.0.

use std::borrow::Cow;
use std::ops::{Deref, DerefMut};

use ceiling_core::internal::Convert;

use ceiling_model::internal::{Behavior, Feature, Features, Hosting, Models, Quota};
use ceiling_model::swarm::Budget;

use super::document::{Mistakes, Sources};
use super::recording::Recording;
use super::{CeilingQuestion, Loaded, NoFiles, Scenario};

/// A validated scenario, ready to simulate.
///
/// [`Scenario`] was released in version 0.1.0 and cannot gain fields. A model wraps it, dereferences to it, and holds
/// the newer fields.
#[derive(Clone, Debug)]
pub struct Model {
    scenario: Scenario,
    /// The limits of the ceiling. This field shadows `Scenario::ceiling`, which cannot refer to newer metrics.
    #[doc(hidden)]
    pub ceiling: CeilingQuestion,
    /// The named models, bodies, sessions and admission control.
    #[doc(hidden)]
    pub behavior: Behavior,
    /// The recorded requests that the scenario replays.
    #[doc(hidden)]
    pub recording: Option<Recording>,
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

    pub(crate) fn new(
        scenario: Scenario,
        ceiling: CeilingQuestion,
        behavior: Behavior,
        recording: Option<Recording>,
    ) -> Model {
        Model { scenario, ceiling, behavior, recording }
    }

    /// The optional parts of the simulation that the model uses. This method shadows `Scenario::features`.
    #[doc(hidden)]
    pub fn features(&self) -> Features {
        self.scenario.features().with(Feature::Behavior, !self.behavior.is_empty())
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

    /// Sets the limits of the ceiling in both the model and the wrapped scenario.
    #[doc(hidden)]
    pub fn set_ceiling(&mut self, ceiling: CeilingQuestion) {
        self.scenario.ceiling = ceiling.convert();
        self.ceiling = ceiling;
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
        match self.scenario.for_search(question) {
            Cow::Borrowed(_) => Cow::Borrowed(self),
            Cow::Owned(scenario) => {
                let mut model = Model { scenario, ..self.clone() };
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

impl Deref for Model {
    type Target = Scenario;

    fn deref(&self) -> &Scenario {
        &self.scenario
    }
}

impl DerefMut for Model {
    fn deref_mut(&mut self) -> &mut Scenario {
        &mut self.scenario
    }
}

impl From<Scenario> for Model {
    fn from(scenario: Scenario) -> Model {
        Model {
            ceiling: scenario.ceiling.convert(),
            scenario,
            behavior: Behavior::default(),
            recording: None,
        }
    }
}

impl Convert<Model> for Scenario {
    fn convert(&self) -> Model {
        Model::from(self.clone())
    }
}

impl Convert<Scenario> for Model {
    /// A `Scenario` cannot hold a behavior. Its runs then get no event, so that they are unstable and not wrong.
    fn convert(&self) -> Scenario {
        let budget = if self.behavior.is_empty() { self.budget } else { Budget { events: 0, ..self.budget } };
        Scenario { ceiling: self.ceiling.convert(), budget, ..self.scenario.clone() }
    }
}
