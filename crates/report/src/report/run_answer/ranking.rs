//! One sentence that ranks the topologies of a run: by the work that they complete at their ceilings, and otherwise by their latency.

use ceiling_core::metrics::{MetricKey, RunStatus};
use ceiling_core::quantities::listed;
use ceiling_study::analysis::Estimate;
use ceiling_study::experiment::CellResult;
use ceiling_study::internal::Support;
use ceiling_wording::notation::ceiling_estimate;
use ceiling_wording::phrases::{agents, in_own_noun};

use super::backlog::end_of_backlog;
use crate::report::Study;
use crate::report::ranking::MARGIN_RATIO;
use crate::report::unequal_cores::UnequalCores;

/// The sentence compares the best topology with at most this many others.
const OTHER_COUNT_MAX: usize = 3;

/// Returns `None` if fewer than two topologies can be compared. If unequal cores limit a topology, the text states them. It then
/// ranks only what was measured: the latencies at one agent count, or ceilings that were all found.
pub(super) fn ranking_sentence(study: &Study<'_>) -> Option<String> {
    let scenario = &study.loaded.scenario;
    let is_by_ceiling = scenario.agent_counts.len() > 1 && scenario.grows_with_agents();
    let ranking = is_by_ceiling.then(|| by_ceiling(study)).flatten().or_else(|| by_latency(study));
    let ranking = ranking.map(|sentence| in_own_noun(scenario, sentence));
    let Some(cores) = UnequalCores::of(study) else { return ranking };
    let cores = cores.text(|names| listed(names, "and"));
    let has_ceiling =
        |topology| study.supported_sizes(topology).found.is_some_and(|found| found.estimate.is_some());
    let is_measured = !is_by_ceiling || study.topologies().into_iter().all(has_ceiling);
    Some(match ranking.filter(|_| is_measured) {
        Some(ranking) => format!("{ranking} The cores that process results are unequal {cores}."),
        None => format!("No ranking, because the cores that process results are unequal {cores}."),
    })
}

fn name(study: &Study<'_>, topology: usize) -> String {
    study.loaded.scenario.topologies[topology].name.clone()
}

/// Joins the comparisons with the other topologies, which are in order of rank.
fn joined(mut clauses: Vec<String>) -> Option<String> {
    let omitted_count = clauses.split_off(clauses.len().min(OTHER_COUNT_MAX)).len();
    let last = clauses.pop()?;
    let all = if clauses.is_empty() { last } else { format!("{} and {last}", clauses.join(", ")) };
    Some(if omitted_count > 0 { format!("{all}, ahead of {omitted_count} more") } else { all })
}

/// Compares the throughputs at the ceilings. Agents would be the wrong measure, because faster agents reach a limit sooner.
fn by_ceiling(study: &Study<'_>) -> Option<String> {
    let (mut bounded, mut unbounded) = (Vec::new(), Vec::new());
    for topology in study.topologies() {
        let sizes = study.supported_sizes(topology);
        let mean = sizes.outlook()?.throughput_hz;
        match sizes.found.and_then(|found| found.estimate) {
            Some(ceiling) => {
                let half_width = ceiling.half_width.map(|half_width| mean * half_width / ceiling.mean);
                bounded.push((topology, Estimate { mean, half_width, ..ceiling }));
            }
            // A ceiling that is only bracketed has no interval.
            None if sizes.beyond().is_some() || sizes.last().is_none() => return None,
            None => unbounded.push((topology, mean)),
        }
    }
    bounded.sort_by(|one, other| other.1.mean.total_cmp(&one.1.mean));
    let highest = bounded.first()?.1;
    let (subject, best, others) = match unbounded.iter().map(|(_, hz)| *hz).reduce(f64::min) {
        None => {
            (format!("At its ceiling, `{}` completes", name(study, bounded[0].0)), highest, &bounded[1..])
        }
        Some(least_hz) if least_hz > highest.mean => {
            let names: Vec<String> = unbounded.iter().map(|(topology, _)| name(study, *topology)).collect();
            let names: Vec<&str> = names.iter().map(String::as_str).collect();
            let subject = match names.len() {
                1 => format!("`{}` completes", names[0]),
                2 | 3 => format!("{} complete", listed(&names, "and")),
                count => format!("{count} topologies complete"),
            };
            (
                subject + " at least",
                Estimate { mean: least_hz, half_width: Some(0.0), ..highest },
                &bounded[..],
            )
        }
        Some(_) => return None,
    };
    let clause = |(index, (topology, other)): (usize, &(usize, Estimate))| {
        let relative = |one: &Estimate| one.half_width.map(|half_width| half_width / one.mean);
        let mean = best.mean / other.mean;
        let half_width =
            relative(&best).zip(relative(other)).map(|(one, other)| mean * libm::hypot(one, other));
        let factor = match mean - 1.0 <= half_width.unwrap_or(0.0).max(MARGIN_RATIO) {
            true if !unbounded.is_empty() => String::new(),
            true => "about ".to_owned(),
            false => format!("{} times ", ceiling_estimate(Estimate { mean, half_width, ..best })),
        };
        format!("{factor}as many{} as `{}`", if index == 0 { " tasks" } else { "" }, name(study, *topology))
    };
    Some(format!("{subject} {}.", joined(others.iter().enumerate().map(clause).collect())?))
}

/// Compares the mean latency, or the time to finish a backlog, at the largest agent count. Runs are paired by replicate.
fn by_latency(study: &Study<'_>) -> Option<String> {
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
    let clause = |(cell, _): &(&CellResult, f64)| {
        let pairs: Vec<(f64, f64)> = cell.values_of(metric).into_iter().zip(best.values_of(metric)).collect();
        let bound = if cell.status() == RunStatus::NoSteadyState { "at least " } else { "" };
        let ratio = ceiling_estimate(Estimate::of_ratio(&pairs)?);
        Some(format!("{bound}{ratio} times as fast as `{}`", name(study, cell.cell.topology)))
    };
    let clauses = joined(all[1..].iter().filter_map(clause).collect())?;
    let measure =
        if metric == MetricKey::TaskLatencyMean { "mean latency" } else { "the time for the backlog" };
    Some(format!("By {measure} with {}, `{}` is {clauses}.", agents(count), name(study, best.cell.topology)))
}
