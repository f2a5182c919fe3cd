//! Words the results of each kind of work and each period.

use ceiling_answer::answer::{GroupRow, Load, WorkPart};
use ceiling_core::metrics::Period;
use ceiling_numbers::rough_percent;

use crate::document::{Document, Table};
use crate::loads;
use crate::phrases::period;
use crate::terms::Terms;
use crate::why::quantities::time;

pub(crate) fn table(load: &Load, rows: &[GroupRow], omitted_count: usize, terms: &Terms) -> Document {
    let last = if rows.iter().any(|row| row.bottleneck.is_some()) { "bottleneck" } else { "" };
    let header =
        [&format!("with {}", loads::load(load, terms)), "fail", "p95 latency", last].map(str::to_owned);
    let cells = |row: &GroupRow| {
        let bottleneck = row
            .bottleneck
            .as_ref()
            .map(|one| format!("{}, {}", terms.resource(one), utilization(one.utilization)));
        vec![
            name(&row.part),
            failures(row),
            row.p95_s.map_or("–".to_owned(), time),
            bottleneck.unwrap_or_default(),
        ]
    };
    let table = Table::new([header.into()].into_iter().chain(rows.iter().map(cells)), &[true]);
    let mut text = Document::from(table);
    text.extend((omitted_count > 0).then(|| format!("and {omitted_count} more that do better")));
    text
}

pub(crate) fn sentences(load: &Load, rows: &[GroupRow], terms: &Terms) -> String {
    let clause = |row: &GroupRow| {
        let latency = row.p95_s.map(|time_s| format!(", and p95 latency is {}", time(time_s)));
        format!("{}, {} fail{}", name(&row.part), failures(row), latency.unwrap_or_default())
    };
    format!("With {}: {}.", loads::load(load, terms), rows.iter().map(clause).collect::<Vec<_>>().join("; "))
}

/// A saturated resource cannot show how much more it is offered.
fn utilization(ratio: f64) -> String {
    if ratio < 1.0 { rough_percent(ratio) } else { "saturated".to_owned() }
}

fn failures(row: &GroupRow) -> String {
    match row.failed_ratio {
        0.001.. => rough_percent(row.failed_ratio),
        ratio if ratio > 0.0 => "<0.1 %".to_owned(),
        _ => "0 %".to_owned(),
    }
}

fn name(part: &WorkPart) -> String {
    match part {
        WorkPart::Kind(name) => format!("of kind `{name}`"),
        WorkPart::Phase(name) => {
            period(Some(&Period { phase: Some(name.clone()), ..Period::default() })).trim_start().to_owned()
        }
        WorkPart::Fault => "during the fault".to_owned(),
        WorkPart::Otherwise => "otherwise".to_owned(),
    }
}
