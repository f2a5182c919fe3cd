//! The options of `ceiling compare`, and the regression thresholds (`Gate`) that they define.

use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};

use ceiling_compare::Gate;
use ceiling_core::metrics::MetricKey;
use ceiling_core::quantities::{Quantity, QuantityError, Share, closest, split_help};
use ceiling_scenario::LevelFile;
use clap::Args;

use crate::cli::options::values::job_count;

/// Options of `compare`.
#[derive(Args, Debug)]
pub(in crate::cli) struct CompareOptions {
    /// Baseline results: a result directory, or a directory that contains several.
    pub(super) base: PathBuf,
    /// New results: a result directory, or a directory that contains several, which are matched with the baseline by
    /// name. [default with --topologies: BASE]
    #[arg(required_unless_present = "topologies")]
    new: Option<PathBuf>,
    /// Compare two topologies, of which the first is the baseline. The default metrics are then those that users notice:
    /// throughput, latency, cost and failures.
    #[arg(long, value_name = "BASE,NEW", value_delimiter = ',')]
    pub(super) topologies: Vec<String>,
    /// Fail if a ceiling or a metric gets worse by more than FRACTION of its baseline value.
    #[arg(long, value_name = "FRACTION", default_value = "5%", value_parser = fraction)]
    pub(super) max_increase: f64,
    /// Ignore absolute changes smaller than CHANGE. "1 ms" applies to all metrics that measure time, and "p99 task
    /// latency=1 ms" to that metric only. Can be repeated. Without --metric, a loss or a fraction of repeated solves
    /// counts from 0.1 percentage points, and a utilization from 0.5.
    #[arg(long, value_name = "[METRIC=]CHANGE", value_parser = deltas)]
    pub(super) min_delta: Vec<Deltas>,
    /// Compare only METRIC, and no ceilings. It is given as a column name or in words, such as "p99 task latency". Can be repeated.
    ///
    /// The default metrics are throughput, task and coordination latency (mean and p99), hub CPU, utilization,
    /// coordination CPU, repeated solves, cost, backlog completion time, availability, and every loss: work, messages
    /// and answers that are lost, late or wrong.
    #[arg(long, value_name = "METRIC", value_parser = metric)]
    pub(super) metric: Vec<MetricKey>,
    /// Do not fail if the new results lack cells that the baseline has, or have other requirements. Both are still listed.
    #[arg(long)]
    pub(super) allow_missing: bool,
    /// Report the changes or a missing baseline as intended, and exit with 0.
    #[arg(long)]
    pub(super) accept: bool,
    /// Write the comparison to FILE as Markdown, for a pull request. If GITHUB_STEP_SUMMARY is set, the Markdown is
    /// appended to that file with or without this option.
    #[arg(long, value_name = "FILE")]
    pub(super) markdown: Option<PathBuf>,
    /// Write the comparison to FILE as JUnit XML, for a CI server.
    #[arg(long, value_name = "FILE")]
    pub(super) junit: Option<PathBuf>,
    /// Attach GitHub annotations to the topologies in FILE, the scenario of the new results, and look next to it for the
    /// traces and tables that the results have read. Can be repeated.
    #[arg(long, value_name = "FILE")]
    pub(super) scenario: Vec<PathBuf>,
    /// Print the full comparison as JSON instead of a table.
    #[arg(long)]
    pub(super) json: bool,
    /// Judge only what is stored. By default, what is missing or undecided is simulated, with up to three times the events
    /// of both results, or 20 million if that is more.
    #[arg(long)]
    pub(super) no_simulate: bool,
    /// Number of threads. Does not affect the verdict. [default: one per core]
    #[arg(long, value_name = "N", value_parser = job_count, allow_negative_numbers = true)]
    pub(super) jobs: Option<NonZeroUsize>,
    /// Do not print progress.
    #[arg(long, short)]
    pub(super) quiet: bool,
}

/// One `--min-delta` value: the smallest change that counts, for each metric that it applies to.
#[derive(Clone, Debug)]
pub(super) struct Deltas(Vec<(MetricKey, f64)>);

impl CompareOptions {
    /// The directory of the new results.
    pub(super) fn new_directory(&self) -> &Path {
        self.new.as_ref().unwrap_or(&self.base)
    }

    /// The gate that the options describe.
    pub(super) fn gate(&self) -> Gate {
        let defaults =
            if self.topologies.is_empty() { Gate::usual_metrics() } else { Gate::metrics_of_topologies() };
        let asked = if self.metric.is_empty() { &defaults } else { &self.metric };
        let mut metrics = Vec::new();
        for metric in asked {
            if !metrics.contains(metric) {
                metrics.push(*metric);
            }
        }
        let usual = if self.metric.is_empty() { Gate::usual_deltas() } else { Vec::new() };
        let deltas = usual.iter().chain(self.min_delta.iter().flat_map(|deltas| &deltas.0));
        Gate {
            metrics,
            increase_max: self.max_increase,
            deltas_min: deltas.copied().collect(),
            allows_missing: self.allow_missing,
        }
    }
}

fn fraction(text: &str) -> Result<f64, String> {
    Share::from_text(text).map(Share::get).map_err(|error| one_line(&error))
}

/// Joins an error's message and hint into one line.
fn one_line(error: &QuantityError) -> String {
    let text = error.to_string();
    match split_help(&text) {
        (message, Some(help)) => format!("{message}; {help}"),
        (message, None) => message.to_owned(),
    }
}

fn metric(text: &str) -> Result<MetricKey, String> {
    MetricKey::from_words(text).ok_or_else(|| {
        let known: Vec<String> = MetricKey::ALL.iter().map(|metric| metric.spoken()).collect();
        let (text, names) = (text.to_lowercase(), || known.iter().map(String::as_str));
        match names().find(|name| name.starts_with(&format!("{text} "))).or_else(|| closest(&text, names())) {
            Some(name) => format!("unknown metric; did you mean `{name}`?"),
            None => "unknown metric; run `ceiling list metrics` to see all metrics".to_owned(),
        }
    })
}

/// Parses `METRIC=CHANGE` for one metric, or a bare `CHANGE` for every metric with a compatible unit.
fn deltas(text: &str) -> Result<Deltas, String> {
    if let Some((name, level)) = text.split_once('=') {
        let metric = metric(name.trim())?;
        let level = LevelFile::from_text(level.trim()).value_for(metric);
        return level.map(|level| Deltas(vec![(metric, level)])).map_err(|error| one_line(&error));
    }
    let level = LevelFile::from_text(text.trim());
    let compatible =
        MetricKey::ALL.iter().filter_map(|metric| Some((*metric, level.value_for(*metric).ok()?)));
    let compatible: Vec<(MetricKey, f64)> = compatible.collect();
    if compatible.is_empty() {
        Err("no metric has this unit; expected a value such as \"1 ms\"".to_owned())
    } else {
        Ok(Deltas(compatible))
    }
}
