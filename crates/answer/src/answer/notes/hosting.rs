//! The notes on self-hosted models: the peak of the throughput, and what the servers leave unknown.

use ceiling_core::metrics::{MetricKey, ModelUse};
use ceiling_experiment::run::RunResult;
use ceiling_model::swarm::{ReplayOp, Router};
use ceiling_scenario::Scenario;
use ceiling_search::judge::Extrapolation;
use ceiling_search::search::Level;

use crate::answer::observed::Search;
use crate::answer::{Axis, Gap, Note, Observed, Simulated};

/// The interval of a forecast is stated from this multiple of the measured load upward.
const DISTANCE_MIN: f64 = 1.2;
/// The calls that run together have at most this multiple of the mean tokens.
const LARGE_CALL_FACTOR: f64 = 2.0;
/// With more calls per request, a context waits in the cache between them.
const REPEATED_CALL_COUNT_MIN: f64 = 1.1;

pub(super) fn notes(observed: &Observed<'_>) -> Vec<Note> {
    let scenario = observed.scenario();
    if scenario.hosted().next().is_none() {
        return Vec::new();
    }
    let of_search = observed.search.as_ref().and_then(|search| of_search(observed, search));
    let is_located = matches!(of_search, Some(Note::Peak { .. }));
    let of_counts = of_counts(observed);
    // Any peak says more than an overflow without one.
    let is_seen_by_counts = !is_located && matches!(of_counts, Some(Note::Peak { .. }));
    let mut notes = Vec::from_iter(of_search.filter(|_| !is_seen_by_counts).or(of_counts));
    notes.extend(blind_router(observed));
    let heaviest =
        if observed.asks_for_ceiling() { observed.at_ceiling() } else { observed.stated.last().cloned() };
    let gaps = (is_located.then_some(Gap::Peak).into_iter())
        .chain(gaps_of_parameters(scenario))
        .chain(heaviest.and_then(|one| gap_of_extrapolation(one.runs)));
    notes.extend(gaps.map(|gap| Note::Gap { gap }));
    notes
}

/// The peak that the search has located, or else the first load at which the KV cache overflows.
fn of_search(observed: &Observed<'_>, search: &Search<'_>) -> Option<Note> {
    let scenario = observed.scenario();
    let found = search.found;
    let axis = search.axis.clone();
    let scaled = |mut level: Level| {
        level.value = search.load(level.value).value;
        level
    };
    let Some(peak) = found.peak() else {
        let levels =
            found.evaluations.iter().filter_map(|one| Level::of(one.value, &one.runs, !observed.is_closed()));
        let levels: Vec<Level> = levels.collect();
        let index = Level::first_thrashing(&levels).filter(|_| !found.is_need)?;
        return Some(Note::Thrashing { level: scaled(levels[index]), axis });
    };
    let ceiling = found.estimate.map(|estimate| estimate.mean).or(found.holds_at);
    // A lease can expire while its session waits, and the job then runs twice.
    let can_wait = observed.is_closed() && !scenario.topologies[observed.topology].failover.has_lease;
    let session_count =
        (can_wait && axis.is_count() && scenario.service_limits().admitted_count_max().is_none())
            .then(|| scenario.workload.arrivals.client_count(peak.top.value as u32));
    Some(Note::Peak {
        top: scaled(peak.top),
        beyond: scaled(peak.beyond),
        axis,
        is_located: true,
        is_exceeded: ceiling.is_some_and(|ceiling| ceiling > peak.top.value + peak.half_width),
        session_count,
    })
}

/// The collapse that the listed agent counts show, or else the warning that they may miss one.
fn of_counts(observed: &Observed<'_>) -> Option<Note> {
    let scenario = observed.scenario();
    observed.counts().filter(|_| gaps_of_parameters(scenario).next().is_none())?;
    let levels = Some(levels(observed)).filter(|levels| !levels.is_empty())?;
    Some(match Level::collapse(&levels).filter(|_| scenario.grows_with_agents()) {
        Some((top, beyond)) => {
            let axis = Axis::of_count(scenario);
            Note::Peak { top, beyond, axis, is_located: false, is_exceeded: false, session_count: None }
        }
        None if can_fill_cache(observed) => Note::UnseenCollapse,
        None => return None,
    })
}

/// Whether a KV cache can fill: with contexts that wait for their next call, or with as many large calls as a replica runs.
fn can_fill_cache(observed: &Observed<'_>) -> bool {
    let scenario = observed.scenario();
    let runs = observed.stated.iter().flat_map(|one| one.runs);
    let uses: Vec<&ModelUse> = runs.flat_map(|run| run.summary.figures.models()).collect();
    let mean_tokens = |one: &&ModelUse| Some(one.tokens.values().iter().sum::<f64>() / one.calls?);
    let large_tokens = match &scenario.recording {
        Some(recording) => {
            let calls = recording.replay.ops.iter().filter_map(ReplayOp::tokens);
            calls.map(|tokens| tokens.values().map(f64::from).iter().sum()).fold(0.0, f64::max)
        }
        None => LARGE_CALL_FACTOR * uses.iter().filter_map(mean_tokens).fold(0.0, f64::max),
    };
    let keeps_contexts = uses.iter().any(|one| one.calls > Some(REPEATED_CALL_COUNT_MIN))
        || scenario.workload.sessions.as_ref().is_some_and(|sessions| sessions.turns.mean() > 1.0);
    let fits = |fleet: (u32, u32)| f64::from(fleet.0) * large_tokens <= f64::from(fleet.1);
    keeps_contexts
        || !scenario.hosted().all(|(_, one)| one.fleet.running_max.zip(one.fleet.kv_tokens).is_some_and(fits))
}

fn levels(observed: &Observed<'_>) -> Vec<Level> {
    let level = |one: &Simulated<'_>| Level::of(one.agent_count.into(), one.runs, !observed.is_closed());
    observed.stated.iter().filter_map(level).collect()
}

fn blind_router(observed: &Observed<'_>) -> Option<Note> {
    let mut fleets = observed.scenario().hosted().map(|(_, one)| &one.fleet);
    let is_blind = fleets.any(|fleet| fleet.replica_count > 1 && fleet.router != Router::PrefixAffinity);
    let hit_ratio = observed.at_ceiling()?.mean(MetricKey::CacheHits);
    (is_blind && hit_ratio > 0.0).then_some(Note::BlindRouter { hit_ratio })
}

/// Why a collapse cannot be forecast, for each model to which that applies.
pub fn gaps_of_parameters(scenario: &Scenario) -> impl Iterator<Item = Gap> {
    scenario.hosted().filter_map(|(name, hosting)| match hosting.fleet.kv_tokens {
        _ if hosting.is_prefill_guessed => Some(Gap::GuessedPrefill { server: name.to_string() }),
        None => Some(Gap::UnsizedKvCache { server: name.to_string() }),
        Some(_) => None,
    })
}

/// The gap of `runs` that go beyond the load at which a server was measured.
pub fn gap_of_extrapolation(runs: &[RunResult]) -> Option<Gap> {
    let distance = Extrapolation::of(runs).filter(|distance| distance.load_ratio >= DISTANCE_MIN)?;
    Some(Gap::ExtrapolatedServer { distance })
}
