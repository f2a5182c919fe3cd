//! Builds the packets that agents publish.

use std::fmt::Write;

use ceiling_core::kernel::SimTime;
use ceiling_outcome::{ContextHash, Outcome, OutcomePacket, PacketParts, Signature};

use super::Knowledge;
use crate::swarm::{AgentId, Answer, KnowledgeConfig, Packet, Problem, Task};

/// The encoded lengths of packets.
pub(super) struct PacketLengths {
    summary: String,
    time_to_live_ns: Option<u64>,
    /// The length of each shape that has occurred.
    known: Vec<(Shape, u32)>,
    /// Reusable buffers for the name of an agent and for an encoding.
    name: String,
    encoding: Vec<u8>,
}

/// All that the length of a packet depends on within a run: the digits of its agent, and the widths of its integers.
type Shape = [u8; 4];

impl PacketLengths {
    pub(super) fn new(summary_bytes: u32, time_to_live_ns: Option<u64>) -> Self {
        let summary = "x".repeat(summary_bytes as usize);
        PacketLengths {
            summary,
            time_to_live_ns,
            known: Vec::with_capacity(64),
            name: String::with_capacity(16),
            encoding: Vec::with_capacity(OutcomePacket::BYTES_MAX),
        }
    }

    /// The length of the packet that `agent` publishes for `problem`. Only the first packet of each shape is encoded.
    fn of(&mut self, agent: AgentId, problem: Problem, now: SimTime) -> u32 {
        let digits = agent.0.checked_ilog10().unwrap_or(0) as u8;
        let shape = [digits, width(problem.id), width(problem.signature.bits()), width(now.as_ns())];
        let known = self.known.iter().rfind(|(known, _)| *known == shape).map(|(_, bytes)| *bytes);
        known.unwrap_or_else(|| {
            let bytes = self.encoded(agent, problem, now);
            self.known.push((shape, bytes));
            bytes
        })
    }

    #[cold]
    fn encoded(&mut self, agent: AgentId, problem: Problem, now: SimTime) -> u32 {
        self.name.clear();
        write!(self.name, "agent-{}", agent.0).expect("writing to a String cannot fail");
        let parts = PacketParts {
            agent: &self.name,
            context: ContextHash::from_bits(problem.id),
            signature: problem.signature,
            summary: &self.summary,
            confidence: 1.0,
            emitted_at_ns: now.as_ns(),
            time_to_live_ns: self.time_to_live_ns,
            adjustments: &[],
        };
        parts
            .encode_into(&mut self.encoding)
            .expect("scenario validation ensures that the summary fits into a packet") as u32
    }
}

/// The bytes that CBOR appends to the header of an integer (RFC 8949, section 3).
fn width(number: u64) -> u8 {
    match number {
        0..24 => 0,
        24..0x100 => 1,
        0x100..0x1_0000 => 2,
        0x1_0000..0x1_0000_0000 => 4,
        _ => 8,
    }
}

impl Knowledge {
    /// Builds the packet that publishes `answer` for the problem of `task`.
    pub(super) fn packet(&mut self, task: &Task, answer: Answer, confidence: f64, now: SimTime) -> Packet {
        let agent = task.agent().expect("an executed task has an agent");
        let problem = task.work.problem;
        // A run may skip the signatures of queries, which must not shorten its packets.
        let signature = self.matcher.radius().map_or(problem.signature, |_| Signature::from_bits(u64::MAX));
        let bytes = self.lengths.of(agent, Problem { signature, ..problem }, now);
        // If agents give feedback, each packet reserves bytes for it.
        let bytes = bytes + if self.config.has_feedback { KnowledgeConfig::RECORD_BYTES } else { 0 };
        let packet = Packet::new(agent, problem, now, confidence, answer.is_right(), bytes);
        packet.saying(answer).seen_as(task.view())
    }

    /// Returns the packet `tried` with the result of this reuse added to the feedback that `agent` has for it.
    pub(super) fn with_reuse_result(&self, agent: AgentId, tried: &Packet, has_worked: bool) -> Packet {
        let known = self.memories.queues().find(agent.index(), tried);
        let packet = *known.unwrap_or(tried);
        let mut record = packet.record();
        record.note(has_worked);
        packet.recording(record)
    }
}

#[cfg(test)]
mod tests {
    use ceiling_core::random::mixed;

    use super::*;

    #[test]
    fn packets_of_the_same_shape_have_the_same_encoded_length() {
        let mut lengths = PacketLengths::new(100, Some(60));
        for round in 0..5_000 {
            let number = |index| mixed(index, round) >> (mixed(index + 4, round) % 64);
            let agent = AgentId(number(0) as u32 % Packet::AGENT_COUNT_MAX);
            let problem = Problem { id: number(1), signature: Signature::from_bits(number(2)) };
            let now = SimTime::from_ns(number(3));
            assert_eq!(lengths.of(agent, problem, now), lengths.encoded(agent, problem, now));
        }
    }
}
