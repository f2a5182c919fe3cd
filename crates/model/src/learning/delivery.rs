//! The delivery guarantee for one-way messages.
//!
//! Requests and replies are always resent if lost, because an agent is blocked on them.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// What happens when the network loses a one-way message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Delivery {
    /// The message is not resent.
    AtMostOnce,
    /// The sender detects the loss and resends the message.
    Repeated,
}

impl Delivery {
    /// Whether a lost message is not sent again.
    pub(super) fn is_at_most_once(self) -> bool {
        self == Delivery::AtMostOnce
    }
}
