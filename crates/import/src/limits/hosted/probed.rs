//! Takes a probe that has called the real model, and no mock, as a load test of its server.

use super::spans::{calls_of, server_of};
use super::tested::{Recorded, with_levels};
use super::{Evidence, FittedServer, REPLAYED_COUNT_MAX};
use crate::common::Sample;
use crate::limits::token_fit::TokenFit;
use crate::read::record::{ClosedLoop, GeneratedCall, KnownServer};
use crate::requests::Requests;

/// The calls of a real server take at least this many times as long in a small batch as alone. Those of a mock do not.
const BATCH_FACTOR_MIN: f64 = 1.3;
/// The most calls of a small batch.
const SMALL_BATCH_COUNT_MAX: f64 = 4.0;
/// The fewest calls from which a duration is taken.
const CALL_COUNT_MIN: usize = 5;

impl Recorded {
    pub(super) fn fit_to_probe(&self, requests: &Requests, known: KnownServer) -> Option<FittedServer> {
        let calls = calls_of(requests, self.label, true)?.swap_remove(0);
        let closed = ClosedLoop::detect(&calls).filter(|_| has_batches(&calls))?;
        let mut evidence = Evidence::default();
        evidence.add_closed_loop(&closed, REPLAYED_COUNT_MAX);
        let client_count = closed.stages().into_iter().map(|stage| closed.client_count(stage)).max()?;
        Some(server_of(self.fit_with(evidence, requests, known)?, known, &calls, client_count.into()))
    }
}

impl FittedServer {
    /// Whether a probe has called this server, and no mock.
    pub(crate) fn has_answered_probe(&self, requests: &Requests) -> bool {
        let probed = |label| Some(Recorded { label, recordings: calls_of(requests, label, true)? });
        let probed = self.label(requests).and_then(probed);
        probed.is_some_and(|calls| has_batches(&calls.recordings[0]) && calls.checked(self, requests).is_ok())
    }
}

/// Whether even a few calls at once slow each other down.
fn has_batches(calls: &[GeneratedCall]) -> bool {
    let timed = |(call, _): (&GeneratedCall, f64)| {
        ([1.0, call.lengths.input - call.lengths.cached, call.lengths.output], call.end_s() - call.start_s)
    };
    let small = with_levels(calls).filter(|(_, level)| *level <= SMALL_BATCH_COUNT_MAX);
    let token_fit = TokenFit::fit(small.clone().map(timed));
    let [lone, batched] = [true, false].map(|is_lone| {
        let chosen = small.clone().filter(|(_, level)| (*level <= 1.0) == is_lone).map(timed);
        chosen.map(|(terms, seconds)| seconds / token_fit.seconds(terms)).collect::<Sample>()
    });
    lone.count().min(batched.count()) >= CALL_COUNT_MIN
        && batched.quantile(0.25) >= BATCH_FACTOR_MIN * lone.quantile(0.5)
}
