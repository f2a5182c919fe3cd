//! Tries the changes that raise no limit: the placement of subagents, a longer cache lifetime or lease, a router, a fallback, or another topology.
//!
//! None of them skips any work.

use ceiling_core::metrics::{ResourceKind, Server};
use ceiling_experiment::run::StudyError;
use ceiling_model::LoopKind;
use ceiling_model::swarm::Assignment;
use ceiling_scenario::{FeedbackLoop, RouterFile};
use ceiling_search::search::what_if::{Bisection, Bracket};

use crate::changes::{Change, TriedChange};
use crate::designs::Sizing;
use crate::runner::Proposal;
use crate::sharing::Sharing;
use crate::survey::Survey;
use crate::verdict::PlanVerdict;

const LIFETIMES_MIN: [u32; 5] = [10, 15, 30, 60, 1_440];
/// The most other topologies, and the most fallbacks, that are tried.
const OTHER_COUNT_MAX: usize = 12;

/// The steps of one change, from the smallest to the largest. Each has a clause that describes it.
type Ladder = Vec<(String, Proposal)>;

const CACHE: &str = "share outcomes through a cache";

/// For each change that applies: its smallest step that reaches the target, or else its largest.
pub(crate) fn tried(
    survey: &Survey<'_>,
    sharing: Option<&Sharing>,
    sizing: Option<&Sizing>,
) -> Result<Vec<Change>, StudyError> {
    let shared_cache = sharing.and_then(Sharing::cache).map(|proposal| (CACHE.to_owned(), proposal.clone()));
    let singles = in_process(survey)
        .into_iter()
        .chain(affinity(survey))
        .chain(fallbacks(survey))
        .chain(topologies(survey))
        .chain(shared_cache)
        .map(|step| vec![step]);
    let trial = TriedChange::of(survey);
    let mut changes = Vec::new();
    for mut ladder in [lifetimes(survey), leases(survey)].into_iter().chain(singles) {
        let Some(largest) = ladder.last() else { continue };
        let topology = largest.1.topology.and_then(|index| survey.runner.scenario().topologies.get(index));
        let is_hopeless = largest.1.settings.is_empty()
            && topology.zip(sizing).is_some_and(|(topology, sizing)| sizing.is_far_too_small(&topology.name));
        let passes = if is_hopeless { Some(false) } else { trial.passes(&largest.1)? };
        let Some(is_enough) = passes else { continue };
        if !is_enough && largest.0 == CACHE && sharing.is_some_and(Sharing::is_understated) {
            continue;
        }
        let index = if is_enough { smallest_enough(&trial, &ladder)? } else { ladder.len() - 1 };
        let step = ladder.swap_remove(index);
        changes.push(trial.change(
            step.0,
            step.1,
            if is_enough { PlanVerdict::Yes } else { PlanVerdict::No },
        )?);
    }
    Ok(changes)
}

/// The index of the smallest step that reaches the target, if the largest does.
fn smallest_enough(trial: &TriedChange<'_>, ladder: &Ladder) -> Result<usize, StudyError> {
    let all = Bracket { passes: (ladder.len() - 1) as f64, fails: -1.0 };
    let found =
        Bisection::WHOLE_NUMBERS.narrow(all, |index| trial.is_enough(&ladder[index as usize].1).map(Some))?;
    Ok(found.passes as usize)
}

fn with(settings: Vec<String>) -> Proposal {
    Proposal { settings, ..Proposal::default() }
}

/// Keeps all subagents with their parents, if these have waited for agents in a deadlock.
fn in_process(survey: &Survey<'_>) -> Option<(String, Proposal)> {
    let spawns = survey.runner.study.base().file.spawns();
    let settings: Vec<String> = spawns.iter().map(|(path, _)| format!("{path}.in_process=true")).collect();
    let what = "run each subagent in its parent's process (`in_process = true`)".to_owned();
    (survey.found.has_deadlocked() && !settings.is_empty()).then(|| (what, with(settings)))
}

/// A replay has the recorded cache hits at any lifetime.
fn lifetimes(survey: &Survey<'_>) -> Ladder {
    let loaded = survey.runner.study.base();
    let models = loaded.scenario.named_models().into_iter().filter(|_| loaded.scenario.recording.is_none());
    let caches: Vec<(usize, f64)> = models
        .flat_map(|models| &models.list)
        .filter_map(|model| {
            Some((
                loaded.file.model.iter().position(|file| file.name == model.name)?,
                model.cache?.lifetime.as_s(),
            ))
        })
        .collect();
    let step = |minutes: u32| {
        let shorter = caches.iter().filter(|(_, lifetime_s)| *lifetime_s < f64::from(60 * minutes));
        let settings: Vec<String> =
            shorter.map(|(index, _)| format!("model[{index}].cache.lifetime={minutes}min")).collect();
        let what = format!("keep cached prompts for {minutes} min, at the same prices");
        (!settings.is_empty()).then(|| (what, with(settings)))
    };
    LIFETIMES_MIN.into_iter().filter_map(step).collect()
}

fn leases(survey: &Survey<'_>) -> Ladder {
    let loops = FeedbackLoop::all(survey.runner.study.base(), survey.runner.topology);
    let cures = loops.into_iter().filter(|one| one.kind == LoopKind::Leases).flat_map(|one| one.cures);
    cures
        .map(|settings| (format!("use a longer lease (`{}`)", settings.join("`, `")), with(settings)))
        .collect()
}

/// Routes by prefix affinity at the self-hosted models that have several replicas and another router.
fn affinity(survey: &Survey<'_>) -> Option<(String, Proposal)> {
    let models = survey.runner.study.base().file.model.iter().enumerate();
    let blind = models.filter(|(_, model)| {
        model
            .server
            .is_some_and(|server| server.replicas > 1 && server.router != Some(RouterFile::PrefixAffinity))
    });
    let settings: Vec<String> =
        blind.map(|(index, _)| format!("model[{index}].server.router=prefix_affinity")).collect();
    (!settings.is_empty())
        .then(|| ("route each call to a replica that has its prefix".to_owned(), with(settings)))
}

/// Sends the calls that the bottleneck's model rejects to each other model.
fn fallbacks(survey: &Survey<'_>) -> Vec<(String, Proposal)> {
    let (loaded, Some(bottleneck)) = (survey.runner.study.base(), survey.bottleneck()) else {
        return Vec::new();
    };
    let models = &loaded.file.model;
    let limited =
        models.iter().position(|model| bottleneck.id.server() == Some(&Server::Model(model.name.clone())));
    // Replicas queue their calls, so they reject none that a fallback could take.
    let can_reject = bottleneck.hosting_server().is_none();
    let Some(index) = limited.filter(|index| can_reject && models[*index].fallback.is_none()) else {
        return Vec::new();
    };
    let no_queue = bottleneck.server().map(|_| format!("model[{index}].queue_capacity=0"));
    let caveat = if loaded.scenario.recording.is_some() { ", whose latency is assumed" } else { "" };
    let fallback = |other: &str| {
        let settings = [format!("model[{index}].fallback={other:?}")].into_iter().chain(no_queue.clone());
        (format!("fall back from {} to {other}{caveat}", models[index].name), with(settings.collect()))
    };
    let others = models.iter().map(|model| model.name.as_str()).filter(|name| *name != models[index].name);
    others.take(OTHER_COUNT_MAX).map(fallback).collect()
}

/// The scenario's other topologies, and late binding if work waits for particular agents.
fn topologies(survey: &Survey<'_>) -> Vec<(String, Proposal)> {
    let all = &survey.runner.scenario().topologies;
    let own = survey.runner.topology;
    let other = |index: usize| {
        (
            format!("use the topology {}{}", all[index].name, unlimited_in(survey, index)),
            Proposal { topology: Some(index), ..Proposal::default() },
        )
    };
    let waits_for_agents = survey.bottleneck().is_some_and(|resource| resource.kind == ResourceKind::Agents);
    let late_binding = (waits_for_agents && all[own].assignment != Assignment::AnyIdle).then(|| {
        ("give work to any idle agent".to_owned(), with(vec![format!("topology[{own}].assignment=any_idle")]))
    });
    late_binding
        .into_iter()
        .chain((0..all.len()).filter(|index| *index != own).take(OTHER_COUNT_MAX).map(other))
        .collect()
}

/// Names the work for each result that has a limit in the plan's topology, but none in the topology at `index`.
fn unlimited_in(survey: &Survey<'_>, index: usize) -> &'static str {
    let scenario = survey.runner.scenario();
    let [Some(own), Some(other)] =
        [survey.runner.topology, index].map(|index| scenario.topologies[index].cpu.as_ref())
    else {
        return "";
    };
    let has_unlimited_cores = own.is_at_hub && !other.is_at_hub && scenario.hosts.is_none();
    let has_unlimited_database =
        own.results.database.is_some() && other.results.database.is_none() && !other.database.is_zero();
    match (has_unlimited_cores, has_unlimited_database) {
        (true, true) => ", which has a core for each agent and an unlimited database",
        (true, false) => ", which has a core for each agent",
        (false, true) => ", which has an unlimited database",
        (false, false) => "",
    }
}
