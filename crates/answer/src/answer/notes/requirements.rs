//! The notes on requirements that fail where the verdict does not say so, or that do not decide what the user may expect.

use crate::answer::{Note, Observed, Remark, VerdictLine};

pub(super) fn notes(observed: &Observed<'_>, line: &VerdictLine) -> Vec<Note> {
    let Some(found) = observed.found() else { return Vec::new() };
    let is_stated =
        line.remarks.iter().any(|remark| matches!(remark, Remark::OtherSide { is_too_few: true, .. }));
    let too_few = found.check().and_then(|check| check.too_few.clone()).filter(|_| !is_stated);
    let too_few =
        too_few.map(|(agent_count, judgement)| Note::TooFew { agent_count, judgement: Box::new(judgement) });
    Vec::from_iter(too_few)
}

/// Says that a verdict of "no" by the scenario's own limits does not fail a run that has other requirements.
pub(in crate::answer) fn shared(all: &[Observed<'_>]) -> Vec<Note> {
    let Some(first) = all.first().filter(|first| first.counts().is_some()) else { return Vec::new() };
    let required: Vec<_> =
        first.loaded.checks.iter().filter_map(|one| one.limit(&first.loaded.scenario)).collect();
    let is_ungated = |observed: &Observed<'_>| {
        let exceeded = observed.answer.judgement.as_ref().and_then(|judgement| judgement.exceeded());
        exceeded.is_some_and(|check| !required.iter().any(|limit| limit.is_equivalent(&check.limit)))
    };
    Vec::from_iter((!required.is_empty() && all.iter().any(is_ungated)).then_some(Note::UngatedVerdict))
}
