//! The parts of the work that a run measures separately: each kind, each phase, and the times with an active fault.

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
