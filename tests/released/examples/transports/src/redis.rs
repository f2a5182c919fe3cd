//! Redis: outcomes in a stream, and the latest of each context under a key.
//!
//! A stream keeps what was published, so an agent that joins late, or was cut off, reads on from the last entry that it
//! knows. Publish and subscribe would lose what nobody hears at that moment.

use std::time::Duration;

use coordination_ceiling::outcome::{ContextHash, OutcomePacket, Policy};
use redis::streams::{StreamReadOptions, StreamReadReply};
use redis::{Commands, Connection};

use crate::{Result, Transport};

const STREAM: &str = "outcomes";
/// About how many outcomes the stream keeps: at most 50 MB. The oldest make room.
const KEPT_COUNT: u32 = 100_000;
/// For how long the latest outcome of a context is kept: a day.
const KEPT_S: u64 = 86_400;
/// How many outcomes come at once at most.
const BATCH_COUNT: usize = 1_000;

/// A connection to Redis 5 or later.
pub struct Redis {
    connection: Connection,
    /// The last entry of the stream that was read.
    entry: String,
}

impl Redis {
    /// Connects, and stands at the beginning of the stream.
    ///
    /// # Errors
    ///
    /// If nobody answers there.
    pub fn connect(url: &str) -> Result<Self> {
        let connection = redis::Client::open(url)?.get_connection_with_timeout(Duration::from_secs(5))?;
        Ok(Redis { connection, entry: "0".to_owned() })
    }
}

impl Transport for Redis {
    fn publish(&mut self, packet: &OutcomePacket) -> Result<()> {
        let mut both = redis::pipe();
        both.cmd("XADD").arg(STREAM).arg("MAXLEN").arg("~").arg(KEPT_COUNT);
        both.arg("*").arg("packet").arg(packet.encoding()).ignore();
        both.set_ex(key(packet.context()), packet.encoding(), KEPT_S).ignore();
        Ok(both.exec(&mut self.connection)?)
    }

    fn receive(&mut self, patience: Duration) -> Result<Vec<OutcomePacket>> {
        let mut options = StreamReadOptions::default().count(BATCH_COUNT);
        // To Redis, zero is for ever.
        if !patience.is_zero() {
            options = options.block(patience.as_millis().max(1) as usize);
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

    /// The latest outcome of the identical problem. Similar ones are found by the router that received them.
    fn look_up(&mut self, context: &str, _: &Policy) -> Result<Vec<OutcomePacket>> {
        let encoding: Option<Vec<u8>> = self.connection.get(key(ContextHash::of(context)))?;
        let packet = encoding.map(|encoding| OutcomePacket::decode(&encoding)).transpose()?;
        Ok(packet.into_iter().collect())
    }
}

fn key(context: ContextHash) -> String {
    format!("outcome:{context}")
}
