//! Traces a typical and a slow request, for the page.

use ceiling_answer::plan::Point;
use ceiling_core::kernel::{QueueKind, SimDuration, SimTime, TieOrder};
use ceiling_core::metrics::Server;
use ceiling_model::learning::LearningDescription;
use ceiling_model::swarm::{CompletedTask, Fate, LOCAL_CPU, PROVIDER, Part, TraceEntry};
use ceiling_numbers::upper_quantile;
use ceiling_scenario::Scenario;
use ceiling_sim::{RunRequest, Trace, TraceRequest, trace};
use ceiling_wording::metrics::component_label;
use ceiling_wording::plan::WordedPlan;
use serde::Serialize;

/// The most rows of a waterfall. The shortest are omitted.
const ROW_COUNT_MAX: usize = 30;
/// A row takes at least this fraction of the latency.
const ROW_RATIO_MIN: f64 = 0.005;
const JOB_COUNT_MAX: usize = 20_000;

/// The critical path of one request.
#[derive(Clone, Debug, Serialize)]
pub(super) struct Waterfall {
    title: String,
    latency_s: f64,
    /// The total time that the request has waited.
    wait_s: f64,
    rows: Vec<Row>,
}

/// A wait for a station, followed by the work there.
#[derive(Clone, Debug, Serialize)]
struct Row {
    name: String,
    start_s: f64,
    wait_s: f64,
    work_s: f64,
}

/// The requests with the median and the 95th percentile of the latency in the first run of `point`.
pub(super) fn typical_and_slow(worded: &WordedPlan<'_>, point: &Point) -> Vec<Waterfall> {
    let scenario = &point.done.scenario;
    let agent_count = point.done.cell.agent_count;
    let opens_at = SimTime::ZERO + SimDuration::from_s(point.done.runs[0].summary.warm_up_s);
    let run = RunRequest {
        scenario,
        topology: &scenario.topologies[point.done.cell.topology],
        agent_count,
        replicate: 0,
        opens_at,
        timeline_bin_count: 0,
        logs_decisions: false,
        queue_kind: QueueKind::Auto,
        tie_order: TieOrder::Schedule,
    };
    let request =
        TraceRequest { run, task: None, finds_lost: false, from: None, until: None, job_count_max: 0 };
    let until = Some(scenario.length().closes_at(agent_count));
    let whole = trace(&TraceRequest { from: Some(opens_at), until, job_count_max: JOB_COUNT_MAX, ..request });
    let mut tasks: Vec<CompletedTask> = whole.ok().flatten().map(|trace| trace.tasks).unwrap_or_default();
    tasks.retain(|task| task.fate == Fate::Open && task.released_at >= opens_at);
    tasks.sort_by_key(|task| task.completed_at - task.released_at);
    let load = worded.load(point.load);
    let waterfall = |(name, ratio): (&str, f64)| {
        let task = upper_quantile(&tasks, ratio)?.task;
        let traced = trace(&TraceRequest { task: Some(task), ..request }).ok()??;
        Some(Waterfall::of(format!("{name} at {load}"), scenario, &traced))
    };
    [("A typical request (p50)", 0.5), ("A slow request (p95)", 0.95)]
        .into_iter()
        .filter_map(waterfall)
        .collect()
}

impl Waterfall {
    fn of(title: String, scenario: &Scenario, trace: &Trace) -> Waterfall {
        let (mut rows, mut start_s): (Vec<Row>, f64) = (Vec::new(), 0.0);
        for entry in &trace.entries {
            let until_s = (entry.until - trace.task.released_at).as_s();
            let is_work =
                matches!(entry.part, Part::Decide | Part::StationService | Part::Wire | Part::Human);
            let name = row_name(scenario, trace, entry);
            if rows.last().is_none_or(|last| last.name != name || last.work_s > 0.0) {
                rows.push(Row { name, start_s, wait_s: 0.0, work_s: 0.0 });
            }
            if let Some(row) = rows.last_mut() {
                *(if is_work { &mut row.work_s } else { &mut row.wait_s }) += until_s - start_s;
            }
            start_s = until_s;
        }
        let (latency_s, wait_s) = (start_s, rows.iter().fold(0.0, |sum, row| sum + row.wait_s));
        rows.retain(|row| row.wait_s + row.work_s >= ROW_RATIO_MIN * latency_s);
        rows.sort_by(|one, other| (other.wait_s + other.work_s).total_cmp(&(one.wait_s + one.work_s)));
        rows.truncate(ROW_COUNT_MAX);
        rows.sort_by(|one, other| one.start_s.total_cmp(&other.start_s));
        Waterfall { title, latency_s, wait_s, rows }
    }
}

/// Names an entry by the user's step, tool or model: `review: large`.
fn row_name(scenario: &Scenario, trace: &Trace, entry: &TraceEntry) -> String {
    // The steps of a recording have no names from the user.
    let steps =
        Some(&scenario.workload.graph.steps).filter(|all| all.len() > 1 && scenario.recording.is_none());
    let step = entry.step.and_then(|step| Some(steps?.get(usize::from(step))?.name.as_str()));
    let station = entry.station.filter(|_| !matches!(entry.part, Part::WaitForAgent | Part::Wire));
    let place = match station.map(|station| trace.station(station)) {
        Some(LOCAL_CPU) => "between calls",
        Some(PROVIDER) => only_model_of_provider(scenario).unwrap_or("model call"),
        Some(name) if name.starts_with("mind ") => return step.unwrap_or("agent").to_owned(),
        Some(name) if name.starts_with("gate ") => return step.unwrap_or("person").to_owned(),
        Some(name) if name.starts_with("inbox ") => "agent CPU",
        Some(name) => {
            store_label(name).or(name.strip_prefix("tool ")).or(name.strip_prefix("model ")).unwrap_or(name)
        }
        None => component_label(entry.part),
    };
    step.map_or_else(|| place.to_owned(), |step| format!("{step}: {place}"))
}

/// The label of `station`, if it belongs to a learning strategy.
fn store_label(station: &str) -> Option<&'static str> {
    let mut labels = LearningDescription::ALL.iter().flat_map(|strategy| strategy.station_labels);
    labels.find(|(name, _)| *name == station).map(|(_, label)| *label)
}

fn only_model_of_provider(scenario: &Scenario) -> Option<&str> {
    let models = scenario.named_models()?;
    let mut own = models.list.iter().filter(|model| {
        model.name != PROVIDER && models.servers[usize::from(model.server)].id == Server::Provider
    });
    let first = own.next()?;
    // A body may also call the provider without naming a model.
    let is_only = own.next().is_none() && (scenario.recording.is_some() || models.list.len() == 1);
    is_only.then_some(first.name.as_str())
}
