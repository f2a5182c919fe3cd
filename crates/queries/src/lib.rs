//! Measures how often a user's queries match earlier ones, fits the query generator to them, and forecasts the hits.
//!
//! A [`Sampler`] draws a [`Sample`] of bounded size from any number of rows. [`Fit::new`] *replays* it in random orders:
//! a query reuses the most similar stored query at or above a threshold, which is a *hit*, or else is stored. A hit is
//! *wrong* if the two queries have different answers, according to their labels or to the user's judgement of [`Pair`]s.
//!
//! This crate is internal to the workspace and may change in any release.

mod answers;
mod doubts;
mod embedding;
mod error;
mod fit;
mod forecast;
mod generated;
mod hits;
mod neighbors;
mod pairs;
mod rate;
mod replay;
mod sample;

pub use doubts::FitWarning;
pub use embedding::{parse_embedding, parse_number};
pub use error::{EmbeddingError, JudgementError, SampleError};
pub use fit::{Evidence, Fit, ThresholdFit, WrongHits};
pub use forecast::FORECAST_FACTOR;
pub use pairs::{Judgement, Pair};
pub use rate::Estimate;
pub use sample::{Query, Sample, Sampler};

/// The cosines at which the queries are replayed.
pub const THRESHOLDS: [f64; 5] = [0.75, 0.8, 0.85, 0.9, 0.95];

/// The index in [`THRESHOLDS`] of the threshold that a fitted scenario starts with.
pub const DEFAULT_THRESHOLD_INDEX: usize = 2;

/// One value for each of [`THRESHOLDS`].
type ByThreshold<T> = [T; THRESHOLDS.len()];
