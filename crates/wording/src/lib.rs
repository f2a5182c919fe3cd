//! The phrases and number formats that the import and the reports share, so that they word a result alike.
//!
//! [`sentences`] words the answer of a command: [`verdict`] its verdicts, and [`notes::words`] every note. They get numbers,
//! loads and resources from `ceiling-answer`, and the nouns and units as [`terms::Terms`]. This crate reads no run or search.
//!
//! This crate is internal to the workspace and may change in any release.

pub mod answer;
pub mod basis;
pub mod bill;
pub mod caveats;
pub mod ceiling_value;
pub mod changes;
pub mod designs;
pub mod document;
pub mod faults;
pub mod flags;
pub mod forecast;
pub mod form;
pub mod gaps;
mod groups;
mod hosting;
mod kinds;
pub mod loads;
pub mod metrics;
pub mod notation;
pub mod notes;
pub mod outlook;
pub mod phrases;
pub mod plan;
pub mod read_back;
pub mod reasons;
pub mod recovery;
pub mod replay;
pub mod rows;
pub mod scaling_table;
pub mod terms;
pub mod verdict;
mod why;

pub use form::sentences;
