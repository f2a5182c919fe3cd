//! Ranks the topologies of a run: by the work that they complete at their ceilings, and otherwise by their latency.

use ceiling_core::metrics::{MetricKey, RunStatus};
use ceiling_study::analysis::Estimate;
use ceiling_study::answer::{Lead, Note};
use ceiling_study::judge::{Headline, Support};
use ceiling_study::run::CellResult;

use super::backlog::end_of_backlog;
use crate::report::RunStudy;
use crate::report::latency_difference::{Compared, SupportedLoad, slower_notes};
use crate::report::unequal_cores::UnequalCores;

/// The ranking, if at least two topologies can be compared. If unequal cores limit a topology, a warning states them. It then
/// ranks only what was measured: the latencies at one agent count, or ceilings that were all found.
pub(super) fn notes(study: &RunStudy<'_>) -> Vec<Note> {
    let scenario = &study.loaded.scenario;
    let is_by_ceiling = scenario.agent_counts.len() > 1 && scenario.grows_with_agents();
    let is_bounded = |topology: &usize| study.supported_sizes(*topology).found.is_some();
    // The largest count that was simulated is no ceiling, so it gives no ratio.
    let ranking = match study.topologies().iter().any(is_bounded) && is_by_ceiling {
        true => by_ceiling(study),
        false => by_latency(study),
    };
    let cores = UnequalCores::of(study).map(UnequalCores::note);
    let has_ceiling =
        |topology| study.supported_sizes(topology).found.is_some_and(|found| found.estimate.is_some());
    let is_measured = !is_by_ceiling || study.topologies().into_iter().all(has_ceiling);
    let ranking = ranking.filter(|_| is_measured || cores.is_none());
    let supported: Vec<_> =
        study.topologies().into_iter().filter_map(|one| supported_load(study, one)).collect();
    ranking.into_iter().chain(slower_notes(study.loaded, &supported)).chain(cores).collect()
}

/// The ceiling of a topology, or else the largest agent count that it supports.
fn supported_load<'a>(study: &'a RunStudy<'_>, topology: usize) -> Option<SupportedLoad<'a>> {
    let sizes = study.supported_sizes(topology);
    let largest = sizes.largest().filter(|_| sizes.grows)?.cell;
    let answer = sizes.answer()?;
    let near = sizes.found.and_then(|found| found.best_near(answer.ceiling.value?));
    Some(SupportedLoad {
        near: Compared { topology, runs: near.map_or(&largest.runs, |near| &near.runs) },
        agent_count: answer.ceiling.value.unwrap_or(largest.cell.agent_count.into()),
        throughput_hz: answer.outlook?.throughput_hz,
    })
}

fn compared(cell: &CellResult) -> Compared<'_> {
    Compared { topology: cell.cell.topology, runs: &cell.runs }
}

fn name(study: &RunStudy<'_>, topology: usize) -> String {
    study.loaded.scenario.topologies[topology].name.clone()
}

/// Compares the throughputs at the ceilings. Agents would be the wrong measure, because faster agents reach a limit sooner.
fn by_ceiling(study: &RunStudy<'_>) -> Option<Note> {
    let mut all = Vec::new();
    for topology in study.topologies() {
        let sizes = study.supported_sizes(topology);
        let Some(ceiling) = sizes.found.and_then(|found| found.estimate) else { continue };
        let mean = sizes.outlook()?.throughput_hz;
        let half_width = ceiling.half_width.map(|half_width| mean * half_width / ceiling.mean);
        all.push((topology, Estimate { mean, half_width, ..ceiling }));
    }
    all.sort_by(|one, other| other.1.mean.total_cmp(&one.1.mean));
    let ((first, best), others) = all.split_first()?;
    let relative = |one: &Estimate| one.half_width.map(|half_width| half_width / one.mean);
    let mut leads = Vec::new();
    for (topology, other) in others {
        let mean = best.mean / other.mean;
        let half_width =
            relative(best).zip(relative(other)).map(|(one, other)| mean * libm::hypot(one, other));
        leads.push(Lead {
            over: name(study, *topology),
            ratio: Estimate { mean, half_width, ..*best },
            range: ratios_in_range(study, [*first, *topology], |headline| headline.throughput_hz),
            is_lower_bound: false,
            cause: None,
        });
    }
    let is_partial = all.len() < study.topologies().len();
    (!leads.is_empty()).then(|| Note::RankingByCeiling { best: name(study, *first), leads, is_partial })
}

/// The lowest and the highest ratio of a headline number in two topologies, with the same inputs at the ends of their ranges.
fn ratios_in_range(
    study: &RunStudy<'_>,
    pair: [usize; 2],
    number: fn(&Headline) -> Option<f64>,
) -> Option<[f64; 2]> {
    let [one, other] =
        pair.map(|topology| study.found.iter().find(|one| one.topology == topology)?.basis.range.as_ref());
    let (one, other) = one.zip(other)?;
    let pairs = one
        .ends
        .iter()
        .filter_map(|(corner, end)| Some((end, &other.ends.iter().find(|(own, _)| own == corner)?.1)));
    let ratios: Vec<f64> = pairs
        .chain([(&one.central, &other.central)])
        .filter_map(|(one, other)| Some(number(one)? / number(other)?))
        .collect();
    Some([ratios.iter().copied().reduce(f64::min)?, ratios.iter().copied().reduce(f64::max)?])
}

/// Compares the mean latency, or the time to finish a backlog, at the largest agent count. Runs are paired by replicate.
fn by_latency(study: &RunStudy<'_>) -> Option<Note> {
    let count = *study.loaded.scenario.agent_counts.last()?;
    let metric = end_of_backlog(study.loaded).unwrap_or(MetricKey::TaskLatencyMean);
    let cells = study.cells.iter().filter(|cell| cell.cell.agent_count == count);
    let mut all: Vec<(&CellResult, f64)> =
        cells.filter_map(|cell| Some((cell, cell.estimate_of(metric)?.mean))).collect();
    all.sort_by(|one, other| one.1.total_cmp(&other.1));
    let fails = |cell: &CellResult| {
        let sizes = study.supported_sizes(cell.cell.topology);
        let size = sizes.all.last().filter(|size| size.judgement.support() == Support::Unsupported);
        size.is_some_and(|size| size.judgement.violations.iter().any(|one| !one.is_overload()))
    };
    // Work that fails or piles up can look fast.
    all.retain(|(cell, _)| !fails(cell));
    let (best, _) = all.first().filter(|(cell, _)| cell.status() != RunStatus::NoSteadyState)?;
    let is_reported = |cell: &CellResult| {
        study.supported_sizes(cell.cell.topology).reported().is_some_and(|size| size.agent_count() == count)
    };
    let mut leads = Vec::new();
    for (cell, _) in &all[1..] {
        let pairs: Vec<(f64, f64)> = cell.values_of(metric).into_iter().zip(best.values_of(metric)).collect();
        let range =
            ratios_in_range(study, [cell.cell.topology, best.cell.topology], |headline| headline.time_s);
        leads.extend(Estimate::of_ratio(&pairs).map(|ratio| Lead {
            over: name(study, cell.cell.topology),
            ratio,
            range: range.filter(|_| is_reported(cell) && is_reported(best)),
            is_lower_bound: cell.status() == RunStatus::NoSteadyState,
            cause: compared(cell).difference(compared(best), study.loaded),
        }));
    }
    (!leads.is_empty()).then(|| Note::RankingByLatency {
        best: name(study, best.cell.topology),
        leads,
        agent_count: count,
        is_of_backlog: metric != MetricKey::TaskLatencyMean,
    })
}
