//! A command that writes the same results as an earlier version changes no file.

use std::collections::BTreeMap;
use std::fs;

use ceiling_report::report::{OutputFile, with_version};

use super::{GOOD, NO_SEARCH, ROUGH, Sandbox};

const OWN: &str = env!("CARGO_PKG_VERSION");
const OLDER: &str = "0.0.9";

/// The files of `out`, without the one that depends on the machine.
fn results(sandbox: &Sandbox) -> BTreeMap<String, Vec<u8>> {
    let mut files = sandbox.contents("out");
    files.remove("timing.csv");
    files
}

/// Rewrites the manifest and the SVG charts in `directory` as version 0.0.9 would have written them.
pub(super) fn make_older(sandbox: &Sandbox, directory: &str) {
    let mut files = sandbox.contents(directory);
    let manifest = files.remove("manifest.json").expect("there is a manifest");
    let mut manifest = String::from_utf8(manifest).expect("JSON is text").replace(OWN, OLDER);
    for (name, bytes) in files.into_iter().filter(|(name, _)| name.ends_with(".svg")) {
        let hash = blake3::hash(&bytes).to_hex();
        // The width of the footer changes with its text.
        let older = with_version(vec![OutputFile { name, bytes }], OLDER).remove(0);
        let older_hash = blake3::hash(&older.bytes).to_hex();
        assert_ne!(hash, older_hash, "{} names the version", older.name);
        manifest = manifest.replace(hash.as_str(), &older_hash);
        sandbox.write(&format!("{directory}/{}", older.name), older.bytes);
    }
    sandbox.write(&format!("{directory}/manifest.json"), manifest);
}

#[track_caller]
fn assert_same(before: &BTreeMap<String, Vec<u8>>, after: &BTreeMap<String, Vec<u8>>) {
    let changed: Vec<&String> = after.keys().filter(|name| before.get(*name) != after.get(*name)).collect();
    assert!(changed.is_empty() && before.len() == after.len(), "{changed:?}");
}

#[test]
fn results_keep_their_version_until_they_change() {
    for (command, options) in
        [("run", NO_SEARCH), ("find", ROUGH), ("explain", ["--agents=5", "--no-sensitivity"])]
    {
        let sandbox = Sandbox::with(GOOD);
        let write = |seed: &str| {
            let arguments = [command, "scenario.toml", "--out", "out", "--seed", seed, "--quiet"];
            sandbox.ceiling(&[&arguments[..], &options].concat()).data();
            let mut files = results(&sandbox);
            // `make_older` leaves the page, which embeds the charts.
            files.remove("report.html");
            files
        };
        write("1");
        make_older(&sandbox, "out");
        let mut older = results(&sandbox);
        older.remove("report.html");
        assert_same(&older, &write("1"));

        for (name, bytes) in write("2") {
            let is_versioned = name == "manifest.json" || name.ends_with(".svg");
            assert!(!is_versioned || String::from_utf8_lossy(&bytes).contains(OWN), "{command}: {name}");
        }
    }
}

/// A repository may commit only the manifest, which has the hashes of the charts.
#[test]
fn missing_charts_get_the_version_of_their_manifest() {
    let sandbox = Sandbox::with(GOOD);
    let run = [&["run", "scenario.toml", "--out", "out", "--quiet"][..], &NO_SEARCH].concat();
    sandbox.ceiling(&run).data();
    make_older(&sandbox, "out");
    let mut older = results(&sandbox);
    for name in older.keys().filter(|name| *name != "manifest.json") {
        fs::remove_file(sandbox.path("out").join(name)).expect("the sandbox is writable");
    }
    sandbox.ceiling(&run).data();
    let mut files = results(&sandbox);
    older.insert("report.html".to_owned(), files.entry("report.html".to_owned()).or_default().clone());
    assert_same(&older, &files);
}

#[test]
fn a_plan_keeps_its_version_until_it_changes() {
    let sandbox = Sandbox::with(GOOD);
    let plan = |users: &str| {
        let arguments =
            ["plan", "scenario.toml", "--agents", "5", "--users", users, "--out", "out", "--quiet"];
        sandbox.ceiling(&[&arguments[..], &ROUGH].concat());
        fs::read_to_string(sandbox.path("out/plan.json")).expect("the plan was written")
    };
    sandbox.write("out/plan.json", plan("6").replace(OWN, OLDER));
    let older = results(&sandbox);
    assert!(plan("6").contains(OLDER));
    assert_same(&older, &results(&sandbox));
    assert!(plan("7").contains(OWN));
}

/// A result keeps its version when this one repeats it, so that number alone must not weaken a comparison.
#[test]
fn compare_simulates_the_results_of_an_earlier_version_as_its_own() {
    let sandbox = Sandbox::with(GOOD);
    for (out, cores) in
        [("base", "topology.coordination.hub.cores=2"), ("new", "topology.coordination.hub.cores=1")]
    {
        let run = ["run", "scenario.toml", "--out", out, "--set", cores, "--quiet"];
        sandbox.ceiling(&[&run[..], &NO_SEARCH].concat()).data();
    }
    let manifest = fs::read_to_string(sandbox.path("base/manifest.json")).expect("there is a manifest");
    let simulated = |version: &str| {
        sandbox.write("base/manifest.json", manifest.replace(OWN, version));
        let report = sandbox.ceiling(&["compare", "base", "new", "--json", "--quiet"]).stdout;
        serde_json::from_str::<serde_json::Value>(&report).expect("it is JSON")["simulated"].clone()
    };
    let own = simulated(OWN);
    assert!(own["events"].as_u64() > Some(0), "{own}");
    assert_eq!(simulated("0.6.0"), own);
    for version in ["0.5.0", "99.0.0"] {
        assert!(simulated(version)["obstacles"].to_string().contains(version), "{version}");
    }
}

/// A corrected simulator can move a ceiling, and the reader must not take that for a change of the system.
#[test]
fn compare_names_the_versions_of_two_searches_or_plans() {
    for command in [&["find"][..], &["plan", "--agents", "5", "--users", "6"]] {
        let sandbox = Sandbox::with(GOOD);
        for out in ["base", "new"] {
            sandbox.ceiling(&[command, &["scenario.toml", "--out", out, "--quiet"], &ROUGH].concat());
        }
        let report = || sandbox.ceiling(&["compare", "base", "new", "--quiet"]).stdout;
        assert!(!report().contains("version"), "{command:?}");
        let path = if command[0] == "find" { "base/manifest.json" } else { "base/plan.json" };
        let saved = fs::read_to_string(sandbox.path(path)).expect("the result was written");
        sandbox.write(path, saved.replace(OWN, "0.6.0"));
        let note = format!("the baseline is from version 0.6.0, and the new results are from version {OWN}");
        assert!(report().contains(&note), "{}", report());
    }
}
