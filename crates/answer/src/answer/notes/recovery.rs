//! The notes on a test of recovery from a stall.

use ceiling_search::judge::Support;

use crate::answer::observed::Question;
use crate::answer::{Note, Observed};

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
    /// Whether the user has asked for the test.
    fn asks_for_recovery(&self) -> bool {
        self.scenario().ceiling.recovery.is_some()
            || matches!(&self.question, Question::Target(target) if target.is_recovery_required)
    }
}
