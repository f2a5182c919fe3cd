//! `ceiling import` fits embedded queries, offers pairs to judge, and writes a scenario that runs.

use std::fs;

use insta::assert_snapshot;
use serde_json::json;

use super::Sandbox;
use super::population::{Row, direction, rows};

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
    assert_snapshot!(sandbox.ceiling(&IMPORT).data());
    assert_snapshot!(read(&sandbox, "mine.toml"));
    assert_eq!(sandbox.names(""), ["mine.toml", "mine_import.json", "queries.jsonl", "scenario.toml"]);
}

#[test]
fn unlabeled_queries_have_unknown_wrong_hits_until_pairs_are_judged() {
    let sandbox = sandbox(&rows(1_000, 1), false);
    let printed = sandbox.ceiling(&IMPORT).data().to_owned();
    assert_snapshot!(printed);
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
    assert_snapshot!(sandbox.ceiling(&advised).data());
    let scenario = read(&sandbox, "mine.toml");
    assert!(scenario.contains("\nreach = ") && !scenario.contains("\nanswers = "), "{scenario}");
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
