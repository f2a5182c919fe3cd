//! Resolve workload: from the work as written to a plan that is ready to be generated.

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::{Number, Share};
use ceiling_core::random::{Distribution, Sampler};
use ceiling_model::swarm::HeldResources;
use ceiling_model::workload::{Epoch, History, Prices, Round, Solve, TaskLaw, TokenLaw, WorkloadPlan};

use super::arrivals::{arrivals, backlog, phases};
use super::held::resources;
use super::kinds::kinds;
use super::knowledge::catalogue;
use super::records::records;
use super::samplers::with_samplers;
use super::workflow::{Workflows, workflows};
use crate::document::{Findings, Mistake};
use crate::file::ScenarioFile;
use crate::file::workload::{ArrivalsFile, TokensFile, WorkloadFile};
use crate::files::ScenarioFiles;

/// The work, checked; `None` if nothing could be made of it.
pub(crate) fn workload(
    scenario: &ScenarioFile,
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) -> Option<WorkloadPlan> {
    let file = &scenario.workload;
    let arrivals = arrivals(scenario, findings, files);
    let (backlog, phases) = (backlog(scenario, findings), phases(file, findings));
    let task = task_law(file, findings, files);
    let workflows = workflows(scenario, findings, files);
    let catalogue = file.problems.as_ref().map(|problems| catalogue(problems, findings));
    let epoch = file.correlation.epoch.map(|epoch| {
        if epoch.length.is_zero() {
            let mistake = Mistake::new("an epoch has a length").at("workload.correlation.epoch.length");
            findings.report(mistake.help("write a duration above zero, such as \"60 s\""));
        }
        Epoch { length: epoch.length, cv: epoch.cv.get() }
    });
    let prices = file.prices.map(|prices| Prices {
        input_per_million: prices.input_per_million.get(),
        output_per_million: prices.output_per_million.get(),
    });
    let catalogue = match catalogue {
        Some(catalogue) => Some(catalogue?),
        None => None,
    };
    let Workflows { blueprint, gates, steps, steps_of_kinds, reads, needs, holds: of_workflows } = workflows?;
    let mut kinds = kinds(scenario, findings, files);
    kinds.0.iter_mut().zip(steps_of_kinds).for_each(|(kind, steps)| kind.steps = steps);
    let held = HeldResources { laws: resources(scenario, findings, files), needs, of_workflows };
    let records = records(scenario, findings);
    Some(WorkloadPlan {
        arrivals: arrivals?,
        backlog,
        phases,
        kinds,
        task,
        blueprint,
        gates,
        steps,
        reads,
        start_within: file.start_within,
        history: history(file, findings),
        held,
        records,
        catalogue,
        epoch,
        prices,
    })
}

fn task_law(file: &WorkloadFile, findings: &mut Findings, files: &mut dyn ScenarioFiles) -> TaskLaw {
    let tokens = &file.tokens;
    let law = token_law(tokens);
    let says_what = file.workflow.is_some() || !file.kind.is_empty();
    let is_traced = matches!(file.arrivals, ArrivalsFile::Trace(_)) && !says_what;
    if file.workflow.is_none() && file.correlation.workflow.is_some() {
        let mistake = Mistake::new("a task alone has no steps that could take long together");
        let mistake = mistake.at("workload.correlation.workflow");
        findings.report(mistake.help("leave it out, or write `round` for tasks that begin together"));
    }
    if is_traced && file.correlation.round.is_some() {
        let mistake = Mistake::new("a trace brings its own work: rounds cannot share a factor");
        let mistake = mistake.at("workload.correlation.round");
        findings.report(mistake.help("leave it out, or let tasks arrive by another process"));
    }
    if is_traced && file.task.solve.is_some() {
        let mistake = Mistake::new("a trace brings its own work: nothing is drawn for it");
        findings
            .report(mistake.at("workload.task.solve").help("leave it out, or `workload.tokens` if meant"));
    }
    with_samplers("workload.tokens", findings, files, |samplers| TaskLaw {
        input_tokens: tokens.input.as_ref().map(|input| samplers.make("input", input)),
        output_tokens: tokens.output.as_ref().map(|output| samplers.make("output", output)),
        solve: Solve::ByTokens(law),
        trace_law: law,
        round: file.correlation.round.map(|share| Round { correlation: share.get() }),
    })
    .with_solve(solve(file, findings, files))
}

/// What clients' prompts keep of the turns before them.
fn history(file: &WorkloadFile, findings: &mut Findings) -> Option<History> {
    const AT: &str = "workload.tokens.history";
    let written = file.tokens.history?;
    let (is_closed, has_steps) = (matches!(file.arrivals, ArrivalsFile::Closed(_)), file.workflow.is_some());
    if !is_closed || has_steps {
        let message = match has_steps {
            true => "steps say for themselves what they read of others",
            false => "only clients that wait for their answers have turns",
        };
        let help = match has_steps {
            true => "write `reads = \"all\"` in the steps",
            false => "let work come from [workload.arrivals.closed]",
        };
        findings.report(Mistake::new(message).at(AT).help(help));
    }
    let compacted_tokens = written.compacted.get();
    if written.longest.is_some_and(|longest| longest.get() <= compacted_tokens) {
        let mistake = Mistake::new("what is compacted is no shorter than before");
        findings.report(mistake.at(format!("{AT}.compacted")).help("write a number below `longest`"));
    }
    Some(History {
        tokens_per_turn: written.per_turn.get(),
        turn_count: written.turns.map(std::num::NonZeroU32::get),
        tokens_max: written.longest.map(ceiling_core::quantities::Positive::get),
        compacted_tokens,
        uncached_ratio: 1.0 - written.cached.get(),
    })
}

/// What work of a step, or of a kind, has of its own.
#[derive(Clone, Copy)]
pub(super) struct OwnWork<'a> {
    pub(crate) solve: &'a Option<Distribution<SimDuration>>,
    pub(crate) input: &'a Option<Distribution<Number>>,
    pub(crate) output: &'a Option<Distribution<Number>>,
}

impl<'a> OwnWork<'a> {
    /// What a step has of its own, and else what its kind of work has. A step that says how long it takes, or of how many
    /// tokens it is, takes no time from the kind.
    pub(crate) fn or(self, kind: OwnWork<'a>) -> OwnWork<'a> {
        let has_own_time = self.solve.is_some() || self.input.is_some() || self.output.is_some();
        OwnWork {
            solve: if has_own_time { self.solve } else { kind.solve },
            input: if self.input.is_some() { self.input } else { kind.input },
            output: if self.output.is_some() { self.output } else { kind.output },
        }
    }

    /// Whether there is nothing.
    pub(crate) fn is_empty(self) -> bool {
        self.solve.is_none() && self.input.is_none() && self.output.is_none()
    }
}

/// The law of the work at `path`: its own time or tokens, or else what is said of all tasks.
pub(super) fn law_of(
    file: &WorkloadFile,
    own: OwnWork<'_>,
    correlation: Option<Share>,
    path: &str,
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) -> TaskLaw {
    let has_own_tokens = own.input.is_some() || own.output.is_some();
    let solve = match own.solve {
        Some(written) => {
            Some(with_samplers(path, findings, files, |samplers| samplers.make("solve", written)))
        }
        None if has_own_tokens => None,
        None => solve(file, findings, files),
    };
    let [input, output] = [(own.input, &file.tokens.input), (own.output, &file.tokens.output)]
        .map(|(own, of_all)| own.as_ref().or(of_all.as_ref()));
    let law = token_law(&file.tokens);
    // What is said of all tasks has been looked at already.
    with_samplers(path, findings, files, |samplers| TaskLaw {
        input_tokens: input.map(|input| samplers.make("input", input)),
        output_tokens: output.map(|output| samplers.make("output", output)),
        solve: Solve::ByTokens(law),
        trace_law: law,
        round: correlation.map(|share| Round { correlation: share.get() }),
    })
    .with_solve(solve)
}

/// The time of a decision where it is drawn: as written, or, where nothing is said of tokens either,
/// the default of measured calls.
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

pub(super) fn token_law(tokens: &TokensFile) -> TokenLaw {
    TokenLaw {
        base_s: tokens.base.as_s(),
        per_output_s: tokens.per_output.as_s(),
        per_input_s: tokens.per_input.as_s(),
    }
}
