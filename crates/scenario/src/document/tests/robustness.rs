//! Property tests: no input makes decoding or error reporting panic.

use ceiling_testing::{record, sized, two_forms};
use proptest::prelude::*;

use super::{GOOD, report, report_with};

/// TOML tokens, so that random input gets past the first byte of the parser.
const TOKENS: [&str; 24] = [
    "=", "[", "]", "[[", "]]", "{", "}", "\"", "\"\"\"", "'", "'''", ".", ",", "\n", "\r\n", "\r", "#", "\t",
    "0x", "1e999", "\u{feff}", "\u{0}", "漢", "topology",
];

proptest! {
    #[test]
    fn arbitrary_text_does_not_panic(text in ".*") {
        report(&text);
    }

    #[test]
    fn arbitrary_bytes_do_not_panic(bytes in prop::collection::vec(any::<u8>(), 0..200)) {
        report(&String::from_utf8_lossy(&bytes));
    }

    #[test]
    fn arbitrary_tokens_do_not_panic(tokens in prop::collection::vec(prop::sample::select(&TOKENS[..]), 0..40)) {
        report(&tokens.concat());
    }

    #[test]
    fn mutations_of_a_valid_document_do_not_panic(
        changes in prop::collection::vec((0..GOOD.len(), 0..8_usize, prop::sample::select(&TOKENS[..])), 1..6),
    ) {
        let mut text = GOOD.to_owned();
        for (at, length, token) in changes {
            let start = text.floor_char_boundary(at);
            let end = text.ceil_char_boundary(start + length);
            text.replace_range(start..end, token);
        }
        report(&text);
    }

    #[test]
    fn arbitrary_overrides_do_not_panic(
        text in ".*",
        tokens in prop::collection::vec(prop::sample::select(&TOKENS[..]), 0..12),
    ) {
        report_with(GOOD, &[&text, &tokens.concat(), &format!("topology{}", tokens.concat())]);
    }

    #[test]
    fn any_value_at_any_path_is_accepted_or_gets_a_located_error(
        path in prop::sample::select(&["name", "workload", "workload.seed", "topology", "topology[0]", "topology.coordination", "topology.hub.coordination.hub", "weights.x"][..]),
        value in prop::sample::select(&["1", "-1", "nan", "true", "[]", "[1]", "{}", "{hub={}}", "{a=1,b=2}", "''", "1979-05-27", "[[[1]]]", "word"][..]),
    ) {
        let report = report_with(GOOD, &[&format!("{path}={value}")]);
        prop_assert!(report == "fine" || report.contains("--> ") || report.contains(" | --set "), "{report}");
    }
}

#[test]
fn deep_nesting_does_not_overflow_the_stack() {
    two_forms!();
    let depth = sized(30_000, 1_000_000);
    let dotted = format!("{}a = 1", "a.".repeat(depth));
    let nested =
        "a = ".to_owned() + &"{ b.b.b.b.b.b.b.b.b.b.b.b.b.b.b.b.b.b.b.b.b.b.b.b.b.b.b.b.b.b = ".repeat(1_000);
    let lists = "a = ".to_owned() + &"[".repeat(depth);
    let headers = format!("[{}a]", "a . ".repeat(depth));
    for text in [dotted, nested, lists, headers] {
        let report = report(&text);
        record(report.lines().next());
        assert_ne!(report, "fine");
        assert_ne!(report_with(GOOD, &[&text]), "fine");
    }
}

#[test]
fn a_file_with_thousands_of_errors_gets_a_truncated_report() {
    let text = "[[topology]]\nname = 3\n".repeat(20_000);
    assert!(report(&text).contains("more than 100 errors"));
}
