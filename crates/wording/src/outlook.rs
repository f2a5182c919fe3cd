//! The sentences on an answer's rate, its next limit, and the resources without a limit.

use ceiling_answer::answer::{Demand, NamedLoad};
use ceiling_core::metrics::ResourceKind;
use ceiling_numbers::{rounded, significant};
use ceiling_search::judge::{Grounds, NextLimit, Plateau, Unlimited};

use crate::phrases::{integer, sentence_case};
use crate::terms::Terms;
use crate::why::sum::capacity;

/// Formats a throughput with three significant digits: `22.8 tasks/s`.
pub fn throughput(hz: f64, terms: &Terms) -> String {
    format!("{} {}", integer(rounded(hz * terms.rate_unit.seconds(), 3)), terms.rate_label())
}

/// Formats a number of cores, with two significant digits below 100.
pub fn core_count(count: f64) -> String {
    match count {
        100.0.. => integer(count.round()),
        0.01.. => significant(count, 2),
        _ if count > 0.0 => "<0.01".to_owned(),
        _ => "0".to_owned(),
    }
}

pub(crate) fn next_limit(next: &NextLimit, terms: &Terms) -> String {
    format!("Next limit: {}, at {}.", terms.resource(&next.resource), load_at(next, terms))
}

/// The text of the row `Next`, with the demand and the allowed utilization if they give its load.
pub(crate) fn next_row(next: &NextLimit, sum: Option<&(Box<Demand>, f64)>, terms: &Terms) -> String {
    let name = terms.resource(&next.resource);
    let name = if next.resource.kind == ResourceKind::Held { name } else { sentence_case(&name) };
    let Some((demand, level)) = sum else {
        return format!("{name}, at {}.", load_at(next, terms));
    };
    let count = next.agent_count.map(|count| format!(", or about {}", rough_count(count, terms)));
    let estimate = if next.grounds == Grounds::Simulated { "" } else { " (an estimate)" };
    format!("{name}: {}{}{estimate}.", capacity(demand, *level, terms), count.unwrap_or_default())
}

fn rough_count(count: f64, terms: &Terms) -> String {
    terms.count(rounded(count, 2).round().max(1.0))
}

/// The load at a next limit: `about 54 tasks/s or 590 agents`.
pub fn load_at(next: &NextLimit, terms: &Terms) -> String {
    let unit = terms.rate_unit;
    let count = next.agent_count.map(|count| format!(" or {}", rough_count(count, terms)));
    let rate = format!("{} {}", integer(rounded(next.throughput_hz * unit.seconds(), 2)), terms.rate_label());
    let rate = if next.is_before_phases { rate + " before phases" } else { rate };
    match next.grounds {
        Grounds::Simulated => format!("about {rate}{}", count.unwrap_or_default()),
        Grounds::Approached | Grounds::Projected => {
            format!("about {rate}{} (an estimate)", count.unwrap_or_default())
        }
        Grounds::LowerBound => format!("{rate} or more (a lower bound)"),
    }
}

pub(crate) fn plateau(Plateau { from, to, gain }: Plateau, terms: &Terms) -> String {
    format!(
        "{} complete only {gain:.2} times the work of {}, and the cause is unknown: no saturated resource explains it.",
        terms.count(to),
        integer(from)
    )
}

/// States the `cores` that a resource without a limit needs. `at` follows the load.
pub(crate) fn needs(
    resource: Unlimited,
    cores: &[(f64, Option<String>)],
    load: NamedLoad,
    at: &str,
) -> String {
    let subject = match resource {
        Unlimited::Database => "The database",
        Unlimited::Agents => "The agents' CPU",
        Unlimited::LocalModel => "The local model",
    };
    let [(most, first), (least, last)] = [&cores[0], &cores[cores.len() - 1]].map(|(count, topology)| {
        (core_count(*count), topology.as_ref().map(|name| format!(" in `{name}`")).unwrap_or_default())
    });
    let cores = match cores.len() {
        1 => format!("{most} cores{first}"),
        2 => format!("{most} cores{first}, {least}{last}"),
        _ => format!("from {least} cores{last} to {most}{first}"),
    };
    let load = match load {
        NamedLoad::OfVerdict => "",
        NamedLoad::Supported => " at the supported load",
        NamedLoad::Target => " at the target",
    };
    format!(
        "{subject} has no limit, and needs {cores}{load}{at}. To limit it, set `{}`, with headroom.",
        resource.key()
    )
}
