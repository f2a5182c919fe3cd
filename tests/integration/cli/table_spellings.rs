//! A known table gives the same numbers and the same verdict however it is written, or an error that names the cause.

use ceiling_testing::{sized, two_forms};
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use serde_json::Value;

use super::Sandbox;

const USERS: [f64; 4] = [1_000.0, 2_000.0, 4_000.0, 8_000.0];
const RATES_HZ: [f64; 4] = [95.0, 180.0, 300.0, 330.0];
const MEANS_S: [f64; 4] = [0.5, 1.1, 3.3, 4.2];
const P95_S: [f64; 4] = [1.2, 2.4, 6.1, 7.5];
const FAILED_RATIOS: [f64; 4] = [0.0, 0.0, 0.004, 0.45];

/// A header, the factor of its numbers, and the text after each.
type Spelling = (&'static str, f64, &'static str);

const OF_USERS: &[Spelling] = &[
    ("users", 1.0, ""),
    ("Agents", 1.0, " agents"),
    ("VUs", 1.0, ""),
    ("users (k)", 1e-3, ""),
    ("numClients", 1.0, ""),
    ("Concurrent Users", 1e-3, "k"),
    ("concurrency", 1.0, ""),
    ("worker_count", 1.0, ""),
    ("# of threads", 1.0, ""),
];
const OF_RATES: &[Spelling] = &[
    ("requests/s", 1.0, ""),
    ("RPS", 1.0, ""),
    ("QPM", 60.0, ""),
    ("throughput (tasks/hr)", 3_600.0, ""),
    ("req/day", 86_400.0, ""),
    ("reqPerSec", 1.0, ""),
    ("Throughput", 60.0, "/min"),
    ("k req/min", 0.06, ""),
    ("jobs_per_minute", 60.0, ""),
];
const OF_MEANS: &[Spelling] =
    &[("avg (ms)", 1e3, ""), ("meanLatencyMs", 1e3, ""), ("Average response time", 1.0, " s")];
const OF_P95: &[Spelling] = &[
    ("p95 (s)", 1.0, ""),
    ("P95", 1e3, "ms"),
    ("latencyP95Ms", 1e3, ""),
    ("95th percentile [sec]", 1.0, ""),
    ("p(95) µs", 1e6, ""),
];
const OF_FAILURES: &[Spelling] = &[
    ("errors %", 100.0, ""),
    ("errorRate", 100.0, "%"),
    ("failure_ratio", 1.0, ""),
    ("Failed (pct)", 100.0, ""),
];
const OF_SUCCESSES: &[Spelling] = &[("success", 100.0, "%"), ("successRate", 1.0, ""), ("OK %", 100.0, "")];
const OF_OTHERS: &[Spelling] = &[
    ("avg think time (s)", 1.0, ""),
    ("CPU %", 1.0, ""),
    ("TTFT p95 (ms)", 1.0, ""),
    ("MB/s", 1.0, ""),
    ("max latency (s)", 9.0, ""),
    ("tokens/s", 900.0, ""),
    ("avg queue length", 1.0, ""),
];

fn column(spellings: &[Spelling], values: [f64; 4], has_total: bool, random: &mut ChaCha8Rng) -> Vec<String> {
    let (header, factor, end) = spellings[random.random_range(0..spellings.len())];
    let values = values.into_iter().chain(has_total.then(|| values.iter().sum()));
    let cells = values.map(|value| format!("{}{end}", (value * factor * 1e6).round() / 1e6));
    [header.to_owned()].into_iter().chain(cells).collect()
}

fn written(has_failures: bool, random: &mut ChaCha8Rng) -> String {
    let [is_transposed, has_total, is_markdown, is_descending] =
        [0.2, 0.3, 0.4, 0.3].map(|ratio| random.random_bool(ratio));
    let failures = if random.random_bool(0.5) {
        (OF_FAILURES, FAILED_RATIOS)
    } else {
        (OF_SUCCESSES, FAILED_RATIOS.map(|ratio| 1.0 - ratio))
    };
    let optional = [(OF_MEANS, MEANS_S), (OF_OTHERS, [11.0, 23.0, 47.0, 61.0])]
        .map(|one| random.random_bool(0.6).then_some(one));
    let all = [(OF_USERS, USERS), (OF_RATES, RATES_HZ), (OF_P95, P95_S)]
        .into_iter()
        .chain(optional.into_iter().flatten());
    let mut columns = Vec::new();
    for (spellings, values) in all.chain(has_failures.then_some(failures)) {
        let index = random.random_range(0..=columns.len());
        columns.insert(index, column(spellings, values, has_total, random));
    }
    if has_total {
        columns.insert(0, ["stage", "warm", "low", "mid", "high", "Total"].map(str::to_owned).to_vec());
    }
    if is_descending {
        columns.iter_mut().for_each(|cells| cells[1..5].reverse());
    }
    let rows = (0..columns[0].len()).map(|row| columns.iter().map(|cells| cells[row].clone()).collect());
    let lines: Vec<Vec<String>> = if is_transposed { columns.clone() } else { rows.collect() };
    let separator = [",", ";", "\t"][random.random_range(0..3)];
    let line = |(index, cells): (usize, &Vec<String>)| match (is_markdown, index) {
        (false, _) => cells.join(separator),
        (true, 0) => format!("| **{}** |\n|{}", cells.join("** | **"), " --- |".repeat(cells.len())),
        (true, 2) => format!("| **{}** |", cells.join("** | **")),
        (true, _) => format!("| {} |", cells.join(" | ")),
    };
    lines.iter().enumerate().map(line).collect::<Vec<_>>().join("\n")
}

#[test]
fn every_spelling_of_a_table_gives_its_verdict_or_names_a_cause() {
    two_forms!();
    let sandbox = Sandbox::with("");
    let count = sized(20, 500);
    let mut read_count = 0;
    for seed in 0..count {
        let random = &mut ChaCha8Rng::seed_from_u64(seed);
        let has_failures = random.random_bool(0.5);
        let table = written(has_failures, random);
        sandbox.write("table.txt", &table);
        let output = sandbox.ceiling(&[
            "plan",
            "table.txt",
            "--users",
            "8000",
            "--require",
            "p95 latency < 8 s",
            "--format",
            "json",
        ]);
        let Ok(plan) = serde_json::from_str::<Value>(&output.stdout) else {
            println!("{table}\n{}", output.stderr);
            assert!(output.code == Some(65) && output.stderr.contains("column"));
            continue;
        };
        read_count += 1;
        assert_eq!(plan["verdict"], if has_failures { "no" } else { "yes" }, "{table}");
        let rows: Vec<(f64, f64)> =
            USERS.into_iter().zip(RATES_HZ).take(if has_failures { 3 } else { 4 }).collect();
        assert_eq!(plan["table"]["rows"], serde_json::json!(rows), "{table}");
        assert_eq!(plan["curve"][2]["p95_s"]["value"], P95_S[2], "{table}");
    }
    println!("{read_count} of {count} are read");
    assert!(10 * read_count >= 9 * count);
}
