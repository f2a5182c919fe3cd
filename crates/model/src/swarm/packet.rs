//! The simulator's compact representation of an outcome packet.
//!
//! The network is charged for the length of a real packet's encoding, but the simulator only copies this 40-byte descriptor.

use ceiling_core::kernel::SimTime;
use ceiling_outcome::{Outcome, Record, Signature};

use super::{AgentId, Answer, Problem, View};

/// The fields of an outcome packet that the simulation needs.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Packet {
    /// The originator in the lower 22 bits, and the length in bytes in the upper 10.
    origin: u32,
    /// The originator's confidence in the answer.
    confidence: f32,
    problem: Problem,
    emitted_at: SimTime,
    answer: Answer,
    view: View,
    record: Record,
}

const _: () = assert!(
    size_of::<Packet>() == 40,
    "a packet must stay small, because a million agents may each store several"
);

const AGENT_BITS: u32 = 22;

impl Packet {
    /// The maximum number of agents that packets can identify.
    pub const AGENT_COUNT_MAX: u32 = 1 << AGENT_BITS;

    /// Creates the packet that `originator` publishes at `emitted_at`, with an encoded length of `bytes`. `confidence`
    /// is stored as an `f32`.
    ///
    /// # Panics
    /// If the agent number or the length does not fit into its bit field.
    pub fn new(
        originator: AgentId,
        problem: Problem,
        emitted_at: SimTime,
        confidence: f64,
        is_right: bool,
        bytes: u32,
    ) -> Self {
        assert!(originator.0 < Packet::AGENT_COUNT_MAX, "an agent number must fit into 22 bits");
        assert!(bytes < 1 << (32 - AGENT_BITS), "a packet is at most 512 bytes long");
        Packet {
            origin: originator.0 | (bytes << AGENT_BITS),
            confidence: confidence as f32,
            problem,
            emitted_at,
            answer: if is_right { Answer::RIGHT } else { Answer::AGREED },
            view: View::default(),
            record: Record::default(),
        }
    }

    /// Returns the packet with its answer replaced.
    #[must_use]
    pub fn saying(self, answer: Answer) -> Self {
        Packet { answer, ..self }
    }

    /// Returns the packet with its view replaced.
    #[must_use]
    pub fn seen_as(self, view: View) -> Self {
        Packet { view, ..self }
    }

    /// The agent that published the outcome.
    pub fn originator(&self) -> AgentId {
        AgentId(self.origin & (Packet::AGENT_COUNT_MAX - 1))
    }

    /// The problem that the outcome answers.
    pub fn problem(&self) -> Problem {
        self.problem
    }

    /// The time at which the packet was published.
    pub fn emitted_at(&self) -> SimTime {
        self.emitted_at
    }

    /// The published answer.
    pub fn answer(&self) -> Answer {
        self.answer
    }

    /// The originator's view of the problem.
    pub fn view(&self) -> View {
        self.view
    }

    /// Whether the outcome is correct. Agents cannot see this.
    pub fn is_right(&self) -> bool {
        self.answer.is_right()
    }

    /// The encoded length in bytes.
    pub fn bytes(&self) -> u32 {
        self.origin >> AGENT_BITS
    }

    /// The id of the packet that `originator` publishes at `emitted_at`. An agent publishes one packet at a time, so a
    /// hash of the two identifies it.
    pub fn number_of(originator: AgentId, emitted_at: SimTime) -> u64 {
        emitted_at.as_ns().wrapping_mul(0x9E37_79B9_7F4A_7C15).wrapping_add(originator.0.into())
    }
}

impl Outcome for Packet {
    fn number(&self) -> u64 {
        Packet::number_of(self.originator(), self.emitted_at)
    }

    fn signature(&self) -> Signature {
        self.problem.signature
    }

    fn confidence(&self) -> f64 {
        f64::from(self.confidence)
    }

    fn record(&self) -> Record {
        self.record
    }

    fn recording(self, record: Record) -> Self {
        Packet { record, ..self }
    }

    fn emitted_at_ns(&self) -> u64 {
        self.emitted_at.as_ns()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_packet_returns_the_fields_it_was_built_from() {
        let problem = Problem { id: 77, signature: Signature::from_bits(0xABCD) };
        let largest = AgentId(Packet::AGENT_COUNT_MAX - 1);
        let packet = Packet::new(largest, problem, SimTime::from_ns(5), 0.25, false, 512);
        assert_eq!((packet.originator(), packet.bytes()), (largest, 512));
        assert_eq!((packet.confidence(), packet.is_right()), (0.25, false));
        assert_eq!((packet.problem(), packet.emitted_at()), (problem, SimTime::from_ns(5)));
        let tried = packet.saying(Answer::RIGHT).recording(Record::new(0, 2));
        assert_eq!((tried.is_right(), tried.merit(), tried.number()), (true, 0.125, packet.number()));
    }
}
