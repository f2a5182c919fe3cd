//! How agents reuse outcomes and share them, mostly in tiny deterministic scenarios.
//!
//! Expected times are calculated by hand, to the nanosecond. Tasks come from a trace with the columns
//! `arrival_s,work_s,problem`, so each test controls which problem arrives when.

mod broadcast_and_gossip;
mod caches;
mod identical_problem;
mod kademlia;
mod knowledge;
mod measures_of_reuse;
mod memory;
mod packet_loss;
mod pulls;
mod pushes;
mod queries;
mod queued_look_ups;
mod replication;
mod ring;
mod same_workload;
mod shared_store;
mod splitting;
mod synthesis_paths;
mod wrong_outcomes;

use std::fs;

use ceiling_core::metrics::{DecisionRecord, Manner, MetricKey, RunSummary};
use ceiling_experiment::run::Execution;

use crate::sweep::{PLAINLY, Sweep, load};

/// Units of time, in nanoseconds.
const US: u64 = 1_000;
const MS: u64 = 1_000 * US;
const S: u64 = 1_000 * MS;

/// Defaults of the tiny scenarios. A message takes 1 ms to send, 0.25 ms to cross the network and 1 ms to handle.
/// Answers are correct and have full confidence, and a reuse takes 200 ms.
const SEND: u64 = MS;
const HANDLE: u64 = MS;
const WIRE: u64 = 250 * US;
const REUSE: u64 = 200 * MS;

/// A hub with zero costs. It gives each task to the agent that has been idle longest: 0, 1, 2 and so on.
const FREE_HUB: &str =
    "coordination.hub = { cores = 1, submit = \"0 s\", result = \"0 s\", handle = \"0 s\", send = \"0 s\" }";

/// A deterministic scenario that replays a trace.
struct Tiny<'a> {
    agent_count: u32,
    /// Lines of `arrival_s,work_s,problem`.
    rows: &'a str,
    /// TOML for the strategies of the only topology, which is named `tiny`.
    planes: &'a str,
    /// Overrides in the syntax of `--set`.
    settings: &'a [&'a str],
}

impl Tiny<'_> {
    fn run(&self) -> RunSummary {
        self.run_with_columns("arrival_s,work_s,problem")
    }

    fn run_with_columns(&self, columns: &str) -> RunSummary {
        let Tiny { agent_count, rows, planes, settings } = self;
        let dir = tempfile::tempdir().expect("a temporary directory");
        let trace = dir.path().join("trace.csv");
        fs::write(&trace, format!("{columns}\n{rows}\n")).expect("the trace can be written");
        let text = format!(
            "agents = [{agent_count}]\nreplicates = 1\nduration = \"1000 s\"\nwarm_up = \"0 s\"\n\
             agent = {{ send = \"1 ms\", handle = \"1 ms\" }}\n\
             workload.arrivals.trace = {{ format = \"csv\", file = {:?} }}\n\
             knowledge = {{ error_rate = \"0 %\", confidence_right = 1, reuse = \"200 ms\" }}\n\
             [[topology]]\nname = \"tiny\"\n{planes}\n",
            trace.to_string_lossy()
        );
        run_of(&text, settings)
    }
}

/// Runs a scenario with the decision log enabled, and returns its first run.
fn run_of(text: &str, settings: &[&str]) -> RunSummary {
    let loaded = load(text, settings).unwrap_or_else(|report| panic!("{report}"));
    let sweep = Sweep::of(loaded, &Execution { logs_decisions: true, ..PLAINLY });
    sweep.summaries().next().expect("there is a run").clone()
}

fn metric_value(summary: &RunSummary, metric: MetricKey) -> f64 {
    summary.figures.value(metric).unwrap_or_else(|| panic!("no {}", metric.name()))
}

/// Returns the decision record of arrival `number`.
fn decision(summary: &RunSummary, number: u32) -> DecisionRecord {
    let found = summary.decisions.iter().find(|decision| decision.number == number);
    *found.unwrap_or_else(|| panic!("arrival {number} has no decision record"))
}

/// Returns how each task was answered (solved or reused), in order of arrival.
fn manners(summary: &RunSummary) -> Vec<Manner> {
    (0..summary.decisions.len() as u32).map(|number| decision(summary, number).manner).collect()
}

/// Returns the number of messages of `kind` per completed task.
fn per_task(summary: &RunSummary, kind: &str) -> f64 {
    let traffic = summary.traffic.iter().find(|traffic| traffic.kind == kind);
    traffic.and_then(|traffic| traffic.messages_per_task).unwrap_or(0.0)
}

/// Returns the time at which the step of arrival `number` ended, in nanoseconds.
fn decided_at(summary: &RunSummary, number: u32) -> u64 {
    decision(summary, number).decided_at.as_ns()
}

/// Checks a metric in seconds against an expected value in nanoseconds.
fn assert_ns(summary: &RunSummary, metric: MetricKey, expected_ns: f64) {
    let found_ns = metric_value(summary, metric) * 1e9;
    let name = metric.name();
    assert!((found_ns - expected_ns).abs() < 1e-3, "{name}: expected {expected_ns} ns, found {found_ns} ns");
}

fn assert_close(summary: &RunSummary, metric: MetricKey, expected: f64) {
    let found = metric_value(summary, metric);
    let name = metric.name();
    assert!((found - expected).abs() < 1e-9, "{name}: expected {expected}, found {found}");
}

/// Formats nanoseconds as seconds for a trace, without rounding.
fn format_seconds(ns: u64) -> String {
    format!("{}.{:09}", ns / S, ns % S)
}
