//! Fits the model provider: its concurrency limit, its failure rate, and the callers' retry policy.
//!
//! The waits and retries that the scenario simulates are subtracted from the step durations, so that they do not count
//! twice. A scenario models a step as one call, and a failure as taking as long as a success or a timeout. Failures
//! that do not fit this model remain part of the step durations.

use std::collections::BTreeMap;

use super::coordinator::peak_concurrency;
use super::hidden_queue::{CallInterval, Slots, WAITED_MIN, slots, waits_ns};
use super::model_calls::{ModelCall, by_segment};
use super::recording::Recording;
use super::sample::Sample;
use super::shape::Shape;
use super::workflow::Workflow;

/// The minimum number of retries from which a retry delay is estimated.
const RETRIES_MIN: usize = 5;
/// A failure may be a rejection if it takes less than this fraction of the median successful call.
const REJECTION_RATIO: f64 = 0.2;
/// The fraction of cases that counts as "all" in the checks below.
const NEARLY_ALL: f64 = 0.9;

/// The fitted parameters of the model provider.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Provider {
    pub(super) limit: Option<Limit>,
    /// The number of attempts that were not rejected, and how many of them failed.
    pub(super) attempt_count: usize,
    pub(super) failed_count: usize,
    /// The number of attempts that were retries.
    pub(super) retry_count: usize,
    /// The retry policy, if the scenario simulates retries.
    pub(super) retry: Option<Retry>,
}

/// The provider's concurrency limit.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Limit {
    pub(super) slots: Slots,
    pub(super) evidence: LimitEvidence,
    /// Total duration of the calls ÷ total duration of the steps.
    pub(super) call_ratio: f64,
}

/// The evidence for a concurrency limit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum LimitEvidence {
    Waits,
    Rejections,
    /// In a load test, throughput did not grow in proportion to the users.
    Throughput,
}

/// The observed retry policy.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Retry {
    /// The delays before the second attempt, the third attempt, and so on.
    pub(super) retry_delays: Vec<Sample>,
    /// If any calls were abandoned: the highest number of attempts of any call, and the number of abandoned calls.
    pub(super) abandoned: Option<(u32, usize)>,
    /// The durations of the failed attempts, if the failures are client timeouts.
    pub(super) timeout: Option<Sample>,
}

impl Provider {
    /// Fits the provider, and marks the waits and retries that the scenario will simulate as idle time of their
    /// segments.
    pub(super) fn extract(recordings: &mut [Recording], shape: &Shape) -> Provider {
        let answers: Sample =
            calls(recordings).filter(|call| !call.has_failed).map(ModelCall::served_s).collect();
        let quick_s = REJECTION_RATIO * answers.quantile(0.5);
        let is_quick =
            |call: &ModelCall| call.has_failed && ((call.end_ns - call.start_ns) as f64) < quick_s * 1e9;
        let found = recordings.iter().filter_map(|recording| limit(recording, &is_quick));
        let found = found.max_by_key(|(slots, _)| slots.waited_count);
        if let Some((slots, LimitEvidence::Waits)) = found {
            recordings.iter_mut().for_each(|recording| store_waits(recording, slots.count, &is_quick));
        }
        let is_rejected =
            |call: &ModelCall| matches!(found, Some((_, LimitEvidence::Rejections))) && is_quick(call);
        let admitted: Vec<&ModelCall> = calls(recordings).filter(|call| !is_rejected(call)).collect();
        let (attempt_count, failed_count) =
            (admitted.len(), admitted.iter().filter(|call| call.has_failed).count());
        let retry = Retry::of(recordings, &admitted).filter(|_| are_steps_single_calls(recordings, shape));
        let is_simulated = |call: &ModelCall| is_rejected(call) || call.has_failed && retry.is_some();
        if found.is_some() || retry.is_some() {
            for workflow in recordings.iter_mut().flat_map(|recording| &mut recording.workflows) {
                mark_idle_time(workflow, shape, &is_simulated);
            }
        }
        let limit = found.map(|(slots, evidence)| Limit {
            slots,
            evidence,
            call_ratio: call_ratio(recordings, shape, &is_simulated),
        });
        let retry_count = calls(recordings).filter(|call| call.attempt_index > 0).count();
        Provider { limit, attempt_count, failed_count, retry_count, retry }
    }
}

impl Retry {
    /// Returns `None` if there are too few retries, or if a scenario cannot reproduce the duration of the failures.
    fn of(recordings: &[Recording], admitted: &[&ModelCall]) -> Option<Retry> {
        let delays_after = |attempt_index: u16| -> Sample {
            let attempts = calls(recordings).filter(|call| call.attempt_index == attempt_index);
            attempts.filter_map(|call| Some(call.retry_delay_ns? as f64 / 1e9)).collect()
        };
        let retry_delays: Vec<Sample> =
            (0..16).map(delays_after).take_while(|delays| delays.count() >= RETRIES_MIN).collect();
        let attempts = |has_failed: bool| admitted.iter().filter(move |call| call.has_failed == has_failed);
        let [answered, failed]: [Sample; 2] =
            [false, true].map(|of| attempts(of).map(|call| call.served_s()).collect());
        let failure_durations: Sample =
            attempts(true).map(|call| (call.end_ns - call.start_ns) as f64 / 1e9).collect();
        let is_timeout =
            failure_durations.cv() < 0.05 && failure_durations.mean_s() > 1.01 * answered.quantile(0.99);
        // The total error from simulating failures with the duration of successful calls.
        let error_s = (failed.mean_s() - answered.mean_s()).abs() * failed.count() as f64;
        let is_similar = error_s <= 0.03 * answered.mean_s() * admitted.len() as f64;
        let abandoned: Sample = calls(recordings)
            .filter(|call| call.is_abandoned())
            .map(|call| f64::from(call.attempt_index) + 1.0)
            .collect();
        let most = calls(recordings).map(|call| u32::from(call.attempt_index) + 1).max()?;
        (!retry_delays.is_empty() && answered.count() > 0 && (is_similar || is_timeout)).then(|| Retry {
            retry_delays,
            abandoned: (abandoned.count() > 0).then_some((most, abandoned.count())),
            timeout: is_timeout.then_some(failure_durations),
        })
    }
}

fn workflows(recordings: &[Recording]) -> impl Iterator<Item = &Workflow> {
    recordings.iter().flat_map(|recording| &recording.workflows)
}

fn calls(recordings: &[Recording]) -> impl Iterator<Item = &ModelCall> {
    workflows(recordings).flat_map(|workflow| &workflow.model_calls)
}

fn interval(call: &ModelCall) -> CallInterval {
    CallInterval { start_ns: call.start_ns, end_ns: call.end_ns, kind: call.kind }
}

/// Detects a concurrency limit in one recording. Calls that fail immediately do not occupy a slot.
fn limit(recording: &Recording, is_quick: &dyn Fn(&ModelCall) -> bool) -> Option<(Slots, LimitEvidence)> {
    let (quick, served): (Vec<&ModelCall>, Vec<&ModelCall>) =
        calls(std::slice::from_ref(recording)).partition(|call| is_quick(call));
    let by_rejections =
        limit_from_rejections(&quick, &served).map(|slots| (slots, LimitEvidence::Rejections));
    by_rejections.or_else(|| Some((slots(served.into_iter().map(interval).collect())?, LimitEvidence::Waits)))
}

/// Returns the peak concurrency as the limit if nearly all immediate failures occurred at that concurrency.
fn limit_from_rejections(quick: &[&ModelCall], served: &[&ModelCall]) -> Option<Slots> {
    let count = peak_concurrency(served.iter().map(|call| (call.start_ns, call.end_ns)));
    let (mut starts, mut ends): (Vec<i64>, Vec<i64>) =
        served.iter().map(|call| (call.start_ns, call.end_ns)).unzip();
    starts.sort_unstable();
    ends.sort_unstable();
    let level =
        |at_ns: i64| starts.partition_point(|ns| *ns <= at_ns) - ends.partition_point(|ns| *ns < at_ns);
    let waited_count = quick.iter().filter(|call| level(call.start_ns) >= count as usize).count();
    let is_limit = waited_count >= WAITED_MIN && waited_count as f64 >= NEARLY_ALL * quick.len() as f64;
    is_limit.then_some(Slots { count, half_width: 0, waited_count })
}

fn store_waits(recording: &mut Recording, slot_count: u32, is_quick: &dyn Fn(&ModelCall) -> bool) {
    let calls = recording.workflows.iter_mut().flat_map(|workflow| &mut workflow.model_calls);
    let calls: Vec<&mut ModelCall> = calls.filter(|call| !is_quick(call)).collect();
    let intervals: Vec<CallInterval> = calls.iter().map(|call| interval(call)).collect();
    for (call, wait_ns) in calls.into_iter().zip(waits_ns(&intervals, slot_count)) {
        call.wait_ns = wait_ns.min(call.end_ns - call.start_ns);
    }
}

/// Returns `true` if a step consists almost entirely of one model call and its retries.
fn are_steps_single_calls(recordings: &[Recording], shape: &Shape) -> bool {
    let (mut step_count, mut steps_s, mut call_count, mut calls_s) = (0.0, 0.0, 0.0, 0.0);
    for workflow in workflows(recordings) {
        let Some(segments) = shape.segments(workflow) else { continue };
        step_count += segments.len() as f64;
        steps_s += segments.iter().map(|segment| segment.work_ns() as f64 / 1e9).sum::<f64>();
        for call in &workflow.model_calls {
            call_count += f64::from(u8::from(call.attempt_index == 0));
            calls_s += (call.end_ns - call.start_ns + call.retry_delay_ns.unwrap_or(0)) as f64 / 1e9;
        }
    }
    calls_s >= NEARLY_ALL * steps_s && (NEARLY_ALL..1.0 / NEARLY_ALL).contains(&(call_count / step_count))
}

/// Sets the idle time of each segment: the time during which its calls were only queued, failing or waiting to retry.
fn mark_idle_time(workflow: &mut Workflow, shape: &Shape, is_simulated: &dyn Fn(&ModelCall) -> bool) {
    let by_segment = if shape.is_whole {
        BTreeMap::from([(0, workflow.model_calls.clone())])
    } else {
        by_segment(workflow)
    };
    for (index, calls) in by_segment {
        let retry_delay_ns =
            |call: &ModelCall| call.retry_delay_ns.filter(|_| is_simulated(call)).unwrap_or(0);
        let in_progress = calls.iter().map(|call| (call.start_ns, call.end_ns + retry_delay_ns(call)));
        let answered = calls.iter().filter(|call| !is_simulated(call));
        let answered = answered.map(|call| (call.start_ns + call.wait_ns, call.end_ns));
        workflow.segments[index].idle_ns = covered_ns(in_progress.collect()) - covered_ns(answered.collect());
    }
}

/// Returns the total length of the union of the intervals.
pub(super) fn covered_ns(mut intervals: Vec<(i64, i64)>) -> i64 {
    intervals.sort_unstable();
    let (mut total_ns, mut until_ns) = (0, i64::MIN);
    for (start_ns, end_ns) in intervals {
        total_ns += (end_ns - start_ns.max(until_ns)).max(0);
        until_ns = until_ns.max(end_ns);
    }
    total_ns
}

fn call_ratio(recordings: &[Recording], shape: &Shape, is_simulated: &dyn Fn(&ModelCall) -> bool) -> f64 {
    let (mut calls_s, mut steps_s) = (0.0, 0.0);
    for workflow in workflows(recordings) {
        let Some(segments) = shape.segments(workflow) else { continue };
        steps_s += segments.iter().map(|segment| segment.work_ns() as f64 / 1e9).sum::<f64>();
        calls_s += workflow
            .model_calls
            .iter()
            .filter(|call| !is_simulated(call))
            .map(ModelCall::served_s)
            .sum::<f64>();
    }
    if calls_s > 0.0 && steps_s > 0.0 { calls_s / steps_s } else { 1.0 }
}
