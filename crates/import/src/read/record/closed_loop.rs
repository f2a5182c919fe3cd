//! Recognizes the calls of clients that send the next one as soon as they have an answer, and divides them into stages.

use std::ops::Range;

use ceiling_numbers::nearest_rank_index;

use super::{GeneratedCall, Load, MeasuredLoad};
use crate::common::{ascending, mean_of, quantile_of, sorted};

/// A call follows an answer if it starts within this fraction of the mean time between answers. A fifth of the calls of an
/// open load do so by chance.
const GAP_RATIO_MAX: f64 = 0.2;
/// In a closed loop, at least this fraction of the calls follow an answer.
const FOLLOWING_RATIO_MIN: f64 = 0.75;
/// A client also needs at most this long for that, or this fraction of the call.
const GAP_S_MAX: f64 = 0.06;
const LATENCY_RATIO_MAX: f64 = 0.02;
/// At least this fraction of the calls meet the clients of their stage, within `DEVIATION_RATIO_MAX` standard deviations of an open
/// load. Coarse timestamps make any call of a high rate seem to follow an answer.
const STEADY_RATIO_MIN: f64 = 0.6;
const DEVIATION_RATIO_MAX: f64 = 0.3;
/// A call has met a stall, such as the loading of the model, if its first token takes this many times as long as usual.
const STALL_FACTOR_MIN: f64 = 4.0;
/// Rounding may put an answer after the call that follows it, by this fraction of a short call, up to `ROUNDING_S_MAX`.
const ROUNDING_RATIO: f64 = 0.02;
const ROUNDING_S_MAX: f64 = 0.011;
/// The fewest calls of a closed loop, and of a stage.
const CALL_COUNT_MIN: usize = 16;
const STAGE_CALL_COUNT_MIN: usize = 8;
/// A stage ends if its concurrency grows by this factor, or after this many calls of each client.
const GROWTH_FACTOR_MIN: f64 = 1.25;
const ROUND_COUNT_MAX: usize = 16;
/// Long tests have longer stages, so that they have about this many.
const STAGE_COUNT: usize = 24;
/// A replay has this many calls of each client on either side of a stage. With fewer, its long calls would end too soon.
const MARGIN_ROUND_COUNT: usize = 2;

/// The calls of clients that never pause.
#[derive(Clone, Debug)]
pub(crate) struct ClosedLoop<'c> {
    pub(crate) calls: &'c [GeneratedCall],
    /// For each call: the calls in progress until the next answer, or 1 if the server was idle.
    pub(crate) concurrencies: Vec<u32>,
}

impl<'c> ClosedLoop<'c> {
    /// Returns `None` unless most of the `calls`, which are in order of their start, follow an answer at once.
    pub(crate) fn detect(calls: &'c [GeneratedCall]) -> Option<Self> {
        if calls.len() < CALL_COUNT_MIN || calls.iter().any(|call| call.latency_s.is_none()) {
            return None;
        }
        let slack_s = (ROUNDING_RATIO * quantile_of(calls.iter().filter_map(|call| call.latency_s), 0.1))
            .min(ROUNDING_S_MAX);
        let ends_s = ascending(calls.iter().map(|call| call.end_s() - slack_s).collect());
        let mut concurrencies = Vec::with_capacity(calls.len());
        let mut following_count = 0;
        let mut client_count = 0;
        for (index, call) in calls.iter().enumerate() {
            let ended_count = ends_s.partition_point(|end_s| *end_s <= call.start_s).min(index);
            let started_count = calls.partition_point(|other| other.start_s < ends_s[ended_count]);
            let level = started_count.max(index + 1) - ended_count;
            concurrencies.push(if ended_count == index { 1 } else { level as u32 });
            let gap_s = ends_s[..ended_count].last().map(|end_s| call.start_s - end_s - slack_s);
            let latency_s = call.end_s() - call.start_s;
            let most_s =
                (GAP_RATIO_MAX * latency_s / level as f64).min(GAP_S_MAX.max(LATENCY_RATIO_MAX * latency_s));
            following_count += usize::from(gap_s.is_some_and(|gap_s| gap_s <= most_s));
            client_count = client_count.max(level);
        }
        // The first call of each client follows no answer.
        let later_count = calls.len() - client_count;
        let is_closed =
            later_count >= client_count && following_count as f64 >= FOLLOWING_RATIO_MIN * later_count as f64;
        Some(ClosedLoop { calls, concurrencies }).filter(|closed| is_closed && closed.is_steady())
    }

    fn is_steady(&self) -> bool {
        let steady_count = |stage: Range<usize>| {
            let client_count = self.client_count(stage.clone());
            let most = (DEVIATION_RATIO_MAX * f64::from(client_count).sqrt()) as u32;
            self.concurrencies[stage].iter().filter(|count| count.abs_diff(client_count) <= most).count()
        };
        self.stages().into_iter().map(steady_count).sum::<usize>() as f64
            >= STEADY_RATIO_MIN * self.calls.len() as f64
    }

    /// The longest part of `stage` in which no call has met a stall.
    pub(crate) fn without_stalls(&self, stage: Range<usize>) -> Range<usize> {
        let calls = &self.calls[stage.clone()];
        let first_token_s = |call: &GeneratedCall| call.first_token_s.or(call.latency_s).unwrap_or(0.0);
        let usual_s = STALL_FACTOR_MIN * quantile_of(calls.iter().map(first_token_s), 0.75);
        // Clients that start together wait for each other's prefill, which takes less than a call.
        let together_s = quantile_of(calls.iter().filter_map(|call| call.latency_s), 0.9);
        let most_s = if self.client_count(stage.clone()) > 1 { usual_s.max(together_s) } else { usual_s };
        let stalls = stage.clone().filter(|index| first_token_s(&self.calls[*index]) > most_s);
        let mut first = stage.start;
        let parts = stalls.chain([stage.end]).map(|end| std::mem::replace(&mut first, end + 1)..end);
        parts.max_by_key(ExactSizeIterator::len).filter(|part| !part.is_empty()).unwrap_or(stage)
    }

    /// Divides the calls where clients are added, where they start again together, and where a stage gets long.
    pub(crate) fn stages(&self) -> Vec<Range<usize>> {
        let mut stages = Vec::new();
        let mut first = 0;
        let mut peak = 1;
        for (index, concurrency) in self.concurrencies.iter().copied().enumerate() {
            let next = self.concurrencies.get(index + 1).copied().unwrap_or(1);
            let has_restarted = concurrency == 1 && peak.max(next) > 1;
            let has_grown = f64::from(concurrency) >= GROWTH_FACTOR_MIN * f64::from(peak);
            let is_long =
                index - first >= (ROUND_COUNT_MAX * peak as usize).max(self.calls.len() / STAGE_COUNT);
            let has_enough = index - first >= STAGE_CALL_COUNT_MIN.max(peak as usize);
            let has_rest = self.calls.len() - index >= STAGE_CALL_COUNT_MIN;
            if (has_restarted || has_grown || is_long) && has_enough && has_rest {
                stages.push(first..index);
                first = index;
                peak = 1;
            }
            peak = peak.max(concurrency);
        }
        stages.push(first..self.calls.len());
        stages
    }

    /// The usual number of clients in a stage.
    pub(crate) fn client_count(&self, stage: Range<usize>) -> u32 {
        let all = sorted(self.concurrencies[stage].iter().copied());
        all[nearest_rank_index(all.len(), 0.75)]
    }

    /// The calls that a replay of `stage` needs: some more on either side, unless the server was idle there.
    pub(crate) fn with_margins(&self, stage: Range<usize>) -> Range<usize> {
        let count = MARGIN_ROUND_COUNT * self.client_count(stage.clone()) as usize;
        let is_margin = |index: &usize| self.concurrencies[*index] > 1;
        let before = (1..=stage.start).rev().take(count).take_while(is_margin).count();
        let after = (stage.end..self.calls.len()).take(count).take_while(is_margin).count();
        stage.start - before..stage.end + after
    }

    /// The seconds from the first start in `stage` to its last answer.
    pub(crate) fn length_s(&self, stage: Range<usize>) -> f64 {
        let calls = &self.calls[stage];
        calls.iter().map(GeneratedCall::end_s).fold(f64::MIN, f64::max) - calls[0].start_s
    }

    /// The summary of a stage. Its throughput is that while all clients were sending.
    pub(crate) fn load(&self, stage: Range<usize>) -> Load {
        let mean_s = mean_of(self.calls[stage.clone()].iter().filter_map(|call| call.latency_s));
        let client_count = f64::from(self.client_count(stage.clone()));
        let rate_hz = client_count / mean_s;
        let answers = MeasuredLoad { rate_hz, mean_s, count: stage.len() as u64, ..MeasuredLoad::default() };
        Load { answers, request_hz: rate_hz, ..Load::default() }.with_users(Some(client_count))
    }
}
