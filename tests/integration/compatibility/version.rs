//! Checks that only the commit of a release has a release's number.
//!
//! The action downloads the binary of the version in the manifest. With an earlier release's number, that binary would
//! lack the options that have been added since.

use std::fs;

use ceiling_testing::in_repository;

use super::stored::releases;

const UNRELEASED: &str = "Unreleased";

#[test]
fn only_a_release_has_the_number_of_a_release() {
    let changelog = fs::read_to_string(in_repository("CHANGELOG.md")).expect("there is a changelog");
    let headings: Vec<&str> = changelog.lines().filter_map(|line| line.strip_prefix("## ")).collect();
    let releases = releases();
    let stored: Vec<&str> = releases.iter().map(String::as_str).collect();

    let output = crate::program().arg("--version").output().expect("the program starts");
    let printed = String::from_utf8_lossy(&output.stdout);
    let version = printed.trim().strip_prefix("ceiling ").expect("the name precedes the version");
    assert_eq!(check(version, &headings, &stored), Ok(()), "see \"Release\" in CONTRIBUTING.md");
}

/// `headings` are those of the changelog, the newest first. The first one says whether `version` is being released.
fn check(version: &str, headings: &[&str], stored: &[&str]) -> Result<(), String> {
    let (newest, earlier) = headings.split_first().expect("the changelog has a section");
    let next = match version.strip_suffix("-dev") {
        Some(next) if *newest == UNRELEASED => next,
        None if *newest == version => version,
        _ => return Err(format!("the version is {version}, but the changelog starts with {newest}")),
    };
    if let Some(release) = earlier.iter().chain(stored).find(|release| numbers(release) >= numbers(next)) {
        return Err(format!("{version} is not later than the release {release}"));
    }
    match earlier.iter().find(|release| !stored.contains(release)) {
        Some(release) => Err(format!("tests/stored has no directory for {release}")),
        None => Ok(()),
    }
}

fn numbers(version: &str) -> Option<Vec<u32>> {
    version.split('.').map(|number| number.parse().ok()).collect()
}

#[test]
fn a_version_must_agree_with_the_changelog_and_follow_all_releases() {
    for (version, headings, is_valid) in [
        ("0.10.0-dev", [UNRELEASED, "0.9.0"], true),
        ("0.10.0", ["0.10.0", "0.9.0"], true),
        ("0.9.0", [UNRELEASED, "0.9.0"], false),
        ("0.10.0", [UNRELEASED, "0.9.0"], false),
        ("0.9.0-dev", [UNRELEASED, "0.9.0"], false),
        ("0.10.0-dev", ["0.10.0", "0.9.0"], false),
        // A commit that has the stored files of a release comes after that release.
        ("0.9.0", ["0.9.0", "0.8.0"], false),
        ("0.11.0-dev", [UNRELEASED, "0.10.0"], false),
    ] {
        assert_eq!(
            check(version, &headings, &["0.8.0", "0.9.0"]).is_ok(),
            is_valid,
            "{version} {headings:?}"
        );
    }
}
