//! Words the ranking of topologies, and what makes their comparison unfair.

use ceiling_answer::answer::{Difference, Lead, MARGIN_RATIO, Slower, UnequalWork};
use ceiling_core::metrics::MetricKey;
use ceiling_core::quantities::listed;

use crate::basis::Ranged;
use crate::metrics::phrase;
use crate::notation::{Notation, ceiling_estimate};
use crate::outlook::core_count;
use crate::phrases::integer;
use crate::terms::Terms;

/// A ranking compares the best topology with at most this many others.
const OTHER_COUNT_MAX: usize = 3;

/// A ratio within its interval of 1 is a tie only up to this distance. A larger one is merely uncertain.
const TIE_RATIO_MAX: f64 = 0.1;

pub(super) fn by_ceiling(best: &str, leads: &[Lead], is_partial: bool, terms: &Terms) -> String {
    let work = format!(" {}s", terms.work());
    let clauses = leads.iter().enumerate().map(|(index, lead)| {
        format!("{} as many{} as `{}`", factor(lead), if index == 0 { &work } else { "" }, lead.over)
    });
    let scope = if is_partial { "Among those with a ceiling" } else { "At its ceiling" };
    format!("{scope}, `{best}` completes {}.{}", joined(clauses.collect()), reversal(leads))
}

pub(super) fn by_latency(
    best: &str,
    leads: &[Lead],
    load: &str,
    is_of_backlog: bool,
    terms: &Terms,
) -> String {
    let clauses = leads.iter().map(|lead| {
        format!(
            "{}{} as fast as `{}`",
            if lead.is_lower_bound { "at least " } else { "" },
            factor(lead),
            lead.over
        )
    });
    let measure = if is_of_backlog { "the time for the backlog" } else { "mean latency" };
    let causes = leads
        .iter()
        .take(OTHER_COUNT_MAX)
        .filter_map(|lead| Some(difference(&lead.over, lead.cause.as_ref()?, terms)));
    let causes: String = causes.collect();
    format!("By {measure} with {load}, `{best}` is {}.{causes}{}", joined(clauses.collect()), reversal(leads))
}

pub(super) fn slower(
    Slower { names: [name, other], latencies_s, completes_more, cause }: &Slower,
    terms: &Terms,
) -> String {
    let [own_time, other_time] = latencies_s.map(|time_s| Notation::Seconds.number(time_s, 2));
    let link = if *completes_more { ", but it is slower" } else { " only because it is slower" };
    let cause = cause.as_ref().map(|cause| difference(name, cause, terms)).unwrap_or_default();
    format!(
        "`{name}` supports more{} than `{other}`{link}: a {} takes {own_time} instead of {other_time}.{cause}",
        terms.unit(),
        terms.work()
    )
}

/// A sentence, after a space, on the time that the topology with this `name` loses.
fn difference(name: &str, Difference { component, added_s, key }: &Difference, terms: &Terms) -> String {
    let for_calls = format!("waiting for the {}", terms.server());
    let activity = match component {
        MetricKey::DecideMean => "executing its steps",
        MetricKey::WaitForAgentMean => "waiting for an agent",
        MetricKey::StationWaitMean => "queueing",
        MetricKey::StationServiceMean => "in coordination work",
        MetricKey::WireMean => "on the network",
        MetricKey::RetryMean => "waiting for retries",
        MetricKey::ReplicationMean => "in replication",
        MetricKey::PollGapMean => "waiting for polls",
        MetricKey::HumanMean => "waiting for people",
        _ => &for_calls,
    };
    format!(
        " In `{name}`, a {} spends {} more {activity} (`{key}`).",
        terms.work(),
        Notation::Seconds.number(*added_s, 2)
    )
}

/// Joins the comparisons with the other topologies, which are in order of rank.
fn joined(mut clauses: Vec<String>) -> String {
    let omitted_count = clauses.split_off(clauses.len().min(OTHER_COUNT_MAX)).len();
    let last = clauses.pop().unwrap_or_default();
    let all = if clauses.is_empty() { last } else { format!("{} and {last}", clauses.join(", ")) };
    if omitted_count > 0 { format!("{all}; the table has {omitted_count} more") } else { all }
}

/// A ratio of at least 1: `about`, `2.00 ± 0.03 times`, or `2 (1.4 to 3.1) times`.
fn factor(&Lead { ratio, range, .. }: &Lead) -> String {
    let range = range.filter(|[lowest, highest]| highest / lowest > 1.0 + 2.0 * MARGIN_RATIO);
    match range.and_then(|ends| Ranged::of(ratio, ends, false)) {
        Some(Ranged { value, ends }) if value == "1" => format!("about ({ends} times)"),
        Some(Ranged { value, ends }) => format!("{value} ({ends}) times"),
        None if ratio.mean - 1.0 <= ratio.half_width.unwrap_or(0.0).clamp(MARGIN_RATIO, TIE_RATIO_MAX) => {
            "about".to_owned()
        }
        None => format!("{} times", ceiling_estimate(ratio)),
    }
}

/// A sentence, after a space, if another topology leads somewhere within the range of the inputs.
fn reversal(leads: &[Lead]) -> &'static str {
    let mut ranges = leads.iter().filter_map(|lead| lead.range);
    match ranges.any(|[lowest, highest]| lowest < 1.0 - MARGIN_RATIO && highest > 1.0 + MARGIN_RATIO) {
        true => " The order differs within the range.",
        false => "",
    }
}

pub(super) fn of_sweep(
    metric: MetricKey,
    case_count: usize,
    wins: &[(String, usize)],
    tie_count: usize,
    terms: &Terms,
) -> String {
    let wins: Vec<String> = wins.iter().map(|(name, count)| format!("`{name}` in {count}")).collect();
    format!(
        "Best by {} in {case_count} cases: {}, and a tie in {tie_count}.",
        terms.label(&phrase(metric)),
        wins.join(", ")
    )
}

pub(super) fn unequal_cores(
    agent_count: Option<u32>,
    names_by_cores: &[(u32, Vec<String>)],
    terms: &Terms,
) -> String {
    let mut groups = Vec::new();
    for (cores, names) in names_by_cores {
        let names: Vec<&str> = names.iter().map(String::as_str).collect();
        groups.push(format!("{} in {}", integer(*cores), listed(&names, "and")));
    }
    let load = agent_count
        .map_or("at the supported loads".to_owned(), |count| format!("with {}", terms.count(count)));
    format!("The cores that process results are unequal {load}: {}.", groups.join("; "))
}

pub(super) fn unequal_work(work: &UnequalWork, at: &str, terms: &Terms) -> String {
    let UnequalWork {
        heavy: (heavy, heavy_s),
        light: (light, light_s),
        omitted_s,
        with_own_work,
        agent_count,
    } = work;
    let load = agent_count.map(|count| format!(" with {}", terms.count(count))).unwrap_or_default();
    let time = |seconds: f64| Notation::Seconds.number(seconds, 2);
    let cause = match (omitted_s, with_own_work) {
        (Some(result_s), _) => format!(
            "\n  Nobody does the hub's {} per result in `{light}`. To compare the same work, state it in `[workload.result]`.",
            time(*result_s)
        ),
        (None, Some(name)) => format!("\n  The hub of `{name}` replaces the stated work with its own."),
        (None, None) => String::new(),
    };
    format!(
        "The coordination work per {} is unequal{load}{at}: {} in `{heavy}`, but {} in `{light}`.{cause}",
        terms.work(),
        time(*heavy_s),
        if *light_s > 0.0 { time(*light_s) } else { "none".to_owned() },
    )
}

pub(super) fn busy_cores(
    agent_count: Option<u32>,
    at: &str,
    cores: &[(f64, String)],
    has_database: bool,
    terms: &Terms,
) -> String {
    let load = agent_count
        .map_or("near each topology's answer".to_owned(), |count| format!("with {}", terms.count(count)));
    let database = if has_database { ", including a separate database" } else { "" };
    let all: Vec<String> =
        cores.iter().map(|(count, name)| format!("{} in `{name}`", core_count(*count))).collect();
    format!("Busy cores in total {load}{at}{database}: {}.", all.join(", "))
}
