//! The rows `Why` and `Fix`.

use crate::answer::why::focus::{Focus, failing_load};
use crate::answer::{Load, Note, Observed, Why};

pub(in crate::answer) fn notes(observed: &Observed<'_>) -> Vec<Note> {
    let why = Why::of(observed).map(|why| Note::Why { why: Box::new(why) });
    let protection =
        observed.answer.basis.protection.clone().map(|protection| Note::Protection { protection });
    [why, fix(observed), protection].into_iter().flatten().collect()
}

fn fix(observed: &Observed<'_>) -> Option<Note> {
    let fix = observed.answer.basis.fix.clone()?;
    let own = failing_load(observed).or_else(|| Some(Focus::of(observed)?.at.load))?;
    let load = match fix.flags.agent_count {
        Some(count) if own.axis.is_count() => observed.count(count),
        count => Load { value: fix.load, agent_count: count.or(own.agent_count), ..own },
    };
    Some(Note::Fix { fix, load })
}
