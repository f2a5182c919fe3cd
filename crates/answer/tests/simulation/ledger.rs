//! Ties every key that states a CPU time to the ledger of a run.

use ceiling_core::metrics::MetricKey;

use crate::sweep::Sweep;

const SCENARIO: &str = r#"
agents = [24]
replicates = 1
duration = "60 s"
warm_up = "5 s"
role = [{ name = "first", share = 1 }, { name = "second", count = 2 }]
workload.arrivals.poisson.rate = "4 /s"
workload.problems.count = 50
workload.result = { cpu = "1 ms", database_cpu = "1 ms" }
workload.workflow.step = [
  { name = "a", role = "first" },
  { name = "b", role = "second", after = ["a"], solve = "50 ms" },
]
topology = [{ name = "only", coordination.hub = { heartbeat_interval = "5 s" } }]
"#;

/// The table and the name of each duration that the reference describes as CPU time.
fn cpu_keys() -> Vec<(&'static str, &'static str)> {
    let mut keys = Vec::new();
    for line in include_str!("../../../../docs/reference/keys.md").lines() {
        match line.split(" | ").collect::<Vec<_>>()[..] {
            [key, kind, _, description] if kind.starts_with("duration") && description.contains("CPU") => {
                let path = key.split('`').nth(1).expect("a row starts with the path of its key");
                keys.push(path.rsplit_once('.').expect("a CPU time is in a table"));
            }
            _ => (),
        }
    }
    keys
}

/// The sum of the ledger with `time` as the value of a key.
fn demand_s(table: &str, key: &str, time: &str) -> f64 {
    let mut settings = match table.split('.').collect::<Vec<_>>()[..] {
        ["body", "do"] => vec![format!("body=[{{ name = 'a', do = [{{ {key} = '{time}' }}] }}]")],
        ["knowledge"] => vec!["topology[0].learning={ shared_store = {} }".to_owned()],
        ["topology", plane, strategy] if strategy != "hub" => {
            vec![format!("topology[0].{plane}={{ {strategy} = {{}} }}")]
        }
        _ if key == "connect" => vec!["fault=[{ of = 'agents', at = '20 s', duration = '1 s' }]".to_owned()],
        _ => Vec::new(),
    };
    settings.extend((table != "body.do").then(|| format!("{table}.{key}='{time}'")));
    let sweep = Sweep::of_text(SCENARIO, &settings.iter().map(String::as_str).collect::<Vec<_>>());
    let figures = &sweep.summaries().next().expect("there is one run").figures;
    let sum_s: f64 = figures.cpu().demands.iter().map(|demand| demand.cpu_s).sum();
    let total_s = figures.value(MetricKey::ClusterCpu).expect("tasks complete");
    assert!((sum_s / total_s - 1.0).abs() < 1e-9, "{table}.{key}: the ledger has {sum_s} s of {total_s} s");
    sum_s
}

#[test]
fn every_key_with_a_cpu_time_adds_to_the_ledger() {
    let keys = cpu_keys();
    assert!(keys.len() >= 35, "{keys:?}");
    for (table, key) in keys {
        let added_s = demand_s(table, key, "5 ms") - demand_s(table, key, "1 ms");
        assert!(added_s > 1e-4, "{table}.{key} adds {added_s} s");
    }
}
