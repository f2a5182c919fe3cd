//! Decides whether the system holds at the target.

use ceiling_core::quantities::Positive;
use ceiling_model::workload::ArrivalPlan;
use ceiling_numbers::rough_percent;
use ceiling_study::internal::{Doubt, Support};
use ceiling_wording::hosting::collapse;
use ceiling_wording::notation::Notation;
use ceiling_wording::phrases::limit_label;
use ceiling_wording::replay::{exceeds_recorded_calls, no_limit};
use ceiling_wording::{hosting, phrases};
use serde::Serialize;

use crate::performance::Interval;
use crate::survey::{FAILURE_RATIO_MAX, Survey};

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
    pub(crate) fn of_load(load: f64, ceiling: Interval) -> Verdict {
        match () {
            () if load <= ceiling.lower => Verdict::Yes,
            () if load > ceiling.upper => Verdict::No,
            () => Verdict::Unknown,
        }
    }
}

/// The verdict, and the sentences that state it.
pub(crate) fn of(survey: &Survey<'_>) -> (Verdict, String) {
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
    let is_due_to_load =
        survey.found.violation().is_none() && survey.ceiling().is_none_or(|ceiling| ceiling.upper > 0.0);
    let bottleneck = survey.bottleneck().filter(|_| is_due_to_load);
    let bottleneck = bottleneck.map(|resource| format!(" Bottleneck: {}.", phrases::resource(resource)));
    let load = |value: f64| survey.runner.axis.unit.format(survey.runner.axis.of_searched(value));
    let peak = survey.found.peak().map(|peak| {
        format!(" {} The position of the peak is approximate.", collapse(peak.top, peak.beyond, load))
    });
    (
        verdict,
        format!(
            "{heading} {}.{}{}",
            sentence_case(&reason),
            bottleneck.unwrap_or_default(),
            peak.unwrap_or_default()
        ),
    )
}

/// The verdict of the scenario as it is, with a clause that gives the reason.
pub(crate) fn decided(survey: &Survey<'_>) -> (Verdict, String) {
    let unit = survey.runner.axis.unit;
    let Some(ceiling) = survey.ceiling() else { return by_runs(survey) };
    let mut stated = format!("the ceiling is {}", unit.format(ceiling.value));
    if survey.runner.is_closed()
        && survey.peak().is_none()
        && survey.capacity().is_some_and(|capacity| capacity.upper < ceiling.value)
    {
        stated += ". That is above the capacity, beyond which more load only adds waiting";
    }
    match Verdict::of_load(survey.target, ceiling) {
        Verdict::No if ceiling.upper == 0.0 => {
            let limit = survey.found.broke_first.as_ref().map(|criterion| limit_label(criterion.text()));
            let least =
                survey.runner.unreachable_limit().map(|(_, least_s)| Notation::Seconds.number(least_s, 3));
            let least = least.map(|least| format!(": even if nothing waits, that latency is {least}"));
            (
                Verdict::No,
                format!(
                    "no load meets the limit \"{}\"{}",
                    limit.unwrap_or_default(),
                    least.unwrap_or_default()
                ),
            )
        }
        Verdict::No => (Verdict::No, stated),
        Verdict::Unknown => {
            let range = unit.range(ceiling);
            (Verdict::Unknown, format!("the target is within the margin of error of the ceiling, {range}"))
        }
        // A limit can be violated below the ceiling too, or have no value.
        Verdict::Yes => match by_runs(survey) {
            (Verdict::Yes, _) => (Verdict::Yes, stated),
            (_, reason) if survey.at(survey.target).is_some_and(|point| point.throughput_hz > 0.0) => {
                (Verdict::Unknown, reason)
            }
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
            .filter(|capacity| survey.sustained(survey.target) > capacity.upper && !survey.runner.is_closed())
        {
            Some(capacity) => {
                (Verdict::No, format!("the capacity is {}", survey.runner.axis.unit.format(capacity.value)))
            }
            None if survey.has_no_limit() => (Verdict::Unknown, no_limit(scenario)),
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
        _ if survey.is_overloaded(survey.target) => (Verdict::No, "queues grow without bound".to_owned()),
        _ if !survey.has_no_limit() => (Verdict::Yes, reason),
        // A recording shows the latency at its own load, but no headroom.
        _ if is_recorded(survey)
            && !scenario.ceiling.limits.iter().any(|limit| limit.limited.is_busy_share()) =>
        {
            (Verdict::Yes, format!("the recording reaches that load, with {reason}"))
        }
        _ => (Verdict::Unknown, no_limit(scenario)),
    }
}

/// The recorded load, if the scenario was imported.
pub(crate) fn recorded_load(survey: &Survey<'_>) -> Option<f64> {
    let recording = survey.runner.study.base().file.recording.as_ref();
    recording.and_then(|recording| recording.load).map(Positive::get).or(survey.report.map(|_| survey.today))
}

/// Whether the target is at most the recorded load.
pub(crate) fn is_recorded(survey: &Survey<'_>) -> bool {
    recorded_load(survey).is_some_and(|load| survey.target <= 1.001 * load)
}

/// Why the limits can hold in the scenario, although the target fails in the real system. Also returns what to do.
pub(crate) fn untested(survey: &Survey<'_>) -> Option<(String, &'static str)> {
    let scenario = survey.runner.scenario();
    if let Some(ratio) = survey
        .report
        .and_then(|report| report.unexplained_failure_ratio.or(report.load_test_failure_ratio))
        .filter(|ratio| *ratio >= FAILURE_RATIO_MAX)
    {
        let what = format!(
            "{} of the requests of a load test failed, and the scenario has no limit that explains it",
            rough_percent(ratio)
        );
        return Some((what, "repeat the load test at a load at which the requests succeed"));
    }
    let has_batches = matches!(scenario.workload.arrivals, ArrivalPlan::Bursts { .. });
    (has_batches && scenario.ceiling.is_of_busy_shares()).then(|| {
        let what = "the work arrives in batches, and the mean utilization does not show how long they take";
        (what.to_owned(), "set a limit on the latency, such as `--limit \"p99 latency < 1 h\"`")
    })
}

/// Why the scenario may miss a limit that the target reaches.
fn blind_spot(survey: &Survey<'_>) -> Option<String> {
    let (scenario, is_beyond) = (survey.runner.scenario(), !is_recorded(survey));
    let is_warned = match &scenario.recording {
        Some(recording) => recording.caveats.iter().any(|caveat| caveat.overestimates),
        None => survey.report.is_some_and(|report| report.warning.is_some()),
    };
    let but = match untested(survey) {
        Some((what, _)) => what,
        None if is_beyond && let Some(doubt) = hosting::Doubt::of_parameters(scenario).next() => doubt.what,
        None if is_beyond && is_warned => "the recording shows signs of another".to_owned(),
        None if is_beyond && exceeds_recorded_calls(scenario, survey.target * survey.pace.hz_per_load) => {
            "a model without a known limit gets more calls at once than were recorded".to_owned()
        }
        None => return None,
    };
    Some(format!("the known limits hold, but {but}"))
}

/// Starts a clause with a capital letter, unless it starts with a name such as `p95`.
pub(crate) fn sentence_case(clause: &str) -> String {
    let first = clause.split(' ').next().unwrap_or_default();
    match !first.is_empty() && first.bytes().all(|byte| byte.is_ascii_lowercase() || byte == b'\'') {
        true => clause[..1].to_ascii_uppercase() + &clause[1..],
        false => clause.to_owned(),
    }
}
