//! The documented items of the module `import`.

use std::error::Error;
use std::fmt::{Debug, Display};
use std::num::NonZero;
use std::path::PathBuf;

use coordination_ceiling::import::{
    Assumption, Backtest, Comparison, Format, Import, ImportError, Imported, ImportedScenario, Parameter,
};
use serde::Serialize;
use serde::de::DeserializeOwned;

fields! { Assumption { what: String, measure: String } }
traits! { Assumption: Clone + Debug + DeserializeOwned + PartialEq + Serialize + Send + Sync }

fields! { Backtest {
    agent_count: u32, work_count: usize, length_s: f64, is_load_given: bool, comparisons: Vec<Comparison>,
    likely_cause: Option<String>,
} }
functions! { Backtest {
    is_vague(&Backtest) -> bool;
    worst_error(&Backtest) -> f64;
} }
traits! { Backtest: Clone + Debug + PartialEq + Send + Sync }

fields! { Comparison {
    what: &'static str, unit: &'static str, measured: f64, forecast: f64, half_width: f64, negligible: f64,
} }
functions! { Comparison {
    error(&Comparison) -> f64;
    is_covered(&Comparison) -> bool;
} }
traits! { Comparison: Clone + Debug + PartialEq + Send + Sync }

variants! { Format {
    Otel, Mlflow, Langfuse, Langsmith, Phoenix, Claude, Codex, Atif, Github, Jobs, K6, Locust, Vllm,
} }
constants! { Format { ALL: [Format; 13] } }
functions! { Format {
    named(&str) -> Result<Format, String>;
    name(Format) -> &'static str;
    words(Format) -> &'static str;
} }
traits! { Format: Clone + Debug + PartialEq + Copy + Eq + Send + Sync }

functions! { Import {
    with_format(Import, Format) -> Import;
    with_format_named(Import, &str) -> Result<Import, ImportError>;
    with_column(Import, &str, &str) -> Result<Import, String>;
    with_zone(Import, &str) -> Result<Import, String>;
    with_holdout(Import, f64) -> Import;
    with_limit(Import, &str, NonZero<u32>) -> Result<Import, ImportError>;
    with_setting(Import, &str, &str) -> Result<Import, ImportError>;
    with_workers(Import, NonZero<u32>) -> Import;
    with_pool(Import, &str, NonZero<u32>) -> Import;
    with_sampled(Import, f64) -> Result<Import, String>;
    anonymous(Import) -> Import;
    run(&Import, &[PathBuf], &[PathBuf], &str) -> Result<Imported, ImportError>;
} }
traits! { Import: Clone + Debug + Default + Send + Sync }

variants! { ImportError {
    File { file: String, message: String, help: String }, UnknownFormat { 0: String },
    NothingUsed { counts: String }, HardlyUsed { counts: String }, Scenario { 0: String },
    TemporaryFile { 0: String }, UnknownQueryColumn { 0: String }, ..
} }
functions! { ImportError {
    help(&ImportError) -> Option<&str>;
} }
traits! { ImportError: Debug + Display + Error + Send + Sync }

fields! { Imported { scenario: ImportedScenario, backtest: Option<Backtest>, .. } }
traits! { Imported: Clone + Debug + Send + Sync }

fields! { ImportedScenario {
    text: String, table: String, parameters: Vec<Parameter>, assumptions: Vec<Assumption>,
} }
traits! { ImportedScenario: Clone + Debug + PartialEq + Send + Sync }

fields! { Parameter {
    key: String, mean: f64, half_width: Option<f64>, unit: &'static str, count: usize, how: String,
} }
traits! { Parameter: Clone + Debug + PartialEq + Serialize + Send + Sync }
