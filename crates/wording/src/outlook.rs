//! The sentences on an answer's rate, its next limit, and the resources without a limit.

use ceiling_numbers::{RateUnit, rounded, significant};
use ceiling_study::internal::{Outlook, Plateau, Unlimited};

use crate::phrases::{agents, integer, resource};

/// An answer names the next limit if it lies within this multiple of the throughput.
const NEXT_FACTOR_MAX: f64 = 30.0;

/// An answer names the needs of the agents and of a local model from this many cores upward.
const CORE_COUNT_MIN: f64 = 1.0;

/// Formats a throughput with three significant digits: `22.8 tasks/s`.
pub fn tasks(hz: f64, unit: RateUnit) -> String {
    format!("{} {}", integer(rounded(hz * unit.seconds(), 3)), unit.tasks_label())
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

/// The sentences on a plateau without a known cause, and on the next limit.
pub fn next_limit(outlook: &Outlook, unit: RateUnit) -> Option<String> {
    if let Some(found) = outlook.plateau {
        return Some(plateau(found));
    }
    let next = outlook.next_limits().into_iter().next();
    let next = next.filter(|next| next.throughput_hz <= NEXT_FACTOR_MAX * outlook.throughput_hz)?;
    let count = next.agent_count.map(|count| format!(" or {}", agents(rounded(count, 2).round().max(1.0))));
    Some(format!(
        "Next limit: {}, at about {} {}{} (projected).",
        resource(&next.resource),
        integer(rounded(next.throughput_hz * unit.seconds(), 2)),
        unit.tasks_label(),
        count.unwrap_or_default()
    ))
}

pub(crate) fn plateau(Plateau { from, to, gain }: Plateau) -> String {
    format!(
        "{} complete only {gain:.2} times the work of {}, and the cause is unknown: no saturated resource explains it.",
        agents(to),
        integer(from)
    )
}

/// A sentence on each resource without a limit. `outlooks` has the name of each topology, and `place` is such as ` at the target`.
pub fn needs(outlooks: &[(&str, Outlook)], place: &str) -> Vec<String> {
    let sentence = |resource: Unlimited| {
        let (subject, count_min) = match resource {
            Unlimited::Database => ("The database", 0.0),
            Unlimited::Agents => ("The agents' CPU", CORE_COUNT_MIN),
            Unlimited::LocalModel => ("The local model", CORE_COUNT_MIN),
        };
        let of_topology = |(name, outlook): &(&str, Outlook)| {
            let (_, count) = outlook.needs().find(|(own, count)| *own == resource && *count >= count_min)?;
            Some((count, if outlooks.len() > 1 { format!(" in `{name}`") } else { String::new() }))
        };
        let mut all: Vec<(f64, String)> = outlooks.iter().filter_map(of_topology).collect();
        all.sort_by(|one, other| other.0.total_cmp(&one.0));
        let ((most, first), rest) = all.split_first()?;
        let cores = match rest {
            [] => format!("{} cores{first}", core_count(*most)),
            [(least, last)] => format!("{} cores{first}, {}{last}", core_count(*most), core_count(*least)),
            [.., (least, last)] => {
                format!("from {} cores{last} to {}{first}", core_count(*least), core_count(*most))
            }
        };
        Some(format!(
            "{subject} has no limit, and needs {cores}{place}. To limit it, set `{}`, with headroom.",
            resource.key()
        ))
    };
    [Unlimited::Database, Unlimited::Agents, Unlimited::LocalModel].into_iter().filter_map(sentence).collect()
}
