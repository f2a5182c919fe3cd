//! The parts of the work that a run measures separately: each kind, each phase, and the times with an active fault.

use ceiling_core::metrics::Period;

/// The name of the group of all times with an active fault.
pub(crate) const THE_FAULT: &str = "the fault";

/// A kind of work, or a period. A request belongs to the period in which it arrives.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Group {
    /// Its index among the groups of a run.
    pub index: usize,
    /// Its name.
    pub name: String,
    /// Whether it is a period.
    pub is_period: bool,
}

impl Group {
    /// The kind of work with this `index` in a `scenario`.
    pub fn of_kind(scenario: &crate::Scenario, index: usize) -> Group {
        Group { index, name: scenario.workload.kinds.0[index].name.clone(), is_period: false }
    }

    /// Whether it is the phase of `period`, or the time of the faults that are active in it.
    pub fn contains(&self, period: &Period) -> bool {
        self.is_of_faults() && !period.faults.is_empty()
            || self.is_period && period.phase.as_ref() == Some(&self.name)
    }

    /// Whether it is the time with an active fault.
    pub fn is_of_faults(&self) -> bool {
        self.is_period && self.name == THE_FAULT
    }
}
