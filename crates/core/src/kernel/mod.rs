//! Simulated time and the calendar of pending events. This module is generic: it does not depend on agents, messages or
//! stations.
//!
//! # Design
//!
//! - **Events are totally ordered** by a `u128` key: time (64 bits), sequence number (40) and slot (24). Every correct
//!   queue gives the same run, and tests compare the queues with a sorted set.
//! - **There are two queues.** A 4-ary heap holds up to 96 events. Beyond that, the run switches permanently to a
//!   one-rung ladder queue, which sorts a bucket of 32 to 256 entries when it becomes current. Upcoming events are then
//!   contiguous, so their data is prefetched 20 and 12 pops ahead.
//! - **Recurring delays need no sorting.** Events that are scheduled with the same delay, such as the network latency,
//!   go to one of eight FIFO *lanes*. The calendar merges the lanes with the queue by key.
//! - **Worst cases are bounded.** Zero-delay events use a ring buffer, and late or distant events use heaps. Bursts of
//!   late events are merged into the sorted array, and overfull buckets are split. Bucket widths never depend on the
//!   machine.
//! - **Tables that reuse slots** share one free-list type, `Pool`.
//! - **The only unsafe code** is the prefetch hint.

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
pub use pool::Pool;
pub use prefetch::{prefetch_read, prefetch_whole};
pub use queue::QueueKind;
pub(crate) use time::Nanoseconds;
pub use time::{NS_PER_S, SimDuration, SimTime};
