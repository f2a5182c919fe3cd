//! The answer of `ceiling find`, with one line per topology.

use std::borrow::Cow;

use ceiling_core::metrics::MetricKey;
use ceiling_numbers::{RateUnit, significant};
use ceiling_scenario::{Limit, Model};
use ceiling_study::experiment::{Criterion, Ending, FoundCeiling};
use ceiling_study::internal::{Basis, Doubt, Support, Violation, is_of_cost};
use ceiling_study::session::{CeilingRow, Searched};
use ceiling_wording::basis;
use ceiling_wording::caveats::{details, sentences};
use ceiling_wording::form::{Form, Rank};
use ceiling_wording::notation::{Notation, ceiling_estimate};
use ceiling_wording::phrases::{
    agents, agents_are, doubt, failing, in_own_noun, integer, limit_label, reason, violations,
};
use ceiling_wording::sharing::threshold_warning;

use super::cause::{cause, cause_with};
use super::deadlock::remedy;
use super::notes::{add_cpu_notes, add_recovery, projection, quota_of_backlog, rate, too_little_throughput};
use super::value::{CeilingValue, counts_users};
use super::{CeilingStudy, exact, hosted, in_agents, replayed};
use crate::report::caveats::{add_next_limit, assumptions, exhausted_quota};
use crate::report::cost_note::cost_line;

/// Agents that are not a bottleneck are mentioned if their utilization reaches this value.
const UTILIZATION_MIN: f64 = 0.8;

/// Up to this many agents, an estimate has decimals, so the answer also gives it rounded up.
const ROUNDED_MAX: u64 = 100;

/// The sentence for a search that exhausted its event budget.
const BUDGET_EXHAUSTED: &str =
    " The search ran out of events, so nothing more is known. Increase `--events-max` or `[budget]`.";

/// States how many agents each topology supports or needs, and names its bottleneck.
pub(super) fn form(study: &CeilingStudy<'_>) -> Form {
    let (scenario, mut form) = (&study.loaded.scenario, Form::default());
    for row in &study.ceilings {
        add_topology(&mut form, study, row);
        form.add(Rank::Result, &in_own_noun(scenario, cost(study, &row.found).unwrap_or_default()));
        form.add(
            Rank::Result,
            &row.found
                .basis()
                .map(|basis| basis::cost_and_time(basis, scenario.is_one_job()))
                .unwrap_or_default(),
        );
        form.add(
            Rank::Detail,
            &row.found.check().map(|check| details(&check.judgement.caveats)).unwrap_or_default(),
        );
    }
    let bases: Vec<&Basis> = study.ceilings.iter().filter_map(|row| row.found.basis()).collect();
    form.add_common(Rank::Basis, basis::sentences(&bases));
    form.add_common(Rank::Warning, threshold_warning(scenario));
    add_cpu_notes(study, &mut form);
    form
}

/// An indented line with the cost at the simulated value that is nearest to the answer, if the scenario has named
/// models or bodies.
fn cost(study: &CeilingStudy<'_>, found: &FoundCeiling) -> Option<String> {
    let scenario = &study.loaded.scenario;
    scenario.behavior.models.as_ref()?;
    let holding = found.holds_at.filter(|_| found.estimate.is_none());
    let holding = found.evaluations.iter().find(|one| Some(one.value) == holding);
    let nearest = holding.or_else(|| found.nearest_evaluation())?;
    let agents = agents(nearest.agent_count);
    let setting = match &study.searched {
        _ if study.is_of_replayed_load() => study.replayed_load(nearest.value),
        Searched::Agents => agents,
        Searched::Load(key) | Searched::Need(key, _) => {
            format!("{agents} and {} = {}{}", key.key, exact(nearest.value), study.unit())
        }
    };
    // A backlog is paid for once, and the load of a peak phase does not last all day.
    let has_daily_cost = scenario.workload.backlog.is_none() && matches!(study.scenario(), Cow::Borrowed(_));
    cost_line(&setting, &nearest.runs, has_daily_cost)
}

/// The answer for one topology.
pub(super) fn answer(study: &CeilingStudy<'_>, row: &CeilingRow) -> String {
    let mut form = Form::default();
    add_topology(&mut form, study, row);
    basis::sentences(&Vec::from_iter(row.found.basis()))
        .iter()
        .for_each(|sentence| form.add(Rank::Basis, sentence));
    threshold_warning(&study.loaded.scenario).iter().for_each(|warning| form.add(Rank::Warning, warning));
    form.full().trim_end().to_owned()
}

fn add_topology(form: &mut Form, study: &CeilingStudy<'_>, row: &CeilingRow) {
    let (scenario, found) = (&study.loaded.scenario, &row.found);
    form.add_verdict(&in_own_noun(scenario, verdict(study, row)));
    add_recovery(form, scenario, found);
    form.add(Rank::Warning, too_little_throughput(found));
    form.add(Rank::Result, &quota_of_backlog(scenario, found).unwrap_or_default());
    form.add(
        Rank::Warning,
        &found.basis().map(|basis| basis::warnings(basis, found.answer().verdict)).unwrap_or_default(),
    );
    add_next_limit(form, scenario, found.outlook(), study.rate_unit());
    form.add(
        Rank::Warning,
        &in_own_noun(scenario, hosted::notes(study, found) + &replayed::notes_at_ceiling(study, found)),
    );
}

fn verdict(study: &CeilingStudy<'_>, row: &CeilingRow) -> String {
    let (name, found) = (study.name(row.topology), &row.found);
    if found.is_unknown() {
        return format!("{name}: {}", replayed::unknown(study));
    }
    if let Some(failure) = failure(study, found) {
        return format!("{name}: {failure}");
    }
    if found.unmeasured.iter().any(is_of_cost) && found.holds_at.is_some() {
        return format!("{name}: undecided: {}.", doubt(Doubt::NoPrices));
    }
    let answer = match &study.searched {
        _ if study.is_of_replayed_load() => replayed::supported(study, found),
        Searched::Agents if found.is_need => {
            needed(&study.loaded.scenario, found, found.basis()) + &own_size(found)
        }
        Searched::Agents => supported(study, found) + &own_size(found) + &constant_utilization(found),
        Searched::Load(key) => supported_load(study, &key.key, found),
        Searched::Need(key, _) => enough(study, &key.key, found),
    };
    let judgement = found.check().map(|check| &check.judgement);
    let unconfirmed = judgement.and_then(|one| one.doubt).map(|cause| match cause.is_of_scenario() {
        true => format!("undecided: {}. Judged only by the known limits: ", doubt(cause)),
        false => {
            format!(
                "it is unknown whether the work succeeds: {}. Judged only by the requirements: ",
                doubt(cause)
            )
        }
    });
    let is_of_failures = matches!(&found.broke_first, Some(Criterion::Limit(limit)) if limit.figure() == Some(MetricKey::GivenUp));
    let nearest = found.nearest_evaluation().filter(|_| found.holds_at.is_some() && is_of_failures);
    format!("{name}: {}{answer}", unconfirmed.unwrap_or_default())
        + &near_limit(found)
        + &cut_off(found)
        + assumptions(&study.loaded.scenario)
        + &nearest.map(|one| exhausted_quota("Near that value", &one.runs)).unwrap_or_default()
        + &remedy(study, found)
        + &judgement
            .filter(|_| found.holds_at.is_some())
            .map(|one| sentences("\n  ", &one.caveats))
            .unwrap_or_default()
}

/// A sentence on the limit that the runs do not confirm at a reported value without an interval.
fn near_limit(found: &FoundCeiling) -> String {
    let is_whole = found.holds_at.is_some() && found.estimate.is_none_or(|one| one.half_width.is_none());
    let judgement = found.check().map(|check| &check.judgement);
    let judgement = judgement.filter(|one| is_whole && one.doubt.is_none() && one.exceeded().is_some());
    judgement.map(|one| format!(" That value is not confirmed: {}.", reason(one))).unwrap_or_default()
}

/// A sentence on the budget that kept the search from a result. It is empty if there is none.
fn cut_off(found: &FoundCeiling) -> String {
    match found.exhausted() {
        Some(budget) => format!(" Nothing more is known, because {}.", doubt(Doubt::OverBudget(budget))),
        None if found.ending == Ending::BudgetSpent && found.estimate.is_none() => {
            BUDGET_EXHAUSTED.to_owned()
        }
        None => String::new(),
    }
}

/// The violations at the reported value as a clause; empty if the work succeeds there.
pub(super) fn violation(found: &FoundCeiling) -> String {
    found.check().map(|check| violations(&check.judgement.violations)).unwrap_or_default()
}

/// The answer if the work fails at the reported value, with a limit that would make the search account for the failure.
pub(super) fn failure(study: &CeilingStudy<'_>, found: &FoundCeiling) -> Option<String> {
    let check = found.check().filter(|check| !check.judgement.violations.is_empty())?;
    let setting = match &study.searched {
        _ if study.is_of_replayed_load() => study.replayed_load(check.value),
        Searched::Agents => agents(check.value),
        Searched::Load(key) | Searched::Need(key, _) => {
            format!("{} = {}{}", key.key, exact(check.value), study.unit())
        }
    };
    let is_deadlock = matches!(check.judgement.violations[0], Violation::Deadlock(_));
    let origin = match (&found.broke_first, found.holds_at) {
        _ if is_deadlock && found.remedy().is_some() => String::new(),
        _ if found.ending == Ending::BudgetSpent && found.estimate.is_none() => cut_off(found),
        (_, None) => " No value meets the requirements.".to_owned(),
        (Some(criterion), _) => format!(
            " The search chose that value based only on the requirement \"{}\".",
            limit_label(criterion.text())
        ),
        (None, _) => " The search ended at that value without violating any requirement.".to_owned(),
    };
    let metric =
        check.judgement.violations.first().and_then(Violation::metric).filter(|_| found.holds_at.is_some());
    let advice = metric.map(|metric| {
        format!(" To make the search avoid this, add the requirement \"{} <= 1 %\".", metric.words().0)
    });
    let advice = advice.unwrap_or_default() + &remedy(study, found);
    Some(format!("{}.{origin}{advice}", failing(&setting, &violation(found))))
}

/// The verdict of a search in which no limit was violated.
fn all_holds(study: &CeilingStudy<'_>) -> &'static str {
    let limits = &study.loaded.scenario.ceiling.limits;
    let covers_all_resources = |limit: &Limit| {
        matches!(limit.figure(), Some(MetricKey::BusiestResource | MetricKey::HottestStation))
    };
    if limits.iter().any(covers_all_resources) { "no bottleneck" } else { "meets all requirements" }
}

fn supported(study: &CeilingStudy<'_>, found: &FoundCeiling) -> String {
    let cause = cause(found, " agents");
    match (found.estimate, found.holds_at, found.breaks_at) {
        (Some(_), ..) => supported_estimate(&study.loaded.scenario, found, found.basis(), study.rate_unit()),
        (None, Some(holds_at), None) if found.ending == Ending::BudgetSpent => {
            format!("supports at least {}{}.", agents(holds_at), projection(found))
        }
        (None, Some(holds_at), None) => {
            format!(
                "{} up to the search limit of {}{}.",
                all_holds(study),
                agents(holds_at),
                projection(found)
            )
        }
        (None, Some(holds_at), Some(breaks_at)) => {
            format!("supports {}, but not {}. {cause}", agents(holds_at), integer(breaks_at))
        }
        (None, None, Some(breaks_at)) => format!("does not support {}. {cause}", agents(breaks_at)),
        (None, None, None) => "undecided.".to_owned(),
    }
}

/// The estimate of a search with its cause, for the answer of `ceiling run`.
pub(in crate::report) fn narrowed(
    scenario: &Model,
    found: &FoundCeiling,
    basis: Option<&Basis>,
    unit: RateUnit,
) -> String {
    match found.is_need {
        false => supported_estimate(scenario, found, basis, unit),
        true => needed(scenario, &FoundCeiling { too_many: None, ..found.clone() }, basis),
    }
}

fn supported_estimate(
    scenario: &Model,
    found: &FoundCeiling,
    basis: Option<&Basis>,
    unit: RateUnit,
) -> String {
    let Some(value) = CeilingValue::of_agents(scenario, found, basis) else { return String::new() };
    let noun = if counts_users(scenario) { " users" } else { " agents" };
    let cause = cause_with(found, noun, value.is_ranged());
    format!("supports {}{}. {cause}", value.with_unit(noun), rate(found, unit, value.is_ranged()))
}

/// The verdict on the scenario's agent count, if it has only one, as with `--agents 200`.
fn own_size(found: &FoundCeiling) -> String {
    let answer = found.answer();
    let is_own = found.check().is_some_and(|check| check.own.is_some())
        && found.holds_at.is_some()
        && found.remedy().is_none();
    let Some(size) = answer.load.filter(|_| is_own) else { return String::new() };
    let is_few = found.is_need
        && found.too_many.as_ref().is_none_or(|upper| upper.holds_at.is_none_or(|holds_at| size <= holds_at));
    let verdict = match (answer.verdict, &answer.judgement) {
        (Support::Supported, _) => "within the requirements".to_owned(),
        (Support::Unsupported, Some(one)) if !one.violations.iter().all(Violation::is_overload) => {
            format!("not supported: {}", reason(one))
        }
        (Support::Unsupported, _) => if is_few { "too few" } else { "too many" }.to_owned(),
        // The answer starts with the doubt at the ceiling.
        (Support::Unknown, Some(one))
            if one.doubt.is_some()
                && found.check().is_some_and(|check| check.judgement.doubt == one.doubt) =>
        {
            return String::new();
        }
        (Support::Unknown, Some(one)) if one.doubt.is_some() => format!("undecided: {}", reason(one)),
        (Support::Unknown, Some(_)) => "within the margin of error".to_owned(),
        (Support::Unknown, None) => "undecided".to_owned(),
    };
    format!(" {} {verdict}.", agents_are(size))
}

/// Mentions agents that are highly utilized at any agent count, because each agent adds its own closed-loop clients.
fn constant_utilization(found: &FoundCeiling) -> String {
    let largest = found.evaluations.iter().rfind(|one| Some(one.value) <= found.holds_at);
    let loads = largest.and_then(|one| one.runs.first()).map(|run| run.summary.figures.loads());
    let loads = loads.unwrap_or_default().iter().filter(|load| !load.is_limit());
    let peak = loads.max_by(|one, other| one.busy_ratio.total_cmp(&other.busy_ratio));
    peak.filter(|load| load.busy_ratio >= UTILIZATION_MIN).map_or_else(String::new, |load| {
        let utilization = Notation::Percent.number(load.busy_ratio, 2);
        format!(" Utilization of the {} is {utilization} at any agent count.", load.name())
    })
}

/// The answer if the load is fixed, so that the search is for the fewest agents.
fn needed(scenario: &Model, found: &FoundCeiling, basis: Option<&Basis>) -> String {
    let ranged = CeilingValue::of_agents(scenario, found, basis).filter(CeilingValue::is_ranged);
    let need = match (found.estimate, found.holds_at, found.breaks_at) {
        _ if let Some(value) = ranged => {
            format!("needs {}. {}", value.with_unit(" agents"), cause_with(found, " agents", true))
        }
        (Some(estimate), ..) => {
            let is_whole = estimate.half_width.is_none();
            let whole = found.whole().filter(|whole| !is_whole && *whole <= ROUNDED_MAX);
            let whole = whole.map_or_else(String::new, |whole| format!(" ({whole} when rounded up)"));
            let noun = if is_whole && estimate.mean == 1.0 { "agent" } else { "agents" };
            let estimate =
                if is_whole { exact(estimate.mean) } else { ceiling_estimate(in_agents(found, estimate)) };
            format!("needs {estimate} {noun}{whole}. {}", cause(found, " agents"))
        }
        (None, Some(holds_at), None) => format!("{} enough.", agents_are(holds_at)),
        (None, Some(holds_at), Some(breaks_at)) if holds_at - breaks_at <= 1.0 && found.has_deadlocked() => {
            format!("needs {}. {}", agents(holds_at), cause(found, " agents"))
        }
        (None, Some(holds_at), Some(breaks_at)) => {
            format!("needs between {} and {}.", integer(breaks_at), agents(holds_at))
        }
        (None, None, Some(breaks_at)) if found.ending == Ending::BudgetSpent => {
            format!("needs more than {}. {}", agents(breaks_at), cause(found, ""))
        }
        (None, None, None) if found.ending == Ending::BudgetSpent => "undecided.".to_owned(),
        (None, None, _) => format!("no number of agents meets the requirements. {}", cause(found, "")),
    };
    let too_many = found.too_many.as_ref().map(|too_many| match (too_many.estimate, too_many.ending) {
        (Some(estimate), _) => {
            let estimate = ceiling_estimate(in_agents(too_many, estimate));
            format!(
                " With more than {estimate} agents, a requirement is violated again. {}",
                cause(too_many, " agents")
            )
        }
        (None, Ending::HoldsThroughout) if too_many.failed_work().is_none() => {
            format!(
                " The requirements are still met at the search limit of {}.",
                agents(too_many.holds_at.unwrap_or_default())
            )
        }
        _ => String::new(),
    });
    need + &too_many.unwrap_or_default()
}

/// The answer of a search with `--over`.
fn supported_load(study: &CeilingStudy<'_>, key: &str, found: &FoundCeiling) -> String {
    let (agents, unit) = (agents(study.loaded.scenario.agent_counts[0]), study.unit());
    let (cause, value) = (cause(found, &unit), |value: f64| format!("{key} = {}{unit}", exact(value)));
    match (found.estimate, found.holds_at.map(value), found.breaks_at.map(value)) {
        (Some(estimate), ..) => {
            let verb = if found.breaks_at < found.holds_at { "needs" } else { "supports" };
            format!("{verb} {key} = {} with {agents}. {cause}", study.value(found, estimate).short(&unit))
        }
        (None, Some(holds_at), None) => format!("{} up to {holds_at} with {agents}.", all_holds(study)),
        (None, Some(holds_at), Some(breaks_at)) => {
            format!("supports {holds_at} with {agents}, but not {breaks_at}. {cause}")
        }
        (None, None, Some(breaks_at)) => format!("does not support {breaks_at} with {agents}. {cause}"),
        (None, None, None) => "undecided.".to_owned(),
    }
}

/// The answer of a search with `--knob`.
fn enough(study: &CeilingStudy<'_>, key: &str, found: &FoundCeiling) -> String {
    let unit = study.unit();
    let crossing = found.estimate.filter(|_| !found.per_replicate.is_empty()).map(ceiling_estimate);
    let ends = found.basis().and_then(|basis| basis.range.as_ref()?.ceilings());
    let unit = match ends.filter(|[lowest, highest]| lowest < highest && found.holds_at.is_some()) {
        Some([lowest, highest]) if highest.is_finite() => {
            let text = |end: f64| if crossing.is_some() { significant(end, 2) } else { exact(end) };
            format!("{unit} ({} to {})", text(lowest), text(highest))
        }
        _ => unit,
    };
    match crossing.or_else(|| found.reported_setting().map(exact)) {
        Some(value) if found.breaks_at > found.holds_at => format!("{key} can be as high as {value}{unit}."),
        Some(value) if found.ending == Ending::HoldsThroughout => {
            format!("{key} = {value}{unit} is enough. All requirements are met over the whole range.")
        }
        Some(value) => format!("{key} = {value}{unit} is enough."),
        None if found.ending == Ending::BudgetSpent => match found.breaks_at.map(exact) {
            Some(value) => format!("{key} = {value}{unit} is not enough. {}", cause(found, &unit)),
            None => "undecided.".to_owned(),
        },
        None => format!("no value of {key} in this range meets the requirements. {}", cause(found, &unit)),
    }
}
