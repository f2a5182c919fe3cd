//! The notes on how many cores each topology keeps busy, and on whether all do the same coordination work.

use ceiling_core::metrics::{MetricKey, Payer};
use ceiling_experiment::analysis::Estimate;
use ceiling_experiment::run::{RunResult, judged_estimate};
use ceiling_scenario::Loaded;
use ceiling_search::judge::Support;

use super::Side;
use crate::answer::notes::reuse::is_cache;
use crate::answer::{Note, Observed, UnequalWork};

/// Coordination work differs much if it differs by this factor, and by this many seconds per task.
const UNEQUAL_FACTOR: f64 = 2.0;
const UNEQUAL_S: f64 = 0.000_5;

/// The work of one topology varies if it differs by this factor between agent counts.
const VARYING_FACTOR: f64 = 1.06;

pub(in crate::answer) fn notes(all: &[Observed<'_>]) -> Vec<Note> {
    let [first, _, ..] = all else { return Vec::new() };
    let loaded = first.loaded;
    let at = || first.combination.clone();
    let agent_count = compared_count(all);
    let compared: Vec<(Side<'_>, bool)> = all.iter().filter_map(|one| side(one, agent_count)).collect();
    let sides: Vec<Side<'_>> = compared.iter().map(|(side, _)| *side).collect();

    let near = compared.iter().filter(|(_, is_near)| *is_near).map(|(side, _)| *side);
    let name = |topology: usize| loaded.scenario.topologies[topology].name.clone();
    let cores: Vec<(f64, String)> =
        near.clone().filter_map(|side| Some((busy_cores(loaded, side)?.mean, name(side.0)))).collect();
    let has_database = loaded.scenario.cpu_times().any(|cpu| !cpu.database.is_zero());
    let cores = (near.count() > 1 && !cores.is_empty()).then(|| Note::BusyCores {
        agent_count,
        at: at(),
        cores,
        has_database,
    });

    let is_expected =
        all.iter().any(|one| one.saving.is_some()) || first.counts().is_none() && is_cache(loaded);
    let work = unequal(loaded, agent_count.filter(|_| all.iter().any(work_varies)), &sides);
    cores.into_iter().chain(work.map(|work| Note::UnequalWork { work, at: at(), is_expected })).collect()
}

/// The largest listed agent count that all topologies support, or else the one with the best chance. A saturated topology
/// does less work, and would look cheap.
fn compared_count(all: &[Observed<'_>]) -> Option<u32> {
    let first = all.first()?;
    let supports = |one: &Observed<'_>, count: u32| {
        let mut sizes = one.counts().into_iter().flat_map(|counts| &counts.sizes.all);
        sizes.any(|size| size.agent_count() == count && size.judgement.support() == Support::Supported)
    };
    let counts = first.scenario().agents.of_cells().iter().copied();
    let fallback =
        if first.counts()?.sizes.grows { counts.clone().next() } else { counts.clone().next_back() };
    counts.rev().find(|count| all.iter().all(|one| supports(one, *count))).or(fallback)
}

/// The runs at `agent_count`, or else near the ceiling, and whether they stand for that load. None is near a projected one.
fn side<'a>(observed: &Observed<'a>, agent_count: Option<u32>) -> Option<(Side<'a>, bool)> {
    let (runs, is_near) = match agent_count {
        Some(count) => (observed.stated.iter().find(|one| one.agent_count == count)?.runs, true),
        None => {
            (&observed.found()?.nearest_evaluation()?.runs[..], observed.found()?.projected_from().is_none())
        }
    };
    Some(((observed.topology, runs), is_near))
}

/// The mean number of cores that a topology keeps busy. A hub that is a language model has no cores.
pub fn busy_cores(loaded: &Loaded, (topology, runs): Side<'_>) -> Option<Estimate> {
    let of_run = |run: &RunResult| {
        Some(
            run.judged().figures.value(MetricKey::ClusterCpu)?
                * run.judged().figures.value(MetricKey::Throughput)?,
        )
    };
    let cores = runs.iter().map(of_run).collect::<Option<Vec<f64>>>()?;
    Estimate::of(&cores)
        .filter(|_| loaded.file.stated_cpu().hub_of(topology).is_none_or(|hub| hub.supervisor.is_none()))
}

/// Whether the coordination work per task depends on the agent count, as that of polling does.
fn work_varies(observed: &Observed<'_>) -> bool {
    let times =
        || observed.stated.iter().filter_map(|one| Some(one.estimate(MetricKey::CoordinationCpu)?.mean));
    times().fold(0.0, f64::max) > VARYING_FACTOR * times().fold(f64::INFINITY, f64::min)
}

/// The topologies with the most and the least coordination work per task, if they differ much.
pub(super) fn unequal(loaded: &Loaded, agent_count: Option<u32>, sides: &[Side<'_>]) -> Option<UnequalWork> {
    let work = |(topology, runs): &Side<'_>| {
        let of_runs = runs.iter().map(|run| run.judged().figures.cpu().cpu_s(&[Payer::Database]));
        let database_s = of_runs.sum::<f64>() / runs.len() as f64;
        Some((*topology, judged_estimate(runs, MetricKey::CoordinationCpu)?.mean + database_s))
    };
    let by_work = |one: &(usize, f64), other: &(usize, f64)| one.1.total_cmp(&other.1);
    let (heavy, heavy_s) = sides.iter().filter_map(work).max_by(by_work)?;
    let (light, light_s) = sides.iter().filter_map(work).min_by(by_work)?;
    if heavy_s < UNEQUAL_FACTOR * light_s || heavy_s < light_s + UNEQUAL_S {
        return None;
    }
    let file = &loaded.file;
    let name = |topology: usize| file.topology[topology].name.clone();
    let is_left_out =
        file.stated_cpu().hub_of(light).is_none() && file.stated_cpu().result_of(light).is_none();
    let is_own = |index: &usize| {
        file.stated_cpu().result_of(*index).is_some() && !file.stated_cpu().does_stated_work(*index)
    };
    Some(UnequalWork {
        agent_count,
        heavy: (name(heavy), heavy_s),
        light: (name(light), light_s),
        omitted_s: file
            .stated_cpu()
            .hub_result_s(heavy)
            .filter(|result_s| is_left_out && *result_s >= UNEQUAL_S),
        with_own_work: [heavy, light].into_iter().find(is_own).map(name),
    })
}
