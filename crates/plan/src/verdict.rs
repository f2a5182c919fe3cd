//! The verdict of a plan: what it has observed about its target, and the words of that verdict.

use ceiling_answer::answer::{
    Answer, Finding, Gap, Load, Note, Observed, Simulated, Target, TargetReason, Verdict,
};
use ceiling_answer::basis::Workbench;
use ceiling_experiment::run::StudyError;
use ceiling_search::judge::{Caveat, Doubt, Support};
use ceiling_search::search::what_if::Budget;
use ceiling_wording::notes::words;
use ceiling_wording::reasons::Ground;
use ceiling_wording::terms::Terms;
use ceiling_wording::verdict::{Line, of_system};
use serde::Serialize;

use crate::evidence::Evidence;
use crate::survey::Survey;
use crate::{PlanRequest, recovery};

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
    pub(crate) line: Line,
    /// The notes without which the verdict would mislead.
    pub(crate) qualifiers: Vec<Note>,
    /// The reason that it gives, unless a table or a further requirement has decided.
    pub(crate) reason: Option<TargetReason>,
}

/// Lets the study decide what to say about the target.
pub(crate) fn at_target(
    survey: &Survey<'_>,
    answer: &Answer,
    evidence: &Evidence,
    request: &PlanRequest,
) -> Result<Finding, StudyError> {
    let runner = survey.runner;
    let mut answer = answer.clone();
    if !evidence.is_contradicted {
        let at = |load: &Load| runner.as_written_at(load.value);
        let workbench = Workbench {
            at: &at,
            budget: Budget::after(survey.found.event_count),
            raises_limits: !request.is_brief(),
        };
        answer.basis = workbench.examine(observed(survey, &answer, evidence)).map_err(StudyError::Search)?;
    }
    Ok(Finding::of(&observed(survey, &answer, evidence)))
}

fn observed<'a>(survey: &'a Survey<'_>, answer: &Answer, evidence: &Evidence) -> Observed<'a> {
    let runner = survey.runner;
    let load = runner.axis.unit.axis().at(survey.target);
    let simulated = survey.at(survey.target).filter(|point| !point.is_cut_off).map(|point| Simulated {
        load: load.clone(),
        agent_count: point.cell.agent_count,
        runs: &point.runs,
        is_as_written: runner.peak_factor().is_none(),
    });
    let target = Target {
        load,
        today: survey.today,
        load_per_searched: runner.axis.of_searched(1.0),
        agent_count: if runner.axis.key.is_some() { runner.axis.agent_count } else { survey.target as u32 },
        answer: answer.clone(),
        simulated,
        ceiling: survey.ceiling(),
        capacity: survey.capacity(),
        bottleneck: survey.named_bottleneck(),
        least_latency_s: runner.unreachable_limit().map(|(_, least_s)| least_s),
        decisive: evidence.decisive.clone(),
        is_contradicted: evidence.is_contradicted,
        unexplained_failure_ratio: survey.unexplained_failures(),
        open_quotas: evidence.open_quotas,
        is_recovery_required: recovery::is_required(runner.study, runner.topology_name()),
    };
    Observed::of_target((runner.study.base(), runner.topology), &survey.found, target)
}

/// Whether a note is part of the verdict's own text. Those of an import are among the unknowns.
pub(crate) fn is_in_verdict(note: &Note) -> bool {
    note.qualifies_verdict()
        && !matches!(note, Note::Caveat { caveat: Caveat::Imported(_) | Caveat::NoDeadlockSeen(_), .. })
}

impl Wording {
    /// Words the verdict that the study has chosen.
    pub(crate) fn of(finding: &Finding, terms: &Terms) -> Wording {
        let qualifiers = finding.notes().iter().filter(|note| is_in_verdict(note)).cloned().collect();
        let reason = match &finding.line().verdict {
            Verdict::OnTarget { reason, .. } => Some(reason.clone()),
            _ => None,
        };
        Wording { line: Line::of(finding.line(), terms), qualifiers, reason }
    }

    /// The verdict on whether the system does what `verb` and `object` say, with the sentences of its `reason`.
    pub(crate) fn new(support: Support, verb: &str, object: &str, reason: String) -> Wording {
        Wording {
            line: Line::new(of_system(support, verb, object), vec![reason]),
            qualifiers: Vec::new(),
            reason: None,
        }
    }

    /// The sentences after the first: the reason, the bottleneck, and the notes that qualify the verdict.
    pub(crate) fn rest(&self, terms: &Terms) -> String {
        let qualifiers = self.qualifiers.iter().map(|note| words(note, terms));
        self.line.sentences.iter().cloned().chain(qualifiers).collect::<Vec<_>>().join(" ")
    }

    /// All its sentences.
    pub(crate) fn text(&self, terms: &Terms) -> String {
        format!("{} {}", self.line.heading(), self.rest(terms))
    }

    /// What the runs at the target give as the reason, if the verdict states that.
    pub(crate) fn ground(&self) -> Option<Ground<'_>> {
        match &self.reason {
            Some(TargetReason::Runs { judgement, .. }) => Some(Ground::of(judgement)),
            _ => None,
        }
    }

    /// Whether the reason or a qualifier states this gap.
    pub(crate) fn states(&self, gap: &Gap) -> bool {
        let is_qualifier = |note: &Note| matches!(note, Note::Gap { gap: own, .. } if own.is_same(gap));
        match (&self.reason, self.ground()) {
            _ if self.qualifiers.iter().any(is_qualifier) => true,
            (Some(TargetReason::FailedCheck { gap: own, .. } | TargetReason::Gap { gap: own, .. }), _) => {
                own.is_same(gap)
            }
            (_, Some(Ground::Doubt(Doubt::AssumedRetries))) => matches!(gap, Gap::AssumedRetries),
            (_, Some(Ground::Doubt(Doubt::Batches))) => matches!(gap, Gap::Batches),
            _ => false,
        }
    }

    /// Whether it also says how to settle that gap.
    pub(crate) fn settles(&self, gap: &Gap) -> bool {
        self.states(gap) && matches!(self.reason, Some(TargetReason::FailedCheck { .. }))
    }
}
