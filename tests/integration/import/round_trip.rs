//! Simulates shipped scenarios, imports their spans, and compares the replay with the true values.

use std::path::Path;

use ceiling_testing::{in_repository, record, record_numbers, sized, two_forms};
use coordination_ceiling::import::Import;

use super::Files;
use super::helpers::{assert_near, structure};

/// Runs the command in `directory`, and returns what it prints.
pub(super) fn ceiling(directory: &Path, arguments: &[&str]) -> String {
    let mut command = crate::program();
    // The tests look for phrases, which must stay on one line.
    command.env("COLUMNS", "10000");
    let output = command.args(arguments).current_dir(directory).output().expect("the program starts");
    assert!(output.status.success(), "{arguments:?}: {}", String::from_utf8_lossy(&output.stderr));
    let text = String::from_utf8_lossy(&output.stdout).into_owned();
    record_numbers(&text);
    text
}

#[test]
fn the_cores_of_a_hub_and_the_work_of_a_request_are_recovered() {
    two_forms!();
    // Each case has the end of its spans, the cores of the hub, and the seconds of a request without waits.
    let cases = [
        ("oracles/closed_hub", "with_result", "200", "640 s", 8.0, 6.078 + 0.195),
        ("oracles/mm1", "hub", "20", "900 s", 1.0, 0.1 + 0.1),
        ("oracles/mg1", "lognormal", "20", "900 s", 1.0, 0.1 + 0.1),
        ("oracles/gi_m1", "hub", "30", "1100 s", 1.0, 0.1 + 0.1),
        ("oracles/mmc", "eight", "100", "700 s", 8.0, 0.3 + 0.1),
    ];
    for (file, topology, agents, until, cores, latency_s) in
        cases.into_iter().skip(sized(2, 0)).take(sized(1, usize::MAX))
    {
        let files = Files::of(&[("spans.jsonl", b"")]);
        let scenario = in_repository(&format!("scenarios/{file}.toml")).display().to_string();
        let cell = ["trace", &scenario, "--topology", topology, "--agents", agents, "--quiet"];
        let period = ["--from", "500 s", "--until", until, "--spans", "spans.jsonl"];
        ceiling(files.directory.path(), &[&cell[..], &period].concat());
        let imported = files.imported(Import::default());
        let name = if cores == 1.0 { "lock" } else { "pool" };
        assert_near(&imported, &format!("resource.hub {name}.units"), cores, 0.0);
        let found_s = structure(&imported)["latency_s"].as_f64().expect("it is a number");
        record(found_s);
        assert!((found_s / latency_s - 1.0).abs() < 0.06, "{file}: {found_s} s");
    }
}
