//! Words the answer at the target.

use ceiling_core::metrics::MetricKey;
use ceiling_study::answer::{Answer, Gap, Note};
use ceiling_study::judge::{AnswerRange, Doubt, Judgement, Support};
use ceiling_study::search::Ending;
use ceiling_wording::gaps::{OpenQuestion, open_quotas};
use ceiling_wording::hosting::{collapse, gaps_of_parameters};
use ceiling_wording::notation::Notation;
use ceiling_wording::notes::inline;
use ceiling_wording::phrases::{limit_label, sentence_case};
use ceiling_wording::reasons::{self, Ground};
use ceiling_wording::replay::no_limit;
use ceiling_wording::terms::Terms;
use ceiling_wording::verdict::Claim;
use serde::Serialize;

use crate::evidence::Evidence;
use crate::load::{LoadAxis, Unit};
use crate::names;
use crate::performance::Interval;
use crate::survey::Survey;

/// Whether the system, or one of the requirements, holds at the target.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum PlanVerdict {
    /// It holds.
    Yes,
    /// It does not hold.
    No,
    /// The data do not decide.
    Unknown,
}

impl From<Support> for PlanVerdict {
    fn from(support: Support) -> PlanVerdict {
        match support {
            Support::Supported => PlanVerdict::Yes,
            Support::Unsupported => PlanVerdict::No,
            Support::Unknown => PlanVerdict::Unknown,
        }
    }
}

impl From<PlanVerdict> for Support {
    fn from(verdict: PlanVerdict) -> Support {
        match verdict {
            PlanVerdict::Yes => Support::Supported,
            PlanVerdict::No => Support::Unsupported,
            PlanVerdict::Unknown => Support::Unknown,
        }
    }
}

/// The verdict of a plan in words.
#[derive(Clone, Debug)]
pub(crate) struct Wording {
    /// The sentence that gives the verdict.
    pub(crate) heading: String,
    /// The sentences that follow it.
    pub(crate) reason: String,
    pub(crate) cited: Cited,
}

/// What the reason of a verdict states, so that no note repeats it.
#[derive(Clone, Debug, Default)]
pub(crate) struct Cited {
    /// Something that is not known.
    pub(crate) gap: Option<Gap>,
    /// Whether it says how to settle that.
    pub(crate) has_measure: bool,
    /// Whether it gives the [`Ground`] of the runs at the target.
    pub(crate) has_runs: bool,
    /// Whether it gives the test of recovery.
    pub(crate) has_recovery: bool,
}

impl Wording {
    pub(crate) fn new(claim: &Claim, reason: String, cited: Cited) -> Wording {
        Wording { heading: claim.clause() + ".", reason, cited }
    }

    pub(crate) fn text(&self) -> String {
        format!("{} {}", self.heading, self.reason)
    }
}

/// States the verdict, its reason, the bottleneck and the caveats.
pub(crate) fn wording(survey: &Survey<'_>, answer: &Answer, evidence: &Evidence) -> Wording {
    let terms = &names::terms(survey);
    let axis = survey.runner.axis.clone();
    let quotas = open_quotas(evidence.open_quotas).filter(|_| answer.verdict == Support::Supported);
    let condition = quotas.map(|quotas| format!(", if your provider allows {quotas}")).unwrap_or_default();
    let claim = Claim::OnTarget(answer.verdict, axis.with_scale(survey.target) + &condition);

    // What follows the reason.
    let is_due_to_load =
        survey.found.violation().is_none() && survey.ceiling().is_none_or(|ceiling| ceiling.upper > 0.0);
    let is_of_answers = answer.judgement.as_ref().and_then(Judgement::exceeded).is_some_and(|check| {
        matches!(
            check.limit.figure(),
            Some(MetricKey::WrongByReuse | MetricKey::WrongAnswers | MetricKey::StaleAnswers)
        )
    });
    let bottleneck = survey
        .bottleneck_label()
        .filter(|_| is_due_to_load && !is_of_answers && !evidence.is_contradicted)
        .map(|label| format!(" Bottleneck: {label}."));
    let load = |value: f64| axis.unit.format(axis.of_searched(value));
    let peak = survey.found.peak().map(|peak| {
        format!(" {} The position of the peak is approximate.", collapse(peak.top, peak.beyond, load))
    });
    let caveats = answer.judgement.iter().flat_map(|judgement| &judgement.caveats);
    let caveats = Note::of_caveats(
        caveats.filter(|one| answer.verdict != Support::Unsupported || one.explains_overload()),
    );

    let (reason, cited) = by_failed_check(survey, answer, evidence, terms).unwrap_or_else(|| {
        let (clause, cited) = by_ceiling(survey, answer, &axis)
            .map_or_else(|| by_runs(survey, answer, terms), |clause| (clause, Cited::default()));
        (sentence_case(&clause) + ".", cited)
    });
    let rest = [bottleneck.unwrap_or_default(), peak.unwrap_or_default(), inline(&caveats, terms)];
    Wording::new(&claim, reason + &rest.concat(), cited)
}

/// The sentences on the check of a forecast that leaves the verdict unknown.
fn by_failed_check(
    survey: &Survey<'_>,
    answer: &Answer,
    evidence: &Evidence,
    terms: &Terms,
) -> Option<(String, Cited)> {
    let judgement = answer.judgement.as_ref();
    let is_decisive = answer.verdict == Support::Unknown
        && judgement.is_none_or(|one| {
            matches!(one.doubt, Some(Doubt::Failed(_) | Doubt::NoLimitKnown | Doubt::MayBeHigher))
        });
    let gap = evidence.decisive.clone().filter(|_| is_decisive)?;
    let OpenQuestion { what, measure } = OpenQuestion::sentences(&gap, terms);
    let holds = judgement.is_some_and(Judgement::holds_in_simulation)
        && !survey.has_no_limit()
        && !evidence.is_contradicted;
    let text = format!("{what} {measure}{}", if holds { " The known limits hold." } else { "" });
    Some((text, Cited { gap: Some(gap), has_measure: true, ..Cited::default() }))
}

/// The ceiling as a clause, if it explains the verdict.
fn by_ceiling(survey: &Survey<'_>, answer: &Answer, axis: &LoadAxis) -> Option<String> {
    let unit = axis.unit;
    let target = survey.target;
    let ceiling = survey.ceiling()?;
    let is_doubted =
        answer.judgement.as_ref().is_some_and(|one| one.doubt.is_some() && one.exceeded().is_none());
    let is_of_load = answer
        .judgement
        .iter()
        .flat_map(|one| &one.violations)
        .all(|one| one.is_overload() || one.metric().is_some());
    Some(match answer.verdict {
        Support::Unsupported if ceiling.upper == 0.0 && is_of_load && survey.found.broke_first.is_some() => {
            let limit = survey.found.broke_first.as_ref().map(|criterion| limit_label(criterion.text()));
            let least =
                survey.runner.unreachable_limit().map(|(_, least_s)| Notation::Seconds.number(least_s, 3));
            let least = least.map(|least| format!(": even if nothing waits, that latency is {least}"));
            format!(
                "no load meets the requirement \"{}\"{}",
                limit.unwrap_or_default(),
                least.unwrap_or_default()
            )
        }
        Support::Unsupported if target > ceiling.value && is_of_load => {
            stated_ceiling(survey, answer, ceiling, unit)
        }
        Support::Supported if target <= ceiling.value => stated_ceiling(survey, answer, ceiling, unit),
        Support::Unknown if !is_doubted && ceiling.lower < target && target <= ceiling.upper => {
            let range = unit.range(ceiling).unwrap_or_else(|| unit.format(ceiling.value));
            format!("the target is within the margin of error of the ceiling, {range}")
        }
        _ => return None,
    })
}

fn stated_ceiling(survey: &Survey<'_>, answer: &Answer, interval: Interval, unit: Unit) -> String {
    if survey.found.estimate.is_none() && survey.found.ending == Ending::BudgetSpent {
        let [lower, upper] = [interval.lower, interval.upper].map(|load| unit.format(load));
        return format!("the ceiling is between {lower} and {upper}, where the search ran out of events");
    }
    let ceiling = interval.value;
    let is_saturated = survey.capacity().is_some_and(|capacity| capacity.upper < ceiling);
    let remark = match survey.runner.is_closed() && survey.peak().is_none() && is_saturated {
        true => ". That is above the capacity, beyond which more load only adds waiting",
        false => "",
    };
    let range = answer.basis.range.as_ref().and_then(AnswerRange::ceilings);
    let Some((ranged, [lowest, highest])) =
        range.and_then(|ends| Some((unit.with_range(interval, ends)?, ends)))
    else {
        return format!("the ceiling is {}{remark}", unit.format(ceiling));
    };
    let is_within = lowest < survey.target && survey.target <= highest;
    let reversal = if is_within { ". Part of that range gives the opposite verdict" } else { "" };
    format!("the ceiling is {ranged}{reversal}{remark}")
}

/// What the runs at the target show, as a clause.
fn by_runs(survey: &Survey<'_>, answer: &Answer, terms: &Terms) -> (String, Cited) {
    let scenario = survey.runner.scenario();
    let Some(judgement) = &answer.judgement else {
        let clause = if survey.has_no_limit() {
            no_limit(scenario).clause()
        } else {
            "the target is too large to simulate".to_owned()
        };
        return (clause, Cited::default());
    };

    // The known limits may hold, although the scenario has a gap.
    let gap = match judgement
        .doubt
        .filter(|_| answer.verdict == Support::Unknown && judgement.exceeded().is_none())
    {
        Some(Doubt::NoLimitKnown) => return (no_limit(scenario).clause(), Cited::default()),
        Some(Doubt::CollapseUnknown) => gaps_of_parameters(scenario).next(),
        Some(Doubt::SignsOfLimit) => {
            survey.unexplained_failures().map(|ratio| Gap::UnexplainedFailures { ratio })
        }
        _ => None,
    };
    if let Some(gap) = gap {
        let clause = format!("the known limits hold, but {}", OpenQuestion::clauses(&gap, terms).what);
        return (clause, Cited { gap: Some(gap), ..Cited::default() });
    }

    let reason = reasons::reason(judgement, terms);
    let clause = match answer.verdict == Support::Supported && survey.has_no_limit() {
        true if scenario.ceiling.is_of_busy_shares() => {
            return (
                "it was seen to handle that load with a margin, and no limit was found".to_owned(),
                Cited::default(),
            );
        }
        true => format!("the recording reaches that load, with {reason}"),
        false => reason,
    };
    let gap = match Ground::of(judgement) {
        Ground::Doubt(Doubt::AssumedRetries) => Some(Gap::AssumedRetries),
        Ground::Doubt(Doubt::Batches) => Some(Gap::Batches),
        _ => None,
    };
    (clause, Cited { gap, has_runs: true, ..Cited::default() })
}
