//! Code shared by the fuzz targets: the file readers and their seed corpora.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;

#[path = "../../crates/import/tests/import/samples.rs"]
mod import_samples;
#[path = "../../crates/import/tests/import/known_system.rs"]
mod known_system;
#[path = "../../tests/integration/readers/reading.rs"]
mod reading;
#[path = "../../tests/integration/readers/samples.rs"]
mod samples;

/// The temporary directory to which each input is written.
static DIRECTORY: LazyLock<PathBuf> = LazyLock::new(|| {
    let directory = std::env::temp_dir().join(format!("ceiling-fuzz-{}", std::process::id()));
    fs::create_dir_all(&directory).expect("the temporary directory can be created");
    directory
});

/// The readers of files that users or other processes may have modified.
#[derive(Clone, Copy, Debug)]
pub enum Reader {
    Scenario,
    Table,
    Results,
    RunCache,
    Import,
}

impl Reader {
    /// Writes valid sample files to the target's cargo-fuzz corpus.
    pub fn begin(self) {
        let here = Path::new(env!("CARGO_MANIFEST_DIR"));
        let (target, samples) = match self {
            Reader::Scenario => ("scenario", samples::scenarios(&here.join(".."))),
            Reader::Table => ("table", samples::tables()),
            Reader::Results => ("results", samples::results()),
            Reader::RunCache => ("run_cache", samples::run_cache()),
            Reader::Import => {
                let formats = known_system::documents(1, 2).into_iter();
                let of_formats = formats.map(|(_, all)| known_system::json_lines(&all).into_bytes()).collect();
                ("import", [samples::records(), import_samples::records(), of_formats].concat())
            }
        };
        let corpus = here.join("corpus").join(target);
        fs::create_dir_all(&corpus).expect("the corpus can be written to");
        for (index, sample) in samples.iter().enumerate() {
            fs::write(corpus.join(format!("sample-{index}")), sample).expect("the corpus can be written to");
        }
    }

    /// Passes `bytes` to the reader as the contents of a file.
    pub fn read(self, bytes: &[u8]) {
        match self {
            Reader::Scenario => reading::scenario(&DIRECTORY, bytes),
            Reader::Table => reading::table(bytes),
            Reader::Results => reading::results(&DIRECTORY, bytes),
            Reader::RunCache => reading::run_cache(&DIRECTORY, bytes),
            Reader::Import => reading::import(&DIRECTORY, bytes),
        };
    }
}
