//! Tests that an output replaces an earlier output, but never an input or a file of the user's.

use std::fs;

use super::{GOOD, NO_SEARCH, ROUGH, Sandbox};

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
    let log = job_log();
    sandbox.write("a_import.json", &log);
    sandbox.write("log.csv", &log);
    assert_eq!(sandbox.ceiling(&["import", "a_import.json", "--out", "a.toml", "--force"]).code, Some(2));
    assert_eq!(sandbox.ceiling(&["import", "log.csv", "--out", "a.toml"]).code, Some(74));
    assert_eq!(fs::read_to_string(sandbox.path("a_import.json")).expect("the file still exists"), log);
}

fn job_log() -> String {
    (0..120).fold("queued,duration\n".to_owned(), |log, job| log + &format!("{},2\n", job * 7 + job % 3))
}

/// Runs `command` where `mine/NAME` is the user's, and asserts that it names that file and leaves only it.
#[track_caller]
fn assert_refused(sandbox: &Sandbox, command: &[&str], name: &str) {
    let path = format!("mine/{name}");
    fs::create_dir_all(sandbox.path(&path).parent().unwrap()).unwrap();
    sandbox.write(&path, "written by hand");
    let error = sandbox.ceiling(command).failure();
    assert!(
        error.starts_with("exit code: 74\n") && error.contains(&format!("refusing to overwrite {path},")),
        "{error}"
    );
    assert_eq!(fs::read(sandbox.path(&path)).unwrap(), b"written by hand");
    assert_eq!(sandbox.names("mine").len(), 1, "{name}");
    assert!(!sandbox.path("mine.cells").exists(), "{name} is noticed only after the work");
    fs::remove_dir_all(sandbox.path("mine")).unwrap();
}

#[test]
fn a_users_file_with_the_name_of_any_result_stops_the_command_before_its_work() {
    let sandbox = Sandbox::with(GOOD);
    sandbox.write("log.csv", job_log());
    sandbox.write(
        "swept.toml",
        format!("{GOOD}\n[[sweep.axis]]\nkey = 'topology.coordination.hub.cores'\nvalues = [1, 2]\n"),
    );
    let commands: [&[&str]; 5] = [
        &["run", "scenario.toml", NO_SEARCH[0], NO_SEARCH[1]],
        &["run", "swept.toml", NO_SEARCH[0], NO_SEARCH[1]],
        &["find", "scenario.toml", ROUGH[0], ROUGH[1]],
        &["explain", "scenario.toml", "--agents=5", "--no-sensitivity"],
        &["plan", "log.csv", "--no-sizing"],
    ];
    for (index, command) in commands.into_iter().enumerate() {
        let out = format!("out{index}");
        let output = sandbox.ceiling(&[command, &["--quiet", "--out", &out]].concat());
        assert!(sandbox.names(&out).len() > 3, "{output:?}");
        for name in sandbox.names(&out) {
            assert_refused(&sandbox, &[command, &["--quiet", "--out", "mine"]].concat(), &name);
        }
    }
    assert_refused(&sandbox, &["find", "swept.toml", "--out", "mine"], "2/ceilings.csv");
    let knobs = ["--agents=5", "--knob=agents=1..9@1", "--knob=topology.coordination.hub.cores=1..4@1"];
    assert_refused(
        &sandbox,
        &[&["find", "scenario.toml", "--out", "mine"][..], &knobs].concat(),
        "2/answer.svg",
    );
    assert_refused(&sandbox, &["report", "out0", "--site", "mine"], "index.html");
}

#[test]
fn force_replaces_neither_a_users_companion_nor_a_file_of_another_type() {
    let sandbox = Sandbox::with("");
    sandbox.write("log.csv", job_log());
    let import = |out| ["import", "log.csv", "--quiet", "--force", "--out", out];
    for _ in 0..2 {
        sandbox.ceiling(&import("new/a.toml")).data();
    }
    assert!(sandbox.names("new").len() > 3);
    for name in sandbox.names("new").iter().filter(|name| *name != "a.toml") {
        assert_refused(&sandbox, &import("mine/a.toml"), name);
    }
    sandbox.write("new/a_backtest.png", "mine");
    sandbox.ceiling(&[&import("new/a.toml")[..], &["--holdout", "0"]].concat()).data();
    assert!(sandbox.path("new/a_backtest.png").exists() && !sandbox.path("new/a_backtest.svg").exists());
    assert_refused(&sandbox, &["init", "mine/notes.txt", "--force"], "notes.txt");
    let init = ["init", "mine/a.toml", "--force", "--example", "identical_problem"];
    assert_refused(&sandbox, &init, "data/identical_problem.csv");
    assert_refused(&sandbox, &init, ".ceiling.schema.json");
    #[cfg(unix)]
    assert_refused(&sandbox, &["record", "--force", "--out", "mine/a.csv", "--", "true"], "a.csv");
}

#[test]
fn commands_share_a_directory_with_each_other_and_with_files_that_they_do_not_write() {
    let sandbox = Sandbox::with(GOOD);
    let mine =
        ["decisions.csv", "verdicts.csv", "models.csv", "crossovers.csv", "sensitivity.csv", "logo.svg"];
    mine.iter().for_each(|name| sandbox.write(name, "mine"));
    let commands: [&[&str]; 5] = [
        &["find", "scenario.toml", "--out", ".", ROUGH[0], ROUGH[1]],
        &["run", "scenario.toml", "--out", ".", NO_SEARCH[0], NO_SEARCH[1]],
        &["report", "."],
        &["report", ".", "--site", "."],
        &["explain", "scenario.toml", "--out", ".", "--agents=5", "--no-sensitivity"],
    ];
    for command in commands.iter().chain(&commands) {
        sandbox.ceiling(command).data();
    }
    for name in mine {
        assert_eq!(fs::read(sandbox.path(name)).unwrap(), b"mine");
    }
}

#[test]
fn the_run_cache_removes_only_cache_files() {
    let sandbox = Sandbox::with(GOOD);
    fs::create_dir(sandbox.path("out.cells")).unwrap();
    sandbox.write("out.cells/video.segment", "mine".repeat(100));
    sandbox.ceiling(&[&["run", "scenario.toml", "--out", "out", "--fresh"][..], &NO_SEARCH].concat()).data();
    assert!(sandbox.path("out.cells/video.segment").exists());
}
