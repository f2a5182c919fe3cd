//! Collects the single calls of a test of a language model.

use super::load_timeline::{Outcome, quantiles};
use super::load_totals::{Times, Totals};
use crate::read::record::{
    CALL_COUNT_MAX, GeneratedCall, Generation, LeftOut, LoadTest, Record, Resolution, Tool,
};

/// The calls of one file. Only the first [`CALL_COUNT_MAX`] are used.
#[derive(Debug, Default)]
pub(super) struct Calls {
    list: Vec<GeneratedCall>,
    failed_count: u64,
    rejected_count: u64,
}

impl Calls {
    /// Adds a call that was answered, or skips it if its times or tokens are missing.
    pub(super) fn add(&mut self, call: Option<GeneratedCall>, record: &mut Record) {
        let is_ordered = |call: &GeneratedCall| {
            let first_token_s = call.first_token_s.unwrap_or(0.0);
            first_token_s >= 0.0 && call.latency_s >= Some(first_token_s)
        };
        match call {
            _ if self.list.len() == CALL_COUNT_MAX => {
                record.warn("only the first 100,000 requests of a file are used");
            }
            Some(call) if is_ordered(&call) => self.list.push(call),
            Some(_) => record.skip(LeftOut::Backwards),
            None => record.skip(LeftOut::WithoutTime),
        }
    }

    pub(super) fn count(&self) -> u64 {
        self.list.len() as u64 + self.failed_count
    }

    pub(super) fn add_failure(&mut self, outcome: Outcome) {
        if self.list.len() < CALL_COUNT_MAX {
            self.failed_count += 1;
            self.rejected_count += u64::from(outcome == Outcome::Rejected);
        }
    }

    /// The test, without its pacing.
    pub(super) fn into_test(self, tool: Tool) -> LoadTest {
        let latencies_s = || self.list.iter().filter_map(|call| call.latency_s);
        let first_s = self.list.iter().map(|call| call.start_s).fold(f64::MAX, f64::min);
        let end_s =
            self.list.iter().filter_map(|call| Some(call.start_s + call.latency_s?)).fold(first_s, f64::max);
        let times = Times {
            mean_s: latencies_s().sum::<f64>() / self.list.len().max(1) as f64,
            quantiles_s: quantiles(latencies_s().map(|seconds| seconds as f32).collect()),
        };
        let (count, failed_count) = (self.count(), self.failed_count);
        let totals = Totals {
            count,
            failed_count,
            request_hz: count as f64 / (end_s - first_s).max(1e-3),
            times: times.clone(),
        };
        let mut whole = totals.with_answers(times).with_users(None);
        (whole.rejected_count, whole.failure_s) = (self.rejected_count, 0.0);
        LoadTest {
            resolution: Resolution::Requests,
            whole,
            generation: Generation::from_calls(tool, self.list),
            ..LoadTest::default()
        }
    }
}
