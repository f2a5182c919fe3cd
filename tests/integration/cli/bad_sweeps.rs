//! Tests errors in the keys and values of a sweep axis. Each error is reported once, at its source location.

use insta::assert_snapshot;

use super::sweeps::{SWEEP, swept};
use super::{CommandOutput, GOOD, Sandbox};

/// Runs `ceiling check` on [`SWEEP`] with the first `from` replaced by `to`.
fn check_sweep(from: &str, to: &str) -> CommandOutput {
    assert!(SWEEP.contains(from), "the sweep does not contain {from}");
    Sandbox::with(format!("{GOOD}{}", SWEEP.replacen(from, to, 1))).ceiling(&["check", "scenario.toml"])
}

#[test]
fn a_misspelled_key_is_reported_once() {
    assert_snapshot!(check_sweep("hub.cores", "hub.coers").failure(), @r#"
    exit code: 65
    error: unknown key `coers`
      --> scenario.toml:16:34
       |
    16 | key = "topology.coordination.hub.coers"
       |                                  ^^^^^
       |
       = help: did you mean `cores`?
    "#);
    assert_snapshot!(check_sweep("coordination.hub", "coordination.hbu").failure(), @r#"
    exit code: 65
    error: no `topology` has `coordination.hbu`
      --> scenario.toml:16:30
       |
    16 | key = "topology.coordination.hbu.cores"
       |                              ^^^
       |
       = help: did you mean `hub`?
    "#);
    assert_snapshot!(check_sweep("topology.coordination.hub.cores", "topology.").failure(), @r#"
    exit code: 65
    error: a key is missing in the path
      --> scenario.toml:16:17
       |
    16 | key = "topology."
       |                 ^
       |
       = help: a path looks like `topology.coordination.hub.cores` or `topology[0].name`
    "#);
}

#[test]
fn an_invalid_value_is_reported_at_its_location() {
    assert_snapshot!(check_sweep("[1, 2, 4]", "[1, 0, \"two\", 4]").failure(), @r#"
    exit code: 65
    error: `cores` cannot be 0
      --> scenario.toml:17:14
       |
    17 | values = [1, 0, "two", 4]
       |              ^ expected a whole number, 1 or more

    error: wrong type for `cores`
      --> scenario.toml:17:17
       |
    17 | values = [1, 0, "two", 4]
       |                 ^^^^^ expected a whole number, 1 or more, found a string
    "#);
}

#[test]
fn a_conflict_caused_by_a_swept_value_points_at_that_value() {
    let sandbox =
        Sandbox::with(GOOD.to_owned() + "[[sweep.axis]]\nkey = \"duration\"\nvalues = [\"5 s\", \"60 s\"]\n");
    assert_snapshot!(sandbox.ceiling(&["check", "scenario.toml"]).failure(), @r#"
    exit code: 65
    error: the warm-up is longer than the run
      --> scenario.toml:5:11
       |
     5 | warm_up = "10 s"
       |           ^^^^^^ must be below `duration`
    ...
    16 | values = ["5 s", "60 s"]
       |           ----- the run ends here
       |
       = help: shorten `warm_up`, or remove it to detect the warm-up automatically
    "#);
    let both =
        "[[sweep.axis]]\nkey = \"workload.problems\"\nvalues = [{ new = 1 }, { new = 0.9, similar = 0.2 }]\n";
    let sandbox = Sandbox::with(GOOD.to_owned() + both);
    assert_snapshot!(sandbox.ceiling(&["check", "scenario.toml"]).failure(), @"
    exit code: 65
    error: `new` and `similar` add up to more than 100 %
      --> scenario.toml:16:47
       |
    16 | values = [{ new = 1 }, { new = 0.9, similar = 0.2 }]
       |                                               ^^^
       |
       = help: lower one of them
    ");
}

#[test]
fn an_error_at_another_key_also_points_at_the_swept_value_that_causes_it() {
    let text = "[workload.problems]\nsimilar = 0.4\n[[sweep.axis]]\nkey = \"workload.problems.new\"\n\
                values = [\"20 %\", \"80 %\", \"90 %\"]\n";
    let sandbox = Sandbox::with(GOOD.to_owned() + text);
    assert_snapshot!(sandbox.ceiling(&["check", "scenario.toml"]).failure(), @r#"
    exit code: 65
    error: `new` and `similar` add up to more than 100 %
      --> scenario.toml:15:11
       |
    15 | similar = 0.4
       |           ^^^
    ...
    18 | values = ["20 %", "80 %", "90 %"]
       |                   ------ with this value
       |
       = help: lower one of them
    "#);
}

#[test]
fn an_error_outside_the_sweep_is_reported_once() {
    let sandbox = Sandbox::with(swept().replacen("seed = 1", "sede = 1", 1));
    assert_snapshot!(sandbox.ceiling(&["check", "scenario.toml"]).failure(), @"
    exit code: 65
    error: unknown key `sede`
     --> scenario.toml:1:1
      |
    1 | sede = 1
      | ^^^^
      |
      = help: did you mean `seed`?
    ");
}

#[test]
fn an_axis_needs_at_least_two_values() {
    assert_snapshot!(check_sweep("[1, 2, 4]", "[]").failure(), @"
    exit code: 65
    error: the list of values is empty
      --> scenario.toml:17:10
       |
    17 | values = []
       |          ^^
       |
       = help: list at least two values
    ");
    assert_snapshot!(check_sweep("[1, 2, 4]", "[8]").failure(), @r#"
    exit code: 65
    error: a sweep axis needs at least two values
      --> scenario.toml:17:10
       |
    17 | values = [8]
       |          ^^^
       |
       = help: add another value, or remove the axis and set `topology.coordination.hub.cores` to "8"
    "#);
    assert_snapshot!(check_sweep("values = [1, 2, 4]\n", "").failure(), @"
    exit code: 65
    error: the axis has no values
      --> scenario.toml:15:1
       |
    15 | [[sweep.axis]]
       | ^^^^^^^^^^^^^^
       |
       = help: write `values = […]`, or `range = { from = …, to = …, count = … }`
    ");
}

#[test]
fn a_duplicate_value_is_rejected() {
    assert_snapshot!(check_sweep("[1, 2, 4]", "[1, 2, 1]").failure(), @r#"
    exit code: 65
    error: the value "1" is listed twice
      --> scenario.toml:17:17
       |
    17 | values = [1, 2, 1]
       |           -     ^
       |           |
       |           first listed here
       |
       = help: remove the duplicate
    "#);
}

#[test]
fn some_keys_cannot_be_swept() {
    let keys = ["agents", "seed", "replicates", "name", "sweep.values", "topology", "topology.name"];
    let errors = keys.map(|key| check_sweep("topology.coordination.hub.cores", key).failure());
    let lines = errors.iter().flat_map(|error| error.lines());
    let lines = lines.filter(|line| line.starts_with("error") || line.contains("= help"));
    assert_snapshot!(lines.collect::<Vec<_>>().join("\n"), @"
    error: `agents` cannot be swept: it is already a list, and every sweep value runs with each agent count
       = help: list the agent counts in `agents`; charts plot them without a [sweep]
    error: `seed` cannot be swept: all sweep values use the same seed so that they are comparable
       = help: for more independent runs, raise `replicates`
    error: `replicates` cannot be swept: it sets the number of runs and is not a model parameter
       = help: sweep another key, such as `workload.problems.new`
    error: `name` cannot be swept: all sweep values share one result directory
       = help: remove this key; the results are already labeled with each sweep value
    error: the `sweep` table cannot be swept
       = help: sweep another key, such as `workload.problems.new`
    error: `topology` cannot be swept: every run of a scenario already compares its topologies
       = help: add a [[topology]] table for each one, or sweep a key inside them, such as `topology.transport.latency`
    error: topology names cannot be swept: they identify the topologies in the results
       = help: sweep another key, such as `topology.transport.latency`
    ");
}

#[test]
fn a_swept_key_cannot_be_overridden_with_set() {
    let set = ["check", "scenario.toml", "--set", "topology.coordination.hub.cores=3"];
    assert_snapshot!(Sandbox::with(swept()).ceiling(&set).failure(), @r#"
    exit code: 65
    error: `topology.coordination.hub.cores` is both swept and set on the command line
       |
       | --set topology.coordination.hub.cores=3
       |       ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^ set here
       |
      ::: scenario.toml:16:7
       |
    16 | key = "topology.coordination.hub.cores"
       |       --------------------------------- swept here
       |
       = help: remove either the override or the sweep axis
    "#);
}

/// Runs `ceiling check` on an axis whose `key` is the TOML value `keys`.
fn check_keys(keys: &str) -> CommandOutput {
    let sweep = format!("[[sweep.axis]]\nkey = {keys}\nvalues = [\"1 ms\", \"2 ms\"]\n");
    Sandbox::with(GOOD.to_owned() + &sweep).ceiling(&["check", "scenario.toml"])
}

#[test]
fn each_misspelled_key_in_a_list_is_reported_at_its_location() {
    assert_snapshot!(check_keys("[\"agent.snd\", \"agent.handle\", \"agnet.send\"]").failure(), @r#"
    exit code: 65
    error: unknown key `snd`
      --> scenario.toml:15:15
       |
    15 | key = ["agent.snd", "agent.handle", "agnet.send"]
       |               ^^^
       |
       = help: did you mean `send`?

    error: unknown key `agnet`
      --> scenario.toml:15:38
       |
    15 | key = ["agent.snd", "agent.handle", "agnet.send"]
       |                                      ^^^^^
       |
       = help: did you mean `agent`?
    "#);
}

#[test]
fn a_duplicate_key_in_a_list_is_rejected() {
    assert_snapshot!(check_keys("[\"agent.send\", \"agent.handle\", \"agent.send\"]").failure(), @r#"
    exit code: 65
    error: the key `agent.send` is swept twice
      --> scenario.toml:15:38
       |
    15 | key = ["agent.send", "agent.handle", "agent.send"]
       |        ------------                  ^^^^^^^^^^^^
       |        |
       |        first listed here
       |
       = help: remove the duplicate
    "#);
}

#[test]
fn a_key_list_must_be_nonempty_and_contain_only_sweepable_keys() {
    assert_snapshot!(check_keys("[\"agent.send\", \"seed\"]").failure(), @r#"
    exit code: 65
    error: `seed` cannot be swept: all sweep values use the same seed so that they are comparable
      --> scenario.toml:15:22
       |
    15 | key = ["agent.send", "seed"]
       |                      ^^^^^^
       |
       = help: for more independent runs, raise `replicates`
    "#);
    assert_snapshot!(check_keys("[]").failure(), @"
    exit code: 65
    error: the list of keys is empty
      --> scenario.toml:15:7
       |
    15 | key = []
       |       ^^
       |
       = help: list at least one key, such as `workload.problems.new`
    ");
    assert_snapshot!(check_keys("[\"agent.send\", 7]").failure(), @r#"
    exit code: 65
    error: wrong type for `key[1]`
      --> scenario.toml:15:22
       |
    15 | key = ["agent.send", 7]
       |                      ^ expected a string, found a number
       |
       = help: write it in quotes: `"7"`
    "#);
    assert_snapshot!(check_keys("true").failure(), @r#"
    exit code: 65
    error: wrong type for `key`
      --> scenario.toml:15:7
       |
    15 | key = true
       |       ^^^^ expected a key such as "agent.send", or a list of keys, found a boolean
    "#);
}

#[test]
fn a_value_that_is_invalid_for_one_of_several_keys_is_reported_at_the_value() {
    let sweep = "[[sweep.axis]]\nkey = [\"agent.send\", \"agent.mind_cpu_ratio\"]\nvalues = [\"1 ms\", 0]\n";
    let output = Sandbox::with(GOOD.to_owned() + sweep).ceiling(&["check", "scenario.toml"]);
    assert_snapshot!(output.failure(), @r#"
    exit code: 65
    error: expected a fraction, but `1 ms` is a duration
      --> scenario.toml:16:11
       |
    16 | values = ["1 ms", 0]
       |           ^^^^^^
       |
       = help: write 0.18 or "18 %"

    error: `0` has no unit, but a duration needs one
      --> scenario.toml:16:19
       |
    16 | values = ["1 ms", 0]
       |                   ^
       |
       = help: write "0 s", "0 ms" or "0 us"
    "#);
}

#[test]
fn a_key_in_a_swept_list_cannot_be_overridden_with_set() {
    let sweep = "[[sweep.axis]]\nkey = [\"agent.send\", \"agent.handle\"]\nvalues = [\"1 ms\", \"2 ms\"]\n";
    let set = ["check", "scenario.toml", "--set", "agent.handle=3 ms"];
    assert_snapshot!(Sandbox::with(GOOD.to_owned() + sweep).ceiling(&set).failure(), @r#"
    exit code: 65
    error: `agent.handle` is both swept and set on the command line
       |
       | --set agent.handle=3 ms
       |       ^^^^^^^^^^^^ set here
       |
      ::: scenario.toml:15:22
       |
    15 | key = ["agent.send", "agent.handle"]
       |                      -------------- swept here
       |
       = help: remove either the override or the sweep axis
    "#);
}

#[test]
fn a_missing_file_in_a_swept_value_is_reported_at_the_value() {
    let text = "[[sweep.axis]]\nkey = \"workload.arrivals\"\nvalues = [\n    { closed = {} },\n    \
                { trace = { file = \"none.csv\", format = \"azure_llm\" } },\n]\n";
    let sandbox = Sandbox::with(GOOD.to_owned() + text);
    assert_snapshot!(sandbox.ceiling(&["run", "scenario.toml", "--quiet"]).failure(), @r#"
    exit code: 65
    error: none.csv: there is no such file
      --> scenario.toml:18:24
       |
    18 |     { trace = { file = "none.csv", format = "azure_llm" } },
       |                        ^^^^^^^^^^
       |
       = help: check the path: it is relative to the scenario's directory in a scenario file, and to the current directory on the command line
    "#);
}
