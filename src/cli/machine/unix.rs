//! What the commands need from Linux and macOS. `windows.rs` has the same items.

use std::io;
use std::path::Path;

use signal_hook::consts::{SIGINT, SIGTERM};
use signal_hook::iterator::Signals;

/// How a POSIX shell writes `'` between single quotes.
pub(in crate::cli) const QUOTED_APOSTROPHE: &str = r"'\''";

/// Starts to catch the signals that end a command. Returns a function that waits for the first, and gives its number.
pub(super) fn next_signal() -> io::Result<impl FnOnce() -> Option<i32> + Send> {
    let mut signals = Signals::new([SIGINT, SIGTERM])?;
    Ok(move || signals.forever().next())
}

/// Calls `work` with a stack of the usual 8 MiB, which the main thread has.
pub(in crate::cli) fn with_full_stack<T: Send>(work: impl Fn() -> T + Sync) -> T {
    work()
}

/// Writes `path` with forward slashes, which every system and shell reads.
pub(in crate::cli) fn with_forward_slashes(path: &Path) -> String {
    path.display().to_string()
}
