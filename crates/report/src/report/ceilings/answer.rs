//! The answer of `ceiling find`, with one line per topology.

use std::borrow::Cow;

use ceiling_core::metrics::MetricKey;
use ceiling_numbers::significant;
use ceiling_scenario::Model;
use ceiling_study::answer::Note;
use ceiling_study::judge::{Basis, Doubt, Support, Violation, is_of_cost};
use ceiling_study::search::what_if::Searched;
use ceiling_study::search::{Criterion, Ending, FoundCeiling};
use ceiling_study::session::CeilingRow;
use ceiling_wording::answer::AnswerRecord;
use ceiling_wording::form::Form;
use ceiling_wording::notation::{Notation, ceiling_estimate};
use ceiling_wording::phrases::{doubt, integer, limit_label, violations};
use ceiling_wording::reasons::reason;
use ceiling_wording::sharing::gap_of_threshold;
use ceiling_wording::terms::Terms;
use ceiling_wording::verdict::{Claim, VerdictText};

use super::cause::{Unit, cause, cause_with};
use super::deadlock::remedy;
use super::notes::{
    add_cpu_notes, add_recovery, projection, quota_of_backlog, rate, slower, too_few, too_little_throughput,
};
use super::value::{CeilingValue, counts_users, needed_count};
use super::{CeilingStudy, exact, hosted, in_agents, replayed};
use crate::report::caveats::{assumptions, exhausted_quota, notes_on_verdict};
use crate::report::cost_note::cost_note;

/// Agents that are not a bottleneck are mentioned if their utilization reaches this value.
const UTILIZATION_MIN: f64 = 0.8;

/// The sentence for a search that exhausted its event budget.
const BUDGET_EXHAUSTED: &str =
    " The search ran out of events, so nothing more is known. Increase `--events-max` or `[budget]`.";

/// States how many agents each topology supports or needs, and names its bottleneck.
pub(super) fn form(study: &CeilingStudy<'_>) -> Form {
    let mut form = Form::new(study.terms());
    for row in &study.ceilings {
        let closing = add_topology(&mut form, study, row);
        form.add(cost(study, &row.found));
        form.add(closing);
        let check = row.found.check().filter(|_| !row.found.basis.has_deadlocked());
        form.add(check.into_iter().flat_map(|check| Note::of_unseen(&check.judgement.caveats)));
    }
    let bases: Vec<&Basis> = study.ceilings.iter().filter_map(|row| row.found.basis()).collect();
    form.add_common(slower(study));
    form.add_common(Note::of_bases(&bases));
    form.add_common(gap_of_threshold(&study.loaded.scenario).map(Note::from));
    add_cpu_notes(study, &mut form);
    form
}

/// The cost at the simulated value that is nearest to the answer, if the scenario has named
/// models or bodies.
fn cost(study: &CeilingStudy<'_>, found: &FoundCeiling) -> Option<Note> {
    let scenario = &study.loaded.scenario;
    scenario.behavior.models.as_ref()?;
    let holding = found.holds_at.filter(|_| found.estimate.is_none());
    let holding = found.evaluations.iter().find(|one| Some(one.value) == holding);
    let nearest = holding.or_else(|| found.nearest_evaluation())?;
    let terms = study.terms();
    let load = match study.searched == Searched::Agents || study.is_of_replayed_load() {
        true => terms.load(nearest.value),
        false => format!("{} and {}", terms.count(nearest.agent_count), terms.load(nearest.value)),
    };
    // A backlog is paid for once, and the load of a peak phase does not last all day.
    let has_daily_cost = scenario.workload.backlog.is_none() && matches!(study.scenario(), Cow::Borrowed(_));
    cost_note(load, &nearest.runs, has_daily_cost)
}

/// The answer for one topology.
pub(super) fn answer(study: &CeilingStudy<'_>, row: &CeilingRow) -> String {
    let mut form = Form::new(study.terms());
    add_topology(&mut form, study, row);
    form.add(Note::of_bases(&Vec::from_iter(row.found.basis())));
    form.add(gap_of_threshold(&study.loaded.scenario).map(Note::from));
    form.full().trim_end().to_owned()
}

/// The answer for one topology in JSON, with the notes that only a search has.
pub(super) fn record(study: &CeilingStudy<'_>, row: &CeilingRow) -> AnswerRecord {
    let (scenario, found) = (&study.loaded.scenario, &row.found);
    let mut record = AnswerRecord::of(scenario, study.name(row.topology), &found.answer());
    let own = too_few(found).into_iter().chain(quota_of_backlog(scenario, found));
    record.add_notes(own.chain(hosted::notes(study, row.topology, found)), &study.terms());
    record
}

/// Adds the verdict on a topology with its notes. Returns those that close it.
fn add_topology(form: &mut Form, study: &CeilingStudy<'_>, row: &CeilingRow) -> Vec<Note> {
    let scenario = &study.loaded.scenario;
    let found = &row.found;
    form.add_verdict(Some(study.name(row.topology)), verdict(study, found));
    add_recovery(form, scenario, found);
    form.add(too_little_throughput(found));
    form.add(too_few(found));
    form.add(quota_of_backlog(scenario, found));
    let [opening, closing] = notes_on_verdict(&found.answer(), scenario);
    form.add(opening);
    form.add(hosted::notes(study, row.topology, found));
    form.add(replayed::notes_at_ceiling(study, found));
    closing
}

fn verdict(study: &CeilingStudy<'_>, found: &FoundCeiling) -> VerdictText {
    let scenario = &study.loaded.scenario;
    let terms = &study.terms();
    if found.is_unknown() {
        return replayed::unknown(study);
    }
    if let Some(failure) = failure(study, found) {
        return failure;
    }
    if found.unmeasured.iter().any(is_of_cost) && found.holds_at.is_some() {
        return Claim::Undecided.because(&doubt(Doubt::NoPrices)) + ".";
    }

    // The result of the search, after any doubt about it.
    let result = match &study.searched {
        _ if study.is_of_replayed_load() => replayed::supported(study, found),
        Searched::Agents if found.is_need => {
            needed(scenario, found, found.basis(), terms) + &own_size(found, terms)
        }
        Searched::Agents => {
            supported(study, found, terms) + &own_size(found, terms) + &constant_utilization(found)
        }
        Searched::Load(key) => supported_load(study, &key.key, found, terms),
        Searched::Need(key, _) => enough(study, &key.key, found, terms),
    };
    let judgement = found.check().map(|check| &check.judgement);
    let mut verdict = match judgement.and_then(|one| one.doubt) {
        Some(cause) if cause.is_of_scenario() => {
            Claim::Undecided.because(&doubt(cause)).and(". Judged only by the known limits: ", result)
        }
        Some(cause) => {
            Claim::MayFail.because(&doubt(cause)).and(". Judged only by the requirements: ", result)
        }
        None => result,
    };

    // What the search leaves open, and the remedies.
    let is_of_failures = matches!(&found.broke_first, Some(Criterion::Limit(limit)) if limit.figure() == Some(MetricKey::GivenUp));
    let nearest = found.nearest_evaluation().filter(|_| found.holds_at.is_some() && is_of_failures);
    verdict += &near_limit(found, terms);
    verdict += &cut_off(found);
    verdict += assumptions(scenario);
    verdict += &nearest.map(|one| exhausted_quota("Near that value", &one.runs)).unwrap_or_default();
    verdict += &remedy(study, found);
    let caveats = judgement.filter(|_| found.holds_at.is_some()).into_iter().flat_map(|one| &one.caveats);
    verdict.with_notes(Note::of_caveats(caveats))
}

/// A sentence on the limit that the runs do not confirm at a reported value without an interval.
fn near_limit(found: &FoundCeiling, terms: &Terms) -> String {
    let is_whole = found.holds_at.is_some() && found.estimate.is_none_or(|one| one.half_width.is_none());
    let judgement = found.check().map(|check| &check.judgement);
    let judgement = judgement.filter(|one| is_whole && one.doubt.is_none() && one.exceeded().is_some());
    judgement.map(|one| format!(" That value is not confirmed: {}.", reason(one, terms))).unwrap_or_default()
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
    found.check().map(|check| violations(&check.judgement.violations, &Terms::default())).unwrap_or_default()
}

/// The answer if the work fails at the reported value, with a limit that would make the search account for the failure.
pub(super) fn failure(study: &CeilingStudy<'_>, found: &FoundCeiling) -> Option<VerdictText> {
    let check = found.check().filter(|check| !check.judgement.violations.is_empty())?;
    let terms = &study.terms();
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
    let verdict =
        Claim::Fails(terms.load(check.value)).because(&violations(&check.judgement.violations, terms));
    Some(verdict + "." + &origin + &advice)
}

/// The claim of a search in which no limit was violated.
fn all_holds(study: &CeilingStudy<'_>, up_to: String) -> Claim {
    if study.limits_all_resources() { Claim::NoBottleneck(up_to) } else { Claim::MeetsAll(up_to) }
}

fn supported(study: &CeilingStudy<'_>, found: &FoundCeiling, terms: &Terms) -> VerdictText {
    let cause = cause(found, Unit::of_count(terms), terms);
    match (found.estimate, found.holds_at.map(|count| terms.count(count)), found.breaks_at) {
        (Some(_), ..) => supported_estimate(&study.loaded.scenario, found, found.basis(), terms),
        (None, Some(holds_at), None) if found.ending == Ending::BudgetSpent => {
            Claim::SupportsAtLeast(holds_at + &projection(found)) + "."
        }
        (None, Some(holds_at), None) => {
            all_holds(study, format!("the search limit of {holds_at}{}", projection(found))) + "."
        }
        (None, Some(holds_at), Some(breaks_at)) => {
            Claim::SupportsOnly(holds_at, integer(breaks_at)).then(&cause)
        }
        (None, None, Some(breaks_at)) => Claim::DoesNotSupport(terms.count(breaks_at)).then(&cause),
        (None, None, None) => Claim::Undecided + ".",
    }
}

/// The estimate of a search with its cause, for the answer of `ceiling run`.
pub(in crate::report) fn narrowed(
    scenario: &Model,
    found: &FoundCeiling,
    basis: Option<&Basis>,
    terms: &Terms,
) -> VerdictText {
    match found.is_need {
        false => supported_estimate(scenario, found, basis, terms),
        true => needed(scenario, &FoundCeiling { too_many: None, ..found.clone() }, basis, terms),
    }
}

fn supported_estimate(
    scenario: &Model,
    found: &FoundCeiling,
    basis: Option<&Basis>,
    terms: &Terms,
) -> VerdictText {
    let Some(value) = CeilingValue::of_agents(scenario, found, basis) else { return VerdictText::default() };
    let unit = if counts_users(scenario) { Unit::Users } else { Unit::Agents };
    Claim::Supports(value.with_unit(unit.text()) + &rate(found, terms.rate_unit, value.is_ranged()))
        .then(&cause_with(found, unit, terms, value.is_ranged()))
}

/// The verdict on the scenario's agent count, if it has only one, as with `--agents 200`.
fn own_size(found: &FoundCeiling, terms: &Terms) -> String {
    let answer = found.answer();
    let is_own = found.check().is_some_and(|check| check.own.is_some())
        && found.holds_at.is_some()
        && found.remedy().is_none();
    let Some(size) = answer.load.filter(|_| is_own) else { return String::new() };
    let is_below = too_few(found).is_some() && found.holds_at.is_some_and(|holds_at| size < holds_at);
    let is_few = is_below
        || found.is_need
            && found
                .too_many
                .as_ref()
                .is_none_or(|upper| upper.holds_at.is_none_or(|holds_at| size <= holds_at));
    let verdict = match (answer.verdict, &answer.judgement) {
        (Support::Supported, _) => "within the requirements".to_owned(),
        (Support::Unsupported, Some(one)) if !one.violations.iter().all(Violation::is_overload) => {
            format!("not supported: {}", reason(one, terms))
        }
        (Support::Unsupported, _) => if is_few { "too few" } else { "too many" }.to_owned(),
        // The answer starts with the doubt at the ceiling.
        (Support::Unknown, Some(one))
            if one.doubt.is_some()
                && found.check().is_some_and(|check| check.judgement.doubt == one.doubt) =>
        {
            return String::new();
        }
        (Support::Unknown, Some(one)) if one.doubt.is_some() => format!("undecided: {}", reason(one, terms)),
        (Support::Unknown, Some(_)) => "within the margin of error".to_owned(),
        (Support::Unknown, None) => "undecided".to_owned(),
    };
    format!(" {} {verdict}.", terms.count_is(size))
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
fn needed(scenario: &Model, found: &FoundCeiling, basis: Option<&Basis>, terms: &Terms) -> VerdictText {
    let ranged = CeilingValue::of_agents(scenario, found, basis).filter(CeilingValue::is_ranged);
    let unit = Unit::of_count(terms);
    let need = match (found.estimate, found.holds_at, found.breaks_at) {
        _ if let Some(value) = ranged => {
            Claim::Needs(value.with_unit(unit.text())).then(&cause_with(found, unit, terms, true))
        }
        (Some(estimate), ..) => {
            let plural = if estimate.mean <= 1.0 { "" } else { "s" };
            Claim::Needs(format!("{} {}{plural}", needed_count(estimate), terms.noun()))
                .then(&cause(found, unit, terms))
        }
        (None, Some(holds_at), None) => Claim::Enough(terms.count_is(holds_at)) + ".",
        (None, Some(holds_at), Some(breaks_at)) if holds_at - breaks_at <= 1.0 && found.has_deadlocked() => {
            Claim::Needs(terms.count(holds_at)).then(&cause(found, unit, terms))
        }
        (None, Some(holds_at), Some(breaks_at)) => {
            Claim::NeedsBetween(integer(breaks_at), terms.count(holds_at)) + "."
        }
        (None, None, Some(breaks_at)) if found.ending == Ending::BudgetSpent => {
            Claim::NeedsMoreThan(terms.count(breaks_at)).then(&cause(found, Unit::Other(""), terms))
        }
        (None, None, None) if found.ending == Ending::BudgetSpent => Claim::Undecided + ".",
        (None, None, _) => {
            Claim::NoneMeets("number of agents".to_owned()).then(&cause(found, Unit::Other(""), terms))
        }
    };
    let too_many = found.too_many.as_ref().map(|too_many| match (too_many.estimate, too_many.ending) {
        (Some(estimate), _) => format!(
            " With more than {}{}, a requirement is violated again. {}",
            ceiling_estimate(in_agents(too_many, estimate)),
            unit.text(),
            cause(too_many, unit, terms)
        ),
        (None, Ending::HoldsThroughout) if too_many.failed_work().is_none() => {
            format!(
                " The requirements are still met at the search limit of {}.",
                terms.count(too_many.holds_at.unwrap_or_default())
            )
        }
        _ => String::new(),
    });
    need + &too_many.unwrap_or_default()
}

/// The answer of a search with `--over`.
fn supported_load(study: &CeilingStudy<'_>, key: &str, found: &FoundCeiling, terms: &Terms) -> VerdictText {
    let agents = terms.count(study.loaded.scenario.agent_counts[0]);
    let unit = study.unit();
    let cause = cause(found, Unit::Other(&unit), terms);
    let at = |value: f64| format!("{} with {agents}", terms.load(value));
    match (found.estimate, found.holds_at.map(at), found.breaks_at) {
        (Some(estimate), ..) => {
            let claim = if found.breaks_at < found.holds_at { Claim::Needs } else { Claim::Supports };
            claim(format!("{key} = {} with {agents}", study.value(found, estimate).short(&unit))).then(&cause)
        }
        (None, Some(holds_at), None) => all_holds(study, holds_at) + ".",
        (None, Some(holds_at), Some(breaks_at)) => {
            Claim::SupportsOnly(holds_at, terms.load(breaks_at)).then(&cause)
        }
        (None, None, Some(breaks_at)) => Claim::DoesNotSupport(at(breaks_at)).then(&cause),
        (None, None, None) => Claim::Undecided + ".",
    }
}

/// The answer of a search with `--knob`.
fn enough(study: &CeilingStudy<'_>, key: &str, found: &FoundCeiling, terms: &Terms) -> VerdictText {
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
    let cause = cause(found, Unit::Other(&unit), terms);
    let setting_is = |value: String| format!("{key} = {value}{unit} is");
    match crossing.or_else(|| found.reported_setting().map(exact)) {
        Some(value) if found.breaks_at > found.holds_at => {
            Claim::AsHighAs(key.to_owned(), value + &unit) + "."
        }
        Some(value) if found.ending == Ending::HoldsThroughout => {
            Claim::Enough(setting_is(value)).then("All requirements are met over the whole range.")
        }
        Some(value) => Claim::Enough(setting_is(value)) + ".",
        None if found.ending == Ending::BudgetSpent => match found.breaks_at.map(exact) {
            Some(value) => Claim::NotEnough(setting_is(value)).then(&cause),
            None => Claim::Undecided + ".",
        },
        None => Claim::NoneMeets(format!("value of {key} in this range")).then(&cause),
    }
}
