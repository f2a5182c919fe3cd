//! Reads the memory of the machine and the limits of this process.

/// The memory of the machine, or the limit of the container, in bytes; `None` where the system does not report it.
pub fn physical_memory_bytes() -> Option<u64> {
    const LIMITS: [&str; 2] = ["/sys/fs/cgroup/memory.max", "/sys/fs/cgroup/memory/memory.limit_in_bytes"];
    let container_limits =
        LIMITS.iter().filter_map(|path| std::fs::read_to_string(path).ok()?.trim().parse::<u64>().ok());
    let machine_total = std::fs::read_to_string("/proc/meminfo").ok();
    let machine_total = machine_total.and_then(|text| kib_field_bytes(&text, "MemTotal:"));
    container_limits.chain(machine_total).min()
}

/// The limit of this process's address space (`ulimit -v`), in bytes; `None` if there is none.
pub fn address_space_bytes_max() -> Option<u64> {
    let limits = std::fs::read_to_string("/proc/self/limits").ok()?;
    limits
        .lines()
        .find_map(|line| line.strip_prefix("Max address space")?.split_whitespace().next()?.parse().ok())
}

/// Reads the field `name` from a `/proc` file that lists sizes in KiB, and returns it in bytes.
pub fn kib_field_bytes(text: &str, name: &str) -> Option<u64> {
    let line = text.lines().find_map(|line| line.strip_prefix(name))?;
    let kib: u64 = line.trim().trim_end_matches("kB").trim().parse().ok()?;
    Some(kib * 1024)
}
