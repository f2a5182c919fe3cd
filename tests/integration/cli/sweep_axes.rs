//! Tests sweeps with several axes: how their values are combined, filtered, run and charted.

use ceiling_testing::{sized, two_forms};
use insta::assert_snapshot;

use super::{GOOD, Sandbox};

/// A sweep of 3 × 4 values, with some cells skipped.
pub(super) const AXES: &str = r#"
[sweep]
skip = [
    "topology.coordination.hub.cores > 2 and agent.send < 1 ms",
    "CPU to send and to handle = 2 ms and agents = 10",
]

[[sweep.axis]]
key = "topology.coordination.hub.cores"
values = [1, 2, 4]

[[sweep.axis]]
key = ["agent.send", "agent.handle"]
range = { from = "0.25 ms", to = "2 ms", count = 4, scale = "log" }
label = "CPU to send and to handle"
"#;

fn with_axes(axes: &str) -> Sandbox {
    Sandbox::with(format!("{GOOD}{axes}"))
}

fn read_file(sandbox: &Sandbox, directory: &str, name: &str) -> String {
    String::from_utf8(sandbox.contents(directory).remove(name).expect("the file was written"))
        .expect("the file is UTF-8")
}

#[test]
fn cells_are_listed_in_plan_order() {
    let output = with_axes(AXES).ceiling(&["run", "scenario.toml", "--list-cells"]);
    assert_snapshot!(output.data(), @"
    cell  topology.coordination.hub.cores  agent.send = agent.handle  topology  agents  replicates
       0  1                                0.25 ms                    hub            5           2
       1  1                                0.25 ms                    hub           10           2
       2  1                                500 us                     hub            5           2
       3  1                                500 us                     hub           10           2
       4  1                                1 ms                       hub            5           2
       5  1                                1 ms                       hub           10           2
       6  1                                2 ms                       hub            5           2
       7  2                                0.25 ms                    hub            5           2
       8  2                                0.25 ms                    hub           10           2
       9  2                                500 us                     hub            5           2
      10  2                                500 us                     hub           10           2
      11  2                                1 ms                       hub            5           2
      12  2                                1 ms                       hub           10           2
      13  2                                2 ms                       hub            5           2
      14  4                                1 ms                       hub            5           2
      15  4                                1 ms                       hub           10           2
      16  4                                2 ms                       hub            5           2
    ");
}

#[test]
fn list_cells_prints_csv_and_json_and_writes_no_files() {
    let sandbox = with_axes(AXES);
    let list = |format| {
        let output = sandbox.ceiling(&["run", "scenario.toml", "--list-cells", "--format", format]);
        output.data().to_owned()
    };
    let (csv, json) = (list("csv"), list("json"));
    assert_eq!(sandbox.names("."), ["scenario.toml"]);
    let json: serde_json::Value = serde_json::from_str(&json).expect("valid JSON");
    assert_eq!(csv.lines().count(), 1 + json.as_array().map_or(0, Vec::len));
    assert_eq!(csv.lines().last(), Some("16,4,2 ms,hub,5,2"));
    let axes =
        serde_json::json!({ "topology.coordination.hub.cores": "4", "agent.send = agent.handle": "2 ms" });
    assert_eq!(json[16]["axes"], axes);
    assert_eq!((json[16]["cell"].as_u64(), json[16]["agents"].as_u64()), (Some(16), Some(5)));
}

#[test]
fn check_counts_combinations_and_skipped_cells() {
    let output = with_axes(AXES).ceiling(&["check", "scenario.toml", "--quiet"]);
    assert_snapshot!(output.data(), @"scenario.toml: valid, (12 combinations × 1 topology × 2 agent counts − 7 skipped cells) × 2 replicates = 34 runs");
}

#[test]
fn each_cell_matches_a_separate_run_with_its_values_set() {
    two_forms!();
    let sandbox = with_axes(AXES);
    sandbox.write("plain.toml", GOOD);
    let run = ["run", "scenario.toml", "--quiet", "--replicates", "1"];
    for jobs in ["1", "2"] {
        sandbox.ceiling(&[&run[..], &["--out", jobs, "--jobs", jobs]].concat()).data();
    }
    let list = sandbox.ceiling(&["run", "scenario.toml", "--list-cells", "--format", "csv"]);
    let runs = read_file(&sandbox, "1", "runs.csv");
    assert!(runs.starts_with("topology.coordination.hub.cores,agent.send = agent.handle,topology,agents,"));
    let (mut expected, cell_count) = (Vec::new(), sized(2, usize::MAX));
    for cell in list.data().lines().skip(1).take(cell_count) {
        let fields: Vec<&str> = cell.split(',').collect();
        let [_, cores, cpu, _, agents, _] = fields[..] else { panic!("{cell}") };
        let set = [
            format!("topology.coordination.hub.cores={cores}"),
            format!("agent.send={cpu}"),
            format!("agent.handle={cpu}"),
        ];
        let set: Vec<&str> = set.iter().flat_map(|set| ["--set", set]).collect();
        let run = ["run", "plain.toml", "--quiet", "--replicates", "1", "--out", "alone", "--agents", agents];
        sandbox.ceiling(&[&run[..], &set].concat()).data();
        let separate = read_file(&sandbox, "alone", "runs.csv");
        expected.extend(separate.lines().skip(1).map(|row| format!("{cores},{cpu},{row}")));
    }
    assert_eq!(runs.lines().skip(1).take(cell_count).collect::<Vec<&str>>(), expected);
    let without_timing = |directory| {
        let mut contents = sandbox.contents(directory);
        assert!(contents.remove("timing.csv").is_some());
        contents
    };
    assert!(without_timing("1") == without_timing("2"));
}

#[test]
fn charts_have_a_panel_for_each_combination_of_the_other_axes() {
    let sandbox = with_axes(AXES);
    sandbox.ceiling(&["run", "scenario.toml", "--quiet", "--out", "out", "--replicates", "1"]).data();
    let chart = read_file(&sandbox, "out", "latency_mean.svg");
    assert!(chart.contains("CPU to send and to handle = 1 ms"), "{chart}");
    assert!(!chart.contains("CPU to send and to handle = 2 ms"), "this value is skipped for 10 agents");
}

#[test]
fn charts_with_too_many_panels_are_skipped_with_a_note() {
    let more = "\n[[sweep.axis]]\nkey = \"topology.transport.latency\"\nvalues = [\"1 ms\", \"2 ms\"]\n";
    let sandbox = with_axes(&format!("{AXES}{more}"));
    let run = ["run", "scenario.toml", "--out", "out", "--replicates", "1", "--set", "duration=11 s"];
    let output = sandbox.ceiling(&run);
    assert_eq!(output.code, Some(0), "{}", output.stderr);
    let note = output.stderr.lines().find(|line| line.starts_with("no charts"));
    assert_snapshot!(note.unwrap_or_default(), @"no charts: the axes other than `topology.coordination.hub.cores` have more than 6 combinations, and each needs a panel");
    assert!(!sandbox.names("out").iter().any(|name| name.ends_with(".svg")));
}

const ZIPPED: &str = r#"
[sweep]
combine = "zipped"
axis = [
    { key = "agent.send", values = ["1 ms", "2 ms", "3 ms"] },
    { key = "agent.handle", range = { from = "10 us", to = "30 us", step = "10 us" } },
]
"#;

#[test]
fn zipped_axes_pair_their_values_by_position() {
    let sandbox = with_axes(ZIPPED);
    let list = ["run", "scenario.toml", "--agents", "5", "--list-cells", "--format", "csv"];
    assert_snapshot!(sandbox.ceiling(&list).data(), @"
    cell,agent.send,agent.handle,topology,agents,replicates
    0,1 ms,10 us,hub,5,2
    1,2 ms,20 us,hub,5,2
    2,3 ms,30 us,hub,5,2
    ");
    sandbox.ceiling(&["run", "scenario.toml", "--quiet", "--agents", "5", "--out", "out"]).data();
    assert!(read_file(&sandbox, "out", "latency.svg").contains("agent.send"));
}

#[test]
fn only_runs_the_cells_that_match_any_condition() {
    let only = "\n[sweep]\nonly = [\"agent.send = 2000 us\", \"agents > 5\"]\n[[sweep.axis]]\nkey = \"agent.send\"\n\
                values = [\"1 ms\", \"2 ms\"]\n";
    let output = with_axes(only).ceiling(&["run", "scenario.toml", "--list-cells", "--format", "csv"]);
    let rows: Vec<&str> = output.data().lines().skip(1).collect();
    assert_eq!(rows, ["0,1 ms,hub,10,2", "1,2 ms,hub,5,2", "2,2 ms,hub,10,2"]);
}

#[test]
fn conditions_compare_non_numeric_values_for_equality() {
    let skip = "\n[sweep]\nskip = [\"topology.coordination != { hub = { cores = 1 } }\"]\n[[sweep.axis]]\n\
                key = \"topology.coordination\"\nvalues = [{ hub = { cores = 1 } }, { hub = { cores = 2 } }]\n";
    let output = with_axes(skip).ceiling(&["run", "scenario.toml", "--list-cells", "--format", "csv"]);
    let rows: Vec<&str> = output.data().lines().skip(1).collect();
    assert_eq!(rows, ["0,{ hub = { cores = 1 } },hub,5,2", "1,{ hub = { cores = 1 } },hub,10,2"]);
}

#[test]
fn axes_round_trip_through_show() {
    for axes in [AXES, ZIPPED] {
        let sandbox = with_axes(axes);
        let shown = sandbox.ceiling(&["show", "scenario.toml"]).data().to_owned();
        assert!(shown.contains("[[sweep.axis]]\n"), "{shown}");
        sandbox.write("again.toml", &shown);
        assert_eq!(sandbox.ceiling(&["show", "again.toml"]).data(), shown);
        let list = |name: &str| sandbox.ceiling(&["run", name, "--list-cells"]).data().to_owned();
        assert_eq!(list("again.toml"), list("scenario.toml"));
    }
}

#[test]
fn timelines_are_omitted_for_more_than_100_cells() {
    let line_counts = |to| {
        let axis = format!(
            "\n[[sweep.axis]]\nkey = \"agent.send\"\nrange = {{ from = \"1 us\", to = \"{to} us\", step = \"1 us\" }}\n"
        );
        let sandbox = with_axes(&axis);
        let run = ["run", "scenario.toml", "--quiet", "--out", "out", "--agents", "5", "--replicates", "1"];
        sandbox.ceiling(&[&run[..], &["--set", "duration=11 s"]].concat()).data();
        (
            read_file(&sandbox, "out", "timeline.csv").lines().count(),
            read_file(&sandbox, "out", "runs.csv").lines().count(),
        )
    };
    assert_eq!(line_counts(100), (1 + 100 * 200, 101));
    assert_eq!(line_counts(101), (1, 102));
}
