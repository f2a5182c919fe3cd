//! Tests that corrupted input produces either a valid scenario or an error, and never a panic.
//!
//! `READERS_FILE_COUNT` raises the number of mutations of each sample in the full form.

use ceiling_experiment::run::Study;
use ceiling_import::Import;
use ceiling_testing::{record, sized, two_forms};

use crate::conformance::{protobuf, workbook, zstd};
use crate::generator::Rng;
use crate::helpers::Files;
use crate::known_system::{documents, json_lines};
use crate::samples;

const REPLACEMENTS: [&str; 10] =
    ["", "\n", ",", "\"", "-", ".", "0", "99999", "1e999", "18446744073709551616"];

fn imports_successfully(bytes: &[u8]) -> bool {
    let files = Files::of(&[("record", bytes)]);
    let Ok(imported) = Import::default().with_holdout(0.0).run(&files.paths, &[], "times.csv") else {
        return false;
    };
    let directory = files.directory.path();
    std::fs::write(directory.join("times.csv"), &imported.scenario.table)
        .expect("the temporary directory is writable");
    if let Err(error) = Study::from_text(&imported.scenario.text, directory) {
        panic!("{error}\nof\n{}", String::from_utf8_lossy(bytes));
    }
    true
}

#[test]
fn corrupted_input_gives_a_valid_scenario_or_an_error() {
    two_forms!();
    let more = std::env::var("READERS_FILE_COUNT").map_or(0, |count| count.parse().expect("it is a number"));
    let count: usize = if sized(4, 100) == 100 { more.max(100) } else { 4 };
    let mut rng = Rng(6);
    let mut below = |limit: usize| (rng.uniform() * limit as f64) as usize;
    let all = documents(1, 2);
    let (otlp, rows) = (&all[0].1, &all[9].1);
    let packed = [protobuf(otlp, false), protobuf(otlp, true), zstd(&json_lines(rows)), workbook(rows)];
    let of_formats = all.iter().map(|(_, documents)| json_lines(documents).into_bytes());
    for sample in samples::records().into_iter().chain(of_formats).chain(packed) {
        assert!(imports_successfully(&sample), "{}", String::from_utf8_lossy(&sample));
        for _ in 0..count {
            let mut bytes = sample.clone();
            for _ in 0..=below(3) {
                let start = below(bytes.len());
                let end = (start + below(4)).min(bytes.len());
                bytes.splice(start..end, REPLACEMENTS[below(REPLACEMENTS.len())].bytes());
            }
            record(imports_successfully(&bytes));
        }
    }
}
