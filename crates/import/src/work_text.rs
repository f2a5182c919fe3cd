//! Work text: the steps of a system, their times and what these have in common, as a scenario writes them.

use std::collections::BTreeMap;

use ceiling_study::analysis::Estimate;

use super::arrivals::Arrivals;
use super::sample::Sample;
use super::scenario_text::Writer;
use super::spelling::{duration, quoted, unique};
use super::steps::NamedSample;
use super::system::WorkKind;
use super::token_law::TokenLaw;
use super::tokens::Tokens;

/// Less than this within a workflow is as good as none.
const CORRELATION_MIN: f64 = 0.05;
/// A scheduler that takes less than this share of the time of a job is left out.
const SCHEDULER_RATIO_MIN: f64 = 0.01;
/// Steps that a scenario can have.
const STEPS_MAX: usize = 64;
/// Staff × duration has to fit the clock, also while a run drains.
const STAFF_S_MAX: f64 = 5e9;

impl Writer<'_> {
    pub(super) fn work(&mut self) {
        let system = self.system;
        if let Some(law) = &system.token_law {
            self.token_law(law);
        }
        if system.is_task() {
            if system.token_law.is_none() {
                self.line("[workload.task]");
            }
            self.step_time(0, "workload.task.solve");
            if system.token_law.is_some() && !(system.workers.is_empty() && system.tool_pools.is_empty()) {
                self.line("\n[workload.task]");
            }
            self.holds(&system.steps[0].role);
            self.holds_for(0, "workload.task");
            return self.line("");
        }
        if system.token_law.is_some() {
            self.line("");
        }
        if system.roles.len() > 1 {
            self.line(match system.instance_counts.is_empty() {
                true => "# Shares are the agents that a workflow needs at the same time.",
                false => "# Shares are the agents that were seen, by their IDs.",
            });
            for (role, count) in system.weights() {
                self.line(format!("[[role]]\nname = {}\nshare = {count}\n", quoted(role)));
            }
        }
        self.kinds();
        self.steps();
    }

    fn token_law(&mut self, law: &TokenLaw) {
        self.line("[workload.tokens]");
        let how =
            format!("least squares: tokens explain {:.0} % of the variance", 100.0 * law.explained_ratio);
        let terms = [("base", law.base_s), ("per_output", law.per_output_s), ("per_input", law.per_input_s)];
        for ((key, mean), half_width) in terms.into_iter().zip(law.half_widths_s) {
            self.comment(
                &format!("workload.tokens.{key}"),
                Estimate { mean, half_width, count: law.count },
                "s",
                &how,
            );
            self.line(format!("{key} = {}", quoted(&duration(mean))));
        }
    }

    fn kinds(&mut self) {
        let system = self.system;
        for (place, (steps, share)) in system.kinds.iter().enumerate().filter(|_| system.kinds.len() > 1) {
            let (name, count) = (format!("kind {}", place + 1), system.work_count);
            let half_width = Some(1.96 * (share * (1.0 - share) / count as f64).sqrt());
            self.line(format!("[[workload.kind]]\nname = {}", quoted(&name)));
            self.comment(
                &format!("workload.kind.{name}.share"),
                Estimate { mean: *share, half_width, count },
                "1",
                "runs with the same jobs",
            );
            self.line(format!("share = {}", (share * count as f64).round().max(1.0)));
            let first = steps.clone().filter(|step| system.steps[*step].after.is_empty());
            self.line(format!("begins_with = [{}]\n", self.step_names(first)));
        }
    }

    fn step_names(&self, places: impl Iterator<Item = usize>) -> String {
        places.map(|place| quoted(&self.system.steps[place].name)).collect::<Vec<String>>().join(", ")
    }

    fn steps(&mut self) {
        let system = self.system;
        let has_scheduler = self.scheduler();
        // Jobs that wait for the same others are queued together.
        let mut scheduled: BTreeMap<String, String> = BTreeMap::new();
        for (place, step) in system.steps.iter().enumerate() {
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
            if system.roles.len() > 1 {
                self.line(format!("role = {}", quoted(&step.role)));
            }
            if !after.is_empty() {
                self.line(format!("after = [{after}]"));
            }
            self.holds(&step.role);
            self.step_time(place, &format!("workload.workflow.step.{}.solve", step.name));
            self.holds_for(place, &format!("workload.workflow.step.{}", step.name));
            self.line("");
        }
    }

    /// Writes the time until a job is queued as a gate, which holds no worker, and tells whether there is one.
    fn scheduler(&mut self) -> bool {
        let system = self.system;
        let least_s = SCHEDULER_RATIO_MIN * system.work_s() / system.kinds[0].0.len() as f64;
        let Some(gaps) = system.run_gaps.as_ref().filter(|gaps| gaps.scheduler.mean_s() > least_s) else {
            return false;
        };
        if 2 * system.steps.len() > STEPS_MAX {
            let what =
                format!("jobs are queued at once, though that took {}", duration(gaps.scheduler.mean_s()));
            self.assume(what, "each kind of run apart: all together have too many steps for it");
            return false;
        }
        self.line("[[workload.workflow.gate]]\nname = \"scheduler\"");
        let staff = (STAFF_S_MAX / self.duration_s).clamp(1.0, 1_000.0) as u32;
        self.line(format!("# *Assumed*: no job waits for another here.\nstaff = {staff}"));
        let how = "from the end of the jobs before until a job is queued";
        let comment = self.found("workload.workflow.gate.scheduler.service", &gaps.scheduler, how);
        let service = self.distribution("scheduler", &gaps.scheduler);
        self.line(format!("{comment}\nservice = {service}\n"));
        self.assume("the scheduler is as fast at any load", "the same log at a higher load");
        true
    }

    /// What the steps of a workflow, and those of a stretch of time, have in common.
    pub(super) fn correlation(&mut self) {
        let epochs = self.system.epochs;
        // Steps of one workflow lie in the same epoch, which makes them alike already.
        let shared = epochs.map_or(0.0, |epochs| epochs.share.min(0.99));
        let workflow = self.system.correlation.map(|all| Estimate {
            mean: (all.mean - shared) / (1.0 - shared),
            half_width: all.half_width.map(|half| half / (1.0 - shared)),
            ..all
        });
        let workflow = workflow.filter(|own| own.mean >= own.half_width.unwrap_or(0.0).max(CORRELATION_MIN));
        if workflow.is_none() && epochs.is_none() {
            return;
        }
        self.line("[workload.correlation]");
        if let Some(workflow) = workflow {
            self.comment(
                "workload.correlation.workflow",
                workflow,
                "1",
                "workflows that are long in one step are in others",
            );
            self.line(format!("workflow = {:.2}", workflow.mean));
        }
        if let Some(epochs) = epochs {
            let length = Estimate { mean: epochs.length_s, half_width: None, count: epochs.count };
            self.comment(
                "workload.correlation.epoch.length",
                length,
                "s",
                "steps so far apart have nothing in common",
            );
            self.line(format!("epoch.length = {}", quoted(&duration(epochs.length_s))));
            self.comment(
                "workload.correlation.epoch.cv",
                epochs.cv(),
                "1",
                "steps that begin close together are slow together",
            );
            self.line(format!("epoch.cv = {:.3}", epochs.cv().mean.min(10.0)));
            self.line("# The times in the table are without this factor.");
            self.assume(
                "slow stretches of time come by chance, whatever the load",
                "whether they are those in which most work is under way",
            );
        }
        self.line("");
    }

    /// The times that the scenario draws, so that these are observed.
    fn drawn(&self, observed: &Sample) -> Sample {
        let Some(epochs) = self.system.epochs else { return observed.clone() };
        let waiting_ratio = match (&self.system.arrivals, self.system.round_s) {
            (Arrivals::Closed { think, .. }, Some(round_s)) => round_s / (round_s + think.mean_s()),
            _ => 0.0,
        };
        epochs.without(observed, waiting_ratio)
    }

    /// The time of a step, or its tokens.
    fn step_time(&mut self, place: usize, key: &str) {
        let sample: &NamedSample = &self.system.samples[self.system.steps[place].sample];
        let is_known =
            self.system.steps[..place].iter().any(|other| other.sample == self.system.steps[place].sample);
        if !is_known {
            let how = if self.system.kind == WorkKind::Requests {
                "the answer of the server at this load, what waited there included"
            } else if self.system.tool_times(place).next().is_some() {
                "its span, less the calls of tools with a limit and the waits that were found"
            } else if self.system.provider.retry.is_some() {
                "the try that was answered, without waits for the provider"
            } else if self.system.provider.limit.is_some() {
                "its span, less the waits for the provider"
            } else if self.system.workers.contains_key(&self.system.steps[place].role) {
                "from when a worker was free for it"
            } else if self.system.is_whole {
                "from the beginning to the end of the work, waits included"
            } else {
                "measured where the work was done"
            };
            let comment = self.found(key, &sample.seconds, how);
            self.line(comment);
        }
        if self.system.token_law.is_none() {
            let solve = self.distribution_once(&sample.name, &self.drawn(&sample.seconds));
            return self.line(format!("solve = {solve}"));
        }
        for (key, of) in
            [("input", (|tokens| tokens.input) as fn(&Tokens) -> u32), ("output", |tokens| tokens.output)]
        {
            let written = sample.tokens.iter().filter(|tokens| tokens.is_reported());
            let tokens: Sample = written.map(|tokens| f64::from(of(tokens))).collect();
            let name = format!("{} {key}", sample.name);
            let mean = tokens.mean().map_or(0.0, |mean| mean.mean);
            let law = if tokens.is_constant() {
                format!("{mean:.0}")
            } else {
                self.column_once(&name, &tokens);
                let (file, column) = (quoted(self.table_name), quoted(&name));
                format!("{{ empirical = {{ file = {file}, column = {column}, empty = \"skip\" }} }}")
            };
            self.line(format!("{key} = {law}"));
        }
    }

    /// Steps may draw from the same column.
    fn distribution_once(&mut self, name: &str, sample: &Sample) -> String {
        let column_count = self.columns.len();
        let is_there = self.columns.iter().any(|(other, _)| other == name);
        let law = self.distribution(name, sample);
        if is_there {
            self.columns.truncate(column_count);
        }
        law
    }

    fn column_once(&mut self, name: &str, sample: &Sample) {
        if !self.columns.iter().any(|(other, _)| other == name) {
            self.columns.push((name.to_owned(), sample.condensed()));
        }
    }
}
