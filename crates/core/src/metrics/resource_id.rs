//! The identity of a resource. Its name is derived from that, and is only printed: two resources may have the same name.

use std::fmt;

use serde::{Deserialize, Serialize};

/// What a resource is, and who owns it. Instances that share the work, such as the shards of a hub, have one identity.
///
/// An owner has the name that the scenario gives it, which is unique within its table. So the identity is the same in all
/// runs and variants of a scenario.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ResourceId {
    /// The stations of the coordination strategy that it calls so: `hub`, `shard`, `partition`.
    Coordinator(String),
    /// The serial section of a hub, which can saturate while its cores are idle.
    SerialPart,
    /// The stations of the learning strategy that it calls so.
    Store(String),
    /// The database of the topology.
    Database,
    /// The inboxes of the agents.
    Inbox,
    /// The hosts that agents share.
    Host,
    /// The agents of a role, or all agents if the scenario has only one role.
    Agents(Option<String>),
    /// Those of the [agents](ResourceId::Agents) that the partitions of a log can feed.
    Consumers(Option<String>),
    /// The workers of a recorded system, if only some of its spans occupy one.
    Workers,
    /// Admission control.
    Admission,
    /// The limit of admission control for the kind of work with this name.
    AdmissionOf(String),
    /// The people at a gate.
    Gate(String),
    /// A `[[resource]]`: a lock or a pool.
    Pool {
        /// The name of the `[[resource]]`.
        name: String,
        /// The number of the replica, from 1, if the units are divided. Each replica has its own queue.
        replica: Option<u16>,
    },
    /// A `[[record]]` that only one update at a time can change.
    Record(String),
    /// A limit on the calls that a model server has in progress.
    Server(Server, ServerLimit),
    /// A quota that a model or the provider sets itself.
    Quota(Server, OwnQuota),
    /// A `[[quota]]`, which several models can share.
    SharedQuota(String),
}

/// What serves model calls.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Server {
    /// `[provider]`.
    Provider,
    /// The `[[model]]` with this name.
    Model(String),
}

/// What limits the calls that a server has in progress.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ServerLimit {
    /// Its `concurrency`.
    Calls,
    /// The compute of a self-hosted model's replicas.
    Compute,
    /// The batch slots of those replicas.
    Slots,
    /// The KV cache of those replicas.
    KvCache,
}

/// A quota that is a key of `[[model]]` or of `[provider]`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum OwnQuota {
    /// `requests_per_minute`.
    Requests,
    /// `tokens_per_minute`.
    Tokens,
    /// `input_tokens_per_minute`.
    InputTokens,
    /// `output_tokens_per_minute`.
    OutputTokens,
    /// `requests_per_day`.
    RequestsPerDay,
    /// `tokens_per_day`.
    TokensPerDay,
    /// `budget_per_day`.
    Budget,
}

impl ResourceId {
    /// An undivided `[[resource]]`.
    pub fn pool(name: &str) -> ResourceId {
        ResourceId::Pool { name: name.to_owned(), replica: None }
    }

    /// Whether this is a limit of admission control.
    pub fn is_admission(&self) -> bool {
        matches!(self, ResourceId::Admission | ResourceId::AdmissionOf(_))
    }

    /// The model server whose limit or own quota this is.
    pub fn server(&self) -> Option<&Server> {
        match self {
            ResourceId::Server(server, _) | ResourceId::Quota(server, _) => Some(server),
            _ => None,
        }
    }

    /// The limit of a model server that this is.
    pub fn server_limit(&self) -> Option<ServerLimit> {
        match self {
            ResourceId::Server(_, limit) => Some(*limit),
            _ => None,
        }
    }

    /// The name of the owner, which is the resource's own name unless that ends in a part in parentheses.
    pub fn owner(&self) -> String {
        match self {
            ResourceId::SerialPart => "hub".to_owned(),
            ResourceId::Agents(_) => "agents".to_owned(),
            ResourceId::Consumers(None) => "consumers".to_owned(),
            ResourceId::Consumers(Some(role)) => format!("consumers of {role}"),
            ResourceId::Gate(_) => "gate".to_owned(),
            ResourceId::Record(_) => "record".to_owned(),
            ResourceId::Database => "database".to_owned(),
            ResourceId::Inbox => "inbox".to_owned(),
            ResourceId::Host => "host".to_owned(),
            ResourceId::Workers => "agents".to_owned(),
            ResourceId::Admission | ResourceId::AdmissionOf(_) => "admission".to_owned(),
            ResourceId::Server(server, _) | ResourceId::Quota(server, _) => server.to_string(),
            ResourceId::SharedQuota(name) => format!("quota {name}"),
            ResourceId::Coordinator(name) | ResourceId::Store(name) | ResourceId::Pool { name, .. } => {
                name.clone()
            }
        }
    }

    /// What tells this resource from the others of its owner.
    fn part(&self) -> Option<String> {
        match self {
            ResourceId::SerialPart => Some("serial part".to_owned()),
            ResourceId::Agents(role) => role.clone(),
            ResourceId::Consumers(_) => Some("one per partition".to_owned()),
            ResourceId::AdmissionOf(name) | ResourceId::Gate(name) | ResourceId::Record(name) => {
                Some(name.clone())
            }
            ResourceId::Pool { replica, .. } => replica.map(|number| format!("replica {number}")),
            ResourceId::Server(_, limit) => Some(limit.label().to_owned()),
            ResourceId::Quota(_, quota) => Some(quota.label().to_owned()),
            _ => None,
        }
    }
}

/// The name in reports: `shard`, `agents (specialist)`, `provider (tokens)`.
impl fmt::Display for ResourceId {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.part() {
            Some(part) => write!(formatter, "{} ({part})", self.owner()),
            None => formatter.write_str(&self.owner()),
        }
    }
}

/// The name in reports, and in the `of` key of a fault.
impl fmt::Display for Server {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Server::Provider => formatter.write_str("provider"),
            Server::Model(name) => write!(formatter, "model {name}"),
        }
    }
}

impl ServerLimit {
    /// The limits of a self-hosted model, in the order in which its replicas measure them.
    pub const OF_REPLICAS: [ServerLimit; 3] =
        [ServerLimit::Compute, ServerLimit::Slots, ServerLimit::KvCache];

    /// The words for it in reports.
    pub fn label(self) -> &'static str {
        match self {
            ServerLimit::Calls => "calls",
            ServerLimit::Compute => "compute",
            ServerLimit::Slots => "slots",
            ServerLimit::KvCache => "KV cache",
        }
    }
}

impl OwnQuota {
    /// The key that sets the quota.
    pub fn key(self) -> &'static str {
        match self {
            OwnQuota::Requests => "requests_per_minute",
            OwnQuota::Tokens => "tokens_per_minute",
            OwnQuota::InputTokens => "input_tokens_per_minute",
            OwnQuota::OutputTokens => "output_tokens_per_minute",
            OwnQuota::RequestsPerDay => "requests_per_day",
            OwnQuota::TokensPerDay => "tokens_per_day",
            OwnQuota::Budget => "budget_per_day",
        }
    }

    /// The words for it in reports.
    pub fn label(self) -> &'static str {
        match self {
            OwnQuota::Requests => "requests",
            OwnQuota::Tokens => "tokens",
            OwnQuota::InputTokens => "input tokens",
            OwnQuota::OutputTokens => "output tokens",
            OwnQuota::RequestsPerDay => "requests per day",
            OwnQuota::TokensPerDay => "tokens per day",
            OwnQuota::Budget => "budget",
        }
    }

    /// Whether its period is a day, and not a minute.
    pub fn is_daily(self) -> bool {
        matches!(self, OwnQuota::RequestsPerDay | OwnQuota::TokensPerDay | OwnQuota::Budget)
    }
}
