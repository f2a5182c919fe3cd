//! Reads the wall clock, the memory use of the process, and the core count of the machine.

use std::sync::OnceLock;
use std::time::Instant;

use ceiling_experiment::run::peak_memory_bytes;

/// Nanoseconds since the first call.
#[expect(clippy::disallowed_methods, reason = "timing is reported separately from results")]
pub fn wall_ns() -> u64 {
    static START: OnceLock<Instant> = OnceLock::new();
    let start = *START.get_or_init(Instant::now);
    u64::try_from(Instant::now().duration_since(start).as_nanos()).unwrap_or(u64::MAX)
}

/// The peak resident memory of this process, in bytes; `None` where the system does not report it.
pub fn memory_bytes_max() -> Option<u64> {
    peak_memory_bytes()
}

/// One thread for each core.
pub(in crate::cli) fn default_job_count() -> usize {
    std::thread::available_parallelism().map_or(1, std::num::NonZeroUsize::get)
}
