//! The fingerprints of the quick forms, and the file that stores them.

use std::collections::BTreeMap;
use std::fmt;
use std::fs::File;
use std::io::{self, Seek, Write};
use std::path::PathBuf;

use crate::in_repository;

const HEADER: &str =
    "# Each long test, and the fingerprint of its quick form. Only `tests/long` writes a fingerprint.\n";

/// A 64-bit FNV-1a hash of a sequence of texts.
pub(crate) struct Fingerprint(u64);

impl Default for Fingerprint {
    fn default() -> Self {
        Fingerprint(0xcbf2_9ce4_8422_2325)
    }
}

impl Fingerprint {
    pub(crate) fn add(&mut self, text: &str) {
        // No UTF-8 text has the byte 0xff, so it separates the texts.
        for byte in text.bytes().chain([0xff]) {
            self.0 = (self.0 ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3);
        }
    }
}

impl fmt::Display for Fingerprint {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{:016x}", self.0)
    }
}

/// A file with a line for each long test: its name and its fingerprint. Tests run in parallel, so they lock it.
pub(crate) struct Fingerprints(PathBuf);

impl Fingerprints {
    pub(crate) fn of_repository() -> Fingerprints {
        Fingerprints(in_repository("tests/fingerprints.txt"))
    }

    pub(crate) fn get(&self, test: &str) -> Option<String> {
        let read = || {
            let file = File::open(&self.0)?;
            file.lock_shared()?;
            entries(&file)
        };
        read().unwrap_or_else(|error| panic!("{}: {error}", self.0.display())).remove(test)
    }

    pub(crate) fn set(&self, test: &str, fingerprint: &str) {
        let write = || {
            let mut file = File::options().read(true).write(true).open(&self.0)?;
            file.lock()?;
            let mut entries = entries(&file)?;
            entries.insert(test.to_owned(), fingerprint.to_owned());
            let lines = entries.iter().map(|(test, fingerprint)| format!("{test} {fingerprint}\n"));
            let text = HEADER.to_owned() + &lines.collect::<String>();
            file.rewind()?;
            file.write_all(text.as_bytes())?;
            file.set_len(text.len() as u64)
        };
        write().unwrap_or_else(|error| panic!("{}: {error}", self.0.display()));
    }
}

fn entries(file: &File) -> io::Result<BTreeMap<String, String>> {
    let text = io::read_to_string(file)?;
    let pairs = text.lines().filter(|line| !line.starts_with('#')).filter_map(|line| line.split_once(' '));
    Ok(pairs.map(|(test, fingerprint)| (test.to_owned(), fingerprint.to_owned())).collect())
}

#[cfg(test)]
mod tests {
    use std::thread;

    use super::*;

    #[test]
    fn parallel_tests_keep_each_other_s_fingerprints() {
        let file = tempfile::NamedTempFile::new().expect("a temporary file");
        let fingerprints = Fingerprints(file.path().to_owned());
        thread::scope(|scope| {
            for test in 0..20 {
                let fingerprints = &fingerprints;
                scope.spawn(move || {
                    ["outdated", "new"].map(|value| fingerprints.set(&test.to_string(), value))
                });
            }
        });
        assert!((0..20).all(|test| fingerprints.get(&test.to_string()).as_deref() == Some("new")));
        assert_eq!(fingerprints.get("20"), None);
    }
}
