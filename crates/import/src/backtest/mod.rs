//! The sixth stage: tests an imported scenario against the holdout, which was not used to fit it.

pub(crate) mod hosted;
mod load;
mod metrics;
mod replay;

use std::path::Path;

use ceiling_core::metrics::{MetricKey, Observations};
use ceiling_scenario::FilesIn;
use ceiling_scenario::document::Sources;
use ceiling_serving::fit::forecast_factor;
use ceiling_study::analysis::Estimate;
use ceiling_study::experiment::CellResult;
use ceiling_study::session::{Study, StudyError};

use self::load::HoldoutLoad;
use self::metrics::{HoldoutMetrics, QUANTILES, measured};
pub(crate) use self::replay::EndTest;
use crate::common::{duration, rate};
use crate::error::ImportError;
use crate::read::record::{FAILURE_RATIO_MIN, LoadTest, Names, Pacing};
use crate::requests::Recording;
use crate::requests::load::Arrivals;
use crate::scenario::ImportedScenario;
use crate::system::{System, WorkKind};

/// The number of replicates in a forecast. Each is as long as the holdout.
const RUN_COUNT: usize = 16;
/// The confidence level of each metric, chosen so that five metrics are all within their intervals with 95 %
/// probability.
const CONFIDENCE: f64 = 0.99;

/// The measured and the forecast value of one metric.
#[derive(Clone, Debug, PartialEq)]
pub struct Comparison {
    /// The name of the metric, such as `throughput` or `latency, mean`.
    pub what: &'static str,
    /// `1/s`, `s` or `%`.
    pub unit: &'static str,
    /// The value measured in the holdout.
    pub measured: f64,
    /// The value that the scenario forecasts.
    pub forecast: f64,
    /// Half the width of the prediction interval for one holdout. The intervals of a backtest have a joint confidence
    /// of about 95 %.
    pub half_width: f64,
    /// The largest difference that always counts as a match, however narrow the interval is.
    pub negligible: f64,
}

/// Two queue waits count as equal if they differ by less than this fraction of the mean latency.
const NEGLIGIBLE_RATIO: f64 = 0.01;

impl Comparison {
    /// Returns the name of the metric for the text report and the chart. `what` is a stable value in the JSON report.
    #[doc(hidden)]
    pub fn label(&self) -> &'static str {
        match self.what {
            "latency, mean" => "mean latency",
            "latency, median" => "median latency",
            "latency, p95" => "p95 latency",
            "latency, p99" => "p99 latency",
            "time to first token, mean" => "mean time to first token",
            WAIT => "mean queue wait",
            "workers busy" => "worker utilization",
            name => name,
        }
    }

    /// Returns the relative error, forecast ÷ measured − 1. It is infinite if only the measured value is zero.
    pub fn error(&self) -> f64 {
        if self.forecast == self.measured { 0.0 } else { self.forecast / self.measured - 1.0 }
    }

    /// Returns `true` if the measured value is within the prediction interval, or the difference is negligible.
    pub fn is_covered(&self) -> bool {
        (self.forecast - self.measured).abs() <= self.half_width.max(self.negligible)
    }
}

/// A scenario's forecast, compared with the measurements in the holdout.
#[derive(Clone, Debug, PartialEq)]
pub struct Backtest {
    /// The number of agents in the holdout.
    pub agent_count: u32,
    /// The number of workflows that finished in the holdout.
    pub work_count: usize,
    /// The duration of the holdout, in seconds.
    pub length_s: f64,
    /// Whether the simulation used the holdout's own arrival rate, because the rest of the data cannot predict it.
    pub is_load_given: bool,
    /// The compared metrics. Empty if the simulated system cannot keep up with the load.
    pub comparisons: Vec<Comparison>,
    /// The most likely reason why the forecast missed, if it did.
    pub likely_cause: Option<String>,
}

/// The name of the metric that is compared only for job queues.
const WAIT: &str = "wait for a worker, mean";

/// A forecast of throughput or mean latency is inconclusive if its relative half-width exceeds this.
const HALF_WIDTH_RATIO_MAX: f64 = 0.4;
/// A forecast with a larger relative error is never reported as a match, however wide its interval is.
const ERROR_RATIO_MAX: f64 = 0.25;

impl Backtest {
    /// Returns `true` if the forecast is too uncertain to be a useful test: a main interval is very wide, or a rate or
    /// time is off by more than 25 %. This happens if the recording is short or the system is close to saturation.
    pub fn is_vague(&self) -> bool {
        let main = self.comparisons.iter().filter(|one| matches!(one.what, "throughput" | "latency, mean"));
        let mut timed = self.comparisons.iter().filter(|one| matches!(one.unit, "1/s" | "s"));
        main.map(|one| one.half_width / one.forecast).fold(0.0, f64::max) > HALF_WIDTH_RATIO_MAX
            || timed.any(|one| one.error().is_finite() && one.error().abs() > ERROR_RATIO_MAX)
    }

    /// Returns the larger of the absolute relative errors of throughput and mean latency.
    pub fn worst_error(&self) -> f64 {
        self.main().iter().map(|one| one.error().abs()).fold(0.0, f64::max)
    }

    /// Returns the comparisons of throughput and mean latency, or all the others if neither was compared.
    pub(crate) fn main(&self) -> Vec<&Comparison> {
        let (main, others): (Vec<_>, Vec<_>) =
            self.comparisons.iter().partition(|one| matches!(one.what, "throughput" | "latency, mean"));
        if main.is_empty() { others } else { main }
    }
}

/// Runs the backtest on the holdout recording with the most workflows.
pub(crate) fn backtest(
    system: &System,
    scenario: &ImportedScenario,
    training: &[Recording],
    holdout: &[Recording],
    names: &Names,
    table_name: &str,
) -> Result<Option<Backtest>, ImportError> {
    // A backtest simulates a single agent count, so it uses only one recording.
    let Some(holdout) = holdout.iter().max_by_key(|recording| recording.workflows.len()) else {
        return Ok(None);
    };
    let load = HoldoutLoad::choose(system, training, holdout);
    measured(system, holdout, names, load)
        .map(|measured| forecast(system, scenario, &measured, None, table_name))
        .transpose()
}

/// Runs the backtest on the highest load of the holdout that the scenario can state.
pub(crate) fn against_load_tests(
    system: &System,
    scenario: &ImportedScenario,
    holdout: &[LoadTest],
    table_name: &str,
) -> Result<Option<Backtest>, ImportError> {
    let is_comparable = |test: &&LoadTest| match test.pacing {
        // An overloaded server has no steady state.
        Pacing::Open(_) => system.is_open() && test.has_kept_rate(),
        Pacing::Closed | Pacing::Unclear => !system.is_open(),
    };
    let loads = holdout.iter().filter(is_comparable).flat_map(LoadTest::loads);
    let loads = loads.filter(|load| load.answers.count > 0);
    let Some(tested) = loads.max_by(|one, other| one.pressure().total_cmp(&other.pressure())) else {
        return Ok(None);
    };
    let load = &tested.answers;
    let quantile = |ratio: f64| {
        load.quantiles_s
            .iter()
            .find(|(quantile_ratio, _)| *quantile_ratio == ratio)
            .map(|(_, seconds)| *seconds)
    };
    let measured = HoldoutMetrics {
        agent_count: if system.is_open() { system.agent_counts()[0] } else { tested.user_count() },
        work_count: load.count as usize,
        length_s: load.count as f64 / load.rate_hz,
        latency_s: load.mean_s,
        quantiles_s: QUANTILES.map(|(_, ratio)| quantile(ratio)),
        ..HoldoutMetrics::default()
    };
    let rate =
        system.is_open().then(|| format!("workload.arrivals.poisson.rate={}", rate(tested.request_hz)));
    let mut backtest = forecast(system, scenario, &measured, rate, table_name)?;
    // The scenario queues the requests that the server has rejected, so that their latency differs.
    if tested.failure_ratio() >= FAILURE_RATIO_MIN {
        backtest.comparisons.retain(|comparison| comparison.what == "throughput");
        backtest.likely_cause = likely_cause(&backtest.comparisons, system);
    }
    Ok(Some(backtest))
}

fn forecast(
    system: &System,
    scenario: &ImportedScenario,
    measured: &HoldoutMetrics,
    change: Option<String>,
    table_name: &str,
) -> Result<Backtest, ImportError> {
    let warm_up_s = (measured.latency_s.max(system.round_s().unwrap_or(0.0)) * 10.0).max(1.0);
    let mut changes = vec![
        format!("agents=[{}]", measured.agent_count),
        format!("replicates={RUN_COUNT}"),
        format!("duration=\"{}\"", duration(warm_up_s + measured.length_s.max(warm_up_s / 100.0))),
        format!("warm_up=\"{}\"", duration(warm_up_s)),
    ];
    changes.extend(change);
    if let Some(load) = &measured.load {
        changes.extend(load.changes(system.process(), measured.from_ns, warm_up_s, measured.length_s));
    }
    let sources = Sources::from_text("the imported scenario", &scenario.text);
    let sources = changes.iter().fold(sources, |sources, change| sources.with_override(change));
    let failed = |error: StudyError| ImportError::Scenario(error.to_string());
    let files = FilesIn::new("").with_table(table_name, scenario.table.as_bytes());
    let study = Study::with_files(sources, Path::new("scenario.toml"), files).map_err(failed)?;
    let cells = study.run(&["recorded".to_owned()]).map_err(failed)?;
    let comparisons = comparisons_for(measured, &cells[0][0], system);
    let (agent_count, work_count, length_s) = (measured.agent_count, measured.work_count, measured.length_s);
    let likely_cause = likely_cause(&comparisons, system);
    let is_load_given = measured.is_load_given();
    Ok(Backtest { agent_count, work_count, length_s, is_load_given, comparisons, likely_cause })
}

fn comparisons_for(measured: &HoldoutMetrics, cell: &CellResult, system: &System) -> Vec<Comparison> {
    let values = |metric: MetricKey| cell.values_of(metric);
    if values(MetricKey::Throughput).is_empty() {
        return Vec::new();
    }
    let quantiles = |ratio: f64| -> Vec<f64> {
        let observed = |run: &ceiling_study::experiment::RunResult| {
            let (observed, _) = run.summary.figures.distribution(MetricKey::TaskLatencyP50)?;
            quantile(observed, ratio)
        };
        cell.runs.iter().map(observed).collect::<Option<_>>().unwrap_or_default()
    };
    let of_server =
        cell.estimate_of(MetricKey::MeasuredLoad).map_or(0.0, |ratio| forecast_factor(ratio.mean) - 1.0);
    let parameter_error = libm::hypot(parameter_error(system, measured), of_server);
    let mean_s = measured.latency_s;
    let mut comparisons = Vec::new();
    let mut compare = |what, unit, measured: f64, runs: &[f64]| {
        // A sample determines the tail of a distribution less precisely than the mean.
        let parameter_error = if what == "latency, p95" { 1.5 * parameter_error } else { parameter_error };
        let estimate = Estimate::with_confidence(runs, CONFIDENCE);
        let Some(Estimate { mean, half_width: Some(half_width), count }) = estimate else { return };
        // The holdout corresponds to a single run, so convert the confidence interval of the mean to a prediction
        // interval.
        let prediction_half_width = half_width * ((count + 1) as f64).sqrt();
        let half_width = (prediction_half_width * prediction_half_width
            + (parameter_error * mean) * (parameter_error * mean))
            .sqrt();
        let negligible = if what == WAIT { NEGLIGIBLE_RATIO * mean_s } else { 0.0 };
        comparisons.push(Comparison { what, unit, measured, forecast: mean, half_width, negligible });
    };
    // If the arrival rate is an input to the simulation, throughput is not a forecast.
    if !measured.is_load_given() {
        compare(
            "throughput",
            "1/s",
            measured.work_count as f64 / measured.length_s,
            &values(MetricKey::Throughput),
        );
    }
    // Simulated latency includes the queue wait, so it cannot be compared with a log that has no queue times.
    if !system.is_queue() || system.has_queue_times {
        compare("latency, mean", "s", mean_s, &values(MetricKey::TaskLatencyMean));
        for ((what, ratio), seconds) in QUANTILES.into_iter().zip(measured.quantiles_s) {
            if let Some(seconds) = seconds {
                compare(what, "s", seconds, &quantiles(ratio));
            }
        }
    }
    if let Some(wait) = measured.waits.mean() {
        compare(WAIT, "s", wait.mean, &values(MetricKey::WaitForAgentMean));
    }
    if let Some(ratio) = measured.abandoned_ratio {
        let runs = Some(values(MetricKey::GivenUp)).filter(|runs| !runs.is_empty());
        compare("abandoned requests", "%", 100.0 * ratio, &in_percent(&runs.unwrap_or(vec![0.0; RUN_COUNT])));
    }
    if let Some(ratio) = measured.workers_ratio {
        compare("workers busy", "%", 100.0 * ratio, &in_percent(&values(MetricKey::AgentsBusy)));
    }
    comparisons
}

/// The relative uncertainty of the fitted parameters, which widens the prediction interval.
fn parameter_error(system: &System, measured: &HoldoutMetrics) -> f64 {
    let relative = |mean: Estimate| Some(mean.half_width? / mean.mean);
    let usual_steps = system.kinds.first().map_or(&[][..], |(steps, _)| &system.steps[steps.clone()]);
    let works = usual_steps.iter().filter_map(|step| system.samples[step.sample].seconds.mean());
    let works = works.chain(system.replay.iter().map(|replayed| replayed.structure.latency));
    let works = works.chain(
        system
            .server
            .iter()
            .filter(|one| one.fitted().is_none())
            .filter_map(|_| system.samples[0].seconds.mean()),
    );
    let rate_error = match &system.arrivals {
        // The totals of a load test include its start and its end, in which the load is lower.
        _ if system.server.is_some() => (measured.latency_s / measured.length_s).clamp(0.05, 1.0),
        Arrivals::Open { rate_hz, .. } if !measured.is_load_given() => relative(*rate_hz).unwrap_or(1.0),
        _ => 0.0,
    };
    let epoch_error = system.epochs.map_or(0.0, |epochs| epochs.uncertain_ratio());
    works.filter_map(relative).fold(0.0, f64::max).hypot(rate_error).hypot(epoch_error)
}

fn in_percent(ratios: &[f64]) -> Vec<f64> {
    ratios.iter().map(|ratio| 100.0 * ratio).collect()
}

/// Returns the `ratio` quantile of the observations.
fn quantile(observed: &Observations, ratio: f64) -> Option<f64> {
    let wanted = ratio * observed.count() as f64 - 1e-6;
    let is_below = |value_s: &f32| observed.ranks_of(*value_s)[0] < wanted;
    let index = observed.values_s().partition_point(is_below);
    observed.values_s().get(index).map(|value_s| f64::from(*value_s))
}

/// If a smaller fraction of the workflows has the modeled steps, the other workflows are a likely cause of a miss.
const MODELED_FRACTION_MIN: f64 = 0.9;

/// Returns the most likely reason why the forecast missed, if there is one.
fn likely_cause(comparisons: &[Comparison], system: &System) -> Option<String> {
    let of = |what: &str| comparisons.iter().find(|one| one.what == what).filter(|one| !one.is_covered());
    let misses = (of("throughput"), of("latency, mean").or(of(WAIT)));
    let text = match misses {
        _ if comparisons.is_empty() => {
            "the system was overloaded, or it has more workers or cores than the recording shows"
        }
        (Some(_), _) | (_, Some(_)) if system.kind == WorkKind::Requests => {
            "the server has a limit that these load tests do not reveal; import a light and a heavy \
                 test together"
        }
        (Some(_), _) | (_, Some(_)) if system.modeled_fraction < MODELED_FRACTION_MIN => {
            "the scenario omits the workflows whose steps differ from the majority; import each kind \
                 of workflow separately"
        }
        (None, None) => return None,
        (_, Some(late)) if late.error() < 0.0 && system.replay.is_some() => {
            "requests waited for a limit that the import did not find, or the holdout had larger requests"
        }
        _ if system.replay.is_some() => {
            "the holdout had smaller requests, or met less queueing than its load causes on average"
        }
        (Some(_), _) if matches!(system.arrivals, Arrivals::Open { .. }) => {
            "the load in the holdout differs from the load in the rest of the recording; import more \
                 days"
        }
        (_, Some(late)) if late.error() < 0.0 && system.is_queue() => {
            "jobs did not only wait for busy workers; some may need particular workers, or workers \
                 were offline"
        }
        (_, Some(late)) if late.error() < 0.0 => {
            "agents were slower in the holdout, because the model slows down under load or the \
                 prompts were larger"
        }
        _ if system.is_queue() => {
            "queues were shorter in the holdout, because there were more workers or shorter jobs"
        }
        _ => {
            "work was faster in the holdout, because of a cache, shorter prompts, or fewer wake-ups \
                 per result under load"
        }
    };
    Some(text.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_large_error_within_a_wide_interval_is_inconclusive() {
        let is_vague = |forecast: f64| {
            let p95 = Comparison {
                what: "latency, p95",
                unit: "s",
                measured: 11.8,
                forecast,
                half_width: 15.4,
                negligible: 0.0,
            };
            assert!(p95.is_covered());
            let comparisons = vec![p95];
            let likely_cause = None;
            Backtest {
                agent_count: 1,
                work_count: 500,
                length_s: 500.0,
                is_load_given: false,
                comparisons,
                likely_cause,
            }
            .is_vague()
        };
        assert_eq!([12.5, 19.5].map(is_vague), [false, true]);
    }

    #[test]
    fn a_wait_error_that_is_small_relative_to_the_job_is_a_match() {
        let (measured, forecast, half_width) = (0.269, 0.034, 0.188);
        let of_job = |mean_s: f64| {
            let negligible = NEGLIGIBLE_RATIO * mean_s;
            Comparison { what: WAIT, unit: "s", measured, forecast, half_width, negligible }
        };
        assert_eq!([142.0, 1.0].map(|mean_s| of_job(mean_s).is_covered()), [true, false]);
    }
}
