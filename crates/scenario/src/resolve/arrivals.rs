//! Resolve arrivals: when work comes, from a process as written to one that can be drawn.

use std::num::NonZeroU32;
use std::sync::Arc;

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::quantities::{Number, Positive, Rate};
use ceiling_core::random::{Distribution, Sampler};
use ceiling_model::workload::trace::{TraceError, TraceReader, TraceSummary};
use ceiling_model::workload::{ArrivalPlan, Backlog, OpenRate, Phase, Phases, TokenLaw, TracePlan};

use super::samplers::with_samplers;
use super::workload::token_law;
use crate::document::{Findings, Mistake};
use crate::file::ScenarioFile;
use crate::file::backlog::PhaseFile;
use crate::file::workload::{
    ArrivalsFile, BurstsFile, ClosedFile, GammaFile, PoissonFile, TraceFile, WorkloadFile,
};
use crate::files::{ScenarioFiles, TraceOpener};

const ARRIVALS: &str = "workload.arrivals";

/// When work comes; `None` if nothing could be made of it.
pub(crate) fn arrivals(
    scenario: &ScenarioFile,
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) -> Option<ArrivalPlan> {
    let is_backlog_alone = scenario.workload.is_backlog_alone();
    match &scenario.workload.arrivals {
        ArrivalsFile::Closed(closed) => Some(closed_arrivals(closed, findings, files)),
        ArrivalsFile::Poisson(poisson) => poisson_arrivals(poisson, is_backlog_alone, findings, files),
        ArrivalsFile::Gamma(gamma) => gamma_arrivals(gamma, findings, files),
        ArrivalsFile::Bursts(bursts) => Some(burst_arrivals(*bursts, findings)),
        ArrivalsFile::Trace(trace) => trace_arrivals(scenario, trace, findings, files),
    }
}

/// Work that waits at the beginning, checked against what else comes.
pub(crate) fn backlog(scenario: &ScenarioFile, findings: &mut Findings) -> Option<Backlog> {
    const AT: &str = "workload.backlog";
    let file = scenario.workload.backlog?;
    let refusal = match &scenario.workload.arrivals {
        ArrivalsFile::Closed(_) => Some("clients ask for their work themselves: none of it waits for them"),
        ArrivalsFile::Trace(_) => Some("a trace brings its own work"),
        _ => None,
    };
    if let Some(message) = refusal {
        let mistake = Mistake::new(message).at(AT).also(ARRIVALS, "what else comes");
        findings.report(mistake.help("leave one of the two out, or let work come by another process"));
    }
    if file.jobs.get() > scenario.budget.in_flight {
        let message = format!("{} jobs are more than may be under way at the same time", file.jobs);
        let mistake = Mistake::new(message).at(format!("{AT}.jobs"));
        findings.report(mistake.help("raise `budget.in_flight`, or let fewer wait"));
    }
    if file.deadline.is_some_and(SimDuration::is_zero) {
        let mistake = Mistake::new("nothing is done at once").at(format!("{AT}.deadline"));
        findings.report(mistake.help("write a duration above zero, such as \"1 h\""));
    }
    Some(Backlog { job_count: file.jobs.get(), deadline: file.deadline })
}

/// How the rate of arrivals changes.
pub(crate) fn phases(file: &WorkloadFile, findings: &mut Findings) -> Phases {
    const AT: &str = "workload.phase";
    let has_rate = matches!(file.arrivals, ArrivalsFile::Poisson(_) | ArrivalsFile::Gamma(_));
    if !file.phase.is_empty() && !has_rate {
        let mistake = Mistake::new("phases change a rate of arrivals, and there is none").at(AT);
        findings.report(
            mistake.also(ARRIVALS, "how work comes").help("let it come by [workload.arrivals.poisson]"),
        );
    }
    if let Some(place) = file.phase.iter().position(|phase| phase.lasts.is_zero()) {
        let mistake = Mistake::new("a phase has a length").at(format!("{AT}[{place}].lasts"));
        findings.report(mistake.help("write a duration above zero, such as \"8 h\""));
    }
    if !file.phase.is_empty() && file.phase.iter().all(|phase| phase.load.get() <= 0.0) {
        let mistake = Mistake::new("nothing arrives in any phase").at(AT);
        findings.report(mistake.help("give one of them a load above zero"));
    }
    let phase = |(place, phase): (usize, &PhaseFile)| {
        let name = phase.name.clone().unwrap_or_else(|| format!("phase {}", place + 1));
        Phase { name, lasts: phase.lasts, load: phase.load.get() }
    };
    Phases::of(file.phase.iter().enumerate().map(phase))
}

fn burst_arrivals(file: BurstsFile, findings: &mut Findings) -> ArrivalPlan {
    if file.every.is_zero() {
        let mistake = Mistake::new("bursts would follow each other without end at one instant");
        let mistake = mistake.at(format!("{ARRIVALS}.bursts.every"));
        findings.report(mistake.help("write a duration above zero, such as \"15 min\""));
    }
    ArrivalPlan::Bursts { count: file.count.get(), every: file.every }
}

fn closed_arrivals(file: &ClosedFile, findings: &mut Findings, files: &mut dyn ScenarioFiles) -> ArrivalPlan {
    let path = format!("{ARRIVALS}.closed");
    let think = with_samplers(path, findings, files, |samplers| samplers.make("think", &file.think));
    let [clients_per_agent, agents_per_client] =
        [file.clients_per_agent, file.agents_per_client].map(NonZeroU32::get);
    if clients_per_agent > 1 && agents_per_client > 1 {
        let message = "either an agent has several clients, or a client several agents";
        let at = format!("{ARRIVALS}.closed.agents_per_client");
        findings.report(Mistake::new(message).at(at).help("leave one of the two out"));
    }
    ArrivalPlan::Closed { think, clients_per_agent, agents_per_client }
}

fn poisson_arrivals(
    file: &PoissonFile,
    may_be_none: bool,
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) -> Option<ArrivalPlan> {
    let rate = open_rate("poisson", file.rate, file.rate_per_agent, may_be_none, findings)?;
    let one = Number::new(1.0)?;
    let gap = unit_gap(&Distribution::Exponential { mean: one }, findings, files);
    Some(ArrivalPlan::Open { gap, rate })
}

fn gamma_arrivals(
    file: &GammaFile,
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) -> Option<ArrivalPlan> {
    let rate = open_rate("gamma", file.rate, file.rate_per_agent, false, findings)?;
    let one = Number::new(1.0)?;
    let gap = unit_gap(&Distribution::Gamma { mean: one, cv: Number::new(file.cv.get())? }, findings, files);
    Some(ArrivalPlan::Open { gap, rate })
}

/// Gaps of mean 1, to be divided by the rate.
fn unit_gap(gap: &Distribution<Number>, findings: &mut Findings, files: &mut dyn ScenarioFiles) -> Sampler {
    with_samplers(ARRIVALS, findings, files, |samplers| samplers.make("gap", gap))
}

fn open_rate(
    process: &str,
    rate: Option<Rate>,
    rate_per_agent: Option<Rate>,
    may_be_none: bool,
    findings: &mut Findings,
) -> Option<OpenRate> {
    let path = format!("{ARRIVALS}.{process}");
    let found = match (rate, rate_per_agent) {
        (Some(rate), None) => Some(("rate", OpenRate::Total(rate.as_hz()), rate)),
        (None, Some(rate)) => Some(("rate_per_agent", OpenRate::PerAgent(rate.as_hz()), rate)),
        _ => None,
    };
    let Some((key, open_rate, written)) = found else {
        let (message, at) = match rate {
            Some(_) => ("the rate is given twice", format!("{path}.rate_per_agent")),
            None => ("the rate of arrivals is missing", path),
        };
        let help = "write `rate = \"5 /s\"` for the whole swarm, or `rate_per_agent = \"0.1 /s\"`";
        findings.report(Mistake::new(message).at(at).help(help));
        return None;
    };
    if written.as_hz() <= 0.0 && !may_be_none {
        let mistake = Mistake::new("nothing ever arrives at this rate").at(format!("{path}.{key}"));
        findings.report(mistake.help("write a rate above zero, such as \"5 /s\""));
    }
    Some(open_rate)
}

fn trace_arrivals(
    scenario: &ScenarioFile,
    file: &TraceFile,
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) -> Option<ArrivalPlan> {
    let path = format!("{ARRIVALS}.trace");
    let Some(name) = &file.file else {
        let mistake = Mistake::new("the scenario replays a trace, but none is given").at(path);
        findings.report(mistake.help("give one with `--trace FILE`"));
        return None;
    };
    let at = format!("{path}.file");
    let Some(open) = files.trace(name, file.format) else {
        findings.report(Mistake::new("no files can be read here").at(at));
        return None;
    };
    let open = expecting(open, scenario);
    let scanned = files.scan(name, file.format, &open);
    let summary = scanned.map_err(|error| findings.report(trace_mistake(&error, &at))).ok()?;
    // One mean gap behind the last arrival, a repetition begins.
    let gap = summary.rate_hz.map_or(SimDuration::ZERO, |hz| SimDuration::from_s(1.0 / hz));
    // Nor before the stamps of the one before are spread.
    let period = summary.span + gap.max(file.quantum);
    if period.is_zero() {
        let mistake = Mistake::new("all arrivals of the trace are at its start: it has no length").at(at);
        findings.report(mistake.help("give a trace of at least two different instants"));
        return None;
    }
    let mut plan = TracePlan {
        open,
        recorded_for: file.recorded_for.map(Positive::get),
        speed: file.speed.get(),
        is_repeated: file.repeat,
        rate_hz: summary.row_count as f64 / period.as_s(),
        solve_s_mean: traced_solve_s_mean(&summary, &token_law(&scenario.workload.tokens)),
        has_work: summary.work_s_mean.is_some() || summary.input_tokens_mean.is_some(),
        has_tokens: summary.input_tokens_mean.is_some(),
        has_problems: summary.has_problems,
        quantum: file.quantum,
        period,
    };
    if summary.begins_at >= silent_until_max(scenario, &plan, summary.span) {
        plan.open = from_first_row(plan.open);
    }
    Some(ArrivalPlan::Trace(plan))
}

/// How long a trace may be silent at its beginning to be replayed as it is written. A run that is as long as its trace
/// has room for the usual gap; in one with a length of its own, silence is the scenario's business as long as
/// anything arrives. What begins later is an excerpt, or its clock began elsewhere.
fn silent_until_max(scenario: &ScenarioFile, plan: &TracePlan, span: SimDuration) -> SimTime {
    let smallest = scenario.agents.iter().map(|count| count.get()).min().unwrap_or(1);
    match scenario.duration {
        Some(duration) => SimTime::ZERO + duration.scaled(plan.speedup(smallest)),
        None => SimTime::ZERO + (SimTime::ZERO + plan.period - (SimTime::ZERO + span)),
    }
}

/// The same trace, whose rows may name the scenario's kinds of work.
fn expecting(open: TraceOpener, scenario: &ScenarioFile) -> TraceOpener {
    let kinds: Arc<[String]> = scenario.workload.kind.iter().map(|kind| kind.name.clone()).collect();
    let needs_work = scenario.workload.workflow.is_none() && kinds.is_empty();
    Arc::new(move || open().map(|reader| reader.expecting(Arc::clone(&kinds), needs_work)))
}

/// The same trace, of which the first row arrives at zero.
fn from_first_row(open: TraceOpener) -> TraceOpener {
    Arc::new(move || open().map(TraceReader::counted_from_first_row))
}

/// Mean time to decide of a trace's tasks: as it says, or by its mean tokens, since the law is linear.
fn traced_solve_s_mean(summary: &TraceSummary, law: &TokenLaw) -> f64 {
    let written_s = law.per_output_s * summary.output_tokens_mean.unwrap_or(0.0);
    let by_tokens_s = law.base_s + written_s + law.per_input_s * summary.input_tokens_mean.unwrap_or(0.0);
    summary.work_s_mean.unwrap_or(by_tokens_s)
}

fn trace_mistake(error: &TraceError, at: &str) -> Mistake {
    Mistake::new(error.to_string()).at(at).help(error.help())
}
