//! Run a scenario, or find its ceilings, and read the results as tables.
//!
//! A [`Study`] is a validated scenario. The tables have the columns of the CSV files that the command writes. This module
//! prints nothing and writes no file.
//!
//! ```
//! use coordination_ceiling::session::{MetricKey, Study};
//!
//! let scenario = r#"
//!     agents = [10, 40]
//!     replicates = 3
//!     duration = "10 min"
//!     workload.task.solve = { exponential = { mean = "5 s" } }
//!     ceiling = { limits = ["p95 latency < 20 s"], precision = "5 %" }
//!
//!     [[topology]]
//!     name = "hub"
//!     coordination.hub = { cores = 1, result = "100 ms" }
//! "#;
//! let study = Study::from_text(scenario, ".")?;
//!
//! let results = study.run()?;
//! for cell in &results.cells()[0] {
//!     let p95 = cell.estimate_of(MetricKey::TaskLatencyP95).ok_or("no task has completed")?;
//!     println!("{} agents: p95 latency {:.1} s", cell.cell.agent_count, p95.mean);
//!     assert!(p95.mean < 20.0);
//! }
//! let summary_csv: Vec<u8> = results.summary().to_csv();
//! # assert!(summary_csv.starts_with(b"topology,agents,"));
//!
//! let ceilings = study.find_ceilings()?;
//! println!("{}", ceilings.answer());
//! assert_eq!(ceilings.table().row_count(), 1);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

mod cell;
mod results;
mod study;

#[doc(inline)]
pub use ceiling_core::metrics::MetricKey;
#[doc(inline)]
pub use ceiling_experiment::analysis::Estimate;
#[doc(inline)]
pub use ceiling_experiment::run::{Cell, StudyError};
#[doc(inline)]
pub use ceiling_report::report::{Column, Dataset, Values};
#[doc(inline)]
pub use ceiling_scenario::document::{Mistakes, Sources};

pub use self::cell::{CellResult, RunResult};
pub use self::results::{Ceilings, Results};
pub use self::study::Study;
