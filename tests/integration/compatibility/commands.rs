//! Runs the command lines of a `commands.txt`, and checks their results.
//!
//! `[name]` starts a section. Its commands run in order in one new copy of the input files, because some read the
//! output of earlier ones. Arguments are separated by whitespace, except inside double quotes. A command may end with
//! `< FILE`, which is its standard input, or with `<- FILE`, an export of spans that is sent to its recorder. The
//! indented lines after a command are its [expectations](super::expectations).

use std::fs::{self, File};
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{Ipv4Addr, TcpStream};
use std::path::Path;
use std::process::{Command, Output, Stdio};
use std::thread;

use super::expectations::check;

/// The contents of a `commands.txt`.
pub(super) struct Script {
    sections: Vec<Vec<Step>>,
}

struct Step {
    line: String,
    expectations: Vec<String>,
}

impl Script {
    pub(super) fn read(path: &Path) -> Script {
        let text = fs::read_to_string(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
        let mut sections: Vec<Vec<Step>> = Vec::new();
        for line in text.lines().filter(|line| !line.starts_with('#') && !line.is_empty()) {
            if line.starts_with('[') {
                sections.push(Vec::new());
                continue;
            }
            let steps = sections.last_mut().expect("a section comes first");
            match line.strip_prefix("    ") {
                Some(text) => steps.last_mut().expect("a command comes first").expectations.push(text.into()),
                None => steps.push(Step { line: line.to_owned(), expectations: Vec::new() }),
            }
        }
        Script { sections }
    }

    /// The arguments of all commands.
    pub(super) fn arguments(&self) -> Vec<&str> {
        self.sections.iter().flatten().flat_map(|step| arguments(&step.line)).collect()
    }

    /// Runs the sections in parallel, each in a copy of `inputs`, and reports the first failure of each.
    pub(super) fn assert_holds(&self, inputs: &Path) {
        let failures: Vec<String> = thread::scope(|scope| {
            let threads: Vec<_> =
                self.sections.iter().map(|steps| scope.spawn(move || run_section(steps, inputs))).collect();
            threads.into_iter().filter_map(|thread| thread.join().expect("no section panics").err()).collect()
        });
        assert!(failures.is_empty(), "in {}:\n\n{}", inputs.display(), failures.join("\n\n"));
    }
}

fn run_section(steps: &[Step], inputs: &Path) -> Result<(), String> {
    let sandbox = tempfile::tempdir().expect("a temporary directory");
    copy(inputs, sandbox.path());
    for Step { line, expectations } in steps {
        let output = run(line, sandbox.path());
        for expectation in expectations {
            check(expectation, &output, sandbox.path()).map_err(|message| format!("{line}\n{message}"))?;
        }
    }
    Ok(())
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

/// The words of a command line after `ceiling`.
fn arguments(line: &str) -> Vec<&str> {
    let parts = line.split('"').enumerate();
    let words = parts.flat_map(|(index, part)| match index % 2 {
        0 => part.split_whitespace().collect(),
        _ => vec![part],
    });
    words.skip(1).collect()
}

fn run(line: &str, directory: &Path) -> Output {
    let mut command = crate::program();
    command.current_dir(directory).env_remove("GITHUB_ACTIONS").env_remove("GITHUB_STEP_SUMMARY");
    match &arguments(line)[..] {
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
