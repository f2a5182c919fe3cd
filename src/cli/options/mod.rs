//! The options and the values that several commands have.

pub(super) mod thousands;
pub(super) mod values;

use std::path::PathBuf;

use clap::{Args, ValueEnum};

use self::values::{agent_count, one_or_more, whole};

/// Command-line overrides of scenario values.
#[derive(Args, Clone, Debug, Default)]
pub(super) struct Changes {
    /// Numbers of agents to simulate, such as 10,100,1000. Overrides the scenario.
    #[arg(long, value_name = "N,…", value_delimiter = ',', value_parser = agent_count, allow_negative_numbers = true)]
    pub(super) agents: Vec<u64>,
    /// Random seed. Overrides the scenario.
    #[arg(long, value_name = "SEED", value_parser = whole, allow_negative_numbers = true)]
    pub(super) seed: Option<u64>,
    /// Number of independent runs per topology and agent count. Overrides the scenario. Without a `duration`, `run`
    /// adds to the default of 5 while results are uncertain.
    #[arg(long, value_name = "N", value_parser = one_or_more, allow_negative_numbers = true)]
    pub(super) replicates: Option<u64>,
    /// Replay the arrivals in the trace FILE, which may be gzipped.
    #[arg(long, value_name = "FILE")]
    pub(super) trace: Option<PathBuf>,
    /// Override any scenario key, such as topology.coordination.hub.cores=16. Can be repeated.
    #[arg(long, value_name = "KEY=VALUE")]
    pub(super) set: Vec<String>,
}

/// The format of the results on stdout.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(super) enum Format {
    /// A human-readable table. Its layout may change between versions.
    Table,
    /// CSV with stable columns. For `run` and `merge`, the contents of summary.csv.
    Csv,
    /// JSON with stable fields.
    Json,
}
