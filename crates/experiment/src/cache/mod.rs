//! Caches finished runs on disk in append-only files, next to the results.
//!
//! Each cache file has a single writer. Its header identifies the program that wrote it, and records follow. A record
//! is valid only if its checksum matches, so a killed process loses at most one record. Any number of processes can
//! share a directory, even on a file system without locks.
//!
//! ```text
//! 0001.segment            the runs finished by one `ceiling run`, `find` or `explain` process
//! cell-12-0001.segment    the runs of cell 12 of a plan; a worker reads only the files of its own cell
//! ```

mod cache_file;
mod format;
mod legacy;
mod lock;
mod origin;
mod store;
mod store_error;

pub use format::Program;
pub use origin::Origin;
pub use store::{ForeignFile, OpenedStore, Opening, ReadStore, RunStore};
pub use store_error::StoreError;
