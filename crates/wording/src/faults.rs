//! Words what faults have done, and what the runs assume about them.

use ceiling_numbers::{counted, rounded, significant};
use ceiling_search::judge::{AfterFaults, FaultAssumption, FaultImpact, FaultLoss, Tally};

use crate::notation::Notation;
use crate::phrases::{duration, integer, sentence_case};
use crate::terms::Terms;

/// All that faults do apart from their loss, as a clause with its period, and any further sentences.
pub(crate) fn impact(impact: FaultImpact, terms: &Terms) -> String {
    let FaultImpact { after, outage, false_death_count, false_deaths_per_hour, .. } = impact;
    let availability =
        outage.and_then(|outage| outage.availability).map(|ratio| Notation::Percent.number(ratio, 3));
    let first = match (after, availability) {
        (Some(after), availability) => Some(effect(after, availability, terms)),
        (None, Some(availability)) => Some(format!("faults reduce availability to {availability}.")),
        (None, None) => outage.map(|_| {
            "utilization does not show how long work waits in an outage. To size for that, require a latency.".to_owned()
        }),
    };
    let drops = (false_death_count > 0.0).then(|| false_deaths(false_death_count, false_deaths_per_hour));
    first
        .into_iter()
        .chain(drops)
        .reduce(|first, drops| format!("{first} {}", sentence_case(&drops)))
        .unwrap_or_default()
}

/// The tasks that faults lose, as a clause with its period.
pub(crate) fn loss(loss: FaultLoss, terms: &Terms) -> String {
    let (subject, time) =
        if loss.is_of_one { ("fault loses", "it lasts") } else { ("faults lose", "one lasts") };
    let during = loss
        .ratio_during
        .map(|ratio| format!(": {} of those that arrive while {time}", Notation::Percent.number(ratio, 2)));
    format!("the {subject} {}{}.", tasks(loss.count, loss.tally, terms), during.unwrap_or_default())
}

/// The tasks that faults delay, the `availability` if it is low, and the time until the system is back to normal.
fn effect(after: AfterFaults, availability: Option<String>, terms: &Terms) -> String {
    let is_one = after.fault_count == 1 && !after.is_recurring;
    if after.tally == Tally::AtLeast && after.delayed_count == 0.0 {
        return "the runs end before the system is back to normal, so the delays are unknown.".to_owned();
    }
    let (subject, start) = if is_one { ("fault delays", "it") } else { ("faults delay", "the first") };
    let availability = availability.map(|ratio| format!(" (availability is {ratio})")).unwrap_or_default();
    let normal = match after.normal_after_s {
        _ if after.is_recurring => String::new(),
        None => ", and the system is not back to normal when the runs end".to_owned(),
        Some(0.0) => ", and the system stays normal".to_owned(),
        Some(time_s) => {
            format!(
                ", and the system is back to normal {} after {start} begins",
                duration(rounded(time_s, 2))
            )
        }
    };
    format!("the {subject} {}{availability}{normal}.", delayed(after, terms))
}

/// The tasks that faults delay, the users who wait for them, and the mean delay.
fn delayed(after: AfterFaults, terms: &Terms) -> String {
    if after.delayed_count == 0.0 {
        return format!("{} {}", if after.delayed_ratio > 0.0 { "hardly any" } else { "no" }, terms.work());
    }
    let users = (after.user_count >= 1.0 && after.tally != Tally::PerHour)
        .then(|| format!(" of {}", counted(rounded(after.user_count, 2).round(), "user")));
    format!(
        "{}{} by {} on average",
        tasks(after.delayed_count, after.tally, terms),
        users.unwrap_or_default(),
        duration(rounded(after.delay_s, 2))
    )
}

/// Such as `about 45 tasks`. `count` is the mean over the runs.
pub fn tasks(count: f64, tally: Tally, terms: &Terms) -> String {
    let number = match count {
        0.0 => format!("no {}", terms.work()),
        ..0.95 => format!("{} {}s", significant(count, 1), terms.work()),
        _ => counted(rounded(count, 2).round(), terms.work()),
    };
    match tally {
        _ if count == 0.0 => number,
        Tally::InAll => format!("about {number}"),
        Tally::AtLeast => format!("at least {number}"),
        Tally::PerHour => format!("about {number} an hour"),
    }
}

/// `count` is the mean over the runs.
fn false_deaths(count: f64, per_hour: Option<f64>) -> String {
    let times = match per_hour {
        _ if count < 1.5 => "in some runs".to_owned(),
        Some(rate @ ..10.0) => format!("about {} times an hour", significant(rate, 2)),
        Some(rate) => format!("about {} times an hour", integer(rounded(rate, 2).round())),
        None => format!("about {} times", integer(rounded(count, 2).round())),
    };
    format!("healthy agents are dropped for their silence {times}, and their steps run again.")
}

pub(crate) fn assumption(assumption: FaultAssumption) -> &'static str {
    match assumption {
        FaultAssumption::WaitsForAgent => "Work waits for a failed agent until its repair (no `takeover`).",
        FaultAssumption::WaitsForLease => {
            "The job of a failed agent waits until its `lease` ends (no `takeover`)."
        }
        FaultAssumption::NoTarget => "No fault occurs, because this topology lacks the component that fails.",
        FaultAssumption::KeepsPartitions => {
            "A failed consumer keeps its partitions until its repair: none is reassigned (no `takeover`)."
        }
        FaultAssumption::NoRebalance => {
            "This assumes that only the failed consumer's partitions wait. By default, a rebalance in Kafka pauses all of \
             them until every consumer has polled."
        }
        FaultAssumption::LosesWorkOfAgent => {
            "A crashed agent's work is lost, and new work waits for its repair (no `takeover`)."
        }
        FaultAssumption::PostsWait => {
            "A crashed agent misses posts to all. Other posts, and their requests, wait for its repair."
        }
        FaultAssumption::WaitsForShard => {
            "The agents of a failed shard wait for its repair, and none is dropped (no `takeover`)."
        }
        FaultAssumption::NoDrops => "This assumes that the outage drops no agent (no `takeover`).",
        FaultAssumption::FreeReconnects => {
            "This assumes that reconnecting is free (no `connect`, a key of hubs)."
        }
        FaultAssumption::StateInMemory => {
            "This assumes state in memory. A `database` would save the lost work."
        }
        FaultAssumption::MissesAtStore => "Lookups miss while the store is down.",
        FaultAssumption::MissesAtHolder => {
            "Lookups at a crashed agent miss after a timeout, until its repair (no `takeover`)."
        }
    }
}
