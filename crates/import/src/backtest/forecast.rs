//! Simulates the load of a holdout, and compares each of its metrics with a prediction interval.

use std::path::Path;

use ceiling_answer::session::{RunSettings, Session};
use ceiling_core::metrics::MetricKey;
use ceiling_experiment::analysis::{Estimate, SamplingError};
use ceiling_experiment::run::{CellResult, RunResult, Study, StudyError};
use ceiling_scenario::FilesIn;
use ceiling_scenario::document::Sources;
use ceiling_serving::fit::forecast_factor;

use super::metrics::HoldoutMetrics;
use super::result::{NEGLIGIBLE_RATIO, WAIT};
use super::{Backtest, BacktestRun, Comparison};
use crate::common::duration;
use crate::error::ImportError;
use crate::requests::WorkKind;
use crate::requests::load::Arrivals;
use crate::system::{Structure, System};

/// The confidence level of each metric, chosen so that five metrics are all within their intervals with 95 %
/// probability.
const CONFIDENCE: f64 = 0.99;
/// The names of the metrics for failures.
pub(super) const ABANDONED: &str = "abandoned requests";
pub(super) const REJECTED: &str = "rejected calls per request";
/// A run warms up for this many mean latencies.
const WARM_UP_LATENCIES: f64 = 10.0;
/// The budget of an import: no run of a check simulates more spans than this.
const BUDGET_SPAN_COUNT: f64 = 1e6;
/// A sample determines the tail of a distribution less precisely than the mean, by this factor.
const TAIL_ERROR_FACTOR: f64 = 1.5;
/// The least relative uncertainty of the rate of a load test.
const TEST_RATE_ERROR_MIN: f64 = 0.05;

/// One metric of the holdout, and its value in each run.
struct Metric {
    what: &'static str,
    unit: &'static str,
    /// `None` if the metric is not compared.
    measured: Option<f64>,
    runs: Vec<f64>,
}

impl BacktestRun<'_> {
    /// Replays the requests of `table`, which has one window, in `run_count` runs. Returns `None` beyond the budget.
    pub(super) fn forecast(
        &self,
        measured: &HoldoutMetrics,
        table: &str,
        run_count: usize,
    ) -> Result<Option<Backtest>, ImportError> {
        let system = &self.system;
        let latency_s = measured.latency_s.max(system.structure.latency.mean);
        let warm_up_s = (latency_s * WARM_UP_LATENCIES).max(1.0);
        let requests = &self.workload.requests;
        let spans_per_request = requests.nodes.len() as f64 / requests.list.len() as f64;
        let rate_hz = system.scenario_rate_hz().filter(|_| measured.change.is_none()).unwrap_or(0.0);
        let request_count =
            warm_up_s * rate_hz.max(measured.throughput_hz) + measured.length_s * measured.throughput_hz;
        if system.backlog().is_some() || request_count * spans_per_request > BUDGET_SPAN_COUNT {
            return Ok(None);
        }
        let mut changes = vec![
            format!("agents=[{}]", measured.agent_count),
            format!("replicates={run_count}"),
            format!("duration=\"{}\"", duration(warm_up_s + measured.length_s.max(warm_up_s / 100.0))),
            format!("warm_up=\"{}\"", duration(warm_up_s)),
            "recording.windows=[]".to_owned(),
            "workload.phase=[]".to_owned(),
        ];
        changes.extend(measured.change.clone());
        if let Some(load) = &measured.load {
            changes.extend(load.changes(system.process(), measured.from_ns, warm_up_s, measured.length_s));
        }
        let sources = Sources::from_text("the imported scenario", &self.scenario.text);
        let sources = changes.iter().fold(sources, |sources, change| sources.with_override(change));
        let failed = |error: StudyError| ImportError::Scenario(error.to_string());
        let files = FilesIn::new("").with_table(self.table_name, table.as_bytes());
        let study = Study::with_files(sources, Path::new("scenario.toml"), files).map_err(failed)?;
        let cells =
            Session::new(&study).run(&RunSettings::cells_of(&["recorded".to_owned()])).map_err(failed)?.cells;
        let comparisons = comparisons_for(measured, &cells[0][0], system);
        let HoldoutMetrics { agent_count, work_count, length_s, .. } = *measured;
        let likely_cause = likely_cause(&comparisons, system).map(str::to_owned);
        let is_load_given = measured.is_load_given();
        Ok(Some(Backtest { agent_count, work_count, length_s, is_load_given, comparisons, likely_cause }))
    }
}

fn comparisons_for(measured: &HoldoutMetrics, cell: &CellResult, system: &System) -> Vec<Comparison> {
    let values = |metric: MetricKey| cell.values_of(metric);
    if values(MetricKey::Throughput).is_empty() {
        return Vec::new();
    }
    let quantiles = |ratio: f64| -> Vec<f64> {
        cell.runs.iter().map(|run| latency_s(run, ratio)).collect::<Option<_>>().unwrap_or_default()
    };
    let or_zeros = |metric| {
        let runs = values(metric);
        if runs.is_empty() { vec![0.0; cell.runs.len()] } else { runs }
    };
    // If the arrival rate is an input to the simulation, throughput is not a forecast.
    let throughput_hz = (!measured.is_load_given()).then_some(measured.throughput_hz);
    let if_timed = |seconds: Option<f64>| seconds.filter(|_| measured.has_latencies);
    let metrics = [
        Metric {
            what: "throughput",
            unit: "1/s",
            measured: throughput_hz,
            runs: values(MetricKey::Throughput),
        },
        Metric {
            what: "latency, mean",
            unit: "s",
            measured: if_timed(Some(measured.latency_s)),
            runs: values(MetricKey::TaskLatencyMean),
        },
        Metric {
            what: "latency, median",
            unit: "s",
            measured: if_timed(measured.median_s),
            runs: quantiles(0.5),
        },
        Metric { what: "latency, p95", unit: "s", measured: if_timed(measured.p95_s), runs: quantiles(0.95) },
        Metric {
            what: WAIT,
            unit: "s",
            measured: measured.waits.mean().map(|wait| wait.mean),
            runs: values(MetricKey::WaitForAgentMean),
        },
        Metric {
            what: ABANDONED,
            unit: "%",
            measured: measured.abandoned_ratio,
            runs: or_zeros(MetricKey::GivenUp),
        },
        Metric {
            what: REJECTED,
            unit: "1",
            measured: measured.rejections_per_request,
            runs: or_zeros(MetricKey::ProviderRefusals),
        },
        Metric {
            what: "workers busy",
            unit: "%",
            measured: measured.workers_ratio,
            runs: values(MetricKey::AgentsBusy),
        },
    ];
    let of_server =
        cell.estimate_of(MetricKey::MeasuredLoad).map_or(0.0, |ratio| forecast_factor(ratio.mean) - 1.0);
    let parameter_error = libm::hypot(parameter_error(system, measured), of_server);
    metrics.into_iter().filter_map(|metric| metric.compare(parameter_error, measured.latency_s)).collect()
}

impl Metric {
    /// `parameter_error` is the relative uncertainty of the scenario, and `latency_s` the holdout's mean latency.
    fn compare(self, parameter_error: f64, latency_s: f64) -> Option<Comparison> {
        let Metric { what, unit, measured, runs } = self;
        let scale = if unit == "%" { 100.0 } else { 1.0 };
        let runs: Vec<f64> = runs.iter().map(|value| scale * value).collect();
        let Estimate { mean, half_width, count } = Estimate::with_confidence(&runs, CONFIDENCE)?;
        // The holdout corresponds to a single run, so convert the confidence interval of the mean to a prediction
        // interval.
        let of_runs = half_width? * ((count + 1) as f64).sqrt();
        let error_factor = if what == "latency, p95" { TAIL_ERROR_FACTOR } else { 1.0 };
        let of_parameters = error_factor * parameter_error * mean;
        let half_width = (of_runs * of_runs + of_parameters * of_parameters).sqrt();
        let negligible = if what == WAIT { NEGLIGIBLE_RATIO * latency_s } else { 0.0 };
        Some(Comparison { what, unit, measured: scale * measured?, forecast: mean, half_width, negligible })
    }
}

/// The relative uncertainty of the fitted parameters, which widens the prediction interval.
fn parameter_error(system: &System, measured: &HoldoutMetrics) -> f64 {
    let relative = |mean: Estimate| Some(mean.half_width? / mean.mean);
    let rate_error = match &system.arrivals {
        // The totals of a load test include its start and its end, in which the load is lower.
        _ if system.kind == WorkKind::Requests => {
            (measured.latency_s / measured.length_s).clamp(TEST_RATE_ERROR_MIN, 1.0)
        }
        Arrivals::Open { rate_hz, .. } if !measured.is_load_given() => relative(*rate_hz).unwrap_or(1.0),
        _ => 0.0,
    };
    // If slow requests come in periods, the holdout's mean is as uncertain as that of the rest.
    let Structure { latency, latencies, .. } = &system.structure;
    let pairs: Vec<(f64, f64)> = latencies.values().iter().map(|seconds| (*seconds, 1.0)).collect();
    let of_periods = SamplingError::of_periods(&pairs).filter(|_| !system.has_windows());
    let latency_error = of_periods.map(|ratio| 2.0 * ratio).or(relative(*latency));
    let has_recorded_times = system.limits.servers.is_empty() || system.kind != WorkKind::Requests;
    latency_error.filter(|_| has_recorded_times).unwrap_or(0.0).hypot(rate_error)
}

/// Returns the `ratio` quantile of the latencies of a run.
fn latency_s(run: &RunResult, ratio: f64) -> Option<f64> {
    let (observed, _) = run.summary.figures.distribution(MetricKey::TaskLatencyP50)?;
    let wanted = ratio * observed.count() as f64 - 1e-6;
    let is_below = |value_s: &f32| observed.ranks_of(*value_s)[0] < wanted;
    let index = observed.values_s().partition_point(is_below);
    observed.values_s().get(index).map(|value_s| f64::from(*value_s))
}

fn likely_cause(comparisons: &[Comparison], system: &System) -> Option<&'static str> {
    let of = |what: &str| comparisons.iter().find(|one| one.what == what).filter(|one| !one.is_covered());
    Some(match (of("throughput"), of("latency, mean").or(of(WAIT))) {
        _ if comparisons.is_empty() => {
            "the system was overloaded, or it has more workers or cores than the recording shows"
        }
        (None, None) => return None,
        _ if system.kind == WorkKind::Requests => {
            "the server has a limit that these load tests do not reveal; import a light and a heavy test together"
        }
        (Some(_), _) if system.is_open() => {
            "the load in the holdout differs from the load in the rest of the recording; import more days"
        }
        (_, Some(late)) if late.error() < 0.0 && system.is_queue() => {
            "jobs did not only wait for busy workers; some may need particular workers, or workers were offline"
        }
        (_, Some(late)) if late.error() < 0.0 => {
            "requests waited for a limit that the import did not find, or the holdout had larger requests"
        }
        _ if system.is_queue() => {
            "queues were shorter in the holdout, because there were more workers or shorter jobs"
        }
        _ => "the holdout had smaller requests, or met less queueing than its load causes on average",
    })
}
