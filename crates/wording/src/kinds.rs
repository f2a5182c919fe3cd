//! Words the verdict on each kind of work.

use ceiling_answer::answer::{KindLoad, KindRow, Load};
use ceiling_core::metrics::MetricKey;
use ceiling_numbers::{RateUnit, rough_percent};
use ceiling_search::judge::{KindReason, LimitCheck};

use crate::bill::monthly;
use crate::document::{Document, Table};
use crate::phrases::integer;
use crate::terms::Terms;
use crate::why::quantities::{number, per, rate, time};
use crate::{answer, loads, metrics};

pub(crate) fn table(rows: &[KindRow], terms: &Terms) -> Document {
    let has_costs = rows.iter().any(|row| cost(row).is_some());
    let header =
        ["kind", "peak load", "verdict", if has_costs { "a month" } else { "" }, ""].map(str::to_owned);
    let cells = |row: &KindRow| {
        [row.name.clone(), load(row.load), verdict(row, terms), cost(row).unwrap_or_default(), String::new()]
    };
    Table::new([header].into_iter().chain(rows.iter().map(cells)), &[true; 3]).into()
}

pub(crate) fn sentences(at: &Load, rows: &[KindRow], terms: &Terms) -> String {
    let clause = |row: &KindRow| {
        let cost = cost(row)
            .map(|cost| format!(", {cost}{}", if row.cost_per_day.is_some() { " a month" } else { "" }))
            .unwrap_or_default();
        format!("`{}` at {} ({}{cost})", row.name, load(row.load), verdict(row, terms))
    };
    format!("With {}: {}.", loads::load(at, terms), rows.iter().map(clause).collect::<Vec<_>>().join("; "))
}

/// The cost of a month, or a total such as `2.06 once`.
pub(crate) fn cost(row: &KindRow) -> Option<String> {
    row.cost_per_day.map(monthly).or(row.one_time_cost.map(|cost| format!("{} once", number(cost))))
}

/// Such as `150 /min`, or `20,000 /day`.
pub(crate) fn load(load: KindLoad) -> String {
    match load {
        KindLoad::Rate(rate_hz) => rate(rate_hz, RateUnit::fitting(rate_hz)),
        KindLoad::Batch(count, every_s) => {
            format!("{} {}", integer(count.round()), every_s.map_or("once".to_owned(), per))
        }
    }
}

/// Such as `yes: p95 9.3 s`, or `no: 66 % fail`.
pub(crate) fn verdict(row: &KindRow, terms: &Terms) -> String {
    let is_batch = matches!(row.load, KindLoad::Batch(..));
    let reason = match &row.verdict.reason {
        Some(KindReason::Failures(ratio)) => Some(format!("{} fail", rough_percent(*ratio))),
        Some(KindReason::Lateness(ratio)) => Some(format!("{} are late", rough_percent(*ratio))),
        Some(KindReason::Check(check)) => Some(value(check, is_batch)),
        Some(KindReason::Utilization(queue)) => {
            let utilization = queue.resource.utilization.max(queue.lasting_ratio());
            Some(format!("{} at {}", terms.resource(&queue.resource), rough_percent(utilization)))
        }
        Some(KindReason::System) => None,
        None => {
            row.time_s.map(|time_s| format!("{} {}", if is_batch { "takes" } else { "p95" }, time(time_s)))
        }
    };
    answer::name(row.verdict.support).to_owned()
        + &reason.map(|reason| format!(": {reason}")).unwrap_or_default()
}

fn value(check: &LimitCheck, is_batch: bool) -> String {
    let Some(metric) = check.limit.figure() else { return check.limit.text.clone() };
    let value = if check.limit.limited.is_of_latency() {
        time(check.value.mean)
    } else {
        metrics::value(metric, check.value.mean, RateUnit::fitting(check.value.mean))
    };
    match metric.name().strip_prefix("task_latency_s_") {
        _ if is_batch && metric == MetricKey::TaskLatencyMax => format!("takes {value}"),
        Some(statistic) => format!("{statistic} {value}"),
        None => format!("{} {value}", metrics::phrase(metric)),
    }
}
