//! The lines of an answer on one job: its speed-up and cost, what the largest count gains, and where the agents' time goes.

use ceiling_core::metrics::{MetricKey, RunStatus};
use ceiling_study::analysis::Estimate;
use ceiling_study::experiment::CellResult;
use ceiling_study::internal::{Caveat, CostBasis, SizeJudgement, Violation, has_unequal_agents};
use ceiling_wording::caveats::sentence;
use ceiling_wording::form::Rank;
use ceiling_wording::metrics::TIME_USES;
use ceiling_wording::notation::{Notation, ceiling_estimate, money};
use ceiling_wording::phrases::{agents, duration, integer};

use super::backlog::has_other_limit;
use crate::report::Study;

/// More agents help if they make the job faster by this fraction, or by `IDEAL_GAIN_RATIO_MIN` of their ideal gain.
const GAIN_MIN: f64 = 0.1;
const IDEAL_GAIN_RATIO_MIN: f64 = 0.25;
/// Below this gain, more agents are described as slower.
const SLOWER_GAIN_MAX: f64 = 0.9;
/// A use of time is named from this fraction upward.
const NAMED_RATIO_MIN: f64 = 0.005;

/// The notes on one topology. There are none unless the scenario is one job.
pub(super) fn lines(study: &Study<'_>, topology: usize) -> Vec<(Rank, String)> {
    if !study.loaded.scenario.is_one_job() {
        return Vec::new();
    }
    let cells: Vec<&CellResult> = study.of_topology(topology).collect();
    let done = finished(study, topology);
    let lines = match last_helpful(&done) {
        Some(index) => [
            speedup(study, done[index]),
            larger_counts(done[index], &done[index + 1..], &cells),
            time_use(done[index]).filter(|_| done[index].cell.agent_count > 1 || done.len() == 1),
            done[index + 1..].last().and_then(|cell| time_use(cell)),
        ],
        None => [
            cells.last().and_then(|cell| cost_of_failure(study, cell)),
            None,
            None,
            cells.last().and_then(|cell| time_use(cell)),
        ],
    };
    // The table has the uses of time.
    let ranked = [Rank::Result, Rank::Result, Rank::Detail, Rank::Detail].into_iter().zip(lines);
    let all = ranked.chain([(Rank::Warning, caveats(study, topology))]);
    all.filter_map(|(rank, line)| Some((rank, line?))).collect()
}

/// The cells of a topology that finish the job without losing work or updates.
fn finished<'a>(study: &'a Study<'_>, topology: usize) -> Vec<&'a CellResult> {
    let loses_updates = |size: &SizeJudgement<'_>| {
        size.judgement.violations.iter().any(|one| matches!(one, Violation::LostUpdates(_)))
    };
    let sizes = study.supported_sizes(topology).all;
    sizes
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
#[cfg(feature = "charts")]
pub(in crate::report) fn helpful_count_max(study: &Study<'_>, topology: usize) -> Option<u32> {
    let done = finished(study, topology);
    Some(done[last_helpful(&done)?].cell.agent_count)
        .filter(|count| Some(count) < study.loaded.scenario.agent_counts.last())
}

/// The caveats on posts and on measured CPU times at the largest agent count, unless the answer on a requirement has them.
fn caveats(study: &Study<'_>, topology: usize) -> Option<String> {
    let sizes = study.supported_sizes(topology);
    let size = sizes.all.last().filter(|_| !has_other_limit(study.loaded, MetricKey::BacklogDoneMax))?;
    let applies = |caveat: &&Caveat| {
        matches!(caveat, Caveat::DroppedMessages(_) | Caveat::CutCascades(_) | Caveat::BeyondMeasured(_))
    };
    let all: Vec<String> = size.judgement.caveats.iter().filter(applies).map(sentence).collect();
    (!all.is_empty()).then(|| all.join(" "))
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

/// What a relative cost compares, as a noun.
pub(in crate::report) fn cost_noun(cell: &CellResult) -> Option<&'static str> {
    Some(match CostBasis::of(cell)? {
        CostBasis::Money => "cost",
        CostBasis::Tokens => "tokens",
        CostBasis::WorkTime => "working time",
    })
}

/// A `gain` in speed as a phrase, such as `are 2.00 times as fast as`.
fn compared(gain: Estimate) -> String {
    let inverse = Estimate {
        mean: 1.0 / gain.mean,
        half_width: gain.half_width.map(|half| half / (gain.mean * gain.mean)),
        ..gain
    };
    match gain.mean < SLOWER_GAIN_MAX {
        true => format!("take {} times as long as", ceiling_estimate(inverse)),
        false => format!("are {} times as fast as", ceiling_estimate(gain)),
    }
}

fn speedup(study: &Study<'_>, cell: &CellResult) -> Option<String> {
    let (count, fewest) = (cell.cell.agent_count, study.loaded.scenario.agent_count_min());
    let total = cell.estimate_of(MetricKey::TotalCost).map(money);
    let Some(speedup) = cell.estimate_of(MetricKey::Speedup).filter(|_| count > fewest) else {
        let cost = total.map(|total| format!("With {}, the backlog costs {total}.", agents(count)));
        let is_unknown = count > fewest && study.loaded.scenario.recording.is_none();
        let cause = is_unknown
            .then(|| format!("There is no speed-up, because the work fails with {}.", agents(fewest)));
        return cost.into_iter().chain(cause).reduce(|one, other| format!("{one} {other}"));
    };
    let cost = cell.estimate_of(MetricKey::RelativeCost).zip(cost_noun(cell)).map(|(cost, noun)| {
        let total = total.map(|total| format!(" ({total} in total)")).unwrap_or_default();
        format!(", for {} times the {noun}{total}", Notation::Plain.number(cost.mean, 3))
    });
    let alone =
        if study.loaded.scenario.has_posts_to_others() { " One agent has nobody to post to." } else { "" };
    Some(format!(
        "{} {} {}{}.{alone}",
        agents(count),
        compared(speedup),
        integer(fewest)
            + if has_unequal_agents(&study.loaded.scenario) { " (healthy, of average speed)" } else { "" },
        cost.unwrap_or_default()
    ))
}

/// States how little the largest of the counts `beyond` the `useful` one gains. `all` also has the cells in which work fails.
fn larger_counts(useful: &CellResult, beyond: &[&CellResult], all: &[&CellResult]) -> Option<String> {
    let count = useful.cell.agent_count;
    let Some(most) = beyond.last() else {
        let next = all.iter().find(|cell| cell.cell.agent_count > count)?;
        return Some(format!("The work fails with {}.", agents(next.cell.agent_count)));
    };
    let cost = |cell: &CellResult| Some(cell.estimate_of(MetricKey::RelativeCost)?.mean);
    let cost = cost(most).zip(cost(useful)).zip(cost_noun(most));
    let cost = cost.map(|((more, own), noun)| {
        format!(", for {} times the {noun}", Notation::Plain.number(more / own, 3))
    });
    Some(format!(
        "{} {} {}{}.",
        agents(most.cell.agent_count),
        compared(gain(useful, most)?),
        integer(count),
        cost.unwrap_or_default(),
    ))
}

fn time_use(cell: &CellResult) -> Option<String> {
    let part = |(metric, label): &(MetricKey, &str)| {
        let ratio = cell.estimate_of(*metric)?.mean;
        (ratio >= NAMED_RATIO_MIN).then(|| format!("{:.0} % {label}", 100.0 * ratio))
    };
    let parts: Vec<String> = TIME_USES.iter().filter_map(part).collect();
    (!parts.is_empty()).then(|| format!("Time of {}: {}.", agents(cell.cell.agent_count), parts.join(", ")))
}

/// The cost of a job that fails or does not end.
fn cost_of_failure(study: &Study<'_>, cell: &CellResult) -> Option<String> {
    let (count, total) = (cell.cell.agent_count, money(cell.estimate_of(MetricKey::TotalCost)?));
    let scenario = &study.loaded.scenario;
    Some(match cell.status() == RunStatus::Complete || scenario.lasts_until_done() {
        true => format!("With {}, the backlog costs {total}.", agents(count)),
        false => format!(
            "With {}, the first {} cost {total}.",
            agents(count),
            duration(scenario.closes_at(count).as_s())
        ),
    })
}
