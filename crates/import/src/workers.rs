//! Infers the concurrency limit of a service from the waits of its calls, if the spans have no worker IDs.
//!
//! If the service's span starts when a worker takes the call, the wait precedes the span. Otherwise the span includes
//! the wait. In both cases, the wait is excluded from the service time, the message latency and the gateway's
//! processing time.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use super::coordinator::peak_concurrency;
use super::hidden_queue::{CallInterval, Slots, WAITED_MIN, slots, waits_ns};
use super::record::Name;
use super::recording::Recording;
use super::sample::Sample;
use super::workflow::{Segment, Workflow};

/// A free worker must take the next call within this fraction of the mean time between completions.
const PROMPT_RATIO: f64 = 0.1;
/// At least one in this many calls must have waited.
const CALLS_PER_WAIT_MAX: usize = 50;

/// The worker pool of a role.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Workers {
    pub(super) slots: Slots,
    /// Whether calls waited before their spans started, rather than within their spans.
    pub(super) is_wait_before: bool,
}

impl Workers {
    /// Detects the worker pool of a role, and stores the inferred waits in the role's segments.
    pub(super) fn extract(recordings: &mut [Recording], role: Name, holds_tools: bool) -> Option<Workers> {
        let found =
            recordings.iter_mut().filter_map(|recording| Workers::of(&calls(recording, role), holds_tools));
        let workers = found.max_by_key(|workers| workers.slots.waited_count)?;
        let note = if workers.is_wait_before { store_waits_before } else { store_waits_within };
        for recording in recordings {
            note(calls(recording, role), workers.slots.count);
        }
        Some(workers)
    }

    fn of(calls: &[Call], holds_tools: bool) -> Option<Workers> {
        // Do not infer a pool if agents have IDs and can be counted, or if the waits are already explained.
        let is_known = |segment: &Segment| {
            segment.instance != 0 || segment.queued_ns.is_some() || segment.idle_ns > 0 && !holds_tools
        };
        if calls.iter().any(|call| is_known(call.segment)) {
            return None;
        }
        let before = slots_before(calls).map(|slots| Workers { slots, is_wait_before: true });
        // The role's tool pools already explain the waits within its spans.
        if holds_tools {
            return before;
        }
        before.or_else(|| Some(Workers { slots: slots(intervals(calls))?, is_wait_before: false }))
    }
}

/// A segment, with the earliest time at which it can have been requested.
struct Call<'p> {
    arrived_ns: i64,
    /// Whether the call may have waited for work that is outside the recording.
    is_at_edge: bool,
    segment: &'p mut Segment,
}

/// Returns the calls to a role, sorted by start time.
fn calls(recording: &mut Recording, role: Name) -> Vec<Call<'_>> {
    let within_ns = recording.from_ns..=recording.settled().last().map_or(0, |workflow| workflow.start_ns);
    let mut calls = Vec::new();
    for Workflow { start_ns, segments, .. } in &mut recording.workflows {
        let mut ends_ns: Vec<i64> = segments.iter().map(|segment| segment.caller_span_ns.1).collect();
        ends_ns.sort_unstable();
        for segment in segments.iter_mut().filter(|segment| segment.agent == role) {
            let ended = &ends_ns[..ends_ns.partition_point(|end_ns| *end_ns <= segment.start_ns)];
            let arrived_ns = if segment.transit_ns.is_some() {
                segment.caller_span_ns.0
            } else {
                *ended.last().unwrap_or(start_ns)
            };
            calls.push(Call { arrived_ns, is_at_edge: !within_ns.contains(&arrived_ns), segment });
        }
    }
    calls.sort_by_key(|call| (call.segment.start_ns, call.segment.end_ns));
    calls
}

fn intervals(calls: &[Call]) -> Vec<CallInterval> {
    let interval = |segment: &Segment| CallInterval {
        start_ns: segment.start_ns,
        end_ns: segment.end_ns,
        kind: segment.step,
    };
    calls.iter().map(|call| interval(call.segment)).collect()
}

/// For each call that arrived while all workers were busy, returns the time at which a worker became free.
fn freed_ns(calls: &[Call], worker_count: u32) -> Vec<Option<i64>> {
    let mut ends: BinaryHeap<Reverse<i64>> = BinaryHeap::new();
    let freed = |call: &Call| {
        let first_free = if ends.len() < worker_count as usize { None } else { ends.pop() };
        ends.push(Reverse(call.segment.end_ns));
        first_free.map(|Reverse(end_ns)| end_ns).filter(|end_ns| *end_ns > call.arrived_ns)
    };
    calls.iter().map(freed).collect()
}

/// Returns the peak concurrency as the limit if calls that arrived at that concurrency started as soon as another call
/// ended.
fn slots_before(calls: &[Call]) -> Option<Slots> {
    let count = peak_concurrency(calls.iter().map(|call| (call.segment.start_ns, call.segment.end_ns)));
    let (mut waits, mut lags) = (Sample::default(), Sample::default());
    for (call, freed_ns) in calls.iter().zip(freed_ns(calls, count)) {
        let Some(freed_ns) = freed_ns else { continue };
        waits.push((freed_ns - call.arrived_ns) as f64 / 1e9);
        lags.push((call.segment.start_ns - freed_ns) as f64 / 1e9);
    }
    let durations: Sample = calls.iter().map(|call| call.segment.work_ns() as f64 / 1e9).collect();
    let prompt_s = PROMPT_RATIO * durations.mean_s() / f64::from(count);
    let waited_count = waits.count();
    let are_many = waited_count >= WAITED_MIN.max(calls.len() / CALLS_PER_WAIT_MAX);
    (are_many && lags.quantile(0.5) < prompt_s && waits.quantile(0.5) > 2.0 * prompt_s).then_some(Slots {
        count,
        half_width: 0,
        waited_count,
    })
}

fn store_waits_before(calls: Vec<Call>, worker_count: u32) {
    let freed = freed_ns(&calls, worker_count);
    let delay_ns = |call: &Call| call.segment.start_ns - call.arrived_ns;
    let unqueued = calls.iter().zip(&freed).filter(|(_, freed_ns)| freed_ns.is_none());
    let usual: Sample = unqueued.map(|(call, _)| delay_ns(call) as f64 / 1e9).collect();
    let usual_ns = (usual.quantile(0.5) * 1e9) as i64;
    for (call, _) in
        calls.into_iter().zip(freed).filter(|(call, freed_ns)| call.is_at_edge || freed_ns.is_some())
    {
        let wait_ns = (delay_ns(&call) - usual_ns).max(0);
        call.segment.wait_before_ns = wait_ns;
        match &mut call.segment.transit_ns {
            Some(transit_ns) => *transit_ns -= wait_ns,
            None => call.segment.caller_span_ns.0 -= wait_ns,
        }
    }
}

fn store_waits_within(calls: Vec<Call>, worker_count: u32) {
    let waits_ns = waits_ns(&intervals(&calls), worker_count);
    for (call, wait_ns) in calls.into_iter().zip(waits_ns) {
        call.segment.idle_ns = wait_ns.min(call.segment.work_ns());
    }
}
