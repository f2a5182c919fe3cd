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
fn an_event_counts_the_requests_that_it_interrupts() {
    // Without a pause, all users wait for the model, so no request arrives in the stall.
    let users = STALL
        .replace("workload.arrivals.poisson.rate = '1 /s'", "agents = [4]\nworkload.arrivals.closed = {}");
    let sandbox = Sandbox::with(users);
    for (requirement, verdict) in [
        ("p95 latency <= 30 s", "no"),
        ("max latency <= 30 s", "no"),
        ("mean latency <= 30 s during the fault", "no"),
        ("p95 latency <= 130 s", "yes"),
    ] {
        let answer = answer(&sandbox, &[&format!("ceiling.requirements=['{requirement}']")]);
        assert_eq!(answer["verdict"], verdict, "{requirement}: {answer}");
    }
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
fn the_steps_of_users_never_wait_for_the_agent_of_another_user() {
    let sandbox = Sandbox::with(
        "agents = [20]
workload.arrivals.closed.think = '2 s'
workload.workflow.step = [{ name = 'draft', solve = '5 s' }, { name = 'review', after = ['draft'], solve = '5 s' }]
topology = [
  { name = 'peer', coordination.peer = {} },
  { name = 'shards', coordination.sharded_hub.shards = 4 },
  { name = 'turns', coordination.hub = {}, assignment = 'round_robin' },
]",
    );
    let waits_s = |settings: &[&str]| {
        let run = output(&sandbox, "run", &[settings, &["ceiling.events_max=1", "duration=10 min"]].concat());
        [0, 1, 2].map(|cell| run["cells"][cell]["metrics"]["wait_for_agent_s_mean"]["mean"].as_f64().unwrap())
    };
    assert_eq!(waits_s(&[]), [0.0; 3]);
    assert!(waits_s(&["workload.arrivals.closed.clients_per_agent=1"])[0] > 1.0);
}

#[test]
fn a_kind_with_too_few_requests_in_the_peak_phase_is_named() {
    // A run has 140 reports and 1,100 requests in the rush, but only 20 that are both.
    let phases =
        "workload.phase=[{ name = 'rush', duration = '3 min', load = 3 }, { duration = '57 min', load = 1 }]";
    let sandbox = Sandbox::with(TENANTS.replace("90 s", "1 s"));
    let run = output(&sandbox, "run", &[phases, "duration=62 min", "warm_up=2 min", "replicates=2"]);
    assert!(run.to_string().contains("too few requests to judge `report in rush`"), "{}", run["lines"]);
}

#[test]
fn an_overloaded_kind_does_not_dilute_its_own_demand() {
    // 2 calls/s ask for 200 % of the quota. Of the requests that end, only half are such calls.
    let sandbox = Sandbox::with(
        "workload.arrivals.poisson.rate = '3 /s'
workload.kind = [{ name = 'bulk', share = 2 }, { name = 'chat', share = 1 }]
quota = [{ name = 'search', counts = 'requests', limit = 60, per = '1 min' }]
body = [
  { name = 'bulk', do = [{ tool = 'search', time = '1 s', quota = 'search' }] },
  { name = 'chat', do = [{ tool = 'lookup', time = '2 s' }] },
]
sweep.axis = [{ key = 'budget.events', values = [2000000, 3000000] }]",
    );
    let text = sandbox.ceiling(&["run", "scenario.toml", "--quiet"]).stdout;
    assert!(text.contains("overloaded") && !text.contains("a request uses 0.5"), "{text}");
}

#[test]
fn the_time_until_normal_is_in_the_results_if_it_ends_after_the_window() {
    // The stall ends with the window. Its 120 calls then get the 1.5 calls/s that the load leaves.
    let sandbox = Sandbox::with(STALL);
    let run = output(&sandbox, "run", &["duration=12 min", "warm_up=2 min", "ceiling.events_max=1"]);
    let after_s = run["cells"][0]["metrics"]["normal_after_s"]["mean"].as_f64();
    assert!(after_s.is_some_and(|time_s| (180.0..=240.0).contains(&time_s)), "{after_s:?}");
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
