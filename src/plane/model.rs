//! A validated scenario, as a program sees it.

use ceiling_core::metrics::ResourceId;
use ceiling_scenario::document::Mistakes;
use ceiling_scenario::{Agents, DefaultLimit, Topology};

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
    /// The limits of the named systems, each with the name of its topology. A change of this list changes no run.
    pub default_limits: Vec<(String, DefaultLimit)>,
    scenario: ceiling_scenario::Scenario,
}

impl Model {
    /// Loads a scenario from text. The scenario cannot refer to other files.
    ///
    /// # Errors
    /// Returns all errors in the text, each with its line.
    pub fn from_text(text: &str) -> Result<Model, Mistakes> {
        let scenario = ceiling_scenario::Scenario::from_text(text)?;
        Ok(Model {
            name: scenario.name.clone(),
            question: scenario.question.clone(),
            seed: scenario.seed,
            replicate_count: scenario.replicate_count,
            agent_counts: scenario.agents.of_cells().to_vec(),
            default_limits: scenario.topologies.iter().flat_map(named_limits).collect(),
            scenario,
        })
    }

    /// The same as `clone`.
    pub fn copy(&self) -> Model {
        self.clone()
    }

    /// The overall limit of admission control, or that of the kind of work with this index.
    pub fn admission_id(&self, kind: Option<u8>) -> ResourceId {
        self.scenario.admission_id(kind)
    }

    /// The scenario with the present values of the public fields.
    pub(super) fn to_scenario(&self) -> ceiling_scenario::Scenario {
        self.scenario.changed(|scenario| {
            scenario.name.clone_from(&self.name);
            scenario.question.clone_from(&self.question);
            scenario.seed = self.seed;
            scenario.replicate_count = self.replicate_count;
            if let Agents::Counts(counts) = &mut scenario.agents {
                counts.clone_from(&self.agent_counts);
            }
        })
    }
}

fn named_limits(topology: &Topology) -> impl Iterator<Item = (String, DefaultLimit)> {
    topology.default_limits.iter().map(|limit| (topology.name.clone(), limit.clone()))
}
