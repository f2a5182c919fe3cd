//! Passes the hash of this crate's sources to dependent crates.

fn main() {
    // No run uses the vector router.
    ceiling_source_hash::SourceHash::of_dependencies().with_sources("src", &["src/vector"]).export();
}
