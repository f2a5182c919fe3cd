//! Passes the hash of this crate's sources to dependent crates.

fn main() {
    // The TOML reader is not hashed, because a run's cache key already contains the parsed values.
    ceiling_source_hash::SourceHash::of_dependencies().with_sources("src", &["src/document"]).export();
}
