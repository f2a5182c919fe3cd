//! Delivery: whether a lost message is sent again, if nobody waits for it.
//!
//! Requests and their answers are always sent again, since a mind waits for them.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// What becomes of a message that nobody waits for and that the wire loses.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Delivery {
    /// It is lost.
    AtMostOnce,
    /// Its sender notices and sends it again.
    Repeated,
}

impl Delivery {
    /// Whether a lost message is not sent again.
    pub(super) fn is_at_most_once(self) -> bool {
        self == Delivery::AtMostOnce
    }
}
