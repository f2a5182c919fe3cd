//! Formats loads on their axes.

use ceiling_answer::answer::{Axis, Interval, Load, Place};
use ceiling_experiment::analysis::Estimate;
use ceiling_numbers::{counted, rounded};
use ceiling_scenario::ScaledStream;

use crate::basis::Ranged;
use crate::gaps::times;
use crate::notation::exact;
use crate::phrases::integer;
use crate::replay::amount;
use crate::terms::Terms;

const FILES_LOAD: &str = "the file's load";

/// Formats a value: `6 users`, `1.20 requests/s`, `hosts.cores = 4`. A count is rounded down.
pub fn value(axis: &Axis, value: f64) -> String {
    match axis {
        Axis::Agents | Axis::Users if value > 0.0 && whole(value) == 0.0 => {
            format!("less than 1 {}", noun(axis))
        }
        Axis::Agents | Axis::Users => counted(whole(value), noun(axis)),
        Axis::Rate => amount(value * rate_unit(value).0) + &unit(axis, value),
        Axis::Requests { .. } => exact(value) + &unit(axis, value),
        Axis::Factor(_) if value == 1.0 => FILES_LOAD.to_owned(),
        Axis::Factor(_) => factor(value) + &unit(axis, value),
        Axis::Key { key, .. } => format!("{key} = {}{}", exact(value), unit(axis, value)),
    }
}

/// Formats a load with the agents that serve it: `1.20 requests/s with 16 workers`.
pub fn load(load: &Load, terms: &Terms) -> String {
    value(&load.axis, load.value) + &team(load, terms)
}

/// Such as ` with 16 workers`. It is empty if the load names no agents.
pub(crate) fn team(load: &Load, terms: &Terms) -> String {
    match (load.agent_count, &load.axis) {
        (None, _) => String::new(),
        (Some(count), Axis::Key { .. } | Axis::Factor(_)) => format!(" with {}", terms.count(count)),
        (Some(count), _) => format!(" with {}", counted(count, "worker")),
    }
}

/// Marks a load that was not simulated, but is projected `from` a smaller one. It is empty for any other.
pub fn projection(from: Option<f64>) -> String {
    from.map(|from| format!(" (projected from {})", integer(from))).unwrap_or_default()
}

/// A count with its verb: `1 agent is`, `2 agents are`.
pub(crate) fn load_is(load: &Load) -> String {
    format!("{} {}", value(&load.axis, load.value), if load.value == 1.0 { "is" } else { "are" })
}

/// A load that follows another on the same axis, so that a count needs no noun.
pub(crate) fn further(load: &Load) -> String {
    if load.axis.is_count() { integer(load.value) } else { value(&load.axis, load.value) }
}

/// What an agent count on this axis counts.
pub(crate) fn noun(axis: &Axis) -> &'static str {
    if *axis == Axis::Users { "user" } else { "agent" }
}

/// What follows the number of this `value`, after a space.
pub fn unit(axis: &Axis, value: f64) -> String {
    match axis {
        Axis::Agents | Axis::Users => format!(" {}s", noun(axis)),
        Axis::Rate => format!(" requests/{}", rate_unit(value).1),
        Axis::Requests { unit } => format!(" requests{unit}"),
        Axis::Factor(streams) => scaled(streams, value),
        Axis::Key { unit, .. } if unit.is_empty() => String::new(),
        Axis::Key { unit, .. } => format!(" {unit}"),
    }
}

/// Such as `with 20 agents at hub.cores = 4`. Returns `None` if the place names nothing.
pub(crate) fn place(Place { load: own, combination }: &Place, terms: &Terms) -> Option<String> {
    let parts = [
        own.as_ref().map(|one| format!("with {}", load(one, terms))),
        combination.as_ref().map(|at| format!("at {at}")),
    ];
    parts.into_iter().flatten().reduce(|one, other| format!("{one} {other}"))
}

/// Formats the ends of an interval, in the unit of its value: `5 to 6`. Returns `None` if they read the same.
pub fn ends(axis: &Axis, load: Interval) -> Option<String> {
    let [lower, upper] = [load.lower, load.upper].map(|end| match axis {
        Axis::Rate => amount(rate_unit(load.value).0 * end),
        Axis::Factor(_) => factor(end),
        _ => integer(whole(end)),
    });
    (lower != upper).then(|| format!("{lower} to {upper}"))
}

/// Formats a load with the `ends` of its range. Returns `None` unless that range is wider than its interval.
pub(crate) fn with_range(axis: &Axis, load: Interval, ends: [f64; 2]) -> Option<String> {
    let factor = if *axis == Axis::Rate { rate_unit(load.value).0 } else { 1.0 };
    let half_width = Some(factor * (load.upper - load.lower) / 2.0);
    let estimate = Estimate { mean: factor * load.value, half_width, count: 1 };
    Some(
        Ranged::of(estimate, ends.map(|end| factor * end), axis.is_count())?
            .with_unit(&unit(axis, load.value)),
    )
}

/// Formats a target with its ratio to today's load: `60 users (10 × today)`.
pub fn target(axis: &Axis, load: f64, today: f64) -> String {
    match load == today {
        _ if matches!(axis, Axis::Factor(_)) => value(axis, load),
        true => format!("today's {}", value(axis, load)),
        false => format!("{} ({} today)", value(axis, load), times(load / today)),
    }
}

fn factor(value: f64) -> String {
    integer(rounded(value, 3))
}

/// What a common factor with this `value` multiplies: ` × the file's load`, or ` × chat and search, with 2 × batch`.
fn scaled(streams: &[ScaledStream], value: f64) -> String {
    let (leading, others): (Vec<_>, Vec<_>) = streams.iter().partition(|stream| stream.exponent == 1.0);
    if others.is_empty() {
        return format!(" × {FILES_LOAD}");
    }
    let names: Vec<&str> = leading.iter().flat_map(|stream| &stream.kinds).map(String::as_str).collect();
    let further = others.iter().filter(|stream| stream.exponent != 0.0);
    let further =
        further.map(|stream| format!("{} × {}", factor(stream.factor(value)), stream.kinds.join(" and ")));
    let further = further.reduce(|all, next| format!("{all} and {next}")).map(|all| format!(", with {all}"));
    let named = match names.split_last() {
        Some((last, rest)) if !rest.is_empty() => format!("{} and {last}", rest.join(", ")),
        _ => names.concat(),
    };
    format!(" × {named}{}", further.unwrap_or_default())
}

/// Rounds a count down, unless only a floating-point error keeps it below a whole number.
fn whole(count: f64) -> f64 {
    (count.max(0.0) + 1e-9).floor()
}

/// The seconds and the symbol of the unit in which a rate is written.
fn rate_unit(rate_hz: f64) -> (f64, &'static str) {
    if rate_hz >= 0.01 || rate_hz == 0.0 { (1.0, "s") } else { (3_600.0, "h") }
}
