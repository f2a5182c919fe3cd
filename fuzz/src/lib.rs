//! What the fuzz targets share: the readers, and the files to begin with.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;

#[path = "../../tests/integration/import/samples.rs"]
mod import_samples;
#[path = "../../tests/integration/readers/reading.rs"]
mod reading;
#[path = "../../tests/integration/readers/samples.rs"]
mod samples;

/// The folder of the file that is being read.
static FOLDER: LazyLock<PathBuf> = LazyLock::new(|| {
    let folder = std::env::temp_dir().join(format!("ceiling-fuzz-{}", std::process::id()));
    fs::create_dir_all(&folder).expect("there is a place for temporary files");
    folder
});

/// The readers of files that people or other processes may have changed.
#[derive(Clone, Copy, Debug)]
pub enum Reader {
    Scenario,
    Table,
    Results,
    RunCache,
    Import,
}

impl Reader {
    /// Adds valid files to the corpus of its target, where cargo-fuzz looks for them.
    pub fn begin(self) {
        let here = Path::new(env!("CARGO_MANIFEST_DIR"));
        let (target, samples) = match self {
            Reader::Scenario => ("scenario", samples::scenarios(&here.join(".."))),
            Reader::Table => ("table", samples::tables()),
            Reader::Results => ("results", samples::results()),
            Reader::RunCache => ("run_cache", samples::run_cache()),
            Reader::Import => ("import", [samples::records(), import_samples::records()].concat()),
        };
        let corpus = here.join("corpus").join(target);
        fs::create_dir_all(&corpus).expect("the corpus can be written to");
        for (index, sample) in samples.iter().enumerate() {
            fs::write(corpus.join(format!("sample-{index}")), sample).expect("the corpus can be written to");
        }
    }

    /// Reads a file with these bytes.
    pub fn read(self, bytes: &[u8]) {
        match self {
            Reader::Scenario => reading::scenario(&FOLDER, bytes),
            Reader::Table => reading::table(bytes),
            Reader::Results => reading::results(&FOLDER, bytes),
            Reader::RunCache => reading::run_cache(&FOLDER, bytes),
            Reader::Import => reading::import(&FOLDER, bytes),
        };
    }
}
