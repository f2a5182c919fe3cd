//! Tests tables as programs print them, and tables with cells that have no plain number.

use serde_json::{Value, json};

use super::{CommandOutput, Sandbox};

const ROWS: [(u32, f64, f64); 5] =
    [(5, 2.4, 3.1), (10, 4.7, 3.2), (20, 8.6, 3.6), (40, 11.0, 5.9), (80, 11.2, 12.4)];

fn table(header: &str, row: impl Fn(u32, f64, f64) -> String) -> String {
    ROWS.iter()
        .fold(format!("{header}\n"), |text, (users, hz, p95_s)| text + &row(*users, *hz, *p95_s) + "\n")
}

fn plan(text: &str, users: &str) -> CommandOutput {
    let sandbox = Sandbox::with("");
    sandbox.write("table.txt", text);
    sandbox.ceiling(&[
        "plan",
        "table.txt",
        "--format",
        "json",
        "--users",
        users,
        "--require",
        "p95 latency < 7 s",
    ])
}

fn verdict(text: &str, users: &str) -> String {
    let output = plan(text, users);
    let report: Value =
        serde_json::from_str(&output.stdout).unwrap_or_else(|_| panic!("{text}{}", output.stderr));
    report["verdict"].as_str().unwrap().to_owned()
}

#[test]
fn every_layout_of_a_table_gives_the_same_verdicts() {
    let objects =
        ROWS.map(|(users, hz, p95_s)| json!({ "users": users, "rps": hz, "latency": { "p95_s": p95_s } }));
    let rule = "+-------+-----+-----+";
    let layouts = [
        table("users   req/s   p95 (s)", |users, hz, p95_s| format!("{users:<8}{hz:<8}{p95_s}")),
        table("Test of 2026-03-02 10:00\nusers rps p95 (s)", |users, hz, p95_s| {
            format!("{users} {hz} {p95_s}")
        }),
        // pandas prints an index without a name.
        table("    users  p95 latency (s)  req/s", |users, hz, p95_s| {
            format!("{:<2}  {users:5}  {p95_s:15}  {hz:5}", 100 - users)
        }),
        table(
            "┏━━━┳━━━┳━━━┓\n┃ \u{1b}[1mUsers\u{1b}[0m ┃ req/s ┃ p95 ┃\n┃ ┃ ┃ (s) ┃\n┡━━━╇━━━╇━━━┩",
            |users, hz, p95_s| format!("│ {users} │ {hz} │ {p95_s} │"),
        ),
        table(&format!("{rule}\n| users | rps | p95_s |\n{rule}"), |users, hz, p95_s| {
            format!("| {users} | {hz} | {p95_s} |\n{rule}")
        }),
        table("       req/s  p95 (s)\nusers", |users, hz, p95_s| format!("{users:<5}  {hz:5}  {p95_s:7}"))
            + "Total time: 12m30s",
        table("│ users │ rps │ p95_s │\n│ int64 │ double │ double │", |users, hz, p95_s| {
            format!("│ {users} │ {hz} │ {p95_s} │")
        }),
        table("users   req/s   p95 (ms)", |users, hz, p95_s| {
            format!("{users:<8}{:<8.0}{p95_s:.3}", hz.ceil())
        }),
        format!("{:#}", json!(objects)),
        json!({ "name": "test", "results": objects }).to_string(),
        table("users,req/s,p95", |users, hz, p95_s| format!("{users},{hz},0m{p95_s}s")),
        table("concurrency,req/s,p95 (s)", |users, hz, p95_s| format!("{users}.4,{hz},{p95_s}")),
    ];
    for text in layouts {
        assert_eq!([verdict(&text, "40"), verdict(&text, "80")], ["yes", "no"], "{text}");
    }
}

#[test]
fn an_unreadable_cell_costs_only_its_own_value() {
    let whole = table("users,req/s,p95 (s)", |users, hz, p95_s| format!("{users},{hz},{p95_s}"));
    let cases = [
        ("40,11,", "40,,", "yes"),
        ("10,4.7,3.2", "10,4.7,#DIV/0!", "yes"),
        ("10,4.7", "?,4.7", "yes"),
        ("11,5.9", "11,", "unknown"),
        ("11,5.9", "11,>30", "no"),
        ("11,5.9", "11,>5", "unknown"),
        ("5.9\n80,11.2,12.4", "\n80,11.2,6", "unknown"),
        ("80,11.2,12.4", "40,11,hung", "unknown"),
        ("40,11,5.9\n80,11.2,12.4", "40,,", "unknown"),
    ];
    for (old, new, expected) in cases {
        assert!(whole.contains(old), "{old}");
        assert_eq!(verdict(&whole.replace(old, new), "40"), expected, "{new}");
    }
    let aligned = table("users   req/s   p95 (s)", |users, hz, p95_s| format!("{users:<8}{hz:<8}{p95_s}"));
    assert_eq!(verdict(&aligned.replace("11.2", "    "), "80"), "no");
}

#[test]
fn littles_law_settles_a_mark_before_three_digits_or_the_table_is_refused() {
    let marked = |p95_s: f64| format!("{p95_s:.3}").replace('.', ",");
    for unit in ["ms", "s"] {
        let text = table(&format!("users;req/min;p95 ({unit})"), |users, hz, p95_s| {
            format!("{users};{:.0};{}", 60.0 * hz, marked(p95_s))
        });
        assert_eq!([verdict(&text, "40"), verdict(&text, "80")], ["yes", "no"], "{text}");
    }
    let output = plan(&table("users;p95 (ms)", |users, _, p95_s| format!("{users};{}", marked(p95_s))), "40");
    assert!(output.stderr.contains("line 2, read as a table of measurements"), "{output:?}");
}

#[test]
fn a_refusal_names_its_line_and_the_closest_format() {
    let of_table = table("Results\nusers   speed", |users, hz, _| format!("{users:<8}{hz}"));
    for (text, cause) in [
        (&*of_table, "line 2: the closest format is a table of measurements"),
        ("[\n{\"users\": 5, \"speed\": 2}\n]", "line 2: the closest format is a table of measurements"),
        (
            "users,rps,p95_s\n1,1,1\n2,2,1\n4,4,1\n30,FAILED\n40,30,1\n",
            "line 5, read as a table of measurements",
        ),
        ("job,started\na,1\n", "the closest is a job log"),
    ] {
        let output = plan(text, "40");
        assert!(output.stderr.contains(cause), "{output:?}");
    }
}
