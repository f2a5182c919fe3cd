//! Tests that the locks and pools of tools are detected, and that unexplained contention causes a warning.

use ceiling_import::{Import, told};

use crate::generator::{Pool, Rng, job, span};
use crate::helpers::{Files, assert_lacks, assert_near, assert_part, forecast, imported};

/// Generates agents that call one of `tools` for 1 s on a pool of `slot_count` slots. Each then calls an unlimited
/// search tool and a model, for 2 s each.
fn agents(tools: &[&str], slot_count: usize, rate_hz: f64) -> String {
    let (mut rng, mut pool, mut text) = (Rng(5), Pool::of(slot_count), String::new());
    for (number, at_s) in rng.arrivals(rate_hz, 900.0 / rate_hz).into_iter().enumerate() {
        let served_s = pool.serve(at_s, rng.lognormal(1.0, 0.5)).end_s;
        let found_s = served_s + rng.lognormal(2.0, 0.5);
        let end_s = found_s + rng.lognormal(2.0, 0.5);
        let tool = format!("execute_tool {}", tools[number % tools.len()]);
        text += &span(number, "r", "", "app", "invoke_agent bot", at_s..end_s, false);
        text += &span(number, "t", "r", "app", &tool, at_s..served_s, false);
        text += &span(number, "s", "r", "app", "execute_tool search", served_s..found_s, false);
        text += &span(number, "c", "r", "app", "chat m", found_s..end_s, false);
    }
    text
}

#[test]
fn a_tool_lock_or_pool_becomes_a_resource() {
    for (tools, count, name) in
        [(&["git"][..], 1, "git lock"), (&["read", "write"], 3, "read and write pool")]
    {
        let imported = forecast(&agents(tools, count, 0.7 * count as f64));
        assert_near(&imported, &format!("resource.{name}.units"), count as f64, 0.0);
        assert_part(&imported, tools[0], "mean_s", 1.0, 0.06);
        assert_part(&imported, "bot", "mean_s", 5.0, 0.05);
        for text in ["holds.\"search", "missing a shared resource"] {
            assert_lacks(&imported, text);
        }
    }
}

#[test]
fn unlimited_tools_do_not_become_a_resource() {
    let imported = imported(agents(&["read", "write"], 100, 3.0));
    assert_lacks(&imported, "[[resource]]");
}

#[test]
fn an_anonymous_import_omits_tool_names() {
    let files = Files::of(&[("record", agents(&["payroll"], 1, 0.7).as_bytes())]);
    let imported = files.imported(Import::default().anonymous());
    assert_near(&imported, "resource.tool 1 lock.units", 1.0, 0.0);
    assert_lacks(&imported, "payroll");
}

/// Returns `true` if the import warns about contention. `work_s` gives the duration of a job from its arrival time.
fn warns(mut work_s: impl FnMut(f64) -> f64) -> bool {
    let mut workers = Pool::of(40);
    let rows = Rng(6)
        .arrivals(0.35, 4_000.0)
        .into_iter()
        .map(|at_s| job(at_s, workers.serve(at_s, work_s(at_s))) + "\n");
    let text = format!("queued,started,ended,worker\n{}", rows.collect::<String>());
    told(&imported(text)).contains("\nWarning: the scenario is probably missing a shared resource")
}

#[test]
fn a_hidden_lock_causes_a_warning_but_random_slow_periods_do_not() {
    let mut lock = Pool::of(1);
    assert!(warns(|at_s| lock.serve(at_s + 1.0, 2.0).end_s - at_s));
    assert!(!warns(|at_s| Rng((at_s / 60.0) as u64).lognormal(5.0, 0.5)));
}

#[test]
fn a_lock_inside_a_pool_of_workers_is_found_together_with_it() {
    // Six workers each think for 3 s, and then use a lock for 0.6 s. A span starts when its wait has ended.
    let (mut rng, mut text, mut lock) = (Rng(7), String::new(), Pool::of(1));
    let arrivals = rng.arrivals(1.3, 900.0);
    let (mut free_s, mut next) = (vec![0.0_f64; 6], 0);
    let mut thinking: Vec<(f64, f64, usize)> = Vec::new();
    while next < arrivals.len() || !thinking.is_empty() {
        free_s.sort_by(|one, other| other.total_cmp(one));
        thinking.sort_by(|one, other| other.0.total_cmp(&one.0));
        let start_s = free_s.last().zip(arrivals.get(next)).map(|(free_s, at_s)| free_s.max(*at_s));
        if let Some(start_s) =
            start_s.filter(|start_s| thinking.last().is_none_or(|first| *start_s < first.0))
        {
            free_s.pop();
            thinking.push((start_s + rng.lognormal(3.0, 0.5), start_s, next));
            next += 1;
        } else if let Some((thought_s, start_s, number)) = thinking.pop() {
            let served = lock.serve(thought_s, rng.lognormal(0.6, 0.5));
            free_s.push(served.end_s);
            text += &span(number, "r", "", "app", "invoke_workflow w", arrivals[number]..served.end_s, false);
            text += &span(number, "a", "r", "app", "invoke_agent bot", start_s..served.end_s, false);
            text += &span(number, "c", "a", "app", "chat m", start_s..thought_s, false);
            text += &span(number, "t", "a", "app", "execute_tool git", served.start_s..served.end_s, false);
        }
    }
    let imported = forecast(&text);
    assert_near(&imported, "resource.git lock.units", 1.0, 0.0);
    assert_near(&imported, "resource.bot pool.units", 6.0, 0.0);
    assert_part(&imported, "bot", "mean_s", 3.6, 0.05);
}
