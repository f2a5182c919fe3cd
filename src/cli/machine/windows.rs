//! What the commands need from Windows. `unix.rs` has the same items.

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;
use std::{io, thread};

use ceiling_experiment::run::each_on_threads;
use signal_hook::consts::{SIGBREAK, SIGINT};

/// How PowerShell writes `'` between single quotes.
pub(in crate::cli) const QUOTED_APOSTROPHE: &str = "''";

const POLL_INTERVAL: Duration = Duration::from_millis(25);

/// Starts to catch Ctrl-C and Ctrl-Break. Returns a function that waits for the first, and gives the number of Ctrl-C.
pub(super) fn next_signal() -> io::Result<impl FnOnce() -> Option<i32> + Send> {
    let is_raised = Arc::new(AtomicBool::new(false));
    for signal in [SIGINT, SIGBREAK] {
        signal_hook::flag::register(signal, Arc::clone(&is_raised))?;
    }
    Ok(move || {
        while !is_raised.load(Ordering::Relaxed) {
            thread::sleep(POLL_INTERVAL);
        }
        Some(SIGINT)
    })
}

/// Calls `work` with a stack of the usual 8 MiB. The main thread has only 1 MiB, and is used if no thread can start.
pub(in crate::cli) fn with_full_stack<T: Send>(work: impl Fn() -> T + Sync) -> T {
    let results = each_on_threads(1, 1, |_| work());
    results.into_iter().flatten().next().unwrap_or_else(work)
}

/// Writes `path` with forward slashes, which every system and shell reads.
pub(in crate::cli) fn with_forward_slashes(path: &Path) -> String {
    let text = path.display().to_string();
    // In a verbatim path, a forward slash is no separator.
    if text.starts_with(r"\\?\") { text } else { text.replace('\\', "/") }
}
