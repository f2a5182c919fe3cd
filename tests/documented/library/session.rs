//! The documented items of the module `session`.

use std::error::Error;
use std::fmt::{Debug, Display};
use std::path::Path;
use std::sync::Arc;

use coordination_ceiling::plane;
use coordination_ceiling::session::{
    Ceilings, Cell, CellResult, Column, Dataset, Estimate, MetricKey, Mistakes, Results, Sources, Study,
    StudyError, Values,
};

functions! { Ceilings<'_> {
    table(&Ceilings<'_>) -> Dataset;
    answer(&Ceilings<'_>) -> String;
} }
traits! { Ceilings<'_>: Clone + Debug + Send + Sync }

fields! { Cell { topology: usize, agent_count: u32 } }
functions! { Cell {
    piece(Cell, bool) -> _;
} }
traits! { Cell: Clone + Debug + PartialEq + Copy + Eq + Send + Sync }

fields! { CellResult { cell: Cell, runs: Vec<_> } }
functions! { CellResult {
    status(&CellResult) -> plane::RunStatus;
    estimate_of(&CellResult, plane::MetricKey) -> Option<Estimate>;
    values_of(&CellResult, plane::MetricKey) -> Vec<f64>;
} }
traits! { CellResult: Clone + Debug + Send + Sync }

functions! { Column {
    name(&Column) -> &str;
    unit(&Column) -> &'static str;
    meaning(&Column) -> &'static str;
    values(&Column) -> &Values;
    sort(&Column) -> _;
} }
traits! { Column: Clone + Debug + PartialEq + Send + Sync }

functions! { Dataset {
    columns(&Dataset) -> _;
    row_count(&Dataset) -> usize;
    to_csv(&Dataset) -> Vec<u8>;
    to_json(&Dataset) -> Vec<serde_json::Value>;
} }
traits! { Dataset: Clone + Debug + Default + PartialEq + Send + Sync }

fields! { Estimate { mean: f64, half_width: Option<f64>, count: usize } }
functions! { Estimate {
    of(&[f64]) -> Option<Estimate>;
    of_differences(&[f64], &[f64]) -> Option<Estimate>;
    of_ratio(&[(f64, f64)]) -> Option<Estimate>;
    with_confidence(&[f64], f64) -> Option<Estimate>;
} }
traits! { Estimate: Clone + Debug + PartialEq + Copy + Send + Sync }

const _: fn(MetricKey) -> plane::MetricKey = |metric| metric;

functions! { Mistakes {
    of_file(&str, _) -> Mistakes;
    len(&Mistakes) -> usize;
    iter(&Mistakes) -> _;
    render(&Mistakes, bool) -> String;
} }
traits! { Mistakes: Clone + Debug + Display + Error + PartialEq + Eq + Send + Sync }

functions! { Results<'_> {
    cells(&Results<'_>) -> &[Vec<CellResult>];
    summary(&Results<'_>) -> Dataset;
    verdicts(&Results<'_>) -> Option<Dataset>;
    models(&Results<'_>) -> Option<Dataset>;
    answer(&Results<'_>) -> String;
    runs(&Results<'_>) -> Dataset;
} }
traits! { Results<'_>: Send + Sync }

functions! { Sources {
    read(&Path) -> Result<Sources, Mistakes>;
    from_text(&str, &str) -> Sources;
    with_override(Sources, &str) -> Sources;
    with_flag(Sources, &str, &str) -> Sources;
    with_overrides(Sources, Vec<&str>) -> Sources;
    name(&Sources) -> &str;
    text(&Sources) -> &str;
    changes(&Sources) -> _;
} }
traits! { Sources: Clone + Debug + PartialEq + Eq + Send + Sync }

functions! { Study {
    from_path(&str) -> Result<Study, StudyError>;
    from_text(&str, &str) -> Result<Study, StudyError>;
    from_sources(Sources, &Path) -> Result<Study, StudyError>;
    with_sources(&Study, Sources) -> Result<Study, StudyError>;
    run(&Study) -> Result<Results<'_>, StudyError>;
    run_topologies(&Study, &[String]) -> Result<Results<'_>, StudyError>;
    find_ceilings(&Study) -> Result<Ceilings<'_>, StudyError>;
} }
traits! { Study: Send + Sync }

variants! { StudyError {
    Mistakes { 0: Mistakes }, Trace { file: String, error: _ }, Plan { 0: _ }, Run { 0: _ }, Search { 0: _ },
    Chart { 0: String },
} }
traits! { StudyError: Debug + Display + Error + Send + Sync }

variants! { Values { Texts { 0: Vec<Arc<str>> }, Numbers { 0: Vec<f64> }, Truths { 0: Vec<bool> } } }
traits! { Values: Clone + Debug + PartialEq + Send + Sync }
