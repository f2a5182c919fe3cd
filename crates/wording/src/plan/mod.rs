//! Words a capacity plan: its verdict, its sections, its short form and its JSON record.

mod brief;
mod checks;
mod note;
mod product;
mod record;
mod requirements;
mod section;
mod sections;
mod sharing;
mod table;

use ceiling_answer::answer::{Cost, Gap, Note, TargetReason, Verdict};
use ceiling_answer::basis::changes::Action;
use ceiling_answer::plan::{CapacityPlan, Performance, Product, Requirement, RequirementRow, restates};
use ceiling_numbers::RateUnit;
use ceiling_search::judge::{Caveat, Doubt, Support};

pub use self::brief::brief;
pub use self::note::note_kinds;
pub use self::record::PlanRecord;
pub use self::requirements::Threshold;
pub use self::section::Section;
use crate::form::{Entry, Form};
use crate::notes::words;
use crate::phrases::sentence_case;
use crate::reasons::Ground;
use crate::terms::Terms;
use crate::verdict::{Line, of_system};
use crate::{loads, recovery};

const UNTESTED_RECOVERY: &str = "Only a target that holds in a simulation is tested for recovery";

/// A plan with the words that all its forms share.
pub struct WordedPlan<'a> {
    /// The plan.
    pub plan: &'a CapacityPlan,
    /// The nouns and units of its notes.
    pub terms: Terms,
    /// The verdict on each requirement at the target.
    pub thresholds: Vec<Threshold>,
    line: Line,
    /// The reason that the verdict gives, unless a table or a further requirement has decided.
    reason: Option<&'a TargetReason>,
    /// The notes without which the verdict would mislead.
    qualifiers: Vec<&'a Note>,
    /// The other notes that every command has, unless another part of the plan states them.
    notes: Vec<Note>,
    /// The performance after the first change that reaches the target.
    changed: Option<Performance>,
    /// The kinds of work and the bill, if the system has streams or such pools.
    pub product: Option<Product>,
}

impl<'a> WordedPlan<'a> {
    /// Words `plan`.
    pub fn of(plan: &'a CapacityPlan) -> WordedPlan<'a> {
        let terms = terms(plan);
        let finding = plan.runs().map(|runs| &runs.finding);
        let deciding = finding.filter(|_| plan.deciding_index.is_none());
        let reason = deciding.and_then(|finding| match &finding.line().verdict {
            Verdict::OnTarget { reason, .. } => Some(reason),
            _ => None,
        });
        let line = match deciding {
            Some(finding) => Line::of(finding.line(), &terms),
            None => line_of_requirement(plan, &terms),
        };
        let all = finding.map_or(&[][..], |finding| finding.notes());
        let holds = finding.is_some_and(|finding| finding.answer().verdict == Support::Supported);
        let is_further = |note: &&Note| !plan.is_contradicted() && !is_stated_elsewhere(note, plan, holds);
        WordedPlan {
            plan,
            product: Product::of(plan),
            thresholds: requirements::thresholds(plan, ground(reason), &terms),
            terms,
            line,
            reason,
            qualifiers: all.iter().filter(|note| is_in_verdict(note)).collect(),
            notes: all.iter().filter(is_further).cloned().collect(),
            changed: plan.changes().iter().find_map(|one| Some(plan.performance_of(one.at_target.as_ref()?))),
        }
    }

    /// The verdict and its reason, as sentences.
    pub fn answer(&self) -> String {
        format!("{} {}", self.heading(), self.reason())
    }

    /// The first of them.
    pub fn heading(&self) -> String {
        self.line.heading()
    }

    /// The others: the reason, the bottleneck, and the notes that qualify the verdict.
    pub fn reason(&self) -> String {
        let qualifiers = self.qualifiers.iter().map(|note| words(note, &self.terms));
        self.line.sentences.iter().cloned().chain(qualifiers).collect::<Vec<_>>().join(" ")
    }

    /// The verdict with its whole reason, and its labeled rows. The sections have all other notes.
    pub fn head(&self) -> Form {
        let mut form = Form::default();
        form.add_verdict(None, Line::new(self.line.headline.clone(), vec![self.reason()]));
        form.add(self.notes_in_rows().map(|note| Entry::of(note, &self.terms)));
        form.add(self.note_on_bill().map(|note| note.entry(&self.terms)));
        form
    }

    /// The notes that stand in a labeled row.
    pub fn notes_in_rows(&self) -> impl Iterator<Item = &Note> {
        let is_in_verdict = |note: &Note| note.is_of_recovery() && self.is_decided_by_recovery();
        self.notes.iter().filter(move |note| note.row().is_some() && !is_in_verdict(note))
    }

    /// Formats a load: `6 users`, `1.20 requests/s`. A count is rounded down.
    pub fn load(&self, load: f64) -> String {
        loads::value(&self.plan.axis.of_answer(), load)
    }

    fn is_decided_by_recovery(&self) -> bool {
        deciding_row(self.plan).is_some_and(|row| row.requirement == Requirement::Recovery)
    }

    /// Whether the verdict states this gap.
    fn states(&self, gap: &Gap) -> bool {
        let is_qualifier = |note: &&Note| matches!(note, Note::Gap { gap: own, .. } if own.is_same(gap));
        match (self.reason, ground(self.reason)) {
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
    fn settles(&self, gap: &Gap) -> bool {
        self.states(gap) && matches!(self.reason, Some(TargetReason::FailedCheck { .. }))
    }
}

/// The terms of the other commands. A plan counts requests, in the unit that suits its target.
fn terms(plan: &CapacityPlan) -> Terms {
    let Some(runs) = plan.runs() else { return Terms::default() };
    let rate_unit = RateUnit::for_throughputs([runs.offered_hz].into_iter());
    Terms { rate_unit, has_requests: true, ..Terms::of(plan.scenario()) }
}

fn deciding_row(plan: &CapacityPlan) -> Option<&RequirementRow> {
    plan.requirements.get(plan.deciding_index?)
}

/// The verdict that a table or a further requirement gives.
fn line_of_requirement(plan: &CapacityPlan, terms: &Terms) -> Line {
    let axis = plan.axis.of_answer();
    let row = deciding_row(plan);
    let observed =
        row.map_or("no requirement is set".to_owned(), |row| requirements::observed(plan, row, terms));
    let (verb, object, reason) = match row.map(|row| &row.requirement) {
        Some(Requirement::Recovery) => (
            "meet",
            format!("the requirement \"recovers\" at {}", loads::value(&axis, plan.target)),
            plan.recovery().map_or(format!("{UNTESTED_RECOVERY}."), |one| recovery::sentences(one, terms)),
        ),
        Some(Requirement::Further(text)) => {
            ("meet", format!("the requirement \"{text}\""), format!("Found: {observed}."))
        }
        _ => ("support", loads::target(&axis, plan.target, plan.axis.today), sentence_case(&observed) + "."),
    };
    Line::new(of_system(plan.verdict, verb, &object), vec![reason])
}

/// What the runs at the target give as the reason, if the verdict states that.
fn ground(reason: Option<&TargetReason>) -> Option<Ground<'_>> {
    if let Some(TargetReason::Runs { judgement, .. }) = reason { Some(Ground::of(judgement)) } else { None }
}

/// Whether a note is part of the verdict's own text. Those of an import are among the unknowns.
fn is_in_verdict(note: &Note) -> bool {
    note.qualifies_verdict()
        && !matches!(note, Note::Caveat { caveat: Caveat::Imported(_) | Caveat::NoDeadlockSeen(_), .. })
}

/// Whether the verdict, the unknowns, a table or a section says what a note says. Unless the target `holds`, a change names
/// the limit that follows it, and only the table has the cost at the target.
fn is_stated_elsewhere(note: &Note, plan: &CapacityPlan, holds: bool) -> bool {
    let buys = plan.changes().iter().any(|one| matches!(one.action, Action::Buy(_)));
    let has_section = match note {
        Note::NextLimit { .. } | Note::Cost { cost: Cost::AtLoad { .. }, .. } => !holds,
        Note::Fix { fix, .. } => !fix.raises.is_empty() && buys,
        Note::ScaledPools { .. } => buys,
        Note::ModelDemand { .. }
        | Note::Kinds { .. }
        | Note::Cost { cost: Cost::Bill { .. }, .. }
        | Note::WayToLimit { .. }
        | Note::SavingNeedsRun { .. }
        | Note::Caveat { caveat: Caveat::Imported(_), .. }
        | Note::Gap { gap: Gap::UnlimitedModels { .. }, .. } => true,
        _ => false,
    };
    has_section || is_in_verdict(note) || plan.unknowns.iter().any(|gap| restates(gap, note))
}
