//! Tests plans from a plain table of agents, throughput and latency, and from load tests that a scenario would contradict.

use std::fs;

use ceiling_testing::{every, public_data, sized, two_forms};
use serde_json::{Value, json};

use super::Sandbox;

const FALLING: &str = "users,requests/s,p95 (s)\n2,2,1.15\n10,5,2.3\n30,3,11.5\n";
const PASTED: &str = "\
| Workers | Req/s | Delta | P50 | P99 | Errors |
|---|---|---|---|---|---|
| 4 | 200 | — | 19.5ms | 31ms | 0% |
| 16 | 740 | +270% | 21ms | 36ms | 0% |
| 64 | **1,610** | +118% | 39ms | 70ms | 0% |
| 128 | 1.7k/s | +6% | 74ms | 0.14s | 0% |
";

fn with_table(table: &str) -> Sandbox {
    let sandbox = Sandbox::with("");
    sandbox.write("table.csv", table);
    sandbox
}

fn plan_of(sandbox: &Sandbox, arguments: &[&str]) -> Value {
    let output = sandbox.ceiling(&[&["plan", "--format", "json"], arguments].concat());
    serde_json::from_str(&output.stdout).unwrap_or_else(|_| panic!("{}", output.stderr))
}

fn plan(table: &str, users: &str, requirement: &str) -> Value {
    plan_of(&with_table(table), &["table.csv", "--users", users, "--require", requirement])
}

#[test]
fn the_rows_answer_within_the_table_and_no_latency_gets_a_yes_beyond_it() {
    two_forms!();
    let cases = [
        (FALLING, "10", "p95 latency < 7 s", "yes"),
        (FALLING, "20", "p95 latency < 7 s", "unknown"),
        (FALLING, "30", "p95 latency < 7 s", "no"),
        (FALLING, "30", "throughput >= 4 /s", "no"),
        (FALLING, "31", "p95 latency < 1 h", "unknown"),
        (FALLING, "60", "p95 latency < 7 s", "no"),
        (PASTED, "100", "p99 latency < 200 ms", "yes"),
        (PASTED, "100", "p95 latency < 200 ms", "yes"),
        (PASTED, "256", "throughput >= 1000 /s", "yes"),
        (PASTED, "16", "peak utilization <= 1 %", "unknown"),
        ("users,rps,errors %\n1,10,0\n4,39,0.1\n16,90,0.4\n", "16", "throughput >= 80 /s", "yes"),
        (PASTED, "256", "throughput >= 3000 /s", "no"),
        (PASTED, "5000", "throughput >= 1 /s", "unknown"),
        ("users,rps,p95\n1,1,1s\n4,3,2s\n16,4,1m\n", "16", "p95 latency < 7 s", "no"),
        ("users,rps,p95 (s)\n1,1,1\n4,3,2\n16,4,3\n16,4,3\n16,4,40\n", "16", "p95 latency < 7 s", "no"),
        ("users,rps,avg tokens\n1,1,900\n4,3,900\n16,4,900\n", "16", "mean latency < 7 s", "unknown"),
        ("users,ops/s\n1,300k\n4,900k\n16,1.2M\nAverage,800k\n", "16", "throughput >= 1000000 /s", "yes"),
        ("Threads,Time (s)\n1,120\n2,63\n4,35\n8,24\n", "8", "backlog done < 30 s", "yes"),
        ("VUs;rps\n10;10\n50;50\n200;199\n", "400", "throughput >= 300 /s", "unknown"),
    ];
    for (table, users, requirement, verdict) in every(4, cases) {
        let planned = plan(table, users, requirement);
        let mut overall = verdict;
        // A bound on the throughput leaves the default requirement in place, so the worse verdict counts.
        if requirement.starts_with("throughput") {
            assert_eq!(planned["thresholds"][0]["holds"], verdict, "{users} users, {requirement}: {planned}");
            let plain = plan_of(&with_table(table), &["table.csv", "--users", users]);
            let is_given = |one: &&str| *one == verdict || plain["verdict"] == *one;
            overall = ["no", "unknown", "yes"].into_iter().find(is_given).unwrap();
        }
        assert_eq!(planned["verdict"], overall, "{users} users, {requirement}: {planned}");
        assert_eq!(planned["bottleneck"], Value::Null);
    }
}

#[test]
fn a_least_throughput_does_not_lift_the_default_requirement_of_a_table() {
    let planned = plan(PASTED, "256", "throughput >= 1000 /s");
    let plain = plan_of(&with_table(PASTED), &["table.csv", "--users", "256"]);
    assert_eq!(planned["verdict"], "no");
    assert_eq!(planned["limited_by"], plain["limited_by"]);
}

#[test]
fn cells_are_read_with_their_marks_and_units() {
    let planned = plan(PASTED, "128", "p99 latency < 1 s");
    assert_eq!(
        planned["table"]["rows"],
        json!([[4.0, 200.0], [16.0, 740.0], [64.0, 1610.0], [128.0, 1700.0]])
    );
    assert_eq!(planned["table"]["at_target"]["latency_p50_s"][1], 0.074);
}

#[test]
fn a_table_that_cannot_be_used_names_the_cause() {
    let cases = [
        ("agents,latency\n1,1.1\n2,1.7\n4,3.0\n", "has no unit"),
        ("rate,avg ms\n1000,135\n2000,138\n4000,19000\n", "offered rate"),
        ("agents,throughput\n1,5\n2,9\n", "three agent counts"),
        ("clients,tps\n1,100\n4,300\n16,500\n1,900\n", "differ by more than half"),
        ("build,users,rps\nold,1,10\nnew,1,11\nold,4,30\nnew,4,33\n", "--column \"only=build=old\""),
        ("users,rps,mean (s)\n1,60,1\n4,200,1.2\n16,400,2.4\n", "Probably `rps` is per minute"),
        ("users,tasks/fortnight\n1,60\n4,200\n16,400\n", "--column"),
        ("clients,p95 (s)\n1,1\n4,2\n16,five\n", "no clear number"),
    ];
    for (table, cause) in cases {
        let error = with_table(table).ceiling(&["plan", "table.csv"]).failure();
        assert!(error.starts_with("exit code: 65") && error.contains(cause), "{error}");
    }
}

#[test]
fn a_row_with_failures_marks_the_ceiling_and_unclear_failures_prevent_a_yes() {
    let cases = [
        ("errors %", ["0", "0.2", "12"], "no"),
        ("success", ["100%", "100%", "55%"], "no"),
        ("status", ["ok", "ok", "FAILED"], "no"),
        ("errorRate", ["0", "0", "0.45"], "unknown"),
        ("passed", ["9/9", "9/9", "5/9"], "no"),
        ("notes", ["", "", "total crash"], "unknown"),
        ("timeouts (>30s) %", ["0", "0", "45"], "unknown"),
        ("errors %", ["0", "<0.1", "n/a"], "unknown"),
        ("timeouts", ["0", "0", "9"], "unknown"),
    ];
    for (header, [first, second, third], verdict) in cases {
        let table = format!("users,p95 (s),{header}\n1,1,{first}\n4,1,{second}\n16,1,{third}\n");
        let verdicts =
            ["4", "8", "16"].map(|users| plan(&table, users, "p95 latency < 3 s")["verdict"].clone());
        assert_eq!(verdicts, ["yes", "unknown", verdict], "{header}");
    }
}

#[test]
fn the_answer_says_how_the_chosen_columns_and_rows_were_read() {
    let sandbox = with_table(
        "build,herd (k),tasks/hr,avg think time\nold,1,9,5\nnew,1,3600,5\nnew,2,6000,5\nnew,4,7200,5\n",
    );
    let output =
        sandbox.ceiling(&["plan", "table.csv", "--column", "users=herd (k)", "--column", "only=build=new"]);
    let text = output.stdout.split_whitespace().collect::<Vec<_>>().join(" ");
    for part in [
        "`herd (k)` as users in thousands, `tasks/hr` as throughput per h",
        "`avg think time`",
        "4,000 users 2.00 /s",
    ] {
        assert!(text.contains(part), "{part}: {text}{}", output.stderr);
    }
}

#[test]
fn the_scenario_of_a_table_reproduces_its_rows_and_warns_of_a_changed_hub() {
    let sandbox = with_table(FALLING);
    sandbox.ceiling(&["import", "table.csv", "--out", "mine.toml"]).data();
    let output = sandbox.ceiling(&["run", "mine.toml", "--agents", "2,10,30", "--format", "json"]);
    let run: Value = serde_json::from_str(output.data()).unwrap();
    for (index, measured_hz) in [2.0, 5.0, 3.0].into_iter().enumerate() {
        let simulated_hz = run["cells"][index]["metrics"]["throughput_hz"]["mean"].as_f64().unwrap();
        assert!((simulated_hz / measured_hz - 1.0).abs() < 0.02, "{simulated_hz} for {measured_hz}");
    }
    let changed = plan_of(&sandbox, &["mine.toml", "--set", "topology.coordination.hub.cores=4"]);
    assert_eq!(changed["verdict"], "unknown");
    assert!(changed["unknowns"].to_string().contains("have no effect"), "{changed}");
}

#[test]
fn a_plan_never_contradicts_a_load_test() {
    let sandbox = Sandbox::with("");
    for (users, rate_hz) in [(2.0, 2.0), (10.0, 5.0), (30.0, 3.0)] {
        let mean_ms = 1000.0 * users / rate_hz;
        let times = json!({ "avg": mean_ms, "min": 800, "med": mean_ms, "p(95)": 1.15 * mean_ms, "max": 1.4 * mean_ms });
        let (count, vus) = (
            json!({ "count": 120.0 * rate_hz, "rate": rate_hz }),
            json!({ "value": users, "min": users, "max": users }),
        );
        let metrics = json!({
            "http_req_duration": times, "iteration_duration": times, "http_reqs": count, "iterations": count, "vus": vus, "vus_max": vus,
        });
        sandbox.write(&format!("{users}.json"), json!({ "root_group": {}, "metrics": metrics }).to_string());
    }
    let options = ["2.json", "10.json", "30.json", "--users", "30", "--require", "p95 latency < 7 s"];
    for statement in [&[][..], &["--no-other-limits", "--set", "provider.requests_per_minute=100000"]] {
        assert_eq!(plan_of(&sandbox, &[&options, statement].concat())["verdict"], "no");
    }
}

#[test]
fn a_comparison_fails_if_the_measured_throughput_falls() {
    let sandbox = with_table(FALLING);
    sandbox.write("slow.csv", FALLING.replace("10,5,", "10,4,"));
    for (table, out) in [("table.csv", "old"), ("slow.csv", "new")] {
        sandbox
            .ceiling(&["plan", table, "--users", "10", "--require", "p95 latency < 7 s", "--out", out])
            .data();
    }
    assert_eq!(sandbox.ceiling(&["compare", "old", "new"]).code, Some(98));
}

#[test]
fn a_test_that_is_not_reproduced_leaves_only_the_lighter_rates_their_numbers() {
    two_forms!();
    let sweep = super::repo_path("tests/data/cases/vllm_sweep_with_burst.json").display().to_string();
    let median_s =
        |rate| plan_of(&Sandbox::with(""), &[&sweep, "--rate", rate])["at_target"]["p50_s"]["value"].as_f64();
    assert!(median_s("4").is_some_and(|seconds| (0.8..1.5).contains(&seconds)));
    if sized(false, true) {
        assert_eq!(median_s("16"), None);
    }
}

/// Forecasts the last row of each published table from the rows up to half its agents.
#[test]
#[ignore = "needs public data"]
fn half_of_a_table_forecasts_its_last_throughput_with_public_data() {
    let (mut errors, mut held_count) = (Vec::new(), 0);
    for entry in fs::read_dir(public_data("scaling/tables")).unwrap() {
        let text = fs::read_to_string(entry.unwrap().path()).unwrap();
        let rows: Vec<Vec<&str>> = text.lines().map(|line| line.split(',').collect()).collect();
        let (header, last) = (&rows[0], &rows[rows.len() - 1]);
        let number = |field: &str| field.parse::<f64>().unwrap_or(0.0);
        let half: Vec<String> = rows
            .iter()
            .filter(|row| number(row[0]) <= number(last[0]) / 2.0)
            .map(|row| row.join(","))
            .collect();
        let is_basis = |index: &usize| ["throughput_per_s", "makespan_s"].contains(&header[*index]);
        let column = (0..header.len()).filter(is_basis).find(|index| !last[*index].is_empty());
        let Some(column) = column.filter(|_| half.len() > 3) else { continue };
        let planned = plan_of(&with_table(&half.join("\n")), &["table.csv", "--users", last[0]]);
        let [low, middle, high] =
            [0, 1, 2].map(|end| planned["table"]["at_target"][header[column]][end].as_f64().unwrap());
        let truth = number(last[column]);
        errors.push(
            if header[column] == "makespan_s" { truth / middle - 1.0 } else { middle / truth - 1.0 }.abs(),
        );
        held_count += usize::from((low..=high).contains(&truth));
    }
    errors.sort_by(f64::total_cmp);
    println!(
        "{} tables: median error {:.3}, {held_count} ranges hold",
        errors.len(),
        errors[errors.len() / 2]
    );
    assert!(errors.len() >= 20 && errors[errors.len() / 2] <= 0.1 && 100 * held_count >= 85 * errors.len());
}

#[test]
fn a_plan_says_which_row_it_takes_for_today_unless_that_is_stated() {
    let sandbox = with_table("users,requests/s,errors %\n50,4.9,0\n100,9.8,0\n150,14.5,0\n300,11,35\n");
    let assumed = sandbox.ceiling(&["plan", "table.csv", "--scale", "2"]).stdout;
    assert!(assumed.contains("assumed to be the 300 of the first test that failed"), "{assumed}");
    let stated = sandbox.ceiling(&["plan", "table.csv", "--scale", "2", "--agents", "60"]).stdout;
    assert!(stated.starts_with("Yes") && !stated.contains("assumed"), "{stated}");
}

#[test]
fn a_run_of_a_table_points_to_the_commands_that_read_it() {
    let error = with_table(FALLING).ceiling(&["run", "table.csv"]).failure();
    assert!(error.matches("error:").count() == 1 && error.contains("`ceiling plan`"), "{error}");
}
