//! Snapshots of the message for each kind of decoding error.

use insta::assert_snapshot;

use super::{GOOD, report, report_after};

#[test]
fn a_valid_document_has_no_errors() {
    assert_eq!(report(GOOD), "fine");
}

#[test]
fn an_unknown_key_suggests_the_closest_key() {
    assert_snapshot!(report_after("cores = 4", "core = 4"), @"
    error: unknown key `core`
      --> hub.toml:11:1
       |
    11 | core = 4
       | ^^^^
       |
       = help: did you mean `cores`?
    ");
}

#[test]
fn an_unknown_key_without_a_close_match_lists_the_valid_keys() {
    assert_snapshot!(report_after("cores = 4", "cores = 4\nlatency = 3"), @"
    error: unknown key `latency`
      --> hub.toml:12:1
       |
    12 | latency = 3
       | ^^^^^^^
       |
       = help: expected one of `cores` or `service`
    ");
}

#[test]
fn an_unknown_table_is_reported_as_an_unknown_key() {
    assert_snapshot!(report_after("[workload]", "[wrokload]"), @"
    error: unknown key `wrokload`
     --> hub.toml:4:2
      |
    4 | [wrokload]
      |  ^^^^^^^^
      |
      = help: did you mean `workload`?
    ");
}

#[test]
fn an_unknown_variant_suggests_the_closest_variant() {
    assert_snapshot!(report_after("coordination.hub", "coordination.hubb"), @"
    error: unknown coordination `hubb`
      --> hub.toml:10:24
       |
    10 | [topology.coordination.hubb]
       |                        ^^^^
       |
       = help: did you mean `hub`?
    ");
}

#[test]
fn an_unknown_variant_string_lists_the_valid_variants() {
    assert_snapshot!(report_after("learning = \"none\"", "learning = \"gossip\""), @r#"
    error: unknown learning `gossip`
      --> hub.toml:16:12
       |
    16 | learning = "gossip"
       |            ^^^^^^^^
       |
       = help: expected one of `none` or `memory`
    "#);
}

#[test]
fn two_variants_in_one_table_are_rejected() {
    assert_snapshot!(report_after("lanes = 8", "lanes = 8\n[topology.coordination.hub]\ncores = 1\nservice = \"1 s\""), @"
    error: `coordination` cannot be both `spine` and `hub`
      --> hub.toml:19:24
       |
    17 | [topology.coordination.spine]
       |                        ----- conflicts with this
    18 | lanes = 8
    19 | [topology.coordination.hub]
       |                        ^^^
       |
       = help: remove one of them
    ");
}

#[test]
fn an_empty_variant_table_lists_the_valid_variants() {
    assert_snapshot!(report_after("coordination.spine]\nlanes = 8", "coordination]"), @"
    error: `coordination` is empty
      --> hub.toml:17:1
       |
    17 | [topology.coordination]
       | ^^^^^^^^^^^^^^^^^^^^^^^ expected exactly one nested table
       |
       = help: expected one of `hub` or `spine`
    ");
}

#[test]
fn a_variant_with_settings_cannot_be_a_string() {
    assert_snapshot!(report_after("learning = \"none\"", "learning = \"memory\""), @r#"
    error: `memory` must be a table, not a string
      --> hub.toml:16:12
       |
    16 | learning = "memory"
       |            ^^^^^^^^
       |
       = help: write `learning = { memory = { } }`, with its settings between the inner braces
    "#);
}

#[test]
fn a_missing_key_shows_its_table() {
    assert_snapshot!(report_after("cores = 4\n", ""), @"
    error: `cores` is missing
      --> hub.toml:10:1
       |
    10 | [topology.coordination.hub]
       | ^^^^^^^^^^^^^^^^^^^^^^^^^^^ in this table
       |
       = help: add a line to this table, such as `cores = 1`
    ");
}

#[test]
fn a_missing_top_level_key_names_the_file() {
    assert_snapshot!(report_after("duration = \"60 s\"\n", ""), @r#"
    error: `duration` is missing
    --> hub.toml
     = help: add a line above the first table, such as `duration = "…"`
    "#);
}

#[test]
fn a_quoted_number_is_rejected_where_a_number_is_expected() {
    assert_snapshot!(report_after("cores = 4", "cores = \"4\""), @r#"
    error: wrong type for `cores`
      --> hub.toml:11:9
       |
    11 | cores = "4"
       |         ^^^ expected a whole number, 1 or more, found a string
       |
       = help: write it without quotes: `4`
    "#);
}

#[test]
fn a_number_is_rejected_where_a_string_is_expected() {
    assert_snapshot!(report_after("name = \"hub\"", "name = 12"), @r#"
    error: wrong type for `name`
     --> hub.toml:9:8
      |
    9 | name = 12
      |        ^^ expected a string, found a number
      |
      = help: write it in quotes: `"12"`
    "#);
}

#[test]
fn a_float_is_rejected_where_an_integer_is_expected() {
    assert_snapshot!(report_after("cores = 4", "cores = 4.5"), @"
    error: wrong type for `cores`
      --> hub.toml:11:9
       |
    11 | cores = 4.5
       |         ^^^ expected a whole number, 1 or more, found 4.5
    ");
}

#[test]
fn a_scalar_is_rejected_where_a_table_is_expected() {
    assert_snapshot!(report_after("[workload]\nseed = 7\nthink = \"1 s\"", "workload = 3"), @"
    error: wrong type for `workload`
     --> hub.toml:4:12
      |
    4 | workload = 3
      |            ^ expected a table, found a number
    ");
}

#[test]
fn a_table_is_rejected_where_an_array_of_tables_is_expected() {
    let spine = GOOD.find("[[topology]]\nname = \"spine\"").unwrap_or(GOOD.len());
    let text = GOOD[..spine].replace("[[topology]]", "[topology]");
    assert_snapshot!(report(&text), @"
    error: wrong type for `topology`
     --> hub.toml:8:1
      |
    8 | [topology]
      | ^^^^^^^^^^ expected a list, found a table
      |
      = help: start each element with `[[topology]]`
    ");
}

#[test]
fn an_array_of_tables_is_rejected_where_a_table_is_expected() {
    assert_snapshot!(report_after("[workload]", "[[workload]]"), @"
    error: wrong type for `workload`
     --> hub.toml:4:1
      |
    4 | [[workload]]
      | ^^^^^^^^^^^^ expected a table, found a list
      |
      = help: this table cannot be repeated: write `[workload]`
    ");
}

#[test]
fn zero_is_rejected_for_a_nonzero_integer() {
    assert_snapshot!(report_after("cores = 4", "cores = 0"), @"
    error: `cores` cannot be 0
      --> hub.toml:11:9
       |
    11 | cores = 0
       |         ^ expected a whole number, 1 or more
    ");
}

#[test]
fn a_number_out_of_range_shows_the_range() {
    assert_snapshot!(report_after("seed = 7", "seed = -1\nretries = 256"), @"
    error: `seed` cannot be -1
     --> hub.toml:5:8
      |
    5 | seed = -1
      |        ^^ expected a whole number, 0 or more

    error: `retries` cannot be 256
     --> hub.toml:6:11
      |
    6 | retries = 256
      |           ^^^ expected 255 at most
    ");
}

#[test]
fn a_number_that_overflows_is_rejected() {
    assert_snapshot!(report_after("seed = 7", "seed = 99999999999999999999999999999999999999999999\nshare = 1e999"), @"
    error: `seed` cannot be that large
     --> hub.toml:5:8
      |
    5 | seed = 99999999999999999999999999999999999999999999
      |        ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^ expected a whole number, 0 or more

    error: `share` cannot be that large
     --> hub.toml:6:9
      |
    6 | share = 1e999
      |         ^^^^^ expected a number
    ");
}

#[test]
fn a_quantity_supplies_its_own_message_and_help() {
    assert_snapshot!(report_after("\"60 s\"", "\"60\""), @r#"
    error: `60` is not a duration
     --> hub.toml:2:12
      |
    2 | duration = "60"
      |            ^^^^
      |
      = help: write `"250 s"`
    "#);
}

#[test]
fn a_try_from_error_points_at_the_value() {
    assert_snapshot!(report_after("seed = 7", "seed = 7\nshare = 1.5"), @"
    error: the fraction 1.5 is not between 0 and 1
     --> hub.toml:6:9
      |
    6 | share = 1.5
      |         ^^^
    ");
}

#[test]
fn a_fixed_length_list_rejects_extra_elements() {
    assert_snapshot!(report_after("seed = 7", "seed = 7\nwindow = [1, 2, 3]"), @"
    error: `window` has 3 elements
     --> hub.toml:6:10
      |
    6 | window = [1, 2, 3]
      |          ^^^^^^^^^ expected a list of 2
    ");
}

#[test]
fn a_date_is_rejected_where_a_duration_is_expected() {
    assert_snapshot!(report_after("\"60 s\"", "2026-01-01"), @"
    error: wrong type for `duration`
     --> hub.toml:2:12
      |
    2 | duration = 2026-01-01
      |            ^^^^^^^^^^ expected a string, found a date or a time
    ");
}

#[test]
fn an_error_in_a_map_points_at_the_value() {
    assert_snapshot!(report_after("[workload]", "[weights]\nfast = 1\nslow = \"two\"\n[workload]"), @r#"
    error: wrong type for `slow`
     --> hub.toml:6:8
      |
    6 | slow = "two"
      |        ^^^^^ expected a number, found a string
    "#);
}

#[test]
fn all_errors_are_reported_at_once_in_source_order() {
    let text = GOOD
        .replace("duration = \"60 s\"", "duration = 60")
        .replace("seed = 7", "sede = 7")
        .replace("think = \"1 s\"", "think = \"soon\"")
        .replace("cores = 4", "cores = 0\ncolour = \"red\"")
        .replace("learning = \"none\"", "learning = \"nothing\"")
        .replace("lanes = 8", "");
    assert_snapshot!(report(&text), @r#"
    error: wrong type for `duration`
     --> hub.toml:2:12
      |
    2 | duration = 60
      |            ^^ expected a string, found a number
      |
      = help: write it in quotes: `"60"`

    error: unknown key `sede`
     --> hub.toml:5:1
      |
    5 | sede = 7
      | ^^^^
      |
      = help: did you mean `seed`?

    error: `soon` is not a duration
     --> hub.toml:6:9
      |
    6 | think = "soon"
      |         ^^^^^^
      |
      = help: write `"250 s"`

    error: `cores` cannot be 0
      --> hub.toml:11:9
       |
    11 | cores = 0
       |         ^ expected a whole number, 1 or more

    error: unknown key `colour`
      --> hub.toml:12:1
       |
    12 | colour = "red"
       | ^^^^^^
       |
       = help: expected one of `cores` or `service`

    error: unknown learning `nothing`
      --> hub.toml:17:12
       |
    17 | learning = "nothing"
       |            ^^^^^^^^^
       |
       = help: expected one of `none` or `memory`

    error: `lanes` is missing
      --> hub.toml:18:1
       |
    18 | [topology.coordination.spine]
       | ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^ in this table
       |
       = help: add a line to this table, such as `lanes = 1`
    "#);
}
