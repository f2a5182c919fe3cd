//! Hashes the sources that determine simulation results. The run cache uses the hash to check that this program would
//! compute the same results as the program that stored a run.
//!
//! The build script of each simulator crate hashes its own sources, without comments, and the hashes of its
//! dependencies. Paths are relative to the crate and use forward slashes, so the hash is the same on every machine.

use std::env;
use std::fs;
use std::path::Path;

/// A hash under construction. Its methods panic if a file cannot be read, which fails the build.
#[derive(Debug)]
pub struct SourceHash(blake3::Hasher);

impl SourceHash {
    /// Starts with the hashes that the direct dependencies of the crate have exported.
    pub fn of_dependencies() -> SourceHash {
        let is_hash = |name: &str| name.starts_with("DEP_CEILING_") && name.ends_with("_SOURCE_HASH");
        let mut hashes: Vec<_> =
            env::vars_os().filter(|(name, _)| name.to_str().is_some_and(is_hash)).collect();
        hashes.sort();
        let mut hash = SourceHash(blake3::Hasher::new());
        for (_, value) in hashes {
            hash.add(&value.to_string_lossy());
        }
        hash
    }

    /// Adds a file, or all Rust files under a directory except those under the paths in `skipped`.
    pub fn with_sources(mut self, path: &str, skipped: &[&str]) -> SourceHash {
        println!("cargo::rerun-if-changed={path}");
        self.add_sources(path, skipped);
        self
    }

    /// Adds the locked versions of the named packages. Does nothing without a workspace lock file, as in a published
    /// crate.
    pub fn with_locked_versions(mut self, packages: &[&str]) -> SourceHash {
        let path = "../../Cargo.lock";
        let Ok(lock) = fs::read_to_string(path) else { return self };
        println!("cargo::rerun-if-changed={path}");
        for entry in lock.replace('\r', "").split("[[package]]") {
            if packages.iter().any(|name| entry.trim_start().starts_with(&format!("name = \"{name}\"\n"))) {
                self.add(entry);
            }
        }
        self
    }

    /// Passes the hash to the build scripts of dependent crates. The crate needs a `links` key in its manifest.
    pub fn export(self) {
        println!("cargo::metadata=SOURCE_HASH={}", self.0.finalize().to_hex());
    }

    /// Passes the hash to the crate's own code, as the environment variable `name`.
    pub fn set_variable(self, name: &str) {
        println!("cargo::rustc-env={name}={}", self.0.finalize().to_hex());
    }

    fn add(&mut self, text: &str) {
        self.0.update(&(text.len() as u64).to_le_bytes()).update(text.as_bytes());
    }

    fn add_sources(&mut self, path: &str, skipped: &[&str]) {
        if skipped.contains(&path) {
            return;
        }
        if !Path::new(path).is_dir() {
            let text = fs::read_to_string(path).unwrap_or_else(|error| panic!("{path}: {error}"));
            self.add(path);
            text.lines().filter(|line| !line.trim_start().starts_with("//")).for_each(|line| self.add(line));
            return;
        }
        let entries = fs::read_dir(path).and_then(Iterator::collect::<Result<Vec<_>, _>>);
        let entries = entries.unwrap_or_else(|error| panic!("{path}: {error}"));
        let name = |entry: &fs::DirEntry| format!("{path}/{}", entry.file_name().to_string_lossy());
        let mut names: Vec<String> = entries.iter().map(name).collect();
        names.sort();
        // Editors and file managers leave other files here, which need not be text.
        for name in names.iter().filter(|name| name.ends_with(".rs") || Path::new(name).is_dir()) {
            self.add_sources(name, skipped);
        }
    }
}
