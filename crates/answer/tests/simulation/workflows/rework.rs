//! Rework loops, in workflows whose results can be calculated by hand.

use ceiling_core::metrics::MetricKey;
use ceiling_model::coordination::CoordinationChoice;
use ceiling_scenario::document::Sources;
use ceiling_scenario::{Loaded, NoFiles};

use super::{FREE, assert_close};
use crate::sweep::{Sweep, load};

/// A step as its name, its duration in seconds and its other TOML keys.
type StepSpec<'a> = (&'a str, u32, &'a str);

/// Returns a scenario without coordination costs, in which workflows hardly ever overlap.
fn scenario(steps: &[StepSpec<'_>]) -> String {
    let steps = steps.iter().map(|(name, solve_s, rest)| {
        format!("[[workload.workflow.step]]\nname = {name:?}\nsolve = \"{solve_s} s\"\n{rest}\n")
    });
    format!(
        "agents = [8]\nreplicates = 1\nduration = \"2000000 s\"\nwarm_up = \"0 s\"\ndrain = \"100000 s\"\n{FREE}\
         workload.arrivals.poisson.rate = \"0.00001 /s\"\n{}\
         [[topology]]\nname = \"one\"\ntransport.latency = \"0 s\"\ncoordination.independent = {{}}\n",
        steps.collect::<String>()
    )
}

fn decide_s(steps: &[StepSpec<'_>]) -> f64 {
    Sweep::of_text(&scenario(steps), &[]).mean("one", 8, MetricKey::DecideMean)
}

/// Returns the error report of an invalid workflow.
fn error_text(steps: &[StepSpec<'_>]) -> String {
    let Err(report) = load(&scenario(steps), &[]) else {
        panic!("these steps should be rejected: {steps:?}")
    };
    report
}

const ALWAYS_ONCE: &str = "rework = { to = \"draft\", share = 1, at_most = 1 }";

#[test]
fn rework_repeats_all_steps_in_the_loop() {
    let steps = [
        ("draft", 1, ""),
        ("left", 10, "after = [\"draft\"]"),
        ("right", 20, "after = [\"draft\"]"),
        ("review", 100, &format!("after = [\"left\", \"right\"]\n{ALWAYS_ONCE}")),
        ("publish", 1000, "after = [\"review\"]"),
    ];
    assert_close(decide_s(&steps), 2.0 * 121.0 + 1000.0);
}

#[test]
fn a_step_can_send_work_back_to_itself() {
    let steps = [("only", 7, "rework = { to = \"only\", share = 1, at_most = 4 }")];
    assert_close(decide_s(&steps), 5.0 * 7.0);
}

#[test]
fn an_outer_loop_repeats_all_passes_of_an_inner_one() {
    let steps = [
        ("plan", 1, ""),
        ("draft", 10, "after = [\"plan\"]"),
        ("review", 100, "after = [\"draft\"]\nrework = { to = \"draft\", share = 1, at_most = 2 }"),
        ("release", 1000, "after = [\"review\"]\nrework = { to = \"plan\", share = 1, at_most = 1 }"),
    ];
    assert_close(decide_s(&steps), 2.0 * (1.0 + 3.0 * 110.0 + 1000.0));
}

#[test]
fn two_reviews_can_send_work_back_to_the_same_draft() {
    let steps = [
        ("draft", 1, ""),
        ("review", 10, &format!("after = [\"draft\"]\n{ALWAYS_ONCE}")),
        ("approval", 100, &format!("after = [\"review\"]\n{ALWAYS_ONCE}")),
    ];
    assert_close(decide_s(&steps), 2.0 * (2.0 * 11.0 + 100.0));
}

#[test]
fn steps_outside_a_loop_run_once() {
    // `sources` feeds into the loop from outside, and `pictures` joins the path after the loop.
    let with_pictures = |pictures_s| {
        decide_s(&[
            ("plan", 1, ""),
            ("draft", 10, "after = [\"plan\"]"),
            ("sources", 50, "after = [\"plan\"]"),
            ("text", 100, "after = [\"draft\", \"sources\"]\nquorum = 2"),
            ("review", 1000, &format!("after = [\"text\"]\n{ALWAYS_ONCE}")),
            ("pictures", pictures_s, "after = [\"plan\"]"),
            ("publish", 5, "after = [\"review\", \"pictures\"]\nquorum = 2"),
        ])
    };
    let loop_s = 50.0 + 1100.0 + 1110.0;
    assert_close(with_pictures(3), 1.0 + loop_s + 5.0);
    assert_close(with_pictures(9000), 1.0 + 9000.0 + 5.0);
}

#[test]
fn a_choice_can_end_a_loop() {
    // Half of the drafts are dropped. The others are reviewed and sent back.
    let steps = [
        ("draft", 1, "choose = { drop = \"50 %\", review = \"50 %\" }"),
        ("drop", 10, "after = [\"draft\"]"),
        ("review", 100, &format!("after = [\"draft\"]\n{ALWAYS_ONCE}")),
    ];
    let sweep = Sweep::of_text(&scenario(&steps), &["duration=400000000 s"]);
    // A workflow takes 11 s, or it takes 101 s and then a second pass of 11 s or 101 s.
    let expected_s = 0.5 * 11.0 + 0.25 * (101.0 + 11.0) + 0.25 * (101.0 + 101.0);
    let found_s = sweep.mean("one", 8, MetricKey::DecideMean);
    assert!((found_s - expected_s).abs() < 0.05 * expected_s, "expected {expected_s} s, found {found_s} s");
}

/// A human review that sends every draft back once, and a later step that needs the context of all earlier steps.
const HUMAN_REVIEW: &str = r#"
    agents = [12]
    replicates = 1
    duration = "2000 s"
    warm_up = "0 s"
    workload.arrivals.poisson.rate = "0.02 /s"
    [[workload.workflow.gate]]
    name = "desk"
    staff = 3
    service = "3 s"
    [[workload.workflow.step]]
    name = "draft"
    solve = "1 s"
    [[workload.workflow.step]]
    name = "review"
    after = ["draft"]
    gate = "desk"
    rework = { to = "draft", share = "100 %", at_most = 1 }
    [[workload.workflow.step]]
    name = "publish"
    after = ["review"]
    look_back = "parallel"
    solve = "5 s"
    [[topology]]
    name = "one"
"#;

#[test]
fn every_strategy_supports_rework_loops() {
    for plane in CoordinationChoice::PLANES {
        let sweep = Sweep::of_text(&format!("{HUMAN_REVIEW}{}", plane.example), &[]);
        let mean = |metric| sweep.mean("one", 12, metric);
        assert_close(mean(MetricKey::DecideMean), 2.0 + 5.0);
        // Two of five steps are repetitions, except in workflows that are unfinished at the end of the run.
        let found = mean(MetricKey::Rework);
        assert!((found - 0.4).abs() < 0.02, "{}: {found}", plane.name);
    }
}

#[test]
fn a_repeated_step_goes_to_the_same_agent() {
    // One of the two agents drafts and the other reviews, so every hand-off crosses the network.
    let text = scenario(&[("draft", 1, ""), ("review", 1, &format!("after = [\"draft\"]\n{ALWAYS_ONCE}"))]);
    let text = text.replace("agents = [8]", "agents = [2]").replace("independent", "peer");
    let sweep = Sweep::of_text(&text, &["topology.transport.latency=1 ms"]);
    // The client's message, three hand-offs and the final message.
    assert_close(sweep.mean("one", 2, MetricKey::WireMean), 0.005);
    assert_close(sweep.mean("one", 2, MetricKey::Links), 1.0);
}

#[test]
fn the_rework_metric_is_absent_without_rework() {
    let never = ALWAYS_ONCE.replace("share = 1", "share = 0");
    for rework in ["", &never] {
        let steps = [("draft", 1, ""), ("review", 1, &format!("after = [\"draft\"]\n{rework}"))];
        let sweep = Sweep::of_text(&scenario(&steps), &[]);
        assert!(sweep.cell("one", 8).values_of(MetricKey::Rework).is_empty());
        assert_close(sweep.mean("one", 8, MetricKey::DecideMean), 2.0);
    }
}

#[test]
fn rework_survives_a_round_trip_through_toml() {
    let steps = [("draft", 1, ""), ("review", 1, &format!("after = [\"draft\"]\n{ALWAYS_ONCE}"))];
    let read = |text: String| {
        let loaded = Loaded::from_sources(Sources::from_text("test", text), "test", &mut NoFiles);
        loaded.unwrap_or_else(|errors| panic!("{errors}"))
    };
    let original = read(scenario(&steps));
    let printed = original.as_toml();
    assert!(printed.contains("at_most = 1"), "{printed}");
    assert_eq!(read(printed).file, original.file);
}

#[test]
fn rework_must_go_to_an_earlier_step() {
    let back_to = |name: &str| {
        let rework = format!("rework = {{ to = {name:?}, share = 0.1, at_most = 1 }}");
        error_text(&[
            ("draft", 1, ""),
            ("review", 1, &format!("after = [\"draft\"]\n{rework}")),
            ("publish", 1, "after = [\"review\"]"),
        ])
    };
    let (ahead, unknown) = (back_to("publish"), back_to("drafft"));
    assert!(ahead.contains("step `publish` does not come before `review`"), "{ahead}");
    assert!(unknown.contains("there is no step `drafft`"), "{unknown}");
    assert!(unknown.contains("did you mean `draft`?"), "{unknown}");
}

#[test]
fn a_loop_that_unrolls_to_too_many_steps_is_rejected() {
    let rework = "rework = { to = \"draft\", share = 0.1, at_most = 40 }";
    let error_text =
        error_text(&[("draft", 1, ""), ("review", 1, &format!("after = [\"draft\"]\n{rework}"))]);
    assert!(
        error_text.contains("the workflow has 82 steps after unrolling its rework loops"),
        "{error_text}"
    );
    assert!(error_text.contains(rework), "{error_text}");
}

#[test]
fn partially_overlapping_loops_are_rejected() {
    let error_text = error_text(&[
        ("edit", 1, ""),
        ("test", 1, "after = [\"edit\"]\nrework = { to = \"edit\", share = 0.1, at_most = 1 }"),
        ("deploy", 1, "after = [\"test\"]\nrework = { to = \"test\", share = 0.1, at_most = 1 }"),
    ]);
    assert!(
        error_text
            .contains("the rework loops of `test` and `deploy` overlap, but neither contains the other"),
        "{error_text}"
    );
    assert!(error_text.contains("send the work back to `edit` in both loops"), "{error_text}");
}

#[test]
fn a_branch_that_leaves_a_loop_before_its_review_is_rejected() {
    let steps = [
        ("draft", 1, ""),
        ("review", 1, &format!("after = [\"draft\"]\n{ALWAYS_ONCE}")),
        ("pictures", 1, "after = [\"draft\"]"),
    ];
    let error_text = error_text(&steps);
    assert!(
        error_text.contains("`pictures` would start before `review` decides whether `draft` is redone"),
        "{error_text}"
    );
    assert!(error_text.contains("put `pictures` after `review`"), "{error_text}");
}
