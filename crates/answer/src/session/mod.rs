//! Opens a scenario, runs it and searches it, for every front end. It prints nothing and writes no file.
//!
//! A front end opens a [`Study`](ceiling_experiment::run::Study), gives its [`Session`] the threads, the cache and a [`Watcher`], and calls `run`, `find`
//! or the two steps of an explanation. The first two return a [`Finding`](crate::answer::Finding) for each topology.
//!
//! A step that every run needs belongs in [`Session::run`], and its option in
//! [`RunSettings`].

mod context;
mod crossovers;
mod descent;
mod explain;
mod find;
mod fixes;
mod grid;
mod knobs;
mod narrow;
mod read_back;
mod run;
mod search;
mod variable;

pub use context::{Session, Stage, Watcher};
pub use crossovers::CrossoverRow;
pub use find::{FindRequest, FoundCeilings};
pub use knobs::PricedKnob;
pub use read_back::{LoneRequest, Omitted, ReadBack};
pub use run::{Preliminary, RunSettings, Runs};
pub(crate) use search::search_ceiling;
pub use variable::{RequestError, knob_range, metric_named, search_variable};
