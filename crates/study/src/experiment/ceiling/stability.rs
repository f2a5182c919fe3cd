//! Stability: where the backlog of each replicate begins to grow, by bisection of each.
//!
//! A replicate only shows between which two values it becomes unstable. The middle is taken as its crossing. Half of
//! the distance is the resolution, by which the interval over the replicates is widened: their differences do not
//! include it.

use super::bracket::{Ends, is_narrow};
use super::evaluations::Halt;
use super::objective::Objective;
use super::variable::Range;

/// Width of a replicate's last bracket, relative to the precision: the resolution is a quarter of that.
const WIDTH_SHARE: f64 = 0.5;

/// Where the replicates stop being stable.
pub(super) struct StabilityCrossings {
    /// The middle of each replicate's bracket.
    pub(super) per_replicate: Vec<f64>,
    /// The mean half width of the brackets, by which the mean may be off.
    pub(super) resolution: f64,
}

/// Where each replicate stops being stable; `None` where one does not within the range.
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
        let Some(Ends { mut holds, mut breaks }) = proven(&mut is_unstable, range, around)? else {
            return Ok(None);
        };
        while !is_narrow(range, holds, breaks, WIDTH_SHARE * precision) {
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

/// Widens a bracket, by steps that double, until a replicate is stable at one end and unstable at the other; `None` if
/// the range ends before.
fn proven(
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
    use super::super::objective::{Broken, Measurement};
    use super::*;

    /// Replicates of which each is unstable from a value of its own.
    struct Steps<'a>(&'a [f64]);

    impl Objective for Steps<'_> {
        fn evaluate(&mut self, value: f64, replicate_count: u32) -> Result<Measurement, Halt> {
            let steps = &self.0[..replicate_count as usize];
            let is_unstable = steps.iter().map(|step| value >= *step).collect();
            Ok(Measurement {
                scores: Vec::new(),
                is_unstable,
                is_given_up: false,
                is_censored: false,
                load: None,
                is_saturated: false,
                is_full_beside_agents: false,
            })
        }

        fn broken(&mut self, measurement: &Measurement) -> Broken {
            Broken { limits: Vec::new(), is_unstable: measurement.is_unstable.contains(&true) }
        }
    }

    const SIZES: Range = Range { min: 1.0, max: 1000.0, is_whole: true };

    fn found(steps: &[f64]) -> Option<StabilityCrossings> {
        let found = crossings(&mut Steps(steps), SIZES, (40.0, 44.0), steps.len() as u32, 0.01);
        found.unwrap_or_else(|halt| panic!("{halt:?}"))
    }

    #[test]
    fn replicates_that_cross_far_outside_of_the_bracket_are_followed() {
        let found = found(&[42.0, 90.0, 12.0, 40.0, 45.0]).expect("all of them cross");
        assert_eq!(found.per_replicate, [41.5, 89.5, 11.5, 39.5, 44.5]);
        assert!((found.resolution - 0.5).abs() < 1e-12, "{}", found.resolution);
    }

    #[test]
    fn a_replicate_that_never_changes_leaves_no_interval() {
        assert!(found(&[42.0, 2000.0]).is_none());
        assert!(found(&[42.0, 0.0]).is_none());
    }
}
