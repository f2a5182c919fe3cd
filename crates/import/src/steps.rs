//! Steps: the steps of a scenario, with the names of their roles and the times that they share.

use std::collections::BTreeMap;

use super::privacy::{Naming, public_name};
use super::record::{Name, Names};
use super::sample::Sample;
use super::shape::Shape;
use super::spelling::unique;
use super::system::System;
use super::tokens::Tokens;
use super::work::Piece;

/// A step of its workflows.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct FittedStep {
    pub(super) name: String,
    pub(super) role: String,
    pub(super) after: Vec<u16>,
    /// Which of the samples has its times.
    pub(super) sample: usize,
}

/// Observed times or numbers under the name that their column gets.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct NamedSample {
    pub(super) name: String,
    pub(super) seconds: Sample,
    pub(super) tokens: Vec<Tokens>,
}

/// What roles are called: as their agents, or by numbers.
pub(super) fn roles(shape: &Shape, names: &Names, is_anonymous: bool) -> BTreeMap<Name, String> {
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

/// How the times of steps are taken.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Timing {
    /// From their beginning.
    Own,
    /// From the end of the step before: without a coordinator nothing else could take the time between two.
    SinceStepBefore,
    /// From their beginning, and each name for itself: all jobs have the same role.
    ByName,
}

/// Adds the steps of a shape with their times. Steps of one role that take equally long share their sample.
pub(super) fn add_steps(
    system: &mut System,
    shape: &Shape,
    of_shape: &[Vec<Piece>],
    roles: &BTreeMap<Name, String>,
    naming: Naming<'_>,
    timing: Timing,
) {
    let System { steps, samples, .. } = system;
    let Naming { names, is_anonymous } = naming;
    let first = steps.len();
    let count_of = |agent: Name| shape.steps.iter().filter(|step| step.agent == agent).count();
    for (place, step) in shape.steps.iter().enumerate() {
        let seconds = |pieces: &Vec<Piece>| {
            let piece = pieces[place];
            let before = step.after.iter().map(|before| pieces[usize::from(*before)].end_ns).max();
            let from_ns = before
                .filter(|_| timing == Timing::SinceStepBefore)
                .map_or(piece.start_ns, |end_ns| end_ns + piece.wait_before_ns);
            (piece.end_ns - from_ns - piece.idle_ns) as f64 / 1e9
        };
        let role = &roles[&step.agent];
        let number = shape.steps[..=place].iter().filter(|other| other.agent == step.agent).count();
        let name = match names.text(step.name) {
            "" if count_of(step.agent) > 1 => format!("{role} {number}"),
            "" => role.clone(),
            told => public_name(told)
                .filter(|_| !is_anonymous)
                .unwrap_or_else(|| format!("step {}", first + place + 1)),
        };
        let name = unique(&name, |name| steps.iter().any(|other: &FittedStep| other.name == name));
        let own = NamedSample {
            name: name.clone(),
            seconds: of_shape.iter().map(seconds).collect(),
            tokens: of_shape.iter().map(|pieces| pieces[place].tokens).collect(),
        };
        let alike = steps.iter().find_map(|other: &FittedStep| {
            (other.role == *role && are_alike(&samples[other.sample].seconds, &own.seconds))
                .then_some(other.sample)
        });
        let alike = alike.filter(|_| timing != Timing::ByName);
        let sample = alike.unwrap_or(samples.len());
        match alike {
            Some(alike) => {
                samples[alike].seconds.extend(&own.seconds);
                samples[alike].tokens.extend(own.tokens);
                samples[alike].name.clone_from(role);
            }
            None => samples.push(own),
        }
        steps.push(FittedStep {
            name,
            role: role.clone(),
            after: step.after.iter().map(|before| before + first as u16).collect(),
            sample,
        });
    }
    // A column has one name, and other times have theirs.
    for place in 0..samples.len() {
        let is_taken = |name: &str| {
            OTHER_COLUMNS.contains(&name) || samples[..place].iter().any(|other| other.name == name)
        };
        samples[place].name = unique(&samples[place].name, is_taken);
    }
}

/// Names of columns that are no times of steps.
const OTHER_COLUMNS: [&str; 4] = ["think", "scheduler", "coordinator result", "coordinator submit"];

/// Whether the means of two samples differ by no more than chance would have them.
fn are_alike(one: &Sample, other: &Sample) -> bool {
    let (Some(one), Some(other)) = (one.mean(), other.mean()) else { return true };
    let noise = one.half_width.unwrap_or(f64::INFINITY) + other.half_width.unwrap_or(f64::INFINITY);
    (one.mean - other.mean).abs() <= noise.max(1e-3 * one.mean)
}
