//! `ceiling import` fits embedded queries, offers pairs to judge, and writes a scenario that runs.

use std::fs;

use ceiling_testing::{first_or_all, two_forms};
use insta::assert_snapshot;
use serde_json::json;

use super::population::{Row, direction, rows};
use super::{NO_SEARCH, Sandbox};

const IMPORT: [&str; 4] = ["import", "queries.jsonl", "--out", "mine.toml"];

fn sandbox(rows: &[Row], has_labels: bool) -> Sandbox {
    let line = |row: &Row| {
        let label = has_labels.then_some(&row.label);
        format!("{}\n", json!({ "text": row.text, "label": label, "embedding": row.embedding }))
    };
    let sandbox = Sandbox::with("");
    sandbox.write("queries.jsonl", rows.iter().map(line).collect::<String>());
    sandbox
}

fn read(sandbox: &Sandbox, name: &str) -> String {
    fs::read_to_string(sandbox.path(name)).expect("the file was written")
}

#[test]
fn labeled_queries_give_hits_and_wrong_hits_by_threshold() {
    let sandbox = sandbox(&rows(1_000, 1), true);
    assert_snapshot!(sandbox.ceiling(&IMPORT).data(), @"
    At a cosine of 0.85, 11 % of 1,000 queries match an earlier one; 0.9 % are identical to one. Wrong hits: 14 % (8.8 to 22).
    Input: embeddings of 32 values, with labels in `label` for 1,000 queries.

               sample:  1,000                               forecast: 10,000
    threshold  hits     fitted  wrong hits          judged  hits              fitted  wrong hits
    0.75       18 %     19 %    38 % (31 to 45)     180     44 % (33 to 55)   45 %    33 % (25 to 49)
    0.80       15 %     15 %    26 % (19 to 33)     153     40 % (29 to 52)   40 %    22 % (15 to 37)
    0.85       11 %     11 %    14 % (8.8 to 22)    112     33 % (22 to 44)   34 %    12 % (6.7 to 25)
    0.90       7.5 %    6.9 %   2.7 % (0.7 to 9.2)  75      26 % (16 to 37)   27 %    1.7 % (0.2 to 12)
    0.95       3.0 %    3.6 %   0 % (0 to 11)       30      14 % (6.1 to 24)  18 %    0.4 % (0 to 18)

    Hits are a fraction of the queries, starting with an empty store, and wrong hits a fraction of the hits.
    `fitted` has the hits of the scenario's queries. Parentheses give 95 % intervals.

    assumed:
      the queries are a random sample, with their repeats, of a population that does not change
      queries with a common label have the same answer; intents or topics overstate that
      the scenario's threshold, agent counts, durations and lifetime of an outcome; set your own

    next:
      ceiling run mine.toml
    ");
    let scenario = read(&sandbox, "mine.toml");
    assert!(scenario.contains("\nanswers = ") && scenario.contains("\nsample = 1000\n"), "{scenario}");
    assert_eq!(sandbox.names(""), ["mine.toml", "mine_import.json", "queries.jsonl", "scenario.toml"]);
}

#[test]
fn unlabeled_queries_have_unknown_wrong_hits_until_pairs_are_judged() {
    let sandbox = sandbox(&rows(1_000, 1), false);
    let printed = sandbox.ceiling(&IMPORT).data().to_owned();
    assert_snapshot!(printed, @"
    At a cosine of 0.85, 11 % of 1,000 queries match an earlier one; 0.9 % are identical to one. Wrong hits: unknown.
    Input: embeddings of 32 values, with no labels.

               sample:  1,000                       forecast: 10,000
    threshold  hits     fitted  wrong hits  judged  hits              fitted  wrong hits
    0.75       18 %     19 %    unknown     0       44 % (33 to 55)   45 %    unknown
    0.80       15 %     15 %    unknown     0       40 % (29 to 52)   40 %    unknown
    0.85       11 %     11 %    unknown     0       33 % (22 to 44)   34 %    unknown
    0.90       7.5 %    6.9 %   unknown     0       26 % (16 to 37)   27 %    unknown
    0.95       3.0 %    3.6 %   unknown     0       14 % (6.1 to 24)  18 %    unknown

    Hits are a fraction of the queries, starting with an empty store, and wrong hits a fraction of the hits.
    `fitted` has the hits of the scenario's queries. Parentheses give 95 % intervals.
    A hit is not a saving until it is known to be right: similar queries often have different answers.

    assumed:
      the queries are a random sample, with their repeats, of a population that does not change
      the scenario's threshold, agent counts, durations and lifetime of an outcome; set your own

    next:
      ceiling run mine.toml
    to estimate the wrong hits, write yes or no under `same_answer` for the 50 pairs in mine_pairs.csv, and then run:
      ceiling import queries.jsonl --judged mine_pairs.csv --out mine.toml --force
    ");
    assert!(!read(&sandbox, "mine.toml").contains("reach"));
    let judge = |line: &str| {
        let answers: Vec<&str> =
            line.split(',').filter_map(|text| Some(text.split_once(" wording")?.0)).collect();
        match answers[..] {
            [one, other] => format!("{}{line}\n", if one == other { "yes" } else { "no" }),
            _ => format!("{line}\n"),
        }
    };
    let judged: String = read(&sandbox, "mine_pairs.csv").lines().map(judge).collect();
    sandbox.write("mine_pairs.csv", &judged);
    let again = sandbox.ceiling(&[&IMPORT[..], &["--force"]].concat());
    assert!(again.stderr.contains("mine_pairs.csv already exists"), "{again:?}");
    assert_eq!(read(&sandbox, "mine_pairs.csv"), judged);
    let advised: Vec<&str> = printed.lines().last().unwrap().split_whitespace().skip(1).collect();
    let again = sandbox.ceiling(&advised);
    assert_snapshot!(again.data().split("\n\n").next().unwrap(), @"
    At a cosine of 0.85, 11 % of 1,000 queries match an earlier one; 0.9 % are identical to one. Wrong hits: 7.9 % (2.3 to 24).
    Input: embeddings of 32 values, with no labels, and 50 judged pairs.
    Warning: the wrong answers rest on 30 judgements, by which 2.3 % to 24 % of the hits at 0.85 are wrong. Label more queries for a narrower interval.
    ");
    let scenario = read(&sandbox, "mine.toml");
    assert!(scenario.contains("\nreach = ") && !scenario.contains("\nanswers = "), "{scenario}");
}

/// Runs the imported scenario with three agents, and returns a function from a metric to its mean with the shared store.
fn simulated(sandbox: &Sandbox) -> impl Fn(&str) -> Option<f64> + use<> {
    let run = sandbox
        .ceiling(&[&["run", "mine.toml", "--agents", "3", "--format", "csv"][..], &NO_SEARCH].concat());
    let table = run.data().to_owned();
    move |metric| {
        let mut rows = table.lines().map(|line| line.split(',').collect::<Vec<&str>>());
        rows.find(|row| row[0] == "shared store" && row[3] == metric)?[5].parse().ok()
    }
}

#[test]
fn the_scenario_runs_and_reports_only_what_the_queries_show() {
    two_forms!();
    for has_labels in first_or_all([true, false]) {
        let sandbox = sandbox(&rows(1_000, 1), has_labels);
        sandbox.ceiling(&IMPORT).data();
        let mean = simulated(&sandbox);
        // The store has about 180 outcomes, and the sample's 11 % are a mean over 0 to 900.
        assert!(
            mean("reuse_ratio").is_some_and(|reuse| (0.03..0.11).contains(&reuse)),
            "{:?}",
            mean("reuse_ratio")
        );
        for metric in ["wrong_by_reuse_ratio", "avoidable_work_ratio"] {
            assert_eq!(mean(metric).is_some(), has_labels, "{metric}");
        }
    }
}

#[test]
fn the_scenario_runs_without_hits_and_with_nearly_only_hits() {
    two_forms!();
    for (different_count, range) in first_or_all([(3, 0.9..1.01), (500, 0.0..0.01)]) {
        let row = |(row, index): (Row, u64)| Row { embedding: direction(index % different_count), ..row };
        let sandbox = sandbox(&rows(500, 1).into_iter().zip(0..).map(row).collect::<Vec<Row>>(), true);
        sandbox.ceiling(&IMPORT).data();
        let reuse = simulated(&sandbox)("reuse_ratio");
        assert!(reuse.is_some_and(|reuse| range.contains(&reuse)), "{reuse:?}");
    }
}

#[test]
fn an_import_of_queries_overwrites_nothing_without_force() {
    let sandbox = sandbox(&rows(100, 1), true);
    assert_snapshot!(sandbox.ceiling(&["import", "queries.jsonl", "--out", "scenario.toml"]).failure(), @"
    exit code: 74
    error: scenario.toml already exists
      = help: choose another path with `--out FILE`, or overwrite it with `--force`
    ");
}

#[test]
fn equal_embeddings_are_an_error() {
    let equal: Vec<Row> =
        rows(100, 1).into_iter().map(|row| Row { embedding: direction(1), ..row }).collect();
    let sandbox = sandbox(&equal, true);
    assert_snapshot!(sandbox.ceiling(&IMPORT).failure(), @"
    exit code: 65
    error: queries.jsonl: all queries have the same embedding
      = help: check that each query's own text is passed to the embedding model
    ");
    assert_eq!(sandbox.names(""), ["queries.jsonl", "scenario.toml"]);
}

#[test]
fn other_commands_advise_to_import_the_queries() {
    let sandbox = sandbox(&rows(100, 1), true);
    for command in ["run", "plan"] {
        let failure = sandbox.ceiling(&[command, "queries.jsonl"]).failure();
        assert!(failure.contains("`ceiling import FILE --out queries.toml`"), "{failure}");
    }
}
