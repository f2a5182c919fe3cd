//! Validates the arrival process, the backlog and the phases.

use std::num::NonZeroU32;
use std::sync::Arc;

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::quantities::{Number, Positive, Rate};
use ceiling_core::random::{Distribution, Sampler};
use ceiling_model::workload::trace::{Expected, ScannedTrace, TraceError, TraceReader, TraceSummary};
use ceiling_model::workload::{ArrivalPlan, Backlog, OpenRate, Phase, Phases, TokenConfig, TracePlan};

use super::logged_work::states_work;
use super::samplers::with_samplers;
use super::workload::token_config;
use crate::document::{Findings, Mistake};
use crate::file::backlog::PhaseFile;
use crate::file::workflow::StepFile;
use crate::file::workload::{ArrivalsFile, BurstsFile, ClosedFile, GammaFile, PoissonFile, TraceFile};
use crate::file::{ScenarioFile, TopologyFile};
use crate::files::{ScenarioFiles, TraceOpener};

const ARRIVALS: &str = "workload.arrivals";

/// Builds the arrival plan. Returns `None` if an error prevents that.
pub(crate) fn arrivals(
    scenario: &ScenarioFile,
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) -> Option<ArrivalPlan> {
    let is_backlog_only = scenario.workload.is_backlog_only();
    match &scenario.workload.arrivals {
        ArrivalsFile::Closed(closed) => Some(closed_arrivals(closed, findings, files)),
        ArrivalsFile::Poisson(poisson) => poisson_arrivals(poisson, is_backlog_only, findings, files),
        ArrivalsFile::Gamma(gamma) => gamma_arrivals(gamma, findings, files),
        ArrivalsFile::Bursts(bursts) => Some(burst_arrivals(*bursts, findings)),
        ArrivalsFile::Trace(trace) => trace_arrivals(scenario, trace, findings, files),
    }
}

/// Validates the backlog, and checks that the arrival process allows one.
pub(crate) fn backlog(scenario: &ScenarioFile, findings: &mut Findings) -> Option<Backlog> {
    const AT: &str = "workload.backlog";
    let file = scenario.workload.backlog?;
    let conflict = match &scenario.workload.arrivals {
        ArrivalsFile::Closed(_) => Some("a backlog cannot be combined with closed-loop clients"),
        ArrivalsFile::Trace(_) => Some("a backlog cannot be combined with a trace"),
        _ => None,
    };
    if let Some(message) = conflict {
        let error = Mistake::new(message).at(AT).also(ARRIVALS, "the arrival process");
        findings.report(error.help("remove one of them, or use `poisson`, `gamma` or `bursts` arrivals"));
    }
    if file.jobs.get() > scenario.budget.in_flight {
        let message = format!("the backlog of {} jobs exceeds `budget.in_flight`", file.jobs);
        let error = Mistake::new(message).at(format!("{AT}.jobs"));
        findings.report(error.help("raise `budget.in_flight`, or lower `jobs`"));
    }
    if file.deadline.is_some_and(SimDuration::is_zero) {
        let error = Mistake::new("`deadline` must be above zero").at(format!("{AT}.deadline"));
        findings.report(error.help("use a duration such as \"1 h\""));
    }
    Some(Backlog { job_count: file.jobs.get(), deadline: file.deadline })
}

/// The backlog that a log is if all its jobs arrive at once.
pub(crate) fn backlog_of_log(arrivals: &ArrivalPlan) -> Option<Backlog> {
    let ArrivalPlan::Trace(trace) = arrivals else { return None };
    let row_count = trace.period.is_zero().then_some(trace.scanned.summary.row_count)?;
    Some(Backlog { job_count: u32::try_from(row_count).unwrap_or(u32::MAX), deadline: None })
}

/// Validates the phases, which vary the arrival rate.
pub(crate) fn phases(scenario: &ScenarioFile, findings: &mut Findings) -> Phases {
    const AT: &str = "workload.phase";
    let file = &scenario.workload;
    let has_rate = matches!(file.arrivals, ArrivalsFile::Poisson(_) | ArrivalsFile::Gamma(_));
    // The phases of closed-loop users only choose among the recorded requests.
    let has_windows = scenario.recording.as_ref().is_some_and(|recording| !recording.windows.is_empty())
        && matches!(file.arrivals, ArrivalsFile::Closed(_))
        && file.phase.iter().all(|phase| phase.load.get() == 1.0);
    if !file.phase.is_empty() && !has_rate && !has_windows {
        let error = Mistake::new("phases require `poisson` or `gamma` arrivals").at(AT);
        findings.report(
            error
                .also(ARRIVALS, "the arrival process")
                .help("use [workload.arrivals.poisson], or remove the phases"),
        );
    }
    if let Some(index) = file.phase.iter().position(|phase| phase.duration.is_zero()) {
        let error =
            Mistake::new("the duration of a phase must be above zero").at(format!("{AT}[{index}].duration"));
        findings.report(error.help("use a duration such as \"8 h\""));
    }
    if !file.phase.is_empty() && file.phase.iter().all(|phase| phase.load.get() <= 0.0) {
        let error = Mistake::new("every phase has zero load, so no work would arrive").at(AT);
        findings.report(error.help("set `load` above zero in at least one phase"));
    }
    let phase = |(index, phase): (usize, &PhaseFile)| {
        let name = phase.name.clone().unwrap_or_else(|| format!("phase {}", index + 1));
        Phase { name, duration: phase.duration, load: phase.load.get() }
    };
    Phases::of(file.phase.iter().enumerate().map(phase))
}

/// Rejects a closed loop in which nothing takes time. Independent agents send no messages, so no latency advances it.
pub(super) fn check_time_advances(file: &ScenarioFile, findings: &mut Findings) {
    let (workload, zero) = (&file.workload, Distribution::Constant(SimDuration::ZERO));
    let is_task_instant = workload.task.solve.as_ref() == Some(&zero) && workload.task.holds_for.is_empty();
    let is_step_instant = |step: &StepFile| {
        step.gate.is_none()
            && step.holds_for.is_empty()
            && step.solve.as_ref().map_or(is_task_instant, |solve| *solve == zero)
    };
    let is_instant = workload
        .workflow
        .as_ref()
        .map_or(is_task_instant, |workflow| workflow.step.iter().all(is_step_instant));
    let has_other_times = file.has_own_calls()
        || file.provider.is_some()
        || !file.record.is_empty()
        || !workload.kind.is_empty()
        || !file.agent.step_cpu.is_zero();
    let is_silent = |topology: &TopologyFile| {
        let result = topology.result.as_ref().or(workload.result.as_ref());
        result.is_none_or(|result| result.cpu.as_ref() == Some(&zero))
            && topology.coordination.effects().is_instant
            && topology.learning.description().is_baseline
    };
    let has_no_pause = matches!(&workload.arrivals, ArrivalsFile::Closed(closed) if closed.think == zero);
    if has_no_pause && is_instant && !has_other_times && file.topology.iter().any(is_silent) {
        let error = Mistake::new(
            "neither the work nor the clients take any time, so simulated time would never advance",
        );
        let help = "set a think time, such as `think = \"1 s\"`, or give the work a duration";
        findings.report(error.at(format!("{ARRIVALS}.closed")).help(help));
    }
}

/// Validates the jitter of bursts.
pub(super) fn check_burst_jitter(file: &ScenarioFile, findings: &mut Findings) {
    let ArrivalsFile::Bursts(BurstsFile { every, jitter: Some(jitter), .. }) = file.workload.arrivals else {
        return;
    };
    if jitter > every {
        let error = Mistake::new("`jitter` is longer than `every`").at(format!("{ARRIVALS}.bursts.jitter"));
        findings.report(error.help(format!("use at most {every}, which spreads the arrivals evenly")));
    }
}

fn burst_arrivals(file: BurstsFile, findings: &mut Findings) -> ArrivalPlan {
    if file.every.is_zero() {
        let error = Mistake::new("`every` must be above zero, or simulated time would never advance");
        let error = error.at(format!("{ARRIVALS}.bursts.every"));
        findings.report(error.help("use a duration such as \"15 min\""));
    }
    ArrivalPlan::Bursts {
        count: file.count.get(),
        every: file.every,
        jitter: file.jitter.unwrap_or_default(),
    }
}

fn closed_arrivals(file: &ClosedFile, findings: &mut Findings, files: &mut dyn ScenarioFiles) -> ArrivalPlan {
    let path = format!("{ARRIVALS}.closed");
    let think = with_samplers(path, findings, files, |samplers| samplers.make("think", &file.think));
    let [clients_per_agent, agents_per_client] =
        [file.clients_per_agent, file.agents_per_client].map(|count| count.map_or(1, NonZeroU32::get));
    if clients_per_agent > 1 && agents_per_client > 1 {
        let message = "`clients_per_agent` and `agents_per_client` cannot both be above 1";
        let at = format!("{ARRIVALS}.closed.agents_per_client");
        findings.report(Mistake::new(message).at(at).help("remove one of them"));
    }
    ArrivalPlan::Closed { think, clients_per_agent, agents_per_client }
}

fn poisson_arrivals(
    file: &PoissonFile,
    allows_zero: bool,
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) -> Option<ArrivalPlan> {
    let rate = open_rate("poisson", file.rate, file.rate_per_agent, allows_zero, findings)?;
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

/// Builds a sampler of interarrival times with mean 1. The simulation divides them by the rate.
fn unit_gap(gap: &Distribution<Number>, findings: &mut Findings, files: &mut dyn ScenarioFiles) -> Sampler {
    with_samplers(ARRIVALS, findings, files, |samplers| samplers.make("gap", gap))
}

fn open_rate(
    process: &str,
    rate: Option<Rate>,
    rate_per_agent: Option<Rate>,
    allows_zero: bool,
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
            Some(_) => ("both `rate` and `rate_per_agent` are set", format!("{path}.rate_per_agent")),
            None => ("the arrival rate is missing", path),
        };
        let help = "set either a total rate (`rate = \"5 /s\"`) or a rate per agent (`rate_per_agent = \"0.1 \
             /s\"`)";
        findings.report(Mistake::new(message).at(at).help(help));
        return None;
    };
    if written.as_hz() <= 0.0 && !allows_zero {
        let error = Mistake::new("the arrival rate must be above zero").at(format!("{path}.{key}"));
        findings.report(error.help("use a rate such as \"5 /s\""));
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
        let error = Mistake::new("the scenario replays a trace, but no trace file is set").at(path);
        findings.report(error.help("pass one with `--trace FILE`"));
        return None;
    };
    let at = format!("{path}.file");
    let Some(open) = files.trace(name, file.format) else {
        findings.report(Mistake::new("cannot read the trace: file access is not available").at(at));
        return None;
    };
    let expected = expected(scenario);
    let open = expecting(open, expected.clone());
    let scanned = files.scan(name, file.format, &expected, &open);
    let scanned = scanned.map_err(|error| findings.report(trace_error(&error, &at))).ok()?;
    let summary = scanned.summary;
    // A repetition starts one mean interarrival time after the last arrival.
    let gap = summary.rate_hz.map_or(SimDuration::ZERO, |hz| SimDuration::from_s(1.0 / hz));
    // It also waits at least one `quantum`, over which the last arrivals are spread.
    let period = summary.span + gap.max(file.quantum);
    if period.is_zero() && file.repeat {
        let error = Mistake::new("the trace has zero length: all its arrivals are at its start").at(at);
        findings.report(error.help("remove `repeat`, or use a trace with at least two different timestamps"));
        return None;
    }
    let mut plan = TracePlan {
        open: in_order(open, Arc::clone(&scanned)),
        scanned,
        recorded_for: file.recorded_for.map(Positive::get),
        speed: file.speed.get(),
        is_repeated: file.repeat,
        rate_hz: if period.is_zero() { 0.0 } else { summary.row_count as f64 / period.as_s() },
        solve_s_mean: traced_solve_s_mean(&summary, &token_config(&scenario.workload.tokens)),
        has_work: summary.work_s_mean.is_some() || summary.input_tokens_mean.is_some(),
        has_tokens: summary.input_tokens_mean.is_some(),
        has_problems: summary.has_problems,
        quantum: file.quantum,
        lead: summary.begins_at - SimTime::ZERO,
        period,
    };
    if period.is_zero() || summary.begins_at >= first_arrival_limit(scenario, &plan, summary.span) {
        plan.open = from_first_row(plan.open);
        plan.lead = SimDuration::ZERO;
    }
    Some(ArrivalPlan::Trace(plan))
}

/// Returns the time before which the first arrival must lie for the trace to keep its initial idle period. A trace that
/// starts later is probably an excerpt or uses another time origin, so it is shifted to start at zero.
///
/// With a `duration`, the first arrival only has to fall within the run. Without one, the limit is the gap between
/// repetitions.
fn first_arrival_limit(scenario: &ScenarioFile, plan: &TracePlan, span: SimDuration) -> SimTime {
    let smallest = scenario.agents.iter().map(|count| count.get()).min().unwrap_or(1);
    match scenario.duration {
        Some(duration) => SimTime::ZERO + duration.scaled(plan.speedup(smallest)),
        None => SimTime::ZERO + (SimTime::ZERO + plan.period - (SimTime::ZERO + span)),
    }
}

/// What the scenario needs from the rows of its trace.
fn expected(scenario: &ScenarioFile) -> Expected {
    let workload = &scenario.workload;
    let needs_work = workload.workflow.is_none() && workload.kind.is_empty() && scenario.body.is_empty();
    Expected {
        kinds: workload.kind.iter().map(|kind| kind.name.clone()).collect(),
        needs_work,
        states_work: !needs_work && states_work(scenario),
        counts_tokens: scenario.provider.is_some() || !scenario.model.is_empty() || workload.prices.is_some(),
    }
}

/// Wraps `open` so that its reader checks the rows against `expected`.
fn expecting(open: TraceOpener, expected: Expected) -> TraceOpener {
    Arc::new(move || open().map(|reader| reader.expecting(expected.clone())))
}

/// Wraps `open` so that the rows come in order of arrival.
fn in_order(open: TraceOpener, scanned: Arc<ScannedTrace>) -> TraceOpener {
    Arc::new(move || scanned.sorted().map_or_else(|| open(), Ok))
}

/// Wraps `open` so that the first row arrives at time zero.
fn from_first_row(open: TraceOpener) -> TraceOpener {
    Arc::new(move || open().map(TraceReader::counted_from_first_row))
}

/// Returns the mean task duration of a trace: the recorded one, or else the duration at the mean token counts. The
/// latter is exact because duration is linear in tokens.
fn traced_solve_s_mean(summary: &TraceSummary, token_times: &TokenConfig) -> f64 {
    let output_s = token_times.per_output_s * summary.output_tokens_mean.unwrap_or(0.0);
    let by_tokens_s =
        token_times.base_s + output_s + token_times.per_input_s * summary.input_tokens_mean.unwrap_or(0.0);
    summary.work_s_mean.unwrap_or(by_tokens_s)
}

fn trace_error(error: &TraceError, at: &str) -> Mistake {
    Mistake::new(error.to_string()).at(at).help(error.help())
}
