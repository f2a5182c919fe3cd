//! The options of `ceiling run`.

use std::num::NonZeroUsize;
use std::path::PathBuf;

use ceiling_answer::session::RunSettings;
use ceiling_experiment::analysis::Precision;
use clap::Args;

use crate::cli::options::values::{job_count, one_or_more, positive_fraction};
use crate::cli::options::{Changes, Format};

/// Options of `run`.
#[derive(Args, Debug)]
pub(in crate::cli) struct RunOptions {
    /// Scenario files.
    #[arg(required = true, value_name = "SCENARIO")]
    pub(in crate::cli) scenarios: Vec<PathBuf>,
    /// Write the result files to DIR. With several scenarios, each gets a subdirectory.
    /// [default: results/<scenario name>]
    #[arg(long, value_name = "DIR")]
    pub(in crate::cli) out: Option<PathBuf>,
    /// Run only the named topologies. [default: all]
    #[arg(long, value_name = "NAME,…", value_delimiter = ',')]
    pub(in crate::cli) topology: Vec<String>,
    #[command(flatten)]
    pub(in crate::cli) changes: Changes,
    /// Exit with code 99 unless a requirement holds: "hub ceiling >= 200", "hub p95 latency < 30 s at 100 agents", or
    /// "hub latency <= 1.1 * bus". Without a topology it applies to all, and without "at" to every agent count. Can be repeated.
    /// A bound on a metric also defines the verdict and the ceiling, as in `find`.
    #[arg(long, value_name = "REQUIREMENT")]
    pub(in crate::cli) require: Vec<String>,
    /// Write the verdicts on requirements and expectations to FILE as JUnit XML. If GITHUB_STEP_SUMMARY is set, they are
    /// also appended to that file.
    #[arg(long, value_name = "FILE")]
    pub(in crate::cli) junit: Option<PathBuf>,
    /// Open the page of the results in a browser.
    #[arg(long)]
    pub(in crate::cli) open: bool,
    /// Number of threads. Does not affect the results. [default: one per core]
    #[arg(long, value_name = "N", value_parser = job_count, allow_negative_numbers = true)]
    pub(in crate::cli) jobs: Option<NonZeroUsize>,
    /// Format of the results on stdout.
    #[arg(long, value_enum, default_value_t = Format::Table)]
    pub(in crate::cli) format: Format,
    /// Print every note, agent count and metric, and the verdict on each expectation and claim, instead of a summary.
    #[arg(long)]
    pub(in crate::cli) verbose: bool,
    /// Run on the Dask cluster whose scheduler is at ADDRESS, such as tcp://10.0.0.5:8786. Requires the Python
    /// package; see docs/how-to/use-python.md.
    #[arg(long, value_name = "ADDRESS", conflicts_with_all = ["precision", "list_cells", "dry_run"])]
    pub(in crate::cli) dask: Option<String>,
    /// List the cells (combinations of topology, agent count and swept values) in order, without running them.
    #[arg(long)]
    pub(in crate::cli) list_cells: bool,
    /// Also write decisions.csv, with one row each time an agent solves a problem or reuses an outcome. The file
    /// can be very large.
    #[arg(long)]
    pub(in crate::cli) decisions: bool,
    /// Add replicates until the 95 % confidence intervals of throughput, mean latencies and station utilization are
    /// within FRACTION of their means, such as 2%.
    #[arg(long, value_name = "FRACTION", value_parser = positive_fraction)]
    pub(in crate::cli) precision: Option<f64>,
    /// With --precision, stop at N replicates per cell even if the intervals are still too wide.
    #[arg(long, value_name = "N", value_parser = one_or_more, default_value_t = 100, requires = "precision", allow_negative_numbers = true)]
    pub(in crate::cli) replicates_max: u64,
    /// Estimate the time and memory needed from short trial runs, without writing any files.
    #[arg(long)]
    pub(in crate::cli) dry_run: bool,
    /// Ignore cached runs, and simulate everything again.
    #[arg(long)]
    pub(in crate::cli) fresh: bool,
    /// Do not print progress or notes.
    #[arg(long, short)]
    pub(in crate::cli) quiet: bool,
}

impl RunOptions {
    /// What the options ask of the session.
    pub(super) fn settings(&self) -> RunSettings {
        let replicate_count_max = u32::try_from(self.replicates_max).unwrap_or(u32::MAX);
        RunSettings {
            topologies: self.topology.clone(),
            logs_decisions: self.decisions,
            precision: self
                .precision
                .map(|half_width_ratio_max| Precision { half_width_ratio_max, replicate_count_max }),
            skips_searches: false,
        }
    }
}
