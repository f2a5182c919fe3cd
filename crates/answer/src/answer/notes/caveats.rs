//! Chooses the caveats that qualify a verdict: those of the load that it names first, and then the further ones of others.

use ceiling_scenario::CaveatFile;
use ceiling_search::judge::{Caveat, Doubt, SAMPLING, Support};

use crate::answer::{Load, Note, Observed, Place};

/// The caveats apart from those that have a subject of their own.
pub(in crate::answer) fn notes(observed: &Observed<'_>) -> Vec<Note> {
    let mut all = placed(observed);
    all.retain(|(caveat, _)| !matches!(caveat, Caveat::Imported(_) | Caveat::NoDeadlockSeen(_)));
    all.sort_by_key(|(caveat, _)| matches!(caveat, Caveat::FaultAssumption(_)));
    let is_of_sampling = |one: &CaveatFile| one.about.as_deref() == Some(SAMPLING);
    if observed.answer.verdict == Support::Supported
        && observed.scenario().origin.caveats.iter().any(is_of_sampling)
    {
        all.push((&Caveat::Unsampled, Place::default()));
    }
    all.into_iter().map(|(caveat, place)| Note::Caveat { caveat: caveat.clone(), place }).collect()
}

/// Each kind of caveat from the first runs that have it, with their load unless the verdict starts with that.
pub(in crate::answer) fn placed<'a>(observed: &'a Observed<'_>) -> Vec<(&'a Caveat, Place)> {
    let is_interpolated = observed.counts().is_some_and(|counts| counts.sizes.ceiling().is_some());
    let is_named = observed.leads_with_search() || is_interpolated;
    let stated_load = is_named.then(|| observed.stated_load().0);
    let mut all = Vec::new();
    for (caveats, load) in
        [(of_ceiling(observed), None), (of_answer(observed), stated_load), of_largest(observed)]
    {
        let known: Vec<&str> = all.iter().map(|(caveat, _): &(&Caveat, _)| caveat.subject()).collect();
        for caveat in caveats.into_iter().filter(|caveat| !known.contains(&caveat.subject())) {
            let load = load.clone().filter(|_| caveat.depends_on_load());
            all.push((caveat, Place { load, combination: None }));
        }
    }
    all
}

/// The caveats that the search knows better than the runs at the stated load do.
fn of_ceiling<'a>(observed: &'a Observed<'_>) -> Vec<&'a Caveat> {
    let check = observed.found().filter(|found| found.holds_at.is_some()).and_then(|found| found.check());
    let applies = |caveat: &&Caveat| {
        observed.asks_for_ceiling()
            || caveat.is_of_search()
            || observed.leads_with_search() && caveat.depends_on_load()
    };
    check.into_iter().flat_map(|check| &check.judgement.caveats).filter(applies).collect()
}

/// The caveats at the load of the answer. Most only weaken a "yes".
fn of_answer<'a>(observed: &'a Observed<'_>) -> Vec<&'a Caveat> {
    let Some(judgement) = &observed.answer.judgement else { return Vec::new() };
    let is_refuted =
        observed.answer.verdict == Support::Unsupported || judgement.doubt == Some(Doubt::BeyondMeasured);
    let applies = |caveat: &&Caveat| !is_refuted || caveat.qualifies_no();
    judgement.caveats.iter().filter(applies).collect()
}

/// What the largest team of one job loses or repeats, because its speed-up rests on that.
fn of_largest<'a>(observed: &'a Observed<'_>) -> (Vec<&'a Caveat>, Option<Load>) {
    let largest =
        observed.counts().filter(|_| observed.scenario().is_one_job()).and_then(|one| one.sizes.all.last());
    let applies =
        |caveat: &&Caveat| matches!(caveat, Caveat::Shed(_) | Caveat::Lease(_) | Caveat::BeyondMeasured(_));
    let caveats = largest.into_iter().flat_map(|size| &size.judgement.caveats).filter(applies);
    let is_only = observed.stated.len() == 1;
    (caveats.collect(), largest.filter(|_| !is_only).map(|size| observed.count(size.agent_count())))
}
