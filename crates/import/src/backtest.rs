//! Backtest: the scenario is run against a part of the record, or another recording, that it was not made of.

use ceiling_core::metrics::{MetricKey, Observations};
use ceiling_report::report::{reason, write_file};
use ceiling_report::session::{Study, StudyError};
use ceiling_scenario::document::Sources;
use ceiling_study::analysis::Estimate;
use ceiling_study::experiment::CellResult;

use super::ImportError;
use super::arrivals::Arrivals;
use super::held_load::HeldLoad;
use super::measured::{Measured, QUANTILES, measured};
use super::record::{MeasuredLoad, Names};
use super::recording::Recording;
use super::sample::Sample;
use super::scenario_text::ImportedScenario;
use super::spelling::duration;
use super::system::{System, WorkKind};

/// Runs of a forecast, each as long as what was held back.
const RUN_COUNT: usize = 16;
/// Of each figure, so that all five lie in their intervals with 95 %.
const CONFIDENCE: f64 = 0.99;

/// What was measured and what was forecast.
#[derive(Clone, Debug, PartialEq)]
pub struct Comparison {
    /// What it is, in words.
    pub what: &'static str,
    /// `1/s`, `s` or `%`.
    pub unit: &'static str,
    /// In the part that was held back.
    pub measured: f64,
    /// By the scenario.
    pub forecast: f64,
    /// Half of the width of the interval in which one such part would lie with 95 %.
    pub half_width: f64,
    /// A difference that is too small to matter, whatever the interval.
    pub negligible: f64,
}

/// A wait that differs by less than this share of the time of a job is as long.
const NEGLIGIBLE_RATIO: f64 = 0.01;

impl Comparison {
    /// Forecast ÷ measured − 1; infinite if nothing was measured.
    pub fn error(&self) -> f64 {
        if self.forecast == self.measured { 0.0 } else { self.forecast / self.measured - 1.0 }
    }

    /// Whether the measured value lies in the interval of the forecast.
    pub fn is_covered(&self) -> bool {
        (self.forecast - self.measured).abs() <= self.half_width.max(self.negligible)
    }
}

/// A forecast beside what came.
#[derive(Clone, Debug, PartialEq)]
pub struct Backtest {
    /// Size of the swarm in the part that was held back.
    pub agent_count: u32,
    /// Its workflows.
    pub work_count: usize,
    /// How long it was, in seconds.
    pub length_s: f64,
    /// Whether the runs were given its rate of arrivals, since the rest of the record does not tell that.
    pub is_load_given: bool,
    /// The figures that were compared; none if the scenario does not keep up with the load.
    pub comparisons: Vec<Comparison>,
    /// Why it most likely misses, if it does.
    pub likely_cause: Option<String>,
}

/// What a queue is compared by, beside the time of its jobs.
const WAIT: &str = "wait for a worker, mean";

/// A forecast of throughput or mean latency that is less certain than this says nothing.
const VAGUE_RATIO: f64 = 0.4;
/// A forecast that is off by more does not hold, however wide its interval.
const FAR_RATIO: f64 = 0.25;

impl Backtest {
    /// Whether the record is too short, or the system too close to its limit, for a forecast that could be wrong. So it is if
    /// a figure is far off, and yet in its interval.
    pub fn is_vague(&self) -> bool {
        let main = self.comparisons.iter().filter(|one| matches!(one.what, "throughput" | "latency, mean"));
        let mut timed = self.comparisons.iter().filter(|one| matches!(one.unit, "1/s" | "s"));
        main.map(|one| one.half_width / one.forecast).fold(0.0, f64::max) > VAGUE_RATIO
            || timed.any(|one| one.error().is_finite() && one.error().abs() > FAR_RATIO)
    }

    /// The largest error of throughput and mean latency.
    pub fn worst_error(&self) -> f64 {
        self.main().iter().map(|one| one.error().abs()).fold(0.0, f64::max)
    }

    /// Throughput and mean latency, or what else was compared if neither was.
    pub(super) fn main(&self) -> Vec<&Comparison> {
        let (main, others): (Vec<_>, Vec<_>) =
            self.comparisons.iter().partition(|one| matches!(one.what, "throughput" | "latency, mean"));
        if main.is_empty() { others } else { main }
    }
}

/// Forecasts what was measured in the largest of the recordings that were held back.
pub(super) fn backtest(
    system: &System,
    scenario: &ImportedScenario,
    known: &[Recording],
    held: &mut [Recording],
    names: &Names,
    table_name: &str,
) -> Result<Option<Backtest>, ImportError> {
    // One size of the swarm at a time.
    let Some(held) = held.iter_mut().max_by_key(|recording| recording.works.len()) else { return Ok(None) };
    let load = HeldLoad::of(system, known, held);
    measured(system, held, names, load)
        .map(|measured| forecast(system, scenario, &measured, table_name))
        .transpose()
}

/// Forecasts the heaviest of the load tests that were held back.
pub(super) fn of_load_test(
    system: &System,
    scenario: &ImportedScenario,
    held: &[MeasuredLoad],
    table_name: &str,
) -> Result<Option<Backtest>, ImportError> {
    let held = held.iter().filter(|load| load.count > 0 && load.rate_hz > 0.0);
    let Some(load) = held.max_by(|one, other| one.concurrency.total_cmp(&other.concurrency)) else {
        return Ok(None);
    };
    let quantile =
        |ratio: f64| load.quantiles_s.iter().find(|(share, _)| *share == ratio).map(|(_, seconds)| *seconds);
    let measured = Measured {
        agent_count: (load.concurrency.round() as u32).max(1),
        work_count: load.count as usize,
        length_s: load.count as f64 / load.rate_hz,
        latency_s: load.mean_s,
        quantiles_s: QUANTILES.map(|(_, ratio)| quantile(ratio)),
        ..Measured::default()
    };
    forecast(system, scenario, &measured, table_name).map(Some)
}

fn forecast(
    system: &System,
    scenario: &ImportedScenario,
    measured: &Measured,
    table_name: &str,
) -> Result<Backtest, ImportError> {
    let unwritten = |error: std::io::Error| ImportError::TemporaryFile(reason(&error));
    let folder = tempfile::tempdir().map_err(unwritten)?;
    write_file(&folder.path().join(table_name), scenario.table.as_bytes()).map_err(unwritten)?;
    let warm_up_s = (measured.latency_s.max(system.round_s().unwrap_or(0.0)) * 10.0).max(1.0);
    let mut changes = vec![
        format!("agents=[{}]", measured.agent_count),
        format!("replicates={RUN_COUNT}"),
        format!("duration=\"{}\"", duration(warm_up_s + measured.length_s)),
        format!("warm_up=\"{}\"", duration(warm_up_s)),
    ];
    if let Some(load) = &measured.load {
        changes.extend(load.changes(system.process(), measured.from_ns, warm_up_s, measured.length_s));
    }
    let sources = Sources::from_text("the imported scenario", &scenario.text);
    let sources = changes.iter().fold(sources, |sources, change| sources.with_override(change));
    let failed = |error: StudyError| ImportError::Scenario(error.to_string());
    let study = Study::from_sources(sources, &folder.path().join("scenario.toml")).map_err(failed)?;
    let results = study.run_topologies(&["recorded".to_owned()]).map_err(failed)?;
    let comparisons = compared(measured, &results.cells()[0][0], system);
    let (agent_count, work_count, length_s) = (measured.agent_count, measured.work_count, measured.length_s);
    let likely_cause = likely_cause(&comparisons, system);
    let is_load_given = measured.is_load_given();
    Ok(Backtest { agent_count, work_count, length_s, is_load_given, comparisons, likely_cause })
}

fn compared(measured: &Measured, cell: &CellResult, system: &System) -> Vec<Comparison> {
    let figures = |metric: MetricKey| cell.values_of(metric);
    if figures(MetricKey::Throughput).is_empty() {
        return Vec::new();
    }
    let quantiles = |ratio: f64| -> Vec<f64> {
        let observed = |run: &ceiling_study::experiment::RunResult| {
            let (observed, _) = run.summary.figures.distribution(MetricKey::TaskLatencyP50)?;
            quantile(observed, ratio)
        };
        cell.runs.iter().map(observed).collect::<Option<_>>().unwrap_or_default()
    };
    // What is known of the mean time of a step is part of what a forecast can know.
    let known =
        |sample: &Sample| sample.mean().and_then(|one| Some(one.half_width? / one.mean)).unwrap_or(0.0);
    let usual_steps = &system.steps[system.kinds[0].0.clone()];
    let of_steps =
        usual_steps.iter().map(|step| known(&system.samples[step.sample].seconds)).fold(0.0, f64::max);
    let of_rate = match &system.arrivals {
        _ if measured.is_load_given() => 0.0,
        Arrivals::Open { rate_hz, .. } => rate_hz.half_width.unwrap_or(rate_hz.mean) / rate_hz.mean,
        Arrivals::Closed { .. } => 0.0,
    };
    let of_epochs = system.epochs.map_or(0.0, |epochs| epochs.uncertain_ratio());
    let known_ratio = of_steps.hypot(of_rate).hypot(of_epochs);
    let mean_s = measured.latency_s;
    let mut comparisons = Vec::new();
    let mut compare = |what, unit, measured: f64, runs: &[f64]| {
        // Of the tail of a distribution a sample tells less than of its mean.
        let known_ratio = if what == "latency, p95" { 1.5 * known_ratio } else { known_ratio };
        let estimate = Estimate::with_confidence(runs, CONFIDENCE);
        let Some(Estimate { mean, half_width: Some(half_width), count }) = estimate else { return };
        // From the interval of the mean to that of a single run, which is what was measured.
        let of_one = half_width * ((count + 1) as f64).sqrt();
        let half_width = (of_one * of_one + (known_ratio * mean) * (known_ratio * mean)).sqrt();
        let negligible = if what == WAIT { NEGLIGIBLE_RATIO * mean_s } else { 0.0 };
        comparisons.push(Comparison { what, unit, measured, forecast: mean, half_width, negligible });
    };
    // What a run is given it does not forecast.
    if !measured.is_load_given() {
        compare(
            "throughput",
            "1/s",
            measured.work_count as f64 / measured.length_s,
            &figures(MetricKey::Throughput),
        );
    }
    // The forecast has waits, and a record without them has the work alone.
    if !system.is_queue() || system.tells_waits {
        compare("latency, mean", "s", mean_s, &figures(MetricKey::TaskLatencyMean));
        for ((what, ratio), seconds) in QUANTILES.into_iter().zip(measured.quantiles_s) {
            if let Some(seconds) = seconds {
                compare(what, "s", seconds, &quantiles(ratio));
            }
        }
    }
    if let Some(wait) = measured.waits.mean() {
        compare(WAIT, "s", wait.mean, &figures(MetricKey::WaitForAgentMean));
    }
    if let Some(ratio) = measured.coordinator_ratio {
        compare("coordinator busy", "%", 100.0 * ratio, &percent(&figures(MetricKey::HubCpu)));
    }
    if let Some(ratio) = measured.workers_ratio {
        compare("workers busy", "%", 100.0 * ratio, &percent(&figures(MetricKey::AgentsBusy)));
    }
    comparisons
}

fn percent(ratios: &[f64]) -> Vec<f64> {
    ratios.iter().map(|ratio| 100.0 * ratio).collect()
}

/// What the share `ratio` of the observations does not exceed.
fn quantile(observed: &Observations, ratio: f64) -> Option<f64> {
    let wanted = ratio * observed.count() as f64 - 1e-6;
    let is_below = |value_s: &f32| observed.ranks_of(*value_s)[0] < wanted;
    let place = observed.values_s().partition_point(is_below);
    observed.values_s().get(place).map(|value_s| f64::from(*value_s))
}

/// Where fewer workflows have the same steps, those that have others matter.
const ALIKE_SHARE: f64 = 0.9;

/// Why a forecast most likely misses.
fn likely_cause(comparisons: &[Comparison], system: &System) -> Option<String> {
    let of = |what: &str| comparisons.iter().find(|one| one.what == what).filter(|one| !one.is_covered());
    let is_quicker = of("coordinator busy").is_some_and(|busy| busy.error() > 0.0);
    let misses = (of("throughput"), of("latency, mean").or(of(WAIT)));
    let text = match misses {
        _ if comparisons.is_empty() => {
            "the system was overloaded, or has more workers or cores than the record shows"
        }
        (Some(_), _) | (_, Some(_)) if system.kind == WorkKind::Requests => {
            "the server has a limit that the tests do not show: import a light and a heavy one together"
        }
        (Some(_), _) | (_, Some(_)) if system.shape_share < ALIKE_SHARE => {
            "some workflows have other steps than most, and the scenario leaves these out: import each kind apart"
        }
        (None, None) if is_quicker => {
            "the coordinator takes less time for a result under load, as wake-ups are shared: import all sizes together"
        }
        (None, None) => return None,
        (Some(_), _) if matches!(system.arrivals, Arrivals::Open { .. }) => {
            "another load came than the rest of the record has at such a time: import more days"
        }
        (_, Some(late)) if late.error() < 0.0 && system.is_queue() => {
            "work waited for more than workers that were busy: kinds of work that only some can do, or workers that were off"
        }
        (_, Some(late)) if late.error() < 0.0 => {
            "agents took longer than before: a model that answers more slowly under load, or larger prompts"
        }
        _ if system.is_queue() => "jobs waited for fewer others than before: more workers, or shorter jobs",
        _ => {
            "work took less time than before: a cache, shorter prompts, or wake-ups that are shared under load"
        }
    };
    Some(text.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_figure_that_is_far_off_is_no_forecast_that_holds() {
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
    fn a_wait_that_is_nothing_beside_the_job_is_no_miss() {
        let (measured, forecast, half_width) = (0.269, 0.034, 0.188);
        let of_job = |mean_s: f64| {
            let negligible = NEGLIGIBLE_RATIO * mean_s;
            Comparison { what: WAIT, unit: "s", measured, forecast, half_width, negligible }
        };
        assert_eq!([142.0, 1.0].map(|mean_s| of_job(mean_s).is_covered()), [true, false]);
    }
}
