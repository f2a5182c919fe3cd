//! Damaged: a record with any bytes changed gives a valid scenario or a message.

use ceiling_import::Import;
use ceiling_report::session::Study;

use crate::generator::Chance;
use crate::helpers::Files;
use crate::samples;

const PIECES: [&str; 10] = ["", "\n", ",", "\"", "-", ".", "0", "99999", "1e999", "18446744073709551616"];

fn is_read(bytes: &[u8]) -> bool {
    let files = Files::of(&[("record", bytes)]);
    let Ok(imported) = Import::default().with_holdout(0.0).run(&files.paths, &[], "times.csv") else {
        return false;
    };
    let folder = files.folder.path();
    std::fs::write(folder.join("times.csv"), &imported.scenario.table).expect("the folder is ours");
    if let Err(error) = Study::from_text(&imported.scenario.text, folder) {
        panic!("{error}\nof\n{}", String::from_utf8_lossy(bytes));
    }
    true
}

#[test]
fn any_change_has_an_answer() {
    let mut chance = Chance(6);
    let mut below = |limit: usize| (chance.uniform() * limit as f64) as usize;
    for sample in samples::records() {
        assert!(is_read(&sample), "{}", String::from_utf8_lossy(&sample));
        for _ in 0..150 {
            let mut bytes = sample.clone();
            for _ in 0..=below(3) {
                let start = below(bytes.len());
                let end = (start + below(4)).min(bytes.len());
                bytes.splice(start..end, PIECES[below(PIECES.len())].bytes());
            }
            is_read(&bytes);
        }
    }
}
