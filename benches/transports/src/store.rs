//! Generates outcomes, each for a different problem, and loads them into a server.

use std::io::Write as _;

use ceiling_core::random::mixed;
use ceiling_outcome::{ContextHash, Outcome as _, OutcomePacket, PacketParts, Signature};
use postgres::{Client, NoTls};
use transports::{Result, Transport, connect};

/// Returns the text of a problem: 15 words from a vocabulary of 4,096.
pub fn context(problem: u64) -> String {
    let words = (0..15).map(|index| format!("w{}", mixed(problem, index) % 4_096));
    words.collect::<Vec<_>>().join(" ")
}

/// Returns an outcome packet of about 500 bytes for a problem.
pub fn packet(problem: u64) -> Result<OutcomePacket> {
    let context = context(problem);
    let summary: String = context.chars().cycle().take(380).collect();
    Ok(OutcomePacket::from_parts(&PacketParts {
        agent: "agent 47",
        context: ContextHash::of(&context),
        signature: Signature::of_context(&context),
        summary: &summary,
        confidence: 0.9,
        emitted_at_ns: problem,
        time_to_live_ns: None,
        adjustments: &[("table", "gate_records".into()), ("lookback_days", 92.0.into())],
    })?)
}

/// Adds the outcomes of `problems` to the server, and returns a connection to it.
pub fn fill(url: &str, problems: std::ops::Range<u64>) -> Result<Box<dyn Transport>> {
    let mut transport = connect(url)?;
    if url.starts_with("redis") {
        for problem in problems {
            transport.publish(&packet(problem)?)?;
        }
        return Ok(transport);
    }
    // Drop the pgvector index; `connect` rebuilds it. If it fits in memory, that is faster than updating it per row.
    let mut client = Client::connect(url, NoTls)?;
    client.batch_execute("drop index if exists problems_similar")?;
    let mut rows = client.copy_in("copy outcomes (signature, packet) from stdin")?;
    for problem in problems {
        let packet = packet(problem)?;
        write!(rows, "{:064b}\t\\\\x", packet.signature().bits())?;
        packet.encoding().iter().try_for_each(|byte| write!(rows, "{byte:02x}"))?;
        writeln!(rows)?;
    }
    rows.finish()?;
    client.batch_execute("insert into problems select signature from outcomes on conflict do nothing")?;
    let transport = connect(&format!("{url}?options=-c%20maintenance_work_mem%3D1GB"))?;
    client.batch_execute("vacuum analyze")?;
    client.batch_execute("checkpoint")?;
    Ok(transport)
}

/// Returns the pgvector version as a suffix for the server's name, or an empty string if it is not installed.
pub fn extension(url: &str) -> Result<String> {
    if url.starts_with("redis") {
        return Ok(String::new());
    }
    let query = "select extversion from pg_extension where extname = 'vector'";
    let version = Client::connect(url, NoTls)?.query_opt(query, &[])?;
    Ok(version.map_or_else(String::new, |row| format!(", pgvector {}", row.get::<_, &str>(0))))
}
