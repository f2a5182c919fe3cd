//! Checks the committed files. `results/` must stay small and match its manifests, and every file that the
//! documentation links to must be committed.

use std::collections::BTreeSet;
use std::fs;
use std::path::PathBuf;
use std::process::Command;

use ceiling_testing::in_repository;

use crate::readme::{links, pages};

const RESULTS_BYTES_MAX: u64 = 4_000_000;

/// Runs git in the repository, and returns the lines that it prints.
pub(crate) fn git<'a>(arguments: impl IntoIterator<Item = &'a str>) -> Vec<String> {
    let output =
        Command::new("git").args(arguments).current_dir(in_repository("")).output().expect("git starts");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8_lossy(&output.stdout).lines().map(str::to_owned).collect()
}

#[test]
#[ignore = "needs git"]
fn results_stay_within_their_size_limit_with_tools() {
    let size = |name: &String| fs::metadata(in_repository(name)).expect("a committed file exists").len();
    let bytes: u64 = git(["ls-files", "results"]).iter().map(size).sum();
    assert!((1..=RESULTS_BYTES_MAX).contains(&bytes), "results/ has {bytes} committed bytes");
    let forced = git(["ls-files", "--cached", "--ignored", "--exclude-standard", "results"]);
    assert!(forced.is_empty(), "these files need an exception in .gitignore: {forced:?}");
}

/// A chart is committed only if a page links to it.
#[test]
#[ignore = "needs git"]
fn only_directories_with_a_chart_keep_their_runs_with_tools() {
    let committed = git(["ls-files", "results"]);
    let pages: Vec<String> =
        pages().iter().map(|page| fs::read_to_string(page).expect("the page can be read")).collect();
    let is_shown = |chart: &str| {
        let name = chart.trim_start_matches("results/");
        pages.iter().any(|page| links(page).iter().any(|link| link.ends_with(name)))
    };
    for directory in committed.iter().filter_map(|name| name.strip_suffix("manifest.json")) {
        let names: Vec<&String> = committed.iter().filter(|name| name.starts_with(directory)).collect();
        let has = |file: &str| names.iter().any(|name| name[directory.len()..] == *file);
        let has_chart = names.iter().any(|name| name.ends_with(".svg") && is_shown(name));
        assert!(has_chart || !(has("runs.csv") || has("evaluations.csv")), "{directory} keeps its runs");
        let tables = ["runs.csv", "run_hashes.csv", "ceilings.csv", "coverage.csv"];
        assert!(tables.into_iter().any(has), "{directory} needs a run_hashes.csv");
    }
}

#[test]
#[ignore = "needs git"]
fn every_linked_file_is_committed_with_tools() {
    let committed = git(["ls-files"]).into_iter().filter_map(|name| in_repository(&name).canonicalize().ok());
    let committed: Vec<PathBuf> = committed.collect();
    for page in pages() {
        let text = fs::read_to_string(&page).expect("the page can be read");
        let paths = links(&text).into_iter().filter_map(|link| link.split('#').next());
        for link in paths.filter(|link| !link.is_empty() && !link.contains("://")) {
            let target = page.with_file_name(link).canonicalize();
            let is_committed =
                target.is_ok_and(|target| committed.iter().any(|file| file.starts_with(&target)));
            assert!(is_committed, "{} links to {link}, which is not committed", page.display());
        }
    }
}

/// A file that is neither committed nor ignored would be left untracked by `results/reproduce`. A committed file
/// without a hash would go unchecked.
#[test]
#[ignore = "needs git"]
fn every_manifest_entry_matches_its_hash_or_is_ignored_with_tools() {
    let committed: BTreeSet<String> = git(["ls-files", "results"]).into_iter().collect();
    let mut omitted = Vec::new();
    for directory in committed.iter().filter_map(|name| name.strip_suffix("/manifest.json")) {
        let bytes =
            fs::read(in_repository(&format!("{directory}/manifest.json"))).expect("the manifest exists");
        let manifest: serde_json::Value = serde_json::from_slice(&bytes).expect("a manifest is JSON");
        let tables = manifest["files_blake3"].as_object().expect("a manifest has hashes").keys();
        let others =
            manifest["other_files"].as_array().into_iter().flatten().filter_map(|name| name.as_str());
        for name in tables.map(String::as_str).chain(others) {
            let path = format!("{directory}/{name}");
            let hash = manifest["files_blake3"][name].as_str().or(manifest["charts_blake3"][name].as_str());
            assert!(hash.is_some() || name.ends_with(".png") || name == "timing.csv", "{path} has no hash");
            if committed.contains(&path) {
                let bytes = fs::read(in_repository(&path)).expect("a committed file exists");
                assert_eq!(Some(blake3::hash(&bytes).to_hex().as_str()), hash, "{path}");
            } else {
                omitted.push(path);
            }
        }
    }
    let ignored = git(["check-ignore"].into_iter().chain(omitted.iter().map(String::as_str)));
    omitted.retain(|path| !ignored.contains(path));
    assert!(omitted.is_empty(), "neither committed nor ignored: {omitted:?}");
}

/// Tests find public data through `CEILING_DATA`. Only CI names its own copy.
#[test]
#[ignore = "needs git"]
fn only_ci_names_a_directory_of_public_data_with_tools() {
    assert_eq!(git(["grep", "-lF", &["..", "shared"].join("/")]), [".ci/run"]);
}
