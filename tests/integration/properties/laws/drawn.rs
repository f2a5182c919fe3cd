//! Edits and runs the scenarios on which a law is checked.

use ceiling_core::kernel::{QueueKind, SimTime, TieOrder};
use ceiling_core::metrics::{MetricKey, RunStatus, RunSummary};
use ceiling_fuzz::{DrawnFiles, scenario_texts};
use ceiling_scenario::Loaded;
use ceiling_scenario::document::Sources;
use ceiling_sim::{RunRequest, run};
use ceiling_testing::{record, sized};
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use toml::{Table, Value};

/// Whether a law holds, or why not. `None` means that it does not apply: an edit has made the scenario invalid, or its work
/// fails.
pub(super) type Verdict = Option<Result<(), String>>;

/// The keys that every law keeps.
const ENVIRONMENT: [&str; 5] = ["seed", "agent", "hosts", "topology", "workload.result"];

/// The keys that are valid only with work that a law replaces.
const OF_OTHER_WORK: [&str; 5] =
    ["context", "look_back", "specialisation", "cpu_growth", "database_cpu_growth"];

/// The keys that give cores, units or quota.
const CAPACITIES: [&str; 12] = [
    "cores",
    "root_cores",
    "units",
    "staff",
    "concurrency",
    "max_running",
    "kv_tokens",
    "requests_per_minute",
    "tokens_per_minute",
    "input_tokens_per_minute",
    "output_tokens_per_minute",
    "limit",
];

/// Checks `law` on scenarios from `seed`, until it has applied to enough of them.
pub(super) fn check(seed: u64, law: impl Fn(&Drawn) -> Verdict) {
    let count = sized(12, 1_000);
    let texts = (0..).zip(scenario_texts(90_000 + seed)).take(30 * count);
    let verdicts = texts.filter_map(|(number, text)| Some((number, law(&Drawn::of(&text, number)?)?)));
    let verdicts: Vec<_> = verdicts.take(count).collect();
    let violations: Vec<_> =
        verdicts.iter().filter_map(|(number, one)| Some((number, one.as_ref().err()?))).collect();
    assert_eq!(verdicts.len(), count, "the law applies to too few scenarios");
    assert!(
        violations.is_empty(),
        "{} of {count} violate the law: {:#?}",
        violations.len(),
        &violations[..violations.len().min(8)]
    );
}

pub(super) fn require(holds: bool, violation: String) -> Verdict {
    Some(if holds { Ok(()) } else { Err(violation) })
}

pub(super) fn value(run: &RunSummary, metric: MetricKey) -> Option<f64> {
    run.figures.value(metric)
}

/// A scenario whose `topology` is its first.
#[derive(Clone)]
pub(super) struct Drawn {
    pub(super) table: Table,
    pub(super) random: ChaCha8Rng,
}

impl Drawn {
    fn of(text: &str, number: u64) -> Option<Drawn> {
        let mut table: Table = text.parse().ok()?;
        let topology = table.get("topology")?.get(0)?.clone();
        table.insert("topology".to_owned(), topology);
        Some(Drawn { table, random: ChaCha8Rng::seed_from_u64(number) })
    }

    /// The scenario with only its environment and these keys, which may be in a table.
    pub(super) fn keeping(&self, paths: &[&str]) -> Drawn {
        let mut table = Table::new();
        for path in ENVIRONMENT.iter().chain(paths) {
            let mut keys = path.split('.');
            let value = keys.next().and_then(|key| self.table.get(key));
            let Some(value) = keys.fold(value, |value, key| value?.get(key)) else { continue };
            let nested = path
                .rsplit('.')
                .fold(value.clone(), |inner, key| Table::from_iter([(key.to_owned(), inner)]).into());
            merge(&mut table, nested.as_table().expect("a path has a key").clone());
        }
        Drawn { table, ..self.clone() }.without(&OF_OTHER_WORK)
    }

    /// The scenario without the keys of these names, in any table.
    pub(super) fn without(&self, names: &[&str]) -> Drawn {
        let mut edited = self.clone();
        visit(&mut edited.table, &mut |table| table.retain(|key, _| !names.contains(&key)));
        edited
    }

    /// The scenario with the keys of `text`.
    pub(super) fn with(&self, text: &str) -> Drawn {
        let mut edited = self.clone();
        merge(&mut edited.table, text.parse().expect("the edit is TOML"));
        edited
    }

    /// The scenario with more of one of its capacities, after the key of that.
    pub(super) fn with_more_capacity(&mut self) -> Option<(&'static str, Drawn)> {
        let mut present = Vec::new();
        // The `max_running` of a spawn is an amount of work.
        let mut base = self.without(&["body"]);
        visit(&mut base.table, &mut |table| {
            present.extend(CAPACITIES.iter().filter(|key| table.contains_key(**key)));
        });
        let key: &'static str = present.choose(&mut self.random).copied()?;
        let fraction = f64::from(self.random.random_range(1..10)) / 10.0;
        let mut larger = base;
        visit(&mut larger.table, &mut |table| match table.get_mut(key) {
            Some(Value::Integer(amount)) => *amount *= 2,
            Some(Value::Float(amount)) => *amount += fraction,
            _ => (),
        });
        let database =
            larger.table["topology"].get_mut("database").and_then(|database| database.get_mut(key));
        if let Some(cores @ Value::Integer(_)) = database {
            *cores = Value::Float(cores.as_integer()? as f64 / 2.0 + fraction);
        }
        larger.table.extend(self.table.get("body").map(|bodies| ("body".to_owned(), bodies.clone())));
        Some((key, larger))
    }

    /// The name of a model that a body can call.
    pub(super) fn callee(&self) -> String {
        let name = self.table.get("model").and_then(|models| models.get(0)?.get("name")?.as_str());
        name.unwrap_or("provider").to_owned()
    }

    pub(super) fn has_messages(&self) -> bool {
        let strategy = self.table["topology"].get("coordination");
        ["independent", "shared_list"]
            .iter()
            .all(|name| strategy.is_none_or(|table| table.get(name).is_none()))
    }

    pub(super) fn knows_priority(&self) -> bool {
        self.table["topology"].get("coordination").is_none_or(|table| table.get("event_spine").is_none())
    }

    fn load(&self) -> Option<Loaded> {
        let mut table = self.with("replicates = 1\nbudget.events = 300_000").table;
        table["topology"] = Value::Array(vec![table["topology"].clone()]);
        Loaded::from_sources(Sources::from_text("drawn", table.to_string()), "drawn", &mut DrawnFiles).ok()
    }

    /// Returns `None` if the scenario is invalid, is too large, or loses work.
    pub(super) fn run(&self) -> Option<RunSummary> {
        let scenario = &self.load()?.scenario;
        let request = RunRequest {
            scenario,
            topology: &scenario.topologies[0],
            agent_count: scenario.agents.of_first_cell(),
            replicate: 0,
            opens_at: SimTime::ZERO + scenario.horizon.warm_up.unwrap_or_default(),
            timeline_bin_count: 0,
            logs_decisions: false,
            queue_kind: QueueKind::Auto,
            tie_order: TieOrder::Schedule,
        };
        let summary = run(&request).expect("the conservation checks hold");
        record(summary.digest);
        Some(summary).filter(|summary| summary.status != RunStatus::Unstable && summary.counts.lost == 0)
    }
}

fn merge(table: &mut Table, added: Table) {
    for (key, value) in added {
        match (table.get_mut(&key), value) {
            (Some(Value::Table(inner)), Value::Table(added)) => merge(inner, added),
            (_, value) => _ = table.insert(key, value),
        }
    }
}

/// Calls `change` with each table.
fn visit(table: &mut Table, change: &mut impl FnMut(&mut Table)) {
    change(table);
    for (_, value) in table.iter_mut() {
        let values = match value {
            Value::Array(values) => values.as_mut_slice(),
            value => std::slice::from_mut(value),
        };
        values.iter_mut().filter_map(Value::as_table_mut).for_each(|inner| visit(inner, change));
    }
}
