//! Builds the packets that agents publish.

use ceiling_core::kernel::SimTime;
use ceiling_outcome::{ContextHash, Outcome, PacketParts};

use super::Knowledge;
use crate::swarm::{AgentId, Answer, KnowledgeLaw, Packet, Task};

/// Reusable buffers for encoding a packet.
pub(super) struct Scratch {
    agent: String,
    summary: String,
    encoding: Vec<u8>,
}

impl Scratch {
    pub(super) fn new(summary_bytes: u32) -> Self {
        Scratch { agent: String::new(), summary: "x".repeat(summary_bytes as usize), encoding: Vec::new() }
    }
}

impl Knowledge {
    /// Builds the packet that publishes `answer` for the problem of `task`.
    pub(super) fn packet(&mut self, task: &Task, answer: Answer, confidence: f64, now: SimTime) -> Packet {
        use std::fmt::Write;
        let agent = task.agent().expect("an executed task has an agent");
        let problem = task.work.problem;
        let Scratch { agent: name, summary, encoding } = &mut self.scratch;
        name.clear();
        write!(name, "agent-{}", agent.0).expect("writing to a String cannot fail");
        let parts = PacketParts {
            agent: name,
            context: ContextHash::from_bits(problem.id),
            signature: problem.signature,
            summary,
            confidence,
            emitted_at_ns: now.as_ns(),
            time_to_live_ns: self.config.policy.time_to_live_ns,
            adjustments: &[],
        };
        let bytes = parts
            .encode_into(encoding)
            .expect("scenario validation ensures that the summary fits into a packet");
        // If agents give feedback, each packet reserves bytes for it.
        let bytes = bytes as u32 + if self.config.has_feedback { KnowledgeLaw::RECORD_BYTES } else { 0 };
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
