//! Decides whether the system holds at the target.

use ceiling_study::internal::{Doubt, Support};
use serde::Serialize;

use super::figures::Interval;
use super::survey::Survey;
use crate::report::phrases::{self, limit_label};
use crate::report::replayed::{amount, exceeds_recorded_calls, no_limit};

/// Whether the system, or one of its limits, holds at the target.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Verdict {
    /// It holds.
    Yes,
    /// It does not hold.
    No,
    /// The data do not decide.
    Unknown,
}

impl Verdict {
    /// The verdict on a load, given the interval of the ceiling.
    pub(super) fn of_load(load: f64, ceiling: Interval) -> Verdict {
        match () {
            () if load <= ceiling.lower => Verdict::Yes,
            () if load > ceiling.upper => Verdict::No,
            () => Verdict::Unknown,
        }
    }
}

/// The verdict, and the sentences that state it.
pub(super) fn of(survey: &Survey<'_>) -> (Verdict, String) {
    let (verdict, reason) = match decided(survey) {
        (Verdict::Yes, reason) => {
            blind_spot(survey).map_or((Verdict::Yes, reason), |why| (Verdict::Unknown, why))
        }
        other => other,
    };
    let target = survey.runner.axis.with_scale(survey.target);
    let heading = match verdict {
        Verdict::Yes => format!("Yes: the system supports {target}."),
        Verdict::No => format!("No: the system does not support {target}."),
        Verdict::Unknown => format!("Unknown: the system may or may not support {target}."),
    };
    let bottleneck =
        survey.bottleneck().map(|resource| format!(" Bottleneck: {}.", phrases::resource(resource)));
    (verdict, format!("{heading} {}.{}", sentence_case(&reason), bottleneck.unwrap_or_default()))
}

/// The verdict of the scenario as it is, with a clause that gives the reason.
pub(super) fn decided(survey: &Survey<'_>) -> (Verdict, String) {
    let unit = survey.runner.axis.unit;
    let Some(ceiling) = survey.ceiling() else { return by_runs(survey) };
    let mut stated = format!("the ceiling is {}", unit.format(ceiling.value));
    if survey.capacity().is_some_and(|capacity| capacity.upper < ceiling.value) {
        stated += ". That is above the capacity, beyond which more load only adds waiting";
    }
    match Verdict::of_load(survey.target, ceiling) {
        Verdict::No if ceiling.upper == 0.0 => {
            let limit = survey.found.broke_first.as_ref().map(|criterion| limit_label(criterion.text()));
            (Verdict::No, format!("no load meets the limit \"{}\"", limit.unwrap_or_default()))
        }
        Verdict::No => (Verdict::No, stated),
        Verdict::Unknown => {
            let range = format!("{} to {}", amount(ceiling.lower), unit.format(ceiling.upper));
            (Verdict::Unknown, format!("the target is within the margin of error of the ceiling, {range}"))
        }
        // A limit can be violated below the ceiling too, or have no value.
        Verdict::Yes => match by_runs(survey) {
            (Verdict::Yes, _) => (Verdict::Yes, stated),
            (_, reason) if survey.at(survey.target).is_some() => (Verdict::Unknown, reason),
            _ => (Verdict::Yes, stated),
        },
    }
}

/// The verdict of the runs at the target.
fn by_runs(survey: &Survey<'_>) -> (Verdict, String) {
    let scenario = survey.runner.scenario();
    let Some(point) = survey.at(survey.target) else {
        return match survey
            .capacity()
            .filter(|capacity| survey.target > capacity.upper && !survey.runner.is_closed())
        {
            Some(capacity) => {
                (Verdict::No, format!("the capacity is {}", survey.runner.axis.unit.format(capacity.value)))
            }
            None if survey.found.is_unknown() => (Verdict::Unknown, no_limit(scenario)),
            None => (Verdict::Unknown, "the target is too large to simulate".to_owned()),
        };
    };
    let (judgement, reason) = (&point.judgement, phrases::reason(&point.judgement));
    // The search covers the peak and the efficiency, which the runs at one load cannot.
    let is_searched = matches!(judgement.doubt, Some(Doubt::MeanOnly | Doubt::NoSmallestSwarm))
        && survey.ceiling().is_some();
    match judgement.support() {
        Support::Unsupported => (Verdict::No, reason),
        Support::Unknown if !is_searched => (Verdict::Unknown, reason),
        _ if !survey.found.is_unknown() => (Verdict::Yes, reason),
        // A recording shows the latency at its own load, but no headroom.
        _ if is_recorded(survey)
            && !scenario.ceiling.limits.iter().any(|limit| limit.limited.is_busy_share()) =>
        {
            (Verdict::Yes, format!("the recording reaches that load, with {reason}"))
        }
        _ => (Verdict::Unknown, no_limit(scenario)),
    }
}

/// Whether the target is at most the recorded load.
pub(super) fn is_recorded(survey: &Survey<'_>) -> bool {
    let recording = survey.runner.study.base().file.recording.as_ref();
    recording.and_then(|recording| recording.load).is_some_and(|load| survey.target <= 1.001 * load.get())
}

/// Why the scenario may miss a limit that the target reaches.
fn blind_spot(survey: &Survey<'_>) -> Option<String> {
    let scenario = survey.runner.scenario();
    let recording = scenario.recording.as_ref().filter(|_| !is_recorded(survey))?;
    if recording.caveats.iter().any(|caveat| caveat.overestimates) {
        return Some("the known limits hold, but the recording shows signs of another".to_owned());
    }
    exceeds_recorded_calls(scenario, survey.target * survey.pace.hz_per_load).then(|| {
        "the known limits hold, but a model without a known limit gets more calls at once than were recorded".to_owned()
    })
}

/// Starts a clause with a capital letter, unless it starts with a name such as `p95`.
pub(super) fn sentence_case(clause: &str) -> String {
    let first = clause.split(' ').next().unwrap_or_default();
    match !first.is_empty() && first.bytes().all(|byte| byte.is_ascii_lowercase() || byte == b'\'') {
        true => clause[..1].to_ascii_uppercase() + &clause[1..],
        false => clause.to_owned(),
    }
}
