//! Simulated time and the calendar of pending events. This module is generic: it does not depend on agents, messages or
//! stations.

pub mod buckets;
pub mod calendar;
pub mod chunks;
pub mod digest;
pub mod entry;
pub mod entry_heap;
pub mod heap;
pub mod key;
mod lanes;
pub mod number_table;
pub(crate) mod pool;
pub mod prefetch;
pub mod queue;
#[cfg(test)]
mod reference;
pub mod rung;
pub mod slab;
pub mod split;
pub mod time;
pub mod width;

pub use buckets::BucketQueue;
pub use calendar::Calendar;
pub use digest::Digest;
pub use heap::Heap;
pub use key::{Key, TieOrder};
pub use number_table::NumberTable;
pub(crate) use pool::Pool;
pub use prefetch::{prefetch_read, prefetch_whole};
pub use queue::QueueKind;
pub(crate) use time::Nanoseconds;
pub use time::{NS_PER_S, SimDuration, SimTime};
