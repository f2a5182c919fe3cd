//! Tells whether two sets of ceilings answer the same question.

use ceiling_scenario::Limit;

use super::saved_ceilings::SavedCeilings;

/// How the questions of two sets of ceilings relate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Questions {
    /// Both have the same requirements, or one has no ceilings.
    Same,
    /// An older release has written one side, without its requirements.
    Unrecorded,
    /// Holds the requirements of both, the baseline's first.
    Different([Vec<String>; 2]),
}

impl Questions {
    pub(super) fn of(base: &SavedCeilings, new: &SavedCeilings) -> Questions {
        match (&base.requirements, &new.requirements) {
            _ if base.all.is_empty() || new.all.is_empty() => Questions::Same,
            (Some(before), Some(after)) if includes(before, after) && includes(after, before) => {
                Questions::Same
            }
            (Some(before), Some(after)) => Questions::Different([before.clone(), after.clone()]),
            _ => Questions::Unrecorded,
        }
    }
}

/// Whether `all` has each of `some`, in any spelling.
fn includes(all: &[String], some: &[String]) -> bool {
    let is_same = |one: &String, other: &String| match (Limit::from_text(one), Limit::from_text(other)) {
        (Ok(one), Ok(other)) => one.is_equivalent(&other),
        _ => one == other,
    };
    some.iter().all(|one| all.iter().any(|other| is_same(one, other)))
}
