//! Stations: queueing stations, and exact accounts of their use.
//!
//! A station knows when jobs arrive, begin and depart, and nothing of what they are. Congestion shows as queueing here
//! and nowhere else in the program.

mod integrals;
mod sharing;
mod station;
mod together;
mod token_bucket;
mod visit;
mod window;

pub use integrals::{StationAccount, StationError};
pub use sharing::ProcessorSharing;
pub use station::{Admission, Station};
pub use together::{Pace, Together};
pub use token_bucket::TokenBucket;
pub use visit::{JobId, Visit, VisitTable};
pub use window::Window;
