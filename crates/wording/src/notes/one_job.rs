//! Words the notes on one job: its speed-up and cost, and where the agents' time goes.

use ceiling_answer::answer::Speedup;
use ceiling_core::metrics::{MetricKey, ResourceLoad};
use ceiling_experiment::analysis::Estimate;
use ceiling_experiment::run::CostBasis;
use ceiling_numbers::rough_percent;

use crate::metrics::TIME_USES;
use crate::notation::{Notation, ceiling_estimate, money};
use crate::phrases::integer;
use crate::terms::Terms;

/// Below this gain, more agents are described as slower.
const SLOWER_GAIN_MAX: f64 = 0.9;

/// What a relative cost compares, as a noun.
pub fn cost_noun(basis: CostBasis) -> &'static str {
    match basis {
        CostBasis::Money => "cost",
        CostBasis::Tokens => "tokens",
        CostBasis::WorkTime => "working time",
    }
}

/// `remark` follows the smaller count, and the `total` cost follows the relative one.
pub(super) fn speedup(speedup: &Speedup, remark: &str, total: Option<Estimate>, terms: &Terms) -> String {
    let total = total.map(|total| format!(" ({} in total)", money(total))).unwrap_or_default();
    let cost = speedup.cost.map(|(factor, basis)| {
        format!(", for {} times the {}{total}", Notation::Plain.number(factor, 3), cost_noun(basis))
    });
    format!(
        "{} {} {}{remark}{}.",
        terms.count(speedup.agent_count),
        compared(speedup.gain),
        integer(speedup.fewer_count),
        cost.unwrap_or_default()
    )
}

/// A `gain` in speed as a phrase, such as `are 2.00 times as fast as`.
fn compared(gain: Estimate) -> String {
    let inverse = Estimate {
        mean: 1.0 / gain.mean,
        half_width: gain.half_width.map(|half| half / (gain.mean * gain.mean)),
        ..gain
    };
    match gain.mean < SLOWER_GAIN_MAX {
        true => format!("take {} times as long as", ceiling_estimate(inverse)),
        false => format!("are {} times as fast as", ceiling_estimate(gain)),
    }
}

pub(super) fn cost(
    agent_count: u32,
    total: Option<Estimate>,
    failing_count: Option<u32>,
    terms: &Terms,
) -> String {
    let cost =
        total.map(|total| format!("With {}, the backlog costs {}.", terms.count(agent_count), money(total)));
    let cause = failing_count
        .map(|count| format!("There is no speed-up, because the work fails with {}.", terms.count(count)));
    cost.into_iter().chain(cause).collect::<Vec<_>>().join(" ")
}

pub(super) fn time_use(agent_count: u32, ratios: &[(MetricKey, f64)], terms: &Terms) -> String {
    let label =
        |metric: &MetricKey| TIME_USES.iter().find(|(own, _)| own == metric).map_or("", |(_, label)| label);
    let parts: Vec<String> =
        ratios.iter().map(|(metric, ratio)| format!("{:.0} % {}", 100.0 * ratio, label(metric))).collect();
    format!("Time of {}: {}.", terms.count(agent_count), parts.join(", "))
}

pub(super) fn quota(agent_count: u32, time_s: f64, quota: &ResourceLoad, terms: &Terms) -> String {
    format!(
        "With {}, the backlog takes {}, and uses {} of the quota of {}.",
        terms.count(agent_count),
        Notation::Seconds.number(time_s, 3),
        rough_percent(quota.utilization.min(1.0)),
        terms.resource(quota)
    )
}
