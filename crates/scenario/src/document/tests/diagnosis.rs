//! Tests of common syntax errors: each gets one message, and following its hint fixes the file.

use insta::assert_snapshot;

use super::super::error::{Mistake, Mistakes, Place};
use super::super::{Sources, decode};
use super::{GOOD, Root, report};

/// Each case has a fragment of `GOOD`, its invalid replacement, the expected message and the expected hint.
const CASES: [(&str, &str, &str, &str); 64] = [
    ("seed = 7", "seed = 7;", "unexpected `;` after the value", "remove `;`"),
    ("seed = 7", "seed = 7,", "unexpected `,` after the value", "remove `,`"),
    ("seed = 7", "seed = 7 // seven", "comments start with `#`", "write `7  # seven`"),
    ("seed = 7", "seed = 7 /* seven */", "comments start with `#`", "write `7  # seven`"),
    ("seed = 7", "// seven\nseed = 7", "comments start with `#`, not `//`", "write `# seven`"),
    ("seed = 7", "; seven\nseed = 7", "comments start with `#`, not `;`", "write `# seven`"),
    ("seed = 7", "seed: 7", "expected `=`, found `:`", "write `seed = 7`"),
    ("seed = 7", "seed := 7", "expected `=`, found `:=`", "write `seed = 7`"),
    ("seed = 7", "seed == 7", "expected a single `=` between key and value", "write `seed = 7`"),
    ("seed = 7", "seed => 7", "expected a single `=` between key and value", "write `seed = 7`"),
    ("seed = 7", "seed ＝ 7", "expected `=`, found `＝`", "write `seed = 7`"),
    ("seed = 7", "seed 7", "`=` is missing between key and value", "write `seed = 7`"),
    ("seed = 7", "seed = 7k", "`7k` is not a whole number, 0 or more", "write `7000`"),
    ("seed = 7", "seed = 1,000", "`1,000` is not a whole number, 0 or more", "write `1000`"),
    ("seed = 7", "seed = 007", "`007` is not a whole number, 0 or more", "write `7`"),
    ("seed = 7", "seed = \"1,000\"", "wrong type for `seed`", "write `1000`"),
    ("seed = 7", "seed = 1e3", "wrong type for `seed`", "write `1000`"),
    (
        "seed = 7",
        "seed = seven",
        "`seven` is not a whole number, 0 or more",
        "write it in digits, such as `2`",
    ),
    (
        "seed = 7",
        "seed = 3 + 4",
        "`3 + 4` is not a whole number, 0 or more",
        "TOML does not evaluate expressions: write the result",
    ),
    (
        "seed = 7",
        "seed = 3 – 4",
        "`3 – 4` is not a whole number, 0 or more",
        "TOML does not evaluate expressions: write the result",
    ),
    ("seed = 7", "seed = 7\nis_open = True", "`True` is not `true` or `false`", "write `true`"),
    ("seed = 7", "seed = 7\nis_open = no", "`no` is not `true` or `false`", "write `false`"),
    ("seed = 7", "seed = 7\nretries = null", "TOML has no `null` value", "remove this line"),
    ("seed = 7", "seed = 7\nwindow = [1 2]", "`1 2` is not a number", "write `1, 2`"),
    ("seed = 7", "seed = 7\nwindow = [1; 2]", "`1; 2` is not a number", "write `1, 2`"),
    ("seed = 7", "seed = 7\nwindow = [1, 2", "this list has no closing `]`", "write `window = [1, 2]`"),
    ("seed = 7", "seed = 7\nwindow = [1, 2]]", "unexpected `]` after the value", "remove `]`"),
    ("seed = 7", "seed = 7\nwindow = [1, 2];", "unexpected `;` after the value", "remove `;`"),
    ("\"60 s\"", "60 s", "the quotes are missing", "write `\"60 s\"`"),
    ("\"60 s\"", "60 s\"", "the opening quote is missing", "write `\"60 s\"`"),
    ("\"60 s\"", "\"60 s", "the closing quote is missing", "write `\"60 s\"`"),
    ("\"60 s\"", "\"60 s;", "the closing quote is missing", "write `\"60 s\"`"),
    ("\"60 s\"", "\"60 s\";", "unexpected `;` after the value", "remove `;`"),
    ("\"60 s\"", "“60 s”", "`“` is not a valid quote in TOML", "write straight quotes: `\"60 s\"`"),
    ("\"60 s\"", "„60 s“", "`„` is not a valid quote in TOML", "write straight quotes: `\"60 s\"`"),
    ("\"60 s\"", "‘60 s’", "`‘` is not a valid quote in TOML", "write straight quotes: `\"60 s\"`"),
    ("\"60 s\"", "`60 s`", "a backtick is not a valid quote in TOML", "write straight quotes: `\"60 s\"`"),
    ("\"60 s\"", "\"60 s”", "`”` is not a valid quote in TOML", "write straight quotes: `\"60 s\"`"),
    ("\"hub and spine\"", "hub and spine", "the quotes are missing", "write `\"hub and spine\"`"),
    (
        "\"hub and spine\"",
        "\"the \"hub\"\"",
        "unexpected text after the closing quote",
        "write `'the \"hub\"'`",
    ),
    (
        "\"hub and spine\"",
        "\"C:\\data\\new\"",
        "invalid escape sequence `\\d` in a double-quoted string",
        "write `'C:\\data\\new'`",
    ),
    ("seed = 7", "seed = 7 ; seven", "comments start with `#`", "write `7  # seven`"),
    ("seed = 7", "seed = 7\nshare = .5", "`.5` is not a number", "write `0.5`"),
    ("seed = 7", "seed = 7\nwindow = [1-2]", "`1-2` is not a number", "write `1, 2`"),
    ("seed = 7", "seed = 7\nwindow = [1, 2)", "this list has no closing `]`", "write `window = [1, 2]`"),
    ("seed = 7", "seed = 7\nwindow = {1, 2}", "a list needs square brackets", "write `[1, 2]`"),
    (
        "[topology.coordination.spine]\nlanes = 8",
        "coordination = { spine: { lanes: 8 } }",
        "expected `=`, found `:`",
        "write `=` after each key",
    ),
    (
        "[workload]\nseed = 7\nthink = \"1 s\"",
        "workload = { seed = 7, think = \"1 s\", share = 0,5 }",
        "`0,5` is not a number",
        "write `0.5`",
    ),
    ("seed = 7", "// seed = 8\nseed = 7", "comments start with `#`, not `//`", "write `# seed = 8`"),
    ("seed = 7", "seed = 7\nis open = true", "the key `is open` contains a space", "write `is_open = true`"),
    ("seed = 7", "seed = 7\nwindow = [1, 2}", "this list has no closing `]`", "write `window = [1, 2]`"),
    (
        "seed = 7",
        "seed = 7\nwindow = [\n1,\n2",
        "this list has no closing `]`",
        "add `]` after the last element",
    ),
    ("seed = 7", "seed = 7\nwindow = [1,000, 2]", "`1,000` is not a number", "write `1000`"),
    ("seed = 7", "seed = 7\nwindow = [1,, 2]", "extra comma in array", "remove the extra comma"),
    (
        "[topology.coordination.hub]\ncores = 4\nservice = \"2 s\"",
        "coordination = { hub = { cores = 4, service = \"2 s\" }",
        "this table has no closing `}`",
        "write `coordination = { hub = { cores = 4, service = \"2 s\" }}`",
    ),
    (
        "[topology.coordination.hub]\ncores = 4\nservice = \"2 s\"",
        "coordination = { hub = { service = 2 s, cores = 4 } }",
        "the quotes are missing",
        "write `\"2 s\"`",
    ),
    (
        "[topology.coordination.hub]\ncores = 4\nservice = \"2 s\"",
        "coordination = { hub = { service = 2,000 s, cores = 4 } }",
        "the quotes are missing",
        "write `\"2000 s\"`",
    ),
    ("[workload]", "```toml\n[workload]", "a Markdown code fence is not valid TOML", "remove this line"),
    ("\"none\"", "none", "the quotes are missing", "write `\"none\"`"),
    (
        "lanes = 8",
        "lanes = 8 lanes",
        "`8 lanes` is not a whole number, 1 or more",
        "write it in digits, such as `2`",
    ),
    ("[workload]", "[workload", "invalid table header", "write `[workload]`"),
    ("[workload]", "[workload];", "a table header must be on its own line", "write `[workload]`"),
    ("[workload]", "[workload] // work", "comments start with `#`", "write `[workload]`"),
    (
        "[[topology]]\nname = \"hub\"",
        "[[topology]\nname = \"hub\"",
        "invalid table header",
        "write `[[topology]]`",
    ),
];

fn errors(text: &str) -> Option<Mistakes> {
    decode::<Root>(Sources::from_text("hub.toml", text)).into_value().err()
}

/// Applies an error's hint to the text. Returns `None` if the hint gives no literal replacement.
fn apply_hint(text: &str, error: &Mistake) -> Option<String> {
    let Place::Span(span) = &error.location else { return None };
    let help = error.help.as_deref()?;
    let typed = help.split_once('`')?.1.rsplit_once('`')?.0;
    let line_start = text[..span.start].rfind('\n').map_or(0, |at| at + 1);
    let line_end = text[span.start..].find('\n').map_or(text.len(), |at| span.start + at);
    let value_start = text[line_start..span.start].rfind("= ").map_or(line_start, |at| line_start + at + 2);
    let is_header = typed.trim_start_matches('[').starts_with(char::is_alphabetic) && typed.ends_with(']');
    let location = match help {
        _ if help.starts_with("remove") => {
            return Some(format!("{}{}", &text[..span.start], &text[span.end..]));
        }
        _ if !help.starts_with("write ") || help.starts_with("write it") || typed == "=" => return None,
        _ if typed.contains(" = ") || is_header || span.start == line_start => line_start..line_end,
        _ if typed.contains('#') => value_start..line_end,
        _ => span.clone(),
    };
    Some(format!("{}{typed}{}", &text[..location.start], &text[location.end..]))
}

#[test]
fn each_syntax_error_is_reported_once_and_its_hint_fixes_it() {
    let mut failures = Vec::new();
    for (part, invalid, message, help) in &CASES {
        assert!(GOOD.contains(part), "the good document has no {part}");
        let text = GOOD.replacen(part, invalid, 1);
        let Some(errors) = errors(&text) else {
            failures.push(format!("{invalid}: accepted"));
            continue;
        };
        let reported: Vec<_> = errors.iter().map(|error| (error.message(), error.help.as_deref())).collect();
        if reported != [(*message, Some(*help))] {
            failures.push(format!("{invalid}: {reported:?}"));
        }
        if let Some(fixed) = errors.iter().next().and_then(|error| apply_hint(&text, error)) {
            let reported = report(&fixed);
            if reported != "fine" {
                failures.push(format!("{invalid}, after applying the hint: {reported}"));
            }
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

fn messages(text: &str) -> Vec<String> {
    errors(text).iter().flat_map(Mistakes::iter).map(|one| one.message().to_owned()).collect()
}

#[test]
fn an_unclosed_list_ends_the_report() {
    let text = GOOD.replace("\"60 s\"", "60 s").replace("seed = 7", "seed = 7\nwindow = [1, 2");
    assert_eq!(messages(&text), ["the quotes are missing", "this list has no closing `]`"]);
}

#[test]
fn each_line_without_an_equals_sign_gets_one_error() {
    let text = GOOD.replace("seed = 7", "seed: 7\nwindow: [\n1,\n2\n]").replace("lanes =", "lanes:");
    assert_eq!(messages(&text), ["expected `=`, found `:`"; 3]);
}

#[test]
fn two_keys_on_one_line_do_not_make_the_second_one_missing() {
    assert_eq!(messages(&GOOD.replace("cores = 4\n", "cores = 4, ")), ["unexpected key or value"]);
}

#[test]
fn a_header_on_the_line_of_a_value_does_not_make_its_table_missing() {
    assert_eq!(messages(&GOOD.replace("\"hub\"\n[", "\"hub\" [")), ["unexpected key or value"]);
}

#[test]
fn a_string_after_a_double_equals_sign_gets_one_error() {
    let text = GOOD.replace("duration =", "duration ==");
    assert_eq!(messages(&text), ["expected a single `=` between key and value"]);
}

#[test]
fn a_file_in_another_format_gets_one_error() {
    for (text, message) in [
        ("question: x\nagents:\n  - 10\n  - 30\n", "expected TOML, but the file is YAML"),
        ("{\"agents\": [10],\n \"seed\": 7}", "expected TOML, but the file is JSON"),
        ("<!DOCTYPE html>\n<html>\n", "expected TOML, but the file is a web page"),
        (
            "a = 1\n<<<<<<< HEAD\nb = 1\n=======\nb = 2\n>>>>>>> branch\n",
            "the file has an unresolved merge conflict",
        ),
    ] {
        assert_eq!(messages(text), [message]);
    }
}

#[test]
fn single_brackets_on_an_array_of_tables_get_one_error() {
    let reported = report(&GOOD.replace("[[topology]]", "[topology]"));
    assert_eq!(reported.matches("error: ").count(), 1, "{reported}");
    assert!(reported.contains("start each element with `[[topology]]`"), "{reported}");
}

#[test]
fn a_variant_without_its_key_gets_one_error() {
    let text = GOOD.replacen("[topology.coordination.", "[topology.", 1);
    assert_snapshot!(report(&text), @"
    error: `hub` must be nested under `coordination`
      --> hub.toml:10:11
       |
    10 | [topology.hub]
       |           ^^^
       |
       = help: write `[topology.coordination.hub]`
    ");
}

#[test]
fn a_nested_table_without_its_array_header_suggests_adding_it() {
    let text = "seed = 1\n\n[topology.hub]\ncores = 2\n";
    let reported = report(text);
    assert!(
        reported.contains("= help: start each element with `[[topology]]`: add that header above this line"),
        "{reported}"
    );
}

#[test]
fn a_top_level_key_below_a_table_header_is_reported() {
    let reported = report(&format!("{}\nduration = \"60 s\"\n", GOOD.replace("duration = \"60 s\"\n", "")));
    assert!(
        reported.contains("`duration` is a top-level key, not a key of `[topology.coordination.spine]`"),
        "{reported}"
    );
}
