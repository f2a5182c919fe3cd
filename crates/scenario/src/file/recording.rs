//! The `[recording]` table.

use std::collections::BTreeMap;
use std::num::{NonZeroU16, NonZeroU32};

use ceiling_core::quantities::{Number, Positive, Share};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::origin::EvidenceCheck;

/// Recorded requests, which `ceiling import` writes. Each arrival replays one of them, or a whole session. Each
/// recorded model needs a `[[model]]`. The quotas of a `[provider]` count all calls, and its `concurrency` applies to
/// each self-hosted model separately.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Recording")]
pub struct RecordingFile {
    /// The table of requests, relative to the scenario's directory.
    pub file: String,
    /// The model or route that serves all recorded calls, such as a self-hosted model. Default: each call goes to the
    /// model with its recorded name.
    pub model: Option<String>,
    /// With open arrivals: the value of `agents` that stands for as many agents as the load needs. Any other value is a
    /// number of workers. Default: every value is a number of workers.
    pub assumed_agents: Option<NonZeroU32>,
    /// With open arrivals: the names of the spans that occupy a worker. Default: a worker runs a whole request.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub workers: Vec<String>,
    /// Whether the requests are those of a job log. `[provider]` then limits the jobs, and `ceiling find` searches the
    /// number of workers. Default: false.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub jobs: bool,
    /// For each phase: the `window` of the requests that it replays. Default: all phases replay all requests.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub windows: Vec<NonZeroU16>,
    /// The most model calls that were in progress at once. An answer reports if it needs more of a model without a
    /// limit. Default: 0.
    pub peak_calls: Option<u32>,
    /// The recorded load: the number of users, or the requests per second. `ceiling plan` takes the users as today's
    /// load. Default: unknown.
    pub load: Option<Positive>,
    /// How often the input of a request repeated that of a recent one. Default: not measured.
    pub repetition: Option<RepetitionFile>,
    /// For the name of a span: the resource of which it holds one unit. Default: none.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub holds: BTreeMap<String, String>,
    /// For the name of a resource in `holds`: the number of replicas between which its units are divided. A span waits
    /// for the units of its own `replica`. Default: 1.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub replicas: BTreeMap<String, NonZeroU16>,
    /// For the name of a span, such as `connect`: the resource of which it acquires one unit, which is held until its
    /// parent ends. Default: none.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub opens: BTreeMap<String, String>,
    /// For the name of a process: the resource that stands for its cores, which the gaps between its spans need.
    /// Default: gaps are plain delays.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub cpu: BTreeMap<String, String>,
    /// Warnings and assumptions that answers repeat. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub caveat: Vec<CaveatFile>,
}

/// How often the input of a request repeated that of a recent one.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Repetition")]
pub struct RepetitionFile {
    /// The number of requests that were compared.
    pub requests: NonZeroU32,
    /// The number of those whose input was identical to a recent one.
    pub identical: u32,
    /// The number of the others whose input was similar to a recent one.
    pub similar: u32,
    /// Only the imports of version 0.2.0 have this key. Their relative sizes include the similar requests, so their
    /// savings are unknown.
    pub similarity: Option<Share>,
    /// The model calls that a reuse avoids in an identical request, as a multiple of those in the average
    /// request. Default: 1.
    pub relative_calls: Option<Number>,
    /// The same for the tokens. Default: 1.
    pub relative_tokens: Option<Number>,
}

/// A warning or an assumption of an import.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Caveat")]
pub struct CaveatFile {
    /// The sentences that are repeated.
    pub text: String,
    /// The name of a resource, such as `provider`. The text is repeated only if that is the bottleneck. With
    /// `sampling`, each yes says that it assumes that no trace was dropped. Default: the text is always repeated.
    pub about: Option<String>,
    /// Whether the scenario may overestimate the capacity by an unknown amount. No load above the recorded one is then
    /// confirmed. Default: false.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub overestimates: bool,
    /// Whether requests failed without a cause in the scenario. No load is then confirmed. Default: false.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_failures: bool,
    /// Whether the scenario may underestimate the capacity, as if the size of the resource `about` is only assumed. A
    /// plan then gives no "no" for that cause. Default: false.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub underestimates: bool,
    /// The check of the forecast that fails for this reason. No load is then confirmed. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fails: Option<EvidenceCheck>,
    /// The requests per second up to which the checks pass nevertheless. Default: they fail at any load.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub passes_up_to: Option<Number>,
}

impl RecordingFile {
    /// Whether any span or gap holds the resource.
    pub(crate) fn uses(&self, resource: &str) -> bool {
        [&self.holds, &self.opens, &self.cpu]
            .into_iter()
            .flat_map(BTreeMap::values)
            .any(|name| name == resource)
    }
}
