//! Tests that an answer warns of a deadlock if waits can form a cycle, and only then.

use super::{NO_SEARCH, Sandbox};

/// The load is so low that no run deadlocks.
const BASE: &str = r#"
agents = [20]
duration = "100 s"
warm_up = "10 s"
replicates = 1
workload.arrivals.poisson.rate = "0.1 /s"
topology = [{ name = "app", coordination.hub = {} }]
"#;

const POOL: &str = "resource = [{ name = 'a', units = 5 }]\n";
const POOLS: &str = "resource = [{ name = 'a', units = 5 }, { name = 'b', units = 5 }]\n";
const WORK: &str = "{ tool = 'work', time = '1 s' }";
const SPAWN: &str = "{ spawn = 'helper', count = 1 }";

/// Whether the answer warns, with these `keys` and a first body that does `actions`. A second one does `of_helper`.
fn warns(keys: &str, actions: &str, of_helper: Option<&str>) -> bool {
    let role = if keys.contains("role =") { "role = 'helpers'," } else { "" };
    let helper =
        of_helper.map(|own| format!("{{ name = 'helper', {role} do = [{own}] }}")).unwrap_or_default();
    let scenario = format!("{BASE}{keys}\nbody = [{{ name = 'lead', do = [{actions}] }}, {helper}]");
    let arguments = [&["run", "scenario.toml", "--quiet", "--format", "json"][..], &NO_SEARCH].concat();
    Sandbox::with(scenario).ceiling(&arguments).data().contains("no_deadlock_seen")
}

fn holding(pool: &str, actions: &str) -> String {
    format!("{{ holds = ['{pool}'], do = [{actions}] }}")
}

#[test]
fn pools_can_deadlock_only_without_a_common_order() {
    let in_order = holding("a", &holding("b", WORK));
    assert!(!warns(POOL, &holding("a", WORK), None));
    assert!(!warns(POOLS, &in_order, None));
    assert!(warns(POOLS, &format!("{in_order}, {}", holding("b", &holding("a", WORK))), None));
    assert!(warns(&format!("{POOL}workload.task.holds = ['a']"), &holding("a", WORK), None));
}

#[test]
fn a_second_unit_of_a_pool_can_deadlock_unless_the_wait_ends() {
    let twice = holding("a", &holding("a", WORK));
    assert!(warns(POOL, &twice, None));
    assert!(!warns("resource = [{ name = 'a', units = 5, max_wait = '5 s' }]", &twice, None));
}

#[test]
fn a_second_unit_of_a_pool_can_deadlock_only_if_the_requests_can_hold_all_units() {
    let twice = holding("a", &holding("a", WORK));
    assert!(!warns(&format!("{POOL}admission.max_in_progress = 4"), &twice, None));
    assert!(warns(&format!("{POOL}admission.max_in_progress = 5"), &twice, None));
    assert!(warns(&format!("{POOL}admission.max_in_progress = 4"), &holding("a", &twice), None));
}

#[test]
fn pools_without_a_common_order_are_safe_inside_one_lock() {
    let resources = |unit_count: u32| {
        format!(
            "resource = [{{ name = 'a', units = 1 }}, {{ name = 'b', units = 1 }}, {{ name = 'outer', units = {unit_count} }}]"
        )
    };
    let [forward, backward] =
        [["a", "b"], ["b", "a"]].map(|[first, second]| holding(first, &holding(second, WORK)));
    let inside = holding("outer", &format!("{forward}, {backward}"));
    assert!(!warns(&resources(1), &inside, None));
    assert!(warns(&resources(2), &inside, None));
    assert!(warns(&resources(1), &format!("{}, {backward}", holding("outer", &forward)), None));
}

#[test]
fn steps_that_outlive_their_request_can_deadlock_despite_admission_control() {
    let steps = |quorum: &str| {
        format!(
            "resource = [{{ name = 'a', units = 5 }}]\nadmission.max_in_progress = 1\nworkload.workflow.step = [\
             {{ name = 'one', body = 'lead' }}, {{ name = 'two', body = 'lead' }},\
             {{ name = 'join', body = 'lead', after = ['one', 'two']{quorum} }}]"
        )
    };
    let twice = holding("a", &holding("a", WORK));
    assert!(!warns(&steps(""), &twice, None));
    assert!(warns(&steps(", quorum = 1"), &twice, None));
}

#[test]
fn a_subagent_in_its_parents_process_can_deadlock_only_on_what_that_holds() {
    let spawn = "{ spawn = 'helper', count = 1, in_process = true }";
    assert!(!warns(POOL, spawn, Some(&holding("a", WORK))));
    assert!(warns(POOL, &holding("a", spawn), Some(&holding("a", WORK))));
}

#[test]
fn a_subagent_in_the_background_can_deadlock_only_with_a_join() {
    let spawn = "{ spawn = 'helper', count = 1, background = true }";
    assert!(!warns("", &format!("{spawn}, {WORK}"), Some(WORK)));
    assert!(warns("", &format!("{spawn}, {{ join = true }}"), Some(WORK)));
}

#[test]
fn subagents_with_a_role_of_their_own_can_deadlock_only_through_a_pool() {
    let roles = "role = [{ name = 'leads', share = 0.5 }, { name = 'helpers', share = 0.5 }]\n\
                 workload.workflow.step = [{ name = 'only', role = 'leads', body = 'lead' }]\n";
    assert!(!warns(roles, SPAWN, Some(WORK)));
    assert!(warns(&format!("{roles}{POOL}"), &holding("a", SPAWN), Some(&holding("a", WORK))));
}

#[test]
fn fewer_parents_than_agents_cannot_deadlock() {
    assert!(!warns("admission.max_in_progress = 19", SPAWN, Some(WORK)));
    assert!(warns("admission.max_in_progress = 20", SPAWN, Some(WORK)));
}
