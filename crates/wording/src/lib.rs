//! The phrases and number formats that the import, the plan and the reports share, so that they word a result alike.
//!
//! [`verdict`] owns the clauses of a verdict, and [`notes::words`] every note. Both get the nouns and units as
//! [`terms::Terms`], so that no code has to search or rewrite a finished sentence.
//!
//! This crate is internal to the workspace and may change in any release.

pub mod answer;
pub mod basis;
mod caveats;
pub mod columns;
pub mod faults;
pub mod fit;
pub mod forecast;
pub mod form;
pub mod gaps;
pub mod hosting;
pub mod metrics;
pub mod notation;
pub mod notes;
pub mod outlook;
pub mod phrases;
pub mod reasons;
pub mod recovery;
pub mod replay;
pub mod scaling_table;
pub mod sharing;
pub mod terms;
pub mod verdict;
