//! Tests of syntax errors, and of rendering unusual source text.

use insta::assert_snapshot;

use super::super::{Mistake, Sources};
use super::{GOOD, decode, report, report_after};

#[test]
fn syntax_errors_in_values_are_reported_with_decoding_errors() {
    let text = GOOD.replace("\"60 s\"", "60 s").replace("\"1 s\"", "\"1 s").replace("cores = 4", "cores = 0");
    assert_snapshot!(report(&text), @r#"
    error: the quotes are missing
     --> hub.toml:2:12
      |
    2 | duration = 60 s
      |            ^^^^
      |
      = help: write `"60 s"`

    error: the closing quote is missing
     --> hub.toml:6:9
      |
    6 | think = "1 s
      |         ^^^^
      |
      = help: write `"1 s"`

    error: `cores` cannot be 0
      --> hub.toml:11:9
       |
    11 | cores = 0
       |         ^ expected a whole number, 1 or more
    "#);
}

#[test]
fn a_malformed_header_stops_decoding() {
    assert_snapshot!(report_after("[workload]", "[workload"), @"
    error: invalid table header
     --> hub.toml:4:1
      |
    4 | [workload
      | ^^^^^^^^^
      |
      = help: write `[workload]`
    ");
}

#[test]
fn a_key_without_an_equals_sign_stops_decoding() {
    assert_snapshot!(report_after("seed = 7", "seed"), @"
    error: expected a key-value pair or a table header
     --> hub.toml:5:1
      |
    5 | seed
      | ^^^^
      |
      = help: write `key = value`, or `[name]` to start a table
    ");
}

#[test]
fn a_missing_value_is_reported_at_the_end_of_the_line() {
    assert_snapshot!(report_after("seed = 7", "seed ="), @"
    error: a value is missing
     --> hub.toml:5:7
      |
    5 | seed =
      |       ^ expected a value after `=`
    ");
}

#[test]
fn a_duplicate_key_shows_both_locations_and_decoding_continues() {
    assert_snapshot!(report_after("think = \"1 s\"", "think = \"soon\"\nseed = 8"), @r#"
    error: `soon` is not a duration
     --> hub.toml:6:9
      |
    6 | think = "soon"
      |         ^^^^^^
      |
      = help: write `"250 s"`

    error: `seed` is defined twice
     --> hub.toml:7:1
      |
    5 | seed = 7
      | ---- first defined here
    6 | think = "soon"
    7 | seed = 8
      | ^^^^ defined again here
      |
      = help: remove one of them
    "#);
}

#[test]
fn a_duplicate_table_shows_both_locations() {
    assert_snapshot!(report_after("[[topology]]", "[workload]\nretries = 3\n\n[[topology]]"), @"
    error: `workload` is defined twice
     --> hub.toml:8:2
      |
    4 | [workload]
      |  -------- first defined here
    ...
    8 | [workload]
      |  ^^^^^^^^ defined again here
      |
      = help: remove one of them
    ");
}

#[test]
fn an_unclosed_multi_line_string_stops_decoding() {
    assert_snapshot!(report_after("\"60 s\"", "\"\"\"60 s"), @r#"
    error: invalid multi-line basic string
      --> hub.toml:18:11
       |
     2 | duration = """60 s
       |            - the value starts here
    ...
    18 | lanes = 8
       |          ^ expected `"`
    "#);
}

#[test]
fn windows_line_ends_do_not_move_the_caret() {
    assert_snapshot!(report(&GOOD.replace("cores = 4", "cores = 0").replace('\n', "\r\n")), @"
    error: `cores` cannot be 0
      --> hub.toml:11:9
       |
    11 | cores = 0
       |         ^ expected a whole number, 1 or more
    ");
}

#[test]
fn tabs_are_shown_as_spaces() {
    assert_snapshot!(report_after("cores = 4", "\tcores\t=\t0\t# none"), @"
    error: `cores` cannot be 0
      --> hub.toml:11:10
       |
    11 |     cores    =    0    # none
       |                   ^ expected a whole number, 1 or more
    ");
}

#[test]
fn wide_characters_do_not_move_the_caret() {
    let line = "coordination = { hub = { service = \"ü→漢字\", cores = 0 } }";
    assert_snapshot!(report_after("[topology.coordination.hub]\ncores = 4\nservice = \"2 s\"", line), @r#"
    error: `ü→漢字` is not a duration
      --> hub.toml:10:36
       |
    10 | coordination = { hub = { service = "ü→漢字", cores = 0 } }
       |                                    ^^^^^^^^
       |
       = help: write `"250 s"`

    error: `cores` cannot be 0
      --> hub.toml:10:52
       |
    10 | coordination = { hub = { service = "ü→漢字", cores = 0 } }
       |                                                      ^ expected a whole number, 1 or more
    "#);
}

#[test]
fn a_long_line_is_cut_to_the_part_around_the_caret() {
    let line = format!(
        "weights = {{ {} slow = \"x\", {} }}",
        "first = 1.0, ",
        (0..99).map(|index| format!("b{index} = 2.0, ")).collect::<String>()
    );
    assert_snapshot!(report_after("duration", &format!("{line}\nduration")), @r#"
    error: wrong type for `slow`
     --> hub.toml:2:34
      |
    2 | weights = { first = 1.0,  slow = "x", b0 = 2.0, b1 = 2.0, b2 = 2.0, b3 = 2.0, b4 = 2.0, b5 = 2.0, b6 = 2.0, b7 = 2.0, b8 = 2.0, b9 = ...
      |                                  ^^^ expected a number, found a string
    "#);
}

#[test]
fn a_multi_line_value_is_underlined_on_its_first_line() {
    assert_snapshot!(report_after("seed = 7", "seed = [\n  1,\n  2,\n]"), @"
    error: wrong type for `seed`
     --> hub.toml:5:8
      |
    5 | seed = [
      |        ^ expected a whole number, 0 or more, found a list
    ");
}

#[test]
fn control_characters_are_not_sent_to_the_terminal() {
    assert_snapshot!(report_after("cores = 4", "\"\\u001b[31mred\" = 4\ncores = 4"), @r#"
    error: unknown key `␛[31mred`
      --> hub.toml:11:1
       |
    11 | "\u001b[31mred" = 4
       | ^^^^^^^^^^^^^^^
       |
       = help: expected one of `cores` or `service`
    "#);
}

#[test]
fn a_byte_order_mark_does_not_move_the_caret() {
    assert_snapshot!(report(&format!("\u{feff}{}", GOOD.replace("\"60 s\"", "60"))), @r#"
    error: wrong type for `duration`
     --> hub.toml:2:12
      |
    2 | duration = 60
      |            ^^ expected a string, found a number
      |
      = help: write it in quotes: `"60"`
    "#);
}

#[test]
fn an_empty_document_reports_every_required_key() {
    assert_snapshot!(report(""), @r#"
    error: `name` is missing
    --> hub.toml
     = help: add a line above the first table, such as `name = "…"`

    error: `duration` is missing
    --> hub.toml
     = help: add a line above the first table, such as `duration = "…"`

    error: `workload` is missing
    --> hub.toml
     = help: add a line `workload = …` above the first table, or a table `[workload]`

    error: `topology` is missing
    --> hub.toml
     = help: add a line `topology = …` above the first table, or a table `[topology]`
    "#);
}

#[test]
fn color_is_used_only_when_requested() {
    let errors = super::super::Mistakes::of_file("a.toml", Mistake::new("the file is empty"));
    assert_eq!(
        [errors.render(true).contains('\u{1b}'), errors.render(false).contains('\u{1b}')],
        [true, false]
    );
}

#[test]
fn a_report_is_limited_to_a_hundred_errors() {
    let text: String = (0..500).map(|index| format!("key_{index} = 1\n")).collect();
    let draft = decode::<super::Root>(Sources::from_text("hub.toml", text));
    assert_eq!(draft.into_value().map_err(|errors| errors.len()).err(), Some(101));
}
