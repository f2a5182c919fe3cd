//! Queueing stations, with exact accounting of their use.
//!
//! A station tracks when jobs arrive, start service and depart. It does not know what the jobs represent.
//!
//! # Design
//!
//! - **Starting a job takes no event.** One job's departure starts the next, and its demand is computed then. The core
//!   stays taken until the plane has responded, so no job overtakes the queue. Jobs without CPU cost skip the queue.

pub(crate) mod allowance;
mod capacity;
mod integrals;
mod lanes;
mod opening_hours;
mod processor_sharing;
mod scaling;
mod station;
mod timetable;
mod together;
mod token_bucket;
mod visit;
mod window;

pub use allowance::{Allowance, Renewal};
pub use capacity::{Capacity, CapacityRule, MachineChange};
pub use integrals::{StationAccount, StationError};
pub use lanes::{Lanes, Rank};
pub use opening_hours::OpeningHours;
pub use processor_sharing::ProcessorSharing;
pub use scaling::{Queued, Scaling};
pub use station::{Admission, Station};
pub use timetable::{DAY, PoolSize, Timetable, WEEK};
pub use together::{Pace, Together};
pub use token_bucket::TokenBucket;
pub use visit::{JobId, Visit, VisitTable};
pub use window::Window;
