//! Tests of the Mooncake format, with valid rows and each kind of invalid row.

use std::collections::BTreeSet;
use std::io::Cursor;

use ceiling_core::kernel::{Digest, SimTime};
use ceiling_outcome::Signature;

use super::*;
use crate::workload::trace::{TraceFormat, TraceReader, TraceRow};

const ROW: &str = Mooncake::FIRST_LINE;

/// Parses a trace that consists of `line`, and returns its row.
#[track_caller]
fn row(line: &str) -> TraceRow {
    rows(line).pop().unwrap()
}

fn rows(text: &str) -> Vec<TraceRow> {
    reader(text).map(Result::unwrap).collect()
}

fn reader(text: &str) -> TraceReader {
    TraceReader::from_reader("t", Cursor::new(text.to_owned()), TraceFormat::Mooncake).unwrap()
}

/// The error message and hint for a trace that has `line` after one valid row.
#[track_caller]
fn error_for(line: &str) -> String {
    let error = reader(&format!("{ROW}\n{line}")).nth(1).unwrap().unwrap_err();
    assert_eq!(error.line, 2);
    format!("{} | {}", error.defect, error.help())
}

#[test]
fn a_published_row_gives_arrival_tokens_problem_and_signature() {
    let found = row(&ROW.replace(": 0,", ": 27482,"));
    assert_eq!((found.arrival, found.line), (SimTime::from_ns(27_482_000_000), 1));
    assert_eq!((found.tokens, found.work), (Some((6_758, 500)), None));
    assert_eq!(found.signature, Some(Signature::of_numbers([0, 1, 2])));
    let mut digest = Digest::default();
    [0, 1, 2].into_iter().for_each(|block| digest.absorb(block));
    assert_eq!(found.problem, Some(digest.value()));
}

#[test]
fn cached_prefix_blocks_are_subtracted_from_input_tokens() {
    let line = |length: u64, blocks: &str| {
        ROW.replace("6758", &length.to_string()).replace("[0, 1, 2]", &format!("[{blocks}]")) + "\n"
    };
    let prompts = [
        (1_200, "0, 1, 2", 1_200),
        // The first two blocks are cached, and the third is new.
        (1_500, "0, 1, 3", 1_500 - 1_024),
        (1_200, "0, 1, 2", 0),
        // Blocks after a new block have a different prefix, so they are not cached even if their IDs are known.
        (1_536, "9, 1, 2", 1_536),
        (700, "18446744073709551615, 63", 700),
        (2_048, "18446744073709551615, 64, 63, 0", 2_048 - 512),
    ];
    let text: String = prompts.iter().map(|(length, blocks, _)| line(*length, blocks)).collect();
    let inputs: Vec<u32> = rows(&text).iter().map(|row| row.tokens.unwrap().0).collect();
    assert_eq!(inputs, prompts.map(|(_, _, uncached)| uncached));
}

#[test]
fn key_order_whitespace_and_unknown_keys_are_ignored() {
    let variants = [
        r#"{"hash_ids":[0,1,2],"output_length":500,"input_length":6758,"timestamp":0}"#,
        r#"  { "timestamp" : 0 , "input_length" :	6758,"output_length":500, "hash_ids":[ 0 , 1,2 ] }  "#,
        r#"{"id": "a\"b", "timestamp": 0, "input_length": 6758, "output_length": 500,
            "more": {"timestamp": [7, {}]}, "hash_ids": [0, 1, 2], "timest\u0061mp": null}"#,
    ];
    for variant in variants {
        assert_eq!(row(&variant.replace('\n', "")), row(ROW), "{variant}");
    }
}

#[test]
fn whole_numbers_may_be_written_as_floats() {
    let floats =
        r#"{"timestamp": 3000.0, "input_length": 6758.0, "output_length": 5e2, "hash_ids": [0.0, 1, 2.0]}"#;
    assert_eq!(row(floats), row(&ROW.replace(": 0,", ": 3000,")));
}

#[test]
fn rows_have_the_same_problem_only_if_their_block_lists_are_equal() {
    let lists = ["[0, 1, 2]", "[0, 1]", "[1, 0]", "[0]", "[1]", "[0, 0]", "[12]", "[0, 1, 2, 3]"];
    let line = |list: &&str| ROW.replace("[0, 1, 2]", list);
    let problems: BTreeSet<_> = lists.iter().map(|list| row(&line(list)).problem).collect();
    assert_eq!(problems.len(), lists.len());
    assert_eq!(row(&line(&"[0,1,2]")).problem, row(ROW).problem);
}

#[test]
fn rows_that_share_most_of_a_prefix_are_similar() {
    let blocks = |from: u64| (0..20).chain(from..from + 4).collect::<Vec<u64>>();
    let signature = |from| row(&ROW.replace("[0, 1, 2]", &format!("{:?}", blocks(from)))).signature.unwrap();
    assert!(signature(100).similarity(signature(200)) > 0.7);
}

#[test]
fn format_detection_requires_all_keys() {
    assert!(Mooncake::matches_first_line(ROW));
    let others = [ROW.replace("{", "["), ROW.replace("hash_ids", "hash_id"), ROW.replace('"', "'")];
    assert!(others.iter().all(|line| !Mooncake::matches_first_line(line)));
    assert!(!Mooncake::matches_first_line("TIMESTAMP,ContextTokens,GeneratedTokens"));
}

#[test]
fn invalid_values_are_rejected() {
    let cases = [
        (": 0,", ": -3,", "`-3` in column `timestamp` is negative | times and counts must be zero or more"),
        (": 0,", ": 1.5,", "`1.5` in column `timestamp` is not a whole number such as 4808 | correct"),
        (": 0,", ": \"0\",", "`\"0\"` in column `timestamp` is not a whole number such as 4808"),
        (": 0,", ": null,", "`null` in column `timestamp` is not a whole number"),
        (": 0,", ": NaN,", "`NaN` in column `timestamp` is not finite"),
        (": 0,", ": ,", "the field in column `timestamp` is empty"),
        (": 0,", ": 9223372036855,", "`9223372036855` in column `arrival` exceeds the simulated time limit"),
        ("6758", "4294967296", "`4294967296` in column `input_length` exceeds the maximum of 4294967295"),
        ("500", "[500]", "`[500], \"hash_ids\": [0, 1, 2]}` in column `output_length` is not a whole"),
        ("[0, 1, 2]", "[]", "the list in column `hash_ids` is empty | a row needs at least one block"),
        ("[0, 1, 2]", "7", "`7` in column `hash_ids` is not a list of block numbers such as [0, 1, 2]"),
        ("[0, 1, 2]", "[0, -1, 2]", "`-1` in column `hash_ids` is negative"),
        ("[0, 1, 2]", "[0, 1, 2.5]", "`2.5` in column `hash_ids` is not a whole number"),
        ("[0, 1, 2]", "[0, \"1\", 2]", "`\"1\"` in column `hash_ids` is not a whole number"),
        ("[0, 1, 2]", "[18446744073709551616]", "`18446744073709551616` in column `hash_ids` exceeds"),
        ("[0, 1, 2]", "[0, 1,]", "the field in column `hash_ids` is empty"),
    ];
    for (valid, invalid, start) in cases {
        let found = error_for(&ROW.replace(valid, invalid));
        assert!(found.starts_with(start), "{invalid} gives {found}");
    }
}

#[test]
fn missing_and_duplicate_keys_are_rejected() {
    for key in NUMBERS.map(|(key, _)| key).into_iter().chain([BLOCKS]) {
        let missing = error_for(&ROW.replace(key, "other"));
        assert!(
            missing.starts_with(&format!("the key `{key}` is missing | a row looks like {{\"t")),
            "{missing}"
        );
        let value = if key == BLOCKS { "[7]" } else { "7" };
        let repeated = error_for(&ROW.replace('}', &format!(", \"{key}\": {value}}}")));
        assert_eq!(repeated, format!("the key `{key}` appears twice | remove one of them"));
    }
}

#[test]
fn invalid_json_is_reported_with_its_byte_position() {
    let cases = [
        ("hello", "invalid JSON object at byte 1: `hello`"),
        ("[0, 1]", "invalid JSON object at byte 1: `[0, 1]`"),
        (&ROW.replace("}", "} }"), "invalid JSON object at byte 85: `}`"),
        (&ROW.replace("[0, 1, 2]", "[0 1 2]"), "invalid JSON object at byte 77: `1 2]}`"),
        (&ROW.replace(", \"input", " \"input"), "invalid JSON object at byte 17: `\"input"),
    ];
    for (line, start) in cases {
        let found = error_for(line);
        assert!(found.starts_with(start), "{line} gives {found}");
    }
}

#[test]
fn an_unclosed_object_is_reported_as_truncation_only_on_the_last_line() {
    for size in 1..ROW.len() {
        let cut = error_for(&ROW[..size]);
        assert!(cut.starts_with("the trace ends in the middle of this JSON object: `"), "{size}: {cut}");
        let open = error_for(&format!("{}\n{ROW}", &ROW[..size]));
        assert!(open.starts_with("the JSON object is not closed on this line: `"), "{size}: {open}");
    }
}

#[test]
fn single_byte_mutations_do_not_panic() {
    for byte in 0..ROW.len() {
        for other in *b"\"{}[]:,-.0e\\ x" {
            let mut line = ROW.as_bytes().to_vec();
            line[byte] = other;
            let text = String::from_utf8(line).unwrap();
            reader(&format!("{ROW}\n{text}\n{text}é")).for_each(drop);
        }
    }
}

#[test]
#[ignore = "needs public data in CEILING_DATA"]
fn published_traces_have_the_expected_statistics_with_public_data() {
    use crate::workload::trace::TraceSummary;

    let conversation = "12031 rows over 3537.0 s, 3.40 /s, inter-arrival cv 3.034, mean 7538.5 input \
                        and 342.6 output tokens, 12031 rows with a problem ID";
    let synthetic = "3993 rows over 1022.0 s, 3.91 /s, inter-arrival cv 1.011, mean 5344.8 input and \
                     149.1 output tokens, 3993 rows with a problem ID";
    for (name, problem_count, expected) in
        [("conversation", 11_913, conversation), ("synthetic", 3_780, synthetic)]
    {
        let path = ceiling_testing::public_data(&format!("traces/mooncake_{name}_trace.jsonl.gz"));
        let open = || TraceReader::open(&path, TraceFormat::Mooncake).unwrap();
        let summary = TraceSummary::scan(open()).unwrap();
        assert_eq!(summary.to_string(), expected);
        let problems: BTreeSet<_> = open().map(|row| row.unwrap().problem).collect();
        assert_eq!(problems.len(), problem_count, "{name}");
    }
}
