//! Checks that the root package exports only released names.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use ceiling_testing::in_repository;

/// Public items of hidden modules that only the project's own tests call.
const EXCEPTIONS: [&str; 2] = ["DrawnFiles", "scenario_texts"];

fn sources(directory: &Path) -> Vec<(String, String)> {
    let paths =
        fs::read_dir(directory).expect("the directory exists").map(|entry| entry.expect("an entry").path());
    let read = |path: &Path| (path.display().to_string(), fs::read_to_string(path).expect("source is UTF-8"));
    paths.flat_map(|path| if path.is_dir() { sources(&path) } else { vec![read(&path)] }).collect()
}

/// The names of all released items, and of the modules among them.
fn released() -> (BTreeSet<String>, BTreeSet<String>) {
    let files = ["", "0.2.0/", "0.3.0/", "0.4.0/", "0.5.0/"]
        .map(|release| format!("tests/released/{release}surface.rs"));
    let text = files.map(|file| fs::read_to_string(in_repository(&file)).expect("the file exists")).concat();
    let paths = text.lines().filter_map(|line| line.strip_prefix("use c::")?.strip_suffix(" as _;"));
    let (mut names, mut modules) = (BTreeSet::new(), BTreeSet::new());
    for path in paths {
        let mut segments = path.rsplit("::").map(str::to_owned);
        names.extend(segments.next());
        modules.extend(segments);
    }
    (names, modules)
}

/// Describes each re-export in `text` through which an item could become public without being released.
fn leaks(text: &str, (names, modules): &(BTreeSet<String>, BTreeSet<String>)) -> Vec<String> {
    let code: Vec<&str> = text.lines().map(str::trim).filter(|line| !line.starts_with("//")).collect();
    let code = code.join(" ");
    let mut leaks = Vec::new();
    for declaration in code.split("pub use ").skip(1).filter_map(|rest| rest.split(';').next()) {
        // That crate is released as a whole.
        if declaration == "ceiling_outcome as outcome" {
            continue;
        }
        for member in declaration.split([',', '{', '}']).map(str::trim) {
            let name = member.rsplit([':', ' ']).next().unwrap_or_default();
            let is_released = name.is_empty() || names.contains(name) || EXCEPTIONS.contains(&name);
            // A module of another crate would bring all its future items along.
            let is_whole_module = declaration.starts_with("ceiling_") && modules.contains(name);
            if !is_released || is_whole_module {
                leaks.push(format!("`{name}` in `pub use {declaration}`"));
            }
        }
    }
    leaks
}

#[test]
fn the_root_package_exports_only_released_names() {
    let released = released();
    let is_private = |name: &str| name.contains("/src/cli/") && !name.ends_with("/cli/mod.rs");
    let all = sources(&in_repository("src"));
    let public = all.iter().filter(|(name, _)| !is_private(name));
    let found: Vec<String> = public.flat_map(|(_, text)| leaks(text, &released)).collect();
    assert!(found.is_empty(), "{}", found.join("\n"));
}

#[test]
fn globs_modules_and_new_names_count_as_leaks() {
    let released = released();
    for leak in [
        "ceiling_scenario::*",
        "ceiling_core::{kernel}",
        "ceiling_sim::{Trace, Novel}",
        "ceiling_sim",
        "a::internal",
    ] {
        assert_eq!(leaks(&format!("pub use {leak};"), &released).len(), 1, "{leak}");
    }
    assert!(leaks("pub use ceiling_model::learning::{Gossip, None as NoLearning};", &released).is_empty());
}

#[test]
fn the_frozen_modules_declare_only_released_items() {
    let (names, _) = released();
    let mut found = Vec::new();
    for (file, text) in ["src/released", "src/session"].iter().flat_map(|path| sources(&in_repository(path)))
    {
        let items = text.lines().filter_map(|line| line.strip_prefix("pub ")?.split_once(' '));
        let declared = items.filter(|(keyword, _)| *keyword != "use").map(|(_, rest)| {
            rest.split(|character: char| !character.is_alphanumeric() && character != '_')
                .next()
                .unwrap_or_default()
        });
        found.extend(declared.filter(|name| !names.contains(*name)).map(|name| format!("{file}: {name}")));
    }
    assert!(found.is_empty(), "{}", found.join("\n"));
}
