//! Checks that invalid workflows are rejected with an error that points to the cause.

use crate::sweep::load;

const HEAD: &str = "agents = [4]\nduration = \"100 s\"\n";
const TAIL: &str = "\n[[topology]]\nname = \"alone\"\ncoordination.independent = {}\n";

/// Returns the first lines of the error report, which give the message and its location.
fn error_text(workflow: &str) -> String {
    let Err(report) = load(&format!("{HEAD}{workflow}{TAIL}"), &[]) else {
        panic!("this workflow should be rejected:\n{workflow}");
    };
    report.lines().take(8).collect::<Vec<_>>().join("\n")
}

fn step(name: &str, rest: &str) -> String {
    format!("[[workload.workflow.step]]\nname = {name:?}\n{rest}\n")
}

#[test]
fn a_cycle_is_rejected() {
    let workflow =
        step("a", "after = [\"c\"]") + &step("b", "after = [\"a\"]") + &step("c", "after = [\"b\"]");
    let error_text = error_text(&workflow);
    assert!(error_text.contains("step `a` depends on itself through `after`"), "{error_text}");
    assert!(error_text.contains("after = [\"c\"]"), "{error_text}");
}

#[test]
fn unknown_roles_and_steps_are_rejected() {
    let role = "[[role]]\nname = \"writer\"\nshare = 1\n";
    let role_error = error_text(&format!("{role}{}", step("a", "role = \"writr\"")));
    assert!(role_error.contains("there is no role `writr`"), "{role_error}");
    let error_text = error_text(&(step("draft", "") + &step("b", "after = [\"darft\"]")));
    assert!(error_text.contains("there is no step `darft`"), "{error_text}");
}

#[test]
fn an_unreachable_step_is_rejected() {
    let workflow = step("a", "choose = { b = \"100 %\", c = \"0 %\" }")
        + &step("b", "after = [\"a\"]")
        + &step("c", "after = [\"a\"]");
    let error_text = error_text(&workflow);
    assert!(error_text.contains("step `c` is unreachable"), "{error_text}");
}

#[test]
fn a_quorum_that_cannot_be_met_is_rejected() {
    let too_high = error_text(&(step("a", "") + &step("b", "after = [\"a\"]\nquorum = 2")));
    assert!(too_high.contains("the quorum (2) exceeds the number of preceding steps (1)"), "{too_high}");
    let workflow = step("a", "choose = { b = \"50 %\", c = \"50 %\" }")
        + &step("b", "after = [\"a\"]")
        + &step("c", "after = [\"a\"]")
        + &step("d", "after = [\"b\", \"c\"]\nquorum = 2");
    let error_text = error_text(&workflow);
    assert!(error_text.contains("too few steps run to meet the quorum of step `d`"), "{error_text}");
}

#[test]
fn probabilities_that_do_not_add_up_to_100_percent_are_rejected() {
    let workflow = step("a", "choose = { b = \"50 %\", c = \"40 %\" }")
        + &step("b", "after = [\"a\"]")
        + &step("c", "after = [\"a\"]");
    assert!(error_text(&workflow).contains("the probabilities in `choose` add up to 90.0000 %"));
}

#[test]
fn a_role_without_agents_is_rejected() {
    let roles = "[[role]]\nname = \"few\"\ncount = 4\n[[role]]\nname = \"many\"\nshare = 1\n";
    let error_text = error_text(&format!("{roles}{}", step("a", "role = \"few\"")));
    assert!(error_text.contains("role `many` gets no agent when the agent count is 4"), "{error_text}");
}

#[test]
fn an_assignment_that_the_strategy_does_not_support_is_rejected() {
    let text = format!(
        "{HEAD}{}\n[[topology]]\nname = \"p\"\nassignment = \"any_idle\"\ncoordination.peer = {{}}\n",
        step("a", "")
    );
    let Err(report) = load(&text, &[]) else {
        panic!("`peer` should reject `any_idle`, because it does not track idle agents")
    };
    assert!(report.contains("`peer` does not support the assignment `any_idle`"), "{report}");
}

#[test]
fn unknown_gates_unused_gates_and_gate_steps_with_a_duration_are_rejected() {
    let gate = "[[workload.workflow.gate]]\nname = \"review\"\nstaff = 2\nservice = \"5 min\"\n";
    let report_of = |text: String| error_text(&text);
    let unknown =
        report_of(format!("{gate}{}{}", step("a", "gate = \"review\""), step("b", "gate = \"reveiw\"")));
    assert!(unknown.contains("there is no gate `reveiw`"), "{unknown}");
    let unused = report_of(format!("{gate}{}", step("a", "")));
    assert!(unused.contains("no step uses the gate `review`"), "{unused}");
    let both = report_of(format!("{gate}{}", step("a", "gate = \"review\"\nsolve = \"1 s\"")));
    assert!(both.contains("step `a` is handled by a gate, so it cannot set `solve`"), "{both}");
    assert!(both.contains("solve = \"1 s\""), "{both}");
}

#[test]
fn look_back_on_a_first_step_is_rejected() {
    let error_text = error_text(&(step("a", "look_back = \"serial\"") + &step("b", "after = [\"a\"]")));
    assert!(error_text.contains("`look_back` has no effect: step `a` has no predecessor"), "{error_text}");
}
