//! A valid scenario with everything that has been added since version 0.1.0.

use std::borrow::Cow;
use std::ops::{Deref, DerefMut};

use ceiling_core::internal::Convert;

use super::document::{Mistakes, Sources};
use super::{CeilingQuestion, Loaded, NoFiles, Scenario};

/// A valid scenario, ready to simulate.
///
/// [`Scenario`] is a closed struct of version 0.1.0. A model holds one, and dereferences to it. New parts of a scenario
/// become fields of the model.
#[derive(Clone, Debug)]
pub struct Model {
    scenario: Scenario,
    /// The limits of the ceiling. This field hides that of the scenario, which cannot name newer metrics.
    #[doc(hidden)]
    pub ceiling: CeilingQuestion,
}

impl Model {
    /// Reads the text of a scenario that names no other file.
    ///
    /// # Errors
    /// All errors in the text, each with its line.
    pub fn from_text(text: &str) -> Result<Model, Mistakes> {
        let sources = Sources::from_text("scenario", text);
        Ok(Loaded::from_sources(sources, "scenario", &mut NoFiles)?.scenario)
    }

    pub(crate) fn new(scenario: Scenario, ceiling: CeilingQuestion) -> Model {
        Model { scenario, ceiling }
    }

    /// Sets the limits of the ceiling, also in the scenario.
    #[doc(hidden)]
    pub fn set_ceiling(&mut self, ceiling: CeilingQuestion) {
        self.scenario.ceiling = ceiling.convert();
        self.ceiling = ceiling;
    }

    /// A copy of the model with a change.
    #[doc(hidden)]
    pub fn changed(&self, change: impl FnOnce(&mut Model)) -> Model {
        let mut model = self.clone();
        change(&mut model);
        model
    }

    /// The model that a search for `question` simulates. For limits on utilization that is the steady peak load.
    #[doc(hidden)]
    pub fn as_searched(&self, question: &CeilingQuestion) -> Cow<'_, Model> {
        match self.scenario.for_search(question) {
            Cow::Borrowed(_) => Cow::Borrowed(self),
            Cow::Owned(scenario) => Cow::Owned(Model { scenario, ..self.clone() }),
        }
    }

    /// The model without its backlog, if a search for its own limits leaves that out.
    #[doc(hidden)]
    pub fn of_steady_work(&self) -> Option<Model> {
        self.leaves_backlog_out(&self.ceiling).then(|| self.as_searched(&self.ceiling).into_owned())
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
        Model { ceiling: scenario.ceiling.convert(), scenario }
    }
}

impl Convert<Model> for Scenario {
    fn convert(&self) -> Model {
        Model::from(self.clone())
    }
}

impl Convert<Scenario> for Model {
    fn convert(&self) -> Scenario {
        Scenario { ceiling: self.ceiling.convert(), ..self.scenario.clone() }
    }
}
