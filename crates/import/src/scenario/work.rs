//! Writes the steps, durations and correlations of an imported scenario.

use std::collections::BTreeMap;

use ceiling_study::analysis::Estimate;

use super::Writer;
use crate::common::{Sample, duration, quoted, unique};
use crate::requests::load::Arrivals;
use crate::system::jobs::NamedSample;

/// A smaller correlation within workflows is ignored.
const CORRELATION_MIN: f64 = 0.05;
/// A scheduler delay below this fraction of the mean job duration is ignored.
const SCHEDULER_RATIO_MIN: f64 = 0.01;
/// The maximum number of steps in a scenario.
const STEPS_MAX: usize = 64;
/// The maximum of a gate's staff × the run duration, in seconds. The product must not overflow the simulation clock,
/// even while a run drains.
const STAFF_S_MAX: f64 = 5e9;

impl Writer<'_> {
    pub(crate) fn work(&mut self) {
        let system = self.system;
        if system.is_task() {
            self.line("[workload.task]");
            self.step_time(0, "workload.task.solve");
            return self.line("");
        }
        self.kinds();
        self.steps();
    }

    fn kinds(&mut self) {
        let system = self.system;
        for (index, (steps, fraction)) in system.kinds.iter().enumerate().filter(|_| system.kinds.len() > 1) {
            let (name, count) = (format!("kind {}", index + 1), system.work_count);
            let half_width = Some(1.96 * (fraction * (1.0 - fraction) / count as f64).sqrt());
            self.line(format!("[[workload.kind]]\nname = {}", quoted(&name)));
            self.comment(
                &format!("workload.kind.{name}.share"),
                Estimate { mean: *fraction, half_width, count },
                "1",
                "fraction of runs with this set of jobs",
            );
            self.line(format!("share = {}", (fraction * count as f64).round().max(1.0)));
            let first = steps.clone().filter(|step| system.steps[*step].after.is_empty());
            self.line(format!("begins_with = [{}]\n", self.step_names(first)));
        }
    }

    fn step_names(&self, indices: impl Iterator<Item = usize>) -> String {
        indices.map(|index| quoted(&self.system.steps[index].name)).collect::<Vec<String>>().join(", ")
    }

    fn steps(&mut self) {
        let system = self.system;
        let has_scheduler = self.scheduler();
        // Jobs with the same dependencies share one scheduler step.
        let mut scheduled: BTreeMap<String, String> = BTreeMap::new();
        for (index, step) in system.steps.iter().enumerate() {
            let mut after = self.step_names(step.after.iter().map(|before| usize::from(*before)));
            if has_scheduler && !after.is_empty() {
                let name = scheduled.entry(after).or_insert_with_key(|after| {
                    let is_taken = |name: &str| system.steps.iter().any(|other| other.name == name);
                    let name = quoted(&unique(&format!("{} is queued", step.name), is_taken));
                    self.line(format!("[[workload.workflow.step]]\nname = {name}"));
                    self.line(format!("gate = \"scheduler\"\nafter = [{after}]\n"));
                    name
                });
                after = name.clone();
            }
            self.line(format!("[[workload.workflow.step]]\nname = {}", quoted(&step.name)));
            if !after.is_empty() {
                self.line(format!("after = [{after}]"));
            }
            self.step_time(index, &format!("workload.workflow.step.{}.solve", step.name));
            self.line("");
        }
    }

    /// Writes the scheduler delay as a gate, which occupies no worker. Returns `true` if it wrote the gate.
    fn scheduler(&mut self) -> bool {
        let system = self.system;
        let least_s = SCHEDULER_RATIO_MIN * system.work_s() / system.kinds[0].0.len() as f64;
        let Some(gaps) = system.run_gaps.as_ref().filter(|gaps| gaps.scheduler.mean_s() > least_s) else {
            return false;
        };
        if 2 * system.steps.len() > STEPS_MAX {
            let what = format!(
                "jobs are queued as soon as their dependencies finish, although the recorded delay \
                     averages {}",
                duration(gaps.scheduler.mean_s())
            );
            self.assume(
                what,
                "import each kind of run separately; together they have too many steps to model the \
                 scheduler",
            );
            return false;
        }
        self.line("[[workload.workflow.gate]]\nname = \"scheduler\"");
        let staff = (STAFF_S_MAX / self.duration_s).clamp(1.0, 1_000.0) as u32;
        self.line(format!(
            "# *Assumed*: the scheduler has enough capacity that jobs never queue for it.\nstaff = {staff}"
        ));
        let how = "delay from the end of a job's dependencies until it is queued";
        let comment = self.found("workload.workflow.gate.scheduler.service", &gaps.scheduler, how);
        let service = self.distribution("scheduler", &gaps.scheduler);
        self.line(format!("{comment}\nservice = {service}\n"));
        self.assume("the scheduler delay does not depend on load", "import a log recorded at a higher load");
        true
    }

    /// Writes the correlation of step durations within a workflow and within an epoch.
    pub(crate) fn correlation(&mut self) {
        let epochs = self.system.epochs;
        // The steps of one workflow fall in the same epoch, so subtract the correlation that epochs already cause.
        let shared = epochs.map_or(0.0, |epochs| epochs.variance_fraction.min(0.99));
        let workflow = self.system.correlation.map(|all| Estimate {
            mean: (all.mean - shared) / (1.0 - shared),
            half_width: all.half_width.map(|half| half / (1.0 - shared)),
            ..all
        });
        let workflow = workflow.filter(|fit| fit.mean >= fit.half_width.unwrap_or(0.0).max(CORRELATION_MIN));
        if workflow.is_none() && epochs.is_none() {
            return;
        }
        self.line("[workload.correlation]");
        if let Some(workflow) = workflow {
            self.comment(
                "workload.correlation.workflow",
                workflow,
                "1",
                "correlation between the step durations of one workflow",
            );
            self.line(format!("workflow = {:.2}", workflow.mean));
        }
        if let Some(epochs) = epochs {
            let length = Estimate { mean: epochs.length_s, half_width: None, count: epochs.count };
            self.comment(
                "workload.correlation.epoch.length",
                length,
                "s",
                "time after which step durations are uncorrelated",
            );
            self.line(format!("epoch.length = {}", quoted(&duration(epochs.length_s))));
            self.comment(
                "workload.correlation.epoch.cv",
                epochs.cv(),
                "1",
                "variation of the slowdown factor that the steps of an epoch share",
            );
            self.line(format!("epoch.cv = {:.3}", epochs.cv().mean.min(10.0)));
            self.line("# The durations in the table exclude this factor.");
            self.assume(
                "slow periods occur at random, independently of load",
                "find out whether the slow periods coincide with high load",
            );
        }
        self.line("");
    }

    /// Returns the durations to sample from so that, after the epoch factor is applied, they match `observed`.
    fn drawn(&self, observed: &Sample) -> Sample {
        let Some(epochs) = self.system.epochs else { return observed.clone() };
        let waiting_ratio = match (&self.system.arrivals, self.system.round_s) {
            (Arrivals::Closed { think, .. }, Some(round_s)) => round_s / (round_s + think.mean_s()),
            _ => 0.0,
        };
        epochs.without(observed, waiting_ratio)
    }

    /// Writes the duration of a step.
    fn step_time(&mut self, index: usize, key: &str) {
        let sample: &NamedSample = &self.system.samples[self.system.steps[index].sample];
        let is_known =
            self.system.steps[..index].iter().any(|other| other.sample == self.system.steps[index].sample);
        if !is_known {
            let how = if self.system.is_whole {
                "duration of the whole workflow, including waits"
            } else {
                "duration measured at the agent or worker"
            };
            let comment = self.found(key, &sample.seconds, how);
            self.line(comment);
        }
        let solve = self.distribution_once(&sample.name, &self.drawn(&sample.seconds));
        self.line(format!("solve = {solve}"));
    }

    /// Like `distribution`, but does not add the column again if another step already uses it.
    fn distribution_once(&mut self, name: &str, sample: &Sample) -> String {
        let column_count = self.columns.len();
        let exists = self.columns.iter().any(|(other, _)| other == name);
        let distribution = self.distribution(name, sample);
        if exists {
            self.columns.truncate(column_count);
        }
        distribution
    }
}
