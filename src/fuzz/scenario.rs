//! Scenario: all parts together.

use proptest::prelude::*;

use super::parts::{
    Fault, Problems, Provider, Record, Resource, Surroundings, Topology, Work, Workflow, arrivals,
    differences, fault, knowledge, problems, provider, record, resource, topology, work, workflow,
};

/// A scenario with one topology.
#[derive(Clone, Debug)]
pub struct DrawnScenario {
    /// Its seed.
    pub seed: u64,
    /// Runs of it. Most have one: another scenario finds more than another replicate.
    pub replicate_count: u32,
    /// Size of the swarm.
    pub agent_count: u32,
    /// Length of a run, of which the first fifth is warm-up.
    pub duration_s: u32,
    /// CPU of a message at either end.
    pub message_us: u32,
    /// When work arrives.
    pub arrivals: String,
    /// What of it waits, changes or is told apart.
    pub differences: String,
    /// How long it takes.
    pub work: Work,
    /// Its steps.
    pub workflow: Option<Workflow>,
    /// What it is about, and what agents do with what they know.
    pub subject: Option<(Problems, String)>,
    /// The service that all minds call.
    pub provider: Option<Provider>,
    /// What work holds.
    pub resources: Vec<Resource>,
    /// What it updates in common with other work.
    pub record: Option<Record>,
    /// What fails.
    pub faults: Vec<Fault>,
    /// How the swarm is organised.
    pub topology: Topology,
}

/// Which parts a scenario has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Extent {
    /// Any of them.
    Any,
    /// Steps, resources and faults at least.
    Full,
}

impl DrawnScenario {
    fn surroundings(&self, duration_s: u32) -> Surroundings {
        let learning = self.topology.learning(self.subject.is_some());
        Surroundings {
            duration_s,
            agent_count: self.agent_count,
            has_provider: self.provider.is_some(),
            has_gate: self.workflow.as_ref().is_some_and(Workflow::has_gate),
            has_store: learning.is_some_and(|learning| learning.plane.name == "shared_store"),
        }
    }

    /// Whether it has steps, resources and faults.
    pub fn is_full(&self) -> bool {
        let surroundings = self.surroundings(self.duration_s);
        let has_fault = self.faults.iter().any(|fault| fault.fits(&surroundings));
        self.workflow.is_some() && !self.resources.is_empty() && has_fault
    }

    /// The scenario, with runs that are so many times as long.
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

    /// The most events that a run may have. Runs are far shorter, unless something goes on without end.
    pub(super) const EVENT_COUNT_MAX: u32 = 3_000_000;
}

prop_compose! {
    /// Any scenario. Not all of them make sense: reading its text tells.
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

/// The chance of a part that is to be there if all are.
fn chance(extent: Extent, of_any: f64) -> f64 {
    if extent == Extent::Full { 0.99 } else { of_any }
}

/// How many of a part there are.
fn count(extent: Extent, most: usize) -> std::ops::Range<usize> {
    usize::from(extent == Extent::Full)..most
}
