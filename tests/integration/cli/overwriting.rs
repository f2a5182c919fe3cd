//! Tests that an output replaces an earlier output of the same type, but never an input or an unrelated file.

use std::fs;

use super::{GOOD, Sandbox};

#[test]
fn an_output_file_replaces_only_its_own_type() {
    let sandbox = Sandbox::with(GOOD);
    sandbox.ceiling(&["run", "scenario.toml", "--out", "base", "--quiet"]).data();
    sandbox.write("pom.xml", "<?xml version=\"1.0\"?><project/>");
    let commands: [&[&str]; 5] = [
        &["report", "base", "--out"],
        &["compare", "base", "base", "--markdown"],
        &["compare", "base", "base", "--junit"],
        &["trace", "scenario.toml", "--agents", "5", "--perfetto"],
        &["trace", "scenario.toml", "--agents", "5", "--from", "0s", "--until", "50s", "--spans"],
    ];
    for (index, command) in commands.into_iter().enumerate() {
        let write = |file: &str| sandbox.ceiling(&[command, &[file]].concat());
        for file in ["scenario.toml", "base/manifest.json", "base/runs.csv", "pom.xml"] {
            let before = fs::read(sandbox.path(file)).expect("the file exists");
            assert_eq!(write(file).code, Some(74), "{command:?} {file}");
            assert_eq!(fs::read(sandbox.path(file)).expect("the file still exists"), before);
        }
        for _ in 0..2 {
            write(&format!("output{index}")).data();
        }
    }
}

#[test]
fn results_replace_neither_an_input_nor_a_foreign_manifest() {
    let solve = "workload.task.solve.empirical = { file = 'runs.csv', column = 'time', unit = 's' }";
    let sandbox = Sandbox::with(format!("{solve}\n{GOOD}"));
    sandbox.write("runs.csv", "time\n1\n2\n");
    let error = sandbox.ceiling(&["run", "scenario.toml", "--out", "."]).failure();
    assert!(error.contains("the results could overwrite it"), "{error}");
    fs::create_dir(sandbox.path("app")).expect("the sandbox is writable");
    sandbox.write("app/manifest.json", "{ \"name\": \"an app\" }");
    for command in ["run", "find"] {
        assert_eq!(sandbox.ceiling(&[command, "scenario.toml", "--out", "app"]).code, Some(74));
    }
    assert_eq!(sandbox.names("app"), ["manifest.json"]);
}

#[test]
fn the_summary_of_an_import_replaces_neither_its_input_nor_a_foreign_file() {
    let sandbox = Sandbox::with("");
    let log = (0..40).fold("queued,duration\n".to_owned(), |log, job| log + &format!("{},2\n", job * job));
    sandbox.write("a_import.json", &log);
    sandbox.write("log.csv", &log);
    assert_eq!(sandbox.ceiling(&["import", "a_import.json", "--out", "a.toml", "--force"]).code, Some(2));
    assert_eq!(sandbox.ceiling(&["import", "log.csv", "--out", "a.toml"]).code, Some(74));
    assert_eq!(fs::read_to_string(sandbox.path("a_import.json")).expect("the file still exists"), log);
}
