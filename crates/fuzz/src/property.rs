//! The properties that every run must satisfy, whatever its scenario.

use ceiling_answer::answer::Evidence;
use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::metrics::{ByToken, MetricKey, ResourceKind, ResourceLoad, RunSummary, Server};
use ceiling_experiment::analysis::Judgement;
use ceiling_experiment::run::{CellResult, Execution, Plan, execute};
use ceiling_model::swarm::Source;
use ceiling_model::workload::{ArrivalPlan, Bursts};
use ceiling_report::report::{RunStudy, runs_csv};
use ceiling_scenario::LoadedSweep;
use ceiling_scenario::document::Sources;
use ceiling_sim::{RunRequest, TraceRequest, run, trace};

use super::files::DrawnFiles;
use super::metamorphic;
use super::scenario::DrawnScenario;
use super::search::EVENT_COUNT_MIN;
use super::trial::{ON_ONE_THREAD, Trial, has_exhausted_budget};

/// An invariant that every run must satisfy.
#[derive(Clone, Copy, Debug)]
pub struct Property {
    /// The invariant, as a short sentence.
    pub name: &'static str,
    /// Checks the invariant, and describes any violation.
    pub check: fn(&Trial<'_>) -> Result<(), String>,
}

impl Property {
    /// All properties, cheapest first.
    pub const ALL: &'static [Property] = &[
        Property { name: "every run terminates", check: run_terminates },
        Property { name: "work completes unless something blocks it", check: work_is_completed },
        Property { name: "workflows and messages are conserved", check: counts_are_conserved },
        Property { name: "latency components sum to the latency", check: components_sum_to_latency },
        Property { name: "tokens, cost and rejections add up", check: model_use_adds_up },
        Property { name: "every metric is finite", check: metrics_are_finite },
        Property { name: "ratios are between 0 and 1", check: ratios_are_in_range },
        Property { name: "utilization does not exceed 100 %", check: utilization_is_in_range },
        Property { name: "a task's trace covers its whole latency", check: trace_covers_latency },
        Property { name: "output is identical for any number of threads", check: output_is_deterministic },
        Property { name: "sweeps run and checks are evaluated", check: checks_are_evaluated },
        Property { name: "renaming changes nothing", check: metamorphic::renaming::check },
        Property { name: metamorphic::WRAPPING, check: metamorphic::wrapping::check },
        Property { name: metamorphic::REORDERING, check: metamorphic::reordering::check },
        Property { name: metamorphic::AGREEMENT, check: metamorphic::agreement::check },
    ];
}

/// How long to wait for the first workflow to complete, as a multiple of the run duration.
const LONG_DRAIN_FACTOR: f64 = 50.0;

/// The minimum of that wait.
const LONG_DRAIN_MIN: SimDuration = SimDuration::from_ms(1_000_000);

/// The tolerance for rounding errors in a ratio or a mean.
const ROUNDING: f64 = 1e-9;

/// Ratio metrics that may be above 1 or below 0.
const UNBOUNDED_RATIOS: [MetricKey; 10] = [
    // A server can get more calls than it was measured with.
    MetricKey::MeasuredLoad,
    // A job can be repeated more than once.
    MetricKey::DoneAgain,
    MetricKey::LoadImbalance,
    MetricKey::OfferedLoad,
    MetricKey::BacklogGrowth,
    MetricKey::RoundIcc,
    // A fault reorders the work, so more can complete with it than without it.
    MetricKey::Halted,
    // A burst can use more than the rate limit refills in the same time.
    MetricKey::ProviderTokens,
    MetricKey::ProviderRequests,
    MetricKey::BusiestResource,
];

fn ensure(holds: bool, message: impl FnOnce() -> String) -> Result<(), String> {
    if holds { Ok(()) } else { Err(message()) }
}

fn run_terminates(trial: &Trial<'_>) -> Result<(), String> {
    let events = trial.summary.counts.events;
    ensure(!has_exhausted_budget(trial.summary), || format!("the run has not ended after {events} events"))
}

/// Skips short runs, which may end before their first workflow completes. Also skips scenarios with faults, resources,
/// records, a provider or models, where work may never complete.
fn work_is_completed(trial: &Trial<'_>) -> Result<(), String> {
    let (file, counts) = (&trial.loaded.file, trial.summary.counts);
    let may_be_blocked = !(file.fault.is_empty() && file.resource.is_empty() && file.record.is_empty());
    let is_due = !may_be_blocked
        && file.provider.is_none()
        && file.model.is_empty()
        && counts.events >= EVENT_COUNT_MIN;
    if !is_due || counts.completed > 0 {
        return Ok(());
    }
    // Under overload, each step queues longer than the one before it. So rerun with a single burst and a long drain.
    let mut scenario = trial.loaded.scenario.clone();
    let drain = scenario.horizon.duration.unwrap_or_default().scaled(LONG_DRAIN_FACTOR).max(LONG_DRAIN_MIN);
    scenario.budget.events = DrawnScenario::EVENT_COUNT_MAX.into();
    scenario.horizon.drain = Some(drain);
    if let Some(backlog) = &mut scenario.workload.backlog {
        backlog.job_count = backlog.job_count.min(trial.request.agent_count);
    }
    if scenario.workload.arrivals.source(trial.request.agent_count) == Source::Open {
        let [at, jitter] = [SimDuration::ZERO; 2];
        scenario.workload.arrivals =
            ArrivalPlan::Bursts(Bursts { count: trial.request.agent_count, at, every: Some(drain), jitter });
        scenario.workload.streams.clear();
        scenario.workload.kinds.0.iter_mut().for_each(|kind| kind.has_stream = false);
        scenario.workload.sessions = None;
    }
    let drained = run(&RunRequest { scenario: &scenario, opens_at: SimTime::ZERO, ..trial.request })
        .map_err(|error| error.to_string())?;
    let is_explained = drained.counts.completed > 0 || drained.figures.deadlock().is_some();
    ensure(is_explained, || "no workflow ever completes".to_owned())
}

fn counts_are_conserved(trial: &Trial<'_>) -> Result<(), String> {
    let counts = trial.summary.counts;
    let tasks = counts.completed + counts.lost + counts.in_progress;
    ensure(counts.released == tasks, || {
        let breakdown = format!(
            "{} completed, {} lost, {} in progress",
            counts.completed, counts.lost, counts.in_progress
        );
        format!("{} workflows arrived: {breakdown}", counts.released)
    })?;
    let most = match trial.loaded.scenario.workload.arrivals.source(trial.request.agent_count) {
        Source::Closed { client_count } if !trial.loaded.scenario.has_streams() => f64::from(client_count),
        _ => counts.released as f64,
    };
    let shown = trial.summary.timeline.iter().map(|bin| bin.in_progress_count).fold(0.0, f64::max);
    ensure(shown <= most + ROUNDING, || {
        format!("the timeline shows {shown} workflows in progress, but at most {most} exist")
    })?;
    let messages = counts.delivered + counts.dropped + counts.in_flight;
    ensure(counts.sent == messages, || {
        let breakdown = format!(
            "{} delivered, {} dropped, {} in flight",
            counts.delivered, counts.dropped, counts.in_flight
        );
        format!("{} messages were sent: {breakdown}", counts.sent)
    })
}

/// Skips runs with unfinished tasks, which count toward the latency but not toward its components.
fn components_sum_to_latency(trial: &Trial<'_>) -> Result<(), String> {
    let figures = &trial.summary.figures;
    let Some(latency_s) =
        figures.value(MetricKey::TaskLatencyMean).filter(|_| trial.summary.counts.censored == 0)
    else {
        return Ok(());
    };
    let parts_s: f64 = MetricKey::PARTS.iter().filter_map(|part| figures.value(*part)).sum();
    ensure((parts_s - latency_s).abs() <= ROUNDING * (1.0 + latency_s), || {
        format!("the mean latency is {latency_s} s, but its components sum to {parts_s} s")
    })
}

/// Compares the totals with the amounts of each model, and each part with its whole.
fn model_use_adds_up(trial: &Trial<'_>) -> Result<(), String> {
    let figures = &trial.summary.figures;
    let configs = || trial.loaded.scenario.named_models().into_iter().flat_map(|models| &models.list);
    for model in figures.models() {
        let mut amounts =
            model.tokens.values().into_iter().chain(model.calls).chain(model.unanswered_attempts);
        ensure(amounts.all(|amount| amount.is_finite() && amount >= 0.0), || {
            format!("the use is {model:?}")
        })?;
        // Recorded calls bring their own cached tokens.
        let has_cache = trial.loaded.scenario.recording.is_some()
            || configs().any(|config| config.name == model.name && config.cache.is_some())
            || trial.loaded.scenario.hosted().any(|(server, _)| *server == Server::Model(model.name.clone()));
        ensure(has_cache || model.tokens.cache_read + model.tokens.cache_write == 0.0, || {
            format!("the model {} has no cache, but bills cached tokens", model.name)
        })?;
    }
    if let Some(cost) = figures.value(MetricKey::CostPerRequest) {
        let parts = figures.models().iter().filter_map(|model| model.cost).flat_map(ByToken::values);
        let sum: f64 = parts.sum();
        // Machines, and the embeddings of lookups, belong to no model's tokens.
        let has_embeddings =
            trial.loaded.scenario.knowledge.as_ref().is_some_and(|one| one.embedding_cost > 0.0);
        let has_machines = trial.loaded.scenario.pools().have_prices();
        let difference = if has_embeddings || has_machines { sum - cost } else { (sum - cost).abs() };
        ensure(difference <= ROUNDING * (1.0 + cost), || {
            format!("a request costs {cost}, but the costs of the models sum to {sum}")
        })?;
    }
    if let Some((bill, daily)) = figures.bill().zip(figures.value(MetricKey::CostPerDay)) {
        let kinds = trial.summary.groups.iter().take(trial.loaded.scenario.workload.kinds.0.len());
        let of_kinds =
            kinds.filter_map(|own| own.value(MetricKey::CostPerDay)).reduce(|sum, cost| sum + cost);
        let adds_up = |sum: f64| (sum - daily).abs() <= ROUNDING * (1.0 + daily);
        ensure(bill.cost_per_day().is_some_and(adds_up) && of_kinds.is_none_or(adds_up), || {
            format!(
                "a day costs {daily}, but the items sum to {:?}, and the kinds to {of_kinds:?}",
                bill.cost_per_day()
            )
        })?;
    }
    let is_within = |part: MetricKey, whole: MetricKey| match (figures.value(part), figures.value(whole)) {
        (Some(one), Some(all)) if one > all + ROUNDING => {
            Err(format!("{} is {one}, but {} is only {all}", part.name(), whole.name()))
        }
        _ => Ok(()),
    };
    is_within(MetricKey::CacheExpiryCost, MetricKey::CostPerRequest)?;
    is_within(MetricKey::Rejected, MetricKey::GivenUp)
}

fn metrics_are_finite(trial: &Trial<'_>) -> Result<(), String> {
    let summary = trial.summary;
    let metrics =
        MetricKey::ALL.iter().filter_map(|metric| Some((metric.name(), summary.figures.value(*metric)?)));
    let resources = summary.figures.loads().iter();
    let resources =
        resources.flat_map(|load| [Some(load.utilization), load.wait_s].map(|value| ("resource", value)));
    let traffic = summary.traffic.iter().flat_map(|kind| {
        [kind.messages_per_task, kind.bytes_per_task, kind.cpu_s_per_task].map(|value| (kind.kind, value))
    });
    let timeline = summary.timeline.iter().flat_map(|bin| {
        let levels = [bin.in_progress_count, bin.throughput_hz].map(Some);
        levels
            .into_iter()
            .chain([bin.hub_cpu_ratio, bin.hub_queue_count, bin.agents_busy_ratio])
            .map(|value| ("timeline", value))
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

fn ratios_are_in_range(trial: &Trial<'_>) -> Result<(), String> {
    let is_bounded_ratio =
        |metric: &&MetricKey| metric.name().contains("_ratio") && !UNBOUNDED_RATIOS.contains(metric);
    let values = MetricKey::ALL.iter().filter(is_bounded_ratio).filter_map(|metric| {
        let value = trial.summary.figures.value(*metric)?;
        Some((metric.name(), value))
    });
    match values.into_iter().find(|(_, value)| !(-ROUNDING..=1.0 + ROUNDING).contains(value)) {
        Some((name, value)) => Err(format!("{name} is {value}")),
        None => Ok(()),
    }
}

/// Skips the limits that report the load offered to them, which includes the work that they turn away, or that outlasts
/// the hours of a timetable.
fn utilization_is_in_range(trial: &Trial<'_>) -> Result<(), String> {
    let refills = [ResourceKind::ProviderTokens, ResourceKind::ProviderRequests];
    let has_models = trial.loaded.scenario.named_models().is_some();
    let is_offered = |load: &ResourceLoad| {
        refills.contains(&load.kind)
            || load.is_admission()
            || trial.loaded.scenario.pools().timetable_of(&load.id).is_some()
            || has_models && load.kind == ResourceKind::ProviderCalls
    };
    let loads = trial.summary.figures.loads().iter().filter(|load| !is_offered(load));
    match loads.into_iter().find(|load| !(0.0..=1.0 + ROUNDING).contains(&load.utilization)) {
        Some(load) => Err(format!("{} has a utilization of {}", load.name(), load.utilization)),
        None => Ok(()),
    }
}

/// The slowest task's trace entries must be contiguous from its arrival to its completion, and its latency must be the
/// maximum.
fn trace_covers_latency(trial: &Trial<'_>) -> Result<(), String> {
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
        ensure(entry.until > until, || format!("an entry ends at {} and begins at {until}", entry.until))?;
        until = entry.until;
    }
    let completed_at = traced.task.completed_at;
    ensure(until == completed_at, || {
        format!("the trace ends at {until}, but the task completes at {completed_at}")
    })?;
    let own_s = (completed_at - traced.task.released_at).as_s();
    let longest_s = trial.summary.figures.value(MetricKey::TaskLatencyMax);
    // A run that ends in a deadlock has no metrics.
    let is_known = trial.summary.counts.censored == 0 && trial.summary.figures.deadlock().is_none();
    ensure(!is_known || longest_s == Some(own_s), || {
        format!("the slowest task took {own_s} s, and the largest latency is {longest_s:?} s")
    })
}

/// Compares the sequentially run replicates with a run on two threads in reverse order.
fn output_is_deterministic(trial: &Trial<'_>) -> Result<(), String> {
    let plan = Plan::new(&trial.loaded.scenario, &[]).map_err(|error| error.to_string())?;
    let execution = Execution { job_count: 2, is_reversed: true, ..ON_ONE_THREAD };
    let on_two = execute(&plan, &execution).map_err(|error| error.to_string())?;
    let mut on_one = on_two.clone();
    for (run, summary) in on_one.iter_mut().flat_map(|cell| &mut cell.runs).zip(trial.summaries) {
        // The status is derived from all replicates together, so copy it.
        let RunSummary { status, is_growing, .. } = run.summary;
        run.summary = RunSummary { status, is_growing, ..summary.clone() };
    }
    let bytes = |cells: &[CellResult]| {
        let study = RunStudy::of_cells(trial.loaded, cells);
        runs_csv(&study, &study.kinds())
    };
    let (one, other) = (bytes(&on_one), bytes(&on_two));
    ensure(one == other, || {
        let same = one.iter().zip(&other).take_while(|(one, other)| one == other).count();
        format!("runs.csv differs at byte {same}")
    })
}

/// Runs the last combination of a sweep, or else the scenario, and evaluates the expectations and claims that need no
/// search.
fn checks_are_evaluated(trial: &Trial<'_>) -> Result<(), String> {
    let checks = &trial.loaded.checks;
    if trial.loaded.file.sweep.is_none() && checks.iter().all(|one| one.measure.is_searched()) {
        return Ok(());
    }
    let sources = Sources::from_text("drawn", trial.loaded.as_toml());
    let sweep = LoadedSweep::from_sources(sources, "drawn", DrawnFiles)
        .map_err(|errors| format!("the output of `ceiling show` is not valid: {errors}"))?;
    let mut scenario = sweep.combination(sweep.combination_count() - 1).scenario;
    scenario.budget = trial.loaded.scenario.budget;
    let plan = Plan::new(&scenario, &[]).map_err(|error| error.to_string())?;
    let cells = execute(&plan, &ON_ONE_THREAD).map_err(|error| error.to_string())?;
    for check in checks {
        for Evidence { values, side, .. } in Evidence::for_check(check, &cells).unwrap_or_default() {
            let Judgement { verdict, .. } = Judgement::of(&values, side, &check.bounds);
            ensure(values.iter().all(|value| value.is_finite()), || {
                format!("{} has the verdict {verdict:?} from non-finite values {values:?}", check.path)
            })?;
        }
    }
    Ok(())
}
