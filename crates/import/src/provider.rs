//! Provider: the limit at which calls of the model wait or are refused, how many fail, and how they are made again.
//!
//! What a scenario simulates of this is taken out of the times of the steps, or it would count twice. There a step is one
//! call, and a failure takes as long as an answer. Failures of another sort stay in the times of their steps.

use std::collections::BTreeMap;

use super::coordinator::at_once;
use super::hidden_queue::{Slots, Stay, WAITED_MIN, slots, waits_ns};
use super::model_calls::{ModelCall, by_piece};
use super::recording::Recording;
use super::sample::Sample;
use super::shape::Shape;
use super::work::Work;

/// Fewer retries tell nothing of their waits.
const RETRIES_MIN: usize = 5;
/// A refusal takes less than this share of the time of an answer.
const REFUSAL_RATIO: f64 = 0.2;
/// What holds for this share holds for all.
const NEARLY_ALL: f64 = 0.9;

/// What the calls of a record tell of who answers them.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Provider {
    pub(super) limit: Option<Limit>,
    /// Tries that were not refused, and those of them that failed.
    pub(super) try_count: usize,
    pub(super) failed_count: usize,
    /// Tries that followed another.
    pub(super) retry_count: usize,
    /// How calls are made again, if the scenario simulates that.
    pub(super) retry: Option<Retry>,
}

/// How many calls are served at a time.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Limit {
    pub(super) slots: Slots,
    pub(super) sign: Sign,
    /// Time of the calls ÷ time of the steps that make them.
    pub(super) call_ratio: f64,
}

/// What shows a limit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Sign {
    Waits,
    Refusals,
    /// A load test got no more answers with more users.
    Throughput,
}

/// How calls are made again.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Retry {
    /// The pauses before the second try, the third, and so on.
    pub(super) pauses: Vec<Sample>,
    /// Tries after which calls were given up, and how many were.
    pub(super) given_up: Option<(u32, usize)>,
    /// The times of the tries that failed, if their callers ended them.
    pub(super) timeout: Option<Sample>,
}

impl Provider {
    /// Finds it, and notes in each piece what of its time the scenario will bring about by itself.
    pub(super) fn take_out(recordings: &mut [Recording], shape: &Shape) -> Provider {
        let answers: Sample =
            calls(recordings).filter(|call| !call.has_failed).map(ModelCall::served_s).collect();
        let quick_s = REFUSAL_RATIO * answers.quantile(0.5);
        let is_quick =
            |call: &ModelCall| call.has_failed && ((call.end_ns - call.start_ns) as f64) < quick_s * 1e9;
        let found = recordings.iter().filter_map(|recording| limit(recording, &is_quick));
        let found = found.max_by_key(|(slots, _)| slots.waited_count);
        if let Some((slots, Sign::Waits)) = found {
            recordings.iter_mut().for_each(|recording| note_waits(recording, slots.count, &is_quick));
        }
        let is_refused = |call: &ModelCall| matches!(found, Some((_, Sign::Refusals))) && is_quick(call);
        let admitted: Vec<&ModelCall> = calls(recordings).filter(|call| !is_refused(call)).collect();
        let (try_count, failed_count) =
            (admitted.len(), admitted.iter().filter(|call| call.has_failed).count());
        let retry = Retry::of(recordings, &admitted).filter(|_| are_steps_calls(recordings, shape));
        let is_simulated = |call: &ModelCall| is_refused(call) || call.has_failed && retry.is_some();
        if found.is_some() || retry.is_some() {
            for work in recordings.iter_mut().flat_map(|recording| &mut recording.works) {
                note_idle(work, shape, &is_simulated);
            }
        }
        let limit = found.map(|(slots, sign)| Limit {
            slots,
            sign,
            call_ratio: call_ratio(recordings, shape, &is_simulated),
        });
        let retry_count = calls(recordings).filter(|call| call.try_index > 0).count();
        Provider { limit, try_count, failed_count, retry_count, retry }
    }
}

impl Retry {
    /// `None` if hardly any call was made again, or tries fail in a way that no scenario has.
    fn of(recordings: &[Recording], admitted: &[&ModelCall]) -> Option<Retry> {
        let pauses_behind = |try_index: u16| -> Sample {
            let tries = calls(recordings).filter(|call| call.try_index == try_index);
            tries.filter_map(|call| Some(call.pause_ns? as f64 / 1e9)).collect()
        };
        let pauses: Vec<Sample> =
            (0..16).map(pauses_behind).take_while(|own| own.count() >= RETRIES_MIN).collect();
        let tries = |has_failed: bool| admitted.iter().filter(move |call| call.has_failed == has_failed);
        let [answered, failed]: [Sample; 2] =
            [false, true].map(|of| tries(of).map(|call| call.served_s()).collect());
        let lasted: Sample = tries(true).map(|call| (call.end_ns - call.start_ns) as f64 / 1e9).collect();
        let is_timeout = lasted.cv() < 0.05 && lasted.mean_s() > 1.01 * answered.quantile(0.99);
        // By how much the scenario would be off if failures took as long as answers.
        let off_s = (failed.mean_s() - answered.mean_s()).abs() * failed.count() as f64;
        let is_alike = off_s <= 0.03 * answered.mean_s() * admitted.len() as f64;
        let given_up: Sample = calls(recordings)
            .filter(|call| call.is_given_up())
            .map(|call| f64::from(call.try_index) + 1.0)
            .collect();
        let most = calls(recordings).map(|call| u32::from(call.try_index) + 1).max()?;
        (!pauses.is_empty() && answered.count() > 0 && (is_alike || is_timeout)).then(|| Retry {
            pauses,
            given_up: (given_up.count() > 0).then_some((most, given_up.count())),
            timeout: is_timeout.then_some(lasted),
        })
    }
}

fn works(recordings: &[Recording]) -> impl Iterator<Item = &Work> {
    recordings.iter().flat_map(|recording| &recording.works)
}

fn calls(recordings: &[Recording]) -> impl Iterator<Item = &ModelCall> {
    works(recordings).flat_map(|work| &work.model_calls)
}

fn stay(call: &ModelCall) -> Stay {
    Stay { start_ns: call.start_ns, end_ns: call.end_ns, kind: call.kind }
}

/// The limit that one recording shows. Calls that fail at once take no slot.
fn limit(recording: &Recording, is_quick: &dyn Fn(&ModelCall) -> bool) -> Option<(Slots, Sign)> {
    let (quick, served): (Vec<&ModelCall>, Vec<&ModelCall>) =
        calls(std::slice::from_ref(recording)).partition(|call| is_quick(call));
    let refusing = refusing_slots(&quick, &served).map(|slots| (slots, Sign::Refusals));
    refusing.or_else(|| Some((slots(served.into_iter().map(stay).collect())?, Sign::Waits)))
}

/// The most calls that were ever served together, if calls fail at once just when so many are.
fn refusing_slots(quick: &[&ModelCall], served: &[&ModelCall]) -> Option<Slots> {
    let count = at_once(served.iter().map(|call| (call.start_ns, call.end_ns)));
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

fn note_waits(recording: &mut Recording, slot_count: u32, is_quick: &dyn Fn(&ModelCall) -> bool) {
    let calls = recording.works.iter_mut().flat_map(|work| &mut work.model_calls);
    let calls: Vec<&mut ModelCall> = calls.filter(|call| !is_quick(call)).collect();
    let stays: Vec<Stay> = calls.iter().map(|call| stay(call)).collect();
    for (call, wait_ns) in calls.into_iter().zip(waits_ns(&stays, slot_count)) {
        call.wait_ns = wait_ns.min(call.end_ns - call.start_ns);
    }
}

/// Whether each step is one call with its tries, and next to nothing else.
fn are_steps_calls(recordings: &[Recording], shape: &Shape) -> bool {
    let (mut step_count, mut steps_s, mut call_count, mut calls_s) = (0.0, 0.0, 0.0, 0.0);
    for work in works(recordings) {
        let Some(pieces) = shape.pieces(work) else { continue };
        step_count += pieces.len() as f64;
        steps_s += pieces.iter().map(|piece| piece.work_ns() as f64 / 1e9).sum::<f64>();
        for call in &work.model_calls {
            call_count += f64::from(u8::from(call.try_index == 0));
            calls_s += (call.end_ns - call.start_ns + call.pause_ns.unwrap_or(0)) as f64 / 1e9;
        }
    }
    calls_s >= NEARLY_ALL * steps_s && (NEARLY_ALL..1.0 / NEARLY_ALL).contains(&(call_count / step_count))
}

/// Notes for how long each piece had calls under way of which none was being answered.
fn note_idle(work: &mut Work, shape: &Shape, is_simulated: &dyn Fn(&ModelCall) -> bool) {
    let by_piece =
        if shape.is_whole { BTreeMap::from([(0, work.model_calls.clone())]) } else { by_piece(work) };
    for (place, calls) in by_piece {
        let pause_ns = |call: &ModelCall| call.pause_ns.filter(|_| is_simulated(call)).unwrap_or(0);
        let under_way = calls.iter().map(|call| (call.start_ns, call.end_ns + pause_ns(call)));
        let answered = calls.iter().filter(|call| !is_simulated(call));
        let answered = answered.map(|call| (call.start_ns + call.wait_ns, call.end_ns));
        work.pieces[place].idle_ns = covered_ns(under_way.collect()) - covered_ns(answered.collect());
    }
}

/// The time in which at least one of these stretches went on.
pub(super) fn covered_ns(mut stretches: Vec<(i64, i64)>) -> i64 {
    stretches.sort_unstable();
    let (mut total_ns, mut until_ns) = (0, i64::MIN);
    for (start_ns, end_ns) in stretches {
        total_ns += (end_ns - start_ns.max(until_ns)).max(0);
        until_ns = until_ns.max(end_ns);
    }
    total_ns
}

fn call_ratio(recordings: &[Recording], shape: &Shape, is_simulated: &dyn Fn(&ModelCall) -> bool) -> f64 {
    let (mut calls_s, mut steps_s) = (0.0, 0.0);
    for work in works(recordings) {
        let Some(pieces) = shape.pieces(work) else { continue };
        steps_s += pieces.iter().map(|piece| piece.work_ns() as f64 / 1e9).sum::<f64>();
        calls_s +=
            work.model_calls.iter().filter(|call| !is_simulated(call)).map(ModelCall::served_s).sum::<f64>();
    }
    if calls_s > 0.0 && steps_s > 0.0 { calls_s / steps_s } else { 1.0 }
}
