//! The clauses in which `run`, `find`, `explain` and `plan` state a verdict. A command chooses the [`Claim`], and
//! appends its cause.

use std::ops::{Add, AddAssign};

use ceiling_core::internal::ResourceId;
use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::ResourceKind;
use ceiling_study::answer::Note;
use ceiling_study::judge::{Doubt, Judgement, Support};
use ceiling_study::run::QueueLoad;

use crate::phrases::sentence_case;
use crate::reasons::reason;
use crate::terms::Terms;

/// What a verdict claims. Each load has its noun or unit.
#[derive(Clone, Debug)]
pub enum Claim {
    /// The topology supports this load.
    Supports(String),
    /// It supports this load, and perhaps more.
    SupportsAtLeast(String),
    /// It supports the first load, but not the second.
    SupportsOnly(String, String),
    /// It does not support this load.
    DoesNotSupport(String),
    /// No resource is a bottleneck up to this load.
    NoBottleneck(String),
    /// All requirements hold up to this load, but they do not cover all resources.
    MeetsAll(String),
    /// The known limits of a recording allow this load.
    KnownLimitsAllow(String),
    /// A recording has reached no limit, with at most this many calls at once.
    NoLimitSeen(u32),
    /// The topology needs this much.
    Needs(String),
    /// It needs more than the first, and at most the second.
    NeedsBetween(String, String),
    /// It needs more than this.
    NeedsMoreThan(String),
    /// This is enough. The text ends with its verb.
    Enough(String),
    /// This is not enough. The text ends with its verb.
    NotEnough(String),
    /// The key can be as high as this value.
    AsHighAs(String, String),
    /// None of these, such as `number of agents`, meets the requirements.
    NoneMeets(String),
    /// This setting of a cache saves most, within this requirement on wrong answers if there is one.
    BestSetting(String, Option<String>),
    /// No setting of a cache was seen to meet the requirements.
    NoSettingShown,
    /// No agent count that was run meets this deadline.
    MissesDeadline(SimDuration),
    /// The work fails with this setting.
    Fails(String),
    /// The runs do not show whether the work succeeds.
    MayFail,
    /// The runs do not decide.
    Undecided,
    /// They do not decide about this load.
    UndecidedFor(String),
    /// The verdict of a plan on its target.
    OnTarget(Support, String),
    /// The verdict of a plan on this requirement at its target.
    OnRequirement(Support, String),
}

/// A verdict in words, with the notes that belong to it.
#[derive(Clone, Debug, Default)]
pub struct VerdictText {
    /// Its first clause, without the reason.
    pub headline: String,
    /// All that follows the headline on its line.
    pub rest: String,
    /// The claim of the headline. A headline that only reports values has none.
    pub claim: Option<Claim>,
    /// The agent counts with which it says that the work fails.
    pub failing_counts: Vec<u32>,
    /// The notes that follow it.
    pub notes: Vec<Note>,
}

impl Claim {
    /// The claim as a clause.
    pub fn clause(&self) -> String {
        match self {
            Claim::Supports(load) => format!("supports {load}"),
            Claim::SupportsAtLeast(load) => format!("supports at least {load}"),
            Claim::SupportsOnly(load, beyond) => format!("supports {load}, but not {beyond}"),
            Claim::DoesNotSupport(load) => format!("does not support {load}"),
            Claim::NoBottleneck(load) => format!("no bottleneck up to {load}"),
            Claim::MeetsAll(load) => format!("meets all requirements up to {load}"),
            Claim::KnownLimitsAllow(load) => format!("the known limits allow {load}"),
            Claim::NoLimitSeen(0) => "no limit seen; capacity unknown".to_owned(),
            Claim::NoLimitSeen(count) => {
                format!(
                    "no limit seen up to {} at once; capacity unknown",
                    ceiling_numbers::counted(count, "call")
                )
            }
            Claim::Needs(amount) => format!("needs {amount}"),
            Claim::NeedsBetween(fewer, enough) => format!("needs between {fewer} and {enough}"),
            Claim::NeedsMoreThan(amount) => format!("needs more than {amount}"),
            Claim::Enough(amount_is) => format!("{amount_is} enough"),
            Claim::NotEnough(amount_is) => format!("{amount_is} not enough"),
            Claim::AsHighAs(key, value) => format!("{key} can be as high as {value}"),
            Claim::NoneMeets(tried) => format!("no {tried} meets the requirements"),
            Claim::BestSetting(setting, Some(limit)) => {
                format!("the best setting within \"{limit}\" is {setting}")
            }
            Claim::BestSetting(setting, None) => {
                format!("the best setting without a limit on wrong answers is {setting}")
            }
            Claim::NoSettingShown => "no setting is shown to meet the requirements".to_owned(),
            Claim::MissesDeadline(deadline) => {
                format!("none of the simulated agent counts meets the deadline of {deadline}")
            }
            Claim::Fails(setting) => format!("the work fails with {setting}"),
            Claim::MayFail => "it is unknown whether the work succeeds".to_owned(),
            Claim::Undecided => "undecided".to_owned(),
            Claim::UndecidedFor(load) => format!("undecided for {load}"),
            Claim::OnTarget(support, target) => of_system(*support, "support", target),
            Claim::OnRequirement(support, requirement) => of_system(*support, "meet", requirement),
        }
    }

    /// The claim with a `condition` in its headline.
    pub fn qualified(self, condition: &str) -> VerdictText {
        VerdictText { headline: self.clause() + condition, ..self.into() }
    }

    /// The claim with the clause of its reason.
    pub fn because(self, reason: &str) -> VerdictText {
        self + ": " + reason
    }

    /// The claim with the values that bear it out.
    pub fn with_evidence(self, values: &str) -> VerdictText {
        self + " (" + values + ")"
    }

    /// The claim as a whole sentence, which `more` sentences follow.
    pub fn then(self, more: &str) -> VerdictText {
        self + ". " + more
    }

    /// Whether it says that a load is supported.
    pub(crate) fn is_support(&self) -> bool {
        matches!(self, Claim::Supports(_) | Claim::SupportsAtLeast(_) | Claim::SupportsOnly(..))
    }

    /// Whether the subject of its clause is the topology.
    fn lacks_subject(&self) -> bool {
        self.is_support()
            || matches!(
                self,
                Claim::DoesNotSupport(_)
                    | Claim::MeetsAll(_)
                    | Claim::Needs(_)
                    | Claim::NeedsBetween(..)
                    | Claim::NeedsMoreThan(_)
            )
    }
}

fn of_system(support: Support, verb: &str, object: &str) -> String {
    match support {
        Support::Supported => format!("Yes: the system {verb}s {object}"),
        Support::Unsupported => format!("No: the system does not {verb} {object}"),
        Support::Unknown => format!("Unknown: the system may or may not {verb} {object}"),
    }
}

impl VerdictText {
    /// A statement that reports values, and claims nothing.
    pub fn of_values(headline: String) -> VerdictText {
        VerdictText { headline, ..VerdictText::default() }
    }

    /// The verdict on one agent count as a clause: `supports 10 agents (hub CPU at 4.0 % utilization)`. `grows` is `true`
    /// if the load grows with the agent count.
    pub fn of_count(judgement: &Judgement, agent_count: u32, grows: bool, terms: &Terms) -> VerdictText {
        let size = terms.count(agent_count);
        let reason = reason(judgement, terms);
        let fails = judgement.violations.first().is_some_and(|first| !first.is_overload());
        // More agents would relieve neither a coordinator that is overloaded, nor a database or a log's partitions.
        let is_elsewhere = judgement.bottleneck.as_ref().is_some_and(|QueueLoad { resource, .. }| {
            (resource.kind == ResourceKind::Coordinator && resource.busy_ratio >= 1.0)
                || resource.is_database()
                || matches!(resource.id, ResourceId::Consumers(_))
        });
        match (judgement.support(), judgement.doubt) {
            (Support::Supported, _) if grows => Claim::Supports(size).with_evidence(&reason),
            (Support::Supported, _) => Claim::Enough(terms.count_is(agent_count)).with_evidence(&reason),
            (Support::Unknown, Some(Doubt::DoneAfterWindow(_))) => {
                VerdictText::of_values(format!("with {size}, {reason}"))
            }
            (Support::Unknown, _) => Claim::UndecidedFor(size).because(&reason),
            (Support::Unsupported, _) if fails => {
                VerdictText { failing_counts: vec![agent_count], ..Claim::Fails(size).because(&reason) }
            }
            (Support::Unsupported, _) if grows => Claim::DoesNotSupport(size).because(&reason),
            (Support::Unsupported, _) if is_elsewhere => {
                Claim::DoesNotSupport(format!("the load with {size}")).because(&reason)
            }
            (Support::Unsupported, _) => Claim::NotEnough(terms.count_is(agent_count)).because(&reason),
        }
    }

    /// Its line, without the notes.
    pub fn text(&self) -> String {
        format!("{}{}", self.headline, self.rest)
    }

    /// Its line as a sentence that does not follow the name of a topology.
    pub fn sentence(&self) -> String {
        match self.claim.as_ref().is_some_and(Claim::lacks_subject) {
            true => format!("It {}", self.text()),
            false => sentence_case(&self.text()),
        }
    }

    /// Puts `start` before the headline, such as the combination of a sweep that it is about.
    #[must_use]
    pub fn after(self, start: &str) -> VerdictText {
        VerdictText { headline: format!("{start}{}", self.headline), claim: None, ..self }
    }

    /// Continues the line with `separator` and another statement.
    #[must_use]
    pub fn and(mut self, separator: &str, other: VerdictText) -> VerdictText {
        self.rest.extend([separator, &other.headline, &other.rest]);
        self.failing_counts.extend(other.failing_counts);
        self.with_notes(other.notes)
    }

    /// Adds notes.
    #[must_use]
    pub fn with_notes(mut self, notes: impl IntoIterator<Item = Note>) -> VerdictText {
        self.notes.extend(notes);
        self
    }
}

impl From<Claim> for VerdictText {
    fn from(claim: Claim) -> VerdictText {
        VerdictText { headline: claim.clause(), claim: Some(claim), ..VerdictText::default() }
    }
}

impl Add<&str> for Claim {
    type Output = VerdictText;

    fn add(self, rest: &str) -> VerdictText {
        VerdictText::from(self) + rest
    }
}

impl Add<&str> for VerdictText {
    type Output = VerdictText;

    fn add(mut self, rest: &str) -> VerdictText {
        self += rest;
        self
    }
}

impl AddAssign<&str> for VerdictText {
    fn add_assign(&mut self, rest: &str) {
        self.rest += rest;
    }
}
