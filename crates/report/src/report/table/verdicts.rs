//! Verdicts: the table of a scenario's statements: whether they hold, and by how much.

use ceiling_core::metrics::MetricKey;
use ceiling_scenario::{Measure, Statement, StatementKind, Subject};
use ceiling_study::analysis::{Judgement, Side, Verdict};

use super::aligned;
use super::numbers::Notation;
use crate::report::Judged;

/// The indent of the further lines of a statement.
const INDENT: &str = "   ";

/// A table of the statements: the expectations, then the claims with their sources; empty without any.
pub(in crate::report) fn verdicts(judged: &[Judged<'_>]) -> String {
    let rows: Vec<Vec<String>> = judged.iter().map(row).collect();
    let lines = aligned(&rows, &[true, true, true, false, true, true]);
    let mut text = String::new();
    for (kind, heading) in [(StatementKind::Expectation, "expected"), (StatementKind::Claim, "claimed")] {
        let mut of_kind =
            judged.iter().zip(lines.lines()).filter(|(judged, _)| judged.statement.kind == kind).peekable();
        if of_kind.peek().is_some() {
            text += &format!("\n{heading}\n");
        }
        for (judged, line) in of_kind {
            text += &format!("{line}\n");
            for more in [&judged.statement.quote, &judged.statement.source].into_iter().flatten() {
                text += &format!("{INDENT}— {more}\n");
            }
            if !judged.holds_at.is_empty() && judged.judgement.verdict != Verdict::Holds {
                text += &format!("{INDENT}holds at {}\n", judged.holds_at);
            }
        }
    }
    text += &footnotes(judged);
    text
}

/// A statement: its mark, what it says and where, what was found, the bound and the margin.
fn row(judged: &Judged<'_>) -> Vec<String> {
    let VerdictWords { mark, place, found, bounds } = VerdictWords::of(judged);
    let (statement, judgement) = (judged.statement, &judged.judgement);
    let margin = margin(judgement, statement.measure.is_searched(), notation(statement));
    vec![mark.to_string(), statement.says.clone(), place, found, bounds, margin]
}

/// A verdict for people.
pub(in crate::report) struct VerdictWords {
    /// ✓, ✗, ?, –, or a blank for what was not run.
    pub(in crate::report) mark: char,
    /// At which size, and at which values of a sweep.
    pub(in crate::report) place: String,
    /// The value that was found, with its interval.
    pub(in crate::report) found: String,
    /// What it has to be.
    pub(in crate::report) bounds: String,
}

impl VerdictWords {
    pub(in crate::report) fn of(judged: &Judged<'_>) -> Self {
        let Judged { statement, judgement, .. } = judged;
        let notation = notation(statement);
        let sizes = Some(judged.sizes()).filter(|sizes| !sizes.is_empty());
        let places = [Some(judged.combination.clone()), sizes.map(|sizes| format!("N = {sizes}"))];
        let places = places.into_iter().flatten().filter(|place| !place.is_empty());
        VerdictWords {
            mark: mark(judgement.verdict),
            place: places.collect::<Vec<String>>().join(", "),
            found: found(judgement, notation),
            bounds: statement.bounds.words(|level| notation.level(level)),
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

/// The notation for the values of a statement. A bound above one is no share.
fn notation(statement: &Statement) -> Notation {
    let levels = [statement.bounds.lower, statement.bounds.upper];
    let is_share = levels.into_iter().flatten().all(|bound| bound.level.abs() <= 1.0);
    match (statement.measure, statement.subject) {
        (Measure::Figure(_), Subject::Ratio(..)) => Notation::Plain,
        (Measure::Figure(metric), _) if metric.unit() == "s" => Notation::Seconds,
        (Measure::Figure(metric), _) if is_ratio(metric) && is_share => Notation::Percent,
        _ => Notation::Plain,
    }
}

fn is_ratio(metric: MetricKey) -> bool {
    metric.unit() == "1" && metric.name().contains("ratio")
}

fn found(judgement: &Judgement, notation: Notation) -> String {
    let sign = match judgement.side {
        Side::AtLeast => "≥ ",
        Side::AtMost => "≤ ",
        Side::Exact | Side::Unknown => "",
    };
    judgement
        .estimate
        .map(|estimate| format!("{sign}{}", notation.short_estimate(estimate)))
        .unwrap_or_default()
}

/// How far inside its bound a value is; if that decides nothing, the reason.
fn margin(judgement: &Judgement, is_searched: bool, notation: Notation) -> String {
    match (judgement.verdict, judgement.margin) {
        (Verdict::NotRun, _) => "not run".to_owned(),
        (Verdict::NoData, _) => "no data".to_owned(),
        (Verdict::Undecided { .. }, _) if is_searched => {
            "a lower `ceiling.precision` might decide".to_owned()
        }
        (Verdict::Undecided { replicate_count: Some(count) }, _) => {
            format!("{count} replicates would decide")
        }
        (Verdict::Undecided { replicate_count: None }, _) => {
            "no number of replicates would decide".to_owned()
        }
        (_, Some(margin)) => {
            let ratio = judgement.margin_ratio.map(|ratio| format!(" ({})", Notation::Percent.signed(ratio)));
            format!("{}{}", notation.signed(margin), ratio.unwrap_or_default())
        }
        (_, None) => String::new(),
    }
}

/// Explanations of marks that are not clear.
fn footnotes(judged: &[Judged<'_>]) -> String {
    let has = |verdict: &str| judged.iter().any(|judged| judged.judgement.verdict.name() == verdict);
    let is_bounded = |is_searched: bool, sides: &[Side]| {
        let is_it = |judged: &Judged<'_>| {
            judged.statement.measure.is_searched() == is_searched
                && judged.judgement.estimate.is_some()
                && sides.contains(&judged.judgement.side)
        };
        judged.iter().any(is_it)
    };
    let notes = [
        (
            has("holds") || has("does_not_hold"),
            "✓ ✗ the whole 95 % interval is within the bounds, or beyond one; then how far the value is from it",
        ),
        (has("undecided"), "? undecided: the interval lies on both sides of a bound, which fails nothing"),
        (has("no_data"), "– no data: unstable, or not measured here; an expectation fails by it"),
        (
            is_bounded(false, &[Side::AtLeast, Side::AtMost, Side::Unknown]),
            "≥ a lower bound, since some tasks were not done at the end of the drain: it proves no upper bound",
        ),
        (is_bounded(true, &[Side::AtLeast]), "≥ nothing breaks up to there, and nothing larger was tried"),
        (is_bounded(true, &[Side::AtMost]), "≤ not even that many agents are supported"),
    ];
    let text: String =
        notes.iter().filter(|(is_there, _)| *is_there).map(|(_, note)| format!("{note}\n")).collect();
    if text.is_empty() { text } else { format!("\n{text}") }
}
