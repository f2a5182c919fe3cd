//! Checks that the metamorphic properties (renaming, reordering and wrapping) each detect an injected difference.
//!
//! A property compares the trial's resolved scenario with a transformed version of its file. If the file describes a
//! different scenario, the property sees the same symptom as a simulator bug that treats the two versions differently.

use ceiling_core::kernel::{QueueKind, SimTime, TieOrder};
use ceiling_fuzz::{Property, Trial};
use ceiling_scenario::document::Sources;
use ceiling_scenario::{Loaded, NoFiles};
use ceiling_sim::{RunRequest, run};

const TASKS: &str = r#"
agents = [8]
replicates = 1
duration = "200 s"
warm_up = "20 s"
workload.task.solve = { exponential = { mean = "1 s" } }
workload.arrivals.poisson.rate = "1 /s"
topology = [{ name = "hub", coordination.hub = { cores = 1, result = "10 ms" } }]
"#;

const STEPS: &str = r#"
role = [{ name = "author", share = 1 }, { name = "critic", share = 1 }]
workload.workflow.step = [{ name = "write", role = "author" }, { name = "read", role = "critic", after = ["write"] }]
"#;

/// Checks the property whose name starts with `name`. The trial's file is `text`, but its resolved scenario also has
/// the `overrides` applied.
fn checked(name: &str, text: &str, overrides: &[&str]) -> Result<(), String> {
    let load = |overrides: &[&str]| {
        let sources = Sources::from_text("scenario", text).with_overrides(overrides.iter().copied());
        Loaded::from_sources(sources, "scenario", &mut NoFiles).map_err(|errors| errors.render(false))
    };
    let loaded = Loaded { scenario: load(overrides)?.scenario, ..load(&[])? };
    let scenario = &loaded.scenario;
    let request = RunRequest {
        scenario,
        topology: &scenario.topologies[0],
        agent_count: scenario.agents.of_first_cell(),
        replicate: 0,
        opens_at: SimTime::ZERO + scenario.horizon.warm_up.unwrap_or_default(),
        timeline_bin_count: 0,
        logs_decisions: false,
        queue_kind: QueueKind::Auto,
        tie_order: TieOrder::Schedule,
    };
    let summaries = [run(&request).expect("the run succeeds")];
    let property =
        Property::ALL.iter().find(|property| property.name.starts_with(name)).expect("the property exists");
    (property.check)(&Trial { loaded: &loaded, request, summary: &summaries[0], summaries: &summaries })
}

#[test]
fn renaming_detects_different_events() {
    let text = [TASKS, STEPS].concat();
    assert_eq!(checked("renaming", &text, &[]), Ok(()));
    assert_eq!(
        checked("renaming", &text, &["seed=2"]),
        Err("renaming changed the events of the run".to_owned())
    );
}

#[test]
fn reordering_detects_a_different_distribution_but_accepts_a_different_seed() {
    let text = [TASKS, STEPS].concat();
    for seed in 1..=10 {
        assert_eq!(checked("reordering", &text, &[&format!("seed={seed}")]), Ok(()));
    }
    let message = checked("reordering", &text, &["workload.task.solve.exponential.mean=2 s"]).unwrap_err();
    assert!(
        message.contains("falls by a factor") && message.ends_with("roles and steps reversed"),
        "{message}"
    );
}

#[test]
fn wrapping_detects_a_different_verdict_on_the_same_metrics() {
    let text = TASKS.replace("200 s", "1000 s") + "ceiling.limits = [\"mean task latency < 5 s\"]\n";
    assert_eq!(checked("a one-step", &text, &[]), Ok(()));
    assert_eq!(
        checked("a one-step", &text, &["ceiling.limits=[\"mean task latency < 0.1 s\"]"]),
        Err("the agent count is Unsupported for a task, and Supported for a step".to_owned())
    );
}
