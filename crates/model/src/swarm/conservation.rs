//! The conservation checks that must hold at the end of every run.

use ceiling_core::metrics::RunCounts;
use ceiling_core::stations::StationError;

/// A failed conservation check. This is always a bug in the simulator, never an error in the scenario.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ConservationError {
    /// The number of workflows that arrived differs from the number accounted for.
    #[error(
        "{released} workflows arrived, but {completed} completed, {lost} were lost and {in_progress} are \
         in progress"
    )]
    TasksDoNotBalance {
        /// The number of workflows that arrived.
        released: u64,
        /// The number of workflows that completed.
        completed: u64,
        /// The number of workflows that were aborted.
        lost: u64,
        /// The number of workflows in progress.
        in_progress: u64,
    },
    /// The number of messages sent differs from the number accounted for.
    #[error(
        "{sent} messages were sent, but {delivered} were delivered, {dropped} were dropped and \
         {in_flight} are in flight"
    )]
    MessagesDoNotBalance {
        /// Messages sent.
        sent: u64,
        /// Messages delivered.
        delivered: u64,
        /// Messages dropped.
        dropped: u64,
        /// Messages in flight.
        in_flight: u64,
    },
    /// The latency components of a task do not add up to its latency.
    #[error("the latency components of a task add up to {parts_ns} ns, but its latency is {latency_ns} ns")]
    PartsDoNotSum {
        /// The sum of the components.
        parts_ns: u64,
        /// The time from arrival to completion.
        latency_ns: u64,
    },
    /// The statistics of a station are inconsistent.
    #[error("{station}: {error}")]
    Station {
        /// The name of the station.
        station: String,
        /// The check that failed.
        error: StationError,
    },
}

/// Checks that a finished run accounts for every workflow and every message.
pub(super) fn check_conservation(counts: &RunCounts) -> Result<(), ConservationError> {
    let RunCounts { released, completed, lost, in_progress, .. } = *counts;
    if released != completed + lost + in_progress {
        return Err(ConservationError::TasksDoNotBalance { released, completed, lost, in_progress });
    }
    let RunCounts { sent, delivered, dropped, in_flight, .. } = *counts;
    if sent != delivered + dropped + in_flight {
        return Err(ConservationError::MessagesDoNotBalance { sent, delivered, dropped, in_flight });
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_missing_workflow_fails_the_check() {
        let counts = RunCounts { released: 3, completed: 2, ..RunCounts::default() };
        assert!(matches!(check_conservation(&counts), Err(ConservationError::TasksDoNotBalance { .. })));
    }

    #[test]
    fn a_message_delivered_twice_fails_the_check() {
        let counts = RunCounts { sent: 1, delivered: 2, ..RunCounts::default() };
        assert!(matches!(check_conservation(&counts), Err(ConservationError::MessagesDoNotBalance { .. })));
    }
}
