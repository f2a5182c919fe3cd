//! Run cache: finished runs that need not be done again, and the keys under which they are found.
//!
//! A run is a pure function of its request, so its key is a hash of the request: two runs with the same key are the same
//! to the last bit. Where the cache is stored is up to the implementation of [`RunCache`].

use blake3::Hasher;
use ceiling_core::kernel::TieOrder;
use ceiling_scenario::{CeilingQuestion, Loaded, Model, Topology};
use ceiling_sim::RunRequest;
use serde::{Deserialize, Serialize};

use super::start::Start;

/// Hash of what of the program's sources decides about figures, when it was built.
pub const SOURCES_BLAKE3: &str = env!("CEILING_SOURCES_BLAKE3");

/// Parts of a scenario that are left out of the hash: no run depends on them, or the key has them in another form (the
/// size, the topology, and when the measuring begins).
const NOT_OF_A_RUN: [&str; 10] = [
    "name",
    "question",
    "agents",
    "replicates",
    "warm_up",
    "sweep",
    "ceiling",
    "expect",
    "claim",
    "topology",
];

/// Stands in for a scenario's own question about ceilings, on which no run depends.
const NO_QUESTION: CeilingQuestion = CeilingQuestion {
    limits: Vec::new(),
    is_stability_asked: false,
    agent_count_max: 0,
    precision: 0.0,
    event_count_max: 0,
};

/// The key of a record in a run cache.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Key(pub [u8; 32]);

/// A cache of finished runs. Called from any thread, in any order.
pub trait RunCache: Sync {
    /// The record under `key`, if there is one.
    fn kept(&self, key: &Key) -> Option<Vec<u8>>;

    /// Adds a record.
    fn keep(&self, key: &Key, bytes: &[u8]);
}

/// Makes the keys of a scenario's runs.
#[derive(Clone, Debug)]
pub(super) struct CacheKeys {
    /// For each topology, a hash of all that its runs have in common.
    topologies: Vec<[u8; 32]>,
}

/// A file that a scenario reads beside itself.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileHash {
    /// Its name.
    pub name: String,
    /// blake3 of its bytes.
    pub blake3: [u8; 32],
}

/// The run cache of a sweep.
#[derive(Clone, Copy)]
pub struct Keeping<'a> {
    /// The cache.
    pub keeper: &'a dyn RunCache,
    /// The files on which its runs depend beside the scenario.
    pub files: &'a [FileHash],
}

impl CacheKeys {
    /// For the runs of a scenario that has read `files`; `more` is whatever else they depend on.
    pub(super) fn of(loaded: &Loaded, files: &[FileHash], more: &[String]) -> Self {
        let mut whole =
            toml::Table::try_from(&loaded.file).expect("what was read as TOML can be written as TOML");
        let topologies = whole.get("topology").and_then(toml::Value::as_array).cloned().unwrap_or_default();
        for name in NOT_OF_A_RUN {
            whole.remove(name);
        }
        let mut common = Hasher::new();
        add(&mut common, SOURCES_BLAKE3.as_bytes());
        add(&mut common, whole.to_string().as_bytes());
        for file in files {
            add(&mut common, file.name.as_bytes());
            add(&mut common, &file.blake3);
        }
        more.iter().for_each(|text| add(&mut common, text.as_bytes()));
        let of_topology = |mut topology: toml::Value| {
            if let Some(table) = topology.as_table_mut() {
                table.remove("name");
            }
            let mut hasher = common.clone();
            add(&mut hasher, topology.to_string().as_bytes());
            *hasher.finalize().as_bytes()
        };
        CacheKeys { topologies: topologies.into_iter().map(of_topology).collect() }
    }

    /// For the runs of a scenario that a search has varied, so that there is no file of it: all of the resolved scenario
    /// is hashed.
    pub(super) fn of_resolved(scenario: &Model, files: &[FileHash]) -> Self {
        let of_topology = |topology: &Topology| {
            let alone = scenario.changed(|model| {
                model.name.clear();
                model.question.clear();
                model.agent_counts.clear();
                model.replicate_count = 0;
                model.set_ceiling(NO_QUESTION);
                model.topologies = vec![Topology { name: String::new(), ..topology.clone() }];
            });
            let mut hasher = Hasher::new();
            add(&mut hasher, SOURCES_BLAKE3.as_bytes());
            add(&mut hasher, format!("{alone:?}").as_bytes());
            for file in files {
                add(&mut hasher, &file.blake3);
            }
            *hasher.finalize().as_bytes()
        };
        CacheKeys { topologies: scenario.topologies.iter().map(of_topology).collect() }
    }

    /// The key of a run of the topology with this index, in which measuring begins at `start`.
    pub(super) fn run_key(&self, topology: usize, request: &RunRequest<'_>, start: Start) -> Key {
        let mut hasher = self.hasher(topology, "run");
        let numbers = [
            u64::from(request.agent_count),
            u64::from(request.replicate),
            start.opens_at.as_ns(),
            u64::from(start.is_steady),
            request.timeline_bin_count as u64,
            u64::from(request.logs_decisions),
        ];
        for number in numbers {
            hasher.update(&number.to_le_bytes());
        }
        add(&mut hasher, format!("{:?}", request.tie_order).as_bytes());
        Key(*hasher.finalize().as_bytes())
    }

    /// The key of the start that `replicate_count` pilot runs of a swarm find.
    pub(super) fn start_key(
        &self,
        topology: usize,
        agent_count: u32,
        replicate_count: u32,
        tie_order: TieOrder,
    ) -> Key {
        let mut hasher = self.hasher(topology, "start");
        hasher.update(&agent_count.to_le_bytes());
        hasher.update(&replicate_count.to_le_bytes());
        add(&mut hasher, format!("{tie_order:?}").as_bytes());
        Key(*hasher.finalize().as_bytes())
    }

    /// A hasher that begins with what the key is for and what the runs of the topology have in common.
    fn hasher(&self, topology: usize, purpose: &str) -> Hasher {
        let mut hasher = Hasher::new();
        add(&mut hasher, purpose.as_bytes());
        add(&mut hasher, &self.topologies[topology]);
        hasher
    }
}

/// Adds a field with its length, so that different lists of fields never give the same bytes.
fn add(hasher: &mut Hasher, field: &[u8]) {
    hasher.update(&(field.len() as u64).to_le_bytes());
    hasher.update(field);
}

#[cfg(test)]
mod tests {
    use ceiling_scenario::ScenarioFile;

    use super::*;

    /// Tables of a scenario on which runs depend, and which are hashed as they are written. A new table belongs here or
    /// in `NOT_OF_A_RUN`.
    const OF_A_RUN: [&str; 13] = [
        "agent",
        "agent_class",
        "budget",
        "drain",
        "duration",
        "fault",
        "knowledge",
        "provider",
        "record",
        "resource",
        "role",
        "seed",
        "workload",
    ];

    #[test]
    fn every_table_of_a_scenario_is_in_the_key_or_taken_out_on_purpose() {
        let schema = schemars::schema_for!(ScenarioFile);
        let properties = schema.get("properties").and_then(|all| all.as_object()).expect("it is a table");
        let mut found: Vec<&str> = properties.keys().map(String::as_str).collect();
        let mut expected: Vec<&str> = OF_A_RUN.into_iter().chain(NOT_OF_A_RUN).collect();
        found.sort_unstable();
        expected.sort_unstable();
        assert_eq!(found, expected);
    }
}
