//! Checks that the results in `results/` are those of the current program.
//!
//! The full form of each test is `ceiling reproduce --check` for one directory. The quick form runs the start of each
//! topology of its scenario, so a change to these runs needs the full form again.

use std::collections::BTreeSet;
use std::fs;
use std::process::Command;

use ceiling_testing::{in_repository, record, sized, two_forms};
use serde_json::Value;

use crate::starts::record_starts;
use crate::sweep::load_file;

macro_rules! directories {
    ($($name:ident $(= $scenario:literal)?)*) => {
        pub(crate) const DIRECTORIES: &[&str] = &[$(stringify!($name)),*];
        $(
            #[test]
            fn $name() {
                two_forms!();
                assert_is_current(stringify!($name), [$($scenario,)? stringify!($name)][0]);
            }
        )*
    };
}

// Each directory, and its scenario if that has another name.
directories! {
    address_changes_mid_stream = "claims/address_changes_mid_stream"
    ceiling_controls
    ceiling_coverage = "oracles/ceiling"
    coordination_ceiling
    dead_holder = "claims/dead_holder"
    event_spine_pipeline = "claims/event_spine_pipeline"
    event_spine_pipeline_llm
    exact_or_similar = "claims/exact_or_similar"
    fan_out_and_join = "claims/fan_out_and_join"
    hub_ceiling
    hub_ceiling_ceilings = "hub_ceiling"
    hub_cpu = "claims/hub_cpu"
    hub_crash = "claims/hub_crash"
    human_gate
    identical_problem = "claims/identical_problem"
    kinds_of_queries
    kv_collapse
    links_and_polls = "claims/links_and_polls"
    llm_supervisor = "claims/llm_supervisor"
    new_output_form = "claims/new_output_form"
    outcome_packet = "claims/outcome_packet"
    paths_and_hops = "claims/paths_and_hops"
    polling_storm = "claims/polling_storm"
    provider_stall = "templates/provider_stall"
    push_or_pull
    race_on_a_booking = "claims/race_on_a_booking"
    retries_after_a_stall
    store_against_routing
    swarm_without_hub
}

fn assert_is_current(directory: &str, scenario: &str) {
    if sized(false, true) {
        return assert_reproduces(directory);
    }
    let name = scenario.rsplit('/').next().unwrap_or(scenario);
    let loaded = load_file(&format!("{scenario}.toml"), &[&format!("name={name}")]);
    let path = in_repository("results").join(directory);
    // A directory of `coverage` has one result in each subdirectory.
    let entries = fs::read_dir(&path).expect("the directory exists").flatten().map(|entry| entry.path());
    let manifests: BTreeSet<Vec<u8>> =
        entries.chain([path]).filter_map(|path| fs::read(path.join("manifest.json")).ok()).collect();
    assert!(!manifests.is_empty(), "results/{directory} has no manifest");
    for manifest in manifests {
        let manifest: Value = serde_json::from_slice(&manifest).expect("a manifest is JSON");
        let help = format!("the scenario has changed: run `ceiling reproduce results/{directory}`");
        assert!(manifest["resolved_scenario"] == loaded.as_toml(), "{help}");
        record(manifest["files_blake3"].to_string());
    }
    record_starts(loaded.scenario);
}

fn assert_reproduces(directory: &str) {
    let mut command = crate::program();
    command.args(["reproduce", "--check", &format!("results/{directory}")]);
    let output = command.current_dir(in_repository("")).output().expect("the program starts");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
}

#[test]
#[ignore = "needs git"]
fn every_committed_directory_has_a_test_with_tools() {
    let mut git = Command::new("git");
    let output = git.args(["ls-files", "*/manifest.json"]).current_dir(in_repository("results")).output();
    let listed = String::from_utf8(output.expect("git starts").stdout).expect("the names are UTF-8");
    let committed: BTreeSet<&str> = listed.lines().filter_map(|path| path.split('/').next()).collect();
    assert_eq!(committed, DIRECTORIES.iter().copied().collect());
}
