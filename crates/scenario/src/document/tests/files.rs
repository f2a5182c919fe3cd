//! Tests of errors for files that are missing, unreadable, empty or too large.

use std::fs;
use std::path::Path;

use insta::assert_snapshot;
use tempfile::TempDir;

use super::super::Sources;

/// Creates a directory of sample files and returns the report for reading `name`, with the directory's path masked.
fn report_for(name: &str, contents: &[u8]) -> String {
    let dir = tempfile::tempdir().expect("a directory for the test");
    for scenario in ["hub.toml", "spine.toml", "notes.md"] {
        fs::write(dir.path().join(scenario), "name = \"x\"\n").expect("a file for the test");
    }
    if !contents.is_empty() {
        fs::write(dir.path().join("written.toml"), contents).expect("a file for the test");
    }
    report(&dir, &dir.path().join(name))
}

fn report(dir: &TempDir, path: &Path) -> String {
    let output = Sources::read(path).map_or_else(|errors| errors.to_string(), |_| "fine".to_owned());
    output.replace(&dir.path().display().to_string(), "DIR")
}

#[test]
fn a_readable_file_has_no_errors() {
    assert_eq!(report_for("hub.toml", b""), "fine");
}

#[test]
fn a_missing_file_suggests_a_similar_name() {
    assert_snapshot!(report_for("hubb.toml", b""), @"
    error: there is no such file
    --> DIR/hubb.toml
     = help: did you mean `DIR/hub.toml`?
    ");
}

#[test]
fn a_missing_extension_is_suggested() {
    assert_snapshot!(report_for("hub", b""), @"
    error: there is no such file
    --> DIR/hub
     = help: did you mean `DIR/hub.toml`?
    ");
}

#[test]
fn a_missing_file_without_a_similar_name_lists_the_directory() {
    assert_snapshot!(report_for("blackboard.toml", b"x"), @"
    error: there is no such file
    --> DIR/blackboard.toml
     = help: the directory contains `hub.toml`, `spine.toml` and `written.toml`
    ");
}

#[test]
fn a_missing_directory_is_reported() {
    assert_snapshot!(report_for("scenarioss/hub.toml", b""), @"
    error: there is no such file
    --> DIR/scenarioss/hub.toml
     = help: the directory `DIR/scenarioss` does not exist
    ");
}

#[test]
fn a_directory_is_rejected() {
    assert_snapshot!(report_for("", b""), @"
    error: this is a directory, not a file
    --> DIR/
     = help: pass a file in it, such as `DIR/hub.toml`
    ");
}

#[test]
fn an_encoding_error_names_the_line() {
    assert_snapshot!(report_for("written.toml", b"a = 1\nname = \"\xe9t\xe9\"\n"), @"
    error: the file is not UTF-8: byte E9 in line 2 would be `é` in Windows-1252
    --> DIR/written.toml
     = help: save it as UTF-8; if that character is correct, run `iconv -f WINDOWS-1252 -t UTF-8 FILE > NEW_FILE`
    ");
}

#[test]
fn a_utf_16_file_is_read() {
    assert_eq!(report_for("written.toml", b"\xff\xfea\0=\x001\0"), "fine");
}

#[test]
fn an_empty_file_is_rejected() {
    assert_snapshot!(report_for("written.toml", b" \n"), @"
    error: the file is empty
    --> DIR/written.toml
     = help: `ceiling init` writes a scenario to start from
    ");
}

#[test]
fn an_oversized_file_is_rejected() {
    assert_snapshot!(report_for("written.toml", &vec![b'#'; (16 << 20) + 1]), @"
    error: the file is larger than 16 MiB
    --> DIR/written.toml
     = help: move traces and data tables to separate files, and refer to them by path
    ");
}

#[cfg(unix)]
#[test]
fn a_permission_error_is_reported() {
    use std::os::unix::fs::PermissionsExt;
    let dir = tempfile::tempdir().expect("a directory for the test");
    let path = dir.path().join("secret.toml");
    fs::write(&path, "x = 1").expect("a file for the test");
    fs::set_permissions(&path, fs::Permissions::from_mode(0o000)).expect("permissions for the test");
    let is_superuser = fs::read(&path).is_ok();
    let output = report(&dir, &path);
    assert!(is_superuser || output.contains("permission to read the file was denied"), "{output}");
}

#[cfg(unix)]
#[test]
fn reading_an_endless_device_stops_at_the_size_limit() {
    let output =
        Sources::read(Path::new("/dev/zero")).map_or_else(|errors| errors.to_string(), |_| "fine".to_owned());
    assert!(output.contains("larger than 16 MiB"), "{output}");
}
