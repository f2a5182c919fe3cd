//! Reads the memory of the machine, and the limits and the peak memory of this process.
//!
//! The guard of memory uses the installed memory, not the part that is free now. So other programs do not change which
//! runs it accepts, and the limit means the same on every system.

use sysinfo::{MemoryRefreshKind, RefreshKind, System};

/// The memory of the machine, or the limit of the container, in bytes; `None` where the system does not report it.
pub fn physical_memory_bytes() -> Option<u64> {
    let memory = RefreshKind::nothing().with_memory(MemoryRefreshKind::nothing().with_ram());
    let system = System::new_with_specifics(memory).ok()?;
    Some(system.cgroup_limits().map_or(system.total_memory(), |container| container.total_memory))
}

/// The peak resident memory of this process, in bytes; `None` where the system does not report it.
#[cfg(not(any(target_os = "macos", windows)))]
pub fn peak_memory_bytes() -> Option<u64> {
    // `getrusage` would include the peak of the parent before it started this program.
    Some(number_after("VmHWM:", "/proc/self/status")? * 1024)
}

/// The peak resident memory of this process, in bytes; `None` where the system does not report it.
#[cfg(target_os = "macos")]
pub fn peak_memory_bytes() -> Option<u64> {
    use nix::sys::resource::{UsageWho, getrusage};

    // Unlike other systems, macOS gives this size in bytes.
    getrusage(UsageWho::RUSAGE_SELF).ok()?.max_rss().try_into().ok()
}

/// The peak resident memory of this process, in bytes; `None` where the system does not report it.
#[cfg(windows)]
pub fn peak_memory_bytes() -> Option<u64> {
    winsafe::HPROCESS::GetCurrentProcess().GetProcessMemoryInfo().ok()?.PeakWorkingSetSize.try_into().ok()
}

/// The limit of this process's address space (`ulimit -v`) on Linux, in bytes; `None` if there is none.
pub fn address_space_bytes_max() -> Option<u64> {
    number_after("Max address space", "/proc/self/limits")
}

/// The number that follows `label` in a line of the file at `path`.
fn number_after(label: &str, path: &str) -> Option<u64> {
    let text = std::fs::read_to_string(path).ok()?;
    text.lines().find_map(|line| line.strip_prefix(label)?.split_whitespace().next()?.parse().ok())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_peak_is_between_the_memory_in_use_and_that_of_the_machine() {
        let used = std::hint::black_box(vec![1_u8; 16 << 20]);
        let peak = peak_memory_bytes().expect("the system reports the peak");
        let physical = physical_memory_bytes().expect("the system reports its memory");
        assert!((used.len() as u64..physical).contains(&peak), "{peak} of {physical} bytes");
    }
}
