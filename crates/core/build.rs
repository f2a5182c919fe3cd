//! Passes the hash of this crate's sources to dependent crates.

fn main() {
    ceiling_source_hash::SourceHash::of_dependencies().with_sources("src", &[]).export();
}
