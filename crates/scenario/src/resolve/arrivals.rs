//! Validates the arrival process, the backlog and the phases.

use std::num::NonZeroU32;
use std::sync::Arc;

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::quantities::{Number, Positive, Rate};
use ceiling_core::random::{Distribution, Sampler};
use ceiling_model::workload::trace::{Expected, ScannedTrace, TraceError, TraceReader, TraceSummary};
use ceiling_model::workload::{
    ArrivalPlan, Backlog, Bursts, OpenRate, Phase, Phases, TokenConfig, TracePlan, WorkloadPlan,
};

use super::logged_work::states_work;
use super::samplers::with_samplers;
use super::workload::token_config;
use crate::document::{Findings, Mistake};
use crate::file::phase::PhaseFile;
use crate::file::workflow::StepFile;
use crate::file::workload::{ArrivalsFile, BurstsFile, ClosedFile, GammaFile, PoissonFile, TraceFile};
use crate::file::{ScenarioFile, TopologyFile};
use crate::files::{ScenarioFiles, TraceOpener};

const ARRIVALS: &str = "workload.arrivals";

/// The arrivals of the workload, or of one kind of work.
#[derive(Clone, Copy)]
pub(super) struct WrittenArrivals<'a> {
    pub(super) scenario: &'a ScenarioFile,
    /// The index of that kind.
    pub(super) kind: Option<usize>,
}

impl WrittenArrivals<'_> {
    /// Builds the arrival plan. Returns `None` if an error prevents that.
    pub(super) fn resolve(
        self,
        findings: &mut Findings,
        files: &mut dyn ScenarioFiles,
    ) -> Option<ArrivalPlan> {
        let (workload, path) = (&self.scenario.workload, self.path());
        let allows_zero = self.kind.is_none() && (workload.backlog.is_some() || !workload.shares_arrivals());
        match self.kind.and_then(|kind| workload.kind[kind].arrivals.as_ref()).unwrap_or(&workload.arrivals) {
            ArrivalsFile::Closed(closed) => Some(closed_arrivals(closed, findings, files)),
            ArrivalsFile::Poisson(PoissonFile { rate, rate_per_agent }) => {
                let rate =
                    open_rate(format!("{path}.poisson"), *rate, *rate_per_agent, allows_zero, findings)?;
                let gap = unit_gap(&Distribution::Exponential { mean: Number::new(1.0)? }, findings, files);
                Some(ArrivalPlan::Open { gap, rate })
            }
            ArrivalsFile::Gamma(GammaFile { rate, rate_per_agent, cv }) => {
                let rate = open_rate(format!("{path}.gamma"), *rate, *rate_per_agent, false, findings)?;
                let gap = unit_gap(
                    &Distribution::Gamma { mean: Number::new(1.0)?, cv: Number::new(cv.get())? },
                    findings,
                    files,
                );
                Some(ArrivalPlan::Open { gap, rate })
            }
            ArrivalsFile::Bursts(bursts) => {
                Some(burst_arrivals(*bursts, &format!("{path}.bursts"), findings))
            }
            ArrivalsFile::Trace(trace) => trace_arrivals(self, trace, findings, files),
        }
    }

    /// The path of their table.
    pub(super) fn path(self) -> String {
        self.kind.map_or(ARRIVALS.to_owned(), |kind| format!("workload.kind[{kind}].arrivals"))
    }

    /// What the scenario needs from the rows of their trace.
    fn expected(self) -> Expected {
        let (scenario, workload) = (self.scenario, &self.scenario.workload);
        let needs_work = workload.workflow.is_none() && workload.kind.is_empty() && scenario.body.is_empty();
        let shared = workload.kind.iter().filter(|_| self.kind.is_none());
        Expected {
            kinds: shared.map(|kind| kind.name.clone()).collect(),
            needs_work,
            states_work: !needs_work && states_work(scenario, self.kind),
            counts_tokens: scenario.provider.is_some()
                || !scenario.model.is_empty()
                || workload.prices.is_some(),
        }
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

/// The backlog that the arrivals are if they end: a log whose jobs all arrive at once, or single bursts after any stated backlog.
pub(crate) fn implied_backlog(plan: &WorkloadPlan) -> Option<Backlog> {
    let stated = plan.backlog.unwrap_or(Backlog { job_count: 0, deadline: None });
    let count = match &plan.arrivals {
        ArrivalPlan::Trace(trace) if trace.period.is_zero() => trace.scanned.summary.row_count,
        _ => plan.one_time_count().into(),
    };
    let job_count = u32::try_from(count + u64::from(stated.job_count)).unwrap_or(u32::MAX);
    (job_count > 0).then_some(Backlog { job_count, ..stated })
}

/// Validates the phases of the workload.
pub(crate) fn shared_phases(scenario: &ScenarioFile, findings: &mut Findings) -> Phases {
    const AT: &str = "workload.phase";
    let file = &scenario.workload;
    let follows = |(kind, arrivals): (Option<usize>, &ArrivalsFile)| {
        arrivals.has_rate() && kind.is_none_or(|kind| file.kind[kind].phase.is_empty())
    };
    // The phases of closed-loop users only choose among the recorded requests.
    let has_windows = scenario.recording.as_ref().is_some_and(|recording| !recording.windows.is_empty())
        && matches!(file.arrivals, ArrivalsFile::Closed(_))
        && file.phase.iter().all(|phase| phase.load.get() == 1.0);
    if !file.phase.is_empty() && !file.each_stream().any(follows) && !has_windows {
        findings.report(match file.has_streams() {
            true => Mistake::new("`workload.phase` has no effect: no stream with a rate follows it")
                .at(AT)
                .help("remove it"),
            false => Mistake::new("phases require `poisson` or `gamma` arrivals")
                .at(AT)
                .also(ARRIVALS, "the arrival process")
                .help("use [workload.arrivals.poisson], or remove the phases"),
        });
    }
    phases(&file.phase, AT, findings)
}

/// Validates the phases at `path`, which vary an arrival rate.
pub(super) fn phases(written: &[PhaseFile], path: &str, findings: &mut Findings) -> Phases {
    if let Some(index) = written.iter().position(|phase| phase.duration.is_zero()) {
        let error = Mistake::new("the duration of a phase must be above zero")
            .at(format!("{path}[{index}].duration"));
        findings.report(error.help("use a duration such as \"8 h\""));
    }
    if !written.is_empty() && written.iter().all(|phase| phase.load.get() <= 0.0) {
        let error = Mistake::new("every phase has zero load, so no work would arrive").at(path);
        findings.report(error.help("set `load` above zero in at least one phase"));
    }
    let phase = |(index, phase): (usize, &PhaseFile)| {
        let name = phase.name.clone().unwrap_or_else(|| format!("phase {}", index + 1));
        Phase { name, duration: phase.duration, load: phase.load.get() }
    };
    Phases::of(written.iter().enumerate().map(phase))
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

fn burst_arrivals(
    BurstsFile { count, every, at, jitter }: BurstsFile,
    path: &str,
    findings: &mut Findings,
) -> ArrivalPlan {
    if every.is_some_and(SimDuration::is_zero) {
        let error = Mistake::new("`every` must be above zero, or simulated time would never advance");
        findings.report(error.at(format!("{path}.every")).help("use a duration such as \"15 min\""));
    } else if let Some(every) = every.filter(|every| jitter > Some(*every)) {
        let error = Mistake::new("`jitter` is longer than `every`").at(format!("{path}.jitter"));
        findings.report(error.help(format!("use at most {every}, which spreads the arrivals evenly")));
    }
    ArrivalPlan::Bursts(Bursts {
        count: count.get(),
        at: at.unwrap_or_default(),
        every,
        jitter: jitter.unwrap_or_default(),
    })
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

/// Builds a sampler of interarrival times with mean 1. The simulation divides them by the rate.
fn unit_gap(gap: &Distribution<Number>, findings: &mut Findings, files: &mut dyn ScenarioFiles) -> Sampler {
    with_samplers(ARRIVALS, findings, files, |samplers| samplers.make("gap", gap))
}

fn open_rate(
    path: String,
    rate: Option<Rate>,
    rate_per_agent: Option<Rate>,
    allows_zero: bool,
    findings: &mut Findings,
) -> Option<OpenRate> {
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
    written: WrittenArrivals<'_>,
    file: &TraceFile,
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) -> Option<ArrivalPlan> {
    let (scenario, path) = (written.scenario, format!("{}.trace", written.path()));
    let Some(name) = &file.file else {
        let error = Mistake::new("the scenario replays a trace, but no trace file is set").at(path);
        findings.report(error.help(if written.kind.is_some() {
            "set `file`"
        } else {
            "pass one with `--trace FILE`"
        }));
        return None;
    };
    let at = format!("{path}.file");
    let Some(open) = files.trace(name, file.format) else {
        findings.report(Mistake::new("cannot read the trace: file access is not available").at(at));
        return None;
    };
    let expected = written.expected();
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
