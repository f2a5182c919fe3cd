//! The scenario keys of the event spine.

use std::num::NonZeroU32;

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::Bytes;
use ceiling_core::random::Distribution;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::swarm::ServiceProfile;

/// Configuration of the event spine, an ordered log through which all work passes.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct EventSpineParameters {
    /// Number of log partitions. Each has a single-core sequencer. Default: 1.
    pub partitions: NonZeroU32,
    /// Uses the measured costs of a real server for those of `append`, `handle`, `send` and `replication` that have
    /// their default values. With `kafka`, each partition also feeds only one agent of a role, unless `assignment` is
    /// `any_idle`. Default: no profile.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub profile: Option<ServiceProfile>,
    /// CPU time for a sequencer to append and number an event. It replaces `handle` for events. Default: an agent
    /// inbox's time to handle a message.
    pub append: Option<SimDuration>,
    /// CPU time for a sequencer to handle an agent's `ready` message. Default: the same as for agent inboxes.
    pub handle: Option<SimDuration>,
    /// CPU time for a sequencer to send a message. Default: the same as for agent inboxes.
    pub send: Option<SimDuration>,
    /// Time to replicate an event, during which consumers cannot see it. Default: exponential (assumed) with a mean of
    /// 934 µs. This matches a vendor's published broker benchmark (200 MB/s, three replicas), in which the p99 latency
    /// from producer to consumer is 5 ms. The default send, network and handling times account for 0.7 ms of that.
    pub replication: Distribution<SimDuration>,
    /// Serializes updates of each shared record: an event waits in the log until the previous update of its record is
    /// done. Default: false.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub orders_records: bool,
    /// Size of an event, excluding any carried context. Default: 512 B, the size of an outcome packet.
    pub event_bytes: Bytes,
    /// Size of the `ready` message with which an agent asks for its next event. Default: 64 B (assumed).
    pub ready_bytes: Bytes,
    /// Size of the final response to the client. Default: 512 B (assumed).
    pub final_bytes: Bytes,
}

impl Default for EventSpineParameters {
    fn default() -> Self {
        EventSpineParameters {
            partitions: NonZeroU32::MIN,
            profile: None,
            append: None,
            handle: None,
            send: None,
            replication: Distribution::Exponential { mean: SimDuration::from_us(934) },
            orders_records: false,
            event_bytes: Bytes::new(512),
            ready_bytes: Bytes::new(64),
            final_bytes: Bytes::new(512),
        }
    }
}

impl EventSpineParameters {
    pub(super) fn is_kafka(&self) -> bool {
        self.profile == Some(ServiceProfile::Kafka)
    }

    /// Returns a copy in which the profile's costs replace the defaults.
    pub(super) fn with_profile(&self) -> Self {
        let Some(profile) = self.profile else { return self.clone() };
        let is_replication_default = self.replication == Self::default().replication;
        EventSpineParameters {
            append: self.append.or(Some(profile.publish())),
            // The profile's delivery cost already includes the consumer's request for the next event.
            handle: self.handle.or(Some(SimDuration::ZERO)),
            send: self.send.or(Some(profile.deliver())),
            replication: if is_replication_default {
                profile.replication()
            } else {
                self.replication.clone()
            },
            ..self.clone()
        }
    }
}
