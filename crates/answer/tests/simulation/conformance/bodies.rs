//! Checks that bodies with subagents, sessions and admission control work under every strategy, also with faults.

use ceiling_core::kernel::QueueKind;
use ceiling_core::metrics::{MetricKey, RunStatus, RunSummary};
use ceiling_experiment::run::Execution;
use ceiling_model::coordination::CoordinationChoice;
use ceiling_testing::{every, two_forms};

use super::{assert_conforms, loaded, pairs, run_of};
use crate::sweep::{PLAINLY, Sweep};

/// A lead that loops and starts helpers, which may start helpers. Admission control leaves enough agents for them all.
const AGENTS: &str = r#"
    agents = [32]
    replicates = 1
    admission.max_in_progress = 4

    [[model]]
    name = "large"
    concurrency = 4
    time_to_first_token = "200 ms"
    time_per_output_token = "10 ms"
    retry.wait = "1 s"

    [[body]]
    name = "lead"
    prompt = { exponential = { mean = 500 } }
    do = [
        { mean = 2, max = 6, loop = [
            { call = "large", output = { exponential = { mean = 30 } } },
            { tool = "search", time = { exponential = { mean = "300 ms" } }, result = 200 },
        ] },
        { spawn = "helper", mean = 1.5, max = 3, result = 100 },
        { call = "large", output = 20 },
    ]

    [[body]]
    name = "helper"
    prompt = 300
    do = [
        { call = "large", output = { exponential = { mean = 30 } } },
        { spawn = "helper", probability = 0.3, max_depth = 2 },
    ]
"#;

const BACKLOG: &str = "workload.backlog.jobs=24";

const SESSIONS: [&str; 6] = [
    "duration=60 s",
    "warm_up=0 s",
    "workload.arrivals.poisson.rate=0.6 /s",
    "session={ mean_turns = 3, think = { exponential = { mean = '2 s' } } }",
    "body.lead.continues_session=true",
    "model.large.cache.lifetime=3 s",
];

/// Faults that delay work, but lose none.
const DELAYS: [&str; 2] = [
    "fault=[{ of = 'agents', share = 0.5, at = '8 s', duration = '5 s', keeps_work = true }]",
    "fault=[{ of = 'model large', at = '8 s', duration = '5 s' }]",
];

/// Faults after which work is lost or done again.
const CRASHES: [&str; 2] = [
    "fault=[{ of = 'agents', share = 0.5, at = '8 s', duration = '5 s' }]",
    "fault=[{ of = 'coordinator', at = '8 s', duration = '5 s' }]",
];

/// Problems that recur, and problems that never do, so that no outcome is reused.
const RECURRING: &str = "workload.problems={ count = 40, families = 8 }";
const NEW: &str = "workload.problems={ count = 40, families = 8, new = '100 %' }";

/// The scenario with one topology.
struct Case {
    name: String,
    text: String,
    is_learning: bool,
}

/// Returns every pair of strategies, and every coordination strategy with each of its assignments.
fn cases() -> Vec<Case> {
    let mut cases = Vec::new();
    for pair in pairs() {
        let (_, topology) = pair.text.split_once("[[topology]]").expect("a pair has a topology");
        let case = |keys: String| Case {
            name: format!("{} {keys}", pair.name),
            text: format!("{AGENTS}\n[[topology]]\n{keys}{topology}"),
            is_learning: pair.learning != "none",
        };
        let plane = CoordinationChoice::PLANES.iter().find(|plane| plane.name == pair.coordination);
        let assignments = plane.expect("the strategy is registered").assignments;
        cases.push(case(String::new()));
        if pair.learning == "none" {
            cases.extend(assignments.iter().map(|one| case(format!("assignment = '{}'", one.name()))));
        }
    }
    cases
}

impl Case {
    fn overrides<'a>(&self, problems: &'a str, overrides: &[&'a str]) -> Vec<&'a str> {
        overrides.iter().copied().chain(self.is_learning.then_some(problems)).collect()
    }

    /// Runs the scenario without any reuse.
    fn run(&self, overrides: &[&str]) -> RunSummary {
        let scenario = loaded(&self.text, &self.overrides(NEW, overrides)).scenario;
        run_of(&scenario, &scenario.topologies[0], QueueKind::Auto)
    }
}

/// The calls, tokens and subagents per task.
fn work(summary: &RunSummary) -> [Option<f64>; 5] {
    use MetricKey::*;
    [ModelCalls, InputTokens, OutputTokens, ToolCalls, Subagents].map(|metric| summary.figures.value(metric))
}

#[test]
fn every_strategy_does_the_same_work_also_with_faults_that_lose_none() {
    let cases = cases();
    let reference = cases[0].run(&[BACKLOG]);
    assert!(work(&reference).iter().all(|value| value.is_some_and(|value| value > 1.0)));
    for case in &cases {
        let plain = case.run(&[BACKLOG]);
        assert_eq!(work(&plain), work(&reference), "{}", case.name);
        for fault in DELAYS {
            let summary = case.run(&[BACKLOG, fault]);
            assert_eq!(summary.status, RunStatus::Complete, "{}, {fault}", case.name);
            assert_eq!(work(&summary), work(&reference), "{}, {fault}", case.name);
            let latency = |summary: &RunSummary| summary.figures.value(MetricKey::TaskLatencyMean);
            assert_ne!(latency(&summary), latency(&plain), "{}, {fault}: the fault has no effect", case.name);
        }
    }
}

/// A job that is lost must release its place in admission control, and the agents of its subagents.
#[test]
fn a_backlog_ends_after_a_crash() {
    for case in cases().iter().filter(|case| !case.is_learning) {
        for fault in CRASHES {
            let summary = case.run(&[BACKLOG, fault]);
            assert_eq!(summary.status, RunStatus::Complete, "{}, {fault}", case.name);
            let lost_ratio = summary.figures.value(MetricKey::Lost);
            assert!(lost_ratio.is_some_and(|ratio| ratio < 0.5), "{}, {fault}: {lost_ratio:?}", case.name);
        }
    }
}

/// A turn follows the previous response, so a few turns cross the end of the run under some strategies.
#[test]
fn every_strategy_runs_the_same_sessions() {
    let overrides = [&SESSIONS[..], &["duration=600 s"]].concat();
    let cases = cases();
    let reference = work(&cases[0].run(&overrides));
    for case in cases.iter().filter(|case| !case.is_learning) {
        for (found, expected) in work(&case.run(&overrides)).into_iter().zip(reference) {
            let is_close =
                found.zip(expected).is_some_and(|(found, expected)| (found / expected - 1.0).abs() < 0.02);
            assert!(is_close, "{}: expected {expected:?}, found {found:?}", case.name);
        }
    }
}

#[test]
fn sessions_with_reuse_and_faults_pass_the_conservation_checks_and_are_reproducible() {
    two_forms!();
    for case in every(5, cases()) {
        for fault in DELAYS.into_iter().chain(CRASHES) {
            let overrides = case.overrides(RECURRING, &[&SESSIONS[..], &[fault]].concat());
            assert_conforms(&format!("{}, {fault}", case.name), loaded(&case.text, &overrides));
        }
    }
}

#[test]
fn rejected_requests_send_no_messages() {
    for case in cases() {
        let [admitted, all] = ["workload.backlog.jobs=4", "workload.backlog.jobs=40"]
            .map(|jobs| case.run(&[jobs, "admission.queue_capacity=0"]));
        assert_eq!(all.figures.value(MetricKey::Rejected), Some(0.9), "{}", case.name);
        assert_eq!(all.counts.sent, admitted.counts.sent, "{}", case.name);
    }
}

#[test]
fn results_do_not_depend_on_the_threads_or_the_order_of_the_runs() {
    let text = format!("{AGENTS}\n[[topology]]\nname = 'hub'\ncoordination.hub = {{}}");
    let overrides = [&SESSIONS[..], &["agents=[30, 40, 50]", "replicates=3", CRASHES[0]]].concat();
    let [plain, other] = [PLAINLY, Execution { job_count: 2, is_reversed: true, ..PLAINLY }]
        .map(|execution| Sweep::of(loaded(&text, &overrides), &execution));
    assert_eq!(plain.summaries().count(), 9);
    assert!(plain.summaries().eq(other.summaries()));
}
