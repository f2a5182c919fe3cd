//! Finds the first event at which two runs diverge.

use ceiling_core::kernel::SimTime;
use ceiling_model::swarm::Event;

use super::planes::{Planes, with_planes};
use super::recorder::StandardRecorder;
use super::request::{RunError, RunRequest};

/// The first event that differs between two runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Difference {
    /// The number of identical events before it.
    pub event_number: u64,
    /// The event of the first run, or `None` if that run had ended.
    pub one: Option<(SimTime, Event)>,
    /// The event of the second run, or `None` if that run had ended.
    pub other: Option<(SimTime, Event)>,
}

/// Runs two requests for the same topology in lockstep, and returns the first event that differs, or `None` if there is
/// none.
///
/// # Errors
/// Returns an error if the workload cannot be read.
pub fn first_difference(
    one: &RunRequest<'_>,
    other: &RunRequest<'_>,
) -> Result<Option<Difference>, RunError> {
    with_planes(one.topology, |planes| difference(one, other, planes))
}

fn difference(
    one: &RunRequest<'_>,
    other: &RunRequest<'_>,
    planes: &dyn Planes,
) -> Result<Option<Difference>, RunError> {
    let mut one = planes.begin(one, StandardRecorder::for_pilot(one.window()), one.settings())?;
    let mut other = planes.begin(other, StandardRecorder::for_pilot(other.window()), other.settings())?;
    for event_number in 0.. {
        let events = (one.step(), other.step());
        if events.0 != events.1 {
            return Ok(Some(Difference { event_number, one: events.0, other: events.1 }));
        }
        if events.0.is_none() || one.is_over_budget() {
            break;
        }
    }
    Ok(None)
}

impl std::fmt::Display for Difference {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let describe = |event: Option<(SimTime, Event)>| match event {
            Some((at, event)) => format!("{event:?} at {at}"),
            None => "the end of the run".to_owned(),
        };
        write!(
            formatter,
            "event {} is {} in the first run and {} in the second",
            self.event_number,
            describe(self.one),
            describe(self.other)
        )
    }
}
