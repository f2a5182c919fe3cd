//! A transport that stores outcomes in a Postgres table, and searches them by the Hamming distance of their signatures.
//!
//! The search uses a pgvector index (version 0.7 or later) if available, and otherwise scans all signatures with
//! `bit_count` (Postgres 14 or later). `NOTIFY` only wakes readers, which then read the table, so a missed notification
//! does not lose an outcome.

use std::time::Duration;

use ceiling_outcome::{Outcome as _, OutcomePacket, Policy, Signature};
use postgres::fallible_iterator::FallibleIterator as _;
use postgres::{Client, NoTls, Row, Statement};

use crate::{Result, Transport};

/// The advisory lock serializes writers, so outcomes become visible in ID order and a reader that resumes after its
/// last ID misses none. `NOTIFY` serializes writers anyway.
const PUBLISH: &str = "
    with turn as materialized (select pg_advisory_xact_lock(512), pg_notify('outcomes', '')),
    problem as (insert into problems select $1::bigint::bit(64) from turn on conflict do nothing)
    insert into outcomes (signature, packet) select $1::bigint::bit(64), $2 from turn";

const RECEIVE: &str = "select id, packet from outcomes where id > $1 order by id limit 1000";

/// Selects the five latest outcomes of each of the 40 nearest problems within the maximum distance. By default, a
/// pgvector index examines 40 candidates.
const LOOK_UP: &str = "
    select id, packet
    from (select signature from problems where DISTANCE <= $2::float8 order by DISTANCE limit 40) nearest
    cross join lateral (
        select id, packet from outcomes where signature = nearest.signature order by id desc limit 5
    ) latest";

/// Creates the tables if they do not exist. This uses a different lock than publishing, because a publisher may be
/// waiting for a table while it holds its lock.
///
/// Each distinct signature is stored once in `problems`. This keeps the searched table small, and prevents duplicates
/// of one signature from crowding all others out of the pgvector results.
const TABLES: &str = "
    begin;
    select pg_advisory_xact_lock(511);
    create table if not exists problems (signature bit(64) primary key);
    create table if not exists outcomes (
        id bigint generated always as identity primary key,
        signature bit(64) not null,
        packet bytea not null
    );
    create index if not exists outcomes_signature on outcomes (signature, id);";

const INDEX: &str = "
    create extension if not exists vector;
    create index if not exists problems_similar on problems using hnsw (signature bit_hamming_ops);";

const HAS_PGVECTOR: &str = "
    select exists (select from pg_available_extensions
        where name = 'vector' and string_to_array(default_version, '.')::int[] >= '{0,7}')";

/// A connection to Postgres 14 or later.
pub struct Postgres {
    client: Client,
    publish: Statement,
    receive: Statement,
    look_up: Statement,
    /// The ID of the last outcome received.
    id: i64,
}

impl Postgres {
    /// Connects and creates the tables if necessary. `receive` returns only newer outcomes; use `look_up` for older
    /// ones.
    ///
    /// # Errors
    ///
    /// Fails if the server is unreachable or the user is not allowed to create tables.
    pub fn connect(url: &str) -> Result<Self> {
        let mut client = Client::connect(url, NoTls)?;
        let has_pgvector: bool = client.query_one(HAS_PGVECTOR, &[])?.get(0);
        let index = if has_pgvector { INDEX } else { "" };
        client.batch_execute(&format!("set client_min_messages = warning; {TABLES} {index} commit;"))?;
        // Commits do not wait for the disk, so a server crash may lose the most recent outcomes.
        client.batch_execute("set synchronous_commit = off; listen outcomes;")?;
        let distance = if has_pgvector {
            "(signature <~> $1::bigint::bit(64))"
        } else {
            "bit_count(signature # $1::bigint::bit(64))"
        };
        Ok(Postgres {
            publish: client.prepare(PUBLISH)?,
            receive: client.prepare(RECEIVE)?,
            look_up: client.prepare(&LOOK_UP.replace("DISTANCE", distance))?,
            id: client.query_one("select coalesce(max(id), 0) from outcomes", &[])?.get(0),
            client,
        })
    }
}

impl Transport for Postgres {
    fn publish(&mut self, packet: &OutcomePacket) -> Result<()> {
        let bits = packet.signature().bits().cast_signed();
        self.client.execute(&self.publish, &[&bits, &packet.encoding()])?;
        Ok(())
    }

    fn receive(&mut self, timeout: Duration) -> Result<Vec<OutcomePacket>> {
        // Discard pending notifications, since the query below fetches their outcomes.
        self.client.notifications().iter().count()?;
        let mut rows = self.client.query(&self.receive, &[&self.id])?;
        while rows.is_empty() && self.client.notifications().timeout_iter(timeout).next()?.is_some() {
            rows = self.client.query(&self.receive, &[&self.id])?;
        }
        self.id = rows.last().map_or(self.id, |row| row.get(0));
        packets(&rows)
    }

    /// Returns recent outcomes of sufficiently similar problems. The router's policy ranks them later.
    fn look_up(&mut self, context: &str, policy: &Policy) -> Result<Vec<OutcomePacket>> {
        let bits = Signature::of_context(context).bits().cast_signed();
        let distance_max = (1.0 - policy.similarity_min) * f64::from(Signature::BITS);
        packets(&self.client.query(&self.look_up, &[&bits, &distance_max])?)
    }
}

fn packets(rows: &[Row]) -> Result<Vec<OutcomePacket>> {
    rows.iter().map(|row| Ok(OutcomePacket::decode(row.get(1))?)).collect()
}
