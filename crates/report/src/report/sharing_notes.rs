//! The notes that say what the results on reuse rest on: a fit and its range, or full buckets.

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::{MetricKey, ResourceKind};
use ceiling_study::answer::Note;
use ceiling_study::run::CellResult;
use ceiling_wording::notes::words;
use ceiling_wording::sharing::gap_of_threshold;

use super::{RunStudy, SweepStudy};

/// Full buckets are named if they cost this fraction of the steps their reuse.
const EVICTED_RATIO_MIN: f64 = 0.01;

impl SweepStudy<'_> {
    /// The notes on reuse, as sentences.
    pub fn sharing_notes(&self) -> Vec<String> {
        self.notes_on_reuse().map(|note| words(&note, &self.terms())).collect()
    }

    /// In a sweep, each kind of note describes only the first combination that has it.
    pub(super) fn notes_on_reuse(&self) -> impl Iterator<Item = Note> {
        let mut notes: [Option<Note>; 6] = Default::default();
        let mut index = 0;
        self.visit(|_, study| {
            for (first, note) in notes.iter_mut().zip(of_study(study, self.combination(index))) {
                *first = first.take().or(note);
            }
            index += 1;
        });
        notes.into_iter().flatten()
    }
}

fn of_study(study: &RunStudy<'_>, at: Option<String>) -> [Option<Note>; 6] {
    [
        gap_of_threshold(&study.loaded.scenario).map(Note::from),
        adapting_cache(study),
        full_buckets(study, at.clone()),
        still_filling(study, at.clone()),
        forecast(study, at.clone()),
        unknown_answers(study, at),
    ]
}

fn mean(cell: &CellResult, metric: MetricKey) -> f64 {
    cell.estimate_of(metric).map_or(0.0, |estimate| estimate.mean)
}

/// Names the two defaults that understate the saving of a store against a topology without one.
fn adapting_cache(study: &RunStudy<'_>) -> Option<Note> {
    let (scenario, file) = (&study.loaded.scenario, &study.loaded.file);
    let plain = file.topology.iter().find(|one| one.learning.description().is_baseline);
    let plain = plain.filter(|one| one.memory.unwrap_or(file.knowledge.memory) > 0)?;
    let has_store =
        file.topology.iter().any(|one| one.learning.description().cpu_spent_at == ResourceKind::Store);
    let compares_costs = scenario.has_prices() && has_store && scenario.behavior.reuse.queries.is_some();
    (compares_costs && !scenario.behavior.reuse.returns_answers)
        .then(|| Note::AdaptingCache { baseline: plain.name.clone() })
}

fn full_buckets(study: &RunStudy<'_>, at: Option<String>) -> Option<Note> {
    let worst = |topology: usize| {
        let evicted = |cell: &CellResult| mean(cell, MetricKey::EvictedMatches);
        let cell =
            study.of_topology(topology).max_by(|one, other| evicted(one).total_cmp(&evicted(other)))?;
        (evicted(cell) >= EVICTED_RATIO_MIN)
            .then(|| (evicted(cell), study.topology_name(cell).to_owned(), cell.cell.agent_count))
    };
    let evictions: Vec<_> = study.topologies().into_iter().filter_map(worst).collect();
    (!evictions.is_empty()).then_some(Note::FullBuckets { evictions, at })
}

/// Warns if the measurement begins before the first outcomes expire.
pub(super) fn still_filling(study: &RunStudy<'_>, at: Option<String>) -> Option<Note> {
    let scenario = &study.loaded.scenario;
    scenario.behavior.reuse.queries.filter(|_| !scenario.lasts_until_done())?;
    let lifetime = study.loaded.file.knowledge.time_to_live;
    let is_full =
        lifetime.zip(scenario.horizon.warm_up).is_some_and(|(lifetime, warm_up)| warm_up >= lifetime);
    (!is_full).then_some(Note::GrowingReuse { lifetime, at })
}

/// The reuse of queries at the agent count that the answer for `topology` reports.
pub(super) fn reuse_note(study: &RunStudy<'_>, topology: usize) -> Option<Note> {
    study.loaded.scenario.behavior.reuse.queries?;
    let cell = study.supported_sizes(topology).reported()?.cell;
    Some(Note::Reuse {
        agent_count: cell.cell.agent_count,
        ratio: cell.estimate_of(MetricKey::Reuse)?.mean,
        wrong_ratio: cell.estimate_of(MetricKey::WrongByReuse).map(|wrong| wrong.mean),
    })
}

fn forecast(study: &RunStudy<'_>, at: Option<String>) -> Option<Note> {
    let Some(sample_count) = study.loaded.scenario.behavior.reuse.queries?.sample_count else {
        return Some(Note::AssumedQueries);
    };
    Some(Note::ReuseForecast { agent_count: agents_at_end_of_data(study)?, sample_count, at })
}

/// The number of agents at which the lifetime of an outcome spans as many queries as the fit has seen. It is 0 if the
/// smallest count exceeds that, and `None` if none does.
pub(super) fn agents_at_end_of_data(study: &RunStudy<'_>) -> Option<f64> {
    let scenario = &study.loaded.scenario;
    let sample_count = f64::from(scenario.behavior.reuse.queries?.sample_count?);
    let lifetime_s = study.loaded.file.knowledge.time_to_live.map_or(f64::MAX, SimDuration::as_s);
    let size_and_queries = |cell: &CellResult| {
        let span_s = lifetime_s.min(scenario.closes_at(cell.cell.agent_count).as_s());
        let steps_per_task = mean(cell, MetricKey::Solves) / (1.0 - mean(cell, MetricKey::Reuse)).max(1e-9);
        let query_count = mean(cell, MetricKey::Throughput) * steps_per_task.max(1.0) * span_s;
        (f64::from(cell.cell.agent_count), query_count.max(1.0))
    };
    let shares =
        |cell: &&CellResult| mean(cell, MetricKey::PathsPotential) > 0.0 || cell.cell.agent_count == 1;
    let of_topology = |topology| {
        let points: Vec<(f64, f64)> =
            study.of_topology(topology).filter(shares).map(size_and_queries).collect();
        let index = points.iter().position(|(_, query_count)| *query_count > sample_count)?;
        let Some(within) = index.checked_sub(1).map(|index| points[index]) else { return Some(0.0) };
        // The queries grow like a power of the agent count.
        let fraction = libm::log(sample_count / within.1) / libm::log(points[index].1 / within.1);
        Some(within.0 * libm::pow(points[index].0 / within.0, fraction))
    };
    study.topologies().into_iter().filter_map(of_topology).reduce(f64::min)
}

fn unknown_answers(study: &RunStudy<'_>, at: Option<String>) -> Option<Note> {
    let reuse = study.loaded.scenario.behavior.reuse;
    let has_labels = reuse.knows_wrong_answers();
    (!has_labels || !reuse.knows_avoidable_work()).then_some(Note::UnknownAnswers { has_labels, at })
}
