//! Passes the hash of this crate's sources to the crates above it.

fn main() {
    // The TOML reader decides no result: the key of a run contains the values that were read.
    ceiling_source_hash::SourceHash::of_dependencies().with_sources("src", &["src/document"]).export();
}
