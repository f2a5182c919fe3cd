//! The rows `Why` and `Fix`.

use crate::answer::why::focus::Focus;
use crate::answer::{Load, Note, Observed, Why};

pub(in crate::answer) fn notes(observed: &Observed<'_>) -> Vec<Note> {
    Why::of(observed).map(|why| Note::Why { why: Box::new(why) }).into_iter().chain(fix(observed)).collect()
}

fn fix(observed: &Observed<'_>) -> Option<Note> {
    let fix = observed.answer.basis.fix.clone()?;
    let own = Focus::of_failure(observed).or_else(|| Focus::of(observed))?.at.load;
    let load = match fix.agent_count {
        Some(count) if own.axis.is_count() => observed.count(count),
        count => Load { value: fix.load, agent_count: count.or(own.agent_count), ..own },
    };
    Some(Note::Fix { fix, load })
}
