//! The scenario keys of a hub.

use std::num::NonZeroU32;

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::{Bytes, Number};
use ceiling_core::random::Distribution;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::coordination::registry::ParameterError;
use crate::swarm::Discipline;

/// Configuration of a hub, a central orchestrator that handles every result and sends every instruction.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct HubParameters {
    /// Number of cores. Default: 8, "a standard 8-core instance" (The Coordination Ceiling in Agentic AI).
    pub cores: NonZeroU32,
    /// Queueing discipline: `fifo`, or `processor_sharing` to model an event loop. Default: `fifo`.
    pub discipline: Discipline,
    /// Whether the job that handles a result also sends the next instruction (`with_result`), or each instruction is a
    /// separate job (`separate`). Default: `with_result`.
    pub dispatch: Dispatch,
    /// CPU time to process a submitted task, in addition to `handle`. Default: 0 s (assumed).
    pub submit: Distribution<SimDuration>,
    /// CPU time to process a result, in addition to `handle`. Default: 40 ms, within the published overheads of agent
    /// frameworks (19 to 50 ms per request). An in-process runtime measured 0.38 ms, so consider sweeping this key.
    /// With 0 s, a task without a next step ends at its agent.
    pub result: Distribution<SimDuration>,
    /// CPU time per result in a critical section, such as a lock or a single writer, that runs after `result` on one
    /// core at a time. A job keeps its core while it waits to enter. Default: no critical section.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub serial: Option<Distribution<SimDuration>>,
    /// CPU time to prepare an instruction, in addition to `send`. Default: 0 s (assumed to be included in `result`).
    pub instruction: Distribution<SimDuration>,
    /// Additional CPU time per result for each connected agent, for example to scan its state or reread a prompt.
    /// Default: 0 s (assumed).
    pub per_agent: SimDuration,
    /// Additional CPU time per instruction for each queued task, including the chosen one. Models a scheduler that
    /// scans all runnable tasks. Default: 0 s.
    #[serde(skip_serializing_if = "is_zero_duration")]
    pub per_waiting: SimDuration,
    /// Makes the hub a language model that is called for every result. The call's duration depends on its tokens and
    /// replaces `result` and `per_agent`, and `cores` is the number of concurrent calls. It also goes to the model that a
    /// step without a body calls, whose limits, failures and prices apply. Default: no supervisor.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub supervisor: Option<SupervisorParameters>,
    /// Interval at which each agent sends a heartbeat. The topology's `takeover` is their timeout. Default: no heartbeats.
    pub heartbeat_interval: Option<SimDuration>,
    /// CPU time to process a heartbeat, in addition to `handle`. Default: 0 s (assumed).
    pub heartbeat: Distribution<SimDuration>,
    /// CPU time to admit an agent that reconnects after a crash or a drop, in addition to `handle` and `send`. An attempt
    /// that its agent has abandoned costs as much. Default: 0 s (assumed).
    #[serde(skip_serializing_if = "is_free")]
    pub connect: Distribution<SimDuration>,
    /// Memory for each connected agent, which counts in `state_bytes`. Default: 0 B.
    #[serde(skip_serializing_if = "is_empty")]
    pub connection_bytes: Bytes,
    /// CPU time for the hub to handle any message. Default: the same as for agent inboxes.
    pub handle: Option<SimDuration>,
    /// CPU time for the hub to send any message. Default: the same as for agent inboxes.
    pub send: Option<SimDuration>,
    /// Maximum number of messages queued at the hub. Further messages are rejected and resent. Default: unlimited.
    pub queue_capacity: Option<u32>,
    /// Size of a submitted task. Default: 512 B (assumed).
    pub submit_bytes: Bytes,
    /// Size of a result. Default: 512 B, the size of an outcome packet.
    pub result_bytes: Bytes,
    /// Size of an instruction. Default: 512 B (assumed).
    pub instruction_bytes: Bytes,
    /// Size of a heartbeat. Default: 64 B (assumed).
    pub heartbeat_bytes: Bytes,
    /// Size of the final response to the client of a multi-step workflow. Default: 512 B (assumed).
    pub final_bytes: Bytes,
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes references")]
fn is_zero_duration(duration: &SimDuration) -> bool {
    duration.is_zero()
}

fn is_free(demand: &Distribution<SimDuration>) -> bool {
    *demand == Distribution::Constant(SimDuration::ZERO)
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes references")]
fn is_empty(bytes: &Bytes) -> bool {
    bytes.get() == 0
}

/// How the hub sends instructions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Dispatch {
    /// The job that handles a result also sends the next instruction.
    WithResult,
    /// Each instruction is a separate job.
    Separate,
}

impl HubParameters {
    /// Returns the first invalid value or combination of values, if any.
    pub(in crate::coordination) fn validation_error(&self) -> Option<ParameterError> {
        if self.heartbeat_interval.is_some_and(SimDuration::is_zero) {
            let message = "the heartbeat interval is zero, so simulated time would never advance";
            return Some((
                "heartbeat_interval",
                message,
                "use a duration greater than zero, or remove the key to disable heartbeats",
            ));
        }
        if self.connection_bytes.get() > 1 << 30 {
            return Some((
                "connection_bytes",
                "a connection needs more than 1 GiB",
                "state the memory of one connection",
            ));
        }
        if self.serial.is_some() && self.discipline == Discipline::ProcessorSharing {
            let message = "`serial` cannot be combined with `discipline = \"processor_sharing\"`";
            return Some(("serial", message, "remove `serial`, or set `discipline = \"fifo\"`"));
        }
        let supervisor = self.supervisor.as_ref()?;
        if supervisor.tokens_per_turn > 0 && supervisor.max_tokens <= supervisor.compacted {
            let message = "the supervisor's history would grow without limit";
            let help = "set `max_tokens` to more than `compacted`";
            return Some(("supervisor.max_tokens", message, help));
        }
        // An unset `result` cannot be distinguished from one that is set to the default.
        if self.result != HubParameters::default().result {
            let message =
                "`result` cannot be combined with `supervisor`, whose tokens determine the time per result";
            return Some(("result", message, "remove either `result` or `supervisor`"));
        }
        if !self.per_agent.is_zero() {
            let message = "`per_agent` cannot be combined with `supervisor`, whose cost per agent is \
                 `tokens_per_agent`";
            return Some(("per_agent", message, "remove either `per_agent` or `supervisor`"));
        }
        None
    }

    /// Validates a `hub` table that is nested in another plane's table. The key of the error starts with `hub.`.
    pub(in crate::coordination) fn nested_validation_error(&self) -> Option<ParameterError> {
        let (key, message, help) = self.validation_error()?;
        let key = match key {
            "heartbeat_interval" => "hub.heartbeat_interval",
            "connection_bytes" => "hub.connection_bytes",
            "result" => "hub.result",
            "serial" => "hub.serial",
            "supervisor.max_tokens" => "hub.supervisor.max_tokens",
            _ => "hub.per_agent",
        };
        Some((key, message, help))
    }
}

impl Default for HubParameters {
    fn default() -> Self {
        HubParameters {
            cores: NonZeroU32::MIN.saturating_add(7),
            discipline: Discipline::Fifo,
            dispatch: Dispatch::WithResult,
            submit: Distribution::Constant(SimDuration::ZERO),
            result: Distribution::Constant(SimDuration::from_ms(40)),
            serial: None,
            instruction: Distribution::Constant(SimDuration::ZERO),
            per_agent: SimDuration::ZERO,
            per_waiting: SimDuration::ZERO,
            supervisor: None,
            heartbeat_interval: None,
            heartbeat: Distribution::Constant(SimDuration::ZERO),
            connect: Distribution::Constant(SimDuration::ZERO),
            connection_bytes: Bytes::new(0),
            handle: None,
            send: None,
            queue_capacity: None,
            submit_bytes: Bytes::new(512),
            result_bytes: Bytes::new(512),
            instruction_bytes: Bytes::new(512),
            heartbeat_bytes: Bytes::new(64),
            final_bytes: Bytes::new(512),
        }
    }
}

/// A language model that acts as the hub. The default times are a least-squares fit to 45,022 model calls of coding
/// agents (R² = 0.86).
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct SupervisorParameters {
    /// Prompt tokens that do not depend on the number of agents, such as the system prompt and the result. Default:
    /// 2,000 (assumed; consider sweeping it).
    pub prompt_tokens: u32,
    /// Prompt tokens per connected agent. Agent state keeps changing, so these tokens are never cached. Default: 50
    /// (assumed; consider sweeping it).
    pub tokens_per_agent: u32,
    /// Tokens that each call adds to the history, which later prompts of the same session or workflow include. Single
    /// tasks without sessions share one history. Default: 0.
    #[serde(skip_serializing_if = "is_zero")]
    pub tokens_per_turn: u32,
    /// Maximum length of the history, in tokens. A longer history is compacted. Required if `tokens_per_turn` is
    /// greater than 0.
    #[serde(skip_serializing_if = "is_zero")]
    pub max_tokens: u32,
    /// Length of the history after compaction, in tokens. Default: 0.
    #[serde(skip_serializing_if = "is_zero")]
    pub compacted: u32,
    /// Output tokens per call. Default: 100 (assumed, for a short instruction).
    pub output_tokens: Distribution<Number>,
    /// Fixed latency of a call, independent of its tokens. Default: 2.87 s.
    pub base: SimDuration,
    /// Time per output token. Default: 15.17 ms.
    pub per_output: SimDuration,
    /// Time per input token. Default: 22.4 µs.
    pub per_input: SimDuration,
}

impl Default for SupervisorParameters {
    fn default() -> Self {
        SupervisorParameters {
            prompt_tokens: 2_000,
            tokens_per_agent: 50,
            tokens_per_turn: 0,
            max_tokens: 0,
            compacted: 0,
            output_tokens: Distribution::Constant(Number::new(100.0).expect("100 is a valid number")),
            base: SimDuration::from_ms(2_870),
            per_output: SimDuration::from_us(15_170),
            per_input: SimDuration::from_ns(22_400),
        }
    }
}

fn is_zero(tokens: &u32) -> bool {
    *tokens == 0
}
