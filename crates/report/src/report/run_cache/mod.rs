//! Run cache: finished runs on disk, in files that only grow, beside the results that are made of them.
//!
//! A cache file is written by one process, and no other one changes it. Its header names the program that wrote it, and
//! records follow. A record counts if its checksum fits, so a process that is killed while it appends loses one record at
//! most. Any number of processes may work in one folder, whether its file system has locks or not.
//!
//! ```text
//! 0001.segment            the runs that a process of `ceiling run`, `find` or `explain` has finished
//! cell-12-0001.segment    the runs of cell 12 of a plan: who computes a cell reads no other one's
//! ```

mod cache_file;
mod format;
mod legacy;
mod origin;
mod store;
mod store_error;

pub use format::Program;
pub use origin::Origin;
pub use store::{ForeignFile, OpenedStore, Opening, ReadStore, RunStore};
pub use store_error::StoreError;
