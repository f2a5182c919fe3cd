//! Tries the changes that raise no limit: the placement of subagents, a longer cache lifetime or lease, a router, a fallback, or another topology.
//!
//! None of them skips any work.

use ceiling_core::metrics::{ResourceKind, ResourceLoad, Server};
use ceiling_experiment::run::{Cell, ExperimentError};
use ceiling_model::LoopKind;
use ceiling_model::swarm::Assignment;
use ceiling_scenario::{FeedbackLoop, Loaded, RouterFile, Settings};
use ceiling_search::judge::{DeadlockedRuns, Flags, Support};
use ceiling_search::search::what_if::{Bisection, Bracket, Variant};

use super::{Action, Change, ChangeRequest};
use crate::basis::designs::Designs;
use crate::basis::fix::FailingLoad;

const LIFETIMES_MIN: [u32; 5] = [10, 15, 30, 60, 1_440];

/// The most other topologies, and the most fallbacks, that are tried.
const OTHER_COUNT_MAX: usize = 12;

/// A cache through which the agents share outcomes.
#[derive(Clone, Debug)]
pub struct SharedCache {
    /// The overrides that add it, and make the requests repeat.
    pub settings: Settings,
    /// Whether the runs understate its savings, so that their failure says nothing.
    pub is_understated: bool,
}

/// A change to try.
struct Step {
    action: Action,
    settings: Settings,
}

/// For each change that applies: its smallest step that reaches the target, or else its largest.
pub(super) fn tried(
    request: &ChangeRequest<'_>,
    failing: &FailingLoad<'_>,
    designs: Option<&Designs>,
) -> Result<Vec<Change>, ExperimentError> {
    let Some(loaded) = failing.variant.loaded() else { return Ok(Vec::new()) };
    let mut changes = Vec::new();
    for mut ladder in ladders(request, failing, loaded) {
        let Some(largest) = ladder.last().filter(|step| !step.is_fix(request, loaded)) else { continue };
        let original = largest.in_topology(&failing.variant, loaded);
        if original.with(&largest.settings).runnable().is_none() {
            continue;
        }
        let holds = |step: &Step| failing.holds(&original.with(&step.settings));
        if largest.is_hopeless(designs) || !holds(largest)? {
            let is_open = largest.action == Action::SharedCache
                && request.cache.as_ref().is_some_and(|cache| cache.is_understated);
            let failed = ladder.pop().filter(|_| !is_open);
            changes.extend(
                failed.map(|step| Change::new(step.action, Flags::of(step.settings), Support::Unsupported)),
            );
            continue;
        }
        let all = Bracket { passes: (ladder.len() - 1) as f64, fails: -1.0 };
        let least = Bisection::WHOLE_NUMBERS.narrow(all, |index| holds(&ladder[index as usize]).map(Some))?;
        let Step { action, settings } = ladder.swap_remove(least.passes as usize);
        let written = request.variant.in_cell(original.cell());
        changes.push(request.confirmed(
            failing,
            action,
            failing.with_length(Flags::of(settings)),
            &written,
        )?);
    }
    Ok(changes)
}

/// The steps of each change, from the smallest to the largest.
fn ladders(request: &ChangeRequest<'_>, failing: &FailingLoad<'_>, loaded: &Loaded) -> Vec<Vec<Step>> {
    let topology = failing.variant.cell().topology;
    let bottleneck = failing.unchanged.judgement.most_utilized.as_ref().map(|queue| &queue.resource);
    let has_deadlocked = DeadlockedRuns::of(&failing.unchanged.runs).is_some();
    let cache =
        request.cache.as_ref().and_then(|cache| Step::new(Action::SharedCache, cache.settings.clone()));
    let singles = (in_process(loaded).filter(|_| has_deadlocked).into_iter())
        .chain(affinity(loaded))
        .chain(bottleneck.into_iter().flat_map(|bottleneck| fallbacks(loaded, bottleneck)))
        .chain(bottleneck.and_then(|bottleneck| late_binding(loaded, topology, bottleneck)))
        .chain(topologies(loaded, topology))
        .chain(cache);
    [lifetimes(loaded), leases(loaded, topology)].into_iter().chain(singles.map(|step| vec![step])).collect()
}

impl Step {
    /// Returns `None` without any settings.
    fn new(action: Action, settings: impl IntoIterator<Item = String>) -> Option<Step> {
        Some(Step { action, settings: settings.into_iter().collect() })
            .filter(|step| !step.settings.is_empty())
    }

    /// `variant` in the topology that the step uses.
    fn in_topology<'a>(&self, variant: &Variant<'a>, loaded: &Loaded) -> Variant<'a> {
        let Action::Topology { name, .. } = &self.action else { return variant.clone() };
        let index = loaded.scenario.topologies.iter().position(|topology| topology.name == *name);
        variant.in_cell(Cell { topology: index.unwrap_or(variant.cell().topology), ..variant.cell() })
    }

    /// Whether the answer's fix already sets its key.
    fn is_fix(&self, request: &ChangeRequest<'_>, loaded: &Loaded) -> bool {
        let key_of =
            |setting: &String| loaded.file.keys().flag_key(setting.split('=').next().unwrap_or_default());
        let fixed = request.finding.basis().fix.as_ref().and_then(|fix| fix.flags.settings.first());
        fixed.zip(self.settings.first()).is_some_and(|(fixed, own)| key_of(fixed) == key_of(own))
    }

    /// Whether it uses a topology whose design has shown that its written sizes are far too small.
    fn is_hopeless(&self, designs: Option<&Designs>) -> bool {
        let Action::Topology { name, .. } = &self.action else { return false };
        designs.is_some_and(|designs| designs.is_far_too_small(name))
    }
}

/// Keeps all subagents with their parents.
fn in_process(loaded: &Loaded) -> Option<Step> {
    let spawns = loaded.file.spawns();
    Step::new(Action::InProcess, spawns.iter().map(|(path, _)| format!("{path}.in_process=true")))
}

/// A replay has the recorded cache hits at any lifetime.
fn lifetimes(loaded: &Loaded) -> Vec<Step> {
    let models = loaded.scenario.named_models().into_iter().filter(|_| loaded.scenario.recording.is_none());
    let caches: Vec<(usize, f64)> = models
        .flat_map(|models| &models.list)
        .filter_map(|model| {
            let index = loaded.file.model.iter().position(|file| file.name == model.name)?;
            Some((index, model.cache?.lifetime.as_s()))
        })
        .collect();
    let step = |minutes: u32| {
        let shorter = caches.iter().filter(|(_, lifetime_s)| *lifetime_s < f64::from(60 * minutes));
        let settings = shorter.map(|(index, _)| format!("model[{index}].cache.lifetime={minutes}min"));
        Step::new(Action::CacheLifetime { minutes }, settings)
    };
    LIFETIMES_MIN.into_iter().filter_map(step).collect()
}

fn leases(loaded: &Loaded, topology: usize) -> Vec<Step> {
    let loops = FeedbackLoop::all(loaded, topology).into_iter().filter(|one| one.kind == LoopKind::Leases);
    loops.flat_map(|one| one.cures).filter_map(|settings| Step::new(Action::Lease, settings)).collect()
}

/// Routes by prefix affinity at the self-hosted models that have several replicas and another router.
fn affinity(loaded: &Loaded) -> Option<Step> {
    let servers = loaded
        .file
        .model
        .iter()
        .enumerate()
        .filter_map(|(index, model)| Some((index, model.server.as_ref()?)));
    let blind = servers.filter(|(_, server)| {
        server.replicas.highest() > 1 && server.router != Some(RouterFile::PrefixAffinity)
    });
    Step::new(
        Action::PrefixAffinity,
        blind.map(|(index, _)| format!("model[{index}].server.router=prefix_affinity")),
    )
}

/// Sends the calls that the bottleneck's model rejects to each other model.
fn fallbacks(loaded: &Loaded, bottleneck: &ResourceLoad) -> Vec<Step> {
    let models = &loaded.file.model;
    let limited =
        models.iter().position(|model| bottleneck.id.server() == Some(&Server::Model(model.name.clone())));
    // Replicas queue their calls, so they reject none that a fallback could take.
    let can_reject = bottleneck.hosting_server().is_none();
    let Some(index) = limited.filter(|index| can_reject && models[*index].fallback.is_none()) else {
        return Vec::new();
    };
    let from = &models[index].name;
    let is_latency_assumed = loaded.scenario.recording.is_some();
    let no_queue = bottleneck.server().map(|_| format!("model[{index}].queue_capacity=0"));
    let fallback = |to: &String| {
        let settings = [format!("model[{index}].fallback={to:?}")].into_iter().chain(no_queue.clone());
        Step::new(Action::Fallback { from: from.clone(), to: to.clone(), is_latency_assumed }, settings)
    };
    let others = models.iter().map(|model| &model.name).filter(|name| *name != from);
    others.take(OTHER_COUNT_MAX).filter_map(fallback).collect()
}

/// Gives work to any idle agent, if it waits for particular ones.
fn late_binding(loaded: &Loaded, topology: usize, bottleneck: &ResourceLoad) -> Option<Step> {
    let binds_early = loaded.scenario.topologies[topology].assignment != Assignment::AnyIdle;
    let applies = binds_early && bottleneck.kind == ResourceKind::Agents;
    Step::new(Action::LateBinding, applies.then(|| format!("topology[{topology}].assignment=any_idle")))
}

/// The scenario's other topologies, each with the work for a result that has a limit only in the `own` one.
fn topologies(loaded: &Loaded, own: usize) -> impl Iterator<Item = Step> {
    let scenario = &loaded.scenario;
    let others = scenario.topologies.iter().enumerate().filter(move |(index, _)| *index != own);
    others.take(OTHER_COUNT_MAX).map(move |(_, topology)| {
        let both = scenario.topologies[own].cpu.as_ref().zip(topology.cpu.as_ref());
        let has_unlimited_cores =
            both.is_some_and(|(own, other)| own.is_at_hub && !other.is_at_hub && scenario.hosts.is_none());
        let has_unlimited_database = both.is_some_and(|(own, other)| {
            own.results.database.is_some() && other.results.database.is_none() && !other.database.is_zero()
        });
        let action =
            Action::Topology { name: topology.name.clone(), has_unlimited_cores, has_unlimited_database };
        Step { action, settings: Vec::new() }
    })
}
