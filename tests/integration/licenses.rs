//! Checks that the Python wheel includes the licenses of the fonts and scripts that the program embeds.

use std::fs;

use ceiling_testing::in_repository;

const FONTS: &str = "crates/charts/src/fonts";
const SCRIPTS: &str = "crates/report/src/page/assets/licenses";

fn text(path: &str) -> String {
    fs::read_to_string(in_repository(path)).unwrap_or_else(|error| panic!("{path}: {error}"))
}

#[test]
fn the_wheel_includes_the_license_files() {
    let project: toml::Table = text("pyproject.toml").parse().expect("pyproject.toml is valid TOML");
    let patterns = project["project"]["license-files"].as_array().expect("a list of patterns");
    for pattern in ["LICENSE".to_owned(), format!("{FONTS}/*.txt"), format!("{SCRIPTS}/*.txt")] {
        assert!(patterns.iter().any(|listed| listed.as_str() == Some(&pattern)), "{pattern}");
    }
}

#[test]
fn every_font_has_a_license() {
    for entry in fs::read_dir(in_repository(FONTS)).expect("the fonts exist") {
        let name =
            entry.expect("the entry can be read").file_name().into_string().expect("the name is UTF-8");
        let license = match name.as_str() {
            _ if name.ends_with(".txt") => continue,
            _ if name.starts_with("Inter-") => "OFL.txt",
            _ if name.starts_with("DejaVu") => "DejaVu-LICENSE.txt",
            _ => panic!("{name} has no license"),
        };
        assert!(
            text(&format!("{FONTS}/{license}")).contains("Copyright") && text("LICENSE").contains(license)
        );
    }
}

#[test]
fn every_bundled_package_has_a_license() {
    let lock: serde_json::Value =
        serde_json::from_str(&text("web/package-lock.json")).expect("the lock file is valid JSON");
    let packages = lock["packages"].as_object().expect("the lock file lists packages");
    let at_run_time = packages.iter().filter(|(_, package)| package["dev"] != true);
    let names = at_run_time.filter_map(|(path, _)| path.rsplit_once("node_modules/").map(|(_, name)| name));
    // d3-dsv is a development dependency, but the script imports it.
    for name in names.chain(["d3-dsv"]) {
        assert!(
            !text(&format!("{SCRIPTS}/{name}-LICENSE.txt")).is_empty()
                && text("LICENSE").to_lowercase().contains(name),
            "{name}"
        );
    }
    assert!(text(&format!("{SCRIPTS}/echarts-NOTICE.txt")).starts_with("Apache ECharts"));
    assert!(text(&format!("{SCRIPTS}/echarts-LICENSE-d3.txt")).contains("Mike Bostock"));
}
