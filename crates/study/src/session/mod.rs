//! Opens a scenario, runs it and searches it, for every front end. It prints nothing and writes no file.

mod narrow;
mod search;
mod searched;
mod study;
mod variable;

pub use search::crossovers;
pub use searched::{CeilingRow, CrossoverRow, Searched};
pub use study::{Study, StudyError, TraceRecord, execution};
pub use variable::{RequestError, knob_range, metric_named};
