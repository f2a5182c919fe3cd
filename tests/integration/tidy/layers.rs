//! Checks the crates and their directories against the tree in ARCHITECTURE.md.
//!
//! A *layer* is an entry of that tree: a crate, a directory or a file. It may use only those of its siblings that are
//! listed before it.

use std::collections::BTreeMap;
use std::fs;

use ceiling_testing::in_repository;

use super::paths::{module, used_paths};
use super::{SourceFile, assert_none, files};

/// The most re-exports through which a path is followed.
const ALIAS_DEPTH_MAX: usize = 8;

/// An entry of the tree.
struct Layer {
    /// The path in the repository, such as `crates/core/` or `crates/core/src/kernel/`.
    path: String,
    /// The directory that contains it and its siblings, such as `crates/` or `crates/core/src/`.
    parent: String,
}

/// Returns the layers in the order in which ARCHITECTURE.md lists them.
fn layers() -> Vec<Layer> {
    parse_layers(&fs::read_to_string(in_repository("ARCHITECTURE.md")).expect("ARCHITECTURE.md exists"))
}

fn parse_layers(text: &str) -> Vec<Layer> {
    let mut layers = Vec::new();
    // By depth: the directory that contains the next entry.
    let mut parents = vec![String::new()];
    for line in text.lines().skip_while(|line| *line != "crates/").take_while(|line| *line != "```") {
        let name = line.split_whitespace().next().unwrap_or_default();
        if !name.ends_with('/') && !name.ends_with(".rs") {
            continue;
        }
        parents.truncate((line.len() - line.trim_start().len()) / 2 + 1);
        let parent = parents.last().expect("the root is never removed").clone();
        let path = format!("{parent}{name}");
        parents.push(if parent == "crates/" { format!("{path}src/") } else { path.clone() });
        layers.push(Layer { path, parent });
    }
    assert!(!layers.is_empty(), "the text has no tree that starts with `crates/`");
    layers
}

/// Splits a path below `src/` into the directory of its package and its module.
fn package_and_module(path: &str) -> Option<(&str, Vec<String>)> {
    path.split_once("src/").map(|(package, rest)| (package, module(rest)))
}

/// Describes each path in `files` that leads to a later layer of the same crate, also through re-exports.
fn uses_of_later_layers(layers: &[Layer], files: &[SourceFile]) -> Vec<String> {
    let located = files.iter().filter_map(|file| Some((file, package_and_module(&file.name)?)));
    let parsed: Vec<_> = located.map(|(file, location)| (file, location, used_paths(file))).collect();
    let mut aliases = BTreeMap::new();
    for (_, (package, _), paths) in &parsed {
        aliases.extend(paths.iter().filter_map(|path| Some(((*package, path.alias.clone()?), &path.target))));
    }
    let modules: Vec<_> = layers.iter().map(|layer| package_and_module(&layer.path)).collect();
    let containing = |package: &str, path: &[String]| -> Vec<usize> {
        let contains = |(own, module): &(&str, Vec<String>)| *own == package && path.starts_with(module);
        (0..layers.len()).filter(|index| modules[*index].as_ref().is_some_and(contains)).collect()
    };
    let mut violations = Vec::new();
    for (file, (package, module), paths) in &parsed {
        let own = containing(package, module);
        let is_later =
            |used: &usize| own.iter().any(|own| own < used && layers[*own].parent == layers[*used].parent);
        let follow = |path: &Vec<String>| {
            (1..=path.len()).find_map(|length| {
                let target = aliases.get(&(*package, path[..length].to_vec()))?;
                Some([target, &path[length..]].concat())
            })
        };
        for path in paths {
            let targets = std::iter::successors(Some(path.target.clone()), follow).take(ALIAS_DEPTH_MAX);
            if let Some(used) = targets.flat_map(|target| containing(package, &target)).find(is_later) {
                violations.push(format!("{}:{} uses {}", file.name, path.line_number, layers[used].path));
            }
        }
    }
    violations
}

#[test]
fn a_layer_uses_only_layers_listed_before_it() {
    assert_none(uses_of_later_layers(&layers(), &files(&["src", "crates"])));
}

#[test]
fn a_crate_depends_only_on_crates_listed_before_it() {
    let crates: Vec<Layer> = layers().into_iter().filter(|layer| layer.parent == "crates/").collect();
    let mut violations = Vec::new();
    for (index, layer) in crates.iter().enumerate() {
        let manifest = fs::read_to_string(in_repository(&layer.path).join("Cargo.toml"));
        let manifest = manifest.unwrap_or_else(|error| panic!("{}Cargo.toml: {error}", layer.path));
        let names =
            manifest.lines().filter_map(|line| line.strip_prefix("ceiling-")?.split(['.', ' ']).next());
        let paths = names.map(|name| format!("crates/{}/", name.replace('-', "_")));
        let later = paths.filter(|path| crates[..index].iter().all(|earlier| earlier.path != *path));
        violations.extend(later.map(|path| format!("{} depends on {path}", layer.path)));
    }
    assert_none(violations);
}

#[test]
fn every_layer_exists_and_all_directories_next_to_it_are_listed() {
    let layers = layers();
    let missing = layers.iter().filter(|layer| !in_repository(&layer.path).exists());
    let mut violations: Vec<String> = missing.map(|layer| format!("{} does not exist", layer.path)).collect();
    for file in files(&["src", "crates"]) {
        let directories = layers.iter().filter(|layer| !layer.parent.is_empty()).filter_map(|layer| {
            let (name, _) = file.name.strip_prefix(&layer.parent)?.split_once('/')?;
            Some(format!("{}{name}/", layer.parent))
        });
        let unlisted = directories.filter(|path| layers.iter().all(|layer| layer.path != *path));
        violations.extend(unlisted.map(|path| format!("{path} is not listed")));
    }
    violations.dedup();
    assert_none(violations);
}

#[test]
fn a_later_layer_is_found_by_any_path_and_only_in_its_own_crate() {
    let tree = "crates/\n  a/\n    low/\n      one/\n      two/\n    high/\n  b/\n    high/\n    low/\n```";
    let files = [
        ("crates/a/src/lib.rs", "pub use self::high::High;"),
        ("crates/a/src/high/mod.rs", "use crate::low::Low;"),
        ("crates/a/src/low.rs", "use super::high;"),
        ("crates/a/src/low/one/x.rs", "use super::super::two;\nuse crate::High;\nuse super::high;"),
        ("crates/b/src/low/mod.rs", "use crate::high::High;"),
    ];
    let files = files.map(|(name, text)| SourceFile { name: name.to_owned(), text: text.to_owned() });
    assert_eq!(
        uses_of_later_layers(&parse_layers(tree), &files),
        [
            "crates/a/src/low.rs:1 uses crates/a/src/high/",
            "crates/a/src/low/one/x.rs:1 uses crates/a/src/low/two/",
            "crates/a/src/low/one/x.rs:2 uses crates/a/src/high/",
        ]
    );
}
