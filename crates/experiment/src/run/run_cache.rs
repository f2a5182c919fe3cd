//! The interface of the run cache, and the computation of its keys.
//!
//! A run is a pure function of its request, so its key is a hash of the request, and runs with the same key are
//! bit-identical. The implementation of [`RunCache`] decides where entries are stored.

use blake3::Hasher;
use ceiling_core::kernel::TieOrder;
use ceiling_scenario::{CeilingQuestion, Loaded, Topology};
use ceiling_sim::RunRequest;
use serde::{Deserialize, Serialize};

use super::Plan;
use super::start::Start;

/// The build-time hash of the source files that affect results.
pub const SOURCES_BLAKE3: &str = env!("CEILING_SOURCES_BLAKE3");

/// The scenario keys that are excluded from the hash. They either do not affect runs, or enter the cache key in another
/// form (the agent count, the topology and the warm-up).
const UNHASHED_KEYS: [&str; 15] = [
    "recovery",
    "range",
    "title",
    "name",
    "origin",
    "question",
    "agents",
    "replicates",
    "warm_up",
    "sweep",
    "ceiling",
    "require",
    "expect",
    "claim",
    "topology",
];

/// A placeholder for the scenario's `[ceiling]` settings, which do not affect runs.
const NO_QUESTION: CeilingQuestion = CeilingQuestion {
    limits: Vec::new(),
    is_stability_asked: false,
    agent_count_max: 0,
    precision: 0.0,
    event_count_max: 0,
    recovery: None,
};

/// The key of an entry in a run cache.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Key(pub [u8; 32]);

/// A cache of finished runs. Called from any thread, in any order.
pub trait RunCache: Sync {
    /// Returns the entry for `key`, if there is one.
    fn kept(&self, key: &Key) -> Option<Vec<u8>>;

    /// Stores an entry.
    fn keep(&self, key: &Key, bytes: &[u8]);
}

/// Computes the cache keys of a scenario's runs.
#[derive(Clone, Debug)]
pub(super) struct CacheKeys {
    /// For each topology, a hash of the inputs that all its runs have in common.
    topologies: Vec<[u8; 32]>,
}

/// The hash of an external file that a scenario reads.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileHash {
    /// The file name.
    pub name: String,
    /// The BLAKE3 hash of the contents.
    pub blake3: [u8; 32],
}

/// A run cache, and the external files that its keys must cover.
#[derive(Clone, Copy)]
pub struct Keeping<'a> {
    /// The cache.
    pub keeper: &'a dyn RunCache,
    /// The external files that the runs depend on.
    pub files: &'a [FileHash],
}

impl CacheKeys {
    /// Creates the keys for a scenario that reads `files`. `more` lists any other inputs that affect its runs.
    pub(super) fn of(loaded: &Loaded, files: &[FileHash], more: &[String]) -> Self {
        let mut whole = loaded.file.to_table();
        let topologies = whole.get("topology").and_then(toml::Value::as_array).cloned().unwrap_or_default();
        for name in UNHASHED_KEYS {
            whole.remove(name);
        }
        let mut common = Hasher::new();
        add(&mut common, SOURCES_BLAKE3.as_bytes());
        add(&mut common, whole.to_string().as_bytes());
        add(
            &mut common,
            &[loaded.scenario.agents.are_as_needed().into(), loaded.scenario.horizon.chosen as u8],
        );
        for file in files {
            add(&mut common, file.name.as_bytes());
            add(&mut common, &file.blake3);
        }
        more.iter().for_each(|text| add(&mut common, text.as_bytes()));
        let topology_hash = |mut topology: toml::Value| {
            // A measurement can select a topology by its name.
            if let Some(table) = topology.as_table_mut().filter(|_| loaded.file.measured.is_empty()) {
                table.remove("name");
            }
            let mut hasher = common.clone();
            add(&mut hasher, topology.to_string().as_bytes());
            *hasher.finalize().as_bytes()
        };
        CacheKeys { topologies: topologies.into_iter().map(topology_hash).collect() }
    }

    /// Creates the keys for a scenario that a search has modified. It has no source file, so the resolved scenario is
    /// hashed.
    pub(super) fn of_resolved(Plan { scenario, cells }: &Plan<'_>, files: &[FileHash]) -> Self {
        // Results that grow in one topology stagger the sessions of all.
        let cpu_times: Vec<_> = scenario.cpu_times().collect();
        let topology_hash = |(index, topology): (usize, &Topology)| {
            // Hashing a large catalog takes milliseconds, so only the topologies that run get a hash.
            if cells.iter().all(|cell| cell.topology != index) {
                return [0; 32];
            }
            let normalized = scenario.changed(|copy| {
                copy.name.clear();
                copy.question.clear();
                // The key of each run has its count.
                copy.agents.set_count(0);
                copy.replicate_count = 0;
                copy.states_replicates = false;
                copy.ceiling = CeilingQuestion { recovery: copy.ceiling.recovery.take(), ..NO_QUESTION };
                // A measurement can select a topology by its name. The ignored features only cause notes.
                let name = if cpu_times.is_empty() { String::new() } else { topology.name.clone() };
                copy.topologies = vec![Topology { name, ignored: Vec::new(), ..topology.clone() }];
            });
            let mut hasher = Hasher::new();
            add(&mut hasher, SOURCES_BLAKE3.as_bytes());
            add(&mut hasher, format!("{normalized:?}{cpu_times:?}").as_bytes());
            for file in files {
                add(&mut hasher, &file.blake3);
            }
            *hasher.finalize().as_bytes()
        };
        CacheKeys { topologies: scenario.topologies.iter().enumerate().map(topology_hash).collect() }
    }

    /// Returns the key of a run of the topology with index `topology`, whose measurement begins at `start`.
    pub(super) fn run_key(&self, topology: usize, request: &RunRequest<'_>, start: Start) -> Key {
        let mut hasher = self.hasher(topology, "run");
        let numbers = [
            u64::from(request.agent_count),
            u64::from(request.replicate),
            start.opens_at.as_ns(),
            request.scenario.length().closes_at(request.agent_count).as_ns(),
            request.scenario.length().paths_span().unwrap_or_default().as_ns(),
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

    /// Returns the key of the warm-up that `replicate_count` pilot runs detect.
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

    /// Returns a hasher initialized with the key's purpose and the topology's hash.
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

    /// The scenario keys that affect runs, and are hashed as written. Every new key must be added here or to
    /// `UNHASHED_KEYS`.
    const HASHED_KEYS: [&str; 24] = [
        "hosts",
        "limits",
        "inbox",
        "measured",
        "recording",
        "admission",
        "body",
        "model",
        "quota",
        "route",
        "session",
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
    fn every_scenario_key_is_hashed_or_explicitly_excluded() {
        let schema = schemars::schema_for!(ScenarioFile);
        let properties = schema.get("properties").and_then(|all| all.as_object()).expect("it is a table");
        let mut found: Vec<&str> = properties.keys().map(String::as_str).collect();
        let mut expected: Vec<&str> = HASHED_KEYS.into_iter().chain(UNHASHED_KEYS).collect();
        found.sort_unstable();
        expected.sort_unstable();
        assert_eq!(found, expected);
    }
}
