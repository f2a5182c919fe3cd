//! Words what reuse saves, and what those results rest on.

use ceiling_answer::answer::{Load, Rival, SAME_RATIO, Saved};
use ceiling_experiment::analysis::Estimate;
use ceiling_numbers::{rough_percent, rounded, significant};

use crate::loads;
use crate::notation::{Notation, money};
use crate::phrases::integer;
use crate::terms::Terms;

fn percent(ratio: f64) -> String {
    Notation::Percent.number(ratio, 2)
}

/// The period of an amount of money: `a day` or `a request`.
pub fn period(is_daily: bool) -> &'static str {
    if is_daily { "a day" } else { "a request" }
}

/// What follows a saving to name its basis. Users who are answered sooner ask more often, and a full quota then serves more of
/// them, so a saving per day is not the difference of two bills. Both sides have the throughput without reuse.
pub fn basis(is_daily: bool) -> &'static str {
    if is_daily { " at equal throughput" } else { "" }
}

/// Such as `saves 181 a day (67 %) at equal throughput; 3.5 % of the answers are wrong.`
pub fn saving(saved: &Saved) -> String {
    format!("{}{}.", amount(saved), after_amount(saved))
}

/// The basis of a saving, and the wrong answers that it costs.
pub(crate) fn after_amount(saved: &Saved) -> String {
    format!("{}; {}", basis(saved.is_daily), wrong_answers(saved))
}

pub(crate) fn amount(saved: &Saved) -> String {
    let period = period(saved.is_daily);
    let is_wider = |[lowest, highest]: &[f64; 2]| Some((highest - lowest) / 2.0) > saved.amount.half_width;
    if let Some([lowest, highest]) = saved.amounts.filter(is_wider) {
        let [central, lowest, highest] =
            [saved.amount.mean, lowest, highest].map(|value| significant(value, 2));
        return format!("saves about {central} {period} ({lowest} to {highest})");
    }
    if saved.amount.half_width > Some(saved.amount.mean.abs()) {
        return format!("has no clear saving ({} {period})", money(saved.amount));
    }
    let amount = money(Estimate { mean: saved.amount.mean.abs(), ..saved.amount });
    let (verb, more) = if saved.amount.mean < 0.0 { ("costs", " more") } else { ("saves", "") };
    format!("{verb} {amount}{more} {period} ({})", percent(saved.ratio.abs()))
}

fn wrong_answers(saved: &Saved) -> String {
    let range = saved.wrong_ratios.map(|ends| ends.map(percent)).filter(|[one, other]| one != other);
    match (range, saved.wrong_ratio, saved.stale_ratio) {
        (Some([lowest, highest]), ..) => format!("{lowest} to {highest} of the answers are wrong"),
        (None, Some(wrong), _) => format!("{} of the answers are wrong", percent(wrong)),
        (None, None, Some(stale)) => format!("at least {} of the answers are wrong", percent(stale)),
        (None, None, None) => "its wrong answers are unknown".to_owned(),
    }
}

pub(super) fn details(saved: &Saved, rival: Option<&Rival>) -> String {
    let [before, after] = saved.latencies_s.map(|time_s| Notation::Seconds.number(time_s, 2));
    let latency = match saved.latencies_s[1] / saved.latencies_s[0] - 1.0 {
        change if change.abs() < SAME_RATIO => format!("stays at {before}"),
        ..0.0 => format!("falls from {before} to {after}"),
        _ => format!("rises from {before} to {after}"),
    };
    let other_cause = match (saved.has_false_matches, saved.has_errors) {
        (true, false) => "false matches",
        (true, true) => "false matches or copied errors",
        (false, _) => "copied errors",
    };
    let causes = match (saved.wrong_ratio, saved.stale_ratio) {
        (Some(wrong), Some(stale)) => {
            format!(
                " {} of the answers are stale, and {} are {other_cause}.",
                percent(stale),
                percent(wrong - stale)
            )
        }
        (None, Some(_)) => String::new(),
        (_, None) => " No fact changes; set `knowledge.changes` if yours do.".to_owned(),
    };
    let rival = rival
        .map(|rival| format!(" Add replicates to decide on {}, which {}", rival.at, saving(&rival.saved)));
    format!("Mean latency {latency}.{causes}{}", rival.unwrap_or_default())
}

pub(super) fn at_load(load: &str, ratio: f64, wrong_ratio: Option<f64>) -> String {
    let wrong = wrong_ratio.map(|wrong| format!(", which makes {} of all answers wrong", percent(wrong)));
    format!("With {load}, {} of the steps reuse an outcome{}.", percent(ratio), wrong.unwrap_or_default())
}

pub(super) fn full_buckets(evictions: &[(f64, String, Load)], at: &str, terms: &Terms) -> String {
    let all = evictions.iter().map(|(ratio, name, load)| {
        format!("{} of the steps in `{name}` with {}", rough_percent(*ratio), loads::load(load, terms))
    });
    format!(
        "Full buckets limit reuse{at}: they have evicted the match of {}. Increase `bucket_packets`.",
        all.collect::<Vec<_>>().join(", ")
    )
}

pub(super) fn forecast(agent_count: f64, sample_count: u32, at: &str, terms: &Terms) -> String {
    let subject = match agent_count > 0.0 {
        true => format!("Beyond about {}, reuse", terms.count(rounded(agent_count, 1))),
        false => "Reuse".to_owned(),
    };
    format!(
        "{subject} is a forecast{at}: the lifetime of an outcome spans more than the {} real queries.",
        integer(sample_count)
    )
}

pub(super) fn unknown_answers(has_labels: bool, at: &str) -> String {
    match has_labels {
        true => {
            format!("Redundant work is unknown{at}, because the queries have no fitted number of `answers`.")
        }
        false => format!(
            "Wrong answers and redundant work are unknown{at}, because the queries have no answer labels."
        ),
    }
}
