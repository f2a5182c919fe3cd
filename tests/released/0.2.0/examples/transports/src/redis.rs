//! A transport that appends outcomes to a Redis stream, and also stores the latest outcome of each context under a key.
//!
//! A stream retains its entries, so an agent that joins late or falls behind can continue from the last entry that it
//! read. Redis Pub/Sub would drop the messages for such an agent.

use std::time::Duration;

use ceiling_outcome::{ContextHash, OutcomePacket, Policy};
use redis::streams::{StreamReadOptions, StreamReadReply};
use redis::{Commands, Connection};

use crate::{Result, Transport};

const STREAM: &str = "outcomes";
/// The approximate maximum length of the stream, which limits it to about 50 MB. The oldest entries are evicted.
const STREAM_LENGTH_MAX: u32 = 100_000;
/// The time to live of a context's key: one day.
const TIME_TO_LIVE_S: u64 = 86_400;
/// The maximum number of outcomes per read.
const BATCH_COUNT: usize = 1_000;

/// A connection to Redis 5 or later.
pub struct Redis {
    connection: Connection,
    /// The ID of the last stream entry that was read.
    entry: String,
}

impl Redis {
    /// Connects to Redis. `receive` starts at the beginning of the stream.
    ///
    /// # Errors
    ///
    /// Fails if the server is unreachable.
    pub fn connect(url: &str) -> Result<Self> {
        let connection = redis::Client::open(url)?.get_connection_with_timeout(Duration::from_secs(5))?;
        Ok(Redis { connection, entry: "0".to_owned() })
    }
}

impl Transport for Redis {
    fn publish(&mut self, packet: &OutcomePacket) -> Result<()> {
        let mut pipeline = redis::pipe();
        pipeline.cmd("XADD").arg(STREAM).arg("MAXLEN").arg("~").arg(STREAM_LENGTH_MAX);
        pipeline.arg("*").arg("packet").arg(packet.encoding()).ignore();
        pipeline.set_ex(key(packet.context()), packet.encoding(), TIME_TO_LIVE_S).ignore();
        Ok(pipeline.exec(&mut self.connection)?)
    }

    fn receive(&mut self, timeout: Duration) -> Result<Vec<OutcomePacket>> {
        let mut options = StreamReadOptions::default().count(BATCH_COUNT);
        // Redis interprets `BLOCK 0` as an infinite timeout, so omit the option instead.
        if !timeout.is_zero() {
            options = options.block(timeout.as_millis().max(1) as usize);
        }
        let read: Option<StreamReadReply> =
            self.connection.xread_options(&[STREAM], &[&self.entry], &options)?;
        let mut packets = Vec::new();
        for entry in read.into_iter().flat_map(|read| read.keys).flat_map(|stream| stream.ids) {
            let encoding: Vec<u8> = entry.get("packet").ok_or("an entry of the stream has no packet")?;
            packets.push(OutcomePacket::decode(&encoding)?);
            self.entry = entry.id;
        }
        Ok(packets)
    }

    /// Returns the latest outcome of exactly this problem. Only the local router can match similar problems.
    fn look_up(&mut self, context: &str, _: &Policy) -> Result<Vec<OutcomePacket>> {
        let encoding: Option<Vec<u8>> = self.connection.get(key(ContextHash::of(context)))?;
        let packet = encoding.map(|encoding| OutcomePacket::decode(&encoding)).transpose()?;
        Ok(packet.into_iter().collect())
    }
}

fn key(context: ContextHash) -> String {
    format!("outcome:{context}")
}
