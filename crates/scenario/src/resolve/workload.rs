//! Validates the workload and builds the plan from which tasks are generated.

use std::num::NonZeroU32;

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::{Number, Share};
use ceiling_core::random::{Distribution, Sampler};
use ceiling_model::swarm::{HeldResources, RepeatConfig};
use ceiling_model::workload::{Epoch, History, Phases, Round, Solve, TaskConfig, TokenConfig, WorkloadPlan};

use super::arrivals::{WrittenArrivals, backlog, implied_backlog, shared_phases};
use super::kinds::kinds;
use super::knowledge::catalog;
use super::records::records;
use super::resources::resources;
use super::samplers::with_samplers;
use super::streams::add_streams;
use super::workflow::{Workflows, workflows};
use crate::document::{Findings, Mistake};
use crate::file::ScenarioFile;
use crate::file::workload::{ArrivalsFile, TokensFile, WorkloadFile};
use crate::files::ScenarioFiles;

/// Builds the workload plan, and returns it with the index in the file of each of its steps. Returns `None` if an error
/// prevents that.
pub(crate) fn workload(
    scenario: &ScenarioFile,
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) -> Option<(WorkloadPlan, Vec<usize>)> {
    let file = &scenario.workload;
    let arrivals = WrittenArrivals { scenario, kind: None }.resolve(findings, files);
    let (backlog, phases) = (backlog(scenario, findings), shared_phases(scenario, findings));
    let task = task_config(file, findings, files);
    let workflows = workflows(scenario, findings, files);
    let catalog = file.problems.as_ref().map(|problems| catalog(problems, findings));
    let epoch = file.correlation.epoch.map(|epoch| {
        if epoch.length.is_zero() {
            let error = Mistake::new("the `length` of an epoch must be above zero")
                .at("workload.correlation.epoch.length");
            findings.report(error.help("use a duration such as \"60 s\""));
        }
        Epoch { length: epoch.length, cv: epoch.cv.get() }
    });
    let catalog = match catalog {
        Some(catalog) => Some(catalog?),
        None => None,
    };
    let Workflows { graph, gates, steps, steps_of_kinds, reads, needs, holds: of_workflows, file_indices } =
        workflows?;
    let mut kinds = kinds(scenario, findings, files);
    kinds.0.iter_mut().zip(steps_of_kinds).for_each(|(kind, steps)| kind.steps = steps);
    let held = HeldResources {
        resources: resources(scenario, findings, files),
        needs,
        needs_of_kinds: Vec::new(),
        of_workflows,
    };
    let records = records(scenario, findings);
    let mut plan = WorkloadPlan {
        backlog,
        arrivals: arrivals?,
        streams: Vec::new(),
        parts: Phases::default(),
        cycle: None,
        billed_cycle: None,
        repeats: RepeatConfig {
            attempt_count_max: file.task.max_attempts.map(NonZeroU32::get),
            duration: file.task.repeat_duration,
        },
        sessions: None,
        phases,
        kinds,
        is_fair: file.fair,
        task,
        graph,
        gates,
        steps,
        logged_steps: None,
        reads,
        start_within: file.start_within,
        history: history(file, findings),
        held,
        records,
        catalog,
        queries: None,
        epoch,
    };
    add_streams(scenario, &mut plan, findings, files)?;
    plan.backlog = implied_backlog(&plan);
    Some((plan, file_indices))
}

fn task_config(file: &WorkloadFile, findings: &mut Findings, files: &mut dyn ScenarioFiles) -> TaskConfig {
    let tokens = &file.tokens;
    let token_times = token_config(tokens);
    let defines_work = file.workflow.is_some() || !file.kind.is_empty();
    let is_traced = matches!(file.arrivals, ArrivalsFile::Trace(_)) && !defines_work;
    if file.workflow.is_none() && file.correlation.workflow.is_some() {
        let error = Mistake::new("`correlation.workflow` has no effect: the scenario has no workflow");
        let error = error.at("workload.correlation.workflow");
        findings.report(error.help("remove it, or use `round` to correlate tasks that start together"));
    }
    if is_traced && file.correlation.round.is_some() {
        let error = Mistake::new("`round` has no effect: task durations come from the trace");
        let error = error.at("workload.correlation.round");
        findings.report(error.help("remove `round`, or use another arrival process"));
    }
    if is_traced && file.task.solve.is_some() {
        let error = Mistake::new("`solve` has no effect: task durations come from the trace");
        findings.report(
            error
                .at("workload.task.solve")
                .help("remove `solve`; to change the time per token, use `workload.tokens`"),
        );
    }
    with_samplers("workload.tokens", findings, files, |samplers| TaskConfig {
        input_tokens: tokens.input.as_ref().map(|input| samplers.make("input", input)),
        output_tokens: tokens.output.as_ref().map(|output| samplers.make("output", output)),
        solve: Solve::ByTokens(token_times),
        token_times,
        round: file.correlation.round.map(|share| Round { correlation: share.get() }),
    })
    .with_solve(solve(file, findings, files))
}

/// Validates the conversation history of clients.
fn history(file: &WorkloadFile, findings: &mut Findings) -> Option<History> {
    const AT: &str = "workload.tokens.history";
    let written = file.tokens.history?;
    let (is_closed, has_steps) = (matches!(file.arrivals, ArrivalsFile::Closed(_)), file.workflow.is_some());
    if !is_closed || has_steps {
        let message = match has_steps {
            true => "`history` cannot be combined with a workflow",
            false => "`history` requires closed-loop clients",
        };
        let help = match has_steps {
            true => "set `reads = \"all\"` in the steps instead",
            false => "use [workload.arrivals.closed], or remove `history`",
        };
        findings.report(Mistake::new(message).at(AT).help(help));
    }
    let compacted_tokens = written.compacted.get();
    if written.max_tokens.is_some_and(|tokens| tokens.get() <= compacted_tokens) {
        let error = Mistake::new("compaction would not shrink the history");
        findings.report(error.at(format!("{AT}.compacted")).help("set `compacted` below `max_tokens`"));
    }
    Some(History {
        tokens_per_turn: written.per_turn.get(),
        turn_count: written.turns.map(NonZeroU32::get),
        tokens_max: written.max_tokens.map(ceiling_core::quantities::Positive::get),
        compacted_tokens,
        uncached_ratio: 1.0 - written.cached.get(),
    })
}

/// The duration and token counts that a step or a kind of work sets.
#[derive(Clone, Copy)]
pub(super) struct WorkOverrides<'a> {
    pub(crate) solve: &'a Option<Distribution<SimDuration>>,
    pub(crate) input: &'a Option<Distribution<Number>>,
    pub(crate) output: &'a Option<Distribution<Number>>,
}

impl<'a> WorkOverrides<'a> {
    /// Fills unset values from the kind of work. A step that sets a duration or any token count does not inherit the
    /// kind's duration.
    pub(crate) fn or(self, kind: WorkOverrides<'a>) -> WorkOverrides<'a> {
        let has_own_time = self.solve.is_some() || self.input.is_some() || self.output.is_some();
        WorkOverrides {
            solve: if has_own_time { self.solve } else { kind.solve },
            input: if self.input.is_some() { self.input } else { kind.input },
            output: if self.output.is_some() { self.output } else { kind.output },
        }
    }

    /// Returns `true` if no value is set.
    pub(crate) fn is_empty(self) -> bool {
        self.solve.is_none() && self.input.is_none() && self.output.is_none()
    }
}

/// Returns the task configuration of the step or kind at `path`. Unset values come from the workload.
pub(super) fn work_config(
    file: &WorkloadFile,
    overrides: WorkOverrides<'_>,
    correlation: Option<Share>,
    path: &str,
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) -> TaskConfig {
    let has_own_tokens = overrides.input.is_some() || overrides.output.is_some();
    let solve = match overrides.solve {
        Some(written) => {
            Some(with_samplers(path, findings, files, |samplers| samplers.make("solve", written)))
        }
        None if has_own_tokens => None,
        None => solve(file, findings, files),
    };
    let [input, output] = [(overrides.input, &file.tokens.input), (overrides.output, &file.tokens.output)]
        .map(|(overrides, default)| overrides.as_ref().or(default.as_ref()));
    let token_times = token_config(&file.tokens);
    // The workload's own token distributions were already validated.
    with_samplers(path, findings, files, |samplers| TaskConfig {
        input_tokens: input.map(|input| samplers.make("input", input)),
        output_tokens: output.map(|output| samplers.make("output", output)),
        solve: Solve::ByTokens(token_times),
        token_times,
        round: correlation.map(|share| Round { correlation: share.get() }),
    })
    .with_solve(solve)
}

/// Returns the sampler of task durations: `workload.task.solve`, or the default. Returns `None` if durations are
/// computed from tokens.
fn solve(file: &WorkloadFile, findings: &mut Findings, files: &mut dyn ScenarioFiles) -> Option<Sampler> {
    let default = WorkloadFile::default_solve();
    let knows_tokens = file.tokens.input.is_some() || file.tokens.output.is_some();
    let written = match &file.task.solve {
        Some(solve) => solve,
        None if knows_tokens => return None,
        None => &default,
    };
    Some(with_samplers("workload.task", findings, files, |samplers| samplers.make("solve", written)))
}

pub(super) fn token_config(tokens: &TokensFile) -> TokenConfig {
    TokenConfig {
        base_s: tokens.base.as_s(),
        per_output_s: tokens.per_output.as_s(),
        per_input_s: tokens.per_input.as_s(),
    }
}
