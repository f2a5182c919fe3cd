//! The statistics and the formatting that all stages of an import use.

mod caveat;
mod formatting;
mod normal_scores;
mod occupancy;
mod sample;

pub(crate) use self::caveat::Caveat;
pub(crate) use self::formatting::{duration, listed, quoted, rate, unique};
pub(crate) use self::normal_scores::normal_scores;
pub(crate) use self::occupancy::{Occupancy, peak};
pub use self::sample::Sample;
