//! Tests errors in sweep ranges, conditions and combinations of axes. Each error is reported once, at its source
//! location.

use insta::assert_snapshot;

use super::{GOOD, Sandbox};

/// Returns the error that `ceiling check` reports for [`GOOD`] with `sweep` appended.
fn sweep_error(sweep: &str) -> String {
    Sandbox::with(format!("{GOOD}{sweep}")).ceiling(&["check", "scenario.toml"]).failure()
}

#[test]
fn each_invalid_condition_is_reported_at_its_location() {
    let sweep = r#"[sweep]
skip = [
    "agnt.send > 1 ms",
    "agent.send > 3",
    "agents > many",
    "agent.send",
]
[[sweep.axis]]
key = "agent.send"
values = ["1 ms", "2 ms"]
"#;
    assert_snapshot!(sweep_error(sweep), @r#"
    exit code: 65
    error: no axis sweeps `agnt.send`
      --> scenario.toml:16:5
       |
    16 |     "agnt.send > 1 ms",
       |     ^^^^^^^^^^^^^^^^^^
       |
       = help: did you mean `agent.send`? valid names: `agent.send` and `agents`

    error: `3` cannot be compared with the values of `agent.send`
      --> scenario.toml:17:5
       |
    17 |     "agent.send > 3",
       |     ^^^^^^^^^^^^^^^^
       |
       = help: use the same form as the axis's values, such as "1 ms"

    error: `agents` cannot be compared with `many`
      --> scenario.toml:18:5
       |
    18 |     "agents > many",
       |     ^^^^^^^^^^^^^^^
       |
       = help: use a number, as in `agents < 100`

    error: `agent.send` is not a comparison
      --> scenario.toml:19:5
       |
    19 |     "agent.send",
       |     ^^^^^^^^^^^^
       |
       = help: write a key, an operator (`<`, `<=`, `=`, `!=`, `>=` or `>`) and a value, such as `agent.send >= 1 ms`
    "#);
}

#[test]
fn a_sweep_without_cells_is_rejected() {
    let sweep = "[sweep]\nonly = [\"agents > 100\"]\naxis = [{ key = \"agent.send\", values = [\"1 ms\", \"2 ms\"] }]\n";
    assert_snapshot!(sweep_error(sweep), @r#"
    exit code: 65
    error: the conditions exclude every cell of the sweep
      --> scenario.toml:15:8
       |
    15 | only = ["agents > 100"]
       |        ^^^^^^^^^^^^^^^^
       |
       = help: change the conditions so that at least one cell runs; use `=` to match a single value
    "#);
    assert_snapshot!(sweep_error("[sweep]\naxis = []\n"), @"
    exit code: 65
    error: the sweep has no axis
      --> scenario.toml:15:8
       |
    15 | axis = []
       |        ^^
       |
       = help: add a `[[sweep.axis]]` table with `key` and `values`
    ");
}

#[test]
fn zipped_axes_must_have_the_same_length() {
    let sweep = r#"[sweep]
combine = "zipped"
[[sweep.axis]]
key = "agent.send"
values = ["1 ms", "2 ms"]
[[sweep.axis]]
key = "agent.handle"
range = { from = "1 ms", to = "4 ms", count = 4 }
"#;
    assert_snapshot!(sweep_error(sweep), @r#"
    exit code: 65
    error: zipped axes differ in length: this one has 4 values, but the first has 2
      --> scenario.toml:21:9
       |
    18 | values = ["1 ms", "2 ms"]
       |          ---------------- 2 values
    ...
    21 | range = { from = "1 ms", to = "4 ms", count = 4 }
       |         ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
       |
       = help: give all axes the same number of values, or set `combine = "cartesian"` to run every combination
    "#);
}

#[test]
fn reversed_ranges_duplicate_keys_and_values_with_a_range_are_rejected() {
    let sweep = r#"[[sweep.axis]]
key = "agent.send"
range = { from = "5 ms", to = "1 ms", count = 3 }
[[sweep.axis]]
key = ["agent.handle", "agent.send"]
range = { from = "5 ms", to = "6 ms", count = 3 }
values = []
"#;
    assert_snapshot!(sweep_error(sweep), @r#"
    exit code: 65
    error: `to` must be greater than `from`
      --> scenario.toml:16:31
       |
    16 | range = { from = "5 ms", to = "1 ms", count = 3 }
       |                  ------       ^^^^^^
       |                  |
       |                  the range starts here
       |
       = help: put the lower end in `from`

    error: two axes sweep the key `agent.send`
      --> scenario.toml:18:24
       |
    15 | key = "agent.send"
       |       ------------ first listed here
    ...
    18 | key = ["agent.handle", "agent.send"]
       |                        ^^^^^^^^^^^^
       |
       = help: remove the duplicate

    error: the axis has both `values` and a `range`
      --> scenario.toml:19:9
       |
    19 | range = { from = "5 ms", to = "6 ms", count = 3 }
       |         ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
    20 | values = []
       |          -- the values
       |
       = help: remove one of them
    "#);
}

#[test]
fn an_invalid_value_in_a_range_is_reported_at_the_range() {
    let sweep = "[[sweep.axis]]\nkey = \"topology.coordination.hub.cores\"\nrange = { from = 0, to = 2, count = 3 }\n";
    assert_snapshot!(sweep_error(sweep), @"
    exit code: 65
    error: `cores` cannot be 0
      --> scenario.toml:16:9
       |
    16 | range = { from = 0, to = 2, count = 3 }
       |         ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^ expected a whole number, 1 or more
    ");
}

#[test]
fn an_error_points_at_the_axis_that_causes_it() {
    let sweep = r#"[workload.problems]
similar = 0.4
[[sweep.axis]]
key = "agent.send"
values = ["1 ms", "2 ms"]
[[sweep.axis]]
key = "workload.problems.new"
range = { from = "20 %", to = "80 %", count = 2 }
"#;
    assert_snapshot!(sweep_error(sweep), @r#"
    exit code: 65
    error: `new` and `similar` add up to more than 100 %
      --> scenario.toml:15:11
       |
    15 | similar = 0.4
       |           ^^^
    ...
    21 | range = { from = "20 %", to = "80 %", count = 2 }
       |         ----------------------------------------- with "80 %"
       |
       = help: lower one of them
    "#);
    let with_skip =
        sweep.replacen("[[sweep", "[sweep]\nskip = [\"workload.problems.new > 60 %\"]\n[[sweep", 1);
    let output = Sandbox::with(format!("{GOOD}{with_skip}")).ceiling(&["check", "scenario.toml"]);
    assert!(output.data().contains("− 4 skipped cells"), "skipped cells need not be valid");
}

#[test]
fn a_map_with_two_axes_is_rejected() {
    let sweep = r#"[sweep]
map = { metric = "throughput_hz" }
[[sweep.axis]]
key = "agent.send"
values = ["1 ms", "2 ms"]
[[sweep.axis]]
key = "agent.handle"
values = ["1 ms", "2 ms"]
"#;
    assert_snapshot!(sweep_error(sweep), @r#"
    exit code: 65
    error: [sweep.map] requires exactly one axis
      --> scenario.toml:15:7
       |
    15 | map = { metric = "throughput_hz" }
       |       ^^^^^^^^^^^^^^^^^^^^^^^^^^^^
       |
       = help: remove [sweep.map], or all axes but one
    "#);
}
