//! The nine tests of the first chart. Those on its own points read the committed runs.

use std::collections::BTreeMap;
use std::fs;

use ceiling_core::metrics::MetricKey;
use ceiling_testing::{first_or_all, in_repository, sized, two_forms};
use toml::{Table, Value};

use crate::sweep::{Sweep, load_file};

const CHART: &str = "coordination_ceiling";
const LINES: [&str; 4] =
    ["hub, 8 cores", "hub, 1 core", "hub + outcome routing, 1 core", "outcome routing, no hub, 8 cores"];
const HUB: usize = 0;
const SMALL_HUB: usize = 1;
const NO_HUB: usize = 3;
const LARGEST: u32 = 10_000;
const THROUGHPUT: &str = "throughput_hz";
const WINDOW_S: f64 = 60.0;
const ROUTING: &str =
    "topology[0].learning={ outcome_routing = { route = 'topic', mode = 'pull', bucket_packets = 4096 } }";

/// Only a latency needs the drain.
const SHORT: [&str; 4] = ["replicates=1", "drain=0 s", "expect=[]", "claim=[]"];

fn text(path: &str) -> String {
    fs::read_to_string(in_repository(path)).unwrap_or_else(|error| panic!("{path}: {error}"))
}

fn runs(scenario: &str) -> Vec<BTreeMap<String, String>> {
    let table = text(&format!("results/{scenario}/runs.csv"));
    csv::Reader::from_reader(table.as_bytes()).deserialize().map(Result::unwrap).collect()
}

/// The mean of a column over the committed runs of a cell.
fn mean(scenario: &str, topology: &str, agent_count: u32, column: &str) -> f64 {
    let runs = runs(scenario);
    let own =
        runs.iter().filter(|run| run["topology"] == topology && run["agents"] == agent_count.to_string());
    let values: Vec<f64> = own.map(|run| run[column].parse().unwrap()).collect();
    assert!(!values.is_empty(), "{topology} with {agent_count} agents");
    values.iter().sum::<f64>() / values.len() as f64
}

/// Runs one line with other settings, and returns its metrics.
fn measured(line: usize, agent_count: u32, settings: &[&str]) -> impl Fn(MetricKey) -> f64 + use<> {
    let agents = format!("agents=[{agent_count}]");
    let mut loaded = load_file(&format!("{CHART}.toml"), &[&SHORT[..], &[&agents], settings].concat());
    loaded.scenario.topologies = vec![loaded.scenario.topologies[line].clone()];
    let sweep = Sweep::unreduced(loaded);
    move |metric| sweep.mean(LINES[line], agent_count, metric)
}

fn plateau(line: usize, settings: &[&str]) -> f64 {
    measured(line, sized(4_000, LARGEST), settings)(MetricKey::Throughput)
}

/// The texts of the chart.
fn labels() -> Vec<String> {
    let chart = text(&format!("results/{CHART}/ceiling.svg"));
    chart.split("</text>").filter_map(|part| Some(part.rsplit_once('>')?.1.to_owned())).collect()
}

#[track_caller]
fn assert_within(ratio: f64, one: f64, other: f64) {
    assert!((one / other - 1.0).abs() <= ratio, "{one} and {other} differ by more than {ratio}");
}

fn topologies(scenario: &str) -> Vec<Value> {
    let file: Table = text(&format!("scenarios/{scenario}.toml")).parse().unwrap();
    file["topology"].as_array().unwrap().clone()
}

#[test]
fn neighboring_lines_differ_in_one_setting_and_pay_the_same_for_a_result() {
    const SETTINGS: [&str; 3] = ["coordination", "database", "learning"];
    let all = topologies(CHART);
    assert_eq!(all.iter().map(|one| one["name"].as_str().unwrap()).collect::<Vec<_>>(), LINES);
    for pair in all.windows(2) {
        assert_eq!(
            SETTINGS.iter().filter(|key| pair[0].get(**key) != pair[1].get(**key)).count(),
            1,
            "{pair:?}"
        );
    }
    let mut keys = all.iter().flat_map(|one| one.as_table().unwrap().keys());
    assert!(keys.all(|key| SETTINGS.contains(&key.as_str()) || key == "name" || key == "color"));
    let cpu_s = |line| mean(CHART, line, 150, "cluster_cpu_s_per_task");
    for line in LINES {
        // Routing adds its searches.
        assert_within(0.03, cpu_s(line), cpu_s(LINES[HUB]));
    }
}

#[test]
fn the_preset_has_as_many_model_calls_as_a_task() {
    let loaded = load_file(&format!("{CHART}.toml"), &[]);
    assert!(loaded.file.body.is_empty() && loaded.file.workload.workflow.is_none());
    assert_eq!(loaded.file.stated_cpu().measured_hub(HUB).unwrap().0.calls, 1);
}

#[test]
fn every_line_saturates_and_has_a_ceiling_and_no_censored_latency() {
    assert!(LINES.iter().all(|line| mean(CHART, line, LARGEST, MetricKey::BusiestResource.name()) > 0.99));
    assert_eq!(labels().iter().filter(|label| label.contains(" tasks/s (")).count(), LINES.len());
    assert!(runs(CHART).iter().all(|run| run["status"] == "complete"));
}

#[test]
fn the_plateau_of_each_hub_is_the_smallest_capacity_divided_by_its_demand() {
    let loaded = load_file(&format!("{CHART}.toml"), &[]);
    let (preset, history) = loaded.file.stated_cpu().measured_hub(HUB).unwrap();
    let database_hz = 8.0 / preset.database_at(history).unwrap().as_s();
    for (line, cores) in LINES.into_iter().zip([8.0, 1.0, 1.0]) {
        assert_within(
            0.02,
            mean(CHART, line, LARGEST, THROUGHPUT),
            database_hz.min(cores / preset.cpu_at(history).as_s()),
        );
    }
    assert!(
        ["8 cores ÷ 24 ms", "1 core ÷ 24 ms"].iter().all(|law| labels().iter().any(|label| label == law))
    );
}

#[test]
fn equal_cores_give_the_same_plateau_without_a_hub() {
    two_forms!();
    for (hub, setting) in
        first_or_all([(SMALL_HUB, "hosts.cores=1"), (HUB, "hosts.cores=8"), (HUB, "hosts.runs=everything")])
    {
        assert_within(0.1, plateau(NO_HUB, &[setting]), plateau(hub, &[setting]));
    }
}

#[test]
fn sharing_and_shards_leave_the_plateau_and_a_store_reuses_as_much_as_routing() {
    two_forms!();
    let store = "topology[0].learning={ shared_store = {} }";
    let shards = "topology[0].coordination={ sharded_hub = { shards = 8, hub.cores = 1 } }";
    for setting in first_or_all([ROUTING, store, shards]) {
        assert_within(0.02, plateau(HUB, &[setting]), mean(CHART, LINES[HUB], LARGEST, THROUGHPUT));
    }
    let reuse = |setting| measured(HUB, sized(300, LARGEST), &[setting])(MetricKey::Reuse);
    assert!((reuse(store) - reuse(ROUTING)).abs() <= 0.03);
}

/// `robustness::coordination_ceiling` halves and doubles each number, and tries the other queries.
#[test]
fn the_title_survives_other_frameworks_hits_and_arrivals() {
    two_forms!();
    let others = [
        "knowledge.hit=return",
        "workload.arrivals.closed.think=10 s",
        "workload.arrivals={ poisson.rate_per_agent = '0.04 /s' }",
    ];
    let presets: Table = text("crates/scenario/src/hub_presets.toml").parse().unwrap();
    let presets = presets.values().filter_map(Value::as_array).flatten().filter(|one| one.is_table());
    let presets = presets.map(|preset| {
        // A framework that was measured without a database gets the chart's.
        let database = if preset.get("database_ms").is_some() { "" } else { ", database_cpu = '7.6 ms'" };
        format!("workload.result={{ preset = {}{database} }}", preset["name"])
    });
    for setting in first_or_all(others.map(str::to_owned).into_iter().chain(presets)) {
        // With CrewAI, the first task of each agent would outlast the scenario's runs.
        let longer = [setting.as_str(), "duration=15 min", "warm_up=10 min"];
        let settings = if setting.contains("crewai") { &longer[..] } else { &longer[..1] };
        let [hub, routing] = [HUB, NO_HUB].map(|line| measured(line, sized(1_500, LARGEST), settings));
        assert!(hub(MetricKey::Throughput) >= 2.0 * plateau(SMALL_HUB, &[&setting]), "{setting}");
        assert!(
            routing(MetricKey::Throughput) >= 2.0 * plateau(NO_HUB, &[&setting, "hosts.cores=1"]),
            "{setting}"
        );
        assert!(routing(MetricKey::Solves) <= 0.95 * hub(MetricKey::Solves), "{setting}");
        assert!(routing(MetricKey::WrongByReuse) > 0.0, "{setting}");
    }
    // The title claims no tie, and the subtitle names the one other condition.
    let conditions = text(&format!("results/conditions/{CHART}.csv"));
    let others = conditions.lines().filter(|row| row.starts_with("expect") && !row.starts_with("expect[2]"));
    assert_eq!(Vec::from_iter(others), ["expect[3],topology.learning.outcome_routing.mode,push"]);
    assert!(labels().join(" ").contains("Agents pull outcomes."));
}

#[test]
fn paths_never_exceed_the_reuses_in_the_window() {
    for run in runs(CHART) {
        let value = |metric: MetricKey| run[metric.name()].parse::<f64>().unwrap();
        let solve_count = value(MetricKey::Solves) * value(MetricKey::Throughput) * WINDOW_S;
        let reuse_count = solve_count * value(MetricKey::Reuse) / (1.0 - value(MetricKey::Reuse));
        assert!(value(MetricKey::PathsInWindow) <= reuse_count.round(), "{reuse_count} in {run:?}");
    }
}

#[test]
fn the_title_has_no_number_and_reuse_has_its_range_and_its_wrong_answers() {
    let title = load_file(&format!("{CHART}.toml"), &[]).file.title.unwrap();
    let labels = labels();
    assert!(labels.join(" ").contains(&title) && !title.contains(|one: char| one.is_ascii_digit()));
    let pairs: Vec<&[String]> = labels.windows(2).filter(|pair| pair[0].starts_with("reuses ")).collect();
    assert_eq!(pairs.len(), 2);
    for pair in pairs {
        assert!(pair[1].contains("% wrong") && pair.iter().all(|label| label.contains(" to ")), "{pair:?}");
    }
}

#[test]
fn a_design_has_one_color_in_the_gallery() {
    let mut colors = BTreeMap::new();
    for topology in
        [CHART, "ceiling_controls", "store_against_routing", "hub_ceiling", "kv_collapse", "human_gate"]
            .into_iter()
            .flat_map(topologies)
    {
        let color = topology["color"].clone();
        assert_eq!(*colors.entry(topology["name"].to_string()).or_insert(color.clone()), color);
    }
}
