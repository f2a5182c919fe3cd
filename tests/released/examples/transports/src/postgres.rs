//! Postgres: outcomes in a table, found by the bits in which their signatures differ.
//!
//! Two signatures are compared by `bit_count` (Postgres 14), row by row; or by the index of pgvector (0.7), if the server
//! has it. Readers are woken by `NOTIFY` and read the table, so whoever was cut off misses nothing.

use std::time::Duration;

use coordination_ceiling::outcome::{Outcome as _, OutcomePacket, Policy, Signature};
use postgres::fallible_iterator::FallibleIterator as _;
use postgres::{Client, NoTls, Row, Statement};

use crate::{Result, Transport};

/// One writer at a time: so outcomes become visible in the order of their ids, and a reader that goes on behind the
/// last id it knows misses none. `NOTIFY` has writers take turns anyway.
const PUBLISH: &str = "
    with turn as materialized (select pg_advisory_xact_lock(512), pg_notify('outcomes', '')),
    problem as (insert into problems select $1::bigint::bit(64) from turn on conflict do nothing)
    insert into outcomes (signature, packet) select $1::bigint::bit(64), $2 from turn";

const RECEIVE: &str = "select id, packet from outcomes where id > $1 order by id limit 1000";

/// The latest outcomes of the problems that differ least, of those that differ in few enough bits. 40 is what pgvector's
/// index looks at by default.
const LOOK_UP: &str = "
    select id, packet
    from (select signature from problems where DISTANCE <= $2::float8 order by DISTANCE limit 40) nearest
    cross join lateral (
        select id, packet from outcomes where signature = nearest.signature order by id desc limit 5
    ) latest";

/// The tables, made by whoever comes first. Its lock is not that of publishing, whose holder may wait for a table.
///
/// Signatures are searched in a table of their own, in which each stands once: it is small, and to the index of pgvector
/// many copies of one would hide all others.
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
    /// The last outcome that was received.
    id: i64,
}

impl Postgres {
    /// Connects, makes the tables if there are none, and stands at their end: what is older is looked up.
    ///
    /// # Errors
    ///
    /// If nobody answers there, or the user may not make tables.
    pub fn connect(url: &str) -> Result<Self> {
        let mut client = Client::connect(url, NoTls)?;
        let has_pgvector: bool = client.query_one(HAS_PGVECTOR, &[])?.get(0);
        let index = if has_pgvector { INDEX } else { "" };
        client.batch_execute(&format!("set client_min_messages = warning; {TABLES} {index} commit;"))?;
        // A crash of the server may cost the last moment's outcomes, and nobody waits for a disk.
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

    fn receive(&mut self, patience: Duration) -> Result<Vec<OutcomePacket>> {
        // One notification for each outcome: those that were received together need not be looked for again.
        self.client.notifications().iter().count()?;
        let mut rows = self.client.query(&self.receive, &[&self.id])?;
        while rows.is_empty() && self.client.notifications().timeout_iter(patience).next()?.is_some() {
            rows = self.client.query(&self.receive, &[&self.id])?;
        }
        self.id = rows.last().map_or(self.id, |row| row.get(0));
        packets(&rows)
    }

    /// The outcomes of all problems that are similar enough; which of them are the best is for the policy to say.
    fn look_up(&mut self, context: &str, policy: &Policy) -> Result<Vec<OutcomePacket>> {
        let bits = Signature::of_context(context).bits().cast_signed();
        let distance_max = (1.0 - policy.similarity_min) * f64::from(Signature::BITS);
        packets(&self.client.query(&self.look_up, &[&bits, &distance_max])?)
    }
}

fn packets(rows: &[Row]) -> Result<Vec<OutcomePacket>> {
    rows.iter().map(|row| Ok(OutcomePacket::decode(row.get(1))?)).collect()
}
