//! Crowding: work that takes longer the more of it is under way, though all waits that were found are taken out.
//!
//! Then it shares something that the scenario lacks. Much is under way in a stretch that is slow by chance, too, so times
//! are set against how much work *came* just before: slowness does not bring more.

use ceiling_study::analysis::Estimate;

use super::coordinator::at_once;
use super::correlation::normal_scores;
use super::hidden_queue::Stay;
use super::record::Name;
use super::recording::Recording;
use super::sample::Sample;
use super::shape::Shape;
use super::work::Work;

/// Neighbours are alike, so errors are those of so many blocks, each of so many times at least.
const BLOCK_COUNT: usize = 30;
const TIMES_PER_BLOCK_MIN: usize = 5;
/// Half widths of the 95 % interval that are no chance.
const PROOF_HALF_WIDTHS: f64 = 2.0;
/// Work that came within so many mean times counts.
const WINDOW_TIMES: f64 = 2.0;
/// Work that is slower by a smaller factor is as good as unhindered.
const SLOWDOWN_MIN: f64 = 1.1;

/// When a piece of work came, and how long it took, in nanoseconds.
type Timed = (i64, i64);

/// The largest factor by which a step is slower at the higher loads than at the lower, if any is.
pub(super) fn of_steps(recordings: &[Recording], shape: &Shape) -> Option<f64> {
    let mut steps = vec![vec![Vec::new(); recordings.len()]; shape.steps.len()];
    for (place, recording) in recordings.iter().enumerate() {
        for pieces in recording.settled().filter_map(|work| shape.pieces(work)) {
            for (step, piece) in steps.iter_mut().zip(pieces) {
                step[place].push((piece.asked_ns.0, piece.work_ns()));
            }
        }
    }
    steps.into_iter().filter_map(slowdown).max_by(f64::total_cmp)
}

/// The same of a tool, which may be too small a part of its step to show there. One call of each workflow counts, since
/// its calls come together and are alike.
pub(super) fn of_tool(recordings: &[Recording], tool: Name) -> Option<f64> {
    let first = |work: &Work| {
        let stays = work.tool_calls.iter().map(|call| call.stay);
        let Stay { start_ns, end_ns, .. } = stays.filter(|stay| stay.kind == tool).min()?;
        Some((start_ns, end_ns - start_ns))
    };
    slowdown(recordings.iter().map(|recording| recording.settled().filter_map(first).collect()).collect())
}

fn slowdown(mut recorded: Vec<Vec<Timed>>) -> Option<f64> {
    recorded.retain(|times| times.len() >= BLOCK_COUNT * TIMES_PER_BLOCK_MIN);
    recorded.iter_mut().for_each(|times| times.sort_by_key(|(came_ns, _)| *came_ns));
    let factors = recorded.iter().filter_map(|times| within(times)).chain(between(&recorded));
    factors.filter(|factor| factor.is_finite() && *factor >= SLOWDOWN_MIN).max_by(f64::total_cmp)
}

/// Time of the work behind more arrivals than usual ÷ time of the rest.
fn within(times: &[Timed]) -> Option<f64> {
    let window_ns = (WINDOW_TIMES * seconds(times.iter()).mean_s() * 1e9) as i64;
    let before = |at_ns: i64| times.partition_point(|(came_ns, _)| *came_ns < at_ns);
    let counts: Sample = times
        .iter()
        .map(|(came_ns, _)| (before(*came_ns) - before(came_ns.saturating_sub(window_ns))) as f64)
        .collect();
    let usual = counts.mean()?.mean;
    let scores = normal_scores(&times.iter().map(|(_, work_ns)| *work_ns).collect::<Vec<i64>>());
    let products: Vec<f64> =
        counts.values().iter().zip(scores).map(|(count, score)| (count - usual) * score).collect();
    let covariance = in_blocks(&products)?;
    let [calm_s, crowded_s] = [false, true].map(|is_crowded| {
        let own = times.iter().zip(counts.values()).filter(|(_, count)| (**count > usual) == is_crowded);
        seconds(own.map(|(timed, _)| timed)).mean_s()
    });
    (covariance.mean > PROOF_HALF_WIDTHS * covariance.half_width? && crowd(times) > 1)
        .then(|| crowded_s / calm_s)
}

/// Time in the most crowded recording ÷ time in the least, if one has twice as much under way.
fn between(recorded: &[Vec<Timed>]) -> Option<f64> {
    let crowds: Vec<(u32, &Vec<Timed>)> = recorded.iter().map(|times| (crowd(times), times)).collect();
    let (least, most) = (crowds.iter().min()?, crowds.iter().max()?);
    let mean = |times: &[Timed]| in_blocks(seconds(times.iter()).values());
    let (calm, crowded) = (mean(least.1)?, mean(most.1)?);
    let is_proven = crowded.mean - calm.mean > PROOF_HALF_WIDTHS * (calm.half_width? + crowded.half_width?);
    (most.0 / 2 >= least.0 && is_proven).then(|| crowded.mean / calm.mean)
}

fn crowd(times: &[Timed]) -> u32 {
    at_once(times.iter().map(|(came_ns, work_ns)| (*came_ns, came_ns + work_ns)))
}

fn seconds<'t>(times: impl Iterator<Item = &'t Timed>) -> Sample {
    times.map(|(_, work_ns)| *work_ns as f64 / 1e9).collect()
}

fn in_blocks(values: &[f64]) -> Option<Estimate> {
    let blocks = values.chunks_exact(values.len() / BLOCK_COUNT);
    Estimate::of(&blocks.map(|block| block.iter().sum::<f64>() / block.len() as f64).collect::<Vec<f64>>())
}
