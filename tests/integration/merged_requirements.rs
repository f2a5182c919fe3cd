//! Tests which requirement replaces which.

use ceiling_experiment::run::{Cell, Study, execution};
use ceiling_scenario::document::Sources;
use ceiling_scenario::{Limit, Loaded, LoadedSweep, NoFiles};
use ceiling_search::search::what_if::Variant;

const DEFAULT: &str = "busiest resource <= 80 %";
const TWO: &str = "topology = [{ name = 'a', coordination.hub = {} }, { name = 'b', coordination.hub = {} }]";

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
    for text in ["agent utilization <= 90 %", "chat p95 latency < 9 s"] {
        assert_eq!(merged("", text), [text]);
    }
    for text in ["cost per day <= 5", "abandoned <= 5 %", "peak utilization >= 10 %", "efficiency >= 50 %"] {
        assert_eq!(merged("", text), [text, DEFAULT]);
    }
    assert_eq!(texts(sweep("ceiling.requirements = []", &[]).base()), [DEFAULT]);
}

#[test]
fn a_bound_replaces_the_default_only_if_the_scenario_has_its_subject() {
    let cases = [
        ("late <= 5 %", "workload.workflow = { deadline = '1 min', step = [{ name = 'only' }] }"),
        ("late starts <= 5 %", "workload.start_within = '1 min'"),
        ("hub CPU <= 90 %", TWO),
        ("hub_wait_s_p99 < 1 s", TWO),
        ("queue_wait_s_mean < 1 s", "topology = [{ name = 'a', coordination.work_queue = {} }]"),
        (
            "mean resource wait < 1 s",
            "resource = [{ name = 'pool', units = 2 }]\nworkload.task.holds = ['pool']",
        ),
        ("provider_busy_ratio <= 90 %", "provider.concurrency = 5"),
        ("provider_wait_s_mean <= 1 s", "provider.concurrency = 5"),
        ("provider_requests_ratio <= 90 %", "provider.requests_per_minute = 50"),
        ("provider_s_mean <= 1 s", "provider.requests_per_minute = 50"),
        (
            "provider_tokens_ratio <= 90 %",
            "provider.tokens_per_minute = 500000\nworkload.tokens = { input = 9, output = 9 }",
        ),
    ];
    for (text, lines) in cases {
        assert_eq!(merged(lines, text), [text]);
        assert_eq!(merged("", text), [text, DEFAULT]);
        assert_eq!(texts(sweep(&format!("require = ['{text}']"), &[]).base()), [text, DEFAULT]);
    }
}

#[test]
fn a_bound_on_one_topology_replaces_its_default_only_if_that_has_its_subject() {
    let lines = "topology = [{ name = 'a', coordination.hub = {} }, { name = 'b', coordination.independent = {} }]\n\
                 require = ['a hub CPU <= 90 %', 'b hub CPU <= 90 %']";
    let loaded = sweep(lines, &[]).combination(0);
    let levels =
        |topology| Vec::from_iter(loaded.limits_of(&[topology]).iter().map(|(_, limit)| limit.level));
    assert_eq!([levels(0), levels(1)], [vec![0.9], vec![0.9, 0.8]]);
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

#[test]
fn a_flag_merges_into_each_list_of_a_sweep() {
    let lines = "sweep.axis = [{ key = 'ceiling.requirements', values = [['p95 latency < 1 s'], ['hub CPU < 9 %']] }]";
    let flag = "p95 latency < 9 s";
    let swept = sweep(lines, &sweep(lines, &[]).base().overrides_for_limits(&[flag.to_owned()]));
    assert_eq!(texts(&swept.combination(0)), [flag]);
    assert_eq!(texts(&swept.combination(1)), [flag, "hub CPU < 9 %"]);
}

#[test]
fn a_flag_on_one_topology_leaves_the_others_their_requirement() {
    let lines = &format!("{TWO}\nrequire = ['p95 latency < 1 s']");
    let overrides = sweep(lines, &[]).base().overrides_for_limits(&["a p95 latency < 9 s".to_owned()]);
    let loaded = sweep(lines, &overrides).combination(0);
    let levels =
        |topology| Vec::from_iter(loaded.limits_of(&[topology]).iter().map(|(_, limit)| limit.level));
    assert_eq!([levels(0), levels(1)], [[9.0], [1.0]]);
}

#[test]
fn a_variant_has_the_limits_of_its_topology_and_of_its_deadline() {
    let text = format!(
        "{TWO}\nagents = [2]\nrequire = ['a abandoned <= 50 %']\nworkload.backlog.jobs = 9\n\
         sweep.axis = [{{ key = 'workload.backlog.deadline', values = ['1 s', '2 s'] }}]"
    );
    let study = Study::from_text(&text, "").unwrap();
    let levels = |variant: &Variant<'_>| {
        Vec::from_iter(variant.scenario().unwrap().ceiling.limits.iter().map(|limit| limit.level))
    };
    let loaded = study.loaded.combination(1);
    let first = Variant::new(&study, &loaded, 0, &execution());
    let later = first.with(["workload.backlog.deadline=3s"]);
    assert_eq!([levels(&first), levels(&later)], [[0.5, 2.0], [0.5, 3.0]]);
    let other = Cell { topology: 1, agent_count: 2 };
    assert_eq!([levels(&first.in_cell(other)), levels(&later.in_cell(other))], [[2.0], [3.0]]);
    let alone = study.at(1).unwrap();
    assert_eq!(levels(&Variant::new(&alone, alone.base(), 0, &execution())), [0.5, 2.0]);
}
