//! Answer: the result of a search, in one line for each topology.

use ceiling_core::metrics::{MetricKey, ResourceLoad};
use ceiling_scenario::Limit;
use ceiling_study::analysis::Estimate;
use ceiling_study::experiment::{Criterion, Ending, FoundCeiling, SizeVerdict, fullest_resource};
use ceiling_study::internal::Violation;

use super::super::table::Notation;
use super::{CeilingRow, CeilingStudy, Searched, exact, in_agents};
use crate::report::caveats::{assumptions, caveats};
use crate::report::verdict_words::{agents, agents_are, defaults, doubt, failing, resource, violations};

/// Agents that limit nothing are mentioned if they are busier than this.
const BUSY_MIN: f64 = 0.8;

/// Up to this many agents an estimate has decimals.
const ROUNDED_MAX: u64 = 100;

/// The sentence for a search that ran out of events.
const CUT_OFF: &str =
    " More is unknown: the search takes more events than `--events-max` or `[budget]` allow.";

/// How many agents each topology supports or needs, and its bottleneck.
pub(super) fn answers(study: &CeilingStudy<'_>) -> String {
    study.ceilings.iter().map(|row| answer(study, row) + "\n").collect()
}

/// The same for one topology.
pub(super) fn answer(study: &CeilingStudy<'_>, row: &CeilingRow) -> String {
    let (name, found) = (study.name(row.topology), &row.found);
    if let Some(failure) = failure(study, found) {
        return format!("{name}: {failure}");
    }
    let answer = match &study.searched {
        Searched::Agents if found.is_need => needed(found) + &own_size(study, found),
        Searched::Agents => supported(study, found) + &own_size(study, found) + &brought_along(found),
        Searched::Load(key) => loaded(study, &key.key, found),
        Searched::Need(key, _) => enough(study, &key.key, found),
    };
    let is_cut_off = found.ending == Ending::BudgetSpent && found.estimate.is_none();
    let doubt = found.check().and_then(|check| check.doubt).map(doubt);
    let doubt =
        doubt.map(|doubt| format!("it is unknown whether the work succeeds: {doubt}. By the limits alone: "));
    format!("{name}: {}{answer}", doubt.unwrap_or_default())
        + &found.check().map(|check| defaults(" ", &check.defaults)).unwrap_or_default()
        + &assumptions(&study.loaded.scenario)
        + &caveats_at_ceiling(study, found)
        + if is_cut_off { CUT_OFF } else { "" }
}

/// The violations at the reported value as a clause; empty if the work succeeds there.
pub(super) fn violation(found: &FoundCeiling) -> String {
    found.check().map(|check| violations(&check.violations)).unwrap_or_default()
}

/// The answer if the work does not succeed at the reported value, with the limit that would size for it.
pub(super) fn failure(study: &CeilingStudy<'_>, found: &FoundCeiling) -> Option<String> {
    let check = found.check().filter(|check| !check.violations.is_empty())?;
    let place = match &study.searched {
        Searched::Agents => agents(check.value),
        Searched::Load(key) | Searched::Need(key, _) => {
            format!("{} = {}{}", key.key, exact(check.value), study.unit())
        }
    };
    let origin = match (&found.broke_first, found.holds_at) {
        _ if found.ending == Ending::BudgetSpent && found.estimate.is_none() => CUT_OFF.to_owned(),
        (_, None) => " No value meets the limits.".to_owned(),
        (Some(criterion), _) => format!(" The search arrived there by the limit {criterion} alone."),
        (None, _) => " The search ended there because no limit broke.".to_owned(),
    };
    let metric = check.violations.first().and_then(Violation::metric).filter(|_| found.holds_at.is_some());
    let advice =
        metric.map(|metric| format!(" To size for it, add the limit \"{} <= 1 %\".", metric.words().0));
    Some(format!("{}.{origin}{}", failing(&place, &violation(found)), advice.unwrap_or_default()))
}

/// The caveats of the value with most runs, which is next to the ceiling, if utilization is limited.
fn caveats_at_ceiling(study: &CeilingStudy<'_>, found: &FoundCeiling) -> String {
    let scenario = &*study.scenario();
    let is_of_busy_shares = scenario.ceiling.limits.iter().any(|limit| limit.limited.is_busy_share());
    let most = found.evaluations.iter().max_by_key(|one| one.runs.len());
    let most = most.filter(|one| is_of_busy_shares && found.holds_at.is_some() && one.runs.len() > 1);
    most.map_or_else(String::new, |one| caveats(scenario, one.closes_s(scenario), &one.runs))
}

/// The finding of a search in which no limit broke.
fn all_holds(study: &CeilingStudy<'_>) -> &'static str {
    let limits = &study.loaded.scenario.ceiling.limits;
    let is_of_any = |limit: &Limit| {
        matches!(limit.figure(), Some(MetricKey::BusiestResource | MetricKey::HottestStation))
    };
    if limits.iter().any(is_of_any) { "no bottleneck" } else { "all limits hold" }
}

fn supported(study: &CeilingStudy<'_>, found: &FoundCeiling) -> String {
    let cause = cause(found, " agents");
    match (found.estimate, found.holds_at, found.breaks_at) {
        (Some(estimate), ..) => format!("supports {} agents. {cause}", number(in_agents(found, estimate))),
        (None, Some(holds_at), None) if found.ending == Ending::BudgetSpent => {
            format!("supports {}.", agents(holds_at))
        }
        (None, Some(holds_at), None) => {
            format!("{} up to the search limit of {}.", all_holds(study), agents(holds_at))
        }
        (None, Some(holds_at), Some(breaks_at)) => {
            let next = if is_over_budget(found) { "; unknown for" } else { ", but not" };
            format!("supports {}{next} {breaks_at}. {cause}", agents(holds_at))
        }
        (None, None, Some(breaks_at)) if is_over_budget(found) => {
            format!("unknown for {}. {cause}", agents(breaks_at))
        }
        (None, None, Some(breaks_at)) => format!("does not support {}. {cause}", agents(breaks_at)),
        (None, None, None) => "nothing was run.".to_owned(),
    }
}

/// Whether the scenario's own size is within the limits, if it has one size, as with `--agents 200`.
fn own_size(study: &CeilingStudy<'_>, found: &FoundCeiling) -> String {
    let [size] = study.loaded.scenario.agent_counts[..] else { return String::new() };
    let verdict = match found.verdict_on(size) {
        _ if is_over_budget(found) || found.holds_at.is_none() => return String::new(),
        SizeVerdict::Holds => "within the limits",
        SizeVerdict::TooSmall => "too few",
        SizeVerdict::TooLarge => "too many",
        SizeVerdict::WithinError => "too close to that to decide",
        SizeVerdict::NotTried => "more than the search tried",
    };
    format!(" {} {verdict}.", agents_are(size))
}

/// Agents that are busy at any size, since closed clients grow in number with them.
fn brought_along(found: &FoundCeiling) -> String {
    let largest = found.evaluations.iter().rfind(|one| Some(one.value) <= found.holds_at);
    let loads = largest.and_then(|one| one.runs.first()).map(|run| run.summary.figures.resources());
    let loads = loads.unwrap_or_default().iter().filter(|load| !load.is_limit());
    let busiest = loads.max_by(|one, other| one.busy_ratio.total_cmp(&other.busy_ratio));
    busiest.filter(|load| load.busy_ratio >= BUSY_MIN).map_or_else(String::new, |load| {
        let utilization = Notation::Percent.number(load.busy_ratio, 2);
        format!(" At any size, the {} are at {utilization} utilization.", load.name)
    })
}

/// For searches in which more agents help, since the work does not grow with them.
fn needed(found: &FoundCeiling) -> String {
    let need = match (found.estimate, found.holds_at, found.breaks_at) {
        (Some(estimate), ..) => {
            let is_whole = estimate.half_width.is_none();
            let whole = found.whole().filter(|whole| !is_whole && *whole <= ROUNDED_MAX);
            let whole = whole.map_or_else(String::new, |whole| format!(" (rounded up, {whole})"));
            let estimate = if is_whole { exact(estimate.mean) } else { number(in_agents(found, estimate)) };
            format!("this work needs {estimate} agents{whole}. {}", cause(found, " agents"))
        }
        (None, Some(holds_at), None) => format!("{} enough for this work.", agents_are(holds_at)),
        (None, Some(holds_at), Some(breaks_at)) => {
            format!("this work needs between {breaks_at} and {holds_at} agents.")
        }
        (None, None, _) if is_over_budget(found) => format!("unknown. {}", cause(found, "")),
        (None, None, Some(breaks_at)) if found.ending == Ending::BudgetSpent => {
            format!("this work needs more than {}. {}", agents(breaks_at), cause(found, ""))
        }
        (None, None, _) => format!("no number of agents is enough for this work. {}", cause(found, "")),
    };
    let too_many = found.too_many.as_ref().map(|too_many| match (too_many.estimate, too_many.ending) {
        (Some(estimate), _) => {
            let estimate = number(in_agents(too_many, estimate));
            format!(" More than {estimate} are too many. {}", cause(too_many, " agents"))
        }
        (None, Ending::HoldsThroughout) if too_many.failed_work().is_none() => {
            format!(
                " The search found no upper bound up to {}.",
                agents(too_many.holds_at.unwrap_or_default())
            )
        }
        _ => String::new(),
    });
    need + &too_many.unwrap_or_default()
}

fn loaded(study: &CeilingStudy<'_>, key: &str, found: &FoundCeiling) -> String {
    let (agents, unit) = (agents(study.loaded.scenario.agent_counts[0]), study.unit());
    let (cause, value) = (cause(found, &unit), |value: f64| format!("{key} = {}{unit}", exact(value)));
    match (found.estimate, found.holds_at.map(value), found.breaks_at.map(value)) {
        (Some(estimate), ..) => format!("supports {key} = {}{unit} with {agents}. {cause}", number(estimate)),
        (None, Some(holds_at), None) => format!("{} up to {holds_at} with {agents}.", all_holds(study)),
        (None, Some(holds_at), Some(breaks_at)) => {
            format!("supports {holds_at} with {agents}, but not {breaks_at}. {cause}")
        }
        (None, None, Some(breaks_at)) => format!("does not support {breaks_at} with {agents}. {cause}"),
        (None, None, None) => "nothing was run.".to_owned(),
    }
}

fn enough(study: &CeilingStudy<'_>, key: &str, found: &FoundCeiling) -> String {
    let unit = study.unit();
    let crossing = found.estimate.filter(|_| !found.per_replicate.is_empty()).map(number);
    match crossing.or_else(|| found.reported_setting().map(exact)) {
        Some(value) if found.breaks_at > found.holds_at => format!("{key} may be up to {value}{unit}."),
        Some(value) if found.ending == Ending::HoldsThroughout => {
            format!("{key} = {value}{unit} is enough. All limits hold over the whole range.")
        }
        Some(value) => format!("{key} = {value}{unit} is enough."),
        None if found.ending == Ending::BudgetSpent => match found.breaks_at.map(exact) {
            Some(value) => format!("{key} = {value}{unit} is not enough. {}", cause(found, &unit)),
            None => "nothing was run.".to_owned(),
        },
        None => format!("no {key} in this range is enough. {}", cause(found, &unit)),
    }
}

/// Whether the search ended at runs without metrics, so that it does not know whether a limit breaks there.
fn is_over_budget(found: &FoundCeiling) -> bool {
    found.breaks_at.is_some()
        && found.station.is_none()
        && !matches!(found.broke_first, Some(Criterion::Limit(_)))
}

/// A sentence on the limit that breaks first, and on the value at which its resource saturates.
fn cause(found: &FoundCeiling, unit: &str) -> String {
    if is_over_budget(found) {
        return "A run there takes more events or messages than `[budget]` allows.".to_owned();
    }
    let kind = found.nearest_evaluation().and_then(|nearest| fullest_resource(&nearest.runs));
    let named = kind.zip(found.station.clone()).map(|(load, name)| resource(&ResourceLoad { name, ..load }));
    let name = named.or_else(|| found.station.clone());
    let bottleneck = name.as_deref().unwrap_or("unknown");
    match &found.broke_first {
        Some(Criterion::Limit(limit)) if limit.limited.is_busy_share() => {
            let is_crossing = found.estimate.is_some_and(|estimate| estimate.half_width.is_some());
            let beyond = match (is_crossing, found.is_need && found.estimate.is_some()) {
                (true, _) => "",
                (false, true) => "with fewer, more than ",
                (false, false) => "more than ",
            };
            let capacity =
                found.capacity().map(|capacity| format!("; saturates at {}{unit}", exact(capacity)));
            let level = Notation::Percent.level(limit.level);
            format!("Bottleneck: {bottleneck} ({beyond}{level} utilization{}).", capacity.unwrap_or_default())
        }
        Some(Criterion::Limit(limit)) => {
            let busiest = name.map(|name| format!("; the busiest resource is {name}"));
            format!("The limit {limit} breaks first{}.", busiest.unwrap_or_default())
        }
        Some(Criterion::Stability) => format!("Bottleneck: {bottleneck} (overloaded)."),
        None => format!("The busiest resource is {bottleneck}."),
    }
}

fn number(estimate: Estimate) -> String {
    Notation::Plain.short_estimate(estimate)
}
