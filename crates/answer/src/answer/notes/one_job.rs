//! The notes of an answer on one job: its speed-up and cost, what the largest count gains, and where the agents' time goes.

use ceiling_core::metrics::{MetricKey, ResourceKind, RunStatus};
use ceiling_experiment::analysis::Estimate;
use ceiling_experiment::run::{CellResult, CostBasis, has_unequal_agents, queue_loads};
use ceiling_scenario::Scenario;
use ceiling_search::judge::Violation;
use ceiling_search::search::{SizeJudgement, SupportedSizes};

use crate::answer::{Cost, Note, Observed, Speedup, VerdictLine};

/// More agents help if they make the job faster by this fraction, or by `IDEAL_GAIN_RATIO_MIN` of their ideal gain.
const GAIN_MIN: f64 = 0.1;
const IDEAL_GAIN_RATIO_MIN: f64 = 0.25;
/// A use of time is named from this fraction upward.
const NAMED_RATIO_MIN: f64 = 0.005;
const TIME_USES: [MetricKey; 6] = [
    MetricKey::UsefulTime,
    MetricKey::DuplicatedTime,
    MetricKey::RedoneTime,
    MetricKey::WastedTime,
    MetricKey::ReadingTime,
    MetricKey::WaitingTime,
];

/// There are no notes unless the scenario is one job.
pub(super) fn notes(observed: &Observed<'_>, line: &VerdictLine) -> Vec<Note> {
    let scenario = observed.scenario();
    if !scenario.is_one_job() {
        return Vec::new();
    }
    let mut notes = observed.counts().map(|counts| of_counts(scenario, &counts.sizes)).unwrap_or_default();
    notes.retain(|note| match note {
        Note::FailsWithMore { agent_count } => !line.says_fails(&observed.count(*agent_count)),
        _ => true,
    });
    notes.extend(quota(observed));
    notes
}

fn of_counts(scenario: &Scenario, sizes: &SupportedSizes<'_>) -> Vec<Note> {
    let cells: Vec<&CellResult> = sizes.all.iter().map(|size| size.cell).collect();
    let done = finished(sizes);
    let notes = match last_helpful(&done) {
        Some(index) => [
            speedup(scenario, done[index]),
            larger_counts(done[index], &done[index + 1..], &cells),
            time_use(done[index]).filter(|_| done[index].cell.agent_count > 1 || done.len() == 1),
            done[index + 1..].last().and_then(|cell| time_use(cell)),
        ],
        None => [
            cells.last().and_then(|cell| cost_of_failure(scenario, cell)),
            None,
            None,
            cells.last().and_then(|cell| time_use(cell)),
        ],
    };
    notes.into_iter().flatten().collect()
}

/// The time for the job near the result of a search, with the utilization of its fullest quota, if it has one.
fn quota(observed: &Observed<'_>) -> Option<Note> {
    let nearest = observed.simulated(observed.found()?.nearest_evaluation()?)?;
    let loads = queue_loads(nearest.runs).into_iter().map(|load| load.resource);
    let quotas =
        loads.filter(|one| matches!(one.kind, ResourceKind::ProviderTokens | ResourceKind::ProviderRequests));
    let quota = quotas.max_by(|one, other| one.utilization.total_cmp(&other.utilization))?;
    let time_s = nearest.estimate(MetricKey::BacklogDoneMax)?.mean;
    Some(Note::QuotaOfBacklog { agent_count: nearest.agent_count, time_s, quota })
}

/// The cells of a topology that finish the job without losing work or updates.
fn finished<'a>(sizes: &SupportedSizes<'a>) -> Vec<&'a CellResult> {
    let loses_updates = |size: &SizeJudgement<'_>| {
        size.judgement.violations.iter().any(|one| matches!(one, Violation::LostUpdates(_)))
    };
    sizes
        .all
        .iter()
        .filter(|size| size.cell.has_finished_job() && !loses_updates(size))
        .map(|size| size.cell)
        .collect()
}

/// The index of the first cell that no larger simulated count beats.
fn last_helpful(done: &[&CellResult]) -> Option<usize> {
    (0..done.len()).find(|index| done[index + 1..].iter().all(|more| !helps(done[*index], more)))
}

/// The agent count of a topology that no larger simulated count beats, unless it is the largest one simulated.
pub(in crate::answer) fn helpful_count_max(scenario: &Scenario, sizes: &SupportedSizes<'_>) -> Option<u32> {
    let done = finished(sizes);
    Some(done[last_helpful(&done)?].cell.agent_count).filter(|count| *count < scenario.agents.of_last_cell())
}

/// How many times as fast `more` agents are as `fewer`, paired by replicate.
fn gain(fewer: &CellResult, more: &CellResult) -> Option<Estimate> {
    let times = |cell: &CellResult| cell.values_of(MetricKey::BacklogDoneMax).into_iter();
    Estimate::of_ratio(&times(fewer).zip(times(more)).collect::<Vec<_>>())
}

/// The least [`gain`] that counts as help.
fn gain_min(fewer: &CellResult, more: &CellResult) -> f64 {
    let ideal = f64::from(more.cell.agent_count) / f64::from(fewer.cell.agent_count) - 1.0;
    1.0 + GAIN_MIN.min(IDEAL_GAIN_RATIO_MIN * ideal)
}

fn helps(fewer: &CellResult, more: &CellResult) -> bool {
    gain(fewer, more).is_some_and(|gain| gain.mean > gain_min(fewer, more))
}

fn speedup(scenario: &Scenario, cell: &CellResult) -> Option<Note> {
    let agent_count = cell.cell.agent_count;
    let fewer_count = scenario.agent_count_min();
    let total = cell.estimate_of(MetricKey::TotalCost);
    let Some(gain) = cell.estimate_of(MetricKey::Speedup).filter(|_| agent_count > fewer_count) else {
        let failing_count =
            (agent_count > fewer_count && scenario.recording.is_none()).then_some(fewer_count);
        let cost = Cost::OfJob { agent_count, total, failing_count };
        return (total.is_some() || failing_count.is_some()).then_some(Note::Cost { cost });
    };
    Some(Note::Speedup {
        speedup: Speedup {
            agent_count,
            fewer_count,
            gain,
            cost: relative_cost(cell).zip(CostBasis::of(cell)),
        },
        total,
        has_unequal_agents: has_unequal_agents(scenario),
        has_posts: scenario.cascades().has_posts_to_others(),
    })
}

fn relative_cost(cell: &CellResult) -> Option<f64> {
    Some(cell.estimate_of(MetricKey::RelativeCost)?.mean)
}

/// How little the largest of the counts `beyond` the `useful` one gains. `all` also has the cells in which work fails.
fn larger_counts(useful: &CellResult, beyond: &[&CellResult], all: &[&CellResult]) -> Option<Note> {
    let fewer_count = useful.cell.agent_count;
    let Some(most) = beyond.last() else {
        let next = all.iter().find(|cell| cell.cell.agent_count > fewer_count)?;
        return Some(Note::FailsWithMore { agent_count: next.cell.agent_count });
    };
    let factor = relative_cost(most).zip(relative_cost(useful)).map(|(more, own)| more / own);
    let cost = factor.zip(CostBasis::of(most));
    let speedup =
        Speedup { agent_count: most.cell.agent_count, fewer_count, gain: gain(useful, most)?, cost };
    Some(Note::FurtherSpeedup { speedup })
}

fn time_use(cell: &CellResult) -> Option<Note> {
    let all = TIME_USES.into_iter().filter_map(|metric| Some((metric, cell.estimate_of(metric)?.mean)));
    let ratios: Vec<(MetricKey, f64)> = all.filter(|(_, ratio)| *ratio >= NAMED_RATIO_MIN).collect();
    (!ratios.is_empty()).then_some(Note::TimeUse { agent_count: cell.cell.agent_count, ratios })
}

/// The cost of a job that fails or does not end.
fn cost_of_failure(scenario: &Scenario, cell: &CellResult) -> Option<Note> {
    let agent_count = cell.cell.agent_count;
    let total = cell.estimate_of(MetricKey::TotalCost)?;
    let cost = match cell.status() == RunStatus::Complete || scenario.lasts_until_done() {
        true => Cost::OfJob { agent_count, total: Some(total), failing_count: None },
        false => {
            Cost::OfStart { agent_count, total, duration_s: scenario.length().closes_at(agent_count).as_s() }
        }
    };
    Some(Note::Cost { cost })
}
