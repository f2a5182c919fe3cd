//! The note on a deadlock, with its remedy, or on one that is possible but did not occur.

use super::caveats;
use crate::answer::{DeadlockRemedy, Note, Observed, VerdictLine};
use crate::judge::{Caveat, DeadlockedRuns, Violation};
use crate::search::{FoundCeiling, Remedy};

pub(in crate::answer) fn notes(observed: &Observed<'_>, line: &VerdictLine) -> Vec<Note> {
    let of_search = observed.found().and_then(|found| of_search(observed, found, line));
    Vec::from_iter(of_search.or_else(|| of_stated_loads(observed, line)).or_else(|| unseen(observed)))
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
        let remedy = if is_lasting { DeadlockRemedy::Limit } else { advice(observed) };
        return observed.leads_with_search().then_some(Note::Deadlock { runs, place: None, remedy });
    };

    let is_elsewhere = observed.asks_for_ceiling()
        && found.check().is_none_or(|check| check.value != f64::from(remedy.agent_count));
    let is_stated = line.states(is_deadlock) && !is_elsewhere;
    Some(Note::Deadlock {
        runs: remedy.deadlocked.clone(),
        place: (!is_stated).then(|| observed.place(observed.count(remedy.agent_count))),
        remedy: found_remedy(remedy, is_lasting),
    })
}

fn found_remedy(remedy: &Remedy, is_lasting: bool) -> DeadlockRemedy {
    match &remedy.in_process {
        Some(found) => DeadlockRemedy::InProcess {
            agent_count: found.whole().map(|whole| whole as f64).or(found.holds_at).unwrap_or_default(),
            is_need: found.is_need,
            is_bound: found.breaks_at.is_none(),
            bottleneck: found.bottleneck_queue().map(Box::new),
        },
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

fn advice(observed: &Observed<'_>) -> DeadlockRemedy {
    DeadlockRemedy::Untried { is_closed: observed.is_closed(), is_searched: observed.asks_for_ceiling() }
}

fn is_deadlock(violation: &Violation) -> bool {
    matches!(violation, Violation::Deadlock(_))
}

fn unseen(observed: &Observed<'_>) -> Option<Note> {
    let mut all = caveats::placed(observed).into_iter().filter(|_| !observed.answer.basis.has_deadlocked());
    let (caveat, place) = all.find(|(caveat, _)| matches!(caveat, Caveat::NoDeadlockSeen(_)))?;
    Some(Note::Caveat { caveat: caveat.clone(), place })
}
