//! The settings of a model server that are given instead of fitted.

/// What is known of a server without a fit: from the command line, or from its settings.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub(crate) struct KnownServer {
    pub(crate) replica_count: Option<u32>,
    pub(crate) kv_tokens: Option<u32>,
    pub(crate) running_max: Option<u32>,
}

impl KnownServer {
    /// Adds the values of `other` that are not set.
    pub(crate) fn or(self, other: KnownServer) -> KnownServer {
        KnownServer {
            replica_count: self.replica_count.or(other.replica_count),
            kv_tokens: self.kv_tokens.or(other.kv_tokens),
            running_max: self.running_max.or(other.running_max),
        }
    }
}
