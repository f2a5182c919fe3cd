//! The notes on what comes next: the next limit, and the resources without a limit.

use ceiling_core::metrics::{MetricKey, ResourceId};
use ceiling_search::judge::measured::Measured;
use ceiling_search::judge::{Gate, Grounds, NextLimit, Outlook, Support, Unlimited, allowed_utilization};

use crate::answer::observed::Question;
use crate::answer::why::focus::Focus;
use crate::answer::{Demand, NamedLoad, Note, Observed};

/// An answer names the next limit if it lies within this multiple of the throughput from which it is projected.
const NEXT_FACTOR_MAX: f64 = 30.0;

/// A next limit has a sum if that comes within this fraction of it.
const SUM_ERROR_RATIO_MAX: f64 = 0.03;
/// An answer names the needs of the agents and of a local model from this many cores upward.
const CORE_COUNT_MIN: f64 = 1.0;

/// A plateau without a known cause, or else the next limit.
pub(super) fn notes(observed: &Observed<'_>) -> Vec<Note> {
    let scenario = observed.scenario();
    let answer = &observed.answer;
    let plateau =
        answer.outlook.as_ref().and_then(|one| one.plateau).filter(|_| scenario.workload.backlog.is_none());
    let next = next_limit(observed).filter(|next| !gets_overflow(observed, next));
    let next = next.map(|next| Note::NextLimit { sum: sum_of(observed, &next), next });
    Vec::from_iter(plateau.map(|plateau| Note::Plateau { plateau }).or(next))
}

/// Whether a model may get the calls that a saturated one rejects. Their number does not follow the load.
fn gets_overflow(observed: &Observed<'_>, next: &NextLimit) -> bool {
    let overflows = |runs: Measured<'_>| {
        let has_spare_models =
            !observed.loaded.file.route.is_empty() || runs.mean(MetricKey::Fallbacks) > 0.0;
        has_spare_models && runs.has_saturated_model()
    };
    // The limits are projected from the ceiling, which may lie far from the runs in focus.
    let loads = Focus::of(observed).map(|focus| focus.at).into_iter().chain(observed.at_ceiling());
    next.resource.id.server().is_some() && loads.map(|one| Measured(one.runs)).any(overflows)
}

/// The demand on a next limit, and its allowed utilization. Work that changes with the load has no such sum.
fn sum_of(observed: &Observed<'_>, next: &NextLimit) -> Option<(Box<Demand>, f64)> {
    let demand =
        Demand::all(&Focus::of(observed)?).into_iter().find(|one| one.resource.id == next.resource.id)?;
    let level = allowed_utilization(observed.scenario(), &next.resource);
    let is_same = (level * demand.capacity_hz() / next.throughput_hz - 1.0).abs() <= SUM_ERROR_RATIO_MAX;
    (is_same && next.grounds != Grounds::LowerBound).then(|| (Box::new(demand), level))
}

/// The next limit that an answer names. It is not the one from which the ceiling is estimated.
fn next_limit(observed: &Observed<'_>) -> Option<NextLimit> {
    let outlook = outlook(observed)?;
    let estimated = observed.answer.basis.estimate.as_ref().map(|estimate| &estimate.bottleneck.resource.id);
    let next = next_limits(observed).into_iter().find(|next| Some(&next.resource.id) != estimated)?;
    (next.throughput_hz <= NEXT_FACTOR_MAX * outlook.stated_hz(outlook.simulated_hz())).then_some(next)
}

/// The projections from the ceiling that the answer states, or else from its load. A backlog has no rate to project, and
/// nothing comes next if even the lightest load fails.
fn outlook<'a>(observed: &'a Observed<'_>) -> Option<&'a Outlook> {
    if observed.scenario().workload.backlog.is_some() || observed.hopeless().is_some() {
        return None;
    }
    match observed.lower_ceiling() {
        Some(search) => search.found.outlook(),
        None => observed.answer.outlook.as_ref(),
    }
}

/// The limits beyond the bottleneck that the runs at the stated loads agree with, the nearest first.
pub(in crate::answer) fn next_limits(observed: &Observed<'_>) -> Vec<NextLimit> {
    let answer = &observed.answer;
    let Some(outlook) = outlook(observed) else { return Vec::new() };
    // Another value of a key that is no load changes the demands.
    let is_of_load = observed.search.as_ref().is_none_or(|search| observed.is_load(&search.axis));
    let holding = observed.at_stated_load().filter(|_| is_of_load && answer.verdict == Support::Supported);
    let beyond =
        observed.counts().filter(|counts| counts.sizes.grows).and_then(|counts| counts.sizes.beyond());
    let failing =
        beyond.and_then(|size| observed.stated.iter().find(|one| one.agent_count == size.agent_count()));
    let gate = Gate {
        holding: holding.map(|one| observed.sample(&one)),
        failing: failing.map(|one| observed.sample(one)),
    };
    let of_load = answer.judgement.as_ref().and_then(|judgement| judgement.bottleneck.clone());
    let named = observed.bottleneck_at_ceiling();
    let is_named = |id: &ResourceId| {
        named.as_ref().is_some_and(|one| one.names(id))
            || of_load.as_ref().is_some_and(|one| !one.ties.is_empty() && one.names(id))
    };
    let searched = observed.heaviest_holding().filter(|_| is_of_load);
    let of_search = Gate { holding: searched.map(|one| observed.sample(&one)), failing: None };
    let is_ahead = |next: &NextLimit| !is_named(&next.resource.id) && !of_search.has_passed(&next.resource);
    gate.next_limits(outlook).into_iter().filter(is_ahead).collect()
}

/// A note on each resource without a limit, at the load that the answer on each topology is about.
pub(in crate::answer) fn shared(all: &[Observed<'_>]) -> Vec<Note> {
    // The CPU times of an imported table only stand for its rows.
    let is_measured = |one: &&Observed<'_>| {
        one.scenario().origin.written.table.is_none() || one.scenario().recording.is_some()
    };
    let Some(first) = all.first().filter(is_measured) else { return Vec::new() };
    let is_supported = |one: &Observed<'_>| one.counts().is_some_and(|counts| counts.sizes.last().is_some());
    let load = match first.question {
        Question::Target(_) => NamedLoad::Target,
        _ if all.iter().all(is_supported) => NamedLoad::Supported,
        _ => NamedLoad::OfVerdict,
    };
    let of_resource = |resource| {
        let cores = Some(needed_cores(all, resource)).filter(|cores| !cores.is_empty())?;
        Some(Note::Unlimited { resource, cores, load, at: first.combination.clone() })
    };
    [Unlimited::Database, Unlimited::Agents, Unlimited::LocalModel]
        .into_iter()
        .filter_map(of_resource)
        .collect()
}

/// The cores that a resource needs in each topology, the most first.
fn needed_cores(all: &[Observed<'_>], resource: Unlimited) -> Vec<(f64, Option<String>)> {
    let count_min = if resource == Unlimited::Database { 0.0 } else { CORE_COUNT_MIN };
    let has_several = all.iter().filter(|one| one.answer.outlook.is_some()).count() > 1;
    let of_topology = |one: &Observed<'_>| {
        let (_, count) = one
            .answer
            .outlook
            .as_ref()?
            .needs()
            .find(|(own, count)| *own == resource && *count >= count_min)?;
        Some((count, has_several.then(|| one.name().to_owned())))
    };
    let mut cores: Vec<_> = all.iter().filter_map(of_topology).collect();
    cores.sort_by(|one, other| other.0.total_cmp(&one.0));
    cores
}
