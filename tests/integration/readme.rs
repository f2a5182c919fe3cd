//! Checks that the README and `docs/` match the program's current output, cover every key and metric, and have no
//! broken links.

use std::fs;
use std::path::{Path, PathBuf};

use ceiling_testing::in_repository;

fn text(path: &str) -> String {
    fs::read_to_string(in_repository(path)).unwrap_or_else(|error| panic!("{path}: {error}"))
}

/// Runs the program with `arguments`, and returns its stdout.
fn printed(arguments: &[&str]) -> String {
    let output = crate::program().args(arguments).output().expect("the program starts");
    assert!(output.status.success(), "{arguments:?}");
    String::from_utf8(output.stdout).expect("the output is UTF-8")
}

#[test]
fn documented_tables_match_the_committed_results() {
    assert!(text("docs/explanation/ceilings.md").contains(&text("results/hub_ceiling_ceilings/table.txt")));
}

#[test]
fn the_reference_shows_the_scenario_that_init_writes() {
    let starter = text("crates/report/src/outputs/starter.toml");
    let shown = starter.split_once("\n\n").expect("a blank line follows the header comment").1;
    assert!(text("docs/reference/scenarios.md").contains(shown));
}

#[test]
fn the_reference_shows_the_actual_error_messages() {
    let checked = crate::program()
        .args(["check", "readme.toml"])
        .current_dir(in_repository("tests/data/bad"))
        .output()
        .expect("the program starts");
    assert_eq!(checked.status.code(), Some(65));
    let stderr = String::from_utf8(checked.stderr).expect("the output is UTF-8");
    let stderr: Vec<&str> = stderr.lines().map(str::trim_end).collect();
    assert!(
        text("docs/reference/scenarios.md").contains(stderr.join("\n").trim_end()),
        "{}",
        stderr.join("\n")
    );
}

#[test]
fn documented_commands_refer_to_existing_files() {
    let readme = text("README.md");
    for command in ["\ncargo run -- run scenarios/coordination_ceiling.toml ", "\ncargo test "] {
        assert!(readme.contains(command), "{command}");
    }
    for path in [
        "scenarios/coordination_ceiling.toml",
        "scenarios/examples/azure_replay.toml",
        "tests/all",
        "scenarios/oracles",
    ] {
        assert!(in_repository(path).exists(), "{path}");
    }
    assert!(
        text("docs/how-to/import-your-system.md")
            .contains("ceiling run scenarios/examples/azure_replay.toml --trace ")
    );
    assert!(text(".ci/run").contains("\ncargo test\n"));
}

#[test]
fn every_scenario_key_is_documented() {
    let schema: serde_json::Value = serde_json::from_str(&printed(&["schema"])).expect("the schema is JSON");
    let definitions = schema["definitions"].as_object().expect("the schema has definitions").values();
    let tables = definitions.chain([&schema]).filter_map(|table| table["properties"].as_object());
    let keys: Vec<&String> = tables.flat_map(serde_json::Map::keys).collect();
    assert!(keys.len() > 150, "{keys:?}");
    let page = text("docs/reference/keys.md");
    let is_documented = |key: &str| identifiers(&page).any(|name| name == key);
    let undocumented: Vec<&&String> = keys.iter().filter(|key| !is_documented(key)).collect();
    assert!(undocumented.is_empty(), "undocumented keys: {undocumented:?}");
}

/// Splits a page into identifiers.
fn identifiers(page: &str) -> impl Iterator<Item = &str> {
    page.split(|character: char| !character.is_ascii_alphanumeric() && character != '_')
}

#[test]
fn every_metric_is_documented() {
    let page = text("docs/reference/metrics.md");
    let list = printed(&["list", "metrics"]);
    let metrics =
        list.lines().filter_map(|line| line.strip_prefix("  ")?.split_once(" [").map(|parts| parts.0));
    let metrics: Vec<&str> = metrics.filter(|metric| !metric.starts_with(' ')).collect();
    assert!(metrics.len() > 50, "{metrics:?}");
    let is_defined = |metric: &str| page.contains(&format!("`{metric}`"));
    let undocumented: Vec<&&str> = metrics.iter().filter(|metric| !is_defined(metric)).collect();
    assert!(undocumented.is_empty(), "undocumented metrics: {undocumented:?}");
}

#[test]
fn every_scenario_is_listed() {
    let list = text("scenarios/README.md");
    for name in crate::shipped::names() {
        assert!(list.contains(&format!("[{name}](")), "{name}");
    }
}

/// Returns the paths of the documentation pages.
pub(crate) fn pages() -> Vec<PathBuf> {
    let directories =
        ["", "docs", "docs/how-to", "docs/reference", "docs/explanation", "scenarios", "results"]
            .map(in_repository);
    let entries =
        directories.iter().flat_map(|directory| fs::read_dir(directory).expect("the directory exists"));
    let paths = entries.map(|entry| entry.expect("the entry can be read").path());
    paths.filter(|path| path.extension().is_some_and(|extension| extension == "md")).collect()
}

/// Returns the targets of a page's links and images, ignoring code blocks.
pub(crate) fn links(page: &str) -> Vec<&str> {
    let prose = page.split("```").step_by(2);
    let targets = prose.flat_map(|text| text.split("](").skip(1));
    targets.filter_map(|rest| rest.split_once(')').map(|(target, _)| target)).collect()
}

/// The anchor that GitHub gives a heading.
fn anchor(heading: &str) -> String {
    let lowercase = heading.trim_start_matches('#').trim().to_lowercase();
    let kept = lowercase
        .chars()
        .filter(|character| character.is_alphanumeric() || matches!(character, ' ' | '-' | '_'));
    kept.map(|character| if character == ' ' { '-' } else { character }).collect()
}

#[test]
fn every_relative_link_resolves() {
    let pages = pages();
    assert!(pages.len() > 15, "{pages:?}");
    for page in pages {
        let text = fs::read_to_string(&page).expect("the page can be read");
        for link in links(&text).into_iter().filter(|link| !link.contains("://")) {
            let (path, heading) = link.split_once('#').unwrap_or((link, ""));
            let directory = page.parent().unwrap_or(Path::new(""));
            let target = if path.is_empty() { page.clone() } else { directory.join(path) };
            assert!(target.exists(), "{}: {link}", page.display());
            let has_heading = || {
                let text = fs::read_to_string(&target).expect("the link target can be read");
                text.lines().any(|line| line.starts_with('#') && anchor(line) == heading)
            };
            assert!(heading.is_empty() || has_heading(), "{}: {link}", page.display());
        }
    }
}
