//! Checks that a warmed-up run does not allocate per event, and that an agent needs little memory.
//!
//! Allocations are counted per thread, because tests run in parallel.

#![expect(unsafe_code, reason = "`GlobalAlloc` is an unsafe trait; this allocator only counts and forwards")]

mod bodies;
mod queries;

use std::alloc::{GlobalAlloc, Layout, System};
use std::cell::Cell;

use ceiling_core::kernel::{QueueKind, SimTime, TieOrder};
use ceiling_core::metrics::RunSummary;
use ceiling_scenario::document::Sources;
use ceiling_scenario::{LoadedSweep, NoFiles, Scenario};
use ceiling_sim::{RunRequest, run};
use ceiling_testing::{record, sized, two_forms};

use crate::sweep::load;

/// Heap usage of one thread.
#[derive(Clone, Copy, Debug)]
struct Tally {
    allocation_count: u64,
    bytes: i64,
    bytes_max: i64,
}

thread_local! {
    static TALLY: Cell<Tally> = const { Cell::new(Tally { allocation_count: 0, bytes: 0, bytes_max: 0 }) };
}

struct Counting;

#[global_allocator]
static ALLOCATOR: Counting = Counting;

fn count(allocation_count: u64, bytes: i64) {
    // The thread-local may already be destroyed while a thread exits.
    let _ = TALLY.try_with(|cell| {
        let tally = cell.get();
        let bytes = tally.bytes + bytes;
        let allocation_count = tally.allocation_count + allocation_count;
        cell.set(Tally { allocation_count, bytes, bytes_max: tally.bytes_max.max(bytes) });
    });
}

// SAFETY: every call is forwarded unchanged to the system allocator.
unsafe impl GlobalAlloc for Counting {
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        count(1, layout.size() as i64);
        // SAFETY: the caller upholds the same contract.
        unsafe { System.alloc(layout) }
    }

    unsafe fn alloc_zeroed(&self, layout: Layout) -> *mut u8 {
        count(1, layout.size() as i64);
        // SAFETY: the caller upholds the same contract.
        unsafe { System.alloc_zeroed(layout) }
    }

    unsafe fn dealloc(&self, pointer: *mut u8, layout: Layout) {
        count(0, -(layout.size() as i64));
        // SAFETY: the caller upholds the same contract.
        unsafe { System.dealloc(pointer, layout) }
    }

    unsafe fn realloc(&self, pointer: *mut u8, layout: Layout, size: usize) -> *mut u8 {
        count(1, size as i64 - layout.size() as i64);
        // SAFETY: the caller upholds the same contract.
        unsafe { System.realloc(pointer, layout, size) }
    }
}

/// Runs `work`, and returns its result, its number of allocations and its peak heap usage in bytes.
fn measure_heap<T>(work: impl FnOnce() -> T) -> (T, u64, i64) {
    let before = TALLY.get();
    TALLY.set(Tally { bytes_max: before.bytes, ..before });
    let outcome = work();
    let after = TALLY.get();
    (outcome, after.allocation_count - before.allocation_count, after.bytes_max - before.bytes)
}

const SWARM: &str = r#"
    agents = [1000]
    duration = "150 s"
    agent.step_cpu = "1 ms"
    workload.task.solve = { exponential = { mean = "1 s" } }
    [[topology]]
    name = "only"
    coordination.hub = { cores = 8, result = { exponential = { mean = "5 ms" } } }
"#;

fn scenario(overrides: &[&str]) -> Scenario {
    loaded(SWARM, overrides)
}

fn loaded(text: &str, overrides: &[&str]) -> Scenario {
    load(text, overrides).unwrap_or_else(|report| panic!("{report}")).scenario
}

fn run_of(scenario: &Scenario) -> RunSummary {
    let request = RunRequest {
        scenario,
        topology: &scenario.topologies[0],
        agent_count: scenario.agents.of_first_cell(),
        replicate: 0,
        opens_at: SimTime::from_ns(1),
        timeline_bin_count: 200,
        logs_decisions: false,
        queue_kind: QueueKind::Auto,
        tie_order: TieOrder::Schedule,
    };
    run(&request).unwrap_or_else(|error| panic!("{error}"))
}

const OPEN: &str = "workload.arrivals={ poisson = { rate = '500 /s' } }";

/// A queue that reaches a new maximum length late in a run may still allocate.
const LATE_ALLOCATION_COUNT_MAX: u64 = 8;

#[test]
fn events_do_not_allocate_after_warm_up() {
    two_forms!();
    let variants: [&[&str]; 14] = [
        &[],
        &["topology.coordination={ independent = {} }"],
        &["topology.coordination.hub.result=100 ms", "duration=150 s"],
        &["topology.coordination.hub.dispatch=separate"],
        &["topology.coordination.hub.discipline=processor_sharing"],
        &["topology.coordination.hub.heartbeat_interval=1 s"],
        &["topology.transport={ loss = 0.05, jitter = { exponential = { mean = '5 ms' } } }"],
        &["workload.arrivals={ poisson = { rate = '700 /s' } }"],
        &["workload.arrivals={ gamma = { rate = '500 /s', cv = 2 } }"],
        &["provider={ concurrency = 500, queue_capacity = 200 }"],
        &["topology.coordination={ sharded_hub = { hub.result = '5 ms' } }"],
        &["topology.coordination={ sharded_hub = { hub.result = '5 ms' } }", OPEN],
        &["topology.coordination={ hierarchy = { hub.result = '5 ms', levels = 3 } }"],
        &["topology.coordination={ hierarchy = { hub.result = '5 ms', request = '1 ms' } }", OPEN],
    ];
    for variant in variants {
        let (late_count, event_count) =
            late_allocations(scenario(&[sized(&["duration=35 s"][..], &[]), variant].concat()), variant);
        assert!(late_count <= LATE_ALLOCATION_COUNT_MAX, "{variant:?}: {late_count} in {event_count}");
    }
}

/// Doubles the duration of a run, and returns the number of additional allocations and of additional events.
fn late_allocations(mut scenario: Scenario, variant: &[&str]) -> (u64, u64) {
    let (once, allocations_once, _) = measure_heap(|| run_of(&scenario));
    scenario.horizon.duration = scenario.horizon.duration.map(|duration| duration.scaled(2.0));
    let (twice, allocations_twice, _) = measure_heap(|| run_of(&scenario));
    record((once.digest, twice.digest));
    let event_count = twice.counts.events - once.counts.events;
    let late_count = allocations_twice.saturating_sub(allocations_once);
    println!("{variant:?}: {late_count} more allocations in {event_count} more events");
    assert!(event_count > 30_000, "{variant:?}: {event_count} events are too few for this test");
    (late_count, event_count)
}

/// Agents with small memories and a finite set of problems.
const LEARNING: &str = r#"
    agents = [40]
    duration = "150 s"
    workload.task.solve = { exponential = { mean = "1 s" } }
    workload.problems = { count = 100, families = 20, spread = "2 %" }
    knowledge = { memory = 8, time_to_live = "5 s", reuse = "500 ms", emit = "always" }
    [[topology]]
    name = "only"
    [topology.coordination.hub]
    result = { exponential = { mean = "5 ms" } }
"#;

/// Small buckets, which fill early in a run.
const SMALL_BUCKETS: &str = "bucket_packets = 4, bucket_subscribers = 8, fanout = 2";

#[test]
fn learning_strategies_do_not_allocate_after_warm_up() {
    two_forms!();
    let routing = |settings: &str| {
        format!("topology.learning={{ outcome_routing = {{ {SMALL_BUCKETS}, {settings} }} }}")
    };
    let independent = "topology.coordination={ independent = {} }";
    let lossy = "topology.transport={ loss = 0.05, retry.timeout = '100 ms' }";
    let strategy = |plane: &str| format!("topology.learning={{ {plane} }}");
    let variants: [(String, &str); 13] = [
        (String::from(independent), "agents=[400]"),
        (String::from("topology.learning={ hub_memory = { capacity = 100 } }"), "agents=[1000]"),
        (strategy("shared_store = { kind = 'cache', capacity = 50 }"), independent),
        (strategy("shared_store = { capacity = 200, cores = 1 }"), "agents=[200]"),
        (strategy("shared_store = { kind = 'cache', capacity = 80, delivery = 'repeated' }"), lossy),
        (strategy("broadcast = {}"), lossy),
        (strategy("gossip = { interval = '300 ms' }"), independent),
        (routing("route = 'dht'"), independent),
        (routing("route = 'index'"), independent),
        (routing("route = 'index', mode = 'push'"), independent),
        (routing("route = 'index', mode = 'pull', look_up = '1 ms'"), "agents=[50]"),
        (routing("route = 'dht', delivery = 'at_most_once'"), lossy),
        (routing("route = 'index', delivery = 'repeated'"), lossy),
    ];
    for (learning, other) in variants.iter().skip(sized(2, 0)).step_by(sized(4, 1)) {
        let overrides = [learning.as_str(), other];
        let (late_count, event_count) = late_allocations(loaded(LEARNING, &overrides), &overrides);
        // The largest number of outcomes that a store has held for one problem keeps growing, although ever more
        // slowly.
        let late_count_max = LATE_ALLOCATION_COUNT_MAX.max(event_count / 50_000);
        assert!(late_count <= late_count_max, "{overrides:?}: {late_count} in {event_count}");
    }
}

/// Agents that poll each other five times per second over a lossy network.
const POLLING: &str = r#"
    agents = [24]
    duration = "300 s"
    workload.task.solve = { exponential = { mean = "300 ms" } }
    [[role]]
    name = "first"
    share = 1
    [[role]]
    name = "last"
    share = 1
    [[workload.workflow.step]]
    name = "plan"
    role = "first"
    [[workload.workflow.step]]
    name = "left"
    role = "last"
    after = ["plan"]
    [[workload.workflow.step]]
    name = "right"
    role = "last"
    after = ["plan"]
    [[workload.workflow.step]]
    name = "end"
    role = "first"
    after = ["left", "right"]
    quorum = 1
    [[topology]]
    name = "only"
    transport = { loss = 0.05, retry.timeout = "100 ms" }
    [topology.coordination.point_to_point]
    watch = "predecessor"
"#;

#[test]
fn polling_does_not_allocate_after_warm_up() {
    two_forms!();
    for watch in ["predecessor", "ancestors", "role", "role_standing"] {
        let watch = format!("topology.coordination.point_to_point.watch={watch}");
        let overrides = [watch.as_str(), sized("duration=100 s", "duration=300 s")];
        let (late_count, event_count) = late_allocations(loaded(POLLING, &overrides), &overrides);
        assert!(late_count <= LATE_ALLOCATION_COUNT_MAX, "{overrides:?}: {late_count} in {event_count}");
    }
}

/// Peak heap usage per agent in a large run.
fn bytes_per_agent(overrides: &[&str]) -> i64 {
    let agent_count = sized(12_500, 100_000);
    let scenario = scenario(&[&[&format!("agents=[{agent_count}]"), "duration=5 s"], overrides].concat());
    let (summary, _, bytes_max) = measure_heap(|| run_of(&scenario));
    record(summary.digest);
    println!("{overrides:?}: {} bytes per agent", bytes_max / agent_count);
    bytes_max / agent_count
}

#[test]
fn an_agent_needs_less_than_1_kib() {
    two_forms!();
    let variants: [&[&str]; 3] = [
        &["topology.coordination.hub.result=1 us"],
        // An overloaded hub, where every agent has a result in the queue.
        &["topology.coordination.hub.result={ exponential = { mean = '40 ms' } }"],
        &["topology.coordination={ independent = {} }"],
    ];
    for variant in variants {
        assert!(bytes_per_agent(variant) < 1_024, "{variant:?}");
    }
}

/// 20,000 agents that each remember eight outcomes and run ten tasks.
const LARGE_LEARNING_SWARM: &str = r#"
    agents = [20000]
    duration = "100 s"
    drain = "0 s"
    workload.task.solve = { exponential = { mean = "10 s" } }
    workload.problems = { count = 2000, families = 200 }
    knowledge = { memory = 8, reuse = "9 s" }
    [[topology]]
    name = "only"
    coordination.independent = {}
    learning.outcome_routing = { route = "index", mode = "pull", bands = "1x64" }
"#;

fn bytes_per_learning_agent(overrides: &[&str]) -> i64 {
    let scenario = loaded(LARGE_LEARNING_SWARM, overrides);
    let (summary, _, bytes_max) = measure_heap(|| run_of(&scenario));
    let bytes = bytes_max / 20_000;
    record(summary.digest);
    let (events, tasks) = (summary.counts.events, summary.counts.completed as f64 / 2e4);
    println!("{overrides:?}: {bytes} bytes per agent, {tasks:.1} tasks each, {events} events");
    bytes
}

#[test]
fn a_learning_agent_needs_less_than_2_kib() {
    two_forms!();
    let variants: [&[&str]; 3] = [
        &[],
        &["topology.learning.outcome_routing.route=dht", "duration=20 s"],
        &["topology.learning={ none = {} }"],
    ];
    for variant in variants {
        let bytes = bytes_per_learning_agent(&[variant, sized(&["duration=15 s"], &[])].concat());
        assert!(bytes < 2_048, "{variant:?}: {bytes}");
    }
}

/// Each agent also stores reputations, a score for each definition of similarity, and its choice of network.
#[test]
fn elections_raise_the_memory_limit_per_agent_by_512_bytes() {
    two_forms!();
    let elections = "knowledge={ memory = 8, reuse = '9 s', aggregate = 'reputation', \
                     similarity.definition = [{}, { works = '90 %' }], networks.network = [{}, {}] }";
    let bytes = bytes_per_learning_agent(&[elections, sized("duration=15 s", "duration=100 s")]);
    assert!(bytes < 2_048 + 512, "{bytes}");
}

/// Uses the default of eight bands, and so sends as many messages as outcome routing does by default.
#[test]
#[ignore = "sends half a billion messages and only prints measurements"]
fn print_the_memory_of_a_learning_agent_with_eight_bands() {
    let bands = "topology.learning.outcome_routing.bands=8x8";
    for route in ["dht", "index"] {
        for mode in ["pull", "both"] {
            let (route, mode) = (
                format!("topology.learning.outcome_routing.route={route}"),
                format!("topology.learning.outcome_routing.mode={mode}"),
            );
            bytes_per_learning_agent(&[bands, &route, &mode]);
        }
    }
}

/// Heartbeats need a timer per agent. Open arrivals need each agent's recent activity, to attribute the wait of queued
/// tasks.
#[test]
fn an_agent_needs_less_than_2_kib_with_heartbeats_or_open_arrivals() {
    two_forms!();
    let variants: [&[&str]; 2] = [
        &["topology.coordination.hub={ result = '1 us', heartbeat_interval = '10 s' }"],
        &[
            "topology.coordination.hub.result=1 us",
            "workload.arrivals={ poisson = { rate_per_agent = '0.8 /s' } }",
        ],
    ];
    for variant in variants {
        assert!(bytes_per_agent(variant) < 2_048, "{variant:?}");
    }
}

/// A loaded sweep stores only which combinations exist, and not a scenario for each.
#[test]
fn a_sweep_needs_less_than_32_bytes_per_combination() {
    two_forms!();
    let bytes = |count: u32| {
        let axis =
            |key, count| format!("{{ key = '{key}', range = {{ from = 1, to = {count}, step = 1 }} }}");
        let cores = axis("topology.coordination.hub.cores", count / 100);
        let clients = axis("workload.arrivals.closed.clients_per_agent", 100);
        let text = format!("{SWEEP_BASE}[sweep]\naxis = [{cores}, {clients}]\n");
        let read = || LoadedSweep::from_sources(Sources::from_text("in a test", text), "a test", NoFiles);
        let (loaded, _, bytes) = measure_heap(read);
        let loaded = loaded.unwrap_or_else(|errors| panic!("{errors}"));
        assert_eq!(loaded.combination_count(), count as usize);
        let last = loaded.combination(loaded.combination_count() - 1).as_toml();
        record(loaded.combination_count());
        assert!(
            last.contains(&format!("cores = {}", count / 100)) && last.contains("clients_per_agent = 100")
        );
        bytes
    };
    let count = sized(2_000, 20_000);
    let (few, many) = (bytes(count / 10), bytes(count));
    assert!(many - few < i64::from(count - count / 10) * 32, "{few} {many}");
}

const SWEEP_BASE: &str =
    "agents = [5]\nduration = '60 s'\n[[topology]]\nname = 'hub'\n[topology.coordination.hub]\n";

#[test]
fn the_allocator_counts_allocations_and_bytes() {
    let (values, allocation_count, bytes_max) = measure_heap(|| vec![1_u64; 1_000]);
    assert_eq!((values.len(), allocation_count, bytes_max), (1_000, 1, 8_000));
}
