//! The first phase of a search: takes growing steps to find one value that meets all criteria and one that does not,
//! and then narrows that bracket by bisection.

use super::evaluations::Halt;
use super::length::RunSize;
use super::objective::{Broken, FAR_LOAD, Measurement, Objective};
use super::observed::mean;
use super::replicates::BRIEF_REPLICATES;
use super::variable::Range;

/// Bisection stops when the bracket's width is at most this fraction of its lower end.
pub(super) const WIDTH_RATIO: f64 = 0.1;

/// A search does not look for sufficient agent counts in a narrower window than this fraction of them.
const WINDOW_RATIO_MIN: f64 = 0.05;

/// Steps overshoot the predicted crossing by this factor, so that they bracket it.
const STEP_MARGIN: f64 = 1.15;

/// The largest factor by which one step changes the value.
pub(super) const STEP_MAX: f64 = 16.0;

/// The largest factor for a step to the end of the range, which is taken if the load there is expected to be far below
/// the limit.
pub(super) const LAST_STEP_MAX: f64 = 4.0 * STEP_MAX;

/// A mean score this many standard errors from zero is unlikely to change sign with more replicates. This is the
/// one-sided 99.9 % quantile of Student's t for `BRIEF_REPLICATES`.
const SURE_ERRORS: f64 = 10.2;

/// The largest factor of a step if the crossing is expected nearby.
const FACTOR_MAX: f64 = 4.0;

/// The result of the first phase of a search.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Bracket {
    /// All criteria hold at `holds`, and at least one is violated at `breaks`.
    Between { holds: f64, breaks: f64 },
    /// All criteria hold at every value tried, up to `up_to`.
    Holds { up_to: f64, is_budget_spent: bool },
    /// No resource has any load, so none can saturate up to `up_to`. That value was not simulated.
    Unused { up_to: f64 },
    /// The runs up to `from` put every limit far beyond `up_to`. That value was not simulated.
    Projected { from: f64, up_to: f64 },
    /// All criteria hold at `holds`, and the utilization law puts a limit near `guess`.
    Predicted { holds: f64, guess: f64 },
    /// A criterion is violated at every value tried, down to `from`.
    Breaks { from: f64, is_budget_spent: bool },
}

/// The ends of a bracket.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Ends {
    /// A value at which all criteria hold.
    pub(super) holds: f64,
    /// A value at which a criterion is violated.
    pub(super) breaks: f64,
}

/// Doubles the value, starting at the minimum, until a criterion is violated.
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

/// Steps toward the crossing that the measured load predicts, until it is bracketed. If `is_need`, the criteria hold at
/// large values and are violated at small ones.
pub(super) fn bracket_by_load(
    objective: &mut dyn Objective,
    range: Range,
    start: f64,
    is_need: bool,
) -> Result<Bracket, Halt> {
    step_by_load(objective, range, start, is_need, |_, _, _, _| None)
}

/// Like [`bracket_by_load`], but ends early if `shortcut` gives a bracket for a value and its load, which is far below the
/// limits.
pub(super) fn step_by_load(
    objective: &mut dyn Objective,
    range: Range,
    start: f64,
    is_need: bool,
    shortcut: fn(&dyn Objective, Range, f64, f64) -> Option<Bracket>,
) -> Result<Bracket, Halt> {
    let (mut holds, mut breaks) = (None, None);
    let (mut value, mut far_load) = (range.nearest(start), None);
    let mut spare: Option<(f64, Measurement)> = None;
    loop {
        // A saturated pool ends the search for a need, and a single run may saturate one by chance.
        let measured = probe_or_measure(objective, range, value, far_load).and_then(|first| {
            let may_end = is_need && first.has_non_agent_bottleneck && objective.broken(&first).is_any();
            let count = BRIEF_REPLICATES.max(objective.run_count(value));
            if may_end { objective.evaluate(value, count) } else { Ok(first) }
        });
        let measurement = match measured {
            Ok(measurement) => measurement,
            Err(halt @ (Halt::BudgetSpent | Halt::OutOfRange)) => {
                let is_budget_spent = matches!(halt, Halt::BudgetSpent);
                let tried = holds.map(|up_to| Bracket::Holds { up_to, is_budget_spent });
                return tried.or(breaks.map(|from| Bracket::Breaks { from, is_budget_spent })).ok_or(halt);
            }
            Err(halt) => return Err(halt),
        };
        let is_broken = objective.broken(&measurement).is_any();
        if is_need && is_broken && holds.is_none() && objective.may_be_too_many(value) {
            return bracket_below(objective, range, breaks, value);
        }
        *(if is_broken { &mut breaks } else { &mut holds }) = Some(value);
        if let (Some(holds), Some(breaks)) = (holds, breaks) {
            return Ok(Bracket::Between { holds, breaks });
        }
        if measurement.load == Some(0.0) && !is_broken && !is_need && objective.is_linear() {
            return Ok(Bracket::Unused { up_to: range.max });
        }
        let is_lasting = match is_need {
            true => measurement.has_non_agent_bottleneck,
            false => measurement.is_idle() && objective.fails_at_any_load(value),
        };
        if is_broken && is_lasting {
            return Ok(Bracket::Breaks { from: value, is_budget_spent: false });
        }
        if is_need
            && is_broken
            && measurement.has_idle_agents
            && measurement.load.is_some_and(|load| load < 1.0)
        {
            // Further agents have not helped, although none was lacking, and they relieve no busy resource.
            if let Some((from, fewer)) = &spare
                && !measurement.has_relieved(fewer)
                && fewer.worst_score() > Some(0.0)
                && !measurement.has_improved_on(fewer)
            {
                return Ok(Bracket::Breaks { from: *from, is_budget_spent: false });
            }
            spare = Some((value, measurement.clone()));
        }
        let far = measurement.load.filter(|_| !is_broken && measurement.is_far() && objective.is_linear());
        if let Some(bracket) = far.and_then(|load| shortcut(objective, range, value, load)) {
            return Ok(bracket);
        }
        let next = next_value(range, value, measurement.load, is_broken, is_need);
        let affordable = if next > value { range.nearest(objective.within_run_budget(next)) } else { next };
        // Stop if the event budget of a run does not allow a usefully larger value.
        let least_step = if measurement.is_far() { 2.0 } else { STEP_MARGIN };
        let is_budget_spent = affordable < next && affordable <= least_step * value;
        if next == value || is_budget_spent {
            return Ok(match is_broken {
                true => Bracket::Breaks { from: value, is_budget_spent },
                false => Bracket::Holds { up_to: value, is_budget_spent },
            });
        }
        far_load =
            measurement.load.filter(|load| !is_need && !is_broken && load * affordable / value <= FAR_LOAD);
        value = affordable;
    }
}

/// The value that follows one with this `load`.
fn next_value(range: Range, value: f64, load: Option<f64>, is_broken: bool, is_need: bool) -> f64 {
    let step = match load {
        // Jump to the end of the range, because a separate small final step would cost as much as this one.
        Some(load) if !is_need && !is_broken && range.max / value <= LAST_STEP_MAX.min(FAR_LOAD / load) => {
            LAST_STEP_MAX
        }
        load => step(load, is_broken),
    };
    let least = if range.is_whole { 1.0 } else { 0.0 };
    match is_broken == is_need {
        true => range.nearest((value * step).max(value + least)),
        false => range.nearest((value / step).min(value - least)),
    }
}

/// Looks for a sufficient agent count below one that [may be too many](Objective::may_be_too_many), and above `too_few`.
fn bracket_below(
    objective: &mut dyn Objective,
    range: Range,
    mut too_few: Option<f64>,
    start: f64,
) -> Result<Bracket, Halt> {
    let (mut too_many, mut holds) = (start, None);
    loop {
        let upper = holds.unwrap_or(too_many);
        let value = range.nearest((upper + too_few.unwrap_or(0.0)) / 2.0);
        if value >= upper || too_few.is_some_and(|lower| is_narrow(range, upper, lower, WINDOW_RATIO_MIN)) {
            let never = Bracket::Breaks { from: start, is_budget_spent: false };
            return Ok(holds.map_or(never, |up_to| Bracket::Holds { up_to, is_budget_spent: false }));
        }
        let is_broken = match (broken_at(objective, range, value), holds) {
            (Err(Halt::BudgetSpent), Some(up_to)) => {
                return Ok(Bracket::Holds { up_to, is_budget_spent: true });
            }
            (broken, _) => broken?.is_any(),
        };
        match is_broken {
            false => holds = Some(value),
            true if holds.is_none() && objective.may_be_too_many(value) => too_many = value,
            true => too_few = Some(value),
        }
        if let Some((holds, breaks)) = holds.zip(too_few) {
            return Ok(Bracket::Between { holds, breaks });
        }
    }
}

/// Probes a value if that is sufficient, and measures it otherwise. At the ends of the range a probe must be
/// far below the limits, because no later step can correct it.
fn probe_or_measure(
    objective: &mut dyn Objective,
    range: Range,
    value: f64,
    far_load: Option<f64>,
) -> Result<Measurement, Halt> {
    let is_end = value <= range.min || value >= range.max;
    match objective.probe(value, far_load)? {
        Some(measurement) if !is_end || measurement.is_far() => Ok(measurement),
        _ => measure_roughly(objective, range, value),
    }
}

/// Returns the factor for the next step, which slightly overshoots the crossing. `load` is the bottleneck's load
/// relative to its limit.
fn step(load: Option<f64>, is_broken: bool) -> f64 {
    let step = match load {
        Some(load) if load > 0.0 => STEP_MARGIN * load.max(1.0 / load),
        Some(_) => STEP_MAX,
        None => 2.0,
    };
    let least = if is_broken { 1.5 } else { STEP_MARGIN };
    step.clamp(least, STEP_MAX)
}

/// Takes growing steps from a value near the crossing until it is bracketed. The search goes up if all criteria hold at
/// `start` and down otherwise, or the reverse if `is_need`.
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

/// Narrows a bracket to a tenth of its lower end, or to consecutive integers. If the budget runs out first, returns the
/// current bracket.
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

/// Estimates by interpolation where the first violated limit is crossed inside a bracket.
pub(super) fn estimate(objective: &mut dyn Objective, range: Range, ends: Ends) -> Result<f64, Halt> {
    let Ends { holds, breaks } = ends;
    let mut known = |value| match objective.probed(value) {
        Some(measurement) => Ok(measurement),
        None => measure_roughly(objective, range, value),
    };
    let [before, after] = [known(holds)?, known(breaks)?];
    let fractions = objective.broken(&after).limits.into_iter().filter_map(|index| {
        let [low, high] =
            [before.scores[index].as_deref().map(mean)?, after.scores[index].as_deref().map(mean)?];
        (high > low).then(|| (-low / (high - low)).clamp(0.0, 1.0))
    });
    let fraction = fractions.reduce(f64::min).unwrap_or(0.5);
    let by_load = estimate_by_load(ends, &before, &after).filter(|_| objective.is_linear());
    Ok(by_load.unwrap_or(holds + fraction * (breaks - holds)))
}

/// Estimates the crossing by modeling the load as a power of the value, which fits a wide bracket better than a line.
/// If one end is saturated, the load is assumed to be proportional to the value or to its inverse.
fn estimate_by_load(Ends { holds, breaks }: Ends, before: &Measurement, after: &Measurement) -> Option<f64> {
    let (low, high) = (libm::log(before.load?), libm::log(after.load?));
    let width = libm::log(breaks / holds);
    let rise = if after.is_saturated { width.abs() } else { high - low };
    let fraction = -low / rise;
    (low < 0.0 && fraction > 0.0 && fraction < 1.0).then(|| holds * libm::exp(fraction * width))
}

pub(super) fn broken_at(objective: &mut dyn Objective, range: Range, value: f64) -> Result<Broken, Halt> {
    let measurement = measure_roughly(objective, range, value)?;
    Ok(objective.broken(&measurement))
}

/// Measures a value that only guides the search. A single medium or large run is enough, except at the ends of the
/// range. If that run falls on the wrong side, the crossing is close enough for the next phase to find it.
pub(super) fn measure_roughly(
    objective: &mut dyn Objective,
    range: Range,
    value: f64,
) -> Result<Measurement, Halt> {
    let first = objective.evaluate(value, 1)?;
    let is_inside = range.min < value && value < range.max;
    if is_inside && objective.run_size(value) > RunSize::Small {
        Ok(first)
    } else {
        measure_briefly(objective, value)
    }
}

/// Returns `true` if all criteria hold at a value over `replicate_count` replicates. Runs fewer if the rest are
/// unlikely to change the answer.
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
    if !is_decided || !objective.is_linear() || objective.has_deadlocked() {
        measurement = objective.evaluate(value, replicate_count)?;
    }
    Ok(!objective.broken(&measurement).is_any())
}

/// Measures one replicate, or `BRIEF_REPLICATES` if one is inconclusive. A fraction of failures needs enough tasks.
pub(super) fn measure_briefly(objective: &mut dyn Objective, value: f64) -> Result<Measurement, Halt> {
    let measurement = objective.evaluate(value, 1)?;
    let pooled_count =
        objective.pooled_count(value).filter(|_| !objective.is_linear() && objective.has_failures());
    if let Some(count) = pooled_count.filter(|count| *count > BRIEF_REPLICATES) {
        objective.evaluate(value, count)
    } else if objective.is_conclusive(&measurement) {
        Ok(measurement)
    } else {
        objective.evaluate(value, BRIEF_REPLICATES)
    }
}

/// Measures the largest value first, because all criteria often hold there. If they do not, steps up from the smallest
/// value.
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
