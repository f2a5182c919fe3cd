//! The notes that say whether a comparison is fair: where its hub's CPU time comes from, how many cores each topology
//! keeps busy, and whether all do the same coordination work.

use ceiling_core::metrics::MetricKey;
use ceiling_numbers::significant;
use ceiling_scenario::Loaded;
use ceiling_scenario::internal::HubPresets;
use ceiling_study::analysis::Estimate;
use ceiling_study::experiment::{RunResult, pooled_estimate};
use ceiling_study::internal::Support;
use ceiling_wording::notation::Notation;
use ceiling_wording::phrases::{agents, integer};

use super::{Study, SweepStudy};

/// Coordination work differs much if it differs by this factor, and by this many seconds per task.
const UNEQUAL_FACTOR: f64 = 2.0;
const UNEQUAL_S: f64 = 0.000_5;

/// The most measured hubs that the answer of a sweep names.
const HUB_COUNT_MAX: usize = 5;

/// A topology, and the runs by which it is compared.
pub(super) type Side<'a> = (usize, &'a [RunResult]);

impl SweepStudy<'_> {
    /// The notes on CPU. Those of a sweep describe its first combination, or the first in which the work is unequal.
    pub(super) fn cpu_notes(&self) -> Vec<String> {
        let (mut hubs, mut cores, mut unequal, mut index) = (Vec::new(), None, None, 0);
        self.visit(|_, study| {
            let setting = if self.is_swept() {
                format!(" (at {})", self.loaded.short_words(index))
            } else {
                String::new()
            };
            index += 1;
            for note in measured_hubs(study.loaded, &study.topologies()) {
                hubs.extend((!hubs.contains(&note) && hubs.len() < HUB_COUNT_MAX).then_some(note));
            }
            let Some(count) = unequal.is_none().then(|| compared_count(study)).flatten() else { return };
            let cells = study.cells.iter().filter(|cell| cell.cell.agent_count == count);
            let sides: Vec<Side<'_>> = cells.map(|cell| (cell.cell.topology, &cell.runs[..])).collect();
            if index == 1 {
                cores = cores_note(study.loaded, &format!("with {}{setting}", agents(count)), &sides);
            }
            unequal = unequal_work(study.loaded, &setting, &sides);
        });
        hubs.into_iter().chain(cores).chain(unequal).collect()
    }
}

/// The largest agent count that all topologies support, or else the one with the best chance. A saturated topology does
/// less work, and would look cheap.
fn compared_count(study: &Study<'_>) -> Option<u32> {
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

fn core_count(count: f64) -> String {
    match count {
        100.0.. => integer(count.round()),
        0.01.. => significant(count, 2),
        _ if count > 0.0 => "<0.01".to_owned(),
        _ => "0".to_owned(),
    }
}

/// Lists the busy cores of the compared topologies. `place` is such as `with 100 agents`.
pub(super) fn cores_note(loaded: &Loaded, place: &str, sides: &[Side<'_>]) -> Option<String> {
    let of_side = |side: &Side<'_>| {
        Some(format!(
            "{} in `{}`",
            core_count(busy_cores(loaded, *side)?.mean),
            loaded.scenario.topologies[side.0].name
        ))
    };
    let all: Vec<String> = sides.iter().filter_map(of_side).collect();
    let has_database = loaded.scenario.cpu.iter().any(|cpu| !cpu.database.is_zero());
    let database = if has_database { ", including a separate database" } else { "" };
    (sides.len() > 1 && !all.is_empty())
        .then(|| format!("Busy cores in total {place}{database}: {}.", all.join(", ")))
}

/// Names the topologies with the most and the least coordination work per task, if they differ much.
pub(super) fn unequal_work(loaded: &Loaded, setting: &str, sides: &[Side<'_>]) -> Option<String> {
    let work = |(topology, runs): &Side<'_>| {
        let cpu = loaded.scenario.cpu_of(&loaded.scenario.topologies[*topology]);
        let database_s = cpu.map_or(0.0, |cpu| cpu.database.as_s());
        Some((*topology, pooled_estimate(runs, MetricKey::CoordinationCpu)?.mean + database_s))
    };
    let by_work = |one: &(usize, f64), other: &(usize, f64)| one.1.total_cmp(&other.1);
    let (heavy, heavy_s) = sides.iter().filter_map(work).max_by(by_work)?;
    let (light, light_s) = sides.iter().filter_map(work).min_by(by_work)?;
    if heavy_s < UNEQUAL_FACTOR * light_s || heavy_s < light_s + UNEQUAL_S {
        return None;
    }
    let (file, time) = (&loaded.file, |seconds: f64| Notation::Seconds.number(seconds, 2));
    let [heavy_name, light_name] = [heavy, light].map(|topology| &file.topology[topology].name);
    let is_left_out = file.hub_of(light).is_none() && file.result_of(light).is_none();
    let result_s = file.hub_result_s(heavy).filter(|result_s| is_left_out && *result_s >= UNEQUAL_S);
    let cause = result_s.map(|result_s| {
        format!(
            "\n  Nobody does the hub's {} per result in `{light_name}`. To compare the same work, state it in `[workload.result]`.",
            time(result_s)
        )
    });
    let is_own = |index: &usize| file.result_of(*index).is_some() && !file.does_stated_work(*index);
    let own = [heavy, light].into_iter().find(is_own).map(|index| &file.topology[index].name);
    let cause =
        cause.or(own.map(|name| format!("\n  The hub of `{name}` replaces the stated work with its own.")));
    Some(format!(
        "The coordination work per task is unequal{setting}: {} in `{heavy_name}`, but {} in `{light_name}`.{}",
        time(heavy_s),
        if light_s > 0.0 { time(light_s) } else { "none".to_owned() },
        cause.unwrap_or_default()
    ))
}

/// A sentence on each measured orchestrator whose work one of the `topologies` does.
pub(super) fn measured_hubs(loaded: &Loaded, topologies: &[usize]) -> Vec<String> {
    let of_topology = |topology: &usize| {
        let (result, (preset, history)) =
            (loaded.file.result_of(*topology)?, loaded.measured_hub(*topology)?);
        let is_measured = preset.history.last() >= Some(&history);
        let time = |seconds: f64| Notation::Seconds.number(seconds, 2);
        let database = result.database_cpu.map(|cpu| format!(" (and {} in a database)", time(cpu.as_s())));
        Some(format!(
            "A result takes {} of CPU{}: {}, {} messages, {} {}.",
            time(preset.cpu_at(history).as_s()),
            database.unwrap_or_default(),
            preset.label,
            integer(history),
            if is_measured { "measured on" } else { "extrapolated from" },
            HubPresets::all().date
        ))
    };
    let mut notes: Vec<String> = Vec::new();
    for note in topologies.iter().filter_map(of_topology) {
        notes.extend((!notes.contains(&note)).then_some(note));
    }
    notes
}
