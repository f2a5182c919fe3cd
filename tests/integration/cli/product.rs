//! Tests of pools, streams, attempts and the bill, against arithmetic and against their laws.

use std::collections::BTreeMap;

use serde_json::Value;

use super::{NO_SEARCH, Sandbox};

/// Two streams share a model and a pool of sandboxes. Only `code` uses the pool.
const SHOP: &str = r#"
duration = "3 h"
warm_up = "1 h"
replicates = 2
resource = [{ name = "sandbox", units = 8, price_per_hour = 0.5 }]
model = [{ name = "llm", concurrency = 20, prices_per_million = { input = 1, output = 10 } }]
body = [
  { name = "chat", do = [{ call = "llm", input = 1000, output = 100, time = "2 s" }] },
  { name = "code", do = [
    { call = "llm", input = 5000, output = 500, time = "4 s" },
    { tool = "test", time = { exponential.mean = "40 s" }, holds = ["sandbox"] },
  ] },
]
workload.kind = [{ name = "chat", arrivals.poisson.rate = "0.5 /s" }, { name = "code", arrivals.poisson.rate = "0.1 /s" }]
"#;

type Row = BTreeMap<String, String>;

/// Runs `text` with these overrides, without a search.
fn run(text: &str, settings: &[&str]) -> (Sandbox, Value) {
    let sandbox = Sandbox::with(text);
    let settings = settings.iter().flat_map(|one| ["--set", one]);
    let words =
        ["run", "scenario.toml", "--quiet", "--format=json", "--out=out"].into_iter().chain(NO_SEARCH);
    let output = sandbox.ceiling(&words.chain(settings).collect::<Vec<_>>());
    let json = serde_json::from_str(&output.stdout).unwrap_or_else(|_| panic!("{output:?}"));
    (sandbox, json)
}

fn plan(text: &str, options: &[&str]) -> Value {
    let output = Sandbox::with(text)
        .ceiling(&[&["plan", "scenario.toml", "--quiet", "--format=json"], options].concat());
    serde_json::from_str(&output.stdout).unwrap_or_else(|_| panic!("{output:?}"))
}

fn rows(sandbox: &Sandbox, table: &str) -> Vec<Row> {
    csv::Reader::from_path(sandbox.path("out").join(table))
        .unwrap()
        .deserialize()
        .map(Result::unwrap)
        .collect()
}

/// The mean of a metric for a kind of work, or for all work if `kind` is empty.
fn mean(sandbox: &Sandbox, kind: &str, metric: &str) -> f64 {
    let all = rows(sandbox, if kind.is_empty() { "summary.csv" } else { "groups.csv" });
    let row = all.iter().find(|row| row["metric"] == metric && row.get("of").is_none_or(|own| own == kind));
    row.unwrap_or_else(|| panic!("no {metric}"))["mean"].parse().unwrap()
}

fn latencies(sandbox: &Sandbox, kind: &str) -> [f64; 2] {
    ["task_latency_s_mean", "task_latency_s_max"].map(|metric| mean(sandbox, kind, metric))
}

#[track_caller]
fn assert_near(value: f64, expected: f64, ratio: f64) {
    assert!((value / expected - 1.0).abs() <= ratio, "{value} is not within {ratio} of {expected}");
}

#[test]
fn a_constant_timetable_and_a_full_least_equal_a_fixed_pool_and_a_price_changes_no_latency() {
    let fixed = latencies(&run(SHOP, &[]).0, "code");
    for same in [r#"units={"0 h"=8,"9 h"=8}"#, r#"scaling={least=8,start="1 min"}"#, "price_per_hour=7"] {
        assert_eq!(latencies(&run(SHOP, &[&format!("resource.sandbox.{same}")]).0, "code"), fixed, "{same}");
    }
    assert_eq!(latencies(&run(&SHOP.replace(", price_per_hour = 0.5", ""), &[]).0, "code"), fixed);
    let cold = latencies(
        &run(SHOP, &[r#"resource.sandbox.scaling={least=0,start="1 min",stop_after="1 s"}"#]).0,
        "code",
    );
    assert!(cold[0] > 1.2 * fixed[0], "{cold:?}");
}

/// A day has 43,200 chats at 0.002, 8,640 tasks at 0.01, and 8 sandboxes at 12.
#[test]
fn the_kinds_pay_for_their_tokens_and_their_pools_and_add_up_to_the_bill() {
    let (sandbox, json) = run(SHOP, &[]);
    let [chat, code, all] = ["chat", "code", ""].map(|kind| mean(&sandbox, kind, "cost_per_day"));
    assert_near(chat, 86.4, 0.04);
    assert_near(code, 86.4 + 96.0, 0.04);
    assert_near(chat + code, all, 1e-9);
    let pool = rows(&sandbox, "pools.csv").into_iter().find(|row| row["pool"] == "sandbox").unwrap();
    assert_near(pool["cost_per_day"].parse().unwrap(), 96.0, 1e-9);
    assert_near(pool["busy_ratio"].parse().unwrap(), 0.5, 0.1);
    assert!(json["answers"][0]["notes"].to_string().contains("a month"), "{json}");
}

#[test]
fn a_kind_that_shares_nothing_changes_no_other_kind() {
    let further = SHOP
        .replace("kind = [", "kind = [{ name = 'mail', arrivals.poisson.rate = '1 /s' }, ")
        .replace("body = [", "body = [{ name = 'mail', do = [{ tool = 'send', time = '1 s' }] }, ");
    let [without, with] = [SHOP, &further].map(|text| latencies(&run(text, &[]).0, "code"));
    assert_eq!(without, with);
}

/// 288 approvals of 4 min a day meet 4 people for 8 h.
#[test]
fn work_that_arrives_while_a_pool_is_closed_counts_toward_its_opening() {
    let text = r#"
        agents = [10]
        workload.arrivals.poisson.rate = "12 /h"
        workload.workflow.gate = [{ name = "people", staff = { "9 h" = 4, "17 h" = 0 }, service = "4 min" }]
        workload.workflow.step = [{ name = "draft", solve = "1 min" }, { name = "approve", gate = "people", after = ["draft"] }]
    "#;
    assert_near(mean(&run(text, &[]).0, "", "busiest_resource_ratio"), 0.6, 0.05);
}

/// Each request is a session, so it starts a unit in 20 s, works for 10 s, and keeps the unit for 90 s.
#[test]
fn a_unit_on_demand_costs_while_it_starts_works_and_is_kept() {
    let text = r#"
        workload.arrivals.poisson.rate = "0.1 /s"
        resource = [{ name = "box", units = 100, start = "20 s", keep_for = "90 s", price_per_hour = 1 }]
        body = [{ name = "agent", do = [{ tool = "run", time = "10 s", holds = ["box"] }] }]
    "#;
    let (sandbox, _) = run(text, &[]);
    assert_near(mean(&sandbox, "", "task_latency_s_mean"), 30.0, 0.001);
    assert_near(mean(&sandbox, "", "cost_per_day"), 12.0 * 24.0, 0.04);
}

/// A job of 100 s outlasts three leases of 30 s, so it starts four times unless that is limited.
#[test]
fn a_task_is_not_handed_out_after_its_last_attempt() {
    let text = r#"
        agents = [100]
        workload = { arrivals.poisson.rate = "0.1 /s", task.solve = "100 s" }
        topology = [{ name = "queue", coordination.work_queue.lease = "30 s" }]
    "#;
    for count in [1, 2, 3] {
        let (sandbox, _) = run(text, &[&format!("workload.task.max_attempts={count}")]);
        assert_near(mean(&sandbox, "", "agents_busy_ratio"), 0.1 * f64::from(count), 0.05);
    }
}

/// The sandboxes have 4 of 8 busy, so 80 % is reached at 1.6 times the load of `code`.
#[test]
fn a_plan_scales_each_stream_and_gives_each_kind_its_verdict() {
    let of_chat = plan(SHOP, &["--no-sizing", "--scale", "2", "--scale", "code=1"]);
    assert_eq!((&of_chat["verdict"], &of_chat["unit"]), (&"yes".into(), &"times".into()), "{of_chat}");
    let of_all = plan(SHOP, &["--no-sizing", "--scale", "2.5"]);
    assert_eq!(of_all["verdict"], "no");
    assert_near(of_all["ceiling"]["value"].as_f64().unwrap(), 1.6, 0.07);
    let notes = of_all["answers"][0]["notes"].as_array().unwrap();
    let kinds = notes.iter().find(|note| note["kind"] == "kinds").unwrap()["text"].as_str().unwrap();
    assert!(
        kinds.contains("`chat` at 1.25 /s (yes") && kinds.contains("`code` at 15 /min (no: sandbox"),
        "{kinds}"
    );
    for (option, error) in [("--rate=5", "need a single stream"), ("--scale=mail=2", "unknown kind `mail`")] {
        let output = Sandbox::with(SHOP).ceiling(&["plan", "scenario.toml", option]);
        assert!(output.stderr.contains(error), "{output:?}");
    }
}

/// The load keeps 3.6 slots busy, so 80 % needs 5 of them, and 6 units in machines of 2.
#[test]
fn a_purchase_lowers_one_size_and_raises_another_to_whole_machines() {
    let text = r#"
        duration = "3 h"
        warm_up = "30 min"
        workload.arrivals.poisson.rate = "0.36 /s"
        model = [{ name = "llm", concurrency = 12, price_per_hour = 2 }]
        resource = [{ name = "box", units = 4, price_per_hour = 0.1, scaling = { slots = 2, least = 2, start = "1 s" } }]
        body = [{ name = "agent", do = [{ call = "llm", time = "10 s" }, { tool = "test", time = "10 s", holds = ["box"] }] }]
    "#;
    let planned = plan(text, &[]);
    let settings = planned["changes"][0]["settings"].as_array().unwrap();
    assert!(
        ["model.llm.concurrency=5", "resource.box.units=6"]
            .iter()
            .all(|one| settings.contains(&(*one).into())),
        "{settings:?}"
    );
}

/// 200 jobs hold a unit for 36 s at 1 an hour. The other kind keeps one unit busy.
#[test]
fn a_single_burst_has_a_total_and_no_monthly_cost() {
    let text = r#"
        resource = [{ name = "box", units = 10, price_per_hour = 1, start = "1 s" }]
        workload.task = { solve = "35 s", holds = ["box"] }
    "#;
    let burst = "arrivals.bursts = { count = 200, at = '20 min' }";
    let (alone, _) = run(&format!("agents = [10]\n{text}workload.{burst}"), &[]);
    assert_near(mean(&alone, "", "total_cost"), 2.0, 0.001);
    let kinds = format!(
        "workload.kind = [{{ name = 'a', arrivals.poisson.rate = '100 /h' }}, {{ name = 'b', max_in_progress = 5, {burst} }}]"
    );
    let (beside, json) = run(&format!("duration = '10 h'\n{text}{kinds}"), &[]);
    assert_near(mean(&beside, "", "cost_per_day"), 24.0, 0.05);
    assert!(json["answers"][0]["notes"].to_string().contains(", 2 once)"), "{json}");
}

/// The unit is open for a quarter of each day. The window of 30 h has 12 open hours.
#[test]
fn a_bill_covers_whole_days_beside_a_single_burst() {
    let text = r#"
        duration = "31 h"
        warm_up = "1 h"
        replicates = 2
        resource = [{ name = "box", units = { "1 h" = 1, "7 h" = 0 }, price_per_hour = 1 }]
        workload.task = { solve = "1 s", holds = ["box"] }
        workload.kind = [{ name = "a", arrivals.poisson.rate = "1 /h" }, { name = "b", arrivals.bursts = { count = 2, at = "26 h" } }]
    "#;
    assert_near(mean(&run(text, &[]).0, "", "cost_per_day"), 6.0, 0.01);
}

/// The work keeps 0.6 agents busy, whichever task interrupts another.
#[test]
fn a_preempted_task_frees_its_slot() {
    let text = r#"
        agents = [1]
        duration = "10 h"
        replicates = 2
        agent.price_per_hour = 1
        workload.task.solve = "1 s"
        workload.kind = [
          { name = "a", priority = 1, preempts = true, arrivals.poisson.rate = "0.3 /s" },
          { name = "b", arrivals.poisson.rate = "0.3 /s" },
        ]
    "#;
    let (sandbox, _) = run(text, &[]);
    assert_near(mean(&sandbox, "a", "cost_per_day"), mean(&sandbox, "b", "cost_per_day"), 0.05);
}

#[test]
fn a_changed_log_of_a_kind_is_simulated_again() {
    let sandbox = Sandbox::with(
        "replicates = 2\nworkload.kind = [{ name = 'a', arrivals.trace = { file = 'log.csv', format = 'csv' } }]",
    );
    for work_s in [2.0, 5.0] {
        let rows: Vec<String> = (0..100).map(|number| format!("{},{work_s}\n", 10 * number)).collect();
        sandbox.write("log.csv", format!("arrival_s,work_s\n{}", rows.concat()));
        sandbox.ceiling(&[&["run", "scenario.toml", "--quiet", "--out=out"][..], &NO_SEARCH].concat());
        assert_near(mean(&sandbox, "", "task_latency_s_mean"), work_s, 0.01);
    }
}

/// The load keeps 10 agents busy, so 80 % needs 12.5, which is 4 machines.
#[test]
fn a_need_is_a_whole_number_of_machines() {
    let text = "agents = [32]\nagent.scaling.slots = 4\nworkload = { arrivals.poisson.rate = '1 /s', task.solve = '10 s' }";
    let output = Sandbox::with(text).ceiling(&["find", "scenario.toml", "--quiet"]);
    assert!(output.stdout.contains("needs 16 agents"), "{output:?}");
}

#[test]
fn invalid_timetables_sizes_and_prices_are_errors_with_their_line() {
    let invalid = [
        r#"units = { "9 h" = 0 }"#,
        r#"units = { "soon" = 4 }"#,
        r#"units = { "8 h" = 4, "24 h" = 0 }"#,
        "units = 5, scaling.slots = 2",
        "units = 8, kills = true, scaling.least = 1",
        "units = 8, scaling.least = 9",
    ];
    let invalid = invalid.map(|new| SHOP.replace("units = 8", new)).into_iter();
    for text in invalid.chain([SHOP.replace("price_per_hour = 0.5", "price_per_hour = -1")]) {
        let output = Sandbox::with(&text).ceiling(&["check", "scenario.toml"]);
        assert!(output.stderr.contains("error") && output.stderr.contains("scenario.toml:5:"), "{output:?}");
    }
}
