//! Tests the handling of stdout and stderr: broken pipes, full disks and color.

use std::io::pipe;
use std::process::Stdio;

use super::{CommandOutput, GOOD, Sandbox};

/// Returns the write end of a pipe whose read end is closed.
fn broken_pipe() -> Stdio {
    let (reader, writer) = pipe().expect("a pipe");
    drop(reader);
    writer.into()
}

fn with_broken_stdout(sandbox: &Sandbox, arguments: &[&str]) -> CommandOutput {
    sandbox.capture(
        &sandbox
            .command(arguments)
            .stdout(broken_pipe())
            .stderr(Stdio::piped())
            .spawn()
            .and_then(std::process::Child::wait_with_output)
            .expect("the program starts"),
    )
}

#[test]
fn a_broken_pipe_on_stdout_is_a_success() {
    for arguments in [
        &["list"] as &[&str],
        &["schema"],
        &["man"],
        &["completions", "bash"],
        &["help"],
        &["--version"],
        &["exit-codes"],
        &["show", "scenario.toml"],
        &["check", "scenario.toml"],
    ] {
        let output = with_broken_stdout(&Sandbox::with(GOOD), arguments);
        assert_eq!((output.code, output.stderr.as_str()), (Some(0), ""), "{arguments:?}");
    }
}

#[test]
fn a_broken_pipe_as_an_output_file_is_a_success() {
    let trace = ["trace", "scenario.toml", "--agents", "20", "--perfetto", "/dev/stdout"];
    let output = with_broken_stdout(&Sandbox::with(GOOD), &trace);
    assert_eq!((output.code, output.stderr.as_str()), (Some(0), ""));
}

#[test]
fn all_scenarios_run_even_if_stdout_is_closed() {
    let sandbox = Sandbox::with(GOOD);
    sandbox.write("other.toml", GOOD);
    let output =
        with_broken_stdout(&sandbox, &["run", "scenario.toml", "other.toml", "--quiet", "--agents", "1"]);
    assert_eq!((output.code, output.stderr.as_str()), (Some(0), ""));
    assert_eq!(sandbox.names("results"), ["other", "other.cells", "scenario", "scenario.cells"]);
}

#[test]
fn an_invalid_scenario_fails_even_if_stdout_is_closed() {
    let sandbox = Sandbox::with(GOOD);
    sandbox.write("broken.toml", "");
    assert_eq!(with_broken_stdout(&sandbox, &["check", "scenario.toml", "broken.toml"]).code, Some(65));
}

#[test]
fn a_broken_pipe_on_stderr_does_not_stop_the_run() {
    let sandbox = Sandbox::with(GOOD);
    let output = sandbox.command(&["run", "scenario.toml", "--agents", "1"]).stderr(broken_pipe()).output();
    assert_eq!(output.expect("the program starts").status.code(), Some(0));
    assert!(sandbox.names("results/scenario").contains(&"runs.csv".to_owned()));
}

#[test]
fn an_error_keeps_its_exit_code_if_stderr_is_closed() {
    let output = Sandbox::with("").command(&["check", "scenario.toml"]).stderr(broken_pipe()).output();
    assert_eq!(output.expect("the program starts").status.code(), Some(65));
}

#[cfg(target_os = "linux")]
#[test]
fn a_full_disk_on_stdout_is_an_error() {
    let full = std::fs::File::options().write(true).open("/dev/full").expect("Linux has /dev/full");
    let sandbox = Sandbox::with(GOOD);
    let output = sandbox.command(&["list"]).stdout(full).stderr(Stdio::piped()).spawn();
    let output =
        sandbox.capture(&output.and_then(std::process::Child::wait_with_output).expect("the program starts"));
    insta::assert_snapshot!(output.failure(), @"
    exit code: 74
    error: cannot write to stdout: no space left on device
      = help: check that stdout is redirected to a writable file on a disk with free space
    ");
}

#[test]
fn color_follows_no_color_and_clicolor_force() {
    let sandbox = Sandbox::with("");
    let stderr_with = |variable: &str| {
        let output = sandbox.command(&["check", "scenario.toml"]).env(variable, "1").output();
        sandbox.capture(&output.expect("the program starts")).stderr
    };
    let (plain, colored) = (stderr_with("NO_COLOR"), stderr_with("CLICOLOR_FORCE"));
    assert!(!plain.contains('\x1b'), "{plain:?}");
    assert!(colored.contains('\x1b'), "{colored:?}");
    assert_eq!(colored.matches("error").count(), 1, "{colored:?}");
}

#[test]
fn no_color_takes_precedence_over_clicolor_force() {
    for arguments in [&["check", "scenario.toml"] as &[&str], &["--no-such-flag"], &["help"]] {
        let sandbox = Sandbox::with("");
        let mut command = sandbox.command(arguments);
        let output = command.env("CLICOLOR_FORCE", "1").env("NO_COLOR", "1").output();
        let output = sandbox.capture(&output.expect("the program starts"));
        assert!(!format!("{}{}", output.stdout, output.stderr).contains('\x1b'), "{output:?}");
    }
}
