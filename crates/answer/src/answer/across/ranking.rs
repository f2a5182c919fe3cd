//! Ranks topologies: by the work that they complete at their ceilings, and otherwise by their latency.

use ceiling_core::metrics::{MetricKey, RunStatus};
use ceiling_experiment::analysis::Estimate;
use ceiling_experiment::run::CellResult;
use ceiling_search::judge::{Headline, Support};
use ceiling_search::search::SizeJudgement;

use super::cores::UnequalCores;
use super::latency::{Compared, SupportedLoad, slower_notes};
use crate::answer::verdict::end_of_backlog;
use crate::answer::{Lead, Note, Observed};

/// The ranking, if at least two topologies can be compared. If unequal cores limit a topology, a warning states them. It then
/// ranks only what was measured: the latencies at one agent count, or ceilings that were all found.
pub(in crate::answer) fn notes(all: &[Observed<'_>]) -> Vec<Note> {
    let is_of_counts = |one: &Observed<'_>| one.search.as_ref().is_none_or(|search| search.axis.is_count());
    let Some(first) = all.first().filter(|first| is_of_counts(first)) else { return Vec::new() };
    let is_by_ceiling = first.is_ranked_by_search() && first.scenario().grows_with_agents();
    // The largest count that was simulated is no ceiling, so it gives no ratio.
    let ranking = match is_by_ceiling && all.iter().any(|one| one.search.is_some()) {
        true => by_ceiling(all),
        false => by_latency(all),
    };
    let cores = UnequalCores::of(all).map(UnequalCores::note);
    let is_measured = !is_by_ceiling || all.iter().all(|one| ceiling(one).is_some());
    let ranking = ranking.filter(|_| is_measured || cores.is_none());
    let supported: Vec<_> = all.iter().filter_map(supported_load).collect();
    ranking.into_iter().chain(slower_notes(first.loaded, &supported)).chain(cores).collect()
}

impl Observed<'_> {
    /// Whether topologies are compared at the results of their searches. One listed agent count is compared by latency.
    pub(super) fn is_ranked_by_search(&self) -> bool {
        self.asks_for_ceiling() || self.scenario().agents.has_several_counts()
    }
}

/// The ceiling that a search has found, unless it is in doubt or the work fails there.
fn ceiling(observed: &Observed<'_>) -> Option<Estimate> {
    let found = observed.found()?;
    found.estimate.filter(|_| {
        found.violation().is_none() && found.check().is_some_and(|one| one.judgement.doubt.is_none())
    })
}

/// The ceiling of a topology, or else the largest agent count that it supports.
fn supported_load<'a>(observed: &Observed<'a>) -> Option<SupportedLoad<'a>> {
    let answer = &observed.answer;
    let holds_at = answer.ceiling.holds_at.filter(|_| !answer.is_need)?;
    let agent_count = answer.ceiling.value.unwrap_or(holds_at);
    let runs = match observed.found().and_then(|found| found.best_near(agent_count)) {
        Some(near) => &near.runs[..],
        None => observed.at_stated_load()?.runs,
    };
    let near = Compared { topology: observed.topology, runs };
    Some(SupportedLoad { near, agent_count, throughput_hz: answer.outlook.as_ref()?.throughput_hz })
}

/// Compares the throughputs at the ceilings. Agents would be the wrong measure, because faster agents reach a limit sooner.
fn by_ceiling(all: &[Observed<'_>]) -> Option<Note> {
    let mut ranked = Vec::new();
    for observed in all {
        let Some(ceiling) = ceiling(observed) else { continue };
        let mean = observed.answer.outlook.as_ref()?.throughput_hz;
        let half_width = ceiling.half_width.map(|half_width| mean * half_width / ceiling.mean);
        ranked.push((observed, Estimate { mean, half_width, ..ceiling }));
    }
    ranked.sort_by(|one, other| other.1.mean.total_cmp(&one.1.mean));
    let ((first, best), others) = ranked.split_first()?;
    let relative = |one: &Estimate| one.half_width.map(|half_width| half_width / one.mean);
    let mut leads = Vec::new();
    for (observed, other) in others {
        let mean = best.mean / other.mean;
        let half_width =
            relative(best).zip(relative(other)).map(|(one, other)| mean * libm::hypot(one, other));
        leads.push(Lead {
            over: observed.name().to_owned(),
            ratio: Estimate { mean, half_width, ..*best },
            range: ratios_in_range([first, observed], |headline| headline.throughput_hz),
            is_lower_bound: false,
            cause: None,
        });
    }
    let is_partial = ranked.len() < all.len();
    (!leads.is_empty()).then(|| Note::RankingByCeiling { best: first.name().to_owned(), leads, is_partial })
}

/// The lowest and the highest ratio of a headline number in two topologies, with the same inputs at the ends of their ranges.
fn ratios_in_range(pair: [&Observed<'_>; 2], number: fn(&Headline) -> Option<f64>) -> Option<[f64; 2]> {
    let [one, other] = pair.map(|observed| observed.answer.basis.range.as_ref());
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

/// Compares the mean latency, or the time to finish a backlog, at the largest listed agent count. Runs are paired by replicate.
fn by_latency(all: &[Observed<'_>]) -> Option<Note> {
    let loaded = all.first()?.loaded;
    let count = loaded.scenario.agents.of_last_cell();
    let metric = end_of_backlog(&loaded.scenario).unwrap_or(MetricKey::TaskLatencyMean);
    let mut ranked: Vec<_> = all.iter().filter_map(|one| with_mean(one, count, metric)).collect();
    ranked.sort_by(|one, other| one.2.total_cmp(&other.2));
    let ((first, best, _), others) =
        ranked.split_first().filter(|((_, cell, _), _)| cell.status() != RunStatus::NoSteadyState)?;
    let is_reported = |one: &Observed<'_>| one.stated_load().1 == count;
    let mut leads = Vec::new();
    for (observed, cell, _) in others {
        let pairs: Vec<(f64, f64)> = cell.values_of(metric).into_iter().zip(best.values_of(metric)).collect();
        let range = ratios_in_range([observed, first], |headline| headline.time_s);
        leads.extend(Estimate::of_ratio(&pairs).map(|ratio| Lead {
            over: observed.name().to_owned(),
            ratio,
            range: range.filter(|_| is_reported(observed) && is_reported(first)),
            is_lower_bound: cell.status() == RunStatus::NoSteadyState,
            cause: compared(cell).difference(compared(best), loaded),
        }));
    }
    (!leads.is_empty()).then(|| Note::RankingByLatency {
        best: first.name().to_owned(),
        leads,
        agent_count: count,
        is_of_backlog: metric != MetricKey::TaskLatencyMean,
    })
}

/// The cell of a topology with `agent_count` agents, and its mean. Work that fails can look fast, and so has none.
fn with_mean<'a, 'b>(
    observed: &'b Observed<'a>,
    agent_count: u32,
    metric: MetricKey,
) -> Option<(&'b Observed<'a>, &'a CellResult, f64)> {
    let SizeJudgement { cell, judgement } =
        observed.counts()?.sizes.all.last().filter(|size| size.agent_count() == agent_count)?;
    let fails = judgement.support() == Support::Unsupported
        && judgement.violations.iter().any(|one| !one.is_overload());
    Some((observed, cell, cell.estimate_of(metric).filter(|_| !fails)?.mean))
}

fn compared(cell: &CellResult) -> Compared<'_> {
    Compared { topology: cell.cell.topology, runs: &cell.runs }
}
