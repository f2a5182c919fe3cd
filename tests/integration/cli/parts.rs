//! Parts of the load, events, and the workers of users.

use serde_json::Value;

use super::Sandbox;

const TENANTS: &str = "workload.arrivals.poisson.rate = '2 /s'
workload.kind = [{ name = 'chat', share = 49 }, { name = 'report', share = 1 }]
model = [{ name = 'llm', timeout = '60 s', retry.max_attempts = 1 }]
body = [
  { name = 'chat', do = [{ call = 'llm', time = '3 s' }] },
  { name = 'report', do = [{ call = 'llm', time = '90 s' }] },
]
";

const STALL: &str = "workload.arrivals.poisson.rate = '1 /s'
model = [{ name = 'llm', concurrency = 10, retry.max_attempts = 1 }]
body = [{ name = 'agent', do = [{ call = 'llm', time = '4 s' }] }]
fault = [{ of = 'model llm', at = '10 min', duration = '2 min', keeps_work = true }]
";

const SUBAGENTS: &str = "agents = [10]
workload.arrivals.closed.think = '30 s'
body = [{ name = 'lead', do = [{ spawn = 'helper', count = 3 }] }, { name = 'helper', do = [{ tool = 'search', time = '10 s' }] }]
";

fn output(sandbox: &Sandbox, command: &str, settings: &[&str]) -> Value {
    let mut arguments = vec![command, "scenario.toml", "--format", "json"];
    arguments.extend(settings.iter().flat_map(|setting| ["--set", setting]));
    let output = sandbox.ceiling(&arguments);
    serde_json::from_str(&output.stdout).unwrap_or_else(|_| panic!("{output:?}"))
}

/// The answer of `run`, without a search.
fn answer(sandbox: &Sandbox, settings: &[&str]) -> Value {
    output(sandbox, "run", &[settings, &["ceiling.events_max=1"]].concat())["answers"][0].take()
}

/// A log with one row every `gap_s` of each span.
fn with_log(scenario: &str, spans: &[(std::ops::Range<u32>, usize, &str)]) -> Sandbox {
    let of_spans =
        spans.iter().flat_map(|(span, gap_s, kind)| span.clone().step_by(*gap_s).map(move |at| (at, kind)));
    let mut rows: Vec<_> = of_spans.collect();
    rows.sort_unstable();
    let rows: Vec<String> = rows.iter().map(|(at, kind)| format!("{at},{kind}\n")).collect();
    let sandbox = Sandbox::with(format!(
        "workload.arrivals.trace = {{ file = 'log.csv', format = 'csv' }}\n{scenario}"
    ));
    sandbox.write("log.csv", format!("arrival_s,kind\n{}", rows.concat()));
    sandbox
}

#[test]
fn a_requirement_on_a_part_excuses_only_its_own_failures() {
    let tenants = Sandbox::with(TENANTS);
    for (requirement, verdict) in [("report lost <= 1 %", "no"), ("report abandoned <= 100 %", "yes")] {
        let answer = answer(&tenants, &[&format!("ceiling.requirements=['{requirement}']")]);
        assert_eq!(answer["verdict"], verdict, "{requirement}: {answer}");
    }
    let settings = ["model.llm.failures=10 %", "ceiling.requirements=['abandoned <= 50 % during the fault']"];
    assert_eq!(answer(&Sandbox::with(STALL), &settings)["verdict"], "no");
}

#[test]
fn an_event_fails_only_a_stated_requirement_and_then_at_any_load() {
    let sandbox = Sandbox::with(STALL);
    assert_eq!(answer(&sandbox, &[])["verdict"], "yes");
    let found = &output(&sandbox, "find", &["ceiling.requirements=['p95 latency <= 15 s']"])["answers"][0];
    assert!(found["verdict"] == "no" && found["holds_at"].is_null(), "{found}");
}

#[test]
fn a_rush_has_the_load_that_arrives_in_it_whatever_a_slow_kind_does() {
    let scenario = "workload.kind = [{ name = 'chat' }, { name = 'batch' }]
model = [{ name = 'llm', requests_per_minute = 20 }]
body = [{ name = 'chat', do = [{ call = 'llm', time = '2 s' }] }, { name = 'batch', do = [{ tool = 'build', time = '30 min' }] }]";
    let spans = [
        (0..3_000, 20, "chat"),
        (3_000..4_200, 2, "chat"),
        (4_200..7_200, 20, "chat"),
        (0..7_200, 60, "batch"),
    ];
    let answer = answer(&with_log(scenario, &spans), &[]);
    let utilization = answer["bottleneck"]["utilization"].as_f64().unwrap();
    assert!(answer["verdict"] == "no" && (1.4..1.6).contains(&utilization), "{answer}");
}

#[test]
fn subagents_of_users_never_wait_for_a_worker() {
    let sandbox = Sandbox::with(SUBAGENTS);
    let latency_s = |settings: &[&str]| {
        let run = output(&sandbox, "run", &[settings, &["ceiling.events_max=1"]].concat());
        run["cells"][0]["metrics"]["task_latency_s_max"]["mean"].as_f64().unwrap()
    };
    assert!((latency_s(&[]) - 10.0).abs() < 0.1);
    // The stall holds up all three subagents of a request, and all go on after it.
    let stall = "fault=[{ of = 'agents', at = '10 min', duration = '1 min', keeps_work = true }]";
    assert!((60.0..=70.1).contains(&latency_s(&[stall])));
}

#[test]
fn the_stall_of_a_backlog_is_named_and_ends() {
    let scenario = STALL
        .replace("workload.arrivals.poisson.rate = '1 /s'", "agents = [5]\nworkload.backlog.jobs = 1000");
    let sandbox = Sandbox::with(scenario.replace("2 min", "10 min"));
    let text = sandbox
        .ceiling(&["run", "scenario.toml", "--quiet"])
        .stdout
        .split_whitespace()
        .collect::<Vec<_>>()
        .join(" ");
    assert!(!text.contains("unknown") && text.contains("is back to normal"), "{text}");
}

#[test]
fn results_without_agents_have_no_count() {
    let sandbox = Sandbox::with(STALL);
    let run = sandbox.ceiling(&["run", "scenario.toml", "--out", "out", "--format", "json"]);
    for text in [run.stdout, std::fs::read_to_string(sandbox.path("out/manifest.json")).unwrap()] {
        let compact: String = text.split_whitespace().collect();
        assert!(compact.contains("\"agents\":null"), "{text}");
        assert!(!compact.contains("\"agents\":1,") && !compact.contains("\"agent_count\":1,"), "{text}");
    }
}

#[test]
fn compare_gates_a_small_kind() {
    let sandbox = Sandbox::with(TENANTS.replace("90 s", "1 s"));
    sandbox.ceiling(&["run", "scenario.toml", "--out", "old"]);
    sandbox.write("scenario.toml", TENANTS.replace("90 s", "1.5 s"));
    sandbox.ceiling(&["run", "scenario.toml", "--out", "new"]);
    for options in [&[][..], &["--metric", "p95 latency"]] {
        let compared = sandbox.ceiling(&[&["compare", "old", "new"], options].concat());
        assert!(compared.code == Some(98) && compared.stdout.contains("`report`"), "{compared:?}");
    }
}
