//! The parts of the work that a run measures separately: each kind, each phase, and the times with an active fault.

use crate::file::ScenarioFile;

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

impl ScenarioFile {
    /// The groups, in the order of [`crate::Scenario::group_names`].
    pub(crate) fn groups(&self) -> Vec<Group> {
        let kinds = self.workload.kind.iter().map(|kind| (kind.name.clone(), false));
        let phases = self.workload.phase.iter().enumerate();
        let phases =
            phases.map(|(index, phase)| phase.name.clone().unwrap_or(format!("phase {}", index + 1)));
        let periods = phases.chain((!self.fault.is_empty()).then(|| THE_FAULT.to_owned()));
        let all = kinds.chain(periods.map(|name| (name, true))).enumerate();
        all.map(|(index, (name, is_period))| Group { index, name, is_period }).collect()
    }
}
