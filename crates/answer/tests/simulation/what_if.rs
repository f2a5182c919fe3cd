//! The engine of what-if questions: its variants, their efforts, and the runs that they share.

use std::sync::atomic::{AtomicU32, Ordering};

use ceiling_core::metrics::MetricKey;
use ceiling_experiment::run::{
    Execution, Observer, Piece, Plan, RunResult, Study, execute, execution, pooled_estimate,
};
use ceiling_search::search::what_if::{Effort, SearchEffort, Searched, Variant};

/// Each agent keeps the hub busy for 1 % of the time.
const HUB: &str = r#"
agents = [20]
replicates = 3
duration = "400 s"
warm_up = "20 s"
workload.task.solve = { exponential = { mean = "1 s" } }
workload.result.cpu = "10 ms"
topology = [{ name = "hub", coordination.hub = {} }]
"#;

const SLOWER: &str = "workload.result.cpu=20 ms";

/// Counts the simulated runs.
#[derive(Default)]
struct RunCounter(AtomicU32);

impl Observer for RunCounter {
    fn on_piece_done(&self, _: Piece, _: u64, _: u64) {
        self.0.fetch_add(1, Ordering::Relaxed);
    }
}

fn study(text: &str) -> Study {
    Study::from_text(text, "").unwrap_or_else(|error| panic!("{error}"))
}

fn runs(variant: &Variant<'_>, effort: &Effort) -> Vec<RunResult> {
    variant.run(effort).expect("it runs").expect("it is valid").runs
}

fn digests(runs: &[RunResult]) -> Vec<u64> {
    runs.iter().map(|run| run.summary.digest).collect()
}

fn utilization(runs: &[RunResult]) -> f64 {
    pooled_estimate(runs, MetricKey::BusiestResource).expect("the hub works").mean
}

#[test]
fn a_variant_has_the_runs_of_the_scenario_that_states_its_settings() {
    let written = study(&HUB.replace("10 ms", "20 ms"));
    let plan = Plan::new(&written.base().scenario, &[]).expect("it has cells");
    let expected = execute(&plan, &execution()).expect("it runs");

    let study = study(HUB);
    let variant = Variant::new(&study, study.base(), 0, &execution()).with([SLOWER]);
    assert_eq!(digests(&runs(&variant, &Effort::of_count(3))), digests(&expected[0].runs));
}

#[test]
fn only_new_runs_are_simulated() {
    let study = study(HUB);
    let counter = RunCounter::default();
    let original = Variant::new(&study, study.base(), 0, &Execution { observer: &counter, ..execution() });
    let run_count = || counter.0.load(Ordering::Relaxed);

    let first = runs(&original.with([SLOWER]), &Effort::of_count(1));
    let all = runs(&original.with([SLOWER]), &Effort::of_count(3));
    assert_eq!(run_count(), 3);
    assert_eq!(digests(&first), digests(&all[..1]));
    assert_eq!(all.iter().map(|run| run.replicate).collect::<Vec<_>>(), [0, 1, 2]);

    // Other settings, another load and another length each need a run of their own.
    let short = original.shortened(&all, 4_000.0, 0).expect("work completes");
    let others = [
        runs(&original, &Effort::of_count(1)),
        runs(&original.with([SLOWER]).with_agents(10), &Effort::of_count(1)),
        runs(&original.with([SLOWER]), &short.effort),
    ];
    assert_eq!(run_count(), 6);
    assert!(others.iter().all(|other| digests(other) != digests(&first)));
}

#[test]
fn a_shortened_run_takes_about_the_wanted_events() {
    let study = study(HUB);
    let original = Variant::new(&study, study.base(), 0, &execution());
    let full = runs(&original, &Effort::of_count(1));
    let wanted_count = full[0].summary.counts.events as f64 / 10.0;
    let short = original.shortened(&full, wanted_count, 0).expect("work completes");
    let ratio = runs(&original, &short.effort)[0].summary.counts.events as f64 / wanted_count;
    // The number of about 800 tasks varies by 4 %.
    assert!((ratio - 1.0).abs() < 0.15, "{ratio}");
}

#[test]
fn an_invalid_variant_has_no_runs_and_no_ceiling() {
    let study = study(HUB);
    let invalid = Variant::new(&study, study.base(), 0, &execution()).with(["workload.result.cpu=soon"]);
    assert!(invalid.run(&Effort::of_count(1)).expect("nothing runs").is_none());
    assert!(invalid.search(&Searched::Agents, SearchEffort::FULL).expect("nothing runs").is_unknown());
}

#[test]
fn a_setting_replaces_the_only_value_of_a_sweep_and_keeps_the_others() {
    let axes = r#"sweep.axis = [
  { key = "workload.result.cpu", values = ["30 ms", "40 ms"] },
  { key = "topology.coordination.hub.cores", values = [2, 4] },
]
"#;
    let swept = study(&format!("{HUB}{axes}"));
    let single = ["sweep.axis[0].values=[\"30 ms\"]", "sweep.axis[1].values=[4]"];
    let swept = swept.with_sources(swept.sources().clone().with_overrides(single)).expect("it is valid");
    let variant = Variant::new(&swept, swept.base(), 0, &execution()).with([SLOWER]);
    // 20 agents, each with 20 ms in a cycle of about 1 s, on 4 cores.
    let found = utilization(&runs(&variant, &Effort::of_count(1)));
    assert!((found - 0.1).abs() < 0.02, "{found}");
}

#[test]
fn twice_the_demand_halves_the_ceiling() {
    let study = study(HUB);
    let original = Variant::new(&study, study.base(), 0, &execution());
    let effort = SearchEffort { precision: 0.03, ..SearchEffort::FULL };
    let [slower, own] = [original.with([SLOWER]), original].map(|variant| {
        variant.search(&Searched::Agents, effort).expect("it runs").estimate.expect("it breaks").mean
    });
    assert!((own / slower - 2.0).abs() < 0.2, "{slower} and {own}");
}

#[test]
fn the_requirement_of_a_variant_follows_its_deadline() {
    let backlog = r#"
agents = [5]
workload.backlog = { jobs = 100, deadline = "1 h" }
topology = [{ name = "hub", coordination.hub = {} }]
"#;
    let study = study(backlog);
    let variant = Variant::new(&study, study.base(), 0, &execution()).with(["workload.backlog.deadline=2 h"]);
    assert_eq!(variant.scenario().expect("it is valid").ceiling.limits[0].level, 7_200.0);
}
