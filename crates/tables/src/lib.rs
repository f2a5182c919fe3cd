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

pub use date::Date;
pub use directory::files_below;
pub use excerpt::{excerpt, fields};
pub use io_error::reason;
pub use lines::{LINE_BYTES_MAX, LineError, Lines};
pub use mutation::mutations;
pub use pipe_cache::{Seekable, reopen, reopen_seekable};
pub use table::{
    DecimalMark, Decimals, Notation, NumberDoubt, SeenMarks, Table, TableDefect, is_rule, is_same_name,
    readings,
};
pub use text::{decode, text_of, windows_1252};
