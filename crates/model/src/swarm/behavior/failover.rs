//! The configuration of how a topology notices a failure, and what survives it.

use ceiling_core::kernel::SimDuration;

/// How a topology handles the failures of its agents and coordinators.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct FailoverConfig {
    /// The silence after which others work around an agent or a shard. With `None`, work waits for the repair.
    pub takeover: Option<SimDuration>,
    /// The time after its outage for which a coordinator drops nobody. With `None`, its outage counts as silence.
    pub grace: Option<SimDuration>,
    /// Whether `takeover` waits for heartbeats. Otherwise a live agent with a connection is heard all the time.
    pub has_heartbeats: bool,
    /// Whether a hub needs CPU time to admit an agent.
    pub has_connect_cost: bool,
    /// Whether a lease hands out the job of a failed agent again, even without `takeover`.
    pub has_lease: bool,
    /// The memory of each connection.
    pub connection_bytes: u32,
    /// Whether a coordinator loses nothing in a crash, because each step is saved.
    pub saves_work: bool,
}

impl FailoverConfig {
    /// Whether agents can be dropped or lose their connections in a run.
    pub fn has_effect(&self, has_faults: bool) -> bool {
        self.has_heartbeats || (has_faults && (self.takeover.is_some() || self.has_connect_cost))
    }
}
