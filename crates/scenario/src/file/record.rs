//! The `[[record]]` table.

use std::num::{NonZeroU16, NonZeroU32};

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::{Positive, Share};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A set of shared records, such as bookings or addresses. Each workflow updates one record, chosen at random.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Record")]
pub struct RecordFile {
    /// The name that `updates` refers to.
    pub name: String,
    /// The number of records. Default: 1.
    #[serde(default = "one")]
    pub count: NonZeroU32,
    /// How to handle a write to a record that has changed since it was read. `retry` is optimistic locking. Default:
    /// `overwrite`, unless `retry` is set.
    #[serde(default)]
    pub on_conflict: OnConflict,
    /// If true, newer work cancels older work that is still waiting to update the same record. Default: false.
    #[serde(default)]
    pub newest_only: bool,
    /// The backoff and the limit of the attempts after a conflict. Default: a task runs again at once, without limit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub retry: Option<ConflictRetryFile>,
}

/// The retry policy for writes that conflict: exponential backoff with jitter. The task keeps its agent meanwhile.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "ConflictRetry")]
pub struct ConflictRetryFile {
    /// The maximum number of attempts, including the first. If the last conflicts, the work is abandoned. Default:
    /// unlimited.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_attempts: Option<NonZeroU16>,
    /// The backoff delay before the second attempt. Default: 0 s.
    pub wait: SimDuration,
    /// The backoff factor by which the delay grows with each attempt, at least 1. Default: 2.
    pub factor: Positive,
    /// The maximum delay, before jitter. Default: 1,000 times `wait`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_delay: Option<SimDuration>,
    /// The maximum random addition to a delay, as a fraction of the delay. Default: 0.
    pub jitter: Share,
}

impl Default for ConflictRetryFile {
    fn default() -> Self {
        let (wait, factor) = (SimDuration::ZERO, super::positive(2.0));
        ConflictRetryFile { max_attempts: None, wait, factor, max_delay: None, jitter: Share::ZERO }
    }
}

/// How to handle two tasks that read the same version of a record and then both write it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum OnConflict {
    /// The second write overwrites the first, which is silently lost.
    #[default]
    Overwrite,
    /// The second write is rejected, and its task runs again with the current version. That is a new model call, so its
    /// duration is drawn again.
    Retry,
}

fn one() -> NonZeroU32 {
    NonZeroU32::MIN
}
