//! Formats the numbers of a sum. Three significant digits let it multiply out within 3 %.

use ceiling_core::metrics::{ResourceId, ResourceLoad, Server, Size, SizeUnit};
use ceiling_numbers::{RateUnit, rounded};

use crate::phrases::integer;
use crate::terms::Terms;

pub(crate) fn number(value: f64) -> String {
    integer(rounded(value, 3))
}

pub(crate) fn rough(value: f64) -> String {
    integer(rounded(value, 2))
}

/// A number for JSON, without the error of its last bits.
pub(crate) fn precise(value: f64) -> f64 {
    rounded(value, 9)
}

pub(crate) fn percent(ratio: f64) -> String {
    format!("{} %", number(100.0 * ratio))
}

pub(crate) fn time(time_s: f64) -> String {
    time_with(time_s, 3)
}

pub(crate) fn time_with(time_s: f64, digit_count: usize) -> String {
    let (unit_s, symbol) = match time_s {
        0.0 => (1.0, "s"),
        ..1e-3 => (1e-6, "µs"),
        ..0.9995 => (1e-3, "ms"),
        ..600.0 => (1.0, "s"),
        ..7_200.0 => (60.0, "min"),
        _ => (3_600.0, "h"),
    };
    format!("{} {symbol}", integer(rounded(time_s / unit_s, digit_count)))
}

/// A rate as a factor: `22.6 /s`.
pub(crate) fn rate(rate_hz: f64, unit: RateUnit) -> String {
    number(rate_hz * unit.seconds()) + unit.suffix()
}

/// A number with a noun: `1 call`, `4.2 calls`.
pub(crate) fn counted(value: f64, noun: &str) -> String {
    ceiling_numbers::counted(rounded(value, 3), noun)
}

/// A size as the scenario states it: `2 cores`, `2,000,000 /min`.
pub(crate) fn size(size: Size) -> String {
    // The mean size of a timetable is no round number.
    let count = Some(precise(size.count))
        .filter(|count| *count == rounded(*count, 6) || count.fract() == 0.0)
        .unwrap_or(rounded(size.count, 3));
    match (size.period_s, size.unit) {
        (Some(period_s), _) => format!("{} {}", integer(count), per(period_s)),
        (None, SizeUnit::People) => ceiling_numbers::counted_as(count, "person", "people"),
        (None, unit) => ceiling_numbers::counted(count, noun(unit)),
    }
}

/// The unit of an amount in this period: `/min`, `per 5 h`.
pub(crate) fn per(period_s: f64) -> String {
    match period_s {
        1.0 => "/s".to_owned(),
        60.0 => "/min".to_owned(),
        3_600.0 => "/h".to_owned(),
        86_400.0 => "/day".to_owned(),
        _ => format!("per {}", time(period_s)),
    }
}

/// The singular of what a size counts, and its name in JSON.
pub(crate) fn noun(unit: SizeUnit) -> &'static str {
    match unit {
        SizeUnit::Cores => "core",
        SizeUnit::Agents => "agent",
        SizeUnit::People => "person",
        SizeUnit::Units => "unit",
        SizeUnit::Slots => "slot",
        SizeUnit::Calls => "call",
        SizeUnit::Tokens => "token",
        SizeUnit::InputTokens => "input token",
        SizeUnit::OutputTokens => "output token",
        SizeUnit::Money => "currency",
    }
}

/// What work occupies or waits for: `an agent`, `` a unit of `db` ``, `hub CPU`.
pub(crate) fn one_of(id: &ResourceId) -> String {
    match id {
        ResourceId::Agents(None) | ResourceId::Workers => "an agent".to_owned(),
        ResourceId::Agents(Some(role)) => format!("an agent of `{role}`"),
        ResourceId::Consumers(_) => "a partition's consumer".to_owned(),
        ResourceId::Admission => "a slot of admission control".to_owned(),
        ResourceId::AdmissionOf(kind) => format!("a slot of `{kind}`"),
        ResourceId::Gate(name) => format!("a person at `{name}`"),
        ResourceId::Pool { name, replica: None } => format!("`{name}`"),
        ResourceId::Record(name) => format!("a record of `{name}`"),
        ResourceId::Server(Server::Provider, _) => "a slot of the provider".to_owned(),
        ResourceId::Server(server, _) => format!("a slot of {server}"),
        ResourceId::Quota(..) => format!("the quota of {id}"),
        ResourceId::SharedQuota(_) | ResourceId::Pool { .. } => id.to_string(),
        ResourceId::SerialPart => "the hub's serial part".to_owned(),
        ResourceId::Inbox => "an agent's CPU for messages".to_owned(),
        ResourceId::Coordinator(_) | ResourceId::Store(_) | ResourceId::Database | ResourceId::Host => {
            format!("{id} CPU")
        }
    }
}

/// The use of a resource, as the object of "of": `the agents' time`.
pub(crate) fn use_of(resource: &ResourceLoad, terms: &Terms) -> String {
    match &resource.id {
        ResourceId::Agents(None) | ResourceId::Workers => "the agents' busy time".to_owned(),
        ResourceId::Pool { name, .. } => format!("the time for which `{name}` is held"),
        _ => format!("the use of {}", terms.resource(resource)),
    }
}
