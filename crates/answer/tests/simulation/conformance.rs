//! Conformance tests: invariants that hold for every valid pair of a coordination and a learning strategy.
//!
//! The pairs come from the registries, so a new strategy is covered automatically.

mod bodies;
mod capacity;
mod options;
mod traces;
mod variants;

use ceiling_core::kernel::{QueueKind, TieOrder};
use ceiling_core::metrics::{MetricKey, RunStatus, RunSummary};
use ceiling_experiment::analysis::Estimate;
use ceiling_experiment::run::Execution;
use ceiling_model::coordination::CoordinationChoice;
use ceiling_model::learning::LearningChoice;
use ceiling_scenario::{Loaded, Scenario, Topology};
use ceiling_sim::{RunRequest, run};
use ceiling_testing::{every, in_repository, sized, two_forms};

use self::options::{COORDINATION_OPTIONS, LEARNING_OPTIONS};
use self::variants::{FREE, GATED, OPEN, PROBLEMS, STEPS, THINKING, VARIANTS};
use crate::sweep::{PLAINLY, Sweep, first_request, load, load_file, loaded, record_run};

/// Duration and warm-up of the base scenario.
const LENGTH: &str = "duration = \"120 s\"\nwarm_up = \"20 s\"";

/// The base scenario, in which every operation has a cost.
const BASE: &str = r#"
    agents = [12]
    replicates = 2
    workload.task.solve = { lognormal = { mean = "1 s", cv = 1 } }
    agent = { send = "2 ms", handle = "3 ms", cpu_per_kib = "1 ms", step_cpu = "5 ms" }
"#;

/// A valid pair of a coordination and a learning strategy, each configured as in its registry example.
struct Pair {
    name: String,
    coordination: &'static str,
    learning: &'static str,
    text: String,
}

/// Returns all pairs that pass validation.
fn pairs() -> Vec<Pair> {
    let mut pairs = Vec::new();
    for coordination in CoordinationChoice::PLANES {
        for learning in LearningChoice::PLANES {
            let planes = format!("{}\n{}", coordination.example, learning.example);
            // Without learning, the scenario has no recurring problems.
            let problems = if learning.name == "none" { "" } else { PROBLEMS };
            let text = format!(
                "{LENGTH}\n{BASE}\n{problems}\n[[topology]]\nname = \"pair\"\ntransport = {{}}\n{planes}"
            );
            if load(&text, &[]).is_ok() {
                let name = format!("{} + {}", coordination.name, learning.name);
                let (coordination, learning) = (coordination.name, learning.name);
                pairs.push(Pair { name, coordination, learning, text });
            }
        }
    }
    pairs
}

/// Returns the pairs without reuse, for which the mean step duration is known in advance.
fn pairs_without_problems() -> Vec<Pair> {
    pairs().into_iter().filter(|pair| !pair.text.contains("problems")).collect()
}

/// Turns `settings` into overrides of the table `topology.<plane>`.
fn overrides_in(plane: &str, settings: &[&str]) -> Vec<String> {
    settings.iter().map(|setting| format!("topology.{plane}.{setting}")).collect()
}

impl Pair {
    fn coordination_overrides(&self, settings: &[&str]) -> Vec<String> {
        overrides_in(&format!("coordination.{}", self.coordination), settings)
    }

    fn learning_overrides(&self, settings: &[&str]) -> Vec<String> {
        overrides_in(&format!("learning.{}", self.learning), settings)
    }

    /// Returns overrides for every strategy-specific option, including those that this pair does not accept.
    fn strategy_options(&self) -> impl Iterator<Item = Vec<String>> {
        let coordination = COORDINATION_OPTIONS.iter().map(|settings| self.coordination_overrides(settings));
        coordination.chain(LEARNING_OPTIONS.iter().map(|settings| self.learning_overrides(settings)))
    }
}

/// A short run, because there are thousands of cases. It is still long enough for every kind of message and fault to
/// occur.
const SHORT_LENGTH: &str = "duration = \"50 s\"\nwarm_up = \"10 s\"";

/// Returns every pair with each scenario variant, and with each assignment, context flow and option that it accepts.
/// Only every `stride`-th case is loaded.
fn cases(stride: usize) -> impl Iterator<Item = (String, Loaded)> {
    let of_pair = |pair: Pair| {
        let plane = CoordinationChoice::PLANES.iter().find(|plane| plane.name == pair.coordination);
        let plane = plane.expect("the strategy is registered");
        let joined = |fixed: &[&str], own: Vec<String>| {
            own.into_iter().chain(fixed.iter().map(|setting| (*setting).to_owned())).collect::<Vec<_>>()
        };
        let mut valid: Vec<Vec<String>> =
            VARIANTS.iter().map(|variant| joined(variant, Vec::new())).collect();
        for assignment in plane.assignments {
            let assignment = format!("topology.assignment={}", assignment.name());
            valid.extend([STEPS, GATED].map(|steps| joined(&[steps, OPEN, &assignment], Vec::new())));
        }
        for flow in plane.context_flows {
            valid.push(joined(&[GATED, OPEN, &format!("topology.context={}", flow.name())], Vec::new()));
        }
        let workloads = [&[THINKING][..], &[OPEN], &[STEPS, OPEN]];
        let options =
            pair.strategy_options().flat_map(|own| workloads.map(|fixed| joined(fixed, own.clone())));
        let all: Vec<_> =
            valid.into_iter().map(|one| (one, true)).chain(options.map(|one| (one, false))).collect();
        let text = pair.text.replace(LENGTH, SHORT_LENGTH);
        all.into_iter()
            .map(move |(overrides, is_valid)| (pair.name.clone(), text.clone(), overrides, is_valid))
    };
    pairs().into_iter().flat_map(of_pair).step_by(stride).filter_map(|(name, text, overrides, is_valid)| {
        let overrides: Vec<&str> = overrides.iter().map(String::as_str).collect();
        let loaded = if is_valid { loaded(&text, &overrides) } else { load(&text, &overrides).ok()? };
        Some((format!("{name}, {overrides:?}"), loaded))
    })
}

/// Runs the first replicate at the scenario's first agent count.
fn run_of(scenario: &Scenario, topology: &Topology, queue_kind: QueueKind) -> RunSummary {
    let request = RunRequest { timeline_bin_count: 10, queue_kind, ..first_request(scenario, topology) };
    let summary = run(&request).unwrap_or_else(|error| panic!("{}: {error}", topology.name));
    record_run(&summary);
    summary
}

#[test]
fn every_strategy_is_part_of_a_valid_pair() {
    let names = pairs().into_iter().map(|pair| format!(" {} ", pair.name)).collect::<String>();
    for plane in CoordinationChoice::PLANES {
        assert!(names.contains(&format!(" {} + ", plane.name)), "{}", plane.name);
    }
    for plane in LearningChoice::PLANES {
        assert!(names.contains(&format!(" + {} ", plane.name)), "{}", plane.name);
    }
}

#[test]
fn every_option_is_accepted_by_some_strategy() {
    let mut is_accepted = vec![false; COORDINATION_OPTIONS.len() + LEARNING_OPTIONS.len()];
    for pair in pairs() {
        for (is_accepted, settings) in is_accepted.iter_mut().zip(pair.strategy_options()) {
            *is_accepted = *is_accepted
                || load(&pair.text, &settings.iter().map(String::as_str).collect::<Vec<_>>()).is_ok();
        }
    }
    assert!(is_accepted.iter().all(|is_accepted| *is_accepted), "{is_accepted:?}");
}

/// Checks that a run gives the same result with both event queues, and a different result with another seed.
///
/// Every run also performs the conservation checks: tasks, messages, latency components, Little's law and the CPU time
/// of each station.
fn assert_conforms(case: &str, mut loaded: Loaded) {
    let of = |loaded: &Loaded, kind| run_of(&loaded.scenario, &loaded.scenario.topologies[0], kind);
    let summary = of(&loaded, QueueKind::Heap);
    assert!(summary.counts.completed > 0, "{case}: no task completed");
    assert!(summary.status != RunStatus::Unstable, "{case}");
    assert_eq!(summary, of(&loaded, QueueKind::Buckets), "{case}: the event queues give different results");
    loaded.scenario.seed += 1;
    let other = of(&loaded, QueueKind::Auto);
    // With a constant step duration and no recurring problems, these pairs make no random draws.
    let draws_nothing = ["independent + none", "point_to_point + none", "peer + none", "shared_list + none"];
    let draws_nothing = draws_nothing.iter().any(|pair| case.contains(pair));
    let is_constant = draws_nothing && case.contains("solve=1 s");
    assert_eq!(
        summary.digest == other.digest,
        is_constant,
        "{case}: the seed should matter exactly if the run is random"
    );
}

/// All invariants are checked in one test so that they share the runs of thousands of cases.
#[test]
fn every_case_passes_the_conservation_checks_and_is_reproducible() {
    two_forms!();
    cases(sized(47, 1)).for_each(|(case, loaded)| assert_conforms(&case, loaded));
}

/// A single kind of work does not change the model, but it disables the fast path of the event loop.
#[test]
fn the_fast_path_gives_the_same_result_as_the_general_event_loop() {
    for pair in pairs_without_problems() {
        for variant in [&[][..], &FREE, &[THINKING], &[OPEN]] {
            let [fast, general] = [&[][..], &["workload.kind=[{ name = 'all', share = 1 }]"]].map(|kind| {
                let scenario = loaded(&pair.text, &[variant, kind].concat()).scenario;
                let mut summary = run_of(&scenario, &scenario.topologies[0], QueueKind::Auto);
                summary.figures.queues_mut().kinds.clear();
                RunSummary { groups: Vec::new(), ..summary }
            });
            assert_eq!(fast, general, "{}, {variant:?}", pair.name);
        }
    }
}

/// Compares the first events at the smallest and the largest agent count. The quick form omits the largest.
#[test]
fn all_event_queues_give_the_same_result_for_every_shipped_scenario() {
    two_forms!();
    let (event_count, size_count) = sized((2_000, 1), (15_000, 2));
    for file in shipped_scenarios() {
        let trace: &[&str] = match file.as_str() {
            "examples/azure_replay.toml" => {
                &["workload.arrivals.trace.file=../../tests/data/azure_llm_synthetic.csv"]
            }
            "examples/mooncake_replay.toml" => {
                &["workload.arrivals.trace.file=../../tests/data/mooncake_synthetic.jsonl", "warm_up=9 s"]
            }
            _ => &[],
        };
        let mut scenario = load_file(&file, trace).scenario;
        scenario.budget.events = event_count;
        let sizes = scenario.agents.of_cells().to_vec();
        for agent_count in [sizes[0], sizes[sizes.len() - 1]].into_iter().take(size_count) {
            scenario.agents.set_count(agent_count);
            for topology in &scenario.topologies {
                let heap = run_of(&scenario, topology, QueueKind::Heap);
                for queue_kind in [QueueKind::Buckets, QueueKind::Auto] {
                    let other = run_of(&scenario, topology, queue_kind);
                    let label = format!("{file}, {} at {agent_count}: {queue_kind:?}", topology.name);
                    assert_eq!(heap, other, "{label}");
                }
            }
        }
    }
}

/// Returns the paths of all shipped scenarios, relative to `scenarios/`.
fn shipped_scenarios() -> Vec<String> {
    let root = in_repository("scenarios");
    let mut dirs = vec![root.clone()];
    let mut files = Vec::new();
    while let Some(dir) = dirs.pop() {
        for entry in std::fs::read_dir(dir).expect("the directory is readable") {
            let path = entry.expect("the entry is readable").path();
            if path.is_dir() {
                dirs.push(path);
            } else if path.extension().is_some_and(|extension| extension == "toml") {
                let name = path.strip_prefix(&root).expect("the path is under the root");
                files.push(name.to_str().expect("file names are UTF-8").to_owned());
            }
        }
    }
    files.sort();
    assert!(!files.is_empty(), "no scenarios found");
    files
}

/// A metric that depends on the order of simultaneous events is an artifact. With zero message costs and zero network
/// latency, many events are simultaneous.
#[test]
fn means_do_not_depend_on_the_order_of_simultaneous_events() {
    two_forms!();
    let many_ties =
        ["replicates=8", sized("duration=40 s", "duration=80 s"), "topology.transport.latency=0 s"];
    for Pair { name: pair, text, .. } in every(11, pairs()) {
        for variant in [&[][..], &[THINKING], &[OPEN]] {
            let overrides = [&many_ties[..], &FREE[..], variant].concat();
            let cells = [TieOrder::Schedule, TieOrder::Shuffled(1), TieOrder::Shuffled(2)].map(|tie_order| {
                let mut sweep = Sweep::of(loaded(&text, &overrides), &Execution { tie_order, ..PLAINLY });
                sweep.cells.remove(0)
            });
            for shuffled in &cells[1..] {
                for metric in
                    [MetricKey::TaskLatencyMean, MetricKey::CoordinationLatencyMean, MetricKey::Throughput]
                {
                    // Both runs get the same workload, so compare paired differences.
                    let pairs = cells[0].values_of(metric).into_iter().zip(shuffled.values_of(metric));
                    let differences: Vec<f64> = pairs.map(|(one, other)| one - other).collect();
                    let found = Estimate::with_confidence(&differences, 0.999).expect("the cell has runs");
                    let margin = found.half_width.expect("the cell has several replicates") + 1e-9;
                    assert!(found.mean.abs() <= margin, "{pair}, {variant:?}, {}", metric.name());
                }
            }
        }
    }
}

#[test]
fn a_run_that_exceeds_its_budget_is_unstable_and_has_no_metrics() {
    for Pair { name: pair, text, .. } in pairs() {
        let sweep = Sweep::of_text(&text, &["budget.events=500"]);
        assert_eq!(sweep.cells[0].status(), RunStatus::Unstable, "{pair}");
        let has_metrics = MetricKey::ALL.iter().any(|metric| !sweep.cells[0].values_of(*metric).is_empty());
        assert!(!has_metrics, "{pair}");
    }
}
