//! The note on a deadlock, with its remedy, or on one that is possible but did not occur.

use ceiling_search::judge::{Caveat, DeadlockedRuns, InProcess, Violation};
use ceiling_search::search::{FoundCeiling, Remedy};

use super::caveats;
use crate::answer::observed::Question;
use crate::answer::{DeadlockRemedy, Note, Observed, VerdictLine};

pub(in crate::answer) fn notes(observed: &Observed<'_>, line: &VerdictLine) -> Vec<Note> {
    let of_search = observed.found().and_then(|found| of_search(observed, found, line));
    let note = of_search.or_else(|| of_stated_loads(observed, line));
    // The verdict may have said all that is known.
    Vec::from_iter(note.filter(|note| !matches!(note, Note::Deadlock { place: None, remedy: None, .. })))
}

/// The deadlock of the scenario as written with what the search has found to avoid it, or else the one that sets the ceiling.
fn of_search(observed: &Observed<'_>, found: &FoundCeiling, line: &VerdictLine) -> Option<Note> {
    let is_lasting = !observed.scenario().lasts_until_done();
    let is_near = found.deadlocked().is_some() && found.holds_at.is_some();
    let is_need_met = found.is_need && found.holds_at.is_some() && found.violation().is_none();
    let is_answered =
        |remedy: &Remedy| observed.leads_with_search() && is_need_met && remedy.enough_agents().is_some();
    let Some(remedy) = found.remedy().filter(|remedy| !is_answered(remedy)) else {
        let runs =
            found.deadlocked().filter(|_| is_near).or(found.remedy().map(|one| one.deadlocked.clone()))?;
        let remedy = if is_lasting { Some(DeadlockRemedy::Limit) } else { advice(observed) };
        return observed.leads_with_search().then_some(Note::Deadlock { runs, place: None, remedy });
    };

    let basis = &observed.answer.basis;
    let reported = found.check().map(|check| check.value).or(basis.own_load.as_ref().map(|own| own.value));
    let is_elsewhere = observed.asks_for_ceiling() && reported != Some(remedy.agent_count.into());
    let is_stated = line.states(is_deadlock) && !is_elsewhere;
    Some(Note::Deadlock {
        runs: remedy.deadlocked.clone(),
        place: (!is_stated).then(|| observed.place(observed.count(remedy.agent_count))),
        remedy: Some(found_remedy(remedy, basis.in_process.clone(), is_lasting)),
    })
}

fn found_remedy(remedy: &Remedy, in_process: Option<InProcess>, is_lasting: bool) -> DeadlockRemedy {
    match in_process {
        Some(InProcess { agent_count, is_need, is_bound, bottleneck }) => {
            DeadlockRemedy::InProcess { agent_count, is_need, is_bound, bottleneck: bottleneck.map(Box::new) }
        }
        None if remedy.enough.is_empty() => DeadlockRemedy::NoneFound,
        None => DeadlockRemedy::Enough {
            slots: remedy.enough.clone(),
            run_count: remedy.run_count,
            is_only_rarer: is_lasting,
        },
    }
}

/// The deadlock at the largest stated load that has one.
pub(in crate::answer) fn of_stated_loads(observed: &Observed<'_>, line: &VerdictLine) -> Option<Note> {
    let (load, runs) =
        observed.stated.iter().rev().find_map(|one| Some((&one.load, DeadlockedRuns::of(one.runs)?)))?;
    let place = (!line.states(is_deadlock)).then(|| observed.place(load.clone()));
    Some(Note::Deadlock { runs, place, remedy: advice(observed) })
}

/// A target gets no untried advice, because its changes are tested.
fn advice(observed: &Observed<'_>) -> Option<DeadlockRemedy> {
    let is_searched = observed.asks_for_ceiling();
    (!matches!(observed.question, Question::Target(_)))
        .then_some(DeadlockRemedy::Untried { is_closed: observed.is_closed(), is_searched })
}

fn is_deadlock(violation: &Violation) -> bool {
    matches!(violation, Violation::Deadlock(_))
}

/// The warning that a deadlock is possible, unless the `seen` notes or a test of recovery have one.
pub(super) fn unseen(observed: &Observed<'_>, seen: &[Note]) -> Vec<Note> {
    let is_unseen = seen.is_empty() && !observed.answer.basis.has_deadlocked();
    let mut all = caveats::placed(observed).into_iter().filter(|_| is_unseen);
    let possible = all.find(|(caveat, _)| matches!(caveat, Caveat::NoDeadlockSeen(_)));
    Vec::from_iter(possible.map(|(caveat, place)| Note::Caveat { caveat: caveat.clone(), place }))
}
