//! End-to-end tests of the trace reader. Each submodule also has its own unit tests.

use std::fmt::Write as _;
use std::io::{Cursor, Write as _};

use ceiling_tables::mutations;
use flate2::{Compression, write::GzEncoder};

use super::*;

const AZURE: &str = "TIMESTAMP,ContextTokens,GeneratedTokens\r\n\
                     2023-11-16 18:17:03.9799600,4808,10\r\n\
                     2023-11-16 18:17:04.0319600,3180,8";

fn reader(bytes: &[u8], format: TraceFormat) -> Result<TraceReader, TraceError> {
    TraceReader::from_reader("t", Cursor::new(bytes.to_vec()), format)
}

fn rows(bytes: impl AsRef<[u8]>, format: TraceFormat) -> Result<Vec<TraceRow>, TraceError> {
    rows_for(bytes.as_ref(), format, &Expected::default())
}

fn rows_for(bytes: &[u8], format: TraceFormat, expected: &Expected) -> Result<Vec<TraceRow>, TraceError> {
    let open = || Ok(reader(bytes, format)?.expecting(expected.clone()));
    ScannedTrace::read(&open)?.sorted().map_or_else(open, Ok)?.collect()
}

/// The error message and hint for reading `bytes`.
#[track_caller]
fn error_for(bytes: impl AsRef<[u8]>, format: TraceFormat) -> String {
    let error = rows(bytes, format).unwrap_err();
    format!("{error} | {}", error.help())
}

fn gzip(text: &str) -> Vec<u8> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::best());
    encoder.write_all(text.as_bytes()).unwrap();
    encoder.finish().unwrap()
}

#[test]
fn readers_and_errors_are_send() {
    fn is_send<Value: Send>() {}
    is_send::<TraceReader>();
    is_send::<TraceError>();
}

#[test]
fn formats_are_found_by_their_first_lines() {
    assert_eq!(TraceFormat::from_first_line("work,arrival_s"), Some(TraceFormat::Csv));
    for published in [TraceFormat::AzureLlm, TraceFormat::Burstgpt, TraceFormat::Mooncake] {
        assert_eq!(TraceFormat::from_first_line(published.first_line()), Some(published));
    }
}

#[test]
fn dates_count_from_the_first_row() {
    let row = |ns, tokens, line| TraceRow {
        arrival: SimTime::from_ns(ns),
        tokens: Some(tokens),
        work: None,
        problem: None,
        signature: None,
        line,
    };
    let expected = [row(0, (4808, 10), 2), row(52_000_000, (3180, 8), 3)];
    assert_eq!(rows(AZURE, TraceFormat::AzureLlm).unwrap(), expected);
}

#[test]
fn line_endings_bom_quotes_and_gzip_do_not_change_the_rows() {
    let expected = rows(AZURE, TraceFormat::AzureLlm).unwrap();
    let variants = [
        AZURE.replace("\r\n", "\n").into_bytes(),
        format!("\u{feff}{AZURE}\r\n").into_bytes(),
        AZURE.replace(',', " , ").replace("TIMESTAMP", "\"TIMESTAMP\"").into_bytes(),
        gzip(AZURE),
        [gzip(&AZURE[..50]), gzip(&AZURE[50..])].concat(),
    ];
    for bytes in variants {
        assert_eq!(rows(&bytes, TraceFormat::AzureLlm).unwrap(), expected);
    }
}

const MOONCAKE: &str = r#"{"timestamp": 0, "input_length": 6758, "output_length": 500, "hash_ids": [0, 1, 2]}
{"timestamp": 0, "input_length": 7322, "output_length": 490, "hash_ids": [0, 14]}
{"timestamp": 3001, "input_length": 6758, "output_length": 8, "hash_ids": [0, 1, 2]}"#;

#[test]
fn line_endings_bom_and_gzip_do_not_change_json_rows() {
    let expected = rows(MOONCAKE, TraceFormat::Mooncake).unwrap();
    assert_eq!(expected.iter().map(|row| row.line).collect::<Vec<_>>(), [1, 2, 3]);
    assert_eq!(expected[2].arrival, SimTime::from_ns(3_001_000_000));
    let alike = (expected[2].problem, expected[2].signature);
    assert!(alike == (expected[0].problem, expected[0].signature) && alike.0 != expected[1].problem);
    let variants = [
        format!("\u{feff}{}\r\n", MOONCAKE.replace('\n', "\r\n")).into_bytes(),
        gzip(MOONCAKE),
        [gzip(&MOONCAKE[..100]), gzip(&MOONCAKE[100..])].concat(),
    ];
    for bytes in variants {
        assert_eq!(rows(&bytes, TraceFormat::Mooncake).unwrap(), expected);
    }
}

#[test]
fn invalid_json_rows_report_their_line() {
    let cases = [
        (MOONCAKE.replace("3001", "-1").into_bytes(), "t, line 3: `-1` in column `timestamp` is negative"),
        (
            MOONCAKE[..MOONCAKE.len() - 1].into(),
            "t, line 3: the trace ends in the middle of this JSON object",
        ),
        (
            AZURE.into(),
            "t, line 1: expected a trace that begins with `{\"timestamp\": 0, \"input_length\": 6758,",
        ),
        (
            MOONCAKE.replace("hash_ids", "blocks").into_bytes(),
            "t, line 1: expected a trace that begins with `{",
        ),
    ];
    for (bytes, start) in cases {
        let found = error_for(bytes, TraceFormat::Mooncake);
        assert!(found.starts_with(start), "{found}");
    }
    let cut = &gzip(MOONCAKE)[..100];
    assert!(error_for(cut, TraceFormat::Mooncake).contains("the file ends in the middle of its gzip stream"));
    assert!(error_for(MOONCAKE, TraceFormat::Csv).ends_with("did you mean format = \"mooncake\"?"));
    let array = format!("[\n{MOONCAKE}]\n");
    assert!(
        error_for(array, TraceFormat::Mooncake).contains("convert the JSON array to one object per line")
    );
}

#[test]
fn csv_columns_may_be_in_any_order_and_arrivals_are_not_shifted() {
    let text =
        "output_tokens,work,arrival_s,input_tokens,problem\n8,6.08,0.25,3180,17\n,1,0.25,,\n9,,1e1,0,0\n";
    let row = |arrival_ms: u64, tokens, work_ms: Option<u64>, problem, line| TraceRow {
        arrival: SimTime::from_ns(arrival_ms * 1_000_000),
        tokens,
        work: work_ms.map(SimDuration::from_ms),
        problem,
        signature: None,
        line,
    };
    let expected = [
        row(250, Some((3180, 8)), Some(6_080), Some(17), 2),
        row(250, None, Some(1_000), None, 3),
        row(10_000, Some((0, 9)), None, Some(0), 4),
    ];
    assert_eq!(rows(text, TraceFormat::Csv).unwrap(), expected);
}

#[test]
fn a_wrong_format_suggests_the_detected_one() {
    let message = "t, line 1: expected a trace that begins with \
                   `arrival_s,work_s[,problem][,input_tokens,output_tokens]`, \
                   found `TIMESTAMP,ContextTokens,GeneratedTokens` | \
                   the file looks like the `azure_llm` format: did you mean format = \"azure_llm\"?";
    assert_eq!(error_for(AZURE, TraceFormat::Csv), message);
}

#[test]
fn invalid_headers_are_rejected() {
    let cases = [
        ("", "t: the trace is empty"),
        ("\r\n\n", "t, line 2: the trace is empty"),
        ("arrival_s,work_s\n", "t, line 1: the trace has a header but no rows"),
        ("0,1\n", "t, line 1: expected a trace that begins"),
        ("arrival_s,wrok_s\n0,1\n", "t, line 1: unknown column `wrok_s` | did you mean `work_s`?"),
        ("arrival_s,work,work_s\n0,1,1\n", "t, line 1: the column `work_s` appears twice"),
        ("arrival_s,problem\n0,1\n", "t, line 1: the column `work_s` is missing"),
        ("arrival_s,input_tokens\n0,1\n", "t, line 1: the column `output_tokens` is missing"),
    ];
    for (text, start) in cases {
        let found = error_for(text, TraceFormat::Csv);
        assert!(found.starts_with(start), "{text:?} gives {found}");
    }
}

#[test]
fn invalid_rows_are_rejected() {
    let cases = [
        ("0,1\n1\n2,1\n", "t, line 3: expected 2 fields, found 1"),
        ("0,1\n1", "t, line 3: the trace ends in the middle of this line"),
        ("0,1,5\n", "t, line 2: expected 2 fields, found 3"),
        (",1\n", "t, line 2: the field in column `arrival_s` is empty"),
        ("0,\n", "t, line 2: the row has neither a work duration nor token counts"),
        ("0,6 s\n", "t, line 2: `6 s` in column `work_s` is not a number of seconds such as 12.5"),
        ("0,-6\n", "t, line 2: `-6` in column `work_s` is negative"),
        ("nan,6\n", "t, line 2: `nan` in column `arrival_s` is not finite"),
        ("1e10,6\n", "t, line 2: `1e10` in column `arrival_s` exceeds the simulated time limit"),
    ];
    for (text, start) in cases {
        let found = error_for(format!("arrival_s,work_s\n{text}"), TraceFormat::Csv);
        assert!(found.starts_with(start), "{text:?} gives {found}");
    }
}

/// A `csv` trace with these arrivals, in which a row's work follows from its arrival.
fn arrivals(seconds: impl IntoIterator<Item = u64>) -> String {
    seconds.into_iter().fold("arrival_s,work_s\n".to_owned(), |text, at| text + &format!("{at},{}\n", at % 7))
}

#[track_caller]
fn without_lines(text: &str, format: TraceFormat) -> Vec<TraceRow> {
    rows(text, format).unwrap().into_iter().map(|row| TraceRow { line: 0, ..row }).collect()
}

#[test]
fn the_order_of_the_lines_does_not_change_the_rows_of_any_format() {
    let azure = AZURE.replace('\r', "");
    let dates =
        azure.replace("TIMESTAMP,ContextTokens,GeneratedTokens", "arrival_s,input_tokens,output_tokens");
    let mooncake = MOONCAKE.replacen(": 0, \"input_length\": 7322", ": 9, \"input_length\": 7322", 1);
    let samples = [
        (TraceFormat::Csv, &*arrivals([5, 6, 7, 100]), 1),
        (TraceFormat::Csv, &*dates, 1),
        (TraceFormat::AzureLlm, &*azure, 1),
        (TraceFormat::Burstgpt, "Timestamp,Request tokens,Response tokens\n2,7,0\n5,7,18\n9,3,4", 1),
        (TraceFormat::Mooncake, &*mooncake, 0),
    ];
    for (format, text, header_count) in samples {
        let mut lines: Vec<&str> = text.lines().collect();
        lines[header_count..].reverse();
        assert_eq!(without_lines(&lines.join("\n"), format), without_lines(text, format), "{text}");
    }
}

#[test]
fn sorted_rows_keep_their_kinds_and_the_order_of_ties() {
    let text = b"arrival_s,kind\n9,a\n4,b\n9,b\n4,a\n";
    let expected =
        Expected { kinds: ["a", "b"].map(str::to_owned).into(), needs_work: false, ..Expected::default() };
    let scanned = ScannedTrace::read(&|| Ok(reader(text, TraceFormat::Csv)?.expecting(expected.clone())));
    let mut sorted = scanned.unwrap().sorted().unwrap().counted_from_first_row();
    let found: Vec<_> =
        std::iter::from_fn(|| sorted.next()?.ok().map(|row| (row.arrival.as_ns(), row.line, sorted.kind())))
            .collect();
    let later_ns = 5_000_000_000;
    assert_eq!(found, [(0, 3, Some(1)), (0, 5, Some(0)), (later_ns, 2, Some(0)), (later_ns, 4, Some(1))]);
}

#[test]
fn shuffled_and_joined_logs_are_not_taken_for_a_wrong_clock() {
    let shuffled_day = (0..1_440).map(|index| index * 617 % 1_440 * 60).collect();
    let same_hour_twice = (0..3_600).step_by(2).chain((1..3_600).step_by(2)).collect();
    let two_mornings = (86_400..87_000).chain(0..600).collect();
    let unix = |minute: u64| 1_780_000_000 + 60 * minute;
    let two_hosts = (0..1_440).chain(0..1_440).map(unix).collect();
    let overlapping_files = (0..180).chain(120..240).map(unix).collect();
    for seconds in [shuffled_day, same_hour_twice, two_mornings, two_hosts, overlapping_files] {
        let mut seconds: Vec<u64> = seconds;
        let found = without_lines(&arrivals(seconds.clone()), TraceFormat::Csv);
        seconds.sort_unstable();
        assert_eq!(found, without_lines(&arrivals(seconds), TraceFormat::Csv));
    }
}

#[test]
fn the_dated_logs_of_two_hosts_can_be_joined() {
    let day: String =
        (0..1_440).map(|minute| format!("2026-03-02 {:02}:{:02}:00,1\n", minute / 60, minute % 60)).collect();
    assert_eq!(without_lines(&format!("arrival_s,work_s\n{day}{day}"), TraceFormat::Csv).len(), 2 * 1_440);
}

#[test]
fn a_wrong_clock_is_reported_with_its_line() {
    let cases = [
        (arrivals([1_780_000_000, 0, 1_780_000_009]), "t, line 3: the arrival is 20601 days before the rest"),
        (arrivals((0..50).chain([50_000]).chain(51..99)), "t, line 52: the arrival is 13 h after the rest"),
        (arrivals((86_390..86_400).chain(0..10)), "t, line 12: the arrivals jump by almost a day"),
        (arrivals((0..2 * 1_440).map(|minute| minute % 1_440 * 60)), "t, line 1442: the arrivals jump by"),
        (
            arrivals((0..180).chain(120..240).map(|minute| minute * 60)),
            "t, line 182: the arrivals go back by",
        ),
    ];
    for (text, start) in cases {
        let found = error_for(text, TraceFormat::Csv);
        assert!(found.starts_with(start), "{found}");
    }
}

#[test]
fn other_columns_are_ignored() {
    let text = "id,,note,arrival_s,worker,note,work_s,latency_ms,total_tokens\n\
                r0,0,\"a, \"\"b\"\"\nc\",5,w1,\"1,5\",1.500,9,9\nr1,1,,6,,5\" disk,2,,\n";
    let plain = "arrival_s,work_s\n5,1.5\n6,2\n";
    assert_eq!(without_lines(text, TraceFormat::Csv), without_lines(plain, TraceFormat::Csv));
    let columns = ScannedTrace::read(&|| reader(text.as_bytes(), TraceFormat::Csv)).unwrap().columns;
    assert_eq!(columns.used, ["arrival_s", "work_s"]);
    assert_eq!(columns.ignored, ["id", "note", "worker", "note", "latency_ms", "total_tokens"]);
}

#[test]
fn a_column_that_stands_for_a_missing_one_is_rejected() {
    let open = Expected { needs_work: false, ..Expected::default() };
    let stated = Expected { states_work: true, ..open.clone() };
    let priced = Expected { counts_tokens: true, ..open.clone() };
    let kinds = Expected { kinds: ["1".to_owned()].into(), ..open.clone() };
    let cases = [
        ("work_sec", &stated, Some("work_s")),
        ("Work (ms)", &stated, Some("work_s")),
        ("input_tokens,output_tokens,workMs", &open, Some("work_s")),
        ("input_tokens,output_tokens,worker,latency_ms,total_tokens", &priced, None),
        ("latency_ms", &open, Some("work_s")),
        ("latency_ms", &stated, None),
        ("work_s,problme", &open, Some("problem")),
        ("work_s,problem_id", &open, Some("problem")),
        ("input_tokens,ouput_tokens", &open, Some("output_tokens")),
        ("work_s,completion_tokens", &priced, Some("output_tokens")),
        ("work_s,prompt_tokens", &priced, Some("input_tokens")),
        ("work_s,prompt_tokens,job_type,knd", &open, None),
        ("work_s,job_type", &kinds, Some("kind")),
    ];
    for (names, expected, meant) in cases {
        let text = format!("arrival_s,{names}\n0{}\n", ",1".repeat(names.split(',').count()));
        let help = rows_for(text.as_bytes(), TraceFormat::Csv, expected).err().map(|error| error.help());
        assert_eq!(help.as_deref().and_then(|help| help.split('`').nth(1)), meant, "{names}");
    }
}

#[test]
fn dates_more_than_292_years_apart_are_rejected() {
    let text = AZURE.replace("2023-11-16 18:17:04", "2323-11-16 18:17:04");
    assert!(error_for(text, TraceFormat::AzureLlm).contains("exceeds the simulated time limit"));
}

#[test]
fn truncated_gzip_yields_its_complete_rows_and_then_an_error() {
    let compressed = gzip(&synthetic_azure_llm());
    let mut reader = reader(&compressed[..compressed.len() / 2], TraceFormat::AzureLlm).unwrap();
    let whole_rows = reader.by_ref().take_while(Result::is_ok).count() as u64;
    assert!(whole_rows > 10);
    assert!(reader.next().is_none(), "a reader ends at its first error");
    let error = rows(&compressed[..compressed.len() / 2], TraceFormat::AzureLlm).unwrap_err();
    let expected = format!("t, line {}: the file ends in the middle of its gzip stream", whole_rows + 2);
    assert_eq!(error.to_string(), expected);
}

#[test]
fn corrupt_gzip_and_non_utf8_fields_are_rejected() {
    let mut compressed = gzip(AZURE);
    let checksum = compressed.len() - 6;
    compressed[checksum] ^= 0xff;
    assert!(error_for(compressed, TraceFormat::AzureLlm).contains("the gzip stream is damaged"));
    assert!(
        error_for(b"arrival_s,work\n0,\xff\n", TraceFormat::Csv)
            .starts_with("t, line 2: `ÿ` in column `work_s`")
    );
}

#[test]
fn directories_and_missing_files_are_rejected() {
    let error_for = |path: &str| TraceReader::open(path, TraceFormat::Csv).err().unwrap().to_string();
    let root = concat!(env!("CARGO_MANIFEST_DIR"), "/../..");
    assert_eq!(error_for(root), format!("{root}: is a directory, not a file"));
    assert!(error_for("no/such/trace.csv").starts_with("no/such/trace.csv: there is no such file"));
}

#[test]
fn random_bytes_do_not_panic() {
    let mut state = 7;
    for size in 0..400 {
        let noise: Vec<u8> =
            (0..size).map(|_| b",.:-0123456789eE+ \n\"\xff"[draw(&mut state, 21) as usize]).collect();
        for format in TraceFormat::ALL {
            let header = format.first_line().replace(['[', ']'], "");
            let _ = rows([header.as_bytes(), b"\n", &noise].concat(), format);
            let _ = rows(&noise, format);
        }
    }
}

#[test]
fn mutated_traces_do_not_panic() {
    let own = "arrival_s;work_s;problem\n0;6,5;1\n1,25;3,75;2\n10;1.234,5;\n";
    let burst = "Timestamp,Model,Request tokens,Response tokens,Total tokens,Log Type\n5,GPT-4,7,18,25,\"API, log\"\n";
    let samples = [
        (TraceFormat::Csv, own),
        (TraceFormat::AzureLlm, AZURE),
        (TraceFormat::Burstgpt, burst),
        (TraceFormat::Mooncake, MOONCAKE),
    ];
    for (format, sample) in samples {
        let utf_16: Vec<u8> = format!("\u{feff}{sample}").encode_utf16().flat_map(u16::to_le_bytes).collect();
        for sample in [sample.as_bytes(), &utf_16, &gzip(sample)] {
            mutations(sample, 7, 200).for_each(|bytes| drop(rows(bytes, format)));
        }
    }
}

#[test]
fn evenly_spaced_arrivals_have_a_cv_of_zero() {
    let text = "arrival_s,work\n5,1\n7,2\n9,6\n";
    let summary = TraceSummary::scan(reader(text.as_bytes(), TraceFormat::Csv).unwrap()).unwrap();
    assert_eq!(summary.to_string(), "3 rows over 4.0 s, 0.50 /s, inter-arrival cv 0.000, mean work 3.00 s");
}

#[test]
fn a_trace_of_one_row_has_no_rate() {
    let summary = TraceSummary::scan(reader(b"arrival_s,work\n5,1\n", TraceFormat::Csv).unwrap()).unwrap();
    assert_eq!((summary.row_count, summary.rate_hz, summary.interarrival_cv), (1, None, None));
}

#[test]
#[ignore = "needs public data in CEILING_DATA"]
fn published_traces_have_the_expected_statistics_with_public_data() {
    let conversation = "19366 rows over 3501.7 s, 5.53 /s, inter-arrival cv 1.094, \
                        mean 1154.7 input and 211.1 output tokens";
    let code = "8819 rows over 3435.9 s, 2.57 /s, inter-arrival cv 13.151, \
                mean 2047.8 input and 27.9 output tokens";
    for (name, expected) in [("conv", conversation), ("code", code)] {
        let path = ceiling_testing::public_data(&format!("traces/azure_llm_2023_{name}.csv.gz"));
        let summary = TraceSummary::scan(TraceReader::open(&path, TraceFormat::AzureLlm).unwrap()).unwrap();
        assert_eq!(summary.to_string(), expected);
    }
}

#[test]
fn the_synthetic_trace_matches_its_generator() {
    let written = include_str!("../../../../../tests/data/azure_llm_synthetic.csv");
    assert!(written == synthetic_azure_llm(), "the file differs from the generator's output");
    let summary = TraceSummary::scan(reader(written.as_bytes(), TraceFormat::AzureLlm).unwrap()).unwrap();
    assert_eq!(summary.row_count, 300);
}

#[test]
fn the_sample_csv_trace_is_valid() {
    let bytes = include_bytes!("../../../../../tests/data/own_trace.csv");
    let summary = TraceSummary::scan(reader(bytes, TraceFormat::Csv).unwrap()).unwrap();
    assert_eq!((summary.row_count, summary.problem_row_count, summary.has_problems), (12, 12, true));
}

#[test]
fn has_problems_requires_a_problem_id_in_every_row() {
    let has_problems = |text: &str| {
        TraceSummary::scan(reader(text.as_bytes(), TraceFormat::Csv).unwrap()).unwrap().has_problems
    };
    assert!(has_problems("arrival_s,work,problem\n0,1,7\n0,1,0\n"));
    assert!(!has_problems("arrival_s,work,problem\n0,1,7\n0,1,\n"));
    assert!(!has_problems("arrival_s,work\n0,1\n"));
}

#[test]
fn u64_max_is_rejected_as_a_problem_id() {
    let text = format!("arrival_s,work,problem\n0,1,{}\n", u64::MAX);
    let message = "`18446744073709551615` in column `problem` exceeds the maximum of 18446744073709551614";
    assert!(error_for(text, TraceFormat::Csv).starts_with(&format!("t, line 2: {message}")));
}

/// A number below `limit` from Knuth's MMIX congruential generator, upper bits.
fn draw(state: &mut u64, limit: u64) -> u64 {
    *state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
    (*state >> 33) % limit
}

/// Generates 300 synthetic rows in the Azure format. They start one minute before the end of 28 February 2024 and
/// continue into the leap day. Every fourth gap is zero; the others are uniform below one second, in steps of 100 ns.
fn synthetic_azure_llm() -> String {
    let mut text = TraceFormat::AzureLlm.first_line().to_string();
    let (mut state, mut ticks) = (2024, 86_340 * 10_000_000_u64);
    for row in 0..300 {
        let (second, decimals) = (ticks / 10_000_000, ticks % 10_000_000);
        let (day, clock) = (28 + second / 86_400, second % 86_400);
        let (hour, minute, second) = (clock / 3_600, clock / 60 % 60, clock % 60);
        let (input, output) = (1 + draw(&mut state, 4_000), 1 + draw(&mut state, 400));
        write!(text, "\r\n2024-02-{day} {hour:02}:{minute:02}:{second:02}.{decimals:07},{input},{output}")
            .unwrap();
        ticks += if row % 4 == 3 { 0 } else { draw(&mut state, 10_000_000) };
    }
    text
}
