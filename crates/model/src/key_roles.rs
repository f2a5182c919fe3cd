//! What the scenario keys of a strategy mean to validation and reports.

/// Lists of a strategy's keys, each without the names of its tables.
#[derive(Clone, Copy, Debug)]
pub struct KeyRoles {
    /// The keys that set the capacity or the message count of a coordinator or store. If that is the bottleneck, a
    /// report names those that have their default value.
    pub capacities: &'static [&'static str],
    /// The keys that set its CPU time per message. A report names their defaults too, unless they are negligible.
    pub demands: &'static [&'static str],
    /// The durations that are no CPU times, which `[[measured]]` rejects. It also rejects all that end in `interval`.
    pub other_durations: &'static [&'static str],
}
