//! Tests errors in quantities and numbers, including their source locations and help.

use insta::assert_snapshot;

use super::check_error;

#[test]
fn a_duration_without_a_unit_suggests_units() {
    assert_snapshot!(check_error("\"60 s\"", "60"), @r#"
    exit code: 65
    error: `60` has no unit, but a duration needs one
     --> scenario.toml:4:12
      |
    4 | duration = 60
      |            ^^
      |
      = help: write "60 s", "60 ms" or "60 us"
    "#);
}

#[test]
fn a_byte_size_is_rejected_as_a_duration() {
    assert_snapshot!(check_error("\"60 s\"", "\"60 MB\""), @r#"
    exit code: 65
    error: expected a duration, but `60 MB` is a size
     --> scenario.toml:4:12
      |
    4 | duration = "60 MB"
      |            ^^^^^^^
      |
      = help: write "60 s", "60 ms" or "60 us"
    "#);
}

#[test]
fn an_unknown_unit_lists_the_valid_units() {
    assert_snapshot!(check_error("\"60 s\"", "\"60 years\""), @r#"
    exit code: 65
    error: `years` is not a valid unit for a duration
     --> scenario.toml:4:12
      |
    4 | duration = "60 years"
      |            ^^^^^^^^^^
      |
      = help: the units are `ns`, `us`, `ms`, `s`, `min`, `h` and `d`
    "#);
}

#[test]
fn a_negative_duration_is_rejected() {
    assert_snapshot!(check_error("\"60 s\"", "\"-60 s\""), @r#"
    exit code: 65
    error: `-60 s` is out of range: a duration cannot be negative
     --> scenario.toml:4:12
      |
    4 | duration = "-60 s"
      |            ^^^^^^^
      |
      = help: write a value such as "250 ms"
    "#);
}

#[test]
fn a_quantity_needs_quotes() {
    assert_snapshot!(check_error("\"60 s\"", "60 s"), @r#"
    exit code: 65
    error: the quotes are missing
     --> scenario.toml:4:12
      |
    4 | duration = 60 s
      |            ^^^^
      |
      = help: write `"60 s"`
    "#);
}

#[test]
fn a_hub_with_zero_cores_is_rejected() {
    assert_snapshot!(check_error("cores = 2", "cores = 0"), @"
    exit code: 65
    error: `cores` cannot be 0
      --> scenario.toml:10:9
       |
    10 | cores = 0
       |         ^ expected a whole number, 1 or more
    ");
}

#[test]
fn a_probability_above_one_is_rejected() {
    assert_snapshot!(check_error("loss = 0.01", "loss = 1.5"), @r#"
    exit code: 65
    error: `1.5` is out of range: a fraction must be between 0 and 1
      --> scenario.toml:13:8
       |
    13 | loss = 1.5
       |        ^^^
       |
       = help: write 0.015 or "1.5 %"
    "#);
}

#[test]
fn a_loss_probability_of_one_is_rejected() {
    assert_snapshot!(check_error("loss = 0.01", "loss = 1"), @"
    exit code: 65
    error: `loss` must be below 100 %, or no message would ever arrive
      --> scenario.toml:13:8
       |
    13 | loss = 1
       |        ^
       |
       = help: use a probability below 1
    ");
}
