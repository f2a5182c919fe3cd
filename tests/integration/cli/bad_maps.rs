//! Tests errors in `[sweep.map]`. Each error is reported once, at its source location.

use insta::assert_snapshot;

use super::sweeps::SWEEP;
use super::{GOOD, Sandbox};

/// Returns the error that `ceiling check` reports for a sweep over `values` with the keys `map` in `[sweep.map]`.
fn map_error(values: &str, map: &str) -> String {
    let sweep = SWEEP.replacen("[1, 2, 4]", values, 1);
    let sandbox = Sandbox::with(format!("{GOOD}{sweep}\n[sweep.map]\n{map}\n"));
    sandbox.ceiling(&["check", "scenario.toml"]).failure()
}

#[test]
fn a_map_of_an_unknown_metric_is_rejected() {
    assert_snapshot!(map_error("[1, 2, 4]", "metric = \"task_latency_s_meen\""), @r#"
    exit code: 65
    error: unknown metric `task_latency_s_meen`
      --> scenario.toml:21:10
       |
    21 | metric = "task_latency_s_meen"
       |          ^^^^^^^^^^^^^^^^^^^^^
       |
       = help: did you mean `task_latency_s_mean`?
    "#);
    let error = map_error("[1, 2, 4]", "metric = \"slowness\"");
    assert!(error.contains("= help: run `ceiling list metrics` to see all metrics"), "{error}");
}

#[test]
fn contours_must_be_distinct_positive_and_in_the_unit_of_the_metric() {
    let map = "metric = \"hub_wait_s_p99\"\ncontours = [\"1 s\", 2, \"80 %\", \"1000 ms\", \"0 s\", true]";
    assert_snapshot!(map_error("[1, 2, 4]", map), @r#"
    exit code: 65
    error: `2` has no unit, but a duration needs one
      --> scenario.toml:22:20
       |
    22 | contours = ["1 s", 2, "80 %", "1000 ms", "0 s", true]
       |                    ^
       |
       = help: write "2 s", "2 ms" or "2 us"

    error: expected a duration, but `80 %` is a fraction
      --> scenario.toml:22:23
       |
    22 | contours = ["1 s", 2, "80 %", "1000 ms", "0 s", true]
       |                       ^^^^^^
       |
       = help: write "80 s", "80 ms" or "80 us"

    error: this contour is listed twice
      --> scenario.toml:22:31
       |
    22 | contours = ["1 s", 2, "80 %", "1000 ms", "0 s", true]
       |             -----             ^^^^^^^^^
       |             |
       |             first listed here
       |
       = help: remove the duplicate

    error: a contour must be above zero
      --> scenario.toml:22:42
       |
    22 | contours = ["1 s", 2, "80 %", "1000 ms", "0 s", true]
       |                                          ^^^^^
       |
       = help: use a positive value, because the map compares values by their ratios

    error: expected a duration, found true or false
      --> scenario.toml:22:49
       |
    22 | contours = ["1 s", 2, "80 %", "1000 ms", "0 s", true]
       |                                                 ^^^^
       |
       = help: write a value such as "250 ms"
    "#);
    let map = "metric = \"messages_per_task\"\ncontours = [\"80 %\"]";
    assert_snapshot!(map_error("[1, 2, 4]", map), @r#"
    exit code: 65
    error: unexpected unit `%`: this number takes no unit
      --> scenario.toml:22:13
       |
    22 | contours = ["80 %"]
       |             ^^^^^^
       |
       = help: write only the number, such as 1.5
    "#);
}

#[test]
fn a_map_needs_three_values_and_contours_need_numeric_values() {
    assert_snapshot!(map_error("[1, 2]", "metric = \"hub_cpu_ratio\""), @"
    exit code: 65
    error: [sweep.map] needs an axis with at least 3 values
      --> scenario.toml:20:1
       |
    17 | values = [1, 2]
       |          ------ only 2
    ...
    20 | [sweep.map]
       | ^^^^^^^^^^^
       |
       = help: add a value, or remove [sweep.map]
    ");
    let map = "metric = \"hub_cpu_ratio\"\ncontours = [0.8]";
    let names = "[\"fifo\", \"processor_sharing\", \"fifo \"]";
    let error = map_error(names, map);
    assert!(
        error.contains("contours need an axis whose values are numbers with the same type of unit"),
        "{error}"
    );
}
