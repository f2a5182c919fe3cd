//! Collects the single calls of a test of a language model.

use super::load_timeline::Timeline;
use crate::read::record::{
    CALL_COUNT_MAX, GeneratedCall, Generation, LeftOut, LoadTest, Outcome, Pacing, Record, Request, Tool,
};

/// The calls of one file. Only the first [`CALL_COUNT_MAX`] are used.
#[derive(Debug, Default)]
pub(super) struct Calls {
    list: Vec<GeneratedCall>,
    timeline: Timeline,
    untimed: Vec<Outcome>,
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
            Some(call) if is_ordered(&call) => {
                self.list.push(call);
                self.tally(Outcome::Done, Some(call.start_s), call.latency_s, record);
            }
            Some(_) => record.skip(LeftOut::Backwards),
            None => record.skip(LeftOut::WithoutTime),
        }
    }

    pub(super) fn count(&self) -> u64 {
        (self.timeline.requests.len() + self.untimed.len()) as u64
    }

    /// Adds a request by its start and its duration, without its tokens, as a failure is.
    pub(super) fn tally(
        &mut self,
        outcome: Outcome,
        start_s: Option<f64>,
        latency_s: Option<f64>,
        record: &mut Record,
    ) {
        let seconds = latency_s.unwrap_or(0.0).max(0.0);
        match start_s {
            _ if self.list.len() == CALL_COUNT_MAX && outcome != Outcome::Done => (),
            Some(start_s) => {
                self.timeline.is_fine |= start_s.fract() != 0.0;
                self.timeline
                    .add(Request { end_ns: ((start_s + seconds) * 1e9) as i64, seconds, outcome }, record);
            }
            None => self.untimed.push(outcome),
        }
    }

    /// The test, without its pacing.
    pub(super) fn into_test(mut self, tool: Tool, record: &mut Record) -> LoadTest {
        let is_timed = self.timeline.is_fine && self.untimed.is_empty();
        self.timeline.is_fine = true;
        let end_ns = self.timeline.seconds.keys().last().map_or(0, |at_s| at_s.saturating_mul(1_000_000_000));
        for outcome in self.untimed {
            self.timeline.add(Request { end_ns, seconds: 0.0, outcome }, record);
        }
        let mut test = self.timeline.into_test(Pacing::Unclear);
        if !is_timed {
            test.requests = Vec::new();
            test.whole.level_at_rejection = None;
        }
        LoadTest { stages: Vec::new(), generation: Generation::from_calls(tool, self.list), ..test }
    }
}
