//! Tests plans of real services, whose recordings and probes `tests/data/services/README.md` describes.

use ceiling_testing::{sized, two_forms};
use serde_json::Value;

use super::{Sandbox, repo_path};

fn plan(names: &[&str], options: &str) -> Value {
    let brief = sized("--set duration=5min --set warm_up=1min --set ceiling.precision=10%", "");
    full_plan(names, &format!("{options} {brief}"))
}

fn full_plan(names: &[&str], options: &str) -> Value {
    let path = |name: &&str| repo_path(&format!("tests/data/services/{name}.jsonl.gz")).display().to_string();
    let paths: Vec<String> = names.iter().map(path).collect();
    let common = ["plan", "--format", "json", "--replicates", "2"].into_iter();
    let options = options.split_whitespace();
    let arguments: Vec<&str> = common.chain(paths.iter().map(String::as_str)).chain(options).collect();
    let output = Sandbox::with("").ceiling(&arguments);
    serde_json::from_str(&output.stdout).unwrap_or_else(|_| panic!("{}", output.stderr))
}

#[test]
fn a_probe_proves_the_application_but_not_the_provider() {
    two_forms!();
    let files = ["node_light", "node_probe_fixed"];
    let open = plan(&files, "--scale 6 --set provider.concurrency=50");
    assert_eq!(open["verdict"], "unknown");
    assert!(open["answer"].as_str().unwrap().contains("if your provider allows 50"), "{open}");
    if sized(false, true) {
        // The light recording shows a pool of 4, which the newer probe has lifted.
        let stated = plan(&files, "--scale 6 --set provider.requests_per_minute=1000");
        assert_eq!(stated["verdict"], "yes");
        assert!(
            stated["answer"].as_str().unwrap().contains("today), if your provider allows 83"),
            "{stated}"
        );
    }
}

#[test]
fn a_limit_belongs_to_its_process_with_the_recorded_skew() {
    let planned = full_plan(&["pool_light", "pool_probe_no"], "--rate 2.3");
    assert_eq!(planned["verdict"], "no");
    // The real service has 1.83. It would have 3 if its processes were equally loaded.
    let [lower, value, upper] =
        ["lower", "value", "upper"].map(|end| planned["capacity"][end].as_f64().unwrap());
    assert!((lower..upper).contains(&1.83) && (1.5..2.0).contains(&value), "{planned}");
}

#[test]
fn the_capacity_is_the_throughput_at_which_a_probe_levels_off() {
    two_forms!();
    let planned = plan(&["graph_light", "graph_probe_no"], "--scale 5 --no-other-limits");
    assert_eq!(planned["verdict"], "no");
    assert!((0.9..1.1).contains(&planned["capacity"]["value"].as_f64().unwrap()), "{planned}");
    assert!(!planned.to_string().contains("deadlock"), "{planned}");
}
