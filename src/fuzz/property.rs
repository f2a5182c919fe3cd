//! Property: what must hold of every run, whatever its scenario.

use super::Trial;
use super::files::DrawnFiles;
use super::metamorphic;
use super::scenario::DrawnScenario;
use super::search::EVENT_COUNT_MIN;
use super::trial::ON_ONE_THREAD;
use crate::analysis::Judgement;
use crate::experiment::{CellResult, Evidence, Execution, Plan, execute};
use crate::kernel::{SimDuration, SimTime};
use crate::metrics::{MetricKey, ResourceKind, RunStatus, RunSummary};
use crate::report::{Study, runs_csv};
use crate::scenario::LoadedSweep;
use crate::scenario::document::Sources;
use crate::simulation::{RunRequest, TraceRequest, run, trace};
use crate::swarm::Source;
use crate::workload::ArrivalPlan;

/// Something that must hold of every run.
#[derive(Clone, Copy, Debug)]
pub struct Property {
    /// What it says.
    pub name: &'static str,
    /// Checks it, and tells what is wrong.
    pub check: fn(&Trial<'_>) -> Result<(), String>,
}

impl Property {
    /// All of them, the quickest first.
    pub const ALL: &'static [Property] = &[
        Property { name: "every run comes to its end", check: comes_to_its_end },
        Property { name: "work is completed where nothing hinders it", check: work_is_completed },
        Property { name: "the books close", check: books_close },
        Property { name: "the parts of the latency add up to it", check: parts_add_up },
        Property { name: "every figure is finite", check: figures_are_finite },
        Property { name: "shares are from 0 to 1", check: shares_are_shares },
        Property { name: "nothing is used more than there is", check: resources_suffice },
        Property { name: "the entries of a trace are its latency", check: trace_is_whole },
        Property { name: "the same bytes for any number of threads", check: bytes_are_the_same },
        Property { name: "sweeps run and statements are judged", check: statements_are_judged },
        metamorphic::RENAMING,
        metamorphic::WRAPPING,
        metamorphic::REORDERING,
        metamorphic::AGREEMENT,
    ];
}

/// For how many times the duration of a run its first completed workflow is waited for.
const LONG_DRAIN_FACTOR: f64 = 50.0;

/// For how long at least, however short the run is.
const LONG_DRAIN_MIN: SimDuration = SimDuration::from_ms(1_000_000);

/// What rounding may add to a ratio or a mean.
const ROUNDING: f64 = 1e-9;

/// Metrics that are called a ratio and can be beyond 1, or below 0.
const BEYOND_SHARES: [MetricKey; 9] = [
    // Several may do a job again.
    MetricKey::DoneAgain,
    MetricKey::LoadImbalance,
    MetricKey::OfferedLoad,
    MetricKey::BacklogGrowth,
    MetricKey::RoundIcc,
    // A fault changes the order of the work, by which more may be completed than without it.
    MetricKey::Halted,
    // A burst that is used up is more than comes back meanwhile.
    MetricKey::ProviderTokens,
    MetricKey::ProviderRequests,
    MetricKey::BusiestResource,
];

fn hold(holds: bool, message: impl FnOnce() -> String) -> Result<(), String> {
    if holds { Ok(()) } else { Err(message()) }
}

fn comes_to_its_end(trial: &Trial<'_>) -> Result<(), String> {
    let events = trial.summary.counts.events;
    hold(trial.summary.status != RunStatus::Unstable, || format!("it is not over after {events} events"))
}

/// A run of few events may be over before its first workflow. Where work waits for resources and records, or is
/// cancelled by newer work, no number of events is enough.
fn work_is_completed(trial: &Trial<'_>) -> Result<(), String> {
    let (file, counts) = (&trial.loaded.file, trial.summary.counts);
    let is_hindered = !(file.fault.is_empty() && file.resource.is_empty() && file.record.is_empty());
    let is_due = !is_hindered && file.provider.is_none() && counts.events >= EVENT_COUNT_MIN;
    if !is_due || counts.completed > 0 {
        return Ok(());
    }
    // Under overload each step waits behind more work than the one before it, so the arrivals end after the first ones.
    let mut scenario = trial.loaded.scenario.clone();
    let drain = scenario.horizon.duration.unwrap_or_default().scaled(LONG_DRAIN_FACTOR).max(LONG_DRAIN_MIN);
    scenario.budget.events = DrawnScenario::EVENT_COUNT_MAX.into();
    scenario.horizon.drain = Some(drain);
    if let Some(backlog) = &mut scenario.workload.backlog {
        backlog.job_count = backlog.job_count.min(trial.request.agent_count);
    }
    if scenario.workload.arrivals.source(trial.request.agent_count) == Source::Open {
        scenario.workload.arrivals = ArrivalPlan::Bursts { count: trial.request.agent_count, every: drain };
    }
    let drained = run(&RunRequest { scenario: &scenario, opens_at: SimTime::ZERO, ..trial.request })
        .map_err(|error| error.to_string())?;
    hold(drained.counts.completed > 0, || "no workflow is ever completed".to_owned())
}

fn books_close(trial: &Trial<'_>) -> Result<(), String> {
    let counts = trial.summary.counts;
    let tasks = counts.completed + counts.lost + counts.in_progress;
    hold(counts.released == tasks, || {
        let known = format!(
            "{} completed, {} lost, {} in progress",
            counts.completed, counts.lost, counts.in_progress
        );
        format!("{} workflows were released: {known}", counts.released)
    })?;
    let most = match trial.loaded.scenario.workload.arrivals.source(trial.request.agent_count) {
        Source::Closed { client_count } => f64::from(client_count),
        Source::Open => counts.released as f64,
    };
    let shown = trial.summary.timeline.iter().map(|bin| bin.in_progress_count).fold(0.0, f64::max);
    hold(shown <= most + ROUNDING, || format!("the timeline has {shown} of {most} workflows in progress"))?;
    let messages = counts.delivered + counts.dropped + counts.in_flight;
    hold(counts.sent == messages, || {
        let known = format!(
            "{} delivered, {} dropped, {} in flight",
            counts.delivered, counts.dropped, counts.in_flight
        );
        format!("{} messages were sent: {known}", counts.sent)
    })
}

/// Of a task that is not done the latency so far counts, but its parts do not.
fn parts_add_up(trial: &Trial<'_>) -> Result<(), String> {
    let figures = &trial.summary.figures;
    let Some(latency_s) =
        figures.value(MetricKey::TaskLatencyMean).filter(|_| trial.summary.counts.censored == 0)
    else {
        return Ok(());
    };
    let parts_s: f64 = MetricKey::PARTS.iter().filter_map(|part| figures.value(*part)).sum();
    hold((parts_s - latency_s).abs() <= ROUNDING * (1.0 + latency_s), || {
        format!("a mean latency of {latency_s} s has parts of {parts_s} s")
    })
}

fn figures_are_finite(trial: &Trial<'_>) -> Result<(), String> {
    let summary = trial.summary;
    let metrics =
        MetricKey::ALL.iter().filter_map(|metric| Some((metric.name(), summary.figures.value(*metric)?)));
    let resources = summary.figures.resources().iter();
    let resources =
        resources.flat_map(|load| [Some(load.busy_ratio), load.wait_s].map(|value| ("resource", value)));
    let traffic = summary.traffic.iter().flat_map(|kind| {
        [kind.messages_per_task, kind.bytes_per_task, kind.cpu_s_per_task].map(|value| (kind.kind, value))
    });
    let timeline = summary.timeline.iter().flat_map(|bin| {
        let levels = [bin.in_progress_count, bin.agents_busy_ratio, bin.throughput_hz].map(Some);
        levels.into_iter().chain([bin.hub_cpu_ratio, bin.hub_queue_count]).map(|value| ("timeline", value))
    });
    let spread =
        summary.spread.iter().flat_map(|spread| &spread.reached_ratios).map(|ratio| ("spread", *ratio));
    let optional = resources.chain(traffic).chain(timeline).filter_map(|(name, value)| Some((name, value?)));
    let mut all = metrics.chain(optional).chain(spread);
    match all.find(|(_, value)| !value.is_finite()) {
        Some((name, value)) => Err(format!("{name} is {value}")),
        None => Ok(()),
    }
}

fn shares_are_shares(trial: &Trial<'_>) -> Result<(), String> {
    let is_share = |metric: &&MetricKey| metric.name().contains("_ratio") && !BEYOND_SHARES.contains(metric);
    let values = MetricKey::ALL.iter().filter(is_share).filter_map(|metric| {
        let value = trial.summary.figures.value(*metric)?;
        Some((metric.name(), value))
    });
    match values.into_iter().find(|(_, value)| !(-ROUNDING..=1.0 + ROUNDING).contains(value)) {
        Some((name, value)) => Err(format!("{name} is {value}")),
        None => Ok(()),
    }
}

fn resources_suffice(trial: &Trial<'_>) -> Result<(), String> {
    let refills = [ResourceKind::ProviderTokens, ResourceKind::ProviderRequests];
    let loads = trial.summary.figures.resources().iter().filter(|load| !refills.contains(&load.kind));
    match loads.into_iter().find(|load| !(0.0..=1.0 + ROUNDING).contains(&load.busy_ratio)) {
        Some(load) => Err(format!("{} has a utilisation of {}", load.name, load.busy_ratio)),
        None => Ok(()),
    }
}

/// The slowest task goes through one entry after the other, from its release to its completion, and no other took longer.
fn trace_is_whole(trial: &Trial<'_>) -> Result<(), String> {
    let request = TraceRequest {
        run: trial.request,
        task: None,
        finds_lost: false,
        from: None,
        until: None,
        job_count_max: 0,
    };
    let Some(traced) = trace(&request).map_err(|error| error.to_string())? else { return Ok(()) };
    let mut until = traced.task.released_at;
    for entry in &traced.entries {
        hold(entry.until > until, || format!("an entry ends at {} and begins at {until}", entry.until))?;
        until = entry.until;
    }
    let completed_at = traced.task.completed_at;
    hold(until == completed_at, || format!("its entries end at {until}, the task at {completed_at}"))?;
    let own_s = (completed_at - traced.task.released_at).as_s();
    let longest_s = trial.summary.figures.value(MetricKey::TaskLatencyMax);
    let is_known = trial.summary.counts.censored == 0;
    hold(!is_known || longest_s == Some(own_s), || {
        format!("the slowest task took {own_s} s, and the largest latency is {longest_s:?} s")
    })
}

/// The replicates that were run one after the other, and the same on two threads that begin at the other end.
fn bytes_are_the_same(trial: &Trial<'_>) -> Result<(), String> {
    let plan = Plan::new(&trial.loaded.scenario, &[]).map_err(|error| error.to_string())?;
    let execution = Execution { job_count: 2, is_reversed: true, ..ON_ONE_THREAD };
    let on_two = execute(&plan, &execution).map_err(|error| error.to_string())?;
    let mut on_one = on_two.clone();
    for (run, summary) in on_one.iter_mut().flat_map(|cell| &mut cell.runs).zip(trial.summaries) {
        // The status is told of all replicates together.
        let RunSummary { status, is_growing, .. } = run.summary;
        run.summary = RunSummary { status, is_growing, ..summary.clone() };
    }
    let bytes = |cells: &[CellResult]| {
        let study = Study { loaded: trial.loaded, cells };
        runs_csv(&study, &study.kinds())
    };
    let (one, other) = (bytes(&on_one), bytes(&on_two));
    hold(one == other, || {
        let same = one.iter().zip(&other).take_while(|(one, other)| one == other).count();
        format!("runs.csv differs from byte {same} on")
    })
}

/// Runs the last combination of a sweep, or else the scenario, and judges the statements that need no search.
fn statements_are_judged(trial: &Trial<'_>) -> Result<(), String> {
    let statements = &trial.loaded.statements;
    if trial.loaded.file.sweep.is_none() && statements.iter().all(|one| one.measure.is_searched()) {
        return Ok(());
    }
    let sources = Sources::from_text("drawn", trial.loaded.as_toml());
    let sweep = LoadedSweep::from_sources(sources, "drawn", DrawnFiles)
        .map_err(|mistakes| format!("the output of `ceiling show` is not valid: {mistakes}"))?;
    let mut scenario = sweep.variant(sweep.combination_count() - 1).scenario;
    scenario.budget = trial.loaded.scenario.budget;
    let plan = Plan::new(&scenario, &[]).map_err(|error| error.to_string())?;
    let cells = execute(&plan, &ON_ONE_THREAD).map_err(|error| error.to_string())?;
    for statement in statements {
        for Evidence { values, side, .. } in Evidence::of(statement, &cells).unwrap_or_default() {
            let Judgement { verdict, .. } = Judgement::of(&values, side, &statement.bounds);
            hold(values.iter().all(|value| value.is_finite()), || {
                format!("{} is judged {verdict:?} by the values {values:?}", statement.path)
            })?;
        }
    }
    Ok(())
}
