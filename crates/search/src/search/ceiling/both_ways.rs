//! Brackets the crossing of a key, which may lie on either side of its value.

use std::collections::VecDeque;

use ceiling_scenario::WORKFLOW_COUNT_MIN;

use super::bracket::{Bracket, broken_at, measure_roughly};
use super::evaluations::Halt;
use super::objective::{Measurement, Objective};
use super::replicates::SPARSE_REPLICATES_MAX;
use super::variable::Range;

/// Beyond this factor from the start, a search that fails without any busy resource takes three steps at once.
const NEAR_FACTOR_MAX: f64 = 4.0;

/// Alternately doubles and halves `start` until the crossing is bracketed. If the key `adds_load`, a ceiling lies above
/// a value that holds.
pub(super) fn bracket_both_ways(
    objective: &mut dyn Objective,
    range: Range,
    start: f64,
    adds_load: bool,
) -> Result<Bracket, Halt> {
    let first = measure_roughly(objective, range, start)?;
    match objective.broken(&first).is_any() {
        true => from_failure(objective, range, start, first, adds_load),
        false => from_success(objective, range, start, adds_load),
    }
}

fn from_success(
    objective: &mut dyn Objective,
    range: Range,
    start: f64,
    adds_load: bool,
) -> Result<Bracket, Halt> {
    let mut up_to = start;
    let mut ways = VecDeque::from([(2.0, start), (0.5, start)]);
    while let Some((factor, holds)) = ways.pop_front() {
        let value = range.nearest(factor * holds);
        if value == holds {
            continue;
        }
        match broken_at(objective, range, value) {
            Ok(broken) if !broken.is_any() => {
                up_to = value.max(up_to);
                ways.push_back((factor, value));
            }
            // Lighter loads only show the trends of the demands.
            Ok(_) | Err(Halt::Overruled) if adds_load && value < holds => (),
            Ok(_) => return Ok(Bracket::Between { holds, breaks: value }),
            Err(Halt::OutOfRange) => (),
            Err(Halt::BudgetSpent) => return Ok(Bracket::Holds { up_to, is_budget_spent: true }),
            Err(halt) => return Err(halt),
        }
    }
    Ok(Bracket::Holds { up_to, is_budget_spent: false })
}

/// If no value holds, the result is the one nearest to `start` that violates only what no other value has mended.
fn from_failure(
    objective: &mut dyn Objective,
    range: Range,
    start: f64,
    first: Measurement,
    adds_load: bool,
) -> Result<Bracket, Halt> {
    let mut from = start;
    let mut remaining = objective.broken(&first);
    let mut ways = VecDeque::from([(0.5, start, first.clone())]);
    if !adds_load || first.load < Some(1.0) && !first.is_over_budget {
        ways.push_front((2.0, start, first));
    }
    while let Some((factor, breaks, before)) = ways.pop_front() {
        let is_heavier = adds_load && factor > 1.0;
        let is_far =
            (breaks / start).max(start / breaks) >= NEAR_FACTOR_MAX && before.is_idle() && !is_heavier;
        let value = range.nearest(breaks * if is_far { factor * factor * factor } else { factor });
        let after = match if value == breaks { Ok(None) } else { measure_enough(objective, range, value) } {
            Ok(Some(measurement)) => measurement,
            Ok(None) | Err(Halt::OutOfRange) => continue,
            Err(Halt::BudgetSpent) if is_heavier => continue,
            Err(Halt::BudgetSpent) => return Ok(Bracket::Breaks { from, is_budget_spent: true }),
            Err(halt) => return Err(halt),
        };
        let broken = objective.broken(&after);
        if !broken.is_any() {
            // The lighter load was too light, or has failed by chance. A ceiling lies above this one, if there is any.
            return match is_heavier {
                true => from_success(objective, range, value, adds_load),
                false => Ok(Bracket::Between { holds: value, breaks }),
            };
        }
        if after.is_over_budget && !before.is_over_budget {
            continue;
        }
        if !is_heavier && !broken.includes(&remaining) && (adds_load || remaining.includes(&broken)) {
            from = value;
            remaining = broken;
        }
        // More load can only mend a fixed cost per request.
        let is_promising = if is_heavier {
            after.has_improved_on(&before)
        } else {
            adds_load || !after.is_more_overloaded_than(&before)
        };
        if is_promising {
            ways.push_back((factor, value, after));
        }
    }
    Ok(Bracket::Breaks { from, is_budget_spent: false })
}

/// Measures a value with so many tasks that it does not hold by chance. Returns `None` if it has too few for that.
fn measure_enough(
    objective: &mut dyn Objective,
    range: Range,
    value: f64,
) -> Result<Option<Measurement>, Halt> {
    let measurement = measure_roughly(objective, range, value)?;
    if objective.is_linear() {
        return Ok(Some(measurement));
    }
    // Each light load is another chance to hold by luck, so one that holds needs the tasks of a usual run.
    let may_be_lucky = !objective.broken(&measurement).is_any();
    let least =
        if may_be_lucky { (WORKFLOW_COUNT_MIN / objective.tasks_per_run(value)).ceil() as u32 } else { 0 };
    match objective.pooled_count(value).map(|count| count.max(least.min(SPARSE_REPLICATES_MAX))) {
        Some(count) if count <= objective.run_count(value) => Ok(Some(measurement)),
        count => count.map(|count| objective.evaluate(value, count)).transpose(),
    }
}
