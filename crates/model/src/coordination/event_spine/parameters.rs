//! Parameters: the event spine as a scenario writes it.

use std::num::NonZeroU32;

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::Bytes;
use ceiling_core::random::Distribution;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::swarm::ServiceProfile;

/// The event spine as a scenario writes it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct EventSpineParameters {
    /// Partitions of the log. Each has a sequencer of one core.
    pub partitions: NonZeroU32,
    /// A real server, whose measured costs take the place of `append`, `handle`, `send` and `replication` where those are
    /// as they are by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub profile: Option<ServiceProfile>,
    /// CPU of a sequencer to append an event and to number it, in the place of handling it. Left out: that of
    /// the agents' inboxes to handle a message.
    pub append: Option<SimDuration>,
    /// CPU of a sequencer to handle the message of a member that is ready. Left out: that of the agents' inboxes.
    pub handle: Option<SimDuration>,
    /// CPU of a sequencer to send any message. Left out: that of the agents' inboxes.
    pub send: Option<SimDuration>,
    /// Until the replicas of the log have an event: before, nobody sees it. 934 µs: from the one who publishes an
    /// event to the one who reads it are 5 ms at the 99th percentile, in a vendor's published benchmark of its
    /// broker, at 200 MB/s and replicated three times. 0.7 ms of them are sending, the wire and handling at their
    /// defaults. That the rest is exponential is assumed.
    pub replication: Distribution<SimDuration>,
    /// Whether an event about a record waits in the log until the one before it about the same record is done.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub orders_records: bool,
    /// Length of an event, without the context that it carries. 512 B: an outcome packet.
    pub event_bytes: Bytes,
    /// Length of the message of a member that is ready. Assumed.
    pub ready_bytes: Bytes,
    /// Length of the message that tells the client. Assumed.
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
    /// These, with the costs of the profile where they have none of their own.
    pub(super) fn with_profile(&self) -> Self {
        let Some(profile) = self.profile else { return self.clone() };
        let is_replication_default = self.replication == Self::default().replication;
        EventSpineParameters {
            append: self.append.or(Some(profile.publish())),
            // That a reader asks for the next event is part of a delivery.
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
