//! `Destination` replaces a group of files as a unit, and only those that belong to the program.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use ceiling_report::report::{Destination, OutputError, OutputFile};
use serde_json::{Value, json};

/// Tables with these names and this `text`, and their manifest.
fn results(names: &[&str], text: &str) -> Vec<OutputFile> {
    let hash = blake3::hash(text.as_bytes()).to_hex();
    let hashes: Value = names.iter().map(|name| ((*name).to_owned(), hash.as_str())).collect();
    let manifest = json!({ "program": "coordination-ceiling", "files_blake3": hashes, "other_files": [] });
    let tables = names.iter().map(|name| OutputFile::new(*name, text));
    tables.chain([OutputFile::new("manifest.json", manifest.to_string())]).collect()
}

fn write(directory: &Path, names: &[&str], text: &str) -> Result<(), OutputError> {
    Destination::results(directory, []).write(&results(names, text))
}

fn contents(directory: &Path) -> BTreeMap<String, String> {
    let entries = fs::read_dir(directory).unwrap().flatten();
    let text = |path: &Path| fs::read_to_string(path).unwrap_or_default();
    entries.map(|entry| (entry.file_name().to_string_lossy().into_owned(), text(&entry.path()))).collect()
}

fn names(directory: &Path) -> Vec<String> {
    contents(directory).into_keys().collect()
}

#[test]
fn checking_creates_nothing_and_writing_creates_the_directories() {
    let parent = tempfile::tempdir().unwrap();
    let directory = parent.path().join("deep/results");
    Destination::results(&directory, []).check().unwrap();
    assert_eq!(names(parent.path()), [""; 0]);
    write(&directory, &["runs.csv"], "new").unwrap();
    assert_eq!(names(&directory), ["manifest.json", "runs.csv"]);
}

#[test]
fn a_file_that_appears_after_the_check_stops_the_whole_write() {
    let directory = tempfile::tempdir().unwrap();
    write(directory.path(), &["runs.csv"], "old").unwrap();
    Destination::results(directory.path(), ["summary.csv".to_owned()]).check().unwrap();
    fs::write(directory.path().join("summary.csv"), "mine").unwrap();
    let before = contents(directory.path());
    let error = write(directory.path(), &["runs.csv", "summary.csv"], "new");
    assert!(matches!(error, Err(OutputError::Foreign(path)) if path.ends_with("summary.csv")));
    assert_eq!(contents(directory.path()), before);
}

#[test]
fn a_directory_with_the_name_of_a_file_stops_the_whole_write() {
    let directory = tempfile::tempdir().unwrap();
    write(directory.path(), &["runs.csv"], "old").unwrap();
    fs::create_dir(directory.path().join("summary.csv")).unwrap();
    let before = contents(directory.path());
    let error = write(directory.path(), &["runs.csv", "summary.csv"], "new").unwrap_err();
    assert!(error.to_string().ends_with("summary.csv: is a directory"), "{error}");
    assert_eq!(contents(directory.path()), before);
}

#[test]
fn an_edited_result_is_replaced_but_never_removed() {
    let directory = tempfile::tempdir().unwrap();
    write(directory.path(), &["runs.csv", "groups.csv", "verdicts.csv"], "old").unwrap();
    for name in ["runs.csv", "verdicts.csv"] {
        fs::write(directory.path().join(name), "edited").unwrap();
    }
    write(directory.path(), &["runs.csv"], "new").unwrap();
    let after = contents(directory.path());
    assert_eq!(names(directory.path()), ["manifest.json", "runs.csv", "verdicts.csv"]);
    assert_eq!([&after["runs.csv"], &after["verdicts.csv"]], ["new", "edited"]);
}

#[test]
fn a_manifest_cannot_remove_an_input_or_a_file_outside_its_directory() {
    let parent = tempfile::tempdir().unwrap();
    let (directory, outside) = (parent.path().join("results"), parent.path().join("mine.csv"));
    write(&directory, &["runs.csv", "groups.csv"], "old").unwrap();
    fs::write(&outside, "old").unwrap();
    let mut edited = results(&["runs.csv", "groups.csv", "../mine.csv", outside.to_str().unwrap()], "old");
    fs::write(directory.join("manifest.json"), edited.pop().unwrap().bytes).unwrap();
    let destination = Destination::results(&directory, []).with_inputs([directory.join("groups.csv")]);
    destination.write(&results(&["runs.csv"], "new")).unwrap();
    assert_eq!(names(parent.path()), ["mine.csv", "results"]);
    assert_eq!(names(&directory), ["groups.csv", "manifest.json", "runs.csv"]);
}

#[test]
fn a_damaged_manifest_still_owns_its_tables() {
    let directory = tempfile::tempdir().unwrap();
    write(directory.path(), &["runs.csv"], "old").unwrap();
    fs::write(directory.path().join("manifest.json"), "{\"program\": \"coordination-ceiling\",\n<<<<<<<")
        .unwrap();
    write(directory.path(), &["runs.csv"], "new").unwrap();
    assert_eq!(contents(directory.path())["runs.csv"], "new");
}

#[test]
fn the_manifest_of_a_run_survives_another_command() {
    let directory = tempfile::tempdir().unwrap();
    write(directory.path(), &["runs.csv", "verdicts.csv"], "run").unwrap();
    write(directory.path(), &["ceilings.csv"], "find").unwrap();
    assert_eq!(
        names(directory.path()),
        ["ceilings.csv", "manifest.json", "runs.csv", "runs_manifest.json", "verdicts.csv"]
    );
    write(directory.path(), &["runs.csv"], "run").unwrap();
    assert_eq!(names(directory.path()), ["ceilings.csv", "manifest.json", "runs.csv"]);
}

#[test]
fn concurrent_writers_leave_the_files_of_one_of_them() {
    let parent = tempfile::tempdir().unwrap();
    let tables: Vec<String> = (0..8).map(|number| format!("{number}.csv")).collect();
    let tables: Vec<&str> = tables.iter().map(String::as_str).collect();
    for round in 0..10 {
        let directory = parent.path().join((round / 2).to_string());
        std::thread::scope(|scope| {
            for text in ["a", "b", "c"] {
                scope.spawn(|| write(&directory, &tables, text).unwrap());
            }
        });
        let found = contents(&directory);
        let whole = results(&tables, &found["0.csv"]).into_iter();
        assert_eq!(found, whole.map(|file| (file.name, String::from_utf8(file.bytes).unwrap())).collect());
    }
}

#[cfg(windows)]
#[test]
fn a_file_that_another_program_holds_stops_the_whole_write() {
    use std::os::windows::fs::OpenOptionsExt;
    let directory = tempfile::tempdir().unwrap();
    write(directory.path(), &["runs.csv", "summary.csv"], "old").unwrap();
    let _held = fs::File::options().read(true).share_mode(0).open(directory.path().join("runs.csv")).unwrap();
    let error = write(directory.path(), &["runs.csv", "summary.csv"], "new").unwrap_err();
    assert!(error.help(None).contains("close the program"));
    assert_eq!(contents(directory.path())["summary.csv"], "old");
}

#[cfg(unix)]
mod unix {
    use std::fs::{File, Permissions};
    use std::os::unix::fs::{MetadataExt, PermissionsExt, symlink};
    use std::time::Duration;

    use ceiling_report::report::{Existing, FileType};

    use super::*;

    fn write_named(path: &Path, text: &str) {
        let destination = Destination::file(path, FileType::Markdown, Existing::Replaced);
        destination.write(&[OutputFile::at(path, text)]).unwrap();
    }

    #[test]
    fn a_named_link_leads_to_the_new_contents() {
        let directory = tempfile::tempdir().unwrap();
        let [real, link, twin] = ["real.md", "link.md", "twin.md"].map(|name| directory.path().join(name));
        symlink("real.md", &link).unwrap();
        write_named(&link, "a longer first text");
        write_named(&link, "new");
        assert!(link.is_symlink());
        assert_eq!(fs::read(&real).unwrap(), b"new");
        fs::hard_link(&real, &twin).unwrap();
        write_named(&twin, "newer");
        assert_eq!(fs::read(&real).unwrap(), b"newer");
    }

    #[test]
    fn results_are_never_written_through_a_link() {
        let parent = tempfile::tempdir().unwrap();
        let directory = parent.path().join("results");
        write(&directory, &["runs.csv", "summary.csv"], "old").unwrap();
        fs::hard_link(directory.join("runs.csv"), parent.path().join("backup.csv")).unwrap();
        fs::rename(directory.join("summary.csv"), parent.path().join("moved.csv")).unwrap();
        symlink("../moved.csv", directory.join("summary.csv")).unwrap();
        symlink("../missing.csv", directory.join("groups.csv")).unwrap();
        assert!(matches!(write(&directory, &["groups.csv"], "new"), Err(OutputError::Foreign(_))));
        write(&directory, &["runs.csv", "summary.csv"], "new").unwrap();
        assert_eq!(contents(parent.path()).into_values().collect::<Vec<_>>(), ["old", "old", ""]);
    }

    #[test]
    fn a_file_keeps_its_mode_and_a_directory_its_identity() {
        let parent = tempfile::tempdir().unwrap();
        let (real, link) = (parent.path().join("real"), parent.path().join("results"));
        write(&real, &["runs.csv"], "old").unwrap();
        symlink(&real, &link).unwrap();
        let file = real.join("runs.csv");
        fs::set_permissions(&file, Permissions::from_mode(0o640)).unwrap();
        let identity = |path: &Path| fs::metadata(path).unwrap().ino();
        let (directory_before, file_before) = (identity(&real), identity(&file));
        write(&link, &["runs.csv"], "new").unwrap();
        assert_eq!(identity(&link), directory_before);
        assert_ne!(identity(&file), file_before, "readers of the old file are not disturbed");
        assert_eq!(fs::metadata(&file).unwrap().mode() & 0o777, 0o640);
    }

    #[test]
    fn only_old_drafts_are_removed() {
        let directory = tempfile::tempdir().unwrap();
        for (name, age_h) in [(".ceiling-a.draft", 30), (".ceiling-b.draft", 20), (".ceiling-notes", 30)] {
            let file = File::create(directory.path().join(name)).unwrap();
            let now = file.metadata().unwrap().modified().unwrap();
            file.set_modified(now - Duration::from_secs(age_h * 3600)).unwrap();
        }
        write(directory.path(), &[], "").unwrap();
        assert_eq!(names(directory.path()), [".ceiling-b.draft", ".ceiling-notes", "manifest.json"]);
    }
}
