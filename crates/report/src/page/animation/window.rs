//! The part of a run that an animation shows.

use std::ops::Range;

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_scenario::{Chosen, Scenario};

use super::failures;

pub(super) const FRAME_COUNT: usize = 241;

/// The length of an animation, in mean durations of a task.
const STEP_COUNT: f64 = 6.0;

/// An animation of rare arrivals is longer, up to a week.
const ARRIVAL_COUNT_MIN: f64 = 10.0;
const LENGTH_S_MAX: f64 = 7.0 * 86_400.0;

/// The warm-up in such lengths, unless the scenario states one, and the longest.
const WARM_UP_FACTOR: f64 = 2.0;
const WARM_UP_FACTOR_MAX: f64 = 20.0;

/// The run continues for at most this many lengths, so that its queues empty.
const DRAIN_FACTOR: f64 = 20.0;

/// A run ends after these events, because the user is waiting.
const EVENT_COUNT_MAX: u64 = 10_000_000;

/// The time from the first frame to the last.
#[derive(Clone, Copy)]
pub(super) struct Window {
    pub(super) from: SimTime,
    pub(super) length: SimDuration,
}

impl Window {
    /// Shortens `scenario` to what an animation needs. Without a `span_s`, its faults move into the window.
    pub(super) fn cut_from(scenario: &mut Scenario, agent_count: u32, span_s: Option<[f64; 2]>) -> Window {
        let (warm_up, length) = match span_s {
            Some([from_s, until_s]) => {
                (SimDuration::from_s(from_s), SimDuration::from_s((until_s - from_s).max(0.01)))
            }
            None => usual_span(scenario, agent_count),
        };
        scenario.horizon.duration = scenario.length().duration_min().map(|_| warm_up + length);
        scenario.horizon.warm_up = Some(warm_up);
        scenario.horizon.chosen = Chosen::Nothing;
        scenario.horizon.drain = Some(length.scaled(DRAIN_FACTOR));
        scenario.budget.events = scenario.budget.events.min(EVENT_COUNT_MAX);
        Window { from: SimTime::ZERO + warm_up, length }
    }

    pub(super) fn until(self) -> SimTime {
        self.from + self.length
    }

    /// The frames whose time is at least `from` and before `until`.
    pub(super) fn frames(self, from: SimTime, until: SimTime) -> Range<usize> {
        self.first_frame_from(from)..self.first_frame_from(until.max(from))
    }

    /// The first frame that is not before `at`, or the number of frames.
    pub(super) fn first_frame_from(self, at: SimTime) -> usize {
        let fraction = (at.as_s() - self.from.as_s()) / self.length.as_s();
        ((fraction * (FRAME_COUNT - 1) as f64).ceil() as usize).min(FRAME_COUNT)
    }
}

/// The warm-up and the length. A backlog and a recording have no steady state, so they are shown from their start.
fn usual_span(scenario: &mut Scenario, agent_count: u32) -> (SimDuration, SimDuration) {
    let step_s = match scenario.bodies {
        Some(_) => scenario.workload.step_s_max(),
        None => scenario.workload.task.solve_s_mean(),
    };
    let rate_hz = scenario.workload.arrivals.rate_hz(agent_count).filter(|hz| *hz > 0.0);
    let of_tasks_s = STEP_COUNT * step_s.max(scenario.unqueued().latency_s()).max(0.01);
    let usual = SimDuration::from_s(
        of_tasks_s.max(rate_hz.map_or(0.0, |hz| ARRIVAL_COUNT_MIN / hz)).min(LENGTH_S_MAX),
    );
    let duration = scenario.length().duration_min();
    let is_steady = scenario.workload.backlog.is_none() && scenario.recording.is_none();
    let warm_up = duration.filter(|_| is_steady).map_or(SimDuration::ZERO, |duration| {
        let wanted = scenario.horizon.warm_up.unwrap_or(usual.scaled(WARM_UP_FACTOR));
        wanted.min(usual.scaled(WARM_UP_FACTOR_MAX)).min(duration.saturating_sub(usual))
    });
    let length = failures::bring_forward(scenario, warm_up, usual);
    (warm_up, duration.map_or(length, |duration| duration.saturating_sub(warm_up).min(length)))
}

/// Adds one to the count of each of these frames.
pub(super) fn count(frames: &mut [u32]) {
    frames.iter_mut().for_each(|count| *count += 1);
}
