//! Assembles the generated parts into a scenario.

use ceiling_model::learning::LearningDescription;
use proptest::prelude::*;

use super::parts::{
    Fault, Problems, Provider, Record, Resource, Surroundings, Topology, Work, Workflow, arrivals,
    differences, fault, knowledge, problems, provider, record, resource, topology, work, workflow,
};

/// A generated scenario with one topology.
#[derive(Clone, Debug)]
pub struct DrawnScenario {
    /// The scenario's seed.
    pub seed: u64,
    /// The number of replicates. Usually 1, because a new scenario finds more bugs than another replicate.
    pub replicate_count: u32,
    /// The number of agents.
    pub agent_count: u32,
    /// The run duration. The first fifth is the warm-up.
    pub duration_s: u32,
    /// The CPU time to send or to handle a message.
    pub message_us: u32,
    /// The arrival process, as TOML.
    pub arrivals: String,
    /// The backlog, load phases or task kinds, as TOML.
    pub differences: String,
    /// Task durations, token counts and correlations.
    pub work: Work,
    /// The workflow, if tasks have steps.
    pub workflow: Option<Workflow>,
    /// The problem catalog, and the keys of `knowledge`.
    pub subject: Option<(Problems, String)>,
    /// The model provider.
    pub provider: Option<Provider>,
    /// The resources that work holds.
    pub resources: Vec<Resource>,
    /// The shared records that work updates.
    pub record: Option<Record>,
    /// The faults. Those without a target in the scenario are omitted from its text.
    pub faults: Vec<Fault>,
    /// The topology.
    pub topology: Topology,
}

/// Which parts a generated scenario should have.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Extent {
    /// Any combination of parts.
    Any,
    /// At least a workflow, resources and faults.
    Full,
}

impl DrawnScenario {
    fn surroundings(&self, duration_s: u32) -> Surroundings {
        let learning = self.topology.learning(self.subject.is_some());
        let description = learning.and_then(|learning| LearningDescription::named(learning.plane.name));
        Surroundings {
            duration_s,
            agent_count: self.agent_count,
            has_provider: self.provider.is_some(),
            has_gate: self.workflow.as_ref().is_some_and(Workflow::has_gate),
            has_store: description.is_some_and(|description| !description.station_labels.is_empty()),
        }
    }

    /// Whether the scenario has a workflow, resources and an applicable fault.
    pub fn is_full(&self) -> bool {
        let surroundings = self.surroundings(self.duration_s);
        let has_fault = self.faults.iter().any(|fault| fault.fits(&surroundings));
        self.workflow.is_some() && !self.resources.is_empty() && has_fault
    }

    /// Formats the scenario as TOML, with its duration multiplied by `times`.
    pub fn text(&self, times: impl Into<f64>) -> String {
        let DrawnScenario { seed, replicate_count, agent_count, message_us, work, workflow, .. } = self;
        let duration_s = libm::ceil(f64::from(self.duration_s) * times.into()) as u32;
        let mut text = format!(
            "seed = {seed}\nagents = [{agent_count}]\nreplicates = {replicate_count}\nduration = \"{duration_s} s\"\n\
             warm_up = \"{} s\"\nbudget.events = {}\n",
            duration_s / 5,
            Self::EVENT_COUNT_MAX
        );
        if *message_us != 50 {
            text += &format!("agent = {{ send = \"{message_us} us\", handle = \"{message_us} us\" }}\n");
        }
        text += &self.arrivals;
        text += &self.differences;
        text += &work.text(workflow.is_some());
        if let Some((problems, knowledge)) = &self.subject {
            let interests = match workflow {
                None => format!(", {}", problems.keys_of_interests),
                Some(_) => String::new(),
            };
            text += &format!(
                "workload.problems = {{ {}{interests} }}\nknowledge = {{ {knowledge} }}\n",
                problems.keys
            );
        }
        let mut resources = self.resources.clone();
        resources.sort_by(|one, other| one.need.cmp(&other.need));
        text += &match workflow {
            Some(workflow) => workflow.text_of_whole(&resources),
            None => Resource::text_of_task(&resources),
        };
        if workflow.is_none() && self.record.is_some() {
            text += Record::TEXT_OF_TASK;
        }
        if let Some(provider) = &self.provider {
            let call_tokens = work.tokens.map(|(input, output)| input + output);
            text += &provider.text(*agent_count, call_tokens);
        }
        text += &Resource::text(&resources);
        text.extend(self.record.iter().map(Record::text));
        let surroundings = self.surroundings(duration_s);
        let faults = self.faults.iter().filter(|fault| fault.fits(&surroundings));
        text.extend(faults.map(|fault| fault.text(&surroundings)));
        if let Some(workflow) = workflow {
            text += &workflow.text(&resources, self.record.as_ref());
        }
        let looks_back = workflow.as_ref().is_some_and(Workflow::looks_back);
        text + &self.topology.text(self.subject.is_some(), workflow.is_some(), looks_back)
    }

    /// The event budget of a run. Runs stay far below it unless they fail to terminate.
    pub(super) const EVENT_COUNT_MAX: u32 = 3_000_000;
}

prop_compose! {
    /// Generates a scenario. It may be invalid, which shows when its text is loaded.
    pub fn drawn_scenario(extent: Extent)(
        (seed, agent_count, duration_s) in (1..1_000_u64, 3..40_u32, 10..60_u32),
        message_us in prop_oneof![2 => Just(50_u32), 1 => 0..2_000_u32],
        (arrivals, differences) in (arrivals(), differences()),
        work in work(),
        workflow in prop::option::weighted(chance(extent, 0.5), workflow()),
        subject in prop::option::of((problems(), knowledge())),
        provider in prop::option::weighted(0.4, provider()),
        resources in prop::collection::vec(resource(), count(extent, 3)),
        record in prop::option::weighted(0.2, record()),
        faults in prop::collection::vec(fault(), count(extent, 4)),
        (topology, replicate_count) in (topology(), prop_oneof![9 => Just(1_u32), 1 => Just(2)]),
    ) -> DrawnScenario {
        DrawnScenario {
            seed, agent_count, duration_s, message_us, arrivals, differences, work, workflow, subject, provider, resources,
            record, faults, topology, replicate_count,
        }
    }
}

/// The probability of including a part: `default_probability`, or nearly 1 for `Extent::Full`.
fn chance(extent: Extent, default_probability: f64) -> f64 {
    if extent == Extent::Full { 0.99 } else { default_probability }
}

/// The range for the number of instances of a part. It starts at 1 for `Extent::Full`.
fn count(extent: Extent, end: usize) -> std::ops::Range<usize> {
    usize::from(extent == Extent::Full)..end
}
