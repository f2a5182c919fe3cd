//! The notes that only a plan has: its changes, its needs, and what it does not know.

use ceiling_answer::answer::{Gap, Note, Row};
use ceiling_answer::plan::Framework;
use ceiling_core::metrics::DAYS_PER_MONTH;
use ceiling_experiment::analysis::ScalingTable;
use ceiling_numbers::{rough_percent, rounded};
use ceiling_search::judge::{Effect, Flags, ForecastChecks, INPUT, NeedSubject, Rank, Support};

use super::checks;
use crate::document::LabeledText;
use crate::flags::flags;
use crate::form::Entry;
use crate::gaps::{self, OpenQuestion, times};
use crate::notes::NoteRecord;
use crate::notes::values::{self, load, number};
use crate::phrases::{integer, sentence_case};
use crate::terms::Terms;
use crate::{forecast, scaling_table};

ceiling_answer::note_table! {
    open
    /// One thing that a plan says besides the answer that every command has.
    pub(super) enum PlanNote {
        /// A failure, a loss or a guess in the input, as the import has stored it.
        Input { clause: String } => "input", Rank::Warning, Effect::Unknown;
        /// A requirement fails at the target.
        FailedRequirement { limit: String, observed: String } => "failed_requirement", Rank::Result, Effect::Verdict;
        /// A change, and whether it reaches the target. A forecast from a recording may meet another limit.
        Change { what: String, flags: Flags, reaches: Support, is_forecast: bool, is_purchase: bool, remark: Option<String> } => "change", Rank::Result, Effect::None;
        /// The bill, with the cost of a day before and after.
        Bill { text: String, before: Option<f64>, after: Option<f64> } => "bill_of_plan", Rank::Result, Effect::None;
        /// The request has a price of cores, but only one design.
        UnusedCorePrice => "unused_core_price", Rank::Warning, Effect::None;
        /// The changes that do not reach the target.
        InsufficientChanges { changes: Vec<String> } => "insufficient_changes", Rank::Result, Effect::None;
        /// Why a plan lists no change.
        NoChange { cause: Unchanged } => "no_change", Rank::Result, Effect::None;
        /// What the models get at the target, and the utilization that they may have.
        NeededQuotas { level: f64, calls_at_once: f64, calls_per_minute: f64, tokens_per_minute: Option<f64> }
            => "needed_quotas", Rank::Result, Effect::None;
        /// What the target needs at once.
        NeedsOfTarget { checks: Box<ForecastChecks> } => "needs_of_target", Rank::Result, Effect::None;
        /// The target exceeds this default of a recorded framework.
        ExceededDefault { framework: Framework } => "exceeded_default", Rank::Result, Effect::Verdict;
        /// A table does not say which load is today's, so the plan takes the first that failed, or else the highest.
        AssumedToday { user_count: f64, has_failed: bool } => "assumed_today", Rank::Warning, Effect::Verdict;
        /// A plan's rates are those of the peak phase, which has this multiple of the scenario's rate.
        RatesOfPeak { factor: f64 } => "rates_of_peak", Rank::Warning, Effect::None;
        /// The count from which the rows of a table gain little.
        TableCeiling { table: Box<ScalingTable> } => "table_ceiling", Rank::Result, Effect::None;
        /// How the throughput of a table ends.
        TableShape { table: Box<ScalingTable> } => "table_shape", Rank::Result, Effect::None;
        /// What a plan does not know, without the way to settle it.
        Unknown { gap: Gap } => [gap.kind()], Rank::Hint, gap.effect();
        /// The way to settle what matters most.
        NextStep { gap: Gap } => "next_step", Rank::Basis, Effect::None;
    }
}

/// Why a plan lists no change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Unchanged {
    /// The scenario does not reproduce its input.
    Contradicted,
    /// The target fails only after a stall.
    HoldsWithoutStall,
    /// The target holds.
    Holds,
    /// The user has asked only for the verdict.
    NotSought,
    /// No setting that was tried reaches the target.
    Unreached,
    /// The known limits hold.
    KnownLimitsHold,
}

/// The name of every kind of note that only a plan has.
pub fn note_kinds() -> &'static [&'static str] {
    PlanNote::OWN_KINDS
}

impl PlanNote {
    /// The note for the short form.
    pub(super) fn entry(&self, terms: &Terms) -> Entry {
        let entry = Entry::new(self.record(terms), self.rank(), self.effect());
        match self {
            PlanNote::AssumedToday { .. }
            | PlanNote::Unknown { gap: Gap::AssumedValues { .. } | Gap::AssumedCount { .. } } => {
                entry.in_row(Row::Assumed, LabeledText::new(self.words(terms)))
            }
            PlanNote::Bill { text, .. } => entry.in_row(Row::Cost, LabeledText::new(text.clone())).required(),
            PlanNote::NeededQuotas { .. } => entry.in_row(Row::Why, LabeledText::new(self.words(terms))),
            _ => entry,
        }
    }

    /// The note as the row `Fix` or `Buy`, if it is a change of settings that a run has confirmed.
    pub(super) fn fix(&self, terms: &Terms) -> Option<Entry> {
        let PlanNote::Change { flags: own, reaches: Support::Supported, is_purchase, .. } = self else {
            return None;
        };
        if *is_purchase {
            return Some(self.entry(terms).in_row(Row::Buy, LabeledText::new(self.words(terms))).required());
        }
        let text = LabeledText::with_flags(flags(&own.settings, own.agent_count), self.words(terms));
        (*own != Flags::default()).then(|| self.entry(terms).in_row(Row::Fix, text))
    }

    /// Whether it is the change of a fix among `notes`.
    pub(super) fn repeats_fix(&self, notes: &[Note]) -> bool {
        let PlanNote::Change { flags, .. } = self else { return false };
        notes.iter().any(|note| matches!(note, Note::Fix { fix, .. } if fix.flags == *flags))
    }

    /// The note for JSON.
    pub(super) fn record(&self, terms: &Terms) -> NoteRecord {
        NoteRecord::new(self.kind(), self.words(terms), self.effect(), self.values().into_iter().collect())
    }

    pub(super) fn words(&self, terms: &Terms) -> String {
        match self {
            PlanNote::Input { clause } => format!("{INPUT}{}.", clause.replace(char::is_control, " ")),
            PlanNote::FailedRequirement { limit, observed } => {
                format!("The requirement \"{limit}\" fails: {observed}.")
            }
            PlanNote::Change { what, reaches, is_forecast, remark, .. } => {
                change(what, *reaches, *is_forecast, remark.as_deref())
            }
            PlanNote::Bill { text, .. } => text.clone(),
            PlanNote::UnusedCorePrice => {
                "The price of a core has no effect, because the scenario has only one topology.".to_owned()
            }
            PlanNote::InsufficientChanges { changes } => format!("Not enough alone: {}.", changes.join("; ")),
            PlanNote::NoChange { cause } => no_change(*cause).to_owned(),
            PlanNote::NeededQuotas { level, calls_at_once, calls_per_minute, tokens_per_minute } => {
                needed_quotas(*level, *calls_at_once, *calls_per_minute, *tokens_per_minute)
            }
            PlanNote::NeedsOfTarget { checks } => forecast::needs(checks),
            PlanNote::ExceededDefault { framework } => checks::default_of(*framework),
            PlanNote::AssumedToday { user_count, has_failed } => {
                scaling_table::assumed_today(*user_count, *has_failed)
            }
            PlanNote::RatesOfPeak { factor } => {
                format!(
                    "These rates are those of the peak phase, which has {} the scenario's rate.",
                    times(*factor)
                )
            }
            PlanNote::TableCeiling { table } => scaling_table::ceiling(table, "user"),
            PlanNote::TableShape { table } => scaling_table::shape(table, "user"),
            PlanNote::Unknown { gap } => OpenQuestion::sentences(gap, terms).what,
            PlanNote::NextStep { gap } => gaps::next_step(gap, terms),
        }
    }

    fn values(&self) -> Vec<values::Entry> {
        match self {
            PlanNote::NeededQuotas { level, calls_at_once, calls_per_minute, tokens_per_minute } => vec![
                number("needed_at_once", calls_at_once / level),
                number("needed_calls_per_minute", calls_per_minute / level),
                number("needed_tokens_per_minute", tokens_per_minute.map(|tokens| tokens / level)),
            ],
            PlanNote::Bill { before, after, .. } => {
                let [before, after] = [before, after].map(|cost| cost.map(|cost| DAYS_PER_MONTH * cost));
                vec![number("cost_per_month_before", before), number("cost_per_month_after", after)]
            }
            PlanNote::NeedsOfTarget { checks } => of_needs(checks),
            PlanNote::TableCeiling { table } => {
                let (least, most) = table.ceiling();
                let first_near_best = table.sizes()[ScalingTable::first_near_best(&table.rates())];
                vec![load(most.map_or(first_near_best, |_| least))]
            }
            PlanNote::TableShape { table } => vec![
                number("below_peak_ratio", 1.0 - table.last_to_best()),
                number(
                    "lost_per_user_ratio",
                    table.slowdown_at(table.last_size()).map(|own| 1.0 - 1.0 / own),
                ),
            ],
            PlanNote::Unknown { gap } => values::of_gap(gap),
            PlanNote::NextStep { gap } => vec![values::probe_rate(gap)],
            PlanNote::RatesOfPeak { factor } => vec![number("factor", *factor)],
            _ => Vec::new(),
        }
    }
}

fn of_needs(checks: &ForecastChecks) -> Vec<values::Entry> {
    let requests = checks.needs.iter().find(|need| need.subject == NeedSubject::Requests);
    let calls = checks.needs.iter().find(|need| matches!(need.subject, NeedSubject::Model(_)));
    vec![
        number("requests_at_once", requests.map(|need| need.count)),
        number("calls_at_once", calls.filter(|_| checks.has_one_model()).map(|need| need.count)),
    ]
}

fn change(what: &str, reaches: Support, is_forecast: bool, remark: Option<&str>) -> String {
    let outcome = match reaches {
        Support::Supported if is_forecast => " This is enough in the simulation, if there is no other limit.",
        Support::Supported => " A run confirms that this reaches the target.",
        Support::Unknown => " This is an estimate, because the target is too large to simulate.",
        Support::Unsupported => "",
    };
    let remark = remark.map(|remark| format!(" {remark}")).unwrap_or_default();
    format!("{}.{outcome}{remark}", sentence_case(what))
}

fn no_change(cause: Unchanged) -> &'static str {
    match cause {
        Unchanged::Contradicted => "The plan gives no numbers, because its scenario fails a check.",
        Unchanged::HoldsWithoutStall => "Without a stall, no known limit needs to change.",
        Unchanged::Holds => "Nothing needs to change.",
        Unchanged::NotSought => "No change was tried, because of `--no-sizing`.",
        Unchanged::Unreached => "No setting that was tried reaches the target.",
        Unchanged::KnownLimitsHold => "No known limit needs to change.",
    }
}

fn needed_quotas(level: f64, at_once: f64, calls: f64, tokens: Option<f64>) -> String {
    let least = |value: f64| integer(rounded((value / level).ceil(), 3));
    format!(
        "To stay within {} utilization, the models must allow at least {} calls at once, and {} calls{} per minute.",
        rough_percent(level),
        least(at_once),
        least(calls),
        tokens.map(|tokens| format!(" and {} tokens", least(tokens))).unwrap_or_default()
    )
}
