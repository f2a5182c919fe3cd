//! How an agent uses an outcome: when it attempts a reuse, how long that takes, and whether it succeeds.

use ceiling_core::metrics::Manner::{Reused, Solved, SolvedAfterReuse};
use ceiling_core::metrics::MetricKey::{
    Cost, DecideMean, FailedReuse, InputTokens, OutputTokens, RedundantAfterFailedReuse, RedundantByItself,
    RedundantMind, RedundantSolves, Reuse, RightPerMind, Solves, WrongAnswers, WrongSpread,
};
use ceiling_core::metrics::RunSummary;

use super::{MS, REUSE, S, Tiny, assert_close, assert_ns, decided_at, manners, metric_value, run_of};

const INDEPENDENT: &str = "coordination.independent = {}";

/// Gives one agent the same problem twice. Solving it takes 5 s.
fn twice(settings: &[&str]) -> RunSummary {
    Tiny { agent_count: 1, rows: "0,5,7\n100,5,7", planes: INDEPENDENT, settings }.run()
}

#[test]
fn a_successful_reuse_takes_only_the_reuse_time() {
    let summary = twice(&[]);
    assert_eq!(manners(&summary), [Solved, Reused]);
    assert_eq!(decided_at(&summary, 1), 100 * S + REUSE);
    assert_close(&summary, Solves, 0.5);
    assert_close(&summary, Reuse, 0.5);
    assert_close(&summary, WrongAnswers, 0.0);
    assert_close(&summary, RightPerMind, 2.0 / 5.2);
}

/// The outcome's confidence must exceed the mean reuse time ÷ the mean solve time, which is 1 ÷ 2 here.
#[test]
fn a_reuse_is_attempted_only_if_it_is_expected_to_save_time() {
    for (confidence, second) in [("0.5", Solved), ("0.5000001", Reused), ("0.25", Solved), ("1", Reused)] {
        let confidence = format!("knowledge.confidence_right={confidence}");
        let summary = twice(&["knowledge.reuse=2.5 s", &confidence]);
        assert_eq!(manners(&summary), [Solved, second], "{confidence}");
    }
}

#[test]
fn a_failed_reuse_costs_its_time_plus_a_full_solve() {
    let summary = twice(&["knowledge.works_right=0 %"]);
    assert_eq!(manners(&summary), [Solved, SolvedAfterReuse]);
    assert_eq!(decided_at(&summary, 1), 100 * S + REUSE + 5 * S);
    assert_ns(&summary, DecideMean, (5 * S + REUSE / 2) as f64);
    for (metric, expected) in [
        (Solves, 1.0),
        (Reuse, 0.0),
        (FailedReuse, 0.5),
        (RedundantSolves, 0.5),
        (RedundantAfterFailedReuse, 0.5),
        (RedundantByItself, 0.0),
        // This excludes the time of the failed reuse.
        (RedundantMind, 2.5),
    ] {
        assert_close(&summary, metric, expected);
    }
}

const ALWAYS_WRONG: [&str; 3] =
    ["knowledge.error_rate=100 %", "knowledge.works_wrong=100 %", "knowledge.confidence_wrong=1"];

#[test]
fn reusing_a_wrong_outcome_that_appears_to_work_gives_a_wrong_answer() {
    let summary = twice(&ALWAYS_WRONG);
    assert_eq!(manners(&summary), [Solved, Reused]);
    // The problem was never solved correctly, so no work was redundant.
    for (metric, expected) in
        [(WrongAnswers, 1.0), (WrongSpread, 0.5), (RedundantSolves, 0.0), (RightPerMind, 0.0)]
    {
        assert_close(&summary, metric, expected);
    }
}

#[test]
fn verification_takes_time_and_catches_wrong_outcomes() {
    let verified = |catches_pct: u32, others: &[&str]| {
        let verify = format!("knowledge.verify={{ catches = '{catches_pct} %', time = '500 ms' }}");
        twice(&[others, &[verify.as_str()]].concat())
    };
    let checked = REUSE + 500 * MS;
    let caught = verified(100, &ALWAYS_WRONG);
    assert_eq!(manners(&caught), [Solved, SolvedAfterReuse]);
    assert_eq!(decided_at(&caught, 1), 100 * S + checked + 5 * S);
    assert_close(&caught, FailedReuse, 0.5);
    assert_close(&caught, WrongSpread, 0.0);

    let missed = verified(0, &ALWAYS_WRONG);
    assert_eq!(manners(&missed), [Solved, Reused]);
    assert_eq!(decided_at(&missed, 1), 100 * S + checked);
    assert_close(&missed, WrongSpread, 0.5);

    let right = verified(100, &[]);
    assert_eq!(manners(&right), [Solved, Reused]);
    assert_eq!(decided_at(&right, 1), 100 * S + checked);

    // A reuse that has already failed is not verified.
    let failed = verified(100, &["knowledge.works_right=0 %"]);
    assert_eq!(decided_at(&failed, 1), 100 * S + REUSE + 5 * S);
}

#[test]
fn agent_speed_applies_to_reuse_verification_and_solving() {
    let verify = "knowledge.verify={ catches = '100 %', time = '500 ms' }";
    let fast = "agent_class=[{ share = 1, speed = 4 }]";
    let summary = twice(&[&ALWAYS_WRONG[..], &[verify, fast]].concat());
    assert_eq!(decided_at(&summary, 1), 100 * S + (REUSE + 500 * MS + 5 * S) / 4);
}

#[test]
fn a_reuse_reads_all_input_tokens_and_writes_few_output_tokens() {
    let tokens = |settings: &[&str]| {
        let prices = "workload.prices={ input_per_million = 10, output_per_million = 1000 }";
        let tiny = Tiny {
            agent_count: 1,
            rows: "0,5,7,1000,200\n100,5,7,1000,200",
            planes: INDEPENDENT,
            settings: &[settings, &[prices]].concat(),
        };
        tiny.run_with_columns("arrival_s,work_s,problem,input_tokens,output_tokens")
    };
    let worked = tokens(&[]);
    assert_close(&worked, InputTokens, 1_000.0);
    assert_close(&worked, OutputTokens, (200.0 + 50.0) / 2.0);
    assert_close(&worked, Cost, (1_000.0 * 10.0 + 125.0 * 1_000.0) / 1e6);
    // After a failed reuse, the agent reads the input twice and writes the output of both attempts.
    let failed = tokens(&["knowledge.works_right=0 %", "knowledge.reuse_output_tokens=80"]);
    assert_close(&failed, InputTokens, (1_000.0 + 2_000.0) / 2.0);
    assert_close(&failed, OutputTokens, (200.0 + 280.0) / 2.0);
}

/// By default, problems do not recur, so no outcome can be reused.
#[test]
fn an_empty_problems_table_does_not_change_step_durations() {
    let text = "agents = [5]\nreplicates = 1\nduration = \"3000 s\"\nwarm_up = \"0 s\"\n\
                topology = [{ name = \"alone\", coordination.independent = {} }]\n";
    let decide_s = |settings: &[&str]| metric_value(&run_of(text, settings), DecideMean);
    assert_eq!(decide_s(&["workload.problems={}"]), decide_s(&[]));
    assert!(decide_s(&["workload.problems={ count = 100, families = 10 }"]) < 0.8 * decide_s(&[]));
}

/// A reuse of 2 s saves time for a step of 5 s, but not for a step of 1 s.
#[test]
fn reuse_depends_on_the_duration_of_each_step() {
    let text = "agents = [1]\nreplicates = 1\nduration = \"1000 s\"\nwarm_up = \"0 s\"\n\
                workload.problems = { count = 1, families = 1 }\n\
                knowledge = { reuse = \"2 s\", error_rate = \"0 %\", confidence_right = 1 }\n\
                workload.workflow.step = [{ name = \"long\", solve = \"5 s\" },\
                { name = \"short\", solve = \"1 s\", after = [\"long\"] }]\n\
                topology = [{ name = \"alone\", coordination.independent = {} }]\n";
    let summary = run_of(text, &[]);
    let of_step = |step| summary.decisions.iter().skip(1).filter(move |decision| decision.step == Some(step));
    assert!(of_step(0).all(|decision| decision.manner == Reused));
    assert!(of_step(1).all(|decision| decision.manner == Solved));
}
