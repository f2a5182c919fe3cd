//! Words the verdict of a plan on its target.

use ceiling_answer::answer::{Interval, Load, TargetReason};
use ceiling_search::judge::Support;
use ceiling_search::search::{Criterion, is_floor};

use super::no_limit_seen;
use super::remarks::no_value_meets;
use crate::gaps::OpenQuestion;
use crate::notation::Notation;
use crate::phrases::{limit_label, sentence_case};
use crate::terms::Terms;
use crate::{loads, reasons};

/// The first words of a plan, such as `Yes: the system supports 10 users`.
pub fn of_system(support: Support, verb: &str, object: &str) -> String {
    match support {
        Support::Supported => format!("Yes: the system {verb}s {object}"),
        Support::Unsupported => format!("No: the system does not {verb} {object}"),
        Support::Unknown => format!("Unknown: the system may or may not {verb} {object}"),
    }
}

/// The sentences that follow them.
pub(super) fn reason(reason: &TargetReason, target: &Load, terms: &Terms) -> String {
    let at = |value: f64| loads::value(&target.axis, value);
    let clause = match reason {
        TargetReason::FailedCheck { gap, known_limits_hold, .. } => {
            let OpenQuestion { what, measure } = OpenQuestion::sentences(gap, terms);
            return format!(
                "{what} {measure}{}",
                if *known_limits_hold { " The known limits hold." } else { "" }
            );
        }
        TargetReason::Gap { gap, .. } => {
            format!("the known limits hold, but {}", OpenQuestion::clauses(gap, terms).what)
        }
        TargetReason::NoLoadMeets { criterion: Criterion::Limit(limit), .. } if is_floor(limit) => {
            return no_value_meets(Some(limit), true);
        }
        TargetReason::NoLoadMeets { criterion, least_latency_s, .. } => {
            let least = least_latency_s.map(|time_s| Notation::Seconds.number(time_s, 3));
            let least = least.map(|least| format!(": even if nothing waits, that latency is {least}"));
            format!(
                "no load meets the requirement \"{}\"{}",
                limit_label(criterion.text()),
                least.unwrap_or_default()
            )
        }
        TargetReason::Ceiling { ceiling, ends, is_above_capacity, .. } => {
            let remark = ". That is above the capacity, beyond which more load only adds waiting";
            format!(
                "the ceiling is {}{}",
                stated(*ceiling, *ends, target),
                if *is_above_capacity { remark } else { "" }
            )
        }
        TargetReason::CutOff { ceiling, .. } => {
            format!(
                "the ceiling is between {} and {}, where the search ran out of events",
                at(ceiling.lower),
                at(ceiling.upper)
            )
        }
        TargetReason::WithinError { ceiling, .. } => {
            let range = loads::ends(&target.axis, *ceiling).unwrap_or_else(|| at(ceiling.value));
            format!("the target is within the margin of error of the ceiling, {range}")
        }
        TargetReason::Runs { judgement, is_recorded: true, .. } => {
            format!("the recording reaches that load, with {}", reasons::reason(judgement, terms))
        }
        TargetReason::Runs { judgement, .. } => reasons::reason(judgement, terms),
        TargetReason::Seen { .. } => {
            "it was seen to handle that load with a margin, and no limit was found".to_owned()
        }
        TargetReason::NoLimitSeen { peak_call_count, .. } => no_limit_seen(*peak_call_count),
        TargetReason::TooLarge { .. } => "the target is too large to simulate".to_owned(),
    };
    sentence_case(&clause) + "."
}

/// A ceiling, with the `ends` of its range if that is wider than its interval.
fn stated(ceiling: Interval, ends: Option<[f64; 2]>, target: &Load) -> String {
    match ends.and_then(|ends| Some((loads::with_range(&target.axis, ceiling, ends)?, ends))) {
        Some((ranged, [lowest, highest])) if lowest < target.value && target.value <= highest => {
            ranged + ". Part of that range gives the opposite verdict"
        }
        Some((ranged, _)) => ranged,
        None => loads::value(&target.axis, ceiling.value),
    }
}
