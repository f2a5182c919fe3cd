//! The `[[resource]]` table.

use std::num::NonZeroU32;

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::{Bytes, Number};
use ceiling_core::random::Distribution;
use ceiling_core::stations::{PoolSize, Scaling};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A shared resource with a limited number of units that tasks acquire and release, such as a lock or a connection
/// pool. `holds_for` acquires resources in the order of their tables, and an order that could deadlock is an error.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Resource")]
pub struct ResourceFile {
    /// The name that `holds` and `holds_for` refer to.
    pub name: String,
    /// The number of units that can be held at the same time (the size of a connection pool or a semaphore), or the
    /// number of hosts if `memory` is set. It can be a timetable. Default: 1 (a lock).
    #[serde(default = "one")]
    pub units: PoolSize,
    /// The memory of each host, such as `"64 GB"`. A host fits `memory` ÷ `memory_per_agent` busy agents. Default: the
    /// units are not hosts.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub memory: Option<Bytes>,
    /// The memory that one busy agent needs. Required with `memory`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub memory_per_agent: Option<Bytes>,
    /// If true, an agent that finds no free unit is killed (out of memory, OOM) and its work is abandoned. Default:
    /// false (the agent waits).
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub kills: bool,
    /// The distribution of the delay before an agent that found no free unit tries again. Default: the agent waits in a
    /// queue.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub asks_again: Option<Distribution<SimDuration>>,
    /// The maximum wait for a unit, as a pool's timeout. Work that has waited this long is abandoned. Default: unlimited.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub max_wait: Option<SimDuration>,
    /// The price of one machine for an hour, from its launch until it stops. A machine is one unit, one host, or `scaling.slots`
    /// units. Default: the bill omits the resource.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub price_per_hour: Option<Number>,
    /// Autoscaling: starts and stops machines with the work. `units` is then the maximum. Default: all units always exist.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub scaling: Option<Scaling>,
    /// How long a released unit stays with its session (an idle timeout), even after the last request. It counts as busy, and
    /// the session's next `holds` takes it at once. Without `[session]`, each request is a session. Default: 0 s.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub keep_for: Option<SimDuration>,
    /// The time to make a unit on demand (the cold start of a sandbox), unless the session has kept one. Units then exist, and
    /// cost, only while they start, are held or are kept. Cannot be combined with `scaling`. Default: the units already exist.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub start: Option<SimDuration>,
}

fn one() -> PoolSize {
    NonZeroU32::MIN.into()
}
