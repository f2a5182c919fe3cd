//! Checks which packages each build compiles. `tests/lean` runs the command without the trace tools.

use std::collections::BTreeSet;
use std::process::Command;

use ceiling_testing::in_repository;

/// Returns each package that `cargo tree` lists with `arguments`, as its name, version and features.
fn packages(arguments: &str) -> BTreeSet<String> {
    let output = Command::new(env!("CARGO"))
        .args(["tree", "--locked", "--prefix", "none", "--format", "{p} [{f}]"])
        .args(arguments.split(' '))
        .current_dir(in_repository(""))
        .output()
        .expect("cargo starts");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let text = String::from_utf8(output.stdout).expect("the output is UTF-8");
    text.lines().map(|line| line.trim_end_matches(" (*)").to_owned()).collect()
}

/// Returns those of `names` that the library compiles with only `features`.
fn compiled<'a>(features: &str, names: &[&'a str]) -> Vec<&'a str> {
    let all = packages(&format!(
        "--package coordination-ceiling --edges normal --no-default-features --features {features}"
    ));
    let is_compiled = |name: &&str| all.iter().any(|package| package.starts_with(&format!("{name} ")));
    names.iter().copied().filter(is_compiled).collect()
}

#[test]
fn cargo_test_reuses_the_build_of_cargo_run() {
    let of_run = packages("--edges normal,build");
    assert!(of_run.len() > 100, "{of_run:?}");
    let of_test = packages("--edges normal,build,dev");
    let compiled_twice: Vec<&String> = of_run.difference(&of_test).collect();
    assert!(compiled_twice.is_empty(), "a dependency of the tests adds features to {compiled_twice:?}");
}

#[test]
fn the_command_and_its_charts_need_no_trace_tool() {
    let names = ["clap", "plotters", "resvg", "ceiling-import", "calamine", "prost", "ureq"];
    assert_eq!(compiled("drawing", &names), ["clap", "plotters", "resvg"]);
}

#[test]
fn the_released_features_keep_their_packages() {
    let names = ["ceiling-report", "clap", "calamine", "ureq", "plotters", "resvg"];
    assert_eq!(compiled("search", &names), names[..1]);
    assert_eq!(compiled("cli", &names), names[..4]);
    assert_eq!(compiled("charts", &names), names);
}
