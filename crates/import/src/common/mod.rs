//! The statistics and the formatting that all stages of an import use.

mod caveat;
mod collections;
mod formatting;
mod occupancy;
mod sample;

pub(crate) use self::caveat::ImportCaveat;
pub(crate) use self::collections::{
    ascending, distinct, elected, grouped, highest, lowest, most_within, sorted,
};
pub(crate) use self::formatting::{duration, listed, quoted, rate, table, unique};
pub(crate) use self::occupancy::Occupancy;
pub use self::sample::Sample;
pub(crate) use self::sample::{mean_of, normal_scores, quantile_of};
