//! Packet: an outcome packet as a run carries it.
//!
//! The packet itself is encoded once, as it is emitted, and its length is what the wire is charged.
//! What travels from memory to memory inside the simulator is this descriptor of 40 bytes.

use ceiling_core::kernel::SimTime;
use ceiling_outcome::{Outcome, Record, Signature};

use super::{AgentId, Answer, Problem, View};

/// What the simulation needs to know of an outcome packet.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Packet {
    /// The originator in the lower 22 bits, the length in bytes above them.
    origin: u32,
    /// What its originator believes.
    confidence: f32,
    problem: Problem,
    emitted_at: SimTime,
    answer: Answer,
    view: View,
    record: Record,
}

const _: () = assert!(size_of::<Packet>() == 40, "a million agents remember a few packets each");

const AGENT_BITS: u32 = 22;

impl Packet {
    /// Agents that a packet can tell apart.
    pub const AGENT_COUNT_MAX: u32 = 1 << AGENT_BITS;

    /// The packet that `originator` emits at `emitted_at`, of `bytes` when encoded. `confidence` is kept
    /// with 24 bits.
    ///
    /// # Panics
    /// If the number of the agent or the length does not fit.
    pub fn new(
        originator: AgentId,
        problem: Problem,
        emitted_at: SimTime,
        confidence: f64,
        is_right: bool,
        bytes: u32,
    ) -> Self {
        assert!(originator.0 < Packet::AGENT_COUNT_MAX, "the number of an agent has 22 bits");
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

    /// The same packet with another answer.
    #[must_use]
    pub fn saying(self, answer: Answer) -> Self {
        Packet { answer, ..self }
    }

    /// The same packet, of a problem that is seen in this way.
    #[must_use]
    pub fn seen_as(self, view: View) -> Self {
        Packet { view, ..self }
    }

    /// Who found it out.
    pub fn originator(&self) -> AgentId {
        AgentId(self.origin & (Packet::AGENT_COUNT_MAX - 1))
    }

    /// The problem that it is about.
    pub fn problem(&self) -> Problem {
        self.problem
    }

    /// When it was emitted.
    pub fn emitted_at(&self) -> SimTime {
        self.emitted_at
    }

    /// What it says.
    pub fn answer(&self) -> Answer {
        self.answer
    }

    /// How its originator saw the problem.
    pub fn view(&self) -> View {
        self.view
    }

    /// Whether the outcome is right. No agent knows.
    pub fn is_right(&self) -> bool {
        self.answer.is_right()
    }

    /// Its length when encoded.
    pub fn bytes(&self) -> u32 {
        self.origin >> AGENT_BITS
    }

    /// The number of the packet that `originator` emits at `emitted_at`. An agent emits one at a time, so both name it;
    /// they are mixed into one word.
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
    fn a_packet_says_what_it_was_made_of() {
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
