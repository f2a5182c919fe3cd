//! What the user states about a recorded system.

use serde::{Deserialize, Serialize};

use super::Client;
use super::hosted::FittedServer;

/// The limits that a system had while it was recorded, and how it was recorded.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Given {
    pub(crate) concurrency: Option<u32>,
    pub(crate) requests_per_minute: Option<u32>,
    pub(crate) tokens_per_minute: Option<u32>,
    pub(crate) worker_count: Option<u32>,
    /// The number of workers if arrivals are open, and otherwise that of the users.
    pub(crate) agent_count: Option<u32>,
    /// The names of the spans that share each pool, separated by commas, and its size.
    pub(crate) pools: Vec<(String, u32)>,
    /// The fraction of the traces that were kept.
    pub(crate) sampled_ratio: Option<f64>,
    /// A timeline stores this and the next field at its end, where older ones lack them.
    #[serde(skip)]
    pub(crate) client: Client,
    /// The server of a load test beside the recording.
    #[serde(skip)]
    pub(crate) tested_server: Option<FittedServer>,
}

impl Given {
    /// These statements without those about a key for which `is_known` holds.
    pub(crate) fn without(&self, is_known: impl Fn(&str) -> bool) -> Given {
        let unless_known = |key: &str, value: Option<u32>| value.filter(|_| !is_known(key));
        Given {
            concurrency: unless_known("provider.concurrency", self.concurrency),
            requests_per_minute: unless_known("provider.requests_per_minute", self.requests_per_minute),
            tokens_per_minute: unless_known("provider.tokens_per_minute", self.tokens_per_minute),
            agent_count: unless_known("agents", self.agent_count),
            ..self.clone()
        }
    }

    /// These statements, and those of `earlier` that they do not replace.
    pub(crate) fn or(&self, earlier: &Given) -> Given {
        let is_kept = |(name, _): &&(String, u32)| self.pools.iter().all(|(own, _)| own != name);
        Given {
            concurrency: self.concurrency.or(earlier.concurrency),
            requests_per_minute: self.requests_per_minute.or(earlier.requests_per_minute),
            tokens_per_minute: self.tokens_per_minute.or(earlier.tokens_per_minute),
            worker_count: self.worker_count.or(earlier.worker_count),
            agent_count: self.agent_count.or(earlier.agent_count),
            pools: earlier.pools.iter().filter(is_kept).chain(&self.pools).cloned().collect(),
            sampled_ratio: self.sampled_ratio.or(earlier.sampled_ratio),
            client: earlier.client,
            tested_server: earlier.tested_server.clone(),
        }
    }
}
