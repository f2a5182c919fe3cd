//! Tests of signatures, packet encoding, routing and ranking.

mod packets;
mod ranking;
mod reference_encoder;
mod routing;
mod signatures;

use super::{Outcome, Signature};

/// A minimal implementation of `Outcome`.
#[derive(Clone, Copy, Debug, PartialEq)]
struct TestOutcome {
    number: u64,
    signature: Signature,
    confidence: f64,
    emitted_at_ns: u64,
    time_to_live_ns: Option<u64>,
}

impl TestOutcome {
    fn new(number: u64, signature: Signature, confidence: f64) -> Self {
        TestOutcome { number, signature, confidence, emitted_at_ns: 0, time_to_live_ns: None }
    }
}

impl Outcome for TestOutcome {
    fn number(&self) -> u64 {
        self.number
    }

    fn signature(&self) -> Signature {
        self.signature
    }

    fn confidence(&self) -> f64 {
        self.confidence
    }

    fn emitted_at_ns(&self) -> u64 {
        self.emitted_at_ns
    }

    fn time_to_live_ns(&self) -> Option<u64> {
        self.time_to_live_ns
    }
}
