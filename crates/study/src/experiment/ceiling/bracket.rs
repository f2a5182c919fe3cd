//! Bracket: finds one value at which all criteria hold and one at which some break, by larger and larger steps, and
//! narrows the bracket by bisection.

use super::evaluations::Halt;
use super::length::RunSize;
use super::objective::{Broken, Measurement, Objective, mean};
use super::variable::Range;

/// Replicates of a brief measurement.
pub(super) const BRIEF_REPLICATES: u32 = 4;

/// Bisection ends at this width of the bracket, relative to its lower end.
const WIDTH_RATIO: f64 = 0.1;

/// Steps go beyond the crossing that the load predicts by this factor, so that it lies between two values.
const STEP_MARGIN: f64 = 1.15;

/// The largest factor of a step.
const STEP_MAX: f64 = 16.0;

/// The same for a step to the end of the range, if the limit is expected to be far away there.
const LAST_STEP_MAX: f64 = 4.0 * STEP_MAX;

/// Up to this load, relative to its limit, a glance is enough to know that the limit holds.
const FAR_LOAD: f64 = 0.5;

/// A mean score that is this many standard errors from zero keeps its sign with more replicates (Student's t for the
/// replicates of a brief measurement, 99.9 % one-sided).
const SURE_ERRORS: f64 = 10.2;

/// The largest factor of a step if the crossing is expected nearby.
const FACTOR_MAX: f64 = 4.0;

/// The result of the first phase of a search.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Bracket {
    /// All criteria hold at one value, and some break at the other.
    Between { holds: f64, breaks: f64 },
    /// All criteria hold at all values that were tried, up to this one.
    Holds { up_to: f64, is_budget_spent: bool },
    /// No resource is ever used, so none is full at any value, up to this one. It was not run.
    Unused { up_to: f64 },
    /// Some criteria break at all values that were tried, down to this one.
    Breaks { from: f64, is_budget_spent: bool },
}

/// The ends of a bracket.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Ends {
    /// A value at which all criteria hold.
    pub(super) holds: f64,
    /// A value at which a criterion breaks.
    pub(super) breaks: f64,
}

/// Doubles the value, from the smallest one, until a criterion breaks.
pub(super) fn bracket_by_doubling(objective: &mut dyn Objective, range: Range) -> Result<Bracket, Halt> {
    let mut holds = None;
    let mut value = range.min;
    loop {
        match broken_at(objective, range, value) {
            Ok(broken) if broken.is_any() => {
                let breaks = value;
                return Ok(match holds {
                    Some(holds) => Bracket::Between { holds, breaks },
                    None => Bracket::Breaks { from: breaks, is_budget_spent: false },
                });
            }
            Ok(_) => holds = Some(value),
            Err(halt @ (Halt::BudgetSpent | Halt::OutOfRange)) => {
                let is_budget_spent = matches!(halt, Halt::BudgetSpent);
                return holds.map(|up_to| Bracket::Holds { up_to, is_budget_spent }).ok_or(halt);
            }
            Err(halt) => return Err(halt),
        }
        if value >= range.max {
            return Ok(Bracket::Holds { up_to: value, is_budget_spent: false });
        }
        value = range.nearest(2.0 * value);
    }
}

/// Steps towards the crossing, by distances that the load predicts, until the crossing lies between two values. If
/// `is_need`, criteria hold at large values and break at small ones.
pub(super) fn bracket_by_load(
    objective: &mut dyn Objective,
    range: Range,
    start: f64,
    is_need: bool,
) -> Result<Bracket, Halt> {
    let (mut holds, mut breaks) = (None, None);
    let mut value = range.nearest(start);
    loop {
        let measurement = match look(objective, range, value) {
            Ok(measurement) => measurement,
            Err(halt @ (Halt::BudgetSpent | Halt::OutOfRange)) => {
                let is_budget_spent = matches!(halt, Halt::BudgetSpent);
                let tried = holds.map(|up_to| Bracket::Holds { up_to, is_budget_spent });
                return tried.or(breaks.map(|from| Bracket::Breaks { from, is_budget_spent })).ok_or(halt);
            }
            Err(halt) => return Err(halt),
        };
        let is_broken = objective.broken(&measurement).is_any();
        *(if is_broken { &mut breaks } else { &mut holds }) = Some(value);
        if let (Some(holds), Some(breaks)) = (holds, breaks) {
            return Ok(Bracket::Between { holds, breaks });
        }
        if measurement.load == Some(0.0) && !is_broken && !is_need && objective.is_even() {
            return Ok(Bracket::Unused { up_to: range.max });
        }
        if is_need && is_broken && measurement.is_full_beside_agents {
            return Ok(Bracket::Breaks { from: value, is_budget_spent: false });
        }
        let step = match measurement.load {
            // A last small step would cost as much as the one before it.
            Some(load)
                if !is_need && !is_broken && range.max / value <= LAST_STEP_MAX.min(FAR_LOAD / load) =>
            {
                LAST_STEP_MAX
            }
            load => step(load, is_broken),
        };
        let next = match is_broken == is_need {
            true => range.nearest((value * step).max(value + if range.is_whole { 1.0 } else { 0.0 })),
            false => range.nearest((value / step).min(value - if range.is_whole { 1.0 } else { 0.0 })),
        };
        let affordable = if next > value { range.nearest(objective.within_run_budget(next)) } else { next };
        // Where the budget of a run is nearly spent, larger swarms cannot be seen.
        let least_step = if is_far(&measurement) { 2.0 } else { STEP_MARGIN };
        let is_budget_spent = affordable < next && affordable <= least_step * value;
        if next == value || is_budget_spent {
            return Ok(match is_broken {
                true => Bracket::Breaks { from: value, is_budget_spent },
                false => Bracket::Holds { up_to: value, is_budget_spent },
            });
        }
        value = affordable;
    }
}

/// Looks at a value by a glance if that will do, and measures it otherwise. Beyond the ends of the range there is no
/// further step that could correct a glance.
fn look(objective: &mut dyn Objective, range: Range, value: f64) -> Result<Measurement, Halt> {
    let is_end = value <= range.min || value >= range.max;
    match objective.glance(value)? {
        Some(measurement) if !is_end || is_far(&measurement) => Ok(measurement),
        Some(measurement)
            if value >= range.max
                && objective.is_plain(&measurement)
                && objective.broken(&measurement).is_any() =>
        {
            Ok(measurement)
        }
        _ => measure_on_the_way(objective, range, value),
    }
}

/// Whether the fullest resource is far below its limit.
pub(super) fn is_far(measurement: &Measurement) -> bool {
    measurement.load.is_some_and(|load| load <= FAR_LOAD) && !measurement.is_unstable.contains(&true)
}

/// The factor of the next step, given the load of the fullest resource relative to its limit: a little beyond the
/// crossing.
fn step(load: Option<f64>, is_broken: bool) -> f64 {
    let step = match load {
        Some(load) if load > 0.0 => STEP_MARGIN * load.max(1.0 / load),
        Some(_) => STEP_MAX,
        None => 2.0,
    };
    let least = if is_broken { 1.5 } else { STEP_MARGIN };
    step.clamp(least, STEP_MAX)
}

/// Steps away from a value near the crossing: upwards if all criteria hold there and downwards if some break, or the
/// other way round if `is_need`. Steps grow until the crossing lies between two values.
pub(super) fn bracket_near(
    objective: &mut dyn Objective,
    range: Range,
    start: f64,
    is_need: bool,
) -> Result<Bracket, Halt> {
    let is_broken = broken_at(objective, range, start)?.is_any();
    let goes_down = is_broken != is_need;
    let (mut value, mut factor) = (start, 1.0 + WIDTH_RATIO);
    loop {
        let next = match goes_down {
            true => range.nearest((value / factor).min(value - 1.0)),
            false => range.nearest((value * factor).max(value + 1.0)),
        };
        match is_broken {
            true if next == value => return Ok(Bracket::Breaks { from: value, is_budget_spent: false }),
            false if next == value => return Ok(Bracket::Holds { up_to: value, is_budget_spent: false }),
            true if !broken_at(objective, range, next)?.is_any() => {
                return Ok(Bracket::Between { holds: next, breaks: value });
            }
            false if broken_at(objective, range, next)?.is_any() => {
                return Ok(Bracket::Between { holds: value, breaks: next });
            }
            _ => (),
        }
        (value, factor) = (next, (factor * factor).min(FACTOR_MAX));
    }
}

/// Narrows a bracket to a tenth of its lower end, or to consecutive whole numbers. If the budget is spent before, the
/// bracket is returned as it is.
pub(super) fn narrow(
    objective: &mut dyn Objective,
    range: Range,
    mut holds: f64,
    mut breaks: f64,
) -> Result<Ends, Halt> {
    while !is_narrow(range, holds, breaks, WIDTH_RATIO) {
        let middle = range.nearest((holds + breaks) / 2.0);
        match measure_briefly(objective, middle).map(|measurement| objective.broken(&measurement)) {
            Ok(broken) => *(if broken.is_any() { &mut breaks } else { &mut holds }) = middle,
            Err(Halt::BudgetSpent) => break,
            Err(halt) => return Err(halt),
        }
    }
    Ok(Ends { holds, breaks })
}

/// Whether a bracket is narrower than `ratio` times its lower end, or has no value inside.
pub(super) fn is_narrow(range: Range, holds: f64, breaks: f64, ratio: f64) -> bool {
    let width = (breaks - holds).abs();
    width <= ratio * holds.min(breaks) || (range.is_whole && width <= 1.0)
}

/// Where the first broken limit is passed between the ends of a bracket, by linear interpolation.
pub(super) fn estimate(objective: &mut dyn Objective, range: Range, ends: Ends) -> Result<f64, Halt> {
    let Ends { holds, breaks } = ends;
    let mut known = |value| match objective.glanced(value) {
        Some(measurement) => Ok(measurement),
        None => measure_on_the_way(objective, range, value),
    };
    let [before, after] = [known(holds)?, known(breaks)?];
    let shares = objective.broken(&after).limits.into_iter().filter_map(|index| {
        let [low, high] =
            [before.scores[index].as_deref().map(mean)?, after.scores[index].as_deref().map(mean)?];
        (high > low).then(|| (-low / (high - low)).clamp(0.0, 1.0))
    });
    let share = shares.reduce(f64::min).unwrap_or(0.5);
    let by_load = estimate_by_load(ends, &before, &after).filter(|_| objective.is_even());
    Ok(by_load.unwrap_or(holds + share * (breaks - holds)))
}

/// The same by a load that is a power of the value, which fits a wide bracket better. If one end is saturated, the load is taken
/// to be in proportion to the value or its inverse.
fn estimate_by_load(Ends { holds, breaks }: Ends, before: &Measurement, after: &Measurement) -> Option<f64> {
    let (low, high) = (libm::log(before.load?), libm::log(after.load?));
    let width = libm::log(breaks / holds);
    let rise = if after.is_saturated { width.abs() } else { high - low };
    let share = -low / rise;
    (low < 0.0 && share > 0.0 && share < 1.0).then(|| holds * libm::exp(share * width))
}

fn broken_at(objective: &mut dyn Objective, range: Range, value: f64) -> Result<Broken, Halt> {
    let measurement = measure_on_the_way(objective, range, value)?;
    Ok(objective.broken(&measurement))
}

/// Measures a value that only leads towards the crossing. One run that is not small will do, except at the ends of the range:
/// if it falls on the wrong side, the crossing is so near that the next phase finds it all the same.
fn measure_on_the_way(objective: &mut dyn Objective, range: Range, value: f64) -> Result<Measurement, Halt> {
    let first = objective.evaluate(value, 1)?;
    let is_inside = range.min < value && value < range.max;
    if is_inside && objective.run_size(value) > RunSize::Small {
        Ok(first)
    } else {
        measure_briefly(objective, value)
    }
}

/// Whether all criteria hold at a value by so many replicates. Fewer are run if the rest could hardly change that.
pub(super) fn holds_at(
    objective: &mut dyn Objective,
    value: f64,
    replicate_count: u32,
) -> Result<bool, Halt> {
    let mut measurement = objective.evaluate(value, BRIEF_REPLICATES.min(replicate_count))?;
    let is_sure = |scores: &Vec<f64>| {
        let (count, mean) = (scores.len() as f64, mean(scores));
        let squares: f64 = scores.iter().map(|score| (score - mean) * (score - mean)).sum();
        mean.abs() > SURE_ERRORS * (squares / (count * (count - 1.0))).sqrt()
    };
    let is_decided = measurement.scores.iter().flatten().all(is_sure);
    if !is_decided || !objective.is_even() {
        measurement = objective.evaluate(value, replicate_count)?;
    }
    Ok(!objective.broken(&measurement).is_any())
}

/// Measures one replicate, or a few if one is not clear enough.
pub(super) fn measure_briefly(objective: &mut dyn Objective, value: f64) -> Result<Measurement, Halt> {
    let measurement = objective.evaluate(value, 1)?;
    if objective.is_plain(&measurement) {
        Ok(measurement)
    } else {
        objective.evaluate(value, BRIEF_REPLICATES)
    }
}

/// Doubles and halves the starting value in turn until the crossing lies between two values.
pub(super) fn bracket_both_ways(
    objective: &mut dyn Objective,
    range: Range,
    start: f64,
) -> Result<Bracket, Halt> {
    let holds_at_start = !broken_at(objective, range, start)?.is_any();
    let ended = |farthest: f64, is_budget_spent| match holds_at_start {
        true => Bracket::Holds { up_to: farthest, is_budget_spent },
        false => Bracket::Breaks { from: farthest, is_budget_spent },
    };
    // The last value in each direction; `None` at the end of the range.
    let mut ways = [(2.0, Some(start)), (0.5, Some(start))];
    let mut farthest = start;
    while ways.iter().any(|(_, last)| last.is_some()) {
        for (factor, last) in &mut ways {
            let Some(from) = *last else { continue };
            let value = range.nearest(from * *factor);
            let is_new = value != from;
            match if is_new { broken_at(objective, range, value) } else { Err(Halt::OutOfRange) } {
                Ok(broken) if broken.is_any() == holds_at_start => {
                    let (holds, breaks) = if holds_at_start { (from, value) } else { (value, from) };
                    return Ok(Bracket::Between { holds, breaks });
                }
                Ok(_) => (*last, farthest) = (Some(value), value.max(farthest)),
                Err(Halt::OutOfRange) => *last = None,
                Err(Halt::BudgetSpent) => return Ok(ended(farthest, true)),
                Err(halt) => return Err(halt),
            }
        }
    }
    Ok(ended(farthest, false))
}

/// Measures the largest value first, at which often all criteria hold; if not, steps upwards from the smallest.
pub(super) fn bracket_from_above(objective: &mut dyn Objective, range: Range) -> Result<Bracket, Halt> {
    if !broken_at(objective, range, range.max)?.is_any() {
        return Ok(Bracket::Holds { up_to: range.max, is_budget_spent: false });
    }
    bracket_by_load(objective, range, range.min, false)
}

/// Measures the two ends of a range.
pub(super) fn bracket_at_ends(
    objective: &mut dyn Objective,
    range: Range,
    replicate_count: u32,
) -> Result<Bracket, Halt> {
    let mut holds_at = |value| holds_at(objective, value, replicate_count);
    let (min, max) = (range.min, range.max);
    Ok(match (holds_at(min)?, holds_at(max)?) {
        (true, true) => Bracket::Holds { up_to: max, is_budget_spent: false },
        (false, false) => Bracket::Breaks { from: max, is_budget_spent: false },
        (true, false) => Bracket::Between { holds: min, breaks: max },
        (false, true) => Bracket::Between { holds: max, breaks: min },
    })
}
