//! The notes that say whether a comparison is fair: where its hub's CPU time comes from, how many cores each topology
//! keeps busy, and whether all do the same coordination work.

use ceiling_core::internal::Payer;
use ceiling_core::metrics::MetricKey;
use ceiling_model::internal::CallWork;
use ceiling_scenario::Loaded;
use ceiling_study::analysis::Estimate;
use ceiling_study::answer::{NamedLoad, Note, UnequalWork};
use ceiling_study::judge::{Outlook, Support};
use ceiling_study::run::{RunResult, pooled_estimate};
use ceiling_wording::form::Form;
use ceiling_wording::notes::words;
use ceiling_wording::terms::Terms;

use super::{RunStudy, SweepStudy};

/// Coordination work differs much if it differs by this factor, and by this many seconds per task.
const UNEQUAL_FACTOR: f64 = 2.0;
const UNEQUAL_S: f64 = 0.000_5;

/// The work of one topology varies if it differs by this factor between agent counts.
const VARYING_FACTOR: f64 = 1.06;

/// The most measured hubs that the answer of a sweep names.
const HUB_COUNT_MAX: usize = 5;

/// A topology, and the runs by which it is compared.
pub(super) type Side<'a> = (usize, &'a [RunResult]);

impl SweepStudy<'_> {
    /// Adds the notes on CPU. Those of a sweep describe its first combination, or the first in which the work is unequal.
    pub(super) fn add_cpu_notes(&self, form: &mut Form) {
        let mut unlimited = Vec::new();
        let mut hubs: Vec<(String, Note)> = Vec::new();
        let mut cores = None;
        let mut unequal = None;
        let mut index = 0;
        self.visit(|_, study| {
            let at = self.combination(index);
            index += 1;
            if index == 1 {
                unlimited = needs_of(study, at.as_deref());
            }
            let first_cells =
                study.topologies().into_iter().filter_map(|topology| study.of_topology(topology).next());
            let first_runs: Vec<Side<'_>> =
                first_cells.map(|cell| (cell.cell.topology, &cell.runs[..])).collect();
            for note in measured_hubs(study.loaded, &first_runs) {
                // Most combinations would repeat a line.
                let line = words(&note, &Terms::default());
                if hubs.len() < 2 * HUB_COUNT_MAX && hubs.iter().all(|(known, _)| *known != line) {
                    hubs.push((line, note));
                }
            }
            let Some(count) = unequal.is_none().then(|| compared_count(study)).flatten() else { return };
            let cells = study.cells.iter().filter(|cell| cell.cell.agent_count == count);
            let sides: Vec<Side<'_>> = cells.map(|cell| (cell.cell.topology, &cell.runs[..])).collect();
            if index == 1 {
                cores = cores_note(study.loaded, Some(count), at.clone(), &sides);
            }
            unequal = unequal_work(study.loaded, work_varies(study).then_some(count), at, &sides);
        });
        form.add_common(unlimited);
        form.add_common(hubs.into_iter().map(|(_, note)| note));
        form.add_common(cores);
        // A cache is compared by its cost, and is meant to do work that the other side does not.
        match self.first().has_saving() {
            true => form.add_common_details(unequal),
            false => form.add_common(unequal),
        }
    }
}

/// The notes on the resources without a limit, at the load that the answer of each topology is about.
fn needs_of(study: &RunStudy<'_>, at: Option<&str>) -> Vec<Note> {
    // The CPU times of an imported table only stand for its rows.
    if study.loaded.scenario.origin.written.table.is_some() && study.loaded.scenario.recording.is_none() {
        return Vec::new();
    }
    let all = study.topologies().into_iter().map(|topology| (topology, study.supported_sizes(topology)));
    let all: Vec<_> =
        all.map(|(topology, sizes)| (topology, sizes.outlook(), sizes.last().is_some())).collect();
    let topologies = &study.loaded.scenario.topologies;
    let outlooks: Vec<(&str, &Outlook)> = all
        .iter()
        .filter_map(|(topology, outlook, _)| Some((topologies[*topology].name.as_str(), outlook.as_ref()?)))
        .collect();
    let are_supported = all.iter().all(|(.., is_supported)| *is_supported);
    Note::of_needs(&outlooks, if are_supported { NamedLoad::Supported } else { NamedLoad::OfVerdict }, at)
}

/// The largest agent count that all topologies support, or else the one with the best chance. A saturated topology does
/// less work, and would look cheap.
fn compared_count(study: &RunStudy<'_>) -> Option<u32> {
    let all: Vec<_> =
        study.topologies().into_iter().map(|topology| study.supported_sizes(topology)).collect();
    let is_supported = |count: &u32| {
        all.iter().all(|sizes| {
            sizes
                .all
                .iter()
                .any(|size| size.agent_count() == *count && size.judgement.support() == Support::Supported)
        })
    };
    let counts = study.loaded.scenario.agent_counts.iter().copied();
    let fallback = if all.get(1)?.grows { counts.clone().next() } else { counts.clone().next_back() };
    counts.rev().find(is_supported).or(fallback)
}

/// The mean number of cores that a topology keeps busy. A hub that is a language model has no cores.
pub(super) fn busy_cores(loaded: &Loaded, (topology, runs): Side<'_>) -> Option<Estimate> {
    let of_run = |run: &RunResult| {
        Some(
            run.summary.figures.value(MetricKey::ClusterCpu)?
                * run.summary.figures.value(MetricKey::Throughput)?,
        )
    };
    let cores = runs.iter().map(of_run).collect::<Option<Vec<f64>>>()?;
    Estimate::of(&cores).filter(|_| loaded.file.hub_of(topology).is_none_or(|hub| hub.supervisor.is_none()))
}

/// Lists the busy cores of the compared topologies, at one agent count or else near their answers.
pub(super) fn cores_note(
    loaded: &Loaded,
    agent_count: Option<u32>,
    at: Option<String>,
    sides: &[Side<'_>],
) -> Option<Note> {
    let name = |topology: usize| loaded.scenario.topologies[topology].name.clone();
    let cores: Vec<(f64, String)> =
        sides.iter().filter_map(|side| Some((busy_cores(loaded, *side)?.mean, name(side.0)))).collect();
    let has_database = loaded.scenario.cpu.iter().any(|cpu| !cpu.database.is_zero());
    (sides.len() > 1 && !cores.is_empty()).then_some(Note::BusyCores { agent_count, at, cores, has_database })
}

/// Whether the coordination work per task of a topology depends on the agent count, as that of polling does.
fn work_varies(study: &RunStudy<'_>) -> bool {
    study.topologies().into_iter().any(|topology| {
        let times = || {
            study
                .of_topology(topology)
                .filter_map(|cell| Some(cell.estimate_of(MetricKey::CoordinationCpu)?.mean))
        };
        times().fold(0.0, f64::max) > VARYING_FACTOR * times().fold(f64::INFINITY, f64::min)
    })
}

/// Names the topologies with the most and the least coordination work per task, if they differ much.
pub fn unequal_work(
    loaded: &Loaded,
    agent_count: Option<u32>,
    at: Option<String>,
    sides: &[Side<'_>],
) -> Option<Note> {
    let work = |(topology, runs): &Side<'_>| {
        let of_runs = runs.iter().map(|run| run.summary.figures.cpu().cpu_s(&[Payer::Database]));
        let database_s = of_runs.sum::<f64>() / runs.len() as f64;
        Some((*topology, pooled_estimate(runs, MetricKey::CoordinationCpu)?.mean + database_s))
    };
    let by_work = |one: &(usize, f64), other: &(usize, f64)| one.1.total_cmp(&other.1);
    let (heavy, heavy_s) = sides.iter().filter_map(work).max_by(by_work)?;
    let (light, light_s) = sides.iter().filter_map(work).min_by(by_work)?;
    if heavy_s < UNEQUAL_FACTOR * light_s || heavy_s < light_s + UNEQUAL_S {
        return None;
    }
    let file = &loaded.file;
    let name = |topology: usize| file.topology[topology].name.clone();
    let is_left_out = file.hub_of(light).is_none() && file.result_of(light).is_none();
    let is_own = |index: &usize| file.result_of(*index).is_some() && !file.does_stated_work(*index);
    let work = UnequalWork {
        agent_count,
        heavy: (name(heavy), heavy_s),
        light: (name(light), light_s),
        omitted_s: file.hub_result_s(heavy).filter(|result_s| is_left_out && *result_s >= UNEQUAL_S),
        with_own_work: [heavy, light].into_iter().find(is_own).map(name),
    };
    Some(Note::UnequalWork { work, at })
}

/// A note on each measured orchestrator whose work one of the `sides` does.
pub(super) fn measured_hubs(loaded: &Loaded, sides: &[Side<'_>]) -> Vec<Note> {
    let mut named = Vec::new();
    let mut notes = Vec::new();
    for (topology, _) in sides {
        let Some((preset, history)) = loaded.measured_hub(*topology) else { continue };
        let Some(cpu) = loaded.scenario.cpu_of(&loaded.scenario.topologies[*topology]) else { continue };
        if named.contains(&(&preset.name, history)) {
            continue;
        }
        named.push((&preset.name, history));
        let CallWork { process_call_count, database_call_count, .. } = cpu.results.per_call;
        let call_count = f64::from(process_call_count.unwrap_or(1));
        // A database time of the user's own is that of a result, and has no place in a sentence about a call.
        let has_database = !cpu.database.is_zero() && database_call_count == process_call_count;
        notes.push(Note::MeasuredHub {
            label: preset.label.clone(),
            date: preset.date.clone(),
            cpu_s: preset.cpu_at(history).as_s() / call_count,
            database_s: has_database.then(|| cpu.database.as_s() / call_count),
            history,
            is_measured: preset.covers(history),
            is_per_call: process_call_count.is_some(),
        });
    }
    notes
}
