//! Reads the memory of the machine, and the limits and the peak memory of this process.
//!
//! The guard of memory uses the installed memory, not the part that is free now. So other programs do not change which
//! runs it accepts, and the limit means the same on every system.

/// The memory of the machine, or the limit of the container, in bytes; `None` where the system does not report it.
pub fn physical_memory_bytes() -> Option<u64> {
    system::physical_memory_bytes()
}

/// The peak resident memory of this process, in bytes; `None` where the system does not report it.
pub fn peak_memory_bytes() -> Option<u64> {
    system::peak_memory_bytes()
}

/// The limit of this process's address space (`ulimit -v`) on Linux, in bytes; `None` if there is none.
pub fn address_space_bytes_max() -> Option<u64> {
    let limits = std::fs::read_to_string("/proc/self/limits").ok()?;
    limits
        .lines()
        .find_map(|line| line.strip_prefix("Max address space")?.split_whitespace().next()?.parse().ok())
}

#[cfg(not(any(target_os = "macos", windows)))]
mod system {
    use std::fs::read_to_string;

    pub(super) fn physical_memory_bytes() -> Option<u64> {
        const LIMITS: [&str; 2] =
            ["/sys/fs/cgroup/memory.max", "/sys/fs/cgroup/memory/memory.limit_in_bytes"];
        let container_limits =
            LIMITS.iter().filter_map(|path| read_to_string(path).ok()?.trim().parse::<u64>().ok());
        container_limits.chain(field_bytes("/proc/meminfo", "MemTotal:")).min()
    }

    pub(super) fn peak_memory_bytes() -> Option<u64> {
        field_bytes("/proc/self/status", "VmHWM:")
    }

    /// Reads the field `name` from a file that lists sizes in KiB, and returns it in bytes.
    fn field_bytes(path: &str, name: &str) -> Option<u64> {
        let text = read_to_string(path).ok()?;
        let line = text.lines().find_map(|line| line.strip_prefix(name))?;
        let kib: u64 = line.trim().trim_end_matches("kB").trim().parse().ok()?;
        Some(kib * 1024)
    }
}

#[cfg(target_os = "macos")]
mod system {
    use nix::sys::resource::{UsageWho, getrusage};
    use sysctl::{Ctl, Sysctl};

    pub(super) fn physical_memory_bytes() -> Option<u64> {
        Ctl::new("hw.memsize").ok()?.value_string().ok()?.parse().ok()
    }

    pub(super) fn peak_memory_bytes() -> Option<u64> {
        // Unlike other systems, macOS gives this size in bytes.
        getrusage(UsageWho::RUSAGE_SELF).ok()?.max_rss().try_into().ok()
    }
}

#[cfg(windows)]
mod system {
    use winsafe::{GlobalMemoryStatusEx, HPROCESS};

    pub(super) fn physical_memory_bytes() -> Option<u64> {
        Some(GlobalMemoryStatusEx().ok()?.ullTotalPhys)
    }

    pub(super) fn peak_memory_bytes() -> Option<u64> {
        HPROCESS::GetCurrentProcess().GetProcessMemoryInfo().ok()?.PeakWorkingSetSize.try_into().ok()
    }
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
