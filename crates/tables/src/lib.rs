//! Reads real-world tables and line-based files: plain or gzipped, in any common encoding, and with title rows, empty
//! rows or decimal commas.

pub mod column;
mod date;
mod directory;
mod excerpt;
mod gzip;
mod io_error;
mod lines;
mod mutation;
mod pipe_cache;
pub mod source;
mod table;
mod text;

pub use directory::files_below;
pub use table::NumberDoubt;

/// For the other crates of the workspace. These items are not public API and may change in any release.
#[doc(hidden)]
pub mod internal {
    pub use crate::date::Date;
    pub use crate::excerpt::{excerpt, fields};
    pub use crate::io_error::reason;
    pub use crate::lines::{LINE_BYTES_MAX, LineError, Lines};
    pub use crate::mutation::mutations;
    pub use crate::pipe_cache::{Seekable, reopen, reopen_seekable};
    pub use crate::table::{
        DecimalMark, Decimals, Notation, SeenMarks, Table, TableDefect, is_rule, is_same_name, readings,
    };
    pub use crate::text::{text_of, utf_16};
}
