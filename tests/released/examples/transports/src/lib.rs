//! Transports: outcome packets between processes, over a server that a system has anyway.
//!
//! An agent keeps a [`SharedRouter`](coordination_ceiling::outcome::SharedRouter) of its own. It publishes what it emits,
//! and absorbs what it receives: so it asks its own memory before a decision, and no server. What was published
//! before it came it reads from the beginning (Redis), or looks up when it needs it (Postgres).

mod postgres;
mod redis;

use std::error::Error;
use std::time::Duration;

use coordination_ceiling::outcome::{OutcomePacket, Policy};

pub use self::postgres::Postgres;
pub use self::redis::Redis;

/// What can go wrong is told to people.
pub type Result<T> = std::result::Result<T, Box<dyn Error + Send + Sync>>;

/// How outcomes get from one process to the others.
pub trait Transport: Send {
    /// Sends an outcome to everybody. It can be received and looked up as soon as this returns.
    fn publish(&mut self, packet: &OutcomePacket) -> Result<()>;

    /// The next outcomes in the order in which they were published, those of its own among them. If there is none
    /// yet, it waits for one, but no longer than `patience`.
    fn receive(&mut self, patience: Duration) -> Result<Vec<OutcomePacket>>;

    /// What the server itself finds about a problem.
    fn look_up(&mut self, context: &str, policy: &Policy) -> Result<Vec<OutcomePacket>>;
}

/// The transport at this address: `redis://…` or `postgres://…`.
///
/// # Errors
///
/// If nobody answers there, or the address is of neither kind.
pub fn connect(url: &str) -> Result<Box<dyn Transport>> {
    match url.split("://").next() {
        Some("redis" | "rediss") => Ok(Box::new(Redis::connect(url)?)),
        Some("postgres" | "postgresql") => Ok(Box::new(Postgres::connect(url)?)),
        _ => Err("the address begins with neither redis:// nor postgres://".into()),
    }
}
