//! Tests which requirement replaces which.

use ceiling_scenario::document::Sources;
use ceiling_scenario::{Limit, Loaded, LoadedSweep, NoFiles};

const DEFAULT: &str = "busiest resource <= 80 %";

fn sweep(lines: &str, overrides: &[String]) -> LoadedSweep {
    let text = format!("agents = [2]\nworkload.kind = [{{ name = 'chat', share = 1 }}]\n{lines}");
    let sources = Sources::from_text("test", text).with_overrides(overrides.iter().map(String::as_str));
    LoadedSweep::from_sources(sources, "test", NoFiles).unwrap_or_else(|errors| panic!("{errors}"))
}

fn texts(loaded: &Loaded) -> Vec<String> {
    loaded.scenario.ceiling.limits.iter().map(Limit::to_string).collect()
}

/// The limits of a scenario with these `lines` and one flag.
fn merged(lines: &str, flag: &str) -> Vec<String> {
    let overrides = sweep(lines, &[]).base().overrides_for_limits(&[flag.to_owned()]);
    texts(sweep(lines, &overrides).base())
}

#[test]
fn only_an_upper_bound_on_waiting_replaces_the_default() {
    for text in ["hub CPU <= 90 %", "chat p95 latency < 9 s", "mean resource wait < 1 s", "late <= 5 %"] {
        assert_eq!(merged("", text), [text]);
    }
    for text in ["cost per day <= 5", "abandoned <= 5 %", "peak utilization >= 10 %", "efficiency >= 50 %"] {
        assert_eq!(merged("", text), [text, DEFAULT]);
    }
    assert_eq!(texts(sweep("ceiling.requirements = []", &[]).base()), [DEFAULT]);
}

#[test]
fn a_flag_replaces_only_a_bound_on_the_same_metric_work_and_side() {
    let stated = "p95 latency < 9 s";
    for key in ["ceiling.requirements", "require"] {
        let lines = format!("{key} = ['{stated}']");
        assert_eq!(merged(&lines, "p95 latency <= 1 min"), ["p95 latency <= 1 min"]);
        for flag in ["p99 latency < 1 min", "chat p95 latency < 1 min", "p95 latency > 1 s"] {
            let mut all = merged(&lines, flag);
            all.retain(|text| text != flag);
            assert_eq!(all, [stated], "{key}: {flag}");
        }
    }
}

#[test]
fn only_a_bound_on_the_backlog_replaces_its_deadline() {
    let backlog = "workload.backlog = { jobs = 9, deadline = '1 h' }";
    assert_eq!(merged(backlog, "p95 latency < 9 s"), ["p95 latency < 9 s", "backlog done <= 1 h"]);
    assert_eq!(merged(backlog, "backlog late <= 5 %"), ["backlog late <= 5 %"]);
}

#[test]
fn the_default_of_a_resolved_scenario_is_still_a_default() {
    let resolved = sweep("ceiling.agents_max = 9", &[]).base().as_toml();
    let sources = Sources::from_text("test", resolved).with_override("require=['p95 latency < 9 s']");
    assert_eq!(texts(&Loaded::from_sources(sources, "test", &mut NoFiles).unwrap()), ["p95 latency < 9 s"]);
}

#[test]
fn each_combination_of_a_sweep_has_the_limits_of_require() {
    let lines = "require = ['p95 latency < 9 s']\nsweep.axis = [{ key = 'workload.task.solve', values = ['1 s', '2 s'] }]";
    assert_eq!(texts(&sweep(lines, &[]).combination(1)), ["p95 latency < 9 s"]);
}
