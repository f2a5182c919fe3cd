//! Tests errors in trace files. An error gives the line in the trace and the scenario key that names the file.

use std::fs;

use insta::assert_snapshot;

use super::{Sandbox, repo_path};

const SCENARIO: &str = r#"agents = [5]
warm_up = "1 s"
[workload.arrivals.trace]
file = "trace.csv"
format = "azure_llm"
[[topology]]
name = "independent"
[topology.coordination.independent]
"#;

const ROWS: &str = "\
TIMESTAMP,ContextTokens,GeneratedTokens
2024-02-28 23:59:00.0000000,2003,327
2024-02-28 23:59:00.5425734,2996,299
2024-02-28 23:59:00.8345446,1793,82
";

/// Returns the error that `ceiling check` reports for a trace that contains `bytes`.
fn trace_error(bytes: impl AsRef<[u8]>) -> String {
    let sandbox = Sandbox::with(SCENARIO);
    sandbox.write("trace.csv", bytes);
    sandbox.ceiling(&["check", "scenario.toml"]).failure()
}

#[test]
fn a_valid_trace_is_accepted() {
    let sandbox = Sandbox::with(SCENARIO);
    sandbox.write("trace.csv", ROWS);
    assert_eq!(sandbox.ceiling(&["check", "scenario.toml"]).code, Some(0));
}

#[test]
fn a_missing_trace_explains_how_paths_are_resolved() {
    assert_snapshot!(Sandbox::with(SCENARIO).ceiling(&["check", "scenario.toml"]).failure(), @r#"
    exit code: 65
    error: trace.csv: there is no such file
     --> scenario.toml:4:8
      |
    4 | file = "trace.csv"
      |        ^^^^^^^^^^^
      |
      = help: check the path: it is relative to the scenario's directory in a scenario file, and to the current directory on the command line
    "#);
}

#[test]
fn a_missing_trace_from_the_command_line_is_reported_at_the_flag() {
    let sandbox = Sandbox::with(SCENARIO);
    assert_snapshot!(sandbox.ceiling(&["run", "scenario.toml", "--trace", "gone.csv"]).failure(), @r#"
    exit code: 65
    error: [FOLDER]/gone.csv: there is no such file
     |
     | --set workload.arrivals.trace.file="[FOLDER]/gone.csv"
     |                                    ^^^^^^^^^^^^^^^^^^^^^^^^^^
     |
     = help: check the path: it is relative to the scenario's directory in a scenario file, and to the current directory on the command line
    "#);
}

#[test]
fn a_scenario_without_a_trace_file_suggests_the_trace_flag() {
    let sandbox = Sandbox::with(SCENARIO.replace("file = \"trace.csv\"\n", ""));
    assert_snapshot!(sandbox.ceiling(&["run", "scenario.toml"]).failure(), @"
    exit code: 65
    error: the scenario replays a trace, but no trace file is set
     --> scenario.toml:3:1
      |
    3 | [workload.arrivals.trace]
      | ^^^^^^^^^^^^^^^^^^^^^^^^^
      |
      = help: pass one with `--trace FILE`
    ");
}

#[test]
fn a_directory_is_rejected_as_a_trace() {
    let sandbox = Sandbox::with(SCENARIO);
    fs::create_dir(sandbox.path("trace.csv")).expect("the sandbox is writable");
    assert_snapshot!(sandbox.ceiling(&["check", "scenario.toml"]).failure(), @r#"
    exit code: 65
    error: trace.csv: is a directory, not a file
     --> scenario.toml:4:8
      |
    4 | file = "trace.csv"
      |        ^^^^^^^^^^^
      |
      = help: give the path of a file inside it
    "#);
}

#[test]
fn a_truncated_gzip_stream_is_rejected() {
    let compressed = gzip(
        &fs::read(repo_path("tests/data/azure_llm_synthetic.csv")).expect("the file is in the repository"),
    );
    assert_snapshot!(trace_error(&compressed[..compressed.len() / 2]), @r#"
    exit code: 65
    error: trace.csv, line 149: the file ends in the middle of its gzip stream
     --> scenario.toml:4:8
      |
    4 | file = "trace.csv"
      |        ^^^^^^^^^^^
      |
      = help: the file looks truncated: download it again
    "#);
}

#[test]
fn a_truncated_line_is_rejected() {
    assert_snapshot!(trace_error(&ROWS[..ROWS.len() - 10]), @r#"
    exit code: 65
    error: trace.csv, line 4: the trace ends in the middle of this line: expected 3 fields, found 1
     --> scenario.toml:4:8
      |
    4 | file = "trace.csv"
      |        ^^^^^^^^^^^
      |
      = help: the file looks truncated: download it again
    "#);
}

#[test]
fn an_unsorted_log_with_other_columns_has_the_results_of_the_plain_one() {
    let scenario = SCENARIO.replace("\"azure_llm\"", "\"csv\"\nrepeat = true\nquantum = \"1 s\"");
    let output = |text: &str, arguments: &[&str]| {
        let sandbox = Sandbox::with(format!("duration = \"60 s\"\n{scenario}"));
        sandbox.write("trace.csv", text);
        sandbox.ceiling(arguments).stdout
    };
    let plain = "arrival_s,work_s\n1780000000,4\n1780000001,6\n1780000009,3\n";
    let ordinary = "id,work_s,arrival_s\nc,3,1780000009\na,4,1780000000\nb,6,1780000001\n";
    let run = ["run", "scenario.toml", "--format", "csv"];
    let expected = output(plain, &run);
    assert!(expected.contains("task_latency_s_mean"), "{expected}");
    assert_eq!(output(ordinary, &run), expected);
    assert!(output(ordinary, &["check", "scenario.toml"]).contains("`id`"));
}

#[test]
fn a_placeholder_date_is_reported_with_its_line() {
    assert_snapshot!(trace_error(format!("{ROWS}1970-01-01 00:00:00,3,4\n")), @r#"
    exit code: 65
    error: trace.csv, line 5: the arrival is 19781 days before the rest of the trace
     --> scenario.toml:4:8
      |
    4 | file = "trace.csv"
      |        ^^^^^^^^^^^
      |
      = help: correct or remove the row; if its time is right, sort the rows by arrival
    "#);
}

#[test]
fn a_non_numeric_field_is_reported_with_its_line_and_column() {
    assert_snapshot!(trace_error(format!("{ROWS}2024-02-28 23:59:01.0000000,many,4\n")), @r#"
    exit code: 65
    error: trace.csv, line 5: `many` in column `ContextTokens` is not a whole number such as 4808
     --> scenario.toml:4:8
      |
    4 | file = "trace.csv"
      |        ^^^^^^^^^^^
      |
      = help: correct the field or remove the row
    "#);
}

#[test]
fn an_empty_trace_is_rejected() {
    assert_snapshot!(trace_error(""), @r#"
    exit code: 65
    error: trace.csv: the trace is empty
     --> scenario.toml:4:8
      |
    4 | file = "trace.csv"
      |        ^^^^^^^^^^^
      |
      = help: a trace needs at least one row
    "#);
}

#[test]
fn a_trace_in_another_format_suggests_that_format() {
    let csv_trace = fs::read(repo_path("tests/data/own_trace.csv")).expect("the file is in the repository");
    assert_snapshot!(trace_error(csv_trace), @r#"
    exit code: 65
    error: trace.csv, line 1: expected a trace that begins with `TIMESTAMP,ContextTokens,GeneratedTokens`, found `arrival_s,problem,work_s`
     --> scenario.toml:4:8
      |
    4 | file = "trace.csv"
      |        ^^^^^^^^^^^
      |
      = help: the file looks like the `csv` format: did you mean format = "csv"?
    "#);
}

fn gzip(bytes: &[u8]) -> Vec<u8> {
    use std::io::Write;
    let mut encoder = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::default());
    encoder.write_all(bytes).expect("writing to memory cannot fail");
    encoder.finish().expect("writing to memory cannot fail")
}
