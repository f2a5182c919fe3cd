//! The shared store: when an outcome becomes visible, what a query costs, and which outcomes are evicted.

use ceiling_core::metrics::Manner::{self, Reused, Solved};
use ceiling_core::metrics::MetricKey::{
    Coordinators, Coverage, HubCpu, PathsPotential, PathsRealised, RedundantSolves, Reuse, Solves,
    StateBytesMax, StationServiceMean, StationWaitMean, TaskLatencyMean, WireMean,
};
use ceiling_core::metrics::RunSummary;
use ceiling_model::swarm::ServiceProfile;

use super::{FREE_HUB, HANDLE, MS, REUSE, S, SEND, Tiny, US, WIRE};
use super::{assert_close, assert_ns, decided_at, decision, format_seconds, manners, metric_value, run_of};

const LATER: u64 = 6 * S;
const ONE_NS: u64 = 1;
const QUERY: u64 = 800 * US;
const INSERT: u64 = 800 * US;

/// A query takes handle + query + send at the store, and the agent's inbox handles the answer.
const CONSULT: u64 = SEND + WIRE + (HANDLE + QUERY + SEND) + WIRE + HANDLE;

/// Gives the same problem to two agents, six seconds apart.
fn twice(work: u64, store: &str) -> RunSummary {
    let rows = format!("0,{},7\n6,{},7", format_seconds(work), format_seconds(work));
    let planes = format!("coordination.independent = {{}}\nlearning.shared_store = {{ {store} }}");
    let summary = Tiny { agent_count: 250, rows: &rows, planes: &planes, settings: &[] }.run();
    assert_ne!(decision(&summary, 0).agent, decision(&summary, 1).agent);
    summary
}

#[test]
fn a_step_waits_for_the_round_trip_of_its_query() {
    let summary = twice(S, "growth = 0");
    assert_eq!(CONSULT, 5 * MS + 300 * US);
    assert_eq!(manners(&summary), [Solved, Reused]);
    assert_eq!(decided_at(&summary, 0), CONSULT + S);
    assert_eq!(decided_at(&summary, 1), LATER + CONSULT + REUSE);
    assert_ns(&summary, TaskLatencyMean, (CONSULT + (S + REUSE) / 2) as f64);
    assert_ns(&summary, StationServiceMean, (2 * SEND + 2 * HANDLE + QUERY) as f64);
    assert_ns(&summary, StationWaitMean, 0.0);
    assert_ns(&summary, WireMean, 2.0 * WIRE as f64);
    assert_close(&summary, PathsRealised, 1.0);
    assert_close(&summary, PathsPotential, 250.0 * 249.0 / 2.0);
    // One of the 249 interested agents received the outcome.
    assert_close(&summary, Coverage, 1.0 / 249.0);
}

#[test]
fn a_profile_sets_the_measured_costs_of_a_real_server() {
    for (name, profile) in [
        ("redis", ServiceProfile::Redis),
        ("postgres", ServiceProfile::Postgres),
        ("pgvector", ServiceProfile::Pgvector),
    ] {
        let summary = twice(S, &format!("profile = \"{name}\""));
        let look_up = |count| profile.look_up(count).expect("the profile supports lookups").as_ns();
        let consult = |count| SEND + WIRE + look_up(count) + WIRE + HANDLE;
        assert_eq!(manners(&summary), [Solved, Reused]);
        assert_eq!(decided_at(&summary, 0), consult(0) + S, "{name}");
        assert_eq!(decided_at(&summary, 1), LATER + consult(1) + REUSE, "{name}");
    }
}

#[test]
fn a_query_finds_an_outcome_that_was_inserted_before_it_started() {
    // With one core, the query waits for the insert, so the order of arrival matters.
    let latest = LATER - CONSULT;
    let store = "cores = 1, growth = 0";
    let in_time = twice(latest - ONE_NS, store);
    assert_eq!(manners(&in_time), [Solved, Reused]);
    assert_eq!(decided_at(&in_time, 1), LATER + CONSULT + (HANDLE + INSERT - ONE_NS) + REUSE);
    assert_close(&in_time, RedundantSolves, 0.0);
    let too_late = twice(latest + ONE_NS, store);
    assert_eq!(manners(&too_late), [Solved, Solved]);
    assert_eq!(decided_at(&too_late, 1), LATER + CONSULT + latest + ONE_NS);
    // With two cores, both run in parallel, so the insert must finish before the query starts.
    let latest = latest - (HANDLE + INSERT);
    let store = "cores = 2, growth = 0";
    assert_eq!(manners(&twice(latest - ONE_NS, store)), [Solved, Reused]);
    assert_eq!(manners(&twice(latest + ONE_NS, store)), [Solved, Solved]);
}

/// With n outcomes stored, a demand is its value at 2^18 outcomes times 1 + growth × (log₂(1 + n) − 18).
#[test]
fn the_query_cost_grows_with_each_doubling_of_the_store() {
    let summary = twice(S, "growth = \"5 %\"");
    assert_eq!(decided_at(&summary, 0), CONSULT - QUERY + QUERY / 10 + S);
    assert_eq!(decided_at(&summary, 1), LATER + CONSULT - QUERY + QUERY * 15 / 100 + REUSE);
    // A negative factor is clamped to zero.
    let steep = twice(S, "growth = \"10 %\"");
    assert_eq!(decided_at(&steep, 0), CONSULT - QUERY + S);
}

#[test]
fn a_store_can_have_lower_message_costs_than_an_agent() {
    let lean = twice(S, "kind = \"cache\", handle = \"3 us\", send = \"2 us\"");
    let consult = SEND + WIRE + (3 + 10 + 2) * US + WIRE + HANDLE;
    assert_eq!(decided_at(&lean, 0), consult + S);
    assert_eq!(decided_at(&lean, 1), LATER + consult + REUSE);
}

#[test]
fn an_agent_that_remembers_the_outcome_does_not_query_the_store() {
    let rows = "0,1,7\n100,1,7";
    let planes = "coordination.independent = {}\nlearning.shared_store = { growth = 0 }";
    let of = |settings: &[&str]| Tiny { agent_count: 1, rows, planes, settings }.run();
    assert_eq!(decided_at(&of(&[]), 1), 100 * S + REUSE);
    assert_eq!(decided_at(&of(&["knowledge.memory=0"]), 1), 100 * S + CONSULT + REUSE);
}

/// Gives `problems` to one agent without memory, 100 s apart, and returns whether each was solved or reused.
fn in_turn(problems: &[u32], store: &str) -> Vec<Manner> {
    let rows = problems.iter().enumerate().map(|(index, problem)| format!("{},1,{problem}", 100 * index));
    let rows = rows.collect::<Vec<_>>().join("\n");
    let planes = format!("coordination.independent = {{}}\nlearning.shared_store = {{ {store} }}");
    manners(&Tiny { agent_count: 1, rows: &rows, planes: &planes, settings: &["knowledge.memory=0"] }.run())
}

/// The store holds two outcomes, 1 and 2, and 1 is used again. Inserting 3 then evicts 2 (`lru`) or 1 (`age`).
#[test]
fn eviction_removes_the_least_recently_used_or_the_oldest_outcome() {
    let problems = [1, 2, 1, 3, 1, 2];
    for kind in ["cache", "vector_index"] {
        let of = |eviction: &str| {
            in_turn(&problems, &format!("kind = \"{kind}\", eviction = \"{eviction}\", capacity = 2"))
        };
        assert_eq!(of("lru"), [Solved, Solved, Reused, Solved, Reused, Solved], "{kind}");
        assert_eq!(of("age"), [Solved, Solved, Reused, Solved, Solved, Solved], "{kind}");
    }
}

/// If a problem is published again, a cache keeps only its latest outcome, while an index keeps all of them.
#[test]
fn a_cache_holds_one_outcome_per_problem() {
    let of = |kind: &str| {
        let planes = format!(
            "coordination.independent = {{}}\nlearning.shared_store = {{ kind = \"{kind}\", capacity = 2 }}"
        );
        let rows = "0,1,1\n100,1,2\n200,1,2\n300,1,1";
        let settings = ["knowledge.memory=0", "knowledge.emit=always"];
        manners(&Tiny { agent_count: 1, rows, planes: &planes, settings: &settings }.run())
    };
    assert_eq!(of("cache"), [Solved, Solved, Reused, Reused]);
    assert_eq!(of("vector_index"), [Solved, Solved, Reused, Solved]);
}

#[test]
fn an_expired_outcome_is_not_returned() {
    for kind in ["cache", "vector_index"] {
        let planes = format!("coordination.independent = {{}}\nlearning.shared_store.kind = \"{kind}\"");
        let rows = "0,1,7\n9,1,7\n500,1,7";
        let settings = ["knowledge.memory=0", "knowledge.time_to_live=20 s"];
        let summary = Tiny { agent_count: 1, rows, planes: &planes, settings: &settings }.run();
        assert_eq!(manners(&summary), [Solved, Reused, Solved], "{kind}");
    }
}

/// All problems belong to one family, and each arrives once.
#[test]
fn an_index_finds_similar_problems_and_a_cache_does_not() {
    let reused = |kind: &str| {
        let text = format!(
            "agents = [5]\nreplicates = 1\nduration = \"500 s\"\nwarm_up = \"0 s\"\n\
             workload.task.solve = \"1 s\"\n\
             workload.problems = {{ count = 1, families = 1, similar = \"100 %\", spread = \"2 %\" }}\n\
             knowledge.reuse = \"100 ms\"\nknowledge.memory = 0\n[[topology]]\nname = \"store\"\n\
             coordination.independent = {{}}\nlearning.shared_store.kind = \"{kind}\"\n"
        );
        metric_value(&run_of(&text, &[]), Reuse)
    };
    assert_eq!(reused("cache"), 0.0);
    assert!(reused("vector_index") > 0.8, "{}", reused("vector_index"));
}

#[test]
fn stored_outcomes_count_toward_the_state_size() {
    let held = |capacity: u32| {
        let rows = (0..50).map(|index| format!("{},1,{index}", 10 * index)).collect::<Vec<_>>().join("\n");
        let planes = format!(
            "coordination.independent = {{}}\nlearning.shared_store = {{ kind = \"cache\", capacity = {capacity} }}"
        );
        let settings = ["knowledge.memory=0"];
        Tiny { agent_count: 1, rows: &rows, planes: &planes, settings: &settings }.run()
    };
    let (one, all) = (held(1), held(100));
    let inserts = all.traffic.iter().find(|traffic| traffic.kind == "insert").expect("there are inserts");
    assert!((inserts.messages_per_task.expect("tasks completed") - 1.0).abs() < 1e-12);
    let packet_bytes = inserts.bytes_per_task.expect("tasks completed");
    let more_bytes = metric_value(&all, StateBytesMax) - metric_value(&one, StateBytesMax);
    // The large store holds 50 packets. The small one peaks at two: one stored and one in flight. Packet sizes differ
    // by a few bytes.
    assert!((more_bytes / packet_bytes - 48.0).abs() < 0.1, "{more_bytes} B, {packet_bytes} B each");
}

/// The hub is the only coordinator, however busy the store is.
#[test]
fn hub_metrics_exclude_the_store() {
    let planes = format!("{FREE_HUB}\nlearning.shared_store = {{ cores = 1, query = \"500 ms\" }}");
    let summary = Tiny { agent_count: 2, rows: "0,1,1\n1,1,2\n2,1,3", planes: &planes, settings: &[] }.run();
    assert_close(&summary, Coordinators, 1.0);
    assert_close(&summary, HubCpu, 0.0);
    assert_eq!(summary.hottest_station, "shared_store");
    let cpu_s = |kind: &str| {
        let traffic = summary.traffic.iter().find(|traffic| traffic.kind == kind);
        traffic.and_then(|traffic| traffic.cpu_s_per_task).expect("tasks completed")
    };
    // A query is charged for its sending and its job at the store. An answer is charged only for its handling, because
    // it is sent as part of the query's job.
    assert!(cpu_s("query") > (SEND + HANDLE) as f64 / 1e9 + 0.05, "{}", cpu_s("query"));
    assert!((cpu_s("answer") - HANDLE as f64 / 1e9).abs() < 1e-12, "{}", cpu_s("answer"));
}

/// Each of 400 problems arrives twice, and the network loses 30 % of all messages. Queries and answers are always
/// resent, because an agent waits for them. Inserts are resent only with `delivery = "repeated"`.
#[test]
fn a_lost_insert_is_resent_only_with_repeated_delivery() {
    let row = |index: u32| format!("{0},0.1,{index}\n{1},0.1,{index}", 2 * index, 2 * index + 1);
    let rows = (0..400).map(row).collect::<Vec<_>>().join("\n");
    let solves = |delivery: &str| {
        let planes = format!(
            "coordination.independent = {{}}\nlearning.shared_store = {{ delivery = \"{delivery}\" }}\n\
             transport = {{ loss = 0.3, retry.timeout = \"1 ms\" }}"
        );
        let settings = ["knowledge.memory=0", "knowledge.reuse=10 ms"];
        let summary = Tiny { agent_count: 1, rows: &rows, planes: &planes, settings: &settings }.run();
        assert_eq!((summary.counts.completed, summary.counts.in_flight), (800, 0));
        metric_value(&summary, Solves)
    };
    assert_eq!(solves("repeated"), 0.5);
    // All first arrivals and 30 % of the second arrivals are solved. The tolerance is four standard errors of 400
    // draws.
    let solves = solves("at_most_once");
    assert!((solves - 0.65).abs() < 4.0 * 0.5 * (0.3_f64 * 0.7 / 400.0).sqrt(), "{solves}");
}
