//! Reads the wall clock, the memory use of the process, and the core count of the machine.

use std::sync::OnceLock;
use std::time::{Instant, UNIX_EPOCH};

use ceiling_study::internal::kib_field_bytes;

/// Nanoseconds since the first call.
#[expect(clippy::disallowed_methods, reason = "timing is reported separately from results")]
pub fn wall_ns() -> u64 {
    static START: OnceLock<Instant> = OnceLock::new();
    let start = *START.get_or_init(Instant::now);
    u64::try_from(Instant::now().duration_since(start).as_nanos()).unwrap_or(u64::MAX)
}

/// Converts a time of [`wall_ns`] to nanoseconds since 1970.
pub(in crate::cli) fn unix_ns(at_ns: u64) -> u64 {
    static OFFSET_NS: OnceLock<u64> = OnceLock::new();
    let offset_ns = || {
        let now_ns = UNIX_EPOCH.elapsed().map_or(0, |elapsed| elapsed.as_nanos() as u64);
        now_ns.saturating_sub(wall_ns())
    };
    OFFSET_NS.get_or_init(offset_ns) + at_ns
}

/// The peak resident memory of this process, in bytes; `None` where the system does not report it.
pub fn memory_bytes_max() -> Option<u64> {
    kib_field_bytes(&std::fs::read_to_string("/proc/self/status").ok()?, "VmHWM:")
}

/// One thread for each core.
pub(in crate::cli) fn default_job_count() -> usize {
    std::thread::available_parallelism().map_or(1, std::num::NonZeroUsize::get)
}
