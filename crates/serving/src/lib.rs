//! A self-hosted model server: replicas that prefill and decode, their KV caches, and a router.
//!
//! ```text
//! call ──▶ router ──▶   queue    ──▶ prefill, one call at a time ──▶ decode, all calls together ──▶ delivery
//!                         ▲                                               │
//!                         └──────── preempted if the KV cache is full ────┘
//! ```
//!
//! The model has six time parameters, and knows nothing of GPUs or of one engine's scheduler. A call takes about three
//! events, whatever its length. The crate has no event queue: a [`Fleet`] tells its caller when to wake it.
//!
//! These items are not public API, and may change in any release.
//!
//! # Design
//!
//! - **The crate has no event queue.** A `Fleet` asks its owner for wake-ups, so the simulator and the fit run the same
//!   replicas.
//! - **No event is per token.** A replica counts decode steps, and keeps a heap of the counts at which calls end. The
//!   time of any number of steps has a closed form, so a call takes about three events.
//! - **The cache has one entry per shared prompt and per context**, not one per block. It trims entries instead of
//!   evicting them whole, as a cache of blocks does.
//! - **A fit replays the measurements with a fixed seed**, and minimizes the log errors by Nelder–Mead. One curve at
//!   fixed lengths needs no replay.

mod batch;
mod call;
mod config;
pub mod fit;
mod fleet;
mod kv_cache;
mod list;
mod replay;
mod replica;
mod usage;

pub use self::call::{Prefix, Prompt, Request, Served};
pub use self::config::{FleetConfig, REPLICA_COUNT_MAX, Router, Timing};
pub use self::fleet::{Fleet, Notice, Ticket};
pub use self::replay::{Arrival, Replayed, replay};
pub use self::usage::Usage;
