//! The second phase of a search: estimates each replicate's crossing from three values around the current estimate.
//!
//! Runs of over a million events may get only three replicates, or one with the variance of smaller runs, and a widened
//! interval. Where arrivals are memoryless, their chance variation is divided out.

use ceiling_experiment::analysis::LocalCurves;

use super::bracket::{Ends, estimate};
use super::evaluations::Halt;
use super::objective::{Measurement, Objective};
use super::observed::mean;
use super::replicates::{BLOCK_REPLICATES, BRIEF_REPLICATES};
use super::variable::Range;

/// Distance of the outer values from the estimate, relative to it.
pub(super) const SPREAD_RATIO: f64 = 0.06;

/// The maximum number of times that the three values are recentered on a new estimate.
const MOVE_COUNT_MAX: usize = 8;

/// After this many moves the distance between the values grows, since the curve is too flat.
const NARROW_MOVE_COUNT: usize = 3;

/// The largest distance of the outer values from the estimate, relative to it.
const SPREAD_RATIO_MAX: f64 = 0.5;

/// Three values around a crossing, ascending.
pub(super) type Design = [f64; 3];

/// Where each replicate passes a limit.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Crossing {
    /// The index of the limit.
    pub(super) limit: usize,
    /// The crossing of each replicate.
    pub(super) per_replicate: Vec<f64>,
    /// How far the first of them would move with a curve of their own.
    pub(super) own_shifts: Vec<f64>,
    /// The three values at which the curve was measured.
    pub(super) design: Design,
    /// The value near the crossing at which all replicates were measured, if only a few were measured at the three
    /// design values.
    pub(super) anchor: Option<f64>,
    /// Whether the design is an eighth, a quarter and all of the estimate. Only the first replicate is measured at all three.
    pub(super) is_proportional: bool,
    /// Whether the latencies at any of these values were lower bounds.
    pub(super) is_censored: bool,
    /// Whether the crossing is within or near the measured values. Otherwise it is an extrapolation.
    pub(super) is_within: bool,
}

impl Crossing {
    /// How far the crossing moves if the slope is wrong by `BEND_RATIO_MAX`. It is zero if the slope was measured at the
    /// crossing.
    pub(super) fn slope_error(&self) -> f64 {
        let anchor = self.anchor.filter(|_| self.is_proportional);
        anchor.map_or(0.0, |anchor| BEND_RATIO_MAX * (mean(&self.per_replicate) - anchor).abs())
    }
}

/// Three values around an estimate; `None` if the range has fewer.
pub(super) fn design(range: Range, around: f64, spread_ratio: f64) -> Option<Design> {
    let step = around * spread_ratio;
    let step = if range.is_whole { libm::round(step).max(1.0) } else { step };
    if range.max - range.min < 2.0 * step || step <= 0.0 {
        return None;
    }
    let middle = range.nearest(around).clamp(range.min + step, range.max - step);
    Some([middle - step, middle, middle + step])
}

/// Finds three values around the first crossing between `holds` and `breaks`, and the crossing of each replicate;
/// `None` if no limit is passed there.
pub(super) fn locate(
    objective: &mut dyn Objective,
    range: Range,
    Ends { holds, breaks }: Ends,
    replicate_count: u32,
) -> Result<Option<Crossing>, Halt> {
    let is_rising = breaks > holds;
    let mut around = estimate(objective, range, Ends { holds, breaks })?;
    let mut last = None;
    let mut spread_ratio = SPREAD_RATIO;
    for move_count in 0..MOVE_COUNT_MAX {
        if move_count > NARROW_MOVE_COUNT {
            spread_ratio = (2.0 * spread_ratio).min(SPREAD_RATIO_MAX);
        }
        let Some(design) = design(range, around, spread_ratio) else { break };
        let measurements = measure_design(objective, design, replicate_count)?;
        if measurements.iter().any(|measurement| measurement.is_over_budget) {
            around = (around + holds) / 2.0;
            continue;
        }
        let Some(crossing) = first_crossing(&measurements, design, None, is_rising) else { break };
        let found = mean(&crossing.per_replicate);
        let is_within = crossing.is_within;
        last = Some(crossing);
        if is_within {
            return Ok(last);
        }
        // Extrapolations are not reliable: the estimate moves by a factor of at most 1.5.
        around = found.clamp(around / 1.5, around * 1.5);
    }
    Ok(last)
}

/// Locates the crossing of a smooth metric with fewer runs than [`locate`]. A few replicates at three values give the
/// slope and a first crossing, called the anchor. All replicates are then measured at the anchor. Returns `None` if the
/// final crossing is too far from it.
pub(super) fn locate_by_anchor(
    objective: &mut dyn Objective,
    range: Range,
    bracket: Ends,
    replicate_count: u32,
) -> Result<Option<Crossing>, Halt> {
    let first = locate(objective, range, bracket, full_count(replicate_count))?;
    let Some(first) = first.filter(|one| one.is_within) else { return Ok(None) };
    let found = mean(&first.per_replicate);
    let nearest = nearest(first.design, found);
    let is_near = (nearest - found).abs() <= NEAR_RATIO_MAX * found;
    let first = Crossing { anchor: Some(if is_near { nearest } else { range.nearest(found) }), ..first };
    let is_rising = bracket.breaks > bracket.holds;
    let Some(all) = measure(objective, &first, is_rising, replicate_count)? else { return Ok(None) };
    let found = mean(&all.per_replicate);
    if all.is_within
        || replicate_count != BRIEF_REPLICATES
        || !(all.design[0]..all.design[2]).contains(&found)
    {
        return Ok(Some(all).filter(|one| one.is_within));
    }
    // One replicate has misplaced the anchor. Another anchor costs less than all replicates at three values.
    let moved = Crossing { anchor: Some(range.nearest(found)), ..all };
    Ok(measure(objective, &moved, is_rising, replicate_count)?.filter(|one| one.is_within))
}

/// Like [`locate_by_anchor`], but takes the slope from runs at an eighth and a quarter of the estimate, which cost far less
/// than one at the estimate. Returns `None` unless the three lie on a line, and the resource is not saturated.
pub(super) fn locate_by_proportion(
    objective: &mut dyn Objective,
    range: Range,
    bracket: Ends,
    replicate_count: u32,
) -> Result<Option<Crossing>, Halt> {
    let around = estimate(objective, range, bracket)?;
    let mut design = [0.125, 0.25, 1.0].map(|factor| range.nearest(factor * around));
    if design[0] <= range.min {
        return Ok(None);
    }
    objective.look_ahead(&[2, 1, 0].map(|index| (design[index], 1)), Some(design[2]));
    // If the estimate is off, the largest value moves once.
    for _ in 0..2 {
        let whole = objective.evaluate(design[2], 1)?;
        if whole.is_over_budget || whole.is_saturated {
            break;
        }
        let quarter = objective.evaluate(design[1], 1)?;
        let measurements = [objective.evaluate(design[0], 1)?, quarter, whole];
        let is_straight = |crossing: &Crossing| {
            let scores = measurements
                .each_ref()
                .map(|one| one.scores[crossing.limit].as_deref().map_or(f64::NAN, mean));
            let slope = |from: usize| (scores[from + 1] - scores[from]) / (design[from + 1] - design[from]);
            crossing.is_within && (slope(0) / slope(1) - 1.0).abs() <= BEND_RATIO_MAX
        };
        let Some(first) = first_crossing(&measurements, design, None, true).filter(is_straight) else {
            break;
        };
        let found = mean(&first.per_replicate);
        if (design[2] - found).abs() <= PROPORTIONAL_NEAR_RATIO_MAX * found {
            let first = Crossing { anchor: Some(design[2]), is_proportional: true, ..first };
            return Ok(measure(objective, &first, true, replicate_count)?.filter(|one| one.is_within));
        }
        design[2] = range.nearest(found.max(2.0 * design[1]));
    }
    Ok(None)
}

/// The relative difference of the two slopes up to which three values count as lying on a line.
pub(super) const BEND_RATIO_MAX: f64 = 0.1;

/// Within this relative distance between a crossing and its anchor, an error in the slope is negligible.
pub(super) const ANCHOR_RATIO_MAX: f64 = 0.03;

/// A design value is reused as the anchor if it is within this relative distance of the first crossing.
const NEAR_RATIO_MAX: f64 = 0.018;

/// The largest value of a proportional design is the anchor within this relative distance of the first
/// crossing, and stays it within twice the distance. Its runs are expensive, and its interval covers an error in the slope.
const PROPORTIONAL_NEAR_RATIO_MAX: f64 = 0.025;

/// One in `FULL_ONE_IN` replicates is measured at all three values, and at least a block if there is no
/// anchor. The others differ only by an offset, so they are measured at one value near the crossing.
const FULL_ONE_IN: u32 = 5;

/// How many of the replicates are measured at all three values if there is an anchor.
fn full_count(replicate_count: u32) -> u32 {
    (replicate_count / FULL_ONE_IN).max(1)
}

/// Measures a known crossing with more replicates.
pub(super) fn measure(
    objective: &mut dyn Objective,
    known: &Crossing,
    is_rising: bool,
    replicate_count: u32,
) -> Result<Option<Crossing>, Halt> {
    let Crossing { design, anchor, is_proportional, .. } = *known;
    let least = if anchor.is_some() { 1 } else { BLOCK_REPLICATES.min(replicate_count) };
    let full_count = if is_proportional { 1 } else { full_count(replicate_count).max(least) };
    let measurements = measure_design(objective, design, full_count)?;
    if measurements.iter().any(|measurement| measurement.is_over_budget) {
        return Ok(None);
    }
    let value = anchor.unwrap_or_else(|| nearest(design, mean(&known.per_replicate)));
    let further = objective.evaluate(value, replicate_count)?;
    let crossing = first_crossing(&measurements, design, Some((value, &further)), is_rising);
    Ok(crossing.map(|crossing| {
        let found = mean(&crossing.per_replicate);
        let is_within = match anchor {
            Some(anchor) if is_proportional => {
                (found - anchor).abs() <= 2.0 * PROPORTIONAL_NEAR_RATIO_MAX * found
            }
            Some(anchor) => (found - anchor).abs() <= ANCHOR_RATIO_MAX * found,
            None => crossing.is_within,
        };
        Crossing { anchor, is_proportional, is_within, ..crossing }
    }))
}

/// Returns the design value nearest to `found`.
fn nearest(design: Design, found: f64) -> f64 {
    let distance = |value: &f64| (value - found).abs();
    design.into_iter().min_by(|one, other| distance(one).total_cmp(&distance(other))).unwrap_or(design[1])
}

fn measure_design(
    objective: &mut dyn Objective,
    design: Design,
    replicate_count: u32,
) -> Result<Vec<Measurement>, Halt> {
    objective.look_ahead(&design.map(|value| (value, replicate_count)), Some(design[1]));
    let mut measurements = Vec::with_capacity(design.len());
    for value in design {
        let measurement = objective.evaluate(value, replicate_count)?;
        let is_over_budget = measurement.is_over_budget;
        measurements.push(measurement);
        if is_over_budget {
            break;
        }
    }
    Ok(measurements)
}

/// Returns the crossing of the limit that is violated first. `further` is an optional value at which additional
/// replicates were measured.
fn first_crossing(
    measurements: &[Measurement],
    design: Design,
    further: Option<(f64, &Measurement)>,
    is_rising: bool,
) -> Option<Crossing> {
    let limit_count = measurements[0].scores.len();
    let is_censored = measurements
        .iter()
        .chain(further.map(|(_, further)| further))
        .any(|measurement| measurement.is_censored);
    let crossings = (0..limit_count).filter_map(|limit| {
        let scores_by_value: Vec<&Vec<f64>> = measurements
            .iter()
            .map(|measurement| measurement.scores[limit].as_ref())
            .collect::<Option<_>>()?;
        let replicate_scores =
            |replicate: usize| [0, 1, 2].map(|index: usize| scores_by_value[index][replicate]);
        let full_count = scores_by_value.iter().map(|scores| scores.len()).min()?;
        let scores: Vec<[f64; 3]> = (0..full_count).map(replicate_scores).collect();
        let mut curves =
            LocalCurves::through(design, &scores).filter(|curves| curves.is_rising() == is_rising)?;
        if let Some((value, further)) = further {
            curves = curves.with_further(value, &further.scores[limit].as_ref()?[full_count..])?;
        }
        let per_replicate = curves.crossings()?;
        let is_within = curves.reaches(mean(&per_replicate));
        let is_passed = mean(scores_by_value[if is_rising { 0 } else { 2 }]) > 0.0;
        Some((
            is_passed,
            Crossing {
                limit,
                own_shifts: curves.own_shifts(design, &scores, mean(&per_replicate)),
                per_replicate,
                design,
                anchor: None,
                is_proportional: false,
                is_censored,
                is_within,
            },
        ))
    });
    // Prefer a limit that is already violated before the design values, then the earliest crossing among them, then the
    // nearest extrapolation.
    let rank = |(is_passed, crossing): &(bool, Crossing)| {
        let found = mean(&crossing.per_replicate);
        let further = if is_rising { found } else { -found };
        let is_first = *is_passed && !crossing.is_within;
        let position = if crossing.is_within || is_first { further } else { (found - design[1]).abs() };
        (!is_first, !crossing.is_within, position)
    };
    let first = crossings.min_by(|one, other| {
        let (one, other) = (rank(one), rank(other));
        (one.0, one.1).cmp(&(other.0, other.1)).then(one.2.total_cmp(&other.2))
    });
    first.map(|(_, crossing)| crossing)
}
