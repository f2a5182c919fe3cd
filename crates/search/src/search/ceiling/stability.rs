//! Finds the value at which each replicate's backlog starts to grow, by bisecting each replicate separately.
//!
//! Bisection only gives a bracket, whose midpoint is taken as the crossing. The variance between replicates does not
//! capture that error, so the confidence interval is widened by half of the bracket's width (the resolution).

use super::bracket::{Ends, is_narrow};
use super::evaluations::Halt;
use super::objective::Objective;
use super::variable::Range;

/// The final width of a replicate's bracket, as a fraction of the requested precision. The resolution is then a quarter
/// of the precision.
const WIDTH_RATIO: f64 = 0.5;

/// The values at which the replicates become unstable.
pub(super) struct StabilityCrossings {
    /// The middle of each replicate's bracket.
    pub(super) per_replicate: Vec<f64>,
    /// The mean half-width of the brackets, which bounds the error of the mean.
    pub(super) resolution: f64,
}

/// Finds the value at which each replicate becomes unstable. Returns `None` if any replicate has no such value within
/// the range.
pub(super) fn crossings(
    objective: &mut dyn Objective,
    range: Range,
    around: Ends,
    replicate_count: u32,
    precision: f64,
) -> Result<Option<StabilityCrossings>, Halt> {
    let (mut per_replicate, mut halves) = (Vec::new(), 0.0);
    for replicate in 0..replicate_count as usize {
        let mut is_unstable =
            |value: f64| Ok(objective.evaluate(value, replicate_count)?.is_unstable[replicate]);
        let Some(Ends { mut holds, mut breaks }) = confirm_bracket(&mut is_unstable, range, around)? else {
            return Ok(None);
        };
        while !is_narrow(range, holds, breaks, WIDTH_RATIO * precision) {
            let middle = range.nearest((holds + breaks) / 2.0);
            // Values have six digits, so there may be none in between.
            if middle == holds || middle == breaks {
                break;
            }
            *(if is_unstable(middle)? { &mut breaks } else { &mut holds }) = middle;
        }
        per_replicate.push((holds + breaks) / 2.0);
        halves += (holds - breaks).abs() / 2.0;
    }
    Ok(Some(StabilityCrossings { per_replicate, resolution: halves / f64::from(replicate_count) }))
}

/// Moves a bracket in doubling steps until the replicate is stable at one end and unstable at the other. Returns `None`
/// if the range ends first.
fn confirm_bracket(
    is_unstable: &mut impl FnMut(f64) -> Result<bool, Halt>,
    range: Range,
    Ends { mut holds, mut breaks }: Ends,
) -> Result<Option<Ends>, Halt> {
    let mut step = breaks - holds;
    let holds_at_first = !is_unstable(holds)?;
    if !holds_at_first {
        loop {
            let next = range.nearest(holds - step);
            if next == holds {
                return Ok(None);
            }
            (holds, breaks, step) = (next, holds, 2.0 * step);
            if !is_unstable(holds)? {
                return Ok(Some(Ends { holds, breaks }));
            }
        }
    }
    while !is_unstable(breaks)? {
        let next = range.nearest(breaks + step);
        if next == breaks {
            return Ok(None);
        }
        (holds, breaks, step) = (breaks, next, 2.0 * step);
    }
    Ok(Some(Ends { holds, breaks }))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::search::ceiling::objective::{Broken, Measurement};

    /// An objective in which each replicate is unstable at or above its own threshold.
    struct Steps<'a>(&'a [f64]);

    impl Objective for Steps<'_> {
        fn evaluate(&mut self, value: f64, replicate_count: u32) -> Result<Measurement, Halt> {
            let steps = &self.0[..replicate_count as usize];
            let is_unstable = steps.iter().map(|step| value >= *step).collect();
            Ok(Measurement {
                scores: Vec::new(),
                is_unstable,
                is_over_budget: false,
                is_censored: false,
                load: None,
                is_saturated: false,
                has_non_agent_bottleneck: false,
            })
        }

        fn broken(&mut self, measurement: &Measurement) -> Broken {
            Broken { limits: Vec::new(), is_unstable: measurement.is_unstable.contains(&true) }
        }
    }

    const SIZES: Range = Range { min: 1.0, max: 1000.0, is_whole: true };

    fn found(steps: &[f64]) -> Option<StabilityCrossings> {
        let found =
            crossings(&mut Steps(steps), SIZES, Ends { holds: 40.0, breaks: 44.0 }, steps.len() as u32, 0.01);
        found.unwrap_or_else(|halt| panic!("{halt:?}"))
    }

    #[test]
    fn crossings_far_outside_the_initial_bracket_are_found() {
        let found = found(&[42.0, 90.0, 12.0, 40.0, 45.0]).expect("all of them cross");
        assert_eq!(found.per_replicate, [41.5, 89.5, 11.5, 39.5, 44.5]);
        assert!((found.resolution - 0.5).abs() < 1e-12, "{}", found.resolution);
    }

    #[test]
    fn a_replicate_without_a_crossing_gives_no_result() {
        assert!(found(&[42.0, 2000.0]).is_none());
        assert!(found(&[42.0, 0.0]).is_none());
    }
}
