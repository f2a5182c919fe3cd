//! Tools: their locks and pools are found, and what is shared and cannot be found is warned of.

use ceiling_import::{Import, told};

use crate::generator::{Chance, Pool, job, span};
use crate::helpers::{Files, assert_lacks, assert_near, forecast, imported};

/// An agent calls one of `tools` for 1 s at one of so many slots, then a search without a limit and a model, 2 s each.
fn agents(tools: &[&str], slot_count: usize, rate_hz: f64) -> String {
    let (mut chance, mut pool, mut text) = (Chance(5), Pool::of(slot_count), String::new());
    for (number, at_s) in chance.arrivals(rate_hz, 900.0 / rate_hz).into_iter().enumerate() {
        let served_s = pool.serve(at_s, chance.lognormal(1.0, 0.5)).end_s;
        let found_s = served_s + chance.lognormal(2.0, 0.5);
        let end_s = found_s + chance.lognormal(2.0, 0.5);
        let tool = format!("execute_tool {}", tools[number % tools.len()]);
        text += &span(number, "r", "", "app", "invoke_agent bot", at_s..end_s, false);
        text += &span(number, "t", "r", "app", &tool, at_s..served_s, false);
        text += &span(number, "s", "r", "app", "execute_tool search", served_s..found_s, false);
        text += &span(number, "c", "r", "app", "chat m", found_s..end_s, false);
    }
    text
}

#[test]
fn a_lock_or_pool_behind_tools_is_a_resource() {
    for (tools, count, name) in
        [(&["git"][..], 1, "git tool"), (&["read", "write"], 3, "read and write tools")]
    {
        let imported = forecast(&agents(tools, count, 0.7 * count as f64));
        assert_near(&imported, &format!("resource.{name}.units"), count as f64, 0.0);
        assert_near(&imported, &format!("workload.workflow.step.bot.holds_for.{name}"), 1.0, 0.06);
        assert_near(&imported, "workload.workflow.step.bot.solve", 4.0, 0.05);
        for words in ["epoch", "search", "Something shared"] {
            assert_lacks(&imported, words);
        }
    }
}

#[test]
fn tools_without_a_limit_raise_no_alarm() {
    let imported = imported(agents(&["read", "write"], 100, 3.0));
    assert_lacks(&imported, "[[resource]]");
}

#[test]
fn an_anonymous_scenario_names_no_tool() {
    let files = Files::of(&[("record", agents(&["payroll"], 1, 0.7).as_bytes())]);
    let imported = files.imported(Import::default().anonymous());
    assert_near(&imported, "resource.tool.units", 1.0, 0.0);
    assert_lacks(&imported, "payroll");
}

/// Whether the import warns of jobs that take so long, by when they come.
fn warns(mut work_s: impl FnMut(f64) -> f64) -> bool {
    let mut workers = Pool::of(40);
    let rows = Chance(6)
        .arrivals(0.35, 4_000.0)
        .into_iter()
        .map(|at_s| job(at_s, workers.serve(at_s, work_s(at_s))) + "\n");
    let text = format!("queued,started,ended,worker\n{}", rows.collect::<String>());
    told(&imported(text)).starts_with("Something shared is not in the scenario")
}

#[test]
fn jobs_behind_a_lock_are_warned_of_and_slow_spells_are_not() {
    let mut lock = Pool::of(1);
    assert!(warns(|at_s| lock.serve(at_s + 1.0, 2.0).end_s - at_s));
    assert!(!warns(|at_s| Chance((at_s / 60.0) as u64).lognormal(5.0, 0.5)));
}
