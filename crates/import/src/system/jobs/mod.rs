//! Fits a [`System`] to the recordings of a job log.

mod agents;
mod correlation;
mod steps;

use std::collections::BTreeMap;

use self::agents::{agent_count, instance_count};
pub(crate) use self::correlation::Epochs;
use self::correlation::within_workflows;
pub(crate) use self::steps::{FittedStep, NamedSample};
use self::steps::{Timing, add_steps, roles};
use super::{System, WorkKind};
use crate::common::Sample;
use crate::limits::contention;
use crate::read::Naming;
use crate::read::record::{Name, Names};
use crate::requests::load::{Arrivals, Profile, Schedule};
use crate::requests::{Gaps, Recording, Segment, Shape, runs};

impl System {
    /// Fits a system to the recordings.
    pub(crate) fn from_jobs(recordings: &[Recording], names: &Names, is_anonymous: bool) -> System {
        let are_runs = recordings.iter().all(|recording| recording.has_runs);
        let shapes = shapes(recordings, are_runs);
        let shape = &shapes[0];
        let roles = roles(shape, names, is_anonymous);
        let workflows = || recordings.iter().flat_map(|recording| &recording.workflows);
        let segments = || workflows().flat_map(|workflow| &workflow.segments);
        let has_queue_times = segments().any(|segment| segment.queued_ns.is_some());
        let arrivals = Arrivals::infer(recordings, has_queue_times || are_runs);
        // Jobs with open arrivals come from a queue, even if the log has no queue times.
        let are_jobs = are_runs || workflows().all(|workflow| workflow.segments.len() == 1);
        let is_queue = has_queue_times || are_jobs && matches!(arrivals, Arrivals::Open { .. });
        let mut system = System {
            has_queue_times,
            roles: shape.needs().iter().map(|(agent, count)| (roles[agent].clone(), *count)).collect(),
            busy_agent_count: recordings.iter().map(agent_count).max().unwrap_or(1),
            schedule: is_queue.then(|| Schedule::detect(recordings)).flatten(),
            run_gaps: are_runs.then(Gaps::default),
            modeled_fraction: shapes.iter().map(|shape| shape.fraction).sum(),
            is_whole: shape.is_whole,
            work_count: workflows().count(),
            failure_ratio: segments().filter(|segment| segment.has_failed).count() as f64
                / segments().count().max(1) as f64,
            ..System::without_steps(if is_queue { WorkKind::Jobs } else { WorkKind::Workflows }, arrivals)
        };
        for shape in &shapes {
            system.add_kind(recordings, shape, &roles, Naming { names, is_anonymous });
        }
        system.epochs = system.find_epochs(recordings, shape);
        system.slowdown = shapes
            .iter()
            .filter_map(|shape| contention::step_slowdown(recordings, shape))
            .max_by(f64::total_cmp);
        system
    }

    /// Adds the steps of the workflows that have this shape. The first kind is the most frequent, and determines the
    /// agent counts, the round duration and the correlation.
    fn add_kind(
        &mut self,
        recordings: &[Recording],
        shape: &Shape,
        roles: &BTreeMap<Name, String>,
        naming: Naming<'_>,
    ) {
        let settled = recordings.iter().flat_map(Recording::settled);
        let matching_workflows: Vec<Vec<Segment>> =
            settled.filter_map(|workflow| shape.segments(workflow)).collect();
        if self.kinds.is_empty() {
            self.instance_count = instance_count(&matching_workflows);
            self.round_s = round_s(&matching_workflows);
            self.correlation = within_workflows(&matching_workflows);
        }
        if let Some(gaps) = &mut self.run_gaps {
            matching_workflows.iter().for_each(|segments| gaps.add(shape, segments));
        }
        let timing = match () {
            () if self.run_gaps.is_some() => Timing::ByName,
            () if !self.is_queue() => Timing::SinceStepBefore,
            () => Timing::Own,
        };
        let first = self.steps.len();
        add_steps(self, shape, &matching_workflows, roles, naming, timing);
        self.kinds.push((first..self.steps.len(), shape.fraction / self.modeled_fraction));
    }

    /// Fits epochs to the longest step.
    fn find_epochs(&self, recordings: &[Recording], shape: &Shape) -> Option<Epochs> {
        let longest =
            (0..shape.steps.len()).max_by(|one, other| self.step_s(*one).total_cmp(&self.step_s(*other)))?;
        let largest = recordings.iter().max_by_key(|recording| recording.workflows.len())?;
        Epochs::fit(largest, shape, longest)
    }

    /// Makes an open workload arrive in `batches`, or else in the phases of `profile`.
    pub(crate) fn set_varying_load(
        &mut self,
        training: &[Recording],
        profile: Option<Profile>,
        batches: Option<Schedule>,
    ) {
        batches.into_iter().for_each(|batches| self.set_batches(batches));
        if let Some(profile) = profile.filter(|_| self.is_open() && self.schedule.is_none()) {
            self.arrivals = Arrivals::in_phases(training, &profile);
            self.profile = Some(profile);
        }
    }
}

/// Returns the shape of each kind of workflow. The list is never empty.
fn shapes(recordings: &[Recording], are_runs: bool) -> Vec<Shape> {
    let of_runs =
        if are_runs { runs::shapes(recordings.iter().flat_map(Recording::settled)) } else { Vec::new() };
    if of_runs.is_empty() {
        vec![Shape::infer(recordings.iter().flat_map(|recording| &recording.workflows))]
    } else {
        of_runs
    }
}

fn round_s(matching_workflows: &[Vec<Segment>]) -> Option<f64> {
    let seconds = |segments: &Vec<Segment>| {
        let first_ns = segments.iter().map(|segment| segment.start_ns).min()?;
        Some((segments.iter().map(|segment| segment.end_ns).max()? - first_ns) as f64 / 1e9)
    };
    matching_workflows.iter().filter_map(seconds).collect::<Sample>().mean().map(|mean| mean.mean)
}
