//! Repeats the command lines of each release, and checks the results against those that the release gave.
//!
//! In a `commands.txt`, `[name]` starts a section. Its commands run in order in one new directory, because some read the
//! output of earlier ones. Arguments are separated by whitespace, except inside double quotes. A command may end with
//! `< FILE`, which is its standard input, or with `<- FILE`, an export of spans that is sent to its recorder. The
//! indented lines after a command are its [expectations](super::expectations).

use std::fs::{self, File};
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{Ipv4Addr, TcpStream};
use std::path::Path;
use std::process::{Command, Output, Stdio};

use ceiling_testing::in_repository;

use super::expectations::check;

#[test]
fn command_lines_of_0_1_0_keep_their_exit_codes_and_output_fields() {
    repeat("tests/released", "");
}

/// Defines a test for each section of a release, and one that fails if a section has no test.
macro_rules! sections {
    ($module:ident, $release:literal, [$($section:ident,)*]) => {
        mod $module {
            $(#[test]
            fn $section() {
                super::repeat($release, stringify!($section));
            })*

            #[test]
            fn every_section_has_a_test() {
                let sections = super::sections($release);
                let names: Vec<&str> = sections.iter().map(|(name, _)| name.as_str()).collect();
                assert_eq!(names, [$(stringify!($section)),*]);
            }
        }
    };
}

sections! {
    v0_2_0, "tests/released/0.2.0", [
        plan_says_yes,
        plan_says_no,
        plan_says_unknown,
        plan_finds_a_peak,
        plan_reads_a_job_log,
        a_replay_counts_users,
        plan_rejects_bad_input,
        record_writes_spans,
        record_reports_failures,
        scenario_keys_are_read,
        run_reports_models,
        find_reports_a_server,
        explain_and_trace_report_bodies,
        import_replays_spans,
        import_fits_a_server,
        a_stored_import_is_searched,
        a_stored_plan_is_repeated,
        stored_cells_are_merged_and_compared,
        stored_results_are_checked,
    ]
}

sections! {
    v0_3_0, "tests/released/0.3.0", [
        every_flag_exists,
        scenario_keys_are_read,
        run_checks_requirements,
        run_reports_sharing,
        run_reports_a_backlog,
        find_gives_answers,
        plan_gives_answers,
        import_takes_statements,
        import_offers_pairs_to_judge,
        probe_writes_spans,
        a_stored_probe_gives_its_limit,
        a_stored_timeline_takes_later_limits,
        a_stored_plan_is_repeated,
        stored_judgements_are_read,
        stored_queries_are_simulated,
        stored_results_are_compared,
    ]
}

sections! {
    v0_4_0, "tests/released/0.4.0", [
        new_flags_exist,
        scenario_keys_are_read,
        run_gives_a_range,
        find_names_deciding_defaults,
        run_reports_a_cache,
        run_tests_recovery,
        a_stored_recovery_is_compared,
        plan_requires_recovery,
        plan_reads_a_plain_table,
        a_stored_table_is_planned,
        import_maps_columns,
        stored_results_are_read,
        stored_runs_are_resumed_or_repeated,
    ]
}

sections! {
    v0_5_0, "tests/released/0.5.0", [
        list_searches_and_init_has_a_template,
        scenario_keys_are_read,
        run_describes_a_fault,
        run_gives_notes,
        find_projects_a_ceiling,
        find_combines_knobs,
        find_and_plan_take_every_requirement,
        plan_sizes_designs,
        a_stored_sized_plan_is_compared,
        compare_simulates_what_is_missing,
        columns_of_a_table_are_named,
        stored_tables_are_planned,
        stored_results_are_read,
    ]
}

/// The starts of commands whose only caveat was unfounded: a deadlock with a single pool, and short runs in an overload.
/// Their list must now be empty, so it shows no fields.
const WITH_UNFOUNDED_CAVEAT: [&str; 2] = [
    "ceiling plan open.toml --scale 2 --require \"p95 latency < 60 s\" --format json",
    "ceiling plan stored/traces.jsonl.gz stored/probe.jsonl.gz --scale 10 --replicates 2 --set duration=100s",
];

fn has_no_caveat(output: &Output) -> Result<(), String> {
    let json: serde_json::Value =
        serde_json::from_slice(&output.stdout).map_err(|error| error.to_string())?;
    let caveats = &json["answers"][0]["caveats"];
    if *caveats == serde_json::json!([]) { Ok(()) } else { Err(format!("the caveats are {caveats}")) }
}

fn repeat(release: &str, section: &str) {
    let sandbox = tempfile::tempdir().expect("a temporary directory");
    let (directory, source) = (sandbox.path(), in_repository(release));
    copy(&source.join("scenarios"), directory);
    if source.join("stored").exists() {
        copy(&source.join("stored"), &directory.join("stored"));
    }
    let (_, lines) =
        sections(release).into_iter().find(|(name, _)| name == section).expect("the section exists");
    let mut last = None;
    for line in &lines {
        match line.strip_prefix("    ") {
            None => last = Some((line, run(line, directory))),
            Some(expectation) => {
                let (command, output) = last.as_ref().expect("a command line comes first");
                let is_withdrawn = expectation.contains("caveats[]")
                    && WITH_UNFOUNDED_CAVEAT.iter().any(|start| command.starts_with(start));
                let result =
                    if is_withdrawn { has_no_caveat(output) } else { check(expectation, output, directory) };
                result.unwrap_or_else(|message| panic!("{command}\n{message}"));
            }
        }
    }
}

/// Returns the name and the lines of each section. The lines before the first heading have an empty name.
fn sections(release: &str) -> Vec<(String, Vec<String>)> {
    let text =
        fs::read_to_string(in_repository(release).join("commands.txt")).expect("the release has commands");
    let mut sections = vec![(String::new(), Vec::new())];
    for line in text.lines().filter(|line| !line.starts_with('#') && !line.is_empty()) {
        match line.strip_prefix('[').and_then(|line| line.strip_suffix(']')) {
            Some(name) => sections.push((name.to_owned(), Vec::new())),
            None => sections.last_mut().expect("there is a section").1.push(line.to_owned()),
        }
    }
    sections.retain(|(_, lines)| !lines.is_empty());
    sections
}

fn copy(from: &Path, to: &Path) {
    if from.is_dir() {
        fs::create_dir_all(to).expect("the directory is writable");
        for entry in fs::read_dir(from).expect("the directory exists") {
            let entry = entry.expect("the entry can be read");
            copy(&entry.path(), &to.join(entry.file_name()));
        }
    } else {
        fs::copy(from, to).expect("the directory is writable");
    }
}

fn run(line: &str, directory: &Path) -> Output {
    let parts = line.split('"').enumerate();
    let words = parts.flat_map(|(index, part)| match index % 2 {
        0 => part.split_whitespace().collect(),
        _ => vec![part],
    });
    let words: Vec<&str> = words.skip(1).collect();
    let mut command = crate::program();
    command.current_dir(directory).env_remove("GITHUB_ACTIONS").env_remove("GITHUB_STEP_SUMMARY");
    match &words[..] {
        [arguments @ .., "<-", file] => {
            let export = fs::read(directory.join(file)).expect("the export exists");
            return record(command.args(arguments), &export, arguments.contains(&"sh"));
        }
        [arguments @ .., "<", file] => {
            command.args(arguments).stdin(File::open(directory.join(file)).expect("the input exists"))
        }
        arguments => command.args(arguments),
    };
    command.output().expect("the program starts")
}

/// Starts a recorder, sends `export` to the first loopback port on its stderr, and ends the recording. An application
/// must print its endpoint there, and exit at the end of its input. A recorder without one is interrupted.
fn record(command: &mut Command, export: &[u8], has_application: bool) -> Output {
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut process = command.spawn().expect("the program starts");
    let (mut stderr, mut printed) = (BufReader::new(process.stderr.take().expect("a pipe")), String::new());
    stderr.read_line(&mut printed).expect("stderr is text");
    let response = port_in(&printed).map(|port| post(port, export));
    if !has_application {
        let interrupt = ["-c", "kill -INT \"$0\"", &process.id().to_string()];
        Command::new("sh").args(interrupt).status().expect("a shell starts");
    }
    drop(process.stdin.take());
    stderr.read_to_string(&mut printed).expect("stderr is text");
    let output = process.wait_with_output().expect("the recorder ends");
    let is_accepted = matches!(&response, Some(Ok(status)) if status.starts_with("HTTP/1.1 200"));
    assert!(is_accepted, "{command:?}\nthe response is {response:?}\n{printed}");
    Output { stderr: printed.into_bytes(), ..output }
}

fn port_in(text: &str) -> Option<u16> {
    let (_, rest) = text.split_once("http://127.0.0.1:")?;
    rest.split(|character: char| !character.is_ascii_digit()).next()?.parse().ok()
}

/// Returns the status line of the response.
fn post(port: u16, export: &[u8]) -> std::io::Result<String> {
    let mut stream = TcpStream::connect((Ipv4Addr::LOCALHOST, port))?;
    stream.set_read_timeout(Some(std::time::Duration::from_secs(60)))?;
    let head = "POST /v1/traces HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Type: application/json";
    stream.write_all(
        &[format!("{head}\r\nContent-Length: {}\r\n\r\n", export.len()).as_bytes(), export].concat(),
    )?;
    let mut status = String::new();
    BufReader::new(stream).read_line(&mut status)?;
    Ok(status)
}
