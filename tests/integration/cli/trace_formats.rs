//! Tests reading traces and tables of observed times in the formats that editors, Windows and spreadsheets save.
//!
//! Each variant of a file must give the same events as the plain file, or be rejected with a reason.

use std::io::Write;

use ceiling_core::metrics::MetricKey;

use super::Sandbox;
use crate::sweep::Sweep;

const CSV_TRACE: &str = "arrival_s,problem,work_s\n0,1,6.5\n1.25,2,3.75\n10,1,12.125\n1234.5,3,1.5\n";
const AZURE: &str = "TIMESTAMP,ContextTokens,GeneratedTokens\n2024-02-12 23:59:00.0000000,2003,327\n\
                     2024-02-12 23:59:00.5425734,2996,299\n2024-02-12 23:59:08.8345446,793,82\n";
const BURST: &str = "Timestamp,Model,Request tokens,Response tokens,Total tokens,Log Type\n\
                     5,ChatGPT,472,18,490,Conversation log\n45,ChatGPT,1087,230,1317,Conversation log\n\
                     46,GPT-4,87,0,87,API log\n118,GPT-4,417,276,693,API log\n";
const TIMES: &str = "date,seconds,note\n2026-01-31,6.25,first\n2026-02-01,3.5,\n2026-02-02,0.875,third\n";

/// Returns a scenario that replays `trace.csv` in the given format.
fn replay(format: &str) -> String {
    format!(
        "agents = [10]\nreplicates = 1\nwarm_up = \"0 s\"\n[workload.arrivals.trace]\nformat = \"{format}\"\n\
         file = \"trace.csv\"\n[[topology]]\nname = \"hub\"\n[topology.coordination.hub]\n"
    )
}

/// A scenario that draws its step durations from `trace.csv`.
const EMPIRICAL: &str = "agents = [5]\nreplicates = 1\nduration = \"100 s\"\nwarm_up = \"0 s\"\n[workload.task]\n\
                     solve = { empirical = { file = \"trace.csv\", column = \"seconds\", unit = \"s\" } }\n\
                     [[topology]]\nname = \"hub\"\n[topology.coordination.hub]\n";

/// Runs `scenario` with `bytes` as the content of `trace.csv`.
fn sweep(scenario: &str, bytes: &[u8]) -> Result<Sweep, String> {
    let sandbox = Sandbox::with(scenario);
    sandbox.write("trace.csv", bytes);
    let file = sandbox.path("trace.csv");
    let scenario = scenario.replace("\"trace.csv\"", &format!("{:?}", file.to_string_lossy()));
    crate::sweep::load(&scenario, &[]).map(|loaded| Sweep::of(loaded, &crate::sweep::PLAINLY))
}

/// Returns the hash of all events in the scenario's only run.
fn digest(scenario: &str, bytes: &[u8]) -> Result<u64, String> {
    sweep(scenario, bytes).map(|sweep| sweep.summaries().next().expect("there is one run").digest)
}

/// Rewrites a CSV table with a different separator, and applies `field` to each field.
fn table(text: &str, separator: &str, field: impl Fn(&str) -> String) -> String {
    let line = |line: &str| line.split(',').map(&field).collect::<Vec<String>>().join(separator) + "\n";
    text.lines().map(line).collect()
}

fn as_written(field: &str) -> String {
    field.to_owned()
}

fn with_decimal_comma(field: &str) -> String {
    if field.parse::<f64>().is_ok() { field.replace('.', ",") } else { field.to_owned() }
}

fn reversed(text: &str) -> String {
    let line = |line: &str| line.split(',').rev().collect::<Vec<&str>>().join(",") + "\n";
    text.lines().map(line).collect()
}

fn gzip(text: &str) -> Vec<u8> {
    let mut encoder = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::default());
    encoder.write_all(text.as_bytes()).expect("writing to memory cannot fail");
    encoder.finish().expect("writing to memory cannot fail")
}

/// Returns named variants of the plain CSV table `text`, as different programs would save it.
fn variants(text: &str) -> Vec<(&'static str, Vec<u8>)> {
    let utf_16 = |text: &str, bytes: fn(u16) -> [u8; 2]| text.encode_utf16().flat_map(bytes).collect();
    let (header, rows) = text.split_once('\n').expect("there is a header");
    let semicolons = table(text, ";", with_decimal_comma);
    let with_bom = format!("\u{feff}{text}");
    let empty_row = ",".repeat(header.matches(',').count());
    let files = [
        ("semicolons", semicolons.clone()),
        ("semicolons and points", table(text, ";", as_written)),
        ("tabs", table(text, "\t", with_decimal_comma)),
        ("capitals", format!("{}\n{rows}", header.to_uppercase())),
        ("another order", reversed(text)),
        ("blanks", table(text, " , ", as_written)),
        ("quotes", table(text, ",", |field| format!("\"{field}\""))),
        ("quoted decimal commas", table(text, ",", |field| format!("\"{}\"", with_decimal_comma(field)))),
        ("empty rows", format!("{semicolons}{0}\n{0}\n", empty_row.replace(',', ";"))),
        ("an empty column", text.replace('\n', ",\n")),
        ("a title", format!("Export of 3 February, all machines{empty_row}\n{empty_row}\n{text}")),
        ("comments", format!("# Exported: 2026-02-03\n# Source: x\n{text}")),
        ("a separator declaration", format!("sep=;\n{semicolons}")),
        ("carriage returns and line feeds", text.replace('\n', "\r\n")),
        ("carriage returns", text.replace('\n', "\r")),
        ("no final newline", text.trim_end().to_owned()),
        ("a byte order mark", with_bom.clone()),
    ];
    let mut files: Vec<(&str, Vec<u8>)> =
        files.into_iter().map(|(name, text)| (name, text.into_bytes())).collect();
    files.extend([
        ("UTF-16 with a byte order mark", utf_16(&with_bom, u16::to_le_bytes)),
        ("UTF-16, big-endian", utf_16(&with_bom, u16::to_be_bytes)),
        ("Windows-1252", [b"Gr\xf6\xdfen\n", text.as_bytes()].concat()),
        ("multi-member gzip with padding", [gzip(&text[..30]), gzip(&text[30..]), vec![0; 1_000]].concat()),
    ]);
    files
}

#[test]
fn utf_16_without_a_byte_order_mark_is_named_as_the_cause() {
    for (scenario, text) in [(replay("csv"), CSV_TRACE), (EMPIRICAL.into(), TIMES)] {
        let bytes: Vec<u8> = text.encode_utf16().flat_map(u16::to_le_bytes).collect();
        let report = digest(&scenario, &bytes).expect_err("the byte order is unknown");
        assert!(report.contains("the file is UTF-16 without a byte order mark"), "{report}");
    }
}

#[test]
fn every_variant_of_a_file_gives_the_same_run_as_the_plain_file() {
    let cases = [
        (replay("csv"), CSV_TRACE),
        (replay("azure_llm"), AZURE),
        (replay("burstgpt"), BURST),
        (EMPIRICAL.into(), TIMES),
    ];
    for (scenario, text) in &cases {
        let plain = digest(scenario, text.as_bytes()).unwrap_or_else(|report| panic!("{report}"));
        for (name, bytes) in variants(text) {
            assert_eq!(digest(scenario, &bytes), Ok(plain), "{name}: {}", String::from_utf8_lossy(&bytes));
        }
    }
}

#[test]
fn a_trace_replays_from_its_first_row_regardless_of_its_time_origin() {
    let rows = |clock: &dyn Fn(u32) -> String| {
        let rows = (0..=100).map(|second| format!("{},1\n", clock(second)));
        format!("arrival_s,work_s\n{}", rows.collect::<String>())
    };
    let plain = digest(&replay("csv"), rows(&|second| second.to_string()).as_bytes());
    let clocks: [(&str, &dyn Fn(u32) -> String); 5] = [
        ("an excerpt", &|second| (50 + second).to_string()),
        ("seconds since 1970", &|second| format!("{}.97", 1_700_158_623 + second)),
        ("milliseconds since 1970", &|second| format!("{}970", 1_700_158_623 + second)),
        ("dates", &|second| format!("2026-02-28 23:{:02}:{:02}", 58 + second / 60, second % 60)),
        ("dates, the day first", &|second| {
            format!("28.02.2026 22:{:02}:{:02}.5", 58 + second / 60, second % 60)
        }),
    ];
    for (name, clock) in clocks {
        assert_eq!(digest(&replay("csv"), rows(clock).as_bytes()), plain, "{name}");
    }
    let late = sweep(&replay("csv"), rows(&|second| (50 + second).to_string()).as_bytes());
    let rate_hz = late.expect("the scenario is valid").mean("hub", 10, MetricKey::Throughput);
    assert!((rate_hz - 1.0).abs() < 0.005, "{rate_hz}");
}

#[test]
fn an_initial_gap_within_an_explicit_duration_is_kept_and_reported() {
    let scenario = format!("duration = \"200 s\"\n{}", replay("csv"));
    let sandbox = Sandbox::with(&scenario);
    sandbox.write("trace.csv", "arrival_s,work_s\n50,1\n51,1\n52,1\n");
    let output = sandbox.ceiling(&["check", "scenario.toml"]);
    assert_eq!(output.code, Some(0));
    assert!(
        output.stderr.starts_with("note: the trace has no arrivals in its first 50"),
        "{}",
        output.stderr
    );
}

#[test]
fn ambiguous_numbers_and_dates_are_rejected() {
    let cases = [
        (
            replay("csv"),
            "arrival_s,work_s\n0,\"1,234\"\n1,2\n",
            "line 2: `1,234` in column `work_s` is ambiguous: it could be 1234 or 1.234",
        ),
        (
            replay("csv"),
            "arrival_s;work_s\n0;7\n1;1.234\n",
            "line 3: `1.234` in column `work_s` is ambiguous: it could be 1234 or 1.234",
        ),
        (
            EMPIRICAL.into(),
            "seconds\n\"1,234\"\n",
            "line 2: `1,234` in column `seconds` is ambiguous: it could be 1234 or 1.234",
        ),
        (replay("azure_llm"), &AZURE.replace("2024-02-12 ", "2/12/2024 "), "is not a date and time such as"),
        (replay("azure_llm"), &AZURE.replace("2024-02-12 23:", ""), "is not a date and time such as"),
    ];
    for (scenario, text, message) in cases {
        let report = digest(&scenario, text.as_bytes()).expect_err(text);
        assert!(report.contains(message) && report.contains("help: "), "{report}");
    }
}

#[test]
fn failed_calls_are_skipped_with_a_note() {
    let sandbox = Sandbox::with(replay("burstgpt"));
    sandbox.write("trace.csv", BURST);
    let output = sandbox.ceiling(&["run", "scenario.toml", "--format", "csv"]);
    assert!(output.stderr.contains("note: trace.csv: skipped 1 failed call"), "{}", output.stderr);
    let without = BURST.replace("46,GPT-4,87,0,87,API log\n", "");
    assert_eq!(
        digest(&replay("burstgpt"), BURST.as_bytes()),
        digest(&replay("burstgpt"), without.as_bytes())
    );
    let longer = BURST
        .replace("Timestamp,", "Timestamp,Session ID,Elapsed time,")
        .replace(",ChatGPT", ",7,0.5,ChatGPT");
    let longer = longer.replace(",GPT-4", ",8,1.25,GPT-4");
    assert_eq!(digest(&replay("burstgpt"), longer.as_bytes()), digest(&replay("burstgpt"), BURST.as_bytes()));
}

#[test]
fn a_run_without_arrivals_is_reported() {
    let poisson = "agents = [5]\nreplicates = 1\nduration = \"10 s\"\nwarm_up = \"0 s\"\n\
                   [workload.arrivals.poisson]\nrate = \"0.000001 /s\"\n\
                   [[topology]]\nname = \"hub\"\n[topology.coordination.hub]\n";
    let output = Sandbox::with(poisson).ceiling(&["run", "scenario.toml", "--verbose"]);
    assert!(output.data().contains("no arrivals"), "{}", output.stdout);
    assert!(output.stderr.contains("note: no tasks arrived in"), "{}", output.stderr);
}

#[cfg(target_os = "linux")]
#[test]
fn a_piped_trace_gives_the_same_results_as_a_file() {
    use std::process::Stdio;
    let sandbox = Sandbox::with(replay("csv"));
    sandbox.write("trace.csv", CSV_TRACE);
    let arguments = ["run", "scenario.toml", "--quiet", "--format", "csv", "--fresh"];
    let from_file = sandbox.ceiling(&arguments);
    let mut command = sandbox.command(&[&arguments[..], &["--trace", "/dev/stdin"]].concat());
    let piped = command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn();
    let mut piped = piped.expect("the program starts");
    piped
        .stdin
        .take()
        .expect("the stream is piped")
        .write_all(CSV_TRACE.as_bytes())
        .expect("the program reads its stdin");
    let from_pipe = sandbox.capture(&piped.wait_with_output().expect("the process exits"));
    assert_eq!(from_pipe.data(), from_file.data());
}

#[test]
fn sample_files_from_spreadsheets_and_loggers_are_accepted() {
    let directory = super::repo_path("tests/data/inputs");
    let read = |scenario: &str, trace: &str| {
        let scenario = directory.join(scenario);
        let mut arguments = vec!["check".to_owned(), scenario.display().to_string()];
        if !trace.is_empty() {
            arguments.extend(["--trace".to_owned(), directory.join(trace).display().to_string()]);
        }
        let arguments: Vec<&str> = arguments.iter().map(String::as_str).collect();
        assert_eq!(Sandbox::with("").ceiling(&arguments).code, Some(0), "{arguments:?}");
    };
    for trace in ["late.csv", "epoch.csv", "semicolons.csv", "tail.csv", "capitals.csv"] {
        read("trace.toml", trace);
    }
    read("times.toml", "");
    read("times16.toml", "");
}
