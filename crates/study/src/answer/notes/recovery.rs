//! The notes on a test of recovery from a stall.

use crate::answer::observed::Question;
use crate::answer::{Note, Observed};
use crate::judge::Support;

/// The result of the test, and what follows from a collapse. An expected success has no note.
pub(super) fn notes(observed: &Observed<'_>) -> Vec<Note> {
    let Some(recovery) = &observed.answer.basis.recovery else { return Vec::new() };
    let mut notes =
        vec![Note::Recovery { recovery: recovery.clone(), is_asked: observed.asks_for_recovery() }];
    let Some(collapse) = recovery.collapse() else {
        let is_expected = !recovery.is_suspected && recovery.support() == Support::Supported;
        return if is_expected { Vec::new() } else { notes };
    };
    if collapse.falls_with_longer_stall || collapse.assumes_dropped_calls || collapse.cure.is_some() {
        notes.push(Note::AfterCollapse { recovery: recovery.clone() });
    }
    notes.extend(collapse.cure.as_ref().map(|cure| Note::CureOptions { settings: cure.settings.clone() }));
    notes
}

impl Observed<'_> {
    /// Whether the result of the test needs its whole sentence.
    pub(in crate::answer) fn asks_for_recovery(&self) -> bool {
        let recovers =
            self.answer.basis.recovery.as_ref().is_some_and(|one| one.support() == Support::Supported);
        self.scenario().recovery.is_some()
            || match &self.question {
                Question::Counts(_) => false,
                // Three words would seem to be about the projected load, which no run has tested.
                Question::Ceiling { .. } => {
                    recovers && self.found().is_some_and(|one| one.projected_from().is_some())
                }
                Question::Target(target) => target.is_recovery_required,
            }
    }
}
