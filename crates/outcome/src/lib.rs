//! Share outcomes between real agents: outcome packets, semantic signatures and the router.
//!
//! An agent that has solved a problem publishes a packet of at most 512 bytes: a signature of the problem, a summary of
//! the result, a confidence, and adjustments (the settings that it recommends). Before another agent starts on a
//! problem, it asks the router for outcomes of similar problems. The router opens no connection, starts no thread, and
//! reads only the clock that you pass in.
//!
//! The crate `ceiling-outcome` contains only this module, so a program can use the router without compiling the
//! simulator. `coordination_ceiling::outcome` is the same module.
//!
//! # Which router
//!
//! | | [`VectorRouter`] | [`SharedRouter`] |
//! | --- | --- | --- |
//! | matches by | the cosine of two embeddings | the equal bits of two 64-bit signatures |
//! | returns | matches, each with its similarity and key | the merged adjustments of the best packets |
//! | sends | the outcome with its vector | a packet of at most 512 bytes |
//! | scopes, deletion, saving, statistics | yes | no |
//!
//! If you have an embedding model, use [`VectorRouter`], and choose its threshold with [`pick_threshold`]. Signatures
//! give several times as many wrong matches. The rest of this page describes [`SharedRouter`].
//!
//! # Quick start
//!
//! Call [`SharedRouter::synthesize`] before working on a problem, and
//! [`SharedRouter::emit`] afterward. Clones share one store, also across threads.
//!
//! ```
//! use std::time::UNIX_EPOCH;
//! use ceiling_outcome::{Adjustment, SharedRouter};
//!
//! let router = SharedRouter::new(|| {
//!     UNIX_EPOCH.elapsed().map_or(0, |elapsed| elapsed.as_nanos() as u64)
//! });
//!
//! // Agent 47 has solved a hard retrieval problem …
//! let packet = router.emit(
//!     "agent 47",
//!     "Which suppliers of the Hamburg plant delivered late in the last quarter - and why?",
//!     "join orders to gate records on the delivery note; the order date misleads",
//!     0.9,
//!     &[("table", "gate_records".into()), ("lookback_days", 92.0.into()), ("use_index", true.into())],
//! )?;
//!
//! // … and agent 891, which has a nearly identical problem, reuses the outcome.
//! let context = "which suppliers of the Hamburg plant delivered late in the last quarter, and why?";
//! let known = router.synthesize(context).expect("a similar problem was solved");
//! assert_eq!(known.confidence, 0.9);
//! assert_eq!(known.adjustments["table"], Adjustment::Text("gate_records".to_owned()));
//! assert_eq!(known.packets[0].agent(), "agent 47");
//!
//! // Send the bytes to other processes over any transport, such as a queue, a topic or a socket.
//! let elsewhere = SharedRouter::new(|| 0);
//! assert!(packet.encoding().len() <= 512);
//! elsewhere.receive(packet.encoding())?;
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! # Handling wrong outcomes
//!
//! A router can resolve conflicts by majority, by median or by author reputation. It learns from your feedback on each
//! reuse:
//!
//! ```
//! use ceiling_outcome::{Adjustment, Aggregation, Policy, SharedRouter};
//!
//! let router = SharedRouter::with_aggregation(Aggregation::Reputation, Policy::default(), || 0);
//! let context = "which suppliers of the Hamburg plant delivered late in the last quarter?";
//! router.emit("agent 13", context, "by the order date", 0.99, &[("table", "orders".into())])?;
//! router.emit("agent 47", context, "by the gate records", 0.8, &[("table", "gate_records".into())])?;
//!
//! // The most confident outcome is tried first, and fails …
//! let known = router.synthesize(context).expect("a similar problem was solved");
//! let tried = known.source("table").expect("a packet sets `table`");
//! assert_eq!(tried.agent(), "agent 13");
//! let updated = router.feedback(tried, false);
//! assert!(updated.encoding().len() <= 512, "forward it like any other packet");
//!
//! // … so the next agent tries the other.
//! let known = router.synthesize(context).expect("a similar problem was solved");
//! assert_eq!(known.adjustments["table"], Adjustment::Text("gate_records".to_owned()));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! # Limitations
//!
//! - **Packets are not verified.** The confidence is the author's own estimate. Verify a reused outcome if that is
//!   cheaper than solving from scratch, and report the result with [`SharedRouter::feedback`], so that failing outcomes
//!   drop in rank.
//! - **Senders are not authenticated.** [`SharedRouter::receive`] trusts every valid packet, including its reuse
//!   counts. Access control is up to your transport.
//! - **The top-ranked packet wins a conflict by default.** Choose another [`Aggregation`] to use the majority, the
//!   median or author reputation.
//! - **Text signatures compare words, not meaning.** With [`Signature::of_context`], two problems that differ in one
//!   number look alike, and two paraphrases may not. If that matters, pass the features that distinguish your problems
//!   to [`Signature::of_features`], or use [`VectorRouter`].
//! - **The threshold needs tuning for your texts.** In texts of random words, changing one word gives a similarity of
//!   0.76 for 5 words, 0.83 for 10, 0.88 for 20 and 0.93 for 60 (each ± 0.05). Unrelated texts score 0.50 ± 0.06. No
//!   [`Policy::similarity_min`] separates rewordings from distinct problems on all queries, and a lower one makes more
//!   of the matches wrong. Choose it on labeled pairs, and verify an outcome before you reuse it. At 0.7,
//!   one of 1,000 unrelated signatures matches by chance in 54 % of the queries.
//! - **Sizes are bounded.** A packet has at most 512 bytes, a router stores at most [`Policy::capacity`] packets, and a
//!   query returns at most [`Policy::top_k`]. A full router evicts its oldest packet. [`Policy::time_to_live_ns`]
//!   expires packets sooner.
//!
//! # Main types
//!
//! - [`OutcomePacket`] is validated on creation and encoded once, in canonical CBOR. Its *number* is a hash of its
//!   bytes, so every process recognizes duplicates.
//! - [`Policy`] determines which outcomes apply to a problem, and scores them as merit × max(0, 1 − κ (1 −
//!   similarity)). The *merit* is the author's confidence, updated by reuse feedback.
//! - [`Ranking`] holds the best outcomes, regardless of insertion order. Ties go to the smaller number.
//! - [`Synthesis`] combines the best outcomes into one recommendation.
//! - [`OutcomeRouter`] stores the outcomes of one agent. [`OutcomeIndex`] gives the same results and scales to 100,000
//!   packets. Both accept any [`Outcome`], so a program can store a type smaller than a packet.
//! - [`LruCache`] caches the results of identical problems.

mod adjustment;
mod aggregation;
mod bands;
mod context_hash;
mod encoding;
mod hash;
mod index;
mod lru_cache;
mod packet;
mod policy;
mod ranking;
mod record;
mod reputations;
mod router;
mod shared_router;
mod signature;
mod slots;
mod synthesis;
#[cfg(test)]
mod tests;
mod vector;

pub use adjustment::{Adjustment, AdjustmentRef};
pub use aggregation::Aggregation;
pub use context_hash::ContextHash;
pub use encoding::DecodeError;
pub use index::OutcomeIndex;
pub use lru_cache::LruCache;
pub use packet::{OutcomePacket, PacketError, PacketParts};
pub use policy::{Outcome, Policy};
pub use ranking::Ranking;
pub use record::Record;
pub use reputations::Reputations;
pub use router::{Absorbed, OutcomeRouter};
pub use shared_router::SharedRouter;
pub use signature::Signature;
pub use synthesis::Synthesis;
pub use vector::{
    Match, RouterError, Solution, Statistics, Threshold, ThresholdError, VectorOutcome, VectorPolicy,
    VectorRouter, cosine, pick_threshold,
};
