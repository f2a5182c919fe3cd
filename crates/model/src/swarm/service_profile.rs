//! The measured costs of real servers per outcome or event, for planes that model such a server.
//!
//! All values except Kafka's come from `benches/transports/run`, and are also listed in docs/performance.md. They are
//! the server's CPU time per request, with one client at a time, over loopback, and with outcome packets of 500 bytes.
//! The cost per KiB is added to them.

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::Distribution;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A real server whose costs were measured.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum ServiceProfile {
    /// Redis 7.0.15 without replicas or persistence, using a stream and one key per context. Measured in December 2026
    /// on a shared machine with two cores (AMD EPYC).
    Redis,
    /// PostgreSQL 15.18 without replicas, using sequential scans and `NOTIFY`. Measured in December 2026 on a shared
    /// machine with two cores (AMD EPYC).
    Postgres,
    /// PostgreSQL 18.6 with a pgvector 0.8.1 (HNSW) index on the outcomes. Otherwise the same as `postgres`.
    Pgvector,
    /// Apache Kafka with three replicas. The values are published ones, not measured for this project: a cloud provider
    /// specifies 150,000 messages of 1 KB per second for a broker with 8 cores, and a vendor's benchmark reports an
    /// end-to-end latency of 5 ms at the 99th percentile. A delivery is assumed to cost as much as a publish.
    Kafka,
}

impl ServiceProfile {
    /// All profiles.
    pub const ALL: [ServiceProfile; 4] =
        [ServiceProfile::Redis, ServiceProfile::Postgres, ServiceProfile::Pgvector, ServiceProfile::Kafka];

    /// The server's CPU time to receive and store an outcome, when it already holds 262,144 outcomes.
    pub const fn publish(self) -> SimDuration {
        SimDuration::from_us(match self {
            ServiceProfile::Redis => 33,
            ServiceProfile::Postgres => 160,
            ServiceProfile::Pgvector => 3_708,
            // 8 cores ÷ 150,000 /s, by support.huaweicloud.com/intl/en-us/productdesc-kafka/Kafka-specification.html
            ServiceProfile::Kafka => 53,
        })
    }

    /// The server's CPU time to deliver an outcome to one waiting reader, including that reader's next wait.
    pub const fn deliver(self) -> SimDuration {
        SimDuration::from_us(match self {
            ServiceProfile::Redis => 35,
            ServiceProfile::Postgres => 363,
            ServiceProfile::Pgvector => 330,
            ServiceProfile::Kafka => 53,
        })
    }

    /// The server's CPU time to look up a problem among `outcome_count` outcomes, or `None` if it does not support
    /// lookups. Redis finds only the identical problem, and Postgres finds all similar ones. The time is piecewise
    /// linear through the measured points.
    pub fn look_up(self, outcome_count: u64) -> Option<SimDuration> {
        // In microseconds, at each of `MEASURED_SIZES`.
        let measured = match self {
            ServiceProfile::Redis => [18.0, 18.0, 18.0],
            ServiceProfile::Postgres => [419.0, 2_354.0, 55_758.0],
            ServiceProfile::Pgvector => [236.0, 599.0, 1_470.0],
            // A log can only be read sequentially from an offset.
            ServiceProfile::Kafka => return None,
        };
        let from = usize::from(outcome_count as f64 > MEASURED_SIZES[1]);
        let slope = (measured[from + 1] - measured[from]) / (MEASURED_SIZES[from + 1] - MEASURED_SIZES[from]);
        let us = measured[from] + slope * (outcome_count as f64 - MEASURED_SIZES[from]);
        Some(SimDuration::from_s(us / 1e6))
    }

    /// The replication delay between storing an outcome and making it visible to readers, excluding CPU time. It is
    /// zero without replicas.
    pub const fn replication(self) -> Distribution<SimDuration> {
        match self {
            ServiceProfile::Redis | ServiceProfile::Postgres | ServiceProfile::Pgvector => {
                Distribution::Constant(SimDuration::ZERO)
            }
            // The remainder of the 5 ms after the default costs of sending, the network and handling. The 5 ms are from
            // developer.confluent.io/learn/kafka-performance
            ServiceProfile::Kafka => Distribution::Exponential { mean: SimDuration::from_us(934) },
        }
    }
}

/// The numbers of stored outcomes at which lookups were measured.
const MEASURED_SIZES: [f64; 3] = [1_000.0, 10_000.0, 262_144.0];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lookup_times_interpolate_between_the_measurements() {
        let us = |profile: ServiceProfile, count| {
            profile.look_up(count).expect("the server supports lookups").as_ns() / 1_000
        };
        assert_eq!(
            [1_000, 10_000, 262_144].map(|count| us(ServiceProfile::Postgres, count)),
            [419, 2_354, 55_758]
        );
        assert_eq!([0, 5_500].map(|count| us(ServiceProfile::Postgres, count)), [204, 1_386]);
        assert_eq!([0, 1_000_000].map(|count| us(ServiceProfile::Redis, count)), [18, 18]);
        assert_eq!(ServiceProfile::Kafka.look_up(1), None);
    }

    #[test]
    fn profiles_serialize_as_their_names() {
        let names =
            ServiceProfile::ALL.map(|profile| serde_json::to_string(&profile).expect("a profile serializes"));
        assert_eq!(names, ["\"redis\"", "\"postgres\"", "\"pgvector\"", "\"kafka\""]);
    }
}
