//! Workers: how many calls a service works on at a time, where its calls waited and no span names a worker.
//!
//! The wait lies before the service's span if that begins when a worker takes the call, and else within it. Either way it
//! is no work of the service, no way of a message, and no time of the gateway.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use super::coordinator::at_once;
use super::hidden_queue::{Slots, Stay, WAITED_MIN, slots, waits_ns};
use super::record::Name;
use super::recording::Recording;
use super::sample::Sample;
use super::work::{Piece, Work};

/// A worker takes the next call within this share of the time between two ends.
const PROMPT_RATIO: f64 = 0.1;
/// One of so many calls at least has to have waited.
const CALLS_PER_WAIT_MAX: usize = 50;

/// The workers of a role.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Workers {
    pub(super) slots: Slots,
    /// Whether calls waited before the role's spans, and not in them.
    pub(super) is_wait_before: bool,
}

impl Workers {
    /// Finds those of a role, and notes in its pieces what they waited.
    pub(super) fn take_out(recordings: &mut [Recording], role: Name, holds_tools: bool) -> Option<Workers> {
        let found =
            recordings.iter_mut().filter_map(|recording| Workers::of(&calls(recording, role), holds_tools));
        let workers = found.max_by_key(|workers| workers.slots.waited_count)?;
        let note = if workers.is_wait_before { note_waits_before } else { note_waits_within };
        for recording in recordings {
            note(calls(recording, role), workers.slots.count);
        }
        Some(workers)
    }

    fn of(calls: &[Call], holds_tools: bool) -> Option<Workers> {
        // Agents with IDs are counted, and a wait that is known needs no other reason.
        let is_known = |piece: &Piece| {
            piece.instance != 0 || piece.queued_ns.is_some() || piece.idle_ns > 0 && !holds_tools
        };
        if calls.iter().any(|call| is_known(call.piece)) {
            return None;
        }
        let before = slots_before(calls).map(|slots| Workers { slots, is_wait_before: true });
        // Its tools explain the waits within its spans.
        if holds_tools {
            return before;
        }
        before.or_else(|| Some(Workers { slots: slots(stays(calls))?, is_wait_before: false }))
    }
}

/// A piece, and the earliest that it can have been asked for.
struct Call<'p> {
    came_ns: i64,
    /// Whether it may have waited for work that ended before or after the recording.
    is_at_edge: bool,
    piece: &'p mut Piece,
}

/// The pieces of a role, by their beginning.
fn calls(recording: &mut Recording, role: Name) -> Vec<Call<'_>> {
    let within_ns = recording.from_ns..=recording.settled().last().map_or(0, |work| work.start_ns);
    let mut calls = Vec::new();
    for Work { start_ns, pieces, .. } in &mut recording.works {
        let mut ends_ns: Vec<i64> = pieces.iter().map(|piece| piece.asked_ns.1).collect();
        ends_ns.sort_unstable();
        for piece in pieces.iter_mut().filter(|piece| piece.agent == role) {
            let ended = &ends_ns[..ends_ns.partition_point(|end_ns| *end_ns <= piece.start_ns)];
            let came_ns =
                if piece.transit_ns.is_some() { piece.asked_ns.0 } else { *ended.last().unwrap_or(start_ns) };
            calls.push(Call { came_ns, is_at_edge: !within_ns.contains(&came_ns), piece });
        }
    }
    calls.sort_by_key(|call| (call.piece.start_ns, call.piece.end_ns));
    calls
}

fn stays(calls: &[Call]) -> Vec<Stay> {
    let stay = |piece: &Piece| Stay { start_ns: piece.start_ns, end_ns: piece.end_ns, kind: piece.step };
    calls.iter().map(|call| stay(call.piece)).collect()
}

/// For each call: when a worker became free for it, if none was as it came.
fn freed_ns(calls: &[Call], worker_count: u32) -> Vec<Option<i64>> {
    let mut ends: BinaryHeap<Reverse<i64>> = BinaryHeap::new();
    let freed = |call: &Call| {
        let first_free = if ends.len() < worker_count as usize { None } else { ends.pop() };
        ends.push(Reverse(call.piece.end_ns));
        first_free.map(|Reverse(end_ns)| end_ns).filter(|end_ns| *end_ns > call.came_ns)
    };
    calls.iter().map(freed).collect()
}

/// The most that were ever at work, if calls that came while so many were began as soon as one ended.
fn slots_before(calls: &[Call]) -> Option<Slots> {
    let count = at_once(calls.iter().map(|call| (call.piece.start_ns, call.piece.end_ns)));
    let (mut waits, mut lags) = (Sample::default(), Sample::default());
    for (call, freed_ns) in calls.iter().zip(freed_ns(calls, count)) {
        let Some(freed_ns) = freed_ns else { continue };
        waits.push((freed_ns - call.came_ns) as f64 / 1e9);
        lags.push((call.piece.start_ns - freed_ns) as f64 / 1e9);
    }
    let work: Sample = calls.iter().map(|call| call.piece.work_ns() as f64 / 1e9).collect();
    let prompt_s = PROMPT_RATIO * work.mean_s() / f64::from(count);
    let waited_count = waits.count();
    let are_many = waited_count >= WAITED_MIN.max(calls.len() / CALLS_PER_WAIT_MAX);
    (are_many && lags.quantile(0.5) < prompt_s && waits.quantile(0.5) > 2.0 * prompt_s).then_some(Slots {
        count,
        half_width: 0,
        waited_count,
    })
}

fn note_waits_before(calls: Vec<Call>, worker_count: u32) {
    let freed = freed_ns(&calls, worker_count);
    let delay_ns = |call: &Call| call.piece.start_ns - call.came_ns;
    let at_once = calls.iter().zip(&freed).filter(|(_, freed_ns)| freed_ns.is_none());
    let usual: Sample = at_once.map(|(call, _)| delay_ns(call) as f64 / 1e9).collect();
    let usual_ns = (usual.quantile(0.5) * 1e9) as i64;
    for (call, _) in
        calls.into_iter().zip(freed).filter(|(call, freed_ns)| call.is_at_edge || freed_ns.is_some())
    {
        let wait_ns = (delay_ns(&call) - usual_ns).max(0);
        call.piece.wait_before_ns = wait_ns;
        match &mut call.piece.transit_ns {
            Some(transit_ns) => *transit_ns -= wait_ns,
            None => call.piece.asked_ns.0 -= wait_ns,
        }
    }
}

fn note_waits_within(calls: Vec<Call>, worker_count: u32) {
    let waits_ns = waits_ns(&stays(&calls), worker_count);
    for (call, wait_ns) in calls.into_iter().zip(waits_ns) {
        call.piece.idle_ns = wait_ns.min(call.piece.work_ns());
    }
}
