//! The notes on reuse: what it does and saves, and what those results rest on.

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::{MetricKey, ResourceKind};
use ceiling_experiment::run::closes_at;
use ceiling_scenario::{HitFile, Loaded};
use ceiling_search::judge::Support;

use super::threshold::gap_of_threshold;
use crate::answer::{Note, Observed, Remark, Simulated, VerdictLine};

/// Full buckets are named if they cost this fraction of the steps their reuse.
const EVICTED_RATIO_MIN: f64 = 0.01;

/// What a topology saves or, if its verdict says that, the details and the verdict on its load.
pub(super) fn of_saving(observed: &Observed<'_>) -> Vec<Note> {
    let Some(saving) = &observed.saving else { return Vec::new() };
    if !observed.asks_for_saving() {
        return vec![Note::Saving { agent_count: saving.agent_count, saved: Box::new(saving.saved) }];
    }
    let line = VerdictLine::on_load(observed);
    let is_minor = saving.support == Support::Supported && !line.remarks.iter().any(Remark::is_of_ceiling);
    let displaced = saving.objection().is_none().then(|| Note::Displaced { line: Box::new(line), is_minor });
    [saving.details(None)].into_iter().chain(displaced).collect()
}

/// The reuse of queries at the load of the answer.
pub(super) fn notes(observed: &Observed<'_>) -> Vec<Note> {
    let of_runs = |focus: Simulated<'_>| {
        Some(Note::Reuse {
            load: focus.load.clone(),
            ratio: focus.estimate(MetricKey::Reuse)?.mean,
            wrong_ratio: focus.estimate(MetricKey::WrongByReuse).map(|wrong| wrong.mean),
        })
    };
    let scenario = observed.scenario();
    let reuses = scenario.workload.queries.is_some() && scenario.topologies[observed.topology].reuses();
    Vec::from_iter(observed.focus().filter(|_| reuses).and_then(of_runs))
}

/// What the results on reuse rest on.
pub(in crate::answer) fn shared(all: &[Observed<'_>]) -> Vec<Note> {
    let Some(first) = all.first() else { return Vec::new() };
    let loaded = first.loaded;
    let at = || first.combination.clone();
    let workload = &loaded.scenario.workload;
    let has_labels = workload.knows_wrong_answers();
    let forecast = |(agent_count, sample_count)| Note::ReuseForecast { agent_count, sample_count, at: at() };
    let notes = [
        gap_of_threshold(&loaded.scenario).map(|gap| Note::Gap { gap }),
        adapting_cache(loaded),
        full_buckets(all, at()),
        agents_at_end_of_data(all)
            .zip(workload.queries.and_then(|queries| queries.sample_count))
            .map(forecast),
        (!has_labels || !workload.knows_avoidable_work())
            .then(|| Note::UnknownAnswers { has_labels, at: at() }),
        (first.counts().is_none() && is_cache(loaded)).then_some(Note::SavingNeedsRun),
    ];
    notes.into_iter().flatten().collect()
}

/// Whether the scenario has a cache of answers, and the prices to compare it by.
pub(in crate::answer) fn is_cache(loaded: &Loaded) -> bool {
    loaded.file.knowledge.hit == HitFile::Return && loaded.scenario.billing().has_prices()
}

/// Names the two defaults that understate the saving of a store against a topology without one.
fn adapting_cache(Loaded { scenario, file, .. }: &Loaded) -> Option<Note> {
    let plain = file.topology.iter().find(|one| one.learning.description().is_baseline);
    let plain = plain.filter(|one| one.memory.unwrap_or(file.knowledge.memory) > 0)?;
    let has_store =
        file.topology.iter().any(|one| one.learning.description().cpu_spent_at == ResourceKind::Store);
    let compares_costs = scenario.billing().has_prices() && has_store && scenario.workload.queries.is_some();
    (compares_costs && file.knowledge.hit != HitFile::Return)
        .then(|| Note::AdaptingCache { baseline: plain.name.clone() })
}

fn full_buckets(all: &[Observed<'_>], at: Option<String>) -> Option<Note> {
    let worst = |observed: &Observed<'_>| {
        let evictions =
            observed.asked().into_iter().map(|one| (one.mean(MetricKey::EvictedMatches), one.load));
        let (ratio, load) = evictions.max_by(|one, other| one.0.total_cmp(&other.0))?;
        (ratio >= EVICTED_RATIO_MIN).then(|| (ratio, observed.name().to_owned(), load))
    };
    let evictions: Vec<_> = all.iter().filter_map(worst).collect();
    (!evictions.is_empty()).then_some(Note::FullBuckets { evictions, at })
}

/// The number of agents at which the lifetime of an outcome spans as many queries as the fit has seen. It is 0 if the
/// smallest count exceeds that, and `None` if none does.
pub(in crate::answer) fn agents_at_end_of_data(all: &[Observed<'_>]) -> Option<f64> {
    all.iter().filter_map(end_of_data).reduce(f64::min)
}

fn end_of_data(observed: &Observed<'_>) -> Option<f64> {
    let scenario = observed.scenario();
    let sample_count = f64::from(scenario.workload.queries?.sample_count?);
    let lifetime_s = observed.loaded.file.knowledge.time_to_live.map_or(f64::MAX, SimDuration::as_s);
    let size_and_queries = |one: Simulated<'_>| {
        let span_s = lifetime_s.min(closes_at(scenario, one.agent_count, one.runs).as_s());
        let steps_per_task = one.mean(MetricKey::Solves) / (1.0 - one.mean(MetricKey::Reuse)).max(1e-9);
        let query_count = one.mean(MetricKey::Throughput) * steps_per_task.max(1.0) * span_s;
        (f64::from(one.agent_count), query_count.max(1.0))
    };
    let shares = |one: &Simulated<'_>| one.mean(MetricKey::PathsPotential) > 0.0 || one.agent_count == 1;
    let mut points: Vec<(f64, f64)> =
        observed.asked().into_iter().filter(shares).map(size_and_queries).collect();
    points.sort_by(|one, other| one.0.total_cmp(&other.0));
    let index = points.iter().position(|(_, query_count)| *query_count > sample_count)?;
    let Some(within) = index.checked_sub(1).map(|index| points[index]) else { return Some(0.0) };
    // The queries grow like a power of the agent count.
    let fraction = libm::log(sample_count / within.1) / libm::log(points[index].1 / within.1);
    Some(within.0 * libm::pow(points[index].0 / within.0, fraction))
}
