//! Stall: detects that a run without a duration can never finish.
//!
//! Retries, polls and heartbeats keep the calendar filled after a hub has died for good, so the run would go on until
//! its event budget is spent. The detector measures time in *rounds*: a round ends when every event that was pending at
//! its start has happened. A long step or a pending repair therefore lies within one round, whatever its duration. A
//! run is stuck after many rounds in which no step and no workflow has ended.

use ceiling_core::kernel::{SimDuration, SimTime};

use crate::swarm::{Fabric, Ports};

/// Rounds without progress that any stall needs.
const ROUND_COUNT_MIN: u64 = 50;

/// The same times the workflows in progress: a few workflows get more attempts, since each may succeed by chance.
const ATTEMPT_COUNT_MIN: u64 = 2_000;

/// Events without progress that any stall needs. Rounds are not counted before the first tenth of them.
const EVENT_COUNT_MIN: u64 = 1_000_000;

/// The same for each workflow in progress: all of them may have to pass one queue before a step ends.
const EVENTS_PER_WORKFLOW_MIN: u64 = 50;

/// Time without progress that any stall needs, after the provider's rate limits have refilled. It covers state that
/// changes with the clock and without an event, such as the cool-down of an autoscaler.
const TIME_MIN: SimDuration = SimDuration::from_ns(3_600_000_000_000);

/// The history of a run since its last progress.
#[derive(Debug, Default)]
pub(super) struct StallDetector {
    progress_count: u64,
    /// Events since then.
    event_count: u64,
    round_count: u64,
    round_ends_at: SimTime,
    /// The earliest time at which the run can count as stuck.
    patient_until: SimTime,
}

impl StallDetector {
    /// Whether the run is stuck. Call it after each event, with the number of steps and workflows that have ended.
    pub(super) fn is_stuck<P: Ports>(&mut self, progress_count: u64, fabric: &Fabric<P>) -> bool {
        if progress_count != self.progress_count {
            *self = StallDetector { progress_count, ..StallDetector::default() };
        }
        self.event_count += 1;
        let engine = &fabric.engine;
        let workflow_count = engine.counters.in_progress_count();
        if self.event_count < EVENT_COUNT_MIN / 10 || fabric.now() <= self.round_ends_at {
            return false;
        }
        if self.round_count == 0 {
            let refill_time =
                fabric.decisions.calls.get().map(|calls| calls.provider().refill_time(engine.now()));
            self.patient_until = engine.now() + refill_time.unwrap_or_default() + TIME_MIN;
        }
        self.round_count += 1;
        self.round_ends_at = engine.calendar.last_time_before(engine.settings.window.closes_at());
        self.round_count >= ROUND_COUNT_MIN
            && self.round_count * workflow_count >= ATTEMPT_COUNT_MIN
            && self.event_count >= EVENT_COUNT_MIN.max(EVENTS_PER_WORKFLOW_MIN * workflow_count)
            && fabric.now() >= self.patient_until
    }
}
