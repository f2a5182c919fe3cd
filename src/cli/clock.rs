//! Reads the wall clock, the memory use of the process, and the memory and core count of the machine.

use std::sync::OnceLock;
use std::time::Instant;

/// Nanoseconds since the first call.
#[expect(clippy::disallowed_methods, reason = "timing is reported separately from results")]
pub fn wall_ns() -> u64 {
    static START: OnceLock<Instant> = OnceLock::new();
    let start = *START.get_or_init(Instant::now);
    u64::try_from(Instant::now().duration_since(start).as_nanos()).unwrap_or(u64::MAX)
}

/// The peak resident memory of this process, in bytes; `None` where the system does not report it.
pub fn memory_bytes_max() -> Option<u64> {
    kib_field_bytes(&std::fs::read_to_string("/proc/self/status").ok()?, "VmHWM:")
}

/// The memory of the machine, or the limit of the container, in bytes; `None` where the system does not report it.
pub(super) fn physical_memory_bytes() -> Option<u64> {
    const LIMITS: [&str; 2] = ["/sys/fs/cgroup/memory.max", "/sys/fs/cgroup/memory/memory.limit_in_bytes"];
    let container_limits =
        LIMITS.iter().filter_map(|path| std::fs::read_to_string(path).ok()?.trim().parse::<u64>().ok());
    let machine_total = std::fs::read_to_string("/proc/meminfo").ok();
    let machine_total = machine_total.and_then(|text| kib_field_bytes(&text, "MemTotal:"));
    container_limits.chain(machine_total).min()
}

/// The limit of this process's address space (`ulimit -v`), in bytes; `None` if there is none.
pub(super) fn address_space_bytes_max() -> Option<u64> {
    let limits = std::fs::read_to_string("/proc/self/limits").ok()?;
    limits
        .lines()
        .find_map(|line| line.strip_prefix("Max address space")?.split_whitespace().next()?.parse().ok())
}

/// Reads the field `name` from a `/proc` file that lists sizes in KiB, and returns it in bytes.
fn kib_field_bytes(text: &str, name: &str) -> Option<u64> {
    let line = text.lines().find_map(|line| line.strip_prefix(name))?;
    let kib: u64 = line.trim().trim_end_matches("kB").trim().parse().ok()?;
    Some(kib * 1024)
}

/// One thread for each core.
pub(super) fn default_job_count() -> usize {
    std::thread::available_parallelism().map_or(1, std::num::NonZeroUsize::get)
}
