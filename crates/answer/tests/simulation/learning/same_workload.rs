//! Checks that a task depends only on its address (client and number), so that all topologies get the same workload.

use ceiling_core::metrics::{DecisionRecord, RunSummary};
use ceiling_experiment::run::Execution;
use ceiling_model::swarm::{Problem, Workload};
use ceiling_model::workload::{Generator, GeneratorConfig};
use ceiling_sim::replicate_seed;
use ceiling_testing::{first_or_all, two_forms};

use crate::sweep::{PLAINLY, Sweep, load};

/// A workload with many sources of randomness, and topologies that process it differently.
const SWARM: &str = r#"
    agents = [12]
    replicates = 1
    duration = "200 s"
    warm_up = "0 s"
    agent = { send = "1 ms", handle = "2 ms", step_cpu = "5 ms" }
    agent_class = [{ share = 1, speed = 1 }, { share = 1, speed = 3 }]
    workload.task.solve = { lognormal = { mean = "1 s", cv = 1.25 } }
    workload.correlation.round = 0.4
    workload.tokens = { input = { uniform = { lower = 10, upper = 2000 } }, output = 100 }
    knowledge = { error_rate = "20 %", reuse = "100 ms" }

    [workload.problems]
    count = 60
    families = 10
    spread = "3 %"
    turnover = "2 %"
    turnover_families = true
    new = "10 %"
    similar = "20 %"
    specialisation = "50 %"
    interests = 2

    [[topology]]
    name = "alone"
    coordination.independent = {}

    [[topology]]
    name = "hub that forgets"
    coordination.hub = { cores = 1, result = { exponential = { mean = "30 ms" } } }

    [[topology]]
    name = "hub that remembers"
    coordination.hub = { cores = 2, dispatch = "separate" }
    learning.hub_memory = {}

    [[topology]]
    name = "ring"
    transport = { loss = 0.1, jitter = { exponential = { mean = "5 ms" } }, retry.timeout = "50 ms" }
    coordination.independent = {}
    learning.outcome_routing = { route = "dht", churn = "0.01 /s" }

    [[topology]]
    name = "index"
    coordination.hub = { discipline = "processor_sharing" }
    learning.outcome_routing = { route = "index", mode = "push" }
"#;

const PER_SWARM: &str = "workload.problems.per=swarm";
const OPEN: &str = "workload.arrivals={ gamma = { rate_per_agent = '0.5 /s', cv = 2 } }";
const SEVERAL_CLIENTS: &str =
    "workload.arrivals.closed={ think = { exponential = { mean = '1 s' } }, clients_per_agent = 2 }";

/// Returns the decisions of a run, sorted by client and number. Open arrivals have no client.
fn in_order(summary: &RunSummary) -> Vec<DecisionRecord> {
    let mut decisions = summary.decisions.clone();
    decisions.sort_by_key(|decision| (decision.client, decision.number));
    decisions
}

/// Returns the fields of a decision that must depend only on the task's address.
fn work(decision: &DecisionRecord) -> (u64, u64, u64, u64) {
    let DecisionRecord { problem, signature, solve, confidence, .. } = decision;
    (*problem, *signature, solve.as_ns(), confidence.to_bits())
}

/// Checks each run's tasks against the first run's, where both completed the task. Returns the number of tasks
/// compared.
fn compare_runs(runs: &[Vec<DecisionRecord>]) -> usize {
    let mut count = 0;
    for other in &runs[1..] {
        for decision in other {
            let address = (decision.client, decision.number);
            let index = runs[0].binary_search_by_key(&address, |first| (first.client, first.number));
            let Ok(index) = index else { continue };
            let first = &runs[0][index];
            // The correctness of the answer is not compared, because it depends on the outcomes that the agent found.
            assert_eq!(work(first), work(decision), "{address:?}");
            count += 1;
        }
    }
    count
}

fn runs(settings: &[&str]) -> Vec<Vec<DecisionRecord>> {
    let loaded = load(SWARM, settings).unwrap_or_else(|report| panic!("{report}"));
    let sweep = Sweep::of(loaded, &Execution { logs_decisions: true, ..PLAINLY });
    sweep.summaries().map(in_order).collect()
}

#[test]
fn closed_loop_clients_get_the_same_tasks_under_every_topology() {
    two_forms!();
    let cases = [&[][..], &[PER_SWARM], &[SEVERAL_CLIENTS]];
    for settings in first_or_all(cases) {
        let runs = runs(settings);
        assert_eq!(runs.len(), 5);
        let count = compare_runs(&runs);
        println!("{settings:?}: {count} decisions compared");
        assert!(count > 4_000, "{count}");
        // The topologies do differ: they complete different numbers of tasks.
        assert!(runs[1..].iter().all(|run| run.len() != runs[0].len()));
    }
}

#[test]
fn open_arrivals_bring_the_same_tasks_under_every_topology() {
    for settings in [&[OPEN][..], &[OPEN, PER_SWARM]] {
        let count = compare_runs(&runs(settings));
        println!("{settings:?}: {count} decisions compared");
        assert!(count > 4_000, "{count}");
    }
}

/// For each address, the public `Generator` returns the task that the simulation ran.
#[test]
fn a_task_is_a_function_of_its_address() {
    let scenario = load(SWARM, &[]).unwrap_or_else(|report| panic!("{report}")).scenario;
    let config =
        GeneratorConfig { seed: replicate_seed(1, 0), agent_count: 12, ..GeneratorConfig::default() };
    let generator = Generator::new(&scenario.workload, config).expect("the workload has no trace to read");
    for decision in runs(&[]).iter().flatten() {
        let client = decision.client.expect("the clients are closed-loop");
        let work = generator.closed_task(client, decision.number).work;
        let Problem { id, signature } = work.problem;
        assert_eq!(
            (id, signature.bits(), work.solve),
            (decision.problem, decision.signature, decision.solve)
        );
    }
}

/// This holds unless the set of problems changes with the swarm (`per = "swarm"`).
#[test]
fn adding_agents_does_not_change_the_tasks_of_existing_clients() {
    let of_size = |size: &str| {
        let mut runs = runs(&[size, "duration=60 s"]);
        runs.swap_remove(0)
    };
    let count = compare_runs(&[of_size("agents=[12]"), of_size("agents=[40]")]);
    assert!(count > 400, "{count}");
}
