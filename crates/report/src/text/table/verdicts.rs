//! The table of a scenario's expectations and claims: whether each holds, and by what margin.

use ceiling_core::metrics::MetricKey;
use ceiling_experiment::analysis::{Judgement, Side, Verdict};
use ceiling_numbers::RateUnit;
use ceiling_scenario::{CheckKind, Measure, ScenarioCheck, Subject};
use ceiling_wording::document::{Document, Table};
use ceiling_wording::metrics::is_event_rate;
use ceiling_wording::notation::{Notation, ceiling_estimate};
use ceiling_wording::phrases::{agents, integer};

use crate::data::verdicts::Judged;

/// The indent of the quote and the source below a row.
const INDENT: usize = 3;

/// Formats the expectations, and then the claims with their sources. Empty if there are none.
pub(crate) fn verdicts(judged: &[Judged<'_>], rate_unit: RateUnit) -> Document {
    let mut sorted: Vec<&Judged<'_>> = judged.iter().collect();
    sorted.sort_by_key(|one| one.check.kind == CheckKind::Claim);
    let Some(first) = sorted.first() else { return Document::default() };
    // Both kinds share their columns.
    let rows = sorted.iter().map(|one| row(one, rate_unit));
    let mut table = Table::list(rows, &[true, true, true, false, true, true]);
    for (index, one) in sorted.iter().enumerate() {
        table.add_below(index, remarks(one));
        if let Some(next) = sorted.get(index + 1).filter(|next| next.check.kind != one.check.kind) {
            table.add_below(index, heading(next.check.kind));
        }
    }
    heading(first.check.kind) + table + footnotes(judged)
}

fn heading(kind: CheckKind) -> Document {
    Document::gap()
        + match kind {
            CheckKind::Expectation => "expectations",
            CheckKind::Claim => "claims",
        }
}

/// The lines below a row.
fn remarks(judged: &Judged<'_>) -> Document {
    let quoted = [&judged.check.quote, &judged.check.source].into_iter().flatten();
    let mut text: Document = quoted.map(|more| format!("— {more}")).collect();
    text += judged.cause.as_str();
    if !judged.holds_at.is_empty() && judged.judgement.verdict != Verdict::Holds {
        text += format!("holds at {}", judged.holds_at);
    }
    text.indented(INDENT)
}

/// The fields of a row: the mark, the statement, the setting, the measured value, the bounds and the margin.
fn row(judged: &Judged<'_>, rate_unit: RateUnit) -> Vec<String> {
    let VerdictFields { mark, setting, found, bounds, .. } = VerdictFields::of(judged, rate_unit);
    let (check, judgement) = (judged.check, &judged.judgement);
    let margin = margin(judgement, check.measure.is_searched(), notation(check, rate_unit));
    vec![mark.to_string(), check.says.clone(), setting, found, bounds, margin]
}

/// The formatted fields of a verdict.
pub(crate) struct VerdictFields {
    /// ✓, ✗, ?, –, or a space if the check was not run.
    pub(crate) mark: char,
    /// The sweep values and the agent count that decided the verdict.
    pub(crate) setting: String,
    /// The measured value with its interval.
    pub(crate) found: String,
    /// The bounds that the value must meet.
    pub(crate) bounds: String,
    /// Their level, if both are the same.
    pub(crate) exact: Option<String>,
}

impl Judged<'_> {
    /// The statement, with the measured value and where it was measured.
    pub fn sentence(&self, rate_unit: RateUnit) -> String {
        format!("{}: {}", self.check.says, self.observed(rate_unit))
    }

    /// The measured value, where it was measured, and what else decides.
    pub fn observed(&self, rate_unit: RateUnit) -> String {
        let VerdictFields { setting, found, .. } = VerdictFields::of(self, rate_unit);
        let found = match self.judgement.verdict {
            Verdict::NotRun => "not run".to_owned(),
            Verdict::NoData => "no data".to_owned(),
            Verdict::Undecided { .. } if found.is_empty() => "undecided".to_owned(),
            Verdict::Undecided { .. } => format!("undecided, {found}"),
            Verdict::Holds if found.is_empty() => "holds".to_owned(),
            Verdict::DoesNotHold if found.is_empty() => "does not hold".to_owned(),
            Verdict::Holds | Verdict::DoesNotHold => found,
        };
        let setting = if setting.is_empty() { setting } else { format!(" ({setting})") };
        let remedy = self.deciding_count().map(|count| format!("about {count} replicates would settle it"));
        let is_open_search = matches!(self.judgement.verdict, Verdict::Undecided { .. })
            && self.check.measure.is_searched()
            && self.judgement.margin.is_some();
        let remedy =
            remedy.or(is_open_search.then(|| "a lower `ceiling.precision` may settle it".to_owned()));
        let head = format!("{found}{setting}");
        let clauses = [Some(head), Some(self.cause.clone()).filter(|cause| !cause.is_empty()), remedy];
        clauses.into_iter().flatten().collect::<Vec<String>>().join("; ")
    }
}

impl VerdictFields {
    pub(crate) fn of(judged: &Judged<'_>, rate_unit: RateUnit) -> Self {
        let Judged { check, judgement, .. } = judged;
        let notation = notation(check, rate_unit);
        let sizes = match judged.agent_counts[..] {
            [] => None,
            [only] => Some(agents(only)),
            [first, .., last] => Some(format!("{} to {}", integer(first), agents(last))),
        };
        let settings = [Some(judged.combination.clone()), sizes];
        let settings = settings.into_iter().flatten().filter(|setting| !setting.is_empty());
        VerdictFields {
            mark: if judged.is_failure() && judgement.verdict != Verdict::NoData {
                '✗'
            } else {
                mark(judgement.verdict)
            },
            setting: settings.collect::<Vec<String>>().join(", "),
            found: found(judgement, check.measure.is_searched(), notation),
            bounds: check.bounds.words(|level| notation.level(level)),
            exact: check
                .bounds
                .lower
                .filter(|lower| Some(*lower) == check.bounds.upper)
                .map(|bound| notation.level(bound.level)),
        }
    }
}

fn mark(verdict: Verdict) -> char {
    match verdict {
        Verdict::Holds => '✓',
        Verdict::DoesNotHold => '✗',
        Verdict::Undecided { .. } => '?',
        Verdict::NoData => '–',
        Verdict::NotRun => ' ',
    }
}

/// Chooses the notation for the values of a check. A ratio is shown in percent only if no bound exceeds 1.
fn notation(check: &ScenarioCheck, rate_unit: RateUnit) -> Notation {
    let levels = [check.bounds.lower, check.bounds.upper];
    let is_fraction = levels.into_iter().flatten().all(|bound| bound.level.abs() <= 1.0);
    match (check.measure, check.subject) {
        (Measure::Figure(_), Subject::Ratio(..)) => Notation::Plain,
        (Measure::Efficiency, _) => Notation::Percent,
        (Measure::Figure(metric), _) if metric.unit() == "s" => Notation::Seconds,
        (Measure::Figure(metric), _) if is_event_rate(metric) => Notation::Rate(rate_unit),
        (Measure::Figure(metric), _) if is_ratio(metric) && is_fraction => Notation::Percent,
        _ => Notation::Plain,
    }
}

fn is_ratio(metric: MetricKey) -> bool {
    metric.unit() == "1" && metric.name().contains("ratio")
}

fn found(judgement: &Judgement, is_searched: bool, notation: Notation) -> String {
    let sign = match judgement.side {
        Side::AtLeast => "≥ ",
        Side::AtMost => "≤ ",
        Side::Exact | Side::Unknown => "",
    };
    let format =
        |estimate| if is_searched { ceiling_estimate(estimate) } else { notation.short_estimate(estimate) };
    judgement.estimate.map(|estimate| format!("{sign}{}", format(estimate))).unwrap_or_default()
}

/// The margin by which the value meets its bound, or a hint if there is no verdict.
fn margin(judgement: &Judgement, is_searched: bool, notation: Notation) -> String {
    match (judgement.verdict, judgement.margin) {
        (Verdict::NotRun, _) => "not run".to_owned(),
        (Verdict::NoData, _) => "no data".to_owned(),
        (Verdict::Undecided { .. }, None) => "undecided".to_owned(),
        (Verdict::Undecided { .. }, _) if is_searched => "try a smaller `ceiling.precision`".to_owned(),
        (Verdict::Undecided { replicate_count: Some(count) }, _) => {
            format!("try {count} replicates")
        }
        (Verdict::Undecided { replicate_count: None }, _) if judgement.side != Side::Exact => {
            "the true value may be beyond the bound".to_owned()
        }
        (Verdict::Undecided { replicate_count: None }, _) => "too close to the bound to decide".to_owned(),
        (_, Some(margin)) => {
            let ratio = judgement.margin_ratio.map(|ratio| format!(" ({})", Notation::Percent.signed(ratio)));
            format!("{}{}", notation.signed(margin), ratio.unwrap_or_default())
        }
        (_, None) => String::new(),
    }
}

/// A legend for the marks that occur.
fn footnotes(judged: &[Judged<'_>]) -> String {
    let has = |verdict: &str| judged.iter().any(|judged| judged.judgement.verdict.name() == verdict);
    let is_undecided = |fails: bool| {
        judged.iter().any(|one| {
            matches!(one.judgement.verdict, Verdict::Undecided { .. }) && one.is_failure() == fails
        })
    };
    let is_bounded = |is_searched: bool, sides: &[Side]| {
        let matches = |judged: &Judged<'_>| {
            judged.check.measure.is_searched() == is_searched
                && judged.judgement.estimate.is_some()
                && sides.contains(&judged.judgement.side)
        };
        judged.iter().any(matches)
    };
    let notes = [
        (
            has("holds") || has("does_not_hold"),
            "✓ the whole 95 % interval is within the bounds; ✗ it is outside. Last column: distance to the bound.",
        ),
        (
            is_undecided(true),
            "✗ also marks an undecided requirement whose mean is beyond the bound, or whose runs are in doubt.",
        ),
        (
            is_undecided(false),
            "? undecided: the interval includes a bound. This does not count as a failure.",
        ),
        (
            has("no_data"),
            "– no data: the runs are unstable or lack the metric. An expectation without data fails.",
        ),
        (
            is_bounded(false, &[Side::AtLeast, Side::AtMost, Side::Unknown]),
            "≥ lower bound: some work was unfinished at the end of the drain period, so the true \
                 value may be higher.",
        ),
        (
            is_bounded(true, &[Side::AtLeast]),
            "≥ no requirement was violated up to this value, which is the largest that the search tested.",
        ),
        (is_bounded(true, &[Side::AtMost]), "≤ even this agent count is not supported."),
    ];
    let text: String =
        notes.iter().filter(|(occurs, _)| *occurs).map(|(_, note)| format!("{note}\n")).collect();
    if text.is_empty() { text } else { format!("\n{text}") }
}
