//! Tests the output for CI systems: GitHub annotations, step summaries and JUnit XML.

use std::fs;
use std::process::Command;

use super::compare::{HIGHER_DEMAND, HUB, compare, run, shared_run, with_baseline};
use super::{CommandOutput, Sandbox, repo_path};

/// Runs `ceiling compare` with the environment of GitHub Actions. `summary` is the initial content of the step summary.
fn compare_on_github(sandbox: &Sandbox, new: &str, options: &[&str], summary: &[u8]) -> CommandOutput {
    sandbox.write("summary.md", summary);
    let mut command = sandbox.command(&[&["compare", "base", new], options].concat());
    command.env("GITHUB_ACTIONS", "true").env("GITHUB_STEP_SUMMARY", sandbox.path("summary.md"));
    sandbox.capture(&command.output().expect("the program starts"))
}

#[test]
fn github_gets_annotations_at_the_topology_and_a_summary() {
    let sandbox = with_baseline();
    shared_run(&sandbox, "slower", &["--set", HIGHER_DEMAND]);
    let options = ["--metric", "hub CPU", "--max-increase", "3%", "--scenario", "scenario.toml"];
    let output = compare_on_github(&sandbox, "slower", &options, b"before\n");
    assert_eq!(output.code, Some(98), "{}", output.stderr);
    let annotations: Vec<&str> = output.stdout.lines().filter(|line| line.starts_with("::")).collect();
    insta::assert_snapshot!(annotations.join("\n"), @"
    ::error file=scenario.toml,line=9,title=ceiling%3A hub (20 agents) regressed::hub CPU: 15.32 %25 → 16.06 %25 (+4.80 %25 ± 0.52 %25)
    ::error file=scenario.toml,line=9,title=ceiling%3A hub (80 agents) regressed::hub CPU: 60.60 %25 → 63.46 %25 (+4.73 %25 ± 0.22 %25)
    ");
    let summary = fs::read_to_string(sandbox.path("summary.md")).expect("the file exists");
    insta::assert_snapshot!(summary, @"
    before
    ### ❌ ceiling: regressed: 2 changes worse than the 3 % threshold in 4 cells (20 pairs of runs)

    | | cell | metric | baseline | new | change | |
    |---|---|---|---:|---:|---:|---|
    | ❌ | hub (20 agents) | hub CPU | 15.32 % | 16.06 % | +4.80 % ± 0.52 % | regressed |
    | ❌ | hub (80 agents) | hub CPU | 60.60 % | 63.46 % | +4.73 % ± 0.22 % | regressed |

    - ± is the 95 % confidence interval of the paired difference; significance is corrected for 2 tests
    ");
    // With `--json`, annotations go to stderr, so that stdout is valid JSON.
    let output = compare_on_github(&sandbox, "slower", &[&options[..], &["--json"]].concat(), b"");
    assert!(
        serde_json::from_str::<serde_json::Value>(&output.stdout).is_ok()
            && output.stderr.contains("::error ")
    );
}

#[test]
fn a_step_summary_stays_within_the_size_limit_of_github() {
    let sandbox = with_baseline();
    shared_run(&sandbox, "slower", &["--set", HIGHER_DEMAND]);
    let limit = 1024 * 1024;
    let output = compare_on_github(&sandbox, "slower", &["--max-increase", "3%"], &vec![b'x'; limit - 1500]);
    assert_eq!(output.code, Some(98), "{}", output.stderr);
    let summary = fs::read(sandbox.path("summary.md")).expect("the file exists");
    let added = String::from_utf8_lossy(&summary[limit - 1500..]);
    assert!(
        summary.len() <= limit && added.contains(" omitted to fit the size limit"),
        "{}: {added}",
        summary.len()
    );
    let output = compare_on_github(&sandbox, "slower", &[], &vec![b'x'; limit - 100]);
    assert!(output.stderr.contains("the step summary has reached GitHub's size limit"), "{}", output.stderr);
}

#[test]
#[ignore = "needs xmllint"]
fn junit_output_is_valid_against_the_schemas_with_tools() {
    let sandbox =
        Sandbox::with(HUB.replace("name = \"hub\"\n[", "name = \"<hub> & \\u001B \\\"it's\\\"\"\n["));
    run(&sandbox, "base", &["--agents", "20,40"]);
    let demand = "topology[0].coordination.hub.result={ exponential = { mean = \"157.5 ms\" } }";
    run(&sandbox, "slower", &["--agents", "20,80", "--set", demand]);
    run(&sandbox, "seed", &["--seed", "2"]);
    for (new, code) in [("base", 0), ("slower", 98), ("seed", 97)] {
        let output = compare(&sandbox, new, &["--junit", "junit.xml", "--max-increase", "3%"]);
        assert_eq!(output.code, Some(code), "{}", output.stderr);
        for schema in ["junit-10-14c6e39.xsd", "junit-10-ae25da5.xsd"] {
            validate(&sandbox, schema);
        }
    }
    compare(&sandbox, "slower", &["--junit", "junit.xml", "--max-increase", "3%", "--metric", "hub CPU"]);
    insta::assert_snapshot!(fs::read_to_string(sandbox.path("junit.xml")).expect("the file exists"), @r#"
    <?xml version="1.0" encoding="UTF-8"?>
    <testsuites name="ceiling compare: regressed: 1 change worse than the 3 % threshold in 2 cells (10 pairs of runs); the new results are missing 2 cells of the baseline" tests="6" failures="3" errors="0" time="0">
      <testsuite name="hub: &lt;hub&gt; &amp; � &quot;it&apos;s&quot;" tests="3" failures="2" errors="0" skipped="1" time="0">
        <testcase name="&lt;hub&gt; &amp; � &quot;it&apos;s&quot; with 20 agents" classname="hub: &lt;hub&gt; &amp; � &quot;it&apos;s&quot;" time="0">
          <failure type="regression" message="hub CPU: 15.32 % → 16.06 % (+4.80 % ± 0.52 %)">hub CPU: 15.32 % → 16.06 % (+4.80 % ± 0.52 %)</failure>
        </testcase>
        <testcase name="&lt;hub&gt; &amp; � &quot;it&apos;s&quot; with 40 agents" classname="hub: &lt;hub&gt; &amp; � &quot;it&apos;s&quot;" time="0">
          <failure type="missing" message="the cell is missing from the new results">the cell is missing from the new results</failure>
        </testcase>
        <testcase name="&lt;hub&gt; &amp; � &quot;it&apos;s&quot; with 80 agents" classname="hub: &lt;hub&gt; &amp; � &quot;it&apos;s&quot;" time="0">
          <skipped message="the cell exists only in the new results"/>
        </testcase>
      </testsuite>
      <testsuite name="hub: independent" tests="3" failures="1" errors="0" skipped="1" time="0">
        <testcase name="independent with 20 agents" classname="hub: independent" time="0"/>
        <testcase name="independent with 40 agents" classname="hub: independent" time="0">
          <failure type="missing" message="the cell is missing from the new results">the cell is missing from the new results</failure>
        </testcase>
        <testcase name="independent with 80 agents" classname="hub: independent" time="0">
          <skipped message="the cell exists only in the new results"/>
        </testcase>
      </testsuite>
    </testsuites>
    "#);
}

/// Validates `junit.xml` against `schema` with `xmllint`, which `.ci/run` installs.
fn validate(sandbox: &Sandbox, schema: &str) {
    let mut command = Command::new("xmllint");
    command.arg("--noout").arg("--schema").arg(repo_path("tests/data/junit").join(schema)).arg("junit.xml");
    let output = sandbox.isolate(command).output();
    let output = output.unwrap_or_else(|error| panic!("xmllint: {error}; install libxml2-utils"));
    assert!(output.status.success(), "{schema}: {}", String::from_utf8_lossy(&output.stderr));
}

#[test]
fn scenario_text_cannot_inject_github_workflow_commands() {
    let scenario = super::GOOD.replace("\"hub\"", "\"::error::x ##[error]y\"");
    let expectation = "[[expect]]\nmetric = 'hub CPU'\ntopology = '::error::x ##[error]y'\nat_most = '1 %'\n";
    let sandbox = Sandbox::with(format!("question = ' ::warning::q'\n{scenario}{expectation}"));
    let commands: [&[&str]; 6] = [
        &["run", "scenario.toml", "--out", "base"],
        &["run", "scenario.toml", "--out", "new", "--format", "csv", "--set", "agent.send=20ms"],
        &["compare", "base", "new", "--markdown", "/dev/stdout"],
        &["find", "scenario.toml", "--agents-max", "10"],
        &["explain", "scenario.toml", "--agents", "5", "--no-sensitivity"],
        &["show", "scenario.toml"],
    ];
    let mut annotation_count = 0;
    for arguments in commands {
        let output = sandbox.command(arguments).env("GITHUB_ACTIONS", "true").output();
        let output = sandbox.capture(&output.expect("the program starts"));
        let text = output.stdout + &output.stderr;
        assert!(text.contains("error::x #♯["), "{arguments:?} prints the name: {text}");
        for line in text.lines().filter(|line| line.trim_start().starts_with("::") || line.contains("##[")) {
            let properties = line.strip_prefix("::error ").or(line.strip_prefix("::warning "));
            assert!(properties.is_some_and(|rest| rest.contains("title=")), "{arguments:?}: {line}");
            annotation_count += 1;
        }
    }
    assert!(annotation_count > 0, "the failed expectation is annotated");
}

/// Two kinds of work, whose names are Markdown, HTML and two spaces.
const KINDS: &str = r#"
agents = [20]
replicates = 2
duration = "5 min"
warm_up = "30 s"
ceiling = { precision = "10 %", events_max = 100000 }
[workload]
arrivals.poisson.rate = "40 /min"
kind = [{ name = "a|b  `c`", share = 3, solve = "15 s" }, { name = "<b>*日本*", share = 1, solve = "5 s" }]
[[topology]]
name = "workers"
[topology.coordination.work_queue]
"#;

#[test]
fn a_table_keeps_its_columns_in_the_summary() {
    let rows = [
        "| --- | ---: | ---: |",
        r"| of kind \`a\|b  \`c\`\` | 0 % | 15 s |",
        r"| of kind \`&lt;b&gt;\*日本\*\` | 0 % | 5 s |",
    ];
    let table = format!("| fail | p95 latency |\n{}\n", rows.join("\n"));
    for command in [["run", "--require=latency < 20 s"], ["plan", "--scale=1.1"]] {
        let sandbox = Sandbox::with(KINDS);
        let mut program = sandbox.command(&[command[0], "scenario.toml", command[1]]);
        let output = program.env("GITHUB_STEP_SUMMARY", "summary.md").output().expect("the program starts");
        let summary = fs::read_to_string(sandbox.path("summary.md")).unwrap_or_else(|_| panic!("{output:?}"));
        assert!(summary.contains("\n\n| with ") && summary.contains(&table), "{summary}");
    }
}
