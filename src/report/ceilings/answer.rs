//! Answer: the result of a search in one sentence for each topology.

use super::super::table::Notation;
use super::{CeilingRow, CeilingStudy, Searched, exact, in_agents};
use crate::analysis::Estimate;
use crate::experiment::{Criterion, Ending, FoundCeiling, SizeVerdict};
use crate::metrics::Metric;
use crate::report::caveats::{assumptions, caveats, failure_caveat};
use crate::scenario::Limit;

/// Agents that limit nothing are mentioned if they are busier than this.
const BUSY_MIN: f64 = 0.8;

/// Up to this many agents an estimate has decimals.
const ROUNDED_MAX: u64 = 100;

/// What is said of a search that has not come to its end.
const CUT_OFF: &str = " More is not known: it takes more events than `--events-max` or `[budget]` allow.";

/// How many agents each topology carries or needs, and which resource is full first.
pub(super) fn answers(study: &CeilingStudy<'_>) -> String {
    study.ceilings.iter().map(|row| answer(study, row) + "\n").collect()
}

/// The same for one topology.
pub(super) fn answer(study: &CeilingStudy<'_>, row: &CeilingRow) -> String {
    let (name, found) = (study.name(row.topology), &row.found);
    let is_cut_off = found.ending == Ending::BudgetSpent && found.estimate.is_none();
    let failures = failure_caveat(&study.loaded.scenario, found.failed_work());
    let own_size = if failures.is_empty() { own_size(study, found) } else { String::new() };
    let answer = match &study.searched {
        Searched::Agents if found.is_need => needed(name, found) + &own_size,
        Searched::Agents => carried(study, name, found) + &own_size + &brought_along(found),
        Searched::Load(key) => loaded(study, name, &key.key, found),
        Searched::Need(key, _) => enough(study, name, &key.key, found),
    };
    answer
        + &failures
        + &assumptions(&study.loaded.scenario)
        + &caveats_at_ceiling(study, found)
        + if is_cut_off { CUT_OFF } else { "" }
}

/// The caveats of the value with most runs, which is next to the ceiling, if busy shares are limited.
fn caveats_at_ceiling(study: &CeilingStudy<'_>, found: &FoundCeiling) -> String {
    let scenario = &*study.scenario();
    let is_of_busy_shares = scenario.ceiling.limits.iter().any(|limit| limit.limited.is_busy_share());
    let most = found.evaluations.iter().max_by_key(|one| one.runs.len());
    let most = most.filter(|one| is_of_busy_shares && found.holds_at.is_some() && one.runs.len() > 1);
    most.map_or_else(String::new, |one| caveats(scenario, one.closes_s(scenario), &one.runs))
}

/// What is known where no limit is passed.
fn all_holds(study: &CeilingStudy<'_>) -> &'static str {
    let limits = &study.loaded.scenario.ceiling.limits;
    let is_of_any =
        |limit: &Limit| matches!(limit.figure(), Some(Metric::BusiestResource | Metric::HottestStation));
    if limits.iter().any(is_of_any) { "nothing is full" } else { "all limits hold" }
}

fn carried(study: &CeilingStudy<'_>, name: &str, found: &FoundCeiling) -> String {
    let reason = || reason(found, " agents");
    match (found.estimate, found.holds_at, found.breaks_at) {
        (Some(estimate), ..) => {
            format!("{name} can carry {} agents; then {}.", number(in_agents(found, estimate)), reason())
        }
        (None, Some(holds_at), None) if found.ending == Ending::BudgetSpent => {
            format!("{name} can carry {}.", agents(holds_at))
        }
        (None, Some(holds_at), None) => {
            format!("{name} can carry {}: {}.", agents(holds_at), all_holds(study))
        }
        (None, Some(holds_at), Some(breaks_at)) => {
            format!("{name} can carry {}, and not {breaks_at}: {}.", agents(holds_at), reason())
        }
        (None, None, Some(breaks_at)) => {
            format!("{name} cannot carry {}: {}.", agents(breaks_at), reason())
        }
        (None, None, None) => format!("{name}: nothing was run."),
    }
}

/// A number of agents with the noun.
fn agents(count: f64) -> String {
    if count == 1.0 { "1 agent".to_owned() } else { format!("{count} agents") }
}

/// Whether the scenario's own swarm is carried, if it has one size, as with `--agents 200`.
fn own_size(study: &CeilingStudy<'_>, found: &FoundCeiling) -> String {
    let [size] = study.loaded.scenario.agent_counts[..] else { return String::new() };
    let verdict = match found.verdict_on(size) {
        SizeVerdict::Holds if found.is_need => "enough",
        SizeVerdict::Holds => "carried",
        SizeVerdict::TooSmall => "too few",
        SizeVerdict::TooLarge => "too many",
        SizeVerdict::WithinError => "too near to that to say",
        SizeVerdict::NotTried => "more than was tried",
    };
    format!(" {} {} {verdict}.", agents(size.into()), if size == 1 { "is" } else { "are" })
}

/// Agents that are busy at any size, since closed clients grow in number with them.
fn brought_along(found: &FoundCeiling) -> String {
    let largest = found.evaluations.iter().rfind(|one| Some(one.value) <= found.holds_at);
    let loads = largest.and_then(|one| one.runs.first()).map(|run| run.summary.figures.resources());
    let loads = loads.unwrap_or_default().iter().filter(|load| !load.is_limit());
    let busiest = loads.max_by(|one, other| one.busy_ratio.total_cmp(&other.busy_ratio));
    match busiest.filter(|load| load.busy_ratio >= BUSY_MIN) {
        Some(load) => {
            let busy = Notation::Percent.number(load.busy_ratio, 2);
            format!(" Whatever the size, its {} are {busy} busy.", load.name)
        }
        None => String::new(),
    }
}

/// For searches in which more agents help, since the work does not grow with them.
fn needed(name: &str, found: &FoundCeiling) -> String {
    let reason = |unit| reason(found, unit);
    let need = match (found.estimate, found.holds_at, found.breaks_at) {
        (Some(estimate), ..) => {
            let is_whole = estimate.half_width.is_none();
            let whole = found.whole().filter(|whole| !is_whole && *whole <= ROUNDED_MAX);
            let whole = whole.map_or_else(String::new, |whole| format!(" (rounded up, {whole})"));
            let estimate = if is_whole { exact(estimate.mean) } else { number(in_agents(found, estimate)) };
            let is_other = matches!(
                &found.broke_first, Some(Criterion::Limit(limit)) if !limit.limited.is_busy_share()
            );
            let when = if is_other || is_whole { "with fewer," } else { "then" };
            format!("With {name}, this work needs {estimate} agents{whole}: {when} {}.", reason(" agents"))
        }
        (None, Some(holds_at), None) => {
            let verb = if holds_at == 1.0 { "is" } else { "are" };
            format!("With {name}, {} {verb} enough for this work.", agents(holds_at))
        }
        (None, Some(holds_at), Some(breaks_at)) => {
            format!("With {name}, this work needs between {breaks_at} and {holds_at} agents.")
        }
        (None, None, Some(breaks_at)) if found.ending == Ending::BudgetSpent => {
            format!("With {name}, this work needs more than {}: {}.", agents(breaks_at), reason(""))
        }
        (None, None, _) => {
            format!("With {name}, no number of agents is enough for this work: {}.", reason(""))
        }
    };
    let too_many = found.too_many.as_ref().map(|too_many| match (too_many.estimate, too_many.ending) {
        (Some(estimate), _) => {
            let estimate = number(in_agents(too_many, estimate));
            format!(" More than {estimate} are too many: {}.", self::reason(too_many, " agents"))
        }
        (None, Ending::HoldsThroughout) if too_many.failed_work().is_none() => {
            let tried = too_many.holds_at.unwrap_or_default();
            format!(" More do no harm: up to {tried} were tried.")
        }
        _ => String::new(),
    });
    need + &too_many.unwrap_or_default()
}

fn loaded(study: &CeilingStudy<'_>, name: &str, key: &str, found: &FoundCeiling) -> String {
    let (agents, unit) = (agents(study.loaded.scenario.agent_counts[0].into()), study.unit());
    match found.estimate {
        Some(estimate) => {
            let value = number(estimate);
            format!("{name} can carry {key} = {value}{unit} with {agents}; then {}.", reason(found, &unit))
        }
        None => {
            let value = |value: f64| format!("{key} = {}{unit}", exact(value));
            match (found.holds_at.map(value), found.breaks_at.map(value)) {
                (Some(holds_at), None) => {
                    format!("{name} can carry {holds_at} with {agents}: {}.", all_holds(study))
                }
                (Some(holds_at), Some(breaks_at)) => {
                    let reason = reason(found, &unit);
                    format!("{name} can carry {holds_at} with {agents}, and not {breaks_at}: {reason}.")
                }
                (None, Some(breaks_at)) => {
                    let reason = reason(found, &unit);
                    format!("{name} cannot carry {breaks_at} with {agents}: {reason}.")
                }
                (None, None) => format!("{name}: nothing was run."),
            }
        }
    }
}

fn enough(study: &CeilingStudy<'_>, name: &str, key: &str, found: &FoundCeiling) -> String {
    let unit = study.unit();
    let value = found.estimate.filter(|_| !found.per_replicate.is_empty()).map(number);
    // Where everything holds throughout, the least is enough.
    let least = found.evaluations.first().filter(|_| found.ending == Ending::HoldsThroughout);
    match value.or_else(|| least.map(|one| one.value).or(found.holds_at).map(exact)) {
        Some(value) if found.breaks_at > found.holds_at => {
            format!("For {name}, {key} may be up to {value}{unit}.")
        }
        Some(value) if least.is_some() => {
            format!("For {name}, {key} = {value}{unit} is enough. All limits hold over the whole range.")
        }
        Some(value) => format!("For {name}, {key} = {value}{unit} is enough."),
        None if found.ending == Ending::BudgetSpent => match found.breaks_at.map(exact) {
            Some(value) => {
                format!("For {name}, {key} = {value}{unit} is not enough: {}.", reason(found, &unit))
            }
            None => format!("{name}: nothing was run."),
        },
        None => format!("For {name}, no {key} of these is enough: {}.", reason(found, &unit)),
    }
}

/// Which limit is reached, and the value at which that resource would be busy all the time.
fn reason(found: &FoundCeiling, unit: &str) -> String {
    let station = found.station.as_deref();
    let who = station.map_or_else(|| "something is".to_owned(), subject);
    match &found.broke_first {
        Some(Criterion::Limit(limit)) if limit.limited.is_busy_share() => {
            let level = Notation::Percent.level(limit.level);
            // Without a crossing it is told of a value beyond it.
            let is_crossing = found.estimate.is_some_and(|estimate| estimate.half_width.is_some());
            let level = if is_crossing { level } else { format!("more than {level}") };
            let full = found.capacity().map(|capacity| {
                let when = if found.is_need { "100 % with" } else { "full at" };
                format!(", and {when} {}{unit}", exact(capacity))
            });
            format!("{who} {level} busy{}", full.unwrap_or_default())
        }
        Some(Criterion::Limit(limit)) => match station {
            Some(station) => format!("{} does not hold, and {} busiest", limit.text, subject(station)),
            None => format!("{} does not hold", limit.text),
        },
        // What has no figures has no fullest resource.
        _ if station.is_none() => "a run takes more events or messages than its budget allows".to_owned(),
        Some(Criterion::Stability) => format!("{who} given more than can be done"),
        None => format!("{who} what is fullest"),
    }
}

/// A resource with its verb.
fn subject(name: &str) -> String {
    match name.split_once(' ') {
        _ if name.starts_with("agents") => format!("its {name} are"),
        Some(("gate", whose)) => format!("the people at the gate {whose} are"),
        Some(("provider", what)) => format!("the provider's {} are", what.trim_matches(['(', ')'])),
        Some(_) => format!("{name} is"),
        None => format!("the {name} is"),
    }
}

fn number(estimate: Estimate) -> String {
    Notation::Plain.short_estimate(estimate)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn resources_are_spoken_of_by_their_names() {
        let names =
            ["hub", "shard 3", "agents", "agents (specialist)", "gate (reviewers)", "provider (tokens)"];
        let expected = [
            "the hub is",
            "shard 3 is",
            "its agents are",
            "its agents (specialist) are",
            "the people at the gate (reviewers) are",
            "the provider's tokens are",
        ];
        assert_eq!(names.map(subject), expected);
    }
}
