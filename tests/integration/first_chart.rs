//! The ten tests of the first chart's fairness. Those on its own points read the committed runs.

use std::collections::BTreeMap;
use std::fs;

use ceiling_core::metrics::MetricKey;
use ceiling_numbers::{RateUnit, rounded};
use ceiling_testing::{first_or_all, in_repository, sized, two_forms};
use ceiling_wording::notation::Notation;
use ceiling_wording::outlook::tasks;
use toml::{Table, Value};

use crate::sweep::{Sweep, load_file};

const CHART: &str = "coordination_ceiling";
const CONTROLS: &str = "ceiling_controls";
const LINES: [&str; 4] = [
    "hub in one process",
    "128 processes + 1 database",
    "128 processes + 16 databases",
    "16 databases + outcome routing",
];
const THROUGHPUT: &str = "throughput_hz";

/// Runs that are long enough for a throughput.
const SHORT: [&str; 6] =
    ["replicates=1", "duration=75 s", "warm_up=45 s", "drain=0 s", "expect=[]", "claim=[]"];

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

/// The throughput of one line of the chart with other settings.
fn throughput(line: usize, agent_count: u32, settings: &[&str]) -> f64 {
    let agents = format!("agents=[{agent_count}]");
    let mut loaded = load_file(&format!("{CHART}.toml"), &[&SHORT[..], &[&agents], settings].concat());
    loaded.scenario.topologies = vec![loaded.scenario.topologies[line].clone()];
    Sweep::unreduced(loaded).mean(LINES[line], agent_count, MetricKey::Throughput)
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
fn neighboring_lines_differ_in_one_setting() {
    let settings = |topology: &Value| {
        let database = &topology["database"];
        [topology.get("coordination"), database.get("cores"), database.get("count"), topology.get("learning")]
            .map(Option::<&Value>::cloned)
    };
    let all = topologies(CHART);
    assert_eq!(all.iter().map(|one| one["name"].as_str().unwrap()).collect::<Vec<_>>(), LINES);
    for pair in all.windows(2) {
        let [one, next] = [settings(&pair[0]), settings(&pair[1])];
        assert_eq!(one.iter().zip(&next).filter(|(one, next)| one != next).count(), 1, "{pair:?}");
    }
    let known = ["name", "color", "coordination", "database", "learning"];
    assert!(
        all.iter().flat_map(|one| one.as_table().unwrap().keys()).all(|key| known.contains(&key.as_str()))
    );
}

#[test]
fn all_lines_pay_the_same_cpu_time_per_result() {
    let scenario = load_file(&format!("{CHART}.toml"), &[]).scenario;
    let costs =
        |index: usize| format!("{:?}", scenario.cpu_of(&scenario.topologies[index]).map(|cpu| cpu.database));
    let cpu_s = |line| mean(CHART, line, 250, "cluster_cpu_s_per_task");
    for (index, line) in LINES.into_iter().enumerate() {
        assert_eq!(costs(index), costs(0));
        // Routing adds its searches.
        assert_within(0.03, cpu_s(line), cpu_s(LINES[0]));
    }
}

#[test]
fn unsaturated_lines_without_sharing_agree() {
    for (line, agent_counts) in [(0, &[30, 100][..]), (1, &[30, 100, 250, 750, 1_800])] {
        for count in agent_counts {
            assert_within(
                0.02,
                mean(CHART, LINES[line], *count, THROUGHPUT),
                mean(CHART, LINES[2], *count, THROUGHPUT),
            );
        }
    }
}

#[test]
fn each_plateau_is_cores_divided_by_cost_and_no_other_resource_moves_it() {
    let loaded = load_file(&format!("{CHART}.toml"), &[]);
    let (preset, history) = loaded.measured_hub(0).unwrap();
    let plateaus = [1.0 / preset.cpu_at(history).as_s(), 8.0 / preset.database_at(history).unwrap().as_s()];
    let doubled = ["topology[0].database.cores=16", "topology[1].coordination.hub.cores=256"];
    for (line, plateau) in plateaus.into_iter().enumerate() {
        assert_within(0.02, mean(CHART, LINES[line], 10_000, THROUGHPUT), plateau);
        assert_within(0.02, throughput(line, 4_000, &doubled), plateau);
    }
}

#[test]
fn routing_moves_neither_plateau() {
    let routing = "topology[0].learning={ outcome_routing = { route = 'topic', mode = 'pull' } }";
    assert_within(0.02, throughput(0, 1_000, &[routing]), mean(CHART, LINES[0], 10_000, THROUGHPUT));
    assert_within(
        0.02,
        mean(CONTROLS, "1 database + routing", 10_000, THROUGHPUT),
        mean(CHART, LINES[1], 10_000, THROUGHPUT),
    );
}

#[test]
fn a_store_and_routing_without_a_hub_match_the_top_line() {
    for count in [1_000, 2_500, 10_000] {
        for control in ["16 databases + shared store", "routing without a hub"] {
            assert_within(
                0.05,
                mean(CONTROLS, control, count, THROUGHPUT),
                mean(CONTROLS, LINES[3], count, THROUGHPUT),
            );
        }
    }
    assert_within(
        0.01,
        mean(CONTROLS, LINES[3], 10_000, THROUGHPUT),
        mean(CHART, LINES[3], 10_000, THROUGHPUT),
    );
}

#[test]
fn the_order_holds_for_all_presets_of_queries_and_checkpoints() {
    two_forms!();
    let queries = ["assistant", "factual_questions", "search_log"]
        .map(|name| format!("workload.queries.preset={name}"));
    let results = ["langgraph_agent_postgres", "langgraph_agent_postgres_exit", "temporal"];
    let results = results.map(|name| format!("workload.result.preset={name}"));
    for setting in first_or_all(queries).chain(first_or_all(results)) {
        let all = [0, 1, 2, 3].map(|line| throughput(line, sized(600, 10_000), &[&setting]));
        assert!(all.windows(2).all(|pair| pair[1] >= 0.98 * pair[0]), "{setting}: {all:?}");
    }
}

#[test]
fn every_point_is_simulated_and_no_latency_is_censored() {
    let scenario = load_file(&format!("{CHART}.toml"), &[]).scenario;
    let runs = runs(CHART);
    assert_eq!(runs.len(), LINES.len() * scenario.agent_counts.len() * scenario.replicate_count as usize);
    assert!(runs.iter().all(|run| run["status"] == "complete"));
}

#[test]
fn each_label_names_its_metric_and_has_the_number_of_the_results() {
    let chart = text(&format!("results/{CHART}/ceiling.svg"));
    let rate = |line| {
        format!(">{} with 10,000 agents<", tasks(mean(CHART, line, 10_000, THROUGHPUT), RateUnit::PerSecond))
    };
    let manifest: serde_json::Value =
        serde_json::from_str(&text(&format!("results/{CHART}/manifest.json"))).unwrap();
    let verdicts = manifest["answer"].as_str().unwrap().split("supports about ").skip(1);
    let ceilings: Vec<String> =
        verdicts.map(|text| format!(">ceiling: {})<", text.split(')').next().unwrap())).collect();
    assert_eq!(ceilings.len(), 2);
    let names =
        ["Completed work, tasks/s", "Latency", "Hub CPU", "Avoidable work", "redundant", "Synthesis paths"];
    let causes = ["cause: hub CPU", "cause: database CPU", "Dividing the hub lifts its ceiling"];
    let fixed = names.into_iter().chain(causes).map(str::to_owned);
    for label in fixed.chain(ceilings).chain([rate(LINES[2]), rate(LINES[3])]) {
        assert!(chart.contains(&label), "{label}");
    }
}

#[test]
fn reuse_never_appears_without_its_wrong_answers() {
    let percent = |column| Notation::Percent.number(rounded(mean(CHART, LINES[3], 10_000, column), 2), 2);
    let label =
        format!(">{} of answers reused, {} wrong<", percent("reuse_ratio"), percent("wrong_by_reuse_ratio"));
    assert!(text(&format!("results/{CHART}/ceiling.svg")).contains(&label), "{label}");
    for scenario in [CHART, CONTROLS] {
        let chart = text(&format!("results/{scenario}/ceiling.svg"));
        assert!(
            chart.lines().filter(|line| line.contains("answers reused")).all(|line| line.contains("% wrong"))
        );
    }
}

#[test]
fn a_design_has_one_color_in_the_gallery() {
    let mut colors = BTreeMap::new();
    for topology in [CHART, CONTROLS, "store_against_routing", "hub_ceiling", "kv_collapse", "human_gate"]
        .into_iter()
        .flat_map(topologies)
    {
        let color = topology["color"].clone();
        assert_eq!(*colors.entry(topology["name"].to_string()).or_insert(color.clone()), color);
    }
}
