//! Exchanges outcome packets between processes through an existing Redis or Postgres server.
//!
//! Each agent has its own [`SharedRouter`](ceiling_outcome::SharedRouter). It publishes the packets that it emits and
//! absorbs those that it receives, so most queries are answered from local memory. An agent that joins late either
//! replays the earlier packets (Redis) or looks them up on demand (Postgres).

mod postgres;
mod redis;

use std::error::Error;
use std::time::Duration;

use ceiling_outcome::{OutcomePacket, Policy};

pub use self::postgres::Postgres;
pub use self::redis::Redis;

/// A result with a boxed error, since errors are only printed.
pub type Result<T> = std::result::Result<T, Box<dyn Error + Send + Sync>>;

/// A connection that delivers outcomes from one process to the others.
pub trait Transport: Send {
    /// Sends an outcome to all agents. It can be received and looked up as soon as this returns.
    fn publish(&mut self, packet: &OutcomePacket) -> Result<()>;

    /// Returns the next outcomes in publication order, including this agent's own. If there are none, it waits up to
    /// `timeout` for one.
    fn receive(&mut self, timeout: Duration) -> Result<Vec<OutcomePacket>>;

    /// Queries the server for outcomes that match a problem.
    fn look_up(&mut self, context: &str, policy: &Policy) -> Result<Vec<OutcomePacket>>;
}

/// Connects to a `redis://…` or `postgres://…` URL.
///
/// # Errors
///
/// Fails if the server is unreachable or the URL has another scheme.
pub fn connect(url: &str) -> Result<Box<dyn Transport>> {
    match url.split("://").next() {
        Some("redis" | "rediss") => Ok(Box::new(Redis::connect(url)?)),
        Some("postgres" | "postgresql") => Ok(Box::new(Postgres::connect(url)?)),
        _ => Err("the URL must start with redis:// or postgres://".into()),
    }
}
