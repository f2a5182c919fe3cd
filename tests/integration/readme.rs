//! Readme: what the README and the pages under docs/ show is what the program prints today, and nothing is left out.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use crate::sweep::of_package;

fn text(path: &str) -> String {
    fs::read_to_string(of_package(path)).unwrap_or_else(|error| panic!("{path}: {error}"))
}

/// What the program prints when it is called like that, without a scenario.
fn printed(arguments: &[&str]) -> String {
    let output =
        Command::new(env!("CARGO_BIN_EXE_ceiling")).args(arguments).output().expect("the program starts");
    assert!(output.status.success(), "{arguments:?}");
    String::from_utf8(output.stdout).expect("it speaks UTF-8")
}

#[test]
fn their_tables_are_those_of_the_results() {
    assert!(text("docs/explanation/ceilings.md").contains(&text("results/hub_ceiling_ceilings/table.txt")));
    let printed = text("results/coordination_ceiling/table.txt");
    let (screen, _) = printed.split_once("`--verbose`").expect("the short output comes first");
    assert!(text("README.md").contains(screen), "README.md shows\n{screen}");
}

#[test]
fn the_scenario_is_the_one_that_init_writes() {
    let starter = text("crates/report/src/session/starter.toml");
    let shown = starter.split_once("\n\n").expect("a head and a body").1;
    assert!(text("docs/reference/scenarios.md").contains(shown));
}

#[test]
fn mistakes_are_told_as_shown() {
    let checked = Command::new(env!("CARGO_BIN_EXE_ceiling"))
        .args(["check", "readme.toml"])
        .current_dir(of_package("tests/data/bad"))
        .output()
        .expect("the program starts");
    assert_eq!(checked.status.code(), Some(65));
    let told = String::from_utf8(checked.stderr).expect("it speaks UTF-8");
    let told: Vec<&str> = told.lines().map(str::trim_end).collect();
    assert!(text("docs/reference/scenarios.md").contains(told.join("\n").trim_end()), "{}", told.join("\n"));
}

#[test]
fn the_commands_name_what_is_there() {
    let readme = text("README.md");
    for command in ["\ncargo run --release -- run scenarios/coordination_ceiling.toml ", "\ncargo test "] {
        assert!(readme.contains(command), "{command}");
    }
    for path in [
        "scenarios/coordination_ceiling.toml",
        "scenarios/azure_replay.toml",
        "tests/all",
        "scenarios/oracles",
    ] {
        assert!(of_package(path).exists(), "{path}");
    }
    assert!(
        text("docs/how-to/replay-a-request-log.md")
            .contains("ceiling run scenarios/azure_replay.toml --trace ")
    );
    assert!(text(".ci/run").contains("\ncargo test\n"));
}

#[test]
fn every_key_of_a_scenario_has_its_place() {
    let schema: serde_json::Value = serde_json::from_str(&printed(&["schema"])).expect("it is JSON");
    let definitions = schema["definitions"].as_object().expect("kinds of tables").values();
    let tables = definitions.chain([&schema]).filter_map(|table| table["properties"].as_object());
    let keys: Vec<&String> = tables.flat_map(serde_json::Map::keys).collect();
    assert!(keys.len() > 150, "{keys:?}");
    let pages = ["scenarios", "results", "ceilings", "traces"].map(|page| text(&format!("docs/{page}.md")));
    let is_told = |key: &str| pages.iter().any(|page| names(page).any(|name| name == key));
    let left_out: Vec<&&String> = keys.iter().filter(|key| !is_told(key)).collect();
    assert!(left_out.is_empty(), "{left_out:?}");
}

/// All words of a page.
fn names(page: &str) -> impl Iterator<Item = &str> {
    page.split(|letter: char| !letter.is_ascii_alphanumeric() && letter != '_')
}

#[test]
fn every_metric_is_defined() {
    let page = text("docs/explanation/model.md");
    let list = printed(&["list", "metrics"]);
    let metrics =
        list.lines().filter_map(|line| line.strip_prefix("  ")?.split_once(" [").map(|parts| parts.0));
    let metrics: Vec<&str> = metrics.filter(|metric| !metric.starts_with(' ')).collect();
    assert!(metrics.len() > 50, "{metrics:?}");
    // Means and percentiles of one thing share a line.
    let is_defined = |metric: &str| {
        let family = metric.rsplit_once('_').map_or(metric, |(family, _)| family);
        page.contains(&format!("`{metric}`")) || page.contains(&format!("`{family}_…`"))
    };
    let left_out: Vec<&&str> = metrics.iter().filter(|metric| !is_defined(metric)).collect();
    assert!(left_out.is_empty(), "{left_out:?}");
}

#[test]
fn every_scenario_is_listed() {
    let list = text("scenarios/README.md");
    for entry in fs::read_dir(of_package("scenarios")).expect("scenarios are shipped") {
        let name = entry.expect("it can be read").file_name().into_string().expect("names are text");
        assert!(!name.ends_with(".toml") || list.contains(&format!("({name})")), "{name}");
    }
}

/// All pages of the package.
pub(crate) fn pages() -> Vec<PathBuf> {
    let folders = ["", "docs", "docs/how-to", "docs/reference", "docs/explanation", "scenarios", "results"]
        .map(of_package);
    let entries = folders.iter().flat_map(|folder| fs::read_dir(folder).expect("the folder is there"));
    let paths = entries.map(|entry| entry.expect("it can be read").path());
    paths.filter(|path| path.extension().is_some_and(|extension| extension == "md")).collect()
}

/// Where the links and images of a page lead, blocks of code left out.
pub(crate) fn links(page: &str) -> Vec<&str> {
    let prose = page.split("```").step_by(2);
    let targets = prose.flat_map(|text| text.split("](").skip(1));
    targets.filter_map(|rest| rest.split_once(')').map(|(target, _)| target)).collect()
}

/// The anchor that GitHub gives a heading.
fn anchor(heading: &str) -> String {
    let letters = heading.trim_start_matches('#').trim().to_lowercase();
    let kept = letters.chars().filter(|letter| letter.is_alphanumeric() || matches!(letter, ' ' | '-' | '_'));
    kept.map(|letter| if letter == ' ' { '-' } else { letter }).collect()
}

#[test]
fn links_lead_somewhere() {
    let pages = pages();
    assert!(pages.len() > 15, "{pages:?}");
    for page in pages {
        let text = fs::read_to_string(&page).expect("it can be read");
        for link in links(&text).into_iter().filter(|link| !link.contains("://")) {
            let (path, heading) = link.split_once('#').unwrap_or((link, ""));
            let folder = page.parent().unwrap_or(Path::new(""));
            let target = if path.is_empty() { page.clone() } else { folder.join(path) };
            assert!(target.exists(), "{}: {link}", page.display());
            let has_heading = || {
                let text = fs::read_to_string(&target).expect("it can be read");
                text.lines().any(|line| line.starts_with('#') && anchor(line) == heading)
            };
            assert!(heading.is_empty() || has_heading(), "{}: {link}", page.display());
        }
    }
}
