//! Tests of `ceiling import` together with the commands that write its input and read its output.

#[expect(dead_code, reason = "the tests of ceiling-import use the rest")]
#[path = "../../../crates/import/tests/import/generator.rs"]
mod generator;
#[expect(dead_code, reason = "the tests of ceiling-import use the rest")]
#[path = "../../../crates/import/tests/import/helpers.rs"]
mod helpers;
mod library;
#[path = "../../../crates/import/tests/import/office_log.rs"]
mod office_log;
mod replays;
mod round_trip;
mod teams;

use self::helpers::{Files, imported};
use self::office_log::{log, office};

#[test]
fn find_sizes_an_imported_worker_pool_for_the_peak_load() {
    let scenario = imported(log(60.0, 1, office)).scenario;
    let files =
        Files::of(&[("day.toml", scenario.text.as_bytes()), ("times.csv", scenario.table.as_bytes())]);
    let output = crate::program()
        .args(["find", "day.toml", "--quiet", "--precision", "0.05", "--agents-max", "20"])
        .current_dir(files.directory.path())
        .output()
        .expect("the program starts");
    // The peak needs 130 /h × 2 min ÷ 80 % = 5.4 workers. The mean load would need only 1.5.
    assert!(String::from_utf8_lossy(&output.stdout).contains("needs 6 agents"), "{output:?}");
}
