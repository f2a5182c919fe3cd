//! Rework: steps that send work back, in workflows whose figures can be worked out on paper.

use ceiling_core::metrics::MetricKey;
use ceiling_model::coordination::CoordinationChoice;
use ceiling_scenario::document::Sources;
use ceiling_scenario::{Loaded, NoFiles};

use super::{FREE, assert_close};
use crate::sweep::{Sweep, load};

/// A step: its name, its time in seconds, and what else is written of it.
type Written<'a> = (&'a str, u32, &'a str);

/// One workflow after the other through a topology that costs nothing but decisions.
fn scenario(steps: &[Written<'_>]) -> String {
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

fn decide_s(steps: &[Written<'_>]) -> f64 {
    Sweep::of_text(&scenario(steps), &[]).mean("one", 8, MetricKey::DecideMean)
}

/// The first lines of the report: what is wrong, and where.
fn complaint(steps: &[Written<'_>]) -> String {
    let Err(report) = load(&scenario(steps), &[]) else { panic!("nothing was found wrong with {steps:?}") };
    report
}

const ALWAYS_ONCE: &str = "rework = { to = \"draft\", share = 1, at_most = 1 }";

#[test]
fn what_is_sent_back_is_done_again_with_all_steps_in_between() {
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
fn what_is_beside_a_loop_is_done_once() {
    // `sources` come into the loop from outside, and `pictures` meet its end at a join.
    let beside = |pictures_s| {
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
    assert_close(beside(3), 1.0 + loop_s + 5.0);
    assert_close(beside(9000), 1.0 + 9000.0 + 5.0);
}

#[test]
fn a_choice_can_end_a_loop() {
    // Half of the drafts are dropped, the others reviewed and sent back.
    let steps = [
        ("draft", 1, "choose = { drop = \"50 %\", review = \"50 %\" }"),
        ("drop", 10, "after = [\"draft\"]"),
        ("review", 100, &format!("after = [\"draft\"]\n{ALWAYS_ONCE}")),
    ];
    let sweep = Sweep::of_text(&scenario(&steps), &["duration=400000000 s"]);
    // 11 s; or 101 s and once more from the draft on: 11 s or 101 s.
    let expected_s = 0.5 * 11.0 + 0.25 * (101.0 + 11.0) + 0.25 * (101.0 + 101.0);
    let found_s = sweep.mean("one", 8, MetricKey::DecideMean);
    assert!((found_s - expected_s).abs() < 0.05 * expected_s, "{found_s} where {expected_s} was worked out");
}

/// A review by people that sends every draft back once, and a later step that needs all context.
const THROUGH_EVERY_PLANE: &str = r#"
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
fn every_plane_leads_through_loops() {
    for plane in CoordinationChoice::PLANES {
        let sweep = Sweep::of_text(&format!("{THROUGH_EVERY_PLANE}{}", plane.example), &[]);
        let mean = |metric| sweep.mean("one", 12, metric);
        assert_close(mean(MetricKey::DecideMean), 2.0 + 5.0);
        // Two of five steps are repetitions, but for workflows that the end of the run cuts.
        let found = mean(MetricKey::Rework);
        assert!((found - 0.4).abs() < 0.02, "{}: {found}", plane.name);
    }
}

#[test]
fn a_fixed_partner_does_its_step_again() {
    // Of two agents, one drafts and the other reviews: nobody hands anything to itself.
    let text = scenario(&[("draft", 1, ""), ("review", 1, &format!("after = [\"draft\"]\n{ALWAYS_ONCE}"))]);
    let text = text.replace("agents = [8]", "agents = [2]").replace("independent", "peer");
    let sweep = Sweep::of_text(&text, &["topology.transport.latency=1 ms"]);
    // The client's message, three hand-offs and the final one.
    assert_close(sweep.mean("one", 2, MetricKey::WireMean), 0.005);
    assert_close(sweep.mean("one", 2, MetricKey::Links), 1.0);
}

#[test]
fn without_rework_there_is_no_share_of_it() {
    let never = ALWAYS_ONCE.replace("share = 1", "share = 0");
    for rework in ["", &never] {
        let steps = [("draft", 1, ""), ("review", 1, &format!("after = [\"draft\"]\n{rework}"))];
        let sweep = Sweep::of_text(&scenario(&steps), &[]);
        assert!(sweep.cell("one", 8).values_of(MetricKey::Rework).is_empty());
        assert_close(sweep.mean("one", 8, MetricKey::DecideMean), 2.0);
    }
}

#[test]
fn what_is_shown_is_what_was_written() {
    let steps = [("draft", 1, ""), ("review", 1, &format!("after = [\"draft\"]\n{ALWAYS_ONCE}"))];
    let read = |text: String| {
        let loaded = Loaded::from_sources(Sources::from_text("test", text), "test", &mut NoFiles);
        loaded.unwrap_or_else(|mistakes| panic!("{mistakes}"))
    };
    let written = read(scenario(&steps));
    let shown = written.as_toml();
    assert!(shown.contains("at_most = 1"), "{shown}");
    assert_eq!(read(shown).file, written.file);
}

#[test]
fn work_goes_back_and_never_ahead() {
    let back_to = |name: &str| {
        let rework = format!("rework = {{ to = {name:?}, share = 0.1, at_most = 1 }}");
        complaint(&[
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
fn more_steps_than_a_workflow_can_have_are_refused() {
    let rework = "rework = { to = \"draft\", share = 0.1, at_most = 40 }";
    let complaint = complaint(&[("draft", 1, ""), ("review", 1, &format!("after = [\"draft\"]\n{rework}"))]);
    assert!(complaint.contains("with all that may be done again, the workflow has 82 steps"), "{complaint}");
    assert!(complaint.contains(rework), "{complaint}");
}

#[test]
fn loops_that_cross_are_refused() {
    let complaint = complaint(&[
        ("edit", 1, ""),
        ("test", 1, "after = [\"edit\"]\nrework = { to = \"edit\", share = 0.1, at_most = 1 }"),
        ("deploy", 1, "after = [\"test\"]\nrework = { to = \"test\", share = 0.1, at_most = 1 }"),
    ]);
    assert!(
        complaint.contains("what `test` sends back and what `deploy` sends back have steps in common"),
        "{complaint}"
    );
    assert!(complaint.contains("send the work back to `edit` from both"), "{complaint}");
}

#[test]
fn nothing_follows_a_step_that_may_still_be_done_again() {
    let steps = [
        ("draft", 1, ""),
        ("review", 1, &format!("after = [\"draft\"]\n{ALWAYS_ONCE}")),
        ("pictures", 1, "after = [\"draft\"]"),
    ];
    let complaint = complaint(&steps);
    assert!(
        complaint.contains("`pictures` would begin before `review` says whether `draft` is done again"),
        "{complaint}"
    );
    assert!(complaint.contains("let it come after `review`"), "{complaint}");
}
