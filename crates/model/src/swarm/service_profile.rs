//! ServiceProfile: what a real server takes for each outcome or event, for planes that stand for one.
//!
//! The figures of all but Kafka are from `benches/transports/run`, and in docs/performance.md as well: the server's
//! processor time per request, of one client at a time, over loopback, with outcome packets of 500 bytes. A price by the
//! KiB comes on top of them.

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::Distribution;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A real server, by what was measured of it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum ServiceProfile {
    /// Redis 7.0.15 without replicas or persistence: a stream, and a key for each context. Measured in December 2026 on a
    /// shared machine with two cores (AMD EPYC).
    Redis,
    /// PostgreSQL 15.18 without replicas: a table that is searched row by row, and `NOTIFY`. Measured in December 2026 on a
    /// shared machine with two cores (AMD EPYC).
    Postgres,
    /// PostgreSQL 18.6 with an index of pgvector 0.8.1 (HNSW) on the outcomes themselves, and else like `postgres`.
    Pgvector,
    /// Apache Kafka, replicated three times. Not measured here, but from published figures: a cloud's specification has
    /// a broker of 8 cores take 150,000 messages of 1 KB a second, and a vendor's benchmark has 5 ms at the 99th
    /// percentile from the one who publishes to the one who reads. That a delivery costs as much as a publish is assumed.
    Kafka,
}

impl ServiceProfile {
    /// All of them.
    pub const ALL: [ServiceProfile; 4] =
        [ServiceProfile::Redis, ServiceProfile::Postgres, ServiceProfile::Pgvector, ServiceProfile::Kafka];

    /// CPU of the server to take an outcome and keep it, where it has 262,144.
    pub const fn publish(self) -> SimDuration {
        SimDuration::from_us(match self {
            ServiceProfile::Redis => 33,
            ServiceProfile::Postgres => 160,
            ServiceProfile::Pgvector => 3_708,
            // 8 cores ÷ 150,000 /s, by support.huaweicloud.com/intl/en-us/productdesc-kafka/Kafka-specification.html
            ServiceProfile::Kafka => 53,
        })
    }

    /// CPU of the server to hand an outcome to one reader that waits for it, and to let it wait for the next.
    pub const fn deliver(self) -> SimDuration {
        SimDuration::from_us(match self {
            ServiceProfile::Redis => 35,
            ServiceProfile::Postgres => 363,
            ServiceProfile::Pgvector => 330,
            ServiceProfile::Kafka => 53,
        })
    }

    /// CPU of the server to look up what is known of a problem among this many outcomes; nothing if it cannot. Redis finds
    /// the identical problem, Postgres all similar ones. It grows in straight lines through what was measured.
    pub fn look_up(self, outcome_count: u64) -> Option<SimDuration> {
        // In microseconds, at each of `SIZES`.
        let measured = match self {
            ServiceProfile::Redis => [18.0, 18.0, 18.0],
            ServiceProfile::Postgres => [419.0, 2_354.0, 55_758.0],
            ServiceProfile::Pgvector => [236.0, 599.0, 1_470.0],
            // A log is read from one place on.
            ServiceProfile::Kafka => return None,
        };
        let from = usize::from(outcome_count as f64 > SIZES[1]);
        let slope = (measured[from + 1] - measured[from]) / (SIZES[from + 1] - SIZES[from]);
        let us = measured[from] + slope * (outcome_count as f64 - SIZES[from]);
        Some(SimDuration::from_s(us / 1e6))
    }

    /// From keeping an outcome until readers may have it, beyond what takes CPU: nothing without replicas.
    pub const fn replication(self) -> Distribution<SimDuration> {
        match self {
            ServiceProfile::Redis | ServiceProfile::Postgres | ServiceProfile::Pgvector => {
                Distribution::Constant(SimDuration::ZERO)
            }
            // What sending, the wire and handling at their defaults leave of the 5 ms, which are from
            // developer.confluent.io/learn/kafka-performance
            ServiceProfile::Kafka => Distribution::Exponential { mean: SimDuration::from_us(934) },
        }
    }
}

/// How many outcomes the servers had as look-ups were measured.
const SIZES: [f64; 3] = [1_000.0, 10_000.0, 262_144.0];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn look_ups_take_what_was_measured_and_grow_between() {
        let us = |profile: ServiceProfile, count| profile.look_up(count).expect("it can").as_ns() / 1_000;
        assert_eq!(
            [1_000, 10_000, 262_144].map(|count| us(ServiceProfile::Postgres, count)),
            [419, 2_354, 55_758]
        );
        assert_eq!([0, 5_500].map(|count| us(ServiceProfile::Postgres, count)), [204, 1_386]);
        assert_eq!([0, 1_000_000].map(|count| us(ServiceProfile::Redis, count)), [18, 18]);
        assert_eq!(ServiceProfile::Kafka.look_up(1), None);
    }

    #[test]
    fn each_is_written_by_its_name() {
        let names = ServiceProfile::ALL.map(|profile| serde_json::to_string(&profile).expect("it is a name"));
        assert_eq!(names, ["\"redis\"", "\"postgres\"", "\"pgvector\"", "\"kafka\""]);
    }
}
