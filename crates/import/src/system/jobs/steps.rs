//! Builds the steps of a scenario, with their role names and duration samples.

use std::collections::BTreeMap;

use crate::common::{Sample, unique};
use crate::read::record::{Name, Names};
use crate::read::{Naming, public_name};
use crate::requests::{Segment, Shape};
use crate::system::System;

/// A step of the fitted workflow.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct FittedStep {
    pub(crate) name: String,
    pub(crate) role: String,
    pub(crate) after: Vec<u16>,
    /// The index of the sample that holds the step's durations.
    pub(crate) sample: usize,
}

/// The observed durations of one or more steps, with the name of their column in the table.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct NamedSample {
    pub(crate) name: String,
    pub(crate) seconds: Sample,
}

/// Names each role after its agent, or with a number if the name is private or the import is anonymous.
pub(crate) fn roles(shape: &Shape, names: &Names, is_anonymous: bool) -> BTreeMap<Name, String> {
    let mut roles: BTreeMap<Name, String> = BTreeMap::new();
    for step in &shape.steps {
        if roles.contains_key(&step.agent) {
            continue;
        }
        let number = roles.len() + 1;
        let name = public_name(names.text(step.agent))
            .filter(|_| !is_anonymous)
            .unwrap_or_else(|| format!("role {number}"));
        let name = unique(&name, |name| roles.values().any(|other| other == name));
        roles.insert(step.agent, name);
    }
    roles
}

/// How the duration of a step is measured.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Timing {
    /// From the start of its own segment.
    Own,
    /// From the end of its last dependency. The gap between two steps must be part of a step.
    SinceStepBefore,
    /// From the start of its own segment, and never pooled with other steps, because all jobs have the same role.
    ByName,
}

/// Adds the steps of a shape, with their durations. Steps with the same role and similar mean durations share one
/// sample.
pub(crate) fn add_steps(
    system: &mut System,
    shape: &Shape,
    matching_workflows: &[Vec<Segment>],
    roles: &BTreeMap<Name, String>,
    naming: Naming<'_>,
    timing: Timing,
) {
    let System { steps, samples, .. } = system;
    let Naming { names, is_anonymous } = naming;
    let first = steps.len();
    let count_of = |agent: Name| shape.steps.iter().filter(|step| step.agent == agent).count();
    for (index, step) in shape.steps.iter().enumerate() {
        let seconds = |segments: &Vec<Segment>| {
            let segment = segments[index];
            let before = step.after.iter().map(|before| segments[usize::from(*before)].end_ns).max();
            let from_ns = before.filter(|_| timing == Timing::SinceStepBefore).unwrap_or(segment.start_ns);
            (segment.end_ns - from_ns - segment.idle_ns) as f64 / 1e9
        };
        let role = &roles[&step.agent];
        let number = shape.steps[..=index].iter().filter(|other| other.agent == step.agent).count();
        let name = match names.text(step.name) {
            "" if count_of(step.agent) > 1 => format!("{role} {number}"),
            "" => role.clone(),
            recorded => public_name(recorded)
                .filter(|_| !is_anonymous)
                .unwrap_or_else(|| format!("step {}", first + index + 1)),
        };
        let name = unique(&name, |name| steps.iter().any(|other: &FittedStep| other.name == name));
        let step_sample =
            NamedSample { name: name.clone(), seconds: matching_workflows.iter().map(seconds).collect() };
        let similar = steps.iter().find_map(|other: &FittedStep| {
            (other.role == *role && have_similar_means(&samples[other.sample].seconds, &step_sample.seconds))
                .then_some(other.sample)
        });
        let similar = similar.filter(|_| timing != Timing::ByName);
        let sample = similar.unwrap_or(samples.len());
        match similar {
            Some(similar) => {
                samples[similar].seconds.extend(&step_sample.seconds);
                samples[similar].name.clone_from(role);
            }
            None => samples.push(step_sample),
        }
        steps.push(FittedStep {
            name,
            role: role.clone(),
            after: step.after.iter().map(|before| before + first as u16).collect(),
            sample,
        });
    }
    // Make the column names unique, also against the reserved names.
    for index in 0..samples.len() {
        let is_taken = |name: &str| {
            RESERVED_COLUMNS.contains(&name) || samples[..index].iter().any(|other| other.name == name)
        };
        samples[index].name = unique(&samples[index].name, is_taken);
    }
}

/// The column names that are reserved for durations other than those of steps.
const RESERVED_COLUMNS: [&str; 2] = ["think", "scheduler"];

/// Returns `true` if the means of two samples do not differ significantly.
fn have_similar_means(one: &Sample, other: &Sample) -> bool {
    let (Some(one), Some(other)) = (one.mean(), other.mean()) else { return true };
    let noise = one.half_width.unwrap_or(f64::INFINITY) + other.half_width.unwrap_or(f64::INFINITY);
    (one.mean - other.mean).abs() <= noise.max(1e-3 * one.mean)
}
